/**
 * Finds changes and problems without a history: in `managedFields`, creation times, earlier ReplicaSets, Events and an
 * audit log. Kubernetes compacts every five minutes, and people are paged after ten.
 */

import { bytesFromText, equalBytes, latin1FromBytes } from '../../base/bytes';
import { groupBy, presentItems } from '../../base/collections';
import type { KeyValue } from '../../base/keyValue';
import { fieldAt, isJsonObject, type JsonObject, numberAt, objectAt, textAt, timeAt } from '../../formats/json';
import { disjointSpans } from '../../keyspace/spans';
import type { HistoryWrite } from '../../keyspace/writeHistory';
import { type AuditEntry, keyPathOfAuditEntry } from '../../kubernetes/auditLog';
import type { FieldChange } from '../../kubernetes/fieldChange';
import { isCompanion } from '../../kubernetes/fieldChanges';
import { shownPathText } from '../../kubernetes/shownValue';
import { type ManagedFieldsEntry, managedFieldsEntries, timeOf } from '../../kubernetes/writeOrigin';
import { systemWriter } from '../alarmingChanges';
import type { ObjectReader } from '../objectReader';
import { type Change, maxTemporary } from './change';
import { areWithin, measureDelay } from './moment';
import { readTraits, type Traits } from './objectTraits';
import { PodCounts } from './podCounts';
import { takeWarning } from './routineWrites';
import { requestedScalings, rollbackTime, type Scaling, takeScaling } from './scalings';
import { signsOf } from './signs';
import { addStart, observeLostPods, observeState } from './symptoms';
import { renewalTime } from './timelineClock';
import {
  findRoot,
  idOf,
  kindOf,
  maxName,
  type Opening,
  ownerOf,
  type Place,
  placeOf,
  type Sample,
  type Subject,
  type TimelineFacts,
} from './timelineFacts';
import type { TimelineReads } from './timelineReads';
import { conditionOf, fieldsFor, hasFailed, isAddress, jsonOf, objectIn, readinessOf } from './writtenObject';

/** An object that somebody may have written in the span. */
interface Candidate extends Sample {
  readonly place: Place;
  /** The latest time that it has recorded. */
  readonly time: number;
}

/** The number of objects whose changes are read, the newest first. */
const maxCandidates = 2000;
/** How far back a span without a start reaches, and how far two times of one request can differ, in milliseconds. */
const defaultSpan = 3_600_000;
const tolerance = 2000;

/**
 * Adds what the objects at the end of the span show about the time before its history.
 * @returns the start of that time; undefined if there is no object, or none has a time.
 */
