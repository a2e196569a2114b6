/** The lines of What Changed during a pass: the writes and effects of each, and their ranking. */
import type { Write } from '../../keyspace/history/writeHistory';
import type { StoryCause, StoryEffect, StoryLine, StoryWrite } from './changeStory';
import type { RenewalsAround, StoryClock } from './storyClock';

/**
 * The base score of each kind of cause, before its effects are added. Creations score lowest, because they are the normal work of a
 * cluster.
 */
export const weights = {
  containerDeleted: 80,
  nodeFailed: 70,
  deleted: 55,
  overload: 55,
  silent: 55,
  changed: 50,
  /** A new object that restricts others, such as a quota or a webhook. */
  restriction: 50,
  labels: 45,
  failed: 45,
  /** An owned object: its owner may have made the change, or will replace the object. */
  owned: 40,
  takenOver: 35,
  minor: 25,
  periodic: 20,
  created: 5,
  system: 0,
} as const;

/** A change that happens this many times counts as periodic. */
export const periodicTimes = 5;
const maxWrites = 100;
const maxEffects = 40;
/** The maximum length of a listed key, in bytes. A longer key is only counted. */
const maxListedKey = 4096;
/** How long a Pod can take to start or to stop before that counts as harm, in milliseconds. */
const patience = 20_000;

const lasting: ReadonlySet<StoryEffect['action']> = new Set(['notReady', 'terminating', 'emptied']);

export type Tally = { -readonly [Name in keyof StoryEffect]: StoryEffect[Name] };

export class Line {
  times = 1;
  writes = 0;
  isWanted = false;
  isDropped = false;
  lastTime: number | undefined;
  lastRevision: bigint;
  /** The names by which a warning can mention the cause. */
  names: readonly string[] = [];
  private readonly firstWrites: StoryWrite[] = [];
  private readonly effects = new Map<string, Tally>();

  /** @param number The position of the line: later lines have higher numbers. */
  constructor(
    readonly number: number,
    readonly cause: StoryCause,
    private readonly weight: number,
    private start: Pick<StoryLine, 'time' | 'isTimeExact' | 'revision'> & {
      readonly around?: RenewalsAround | undefined;
    },
  ) {
    this.lastTime = start.time;
    this.lastRevision = start.revision;
  }

  get hasEffects(): boolean {
    return this.effects.size > 0;
  }

  add({ key, revision, action }: Write, time: number | undefined): void {
    this.writes++;
    this.lastRevision = revision;
    this.lastTime = time === undefined ? this.lastTime : Math.max(time, this.lastTime ?? time);
    if (!this.isDropped && this.firstWrites.length < maxWrites && key.length <= maxListedKey) {
      this.firstWrites.push({ key: new Uint8Array(key), revision, action });
    }
  }

  /** Marks the line as dropped, and releases its writes and effects. Other state can still refer to the line itself. */
  drop(): void {
    this.isDropped = true;
    this.firstWrites.length = 0;
    this.effects.clear();
  }

  /** Merges earlier lines into this one, unless they have their own effects. */
  absorb(lines: readonly Line[] = []): void {
    for (const line of lines.filter(each => each !== this && !each.hasEffects && !each.isDropped)) {
      this.times += line.times;
      this.writes += line.writes;
      this.firstWrites.push(...line.firstWrites);
      this.start = line.start.revision < this.start.revision ? line.start : this.start;
      line.drop();
    }
    this.firstWrites.sort((a, b) => Number(a.revision - b.revision)).splice(maxWrites);
  }

  /** Counts an effect. Returns its tally, so that the caller can subtract the effect when it ends. */
  count(kind: string, action: StoryEffect['action'], link: StoryEffect['link'] = 'follows', reason?: string): Tally {
    const isFull = this.effects.size >= maxEffects;
    const id = (name: string, why = '') => `${name} ${action} ${link} ${why}`;
    const own = this.effects.get(id(kind, reason)) ?? (isFull ? this.effects.get(id('*')) : undefined);
    const tally = own ?? { kind: isFull ? '*' : kind, action, link, count: 0, ...(reason && !isFull && { reason }) };
    tally.count++;
    this.effects.set(id(tally.kind, tally.reason), tally);
    return tally;
  }

  score(now: number | undefined): number {
    const effects = [...this.effects.values()].filter(({ count }) => count > 0);
    const isRecent = now !== undefined && this.lastTime !== undefined && now - this.lastTime < patience;
    const isHarmed = effects.some(({ action, reason }) => lasting.has(action) && (reason !== undefined || !isRecent));
    const isWarned = effects.some(({ action }) => action === 'warned');
    const size = effects.reduce((sum, { count, action }) => sum + (action === 'warned' ? 0 : count), this.times);
    const isPeriodic = this.cause.action === 'changed' && this.times >= periodicTimes && effects.length === 0;
    const maxForSize = this.weight === weights.system ? 15 : 45;
    return (
      (isPeriodic ? weights.periodic : this.weight) +
      (isHarmed ? 25 : isWarned ? 10 : 0) +
      Math.min(maxForSize, 4 * Math.log2(size))
    );
  }

  finish(clock: StoryClock): StoryLine {
    const { lastTime, cause, times, writes, firstWrites } = this;
    const { around, ...start } = this.start;
    const when = around ? clock.timeOf(start.revision, around, start.time) : start;
    // A duration is given only if the start is estimated from the same renewals as the end.
    const first = when.time === start.time ? start.time : undefined;
    const duration = first === undefined || lastTime === undefined ? undefined : lastTime - first;
    const effects = [...this.effects.values()].filter(({ count }) => count > 0).sort((a, b) => b.count - a.count);
    return { ...start, ...when, duration, cause, times, effects, writes, firstWrites };
  }
}

/**
 * Sorts lines: those that match the filters first, then by score. With equal scores, the later line comes first, because it is more likely
 * what the user is asking about.
 */
export function ranked(lines: readonly Line[], now: number | undefined): Line[] {
  return lines
    .map(line => ({ line, score: line.score(now) }))
    .sort(
      (a, b) => Number(b.line.isWanted) - Number(a.line.isWanted) || b.score - a.score || b.line.number - a.line.number,
    )
    .map(({ line }) => line);
}

/**
 * A map that drops entries that were not used recently. Unlike `RecentMap`, it does not reorder entries on a read, which is too slow for a
 * million writes.
 */
export class AgingMap<Value> {
  private young = new Map<string, Value>();
  private old = new Map<string, Value>();
  private size = 0;

  /** @param maxSize The size of each of the two generations, in bytes. */
  constructor(private readonly maxSize: number) {}

  get(id: string): Value | undefined {
    const young = this.young.get(id);
    const old = young === undefined ? this.old.get(id) : undefined;
    return old === undefined ? young : this.set(id, old);
  }

  set(id: string, value: Value): Value {
    const count = this.young.size;
    this.young.set(id, value);
    // This estimates the size of an entry, including the copies of its key.
    this.size += this.young.size > count ? 300 + 3 * id.length : 0;
    if (this.size > this.maxSize) {
      [this.old, this.young, this.size] = [this.young, new Map(), 0];
    }
    return value;
  }
}
