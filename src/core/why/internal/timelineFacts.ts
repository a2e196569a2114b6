/**
 * What one pass over the writes has found: changes, problems, and what is known about each key. All of it has a size
 * limit.
 */

import { LRUCache } from 'lru-cache';
import { bytesFromText } from '../../base/bytes';
import { fieldAt, type JsonObject, type JsonValue, listAt, textAt } from '../../formats/json';
import type { HistoryWrite, WriteHistory } from '../../keyspace/writeHistory';
import type { FieldChange } from '../../kubernetes/fieldChange';
import { isCompanion, isRestart } from '../../kubernetes/fieldChanges';
import { distinctKind, kindOfKey, placesOfKind } from '../../kubernetes/objectKinds';
import { type KindReading, parseObjectQuery } from '../../kubernetes/objectQuery';
import { describeGroupedKey, objectOfKey } from '../../kubernetes/registryObjects';
import { type EtcdPrefixes, type RegistryKey, registryOfKey } from '../../kubernetes/registryPath';
import { maxCreationDelay, type WriteOrigin } from '../../kubernetes/writeOrigin';
import { describeChange, type ValueChange } from '../../values/describeChange';
import type {
  CauseAction,
  RoutineKind,
  Symptom,
  TimelineCause,
  TimelineObject,
  TimelineOptions,
} from '../changeTimeline';
import { Change, periodicTimes } from './change';
import { rateConcerns } from './changeRisk';
import { hasPause, type Moment } from './moment';
import type { Traits } from './objectTraits';
import { TimelineClock } from './timelineClock';

export type Place = RegistryKey & { readonly name: string; readonly registry: string };

const kindsKnownByOwner: ReadonlySet<string> = new Set(['Pod', 'ReplicaSet', 'Job', 'EndpointSlice']);

/** Returns undefined for a key outside of Kubernetes. */
export function placeOf(key: Uint8Array, etcdPrefixes: EtcdPrefixes): Place | undefined {
  const described = describeGroupedKey(key, etcdPrefixes);
  // Kubernetes does not read a key such as /registry/services/shop/web, so that is no Service.
  if (!described || (described.what === 'other' && described.name && !objectOfKey(key, etcdPrefixes))) {
    return undefined;
  }
  const { resource, group, namespace, name = resource, what } = described;
  return { resource, group, namespace, name, what, registry: registryOfKey(key, etcdPrefixes) ?? '' };
}

/** A key, with what its earlier writes have shown. */
export interface Subject {
  /** Undefined outside of Kubernetes. */
  readonly place: Place | undefined;
  readonly take: (facts: TimelineFacts, subject: Subject, write: HistoryWrite) => void;
  /** The number of writes since `burstStart`. */
  burst: number;
  burstStart: number | undefined;
  hot?: Change | undefined;
  /** The last changes of the key. */
  changes?: Change[];
  /** The writer and the fields of the last change, and how many times in a row they were the same. */
  streak?: { readonly signature: string; count: number };
  /** The change that explains why the object is being deleted, or `true` if that is routine. */
  terminating?: Change | true | undefined;
  /**
   * The uid of the object that was deleted. The API server never reuses a uid, so an object that has it again was
   * restored.
   */
  deletedUid?: string | undefined;
  renewals?: Renewals | undefined;
  /** Its etcd lease, if a write has shown it. */
  lease?: bigint | undefined;
  /** What is wrong with it now. */
  problem?: ObjectProblem | undefined;
  /** For a Pod that has not been ready yet: its workload and its creation. */
  starting?: { readonly root: string; readonly created: Moment } | undefined;
  /** When its deletion was requested, or anything but its status was last written. */
  changedAt?: Moment;
}

export interface Renewals {
  readonly first: HistoryWrite;
  last: HistoryWrite;
  count: number;
  holder?: string | undefined;
}

/** An object at a revision at which it can be read. */
export interface Sample {
  readonly key: Uint8Array;
  readonly revision: bigint;
}

