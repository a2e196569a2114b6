/**
 * Separates the changes of Kubernetes objects from the writes with which controllers react to them.
 *
 * For example, `kubectl set image` changes a Deployment: `takeChange` records that, and marks the Deployment. The
 * controller then creates a ReplicaSet. Its owner is marked, so `takeCreation` counts it as an effect and marks it too.
 * Its Pods follow in the same way.
 */

import { presentItems } from '../../base/collections';
import { equalJson, fieldAt, type JsonObject, listAt, objectsAt, textAt, timeAt } from '../../formats/json';
import type { HistoryWrite } from '../../keyspace/writeHistory';
import type { DecodedValue } from '../../kubernetes/decodedValue';
import { type ObjectClass, resourceNameOf } from '../../kubernetes/registryPath';
import { shownValue, wholeObject } from '../../kubernetes/shownValue';
import { writeOrigin } from '../../kubernetes/writeOrigin';
import { differInUnknownFields } from '../../values/unnamedFields';
import { containerKinds, systemWriter } from '../alarmingChanges';
import { type Change, maxTemporary, periodicTimes, spanning } from './change';
import { isOnlyMetadata, personalWriter } from './changeRisk';
import { areWithin } from './moment';
import { classifyScaling, readTraits } from './objectTraits';
import { observe, observeContest } from './symptoms';
import {
  anonymous,
  authorOf,
  findRoot,
  idOf,
  kindOf,
  kindOfReference,
  type Opening,
  ownerOf,
  type Place,
  remember,
  type Subject,
  type TimelineFacts,
} from './timelineFacts';
import { changedPart, decodedIn, differsOnlyInStatus, fieldsFor, objectIn, readinessOf } from './writtenObject';

const rolloutKinds: ReadonlySet<string> = new Set(['Deployment', 'StatefulSet', 'DaemonSet']);

/** The kinds that Kubernetes deletes routinely, although they have no owner. */
const transientKinds: ReadonlySet<string> = new Set(['CertificateSigningRequest', 'VolumeAttachment', 'Endpoints']);

/** The kinds that their owners delete routinely. */
const prunedKinds: ReadonlySet<string> = new Set(['ControllerRevision', 'EndpointSlice', 'Job']);

/** The classes of objects whose third field in protobuf is their status. */
const classesWithStatus: ReadonlySet<ObjectClass> = new Set(['pod', 'workload', 'job', 'node']);
/** The classes of objects that only mirror a Pod if it owns them. */
const derivedClasses: ReadonlySet<ObjectClass> = new Set(['storage', 'customResource', 'other']);

/** A write of a Kubernetes object, with its decoded values. */
interface ObjectWrite {
  readonly facts: TimelineFacts;
  readonly subject: Subject;
  readonly place: Place;
  readonly write: HistoryWrite;
  readonly kind: string;
  /** See `Change.id` and `Change.root`. */
  readonly id: string;
  readonly root: string;
  readonly before: JsonObject | undefined;
  readonly after: JsonObject | undefined;
  /** `after`, or `before` for a deletion. */
  readonly object: JsonObject | undefined;
}

export function takeObject(facts: TimelineFacts, subject: Subject, write: HistoryWrite): void {
  const { place } = subject;
  if (!place) {
    return;
  }
  const old = write.before();
  const value = write.value();
  if (old && value && classesWithStatus.has(place.what) && differsOnlyInStatus(old, value)) {
    takeStatus(facts, subject, write);
    return;
  }
  if (subject.terminating && write.action !== 'created') {
    takeTermination(facts, subject, write);
    return;
  }
  const decoded = write.action === 'created' ? decodeCreated(place, value) : decodedIn(value, fieldsFor.comparison);
  const former = decodedIn(old, fieldsFor.comparison);
  const before = wholeObject(former);
  const after = wholeObject(decoded);
  const object = after ?? before;
  const kind = kindOf(place, textAt(object, 'kind'));
  const id = idOf(place.registry, { kind, namespace: place.namespace, name: place.name });
  const root = idOf(place.registry, findRoot(place, kind, object));
  const seen = { facts, subject, place, write, kind, id, root, before, after, object };
  const isRequested = fieldAt(after, ['metadata', 'deletionTimestamp']) !== undefined;
  if (isDerived(seen)) {
    facts.routine.bookkeeping++;
  } else if (write.action === 'deleted' || (isRequested && write.action === 'changed')) {
    takeDeletion(seen, old);
  } else if (write.action === 'created') {
    takeCreation(seen, decoded);
  } else if (!old || !value) {
    takeUnknownChange(seen, writeOrigin({ after: decoded, isNew: false }));
  } else {
    takeChange(seen, old, value, differInUnknownFields(former, decoded));
    return;
  }
  subject.changedAt = facts.momentOf(write);
  observe(facts, subject, write, root);
}

