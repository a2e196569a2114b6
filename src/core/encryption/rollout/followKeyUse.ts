/**
 * Follows a rollout of an EncryptionConfiguration: counts all objects by the key with which they are stored, and keeps
 * the counts current through a watch, which takes the previous value of each write into account. Memory does not depend
 * on the number of objects.
 */
import { EtcdscopeError, hasCode, throwUnless } from '../../base/errors';
import { prefixRange } from '../../base/keyValue';
import { pause } from '../../etcd/abort';
import type { WatchEvent, WatchOptions, WatchUpdate } from '../../etcd/watch/watchUpdate';
import type { KeyspaceReader } from '../../keyspace/keyspaceReader';
import { walkValues } from '../../keyspace/walkValues';
import { type EarlierWrite, type KeyUse, KeyUseTally, type ServerCheck, type TallyOptions } from './keyUseTally';

export interface KeyUseReport {
  /**
   * `counting`: only some objects were counted. `interrupted`: a watch is reconnecting, and the counts are those of the
   * revision.
   */
  readonly state: 'counting' | 'live' | 'interrupted';
  /** The revision of the last change that is included. */
  readonly revision: bigint;
  /** How many objects were read, and how many there are. */
  readonly progress: { readonly done: number; readonly total: number };
  readonly uses: readonly KeyUse[];
  /** The first objects that are not stored with the new key. */
  readonly left: readonly Uint8Array[];
  /**
   * The revision since which no object needs an earlier key, or plaintext. A compaction at this revision removes all
   * values that do. Absent while there are such objects.
   */
  readonly cleanSince?: bigint;
  /** The last write since the beginning that did not use the new key. */
  readonly earlierWrite?: EarlierWrite;
  readonly servers: readonly ServerCheck[];
}

export interface FollowOptions extends TallyOptions {
  readonly prefixes: readonly Uint8Array[];
  /** See {@link KeyUseReport.cleanSince}, from a run that has just ended. */
  readonly cleanSince?: bigint | undefined;
  readonly signal: AbortSignal;
  /** Called after each page, and after each group of writes. */
  readonly onChange: (report: () => KeyUseReport) => void;
}

export interface KeyUseSource extends KeyspaceReader {
  watch(options: WatchOptions): AsyncIterable<readonly WatchUpdate[]>;
}

const maxExamples = 20;
/** In milliseconds, for a server that keeps omitting the previous values. */
const timeBetweenCounts = 2000;
/** How often to begin again because the revision was compacted while the objects were read. */
const maxCounts = 5;

/**
 * Resolves when the signal fires.
 * @throws EtcdscopeError whatever reading or watching throws; `revision.compacted` if the objects cannot be read as
 * quickly as the cluster is compacted.
 */
export async function followKeyUse(source: KeyUseSource, options: FollowOptions): Promise<void> {
  for (let isFirst = true; !options.signal.aborted; isFirst = false) {
    const following = await countedFrom(source, isFirst ? options : { ...options, cleanSince: undefined });
    await following?.follow(source);
    await pause(timeBetweenCounts, options.signal);
  }
}

/**
 * Counts the objects that a configuration covers once, by the key with which they are stored.
 * @throws EtcdscopeError any error of the reader; `cancelled`.
 */
export async function countKeyUse(
  reader: KeyspaceReader,
  options: TallyOptions & Pick<FollowOptions, 'prefixes' | 'signal'>,
): Promise<readonly KeyUse[]> {
  const tally = new KeyUseTally(options);
  for await (const { keyValues } of walkValues(reader, options.prefixes, {
    signal: options.signal,
    sharesMemory: true,
  })) {
    for (const keyValue of keyValues) {
      tally.add(keyValue);
    }
  }
  return tally.report();
}

/** Returns how the object is stored that was written last: this is how API servers write now. */
export function newestUse(uses: readonly KeyUse[]): KeyUse | undefined {
  return uses.toSorted((a, b) => (a.newestRevision < b.newestRevision ? 1 : -1))[0];
}

