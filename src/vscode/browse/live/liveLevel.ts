/**
 * Keeps the rows of the keys in one level current. Loaded with the first key, because it needs the Kubernetes schema.
 */
import { isDeepStrictEqual } from 'node:util';
import type { AtRestValues, OpenOptions } from '#capabilities/encryption/shared/atRestValues';
import { detailsOfPlainKey, type ObjectDetails, openDetails } from '#capabilities/keys/shared/objectDetails';
import { compareBytes, emptyBytes } from '#core/base/bytes';
import { nextKey } from '#core/base/keyRange';
import type { KeyValue } from '#core/base/keyValue';
import type { Freshness } from '#core/etcd/liveFollower';
import { LiveRows } from '#core/etcd/liveRows';
import type { Watchable } from '#core/etcd/watchKeys';
import { keyText } from '#core/keyspace/keyText';
import { childOfKey, chooseLevel, type LevelChild } from '#core/keyspace/levelChild';
import type { Span } from '#core/keyspace/spans';
import { appearanceOfKey } from '../../shared/targets/keyAppearance';
import type { ConnectionTree } from '../connectionTree';
import { rowsOfChildren, withDeletedRows } from '../levelRows';
import { bytesOfNode, exists, type KeyNode, type LoadedLevel } from '../treeNode';
import { cutAroundDirectories, type LevelPiece } from './levelPieces';

/** The values that one read fetches, in bytes. 500 Pods have about 4 MiB. */
const maxObjectBytes = 8 * 1024 * 1024;
const rowsOfPage = 500;
/**
 * Only the names and the short values of other programs are shown. After so many bytes, only the leases of their keys
 * are read. 500 routes of a gateway have about 300 KiB.
 */
const maxPlainBytes = 1024 * 1024;
/**
 * Maximum number of calls to KMS plugins for a level. A current API server has one seed for all values written since it
 * started.
 */
const maxPluginCalls = 16;
/** More than the largest page. */
const maxKeys = 6000;
/** So many rows can be added to a page before it is listed again, which moves its last rows to the next page. */
const maxAddedRows = 100;
/** Milliseconds for which a listing is so recent that its revision is not history yet. */
const recentListingTime = 2000;

export interface LiveLevelOptions {
  /** Absent for a file and for an earlier revision. */
  readonly store: Watchable | undefined;
  readonly atRest: Pick<AtRestValues, 'open'> | undefined;
  /** Called when {@link LiveLevel.updateRows} may find changes. */
  changed(): void;
}

/** What {@link LiveLevel.updateRows} has changed. */
export interface UpdatedRows {
  readonly rows: readonly KeyNode[];
  /** True if keys were created or deleted. */
  readonly hasOtherKeys: boolean;
}

export class LiveLevel {
  private readonly live: LiveRows<ObjectDetails | undefined>;
  private readonly budget = { pluginCalls: maxPluginCalls };
  /** The spans that are followed, and how; undefined during a pause. */
  private followed: { readonly spans: readonly Span[]; readonly maxWatches: number } | undefined;
  /** The rows that have had their details once, so that different ones are a change. */
  private readonly described = new WeakSet<KeyNode>();
  private hasUnlistedKeys = false;
  /** See `LoadedLevel.refreshes`. */
  readonly refreshes: number;

  constructor(
    private readonly tree: ConnectionTree,
    private readonly level: LoadedLevel,
    private readonly options: LiveLevelOptions,
  ) {
    this.refreshes = level.refreshes;
    this.live = new LiveRows({
      reader: tree.reader,
      store: options.store,
      maxRows: maxKeys,
      summarize: (stored, signal) => readKeyDetails(tree, stored, options.atRest, { signal, budget: this.budget }),
      wantsValue: (key, bytesRead) => {
        const pages = Math.max(1, Math.ceil(level.listedRows / rowsOfPage));
        return bytesRead < pages * (isObjectKey(tree, key) ? maxObjectBytes : maxPlainBytes);
      },
    });
    this.live.onDidChange(() => options.changed());
  }

  get freshness(): Freshness {
    return this.live.freshness;
  }

  /** True if keys have appeared that only a listing can place: a directory, or more than fit into the page. */
  get needsListing(): boolean {
    return this.hasUnlistedKeys;
  }

  /** True if every change of the level arrives here, so that nothing else has to be read for it. */
  get coversLevel(): boolean {
    return (
      !this.canHaveKeysBetweenRows() &&
      !this.hasUnlistedKeys &&
      this.level.rows.every(row => row.kind === 'key' || !exists(row))
    );
  }

  /**
   * Follows the keys that the level now has. Does nothing if it does so already.
   * @returns The number of watches that it takes, which is at most `maxWatches`.
   */
  follow(maxWatches: number): number {
    const pieces = this.findPieces();
    const spans = pieces.map(({ span }) => span);
    const watches = spans.length <= maxWatches ? spans.length : 0;
    const wanted = { spans, maxWatches: watches };
    if (!isDeepStrictEqual(wanted, this.followed)) {
      this.followed = wanted;
      const { revision, readAt = 0 } = this.level;
      const runs = pieces.map(({ rows }) => rows.filter(exists).map(({ key }) => key));
      const isRecent = Date.now() - readAt < recentListingTime && !this.canHaveKeysBetweenRows();
      this.live.follow({ ...wanted, listed: isRecent ? { runs, revision } : undefined });
    }
    return watches;
  }

