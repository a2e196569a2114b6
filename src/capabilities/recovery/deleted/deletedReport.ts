import * as l10n from '@vscode/l10n';
import { groupBy, presentItems } from '#core/base/collections';
import { keyText } from '#core/keyspace/keyText';
import { buildTable } from '#report/buildTable';
import { userWords } from '#report/changeWords';
import { keyEndText } from '#report/keyEndText';
import { type KubernetesPresence, withKubernetesAdvice } from '#report/kubernetesAdvice';
import { durationText, keysText, nameText, shortened } from '#report/messageText';
import { type Prose, prose, type ReportSection, type ReportView } from '#report/reportView';
import { revisionText } from '#report/revisionText';
import { beforeThisSections } from '../../backups/shared/earlierMoment';
import type { Medium } from '../../capability';
import { headlineWithPage, pageText } from '../../listed';
import type { LogCopy } from '../../logCopy';
import { sourceHeader } from '../../sourceFacts';
import { utcSpanText, utcTimeText } from '../../timeSpanTexts';
import type { DeletedKeyList, MomentBefore } from './deletedKeyList';
import { countKeys, decideVerdict, describeDoubt, describeSelection, hasWholeHistory } from './deletedVerdict';
import { groupText, type LinkedDeletion } from './deletionGroups';
import type { SearchedSource } from './locateDeleted';
import type { DeletedSearch } from './searchDeleted';
import { type DeletedRow, isOfCluster, type SelectedDeletions, type TimedRow } from './selectDeleted';

export interface DeletedKeys extends SelectedDeletions {
  readonly search: DeletedSearch;
  /** How to get the write-ahead log of a cluster. */
  readonly copy?: LogCopy | undefined;
  /** The moment before the rows. A tab reads it only when a button needs it. */
  readonly before?: MomentBefore | undefined;
  /** Absent in a tab, which writes no JSON. */
  readonly keyList?: DeletedKeyList;
  readonly hasKubernetes?: KubernetesPresence;
}

/** Deleted keys in key order, and the source that has their values. */
export type KeysOfSource = Pick<DeletedRow, 'source' | 'keys'>;

/** A tab lists the rows itself, and has buttons instead of commands. It gets only the folded sections. */
export function deletedReport(result: DeletedKeys, medium?: Medium): ReportView {
  const { search, selection, rows, copy } = result;
  const [name, ...facts] = sourceHeader(search.source).facts;
  const verdict = decideVerdict(search, result);
  const sections: ReportSection[] = [];
  if (medium !== 'tab') {
    sections.push(...presentItems([rows.length > 0 && tableSection(result)]), ...commandSections(result));
  }
  sections.push({ title: l10n.t('Sources'), isFolded: true, items: search.sources.map(describeSource) });
  // A log can still have what a search with gaps has missed.
  if (copy && (!hasWholeHistory(search) || search.sources[0].gaps.length > 0)) {
    sections.push(copySection(copy, medium));
  }
  return {
    title: l10n.t('Deleted'),
    facts: [[name, describeSelection(selection)].filter(Boolean).join(' · '), ...facts],
    takenAt: search.takenAt,
    notice:
      search.heldValues === 'some'
        ? [l10n.t('Not all values fit into memory. Make a backup now, before a compaction removes the others.')]
        : undefined,
    verdict: { ...verdict, sentence: headlineWithPage(verdict.sentence, result.listed, 'rows') },
    sections,
    actions: [],
  };
}

function tableSection({ search, selection, listed }: DeletedKeys): ReportSection {
  const rows = listed.items.map(row => ({
    row,
    name: groupText(row, search.etcdPrefixes),
    notes: presentItems([row.cause?.user && userWords(row.cause.user), ...describeRow(row, search.sources)]).join(
      ' · ',
    ),
  }));
  const { listsKeys = false } = selection;
  const table = buildTable(rows, [
    { title: l10n.t('What was deleted'), cell: ({ name }) => name, isShown: !listsKeys },
    { title: l10n.t('Last value at'), cell: ({ row }) => describeLastValue(row), isNumber: true, isShown: listsKeys },
    {
      title: l10n.t('Key'),
      cell: ({ row }) => row.keys.map(({ key }) => ({ code: keyText(key) })),
      isShown: listsKeys,
    },
    { title: l10n.t('When'), cell: ({ row }) => describeTime(row) },
    { title: l10n.t('Notes'), cell: ({ notes }) => notes, isShown: rows.some(({ notes }) => notes !== '') },
  ]);
  return { title: l10n.t('Newest First'), text: pageText(listed), table };
}

function describeLastValue({ keys: [deleted] }: DeletedRow): string {
  return !deleted || deleted.isValueMissing
    ? l10n.t('no value')
    : revisionText(deleted.leftRevision, deleted.isLikely === true);
}

function describeTime({ keys, time, revision }: TimedRow): string {
  if (keys.some(({ isAfterEnd }) => isAfterEnd)) {
    return l10n.t('after the file was saved');
  }
  if (keys.every(({ isRemnant }) => isRemnant)) {
    return l10n.t('unknown');
  }
  const isEstimate = keys.some(({ isLikely }) => isLikely);
  return time ? utcSpanText(time) : l10n.t('revision {0}', revisionText(revision, isEstimate));
}

