import * as l10n from '@vscode/l10n';
import { yieldIfDue } from '../../core/base/yieldIfDue';
import { decodeValue } from '../../core/kubernetes/decodeValue';
import { formatChanges } from '../../core/kubernetes/diff/formatChanges';
import { type EtcdPrefixes, registryOfKey } from '../../core/kubernetes/registryPath';
import type { PlannedChange } from '../../core/writes/changePlan';
import { namesOf } from '../../report/namesOf';

/** Returns a warning about the keys outside Kubernetes whose new value has a different format than the one that it replaces. */
export async function formatNotes(
  changes: readonly PlannedChange[],
  etcdPrefixes: EtcdPrefixes,
): Promise<readonly string[]> {
  const keys: Uint8Array[] = [];
  for (const { key, before, value } of changes) {
    if (before && !before.isValueMissing && value && registryOfKey(key, etcdPrefixes) === undefined) {
      await yieldIfDue();
      if (formatChanges(decodeValue(key, value), decodeValue(key, before.value), []).length > 0) {
        keys.push(key);
      }
    }
  }
  return keys.length > 0
    ? [
        l10n.t(
          '⚠ The format or the type of a field changes, so programs that read these keys can fail: {0}.',
          namesOf(keys),
        ),
      ]
    : [];
}
