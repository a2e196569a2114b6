/** Reads the pages of a level. Loaded when the first level is listed. */

import { emptyBytes } from '#core/base/bytes';
import { EtcdscopeError } from '#core/base/errors';
import { type KeyRange, prefixRange } from '#core/base/keyRange';
import type { CallOptions } from '#core/base/keyValue';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { keyText } from '#core/keyspace/keyText';
import { childOfKey, chooseLevel, type LevelCursor } from '#core/keyspace/levelChild';
import { type LevelPage, listLevel } from '#core/keyspace/listLevel';
import { listPageBefore, type PageBefore, startOfPageBefore } from '#core/keyspace/pageBefore';
import type { Span } from '#core/keyspace/spans';
import { possibleRegistryOf } from '#core/kubernetes/registryObjects';
import { registryOfKey, usualDirectories } from '#core/kubernetes/registryPath';
import type { AdjacentPage } from './adjacentPages';
import { listTopLevel } from './topLevel';
import { bytesOfNode, type LevelNode, type LoadedLevel, type ParentNode, type TreeLayout } from './treeNode';

export { rowsOfChildren, withDeletedRows } from './levelRows';

/**
 * Maximum number of rows in one level that are shown at once. Whenever one is added, VS Code sends all children of the
 * row to the window and compares them on the thread that renders it. Measured with VS Code 1.139: adding 1,000 rows to
 * 1,000 takes 0.6 s of CPU time there, and adding them to 8,000 takes 1 s. On a busy machine, the window does not
 * respond for many times as long.
 */
export const maxRowsOfLevel = 3000;

/** The source of the pages, and their size. */
export interface PageSource {
  readonly reader: KeyspaceReader;
  /** Empty for a flat list. */
  readonly delimiter: string;
  /** Maximum number of rows per page. */
  readonly limit: number;
  readonly signal: AbortSignal;
  readonly layout?: TreeLayout | undefined;
  /** Returns true if the user could read only parts of the keyspace at the last request. */
  isLimited?(): boolean;
  /** Returns false if the user could read no key of a range at the last request. */
  canReadAny?(range: KeyRange): boolean;
  /** Returns the parts of the keyspace that the user can currently read; undefined for the whole keyspace. */
  readableParts?(options: CallOptions): Promise<readonly Span[] | undefined>;
}

/** Maximum number of unknown prefixes in a page that are checked: one request. */
const maxRegistries = 16;

/**
 * Returns the page at `next`, or the one at the start of the loaded rows if `next` is absent. Its rows show what they
 * mean to Kubernetes, also if their API server is newer than the connection.
 * @throws EtcdscopeError `auth.permissionDenied` for a directory in which the user can read nothing; what the reader
 * throws.
 */
export async function listPage(
  source: PageSource,
  level: Pick<LoadedLevel, 'parent' | 'start' | 'next'>,
): Promise<LevelPage> {
  const page = await listChildren(source, level);
  const prefix = prefixOf(level.parent);
  if (source.canReadAny?.(prefixRange(prefix)) === false) {
    throw new EtcdscopeError('auth.permissionDenied', { prefix: keyText(prefix) });
  }
  const unknown = page.children.filter(({ key }) => registryOfKey(key, source.reader.etcdPrefixes) === undefined);
  const prefixes = new Set(unknown.flatMap(({ key }) => possibleRegistryOf(key) ?? []));
  if (prefixes.size > 0) {
    // This loads the schema, which the first rows do not need.
    const { learnRegistries } = await import('#capabilities/knownRegistries');
    await learnRegistries(source.reader, [...prefixes].slice(0, maxRegistries), source.signal);
  }
  return page;
}

async function listChildren(
  source: PageSource,
  { parent, start: from, next }: Pick<LoadedLevel, 'parent' | 'start' | 'next'>,
): Promise<LevelPage> {
  const { reader, delimiter, limit, signal } = source;
  const options = { delimiter, limit, from, signal, next };
  if (parent.kind === 'prefix') {
    return listLevel(reader, parent.prefix, {
      ...options,
      expectedKeys: parent.count,
      likelyDirectories: usualDirectories(parent.prefix, reader.etcdPrefixes),
    });
  }
  const grouped = next || from ? undefined : await source.layout?.listTop(reader);
  if (grouped) {
    return grouped;
  }
  // Most users can read everything, so the listing does not wait for their permissions.
  const listing = source.isLimited?.() ? undefined : listTopLevel(reader, options);
  listing?.catch(() => undefined);
  const parts = next || from ? undefined : await source.readableParts?.({ signal });
  return listing && !parts ? listing : listTopLevel(reader, { ...options, parts });
}

/** Returns the page before or after the rows of a level. */
export async function listAdjacentPage(
  source: PageSource,
  level: LoadedLevel,
  page: AdjacentPage,
): Promise<LevelPage | PageBefore> {
  const { parent, start } = level;
  return page === 'previous' && start
    ? listPageBefore(source.reader, prefixOf(parent), start, source)
    : listPage(source, level);
}

/** Returns the start of a page that has a key in its middle; undefined if this is the start of the level. */
export async function startAround(
  { reader, delimiter, limit, signal }: PageSource,
  parent: ParentNode,
  key: Uint8Array,
): Promise<Uint8Array | undefined> {
  const level = chooseLevel(prefixOf(parent), delimiter);
  const child = childOfKey(level, key, 1);
  const { from, hasMore } = await startOfPageBefore(reader, level, child.key, Math.floor(limit / 2), { signal });
  return hasMore ? from : undefined;
}

/**
 * Adds a page to the rows of a level. If there are too many rows, those at the other end are removed, and can be loaded
 * again.
 */
export function extendLevel(
  level: LoadedLevel,
  page: AdjacentPage,
  fresh: readonly LevelNode[],
  { start, next }: { readonly start?: Uint8Array | undefined; readonly next?: LevelCursor },
  delimiter: string,
): void {
  if (page === 'next') {
    const rows = [...level.rows, ...fresh];
    level.rows = rows.slice(-Math.max(maxRowsOfLevel, fresh.length));
    level.next = next;
    const [first] = level.rows;
    if (first && level.rows.length < rows.length) {
      level.start = bytesOfNode(first);
    }
  } else {
    const rows = [...fresh, ...level.rows];
    level.rows = rows.slice(0, Math.max(maxRowsOfLevel, fresh.length));
    level.start = start;
    const dropped = rows[level.rows.length];
    if (dropped) {
      const { parent, revision } = level;
      const place = chooseLevel(prefixOf(parent), delimiter);
      level.next = { level: place, revision, isRevisionAsked: false, from: bytesOfNode(dropped) };
    }
  }
}

function prefixOf(parent: ParentNode): Uint8Array {
  return parent.kind === 'prefix' ? parent.prefix : emptyBytes;
}
