/** What the questions before a save say about an edit of a Kubernetes object. */

import * as l10n from '@vscode/l10n';
import { connectionLine } from '#capabilities/keys/shared/changeLines';
import { type Remark, remarkLines } from '#capabilities/values/shared/remark';
import { quoted } from '#report/keyInput';
import type { Connections } from '../../shared/connections/connection';

/** Returns what it means for this key and this edit to bypass the API server. */
export function bypassLines(key: Uint8Array, remarks: readonly Remark[]): readonly string[] {
  return [
    l10n.t('Key: {0}', quoted(key)),
    l10n.t('Admission and validation are skipped: etcd stores what you wrote, even if the API server would reject it.'),
    ...remarkLines(remarks),
  ];
}

/**
 * Returns the line of a question that names the cluster; empty if its connection was removed while a document was open.
 */
export function connectionLineOf(connections: Pick<Connections, 'find'>, connectionId: string): string {
  const connection = connections.find(connectionId);
  return connection ? connectionLine(connection.configuration) : '';
}
