/**
 * Keeps the visible rows of one connection current. Keys are watched (`LiveLevel`). A watch has no depth, and would
 * receive every value below a directory, so directories are counted instead (`LevelPoller`). Nothing is read for a
 * level that nobody can see.
 */

import type { AtRestValues } from '#capabilities/encryption/shared/atRestValues';
import type { SecretsReading } from '#capabilities/encryption/shared/secretsReading';
import type { Disposable } from '#core/base/disposable';
import { isEtcdscopeError, isOutage } from '#core/base/errors';
import type { EtcdReader } from '#core/etcd/etcdReader';
import type { Freshness } from '#core/etcd/liveFollower';
import { hasPage } from '../adjacentPages';
import type { ConnectionTree } from '../connectionTree';
import { updateFavoriteRows } from '../favorites/favoriteRows';
import type { Favorites } from '../favorites/favorites';
import type { LiveFavorites } from '../favorites/liveFavorites';
import type { KeyspaceModel } from '../keyspaceModel';
import type { LevelNode } from '../treeNode';
import { exists, type KeyNode, type LoadedLevel, type ParentNode, type PrefixNode, type TreeNode } from '../treeNode';
import { ageRows, tidyDeletedRows } from './ageRows';
import { countProblems } from './countProblems';
import { LevelPoller } from './levelPoller';
import type { LiveLevel } from './liveLevel';

export interface LiveTreeOptions {
  /** Absent for a file and for an earlier revision. */
  readonly store: EtcdReader | undefined;
  readonly atRest?: Pick<AtRestValues, 'open'> | undefined;
  readonly favorites?: Favorites | undefined;
  /** Returns true if the view is visible, and neither the row nor one above it is collapsed. */
  showsChildren(row: TreeNode): boolean;
  /** Returns false if no value may be read. Keys are then polled together with the directories. */
  showsRowDetails(): boolean;
  /** Returns true while the cluster is known not to answer. */
  isCutOff(): boolean;
  /** See `ReadableKeyspace.checkGrants`. */
  checkGrants(): void;
  /** Returns what is known about all Secrets. */
  readSecrets(): SecretsReading | undefined;
  logProblem(error: unknown): void;
}

/** Each watch is a stream, and proxies permit as few as 100 for a connection. */
const maxWatchesOfTree = 32;
const maxWatchesOfLevel = 8;
/** Milliseconds between two updates of a level. */
const minDrawingPause = 200;

/**
 * Returns the milliseconds to wait after all rows of a level were drawn, which VS Code needs to add a single one. Up to
 * 500 rows, a change still shows within two seconds.
 */
function pauseAfterDrawing(rows: number): number {
  return Math.min(4000, Math.max(minDrawingPause, Math.min(rows * 8, 1100), rows * 2));
}

/**
 * Milliseconds, for each row of a level, for which deleted rows wait for a different reason to draw it. Folding and
 * removing them would otherwise draw all rows twice more for each deleted key.
 */
const tidyingDelayPerRow = 200;

/** Milliseconds after which a directory shows that its keys, or its counts, are old. */
const maxKeyAge = 10_000;
const maxCountAge = 30_000;

export class LiveTree implements Disposable {
  private readonly liveLevels = new WeakMap<LoadedLevel, LiveLevel>();
  /** The levels that can be seen, each after the one above it. */
  private shown: readonly LoadedLevel[] = [];
  private readonly timers = new Map<LoadedLevel, NodeJS.Timeout>();
  /** When each level may be updated again, and when all its rows were last drawn, as `performance.now` counts. */
  private readonly dueAt = new WeakMap<LoadedLevel, number>();
  private readonly drawnAt = new WeakMap<LoadedLevel, number>();
  private readonly loggedProblems = new Set<unknown>();
  private readonly poller: LevelPoller | undefined;
  private LiveLevel: typeof LiveLevel | undefined;
  private loading: Promise<void> | undefined;
  private liveFavorites: Promise<LiveFavorites> | undefined;

  constructor(
    private readonly model: Pick<KeyspaceModel, 'show' | 'showRows'>,
    private readonly tree: ConnectionTree,
    private readonly options: LiveTreeOptions,
  ) {
    const { store, logProblem } = options;
    const isCountedBelow = (directory: PrefixNode) => this.isCountedBelow(directory);
    this.poller = store && new LevelPoller({ model, tree, store, isCountedBelow, logProblem });
    tree.signal.addEventListener('abort', () => this.dispose(), { once: true });
  }

  dispose(): void {
    this.show([]);
    this.followFavorites();
  }

