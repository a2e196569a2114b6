/**
 * The state that the rules share during one pass: the lines so far, the clock, and what is known about each key. All of it has a size
 * limit.
 */
import type { Write, WriteHistory } from '../../keyspace/history/writeHistory';
import { describeChange, type WriteOrigin } from '../../kubernetes/diff';
import { lastManager } from '../../kubernetes/diff/writeOrigin';
import { kindOfResource } from '../../kubernetes/references/objectKinds';
import { type RegistryKey, resourceNameOf } from '../../kubernetes/registryPath';
import type { CauseAction, RoutineKind, StoryCause, StoryOptions } from './changeStory';
import { StoryClock } from './storyClock';
import { AgingMap, Line, ranked, type Tally } from './storyLines';
import { objectIn, without } from './writtenObject';

/** A key, with what its earlier writes have shown. */
export interface Subject {
  /** The resource, namespace and name of the key; undefined outside of Kubernetes. */
  readonly place: (RegistryKey & { readonly name: string; readonly registry: string }) | undefined;
  readonly rule: (draft: StoryDraft, subject: Subject, write: Write) => void;
  /** The number of writes since `burstStart`. */
  burst: number;
  burstStart: number | undefined;
  hot?: Line | undefined;
  /** The lines of the last changes of the key. */
  lines?: Line[];
  /** The fields of the last change, and how many times in a row they were changed. */
  streak?: { readonly signature: string; count: number };
  /** The line that explains why the object is not ready, is being deleted, or has no endpoints. */
  pending?:
    | { readonly line: Line; readonly tallies: readonly Tally[]; readonly reason?: string | undefined }
    | undefined;
  isTerminating?: boolean;
  /** The uid of the object that was deleted. The API server never reuses a uid, so an object that has it again was restored. */
  deletedUid?: string | undefined;
  renewals?: Renewals | undefined;
}

export interface Renewals {
  readonly first: Write;
  last: Write;
  count: number;
  holder?: string | undefined;
}

/** A line that explains what happens to an object, and to those that it owns. */
export interface Mark {
  readonly line: Line;
  /** How many more deletions of dependents the line can explain. */
  removals: number;
}

export interface Opening extends Partial<Omit<StoryCause, 'key' | 'object'>> {
  readonly action: CauseAction;
  readonly weight: number;
  readonly kind?: string | undefined;
  /** The time that the write itself has recorded. */
  readonly time?: number | undefined;
  readonly earliest?: number | undefined;
}

/** How long after its last write a line can explain further writes, in milliseconds. Pods are evicted five minutes after their node fails. */
const maxDelay = 10 * 60_000;
/** The maximum pause between two similar writes of one line, in milliseconds. Leases show the time only every ten seconds. */
const maxPause = 15_000;
/** The number of revisions that count as one second if no time is known. */
const revisionsASecond = 5;
/** Milliseconds by which the clock of an API server can be behind those of the nodes and of this machine. */
const maxBehind = 5 * 60_000;
const maxLines = 2000;
const maxFields = 8;
const maxName = 253;
const mebibyte = 1024 * 1024;

export class StoryDraft {
  readonly clock: StoryClock;
  readonly routine: Record<RoutineKind, number> = { leases: 0, events: 0, status: 0, bookkeeping: 0, unread: 0 };
  readonly subjects = new AgingMap<Subject>(16 * mebibyte);
  /** `causes` has the objects that a line has changed, and `touched` those whose dependents it has changed. Both are keyed by {@link idOf}. */
  readonly causes = new AgingMap<Mark>(4 * mebibyte);
  readonly touched = new AgingMap<Line>(4 * mebibyte);
  /** The Leases of Kubernetes itself that exist, by the id of their keys. */
  readonly leases = new Map<string, Subject>();
  readonly events: Subject = { place: undefined, rule: () => undefined, burst: 0, burstStart: undefined };
  warnings = 0;
  lines: Line[] = [];
  /** The number of lines that match the filters, but were dropped for more important ones. */
  pruned = 0;
  private readonly groups = new AgingMap<Line>(mebibyte);
  private opened = 0;

  constructor(
    readonly source: WriteHistory,
    private readonly options: StoryOptions,
  ) {
    this.clock = new StoryClock(source.clock);
  }

  get isDifference(): boolean {
    return this.source.isDifference === true;
  }

  /** Returns the line if it can still explain a write. */
  active(line: Line | undefined, write: Write, delay = maxDelay): Line | undefined {
    if (!line || line.isDropped || this.isDifference) {
      return line?.isDropped ? undefined : line;
    }
    const now = this.clock.now();
    const elapsed =
      now === undefined || line.lastTime === undefined
        ? (Number(write.revision - line.lastRevision) / revisionsASecond) * 1000
        : now - line.lastTime;
    return elapsed <= delay ? line : undefined;
  }

  /** Returns the newest of the given lines that can still explain a write. */
  latest(write: Write, lines: readonly (Line | undefined)[]): Line | undefined {
    return lines.reduce((a, b) => (b && b.number > (a?.number ?? -1) && this.active(b, write) ? b : a), undefined);
  }

  add(line: Line, { place }: Subject, write: Write): void {
    line.add(write, this.isDifference ? undefined : this.clock.now());
    line.isWanted ||= this.isWanted(place, line.cause);
  }

  /** Begins a line with a write. */
  open(subject: Subject, write: Write, opening: Opening): Line {
    const { weight, kind, time, earliest, ...facts } = this.isRewritten(write, opening) ? anonymous(opening) : opening;
    const { place } = subject;
    const object = place && { kind: kindOf(place, kind), namespace: place.namespace, name: place.name };
    const cause = { fields: [], ...facts, key: new Uint8Array(write.key), ...(object && { object }) };
    const estimate = time === undefined &&
      !this.isDifference && { time: earliest ?? this.clock.now(), around: this.clock.around() };
    const start = { time, isTimeExact: time !== undefined, revision: write.revision, ...estimate };
    const line = new Line(this.opened++, cause, weight, start);
    this.prune();
    this.lines.push(line);
    this.add(line, subject, write);
    return line;
  }

