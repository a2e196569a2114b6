import { equalBytes } from '../../base/bytes';
import { groupBy } from '../../base/collections';
import { listAt, textAt } from '../../formats/json';
import type { Symptom, TimelineObject } from '../changeTimeline';
import type { ObjectReader } from '../objectReader';
import { canPrecede, hasPause, isLongBefore, type Moment, measureDelay } from './moment';
import { signsOf } from './signs';
import { addMessage } from './symptoms';
import {
  findRoot,
  idOf,
  keyOf,
  kindOf,
  type ObjectProblem,
  placeOf,
  type TimelineFacts,
  type Warning,
} from './timelineFacts';
import { fieldsFor } from './writtenObject';

/** What the reason of a Warning event says about an object that shows nothing else. */
const warningSymptoms: Readonly<Record<string, Symptom>> = {
  FailedCreate: 'notCreated',
  FailedMount: 'configuration',
  FailedAttachVolume: 'configuration',
  FailedCreatePodSandBox: 'configuration',
  FailedScheduling: 'unschedulable',
  Preempted: 'preempted',
  ProvisioningFailed: 'waiting',
};
const podSymptoms: ReadonlySet<Symptom> = new Set(['image', 'configuration', 'crash', 'memory', 'notReady']);

/** Warnings about what Kubernetes repairs itself, such as the allocated address of a restored Service. */
const selfRepairing = /^(FailedToUpdateEndpoint|(ClusterIP|Port)NotAllocated$)/;
/** The number of warnings whose objects are read. */
const maxResolved = 300;
/**
 * A warning that is repeated for less than this is a hiccup, and one that is older than that has ended. In
 * milliseconds.
 */
const minWarning = 5000;
const maxWarningAge = 120_000;

interface ResolvedWarning {
  readonly warning: Warning;
  /** The key of the object that the warning is about. */
  readonly key: Uint8Array;
  /** The workload of that object. */
  readonly object: TimelineObject;
  /** The id of `object`. */
  readonly root: string;
  readonly symptom: Symptom | undefined;
}

/** Adds each warning to the problem of its workload. A lasting warning about any other object is a problem itself. */
export async function addWarnings(facts: TimelineFacts, objects: ObjectReader): Promise<void> {
  const byRoot = groupBy(facts.problems, ({ root }) => root);
  const now = { time: facts.clock.now(), revision: facts.until };
  /** The problems that only Events show. */
  const reported = new Set<ObjectProblem>();
  for (const resolved of await resolveWarnings(facts, objects)) {
    const { warning, root } = resolved;
    const known = byRoot.get(root) ?? [];
    let problem = findProblem(resolved, known);
    if (problem && warning.reason === 'Preempted' && reported.has(problem)) {
      problem.count++;
    }
    if (!problem && isProblemItself(warning)) {
      problem = createProblem(resolved, await hasEnded(facts, objects, resolved, now));
      facts.problems.push(problem);
      reported.add(problem);
      byRoot.set(root, [...known, problem]);
    }
    // The condition of a ReplicaSet has the time and the message of this failure. Its Events can also be about an
    // earlier one.
    if (problem?.reason === 'FailedCreate' && warning.about.kind === 'ReplicaSet' && !reported.has(problem)) {
      continue;
    }
    if (problem) {
      addToProblem(resolved, problem);
    }
  }
}

/** Returns the first warnings with their workloads. Omits those whose workload is unknown. */
async function resolveWarnings(facts: TimelineFacts, objects: ObjectReader): Promise<readonly ResolvedWarning[]> {
  // The Pods of a workload have the same warning. The first of each workload comes before the second of any.
  const ranks = new Map<string, number>();
  const ranked = [...facts.warnings.values()].map(warning => {
    const id = `${warning.about.namespace} ${warning.about.name.replace(/-\w+$/, '')} ${warning.reason}`;
    return { warning, rank: ranks.set(id, (ranks.get(id) ?? 0) + 1).get(id) ?? 0 };
  });
  const chosen = ranked.sort((a, b) => a.rank - b.rank).slice(0, maxResolved);
  // A warning of a higher rank only repeats one that was chosen.
  facts.hasUnchecked ||= ranked[maxResolved]?.rank === 1;
  const resolved = await objects.map(chosen, async ({ warning }) => {
    const key = keyOf(warning.registry, warning.about);
    return { warning, key, object: key && (await rootAt(facts, objects, key, warning.revision, warning.about)) };
  });
  return resolved.flatMap(({ warning, key, object }) => {
    const { registry, reason } = warning;
    const symptom = Object.hasOwn(warningSymptoms, reason) ? warningSymptoms[reason] : undefined;
    return key && object ? [{ warning, key, object, root: idOf(registry, object), symptom }] : [];
  });
}

