/** The lines of the list of writes: which of them a filter lists, and how each is drawn. */

import * as l10n from '@vscode/l10n';
import {
  beginningTexts,
  classifyWrite,
  groupText,
  type HistoryLine,
  lineSummary,
  type RecordedLine,
  type RevisionRow,
  recordedText,
  recordedTime,
  rowSummary,
  rowWriter,
  spanOf,
  type WriteTimeline,
} from '#capabilities/history/index';
import { createWordFilter } from '#capabilities/search/shared/wordFilter';
import { timeSpanText } from '#capabilities/timeSpanTexts';
import { getOrCreate, presentItems } from '#core/base/collections';
import type { EtcdPrefixes } from '#core/kubernetes/registryPath';
import type { HistoryFilter } from '#protocol/history';
import type { EventView } from '#protocol/watch';
import { numberText } from '#report/messageText';
import { revisionText } from '#report/revisionText';
import type { ListedLines } from '../shared/writeLists/historyList';
import { listTimeText, newLineId } from '../shared/writeLists/historyRows';
import { nameOfKey } from '../shared/writeLists/rowNames';

export type TimelineLine = { readonly id: number } & (
  | ({ readonly kind: 'write' } & HistoryLine)
  | { readonly kind: 'recorded'; readonly recorded: RecordedLine }
  | { readonly kind: 'note'; readonly text: string; readonly isGap?: boolean }
);

/** Revisions whose writes the list has missed while it followed the cluster. */
export interface MissedRevisions {
  readonly from: bigint;
  readonly to: bigint;
}

const ids = new WeakMap<object, number>();
/** The line of a group and that of its first write have the same row. */
const groupIds = new WeakMap<object, number>();
/** Notes have no actions, so they can share their ids with those of other pages. */
const noteIds = [newLineId(), newLineId(), newLineId(), newLineId()] as const;

export function writeLine(line: HistoryLine): TimelineLine {
  // A series grows at both ends, and must keep its id to stay unfolded.
  const row = line.fields === undefined ? line.row : (line.folded.find(each => groupIds.has(each)) ?? line.row);
  return { kind: 'write', id: getOrCreate(line.isGroup ? groupIds : ids, row, newLineId), ...line };
}

/**
 * Returns the lines that a filter lists, with the notes between and after them. A line stays whole if its own write
 * matches. Otherwise, each matching write that is folded into it gets its own line.
 */
export function listLines(
  timeline: WriteTimeline,
  missed: readonly MissedRevisions[],
  { text, hasRoutine }: HistoryFilter,
): ListedLines<TimelineLine> {
  const matches = createWordFilter(text, timeline.source.etcdPrefixes);
  const isMatch = (row: RevisionRow) => matches(row.key, () => describeForFilter(row));
  const matching = timeline.lines.flatMap((line): readonly HistoryLine[] => {
    if (line.isGroup ? line.folded.every(isMatch) : isMatch(line.row)) {
      return [line];
    }
    return line.folded.filter(isMatch).map(row => ({ row, folded: [], isRoutine: line.isRoutine }));
  });
  const listed = matching.filter(({ isRoutine }) => hasRoutine || !isRoutine);
  const gaps = missed.map(gap => ({ revision: gap.to, line: gapLine(gap) }));
  const writes = listed.map(line => ({ revision: line.row.written.modRevision, line: writeLine(line) }));
  const lines = [...gaps, ...writes].sort((a, b) => Number(b.revision - a.revision)).map(({ line }) => line);
  const recorded = (timeline.recorded ?? []).filter(each => matches(each.key, () => `${each.writer} ${each.summary}`));
  const empty = text.trim() === '' ? l10n.t('No changes are listed.') : l10n.t('No write matches the filter.');
  const notes = presentItems([
    timeline.beginning && listed.length === 0 && empty,
    ...beginningTexts(timeline, timeSpanText),
    recorded.length > 0 && recordedText(),
  ]);
  return {
    lines: [
      ...lines,
      ...notes.map((note, index): TimelineLine => ({ kind: 'note', id: noteIds[index] ?? 0, text: note })),
      ...recorded.map(
        (each): TimelineLine => ({ kind: 'recorded', id: getOrCreate(ids, each, newLineId), recorded: each }),
      ),
    ],
    routine: matching.length - listed.length,
  };
}

function gapLine(gap: MissedRevisions): TimelineLine {
  const text = l10n.t(
    'Gap: the writes of the revisions {0} to {1} were not read',
    numberText(gap.from),
    numberText(gap.to),
  );
  return { kind: 'note', id: getOrCreate(ids, gap, newLineId), text, isGap: true };
}

/** The texts of the rows whose details have not changed since, because a filter reads all of them after each write. */
const filterTexts = new WeakMap<object, string>();

function describeForFilter(row: RevisionRow): string {
  const summary = getOrCreate(filterTexts, row.details ?? row, () => rowSummary(row));
  return `${rowWriter(row)} ${summary}`;
}

const changeKinds = { created: 'created', changed: 'updated', deleted: 'deleted' } as const;

/** @param isAnnotated False while the time of the write can still be found. */
export function drawWrite(line: HistoryLine, etcdPrefixes: EtcdPrefixes, isAnnotated: boolean): EventView {
  const { row, isGroup } = line;
  const { modRevision, isLikely = false } = row.written;
  const span = spanOf(row);
  const isExact = (recordedTime(row) ?? row.arrivedAt) !== undefined;
  return {
    ...(isGroup ? { resource: '', namespace: '', name: groupText(line) } : nameOfKey(row.key, etcdPrefixes)),
    revision: revisionText(modRevision, isLikely),
    change: changeKinds[classifyWrite(row)],
    words: lineSummary(line),
    by: rowWriter(row),
    isEarlier: !isExact,
    timeText: span || isAnnotated ? listTimeText(span, isExact) : '',
  };
}

export function drawRecorded(
  { key, action, time, writer, summary }: RecordedLine,
  etcdPrefixes: EtcdPrefixes,
): EventView {
  return {
    ...nameOfKey(key, etcdPrefixes),
    revision: '',
    change: changeKinds[action],
    words: summary,
    by: writer,
    isEarlier: false,
    timeText: listTimeText({ from: time, to: time }, true),
  };
}
