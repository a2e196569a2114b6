/** The history of a key, a prefix or a cluster. The page History and the command `history` both list its lines. */

import * as l10n from '@vscode/l10n';
import { latin1FromBytes } from '#core/base/bytes';
import { groupBy } from '#core/base/collections';
import { throwIfUnexpected } from '#core/base/errors';
import { type ArrivedEvent, writeOfEvent } from '#core/etcd/watchKeys';
import type { FormerValue } from '#core/keyspace/heldStates';
import { oldestRevision } from '#core/keyspace/oldestRevision';
import { readKey } from '#core/keyspace/readKey';
import type { RevisionTimeSpan } from '#core/keyspace/revisionClock';
import { readFormerStates } from '#core/restoration/usableStates';
import type { describeChange } from '#core/values/describeChange';
import { nameText } from '#report/messageText';
import type { RunContext } from '../../capability';
import { knownRegistries } from '../../knownRegistries';
import { timeOfRevision } from '../../revisionTimes';
import type { Source } from '../../source';
import { type UnusedFiles, unusedFileNotes } from '../joinFiles';
import { type HistoryScope, isAllKeys, rangeOfScope } from '../shared/historyScope';
import { foldWrites, withoutFoldedKeys } from './foldWrites';
import type { HistoryLine } from './historyLine';
import { KeyPages } from './keyHistory';
import { PrefixPages } from './prefixHistory';
import { type RecordedLine, readRecordedLines } from './recordedLines';
import { describeRow, describeRows } from './revisionDetails';
import { keyValueOfRow, type RevisionDetails, type RevisionRow, rowOfWrite } from './revisionRow';
import { annotateRows, orderTimes } from './revisionRowTimes';
import type { HistoryBeginning, WritePages } from './writePages';

/** The maximum number of writes in memory. If new ones arrive, the oldest are dropped. */
const maxRows = 50_000;
/** The maximum size of their values, in bytes. Older writes keep their descriptions, and lose only their values. */
const maxValueBytes = 64 * 1024 * 1024;

export interface WriteTimelineOptions {
  /** Files that can have older revisions of a key. */
  readonly files: readonly Source[];
  readonly describe: typeof describeChange;
  /** True if the writes that are folded into a line are never shown, and nobody waits for a single page. */
  readonly showsOnlyLines?: boolean;
}

/** Where a history begins, with the time of that revision if it is known. */
export interface TimedBeginning extends HistoryBeginning {
  readonly time?: RevisionTimeSpan | undefined;
}

/** Call only one of `readOlder` and `readBeginning` at a time. `append` and `annotate` can run beside them. */
export class WriteTimeline {
  /** Newest first. */
  rows: readonly RevisionRow[] = [];
  /** Undefined as long as older writes can be read. */
  beginning: TimedBeginning | undefined;
  /** The changes before the beginning that objects still record. Undefined until `readBeginning` has run. */
  recorded: readonly RecordedLine[] | undefined;
  private readonly pages: WritePages;
  private readonly ownNotes = new Set<string>();
  private folded: readonly HistoryLine[] | undefined;

  /** @param revision The newest revision that is read. Later writes come through `append`. */
  private constructor(
    readonly source: Source,
    readonly scope: HistoryScope,
    readonly revision: bigint,
    private readonly options: WriteTimelineOptions,
    private readonly context: RunContext,
  ) {
    const reading = { revision, files: options.files, signal: context.signal, growsPages: options.showsOnlyLines };
    this.pages =
      'key' in scope ? new KeyPages(source, scope.key, reading) : new PrefixPages(source, scope.prefix, reading);
  }

  /**
   * Returns an empty timeline that ends at the current revision.
   * @throws EtcdscopeError what the source throws; `auth.permissionDenied` unless the user can read the whole scope.
   */
  static async open(
    source: Source,
    scope: HistoryScope,
    options: WriteTimelineOptions,
    context: RunContext,
  ): Promise<WriteTimeline> {
    const range = rangeOfScope(scope);
    context.completeness?.isAbout([range]);
    const [{ revision }] = await Promise.all([
      source.wholeReader.range({ ...range, countOnly: true }, { signal: context.signal }),
      // The lines of a prefix depend on which keys are objects of Kubernetes.
      'prefix' in scope && knownRegistries(source.reader),
    ]);
    return new WriteTimeline(source, scope, revision, options, context);
  }