/** Something that is or was wrong with one workload, or with one other object. */
export interface ObjectProblem {
  /** The id of `object`. */
  readonly root: string;
  readonly registry: string;
  readonly object: TimelineObject;
  symptom: Symptom;
  /** The first of the affected objects, such as a Pod. */
  readonly sample: Sample;
  start: Moment;
  end?: Moment | undefined;
  /** The creation of the first affected Pod, if that has never been ready. */
  readonly created?: Moment | undefined;
  /** The number of objects that have been affected, and of those that still are. */
  count: number;
  open: number;
  /** The number of Pods that are missing. */
  readonly missing?: number | undefined;
  reason?: string | undefined;
  /** As Kubernetes has written them. They can quote secrets. */
  readonly messages: string[];
  /** The ids of other objects that a question about this problem can name. */
  readonly alsoOf?: readonly string[];
  /** The Pod that has preempted these. */
  preemptor?: Sample | undefined;
  /** True if its controller has not noticed that Pods are gone. Only a change of that controller can explain it. */
  readonly isUnnoticed?: boolean | undefined;
  /** True for a Service that has had no endpoint since its creation. */
  readonly hasNeverWorked?: boolean | undefined;
}

/** The Events with one reason about one object. */
export interface Warning {
  readonly registry: string;
  readonly about: TimelineObject;
  readonly reason: string;
  readonly message: string;
  readonly related: TimelineObject | undefined;
  readonly revision: bigint;
  first: Moment;
  last: Moment;
}

/** A change that explains what happens to an object, and to those that it owns. */
export interface Mark {
  readonly change: Change;
  /** How many more deletions of dependents it can explain. */
  removals: number;
}

export interface Opening extends Partial<Omit<TimelineCause, 'key' | 'object'>> {
  readonly action: CauseAction;
  readonly kind?: string | undefined;
  /** The time that the write itself has recorded. */
  readonly time?: number | undefined;
  readonly earliest?: number | undefined;
  /** The manager that owned the changed field, if the write recorded none. It can be a different client. */
  readonly lastManager?: string | undefined;
  readonly root?: string;
  readonly traits?: Traits | undefined;
}

/**
 * How long after its last write a change can explain further writes, in milliseconds. Pods are evicted five minutes
 * after their node fails.
 */
const maxDelay = 10 * 60_000;
/** The maximum pause between two changes of one group, in milliseconds. Leases show the time only every ten seconds. */
export const maxPause = 15_000;
/** Milliseconds by which the clock of an API server can be behind those of the nodes and of this machine. */
const maxBehind = 5 * 60_000;
const maxChanges = 4000;
const maxReached = 1000;
const maxReachedWrites = 4;
/** The number of changes of one group that are kept apart. The others are only counted. */
const maxOfGroup = 100;
const maxFields = 8;
export const maxName = 253;
const mebibyte = 1024 * 1024;

export class TimelineFacts {
  readonly clock: TimelineClock;
  readonly routine: Record<RoutineKind, number> = { leases: 0, events: 0, status: 0, bookkeeping: 0, unread: 0 };
  readonly subjects = createCache<Subject>(32 * mebibyte);
  /** Those outside of `options.within`, by their keys. */
  readonly deletedNamespaces = createCache<Place>(mebibyte);
  /**
   * `marks` has the objects that a change has affected, and `touched` those whose dependents it has. Both are keyed by
   * {@link idOf}.
   */
  readonly marks = createCache<Mark>(8 * mebibyte);
  readonly touched = createCache<Change>(8 * mebibyte);
  /**
   * The last writes of each object that follow from a change of its owner, its autoscaler or its namespace. See
   * `Change.origin`.
   */
  readonly reached = new LRUCache<string, readonly Change[]>({ max: maxReached });
  /** The last change of a different object that has deleted a Pod of each workload, such as the drain of its node. */
  readonly displaced = createCache<Change>(2 * mebibyte);
  /** The last Pods of each workload that became ready. */
  readonly starts = createCache<readonly { readonly created: Moment; readonly ready: Moment }[]>(4 * mebibyte);
  /** The objects whose last state shows whether they are unhealthy, by the id of their keys. */
  readonly unsettled = new Map<string, { readonly subject: Subject; write: HistoryWrite }>();
  /**
   * The workloads that wait for Pods at the end of the span, too briefly to call it a problem: for how many
   * milliseconds.
   */
  readonly pending = createCache<number>(2 * mebibyte);
  /** When a ReplicaSet or a StatefulSet has last lost a Pod. */
  readonly podRemovals = createCache<Moment>(2 * mebibyte);
  readonly problems: ObjectProblem[] = [];
  /** By root and symptom. */
  readonly lastProblems = new Map<string, ObjectProblem>();
  readonly warnings = new Map<string, Warning>();
  /** The Leases of Kubernetes itself that exist, by the id of their keys. */
  readonly leases = new Map<string, Subject>();
  /**
   * Of each etcd lease: the revision of its last put, and the number of keys that were created with it and still exist.
   */
  readonly etcdLeases = createCache<{ revision: bigint; keys: number }>(2 * mebibyte);
  readonly events: Subject = { place: undefined, take: () => undefined, burst: 0, burstStart: undefined };
  changes: Change[] = [];
  /** The last revision of the span, after the pass. */
  until = 0n;
  /** The revision after which the history begins. */
  since = 0n;
  /** The last renewal by a part of the control plane. The clock of any worker can be ahead of it. */
  controlPlaneTime = 0;
  /**
   * The number of changes that match the filters, but were dropped for more important ones; and that of such problems.
   */
  pruned = 0;
  prunedProblems = 0;
  /** True if a limit has kept an object or a warning from being checked, so that a problem can be missing. */
  hasUnchecked = false;
  /** True if a built-in object that can be unhealthy could not be read. */
  hasUnreadable = false;
  private readonly groups = createCache<{ readonly change: Change; readonly count: number }>(2 * mebibyte);
  /** The filter by resource. */
  private readonly type: KindReading | undefined;
  private opened = 0;

