import * as l10n from '@vscode/l10n';
import { equalBytes } from '#core/base/bytes';
import { presentItems } from '#core/base/collections';
import { formatLeaseId } from '#core/base/keyValue';
import type { MessageTypeOf } from '#core/formats/messageType';
import { keyText } from '#core/keyspace/keyText';
import { isLockHeldByOther } from '#core/keyspace/locks';
import type { EtcdPrefixes } from '#core/kubernetes/registryPath';
import { withIdentities } from '#core/restoration/objectIdentities';
import { type ReturningChanges, returningChanges } from '#core/restoration/returningChanges';
import { isEncryptedAtRest } from '#core/values/atRestLabel';
import { type DesiredKey, type PlannedChange, planChanges } from '#core/writes/changePlan';
import { CompressedWrites } from '#core/writes/compressedWrites';
import { rebaseIgnoringStatus } from '#core/writes/concurrentChanges';
import { Generations } from '#core/writes/generations';
import { hasApiServer } from '#core/writes/runningApiServers';
import { changeWords, unreadText } from '#report/changeWords';
import { quoted } from '#report/keyInput';
import { firstNames, keysText } from '#report/messageText';
import type { RunContext } from '../capability';
import type { ChangeOverride } from '../clusterChange';
import { type ClusterChange, noChange, questionOf, refusedChange } from '../clusterChange';
import { describeWrite } from '../describeWrite';
import { valueCodec } from '../encryption/shared/connectionCodec';
import type { ValueOrigin } from '../values/openedWrite';
import type { PlanTexts } from './applyPlan';
import { hostNotes } from './hostNotes';
import { describeKeptSecrets, findOverwrittenSecrets, overwriteSecrets } from './keptSecrets';
import { type LeaseTimes, leaseWords, missingLeasesText } from './leaseNotes';
import { applyWithNewLeases, findReplacedLeases, type NewLeaseOptions, offerNewLeases, planLeases } from './newLeases';
import { actionOf, planOf } from './plans/keyPlan';
import { createdLocksLine, heldText, takenOverText, takeOver } from './runningProcesses';
import { type ChangedCluster, undoLine } from './shared/changedCluster';
import { bypassLine, connectionLine, kubernetesLine, maxListedKeys } from './shared/changeLines';
import { containerRefusal } from './shared/containerRefusal';
import { emptiedText, ownerlessText, recreatedText } from './shared/omittedObjects';
import { writesOfPlan } from './shared/plannedWrites';
import { canUndo } from './shared/undoableWrite';
import { type GateOptions, gateChange, withWarnings } from './writeGate';

/** The maximum total size of the values, in bytes. All of them are in memory until they are written. */
export const maxWrittenBytes = 256 * 1024 * 1024;
/** The maximum number of new keys, and of overwritten keys, that a line of the question names. */
const maxNamed = 5;

export interface WritingTexts extends PlanTexts {
  /** Where the keys are from: the first line below the question. */
  readonly source: string;
  readonly question: (keys: string) => string;
  readonly confirmLabel: string;
  readonly nothing: (keys: string) => string;
  /** Additional lines for the question. */
  readonly notes?: readonly string[];
  /** Lines that the outcome repeats. */
  readonly warnings?: readonly string[];
  /** True if the keys belong to a different Kubernetes cluster. */
  readonly isFromOtherCluster?: boolean;
}

export interface WritingOptions extends RunContext, Pick<GateOptions, 'skipValidation'> {
  readonly typeOf?: MessageTypeOf;
  /** True to also write keys that now have a different lease. */
  readonly overwriteLeased?: boolean | undefined;
  /** Without it, a key whose lease does not exist is not written. */
  readonly newLeases?: NewLeaseOptions | undefined;
  /** True to skip the keys whose secrets would be overwritten. */
  readonly keepsSecrets?: boolean | undefined;
  /** Default: `copied`. */
  readonly origin?: ValueOrigin | undefined;
}