/** Most new objects are only counted, for which their metadata is enough. {@link open} reads the rest of the others. */
export function decodeCreated({ what, resource }: Place, value: Uint8Array | undefined): DecodedValue | undefined {
  if (what === 'pod') {
    return decodedIn(value, fieldsFor.metadata);
  }
  const part = resource === 'apiservices' ? undefined : decodedIn(value, fieldsFor.metadata, 'everything');
  return part && !part.problem ? part : decodedIn(value, fieldsFor.comparison);
}

/**
 * Returns true for objects that only mirror others. Anybody can set an owner or a label, so only the usual resources
 * count.
 */
function isDerived({ place, object }: ObjectWrite): boolean {
  if (place.resource === 'apiservices') {
    const isLocal = !fieldAt(object, ['spec', 'service']);
    return (
      isLocal && fieldAt(object, ['metadata', 'labels', 'kube-aggregator.kubernetes.io/automanaged']) !== undefined
    );
  }
  return place.namespace !== undefined && derivedClasses.has(place.what) && textAt(ownerOf(object), 'kind') === 'Pod';
}

function takeStatus(facts: TimelineFacts, subject: Subject, write: HistoryWrite): void {
  if (!observe(facts, subject, write)) {
    facts.routine.status++;
  }
}

function named({ place }: ObjectWrite, kind: string, name: string, namespace?: string): string {
  return idOf(place.registry, { kind, name, namespace });
}

/** Returns the possible ids of the owner of an object: in the same namespace, or cluster-scoped. */
function ownerIds(seen: ObjectWrite): readonly string[] {
  const owner = ownerOf(seen.object);
  const kind = kindOfReference(owner);
  const name = textAt(owner, 'name');
  return kind && name ? [named(seen, kind, name, seen.place.namespace), named(seen, kind, name)] : [];
}

/** Marks an object as affected by a change, so that the change also explains what happens to its dependents. */
function mark({ facts, id }: ObjectWrite, change: Change, removals: number): void {
  const earlier = facts.marks.get(id);
  facts.marks.set(id, { change, removals: removals + (earlier?.change === change ? earlier.removals : 0) });
}

function follow(seen: ObjectWrite, change: Change, opening: Opening & Pick<HistoryWrite, 'action'>): Change {
  const { action } = opening;
  if (seen.id === seen.root && change.id !== seen.id && seen.kind !== 'ControllerRevision') {
    seen.facts.derive(change, seen.place, seen.write, withTraits(seen, opening));
  }
  seen.facts.add(change, seen.subject, seen.write);
  // A controller scales the same ReplicaSet many times during one rollout.
  if (action === 'deleted' || seen.facts.marks.get(seen.id)?.change !== change) {
    change.count(seen.kind, action);
  }
  return change;
}

function withTraits({ place, write, kind, root, before, after }: ObjectWrite, opening: Opening): Opening {
  const isPartial = write.action === 'created' && (place.what !== 'pod' || !ownerOf(after));
  return {
    ...opening,
    kind,
    root,
    traits: readTraits(kind, before, isPartial ? objectIn(write.value(), fieldsFor.comparison) : after),
  };
}

function open(seen: ObjectWrite, group: string, opening: Opening): Change {
  return seen.facts.open(seen.subject, seen.write, group, () => withTraits(seen, opening), seen.kind);
}

