import * as l10n from '@vscode/l10n';
import { buildTable } from '#report/buildTable';
import { about } from '#report/buttons';
import { changeWords, withoutCompanions } from '#report/changeWords';
import { quoted, shownKey } from '#report/keyInput';
import { keysText, nameText, numberText, shortened } from '#report/messageText';
import type { Prose, ReportAction, ReportSection, ReportView } from '#report/reportView';
import { revisionText } from '#report/revisionText';
import { goodIfSeen, type Verdict } from '#report/verdict';
import type { Medium } from '../../capability';
import { headlineWithPage, pageText } from '../../listed';
import type { Comparison } from './comparison';
import { type ComparisonButton, keysButtons, kindText } from './comparisonButtons';
import { hasTwoPrefixes, type Side } from './comparisonRequest';
import { findLeaseChange, type ListedDifference, maxListed } from './differenceList';
import {
  addFilter,
  type Counts,
  type DifferenceFilter,
  type Differences,
  largestDirectories,
  maxDirectories,
  namespaceName,
} from './selectDifferences';

type Section = ReportSection<ComparisonButton>;
type Action = ReportAction<ComparisonButton>;

/** With fewer differences, their list is clearer than one of their groups. */
const minForGroups = 30;
const kinds = ['created', 'changed', 'deleted'] as const;

/** Returns what has changed between two states, or how two places differ. */
export function comparisonReport(differences: Differences, medium?: Medium): ReportView<ComparisonButton> {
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
    verdictActions: verdictButtons(differences),
    sections: [...groups, keySection(differences, medium)].filter(({ table }) => table?.rows.length),
    actions: [
      { id: 'swap', label: l10n.t('Swap Sides') },
      { id: 'compareAgain', label: l10n.t('Compare Again'), isRefresh: true },
    ],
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
  const { comparison, selection, counts, rows } = differences;
  const { left, right, isLimited, progress } = comparison;
  // Keys that a corrupted file or a log without its beginning lacks look the same as deleted keys.
  const isComplete = !isLimited && left.source.gap !== 'file' && right.source.gap !== 'file';
  const level = isComplete && !isMixedUp(comparison) ? 'information' : 'warning';
  const detail = verdictDetail(differences);
  if (rows.total > 0) {
    return { level, sentence: headlineWithPage(countsText(comparison, counts), rows), detail };
  }
  if (selection.filter) {
    return { level, sentence: l10n.t('No differences with this filter.'), detail };
  }
  if (isComplete && progress?.total === 0) {
    return { level, sentence: l10n.t('Neither side has any keys to compare.'), detail };
  }
  // A later selection is made only from the differences that were kept.
  const isEachCounted = differences.routine === comparison.listed.length + comparison.unlisted;
  return goodIfSeen(
    isComplete && isEachCounted,
    { sentence: l10n.t('No differences'), detail },
    { level, sentence: l10n.t('No differences were found, but keys can be missing'), detail },
  );
}

