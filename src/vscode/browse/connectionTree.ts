/**
 * The loaded part of a connection's keyspace: levels with their rows and cursors. It exists while the connection is
 * connected. When it is disposed, pending operations fail with `cancelled`.
 *
 * A level is loaded when VS Code requests the children of a row, and kept until it is refreshed, so that VS Code can
 * request them as often as necessary. A stale level keeps its rows, so that the same row remains the same object when
 * it is loaded again.
 */

import { emptyBytes, startsWithBytes } from '#core/base/bytes';
import type { Disposable } from '#core/base/disposable';
import { throwIfAborted } from '#core/base/errors';
import { isInRange, type KeyRange, prefixRange } from '#core/base/keyRange';
import { type KeyspaceReader, maxRangesTogether, readerAtRevision } from '#core/keyspace/keyspaceReader';
import type { LevelChild, LevelCursor } from '#core/keyspace/levelChild';
import { canReadAny } from '#core/keyspace/readableKeyspace';
import { type AdjacentPage, hasPage } from './adjacentPages';
import type { PageSource } from './levelPages';
import {
  bytesOfNode,
  type ConnectionNode,
  exists,
  type LevelNode,
  type LoadedLevel,
  nodeId,
  type ParentNode,
  type PrefixNode,
  type TreeLayout,
} from './treeNode';

export interface ConnectionTreeOptions extends Pick<PageSource, 'delimiter' | 'isLimited' | 'readableParts'> {
  /** The revision to show; absent for the current revision. */
  readonly revision?: bigint | undefined;
  /** Returns the number of rows per page. */
  pageSize(): number;
  /** The default is {@link maxRowsKept}. */
  readonly maxRowsKept?: number;
  /** Called after a level or a further page of it was listed. */
  listed?(): void;
}

/**
 * Maximum number of rows in all levels. The least recently used levels are removed, and listed again when they are
 * requested.
 */
const maxRowsKept = 100_000;

/** Maximum number of pages that a refresh reads again. To see more, the user selects "Load next…" again. */
const maxPagesRefreshed = 10;

export class ConnectionTree implements Disposable {
  private readonly controller = new AbortController();
  private readonly levels = new Map<string, LoadedLevel>();
  private readonly parents = new WeakMap<LevelNode, ParentNode>();
  /** Rows that leave at once if the next listing lacks them, instead of being marked as deleted. */
  private readonly dismissed = new WeakSet<LevelNode>();
  private readonly rereading = new Set<LoadedLevel>();
  readonly reader: KeyspaceReader;
  /** Set if the rows are grouped by namespace. */
  layout: TreeLayout | undefined;
  private favoriteRows: readonly LevelNode[] = [];

  constructor(
    readonly root: ConnectionNode,
    /** The reader of the store, regardless of which revision is shown. */
    readonly source: KeyspaceReader,
    private readonly options: ConnectionTreeOptions,
  ) {
    this.reader = options.revision === undefined ? source : readerAtRevision(source, options.revision);
  }

  get signal(): AbortSignal {
    return this.controller.signal;
  }

  get delimiter(): string {
    return this.options.delimiter;
  }

  get revision(): bigint | undefined {
    return this.options.revision;
  }

  get pageSize(): number {
    return this.options.pageSize();
  }

  /** True if the first level is shown by namespace. */
  get isGrouped(): boolean {
    return this.layout?.topRows() !== undefined;
  }

  /** True if the user can read only parts of the keyspace. */
  get isLimited(): boolean {
    return this.options.isLimited?.() ?? false;
  }

  /** Returns false if the user is known to have no permission to read any key of a range. */
  canReadAny(range: KeyRange): boolean {
    return canReadAny(this.source, range);
  }

  /** The rows above those of the first level. They are in no level, but a directory among them has its own. */
  get favorites(): readonly LevelNode[] {
    return this.favoriteRows;
  }

  setFavorites(rows: readonly LevelNode[]): void {
    this.favoriteRows = rows;
    for (const row of rows) {
      this.parents.set(row, this.root);
    }
  }

  dispose(): void {
    this.controller.abort();
    this.levels.clear();
  }

  parentOf(node: LevelNode): ParentNode | undefined {
    return this.parents.get(node);
  }

  /** Returns true if the row and all directories above it were in their levels when these were last listed. */
  hasRow(node: LevelNode): boolean {
    if (node.favorite) {
      return this.favoriteRows.includes(node);
    }
    const parent = this.parents.get(node);
    return (
      parent !== undefined &&
      (this.loadedLevel(parent)?.rows.includes(node) ?? false) &&
      (parent.kind === 'connection' || this.hasRow(parent))
    );
  }

  /**
   * Returns the directories that contain a row, outermost first. If the row is a directory itself, it is the last one.
   */
  pathTo(node: ParentNode): PrefixNode[] {
    const path: PrefixNode[] = [];
    for (let at: ParentNode | undefined = node; at?.kind === 'prefix'; at = this.parents.get(at)) {
      path.unshift(at);
    }
    return path;
  }