function takeCreation(seen: ObjectWrite, decoded: DecodedValue | undefined): void {
  const { facts, subject, write, kind } = seen;
  subject.terminating = undefined;
  const owners = ownerIds(seen).flatMap(id => [facts.marks.get(id)?.change, facts.touched.get(id)]);
  const cause = facts.latest(write, owners);
  const change = cause ? follow(seen, cause, { action: 'created' }) : openCreation(seen, decoded);
  subject.changes = cause ? [] : [change];
  if (kind !== 'Pod') {
    mark(seen, change, 0);
  }
}

function openCreation(seen: ObjectWrite, after: DecodedValue | undefined): Change {
  const { facts, subject, object } = seen;
  const { writer, lastManager, time } = authorOf(writeOrigin({ after, isNew: true }));
  const first = listAt(object, 'metadata', 'managedFields').find(each => !textAt(each, 'subresource'));
  // A restored object names the managers from before its deletion, so they are not reported as its writers.
  const isRestored =
    lastManager !== undefined || (subject.deletedUid !== undefined && subject.deletedUid === uidOf(seen));
  if (facts.isDifference) {
    // The object can have been written many times since its creation.
    const managers = [textAt(first, 'manager') ?? []].flat();
    const created = timeAt(object, 'metadata', 'creationTimestamp');
    return open(seen, `created ${managers}`, { action: 'created', managers, time: created });
  }
  const opening = { action: 'created', writer, time } as const;
  return open(seen, isRestored ? 'restored' : `created ${writer}`, isRestored ? anonymous(opening) : opening);
}

function uidOf({ object }: ObjectWrite): string | undefined {
  return textAt(object, 'metadata', 'uid')?.slice(0, 36);
}

function takeDeletion(seen: ObjectWrite, old: Uint8Array | undefined): void {
  const { facts, subject, place, write, kind, id, object } = seen;
  subject.deletedUid = uidOf(seen);
  const owners = ownerIds(seen);
  const node = kind === 'Pod' ? textAt(object, 'spec', 'nodeName') : undefined;
  // Only a DaemonSet removes its Pod from a node because of a label.
  const ways = textAt(ownerOf(object), 'kind') === 'DaemonSet' ? ['', 'labeled '] : [''];
  const nodes = node ? ways.map(way => way + named(seen, 'Node', node)) : [];
  const containers = presentItems([
    place.namespace !== undefined && named(seen, 'Namespace', place.namespace),
    named(seen, 'CustomResourceDefinition', resourceNameOf(place)),
  ])
    .map(each => facts.marks.get(each))
    .filter(each => each?.change.cause.action === 'deleted');
  const marks = [...containers, ...[...owners, ...nodes].map(each => facts.marks.get(each))].filter(
    each => each && each.removals > 0,
  );
  // The scheduler has deleted a preempted Pod, whatever its workload is doing.
  const isPreempted = subject.problem?.symptom === 'preempted';
  const cause = facts.latest(write, isPreempted ? [] : marks.map(each => each?.change));
  const used = marks.find(each => each?.change === cause);
  const isPending = write.action !== 'deleted';
  if (used) {
    used.removals--;
  } else if (isPreempted || subject.problem?.symptom === 'evicted' || isCleanedUp(seen, old)) {
    facts.routine.bookkeeping++;
    subject.terminating = isPending || undefined;
    return;
  }
  const change = cause ? follow(seen, cause, { action: 'deleted' }) : openDeletion(seen, owners.length > 0);
  if (kind !== 'Pod') {
    mark(seen, change, Number.POSITIVE_INFINITY);
  } else if (change.root !== seen.root) {
    facts.displaced.set(seen.root, change);
  }
  // The owner will create a replacement, which belongs to this change too.
  for (const each of [id, ...owners.slice(0, 1)]) {
    facts.touched.set(each, change);
  }
  subject.terminating = isPending ? change : undefined;
}

/** Returns true for objects that Kubernetes deletes routinely, such as finished Pods and old ReplicaSets. */
function isCleanedUp({ kind, object }: ObjectWrite, old: Uint8Array | undefined): boolean {
  const isOwned = ownerOf(object) !== undefined;
  return (
    ((kind === 'Pod' || kind === 'Job') && old !== undefined && readinessOf(old).isFinished) ||
    (isOwned && (prunedKinds.has(kind) || fieldAt(object, ['spec', 'replicas']) === 0)) ||
    transientKinds.has(kind)
  );
}