/** Returns the change that writes many keys. A desired key without a value is deleted. */
export async function keyWrites(
  cluster: ChangedCluster,
  desired: readonly DesiredKey[],
  texts: WritingTexts,
  options: WritingOptions,
): Promise<ClusterChange> {
  const { signal, typeOf = () => undefined, overwriteLeased = false, newLeases, skipValidation } = options;
  const { keepsSecrets, origin = 'copied' } = options;
  const { configuration, store } = cluster;
  const all = await planChanges(store, desired, { signal });
  const replaced = newLeases && (await findReplacedLeases(store, all.changes, newLeases, { signal }));
  if (replaced?.size) {
    const continued = desired.map(each => ({ ...each, lease: replaced.get(each.lease ?? 0n) ?? each.lease }));
    const note = l10n.t(
      'Leases that an earlier import seems to have granted, and that are used again: {0}.',
      firstNames([...replaced.values()], 3, formatLeaseId),
    );
    return keyWrites(cluster, continued, { ...texts, notes: [note, ...(texts.notes ?? [])] }, options);
  }
  const formerLeases = new Map(desired.map(({ key, lease }) => [keyText(key), lease]));
  const isHeld = ({ key, before }: PlannedChange) => isLockHeldByOther(before, formerLeases.get(keyText(key)));
  const held = all.changes.filter(isHeld).map(({ key }) => key);
  const omitsHeld = held.length > 0 && !overwriteLeased;
  const kept = await findOverwrittenSecrets(cluster, keepsSecrets ? all.changes : []);
  const keptText = describeKeptSecrets(kept, 'secrets');
  // The other differences of such a key do not arrive either, so the copy is incomplete.
  const lostText = describeKeptSecrets(kept, 'more');
  const exact = { ...all, changes: all.changes.filter(change => !kept.has(change) && !(omitsHeld && isHeld(change))) };
  // The signal of this plan has ended by the time that the user asks for a different one.
  const planAgain = (changed: WritingOptions) =>
    keyWrites(cluster, desired, texts, {
      typeOf,
      overwriteLeased,
      newLeases,
      skipValidation,
      keepsSecrets,
      origin,
      ...changed,
    });
  const heldOverride = joinOverrides(
    omitsHeld ? takeOver(() => planAgain({ overwriteLeased: true })) : undefined,
    kept.size > 0 ? overwriteSecrets(() => planAgain({ keepsSecrets: false })) : undefined,
  );
  const codec = valueCodec(cluster, configuration.id);
  const keepsUids = await hasApiServer(store, exact.changes, { signal });
  const identified = await withIdentities(exact.changes, store.etcdPrefixes, { codec, keepsUids });
  const readable = await new CompressedWrites({ reader: store, codec }).adaptAll(identified);
  const different = await new Generations({ reader: store, codec }).continueAll(readable);
  const unchanged = exact.unchanged + exact.changes.length - different.length;
  const returning = keepsUids
    ? await returningChanges(
        store,
        different.map(change => ({ change })),
        { codec, signal },
      )
    : undefined;
  const changes = returning?.changes.map(({ change }) => change) ?? different;
  const omitted = presentItems([lostText, omitsHeld && heldText(held), ...(returning ? omittedNotes(returning) : [])]);
  if (changes.length === 0) {
    const nothing = keptText
      ? `${l10n.t('There is nothing else to copy.')} ${keptText}`
      : texts.nothing(keysText(unchanged));
    return omitted.length === 0
      ? { ...noChange(nothing), override: heldOverride }
      : { ...refusedChange(l10n.t('Nothing was written.'), ...omitted), override: heldOverride };
  }
  const {
    leases,
    granted,
    written,
    withoutLease,
    lines: leaseLines,
  } = await planLeases(store, changes, newLeases, signal);
  const override = joinOverrides(
    newLeases && withoutLease.length > 0
      ? offerNewLeases(withoutLease, newLeases, wanted => planAgain({ newLeases: wanted }))
      : undefined,
    heldOverride,
  );
  if (written.length === 0) {
    return { ...refusedChange(l10n.t('Nothing was written.'), missingLeasesText(withoutLease), ...omitted), override };
  }
  const overwritten = written.filter(({ before, value }) => before && value).map(({ key }) => key);
  const deleted = written.filter(({ value }) => !value).map(({ key }) => key);
  const refusal = deleted.length > 0 ? await containerRefusal(cluster, { keys: deleted }) : undefined;
  if (refusal) {
    return refusal;
  }
  const created = written.filter(({ before }) => !before).map(({ key }) => key);
  const encrypted = changes.filter(({ value }) => value && isEncryptedAtRest(value)).length;
  const excerptLines = presentItems([
    created.length > 0 && l10n.t('New: {0}.', examplesOf(created)),
    overwritten.length > 0 && l10n.t('Overwritten: {0}.', examplesOf(overwritten)),
    deleted.length > 0 && l10n.t('Deleted: {0}.', examplesOf(deleted)),
  ]);
  const summary = [
    ...excerptLines,
    keptText,
    unchanged > 0 ? l10n.t('Already the same: {0}.', keysText(unchanged)) : undefined,
    encrypted > 0
      ? l10n.t(
          'Encrypted: {0}. An API server without their encryption key can no longer list their resources.',
          keysText(encrypted),
        )
      : undefined,
    held.length > 0 && overwriteLeased ? takenOverText(held) : undefined,
    createdLocksLine(written),
    ...leaseLines,
    ...(texts.warnings ?? []).map(warning => `⚠ ${warning}`),
    ...(texts.notes ?? []),
    returning?.uids.size
      ? l10n.t('Objects can get different uids than in the source. References between the written objects are updated.')
      : undefined,
    ...omitted,
    // Former values of the same cluster cannot be of a different environment.
    ...(origin === 'former' ? [] : await hostNotes(changes, typeOf, store.etcdPrefixes)),
  ].filter(line => line !== undefined);
  const plan = { ...returning, changes: written, unchanged, rebase: rebaseIgnoringStatus(codec) };
  const warnings = presentItems([
    withoutLease.length > 0 && missingLeasesText(withoutLease),
    omitsHeld && heldText(held),
    lostText,
    ...(texts.warnings ?? []),
  ]);
  const wanted = keysText(changes.length + kept.size + (omitsHeld ? held.length : 0));
  const done: PlanTexts['done'] = (count, _all, example) =>
    presentItems([texts.done(count, wanted, example), keptText]).join(' ');
  const change: ClusterChange = {
    effects: written.map(each => ({ action: actionOf(each), key: each.key })),
    plan: { ...planOf(cluster, written), groupOf: returning?.groupOf, leases, newLeases: granted, excerptLines },
    omissions: warnings,
    isPartial: withoutLease.length > 0 || omitsHeld || lostText !== undefined,
    ...questionOf(configuration, {
      question: texts.question(keysText(written.length)),
      confirmLabel: texts.confirmLabel,
      lines: [
        texts.source,
        connectionLine(configuration),
        kubernetesLine(deleted, store.etcdPrefixes) ?? bypassLine(changes, store.etcdPrefixes),
        ...summary,
        undoLine(cluster, canUndo(changes) && 'memory'),
      ],
      list: await overwrittenList(written, leases, store.etcdPrefixes, options),
      extent: {
        existingKeys: overwritten.length + deleted.length,
        isFromOtherCluster: texts.isFromOtherCluster === true,
      },
    }),
    task: texts.task,
    keys: written,
    apply: async context =>
      withWarnings(
        await applyWithNewLeases(cluster, { plan, leases: granted, texts: { ...texts, done } }, context),
        warnings,
      ),
    override,
  };
  return gateChange(
    cluster,
    {
      change,
      writes: writesOfPlan(desired, all.changes, written),
      origin,
      without: isBlocked =>
        keyWrites(
          cluster,
          desired.filter(({ key }) => !isBlocked(key)),
          texts,
          options,
        ),
    },
    options,
  );
}

