/** Reads the history of one key. A cluster needs no replay for that, so it works however old the writes are. */
import type { CallOptions } from '#core/base/keyValue';
import { type HistoryEnd, type KeyHistory, KeyHistoryWalk } from '#core/keyspace/liveHistory';
import { readKeyAtRevision } from '#core/keyspace/readKey';
import type { Source } from '../../source';
import { joinFiles } from '../joinFiles';
import { readRowValues } from './revisionDetails';
import { type RevisionRow, revisionRows, type SourcedRevision } from './revisionRow';
import { type HistoryBeginning, noUnusedFiles, type WritePages } from './writePages';

/** The size of the values that are read at once, in bytes, judging by the largest one so far. */
const bytesOfPage = 8 * 1024 * 1024;
/** Nothing is known about the size of the first values, and each can have 1.5 MiB. */
const rowsOfFirstPage = 32;
const maxRowsOfPage = 128;

export interface KeyPagesOptions extends CallOptions {
  /** The newest revision to read. */
  readonly revision: bigint;
  /** Files that can have older revisions. Those that are not known to be of the same cluster are ignored. */
  readonly files: readonly Source[];
}

export class KeyPages implements WritePages {
  readonly omissions = [];
  unusedFiles = noUnusedFiles;
  private readonly walk: KeyHistoryWalk | undefined;
  /** The rows that are known but not returned yet, newest first. */
  private waiting: readonly RevisionRow[] = [];
  private returned = 0;
  private largestValue = 0;
  private end: HistoryEnd | undefined;

  constructor(
    private readonly source: Source,
    private readonly key: Uint8Array,
    private readonly options: KeyPagesOptions,
  ) {
    this.walk = source.store && new KeyHistoryWalk(source.store, key, options.revision, options);
  }

  get beginning(): HistoryBeginning | undefined {
    return this.end && this.waiting.length === 0 ? { reason: this.end } : undefined;
  }

  async next(): Promise<readonly RevisionRow[]> {
    const { source, options } = this;
    if (this.waiting.length === 0 && !this.end) {
      await this.findRows();
    }
    const fitting = Math.min(maxRowsOfPage, Math.ceil(bytesOfPage / this.largestValue));
    const rows = this.waiting.slice(0, this.returned === 0 ? rowsOfFirstPage : fitting);
    const findReader = (id: string) => (options.files.find(file => file.configuration.id === id) ?? source).wholeReader;
    await readRowValues(findReader, rows, options);
    this.largestValue = Math.max(this.largestValue, ...rows.map(({ after }) => after?.length ?? 0));
    this.waiting = this.waiting.slice(rows.length);
    this.returned += rows.length;
    return rows;
  }

  private async findRows(): Promise<void> {
    const { source, key, walk, options } = this;
    if (walk && !walk.end) {
      await walk.step();
    }
    if (walk && !walk.end) {
      const rows = this.listNewRows(tagRevisions(source, walk.found.toReversed()));
      // The oldest row needs the revision before it. A creation has none, unless a file lacks the deletion before it.
      const isOldestComplete = walk.found.at(-1)?.version === 1n && options.files.length === 0;
      this.waiting = isOldestComplete ? rows : rows.slice(0, -1);
      return;
    }
    const own = walk?.end
      ? { revisions: walk.found.toReversed(), end: walk.end, revision: options.revision }
      : await readFileHistory(source, key, options);
    const { revisions, ...unusedFiles } = await addFiles(source, key, own, options);
    this.waiting = this.listNewRows(revisions);
    this.unusedFiles = unusedFiles;
    this.end = own.end;
  }

  /** @param revisions All that are known, oldest first. */
  private listNewRows(revisions: readonly SourcedRevision[]): readonly RevisionRow[] {
    const unreturned = revisions.slice(0, revisions.length - this.returned);
    return revisionRows({ connectionId: this.source.configuration.id, key: this.key }, unreturned);
  }
}

function tagRevisions({ configuration }: Source, revisions: KeyHistory['revisions']): readonly SourcedRevision[] {
  return revisions.map(revision => ({ ...revision, connectionId: configuration.id }));
}

async function readFileHistory({ file }: Source, key: Uint8Array, { signal }: CallOptions): Promise<KeyHistory> {
  return (await file?.historyOf(key, { signal })) ?? { revisions: [], end: 'limit', revision: 0n };
}

/** Returns the revisions of a history, oldest first, with those that files of the same cluster add. */
async function addFiles(source: Source, key: Uint8Array, history: KeyHistory, { files, signal }: KeyPagesOptions) {
  const listWrites = (origin: Source, { revisions }: KeyHistory) =>
    tagRevisions(origin, revisions).map(revision => ({
      ...revision,
      isEstimate: revision.isLikely === true,
      revision,
      readValue: async () => {
        const hasValue = revision.type === 'put' && !revision.isValueMissing;
        const at = { revision: revision.readRevision, signal };
        const found = hasValue ? await readKeyAtRevision(origin.wholeReader, key, at) : undefined;
        return found === 'compacted' ? undefined : found?.value;
      },
    }));
  const { revisions, end, revision } = history;
  const first = end === 'beginning' ? 0n : (revisions[0]?.modRevision ?? revision + 1n);
  const own = { source, writes: listWrites(source, history), covers: [first, revision] } as const;
  const readFile = async (file: Source) => listWrites(file, await readFileHistory(file, key, { signal }));
  const { writes, ...unused } = await joinFiles(own, files, readFile, signal);
  return { ...unused, revisions: writes.map(write => write.revision) };
}