export async function addRecorded(
  facts: TimelineFacts,
  reads: TimelineReads,
  registries: readonly string[],
): Promise<number | undefined> {
  const { objects } = reads;
  const { since, sinceTime, within } = facts.options;
  let candidates: Candidate[] = [];
  const scalings = new Map<string, Scaling[]>();
  const pending: (() => void)[] = [];
  const pods = new PodCounts();
  /** The latest time in an object that has not been written since the start of the span. */
  let floor = 0;
  let hasObjects = false;
  const newest = () => candidates.sort((a, b) => b.time - a.time).slice(0, maxCandidates);
  const spans = within ?? disjointSpans(registries.map(each => bytesFromText(`${each}/`)));
  await reads.readStates(spans, facts.until, keyValue => {
    const place = placeOf(keyValue.key, facts.source.etcdPrefixes);
    hasObjects ||= place !== undefined;
    const time = place && takeState(facts, place, keyValue, { scalings, pending, pods });
    if (place && time !== undefined && keyValue.modRevision <= (since ?? 0n)) {
      floor = Math.max(floor, time);
    } else if (place && time !== undefined) {
      candidates.push({ key: new Uint8Array(keyValue.key), revision: facts.until, place, time });
      candidates = candidates.length > 4 * maxCandidates ? newest() : candidates;
    }
  });
  // Only now, the Leases have shown how long each object has been pending.
  for (const observe of pending) {
    observe();
  }
  const end = facts.clock.now() ?? newest()[0]?.time;
  const from = sinceTime ?? (floor > 0 ? floor + 1 : end && end - defaultSpan);
  if (from === undefined || !hasObjects) {
    return undefined;
  }
  const known = groupBy(facts.changes, ({ id }) => id);
  const idAt = ({ place }: Candidate) => idOf(place.registry, { ...place, kind: kindOf(place) });
  const scaledAt = (candidate: Candidate) => scalings.get(idAt(candidate));
  // A later write, such as a repair, replaces the records of the earlier ones. A Deployment has those of its
  // ReplicaSets.
  const isOverwritten = (each: Candidate) =>
    facts.since > 1n && each.place.resource !== 'deployments' && known.get(idAt(each))?.[0]?.cause.action === 'changed';
  candidates = candidates.map(each => ({
    ...each,
    time: Math.max(each.time, ...(scaledAt(each) ?? []).map(({ time }) => time)),
    ...(isOverwritten(each) && { revision: facts.since, time: Math.max(each.time, from) }),
  }));
  const recent = candidates.filter(({ time }) => time >= from).length;
  facts.pruned += Math.max(0, recent - maxCandidates);
  const found = await objects.map(newest().slice(0, recent), async candidate => {
    const object = await objects.read(candidate, fieldsFor.managers);
    const openings = object ? await readOpenings(facts, objects, candidate, object, scaledAt(candidate)) : [];
    return openings.map(opening => [candidate, opening] as const);
  });
  const isCompacted = (time = 0) => time >= from - 1000 && time <= (facts.clock.first ?? time) + tolerance;
  for (const [candidate, opening] of found.flat().sort(([, a], [, b]) => (a.time ?? 0) - (b.time ?? 0))) {
    const { place } = candidate;
    const id = idOf(place.registry, { ...place, kind: kindOf(place, opening.kind) });
    const same = known.get(id)?.find(each => each.moment.time === opening.time || isUndated(facts, each, opening));
    same?.date(opening.time);
    if (isCompacted(opening.time) && !same && !facts.hasAllWrites) {
      const change = facts.record(place, { ...candidate, revision: facts.until }, { ...opening, isRecorded: true });
      change.group = opening.action === 'created' ? `${change.isWanted} created ${opening.writer}` : '';
    }
  }
  followControllers(facts);
  return from;
}

/**
 * Returns true if a write that has recorded no time is the same as a recorded change. Leases date it to about ten
 * seconds.
 */
function isUndated(
  { clock }: TimelineFacts,
  { cause, moment }: Change,
  { action, fields = [], time = 0 }: Opening,
): boolean {
  const isSet = ({ path, after }: FieldChange) =>
    cause.fields.some(each => each.path.startsWith(path) && (after ?? each.after) === each.after);
  const isNear = Math.abs((moment.time ?? clock.first ?? 0) - time) <= 12_000;
  const isEstimated =
    !cause.isRecorded && (moment.time === undefined || (!cause.writer && fields.some(({ after }) => after)));
  return isEstimated && isNear && cause.action === action && fields.every(isSet);
}

/**
 * How soon after a change a controller has acted on it, in milliseconds. An autoscaler checks every 15 or 30 seconds.
 */
const maxDelay = 60_000;

/** Counts a change as an effect if its owner was changed just before, and a scaling if its autoscaler was. */
function followControllers({ changes, reached }: TimelineFacts): void {
  const idBeside = ({ id, cause }: Change, other: Traits['target']) =>
    other && idOf(id.split(' ')[0] ?? '', { ...cause.object, ...other });
  const edits = changes.filter(({ cause }) => cause.action === 'changed');
  const byId = groupBy(edits, ({ id }) => id);
  const byTarget = groupBy(edits, change => idBeside(change, change.traits.target));
  for (const change of edits.filter(({ cause }) => cause.isRecorded && !/^kubectl-/.test(cause.writer ?? ''))) {
    const leaders = [
      byId.get(idBeside(change, change.traits.owner) ?? '-'),
      change.traits.scaled && byTarget.get(change.id),
    ];
    const leader = leaders
      .flatMap(each => each || [])
      .findLast(({ moment }) => {
        const delay = measureDelay(moment, change.moment);
        return delay !== undefined && delay >= 0 && delay <= maxDelay;
      });
    if (leader && leader !== change && !leader.isDropped) {
      change.drop();
      leader.count(change.cause.object?.kind ?? '', 'changed');
      reached.set(change.id, [Object.assign(change, { origin: leader })]);
    }
  }
}

