/** Follows a connected cluster: collects the events of its watch, and applies them to the tree a few times per second. */
import { setTimeout as sleep } from 'node:timers/promises';
import { hexFromBytes } from '../../../core/base/bytes';
import type { Disposable } from '../../../core/base/disposable';
import { hasCode, isEtcdscopeError } from '../../../core/base/errors';
import { prefixRange } from '../../../core/base/keyValue';
import type { WatchOptions, WatchUpdate } from '../../../core/etcd';
import type { Span } from '../../../core/keyspace/partition';
import type { ConnectionTree } from '../connectionTree';
import type { KeyNode, LevelNode, ParentNode, RowMark } from '../treeNode';
import { type TreeChange, takeChanges } from './takeChanges';

/** The tree to update. */
export interface FollowedTree {
  /** Returns the loaded tree; undefined if nothing is loaded, or if an earlier revision is shown. */
  loaded(): ConnectionTree | undefined;
  isCollapsed(node: ParentNode): boolean;
  show(node: ParentNode): void;
  showRows(rows: readonly LevelNode[]): void;
  readAgain(tree: ConnectionTree, parent: ParentNode, rows: readonly KeyNode[]): void;
  /** Returns the parts of the keyspace that the user can read; undefined for the whole keyspace. */
  readableParts(): Promise<readonly Span[] | undefined>;
  logProblem(error: unknown): void;
}

export interface Watchable {
  watch(options: WatchOptions): AsyncIterable<readonly WatchUpdate[]>;
}

/** Milliseconds for which changes are collected before they are applied. */
const gatheringTime = 500;
/** Milliseconds before a watch that ended is retried. It doubles up to `maxRetryTime`, because a server can refuse every attempt. */
const minRetryTime = 1000;
const maxRetryTime = 60_000;
const markTime = 4000;

/** Milliseconds between two listings of a level, for each of its rows: a long level is listed less often. */
const listingTimePerRow = 2;
const maxListingTime = 10_000;

/** Maximum number of changes that are collected individually. Beyond it, everything visible is listed again, after a longer time. */
const maxGathered = 5000;
const floodTime = 5000;

const everyKey: Span = prefixRange(new Uint8Array(0));

/** Maximum number of watches per cluster. Other parts that the user can read are only updated by a manual refresh. */
const maxWatches = 32;

/** Maximum number of rows that are marked or read again at once. */
const maxRowsAtOnce = 200;

export class TreeFollower implements Disposable {
  private readonly controller = new AbortController();
  private gathered: TreeChange[] = [];
  private isFlooded = false;
  /** Levels to list again, with their new keys. */
  private readonly outdated = new Map<ParentNode, Set<string>>();
  private readonly listedAt = new WeakMap<ParentNode, number>();
  private readonly marks = new Map<LevelNode, NodeJS.Timeout>();
  private timer: NodeJS.Timeout | undefined;

  constructor(
    private readonly store: Watchable,
    private readonly tree: FollowedTree,
  ) {
    // Watch all keys, because the rows of the first level count all of them.
    void this.follow(everyKey);
  }

  dispose(): void {
    this.controller.abort();
    clearTimeout(this.timer);
    for (const [row, timer] of this.marks) {
      clearTimeout(timer);
      row.mark = undefined;
    }
    this.tree.showRows([...this.marks.keys()]);
    this.marks.clear();
  }

  /** Watches a range until the tree is no longer followed. No error is final: permissions, roles and proxies change. */
  private async follow(range: Span): Promise<void> {
    const { signal } = this.controller;
    let retryTime = minRetryTime;
    let lastProblem: unknown;
    while (!signal.aborted) {
      try {
        for await (const updates of this.store.watch({ ...range, signal })) {
          for (const update of updates) {
            this.take(update);
          }
          if (updates.some(({ type }) => type === 'put' || type === 'delete')) {
            retryTime = minRetryTime;
            lastProblem = undefined;
          }
        }
      } catch (error) {
        // The connection gets a new store, and that a new follower.
        if (signal.aborted || hasCode(error, 'cluster.replaced', 'connection.closed')) {
          return;
        }
        if (range === everyKey && hasCode(error, 'auth.permissionDenied') && (await this.followParts())) {
          return;
        }
        const problem = isEtcdscopeError(error) ? error.code : error;
        // After a compaction, the next watch starts at the current revision, and older levels are listed again.
        if (problem !== lastProblem && problem !== 'revision.compacted') {
          this.tree.logProblem(error);
        }
        lastProblem = problem;
      }
      await sleep(retryTime, undefined, { signal }).catch(() => undefined);
      retryTime = Math.min(retryTime * 2, maxRetryTime);
    }
  }