function openDeletion(seen: ObjectWrite, isOwned: boolean): Change {
  const { facts, subject, place, kind, object } = seen;
  const end = timeAt(object, 'metadata', 'deletionTimestamp');
  const grace = fieldAt(object, ['metadata', 'deletionGracePeriodSeconds']);
  const time = end === undefined ? undefined : end - (typeof grace === 'number' ? grace * 1000 : 0);
  // If two states are compared, there are no times, so only deletions of the same kind are grouped.
  const group = `deleted ${place.namespace} ${isOwned} ${facts.isDifference || !place.namespace ? kind : ''}`;
  const isContainer = containerKinds.has(kind);
  const change = open(seen, isContainer ? '' : group, { action: 'deleted', time });
  const [creation] = subject.changes ?? [];
  const isTemporary = creation?.cause.action === 'created' && creation.cause.writer !== undefined;
  // A ConfigMap that has lived for seconds is noise. The same is not true of a policy, a Secret or a right.
  if (
    isTemporary &&
    change.id === creation.id &&
    creation.size === 0 &&
    (place.what === 'configMap' || place.what === 'customResource')
  ) {
    creation.isUndone = change.isUndone = areWithin(creation.moment, change.moment, maxTemporary);
  }
  return change;
}

/** Handles the writes of an object between the request of its deletion and its removal. */
function takeTermination(facts: TimelineFacts, subject: Subject, write: HistoryWrite): void {
  if (subject.terminating && subject.terminating !== true && write.action === 'deleted') {
    facts.add(subject.terminating, subject, write);
  } else {
    facts.routine.bookkeeping++;
  }
  subject.terminating = write.action === 'deleted' ? undefined : subject.terminating;
  observe(facts, subject, write);
}

/** Milliseconds by which the last renewal of a Lease can be later than the time in an object. */
const maxClockSkew = 2000;

/**
 * Handles a change whose earlier value is missing. Only managedFields can then show that it changed more than the
 * status.
 */
function takeUnknownChange(seen: ObjectWrite, origin: ReturnType<typeof writeOrigin>): void {
  const { manager, notBefore = 0 } = origin?.kind === 'lastManager' ? origin : {};
  const isNow = notBefore >= (seen.facts.clock.now() ?? Number.POSITIVE_INFINITY) - maxClockSkew;
  if (!manager || !isNow || manager.subresource === 'status' || systemWriter.test(manager.name)) {
    seen.facts.routine.unread++;
    return;
  }
  mark(seen, open(seen, '', { action: 'changed', managers: [manager.name] }), Number.POSITIVE_INFINITY);
}

/** Controllers add finalizers all the time. One from a person can have no controller that removes it. */
function addsFinalizer({ facts, write, before, after }: ObjectWrite): boolean {
  const count = (object: JsonObject | undefined) => listAt(object, 'metadata', 'finalizers').length;
  return (
    count(after) > count(before) &&
    personalWriter.test(facts.describe(write.key, write.before(), write.value()).writer ?? '')
  );
}

type ChangedPart = ReturnType<typeof changedPart>;

/** @param hasUnnamedChange True if a field outside of the status differs that neither decoded object has. */
function takeChange(seen: ObjectWrite, old: Uint8Array, value: Uint8Array, hasUnnamedChange: boolean): void {
  const { facts, subject, write, before, after } = seen;
  const part = before && after && !hasUnnamedChange ? changedPart(before, after) : 'content';
  if (countsAsStatus(seen, part)) {
    takeStatus(facts, subject, write);
    return;
  }
  subject.changedAt = part === 'content' ? facts.momentOf(write) : (subject.changedAt ?? facts.momentOf(write));
  // A write can change both the spec and the readiness of a node. Between two compared states, that is common.
  if (observe(facts, subject, write)) {
    return;
  }
  // Most changes scale a ReplicaSet for its Deployment. They are only counted, so their fields need not be compared.
  const isOwned = seen.id !== seen.root && !facts.isDifference;
  if (isOwned && followCause(seen, part, describeAuthor(old, value))) {
    return;
  }
  const described = facts.describe(write.key, old, value);
  if (isOwned || !followCause(seen, part, described)) {
    attributeChange(seen, part, described);
  }
}

