import type { BackupCheck, Expectations } from './backupAccess';

/** Marks the checks without a result that a backup needs to pass: the basic ones, and those that the user asked for. */
export function markRequired(checks: readonly BackupCheck[], expected: Expectations): readonly BackupCheck[] {
  const hasCluster = expected.cluster !== undefined;
  const isRequired: Readonly<Record<BackupCheck['id'], boolean>> = {
    newest: true,
    age: true,
    integrity: true,
    alarms: true,
    // A rebuilt or very old database does not record it.
    release: false,
    cluster: hasCluster,
    size: hasCluster,
    encryption: hasCluster || expected.keyFile !== undefined,
    pki: expected.pki !== undefined,
    drill: expected.drill !== undefined,
  };
  return checks.map(check =>
    check.level === 'unknown' && !check.isPartial && isRequired[check.id] ? { ...check, isRequired: true } : check,
  );
}

export function listUnsettled({ checks }: { readonly checks: readonly BackupCheck[] }): readonly BackupCheck[] {
  return checks.filter(({ isRequired }) => isRequired);
}
