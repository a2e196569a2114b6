import * as l10n from '@vscode/l10n';
import { isRecord } from '../../../core/base/isRecord';
import { keyText } from '../../../core/keyspace/keyText';
import { chooseConnection } from '../../shared/dialogs/chooseConnection';
import { findAndOpen } from '../../shared/keyPicker/findAndOpen';
import type { Services } from '../../shared/services';
import { isKeyTarget, isPrefixTarget } from '../../shared/targets/keyTarget';

/** Opens the key picker with the key or the prefix of a row as its text. */
export async function goToKey(services: Services, target: unknown): Promise<void> {
  const title = l10n.t('Go to Key');
  const connection = await chooseConnection(services, target, { title });
  await (connection && findAndOpen(services, connection.configuration, { title, text: startOf(target) }));
}

/** Opens the key picker for the keys below a row. @param target Can have the text to begin with, as `query`. */
export async function searchKeys(services: Services, target: unknown): Promise<void> {
  const title = l10n.t('Search Keys');
  const connection = await chooseConnection(services, target, { title });
  const text = isRecord(target) && typeof target.query === 'string' ? target.query : '';
  const prefix = isPrefixTarget(target) ? target.prefix : undefined;
  await (connection && findAndOpen(services, connection.configuration, { title, text, prefix }));
}

/** Returns the initial text of the input box: the key or prefix of the row that the command was called on. */
function startOf(target: unknown): string {
  if (isPrefixTarget(target)) {
    return keyText(target.prefix);
  }
  return isKeyTarget(target) ? keyText(target.key) : '';
}
