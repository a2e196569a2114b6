import { compareBytes, equalBytes } from '../../../base/bytes';
import { firstNotBefore } from '../../../base/collections';
import { throwUnless } from '../../../base/errors';
import { CachedPage } from '../../cachedPage';
import type { DatedPage } from '../../keyCache';
import type { KeyspaceReader } from '../../keyspaceReader';
import { checkOrder, checkSameCount } from '../countedRead';

export interface PageContext {
  readonly reader: KeyspaceReader;
  readonly revision: bigint;
  readonly signal: AbortSignal | undefined;
}

/**
 * A page with more keys is read again, which splits it. For `minModRevision`, etcd loads all values of the range into
 * memory.
 */
const maxKeysUpdated = 2000;

/**
 * Updates a page to a later revision by transferring only the changed keys. Returns undefined if the page must be read
 * again.
 * @param count The number of keys in its span at that revision.
 * @throws EtcdscopeError `call.failed` for an inconsistent response, and whatever the reader throws.
 */
export async function updatePage(
  context: PageContext,
  { page, revision: before }: DatedPage,
  count: number,
): Promise<CachedPage | undefined> {
  const { revision } = context;
  // A page can be from a later revision, if another read was faster.
  if (count > maxKeysUpdated || before > revision) {
    return undefined;
  }
  const changed = before === revision ? [] : await read(context, page, count, before + 1n);
  if (!changed) {
    return undefined;
  }
  if (changed.length === 0 && count === page.count) {
    return page;
  }
  let keys = merged(page.keys(), changed);
  if (keys.length > count) {
    // Some keys were deleted. etcd does not report which, so the page is compared with the existing keys.
    const existing = await read(context, page, count);
    keys = existing ? common(keys, existing) : [];
  }
  // The counts differ if the user may read more keys than before.
  return keys.length === count ? new CachedPage(page.span, keys) : undefined;
}

/**
 * Reads the keys of a page, or only those written since `minModRevision`. Returns undefined if the response is too
 * large.
 */
async function read(
  { reader, revision, signal }: PageContext,
  { span }: CachedPage,
  count: number,
  minModRevision?: bigint,
): Promise<readonly Uint8Array[] | undefined> {
  if (count === 0) {
    return [];
  }
  try {
    const request = { ...span, limit: count, revision, minModRevision, keysOnly: true, sharesMemory: true };
    const result = await reader.range(request, { signal });
    checkSameCount(result, count);
    checkOrder(result.keyValues, span);
    return result.keyValues.map(({ key }) => key);
  } catch (error) {
    throwUnless(error, 'message.tooLarge');
    return undefined;
  }
}

/** Merges written keys into the former ones. Both lists are in key order. */
function merged(former: readonly Uint8Array[], written: readonly Uint8Array[]): readonly Uint8Array[] {
  const keys: Uint8Array[] = [];
  let at = 0;
  for (const each of written) {
    const end = firstNotBefore(index => compareBytes(former[index] as Uint8Array, each) < 0, former.length, at);
    keys.push(...former.slice(at, end), each);
    const same = former[end];
    at = same && equalBytes(same, each) ? end + 1 : end;
  }
  return keys.concat(former.slice(at));
}

/**
 * Returns the keys that still exist. The result ends early at an existing key that is not among `keys`, which the
 * caller detects by the count.
 */
function common(keys: readonly Uint8Array[], existing: readonly Uint8Array[]): readonly Uint8Array[] {
  let at = 0;
  return keys.filter(key => {
    const next = existing[at];
    const exists = next !== undefined && equalBytes(key, next);
    at += exists ? 1 : 0;
    return exists;
  });
}
