import * as l10n from '@vscode/l10n';
import { beforeThisAction } from '../../../capabilities/backups/rebuild/earlierMoment';
import { localTime, shortTimeSpan } from '../../../capabilities/history/timeSpanTexts';
import type { ExistingKeys, LogCopy, SearchedSource } from '../../../capabilities/recovery';
import { type DeletedRow, groupText, isOfCluster, missingValueHint } from '../../../capabilities/recovery';
import type { TimeSpan } from '../../../core/keyspace/history/revisionClock';
import { keyText } from '../../../core/keyspace/keyText';
import type { EtcdPrefixes } from '../../../core/kubernetes/registryPath';
import type { Button } from '../../../report/buttons';
import { userWords } from '../../../report/changeWords';
import { counted } from '../../../report/foundObjects';
import { shortenedKey } from '../../../report/keyInput';
import { durationText, keysText, nameText, numberText, shortened } from '../../../report/messageText';
import { offeredActions, type Prose, prose, type ReportSection, type ReportView } from '../../../report/reportView';
import { revisionText } from '../../../report/revisionText';
import { defineActionIds, type PageAction } from '../../shared/panels/actionIds';

/** What the page shows. It has no values. */
export interface DeletedContent {
  readonly name: string;
  readonly sources: readonly SearchedSource[];
  readonly etcdPrefixes?: EtcdPrefixes;
  /** What the rows are limited to, in words; empty for everything. */
  readonly filter: string;
  readonly rows: readonly (DeletedRow & { readonly time?: TimeSpan | undefined })[];
  /** Part of the id of each row's actions, so that a click on a former table does nothing. */
  readonly tableVersion?: number;
  /** The number of keys that are not listed, because they are routine. */
  readonly routine?: number;
  /** Present if no deleted key matches the filter, but others do. */
  readonly existing?: ExistingKeys | undefined;
  /** Set if nothing matches because the filter itself can be wrong. */
  readonly reason?: string | undefined;
  /** True if the values have not all fitted into memory. */
  readonly isPartlyHeld?: boolean;
  /** When it was searched, in milliseconds since 1970. */
  readonly takenAt?: number;
  /** kine has no write-ahead log, and saves no snapshots. */
  readonly isKine?: boolean;
  /** The names of the files in the tree that have not been read. */
  readonly unopened?: readonly string[];
  /** Absent for a file. */
  readonly copy?: LogCopy | undefined;
}

export const maxRows = 200;

export const deletedActions = defineActionIds({
  plain: [
    'search',
    'all',
    'routine',
    'filter',
    'openLog',
    'openSnapshot',
    'saveSnapshot',
    'existing',
    'restore',
    'manifests',
    'browse',
    'rebuild',
  ],
  indexed: ['open', 'restore'],
});
export type DeletedAction = PageAction<typeof deletedActions>;