  /** Returns the level below a row if it is loaded. It may be stale. */
  loadedLevel(parent: ParentNode): LoadedLevel | undefined {
    return this.levels.get(nodeId(parent));
  }

  /**
   * Returns the level below a row, and lists it if necessary. Concurrent callers share the listing.
   * @throws EtcdscopeError what listing throws; `cancelled` if the tree is disposed in the meantime.
   */
  async level(parent: ParentNode): Promise<LoadedLevel> {
    throwIfAborted(this.signal);
    const level = this.touch(parent);
    // VS Code has no handles for the rows until it gets them, so it does not wait for a listing in the background.
    while (level.isStale || (level.loading !== undefined && !this.rereading.has(level))) {
      level.loading ??= this.whileLoading(level, () => this.reload(level));
      await level.loading;
      throwIfAborted(this.signal);
    }
    return level;
  }

  /**
   * Adds the next or the previous page to the rows of a level. Returns the new row next to the existing ones; undefined
   * if there is none, or if the rows have changed in the meantime.
   */
  async loadMore(level: LoadedLevel, page: AdjacentPage = 'next'): Promise<LevelNode | undefined> {
    const { rows } = level;
    const isRereading = this.rereading.has(level);
    while (level.loading !== undefined) {
      await level.loading;
    }
    if (level.isStale || (level.rows !== rows && !isRereading) || !hasPage(level, page)) {
      return undefined;
    }
    let fresh: LevelNode[] = [];
    const attempt = this.whileLoading(level, async () => {
      const { extendLevel, listAdjacentPage, rowsOfChildren } = await import('./levelPages');
      const { children, revision, ...rest } = await listAdjacentPage(this.pageSource(), level, page);
      fresh = this.adopt(level, rowsOfChildren(level.parent, children, level.rows, this.delimiter, revision));
      extendLevel(level, page, fresh, rest, this.delimiter);
      level.isStale ||= level.hasChangedBeyond;
      level.listedRows = level.rows.filter(exists).length;
      this.options.listed?.();
    });
    // Only the caller that requested more rows gets the error. Callers that wait for the level still have the existing
    // rows.
    level.loading = attempt.catch(() => undefined);
    await attempt;
    throwIfAborted(this.signal);
    this.trim(level);
    return page === 'next' ? fresh[0] : fresh.at(-1);
  }

  /**
   * Lists a level again in the background. If that fails, the level stays as it is.
   * @param reader Wraps that of the tree.
   */
  async reread(level: LoadedLevel, reader = this.reader): Promise<void> {
    if (!level.isStale && level.loading === undefined) {
      const attempt = this.whileLoading(level, () => this.reload(level, true, reader));
      level.loading = attempt.catch(() => undefined);
      this.rereading.add(level);
      await attempt;
    }
  }

  /** Returns the level below a row, with the page around a key instead of the rows that are loaded. */
  async levelAround(parent: ParentNode, key: Uint8Array): Promise<LoadedLevel> {
    const level = this.touch(parent);
    const { startAround } = await import('./levelPages');
    level.start = await startAround(this.pageSource(), parent, key);
    level.rows = [];
    level.isStale = true;
    return this.level(parent);
  }

  /** Marks a row's level and all levels below it as stale, so that they are listed again on the next request. */
  invalidate(parent: ParentNode): void {
    this.dismiss(prefixRange(parent.kind === 'prefix' ? parent.prefix : emptyBytes));
    for (const level of this.levels.values()) {
      const own = level.parent;
      if (parent.kind === 'connection' || (own.kind === 'prefix' && startsWithBytes(own.prefix, parent.prefix))) {
        level.isStale = true;
        level.refreshes++;
      }
    }
  }

  /**
   * Lets the rows of some keys, and the directories above them, leave without a mark: the user has deleted or refreshed
   * them.
   */
  dismiss(range: KeyRange): void {
    for (const row of [...this.levels.values()].flatMap(({ rows }) => rows)) {
      if (isInRange(bytesOfNode(row), range) || (row.kind === 'prefix' && startsWithBytes(range.key, row.prefix))) {
        this.dismissed.add(row);
      }
    }
  }

  /** Records that the rows of a level are current. A later deletion is that of another client. */
  confirm(level: LoadedLevel): void {
    level.readAt = Date.now();
    for (const row of level.isStale ? [] : level.rows) {
      this.dismissed.delete(row);
    }
  }

  /** Marks only the row's own level as stale. */
  invalidateLevel(parent: ParentNode): void {
    const level = this.loadedLevel(parent);
    if (level) {
      level.isStale = true;
    }
  }

  /** Marks the levels as stale whose prefixes are in a range of keys. */
  invalidateRange(range: Required<KeyRange>): void {
    for (const level of this.levels.values()) {
      level.isStale ||= level.parent.kind === 'prefix' && isInRange(level.parent.prefix, range);
    }
  }