/** Returns the problem that a warning describes, among those of its workload. */
function findProblem(
  { warning, symptom }: ResolvedWarning,
  problems: readonly ObjectProblem[],
): ObjectProblem | undefined {
  const { reason, first } = warning;
  const during = problems.filter(({ end, count }) => count > 0 && (!end || canPrecede(first, end)));
  const problem = during.find(each => each.symptom === symptom) ?? during.find(each => fits(warning, each, symptom));
  if (problem || reason !== 'Preempted') {
    return problem;
  }
  // The Event can be written after its Pod is gone.
  return problems.find(
    each =>
      each.symptom === symptom &&
      !isLongBefore(each.start, first, maxWarningAge) &&
      !isLongBefore(first, each.start, maxWarningAge),
  );
}

function isProblemItself(warning: Warning): boolean {
  const { reason, first, last } = warning;
  const duration = measureDelay(first, last);
  return reason === 'Preempted' || (canBeOnlySign(warning) && duration !== undefined && duration >= minWarning);
}

/** Returns true if a warning can be about a problem that nothing else shows. */
function canBeOnlySign({ about, reason }: Warning): boolean {
  return about.kind !== 'Pod' && about.kind !== 'Node' && !selfRepairing.test(reason);
}

async function hasEnded(
  facts: TimelineFacts,
  objects: ObjectReader,
  { warning, key, object, symptom }: ResolvedWarning,
  now: Moment,
): Promise<boolean> {
  const { reason, last } = warning;
  const isRecent = !hasPause(last, now, maxWarningAge);
  // A workload that has been failing since before the span has no write in it.
  const place = canBeOnlySign(warning) ? placeOf(key, facts.source.etcdPrefixes) : undefined;
  const current = place && (await objects.read({ key, revision: facts.until }, fieldsFor.state));
  // A controller that keeps failing sends only one Event in five minutes (client-go, tools/record/events_cache.go).
  const isFailing =
    place &&
    current &&
    (symptom
      ? signsOf(place)?.(current)?.symptom === symptom
      : listAt(current, 'status', 'conditions').some(each => textAt(each, 'reason') === reason));
  return !isFailing && (!isRecent || current === null || (symptom !== undefined && !/Job$/.test(object.kind)));
}

function createProblem({ warning, key, object, root, symptom }: ResolvedWarning, isOver: boolean): ObjectProblem {
  const { registry, revision, first, last } = warning;
  const state = { count: 1, open: Number(!isOver), end: isOver ? last : undefined, messages: [] };
  return { root, registry, object, symptom: symptom ?? 'warning', sample: { key, revision }, start: first, ...state };
}

function addToProblem({ warning, key, symptom }: ResolvedWarning, problem: ObjectProblem): void {
  if (problem.symptom === symptom && isOfEarlierIncident(warning, key, problem)) {
    return;
  }
  const { registry, reason, message, related, revision, first } = warning;
  problem.symptom = problem.symptom === 'notReady' && symptom === 'configuration' ? symptom : problem.symptom;
  problem.reason ??= reason;
  if (problem.symptom === symptom && problem.start.revision === undefined && !canPrecede(problem.start, first)) {
    problem.start = first;
  }
  const preemptor = reason === 'Preempted' && related && keyOf(registry, related);
  problem.preemptor ??= preemptor ? { key: preemptor, revision } : undefined;
  addMessage(problem, message);
}

/**
 * Returns true if a warning is about a different Pod or ReplicaSet, and had ended when the problem began. Events stay
 * for an hour.
 */
function isOfEarlierIncident({ last }: Warning, key: Uint8Array, { sample, start }: ObjectProblem): boolean {
  return !equalBytes(key, sample.key) && isLongBefore(last, start, minWarning);
}

/** Returns true if a warning can describe a problem of its workload. */
function fits({ about, last, reason }: Warning, problem: ObjectProblem, symptom: Symptom | undefined): boolean {
  const isOfPods = podSymptoms.has(problem.symptom);
  // A kubelet reports a failed probe shortly before the Pod stops being ready.
  return about.kind === 'Pod'
    ? !isLongBefore(last, problem.start, maxWarningAge) && isOfPods && (symptom ?? 'configuration') === 'configuration'
    : !isLongBefore(last, problem.start, minWarning) &&
        !symptom &&
        (problem.symptom !== 'noEndpoints' || reason.includes('Endpoint'));
}

/** Returns the workload of an object. For a Pod that is gone, that is an existing owner whose name fits. */
export async function rootAt(
  facts: TimelineFacts,
  objects: ObjectReader,
  key: Uint8Array,
  revision: bigint,
  about?: TimelineObject,
): Promise<TimelineObject | undefined> {
  const place = placeOf(key, facts.source.etcdPrefixes);
  const object = await objects.read({ key, revision }, fieldsFor.metadata);
  if (place && object) {
    return findRoot(place, kindOf(place, textAt(object, 'kind')), object);
  }
  if (place?.what !== 'pod') {
    return about;
  }
  for (const kind of ['ReplicaSet', 'DaemonSet', 'StatefulSet', 'Job']) {
    const owner = { kind, namespace: place.namespace, name: place.name.replace(/-\w+$/, '') };
    const ownerKey = keyOf(place.registry, owner);
    const state = ownerKey && (await objects.read({ key: ownerKey, revision }, fieldsFor.metadata));
    if (state) {
      return findRoot({ ...place, name: owner.name }, kind, state);
    }
  }
  return undefined;
}