  constructor(
    readonly source: WriteHistory,
    readonly options: TimelineOptions,
  ) {
    this.clock = new TimelineClock(source.clock);
    this.type = parseObjectQuery(options.resource ?? '').readings[0];
  }

  get isDifference(): boolean {
    return this.source.isDifference === true;
  }

  /**
   * True if the span begins at a revision that the history has. Then a change that only objects or an audit log record
   * is older.
   */
  get hasAllWrites(): boolean {
    return this.options.sinceTime === undefined && this.since <= (this.options.since ?? -1n);
  }

  /** @param time What the object itself has recorded. */
  momentOf({ revision }: HistoryWrite, time?: number): Moment {
    return this.isDifference ? { time } : { revision, time: time ?? this.clock.now() };
  }

  /** Returns the change if it can still explain a write. */
  active(change: Change | undefined, write: HistoryWrite, delay = maxDelay): Change | undefined {
    const isActive = change && (this.isDifference || !hasPause(change.last, this.momentOf(write), delay));
    return isActive && !change.isDropped ? change : undefined;
  }

  /** Returns the newest of the given changes that can still explain a write. */
  latest(write: HistoryWrite, changes: readonly (Change | undefined)[]): Change | undefined {
    return changes.reduce((a, b) => (b && b.number > (a?.number ?? -1) && this.active(b, write) ? b : a), undefined);
  }

  add(change: Change, { place }: Subject, write: HistoryWrite): void {
    change.add(write, this.isDifference ? undefined : this.clock.now());
    change.isWanted ||= this.isWanted(place);
  }

  /**
   * Records a change.
   * @param group See `Change.group`. If it has too many changes, the last of them is returned, and counts this one.
   */
  open(subject: Subject, write: HistoryWrite, group: string, opening: () => Opening, kind?: string): Change {
    // Writes that a filter excludes are grouped separately from those that it includes.
    const id = group && `${this.isWanted(subject.place)} ${group}`;
    const { change: last, count = 0 } = this.groups.get(id) ?? {};
    const isContinued = id !== '' && this.active(last, write, maxPause) !== undefined;
    if (last && isContinued && count >= maxOfGroup) {
      this.add(last, subject, write);
      last.count(subject.place ? kindOf(subject.place, kind) : '', write.action, 'alongside');
      return last;
    }
    const given = opening();
    const change = this.record(subject.place, write, this.isRewritten(write, given) ? anonymous(given) : given);
    change.group = id;
    this.groups.set(id, { change, count: isContinued ? count + 1 : 1 });
    this.add(change, subject, write);
    return change;
  }

  /** Records a change without any of its writes. */
  record(place: Place | undefined, sample: Sample, opening: Opening): Change {
    const change = this.create(place, sample, opening);
    this.prune();
    this.changes.push(change);
    return change;
  }

  /** Records what a controller has written because of a change. */
  derive(origin: Change, place: Place, sample: Sample, opening: Opening): void {
    const change = Object.assign(this.create(place, sample, opening), { origin });
    this.reached.set(change.id, [...(this.reached.get(change.id) ?? []), change].slice(-maxReachedWrites));
  }

