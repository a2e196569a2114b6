import * as l10n from '@vscode/l10n';
import { frontEnd } from './frontEnd';

/**
 * Returns the order that gives etcdscope the encryption keys, in words that complete "To do that, …". It must not read
 * as an order to change the API servers.
 */
export function giveKeysText(): string {
  return frontEnd.isTerminal
    ? l10n.t('add --encryption-configuration FILE, with the file that the API servers use')
    : l10n.t('choose the EncryptionConfiguration of the API servers for this connection');
}
