/** Writes or deletes one key only if it is in a given state. */

import * as l10n from '@vscode/l10n';
import { throwUnless } from '#core/base/errors';
import type { KeyValue } from '#core/base/keyValue';
import { quoted } from '#report/keyInput';
import { field } from '../capability';
import { type ClusterChange, unmetChange } from '../clusterChange';
import type { ChangedCluster } from './shared/changedCluster';

export function ifRevisionField() {
  return field.count(l10n.t('Only if the key was last changed at this revision. Otherwise, the exit code is 1.'));
}

/**
 * Plans a change if a key has the given revision. If it does not, also at the moment of the write, nothing is written.
 * @param revision 0 for a key that does not exist; undefined for no condition.
 */
export async function withCondition(
  cluster: ChangedCluster,
  {
    key,
    current,
    revision,
  }: { readonly key: Uint8Array; readonly current: KeyValue | undefined; readonly revision: number | undefined },
  plan: (cluster: ChangedCluster) => Promise<ClusterChange> | ClusterChange,
): Promise<ClusterChange> {
  if (revision === undefined) {
    return plan(cluster);
  }
  if ((current?.modRevision ?? 0n) !== BigInt(revision)) {
    return unmetChange(describeState(key, current, revision));
  }
  const change = await plan({ ...cluster, isStrict: true });
  const { apply } = change;
  const sentence = l10n.t('Nothing was written: another client has written {0} in the meantime.', quoted(key));
  return {
    ...change,
    apply:
      apply &&
      (context =>
        apply(context).catch(error => {
          throwUnless(error, 'key.conflict');
          return { level: 'warning', sentence };
        })),
  };
}

function describeState(key: Uint8Array, current: KeyValue | undefined, revision: number): string {
  if (!current) {
    return l10n.t('Nothing was written: {0} does not exist.', quoted(key));
  }
  return revision === 0
    ? l10n.t('Nothing was written: {0} already exists.', quoted(key))
    : l10n.t('Nothing was written: {0} was last changed at revision {1}.', quoted(key), String(current.modRevision));
}
