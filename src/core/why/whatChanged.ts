/**
 * Explains a span of time in three steps. One pass over the writes collects the changes and the problems
 * (`timelineFacts.ts`). Then the objects around each problem are read (`dependencies.ts`), and a table of rules finds
 * the changes among them that can explain it (`ranking.ts`).
 */

import { equalBytes } from '../base/bytes';
import { groupBy } from '../base/collections';
import { objectAt, textAt } from '../formats/json';
import { isInSpans, unitedSpans } from '../keyspace/spans';
import type { HistoryWrite, WriteHistory } from '../keyspace/writeHistory';
import type { AuditEntriesById } from '../kubernetes/auditLog';
import { findAuditUser, idOfAuditEntry } from '../kubernetes/auditLog';
import { internalRecords } from '../kubernetes/registryObjects';
import { isAlarmingChange, isStoppedController, systemWriter } from './alarmingChanges';
import type { ChangeTimeline, Symptom, TimelineLine, TimelineOptions, TimelineProblem } from './changeTimeline';
import { addBlockedDrains } from './internal/blockedDrains';
import type { Relation } from './internal/causes/assignRoles';
import { isCauseRole } from './internal/causes/assignRoles';
import type { Change } from './internal/change';
import { rateRisk } from './internal/changeRisk';
import type { Dependent } from './internal/dependencies';
import { readDependencies } from './internal/dependencies';
import {
  findExceededLimit,
  findUnpulledImage,
  listGoverning,
  readFocus,
  readNodes,
  readServices,
} from './internal/focus';
import type { FollowedProblem } from './internal/linkedNamespaces';
import { canAffectOthers, findLinkedNamespaces, noteDeletedNamespace } from './internal/linkedNamespaces';
import { markUsers } from './internal/markUsers';
import { canPrecede, estimateDelay, isLongBefore } from './internal/moment';
import { findNamespacedDirectories, spanOfNamespaceObjects, spansOfNamespaces } from './internal/namespaceScope';
import { takeObject } from './internal/objectChanges';
import { explainLeasedDeletions, takePlain } from './internal/plainChanges';
import type { RankedChange } from './internal/ranking';
import { findCauses, rank, weighProblem } from './internal/ranking';
import { addAudited, addRecorded } from './internal/recordedChanges';
import { findSilentLeases, takeEvent, takeHot, takeInternal, takeLease } from './internal/routineWrites';
import { settle } from './internal/symptoms';
import type { ObjectProblem, Place, Subject } from './internal/timelineFacts';
import { keyOf, maxName, placeOf, TimelineFacts } from './internal/timelineFacts';
import { TimelineReads } from './internal/timelineReads';
import { markTrafficRisks } from './internal/trafficRisk';
import { addMissingBindings } from './internal/untracedChanges';
import { addWarnings } from './internal/warningEvents';
import { fieldsFor } from './internal/writtenObject';
import type { ObjectReader } from './objectReader';

/** The number of problems that are explained, the worst first; and of problems and folded changes that are listed. */
const maxExplained = 100;
const maxListed = 20;
const maxLines = 10;

/**
 * Returns what is or was unhealthy, and a few lines: each a change with its problems and what followed from it. The
 * memory does not depend on the number of writes.
 * @throws EtcdscopeError whatever the source and the audit log throw; `cancelled`.
 */
export async function whatChanged(source: WriteHistory, options: TimelineOptions = {}): Promise<ChangeTimeline> {
  const { focus, registries = [] } = options;
  const place = focus && placeOf(focus, source.etcdPrefixes);
  const namespace = place?.what === 'namespace' ? place.name : place?.namespace;
  const reads = new TimelineReads(source, options.signal);
  // A node or a webhook can affect every namespace.
  if (!place || namespace === undefined || !registries.includes(place.registry)) {
    return (await explain(source, reads, options)).timeline;
  }
  const timeline = options.readsAllNamespaces ? undefined : await explainNearby(source, reads, options, namespace);
  return timeline ?? { ...(await explain(source, reads, options)).timeline, readNamespaces: 'all' };
}

/** How often further namespaces are added, and how many of them are read without the others. */
const maxWidenings = 2;
const maxNamespaces = 50;

