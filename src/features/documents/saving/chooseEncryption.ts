import * as l10n from '@vscode/l10n';
import { bytesFromText, startsWithBytes } from '../../../core/base/bytes';
import { EtcdscopeError } from '../../../core/base/errors';
import { keyText } from '../../../core/keyspace/keyText';
import { walkValues } from '../../../core/keyspace/walkValues';
import { describeStoredKey } from '../../../core/kubernetes/registryObjects';
import type { Encryption } from '../../../host/atRest/atRestValues';
import type { Connections } from '../../../host/connections/connection';
import { showWarningMessage } from '../../../host/dialogs/dialogs';
import type { KeyTarget } from '../../../host/keys/keyTarget';
import { shortened } from '../../../report/messageText';

/** How a save would change the encryption of a value. */
export interface EncryptionChange {
  /** Absent for a value that is new or plaintext. */
  readonly current: Encryption | undefined;
  /** Absent if the value would become plaintext. */
  readonly next: Encryption | undefined;
}

/** Maximum number of objects of the same resource that are searched for the new key. */
const maxSearched = 2000;

/**
 * Asks before a save encrypts a value with a key that no stored object uses, or stores it as plaintext. The API servers may not
 * have loaded this configuration yet, and an object that one of them cannot read makes all its list requests fail.
 */
export class EncryptionChooser {
  /** Keys that all API servers have loaded, as confirmed by the user, by connection. */
  private readonly confirmed = new Set<string>();

  constructor(private readonly connections: Pick<Connections, 'find' | 'reader'>) {}

  /** @throws EtcdscopeError `cancelled` if the user dismisses the question. */
  async choose(target: KeyTarget, { current, next }: EncryptionChange): Promise<'current' | 'next'> {
    const id = `${target.connectionId} ${next?.provider} ${next?.keyName}`;
    if (next && (this.confirmed.has(id) || (await this.isInUse(target, next)))) {
      return 'next';
    }
    const object = shortened(keyText(target.key));
    const choice = next
      ? await this.ask(target, {
          message: l10n.t("Encrypt '{0}' with the key '{1}'?", object, shortened(next.keyName)),
          detail: l10n.t(
            'No stored object uses this key yet. An API server that has not loaded this EncryptionConfiguration cannot read the object, and cannot list the resource while it exists.',
          ),
          keep: current && l10n.t("Keep Its Current Key '{0}'", shortened(current.keyName)),
          change: l10n.t('All API Servers Have Loaded It'),
        })
      : await this.ask(target, {
          message: l10n.t("'{0}' is encrypted. Store it as plaintext?", object),
          detail: l10n.t(
            'The EncryptionConfiguration has identity first for this resource, or does not include it. Anyone who can read etcd, its data directory or a backup could read the value.',
          ),
          // The first button, because Enter must not store plaintext.
          keep: l10n.t('Keep It Encrypted'),
          change: l10n.t('Store Plaintext'),
        });
    if (next && choice === 'next') {
      this.confirmed.add(id);
    }
    return choice;
  }

  private async ask(
    { connectionId }: KeyTarget,
    {
      message,
      detail,
      keep,
      change,
    }: {
      readonly message: string;
      readonly detail: string;
      readonly keep: string | undefined;
      readonly change: string;
    },
  ): Promise<'current' | 'next'> {
    const { name = connectionId, production = false } = this.connections.find(connectionId)?.configuration ?? {};
    const connection = production
      ? l10n.t('Connection: {0} (production)', shortened(name))
      : l10n.t('Connection: {0}', shortened(name));
    const options = { modal: true, detail: `${connection}\n${detail}` };
    const answer = await showWarningMessage(message, options, ...(keep === undefined ? [] : [keep]), change);
    if (answer === undefined) {
      throw new EtcdscopeError('cancelled');
    }
    return answer === change ? 'next' : 'current';
  }

  /** Returns true if an object of the same resource is encrypted with the key, which means that an API server has loaded it. */
  private async isInUse(
    { connectionId, key }: KeyTarget,
    { provider, version, keyName }: Encryption,
  ): Promise<boolean> {
    const { namespace, name } = describeStoredKey(key) ?? {};
    if (name === undefined) {
      return false;
    }
    const path = namespace === undefined ? name : `${namespace}/${name}`;
    const directory = key.subarray(0, key.length - Buffer.byteLength(path));
    const label = bytesFromText(`k8s:enc:${provider}:${version}:${keyName}:`);
    const reader = await this.connections.reader(connectionId);
    for await (const { keyValues, walked } of walkValues(reader, [directory], { sharesMemory: true })) {
      if (keyValues.some(({ value }) => startsWithBytes(value, label))) {
        return true;
      }
      if (walked >= maxSearched) {
        return false;
      }
    }
    return false;
  }
}
