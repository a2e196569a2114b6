import { presentItems } from '#core/base/collections';
import { type ConnectionConfiguration, sshHosts } from '#core/connections/connectionConfiguration';
import type { EditorStorage, Stored } from '../editorStorage';

/**
 * `consent` is the user's permission to send the password without TLS. `neverSave` means that the user does not want to
 * be asked again whether to save the password or the passphrase. `credentials` are what ssh, kubectl or talosctl have
 * read. A secret in a new format needs a new kind.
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
   * @param machine identifies the machine that the connections belong to. Windows on several machines share one secret
   *   storage and one memory, and `127.0.0.1:2379` is a different cluster on each.
   */
  constructor(
    private readonly storage: EditorStorage,
    private readonly machine: string | Promise<string>,
  ) {}

  async get(owner: SecretOwner, kind: Kind): Promise<string | undefined> {
    const name = secretName(owner, kind);
    return this.untilClosed.get(name) ?? this.storage.readSecret(await this.storageKey(name));
  }

  remember(owner: SecretOwner, kind: Kind, secret: string): void {
    this.untilClosed.set(secretName(owner, kind), secret);
  }

  async store(owner: SecretOwner, kind: Kind, secret: string): Promise<void> {
    const name = secretName(owner, kind);
    this.untilClosed.set(name, secret);
    await this.updateNames(stored => [...new Set([...stored, name])]);
    await this.storage.writeSecret(await this.storageKey(name), secret);
    this.untilClosed.delete(name);
  }

  /** Removes everything that belongs to a connection. */
  async remove(owner: SecretOwner): Promise<void> {
    await this.removeNames(kinds.map(kind => secretName(owner, kind)));
  }

  /** Removes the secrets of connections that were removed, or that now have different endpoints or a different user. */
  async removeUnused(owners: readonly SecretOwner[]): Promise<void> {
    const used = new Set(owners.flatMap(owner => kinds.map(kind => secretName(owner, kind))));
    const unused = this.namesOn(await this.machine)
      .read()
      .filter(name => !used.has(name));
    if (unused.length > 0) {
      await this.removeNames(unused);
    }
  }

  private async removeNames(names: readonly string[]): Promise<void> {
    for (const name of names) {
      this.untilClosed.delete(name);
      await this.storage.writeSecret(await this.storageKey(name), undefined);
    }
    await this.updateNames(stored => stored.filter(name => !names.includes(name)));
  }

  private async storageKey(name: string): Promise<string> {
    return `${name} ${await this.machine}`;
  }

  /** The names of the secrets are stored too, because VS Code does not list them. */
  private namesOn(machine: string): Stored<readonly string[]> {
    return this.storage.list('storedSecrets', hasKnownKind, [], machine);
  }

  private async updateNames(change: (stored: readonly string[]) => readonly string[]): Promise<void> {
    const names = this.namesOn(await this.machine);
    await names.write(change(names.read()));
  }
}

/** The secrets of a later release must not be removed as unused. */
function hasKnownKind(name: unknown): name is string {
  return typeof name === 'string' && kinds.some(kind => name.startsWith(`etcdscope.${kind} `));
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