export function deletedView(content: DeletedContent): ReportView<Button> {
  const { name, filter, sources, rows, copy, existing, routine = 0, isPartlyHeld } = content;
  const notice = [
    ...sources.flatMap(source => source.gaps.map(gap => `${shortened(source.name)}: ${gap} `)),
    ...(content.unopened ?? []).map(
      file => `${l10n.t("'{0}' was not searched. Expand it in the tree, and search again.", shortened(file))} `,
    ),
    ...(isPartlyHeld
      ? [l10n.t('Not all values fit into memory. Make a backup now, before a compaction removes the others.')]
      : []),
  ];
  const isOneSource = rows.length > 0 && rows.every(({ source }) => source === rows[0]?.source);
  const restorable = rows.filter(row => !row.cause?.recreatedBy && countOf([row]) > 0);
  return {
    title: l10n.t('Deleted'),
    facts: [filter ? `${name} · ${shortened(filter)}` : name],
    takenAt: content.takenAt,
    ...(notice.length > 0 && { notice }),
    verdict: withLimitOfFiles(decideVerdict(content), sources),
    verdictActions: offeredActions(
      [isOneSource && restorable.length > 1, 'restore', l10n.t('Restore All…')],
      [existing?.count === 1, 'existing', l10n.t('Open Existing Key')],
      [filter, 'all', l10n.t('Show All Deletions')],
    ),
    sections: [
      ...(rows.length > 0 ? [tableSection(content)] : []),
      {
        title: l10n.t('More'),
        tasks: offeredActions(
          [routine, 'routine', l10n.t('Show Replaced Pods and Expired Keys ({0})', numberText(routine))],
          [isOneSource, 'manifests', l10n.t('Export as YAML for kubectl apply…')],
          [isOneSource, 'browse', l10n.t('Browse as It Was Before This')],
          [isOneSource && !content.isKine, 'rebuild', beforeThisAction().label],
          [copy, 'openSnapshot', l10n.t('Open Snapshot File…')],
          [copy, 'openLog', l10n.t('Open Write-Ahead Log…')],
          [copy, 'saveSnapshot', l10n.t('Save Snapshot…')],
        ),
      },
      { title: l10n.t('Sources'), isFolded: true, items: sources.map(sourceItem) },
      ...(copy ? [copySection(copy)] : []),
    ].filter(({ tasks }: ReportSection<Button>) => tasks?.length !== 0),
    actions: [
      { id: 'filter', label: l10n.t('Filter…') },
      { id: 'search', label: l10n.t('Search Again'), isRefresh: true },
    ],
  };
}

function tableSection({ rows, sources, etcdPrefixes, tableVersion = 0 }: DeletedContent): ReportSection<Button> {
  const shown = rows.slice(0, maxRows);
  const names = shown.map(row => groupText(row, etcdPrefixes));
  const notes = shown.map(row => notesOf(row, sources.length > 1));
  const columns = notes.some(Boolean) ? 3 : 2;
  return {
    title: l10n.t('Newest First'),
    ...(rows.length > maxRows && {
      text: [l10n.t('Only the first {0} rows are listed. Use the filter to find others.', numberText(maxRows))],
    }),
    table: {
      head: [[l10n.t('Deleted')], [l10n.t('Time')], [l10n.t('Notes')]].slice(0, columns),
      rows: shown.map((row, index) => [[names[index] ?? ''], [whenText(row)], [notes[index] ?? '']].slice(0, columns)),
      rowLinks: names.map((label, index) => ({
        id: deletedActions.format({ kind: 'open', index }, tableVersion),
        label,
      })),
      rowActions: shown.map((row, index) =>
        countOf([row]) > 0
          ? {
              id: deletedActions.format({ kind: 'restore', index }, tableVersion),
              label: l10n.t('Restore {0}', names[index] ?? ''),
            }
          : null,
      ),
      actionText: l10n.t('Restore'),
    },
  };
}

function whenText({ keys, time, revision }: DeletedContent['rows'][number]): string {
  if (keys.some(({ isAfterEnd }) => isAfterEnd)) {
    return l10n.t('after the file was saved');
  }
  if (keys.every(({ isRemnant }) => isRemnant)) {
    return l10n.t('unknown');
  }
  const isEstimate = keys.some(({ isLikely }) => isLikely);
  return time ? shortTimeSpan(time) : l10n.t('revision {0}', revisionText(revision, isEstimate));
}

function notesOf({ source, cause, keys, isOutdated }: DeletedRow, namesSource: boolean): string {
  const withoutValue = keys.filter(({ isValueMissing }) => isValueMissing).length;
  return [
    cause?.recreatedBy && l10n.t('exists again'),
    cause?.user && userWords(cause.user),
    namesSource && source.kind !== 'cluster' && l10n.t('From: {0}', shortened(source.name)),
    !isOfCluster(source) && l10n.t('may never have been in this cluster'),
    isOutdated && l10n.t('a different row has later values'),
    keys.some(({ isRemnant }) => isRemnant) && l10n.t('in an unused part of the file'),
    keys.some(each => each.isSuperseded && !each.recreatedBy) && l10n.t('deleted again later'),
    keys.some(each => each.isRemnant || each.isAfterEnd || each.isSuperseded || each.isBeforeGap) &&
      l10n.t('the last changes can be missing'),
    withoutValue > 0 && l10n.t('no value for {0}', keysText(withoutValue)),
  ]
    .filter(Boolean)
    .join(' · ');
}