/**
 * Explains an object with its namespace and `kube-system`. If an edge leads out of them, it begins again with more, so
 * that all rules see one span in one order. Returns undefined if the cause can be in any namespace.
 */
async function explainNearby(
  source: WriteHistory,
  reads: TimelineReads,
  options: TimelineOptions,
  namespace: string,
): Promise<ChangeTimeline | undefined> {
  const { registries = [], signal } = options;
  const found = await Promise.all(registries.map(each => findNamespacedDirectories(source, each, { signal })));
  const namespaces = new Set([namespace, 'kube-system']);
  for (let widenings = 0; widenings <= maxWidenings && namespaces.size <= maxNamespaces; widenings++) {
    const within = spansOfNamespaces(registries, found.flat(), [...namespaces]);
    const { timeline, facts, followed, mayHaveAffectedOthers } = await explain(source, reads, { ...options, within });
    const linked = await findLinkedNamespaces(facts, followed);
    if (linked === 'all') {
      return undefined;
    }
    if (linked.every(name => namespaces.has(name))) {
      return { ...timeline, readNamespaces: [...namespaces], ...(mayHaveAffectedOthers && { mayHaveAffectedOthers }) };
    }
    for (const name of linked) {
      namespaces.add(name);
    }
  }
  return undefined;
}

interface Explained {
  readonly timeline: ChangeTimeline;
  readonly facts: TimelineFacts;
  /** The problems that were asked about, and those from which they can follow. */
  readonly followed: readonly FollowedProblem[];
  /**
   * True if the object is healthy, so that the question is what its changes have done, and these can reach other
   * namespaces.
   */
  readonly mayHaveAffectedOthers: boolean;
}