  /** Adds a write to the recent line of its group, or begins a new line for the group. */
  join(group: string, subject: Subject, write: Write, opening: () => Opening, kind?: string): Line {
    // Writes that a filter excludes are grouped separately from those that it includes.
    const id = `${this.isWanted(subject.place)} ${group}`;
    const line = this.active(this.groups.get(id), write, maxPause);
    if (!line) {
      return this.groups.set(id, this.open(subject, write, opening()));
    }
    this.add(line, subject, write);
    const isAgain = subject.lines?.includes(line) === true;
    if (isAgain && line.hasEffects && !Buffer.from(write.key).equals(line.cause.key)) {
      return line;
    }
    if (isAgain) {
      line.times++;
    } else {
      const { action } = line.cause;
      const done = action === 'failed' ? 'notReady' : action === 'hot' ? 'changed' : write.action;
      line.count(subject.place ? kindOf(subject.place, kind) : '', action === 'deleted' ? action : done, 'alongside');
    }
    return line;
  }

  /** Returns what a write changed and who did it, without secrets. */
  describe(write: Write, before = write.before(), after = write.value()): Omit<Opening, 'action' | 'weight'> {
    const { key } = write;
    const [old, current] = [before, after].map(value => value && (this.options.conceal?.(key, value) ?? value));
    const { change, kind, origin } = describeChange({ key, before: old, after: current }, this.source.etcdPrefixes, {
      most: 4 * maxFields,
    });
    const all = change.what === 'fields' ? change.fields : [];
    const telling = all.filter(
      ({ path }) => !/^(status\b|metadata\.generation$)|last-applied-configuration/.test(path),
    );
    const fields = change.what === 'text' ? [{ ...change, path: '', what: 'changed' as const }] : telling;
    const omittedFields = Math.max(0, fields.length - maxFields) + (change.what === 'fields' ? change.omitted : 0);
    const author = this.isDifference ? ownerOfChange(before, after) : authorOf(origin);
    return { kind, fields: fields.slice(0, maxFields), omittedFields, ...author };
  }

  /** Returns true if the value records an earlier write than this one, as after a restore. */
  private isRewritten(write: Write, { action, time }: Opening): boolean {
    const isRecorded = time !== undefined && !this.isDifference && (action === 'created' || action === 'changed');
    return isRecorded && time < (this.clock.notBefore(write) ?? time) - maxBehind;
  }

  private isWanted(place: Subject['place'], cause?: StoryCause): boolean {
    const { namespace, resource, writer } = this.options;
    return (
      (namespace === undefined || namespace === (place?.what === 'namespace' ? place.name : place?.namespace)) &&
      (resource === undefined || (place !== undefined && [place.resource, resourceNameOf(place)].includes(resource))) &&
      (writer === undefined || !cause || (cause.writer ?? cause.lastManager ?? '').includes(writer))
    );
  }

  private prune(): void {
    if (this.lines.length >= maxLines) {
      const lines = ranked(
        this.lines.filter(({ isDropped }) => !isDropped),
        this.clock.rough,
      );
      for (const line of lines.splice(maxLines / 2)) {
        line.drop();
        this.pruned += Number(line.isWanted);
      }
      this.lines = lines.sort((a, b) => a.number - b.number);
    }
  }
}

export function authorOf(origin: WriteOrigin | undefined): Pick<Opening, 'writer' | 'lastManager' | 'time'> {
  if (origin?.kind === 'writer') {
    return { writer: origin.manager.name.slice(0, maxName), time: origin.time };
  }
  return origin?.kind === 'lastManager' ? { lastManager: origin.manager.name.slice(0, maxName) } : {};
}

/** Returns an opening without its writer and its time. */
export function anonymous(opening: Opening): Opening {
  return { ...opening, writer: undefined, lastManager: undefined, time: undefined };
}

/**
 * Returns the manager of the changed fields, for a comparison of two states. The last writer is of no use there, because it has usually
 * only updated the status.
 */
function ownerOfChange(before: Uint8Array | undefined, after: Uint8Array | undefined): Pick<Opening, 'lastManager'> {
  const [old, current] = [objectIn(before, without.nothing), objectIn(after, without.nothing)];
  return { lastManager: old && current && lastManager(old, current)?.manager.name.slice(0, maxName) };
}

/**
 * Returns the kind of an object.
 * @param stored The kind in the value; undefined if the value is encrypted.
 */
export function kindOf({ resource }: RegistryKey, stored?: string): string {
  return (stored ?? kindOfResource(resource) ?? resource).slice(0, maxName);
}

/** Returns an id from the kind, the namespace and the name, which is all that a reference to an object has. */
export function idOf({ place }: Subject, kind: string, name = place?.name, namespace = place?.namespace): string {
  return `${place?.registry} ${kind} ${namespace ?? ''} ${name}`;
}

/** Remembers the line of a change, for the next change of the same key. */
export function remember(subject: Subject, line: Line): void {
  if (subject.lines?.at(-1) !== line) {
    subject.lines = [...(subject.lines ?? []).slice(-2), line];
  }
}

/** Ends the pending state of an object, and subtracts it from the effects that counted it. */
export function settle(subject: Subject): void {
  for (const tally of subject.pending?.tallies ?? []) {
    tally.count--;
  }
  subject.pending = undefined;
}
