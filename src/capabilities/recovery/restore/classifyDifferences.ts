import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import type { KeyValue } from '#core/base/keyValue';
import { keyText } from '#core/keyspace/keyText';
import { isLockHeldByOther } from '#core/keyspace/locks';
import { isShortLived } from '#core/kubernetes/registryObjects';
import { describeRegistryKey, type EtcdPrefixes } from '#core/kubernetes/registryPath';
import type { RestorationPlan } from '#core/restoration/restoration';
import { namesOf } from '#report/keyInput';
import { keysText } from '#report/messageText';
import { heldText } from '../../keys/runningProcesses';
import { ownerlessText, recreatedText } from '../../keys/shared/omittedObjects';
import type { ListedDifference } from '../compare/differenceList';

/** The differences by what happens to their keys. */
export interface KeyRestorePlan {
  /** They are created again, with their leases. */
  readonly deleted: readonly ListedDifference[];
  /** They are overwritten with their former values. */
  readonly changed: readonly ListedDifference[];
  /** They exist only on the right side, and stay. */
  readonly created: readonly ListedDifference[];
  /**
   * They had a lease that no longer exists, such as the address of a service that has stopped. It cannot be restored.
   */
  readonly expired: readonly ListedDifference[];
  /**
   * They now have a different lease, so a running process has written them: for example, the new leader of an election.
   */
  readonly held: readonly ListedDifference[];
  /** Only their names are known: their values are older than the write-ahead log. */
  readonly unavailable: readonly ListedDifference[];
  /**
   * The API servers write them all the time. An old value would take a running node for dead, or assign an address
   * twice.
   */
  readonly internal: readonly ListedDifference[];
  /** Controllers of Kubernetes create them again, such as the Pods of a Deployment. */
  readonly recreated: readonly ListedDifference[];
  /** The garbage collector would delete them again, because their owners no longer exist. */
  readonly ownerless: readonly ListedDifference[];
  /** Their last usable values were compacted. */
  readonly compacted: readonly ListedDifference[];
}

/**
 * Decides what happens to the keys.
 * @param leases Those that keys can have again, see `existingLeases`.
 */
export function classifyDifferences(
  differences: readonly ListedDifference[],
  leases: ReadonlySet<bigint>,
  etcdPrefixes: EtcdPrefixes,
  overwriteLeased = false,
): KeyRestorePlan {
  const plan: { readonly [Part in keyof KeyRestorePlan]: ListedDifference[] } = {
    deleted: [],
    changed: [],
    created: [],
    expired: [],
    held: [],
    unavailable: [],
    internal: [],
    recreated: [],
    ownerless: [],
    compacted: [],
  };
  for (const difference of differences) {
    const part = classifyDifference(difference, leases, etcdPrefixes);
    const isOmitted = part === 'changed' && isHeld(difference) && !overwriteLeased;
    plan[isOmitted ? 'held' : part].push(difference);
  }
  return plan;
}

function classifyDifference(
  { kind, key, left, right, isValueMissing }: ListedDifference,
  leases: ReadonlySet<bigint>,
  etcdPrefixes: EtcdPrefixes,
): keyof KeyRestorePlan {
  if (kind === 'created') {
    return kind;
  }
  const lease = leaseToRestore(left, right);
  const hasExpired = lease !== undefined && lease !== 0n && !leases.has(lease);
  if (isInternal(key, etcdPrefixes)) {
    return 'internal';
  }
  if (hasExpired) {
    return 'expired';
  }
  return isValueMissing ? 'unavailable' : kind;
}

/** Returns the plan without the keys that Kubernetes would not keep, or that can no longer be read. */
export function planWithout(
  plan: KeyRestorePlan,
  { recreated, ownerless, unavailable }: RestorationPlan,
): KeyRestorePlan {
  const keysOf = (keys: readonly Pick<KeyValue, 'key'>[]) => new Set(keys.map(({ key }) => keyText(key)));
  const excluded = { recreated: keysOf(recreated), ownerless: keysOf(ownerless), compacted: keysOf(unavailable) };
  const wanted = [...plan.deleted, ...plan.changed];
  const among = (keys: ReadonlySet<string>) => wanted.filter(({ key }) => keys.has(keyText(key)));
  const isIncluded = ({ key }: ListedDifference) => !Object.values(excluded).some(keys => keys.has(keyText(key)));
  return {
    ...plan,
    deleted: plan.deleted.filter(isIncluded),
    changed: plan.changed.filter(isIncluded),
    recreated: among(excluded.recreated),
    ownerless: among(excluded.ownerless),
    compacted: among(excluded.compacted),
  };
}

/**
 * Returns the lease that a restored key is to get: its former one, which is 0n for none. Returns undefined if it has
 * had a lease and has one again. It keeps that one, which a running process can be renewing.
 */
export function leaseToRestore(
  former: Pick<KeyValue, 'lease'> | undefined,
  current: Pick<KeyValue, 'lease'> | undefined,
): bigint | undefined {
  return former?.lease && current?.lease ? undefined : former?.lease;
}

export function isHeld({ left, right }: ListedDifference): boolean {
  return isLockHeldByOther(right, left?.lease);
}

/** Returns true for a key that Kubernetes keeps up to date itself. */
export function isInternal(key: Uint8Array, etcdPrefixes: EtcdPrefixes): boolean {
  const { resource = '' } = describeRegistryKey(key, etcdPrefixes) ?? {};
  return isShortLived(key, etcdPrefixes) || internal.has(resource);
}

/** What the API server allocates, and what controllers derive from other objects. */
const internal: ReadonlySet<string> = new Set(['ipaddresses', 'serviceips', 'servicenodeports', 'volumeattachments']);

/** Returns a sentence for each reason why keys are not restored. */
export function leftOutTexts(plan: KeyRestorePlan): readonly string[] {
  const { created, expired, held, unavailable, internal, recreated, ownerless, compacted } = plan;
  return [
    unavailable.length > 0 && unavailableText(plan),
    held.length > 0 && heldText(held.map(({ key }) => key)),
    created.length > 0 && l10n.t('Left as they are, because they are new: {0}.', keysText(created.length)),
    expired.length > 0 &&
      l10n.t(
        'Not restored, because they had a lease and would never expire without it: {0}.',
        namesOf(expired.map(({ key }) => key)),
      ),
    internal.length > 0 &&
      l10n.t('Not restored, because Kubernetes updates them itself: {0}.', keysText(internal.length)),
    recreated.length > 0 && recreatedText(recreated.map(({ key }) => key)),
    ownerless.length > 0 && ownerlessText(ownerless.map(({ key }) => key)),
    compacted.length > 0 && compactedText(plan),
  ].filter(text => text !== false);
}

/** Returns the sentences about keys that are omitted not on purpose, but because their values are gone. */
export function lostTexts(plan: KeyRestorePlan): readonly string[] {
  return presentItems([
    plan.unavailable.length > 0 && unavailableText(plan),
    plan.compacted.length > 0 && compactedText(plan),
  ]);
}

function unavailableText({ unavailable }: KeyRestorePlan): string {
  return l10n.t(
    'NOT RESTORED, because no open file has their values: {0}. Open an older snapshot, then the log again.',
    namesOf(unavailable.map(({ key }) => key)),
  );
}

function compactedText({ compacted }: KeyRestorePlan): string {
  return l10n.t(
    'NOT RESTORED, because their last usable values are no longer available: {0}.',
    namesOf(compacted.map(({ key }) => key)),
  );
}