  /**
   * Follows the levels that can be seen now, and pauses the others. Call it after a listing, and when a row was
   * expanded or collapsed.
   */
  update(): void {
    this.show(this.tree.signal.aborted ? [] : this.findShownLevels(this.tree.root));
    this.followFavorites();
    let watchesLeft = maxWatchesOfTree;
    for (const level of this.shown) {
      const live = this.prepare(level);
      if (live && !level.isStale) {
        watchesLeft -= live.follow(Math.min(watchesLeft, maxWatchesOfLevel));
        this.schedule(level);
      }
    }
    this.summarize();
  }

  /**
   * Counts the directories that are due, and updates what changes with time alone. Never rejects.
   * @param minAge Levels that were read less than so many milliseconds ago are skipped.
   */
  async poll(minAge = 0): Promise<void> {
    this.update();
    if (!this.options.isCutOff() && this.shown.length > 0) {
      // A user who can read nothing has no level that is polled.
      this.options.checkGrants();
      const counted = this.shown.filter(level => !this.liveLevels.get(level)?.coversLevel);
      await this.poller?.poll(counted.filter(({ readAt = 0 }) => Date.now() - readAt >= minAge));
    }
    // Rows that leave and rows that arrive are then drawn together.
    for (const level of this.shown) {
      const sinceDrawn = performance.now() - (this.drawnAt.get(level) ?? Number.NEGATIVE_INFINITY);
      if (sinceDrawn >= level.rows.length * tidyingDelayPerRow && tidyDeletedRows(level)) {
        this.drawnAt.set(level, performance.now());
        this.model.show(level.parent);
      }
      ageRows(this.model, level);
    }
    ageRows(this.model, { rows: this.tree.favorites });
    this.summarize();
  }

  /** Reads the keys that are not watched at once, after a write of this window. */
  pollKeys(): void {
    for (const level of this.shown) {
      this.liveLevels.get(level)?.pollNow();
    }
  }

  private show(levels: readonly LoadedLevel[]): void {
    const stillShown = new Set(levels);
    for (const level of this.shown.filter(each => !stillShown.has(each))) {
      level.seenAt = this.findAge(level).readAt;
      if (level.parent.kind === 'prefix') {
        // From now on, the row shows only its count, which belongs to the level above.
        level.parent.outdatedSince = undefined;
      }
      this.liveLevels.get(level)?.pause();
      clearTimeout(this.timers.get(level));
      this.timers.delete(level);
    }
    for (const level of levels) {
      level.seenAt = undefined;
    }
    this.shown = levels;
  }

  /** Follows the favorites while they can be seen. Other windows can add and remove them too. */
  private followFavorites(): void {
    const { model, tree, options } = this;
    const { store, favorites } = options;
    if (!store || !favorites) {
      return;
    }
    const isShown = !tree.signal.aborted && options.showsChildren(tree.root);
    const before = tree.favorites;
    const rows = isShown ? updateFavoriteRows(tree, favorites) : [];
    if (isShown && (rows.length !== before.length || rows.some((row, index) => row !== before[index]))) {
      model.show(tree.root);
    }
    if (rows.length > 0) {
      const changed = (row: LevelNode) => model.showRows([row]);
      this.liveFavorites ??= import('../favorites/liveFavorites').then(
        ({ LiveFavorites }) => new LiveFavorites(tree, { ...options, store, favorites, changed }),
      );
    }
    this.liveFavorites?.then(live => live.follow(rows)).catch(options.logProblem);
  }

  private findShownLevels(parent: ParentNode): readonly LoadedLevel[] {
    const level = this.tree.loadedLevel(parent);
    if (level?.readAt === undefined || !this.options.showsChildren(parent)) {
      return [];
    }
    const rows = parent.kind === 'connection' ? [...this.tree.favorites, ...level.rows] : level.rows;
    return [level, ...rows.flatMap(row => (row.kind === 'prefix' ? this.findShownLevels(row) : []))];
  }

  /** Returns what follows the keys of a level; undefined if it has none, or while the code for that is loading. */
  private prepare(level: LoadedLevel): LiveLevel | undefined {
    const { store, atRest, showsRowDetails } = this.options;
    const keyRows = level.rows.filter(row => row.kind === 'key');
    const isWanted = showsRowDetails() && keyRows.length > 0;
    const known = this.liveLevels.get(level);
    if (isWanted && known?.refreshes === level.refreshes) {
      return known;
    }
    known?.dispose();
    this.liveLevels.delete(level);
    if (!isWanted) {
      this.removeDetails(keyRows);
      return undefined;
    }
    if (!this.LiveLevel) {
      this.loading ??= this.load().catch(error => this.options.logProblem(error));
      return undefined;
    }
    const live = new this.LiveLevel(this.tree, level, { store, atRest, changed: () => this.schedule(level) });
    this.liveLevels.set(level, live);
    return live;
  }

