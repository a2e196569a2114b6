/**
 * Decides for each write of a Kubernetes object whether it is routine, follows from an earlier write, or begins a line.
 *
 * For example, `kubectl set image` changes a Deployment: `takeChange` begins a line, and marks the Deployment with it. The controller then
 * creates a ReplicaSet. Its owner is marked, so `takeCreation` adds it to that line and marks it too. Its Pods follow in the same way, and
 * count as not ready until `takeReadiness` sees that they are.
 */
import type { Write } from '../../keyspace/history/writeHistory';
import type { DecodedValue } from '../../kubernetes/decodedValue';
import { writeOrigin } from '../../kubernetes/diff';
import { equalJson, fieldAt, type JsonObject, listAt, textAt, timeAt } from '../../kubernetes/json';
import { resourceNameOf } from '../../kubernetes/registryPath';
import { shownValue, wholeObject } from '../../kubernetes/secrets/shownValue';
import { type ObjectWrite, ownerOf, takeEndpoints, takeReadiness } from './readinessRules';
import {
  anonymous,
  authorOf,
  idOf,
  kindOf,
  type Opening,
  remember,
  type StoryDraft,
  type Subject,
  settle,
} from './storyDraft';
import { type Line, periodicTimes, weights } from './storyLines';
import { changedPart, decodedIn, differsOnlyInStatus, objectIn, readinessOf, without } from './writtenObject';

/** The field managers of Kubernetes itself. An API server writes as `kube` if its binary has that name. */
export const systemWriter = /^(kube(let|-controller-manager|-scheduler|-apiserver)?|k3s|api-priority-and-fairness-.*)$/;
/** The field managers of tools that people run. Their writes are never treated as effects of an owner. */
const personalWriter = /^(kubectl|oc$|k9s|helm|Mozilla|dashboard|node-fetch)/;
/** The classes of objects whose third field in protobuf is their status. */
const hasStatus = /^(pod|workload|job|node)$/;

export function takeObject(draft: StoryDraft, subject: Subject, write: Write): void {
  const { place } = subject;
  if (!place) {
    return;
  }
  const [old, value] = [write.before(), write.value()];
  if (old && value && hasStatus.test(place.what) && differsOnlyInStatus(old, value)) {
    takeStatus(draft, subject, write, old, value);
    return;
  }
  if (subject.isTerminating && write.action !== 'created') {
    takeTermination(draft, subject, write);
    return;
  }
  const decoded = decodedIn(value, write.action === 'created' ? without.content : without.status);
  const [before, after] = [objectIn(old, without.status), wholeObject(decoded)];
  const object = after ?? before;
  const kind = kindOf(place, textAt(object, 'kind'));
  const seen = { draft, subject, place, write, kind, id: idOf(subject, kind), before, after, object };
  const isRequested = fieldAt(after, ['metadata', 'deletionTimestamp']) !== undefined;
  if (isDerived(seen)) {
    draft.routine.bookkeeping++;
  } else if (write.action === 'deleted' || (isRequested && write.action === 'changed')) {
    takeDeletion(seen, old);
  } else if (write.action === 'created') {
    takeCreation(seen, decoded);
    if (value && draft.isDifference && kind === 'Pod') {
      takeReadiness(draft, subject, write, undefined, value);
    }
  } else if (!old || !value) {
    takeUnknownChange(seen, writeOrigin({ after: decoded, isNew: false }));
  } else {
    takeChange(seen, old, value);
  }
}

/**
 * Returns who created an object and when, for a comparison of two states. There, the object can have been written many times since its
 * creation.
 */
function creatorOf(object: JsonObject | undefined): Pick<Opening, 'lastManager' | 'time'> {
  const entry = listAt(object, 'metadata', 'managedFields').find(each => !textAt(each, 'subresource'));
  return { lastManager: textAt(entry, 'manager'), time: timeAt(object, 'metadata', 'creationTimestamp') };
}

/**
 * Returns true for objects that only mirror others. Anybody can set an owner or a label, so only the resources that usually have them are
 * treated as derived.
 */
function isDerived({ place, object }: ObjectWrite): boolean {
  if (place.resource === 'apiservices') {
    const isLocal = !fieldAt(object, ['spec', 'service']);
    return (
      isLocal && fieldAt(object, ['metadata', 'labels', 'kube-aggregator.kubernetes.io/automanaged']) !== undefined
    );
  }
  return (
    place.namespace !== undefined &&
    /^(storage|customResource|other)$/.test(place.what) &&
    textAt(ownerOf(object), 'kind') === 'Pod'
  );
}

