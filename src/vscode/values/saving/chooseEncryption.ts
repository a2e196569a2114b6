import * as l10n from '@vscode/l10n';
import type { Encryption } from '#capabilities/encryption/shared/atRestValues';
import { isEncryptionInUse, unusedKeyText } from '#capabilities/encryption/shared/encryptionInUse';
import { presentItems } from '#core/base/collections';
import { EtcdscopeError } from '#core/base/errors';
import { shortenedKey } from '#report/keyInput';
import { shortened } from '#report/messageText';
import type { Connections } from '../../shared/connections/connection';
import { showWarningMessage } from '../../shared/dialogs/dialogs';
import type { KeyTarget } from '../../shared/targets/keyTarget';
import { connectionLineOf } from './saveLines';

/** How a save would change the encryption of a value. */
export interface EncryptionChange {
  /** Absent for a value that is new or plaintext. */
  readonly current: Encryption | undefined;
  /** Absent if the value would become plaintext. */
  readonly next: Encryption | undefined;
}

/**
 * Asks before a save encrypts a value with a key that no stored object uses, or stores it as plaintext. The API servers
 * may not have loaded this configuration yet, and an object that one of them cannot read makes all its list requests
 * fail.
 */
export class EncryptionChooser {
  /** Keys that all API servers have loaded, as confirmed by the user, by connection. */
  private readonly confirmed = new Set<string>();

  constructor(private readonly connections: Pick<Connections, 'find' | 'reader'>) {}

  /** @throws EtcdscopeError `cancelled` if the user dismisses the question. */
  async choose(target: KeyTarget, { current, next }: EncryptionChange): Promise<'current' | 'next'> {
    const id = `${target.connectionId} ${next?.provider} ${next?.keyName}`;
    const isInUse = async () => isEncryptionInUse(await this.connections.reader(target.connectionId), target.key, next);
    if (next && (this.confirmed.has(id) || (await isInUse()))) {
      return 'next';
    }
    const object = shortenedKey(target.key);
    const { message, detail, keep, change } = next
      ? {
          message: l10n.t("Encrypt '{0}' with the key '{1}'?", object, shortened(next.keyName)),
          detail: unusedKeyText(),
          keep: current && l10n.t("Keep Its Current Key '{0}'", shortened(current.keyName)),
          change: l10n.t('All API Servers Have Loaded It'),
        }
      : {
          message: l10n.t("'{0}' is encrypted. Store it as plaintext?", object),
          detail: l10n.t(
            'The EncryptionConfiguration has identity first for this resource, or does not include it. Anyone who can read etcd, its data directory or a backup could read the value.',
          ),
          // The first button, because Enter must not store plaintext.
          keep: l10n.t('Keep It Encrypted'),
          change: l10n.t('Store Plaintext'),
        };
    const connection = connectionLineOf(this.connections, target.connectionId);
    const options = { modal: true, detail: `${connection}\n${detail}` };
    const answer = await showWarningMessage(message, options, ...presentItems([keep]), change);
    if (answer === undefined) {
      throw new EtcdscopeError('cancelled');
    }
    if (next && answer === change) {
      this.confirmed.add(id);
    }
    return answer === change ? 'next' : 'current';
  }
}
