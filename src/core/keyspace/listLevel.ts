/** Lists the children of a prefix. */

import { hasCode, throwIfAborted } from '../base/errors';
import { prefixRange } from '../base/keyRange';
import type { CallOptions } from '../base/keyValue';
import { endOfChild, isPart, requireSameLevel } from './internal/level';
import type { LevelHints } from './internal/resolveParts';
import { findParts, resolveParts } from './internal/resolveParts';
import type { KeyspaceReader } from './keyspaceReader';
import type { Level, LevelChild, LevelCursor } from './levelChild';
import { chooseLevel } from './levelChild';

/** How {@link listLevel} splits keys, and which page it returns. */
export interface ListLevelOptions extends CallOptions, LevelHints {
  /**
   * The delimiter of segments. Defaults to `/`. In a string, spaces separate several. If empty, all keys are listed
   * flat.
   */
  readonly delimiter?: Uint8Array | string;
  /** The maximum number of children of a page, from 1 to 10,000. Defaults to 500. */
  readonly limit?: number;
  /** The `next` of a page, to continue after it. The cursor contains its own revision. */
  readonly next?: LevelCursor;
  /** The first key of the child to begin with. Defaults to the first child. */
  readonly from?: Uint8Array | undefined;
  /** The revision to read at. Defaults to the current revision. */
  readonly revision?: bigint;
}

/** One page of the children of a prefix. */
export interface LevelPage {
  /** In key order. */
  readonly children: readonly LevelChild[];
  /** The revision that the whole page was read at. */
  readonly revision: bigint;
  /** The cursor of the next page; absent on the last page. */
  readonly next?: LevelCursor;
  /**
   * Set if the revision of the previous pages was compacted in the meantime. This page continues after them at a newer
   * one.
   */
  readonly hasMovedOn?: true;
}

const defaultLimit = 500;
const maxChildren = 10_000;

/**
 * The maximum number of attempts to list a page if its revision is compacted during each. After that, something else is
 * wrong.
 */
const maxAttempts = 3;

/**
 * Returns one page of the children of a prefix: the keys directly below it, and the directories, each with its exact
 * number of keys. This takes about as many range operations as there are children, no matter how many keys they have.
 *
 * All pages are read at the revision of the first. If it is compacted in the meantime and the caller did not request
 * it, the listing continues after the last child at the current revision, and the page reports this in `hasMovedOn`.
 * @throws EtcdscopeError `revision.compacted` for a requested revision, `configuration.invalid` for a cursor of a
 * different level, and whatever the reader throws.
 */
export async function listLevel(
  reader: KeyspaceReader,
  prefix: Uint8Array,
  options: ListLevelOptions = {},
): Promise<LevelPage> {
  const level = chooseLevel(prefix, options.delimiter ?? '/');
  const limit = Math.min(maxChildren, Math.max(1, Math.floor(options.limit ?? defaultLimit)));
  if (options.next) {
    requireSameLevel(options.next, level);
  }
  const isRevisionAsked = options.next?.isRevisionAsked ?? options.revision !== undefined;
  let position: Position = options.next ?? {
    from: options.from ?? prefixRange(prefix).key,
    revision: options.revision,
  };
  let hasMovedOn = false;
  for (let attempt = 1; ; attempt++) {
    throwIfAborted(options.signal);
    try {
      const page = await listFrom(reader, level, position, limit, isRevisionAsked, options);
      return hasMovedOn ? { ...page, hasMovedOn } : page;
    } catch (error) {
      if (isRevisionAsked || attempt === maxAttempts || !hasCode(error, 'revision.compacted')) {
        throw error;
      }
      hasMovedOn = options.next !== undefined;
      position = { from: position.from };
    }
  }
}

/** The beginning of a page: like a cursor, but the revision can be unknown. */
type Position = Pick<LevelCursor, 'from' | 'items'> & { readonly revision?: bigint };

async function listFrom(
  reader: KeyspaceReader,
  level: Level,
  position: Position,
  limit: number,
  isRevisionAsked: boolean,
  { signal, ...hints }: ListLevelOptions,
): Promise<LevelPage> {
  const { rangeEnd } = prefixRange(level.prefix);
  const found =
    position.items && position.revision !== undefined
      ? { items: position.items, revision: position.revision }
      : await findParts(
          { reader, revision: position.revision, signal },
          level,
          { key: position.from, rangeEnd },
          hints,
        );
  const { revision } = found;
  const items = await resolveParts({ reader, revision, signal }, level, found.items, limit);
  const children = items.slice(0, limit).filter((item): item is LevelChild => !isPart(item));
  const last = children.at(-1);
  const rest = items.slice(limit);
  if (rest.length === 0 || !last) {
    return { children, revision };
  }
  return { children, revision, next: { level, revision, isRevisionAsked, from: endOfChild(last), items: rest } };
}