function describeAuthor(old: Uint8Array, value: Uint8Array): Opening {
  const [before, after] = [old, value].map(each => decodedIn(each, fieldsFor.managers));
  return { action: 'changed', ...authorOf(writeOrigin({ before, after, isNew: false })) };
}

function guessWriter({ writer, lastManager, managers }: Opening): string {
  return writer ?? lastManager ?? managers?.[0] ?? '';
}

/** Records a write as the effect of a change of its owner or its autoscaler. Returns false if it is none. */
function followCause(seen: ObjectWrite, part: ChangedPart, described: Opening): boolean {
  const writer = guessWriter(described);
  const cause = findCause(seen, described, writer);
  if (!cause || (cause.cause.action === 'created' && !systemWriter.test(writer))) {
    return false;
  }
  follow(seen, cause, { ...described, action: 'changed' });
  // A ReplicaSet gets the annotations of its Deployment, which do not affect its Pods.
  if (seen.kind !== 'ReplicaSet' || part !== 'annotations') {
    mark(seen, cause, countRemovals(seen));
  }
  return true;
}

function countsAsStatus(seen: ObjectWrite, part: ChangedPart): boolean {
  const { kind, before, after } = seen;
  const isScheduled =
    kind === 'Pod' && !equalJson(fieldAt(before, ['spec', 'nodeName']), fieldAt(after, ['spec', 'nodeName']));
  const isMirrored = kind === 'EndpointSlice' && ownerOf(after) !== undefined;
  return (
    (part === undefined && !addsFinalizer(seen)) ||
    isScheduled ||
    isMirrored ||
    (kind === 'Pod' && part === 'annotations')
  );
}

/** Records a write as a part of the last change of its node, as bookkeeping, or as a new change. */
function attributeChange(seen: ObjectWrite, part: ChangedPart, described: Opening): void {
  const { facts, subject, write, kind, id } = seen;
  const writer = guessWriter(described);
  const isSystem = systemWriter.test(writer);
  const own = facts.active(facts.marks.get(id)?.change, write);
  const removals = countRemovals(seen);
  // Kubernetes taints a node that has failed or was cordoned, and removes the taints of a new one.
  const isReaction = own && (isSystem || writer === '') && (own.cause.action !== 'created' || removals === 0);
  if (kind === 'Node' && part === 'content' && isReaction) {
    facts.add(own, subject, write);
  } else if (isBookkeeping(kind, part, writer)) {
    facts.routine.bookkeeping++;
  } else {
    observeContest(facts, subject, write, described);
    const change = openChange(seen, withTaints(described, seen));
    if (canHaveEffects(change, own)) {
      mark(seen, change, removals);
    } else if (kind === 'Node' && part !== 'annotations') {
      facts.marks.set(`labeled ${id}`, { change, removals });
    }
    markRelated(seen, change);
  }
}

/** Returns the change of an owner or an autoscaler that can explain a write. */
function findCause(seen: ObjectWrite, described: Opening, writer: string): Change | undefined {
  const { facts, write, kind, id, before, after } = seen;
  const isSystem = systemWriter.test(writer);
  const isScaled =
    (isSystem || /^(keda.*|)$/.test(described.writer ?? '')) && classifyScaling(before, after) !== undefined;
  const leaders = presentItems([...ownerIds(seen), isScaled && `scaled ${id}`]).map(
    each => facts.marks.get(each)?.change,
  );
  return personalWriter.test(writer) || kind === 'Pod' ? undefined : facts.latest(write, leaders);
}

function isBookkeeping(kind: string, part: ChangedPart, writer: string): boolean {
  const isSystem = systemWriter.test(writer);
  const isBinding = isSystem && /^PersistentVolume(Claim)?$/.test(kind);
  return isBinding || (isSystem && part === 'annotations') || (/^Endpoint/.test(kind) && (isSystem || !writer));
}

/** Marks what a change can affect besides the dependents of its object. */
function markRelated(seen: ObjectWrite, change: Change): void {
  const { facts, place, kind, id } = seen;
  const { target } = change.traits;
  if (target) {
    facts.marks.set(`scaled ${named(seen, target.kind, target.name, place.namespace)}`, { change, removals: 0 });
  }
  // A Pod with other labels can leave its owner, which then replaces it.
  for (const each of kind === 'Pod' ? [id, ...ownerIds(seen).slice(0, 1)] : []) {
    facts.touched.set(each, change);
  }
}

