/** What the questions before a save say about an edit of a Kubernetes object. */

import * as l10n from '@vscode/l10n';
import { connectionLine } from '#capabilities/keys/shared/changeLines';
import { type Remark, remarkLines } from '#capabilities/values/shared/reviewWrite';
import { presentItems } from '#core/base/collections';
import { describeRegistryKey, type EtcdPrefixes } from '#core/kubernetes/registryPath';
import { quoted } from '#report/keyInput';
import type { Connections } from '../../shared/connections/connection';

/**
 * The resources for which kubectl compares the generation with status.observedGeneration (kubectl,
 * pkg/polymorphichelpers/rollout_status.go).
 */
const rolledOut: ReadonlySet<string> = new Set(['deployments', 'statefulsets', 'daemonsets']);

/** Returns what it means for this key and this edit to bypass the API server. */
export function bypassLines(
  key: Uint8Array,
  remarks: readonly Remark[],
  etcdPrefixes: EtcdPrefixes,
): readonly string[] {
  const hidesRollout =
    remarks.some(({ code }) => code === 'generation') &&
    rolledOut.has(describeRegistryKey(key, etcdPrefixes)?.resource ?? '');
  return presentItems([
    l10n.t('Key: {0}', quoted(key)),
    l10n.t('Admission and validation are skipped: etcd stores what you wrote, even if the API server would reject it.'),
    hidesRollout &&
      l10n.t(
        "Controllers act on the change, but metadata.generation stays the same. 'kubectl rollout status' can therefore report success before the rollout has started. A quick fix on that field raises it.",
      ),
    ...remarkLines(remarks.filter(({ code }) => !hidesRollout || code !== 'generation')),
  ]);
}

/**
 * Returns the line of a question that names the cluster; empty if its connection was removed while a document was open.
 */
export function connectionLineOf(connections: Pick<Connections, 'find'>, connectionId: string): string {
  const connection = connections.find(connectionId);
  return connection ? connectionLine(connection.configuration) : '';
}