  /** Reads the keys at once, unless they are watched. */
  pollNow(): void {
    if (this.followed && this.live.freshness.kind === 'polled') {
      this.live.follow(this.followed);
    }
  }

  pause(): void {
    this.followed = undefined;
    this.live.pause();
  }

  dispose(): void {
    this.live.dispose();
  }

  /** Applies what has been read to the rows of the level, which must not be loading. */
  updateRows(): UpdatedRows {
    const { level, live } = this;
    // If the listing is newer than the last event, it knows better which keys exist.
    const knowsKeys = this.options.store !== undefined && live.revision >= level.revision && !live.isPartial;
    const unlisted = new Map(live.rows);
    const changed: KeyNode[] = [];
    let hasOtherKeys = false;
    for (const row of level.rows.filter(each => each.kind === 'key')) {
      const id = keyText(row.key);
      const found = unlisted.get(id);
      unlisted.delete(id);
      if (knowsKeys && exists(row) !== (found !== undefined)) {
        row.deletedAt = found ? undefined : Date.now();
        row.isFolded = false;
        hasOtherKeys = true;
      }
      if (found && this.describe(row, found.cells)) {
        changed.push(row);
      }
    }
    const added = knowsKeys ? this.addRows([...unlisted.values()].map(({ key }) => key)) : [];
    this.hasUnlistedKeys = live.isPartial || (knowsKeys && added.length < unlisted.size);
    for (const row of added) {
      row.details = unlisted.get(keyText(row.key))?.cells;
      this.described.add(row);
      row.mark = { kind: 'new', at: Date.now() };
    }
    // Nothing reports the changes of the next page, which would be listed at the revision of this one.
    level.hasChangedBeyond ||= this.options.store !== undefined && this.coversLevel;
    return { rows: changed, hasOtherKeys: hasOtherKeys || added.length > 0 };
  }

  /** Returns true if the row shows something different. */
  private describe(row: KeyNode, details: ObjectDetails | undefined): boolean {
    const isChanged = !isDeepStrictEqual(row.details, details);
    if (isChanged && this.described.has(row)) {
      row.mark = { kind: 'changed', at: Date.now() };
    }
    this.described.add(row);
    row.details = details;
    return isChanged;
  }

  /** Returns the new rows; none if the level must be listed for these keys. */
  private addRows(keys: readonly Uint8Array[]): readonly KeyNode[] {
    const { level, tree } = this;
    const { parent } = level;
    const place = chooseLevel(parent.kind === 'prefix' ? parent.prefix : emptyBytes, tree.delimiter);
    const children = keys.map((key): LevelChild => childOfKey(place, key, 1));
    const existing = level.rows.filter(exists);
    const hasRoom = existing.length + keys.length <= Math.max(level.listedRows, tree.pageSize) + maxAddedRows;
    if (keys.length === 0 || !hasRoom || children.some(({ isLeaf }) => !isLeaf)) {
      return [];
    }
    const added = tree.adopt(level, rowsOfChildren(parent, children, [], tree.delimiter, level.revision));
    const deleted = level.rows.filter(row => !exists(row));
    level.rows = [...existing, ...added].sort((a, b) => compareBytes(bytesOfNode(a), bytesOfNode(b)));
    level.rows = withDeletedRows(level, deleted);
    return added.filter(row => row.kind === 'key');
  }

  /** A watch has no depth, so only the ranges between directories are followed, and only those with a key. */
  private findPieces(): readonly LevelPiece[] {
    const pieces = cutAroundDirectories(this.level).filter(({ rows }) => rows.length > 0);
    if (this.canHaveKeysBetweenRows()) {
      return pieces.flatMap(({ rows }) =>
        rows.map(row => ({ span: { key: row.key, rangeEnd: nextKey(row.key) }, rows: [row] })),
      );
    }
    return pieces;
  }

  /**
   * Returns true if other keys than those of the rows can be between them: the first level, if it is grouped or
   * limited.
   */
  private canHaveKeysBetweenRows(): boolean {
    const { tree } = this;
    return this.level.parent === tree.root && (tree.isGrouped || tree.isLimited);
  }
}

function isObjectKey({ reader }: ConnectionTree, key: Uint8Array): boolean {
  return appearanceOfKey(key, reader.etcdPrefixes).note !== undefined;
}

/** Returns what the row of a key shows beside its name. @throws EtcdscopeError `cancelled`. */
export async function readKeyDetails(
  tree: ConnectionTree,
  stored: KeyValue,
  atRest: LiveLevelOptions['atRest'],
  options: OpenOptions,
): Promise<ObjectDetails | undefined> {
  const { etcdPrefixes } = tree.reader;
  const { key, value, isValueMissing } = stored;
  if (!isObjectKey(tree, key)) {
    return detailsOfPlainKey(stored, etcdPrefixes);
  }
  const target = { connectionId: tree.root.connectionId, key };
  return isValueMissing ? undefined : openDetails(target, value, atRest, etcdPrefixes, options);
}