/** Returns false if controllers do nothing about a change. What follows it then only follows in time. */
function canHaveEffects(change: Change, earlier: Change | undefined): boolean {
  const { object, fields, omittedFields } = change.cause;
  if (rolloutKinds.has(object?.kind ?? '') && fields.length > 0 && !omittedFields) {
    return fields.some(({ path }) => /^spec\.(template|replicas|paused|updateStrategy|ordinals)/.test(path));
  }
  // An operator can take orders from an annotation, but what is under way remains the work of the edit that has begun
  // it.
  return !isOnlyMetadata(change) || (object?.kind !== 'Node' && earlier?.cause.action !== 'changed');
}

/** Returns how many deletions of dependents a change explains. */
function countRemovals({ kind, before, after }: ObjectWrite): number {
  const differs = (...path: string[]) => !equalJson(fieldAt(before, path), fieldAt(after, path));
  if (kind === 'Node') {
    const repels =
      fieldAt(after, ['spec', 'unschedulable']) === true ||
      objectsAt(after, 'spec', 'taints').some(({ effect }) => effect === 'NoExecute');
    return repels || differs('metadata', 'labels') ? Number.POSITIVE_INFINITY : 0;
  }
  const [from, to] = [before, after].map(each => fieldAt(each, ['spec', 'replicas']));
  // Scaling down explains only as many deletions as there are fewer replicas.
  const isOnlyScaled =
    typeof from === 'number' && typeof to === 'number' && from !== to && !differs('spec', 'template');
  return isOnlyScaled ? Math.max(0, from - to) : Number.POSITIVE_INFINITY;
}

/**
 * Adds the taints of a node to its changed fields, because "spec.taints added" does not say which. This is done only
 * for nodes, because `after` is not concealed.
 */
function withTaints(described: Opening, { place, before, after }: ObjectWrite): Opening {
  if (place.what !== 'node') {
    return described;
  }
  const [former = [], current = []] = [before, after].map(node =>
    listAt(node, 'spec', 'taints').map(
      each => `${[textAt(each, 'key'), textAt(each, 'value') || []].flat().join('=')}:${textAt(each, 'effect')}`,
    ),
  );
  const taints = current.filter(taint => !former.includes(taint));
  const fields = described.fields?.map(field =>
    field.what === 'added' && /^spec\.taints(\[[^\]]*\])?$/.test(field.path)
      ? { ...field, path: 'spec.taints', after: shownValue(taints.join(' ')) }
      : field,
  );
  return { ...described, fields };
}

/**
 * The first changes of the same fields by one known writer are each recorded. Further ones are a habit, and are only
 * counted.
 */
function openChange(seen: ObjectWrite, opening: Opening): Change {
  const { facts, subject, write, kind } = seen;
  const { writer, fields = [] } = opening;
  // A scale to zero is never a part of a habit.
  const isStopped = fieldAt(seen.after, ['spec', 'replicas']) === 0;
  const signature = `${writer} ${isStopped} ${fields.map(({ path }) => path).join(' ')}`;
  const last = facts.active(subject.changes?.at(-1), write);
  if (!last || subject.streak?.signature !== signature) {
    subject.streak = { signature, count: 0 };
  }
  // Of two writes within a second, the second records no writer. Such a write counts as the same client's only in a
  // habit.
  if (++subject.streak.count >= periodicTimes && last?.id === seen.id) {
    facts.add(last, subject, write);
    last.times++;
    last.cause = { ...last.cause, fields: spanning(last.cause, { fields }) };
    last.absorb(subject.changes?.slice(1 - periodicTimes).filter(() => subject.streak?.count === periodicTimes));
    return last;
  }
  // Changes of different objects share a line only if their fields and visible values are equal.
  const values = kind === 'Secret' || kind === 'ConfigMap' ? seen.id : fields.map(({ after }) => after).join(' ');
  const change = open(seen, `changed ${kind} ${opening.managers} ${signature} ${values}`, opening);
  remember(subject, change);
  return change;
}
