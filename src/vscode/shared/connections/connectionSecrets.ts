import type * as vscode from 'vscode';
import { presentItems } from '#core/base/collections';
import { type ConnectionConfiguration, sshHosts } from '#report/connectionConfiguration';

/**
 * `consent` is the user's permission to send the password without TLS. `neverSave` means that the user does not want to
 * be asked again whether to save the password or the passphrase. `credentials` are what ssh, kubectl or talosctl have
 * read.
 */
const kinds = ['password', 'passphrase', 'consent', 'neverSave', 'credentials'] as const;
type Kind = (typeof kinds)[number];

/** The owner of a secret. The secret is never used for a connection that differs in any of these fields. */
export type SecretOwner = Pick<ConnectionConfiguration, 'id' | 'endpoints' | 'ssh' | 'kubectl' | 'username' | 'tls'>;

/**
 * The password of a connection's user, the passphrase of its key, and what the user has allowed to do with the
 * password. They are stored under the connection's id, endpoints and user, so that a changed address or a new
 * connection with an earlier name never receives them. Secrets that the user does not want to store are kept for this
 * window only.
 */
export class ConnectionSecrets {
  private readonly untilClosed = new Map<string, string>();

  /**
   * @param memory stores the names of the secrets, because VS Code does not list them.
   * @param machine identifies the machine that the connections belong to. Windows on several machines share one secret
   *   storage and one memory, and `127.0.0.1:2379` is a different cluster on each.
   */
  constructor(
    private readonly storage: Pick<vscode.SecretStorage, 'get' | 'store' | 'delete'>,
    private readonly memory: Pick<vscode.Memento, 'get' | 'update'>,
    private readonly machine: string | Promise<string>,
  ) {}

  async get(owner: SecretOwner, kind: Kind): Promise<string | undefined> {
    const name = secretName(owner, kind);
    const secret = this.untilClosed.get(name) ?? (await this.storage.get(await this.storageKey(name)));
    if (secret === undefined) {
      // Early builds stored secrets under the id alone, which does not identify the address that they belong to.
      await this.storage.delete(`etcdscope.connection.${owner.id}.${kind}`);
    }
    return secret;
  }

  remember(owner: SecretOwner, kind: Kind, secret: string): void {
    this.untilClosed.set(secretName(owner, kind), secret);
  }

  async store(owner: SecretOwner, kind: Kind, secret: string): Promise<void> {
    const name = secretName(owner, kind);
    this.untilClosed.set(name, secret);
    await this.updateNames(stored => [...new Set([...stored, name])]);
    await this.storage.store(await this.storageKey(name), secret);
    this.untilClosed.delete(name);
  }

  /** Removes everything that belongs to a connection. */
  async remove(owner: SecretOwner): Promise<void> {
    await this.removeNames(kinds.map(kind => secretName(owner, kind)));
  }

  /** Removes the secrets of connections that were removed, or that now have different endpoints or a different user. */
  async removeUnused(owners: readonly SecretOwner[]): Promise<void> {
    const used = new Set(owners.flatMap(owner => kinds.map(kind => secretName(owner, kind))));
    const unused = this.storedNames(await this.machine).filter(name => !used.has(name));
    if (unused.length > 0) {
      await this.removeNames(unused);
    }
  }

  private async removeNames(names: readonly string[]): Promise<void> {
    for (const name of names) {
      this.untilClosed.delete(name);
      await this.storage.delete(await this.storageKey(name));
    }
    await this.updateNames(stored => stored.filter(name => !names.includes(name)));
  }

  private async storageKey(name: string): Promise<string> {
    return `${name} ${await this.machine}`;
  }

  private storedNames(machine: string): readonly string[] {
    return this.memory.get<readonly string[]>(memoryKey(machine)) ?? [];
  }

  private async updateNames(change: (stored: readonly string[]) => readonly string[]): Promise<void> {
    const machine = await this.machine;
    const names = change(this.storedNames(machine));
    await this.memory.update(memoryKey(machine), names.length > 0 ? names : undefined);
  }
}

function memoryKey(machine: string): string {
  return `storedSecrets ${machine}`;
}

/**
 * Returns the name under which a secret is stored. The order of endpoints and hosts does not matter, and neither do
 * duplicates.
 */
function secretName({ id, endpoints, ssh, kubectl, username, tls }: SecretOwner, kind: Kind): string {
  // Behind a different host or context, the same endpoint is a different cluster.
  const way =
    sshHosts({ ssh }).toSorted().join(' ') || (kubectl && [kubectl.context, kubectl.namespace, kubectl.selector]);
  const files = listSecretSources({ tls, kubectl }, kind);
  const owner = [id, [...new Set(endpoints)].sort(), username ?? '', ...presentItems([way || undefined]), ...files];
  return `etcdscope.${kind} ${JSON.stringify(owner)}`;
}

function listSecretSources(
  { tls, kubectl }: Pick<SecretOwner, 'tls' | 'kubectl'>,
  kind: Kind,
): readonly (string | undefined)[] {
  if (kind === 'credentials') {
    return [tls?.source, tls?.caFile, tls?.certificateFile, tls?.keyFile, kubectl?.passwordFrom];
  }
  return kind === 'passphrase' ? [tls?.keyFile ?? ''] : [];
}