/** Returns what to know about a row before restoring it, as short notes. */
export function describeRow(
  { source, cause, keys, isOutdated }: DeletedRow,
  sources: readonly SearchedSource[],
): readonly string[] {
  const withoutValue = keys.filter(({ isValueMissing }) => isValueMissing).length;
  return presentItems([
    cause?.recreatedBy && l10n.t('exists again'),
    cause?.isExpiredJob && l10n.t('finished, and its time to live had passed'),
    ...describeEnds(keys),
    sources.length > 1 && source.kind !== 'cluster' && l10n.t('From: {0}', shortened(source.name)),
    !isOfCluster(source) && l10n.t('may never have been in this cluster'),
    isOutdated && l10n.t('a different row has later values'),
    keys.some(({ isRemnant }) => isRemnant) && l10n.t('in an unused part of the file'),
    keys.some(each => each.isSuperseded && !each.recreatedBy) && l10n.t('deleted again later'),
    keys.some(each => each.isRemnant || each.isAfterEnd || each.isSuperseded || each.isBeforeGap) &&
      l10n.t('the last changes can be missing'),
    withoutValue > 0 && l10n.t('no value for {0}', keysText(withoutValue)),
  ]);
}

/** Says what is known about the keys of a row that had a lease. */
function describeEnds(keys: readonly LinkedDeletion[]): readonly string[] {
  return [...groupBy(keys, ({ end }) => end)].flatMap(([end, { length }]) => {
    if (end === undefined) {
      return [];
    }
    return length === keys.length ? keyEndText(end) : `${keysText(length)}: ${keyEndText(end)}`;
  });
}

/** Returns the next steps for a terminal or an agent. */
function commandSections(result: DeletedKeys): readonly ReportSection[] {
  const { search, selection, rows, routine, before } = result;
  const { source, sources } = search;
  const steps: string[] = [];
  if (routine > 0) {
    steps.push(describeRoutine(result));
  }
  if (!selection.listsKeys && rows.length + routine > 0) {
    steps.push(l10n.t('To list each key with the revision of its last value, add {0}.', '--all'));
  }
  if (countKeys(rows) > 0) {
    steps.push(l10n.t('To restore one, run {0}. From a file, add {1}.', 'etcdscope restore KEY', '--from FILE'));
  }
  if ((sources[0].history?.since ?? 0n) > 1n && !source.isKine) {
    steps.push(
      withKubernetesAdvice(
        result.hasKubernetes,
        l10n.t('For earlier deletions, add {0} with a write-ahead log or a snapshot.', '--from FILE'),
        l10n.t('With an audit log of Kubernetes, run {0}.', 'etcdscope changes --audit-log FILE'),
      ),
    );
  }
  const sections: ReportSection[] = [];
  if (steps.length > 0) {
    sections.push({ title: l10n.t('More'), items: steps.map(step => [step]) });
  }
  if (before) {
    const moment = { name: l10n.t('Before the first of these keys was deleted'), revision: before.revision };
    sections.push(...beforeThisSections(source, before.files, [moment]));
  }
  return sections;
}

function describeRoutine({ routine, hasRoutineObjects }: DeletedKeys): string {
  return hasRoutineObjects
    ? l10n.t(
        'Not listed, because controllers replace them or clean them up, or they are Events, Leases, or keys that can have gone with their leases: {0}.',
        keysText(routine),
      )
    : l10n.t('Not listed, because they can have gone with their leases: {0}.', keysText(routine));
}

function describeSource(source: SearchedSource): Prose {
  const { name, kind, startTime, limits = [] } = source;
  const title = {
    cluster: l10n.t('History of the cluster'),
    wal: l10n.t('Write-ahead log {name}', { name: nameText(name) }),
    snapshot: l10n.t('Snapshot {name}', { name: nameText(name) }),
  }[kind];
  const reach = startTime && l10n.t('It reaches back to {time}.', { time: utcTimeText(startTime) });
  const text = [reach, describeDoubt(source), ...limits].filter(Boolean).join(' ');
  return text === '' ? [{ strong: title }] : [{ strong: title }, `: ${text}`];
}

function copySection({ reach, command }: LogCopy, medium: Medium | undefined): ReportSection {
  const steps = [
    l10n.t(
      'Save a snapshot now, and open it. For some minutes it still has values that were deleted, until etcd overwrites them. If you have an older backup, open that too.',
    ),
    command.includes('DATA_DIRECTORY')
      ? l10n.t(
          'Copy the log from the node of any member, with the command below. Replace `DATA_DIRECTORY` with the value of its flag `--data-dir`.',
        )
      : l10n.t('Copy the log from the node of any member, with the command below.'),
    l10n.t('Ignore a message that a file changed while it was read. In PowerShell, run the command in `cmd`.'),
    medium === 'tab'
      ? l10n.t('Open `member.tgz` with **Open Write-Ahead Log…**. Its deletions then appear on this page.')
      : l10n.t('Search again with `--from member.tgz`.'),
    l10n.t(
      'The copy contains every value that was written in that time, including secrets. Delete it when you no longer need it.',
    ),
  ];
  return {
    title: l10n.t('Copy the Write-Ahead Log'),
    isFolded: true,
    text: [
      reach === undefined
        ? l10n.t('The log has the last 256 MB of writes or more: a day in a small cluster, an hour in a large one.')
        : l10n.t('At the average rate of writes since the member started, a full log reaches back about {time}.', {
            time: durationText(reach),
          }),
    ],
    items: steps.map(prose),
    commands: [command],
  };
}
