/**
 * The rows of the tree, as plain objects. They have the shape of the targets in shared/targets/keyTarget.ts, so that
 * the commands of every feature accept a row. VS Code identifies a row by its object, so a row is changed in place.
 */

import { createHash } from 'node:crypto';
import type { ObjectDetails } from '#capabilities/keys/shared/objectDetails';
import { compareBytes, equalBytes, hexFromBytes, startsWithBytes } from '#core/base/bytes';
import { firstNotBefore } from '#core/base/collections';
import type { EtcdscopeError } from '#core/base/errors';
import type { KeyRange } from '#core/base/keyRange';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import type { LevelCursor } from '#core/keyspace/levelChild';
import type { LevelPage } from '#core/keyspace/listLevel';
import type { ConnectionTarget } from '../shared/targets/keyTarget';

export interface LoadedLevel {
  parent: ParentNode;
  rows: readonly LevelNode[];
  /** The first key of the rows if there are other rows before them; otherwise undefined. */
  start: Uint8Array | undefined;
  /** Undefined if there are no rows after these. */
  next: LevelCursor | undefined;
  isStale: boolean;
  /** The revision at which the rows were listed. Further pages are listed at the revision of the first one. */
  revision: bigint;
  /** When that was, in milliseconds since 1970. */
  readAt?: number;
  /** True if keys beyond the loaded rows have changed since. The next page, at the same revision, is then outdated. */
  hasChangedBeyond: boolean;
  loading: Promise<void> | undefined;
  /** The number of rows that its listings have returned. Rows that are added later do not make it more pages. */
  listedRows: number;
  /** Counts how often the user has refreshed it. Its values are then read again, also those that have not changed. */
  refreshes: number;
  /** If nobody can see it: when its rows were last current, in milliseconds since 1970. */
  seenAt?: number | undefined;
}

/** VS Code's type for dragged rows of this view: its id, which must be in lower case. */
export const rowMimeType = 'application/vnd.code.tree.etcdscope.keyspace';

/** The mark that a row shows for a moment after it was added or changed, and since when, in milliseconds since 1970. */
export interface RowMark {
  readonly kind: 'new' | 'changed';
  readonly at: number;
}

/** The objects below a row that need attention, as far as they were read. */
export interface Problems {
  readonly unhealthy: number;
  /** Secrets that are not encrypted at rest. */
  readonly plaintext: number;
  /** When the oldest of them was read, in milliseconds since 1970; undefined if all are current. */
  readonly readAt: number | undefined;
}

export interface ConnectionNode extends ConnectionTarget {
  readonly kind: 'connection';
  /**
   * Number of times that it was disconnected. VS Code keeps rows with the same ID expanded, and expanding would connect
   * again.
   */
  disconnects: number;
}

/** What a key or a directory has if it is shown among the favorites, in addition to its usual row. */
interface FavoriteTraits {
  /** The id of the usual row of the favorite that this row is, or is in. It makes the ids of both rows different. */
  within?: string | undefined;
  /**
   * Present for the row of the favorite itself. Its state is unknown unless `isRead`. `isDenied` if the reason is that
   * the user may not read it.
   */
  favorite?: { readonly isRead: boolean; readonly isDenied?: boolean; hasChanged: boolean };
}

export interface PrefixNode extends ConnectionTarget, FavoriteTraits {
  readonly kind: 'prefix';
  /** Ends with the delimiter. */
  readonly prefix: Uint8Array;
  /** The text of the row: one segment, or several if directories without siblings share a row. */
  readonly name: string;
  /** The exact number of keys below it when they were last counted. */
  count: number;
  /** The revision at which they were counted, if it is known. */
  countedAt?: bigint | undefined;
  /** The count that VS Code shows. */
  drawnCount?: number;
  /** True if the row has no count, because that has changed while the row was expanded. See `TreePublisher`. */
  isCountHidden?: boolean;
  /** When its rows were read, if that is too long ago to take them for current. Milliseconds since 1970. */
  outdatedSince?: number | undefined;
  /** See {@link KeyNode.deletedAt}. */
  deletedAt?: number | undefined;
  problems?: Problems | undefined;
  /** True for the only row of a connection that matters, which is expanded automatically. */
  isAlone: boolean;
  /** True if it is named after its resource, in the tree by namespace. */
  isResource?: boolean;
}

export interface KeyNode extends ConnectionTarget, FavoriteTraits {
  readonly kind: 'key';
  readonly key: Uint8Array;
  readonly name: string;
  /** The revision that the tree shows; absent for the current revision. */
  revision?: bigint | undefined;
  mark?: RowMark | undefined;
  /**
   * When the key was found to be deleted, in milliseconds since 1970. Its row stays for a while, so that the others do
   * not move.
   */
  deletedAt?: number | undefined;
  /** Only for a favorite: see {@link PrefixNode.outdatedSince}. */
  outdatedSince?: number | undefined;
  /** True if its deleted row has moved into the {@link DeletedNode} of its level. */
  isFolded?: boolean;
  /** Details about the object of the key, if they have been read. */
  details?: ObjectDetails | undefined;
  /** The details as they were last drawn. They include an age. */
  description?: string | undefined;
}

export interface LoadMoreNode extends ConnectionTarget {
  readonly kind: 'loadMore';
  readonly parent: ParentNode;
  /** The page to load. */
  readonly page: 'previous' | 'next';
  /** Number of rows of the level that are shown. */
  readonly shown: number;
  isLoading: boolean;
}

/** Contains the rows of deleted keys, if there are many. */
export interface DeletedNode extends ConnectionTarget {
  readonly kind: 'deleted';
  readonly parent: ParentNode;
  rows: readonly KeyNode[];
}