/** A dialog has a button for the first one, whose plan then offers the second. A terminal names both options. */
function joinOverrides(first: ChangeOverride | undefined, second: ChangeOverride | undefined) {
  return first && second ? { ...first, advice: `${first.advice} ${second.advice}` } : (first ?? second);
}

/** Returns the first overwritten keys, each with what changes in it. */
async function overwrittenList(
  changes: readonly PlannedChange[],
  leases: LeaseTimes,
  etcdPrefixes: EtcdPrefixes,
  context: RunContext,
) {
  const overwriting = changes.filter(({ before, value }) => before && value);
  const names = overwriting.slice(0, maxListedKeys).map(async change => {
    const { key, before, value } = change;
    const ofValue = before?.isValueMissing
      ? unreadText()
      : changeWords(await describeWrite(key, before?.value, value, etcdPrefixes, context));
    const ofLease = leaseWords(change, leases);
    const isSameValue = before && value && equalBytes(before.value, value);
    return `${quoted(key)}: ${presentItems([!(isSameValue && ofLease) && ofValue, ofLease]).join(' · ')}`;
  });
  return overwriting.length > 0
    ? { title: l10n.t('Keys to overwrite'), names: await Promise.all(names), count: overwriting.length }
    : undefined;
}

function omittedNotes({ recreated, ownerless, emptied }: ReturningChanges<unknown>) {
  return presentItems([
    recreated.length > 0 && recreatedText(recreated),
    ownerless.length > 0 && ownerlessText(ownerless),
    emptied.length > 0 && emptiedText(emptied),
  ]);
}

function examplesOf(keys: readonly Uint8Array[]): string {
  const named = keys.slice(0, maxNamed).map(quoted).join(', ');
  return keys.length > maxNamed ? l10n.t('{0}, such as {1}', keysText(keys.length), named) : named;
}