function verdictDetail({ comparison, selection: { filter }, routine }: Differences): string {
  const { isOtherCluster, arePlaces, unlisted, restored } = comparison;
  return [
    isOtherCluster && arePlaces && clustersText(),
    filter && l10n.t('Filter: {0}. The buttons act only on these keys.', shortened(filter.name)),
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

function countsText(comparison: Comparison, counts: Counts): string {
  return kinds
    .filter(kind => counts[kind] > 0)
    .map(kind => `${numberText(counts[kind])} ${kindText(comparison, kind)}`)
    .join(', ');
}

function verdictButtons({ comparison, selection, keys, routine }: Differences): readonly Action[] {
  const buttons: Action[] = [];
  if (keys.length > 0) {
    const all = keysButtons(comparison, keys);
    buttons.push(...all.filter(({ id }) => id === 'restore' || id === 'copyLeft' || id === 'copyRight'));
    buttons.push({ id: 'menu', label: l10n.t('More…'), [about]: keys });
  }
  if (routine > 0) {
    buttons.push({ id: 'select', label: l10n.t('Show Events and Leases'), [about]: { ...selection, all: true } });
  }
  if (selection.filter) {
    buttons.push({ id: 'select', label: l10n.t('Remove Filter'), [about]: { ...selection, filter: undefined } });
  }
  return buttons;
}

function filterButton({ selection }: Differences, filter: DifferenceFilter, label = shortened(filter.name)): Action {
  return { id: 'select', label, [about]: addFilter(selection, filter) };
}

function directorySection(differences: Differences): Section {
  const directories = largestDirectories(differences);
  return {
    title: directories.length < maxDirectories ? l10n.t('Directories') : l10n.t('Largest Directories'),
    // A terminal cannot fold the namespaces, and two summaries would push the keys off the screen.
    isOptional: differences.namespaces.length > 0,
    table: {
      ...buildTable(directories, [
        { title: l10n.t('Directory'), cell: ({ name }) => [{ code: shortened(name) }] },
        { title: l10n.t('Keys'), cell: ({ counts }) => countsText(differences.comparison, counts) },
      ]),
      rowLinks: directories.map(directory => filterButton(differences, directory)),
    },
  };
}

function namespaceSection(differences: Differences): Section {
  const { comparison, namespaces } = differences;
  const inNamespace = (name: string): DifferenceFilter => ({
    name,
    matches: ({ key }) => namespaceName(key, comparison.etcdPrefixes) === name,
  });
  return {
    title: l10n.t('Namespaces With Most Differences'),
    isFolded: true,
    table: {
      ...buildTable(namespaces, [
        { title: l10n.t('Namespace'), cell: ({ name }) => [{ code: nameText(name) }] },
        { title: l10n.t('Keys'), cell: counts => countsText(comparison, counts) },
      ]),
      rowLinks: namespaces.map(({ name }) => filterButton(differences, inNamespace(name))),
    },
  };
}

function keySection(differences: Differences, medium: Medium | undefined): Section {
  const { request } = differences.comparison;
  const rows = differences.rows.items;
  // The keys of two prefixes have only their ends in common.
  const start = hasTwoPrefixes(request) ? request.prefix.length : 0;
  const rowName = ({ key }: ListedDifference) => shownKey(key.subarray(start)) || shownKey(key);
  return {
    title: l10n.t('Keys'),
    text: omissionText(differences, medium),
    tasks: [
      ...kindButtons(differences),
      { id: 'askFilter', label: l10n.t('Filter…') },
      { id: 'askKeys', label: l10n.t('Select Keys…') },
    ],
    table: {
      keepsRows: true,
      ...buildTable(rows, [
        { title: l10n.t('Key'), cell: row => [{ code: rowName(row) }] },
        { title: l10n.t('Difference'), cell: row => differenceText(differences, row) },
      ]),
      rowLinks: rows.map(row => ({ id: 'openDifference', label: rowName(row), [about]: row })),
      rowActions: rows.map(row => ({ id: 'menu', label: l10n.t('Actions for {0}', rowName(row)), [about]: [row] })),
    },
  };
}

function omissionText({ rows }: Differences, medium: Medium | undefined): Prose | undefined {
  const { items, total } = rows;
  if (items.length === total) {
    return undefined;
  }
  if (medium === 'tab') {
    return [l10n.t('Only the first {0} rows are listed. Use the filter to find others.', numberText(items.length))];
  }
  return pageText(rows);
}

function kindButtons(differences: Differences): readonly Action[] {
  const present = kinds.filter(kind => differences.counts[kind] > 0);
  if (present.length < 2) {
    return [];
  }
  return present.map(kind => {
    const name = kindText(differences.comparison, kind);
    return filterButton(differences, { name, matches: each => each.kind === kind }, l10n.t('Show: {0}', name));
  });
}

function differenceText({ comparison, writes }: Differences, row: ListedDifference): string {
  const kind = kindText(comparison, row.kind);
  if (row.isValueMissing) {
    return `${kind} · ${l10n.t('value not available')}`;
  }
  const write = row.isLeaseOnly ? undefined : writes.get(row);
  const words = [write && changeWords({ ...write, change: withoutCompanions(write.change) }), leaseText(row)];
  return words.some(Boolean) ? `${kind}: ${words.filter(Boolean).join(' · ')}` : kind;
}

function leaseText(row: ListedDifference): string | undefined {
  const change = findLeaseChange(row);
  return change && { added: l10n.t('lease added'), removed: l10n.t('lease removed') }[change];
}