function takeStatus(draft: StoryDraft, subject: Subject, write: Write, old: Uint8Array, value: Uint8Array): void {
  // The status of a workload only repeats that of its Pods.
  const isOwn = subject.place?.what !== 'workload' && subject.place?.what !== 'job';
  if (!isOwn || subject.isTerminating || !takeReadiness(draft, subject, write, old, value)) {
    draft.routine.status++;
  }
}

/** Returns the possible ids of the owner of an object: in the same namespace, or cluster-scoped. */
function ownerIds({ subject, object }: ObjectWrite): readonly string[] {
  const [kind, name] = ['kind', 'name'].map(field => textAt(ownerOf(object), field));
  return kind && name ? [idOf(subject, kind, name), idOf(subject, kind, name, '')] : [];
}

/** Marks an object as changed by a line, so that the line also explains what happens to its dependents. */
function mark({ draft, id }: ObjectWrite, line: Line, removals: number): void {
  const earlier = draft.causes.get(id);
  draft.causes.set(id, { line, removals: removals + (earlier?.line === line ? earlier.removals : 0) });
}

function follow(seen: ObjectWrite, line: Line, action: Write['action']): Line {
  seen.draft.add(line, seen.subject, seen.write);
  // A controller scales the same ReplicaSet many times during one rollout.
  if (action === 'deleted' || seen.draft.causes.get(seen.id)?.line !== line) {
    line.count(seen.kind, action);
  }
  return line;
}

function takeCreation(seen: ObjectWrite, decoded: DecodedValue | undefined): void {
  const { draft, subject, write, kind } = seen;
  settle(subject);
  subject.isTerminating = false;
  const owners = ownerIds(seen).flatMap(id => [draft.causes.get(id)?.line, draft.touched.get(id)]);
  const cause = draft.latest(write, owners);
  const line = cause ? follow(seen, cause, 'created') : openCreation(seen, decoded);
  if (kind === 'Pod') {
    subject.pending = { line, tallies: [line.count(kind, 'notReady')] };
  } else {
    mark(seen, line, 0);
  }
}

function openCreation(seen: ObjectWrite, after: DecodedValue | undefined): Line {
  const { draft, subject, place, write, kind } = seen;
  const author: Pick<Opening, 'writer' | 'lastManager' | 'time'> = draft.isDifference
    ? creatorOf(seen.after)
    : authorOf(writeOrigin({ after, isNew: true }));
  const writer = author.writer ?? author.lastManager;
  const isSystem = writer === undefined ? seen.after !== undefined : systemWriter.test(writer);
  // A restored object names the managers from before its deletion, so they are not reported as its writers.
  const isRestored =
    (!draft.isDifference && author.lastManager !== undefined) ||
    (subject.deletedUid !== undefined && subject.deletedUid === uidOf(seen));
  const opening = (weight: number): Opening => {
    const recorded = { action: 'created', kind, weight, ...author } as const;
    return isRestored ? anonymous(recorded) : recorded;
  };
  if (!isSystem && (place.what === 'policy' || kind === 'APIService')) {
    return named(seen, draft.open(subject, write, opening(weights.restriction)));
  }
  return draft.join(
    isRestored ? `restored ${isSystem}` : `created ${writer}`,
    subject,
    write,
    () => opening(isSystem ? weights.system : weights.created),
    kind,
  );
}

function uidOf({ object }: ObjectWrite): string | undefined {
  return textAt(object, 'metadata', 'uid')?.slice(0, 36);
}

function named({ place, object }: ObjectWrite, line: Line): Line {
  const webhooks = listAt(object, 'webhooks').slice(0, 10);
  line.names =
    line.names.length > 0 ? line.names : [place.name, ...webhooks.flatMap(each => textAt(each, 'name') ?? [])];
  return line;
}

function takeDeletion(seen: ObjectWrite, old: Uint8Array | undefined): void {
  const { draft, subject, place, write, kind, id, object } = seen;
  subject.deletedUid = uidOf(seen);
  const owners = ownerIds(seen);
  const node = kind === 'Pod' ? textAt(object, 'spec', 'nodeName') : undefined;
  const containers = [
    ...(place.namespace === undefined ? [] : [idOf(subject, 'Namespace', place.namespace, '')]),
    idOf(subject, 'CustomResourceDefinition', resourceNameOf(place), ''),
  ]
    .map(each => draft.causes.get(each))
    .filter(each => each?.line.cause.action === 'deleted');
  const marks = [
    ...containers,
    ...[...owners, ...(node ? [idOf(subject, 'Node', node, '')] : [])].map(each => draft.causes.get(each)),
  ].filter(each => each && each.removals > 0);
  const cause = draft.latest(
    write,
    marks.map(each => each?.line),
  );
  const used = marks.find(each => each?.line === cause);
  settle(subject);
  if (used) {
    used.removals--;
  } else if (isCleanedUp(seen, old)) {
    draft.routine.bookkeeping++;
    subject.isTerminating = write.action !== 'deleted';
    return;
  }
  const line = cause ? follow(seen, cause, 'deleted') : named(seen, openDeletion(seen, owners.length > 0));
  if (kind !== 'Pod') {
    mark(seen, line, Number.POSITIVE_INFINITY);
  }
  // The owner will create a replacement, which belongs to this line too.
  for (const each of [id, ...owners.slice(0, 1)]) {
    draft.touched.set(each, line);
  }
  subject.isTerminating = write.action !== 'deleted';
  subject.pending = subject.isTerminating ? { line, tallies: [line.count(kind, 'terminating')] } : undefined;
}

