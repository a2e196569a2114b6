import * as l10n from '@vscode/l10n';
import { equalBytes } from '#core/base/bytes';
import { EtcdscopeError } from '#core/base/errors';
import type { KeyValue } from '#core/base/keyValue';
import { keyText } from '#core/keyspace/keyText';
import { isLockHeldByOther } from '#core/keyspace/locks';
import { readKey } from '#core/keyspace/readKey';
import { registryOfKey } from '#core/kubernetes/registryPath';
import { planRestoration, type RestorationPlan } from '#core/restoration/restoration';
import { findRestoreObstacles } from '#core/restoration/restoreObstacles';
import { beforeDeletion } from '#core/restoration/usableStates';
import { decodeValue } from '#core/values/decodeValue';
import type { DescribedChange } from '#core/values/describeChange';
import { CompressedWrites } from '#core/writes/compressedWrites';
import { writeIgnoringStatus } from '#core/writes/concurrentChanges';
import { Generations } from '#core/writes/generations';
import { valueToWrite } from '#core/writes/valueToWrite';
import { expectedState } from '#core/writes/writeAttempts';
import { quoted } from '#report/keyInput';
import { numberText, shortened } from '#report/messageText';
import { type ClusterChange, noChange, questionOf, refusedChange, routine } from '../../clusterChange';
import { errorAbout } from '../../errorAbout';
import { singleOutcome } from '../../keys/applyPlan';
import { singlePlan } from '../../keys/plans/keyPlan';
import { heldText, takenOverText, takeOver } from '../../keys/runningProcesses';
import type { ChangedCluster } from '../../keys/shared/changedCluster';
import { changeLine, connectionLine, fieldLines } from '../../keys/shared/changeLines';
import { corruptionLines, isFromOtherCluster } from '../../keys/shared/changeSource';
import { type GateOptions, gateChange, withWarnings } from '../../keys/writeGate';
import type { Source } from '../../source';
import type { ListedDifference } from '../compare/differenceList';
import type { RestorationOutcome } from './bulkRestoration';
import { leaseToRestore } from './classifyDifferences';
import { terminatingNamespaceRefusal } from './restoreCheckTexts';
import { doubtLines, type Restoration, restoreNotes } from './restoreNotes';
import { restoreObstacleTexts } from './restoreObstacleTexts';
import { existingLeases, sidesOf, sourceLine } from './restoreSource';

/** A key of a source, in the state that is to be restored. */
export interface FormerState {
  readonly keyValue: KeyValue;
  readonly difference: ListedDifference;
}

/**
 * Reads the state to restore. If the deletion of an object was requested, that is its state before the request.
 * @throws EtcdscopeError `key.notFound` if the source does not have the key.
 */
export async function readFormerState(
  { configuration, wholeReader: reader }: Source,
  listed: ListedDifference,
): Promise<FormerState> {
  const { key, leftRevision } = listed;
  try {
    const found = await readKey(reader, key, { revision: leftRevision });
    if (!found) {
      throw new EtcdscopeError('key.notFound');
    }
    const { keyValue = found, revision = leftRevision } = (await beforeDeletion(reader, found, leftRevision)) ?? {};
    return { keyValue, difference: { ...listed, leftRevision: revision } };
  } catch (error) {
    throw errorAbout(error, { connectionId: configuration.id, key });
  }
}

export interface KeyRestorationOptions extends GateOptions {
  /** True if the key was changed since the last question. */
  readonly isRetry?: boolean;
  /** True to write the key even if it now has a different lease. */
  readonly overwriteLeased?: boolean | undefined;
  /** Describes the difference between two stored values of the key, with the option `showsValue`. */
  readonly describe: (before: Uint8Array | undefined, after: Uint8Array) => Promise<DescribedChange>;
}

/**
 * Returns the restoration of one key. Its `apply` throws `key.conflict` if more than a status has changed since
 * `current`.
 */