async function countedFrom(source: KeyUseSource, options: FollowOptions): Promise<Following | undefined> {
  for (let attempt = 1; !options.signal.aborted; attempt++) {
    const following = new Following(options);
    try {
      if (await following.count(source)) {
        return following;
      }
    } catch (error) {
      throwUnless(error, 'cancelled');
      return undefined;
    }
    if (attempt === maxCounts) {
      throw new EtcdscopeError('revision.compacted');
    }
  }
  return undefined;
}

class Following {
  private readonly tally: KeyUseTally;
  private readonly interrupted = new Set<number>();
  private revision = 0n;
  private countedAt = 0n;
  private progress = { done: 0, total: 0 };
  private isCounted = false;

  constructor(private readonly options: FollowOptions) {
    this.tally = new KeyUseTally(options);
  }

  /** Counts the objects at one revision. Returns false if it was compacted before all were read. */
  async count(source: KeyspaceReader): Promise<boolean> {
    const { prefixes, signal } = this.options;
    for await (const page of walkValues(source, prefixes, { signal, sharesMemory: true })) {
      if (page.moves > 0) {
        return false;
      }
      for (const keyValue of page.keyValues) {
        this.tally.add(keyValue);
      }
      this.revision = page.revision;
      this.progress = { done: page.walked, total: page.total };
      this.changed();
    }
    this.isCounted = true;
    const isClean = this.tally.report().every(({ isNew, isRotated }) => isNew || !isRotated);
    this.countedAt = isClean ? (this.options.cleanSince ?? this.revision) : this.revision;
    this.changed();
    return true;
  }

  /** Follows all writes. Resolves when the signal fires, or if the objects have to be counted again. */
  async follow(source: KeyUseSource): Promise<void> {
    const end = new AbortController();
    const signal = AbortSignal.any([this.options.signal, end.signal]);
    const startRevision = this.revision + 1n;
    const watches = this.options.prefixes.map(async (prefix, index) => {
      try {
        for await (const updates of source.watch({ ...prefixRange(prefix), startRevision, previous: true, signal })) {
          if (!this.apply(updates, index)) {
            return;
          }
          this.changed();
        }
      } catch (error) {
        if (!signal.aborted && !hasCode(error, 'revision.compacted')) {
          throw error;
        }
      } finally {
        end.abort();
      }
    });
    await Promise.all(watches);
  }

  /** Returns false if etcd no longer has the previous value of a write: then the counts are unknown. */
  private apply(updates: readonly WatchUpdate[], index: number): boolean {
    for (const update of updates) {
      switch (update.type) {
        case 'live':
        case 'progress':
          this.interrupted.delete(index);
          break;
        case 'reconnecting':
          this.interrupted.add(index);
          break;
        default:
          if (!update.previous && !isFirstWrite(update)) {
            return false;
          }
          this.interrupted.delete(index);
          this.tally.write(update);
          this.revision = update.modRevision > this.revision ? update.modRevision : this.revision;
      }
    }
    return true;
  }

  private changed(): void {
    this.options.onChange(() => this.report());
  }

  private get state(): KeyUseReport['state'] {
    if (!this.isCounted) {
      return 'counting';
    }
    return this.interrupted.size > 0 ? 'interrupted' : 'live';
  }

  private report(): KeyUseReport {
    const { tally, revision, progress, isCounted } = this;
    const uses = tally.report();
    const isClean = isCounted && uses.every(({ isNew, isRotated }) => isNew || !isRotated);
    const { replacedAt, earlierWrite } = tally;
    return {
      state: this.state,
      revision,
      progress,
      uses,
      left: tally.leftKeys(maxExamples),
      // Which revisions had earlier keys before the objects were counted is unknown.
      ...(isClean && { cleanSince: replacedAt > this.countedAt ? replacedAt : this.countedAt }),
      ...(earlierWrite && { earlierWrite }),
      servers: tally.serverChecks(),
    };
  }
}

function isFirstWrite({ type, version }: WatchEvent): boolean {
  return type === 'put' && version === 1n;
}
