import * as l10n from '@vscode/l10n';
import { buildTable } from '#report/buildTable';
import { changeWords, withoutCompanions } from '#report/changeWords';
import { quoted, shownKey } from '#report/keyInput';
import { keysText, nameText, numberText, shortened } from '#report/messageText';
import type { ReportSection, ReportView } from '#report/reportView';
import { revisionText } from '#report/revisionText';
import { goodIfSeen, type Verdict } from '#report/verdict';
import { headlineWithPage, pageText } from '../../listed';
import type { Comparison } from './comparison';
import { hasTwoPrefixes, type Side } from './comparisonRequest';
import { type ListedDifference, maxListed } from './differenceList';
import { describeLeaseChange, kindText } from './kindText';
import { type Counts, type Differences, maxDirectories } from './selectDifferences';

/** With fewer differences, their list is clearer than one of their groups. */
const minForGroups = 30;
const kinds = ['created', 'changed', 'deleted'] as const;

/** Returns what has changed between two states, or how two places differ. */
export function comparisonReport(differences: Differences): ReportView {
  const { comparison, keys } = differences;
  const { arePlaces, namespace, takenAt } = comparison;
  const sides = `${sideText(comparison, 'left')} ${arePlaces ? '↔' : '→'} ${sideText(comparison, 'right')}`;
  const groups = keys.length < minForGroups ? [] : [directorySection(differences), namespaceSection(differences)];
  return {
    title: l10n.t('Compare'),
    facts: namespace === undefined ? [sides] : [sides, l10n.t('only {0}', nameText(namespace))],
    takenAt,
    notice: isMixedUp(comparison) ? [clustersText()] : undefined,
    verdict: judge(differences),
    sections: [...groups, keySection(differences)].filter(({ table }) => table?.rows.length),
    actions: [],
  };
}

function sideText(comparison: Comparison, side: Side): string {
  const { source, isEstimate } = comparison[side];
  const { prefix, leftPrefix = prefix } = comparison.request;
  const own = side === 'left' ? leftPrefix : prefix;
  const name = shortened(source.name);
  const state = source.isDump ? name : `${name} @ ${revisionText(source.revision, isEstimate)}`;
  return own.length > 0 ? `${quoted(own)} ${state}` : state;
}

/** Returns true if a file is taken for an earlier state of a cluster that it is not from. */
function isMixedUp({ isOtherCluster, arePlaces }: Comparison): boolean {
  return isOtherCluster && !arePlaces;
}

function clustersText(): string {
  return l10n.t('These are two different clusters.');
}

function judge(differences: Differences): Verdict {
  const { comparison, counts, rows } = differences;
  const { left, right, isLimited, progress } = comparison;
  // Keys that a corrupted file or a log without its beginning lacks look the same as deleted keys.
  const isComplete = !isLimited && left.source.gap !== 'file' && right.source.gap !== 'file';
  const level = isComplete && !isMixedUp(comparison) ? 'information' : 'warning';
  const detail = verdictDetail(differences);
  if (rows.total > 0) {
    return { level, sentence: headlineWithPage(describeCounts(comparison, counts), rows), detail };
  }
  if (isComplete && progress?.total === 0) {
    return { level, sentence: l10n.t('Neither side has any keys to compare.'), detail };
  }
  const isEachCounted = differences.routine === comparison.listed.length + comparison.unlisted;
  return goodIfSeen(
    isComplete && isEachCounted,
    { sentence: l10n.t('No differences'), detail },
    { level, sentence: l10n.t('No differences were found, but keys can be missing'), detail },
  );
}

function verdictDetail({ comparison, routine }: Differences): string {
  const { isOtherCluster, arePlaces, unlisted, restored } = comparison;
  return [
    isOtherCluster && arePlaces && clustersText(),
    ...(comparison.notes ?? []),
    unlisted > 0 &&
      l10n.t(
        'Only the first {0} differences can be grouped, filtered and selected. Compare a longer prefix.',
        numberText(maxListed),
      ),
    restored > 0 && l10n.t('Not listed, because they were restored and only have new uids: {0}.', keysText(restored)),
    routine > 0 &&
      l10n.t('Not listed, because they change all the time, such as Events and Leases: {0}.', keysText(routine)),
  ]
    .filter(Boolean)
    .join(' ');
}

export function describeCounts(comparison: Comparison, counts: Counts): string {
  return kinds
    .filter(kind => counts[kind] > 0)
    .map(kind => `${numberText(counts[kind])} ${kindText(comparison, kind)}`)
    .join(', ');
}

function directorySection(differences: Differences): ReportSection {
  const { directories } = differences;
  return {
    title: directories.length < maxDirectories ? l10n.t('Directories') : l10n.t('Largest Directories'),
    // A terminal cannot fold the namespaces, and two summaries would push the keys off the screen.
    isOptional: differences.namespaces.length > 0,
    table: buildTable(directories, [
      { title: l10n.t('Directory'), cell: ({ name }) => [{ code: shortened(name) }] },
      { title: l10n.t('Keys'), cell: ({ counts }) => describeCounts(differences.comparison, counts) },
    ]),
  };
}

function namespaceSection(differences: Differences): ReportSection {
  const { comparison, namespaces } = differences;
  return {
    title: l10n.t('Namespaces With Most Differences'),
    isFolded: true,
    table: buildTable(namespaces, [
      { title: l10n.t('Namespace'), cell: ({ name }) => [{ code: nameText(name) }] },
      { title: l10n.t('Keys'), cell: counts => describeCounts(comparison, counts) },
    ]),
  };
}

function keySection(differences: Differences): ReportSection {
  const { request } = differences.comparison;
  const rows = differences.rows.items;
  // The keys of two prefixes have only their ends in common.
  const start = hasTwoPrefixes(request) ? request.prefix.length : 0;
  const rowName = ({ key }: ListedDifference) => shownKey(key.subarray(start)) || shownKey(key);
  return {
    title: l10n.t('Keys'),
    text: rows.length < differences.rows.total ? pageText(differences.rows) : undefined,
    table: {
      keepsRows: true,
      ...buildTable(rows, [
        { title: l10n.t('Key'), cell: row => [{ code: rowName(row) }] },
        { title: l10n.t('Difference'), cell: row => differenceText(differences, row) },
      ]),
    },
  };
}

function differenceText({ comparison, writes }: Differences, row: ListedDifference): string {
  const kind = kindText(comparison, row.kind);
  if (row.isValueMissing) {
    return `${kind} · ${l10n.t('value not available')}`;
  }
  const write = row.isLeaseOnly ? undefined : writes.get(row);
  const words = [write && changeWords({ ...write, change: withoutCompanions(write.change) }), describeLeaseChange(row)];
  return words.some(Boolean) ? `${kind}: ${words.filter(Boolean).join(' · ')}` : kind;
}