  /** The writes as lines, newest first, including the routine ones. */
  get lines(): readonly HistoryLine[] {
    this.folded ??= foldWrites(this.rows, this.scope, this.source.etcdPrefixes);
    return this.folded;
  }

  /** Why the source can lack writes, as sentences. A command gets these from its runner. */
  get gaps(): readonly string[] {
    return this.context.completeness?.sentences ?? [];
  }

  get unusedFiles(): UnusedFiles {
    return this.pages.unusedFiles;
  }

  /** What the lines do not show, as sentences. */
  get notes(): readonly string[] {
    return [...this.ownNotes, ...unusedFileNotes(this.unusedFiles)];
  }

  /**
   * Adds the next older writes. There can be none, although `beginning` is still undefined.
   * @throws EtcdscopeError what the source throws; `cancelled`. The call can be repeated.
   */
  async readOlder(): Promise<void> {
    const { pages, source, options, context } = this;
    if (this.beginning) {
      return;
    }
    const rows = await pages.next();
    await describeRows(options.showsOnlyLines ? withoutFoldedKeys(rows, source.etcdPrefixes) : rows, this.describing);
    context.completeness?.omit(...pages.omissions);
    for (const each of [source, ...options.files]) {
      const oldest = rows.findLast(({ connectionId }) => connectionId === each.configuration.id);
      if (oldest) {
        context.completeness?.listsWritesSince(each, oldest.written.modRevision);
      }
    }
    // New writes can have filled the timeline in the meantime, and then these rows do not continue it.
    if (!this.beginning) {
      this.beginning = pages.beginning;
      this.setRows([...this.rows, ...rows]);
    }
  }

  /**
   * Finds the revision and the time at which the history begins, and what objects record about the time before. Call it
   * once `beginning` is set.
   * @throws EtcdscopeError what the source throws; `cancelled`.
   */
  async readBeginning(): Promise<void> {
    const { source, scope, beginning, context } = this;
    const { signal } = context;
    if (!beginning) {
      return;
    }
    await this.noteUnknownDeletion();
    const isCompacted = beginning.reason === 'compacted';
    const revision =
      'key' in scope && isCompacted
        ? await oldestRevision(source.wholeReader, scope.key, this.revision, { signal })
        : beginning.revision;
    const time = revision && revision > 1n ? await timeOfRevision(source.reader, revision, { signal }) : undefined;
    this.beginning = { ...beginning, ...(revision !== undefined && { revision }), time };
    const hasRecords = isAllKeys(scope) && isCompacted && (await knownRegistries(source.reader)).length > 0;
    this.recorded = hasRecords ? await readRecordedLines(source, context) : [];
  }

  /**
   * Adds the writes that a watch has received since the revision of the timeline.
   * @param events Oldest first.
   * @throws EtcdscopeError `cancelled`.
   */
  async append(events: readonly ArrivedEvent[]): Promise<void> {
    const complete = await addPreviousStates(this.source, events, this.context);
    const rows = complete.map(({ event, arrivedAt }) => ({
      ...rowOfWrite(this.source.configuration.id, writeOfEvent(event)),
      arrivedAt,
    }));
    await describeRows(rows, this.describing);
    this.setRows([...rows.reverse(), ...this.rows]);
  }

  /**
   * Adds the times, the users and the ends of leases to some rows. This takes reads, so it is only done for rows that
   * are shown.
   * @param rows Newest first.
   * @throws EtcdscopeError as `annotateRows`.
   */
  async annotate(
    rows: readonly RevisionRow[],
    { auditLog }: Pick<RunContext, 'auditLog'> = this.context,
  ): Promise<void> {
    const note = await annotateRows(this.source, this.options.files, rows, { ...this.context, auditLog });
    // The other rows limit the estimates too.
    orderTimes(this.rows);
    if (note) {
      this.ownNotes.add(note);
    }
  }

  /** Returns the details of a row with more fields than its line has room for. @throws EtcdscopeError `cancelled`. */
  async describeFully(row: RevisionRow, maxFields: number): Promise<RevisionDetails | undefined> {
    const hasValues = row.written.type === 'put' ? row.after : row.before;
    return hasValues
      ? { ...(await describeRow(row, { ...this.describing, maxFields })), origin: row.details?.origin }
      : row.details;
  }