export async function singleRestoration(
  cluster: ChangedCluster,
  source: Source,
  state: FormerState,
  current: KeyValue | undefined,
  options: KeyRestorationOptions,
): Promise<ClusterChange<RestorationOutcome>> {
  const { keyValue: former, difference } = state;
  const { isRetry = false, overwriteLeased = false, describe } = options;
  const { atRest, configuration, store } = cluster;
  const { key, leftRevision } = difference;
  const { from, to } = sidesOf(cluster, source);
  const expectedModRevision = current?.modRevision ?? 0n;
  const plan = await planRestoration(from, store, [{ key, revision: leftRevision, expectedModRevision }]);
  if (plan.hasEndingNamespace && !current) {
    return terminatingNamespaceRefusal();
  }
  const obstacles = await findRestoreObstacles(from, to, plan);
  const returning = await valueToWrite(from.codec, former, {
    uids: plan.uids,
    binding: obstacles.bindings.get(keyText(key)),
  });
  const compression = new CompressedWrites({ reader: store, codec: from.codec });
  const adapted = await compression.adapt({ key, value: returning }, current?.value);
  const generations = new Generations({ reader: store, codec: from.codec });
  const value = current ? await generations.continue({ key, value: adapted }, current.value) : adapted;
  const wanted = leaseToRestore(former, current);
  const [lease] = wanted ? await existingLeases(cluster, source, [wanted]) : [wanted];
  if (current && equalBytes(current.value, value) && (lease ?? current.lease) === current.lease) {
    if (wanted) {
      return refusedChange(
        l10n.t('Nothing was written: {0} already has this value, and cannot get its former lease back.', quoted(key)),
      );
    }
    return noChange(l10n.t('{0} already has this value. Nothing was written.', quoted(key)));
  }
  const isHeld = isLockHeldByOther(current, former.lease);
  if (isHeld && !overwriteLeased) {
    const plan = () => singleRestoration(cluster, source, state, current, { ...options, overwriteLeased: true });
    return { ...refusedChange(heldText([key])), override: takeOver(plan) };
  }
  const isOther = await isFromOtherCluster(cluster, source);
  const corruption = await corruptionLines(source);
  const opened = await atRest.open({ connectionId: source.configuration.id, key }, former.value);
  const notes = restoreNotes({
    from: former,
    encryption: opened.protection,
    decoded: decodeValue(key, opened.plaintext),
    current,
    uids: plan.uids,
    keepsLease: Boolean(lease),
    fate: predictFate(plan),
    isAfterEnd: difference.isAfterEnd === true,
    isKubernetes: registryOfKey(key, store.etcdPrefixes) !== undefined,
  });
  const change: ClusterChange<RestorationOutcome> = {
    effects: [{ action: current ? 'overwrite' : 'create', key }],
    plan: singlePlan(cluster, { key, before: current, value, lease: lease ?? current?.lease ?? 0n }),
    omissions: corruption,
    ...questionOf(configuration, {
      question: current
        ? l10n.t('Restore the key {0} and overwrite its current value?', quoted(key))
        : l10n.t('Restore the key {0}?', quoted(key)),
      confirmLabel: l10n.t('Restore Key'),
      lines: [
        isOther && l10n.t('⚠ THIS VALUE IS FROM A DIFFERENT CLUSTER.'),
        ...corruption,
        ...doubtLines([difference]),
        ...(current ? await describeLoss(options, value, current, isOther) : []),
        routine(connectionLine(configuration)),
        sourceLine(source, leftRevision),
        routine(stateLine(current, isRetry)),
        routine(!current && changeLine(await describe(undefined, value), [undefined, value.length])),
        isHeld && takenOverText([key]),
        ...restoreObstacleTexts(obstacles, store.etcdPrefixes).lines,
        ...notes,
      ],
      extent: {
        existingKeys: current ? 1 : 0,
        isFromOtherCluster: isOther,
        isCorrupted: source.kind === 'snapshot' && corruption.length > 0,
      },
    }),
    apply: async ({ writer }) => {
      const writable = await writer(cluster);
      const { revision, before } = await writeIgnoringStatus({ ...to, reader: writable }, current, state =>
        writable.put(key, value, { ...expectedState(state), lease }),
      );
      const sentence = l10n.t(
        'Restored {0} on {1}, at revision {2}.',
        quoted(key),
        shortened(configuration.name),
        numberText(revision),
      );
      const outcome = await singleOutcome(cluster, key, { before, value, revision }, sentence);
      const restored = { applied: outcome.undo?.applied ?? [], uids: plan.uids, withoutOwner: [], rest: undefined };
      return withWarnings({ ...outcome, restored }, corruption);
    },
  };
  const writes = [{ key, value, before: current }];
  return gateChange(cluster, { change, writes, origin: isOther ? 'copied' : 'former' }, options);
}

/** Restoring a version takes back every write since, so the question begins with what these have changed. */
async function describeLoss(
  { describe }: KeyRestorationOptions,
  restored: Uint8Array,
  current: KeyValue,
  isOther: boolean,
): Promise<readonly string[]> {
  const described = await describe(current.value, restored);
  if (isOther || described.change.what !== 'fields') {
    const line = changeLine(described, [current.value.length, restored.length]);
    return isOther ? [line] : [l10n.t('This discards all changes after that version.'), line];
  }
  return fieldLines(described, l10n.t('This discards all changes after that version:'));
}

function predictFate(plan: RestorationPlan): Restoration['fate'] {
  if (plan.ownerless.length > 0) {
    return 'ownerless';
  }
  return plan.recreated.length > 0 ? 'recreated' : undefined;
}

function stateLine(current: KeyValue | undefined, isRetry: boolean): string {
  if (!current) {
    return isRetry
      ? l10n.t('It was deleted in the meantime and will be created again. Nothing has been written yet.')
      : l10n.t('The key does not exist and will be created.');
  }
  const revision = numberText(current.modRevision);
  return isRetry
    ? l10n.t('It was changed at revision {0} in the meantime. Nothing has been written yet.', revision)
    : l10n.t('The current value, last changed at revision {0}, will be replaced.', revision);
}
