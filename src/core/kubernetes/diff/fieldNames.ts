/** What the paths of changed fields mean. This module is cheap to load. */
import type { FieldChange } from './lineChanges';

/** Returns true for the path of a field that changes together with others, or that only a controller writes. */
export function isCompanion(path: string): boolean {
  return /^(status\b|metadata\.generation$)|last-applied-configuration|deployment\.kubernetes\.io\/revision\]|deprecated\.daemonset/.test(
    path,
  );
}

/**
 * Returns true if a change only sets the annotation with which `kubectl rollout restart` replaces the Pods of a
 * workload.
 */
export function isRestart(fields: readonly FieldChange[]): boolean {
  const own = fields.filter(({ path }) => !isCompanion(path));
  return (
    own.length > 0 &&
    own.every(
      ({ path, what }) => what !== 'removed' && /^spec\.template\.metadata\.annotations\[.*restartedAt\]$/.test(path),
    )
  );
}
