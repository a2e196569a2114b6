/**
 * Finds problems: Pods that do not run, workloads below their replicas, Services without endpoints, claims that wait.
 */

import { yieldIfDue } from '../../base/eventLoop';
import { type JsonObject, listAt, textAt, timeAt } from '../../formats/json';
import type { HistoryWrite } from '../../keyspace/writeHistory';
import { isEncryptedAtRest } from '../../values/atRestLabel';
import { isCompressedObject } from '../../values/compressedStorage';
import { systemWriter } from '../alarmingChanges';
import { personalWriter } from './changeRisk';
import { areWithin, canPrecede, estimateDelay, hasPause, isLongBefore, type Moment } from './moment';
import {
  hasEndpoints,
  type Sign,
  signOfCondition,
  signOfDeletion,
  signOfPod,
  signOfRestarts,
  signOfSlice,
  signOfWorkload,
  signsOf,
} from './signs';
import { renewalTime } from './timelineClock';
import {
  findRoot,
  idOf,
  kindOf,
  type ObjectProblem,
  type Opening,
  ownerOf,
  type Place,
  type Subject,
  type TimelineFacts,
} from './timelineFacts';
import { conditionOf, fieldsFor, objectIn, readinessOf } from './writtenObject';

const maxProblems = 4000;
const maxUnsettled = 10_000;
const maxMessages = 4;
const maxMessage = 1024;
/**
 * How long a Pod can take to start or to stop before that is a problem, and how long a controller can take to act, in
 * milliseconds.
 */
const patience = 20_000;
const controllerPatience = 10_000;
/** Milliseconds in which a controller usually writes the status for a new spec. */
const usualReaction = 5000;
/**
 * The same symptom within this many milliseconds after its end is the same problem: a Pod that crashes is ready in
 * between.
 */
const maxRelief = 60_000;
/** How long a Service that never had an endpoint counts as unhealthy, in milliseconds. */
const maxNewService = 3600_000;

/**
 * Notes what a write shows about the health of its object. Returns true if the write has become part of a change.
 * @param root The id of its workload; required for a new Pod.
 */
export function observe(facts: TimelineFacts, subject: Subject, write: HistoryWrite, root = ''): boolean {
  const { place } = subject;
  const value = write.value();
  // An object that is still compressed here could not be unpacked.
  if (place && value && signsOf(place) && (isEncryptedAtRest(value) || isCompressedObject(value))) {
    facts.noteUnreadable(place);
  }
  if (place?.resource === 'nodes' && value) {
    return observeNode(facts, subject, place, write, value);
  }
  if (!place || !value || subject.terminating) {
    observeRemoval(facts, subject, write, value);
  } else if (place.resource === 'pods') {
    observePod(facts, subject, write, value, root);
  } else if (place.resource === 'endpointslices') {
    observeSlice(facts, subject, write, value);
  } else if (signsOf(place) === signOfWorkload) {
    observeLateAnswer(facts, subject, write);
  }
  // A changed slice was judged above. A new one is empty for a moment.
  const isJudged = place?.what === 'service' && write.action !== 'created';
  const isOpen = place?.resource === 'pods' ? subject.starting : place && !isJudged && signsOf(place);
  if (value && (isOpen || subject.terminating)) {
    makeRoom(facts);
    facts.unsettled.set(write.id, { subject, write });
  } else {
    facts.unsettled.delete(write.id);
  }
  return false;
}

/** Ends the problem of an object that is gone or terminating. */
function observeRemoval(
  facts: TimelineFacts,
  subject: Subject,
  write: HistoryWrite,
  value: Uint8Array | undefined,
): void {
  const { place } = subject;
  // If the Service still exists, it has lost the endpoints of this slice.
  const old = place?.resource === 'endpointslices' && !subject.problem ? objectIn(write.before()) : undefined;
  if (place && old && ownerOf(old) && hasEndpoints(old)) {
    const sample = { ...write, revision: write.revision - 1n };
    addProblem(facts, subject, sample, old, { symptom: 'noEndpoints' }, facts.momentOf(write));
  } else if (place?.resource === 'pods' && !value) {
    facts.podRemovals.set(podOwnerId(place, place.name.replace(/-\w+$/, '')), facts.momentOf(write));
  }
  endProblem(subject, facts.momentOf(write));
}

function observeSlice(facts: TimelineFacts, subject: Subject, write: HistoryWrite, value: Uint8Array): void {
  const slice = objectIn(value);
  const old = slice && !subject.problem && signOfSlice(slice) ? objectIn(write.before(), fieldsFor.state) : undefined;
  if (slice && old && hasEndpoints(old)) {
    addProblem(facts, subject, write, slice, { symptom: 'noEndpoints' }, facts.momentOf(write));
  } else if (slice && hasEndpoints(slice)) {
    endProblem(subject, facts.momentOf(write));
  } else if (old) {
    // It was empty before. A new label of its Service is copied to it, and replaces the time of that.
    subject.changedAt ??= { time: lastWritten(old) };
  }
}

