import * as l10n from '@vscode/l10n';
import { latin1FromBytes } from '#core/base/bytes';
import { presentItems } from '#core/base/collections';
import { formatLeaseId } from '#core/base/keyValue';
import { keepValue } from '#core/base/valueFile';
import type { MessageTypeOf } from '#core/formats/messageType';
import { keyText } from '#core/keyspace/keyText';
import { isLockHeldByOther } from '#core/keyspace/locks';
import { withIdentities } from '#core/restoration/objectIdentities';
import { type ReturningChanges, returningChanges } from '#core/restoration/returningChanges';
import { isEncryptedAtRest } from '#core/values/atRestLabel';
import { type ChangePlan, type DesiredKey, type PlannedChange, planChanges } from '#core/writes/changePlan';
import { CompressedWrites } from '#core/writes/compressedWrites';
import { rebaseIgnoringStatus } from '#core/writes/concurrentChanges';
import { Generations } from '#core/writes/generations';
import { hasApiServer } from '#core/writes/runningApiServers';
import { firstNames, keysText } from '#report/messageText';
import type { RunContext } from '../capability';
import { type ClusterChange, noChange, type PlanChoices, questionOf, refusedChange } from '../clusterChange';
import { valueCodec } from '../encryption/shared/connectionCodec';
import type { ValueOrigin } from '../values/openedWrite';
import type { PlanTexts } from './applyPlan';
import { hostNotes } from './hostNotes';
import { missingLeasesText } from './leaseNotes';
import { applyWithNewLeases, findReplacedLeases, type NewLeaseOptions, offerNewLeases, planLeases } from './newLeases';
import { actionOf, planOf } from './plans/keyPlan';
import { createdLocksLine, heldText, takenOverText, takeOver } from './runningProcesses';
import { type ChangedCluster, undoLine } from './shared/changedCluster';
import { bypassLine, connectionLine, kubernetesLine } from './shared/changeLines';
import { containerRefusal } from './shared/containerRefusal';
import {
  describeKeptSecrets,
  describeOverwrittenSecrets,
  findOverwrittenSecrets,
  overwriteSecrets,
} from './shared/keptSecrets';
import { emptiedText, ownerlessText, recreatedText } from './shared/omittedObjects';
import { type ChosenPart, chosenChanges } from './shared/planChoices';
import { writesOfPlan } from './shared/plannedWrites';
import { canUndo } from './shared/undoableWrite';
import { type GateOptions, gateChange, withWarnings } from './writeGate';

/** The maximum total size of the values, in bytes. All of them are in memory until they are written. */
export const maxWrittenBytes = 256 * 1024 * 1024;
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
  /** The keys that were wanted, but cannot be written, with the lines that name them. */
  readonly omitted?: { readonly count: number; readonly lines: readonly string[] };
  /** True if the keys belong to a different Kubernetes cluster. */
  readonly isFromOtherCluster?: boolean;
}

export interface WritingOptions extends RunContext, Pick<GateOptions, 'skipValidation'> {
  readonly typeOf?: MessageTypeOf;
  /** True to also write keys that now have a different lease. */
  readonly overwriteLeased?: boolean | undefined;
  /** Without it, a key whose lease does not exist is not written. */
  readonly newLeases?: NewLeaseOptions | undefined;
  /** What happens to the keys whose secrets would be overwritten. By default, they are keys like any other. */
  readonly secrets?: 'skipped' | 'named' | undefined;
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
  const { signal, newLeases } = options;
  const { store } = cluster;
  const all = await planChanges(store, desired, { signal });
  const replaced = newLeases && (await findReplacedLeases(store, all.changes, newLeases, { signal }));
  if (replaced?.size) {
    const continued = desired.map(each => keepValue({ ...each, lease: replaced.get(each.lease ?? 0n) ?? each.lease }));
    const note = l10n.t(
      'Leases that an earlier import seems to have granted, and that are used again: {0}.',
      firstNames([...replaced.values()], 3, formatLeaseId),
    );
    return keyWrites(cluster, continued, { ...texts, notes: [note, ...(texts.notes ?? [])] }, options);
  }
  return comparedWrites(cluster, { desired, all }, texts, options);
}

/** Keys to write, and how they differ from the cluster. */
interface ComparedWrites {
  readonly desired: readonly DesiredKey[];
  readonly all: ChangePlan;
}

function narrowWrites({ desired, all }: ComparedWrites, part: ChosenPart): ComparedWrites {
  const chosen = desired.flatMap(each => {
    const name = latin1FromBytes(each.key);
    const value = part.values.get(name);
    if (part.omitted.has(name)) {
      return [];
    }
    return value ? { ...each, value, lease: undefined } : each;
  });
  return { desired: chosen, all: { ...all, changes: chosenChanges(all.changes, part) } };
}