  /** Marks the levels within favorites as stale that can have a key of a range. Returns their directories. */
  invalidateFavorites(range: KeyRange): readonly ParentNode[] {
    const levels = [...this.levels.values()].filter(
      ({ parent }) =>
        parent.kind === 'prefix' &&
        parent.within !== undefined &&
        (startsWithBytes(range.key, parent.prefix) || isInRange(parent.prefix, range)),
    );
    for (const level of levels) {
      level.isStale = true;
    }
    return levels.map(({ parent }) => parent);
  }

  /** Updates the counts of directories, all at the same revision. Returns the directories whose counts changed. */
  async recount(nodes: readonly PrefixNode[]): Promise<PrefixNode[]> {
    const asked = nodes.slice(-maxRangesTogether);
    if (asked.length === 0) {
      return [];
    }
    const results = await this.reader.ranges(
      asked.map(node => ({ ...prefixRange(node.prefix), countOnly: true })),
      { signal: this.signal },
    );
    throwIfAborted(this.signal);
    return asked.filter((node, index) => {
      node.deletedAt = results[index]?.count ? undefined : node.deletedAt;
      node.countedAt = results[index]?.revision;
      return setCount(node, results[index]?.count ?? 0);
    });
  }

  private touch(parent: ParentNode): LoadedLevel {
    const id = nodeId(parent);
    const level = this.levels.get(id) ?? {
      parent,
      rows: [],
      start: undefined,
      next: undefined,
      isStale: true,
      revision: 0n,
      hasChangedBeyond: false,
      loading: undefined,
      listedRows: 0,
      refreshes: 0,
    };
    if (level.parent !== parent) {
      // A directory that has left the tree and returned is a new row.
      level.parent = parent;
      this.adopt(level, [...level.rows]);
    }
    this.levels.delete(id);
    this.levels.set(id, level);
    return level;
  }

  private async whileLoading(level: LoadedLevel, load: () => Promise<void>): Promise<void> {
    try {
      await load();
    } finally {
      level.loading = undefined;
      this.rereading.delete(level);
    }
  }

  private async reload(level: LoadedLevel, isInBackground = false, reader = this.reader): Promise<void> {
    const wanted = Math.min(level.rows.filter(exists).length, level.listedRows);
    // Before the first call, so that a refresh in the meantime marks the level as stale again.
    level.isStale = false;
    level.hasChangedBeyond = false;
    try {
      const { listPage, rowsOfChildren, withDeletedRows } = await import('./levelPages');
      const children: LevelChild[] = [];
      let next: LevelCursor | undefined;
      let revision = 0n;
      for (let pages = 0; pages === 0 || (next && children.length < wanted && pages < maxPagesRefreshed); pages++) {
        const page = await listPage({ ...this.pageSource(), reader }, { ...level, next });
        children.push(...page.children);
        next = page.next;
        revision = page.revision;
      }
      throwIfAborted(this.signal);
      const earlier = level.rows.filter(row => this.mayStay(row));
      level.rows = this.adopt(level, rowsOfChildren(level.parent, children, level.rows, this.delimiter, revision));
      level.revision = revision;
      level.next = next;
      level.listedRows = children.length;
      level.rows = withDeletedRows(level, earlier);
      this.confirm(level);
    } catch (error) {
      level.isStale ||= !isInBackground;
      throw error;
    }
    this.trim(level);
    this.options.listed?.();
  }

  /** Returns true if a row stays after its deletion. A directory stays only for the deleted rows in it. */
  private mayStay(row: LevelNode): boolean {
    // A listing that began before the user lost a permission can have renewed the row after it was dismissed.
    const isReadable = this.canReadAny(row.kind === 'key' ? { key: row.key } : prefixRange(row.prefix));
    return isReadable && !this.dismissed.has(row) && (row.kind === 'key' || this.loadedLevel(row) !== undefined);
  }

  private pageSource(): PageSource {
    const { delimiter, isLimited, readableParts } = this.options;
    const { reader, signal, layout } = this;
    const permissions = { isLimited, readableParts, canReadAny: (range: KeyRange) => this.canReadAny(range) };
    return { reader, signal, layout, delimiter, limit: this.pageSize, ...permissions };
  }

  /** Makes rows children of a level. The caller adds them to its rows. */
  adopt({ parent }: LoadedLevel, fresh: LevelNode[]): LevelNode[] {
    for (const row of fresh) {
      this.parents.set(row, parent);
      if (parent.kind === 'prefix' && parent.within !== undefined) {
        row.within = parent.within;
      }
      if (row.kind === 'key') {
        row.revision = this.revision;
      }
    }
    return fresh;
  }

  private trim(kept: LoadedLevel): void {
    const max = this.options.maxRowsKept ?? maxRowsKept;
    let rows = 0;
    for (const level of this.levels.values()) {
      rows += level.rows.length + 1;
    }
    for (const [id, level] of this.levels) {
      if (rows <= max) {
        return;
      }
      if (level !== kept && level.parent.kind !== 'connection' && level.loading === undefined) {
        this.levels.delete(id);
        rows -= level.rows.length + 1;
      }
    }
  }
}

/** Returns true if the count changed. */
export function setCount(node: PrefixNode, count: number): boolean {
  const isChanged = node.count !== count;
  node.count = count;
  return isChanged;
}