/**
 * Milliseconds. A leader renews its Lease every two seconds. A much older one can remain from before leader election
 * was turned off.
 */
const minSilence = 60_000;
const maxSilence = 24 * 3600_000;

/** Records that a part of the control plane has stopped, if its last renewals are compacted. */
function takeLeader(facts: TimelineFacts, place: Place, write: HistoryWrite): void {
  const time = renewalTime(write);
  const silence = facts.controlPlaneTime - (time ?? Number.NaN);
  const isKnown = facts.changes.some(({ cause }) => cause.action === 'silent' && equalBytes(cause.key, write.key));
  if (silence > minSilence && silence < maxSilence && !isKnown) {
    facts.record(place, write, { action: 'silent', time, silence, isRecorded: true });
  }
}

const maxPending = 5000;

/** Records any problem of one object. Returns the latest time at which somebody may have changed it. */
function takeState(
  facts: TimelineFacts,
  place: Place,
  { key, value }: KeyValue,
  { scalings, pending, pods }: { scalings: Map<string, Scaling[]>; pending: (() => void)[]; pods: PodCounts },
): number | undefined {
  const id = latin1FromBytes(key);
  const write: HistoryWrite = {
    key,
    id,
    revision: facts.until,
    action: 'changed',
    lease: () => 0n,
    value: () => value,
    before: () => undefined,
  };
  if (place.what === 'lease') {
    facts.clock.sawTime(/^kube-(node-lease|system)$/.test(place.namespace ?? '') ? renewalTime(write) : undefined);
    const name = `${place.namespace}/${place.name}`;
    const isLeader = /^kube-system\/kube-(controller-manager|scheduler)$/.test(name);
    if (isLeader || name.startsWith('kube-system/apiserver-')) {
      facts.controlPlaneTime = Math.max(facts.controlPlaneTime, renewalTime(write) ?? 0);
    }
    if (isLeader) {
      pending.push(() => takeLeader(facts, place, write));
    }
    return undefined;
  }
  if (place.what === 'event') {
    takeWarning(facts, place, write, true);
    takeScaling(place, value, scalings);
    return undefined;
  }
  const isReady = place.what === 'pod' && readinessOf(value).isReady;
  const isHealthy = isReady && !hasFailed(value);
  const object = objectIn(
    value,
    !isHealthy && (signsOf(place) || place.what === 'namespace') ? fieldsFor.state : fieldsFor.metadata,
  );
  const created = timeAt(object, 'metadata', 'creationTimestamp');
  const deleted = timeAt(object, 'metadata', 'deletionTimestamp');
  const lost = facts.options.lacksKeys ? 0 : pods.take(place, object);
  if (!object) {
    if (signsOf(place)) {
      facts.noteUnreadable(place);
    }
    return undefined;
  }
  const subject: Subject = facts.subjects.get(id) ?? { place, take: () => undefined, burst: 0, burstStart: undefined };
  if (lost > 0 && deleted === undefined) {
    observeLostPods(facts, subject, write, object, lost);
  }
  const isSuspect = !subject.problem && (deleted !== undefined || isReady || signsOf(place)?.(object) !== undefined);
  if (isHealthy && deleted === undefined) {
    addStart(facts, idOf(place.registry, findRoot(place, 'Pod', object)), { time: created }, { time: created });
  } else if (isSuspect && pending.length >= maxPending) {
    facts.hasUnchecked = true;
  } else if (isSuspect) {
    // A write to `scale` records no time in the object.
    pending.push(() =>
      observeState(
        facts,
        subject,
        write,
        object,
        place.what === 'workload' || place.what === 'service' ? subject.changedAt : undefined,
      ),
    );
  }
  const times = [
    ...ownEntries(object).map(timeOf),
    ...(ownerOf(object) ? [] : [created, deleted]),
    timeAt(failureOf(place, object), 'lastTransitionTime'),
  ].filter(time => time !== undefined);
  return times.length > 0 ? Math.max(...times) : undefined;
}