async function comparedWrites(
  cluster: ChangedCluster,
  compared: ComparedWrites,
  texts: WritingTexts,
  options: WritingOptions,
): Promise<ClusterChange> {
  const { signal, typeOf = () => undefined, overwriteLeased = false, newLeases, skipValidation } = options;
  const { secrets, origin = 'copied' } = options;
  const { configuration, store } = cluster;
  const { desired, all } = compared;
  const formerLeases = new Map(desired.filter(({ lease }) => lease).map(({ key, lease }) => [keyText(key), lease]));
  const isHeld = ({ key, before }: PlannedChange) =>
    Boolean(before?.lease) && isLockHeldByOther(before, formerLeases.get(keyText(key)));
  const held = all.changes.filter(isHeld).map(({ key }) => key);
  const omitsHeld = held.length > 0 && !overwriteLeased;
  const withSecrets = await findOverwrittenSecrets(cluster, secrets ? all.changes : []);
  const kept: typeof withSecrets = secrets === 'skipped' ? withSecrets : new Map();
  const keptText = describeKeptSecrets(kept, 'secrets');
  // The other differences of such a key do not arrive either, so the copy is incomplete.
  const lostText = describeKeptSecrets(kept, 'more');
  const exact = { ...all, changes: all.changes.filter(change => !kept.has(change) && !(omitsHeld && isHeld(change))) };
  // The signal of this plan has ended by the time that the user asks for a different one.
  const later = { typeOf, overwriteLeased, newLeases, skipValidation, secrets, origin };
  const planAgain = (changed: WritingOptions) => keyWrites(cluster, desired, texts, { ...later, ...changed });
  const choices: PlanChoices = {
    verb: texts.confirmLabel,
    optional: [...kept.keys()],
    narrow: (part, reading) =>
      comparedWrites(cluster, narrowWrites(compared, part), texts, {
        ...later,
        ...reading,
        secrets: secrets && 'named',
      }),
  };
  const heldOverride = joinOverrides(
    omitsHeld ? takeOver(() => planAgain({ overwriteLeased: true })) : undefined,
    kept.size > 0 ? overwriteSecrets() : undefined,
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
  const { lines: refused = [], count: refusedCount = 0 } = texts.omitted ?? {};
  const omitted = presentItems([
    ...refused,
    lostText,
    omitsHeld && heldText(held),
    ...(returning ? omittedNotes(returning) : []),
  ]);
  if (changes.length === 0) {
    const nothing = keptText
      ? `${l10n.t('There is nothing else to copy.')} ${keptText}`
      : texts.nothing(keysText(unchanged));
    return omitted.length === 0
      ? { ...noChange(nothing), override: heldOverride, choices }
      : { ...refusedChange(l10n.t('Nothing was written.'), ...omitted), override: heldOverride, choices };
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
    return {
      ...refusedChange(l10n.t('Nothing was written.'), missingLeasesText(withoutLease), ...omitted),
      override,
      choices,
    };
  }
  const overwritten = written.filter(({ before, value }) => before && value).map(({ key }) => key);
  const deleted = written.filter(({ value }) => !value).map(({ key }) => key);
  const refusal = deleted.length > 0 ? await containerRefusal(cluster, { keys: deleted }) : undefined;
  if (refusal) {
    return refusal;
  }
  const encrypted = changes.filter(({ value }) => value && isEncryptedAtRest(value)).length;
  const summary = [
    secrets === 'named' ? describeOverwrittenSecrets(withSecrets) : keptText,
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
    ...refused,
    ...(texts.warnings ?? []),
  ]);
  const wanted = keysText(changes.length + refusedCount + kept.size + (omitsHeld ? held.length : 0));
  const done: PlanTexts['done'] = (count, _all, example) =>
    presentItems([texts.done(count, wanted, example), keptText]).join(' ');
  const change: ClusterChange = {
    effects: written.map(each => ({ action: actionOf(each), key: each.key })),
    plan: { ...planOf(cluster, written), groupOf: returning?.groupOf, leases, newLeases: granted },
    omissions: warnings,
    isPartial: withoutLease.length > 0 || omitsHeld || lostText !== undefined || refused.length > 0,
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
    choices,
  };
  return gateChange(
    cluster,
    {
      change,
      writes: writesOfPlan(desired, all.changes, written),
      origin,
      without: isBlocked => {
        const omitted = new Set(desired.filter(({ key }) => isBlocked(key)).map(({ key }) => latin1FromBytes(key)));
        return comparedWrites(cluster, narrowWrites(compared, { omitted, values: new Map() }), texts, options);
      },
    },
    options,
  );
}

/** A window has a button for the first one, whose plan then offers the second. A terminal names both options. */
function joinOverrides(first: ClusterChange['override'], second: ClusterChange['override']): ClusterChange['override'] {
  return first && second ? { ...first, advice: `${first.advice} ${second.advice}` } : (first ?? second);
}

function omittedNotes({ recreated, ownerless, emptied }: ReturningChanges<unknown>) {
  return presentItems([
    recreated.length > 0 && recreatedText(recreated),
    ownerless.length > 0 && ownerlessText(ownerless),
    emptied.length > 0 && emptiedText(emptied),
  ]);
}