/** Adds the problem that ends when a controller writes the first status long after a change of its workload. */
function observeLateAnswer(facts: TimelineFacts, subject: Subject, write: HistoryWrite): void {
  const last = facts.unsettled.get(write.id)?.write;
  const start = subject.changedAt ?? {};
  const isLate =
    last && last.revision === start.revision && (facts.clock.now() ?? 0) - (start.time ?? Number.NaN) >= patience;
  const workload = isLate && objectIn(last.value(), fieldsFor.state);
  const sign = workload && signOfWorkload(workload);
  if (sign && sign.symptom === 'notCreated' && sign.isPending) {
    addProblem(facts, subject, last, workload, sign, start);
    endProblem(subject, facts.momentOf(write));
  }
}

function lastWritten(object: JsonObject): number | undefined {
  const entries = listAt(object, 'metadata', 'managedFields').slice(0, 200);
  return Math.max(0, ...entries.flatMap(each => timeAt(each, 'time') ?? [])) || undefined;
}

/** Drops the oldest entries, many at once: to find its first entry, a Map passes all that were deleted before it. */
function makeRoom(facts: TimelineFacts): void {
  const { unsettled } = facts;
  if (unsettled.size >= 1.05 * maxUnsettled) {
    facts.hasUnchecked = true;
    for (const id of [...unsettled.keys()].slice(0, -maxUnsettled)) {
      unsettled.delete(id);
    }
  }
}

function observePod(
  facts: TimelineFacts,
  subject: Subject,
  write: HistoryWrite,
  value: Uint8Array,
  root: string,
): void {
  const { isReady, isFinished, hasReason } = readinessOf(value);
  if (write.action === 'created') {
    subject.starting = { root, created: facts.momentOf(write) };
  }
  if ((isReady || isFinished) && !hasReason) {
    const { starting, problem } = subject;
    if (starting) {
      addStart(facts, starting.root, starting.created, facts.momentOf(write));
    }
    subject.starting = undefined;
    endProblem(subject, problem ? facts.momentOf(write) : {});
    return;
  }
  const old = subject.starting || subject.problem ? undefined : write.before();
  const wasReady = old !== undefined && readinessOf(old).isReady;
  const pod = hasReason || wasReady ? objectIn(value) : undefined;
  const sign = pod && signOfPod(pod);
  if (pod && sign && (wasReady || !sign.isPending)) {
    // A Pod that was unhealthy before this write knows since when.
    const isNew = wasReady || subject.starting !== undefined || subject.problem !== undefined;
    addProblem(
      facts,
      subject,
      write,
      pod,
      sign,
      isNew ? facts.momentOf(write, wasReady ? sign.time : undefined) : { time: sign.time },
    );
  } else if (pod && !sign) {
    endProblem(subject, facts.momentOf(write));
  } else if (subject.problem?.symptom === 'unschedulable') {
    endProblem(subject, facts.momentOf(write));
  }
}

/**
 * Notes if a program sets the same values for the third time, within two minutes. {@link settle} decides whether that
 * has ended.
 */
export function observeContest(
  facts: TimelineFacts,
  { place, changes = [] }: Subject,
  write: HistoryWrite,
  { writer, fields = [] }: Opening,
): void {
  if (
    !place ||
    !writer ||
    personalWriter.test(writer) ||
    systemWriter.test(writer) ||
    !fields.some(({ after }) => after)
  ) {
    return;
  }
  const now = facts.momentOf(write);
  const listValues = (all: typeof fields) => all.map(({ path, after }) => `${path} ${after}`).join();
  const own = changes.filter(({ cause, last }) => cause.writer === writer && areWithin(last, now, 2 * maxRelief));
  const [first] = own;
  const object = first?.cause.object;
  const times = own.reduce((sum, each) => sum + each.times, 0);
  if (!first || !object || times < 2 || own.some(({ cause }) => listValues(cause.fields) !== listValues(fields))) {
    return;
  }
  const known = facts.lastProblems.get(`${first.id} contested`);
  if (known) {
    known.end = now;
  } else if (facts.problems.length < maxProblems) {
    const sample = { key: first.cause.key, revision: write.revision };
    const problem: ObjectProblem = {
      root: first.id,
      registry: place.registry,
      object,
      symptom: 'contested',
      sample,
      start: first.moment,
      end: now,
      count: 1,
      open: 0,
      messages: [],
    };
    facts.problems.push(problem);
    facts.lastProblems.set(`${first.id} contested`, problem);
  }
}