function countOf(rows: readonly DeletedRow[], isValueMissing = false): number {
  const keys = rows.flatMap(row => row.keys).filter(each => Boolean(each.isValueMissing) === isValueMissing);
  return new Set(keys.map(({ key }) => keyText(key))).size;
}

/** A key that was created after a backup, and deleted before the history of the cluster begins, is in neither. */
function withLimitOfFiles(verdict: ReportView['verdict'], sources: readonly SearchedSource[]): ReportView['verdict'] {
  const limit =
    sources[0]?.kind === 'cluster'
      ? l10n.t(
          'Keys that were created after a file was saved, and deleted before the last compaction, are not listed. A key from a file can have had a newer value.',
        )
      : l10n.t('Only this file was searched. For keys that were created later, search its cluster.');
  return sources.some(({ kind }) => kind !== 'cluster')
    ? { ...verdict, detail: `${verdict.detail} ${limit}`.trim() }
    : verdict;
}

/** The level is never `good`, because no source shows that it has every deletion. */
function decideVerdict(content: DeletedContent): ReportView['verdict'] {
  const { rows, sources, isPartlyHeld } = content;
  const [own] = sources;
  const since = own?.since ? localTime(own.since) : l10n.t('the last compaction');
  const found = countOf(rows.filter(({ source }) => isOfCluster(source)));
  if (found > 0) {
    const isHeld = !isPartlyHeld && rows.some(({ source }) => source.kind === 'cluster');
    const details = [
      isHeld &&
        l10n.t('The values stay available until you close this page or reload the window, also after a compaction.'),
      sources.length === 1 &&
        !content.isKine &&
        l10n.t('What was deleted before {0} can be in an older snapshot or a write-ahead log.', since),
    ];
    return {
      level: 'information',
      sentence: counted(found, l10n.t('1 deleted key was found'), count =>
        l10n.t('{0} deleted keys were found', count),
      ),
      detail: details.filter(Boolean).join(' '),
    };
  }
  const doubtful = rows.find(({ source }) => !isOfCluster(source))?.source;
  return doubtful
    ? {
        level: 'warning',
        sentence: l10n.t(
          "'{0}' has {1} that this cluster does not have",
          shortened(doubtful.name),
          keysText(countOf(rows.filter(({ source }) => source === doubtful))),
        ),
        detail: doubtText(doubtful),
      }
    : nothingFound(content, since);
}

/** Returns the verdict if no source has a value. A slip of the finger must not lead to copying a log. */
function nothingFound(
  { filter, sources, rows, existing, reason, routine, isKine }: DeletedContent,
  since: string,
): ReportView['verdict'] {
  const earlier =
    isKine || sources[0]?.kind !== 'cluster'
      ? l10n.t('What was deleted before that can be in an older backup.')
      : l10n.t(
          'What was deleted before that can be in the write-ahead log of a member. Copy it soon: etcd overwrites the oldest part all the time.',
        );
  const name = shortened(filter);
  if (rows.length > 0) {
    return {
      level: 'warning',
      sentence: counted(countOf(rows, true), l10n.t('1 deleted key was found, but not its value'), count =>
        l10n.t('{count} deleted keys were found, but not their values', { count }),
      ),
      detail: [
        l10n.t('Open an older snapshot, or the write-ahead log of a member.'),
        ...(rows.some(({ source }) => source.kind === 'wal') ? [missingValueHint()] : []),
      ].join(' '),
    };
  }
  if (sources.some(({ gaps }) => gaps.length > 0)) {
    return {
      level: 'warning',
      sentence: l10n.t('No matching deletion was found, but the search is incomplete'),
      detail: '',
    };
  }
  if (routine) {
    return {
      level: 'information',
      sentence:
        sources.length > 1
          ? l10n.t('Only routine keys were found')
          : l10n.t('Only routine keys were found. Deletions before {0} are unknown', since),
      detail: sources.length > 1 ? '' : earlier,
    };
  }
  const sentence = filter
    ? l10n.t("Nothing that matches '{name}' was deleted since {since} and is still missing", { since, name })
    : l10n.t('Nothing that was deleted since {since} is still missing', { since });
  if (existing) {
    return { level: 'information', sentence: describeExisting(existing, name), detail: `${sentence}. ${earlier}` };
  }
  return { level: 'information', sentence, detail: reason ? `${reason} ${earlier}` : earlier };
}