  /** Returns the changes that can become lines, and what controllers have written because of them. */
  listWithEffects(): readonly Change[] {
    return [...this.changes.filter(({ origin }) => !origin), ...[...this.reached.values()].flat()].filter(
      each => !(each.origin ?? each).isDropped,
    );
  }

  private create(place: Place | undefined, { key, revision }: Sample, opening: Opening): Change {
    const { kind, time, earliest, lastManager: manager, root, traits = {}, ...facts } = opening;
    const object = place && { kind: kindOf(place, kind), namespace: place.namespace, name: place.name };
    const cause = { fields: [], ...facts, key: new Uint8Array(key), ...(object && { object }) };
    const isOrdered = !this.isDifference && !cause.isRecorded;
    const estimate = time === undefined &&
      isOrdered && { time: earliest ?? this.clock.now(), around: this.clock.around() };
    const change = new Change(
      this.opened++,
      cause,
      { time, isTimeExact: time !== undefined, revision, ...estimate },
      isOrdered,
    );
    const id = place && object ? idOf(place.registry, object) : '';
    return Object.assign(change, {
      id,
      root: root ?? id,
      traits: { ...traits, manager },
      isWanted: this.isWanted(place),
    });
  }

  /** Returns what a write changed and who did it, without secrets. */
  describe(key: Uint8Array, before: Uint8Array | undefined, after: Uint8Array | undefined): Opening {
    const [old, current] = [before, after].map(value => value && (this.options.conceal?.(key, value) ?? value));
    const { change, kind, origin } = describeChange({ key, before: old, after: current }, this.source.etcdPrefixes, {
      max: 4 * maxFields,
      namesManagers: this.isDifference,
      showsValue: before === undefined,
    });
    const isPlain = change.what === 'fields' && change.isPlain;
    const fields = fieldsOf(change).filter(({ path }) => isPlain || !isCompanion(path));
    const isMixed = new Set(fields.map(({ manager }) => manager)).size > 1;
    const managers = isMixed ? [] : [fields[0]?.manager ?? []].flat();
    return {
      action: isRestart(fields) ? 'restarted' : 'changed',
      kind,
      fields: fields
        .slice(0, maxFields)
        .map(({ manager, ...field }) => (isMixed && manager ? { ...field, manager } : field)),
      omittedFields: Math.max(0, fields.length - maxFields) + (change.what === 'fields' ? change.omitted : 0),
      // Between two states, the last writer is of no use: it has usually only updated the status.
      ...(this.isDifference ? { managers } : authorOf(origin)),
    };
  }

  /** Notes an object whose value is encrypted or corrupted. */
  noteUnreadable(place: RegistryKey): void {
    // Custom resources are usually encrypted because they are secrets, and not all of them have a status.
    this.hasUnreadable ||= this.isWanted(place) && place.what !== 'customResource';
  }

  /** Returns true if an object matches the filters by namespace and resource. */
  isWanted(place: RegistryKey | undefined): boolean {
    const { namespace } = this.options;
    return (
      (namespace === undefined || namespace === (place?.what === 'namespace' ? place.name : place?.namespace)) &&
      (this.type === undefined || (place !== undefined && this.type.isKindOf(place)))
    );
  }

  /** Returns true if the value records an earlier write than this one, as after a restore. */
  private isRewritten(write: HistoryWrite, { action, time }: Opening): boolean {
    const recordsTime = action === 'created' || action === 'changed' || action === 'restarted';
    const isRecorded = time !== undefined && !this.isDifference && recordsTime;
    return (
      isRecorded && time < (this.clock.notBefore(write) ?? time) - (action === 'created' ? maxCreationDelay : maxBehind)
    );
  }

  /** Keeps the half of the changes that are of most concern. */
  private prune(): void {
    if (this.changes.length >= maxChanges) {
      const all = this.changes.filter(({ isDropped }) => !isDropped);
      const concerns = rateConcerns(all);
      const concern = (change: Change) => (concerns.get(change) ?? 0) + Number(change.isWanted);
      all.sort((a, b) => concern(b) - concern(a) || b.number - a.number);
      for (const change of all.splice(maxChanges / 2)) {
        change.drop();
        this.pruned += Number(change.isWanted);
      }
      this.changes = all.sort((a, b) => a.number - b.number);
    }
  }
}

