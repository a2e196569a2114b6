import * as l10n from '@vscode/l10n';
import { emptyBytes } from '#core/base/bytes';
import { presentItems } from '#core/base/collections';
import { EtcdscopeError } from '#core/base/errors';
import { prefixRange } from '#core/base/keyRange';
import type { ShapeType } from '#core/base/shape';
import type { KeyEnd } from '#core/keyspace/deletedKeys';
import { keyText } from '#core/keyspace/keyText';
import type { HistoryEnd } from '#core/keyspace/liveHistory';
import type { RevisionTimeSpan } from '#core/keyspace/revisionClock';
import type { AuditUser } from '#core/kubernetes/auditLog';
import { buildTable } from '#report/buildTable';
import { unrecordedReason } from '#report/changeWords';
import { counted } from '#report/foundObjects';
import { keyFromInput, prefixFromInput, shownKey } from '#report/keyInput';
import { nameText, numberText } from '#report/messageText';
import type { ReportSection, ReportView } from '#report/reportView';
import { revisionText } from '#report/revisionText';
import { type Capability, field, inputOf, jsonFormat, type RunContext } from '../capability';
import { describing } from '../describeWrite';
import {
  collectPage,
  defaultLimit,
  firstOfPage,
  headlineWithPage,
  type Listed,
  nextPageText,
  pageFields,
  pageText,
} from '../listed';
import { nameField, namespaceFields, prefixOption } from '../nameFields';
import { noteUnnamedFields } from '../noteUnnamedFields';
import type { Source } from '../source';
import { type SourceFacts, sourceFacts, sourceHeader } from '../sourceFacts';
import { utcSpanText, utcTimeText } from '../timeSpanTexts';
import { type UnusedFiles, unusedFileNotes, unusedFileText } from './joinFiles';
import type { HistoryScope } from './shared/historyScope';
import type { HistoryLine } from './timeline/historyLine';
import { beginningTexts, foldedText, groupText, lineSummary, recordedText } from './timeline/lineTexts';
import type { RecordedLine } from './timeline/recordedLines';
import { type RevisionDetails, restoreNotes, rowWriter } from './timeline/revisionRow';
import { spanOf } from './timeline/revisionRowTimes';
import { WriteTimeline, type WriteTimelineOptions } from './timeline/writeTimeline';

const input = inputOf({
  key: nameField(
    'read',
    l10n.t('A key, a prefix that ends with a slash, or objects as for kubectl: deploy/web. Default: all keys.'),
  ),
  ...namespaceFields(),
  prefix: prefixOption(),
  from: field.source(l10n.t('A snapshot or a write-ahead log of the same cluster, for older values of a key.')),
  all: field.flag(l10n.t('Lists each write, also the routine ones and those that follow from a different write.')),
  ...pageFields(),
});

interface Write extends RevisionDetails {
  readonly type: 'put' | 'delete';
  readonly key: Uint8Array;
  readonly revision: bigint;
  readonly isEstimate: boolean;
  /** 1 for the write that created the key. For the other writes of a prefix, it is unknown and 0. */
  readonly version: bigint;
  /** 0 without one. */
  readonly lease: bigint;
  readonly time?: RevisionTimeSpan | undefined;
  readonly user?: AuditUser | undefined;
  /** Present for the deletion of a key that had a lease. */
  readonly end?: KeyEnd | undefined;
  /** What it has changed, in words. */
  readonly summary: string;
  /** The number of further writes that are folded into it. */
  readonly folded: number;
}

export interface History extends UnusedFiles {
  /** What the writes do not show: a deletion, or why the file of `from` has added nothing. */
  readonly notes: readonly string[];
  readonly source: SourceFacts;
  /** One of `key` and `prefix` is present. */
  readonly key?: Uint8Array;
  readonly prefix?: Uint8Array;
  /** Newest first. With `hasOlder`, their total is only that of the writes that were read. */
  readonly writes: Listed<Write>;
  /** True if the page was full before the beginning of the history was reached. */
  readonly hasOlder: boolean;
  /** The number of writes that were read but are not listed, because they are folded or routine. */
  readonly statusWrites: number;
  readonly end: HistoryEnd;
  /** Earlier changes that objects of Kubernetes still record. */
  readonly recorded: readonly RecordedLine[];
  /** The line of each listed write. */
  readonly lines: readonly HistoryLine[];
  readonly timeline: WriteTimeline;
}

/** A tab gets an empty timeline, and reads it while the user scrolls. */
export type HistoryInput =
  | ShapeType<typeof input>
  | { readonly tab: WriteTimelineOptions & { readonly scope: HistoryScope } };

