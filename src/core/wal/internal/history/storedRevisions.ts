/** Reads the trees of all databases side by side, one revision at a time. */

import { equalBytes } from '../../../base/bytes';
import { EtcdscopeError } from '../../../base/errors';
import { rangeWith } from '../../../snapshot/revisionRanges';
import { hashOfRow } from '../knownRevisions';
import type { Span } from '../loggedRequest';
import type { ReplayedKeys } from '../replayedKeys';
import type { DatabaseFile, StoredTree, TreeRow } from './storedTree';

export interface StoredChange {
  /** Its bytes are no longer valid. */
  readonly row: TreeRow;
  /** The number of the key. */
  readonly key: number;
  /** The tree that the value is read from. */
  readonly tree: StoredTree;
  /** A bit for each tree that has the change, by its number. Those found by a search do not count. */
  readonly holders: number;
  /** See `hashOfRow`; 0 for a deletion, and if there is no log. */
  readonly hash: number;
  /**
   * `verified` by a digest or by an equal copy in a different file; `suspect` if there is a sign that its bytes have
   * changed.
   */
  readonly value: 'verified' | 'unchecked' | 'suspect';
}

export interface StoredRevision {
  readonly revision: number;
  readonly changes: readonly StoredChange[];
  /** True if a database has all changes of the revision: it is neither compacted nor next to a hole. */
  readonly isWhole: boolean;
}

/** More values than this do not differ by accident. */
export const maxChangedValues = 10;

export class StoredRevisions {
  /** Undefined at the end. */
  current: StoredRevision | undefined;
  /** The keys of the values that have different bytes in two files. */
  readonly changedValues: number[] = [];
  /** The databases that have a change in common with another one, or with the log. */
  readonly related = new Set<DatabaseFile>();

  constructor(
    readonly trees: readonly StoredTree[],
    private readonly keys: ReplayedKeys,
    private readonly needsHashes: boolean,
  ) {
    this.advance();
  }

  /** @throws EtcdscopeError `snapshot.notRebuilt` with the reason `otherHistory`. */
  advance(): void {
    const changes: StoredChange[] = [];
    let revision = 0;
    for (
      let first = this.first();
      first?.row && (changes.length === 0 || first.row.revision === revision);
      first = this.first()
    ) {
      revision = first.row.revision;
      const change = this.merge(first.row);
      if (change) {
        changes.push(change);
      }
    }
    const isWhole = this.trees.some(
      ({ kind, compactRevision, holes, revision: last }) =>
        kind !== 'stray' && revision > compactRevision && revision <= last && !rangeWith(holes, revision),
    );
    this.current = changes.length > 0 ? { revision, changes, isWhole } : undefined;
  }

  private first(): StoredTree | undefined {
    let first: StoredTree | undefined;
    for (const tree of this.trees) {
      first = tree.row && (!first?.row || order(tree.row, first.row) < 0) ? tree : first;
    }
    return first;
  }

  /**
   * Returns a change from all trees that have it, and moves them on. Returns undefined for one that a compaction has
   * removed.
   */
  private merge(position: TreeRow): StoredChange | undefined {
    const having = this.trees.filter(({ row }) => row && order(row, position) === 0);
    const tree = having.reduce((best, next) => (trustIn(next) > trustIn(best) ? next : best));
    const row = tree.row as TreeRow;
    let value = judgeByDigest(row, tree.database);
    let holders = 0;
    let isRemoved = false;
    for (const [number, other] of this.trees.entries()) {
      if (other.kind === 'stray') {
        continue;
      }
      if (having.includes(other)) {
        holders |= 1 << number;
        value = this.judgeByCopy(value, tree, other);
      } else if (coversRevision(other, row.revision)) {
        isRemoved = true;
        throwUnlessCompacted(row, tree, other);
      }
    }
    const isKnown = holders !== 0 || !isRemoved;
    const hash = this.needsHashes && !row.isDeletion ? hashOfRow(row) : 0;
    const change = isKnown
      ? { row, key: this.keys.numberOf(row.source, row.key), tree, holders, hash, value }
      : undefined;
    for (const each of having) {
      each.advance();
    }
    return change;
  }

  /**
   * Returns how certain a value is after a comparison with a tree that has the same change. Records their files as
   * related.
   */
  private judgeByCopy(value: StoredChange['value'], tree: StoredTree, other: StoredTree): StoredChange['value'] {
    const isSame = other === tree || this.compare(tree, other);
    if (!isOtherFile(tree, other)) {
      return value;
    }
    this.related.add(tree.database).add(other.database);
    if (value === 'verified' || (isSame && !tree.row?.hasEmptyPage)) {
      return 'verified';
    }
    return other.row?.hasEmptyPage ? value : 'suspect';
  }

  /** Returns true if two trees have the same value in their current rows. */
  private compare(tree: StoredTree, otherTree: StoredTree): boolean {
    const one = tree.row as TreeRow;
    const other = otherTree.row as TreeRow;
    const bytesOf = ({ source }: TreeRow, { start, end }: Span) => source.bytes.subarray(start, end);
    const value = bytesOf(one, one.value);
    const otherValue = bytesOf(other, other.value);
    const isSameWrite =
      equalBytes(bytesOf(one, one.key), bytesOf(other, other.key)) &&
      one.version === other.version &&
      value.length === otherValue.length;
    if (isSameWrite && equalBytes(value, otherValue)) {
      return true;
    }
    if (tree.database !== otherTree.database && !other.hasEmptyPage) {
      if (
        !isSameWrite ||
        otherTree.database.digest === 'right' ||
        this.changedValues.push(this.keys.numberOf(one.source, one.key)) > maxChangedValues
      ) {
        throw otherHistory(tree.database.source, otherTree.database.source, one.revision);
      }
    }
    return false;
  }
}

function judgeByDigest(row: TreeRow, { digest }: DatabaseFile): StoredChange['value'] {
  if (digest === 'right') {
    return 'verified';
  }
  return row.hasEmptyPage || digest === 'wrong' ? 'suspect' : 'unchecked';
}

function isOtherFile(tree: StoredTree, other: StoredTree): boolean {
  return other.database !== tree.database && tree.kind !== 'stray';
}

/**
 * Returns true if neither a hole nor its end explains why a tree lacks a change of the revision that is being merged.
 */
function coversRevision(tree: StoredTree, revision: number): boolean {
  return tree.row ? !rangeWith(tree.holes, revision) : tree.hasEnded && revision <= tree.revision;
}

/** Throws if a different file lacks a row that its compaction would have kept. */
function throwUnlessCompacted(row: TreeRow, tree: StoredTree, other: StoredTree): void {
  // A compaction keeps whatever a later one keeps. Only whether it keeps a deletion depends on the release.
  const isKept =
    row.revision > other.compactRevision || (!row.isDeletion && other.compactRevision <= tree.finishedCompaction);
  if (isOtherFile(tree, other) && isKept) {
    throw otherHistory(tree.database.source, other.database.source, row.revision);
  }
}

function order(one: TreeRow, other: TreeRow): number {
  return one.revision - other.revision || one.change - other.change;
}

function trustIn({ database, kind, row }: StoredTree): number {
  const ofFile = { right: 2, absent: 1, wrong: 0 }[database.digest];
  return (row?.hasEmptyPage ? 0 : 8) + (kind === 'stray' ? 0 : 4) + ofFile;
}

/** Returns the error for two sources, by their numbers, that have different changes at the same revision. */
export function otherHistory(source: number, otherSource: number, revision?: number): EtcdscopeError {
  return new EtcdscopeError('snapshot.notRebuilt', { reason: 'otherHistory', source, otherSource, revision });
}
