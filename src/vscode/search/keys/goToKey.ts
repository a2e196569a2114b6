import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { errorAbout } from '../../../capabilities/errorAbout';
import { hasCode } from '../../../core/base/errors';
import { prefixRange } from '../../../core/base/keyValue';
import type { KeyspaceReader } from '../../../core/keyspace/keyspaceReader';
import { keyText } from '../../../core/keyspace/keyText';
import { commands } from '../../../manifest/commands';
import { shortened } from '../../../report/messageText';
import { shownSource } from '../../shared/connections/connectedSource';
import { chooseConnection } from '../../shared/dialogs/chooseConnection';
import type { Services } from '../../shared/services';
import { isKeyTarget, isPrefixTarget, type KeyTarget, type PrefixTarget } from '../../shared/targets/keyTarget';
import { isObjectSearch, type SearchTarget } from '../../shared/targets/objectSearch';
import { KeyPathPick } from './keyPathPick';
import { searchKeys } from './keySearch';

/**
 * Asks for a key, written in the way keys are displayed, and completes it level by level. Opens the key if it exists; otherwise selects the row of the directory,
 * or the nearest one, and informs the user. What is meant as for kubectl, such as `deploy/web`, goes to Search Keys….
 */
export async function goToKey(services: Services, target: unknown): Promise<void> {
  const title = l10n.t('Go to Key');
  const connection = await chooseConnection(services, target, { title });
  if (!connection) {
    return;
  }
  const { configuration } = connection;
  const { id: connectionId } = configuration;
  const pick = new KeyPathPick(services, configuration);
  const key = await pick.choose(`${title}: ${shortened(configuration.name)}`, startOf(target));
  if (!key) {
    return;
  }
  const { reader, revision } = await shownSource(services.connections, connectionId);
  if (await isKey(reader, { connectionId, key })) {
    await vscode.commands.executeCommand(commands.openKey, { connectionId, key, revision });
    return;
  }
  if (await isObjectSearch(reader, keyText(key))) {
    await searchKeys(services, { connectionId, query: keyText(key) } satisfies SearchTarget);
    return;
  }
  const directory: PrefixTarget = { connectionId, prefix: key };
  await vscode.commands.executeCommand(commands.revealInTree, directory);
}

/**
 * Returns true if the key exists; false if the user can only read keys that start with it.
 * @throws what the reader throws, with the key in its facts.
 */
async function isKey(reader: KeyspaceReader, target: KeyTarget): Promise<boolean> {
  const { key } = target;
  try {
    return (await reader.range({ key, countOnly: true })).count > 0;
  } catch (error) {
    const isBelow =
      hasCode(error, 'auth.permissionDenied') &&
      (await reader.range({ ...prefixRange(key), countOnly: true }).catch(() => ({ count: 0 }))).count > 0;
    if (isBelow) {
      return false;
    }
    throw errorAbout(error, target);
  }
}

/** Returns the initial text of the input box: the key or prefix of the row that the command was called on. */
function startOf(target: unknown): string {
  if (isPrefixTarget(target)) {
    return keyText(target.prefix);
  }
  return isKeyTarget(target) ? keyText(target.key) : '';
}