function failureOf({ resource }: Place, object: JsonObject) {
  return resource === 'nodes' && !conditionOf(object, 'Ready', 'True') ? conditionOf(object, 'Ready') : undefined;
}

/** Returns the entries of `managedFields` that are neither a status nor from Kubernetes itself. */
function ownEntries(object: JsonObject): readonly ManagedFieldsEntry[] {
  return managedFieldsEntries(object).filter(
    ({ manager }) => manager.subresource !== 'status' && !systemWriter.test(manager.name),
  );
}

async function readOpenings(
  facts: TimelineFacts,
  objects: ObjectReader,
  candidate: Candidate,
  object: JsonObject,
  scalings: readonly Scaling[] = [],
): Promise<readonly Opening[]> {
  const { place } = candidate;
  const kind = kindOf(place, textAt(object, 'kind'));
  const common = {
    kind,
    root: idOf(place.registry, findRoot(place, kind, object)),
    traits: readTraits(kind, undefined, object),
  };
  const [created, deleted] = ['creationTimestamp', 'deletionTimestamp'].map(name => timeAt(object, 'metadata', name));
  const grace = (numberAt(object, 'metadata', 'deletionGracePeriodSeconds') ?? 0) * 1000;
  const failure = failureOf(place, object);
  const sets = kind === 'Deployment' ? await readReplicaSets(facts, objects, place, object) : [];
  const exact: Opening[] = presentItems([
    !ownerOf(object) && { action: 'created' as const, time: created },
    ...templateChanges(facts, candidate, object, { own: sets, scalings }),
  ]);
  const isNear = (a: number | undefined, b: number | undefined) => Math.abs((a ?? Number.NaN) - (b ?? 0)) <= tolerance;
  const requested = requestedScalings(scalings, sets);
  for (const [index, { time, from, to, isPartial }] of requested.entries()) {
    if (!exact.some(each => isNear(each.time, time))) {
      const direction = Number(to) > Number(from) ? 'up' : 'down';
      const scaled = to === '0' ? 'toZero' : direction;
      const fields = [
        { path: 'spec.replicas', what: 'changed' as const, ...(!isPartial && { before: from, after: to }) },
      ];
      // The entry of `scale` has no time, so it only says who manages the field now.
      const scaler = ownEntries(object).find(each => each.manager.subresource === 'scale' && !timeOf(each));
      const managed = scaler && index === requested.length - 1 && { managers: [scaler.manager.name.slice(0, maxName)] };
      exact.push({ action: 'changed', time, fields, ...managed, traits: { ...common.traits, scaled } });
    }
  }
  const entries = ownEntries(object).map(entry => ({
    entry,
    time: timeOf(entry),
    writer: entry.manager.name.slice(0, maxName),
  }));
  const [only, ...others] = managedFieldsEntries(object).filter(({ manager }) => !manager.subresource);
  const systemCreator = entries.length === 0 && others.length === 0 ? only?.manager.name : undefined;
  // Somebody else can have changed a different field in the same second.
  const isAuthor = ({ entry, time }: (typeof entries)[number], opening: Opening) =>
    isNear(time, opening.time) &&
    (opening.action === 'created' ||
      fieldAt(entry.fields, ['f:spec', opening.traits?.scaled ? 'f:replicas' : 'f:template']) !== undefined);
  const vague = entries
    .filter(author => author.time !== undefined && !exact.some(each => isAuthor(author, each)))
    .map(({ entry, ...author }): Opening => {
      // A changed template would have its ReplicaSet.
      const all = ownedFields(entry.fields).filter(
        ({ path }) => !isCompanion(path) && (kind !== 'Deployment' || !/^spec\.(template|selector)/.test(path)),
      );
      const action = all.length === 1 && /restartedAt/.test(all[0]?.path ?? '') ? 'restarted' : 'changed';
      return {
        action,
        ...author,
        fields: all.slice(0, maxFields),
        omittedFields: Math.max(0, all.length - maxFields),
        isVague: true,
        traits: {
          ...common.traits,
          values:
            kind === 'ConfigMap' ? Object.values(objectAt(object, 'data')).filter(isAddress).slice(0, maxFields) : [],
        },
      };
    });
  return presentItems([
    ...exact.map(each => {
      const writers = entries.filter(author => isAuthor(author, each));
      const [own, other] = writers;
      // A controller acts a moment after the request, and only the time of the request finds its user.
      return own && !other
        ? { ...each, writer: own.writer, time: Math.min(own.time ?? 0, each.time ?? 0) }
        : { ...each, writer: each.action === 'created' ? systemCreator : undefined };
    }),
    ...vague.filter(({ fields = [] }) => fields.length > 0),
    deleted !== undefined && { action: 'deleted' as const, time: deleted - grace },
    failure ? { action: 'failed' as const, time: timeAt(failure, 'lastTransitionTime') } : undefined,
  ]).map(each => ({ ...common, ...each }));
}

