/** The rows of a move, or of a copy that overwrites nothing. */

import * as l10n from '@vscode/l10n';
import { concatBytes, startsWithBytes } from '#core/base/bytes';
import { prefixRange } from '#core/base/keyRange';
import { type KeyspaceReader, readerAtRevision } from '#core/keyspace/keyspaceReader';
import type { MoveRequest } from '#core/writes/changeJournal';
import { type PlannedChange, withCurrentStates } from '#core/writes/changePlan';
import { joinPages, keyOrPrefix, keyPagesOf } from '#core/writes/keyPages';
import { findRenameObstacle, isMoveRepeatable, type MoveOptions } from '#core/writes/moveKeys';

export async function* movedPages(
  store: KeyspaceReader,
  { from, to, isPrefix, isCopy }: MoveRequest,
  {
    revision,
    rewrite,
    isOmitted,
    signal,
  }: Pick<MoveOptions, 'rewrite' | 'isOmitted' | 'signal'> & { readonly revision: bigint },
): AsyncGenerator<readonly PlannedChange[]> {
  const reader = readerAtRevision(store, revision);
  const pages = keyPagesOf(reader, keyOrPrefix(from, isPrefix), { signal });
  for await (const page of joinPages(pages)) {
    const renamed = page
      .map(source => ({ source, key: concatBytes(to, source.key.subarray(from.length)) }))
      .filter(({ source, key }) => !isOmitted?.(key) && !findRenameObstacle(source, key, store.etcdPrefixes));
    const changes: PlannedChange[] = [];
    for await (const [{ source, key }, taken] of withCurrentStates(reader, renamed, { signal, keysOnly: true })) {
      const isFreed = isPrefix && !isCopy && startsWithBytes(key, from);
      const value = (await rewrite?.(source)) ?? source.value;
      if (!taken || isFreed) {
        changes.push({ key, value, lease: source.lease, ...(isCopy ? { copiedFrom: source } : { movedFrom: source }) });
      }
    }
    yield changes;
  }
}

/** From `/a/a/` to `/a/`, the key `/a/a/a/x` gets a name that a different key can have to give up first. */
export async function describeOverlap(reader: KeyspaceReader, request: MoveRequest): Promise<string | undefined> {
  const { from, to, isCopy } = request;
  if (isCopy || isMoveRepeatable(request)) {
    return undefined;
  }
  const { count } = await reader.range({
    ...prefixRange(concatBytes(from, from.subarray(to.length))),
    countOnly: true,
  });
  return count > 0
    ? l10n.t('Some new names are below the old prefix. Move the keys to a different prefix first.')
    : undefined;
}