export const historyCapability: Capability<'keyspace', HistoryInput, History> = {
  title: l10n.t('History'),
  description: l10n.t(
    'Lists the writes of a key, a prefix or all keys, newest first: when, by whom, and what changed.',
  ),
  needs: 'keyspace',
  effect: 'reads',
  takesDirectory: true,
  // The answer is about the writes of a span, which it names.
  ignoredGaps: ['startsLate'],
  usesAuditLog: true,
  input,
  run: async (source, given, context) => {
    if (!('tab' in given)) {
      return readHistory(source, given, context);
    }
    const timeline = await WriteTimeline.open(source, given.tab.scope, given.tab, context);
    return summarize(timeline, { items: [], skip: 0, total: 0 }, []);
  },
  report: historyReport,
  keepFirst: (history, count) => ({
    ...history,
    lines: history.lines.slice(0, count),
    writes: firstOfPage(history.writes, count),
  }),
  fails: ({ key, writes }) => key !== undefined && writes.total === 0,
  formats: [
    jsonFormat(
      l10n.t('each write, with its changed fields'),
      ({ lines: _lines, timeline: _timeline, ...history }) => history,
    ),
  ],
};

/**
 * Returns a page of the lines of a history, newest first.
 * @throws EtcdscopeError what the source throws; `cancelled`.
 */
export async function readHistory(
  source: Source,
  given: ShapeType<typeof input>,
  context: RunContext,
): Promise<History> {
  const { from, all, limit = defaultLimit, skip = 0 } = given;
  const scope = chooseScope(given, context);
  const file = from === undefined ? undefined : await context.openSource?.(from);
  const options = { files: file && 'key' in scope ? [file] : [], describe: describing(context), showsOnlyLines: !all };
  const timeline = await WriteTimeline.open(source, scope, options, context);
  const listLines = () => (all ? timeline.rows.map(row => ({ row, folded: [] })) : timeline.lines.filter(isListed));
  // The last line can still turn out to be the result of an older write.
  while (!timeline.beginning && listLines().length <= skip + limit) {
    await timeline.readOlder();
  }
  const page = await collectPage(listLines(), given);
  const isLastPage = timeline.beginning !== undefined && page.total <= skip + limit;
  await Promise.all([timeline.annotate(page.items.map(({ row }) => row)), isLastPage && timeline.readBeginning()]);
  if (isLastPage && endsAtLimit(timeline)) {
    context.completeness?.omit(...beginningTexts(timeline, utcSpanText).slice(0, 1));
  }
  context.completeness?.omit(...unusedFileNotes(timeline.unusedFiles));
  for (const { row } of page.items) {
    await noteUnnamedFields(row.key, [row.before, row.after], context);
  }
  return summarize(timeline, page, await explainInput(timeline, file, context));
}

/** Returns true if the source can have older writes. The history of a key is whole if it goes back to its creation. */
function endsAtLimit({ beginning, scope, rows }: WriteTimeline): boolean {
  const hasCreation = 'key' in scope && rows.at(-1)?.written.version === 1n;
  return beginning?.reason === 'limit' && !hasCreation;
}

function isListed({ isRoutine }: HistoryLine): boolean {
  return !isRoutine;
}

function chooseScope({ key = '', prefix }: ShapeType<typeof input>, { named }: RunContext): HistoryScope {
  if (key !== '' && prefix !== undefined) {
    throw new EtcdscopeError('input.notOneObject', { name: key, reason: 'keyAndPrefix' });
  }
  const text = prefix ?? key;
  // The key of an object is no prefix: that of `web` would also select `web-2`.
  const isPrefix = named?.kind === 'directory' || text === '' || text.endsWith('/') || prefix !== undefined;
  return isPrefix && named?.kind !== 'object' ? { prefix: prefixFromInput(text) } : { key: keyFromInput(text) };
}

/** Returns notes about a file that has added nothing, and about a key that is probably meant as a prefix. */
async function explainInput(timeline: WriteTimeline, file: Source | undefined, { signal }: RunContext) {
  const { source, scope, rows, beginning, unusedFiles } = timeline;
  if ('prefix' in scope) {
    const name = nameText(file?.configuration.name ?? '');
    return file ? [l10n.t('{0} was not used: a file adds older writes only to the history of one key.', name)] : [];
  }
  const isRefused = unusedFiles.disagreeing.length + unusedFiles.unreadable.length > 0;
  const isUnused = file && beginning && !isRefused && rows.every(row => row.connectionId === row.subjectId);
  const below =
    rows.length === 0 && (await source.reader.range({ ...prefixRange(scope.key), countOnly: true }, { signal }));
  return presentItems([
    isUnused && (await unusedFileText(source, file)),
    below && below.count > 0 && l10n.t('Other keys begin with this text. To list their writes, use {0}.', '--prefix'),
  ]);
}

function summarize(timeline: WriteTimeline, page: Listed<HistoryLine>, notes: readonly string[]): History {
  const { source, scope, revision, rows, beginning, recorded = [] } = timeline;
  return {
    source: sourceFacts(source, revision),
    ...scope,
    writes: { ...page, items: page.items.map(describeLine) },
    hasOlder: !beginning,
    statusWrites: rows.length - page.total,
    end: beginning?.reason ?? 'limit',
    notes: [...timeline.notes, ...notes, ...restoreNotes(page.items.map(({ row }) => row))],
    ...timeline.unusedFiles,
    recorded,
    lines: page.items,
    timeline,
  };
}

