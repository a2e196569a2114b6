import * as vscode from 'vscode';
import { prefixRange } from '#core/base/keyRange';
import type { ConnectionConfiguration } from '#core/connections/connectionConfiguration';
import { settleAsFact } from '#core/health/fact';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { commands } from '#manifest/commands';
import { shownSource } from '../connections/connectedSource';
import type { Services } from '../services';
import { isKeyTarget } from '../targets/keyTarget';
import { type KeyQuestion, pickKey } from './keyPicker';

/** Asks for a key, and opens it. For a directory, selects its row in the tree. */
export async function findAndOpen(
  services: Services,
  configuration: ConnectionConfiguration,
  question: Omit<KeyQuestion, 'use'>,
): Promise<void> {
  const target = await pickKey(services, configuration, { ...question, use: 'existing' });
  if (!target) {
    return;
  }
  const { connectionId } = target;
  const { reader, revision } = await shownSource(services.connections, connectionId);
  const prefix = isKeyTarget(target) ? target.key : target.prefix;
  if (isKeyTarget(target) && !(await isOnlyPrefix(reader, prefix))) {
    await vscode.commands.executeCommand(commands.openKey, { ...target, revision });
  } else {
    await vscode.commands.executeCommand(commands.revealInTree, { connectionId, prefix });
  }
}

/**
 * Returns true if other keys begin with a key that does not exist, or that the user cannot read. Opening a key reports
 * any error.
 */
async function isOnlyPrefix(reader: KeyspaceReader, key: Uint8Array): Promise<boolean> {
  const [own, below] = await Promise.all(
    [{ key }, prefixRange(key)].map(range => settleAsFact(reader.range({ ...range, countOnly: true }))),
  );
  return !own?.value?.count && Boolean(below?.value?.count);
}