export function addStart(facts: TimelineFacts, root: string, created: Moment, ready: Moment): void {
  const known = facts.starts.get(root) ?? [];
  // The first Pods prove the most, because they are ready before any problem.
  facts.starts.set(root, [...known.slice(0, 8), ...known.slice(8).slice(-7), { created, ready }]);
}

function endProblem(subject: Subject, end: Moment): void {
  const { problem } = subject;
  subject.problem = undefined;
  if (problem && --problem.open === 0) {
    problem.end = end;
  }
}

function addProblem(
  facts: TimelineFacts,
  subject: Subject,
  { key, revision }: HistoryWrite,
  object: JsonObject,
  { symptom, reason, message, missing, isUnnoticed, hasNeverWorked }: Sign,
  start: Moment,
): void {
  const { place, problem: earlier } = subject;
  if (!place) {
    return;
  }
  if (earlier && earlier.symptom !== symptom) {
    // The Pod has not failed twice: the reason has only come later.
    earlier.count -= Number(earlier.symptom === 'notReady');
    endProblem(subject, start);
  }
  const about = findRoot(place, kindOf(place, textAt(object, 'kind')), object);
  const root = idOf(place.registry, about);
  const last = facts.lastProblems.get(`${root} ${symptom}`);
  let problem = last && (!last.end || !hasPause(last.end, start, maxRelief)) ? last : undefined;
  if (!problem && facts.problems.length >= maxProblems) {
    facts.prunedProblems++;
    facts.hasUnchecked = true;
    return;
  }
  const created = subject.starting?.created ?? neverReadySince(object);
  if (!problem) {
    const sample = { key: new Uint8Array(key), revision };
    const first = earlier?.symptom === 'notReady' ? earlier.start : start;
    const known = { root, registry: place.registry, object: about, symptom, sample, start: first, created, missing };
    problem = { ...known, isUnnoticed, hasNeverWorked, count: 0, open: 0, messages: [] };
    facts.problems.push(problem);
    facts.lastProblems.set(`${root} ${symptom}`, problem);
  } else if (start.revision === undefined && !canPrecede(problem.start, start)) {
    problem.start = start;
  }
  if (subject.problem !== problem) {
    // A Pod can fail again, but is removed only once.
    problem.count += Number(
      problem.open === problem.count || !problem.end || symptom === 'preempted' || symptom === 'evicted',
    );
    problem.open++;
    problem.end = undefined;
    subject.problem = problem;
  }
  problem.reason = reason ?? problem.reason;
  addMessage(problem, message);
}

/** Returns the creation of a Pod whose condition `Ready` has not changed since it was started. */
function neverReadySince(pod: JsonObject): Moment | undefined {
  const time = timeAt(pod, 'metadata', 'creationTimestamp');
  const changed = timeAt(conditionOf(pod, 'Ready', 'False'), 'lastTransitionTime');
  const isNew =
    !conditionOf(pod, 'Ready') || (changed ?? Number.NaN) - (timeAt(pod, 'status', 'startTime') ?? time ?? 0) <= 2000;
  return pod.kind === 'Pod' && isNew ? { time } : undefined;
}

export function addMessage({ messages }: ObjectProblem, message: string | undefined): void {
  const text = message?.slice(0, maxMessage);
  if (text && messages.length < maxMessages && !messages.includes(text)) {
    messages.push(text);
  }
}

/** Adds the problems that only the end of the span shows: what has been pending for too long. */
export async function settle(facts: TimelineFacts): Promise<void> {
  for (const problem of facts.problems.filter(({ symptom }) => symptom === 'contested')) {
    problem.end = areWithin(problem.end ?? {}, { time: facts.clock.now() }, maxRelief) ? undefined : problem.end;
  }
  for (const { subject, write } of facts.unsettled.values()) {
    await yieldIfDue();
    const object = subject.problem ? undefined : objectIn(write.value(), fieldsFor.state);
    const since = subject.terminating ? subject.changedAt : (subject.starting?.created ?? subject.changedAt);
    if (object) {
      observeState(facts, subject, write, object, facts.isDifference ? undefined : since);
    } else if (!subject.problem && subject.place && signsOf(subject.place)) {
      facts.noteUnreadable(subject.place);
    }
  }
}

/**
 * Adds the problem that the last state of an object shows.
 * @param changedAt When it was last changed or created. Without it, what the object has recorded counts.
 */
