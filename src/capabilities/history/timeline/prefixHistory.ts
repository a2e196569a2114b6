/**
 * Reads the history of a prefix. A cluster can replay its writes only forwards, so it is asked for a short window of
 * revisions before the newest one, and then for longer windows further back.
 */
import * as l10n from '@vscode/l10n';
import { hasCode } from '#core/base/errors';
import { type CallOptions, laterRevision } from '#core/base/keyValue';
import { maxPastRevisions } from '#core/keyspace/replayLimits';
import type { HistoryWrite, ReadWrites } from '#core/keyspace/writeHistory';
import { numberText } from '#report/messageText';
import type { Source } from '../../source';
import { sourceGaps } from '../../sourceGaps';
import { type RevisionRow, rowOfWrite } from './revisionRow';
import { type HistoryBeginning, noUnusedFiles, type WritePages } from './writePages';

/** In revisions. A server sends up to 1,000 in its first response. */
const firstWindow = 500;
/** Each window makes the server read all later revisions again, so there should be few of them. */
const maxGrowth = 8;
/** The number of writes that a window should have, judging by the window before it. */
const wantedWrites = 4000;
/** Of a window with more, only the newest writes are kept. The next window has the others. */
const maxWrites = 20_000;
const maxBytes = 64 * 1024 * 1024;
/** Describing a write takes up to a millisecond, and nothing is shown until its page is described. */
const writesOfPage = 250;
/** All rows are folded again after each page. If the pages grow with them, that takes linear time. */
const pageGrowth = 1.25;
const maxCompactions = 3;

export class PrefixPages implements WritePages {
  readonly omissions: string[] = [];
  readonly unusedFiles = noUnusedFiles;
  /** The writes that are read but not returned yet, oldest first. */
  private waiting: HistoryWrite[] = [];
  /** The newest revision that was not read yet. */
  private until: bigint;
  private window = firstWindow;
  private pageSize = writesOfPage;
  private reached: HistoryBeginning | undefined;

  /** @param options.revision The newest revision to read. */
  constructor(
    private readonly source: Source,
    private readonly prefix: Uint8Array,
    private readonly options: CallOptions & { readonly revision: bigint; readonly growsPages?: boolean | undefined },
  ) {
    this.until = options.revision;
  }

  get beginning(): HistoryBeginning | undefined {
    return this.waiting.length === 0 ? this.reached : undefined;
  }

  async next(): Promise<readonly RevisionRow[]> {
    const { configuration, file } = this.source;
    if (this.waiting.length === 0 && !this.reached) {
      await this.readWindow();
    }
    const isEstimate = ({ revision }: HistoryWrite) => this.source.kind === 'wal' && file?.hasEstimates(revision);
    const rows = this.waiting
      .slice(-this.pageSize)
      .map(write => rowOfWrite(configuration.id, write, isEstimate(write)));
    this.waiting.length -= rows.length;
    if (this.options.growsPages && rows.length === this.pageSize) {
      this.pageSize = Math.round(this.pageSize * pageGrowth);
    }
    return rows.reverse();
  }

  private async readWindow(): Promise<void> {
    const { source, until, options } = this;
    const limit = source.store ? options.revision - maxPastRevisions : 0n;
    const since = laterRevision(laterRevision(0n, limit), until - BigInt(this.window));
    const { read, newest } = await this.readWrites(since);
    if (read.gap === 'unconfirmed') {
      this.omit(l10n.t('The server did not confirm that it has sent all writes.'));
    }
    const growth = Math.min(maxGrowth, wantedWrites / Math.max(1, newest.total));
    this.window = Math.max(firstWindow, Math.round(this.window * growth));
    if (newest.isCut) {
      this.takeCutWindow(newest.list());
      return;
    }
    this.waiting = newest.list();
    this.until = since;
    this.reached = findBeginning(source, read, since <= limit);
  }

  /** A compaction ends a watch that is behind it. The next attempt begins after the compaction. */
  private async readWrites(since: bigint): Promise<{ readonly read: ReadWrites; readonly newest: NewestWrites }> {
    const { source, prefix, until, options } = this;
    const history = source.kind === 'cluster' ? source.store : source.file;
    for (let compactions = 0; ; compactions++) {
      // The writes of a file read their values only on request.
      const newest = new NewestWrites(source.store ? measureValues : () => 0);
      try {
        const read = await history.readWrites({ prefix, since, until, signal: options.signal }, each =>
          newest.add(each),
        );
        return { read, newest };
      } catch (error) {
        if (!hasCode(error, 'revision.compacted') || compactions === maxCompactions) {
          throw error;
        }
      }
    }
  }

  /** The oldest revision can be incomplete, so the next window reads it again, unless it is the only one. */
  private takeCutWindow(writes: HistoryWrite[]): void {
    const revision = writes[0]?.revision ?? this.until;
    if (writes.at(-1)?.revision !== revision) {
      this.waiting = writes.filter(write => write.revision > revision);
      this.until = revision;
      return;
    }
    this.omit(
      l10n.t(
        'Revision {0} has written too many keys: only {1} of them are listed.',
        numberText(revision),
        numberText(writes.length),
      ),
    );
    this.waiting = writes;
    this.until = revision - 1n;
  }

  private omit(sentence: string): void {
    if (!this.omissions.includes(sentence)) {
      this.omissions.push(sentence);
    }
  }
}

/** Returns undefined if the history has revisions before those that were read. */
function findBeginning(source: Source, { since, gap }: ReadWrites, isAtLimit: boolean): HistoryBeginning | undefined {
  if (gap === 'compacted' || gap === 'limit') {
    return { reason: gap, revision: since };
  }
  if (since <= 1n) {
    return { reason: sourceGaps(source, since).includes('startsLate') ? 'compacted' : 'beginning', revision: since };
  }
  return isAtLimit ? { reason: 'limit', revision: since } : undefined;
}

function measureValues(write: HistoryWrite): number {
  return (write.value()?.length ?? 0) + (write.before()?.length ?? 0);
}

/** Keeps the last of the writes that it is given, within the limits. */
class NewestWrites {
  total = 0;
  private writes: (HistoryWrite | undefined)[] = [];
  private first = 0;
  private bytes = 0;

  constructor(private readonly measure: (write: HistoryWrite) => number) {}

  get isCut(): boolean {
    return this.total > this.writes.length - this.first;
  }

  add(write: HistoryWrite): void {
    this.total++;
    this.writes.push(write);
    this.bytes += this.measure(write);
    while (this.writes.length - this.first > maxWrites || this.bytes > maxBytes) {
      this.bytes -= this.measure(this.writes[this.first] as HistoryWrite);
      this.writes[this.first++] = undefined;
    }
    if (this.first >= maxWrites) {
      this.writes = this.list();
      this.first = 0;
    }
  }

  /** Returns the writes, oldest first. */
  list(): HistoryWrite[] {
    return this.writes.filter(write => write !== undefined);
  }
}