async function explain(source: WriteHistory, reads: TimelineReads, options: TimelineOptions): Promise<Explained> {
  const { registries = [], within } = options;
  const facts = new TimelineFacts(source, options);
  let writes = 0;
  // The deletion of any namespace can show that more must be read.
  const watched = within && unitedSpans([...within, ...registries.map(spanOfNamespaceObjects)]);
  const read = await reads.readWrites({ ...options, within: watched }, write => {
    if (within && !isInSpans(write.key, within)) {
      noteDeletedNamespace(facts, write);
      return;
    }
    if (options.includes?.(write.key) === false) {
      return;
    }
    writes++;
    facts.clock.sawRevision(write);
    const subject = facts.subjects.get(write.id) ?? newSubject(facts, write);
    if (subject.take === takeEvent || subject.take === takeInternal || !takeHot(facts, subject, write)) {
      subject.take(facts, subject, write);
    }
  });
  facts.since = read.since;
  facts.until = read.until;
  findSilentLeases(facts);
  await explainLeasedDeletions(facts, options.findKeyEnds);
  const { objects } = reads;
  const lacksHistory = options.since === undefined ? read.since > 1n : read.since > options.since;
  // What was already unhealthy when the span began has no write in it.
  const startsLate = lacksHistory || (read.since > 1n && read.since <= read.until);
  const isSearched = registries.length > 0 && !facts.isDifference && (startsLate || options.focus !== undefined);
  const recordedSince = isSearched ? await addRecorded(facts, reads, registries) : undefined;
  await settle(facts);
  const spanStart = recordedSince ?? facts.clock.first;
  const entries = await options.auditLog?.read(
    ({ to }) => to >= (options.earlierTime ?? (spanStart ?? 0) - 60_000),
    options,
  );
  if (entries && recordedSince !== undefined) {
    addAudited(facts, entries, recordedSince, registries[0] ?? '');
  }
  await Promise.all((isSearched ? registries : []).map(each => addMissingBindings(facts, objects, each)));
  await addWarnings(facts, objects);
  await Promise.all(registries.map(each => addBlockedDrains(facts, objects, each)));
  // A question about a namespace is about all of its objects, which the filter selects.
  const focus = options.focus && !options.namespace ? await readFocus(facts, objects, options.focus) : undefined;
  const services = new Set(focus && (await readServices(facts, objects, focus)));
  const isWanted = ({ root, registry, object, sample, end, alsoOf = [] }: ObjectProblem) =>
    focus
      ? [root, ...alsoOf].includes(focus.root) || (services.has(root) && !end)
      : [sample.key, keyOf(registry, object)].some(key => key && facts.isWanted(placeOf(key, source.etcdPrefixes)));
  // The headline is about the object of the question, even if its Service or its content is worse off.
  const isOfQuestion = ({ root, sample, end }: ObjectProblem) =>
    !end && (root === focus?.root || (options.focus && equalBytes(sample.key, options.focus)));
  const isSummary = ({ symptom }: ObjectProblem) => symptom === 'warning' || symptom === 'stalled';
  const weight = (problem: ObjectProblem) =>
    weighProblem(problem, spanStart) + (isWanted(problem) ? 100 : 0) + (isOfQuestion(problem) ? 100 : 0);
  const unhealthy = new Set(
    facts.problems.filter(problem => !isSummary(problem) && problem.open > 0).map(({ root }) => root),
  );
  const found = facts.problems
    .filter(problem => isProblem(problem) && !(isSummary(problem) && unhealthy.has(problem.root)))
    // Events stay for an hour, also those of an earlier incident.
    .filter(({ end }) => !end || canPrecede({ time: recordedSince }, end))
    .sort((a, b) => weight(b) - weight(a) || (estimateDelay(b.start, a.start) ?? 0));
  const problems = (await readDependencies(facts, objects, found.slice(0, maxExplained))).filter(isProblem);
  await markUsers(facts, objects);
  const deletions = facts.changes.filter(
    ({ cause }) => cause.action === 'deleted' && (cause.isRecorded || isStoppedController(cause)),
  );
  await markExisting(facts, objects, deletions.slice(-maxExplained));
  const byId = entries && groupBy(entries, idOfAuditEntry);
  const nodes = await readNodes(facts, objects, focus);
  const governing = focus && listGoverning(facts.listWithEffects(), focus);
  const isAskedFor = (change: Change) =>
    (nodes.has(change.id) && change.cause.fields.some(({ path }) => path === 'spec.unschedulable')) ||
    isStoppedController(change.cause) ||
    (governing ? governing.has(change) || services.has(change.id) : change.isWanted);
  await markTrafficRisks(facts, objects, facts.changes.filter(isAskedFor));
  const usersOf = (change: Change) => byId && finish(facts, change, byId).cause.user?.names.join();
  // Two people can do the same with the same tool, and a filter must not lose a change inside the line of a different
  // one.
  const canShareLine = (first: Change, change: Change) =>
    isAskedFor(first) === isAskedFor(change) && new Set([first, change].flatMap(each => usersOf(each) ?? [])).size < 2;
  const hasProblem = problems.some(isWanted);
  // A node or a ConfigMap can be healthy itself, and have affected others.
  const isShown = ({ problem, role, change: { id } }: Relation) =>
    isWanted(problem) || (!hasProblem && id === focus?.root && role === 'likely');
  const causes = await findCauses(facts, problems);
  const ranked = rank(facts, causes, spanStart, isShown, canShareLine);
  const isListed = ({ change, relations }: RankedChange) => relations.length > 0 || isAskedFor(change);
  const { lines, omittedLines, folded } = linesOf(facts, ranked.filter(isListed), byId, hasProblem);
  await markExisting(facts, objects, lines);
  const explained = new Set(
    ranked.flatMap(({ relations }) => relations.filter(({ role }) => isCauseRole(role)).map(({ problem }) => problem)),
  );
  const wanted = problems.filter(isWanted).sort((a, b) => weight(b) - weight(a));
  const imageOf = ({ symptom, root, state }: Dependent) => {
    if (!options.focus || symptom !== 'image') {
      return undefined;
    }
    // The Pods of a workload can have different images.
    return (root === focus?.root ? findUnpulledImage(focus.state) : undefined) ?? findUnpulledImage(state);
  };
  const timeline = {
    ...read,
    ...(objects.compacted > 0n &&
      objects.compacted >= read.since &&
      !facts.isDifference && { gap: 'overtaken' as const }),
    problems: wanted
      .slice(0, maxListed)
      .map(problem => ({ ...describeProblem(problem), image: imageOf(problem), isExplained: explained.has(problem) })),
    omittedProblems:
      Math.max(0, wanted.length - maxListed) + found.slice(maxExplained).filter(isWanted).length + facts.prunedProblems,
    lines,
    omittedLines: omittedLines + (focus ? 0 : facts.pruned),
    folded,
    writes,
    routine: Object.values(facts.routine).reduce((sum, count) => sum + count),
    routineKinds: facts.routine,
    isDifference: facts.isDifference,
    recordedSince: lacksHistory ? recordedSince : undefined,
    omitsEarlierProblem: !isSearched && read.since > 1n && facts.clock.first !== undefined,
    ...(facts.hasUnchecked && { hasUnchecked: true as const }),
    ...(facts.hasUnreadable && { hasUnreadable: true as const }),
  };
  const mayHaveAffectedOthers =
    !hasProblem && facts.changes.some(each => each.id === focus?.root && canAffectOthers(each));
  return { timeline, facts, followed: causes.follow(wanted), mayHaveAffectedOthers };
}