/** Returns a text as a field without a path. */
function fieldsOf(change: ValueChange): readonly FieldChange[] {
  if (change.what === 'text') {
    return [{ ...change, path: '', what: 'changed' }];
  }
  if (change.what === 'created' && change.text !== undefined) {
    return [{ path: '', what: 'added', after: change.text }];
  }
  return change.what === 'fields' ? change.fields : [];
}

export function authorOf(origin: WriteOrigin | undefined): Pick<Opening, 'writer' | 'lastManager' | 'time'> {
  if (origin?.kind === 'writer') {
    return { writer: origin.manager.name.slice(0, maxName), time: origin.time };
  }
  return origin?.kind === 'lastManager' ? { lastManager: origin.manager.name.slice(0, maxName) } : {};
}

/** Returns an opening without its writer and its time. */
export function anonymous(opening: Opening): Opening {
  return { ...opening, writer: undefined, time: undefined };
}

/**
 * Returns the kind of an object.
 * @param stored The kind in the value; undefined if the value is encrypted.
 */
export function kindOf(place: RegistryKey, stored?: string): string {
  return kindOfKey(place, stored).slice(0, maxName);
}

/** Returns the kind that an owner reference or an Event names, as {@link kindOf} does. */
export function kindOfReference(reference: JsonValue | undefined): string | undefined {
  const kind = textAt(reference, 'kind');
  const group = /^(.+)\//.exec(textAt(reference, 'apiVersion')?.slice(0, maxName) ?? '')?.[1];
  return kind && distinctKind(kind, group).slice(0, maxName);
}

/** Returns an id from the kind, the namespace and the name, which is all that a reference to an object has. */
export function idOf(registry: string, { kind, namespace = '', name }: TimelineObject): string {
  return `${registry} ${kind} ${namespace} ${name}`;
}

export function nameObject(state: JsonObject): TimelineObject {
  const [name = '', namespace] = ['name', 'namespace'].map(
    field => textAt(state, 'metadata', field)?.slice(0, maxName) || undefined,
  );
  return { kind: kindOfReference(state) ?? '', namespace, name };
}

export function keyOf(registry: string, object: TimelineObject): Uint8Array | undefined {
  const [path] = placesOfKind(object).paths;
  return path === undefined ? undefined : bytesFromText(`${registry}/${path}`);
}

export function ownerOf(object: JsonObject | undefined): JsonValue | undefined {
  const owners = listAt(object, 'metadata', 'ownerReferences');
  return owners.find(each => fieldAt(each, ['controller']) === true) ?? owners[0];
}

/**
 * Returns the workload that people know a Pod, a ReplicaSet or a Job by, the Service of an EndpointSlice, and any other
 * object itself. Controllers name a ReplicaSet after its Deployment and its template hash, and a Job after its CronJob
 * and the minutes since 1970.
 */
export function findRoot({ namespace, name }: Place, kind: string, object: JsonObject | undefined): TimelineObject {
  const ownerKind = kindOfReference(ownerOf(object));
  const owner = textAt(ownerOf(object), 'name')?.slice(0, maxName);
  if (!ownerKind || !owner || ownerKind === 'Node' || !kindsKnownByOwner.has(kind)) {
    return { kind, namespace, name };
  }
  const hash = kind === 'Pod' ? textAt(object, 'metadata', 'labels', 'pod-template-hash') : undefined;
  const suffix = ownerKind === 'Job' ? /-\d{8}$/.exec(owner)?.[0] : ownerKind === 'ReplicaSet' && hash && `-${hash}`;
  return suffix && owner.endsWith(suffix)
    ? { kind: ownerKind === 'Job' ? 'CronJob' : 'Deployment', namespace, name: owner.slice(0, -suffix.length) }
    : { kind: ownerKind, namespace, name: owner };
}

/** Remembers a change, for the next one of the same key. */
export function remember(subject: Subject, change: Change): void {
  if (subject.changes?.at(-1) !== change) {
    subject.changes = [...(subject.changes ?? []).slice(1 - periodicTimes), change];
  }
}

/** Returns a cache by id. The size of an entry is an estimate, which includes the copies of its id. */
function createCache<Value extends object | number>(maxBytes: number): LRUCache<string, Value> {
  return new LRUCache({ maxSize: maxBytes, sizeCalculation: (_value, id) => 300 + 3 * id.length });
}
