import * as l10n from '@vscode/l10n';
import { connectionLine } from '#capabilities/keys/shared/changeLines';
import { type CheckedWrites, WriteHazards } from '#capabilities/values/shared/writeHazards';
import { EtcdscopeError } from '#core/base/errors';
import type { CallOptions } from '#core/base/keyValue';
import { connectedSource } from '../connections/connectedSource';
import { showWarningMessage } from '../dialogs/dialogs';
import type { Services } from '../services';

/**
 * Asks before writes that have hazards. It is for those that are not planned as a `ClusterChange`.
 * @throws EtcdscopeError `cancelled` if the user declines; the errors of reading.
 */
export async function confirmHazards(
  { atRest, connections }: Services,
  connectionId: string,
  writes: CheckedWrites,
  options: CallOptions = {},
): Promise<void> {
  const { configuration, wholeReader: reader } = await connectedSource(connections, connectionId);
  const check = await WriteHazards.read({ reader, atRest, connectionId }, writes, options);
  const sentences = (await check.find(options)).map(({ sentence }) => sentence);
  if (sentences.length === 0) {
    return;
  }
  const write = l10n.t('Write Anyway');
  const detail = [connectionLine(configuration), ...sentences].join('\n');
  const question = l10n.t('This write can cause problems in Kubernetes. Nothing was written yet.');
  // Enter presses the first button, and must not write.
  if ((await showWarningMessage(question, { modal: true, detail }, l10n.t('Leave Unchanged'), write)) !== write) {
    throw new EtcdscopeError('cancelled');
  }
}
