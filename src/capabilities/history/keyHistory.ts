import type { CallOptions } from '#core/base/keyValue';
import { type KeyHistory, liveHistory } from '#core/keyspace/liveHistory';
import { readKeyAtRevision } from '#core/keyspace/readKey';
import type { Source } from '../source';
import { joinFiles, type UnusedFiles } from './joinFiles';
import type { SourcedRevision } from './revisionRow';

export interface JoinedHistory extends KeyHistory, UnusedFiles {
  readonly revisions: readonly SourcedRevision[];
}

/**
 * Returns the history of a key in a source, and what files of the same cluster add to it.
 * @throws EtcdscopeError what the source throws; `cancelled`.
 */
export async function keyHistory(
  source: Source,
  key: Uint8Array,
  { files = [], signal }: CallOptions & { readonly files?: readonly Source[] } = {},
): Promise<JoinedHistory> {
  const historyIn = (each: Source) =>
    each.kind === 'cluster' ? liveHistory(each.store, key, { signal }) : each.file.historyOf(key, { signal });
  const writesOf = ({ configuration, wholeReader }: Source, { revisions }: KeyHistory) =>
    revisions.map(written => ({
      ...written,
      isEstimate: written.isLikely === true,
      revision: { ...written, connectionId: configuration.id },
      readValue: async () => {
        const hasValue = written.type === 'put' && !written.isValueMissing;
        const found = hasValue
          ? await readKeyAtRevision(wholeReader, key, { revision: written.readRevision, signal })
          : undefined;
        return found === 'compacted' ? undefined : found?.value;
      },
    }));
  const history = await historyIn(source);
  const { revisions, end, revision } = history;
  const first = end === 'beginning' ? 0n : (revisions[0]?.modRevision ?? revision + 1n);
  const own = { source, writes: writesOf(source, history), covers: [first, revision] } as const;
  const { writes, ...unused } = await joinFiles(
    own,
    files,
    async file => writesOf(file, await historyIn(file)),
    signal,
  );
  return { ...history, ...unused, revisions: writes.map(write => write.revision) };
}