const maxFields = 8;
const maxOwned = 200;

/** Returns the fields in the format FieldsV1, what is not metadata first. A list counts as one field. */
function ownedFields(fields: JsonObject): readonly FieldChange[] {
  const found = [{ path: [] as readonly string[], fields }];
  const paths: string[] = [];
  // The loop also visits the entries that it adds.
  for (const { path, fields: members } of found) {
    const below = Object.entries(members).flatMap(([name, member]) =>
      name.startsWith('f:') && isJsonObject(member) ? [{ path: [...path, name.slice(2)], fields: member }] : [],
    );
    found.push(...below.slice(0, maxOwned - found.length));
    if (below.length === 0 && path.length > 0) {
      paths.push(shownPathText(path));
    }
  }
  return paths
    .filter(path => !/^type$/.test(path))
    .sort((a, b) => Number(a.startsWith('metadata')) - Number(b.startsWith('metadata')))
    .map(path => ({ path, what: 'changed' }));
}

const annotationOf = (object: JsonObject, name: string) =>
  textAt(object, 'metadata', 'annotations', `deployment.kubernetes.io/${name}`);
/** Returns the number of the last rollout of a Deployment or a ReplicaSet. */
const numberOf = (object: JsonObject) => Number(annotationOf(object, 'revision'));
/** Returns the numbers of the rollouts that a ReplicaSet had before it was used again. */
const earlierNumbersOf = (set: JsonObject) => annotationOf(set, 'revision-history')?.split(',').map(Number) ?? [];

/** Returns the ReplicaSets of a Deployment, the current one last; none if it has had only one. */
async function readReplicaSets(facts: TimelineFacts, objects: ObjectReader, place: Place, deployment: JsonObject) {
  if (!(numberOf(deployment) > 1)) {
    return [];
  }
  const all = await objects.list(`${place.registry}/replicasets/${place.namespace}/${place.name}-`, facts.until);
  return all.filter(each => textAt(ownerOf(each), 'name') === place.name).sort((a, b) => numberOf(a) - numberOf(b));
}