/** An error below `parent`. Clicking the row tries again. */
export interface ProblemNode extends ConnectionTarget {
  readonly kind: 'problem';
  readonly parent: ParentNode;
  /** Set if it is shown below the row of a namespace. */
  readonly scope?: Scope;
  readonly error: EtcdscopeError;
}

/** An action that can solve the problem of a connection that failed, shown below it. */
export interface ActionNode extends ConnectionTarget {
  readonly kind: 'action';
  readonly parent: ConnectionNode;
  readonly action: 'signIn' | 'diagnose' | 'retry' | 'showLog' | 'edit' | 'openAnother' | 'close';
}

export interface NoticeNode extends ConnectionTarget {
  readonly kind: 'notice';
  readonly parent: ParentNode;
  /** `unreadableKeyspace` is for a corrupted snapshot, which can have keys that are no longer reachable. */
  readonly notice: 'emptyKeyspace' | 'unreadableKeyspace' | 'partlyGrouped';
}

/**
 * Contains the connections that name it, or the rows of a scope. It is no target of commands about keys:
 * {@link isTreeNode} is false for it.
 */
export interface GroupNode {
  readonly kind: 'group';
  readonly connectionId: '';
  readonly group: string;
  readonly scope?: Scope;
  problems?: Problems | undefined;
}

/** A part of the tree by namespace. Its keys have no common prefix. */
export interface Scope {
  readonly kind: 'namespace' | 'clusterWide' | 'others';
  /** The namespace; otherwise empty. */
  readonly name: string;
  readonly parent: ConnectionNode;
  /** Returns true if objects are left in a namespace that no longer exists. */
  isGone(): boolean;
  /** @throws what listing throws. */
  children(): Promise<readonly LevelNode[]>;
}

/** A row of the keyspace itself. */
export type LevelNode = PrefixNode | KeyNode;
export type ParentNode = ConnectionNode | PrefixNode;
export type TreeNode =
  | ParentNode
  | KeyNode
  | LoadMoreNode
  | DeletedNode
  | ProblemNode
  | ActionNode
  | NoticeNode
  | GroupNode;

/** Returns the ID of a row, which is always the same for a row and different for any other row. */
export function nodeId(node: TreeNode): string {
  switch (node.kind) {
    case 'connection':
      return `${node.connectionId} connection ${node.disconnects}`;
    case 'group':
      return ` group ${node.group}`;
    case 'prefix':
    case 'key':
      return `${node.within ?? node.connectionId} ${node.kind} ${idOfBytes(bytesOfNode(node))}`;
    case 'loadMore':
      return `${nodeId(node.parent)} ${node.page} ${node.shown}`;
    case 'deleted':
    case 'problem':
      return `${nodeId(node.parent)} ${node.kind}`;
    case 'action':
      return `${nodeId(node.parent)} ${node.action}`;
    case 'notice':
      return `${nodeId(node.parent)} ${node.notice}`;
  }
}

/** Shortens long keys, because VS Code keeps the IDs of all rows, and a key can have a megabyte. */
function idOfBytes(bytes: Uint8Array): string {
  return bytes.length <= 256 ? hexFromBytes(bytes) : `sha256 ${createHash('sha256').update(bytes).digest('hex')}`;
}

/** Returns the bytes that a row is sorted by, and that all of its keys start with. */
export function bytesOfNode(node: LevelNode): Uint8Array {
  return node.kind === 'key' ? node.key : node.prefix;
}

const nodeKinds: ReadonlySet<unknown> = new Set<TreeNode['kind']>([
  'connection',
  'prefix',
  'key',
  'loadMore',
  'deleted',
  'problem',
  'action',
  'notice',
]);

/** Returns true if a value is a row of this tree. */
export function isTreeNode(value: unknown): value is TreeNode {
  return typeof value === 'object' && value !== null && 'kind' in value && nodeKinds.has(value.kind);
}

/** Returns true for the row of a favorite, and for the keys and directories below it. */
export function isWithinFavorite(node: TreeNode): boolean {
  return (node.kind === 'key' || node.kind === 'prefix') && node.within !== undefined;
}

/** Returns false for the row of a key or a directory that was deleted. */
export function exists(row: LevelNode): boolean {
  return row.deletedAt === undefined;
}

/** Returns true for a row that is shown in the {@link DeletedNode} of its level. */
export function isFolded(row: LevelNode): row is KeyNode & { readonly isFolded: true } {
  return row.kind === 'key' && row.isFolded === true;
}

/** Returns true if a row can have keys below it. */
export function isParentNode(node: TreeNode): node is ParentNode {
  return node.kind === 'connection' || node.kind === 'prefix';
}

/**
 * Returns the row of a key in a level, or that of the directory that contains it. The rows must be sorted by their
 * bytes.
 */
export function rowOfKey(rows: readonly LevelNode[], key: Uint8Array): LevelNode | undefined {
  const next = firstNotBefore(index => compareBytes(bytesOfNode(rows[index] as LevelNode), key) <= 0, rows.length);
  const row = rows[next - 1];
  const isRow = row && (row.kind === 'key' ? equalBytes(row.key, key) : startsWithBytes(key, row.prefix));
  return isRow ? row : undefined;
}

/** Groups the rows of the first level for display. `NamespaceLayout` implements and documents it. */
export interface TreeLayout {
  listTop(reader: KeyspaceReader): Promise<LevelPage | undefined>;
  topRows(): readonly TreeNode[] | undefined;
  groupOf(row: TreeNode): GroupNode | undefined;
  prepareFor(kind: LevelNode['kind'], bytes: Uint8Array): Promise<boolean>;
  changesGroups(range: KeyRange): boolean;
}