  /** Watches the readable parts for a user who cannot read the whole keyspace. Returns false if there are none. */
  private async followParts(): Promise<boolean> {
    const parts = await this.tree.readableParts().catch(() => undefined);
    for (const part of parts?.slice(0, maxWatches) ?? []) {
      void this.follow(part);
    }
    return parts !== undefined && parts.length > 0;
  }

  private take(update: WatchUpdate): void {
    if (update.type === 'put' || update.type === 'delete') {
      const { key, modRevision: revision, version } = update;
      this.gathered.push({ key, revision, isDelete: update.type === 'delete', isNew: version === 1n });
      if (this.gathered.length > maxGathered) {
        this.gathered = [];
        this.isFlooded = true;
      }
      this.work(this.isFlooded ? floodTime : gatheringTime);
    } else if (update.type === 'live') {
      const tree = this.tree.loaded();
      if (tree?.invalidateOlder(update.revision)) {
        this.tree.show(tree.root);
      }
    }
  }

  /** Schedules the next update of the tree, unless one is already scheduled. */
  private work(milliseconds: number): void {
    this.timer ??= setTimeout(() => {
      this.timer = undefined;
      this.takeOver().catch(error => this.tree.logProblem(error));
    }, milliseconds);
  }

  private async takeOver(): Promise<void> {
    const tree = this.tree.loaded();
    const changes = this.gathered;
    this.gathered = [];
    if (!tree) {
      this.outdated.clear();
      return;
    }
    if (this.isFlooded) {
      this.isFlooded = false;
      tree.invalidate(tree.root);
      this.tree.show(tree.root);
      return;
    }
    const { counted, written, outdated } = takeChanges(tree, changes);
    this.mark([...counted], 'changed');
    for (const [parent, rows] of written) {
      const some = [...rows].slice(0, maxRowsAtOnce);
      this.mark(some, 'changed');
      this.tree.readAgain(tree, parent, some);
    }
    for (const [parent, fresh] of outdated) {
      tree.invalidateLevel(parent);
      this.outdated.set(parent, new Set([...(this.outdated.get(parent) ?? []), ...fresh]));
    }
    await this.listOutdated(tree);
    if (this.outdated.size > 0) {
      this.work(gatheringTime);
    }
  }

  /** Lists the outdated levels that are due. Collapsed levels remain outdated until they are expanded. */
  private async listOutdated(tree: ConnectionTree): Promise<void> {
    for (const [parent, fresh] of this.outdated) {
      const rows = tree.loadedLevel(parent)?.rows.length ?? 0;
      const due = (this.listedAt.get(parent) ?? 0) + Math.min(rows * listingTimePerRow, maxListingTime);
      if (performance.now() < due) {
        continue;
      }
      this.outdated.delete(parent);
      this.listedAt.set(parent, performance.now());
      if (tree.loadedLevel(parent) && ![tree.root, ...tree.pathTo(parent)].some(node => this.tree.isCollapsed(node))) {
        await this.list(tree, parent, fresh);
      }
      if (!this.controller.signal.aborted) {
        this.tree.show(parent);
      }
    }
  }

  private async list(tree: ConnectionTree, parent: ParentNode, fresh: ReadonlySet<string>): Promise<void> {
    try {
      const { rows } = await tree.level(parent);
      this.mark(
        rows.filter(row => row.kind === 'key' && fresh.has(hexFromBytes(row.key))),
        'new',
      );
    } catch (error) {
      // The level is shown anyway, with a row that explains why it cannot be listed.
      if (!hasCode(error, 'cancelled')) {
        this.tree.logProblem(error);
      }
    }
  }

  private mark(rows: readonly LevelNode[], mark: RowMark): void {
    const marked = rows.slice(0, maxRowsAtOnce);
    if (this.controller.signal.aborted || marked.length === 0) {
      return;
    }
    for (const row of marked) {
      clearTimeout(this.marks.get(row));
      row.mark = mark;
      this.marks.set(
        row,
        setTimeout(() => {
          this.marks.delete(row);
          row.mark = undefined;
          this.tree.showRows([row]);
        }, markTime),
      );
    }
    this.tree.showRows(rows);
  }
}