export function observeState(
  facts: TimelineFacts,
  subject: Subject,
  write: HistoryWrite,
  object: JsonObject,
  changedAt?: Moment,
): void {
  const { place } = subject;
  const deleted = timeAt(object, 'metadata', 'deletionTimestamp');
  const own = place && (signsOf(place)?.(object) ?? signOfRestarts(object, facts.clock.now()));
  const sign = deleted === undefined ? own : signOfDeletion(object, deleted);
  if (!sign || (sign.canBeIntended && !changedAt && !facts.options.focus)) {
    return;
  }
  const written = lastWritten(object);
  // A ReplicaSet whose status is much newer than its spec has lost its Pods then, as in a namespace that is being
  // deleted.
  const hasLostPods = object.kind === 'ReplicaSet' && isLongBefore(changedAt ?? {}, { time: written }, usualReaction);
  const start =
    sign.time !== undefined && (sign.symptom !== 'notReady' || !sign.isPending)
      ? { time: sign.time }
      : (!hasLostPods && changedAt) || { time: sign.time ?? written };
  const age = estimateDelay(start, { time: facts.clock.now(), revision: facts.until });
  const isOfController =
    sign.symptom === 'notCreated' ||
    (sign.symptom === 'terminating' && place?.what !== 'pod' && place?.what !== 'namespace');
  const isLasting = (age ?? 0) >= (isOfController ? controllerPatience : patience);
  // A new claim can be waiting for its first Pod, and nobody misses a Service that has long been empty from its start.
  // Whoever asks about one object expects it to work.
  const isUnused =
    sign.symptom === 'waiting'
      ? !sign.reason
      : sign.hasNeverWorked && !facts.options.focus && (!isLasting || (age ?? 0) > maxNewService);
  if ((isLasting || !sign.isPending) && !isUnused) {
    addProblem(facts, subject, write, object, sign, start);
  } else if (place && sign.symptom !== 'terminating' && !isUnused) {
    const root = idOf(place.registry, findRoot(place, kindOf(place, textAt(object, 'kind')), object));
    facts.pending.set(root, Math.max(age ?? 0, facts.pending.get(root) ?? 0));
  }
}

/** The name of a Pod begins with that of its owner, which is cut if it is long. */
const podOwnerId = ({ registry, namespace }: Place, owner: string) => `${registry} ${namespace} ${owner.slice(0, 40)}`;

/**
 * Adds the problem of a workload whose controller has not noticed that Pods are gone, unless that has only just
 * happened.
 */
export function observeLostPods(
  facts: TimelineFacts,
  subject: Subject,
  write: HistoryWrite,
  workload: JsonObject,
  missing: number,
): void {
  const { place, problem } = subject;
  const start = (place && facts.podRemovals.get(podOwnerId(place, place.name))) ?? {};
  const age = estimateDelay(start, { time: facts.clock.now(), revision: facts.until });
  if (!problem && (age ?? controllerPatience) >= controllerPatience) {
    addProblem(facts, subject, write, workload, { symptom: 'notCreated', missing, isUnnoticed: true }, start);
  }
}

/**
 * The minimum pause of a node's Lease that is reported, in milliseconds. By default, a kubelet renews its Lease every
 * ten seconds.
 */
const minSilence = 5000;

/** A node that fails is a change: it explains the problems of its Pods, and nothing in etcd explains it. */
function observeNode(
  facts: TimelineFacts,
  subject: Subject,
  place: Place,
  write: HistoryWrite,
  value: Uint8Array,
): boolean {
  const id = idOf(place.registry, { ...place, kind: 'Node' });
  const failure = subject.changes?.find(({ cause }) => cause.action === 'failed');
  const { isReady } = readinessOf(value);
  if (isReady && subject.problem) {
    endProblem(subject, facts.momentOf(write));
  }
  if (isReady && failure) {
    facts.add(failure, subject, write);
    failure.count('Node', 'recovered');
    facts.marks.set(id, { change: failure, removals: 0 });
    subject.changes = [];
    return true;
  }
  const old = isReady ? undefined : write.before();
  if (!old || !readinessOf(old).isReady) {
    return false;
  }
  const node = objectIn(value) ?? {};
  const condition = conditionOf(node, 'Ready');
  const leaseId = `${place.registry}/leases/kube-node-lease/${place.name}`;
  const renewed = facts.leases.get(leaseId)?.renewals?.last;
  const time = timeAt(condition, 'lastTransitionTime');
  const last = renewed && renewalTime(renewed);
  const pause = (time ?? facts.clock.now() ?? 0) - (last ?? Number.POSITIVE_INFINITY);
  // `Unknown` means that the kubelet is silent. A kubelet that reports a failure itself sets `False`.
  const silence = textAt(condition, 'status') === 'Unknown' && pause >= minSilence ? pause : undefined;
  const change = facts.open(subject, write, 'failed Node', () => ({ action: 'failed', time, silence }), 'Node');
  addProblem(facts, subject, write, node, signOfCondition('notReady', condition), change.moment);
  facts.leases.delete(leaseId);
  facts.marks.set(id, { change, removals: Number.POSITIVE_INFINITY });
  subject.changes = [change];
  return true;
}
