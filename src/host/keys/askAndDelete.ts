import * as l10n from '@vscode/l10n';
import type { KeyValue } from '../../core/base/keyValue';
import type { KeyWriter } from '../../core/keyspace/keyspaceReader';
import { keyText } from '../../core/keyspace/keyText';
import type { Services } from '../services';
import { confirmKeyDeletion } from './deletionQuestion';
import { quoted } from './keyInput';
import { singleWrite } from './recentWrites';
import { recoveryNote } from './recoveryNote';

export interface KeyDeletion {
  readonly connectionId: string;
  /** The key in the state that the user knows. */
  readonly current: KeyValue;
  /** True if the key was changed since the last question. */
  readonly isAskedAgain?: boolean;
  /** The argument of the command, see `KeyChange`. */
  readonly calledOn?: unknown;
}

/**
 * Asks, then deletes a key if it is still in the given state, and says so with a button that undoes it.
 * @param writer That of the connection, from before the state was read.
 * @throws EtcdscopeError `key.conflict` if the key is in a different state, and whatever the writer throws.
 */
export async function askAndDelete(
  { connections, keyChanges, log, recentWrites }: Services,
  writer: KeyWriter,
  { connectionId, current, isAskedAgain = false, calledOn }: KeyDeletion,
): Promise<void> {
  const { key } = current;
  if (!(await confirmKeyDeletion(current, connections.find(connectionId)?.configuration, { isAskedAgain }))) {
    return;
  }
  const { modRevision: expectedModRevision, value: expectedValue } = current;
  const { revision } = await writer.delete(key, { expectedModRevision, expectedValue });
  log.info(`Deleted ${keyText(key)} on ${connectionId}, revision ${revision}`);
  keyChanges.fire({ connectionId, key, calledOn });
  const write = {
    connectionId,
    generation: connections.find(connectionId)?.generation,
    sentence: l10n.t('Deleted {0}.', quoted(key)),
    ...singleWrite(key, { before: current, revision }),
  };
  void (await recentWrites()).announce(write, await recoveryNote([current]));
}