/** Notes whether deleted objects exist again. A restore is in no audit log, and has the old times. */
async function markExisting({ until }: TimelineFacts, objects: ObjectReader, all: readonly Pick<Change, 'cause'>[]) {
  const deletions = all.filter(({ cause }) => cause.action === 'deleted');
  await objects.map(deletions, async ({ cause }) => {
    const sample = { key: cause.key, revision: until };
    if (!cause.object) {
      cause.existsAgain = (await objects.keyValue(sample)) !== undefined;
      return;
    }
    const now = await objects.read(sample, fieldsFor.metadata);
    cause.existsAgain = now === undefined ? undefined : now !== null && !textAt(now, 'metadata', 'deletionTimestamp');
  });
}

function linesOf(
  facts: TimelineFacts,
  ranked: readonly RankedChange[],
  entries: AuditEntriesById | undefined,
  hasProblem: boolean,
): Pick<ChangeTimeline, 'lines' | 'omittedLines' | 'folded'> {
  const { writer, resource, isUnfolded } = facts.options;
  const isByWriter = ({ cause }: TimelineLine) =>
    writer === undefined ||
    [
      cause.writer,
      ...(cause.managers ?? []),
      ...cause.fields.map(({ manager }) => manager),
      ...(cause.user?.names ?? []),
    ].some(name => name?.includes(writer));
  // A filter by writer or resource asks for the changes themselves.
  const isComplete = isUnfolded || (writer ?? resource) !== undefined;
  const isBySystem = ({ cause }: Change) => systemWriter.test(cause.writer ?? '');
  // Without a problem, the question is what people have done: that comes before new objects and the work of Kubernetes
  // itself.
  const isMinor = ({ change }: RankedChange) =>
    !hasProblem && !isAlarmingChange(change) && (rateRisk(change) <= 0.1 || isBySystem(change));
  const linesWith = (test: (each: RankedChange) => boolean) =>
    ranked
      .filter(test)
      .map(each => lineOf(facts, each, entries))
      .filter(isByWriter);
  const important = linesWith(each => !each.isFolded && !isMinor(each));
  // The line of a cause names its trigger. Among many causes, saying that again would displace other changes.
  const isCrowded = important.filter(({ role }) => role === 'likely').length > 2;
  const isRepeated = ({ role, cause }: TimelineLine) =>
    isCrowded && role === 'trigger' && important.some(({ trigger }) => trigger?.cause.key === cause.key);
  const healthy = linesWith(({ isFolded, change }) => isFolded && (isComplete || !isBySystem(change)));
  const minor = linesWith(each => !each.isFolded && isMinor(each));
  const fits = !hasProblem && important.length + healthy.length <= maxLines;
  const folded = isComplete || healthy.length === 1 || fits ? [] : healthy;
  const distinct = important.toSorted((a, b) => Number(isRepeated(a)) - Number(isRepeated(b)));
  const lines = [...distinct, ...(folded.length > 0 ? [] : healthy), ...minor];
  // Beside a likely cause, the changes without a link to any problem are of little interest.
  const linked =
    lines[0]?.role === 'likely' && !isComplete ? lines.findLastIndex(({ role }) => role !== undefined) + 1 : maxLines;
  const limit = facts.options.limit ?? Math.min(maxLines, linked + 3);
  // No limit hides that every status can be outdated.
  const stopped = lines.find(({ cause }) => isStoppedController(cause));
  // No problem can point to a change that blocks requests, so other incidents would displace it.
  const risky = facts.options.limit ? [] : lines.filter(({ cause }) => cause.trafficRisk).slice(0, 3);
  const first = lines.filter((line, index) => index < limit || line === stopped || risky.includes(line));
  // Without its rollback, a bad value would seem to be still in place.
  const latest = first.map(line => lines.reduce((last, each) => (replaces(each, last) ? each : last), line));
  const byPriority = new Set([stopped, ...first.flatMap((line, index) => [latest[index], line])].filter(Boolean));
  const kept = [...byPriority].slice(0, facts.options.limit);
  const shown = lines.filter(line => kept.includes(line));
  // As an example of no trouble, an object would seem to be cleared although its other change is only beyond the limit.
  const hidden = lines.filter(
    (line, index) => (index >= limit || !kept.includes(line)) && line.cause.action === 'changed',
  );
  const examples = folded
    .slice(0, maxListed)
    .filter(({ cause }) => !hidden.some(each => equalBytes(each.cause.key, cause.key)));
  return {
    lines: shown.map(inOrderOfRevisions),
    omittedLines: lines.length - shown.length,
    folded: { count: folded.length, first: examples.map(({ cause }) => cause) },
  };
}