  /** Returns the states of the keys whose last write is a deletion, as far as the rows have them, newest first. */
  listDeletedValues(): readonly FormerValue[] {
    const own = this.rows.filter(row => row.connectionId === row.subjectId);
    return [...groupBy(own, ({ key }) => latin1FromBytes(key)).values()]
      .filter(([last]) => last?.written.type === 'delete' && last.before)
      .flat()
      .flatMap(row => {
        const keyValue = keyValueOfRow(row, 'before');
        return keyValue ? { keyValue, until: row.written.modRevision - 1n } : [];
      });
  }

  /** Describes the rows again, because the connection has different keys to decrypt them with. */
  async describeAgain(): Promise<void> {
    await describeRows(this.rows, this.describing);
    this.foldAgain();
  }

  /** Call this after a write of this window. Its event can have arrived before the response that identifies it. */
  foldAgain(): void {
    correctOrigins(this.source, this.rows);
    orderTimes(this.rows);
    this.folded = undefined;
  }

  private get describing() {
    const { signal, decrypt } = this.context;
    return { signal, decrypt, describe: this.options.describe, etcdPrefixes: this.source.etcdPrefixes };
  }

  private setRows(rows: readonly RevisionRow[]): void {
    const firstDropped = rows[maxRows];
    if (firstDropped) {
      this.beginning = { reason: 'limit', revision: firstDropped.written.modRevision };
      this.recorded = [];
    }
    this.rows = rows.slice(0, maxRows);
    let bytes = 0;
    for (const row of this.rows) {
      bytes += (row.before?.length ?? 0) + (row.after?.length ?? 0);
      if (bytes > maxValueBytes) {
        row.before = undefined;
        row.after = undefined;
      }
    }
    this.foldAgain();
  }

  /** If the last write of a key is known only from a file, the key can have been deleted since. */
  private async noteUnknownDeletion(): Promise<void> {
    const { source, rows, context } = this;
    const [last] = rows;
    const isInFile = last?.written.type === 'put' && last.connectionId !== last.subjectId;
    if (isInFile && !(await readKey(source.reader, last.key, { signal: context.signal, keysOnly: true }))) {
      const name = nameText(source.configuration.name);
      this.ownNotes.add(l10n.t('{0} does not have the key. Its deletion is not in the known history.', name));
    }
  }
}

/** A watch that has to catch up with many revisions omits the previous states. */
async function addPreviousStates(
  { wholeReader }: Source,
  events: readonly ArrivedEvent[],
  { signal }: RunContext,
): Promise<readonly ArrivedEvent[]> {
  const bare = events.filter(({ event }) => !event.previous && event.createRevision !== event.modRevision);
  const wanted = bare.map(({ event }) => ({ key: event.key, revision: event.modRevision - 1n }));
  // Without them, the lines still show which keys were written.
  const states = await readFormerStates(wholeReader, wanted, { signal }).catch(error => void throwIfUnexpected(error));
  const found = new Map(bare.map((each, index) => [each, states?.[index]]));
  return events.map(each => {
    const previous = found.get(each);
    return typeof previous === 'object' ? { ...each, event: { ...each.event, previous } } : each;
  });
}

/**
 * An object that was written directly to etcd, as by a restore, still names the writer and the time of an earlier
 * write.
 * @param rows Newest first.
 */
function correctOrigins({ store }: Source, rows: readonly RevisionRow[]): void {
  const latestTimes = new Map<string, number>();
  for (const row of rows.toReversed()) {
    const { origin } = row.details ?? {};
    if (row.connectionId === row.subjectId && store?.hasWritten(row.written.modRevision)) {
      row.details = { ...row.details, origin: { kind: 'thisWindow' } };
    } else if (origin?.kind === 'writer' && origin.time !== undefined) {
      const id = latin1FromBytes(row.key);
      const latest = latestTimes.get(id) ?? 0;
      const { origin: _, ...details } = row.details ?? {};
      row.details = origin.time < latest ? details : row.details;
      latestTimes.set(id, Math.max(latest, origin.time));
    }
  }
}