/** Returns true for objects that Kubernetes deletes routinely, such as finished Pods and old ReplicaSets. */
function isCleanedUp({ kind, object }: ObjectWrite, old: Uint8Array | undefined): boolean {
  const isOwned = ownerOf(object) !== undefined;
  return (
    (/^(Pod|Job)$/.test(kind) && old !== undefined && readinessOf(old).isFinished) ||
    (isOwned && (/^(ControllerRevision|EndpointSlice)$/.test(kind) || fieldAt(object, ['spec', 'replicas']) === 0)) ||
    /^(CertificateSigningRequest|VolumeAttachment|Endpoints)$/.test(kind)
  );
}

function openDeletion({ draft, subject, place, write, kind, object }: ObjectWrite, isOwned: boolean): Line {
  const end = timeAt(object, 'metadata', 'deletionTimestamp');
  const grace = fieldAt(object, ['metadata', 'deletionGracePeriodSeconds']);
  const time = end === undefined ? undefined : end - (typeof grace === 'number' ? grace * 1000 : 0);
  const opening = (weight: number): Opening => ({ action: 'deleted', kind, weight, time });
  if (/^(Namespace|CustomResourceDefinition|Node)$/.test(kind)) {
    return draft.open(subject, write, opening(weights.containerDeleted));
  }
  // If two states are compared, there are no times, so only deletions of the same kind are grouped.
  const group = `deleted ${place.namespace} ${isOwned} ${draft.isDifference || !place.namespace ? kind : ''}`;
  return draft.join(group, subject, write, () => opening(isOwned ? weights.owned : weights.deleted), kind);
}

/** Handles the writes of an object between the request of its deletion and its removal. */
function takeTermination(draft: StoryDraft, subject: Subject, write: Write): void {
  const line = subject.pending?.line;
  if (line && write.action === 'deleted') {
    draft.add(line, subject, write);
  } else {
    draft.routine.bookkeeping++;
  }
  if (write.action === 'deleted') {
    settle(subject);
    subject.isTerminating = false;
  }
}

/** Milliseconds by which the last renewal of a Lease can be later than the time in an object. */
const maxClockSkew = 2000;

/** Handles a change whose earlier value is missing. Only managedFields can then show that it changed more than the status. */
function takeUnknownChange(seen: ObjectWrite, origin: ReturnType<typeof writeOrigin>): void {
  const { draft, subject, write, kind } = seen;
  const { manager, notBefore = 0 } = origin?.kind === 'lastManager' ? origin : {};
  const isNow = notBefore >= (draft.clock.now() ?? Number.POSITIVE_INFINITY) - maxClockSkew;
  if (!manager || !isNow || manager.subresource === 'status' || systemWriter.test(manager.name)) {
    draft.routine.unread++;
    return;
  }
  const opening = { action: 'changed', kind, weight: weights.owned, ...authorOf(origin) } as const;
  mark(seen, named(seen, draft.open(subject, write, opening)), Number.POSITIVE_INFINITY);
}