function describeExisting({ count, isMore, first }: ExistingKeys, name: string): string {
  if (count === 1) {
    return l10n.t("'{key}' exists", { key: shortenedKey(first) });
  }
  if (isMore) {
    return l10n.t("More than {count} existing keys contain '{name}'", { count: numberText(count), name });
  }
  return l10n.t("{count} existing keys contain '{name}'", { count: numberText(count), name });
}

/** Returns why a source may not be of this cluster; empty if it is. Only the user can know which file is the right one. */
function doubtText({ relation, hasDiverged }: SearchedSource): string {
  return {
    same: hasDiverged
      ? l10n.t('The cluster was restored since then: these can be keys that it never had. Compare them first.')
      : '',
    different: l10n.t(
      'It was saved before this cluster was set up anew, or it is from a different cluster. Check where the file is from before you restore its keys.',
    ),
    unknown: l10n.t(
      'Nothing shows that it is from this cluster. Check where the file is from before you restore its keys.',
    ),
  }[relation];
}

function sourceItem(source: SearchedSource): Prose {
  const { name, kind, since } = source;
  const title = {
    cluster: l10n.t('History of the cluster'),
    wal: l10n.t('Write-ahead log {name}', { name: nameText(name) }),
    snapshot: l10n.t('Snapshot {name}', { name: nameText(name) }),
  }[kind];
  const reach = since === undefined ? '' : l10n.t('It reaches back to {time}.', { time: localTime(since) });
  return [{ strong: title }, ['', reach, doubtText(source), ...(source.limits ?? [])].join(' ')];
}

function copySection(copy: LogCopy): ReportSection<Button> {
  return {
    title: l10n.t('Copy the Write-Ahead Log'),
    isFolded: true,
    text: [
      copy.reach === undefined
        ? l10n.t('The log has the last 256 MB of writes or more: a day in a small cluster, an hour in a large one.')
        : l10n.t('At the average rate of writes since the member started, a full log reaches back about {time}.', {
            time: durationText(copy.reach),
          }),
    ],
    items: stepsOf(copy).map(prose),
    commands: [copy.command],
  };
}

function stepsOf({ command }: LogCopy): readonly string[] {
  return [
    l10n.t(
      'Save a snapshot now, and open it. For some minutes it still has values that were deleted, until etcd overwrites them. If you have an older backup, open that too.',
    ),
    command.includes('DATA_DIRECTORY')
      ? l10n.t(
          'Copy the log from the node of any member, with the command below. Replace `DATA_DIRECTORY` with the value of its flag `--data-dir`.',
        )
      : l10n.t('Copy the log from the node of any member, with the command below.'),
    l10n.t('Ignore a message that a file changed while it was read. In PowerShell, run the command in `cmd`.'),
    l10n.t('Open `member.tgz` with **Open Write-Ahead Log…**. Its deletions then appear on this page.'),
    l10n.t('The copy contains every Secret that was written in that time. Delete it when you no longer need it.'),
  ];
}