/**
 * Returns true if a line has a later value for a field of an object that a different line shows. In other keys, that is
 * often a counter.
 */
function replaces(line: TimelineLine, earlier: TimelineLine): boolean {
  const isRecorded = line.cause.isRecorded || earlier.cause.isRecorded;
  return (
    line.cause.object !== undefined &&
    (isRecorded ? isLongBefore(earlier, line, 0) : line.revision > earlier.revision) &&
    equalBytes(line.cause.key, earlier.cause.key) &&
    earlier.cause.fields.some(({ path }) => line.cause.fields.some(each => each.path === path))
  );
}

/** Milliseconds. An estimate is the last renewal of a Lease, of which there is one at least every ten seconds. */
const maxEstimateError = 12_000;

/** Moves an estimated time up to the exact times of earlier revisions. */
function inOrderOfRevisions(line: TimelineLine, _: number, all: readonly TimelineLine[]): TimelineLine {
  const { time, isTimeExact, revision, cause } = line;
  if (time === undefined || isTimeExact || cause.isRecorded || cause.user?.time === time) {
    return line;
  }
  const earlier = all.flatMap(each => (each.isTimeExact && each.revision < revision && each.time) || []);
  return { ...line, time: Math.max(time, ...earlier.filter(each => each - time <= maxEstimateError)) };
}

/** The API server writes this key every five minutes, before it compacts. */
const compactionKey = 'compact_rev_key';

function newSubject(facts: TimelineFacts, { key, id }: HistoryWrite): Subject {
  const place = placeOf(key, facts.source.etcdPrefixes);
  const subject = { place, take: chooseHandler(place, id), burst: 0, burstStart: facts.clock.rough };
  // Events are not remembered: each has a new name, and they would displace the keys that matter.
  if (place?.what !== 'event') {
    facts.subjects.set(id, subject);
  }
  return subject;
}

function chooseHandler(place: Place | undefined, id: string): Subject['take'] {
  const resource = place?.resource ?? '';
  if (internalRecords.has(resource) || resource === 'ipaddresses' || id === compactionKey) {
    return takeInternal;
  }
  if (!place) {
    return takePlain;
  }
  switch (place.what) {
    case 'event':
      return takeEvent;
    case 'lease':
      return takeLease;
    default:
      return takeObject;
  }
}

/** How long a symptom that is also part of a healthy rollout must have lasted, in milliseconds. */
const minProblem = 15_000;
const rolloutSymptoms: ReadonlySet<Symptom> = new Set(['notReady', 'unschedulable', 'noEndpoints']);

function isProblem({ symptom, count, start, end, created }: ObjectProblem): boolean {
  // A Pod that was ready fails in no rollout.
  const minDuration = symptom === 'notReady' && !created ? minProblem / 5 : minProblem;
  const isBrief = end !== undefined && (estimateDelay(start, end) ?? 0) < minDuration;
  return count > 0 && !(isBrief && rolloutSymptoms.has(symptom));
}

