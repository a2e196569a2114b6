/** A change that somebody made, with the writes that followed from it. Each can become a line of What Changed. */

import type { HistoryWrite } from '../../keyspace/writeHistory';
import type { CauseAction, TimelineCause, TimelineEffect, TimelineLine, TimelineWrite } from '../changeTimeline';
import { type Moment, measureDelay } from './moment';
import type { Traits } from './objectTraits';
import type { RenewalsAround, TimelineClock } from './timelineClock';

/**
 * Orders changes by time. Their numbers do not: what only objects or an audit log record is added last, but is older.
 */
export function inOrder(a: Change, b: Change): number {
  const isA = a.cause.isRecorded === true;
  const isB = b.cause.isRecorded === true;
  return Number(isB) - Number(isA) || (isA && measureDelay(b.moment, a.moment)) || a.number - b.number;
}

/** A change that happens this many times counts as periodic. */
export const periodicTimes = 5;
/** How soon an object must be deleted again to count as temporary, in milliseconds. */
export const maxTemporary = 60_000;
const maxWrites = 100;
const maxEffects = 40;
const maxNames = 3;
/** The maximum length of a listed key, in bytes. A longer key is only counted. */
const maxListedKey = 4096;

export class Change {
  times = 1;
  writes = 0;
  /** True if one of its writes matches the filters. */
  isWanted = false;
  isDropped = false;
  /** True if the object was deleted again soon after this creation, and for that deletion. */
  isUndone = false;
  /** True if its object is one that others refer to, and none in its namespace does. */
  isUnused = false;
  /** Changes of one group that follow each other closely share a line, unless they differ in their roles. */
  group = '';
  /** The id of its object: see `idOf`. */
  id = '';
  /** The id of the workload to which its object belongs, or its own. */
  root = '';
  traits: Traits = {};
  /** Set for the write of a controller, which has no line: the change that it has carried out. */
  origin: Change | undefined;
  last: Moment;
  private readonly firstWrites: TimelineWrite[] = [];
  private readonly effects = new Map<string, TimelineEffect>();

  /** @param number The position of the change: later ones have higher numbers. */
  constructor(
    readonly number: number,
    public cause: TimelineCause,
    private start: Pick<TimelineLine, 'time' | 'isTimeExact' | 'revision'> & {
      readonly around?: RenewalsAround | undefined;
    },
    private readonly isOrdered: boolean,
  ) {
    this.last = this.moment;
  }

  get moment(): Moment {
    return { time: this.start.time, revision: this.isOrdered ? this.start.revision : undefined };
  }

  /** The number of other objects and keys that it has affected. */
  get size(): number {
    return [...this.effects.values()].reduce((sum, { count }) => sum + count, 0);
  }

  add({ key, revision, action }: HistoryWrite, time: number | undefined): void {
    this.writes++;
    this.last = { revision, time: time === undefined ? this.last.time : Math.max(time, this.last.time ?? time) };
    if (!this.isDropped && this.firstWrites.length < maxWrites && key.length <= maxListedKey) {
      this.firstWrites.push({ key: new Uint8Array(key), revision, action });
    }
  }

  /** Takes the time that an Event or an audit log has for it, if no Lease before it gives one. */
  date(time: number | undefined): void {
    this.start = this.start.time === undefined ? { ...this.start, time, around: undefined } : this.start;
  }

  /** Releases its writes and effects. Other state can still refer to the change itself. */
  drop(): void {
    this.isDropped = true;
    this.firstWrites.length = 0;
    this.effects.clear();
  }

  /** Merges earlier changes of the same key into this one, unless they have their own effects. */
  absorb(changes: readonly Change[] = []): void {
    for (const change of changes.filter(each => each !== this && each.size === 0 && !each.isDropped)) {
      this.times += change.times;
      if (change.start.revision < this.start.revision) {
        this.start = change.start;
        this.cause = { ...this.cause, fields: spanning(change.cause, this.cause) };
      }
      this.takeWrites(change);
    }
  }

  /** Merges a change of the same group into this one. */
  join(change: Change): void {
    const { action, object } = change.cause;
    this.count(
      object?.kind ?? '',
      toEffectAction(action),
      'alongside',
      1,
      object && [[object.namespace, object.name].filter(Boolean).join('/')],
    );
    for (const effect of change.effects.values()) {
      this.count(effect.kind, effect.action, effect.link, effect.count, effect.names);
    }
    this.last = change.last;
    this.takeWrites(change);
  }

  count(
    kind: string,
    action: TimelineEffect['action'],
    link: TimelineEffect['link'] = 'follows',
    count = 1,
    added: readonly string[] = [],
  ): void {
    const id = `${kind} ${action} ${link}`;
    const earlier = this.effects.get(id);
    if (!earlier && this.effects.size >= maxEffects && kind !== '*') {
      this.count('*', action, link, count, added);
      return;
    }
    const effect = { kind, action, link, count: count + (earlier?.count ?? 0) };
    const names = earlier?.names?.concat(added) ?? added;
    this.effects.set(id, names.length === effect.count && effect.count <= maxNames ? { ...effect, names } : effect);
  }

  finish(clock: TimelineClock): Omit<TimelineLine, 'problems'> {
    const { last, cause, times, writes, firstWrites } = this;
    const { around, ...start } = this.start;
    const when = around ? clock.timeOf(start.revision, around, start.time) : start;
    // A duration is given only if the start is estimated from the same renewals as the end.
    const first = when.time === start.time ? start.time : undefined;
    const duration = first === undefined || last.time === undefined ? undefined : last.time - first;
    const effects = [...this.effects.values()].sort((a, b) => b.count - a.count);
    return { ...start, ...when, duration, cause, times, effects, writes, firstWrites };
  }

  private takeWrites(change: Change): void {
    this.writes += change.writes;
    this.firstWrites.push(...change.firstWrites);
    this.firstWrites.sort((a, b) => Number(a.revision - b.revision)).splice(maxWrites);
    change.drop();
  }
}

function toEffectAction(action: CauseAction): TimelineEffect['action'] {
  if (action === 'created') {
    return action;
  }
  return action === 'deleted' || action === 'leaseEnded' || action === 'deletedOrLeaseEnded' ? 'deleted' : 'changed';
}

/** Returns the fields of a later change, each with the value that it had before an earlier one. */
export function spanning(
  first: Pick<TimelineCause, 'fields'>,
  last: Pick<TimelineCause, 'fields'>,
): TimelineCause['fields'] {
  return last.fields.map(({ before: _, ...field }) => {
    const { before } = first.fields.find(({ path, line }) => path === field.path && line === field.line) ?? {};
    return { ...field, ...(before !== undefined && { before }) };
  });
}

/**
 * Returns true if a later change of the same object has set the same fields again, or has reversed its creation or
 * deletion.
 */
export function undoes({ cause: later }: Change, { cause: earlier }: Change): boolean {
  if (earlier.action !== 'changed') {
    return later.action === (earlier.action === 'created' ? 'deleted' : 'created');
  }
  const paths = later.fields.map(({ path }) => path);
  const isCovered = (path: string) => paths.some(each => each.startsWith(path) || path.startsWith(each));
  return (
    later.action === 'deleted' ||
    (!later.isVague && earlier.fields.length > 0 && earlier.fields.every(({ path }) => isCovered(path)))
  );
}
