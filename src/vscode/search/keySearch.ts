import * as l10n from '@vscode/l10n';
import { isRecord } from '#core/base/collections';
import { chooseConnection } from '../shared/dialogs/chooseConnection';
import { findAndOpen } from '../shared/keyPicker/findAndOpen';
import type { Services } from '../shared/services';
import { isPrefixTarget } from '../shared/targets/keyTarget';

/** Opens the key picker for the keys below a row. @param target Can have the text to begin with, as `query`. */
export async function searchKeys(services: Services, target: unknown): Promise<void> {
  const title = l10n.t('Search Keys');
  const connection = await chooseConnection(services, target, { title });
  const text = isRecord(target) && typeof target.query === 'string' ? target.query : '';
  const prefix = isPrefixTarget(target) ? target.prefix : undefined;
  if (connection) {
    await findAndOpen(services, connection.configuration, { title, text, prefix });
  }
}