/** A Deployment keeps the ReplicaSets of its last ten templates, so their former values are known. */
function templateChanges(
  facts: TimelineFacts,
  { key }: Candidate,
  deployment: JsonObject,
  { own, scalings }: { readonly own: readonly JsonObject[]; readonly scalings: readonly Scaling[] },
): Opening[] {
  const templates = own.map(each => {
    const template = objectAt(each, 'spec', 'template');
    const { 'pod-template-hash': _, ...labels } = objectAt(template, 'metadata', 'labels');
    const spec = { template: { ...template, metadata: { ...objectAt(template, 'metadata'), labels } } };
    return { apiVersion: 'apps/v1', kind: 'Deployment', metadata: {}, spec };
  });
  const bytes = (object: JsonObject | undefined) => bytesFromText(jsonOf(object));
  const lastReady = own.findLastIndex(each => numberAt(each, 'status', 'readyReplicas'));
  const written = ownEntries(deployment).flatMap(
    entry => (fieldAt(entry.fields, ['f:spec', 'f:template']) && timeOf(entry)) || [],
  );
  // A rollback uses an earlier ReplicaSet again. Only its first rollout and the last rollback can be dated.
  const rollouts = own.flatMap((each, index) => {
    const [first = numberOf(each)] = earlierNumbersOf(each);
    const last = each === own.at(-1) ? rollbackTime(scalings, own, Math.max(...written)) : undefined;
    return presentItems([
      first > 1 && { index, number: first, time: timeAt(each, 'metadata', 'creationTimestamp') },
      first < numberOf(each) && { index, number: numberOf(each), time: last },
    ]);
  });
  const rollbacks = own.flatMap(set => [...earlierNumbersOf(set), numberOf(set)].slice(1));
  return rollouts.map(({ index, number, time }) => {
    // The template before this one has a later place in the list if it was used again, and none if its ReplicaSet was
    // deleted.
    const former = own.findIndex(set => [numberOf(set), ...earlierNumbersOf(set)].includes(number - 1));
    const before = templates[former];
    const after = templates[index];
    const traits = {
      ...readTraits('Deployment', before, after),
      isStuck: lastReady >= 0 && lastReady < index,
      isPartOfRollback: rollbacks.includes(number) || rollbacks.includes(number + 1),
    };
    return before
      ? { ...facts.describe(key, bytes(before), bytes(after)), time, traits }
      : { action: 'changed', fields: [{ path: 'spec.template', what: 'changed' }], isVague: true, time, traits };
  });
}

/** The commands of kubectl that can change only one field. */
const fieldsOfTools = new Map([
  ['kubectl-taint', 'spec.taints'],
  ['kubectl-label', 'metadata.labels'],
  ['kubectl-annotate', 'metadata.annotations'],
]);

/**
 * Adds the requests of people and pipelines that have left no trace in an object: deletions, removed fields, scalings.
 */
export function addAudited(facts: TimelineFacts, entries: readonly AuditEntry[], from: number, registry: string): void {
  const byId = groupBy(facts.changes, ({ id }) => id);
  for (const entry of entries) {
    const key = bytesFromText(`${registry}/${keyPathOfAuditEntry(entry)}`);
    const place = placeOf(key, facts.source.etcdPrefixes);
    const isCompacted = entry.from >= from && entry.to <= (facts.clock.first ?? entry.to) + tolerance;
    if (
      !place ||
      !entry.name ||
      entry.isTimedOut ||
      !isCompacted ||
      /^system:(?!serviceaccount:(?!kube-system:)|admin$)/.test(entry.user)
    ) {
      continue;
    }
    const { action, subresource } = entry;
    const isSame = ({ cause, moment: { time = 0 } }: Change) =>
      (cause.action === 'deleted') === (action === 'deleted') &&
      (cause.writer ?? entry.manager) === entry.manager &&
      time >= entry.from - tolerance &&
      time <= entry.to + tolerance;
    const sameKind = facts.changes.find(
      ({ cause }) => place.what === 'customResource' && latin1FromBytes(cause.key) === latin1FromBytes(key),
    );
    const id = sameKind?.id ?? idOf(registry, { ...place, kind: kindOf(place) });
    const path = subresource === 'scale' ? 'spec.replicas' : fieldsOfTools.get(entry.manager ?? '');
    const fields = path ? [{ path, what: 'changed' as const }] : [];
    const opening = { action, time: entry.from, fields, writer: entry.manager, isRecorded: true, isVague: true };
    const known = byId.get(id) ?? [];
    const same = known.find(isSame) ?? known.find(each => isUndated(facts, each, opening));
    same?.date(entry.from);
    if (place.what !== 'pod' && !same && !facts.hasAllWrites) {
      const change = facts.record(place, { key, revision: facts.until }, { ...opening, traits: known[0]?.traits });
      const creation = known.find(({ cause }) => cause.action === 'created' && cause.isVague);
      if (creation && action === 'deleted' && place.what === 'configMap') {
        creation.isUndone = change.isUndone = areWithin(creation.moment, change.moment, maxTemporary);
      }
      byId.set(id, [...known, change].slice(-20));
    }
  }
}