function describeProblem(problem: Dependent): TimelineProblem {
  const { registry, object, sample, symptom, reason, message, start, end, state } = problem;
  const labels = symptom === 'noEndpoints' && !end ? Object.entries(objectAt(state, 'spec', 'selector')) : [];
  const selector = labels.map(([name, value]) => `${name}=${textAt(value)}`).join(',');
  return {
    key: keyOf(registry, object) ?? sample.key,
    object,
    symptom,
    pods: countPods(problem),
    reason,
    message,
    selector: selector.slice(0, maxName) || undefined,
    memoryLimit: symptom === 'memory' ? findExceededLimit(state) : undefined,
    time: start.time,
    isOver: end !== undefined,
  };
}

function countPods({ symptom, count, open, missing, end, state }: Dependent): number {
  if (symptom === 'notCreated') {
    return missing ?? 0;
  }
  if (state?.kind !== 'Pod' && symptom !== 'preempted') {
    return 0;
  }
  // The count shown for a problem that continues reads as the current one.
  return end || symptom === 'preempted' || symptom === 'evicted' ? count : open;
}

/** How many milliseconds before the time of a vague change its request is searched for. */
const vagueMargin = 3000;
/** Kubernetes records whole seconds. */
const timeResolution = 1000;

/** Returns a change with its time and its user. */
function finish(
  facts: TimelineFacts,
  change: Change,
  entries: AuditEntriesById | undefined,
): Omit<TimelineLine, 'problems'> {
  const line = change.finish(facts.clock);
  const { cause, time, isTimeExact, notBefore, notAfter, revision, times } = line;
  const { key, action, writer, isRecorded, isVague, fields } = cause;
  // A manager records only the time of its last request, but owns the fields of all who have used that tool.
  const marginIfVague = fields.length > 1 ? Number.POSITIVE_INFINITY : vagueMargin;
  const margin = isVague ? marginIfVague : 0;
  const span = {
    from: time === undefined ? (notBefore ?? facts.options.earlierTime) : time - margin,
    to: time === undefined ? notAfter : time + (isTimeExact ? timeResolution : maxEstimateError),
  };
  const write = {
    key,
    action: action === 'restarted' ? 'changed' : action,
    writer,
    ...span,
    revision: isRecorded || facts.isDifference ? undefined : revision,
  };
  const found = entries && times === 1 ? findAuditUser(entries, write, facts.source.etcdPrefixes) : undefined;
  facts.options.auditLog?.recordSearch(found !== undefined);
  // A request makes one change. If that has recorded its writer, a restore just after it is not from the same request.
  const isNamedBefore = (other: Change) => other.id === change.id && other.number < change.number && other.cause.writer;
  const before = found?.time && !writer && !isRecorded ? facts.changes.findLast(isNamedBefore) : undefined;
  const user = before && finish(facts, before, entries).cause.user?.time === found?.time ? undefined : found;
  // The audit log also has the exact time.
  return {
    ...line,
    ...(user?.time !== undefined && !isTimeExact && { time: user.time }),
    cause: { ...cause, ...(user && { user }) },
  };
}

function lineOf(
  facts: TimelineFacts,
  { change, relations }: RankedChange,
  entries: AuditEntriesById | undefined,
): TimelineLine {
  const [first] = relations;
  const nearest = relations.find(({ through }) => !through) ?? first;
  const trigger = relations.find(each => each.trigger)?.trigger;
  const started = trigger && finish(facts, trigger, entries);
  return {
    ...finish(facts, change, entries),
    role: first?.role,
    evidence: nearest?.evidence,
    path: nearest?.path,
    field: nearest?.field,
    through: nearest?.through && describeProblem(nearest.through),
    problems: relations
      .toSorted((a, b) => Number(a.through !== undefined) - Number(b.through !== undefined))
      .slice(0, maxListed)
      .map(({ problem }) => describeProblem(problem)),
    trigger: started && { cause: started.cause, time: started.time, isTimeExact: started.isTimeExact },
  };
}