  private async load(): Promise<void> {
    this.LiveLevel = (await import('./liveLevel')).LiveLevel;
    this.update();
  }

  private removeDetails(rows: readonly KeyNode[]): void {
    const described = rows.filter(({ details }) => details !== undefined);
    for (const row of described) {
      row.details = undefined;
    }
    this.model.showRows(described);
  }

  private schedule(level: LoadedLevel): void {
    if (this.timers.has(level) || !this.shown.includes(level)) {
      return;
    }
    const delay = (this.dueAt.get(level) ?? 0) - performance.now();
    this.timers.set(
      level,
      setTimeout(() => this.draw(level), Math.max(0, delay)),
    );
  }

  private draw(level: LoadedLevel): void {
    this.timers.delete(level);
    const live = this.liveLevels.get(level);
    if (!live || level.isStale) {
      return;
    }
    if (level.loading !== undefined) {
      // The listing would replace what is changed here.
      const again = () => this.schedule(level);
      level.loading.then(again, again);
      return;
    }
    const before = level.rows;
    const { rows, hasOtherKeys } = live.updateRows();
    // A deleted key keeps its row, so only a new one changes the list.
    if (level.rows !== before) {
      tidyDeletedRows(level);
      this.drawnAt.set(level, performance.now());
      this.dueAt.set(level, performance.now() + pauseAfterDrawing(level.rows.length));
    } else if (rows.length > 0 || hasOtherKeys) {
      this.dueAt.set(level, performance.now() + minDrawingPause);
    }
    this.summarize();
    if (hasOtherKeys) {
      this.model.show(level.parent);
    } else {
      this.model.showRows(rows);
    }
    if (live.needsListing) {
      void this.poller?.poll([level]);
    }
    this.logProblemOnce(live.freshness);
  }

  private logProblemOnce(freshness: Freshness): void {
    if (freshness.kind !== 'stale' || freshness.error === undefined || isOutage(freshness.error)) {
      return;
    }
    const code = isEtcdscopeError(freshness.error) ? freshness.error.code : 'unexpected';
    if (!this.loggedProblems.has(code)) {
      this.loggedProblems.add(code);
      this.options.logProblem(freshness.error);
    }
  }

  /** Updates what directories say about the rows below them: their number, their age and their problems. */
  summarize(): void {
    const directories: PrefixNode[] = [];
    for (const level of this.shown.toReversed()) {
      const { parent, rows } = level;
      if (parent.kind === 'prefix') {
        const { readAt, isOld } = this.findAge(level);
        parent.outdatedSince = isOld ? readAt : undefined;
        if (this.isCountedBelow(parent)) {
          parent.count = rows.filter(exists).reduce((sum, row) => sum + (row.kind === 'prefix' ? row.count : 1), 0);
        }
        directories.push(parent);
      }
    }
    const changed = countProblems(this.tree, this.options.readSecrets());
    this.model.showRows([...new Set([...directories, ...changed])]);
  }

  private isCountedBelow(directory: PrefixNode): boolean {
    const level = this.tree.loadedLevel(directory);
    if (!level || !this.shown.includes(level) || level.isStale || level.loading !== undefined) {
      return false;
    }
    const isComplete = !hasPage(level, 'previous') && !hasPage(level, 'next');
    return isComplete && !this.findAge(level).isOld && !this.liveLevels.get(level)?.needsListing;
  }

  /** Returns when the oldest part of a level was last known to be current, and whether that is too long ago. */
  private findAge(level: LoadedLevel): { readonly readAt: number; readonly isOld: boolean } {
    const now = Date.now();
    if (!this.options.store) {
      return { readAt: now, isOld: false };
    }
    const live = this.liveLevels.get(level);
    const listedAt = level.readAt ?? 0;
    const countedAt = live?.coversLevel ? now : listedAt;
    const freshness = live?.freshness ?? { kind: 'live' };
    let keysReadAt = now;
    if (freshness.kind === 'polled' || freshness.kind === 'stale') {
      keysReadAt = freshness.readAt ?? listedAt;
    } else if (freshness.kind === 'reading') {
      keysReadAt = listedAt;
    }
    const hasFailed = freshness.kind === 'stale' && freshness.error !== undefined;
    const isOld = hasFailed || now - keysReadAt > maxKeyAge || now - countedAt > maxCountAge;
    return { readAt: Math.min(countedAt, keysReadAt), isOld };
  }
}