function describeLine(line: HistoryLine): Write {
  const { row, folded, isGroup = false } = line;
  const { type, modRevision: revision, version, lease, isLikely: isEstimate = false } = row.written;
  const { key, user, end, details } = row;
  const numbers = { revision, isEstimate, version, lease, folded: folded.length - Number(isGroup) };
  return { type, key, ...numbers, time: spanOf(row), user, end, summary: lineSummary(line), ...details };
}

function historyReport(history: History): ReportView {
  const { source, key, writes, statusWrites, hasOlder, notes, timeline } = history;
  const unlisted = numberText(statusWrites);
  const foldedSentence = key
    ? l10n.t('Not listed, because they are only results, such as a new status: {0}.', unlisted)
    : l10n.t('Not listed, because they are routine or follow from a listed write: {0}.', unlisted);
  const isEndListed = writes.skip + writes.items.length >= writes.total;
  const ending = isEndListed ? beginningTexts(timeline, utcSpanText) : [];
  const isEmpty = writes.items.length === 0;
  // If the search has ended early, the number in the headline can be too low.
  const isEndingInHeadline = isEmpty || history.end === 'limit';
  return {
    ...sourceHeader(source),
    title: l10n.t('History'),
    verdict: {
      level: 'information',
      sentence: hasOlder ? describePage(history) : headlineWithPage(describeCount(history), writes),
      detail: presentItems([
        ...notes,
        statusWrites > 0 && `${foldedSentence} ${l10n.t('To list them, add {0}.', '--all')}`,
        ...(isEndingInHeadline ? ending : []),
      ]).join(' '),
    },
    sections: presentItems([
      !isEmpty && linesSection(history),
      !isEndingInHeadline && ending.length > 0 && { title: l10n.t('Before That'), text: [ending.join(' ')] },
      recordedSection(history),
    ]),
  };
}

function describeScope({ key, prefix = emptyBytes }: History): string {
  if (key) {
    return `'${keyText(key)}'`;
  }
  return prefix.length === 0 ? l10n.t('all keys') : l10n.t("the keys with the prefix '{0}'", keyText(prefix));
}

/** The total is unknown, because the history was only read until the page was full. */
function describePage(history: History): string {
  const scope = describeScope(history);
  return counted(history.writes.items.length, l10n.t('1 change of {0} is listed. There are older ones', scope), count =>
    l10n.t('{0} changes of {1} are listed. There are older ones', count, scope),
  );
}

function describeCount(history: History): string {
  const scope = describeScope(history);
  const { total } = history.writes;
  if (total === 0 && history.recorded.length > 0) {
    return l10n.t(
      'All changes were compacted, but objects still record {0} of them',
      numberText(history.recorded.length),
    );
  }
  if (total === 0) {
    return history.key ? l10n.t('No revision of {0} was found', scope) : l10n.t('No change was found among {0}', scope);
  }
  return counted(total, l10n.t('1 change of {0}', scope), count => l10n.t('{0} changes of {1}', count, scope));
}

function linesSection({ key, lines, writes, hasOlder }: History): ReportSection {
  const next = nextPageText(writes);
  const text = [...(hasOlder ? [next] : pageText(writes)), ...unrecordedTexts(writes.items)].join(' ');
  const describe = (line: HistoryLine) =>
    key || line.isGroup || line.folded.length === 0 ? lineSummary(line) : `${lineSummary(line)} (${foldedText(line)})`;
  return {
    title: l10n.t('Newest First'),
    text: text === '' ? [] : [text],
    table: {
      keepsRows: true,
      ...buildTable(lines, [
        {
          title: l10n.t('Revision'),
          cell: ({ row: { written } }) => revisionText(written.modRevision, written.isLikely === true),
          isNumber: true,
        },
        {
          title: l10n.t('Time'),
          cell: ({ row }) => utcSpanText(spanOf(row)),
          isShown: writes.items.some(({ time }) => time),
          isDetail: true,
        },
        {
          title: l10n.t('Written by'),
          cell: ({ row }) => rowWriter(row),
          isShown: lines.some(({ row }) => rowWriter(row)),
          isDetail: true,
        },
        {
          title: l10n.t('Key'),
          cell: line => (line.isGroup ? groupText(line) : shownKey(line.row.key)),
          isShown: !key,
        },
        { title: l10n.t('Change'), cell: describe },
      ]),
    },
  };
}

function recordedSection({ recorded }: History): ReportSection | undefined {
  if (recorded.length === 0) {
    return undefined;
  }
  return {
    title: l10n.t('Before the Compaction'),
    text: [recordedText()],
    table: buildTable(recorded, [
      { title: l10n.t('Time'), cell: ({ time }) => utcTimeText(time) },
      { title: l10n.t('Written by'), cell: ({ writer }) => writer, isDetail: true },
      { title: l10n.t('Key'), cell: ({ key }) => shownKey(key) },
      { title: l10n.t('Change'), cell: ({ summary }) => summary },
    ]),
  };
}

/** Returns why the writes without a writer have none. */
function unrecordedTexts(writes: readonly Write[]): readonly string[] {
  const reasons = writes.flatMap(({ origin, change, user }) =>
    origin && origin.kind !== 'writer' && change?.what === 'fields' && !user ? [unrecordedReason(change.fields)] : [],
  );
  return [...new Set(reasons)];
}