function takeChange(seen: ObjectWrite, old: Uint8Array, value: Uint8Array): void {
  const { draft, subject, write, kind, id, before, after } = seen;
  const part = before && after ? changedPart(before, after) : 'content';
  if (kind === 'EndpointSlice' && ownerOf(after)) {
    takeEndpoints(seen, ownerIds(seen));
    return;
  }
  const isScheduled =
    kind === 'Pod' && !equalJson(fieldAt(before, ['spec', 'nodeName']), fieldAt(after, ['spec', 'nodeName']));
  if (part === undefined || isScheduled || (kind === 'Pod' && part === 'annotations')) {
    takeStatus(draft, subject, write, old, value);
    return;
  }
  // A write can change both the spec and the readiness of a node. Between two compared states, that is common.
  if (kind === 'Node' && takeReadiness(draft, subject, write, old, value)) {
    return;
  }
  const described = draft.describe(write, old, value);
  const writer = described.writer ?? described.lastManager ?? '';
  const isSystem = systemWriter.test(writer);
  const own = draft.active(draft.causes.get(id)?.line, write);
  const owners = ownerIds(seen).map(each => draft.causes.get(each)?.line);
  const cause = personalWriter.test(writer) || kind === 'Pod' ? undefined : draft.latest(write, owners);
  const removals = removalsOf(seen);
  if (cause && (isSystem || cause.cause.action !== 'created')) {
    mark(seen, follow(seen, cause, 'changed'), removals);
  } else if (kind === 'Node' && own && (isSystem || writer === '') && part === 'content' && isReaction(own, removals)) {
    draft.add(own, subject, write);
  } else if (
    (isSystem || writer === '') &&
    (/^Endpoint(s|Slice)$/.test(kind) || (part === 'annotations' && isSystem))
  ) {
    draft.routine.bookkeeping++;
  } else {
    const isMinor = part === 'annotations' || (isSystem && kind !== 'Node');
    const weight = isMinor ? weights.minor : part === 'labels' ? weights.labels : weights.changed;
    const line = named(seen, openChange(seen, { ...withTaints(described, seen), action: 'changed', weight }));
    mark(seen, line, removals);
    if (kind === 'Pod') {
      // A Pod with other labels can leave its owner, which then replaces it.
      for (const each of [id, ...ownerIds(seen).slice(0, 1)]) {
        draft.touched.set(each, line);
      }
    }
  }
}

/**
 * Returns true if a change of a node is a reaction of Kubernetes, which taints a node that has failed or was cordoned, and removes the
 * taints of a new one.
 */
function isReaction({ cause }: Line, removals: number): boolean {
  return cause.action !== 'created' || removals === 0;
}

/** Returns how many deletions of dependents a change explains. */
function removalsOf({ kind, before, after }: ObjectWrite): number {
  const differs = (name: string) => !equalJson(fieldAt(before, ['spec', name]), fieldAt(after, ['spec', name]));
  if (kind === 'Node') {
    const repels = fieldAt(after, ['spec', 'unschedulable']) === true || listAt(after, 'spec', 'taints').length > 0;
    const hasOtherLabels = !equalJson(fieldAt(before, ['metadata', 'labels']), fieldAt(after, ['metadata', 'labels']));
    return repels || hasOtherLabels ? Number.POSITIVE_INFINITY : 0;
  }
  const [from, to] = [before, after].map(each => fieldAt(each, ['spec', 'replicas']));
  // Scaling down explains only as many deletions as there are fewer replicas.
  const isOnlyScaled =
    typeof from === 'number' && typeof to === 'number' && differs('replicas') && !differs('template');
  return isOnlyScaled ? Math.max(0, from - to) : Number.POSITIVE_INFINITY;
}

/**
 * Adds the taints of a node to its changed fields, because "spec.taints added" does not say which. This is done only for nodes, because
 * `after` is not concealed.
 */
function withTaints(described: Omit<Opening, 'action' | 'weight'>, { place, after }: ObjectWrite): typeof described {
  if (place.what !== 'node') {
    return described;
  }
  const taints = listAt(after, 'spec', 'taints').map(each => `${textAt(each, 'key')}:${textAt(each, 'effect')}`);
  const fields = described.fields?.map(field =>
    field.what === 'added' && /^spec\.taints(\[[^\]]*\])?$/.test(field.path)
      ? { ...field, path: 'spec.taints', after: shownValue(taints.join(' ')) }
      : field,
  );
  return { ...described, fields };
}

/** Returns the line of a change. A change and its reversal each get a line. Further changes of the same fields are only counted. */
function openChange({ draft, subject, write, kind }: ObjectWrite, opening: Opening): Line {
  const signature = (opening.fields ?? []).map(({ path }) => path).join(' ');
  const last = draft.active(subject.lines?.at(-1), write);
  if (!last || subject.streak?.signature !== signature) {
    subject.streak = { signature, count: 0 };
    subject.lines = [];
  }
  if (++subject.streak.count > 2 && last) {
    draft.add(last, subject, write);
    if (++last.times === periodicTimes) {
      last.absorb(subject.lines);
    }
    return last;
  }
  // Changes of different objects share a line only if their fields and visible values are equal.
  const values = (opening.fields ?? []).map(({ after }) => after).join(' ');
  const group = `changed ${kind} ${opening.writer ?? opening.lastManager} ${signature} ${values}`;
  const line = draft.join(group, subject, write, () => opening, kind);
  remember(subject, line);
  return line;
}
