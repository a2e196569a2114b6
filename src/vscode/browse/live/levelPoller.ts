import { bytesFromText } from '#core/base/bytes';
import { getOrCreate } from '#core/base/collections';
import { hasCode, isOutage } from '#core/base/errors';
import type { EtcdReader } from '#core/etcd/etcdReader';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import type { ConnectionTree } from '../connectionTree';
import type { KeyspaceModel } from '../keyspaceModel';
import type { LoadedLevel, PrefixNode } from '../treeNode';
import { checkLevel } from './checkLevel';

/**
 * Milliseconds between two rounds. A new directory is shown within 10 s, also if listing it takes twenty round trips of
 * 250 ms.
 */
export const pollInterval = 4000;
/** The maximum number of levels of a connection that are read at the same time. */
const maxLevels = 20;
/**
 * A level pauses this many times as long as the server has worked for it, because etcd counts large directories slowly.
 */
const pauseFactor = 50;
/** Milliseconds. The time limit of a cluster that did not answer says nothing about its load. */
const pauseAfterFailure = 30_000;
/** Of this many measurements, the smallest counts. The others include pauses of this machine and of the link. */
const keptMeasurements = 3;

interface Schedule {
  /** Milliseconds since 1970. */
  dueAt: number;
  /** The milliseconds that the server has needed for the last reads. */
  readonly costs: number[];
}

interface LevelPollerOptions {
  readonly model: Pick<KeyspaceModel, 'show' | 'showRows'>;
  readonly tree: ConnectionTree;
  readonly store: Pick<EtcdReader, 'range'>;
  /** See `checkLevel`. */
  isCountedBelow(directory: PrefixNode): boolean;
  logProblem(error: unknown): void;
}

/** Counts the directories of one connection's levels again, each as often as its cost for the server permits. */
export class LevelPoller {
  private readonly schedules = new WeakMap<LoadedLevel, Schedule>();
  private readonly reading = new Set<LoadedLevel>();
  private readonly roundTrips: number[] = [];

  constructor(private readonly options: LevelPollerOptions) {}

  /** Reads those of some levels that are due, all at the same time. Never rejects. */
  async poll(levels: readonly LoadedLevel[]): Promise<void> {
    const due = levels
      .filter(level => !level.isStale && !this.reading.has(level) && this.scheduleOf(level).dueAt <= Date.now())
      .sort((a, b) => (a.readAt ?? 0) - (b.readAt ?? 0))
      .slice(0, maxLevels - this.reading.size);
    if (due.length > 0) {
      const roundTrip = this.measureRoundTrip();
      await Promise.all(due.map(level => this.pollLevel(level, roundTrip)));
    }
  }

  private scheduleOf(level: LoadedLevel): Schedule {
    // A single slow read is no reason to pause.
    return getOrCreate(this.schedules, level, () => ({ dueAt: 0, costs: [0] }));
  }

  /**
   * The health checks measure the link too, but they can be off, and their connections can lead to a different member.
   */
  private async measureRoundTrip(): Promise<number> {
    const { store, tree } = this.options;
    const started = performance.now();
    const request = { key: bytesFromText('health'), countOnly: true };
    // A refusal takes a round trip as well.
    await store.range(request, { signal: tree.signal }).catch(() => undefined);
    return addMeasurement(this.roundTrips, performance.now() - started);
  }

  private async pollLevel(level: LoadedLevel, measuring: Promise<number>): Promise<void> {
    const schedule = this.scheduleOf(level);
    const startedAt = Date.now();
    this.reading.add(level);
    const roundTrip = await measuring;
    let cost = 0;
    const reader = timedReader(this.options.tree.reader, milliseconds => {
      cost += Math.max(0, milliseconds - roundTrip);
    });
    try {
      await this.update(level, reader);
      schedule.dueAt = startedAt + addMeasurement(schedule.costs, cost) * pauseFactor;
    } catch (error) {
      schedule.dueAt = startedAt + (isOutage(error) && !hasCode(error, 'call.timeout') ? 0 : pauseAfterFailure);
      if (!hasCode(error, 'cancelled') && !isOutage(error)) {
        this.options.logProblem(error);
      }
    } finally {
      this.reading.delete(level);
    }
  }

  private async update(level: LoadedLevel, reader: KeyspaceReader): Promise<void> {
    const { model, tree, isCountedBelow } = this.options;
    // The first level of the tree by namespace has no rows for the namespaces that are collapsed.
    const isPartial = level.parent === tree.root && tree.isGrouped;
    if (!isPartial && (await checkLevel(reader, level, isCountedBelow, { signal: tree.signal }))) {
      tree.confirm(level);
      model.showRows(level.rows.filter(({ kind }) => kind === 'prefix'));
      return;
    }
    await tree.reread(level, reader);
    model.show(level.parent);
  }
}

/** Returns the smallest of the last measurements. */
function addMeasurement(measurements: number[], value: number): number {
  measurements.push(value);
  measurements.splice(0, measurements.length - keptMeasurements);
  return Math.min(...measurements);
}

function timedReader(reader: KeyspaceReader, took: (milliseconds: number) => void): KeyspaceReader {
  const timed = <Result>(call: Promise<Result>) => {
    const started = performance.now();
    return call.finally(() => took(performance.now() - started));
  };
  return {
    etcdPrefixes: reader.etcdPrefixes,
    range: (request, options) => timed(reader.range(request, options)),
    ranges: (requests, options) => timed(reader.ranges(requests, options)),
  };
}
