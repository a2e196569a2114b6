import * as l10n from '@vscode/l10n';
import { gapSentence } from '../../../capabilities/completeness';
import { hasTwoPrefixes, type ListedDifference, type Side } from '../../../capabilities/recovery';
import { sourceGaps } from '../../../capabilities/sourceGaps';
import { isObjectKey } from '../../../capabilities/values/documentFormat';
import { emptyBytes } from '../../../core/base/bytes';
import { groupBy } from '../../../core/base/collections';
import type { DifferenceKind } from '../../../core/keyspace/compare/compareKeyspaces';
import { delimitersFrom, nextDelimiter } from '../../../core/keyspace/delimiters';
import { keyText } from '../../../core/keyspace/keyText';
import { namespaceOfKey } from '../../../core/kubernetes/registryObjects';
import type { Button } from '../../../report/buttons';
import { isFile } from '../../../report/connectionConfiguration';
import { quoted, shownKey } from '../../../report/keyInput';
import { keysText, numberText, shortened } from '../../../report/messageText';
import { offeredActions, type ReportAction, type ReportSection, type ReportView } from '../../../report/reportView';
import { type Connections, isReadOnly } from '../../shared/connections/connection';
import { defineActionIds, type PageAction } from '../../shared/panels/actionIds';
import { delimiterOf } from '../../shared/settings';
import type { Compared } from './compare';
import { areTwoPlaces, placeName } from './comparedPlaces';
import { nameOf, sideText } from './openDifference';

/** A part of the differences. */
export interface Part {
  /** Empty for all of them. */
  readonly name: string;
  readonly keys: readonly ListedDifference[];
}

export interface ShownComparison extends Compared {
  readonly shown: Part;
  /** Part of the id of each row's actions, so that a click on a former table does nothing. */
  readonly tableVersion: number;
}

export const comparisonActions = defineActionIds({
  plain: ['all', 'filter', 'select', 'compare', 'swap', 'menu', 'restore', 'copyLeft', 'copyRight'],
  indexed: ['kind', 'directory', 'open', 'menu'],
});
export type ComparisonAction = PageAction<typeof comparisonActions>;

const maxRows = 300;
/** With fewer differences, their list is clearer than one of their directories. */
const minForDirectories = 30;
const maxDirectories = 50;
const kinds = ['created', 'changed', 'deleted'] as const;

/** Returns What Changed between two states, or how two places differ. */
export function comparisonView(connections: Connections, content: ShownComparison): ReportView<Button> {
  const { request, listed, shown, restored, unlisted, progress, tableVersion, takenAt } = content;
  const countsOf = (keys: readonly ListedDifference[]) =>
    byKind(connections, content, keys)
      .map(part => `${numberText(part.keys.length)} ${part.name}`)
      .join(', ');
  const sideOf = (side: Side, prefix = request.prefix) =>
    `${prefix.length > 0 ? `${quoted(prefix)} ` : ''}${sideText(connections, request[side].connectionId, progress?.[`${side}Revision`])}`;
  const rows = shown.keys.slice(0, maxRows);
  const names = rows.map(
    ({ key }) => shownKey(hasTwoPrefixes(request) ? key.subarray(request.prefix.length) : key) || shownKey(key),
  );
  const directories = byDirectory(connections, content);
  const ofKinds = byKind(connections, content, shown.keys);
  const gaps = gapsOf(connections, content);
  const numbered = (kind: Extract<ComparisonAction, { index: number }>['kind'], labels: readonly string[]) =>
    labels.map((label, index) => ({ id: comparisonActions.format({ kind, index }, tableVersion), label }));
  const detail = [
    shown.name && l10n.t('Filter: {0}. The buttons act only on these keys.', shortened(shown.name)),
    unlisted > 0 && l10n.t('{0} more differences are not listed. Compare a longer prefix.', numberText(unlisted)),
    restored > 0 && l10n.t('Not listed, because they were restored and only have new uids: {0}.', keysText(restored)),
  ];
  const sections: readonly ReportSection<Button>[] = [
    {
      title: directories.length < maxDirectories ? l10n.t('Directories') : l10n.t('Largest Directories'),
      table: {
        rows: directories.map(({ name, keys }) => [[name], [countsOf(keys)]]),
        rowLinks: numbered(
          'directory',
          directories.map(({ name }) => name),
        ),
      },
    },
    {
      title: l10n.t('Keys'),
      ...(shown.keys.length > maxRows && {
        text: [l10n.t('Only the first {0} rows are listed. Use the filter to find others.', numberText(maxRows))],
      }),
      tasks: [
        ...numbered('kind', ofKinds.length > 1 ? ofKinds.map(({ name }) => l10n.t('Show: {0}', name)) : []),
        { id: 'filter', label: l10n.t('Filter…') },
        { id: 'select', label: l10n.t('Select Keys…') },
      ],
      table: {
        rows: rows.map(({ kind, isValueMissing }, index) => [
          [names[index] ?? ''],
          [kindText(connections, content, kind), isValueMissing ? ` · ${l10n.t('value not available')}` : ''],
        ]),
        rowLinks: numbered('open', names),
        rowActions: numbered(
          'menu',
          names.map(name => l10n.t('Actions for {0}', name)),
        ),
      },
    },
  ];
  const none =
    listed.length > 0
      ? l10n.t('No differences with this filter.')
      : l10n.t('No differences in {0} keys.', numberText(progress?.compared ?? 0));
  const forAll = keyActions(connections, content, shown.keys).filter(({ id }) => /^(restore|copy)/.test(id));
  return {
    title: l10n.t('What Changed'),
    facts: [
      `${sideOf('left', request.leftPrefix)} ${areTwoPlaces(connections, request) ? '↔' : '→'} ${sideOf('right')}`,
    ],
    takenAt,
    ...(gaps.length > 0 && { notice: [gaps.join(' ')] }),
    verdict: {
      level: gaps.length > 0 ? 'warning' : 'information',
      sentence: countsOf(shown.keys) || none,
      detail: detail.filter(Boolean).join(' '),
    },
    verdictActions: [
      ...forAll,
      ...(rows.length > 0 ? [{ id: 'menu', label: l10n.t('More…') }] : []),
      ...(shown.name ? [{ id: 'all', label: l10n.t('Remove Filter') }] : []),
    ],
    sections: sections.filter(({ table }) => table?.rows.length),
    actions: [
      { id: 'swap', label: l10n.t('Swap Sides') },
      { id: 'compare', label: l10n.t('Compare Again'), isRefresh: true },
    ],
  };
}

/** Returns what can be done with some keys. */
export function keyActions(
  connections: Connections,
  { request, listed, etcdPrefixes }: Compared,
  keys: readonly ListedDifference[],
): readonly ReportAction<Button>[] {
  const arePlaces = areTwoPlaces(connections, request);
  const isWritable = (side: Side) => {
    const connection = connections.find(request[side].connectionId);
    return connection && !isReadOnly(connection) && !isFile(connection);
  };
  // An earlier revision cannot be written to. Only restoring writes to the current one instead.
  const isCurrent = (side: Side) => isWritable(side) && request[side].revision === undefined;
  const has = (side: Side) => keys.some(each => each[side]);
  const nameOf = (side: Side) => placeName(connections, request, side);
  const [first] = keys;
  const isNamespace = first?.kind === 'deleted' && namespaceOfKey(first.key, etcdPrefixes);
  const several = keys.length < listed.length ? l10n.t('Restore These Keys…') : l10n.t('Restore All…');
  const single = isNamespace ? l10n.t('Restore Namespace and Its Objects…') : l10n.t('Restore This Key…');
  const restore = keys.length > 1 ? several : single;
  return offeredActions(
    [!arePlaces && has('left') && isWritable('right'), 'restore', restore],
    [arePlaces && has('left') && isCurrent('right'), 'copyRight', l10n.t('Copy to {0}…', nameOf('right'))],
    [arePlaces && has('right') && isCurrent('left'), 'copyLeft', l10n.t('Copy to {0}…', nameOf('left'))],
    [keys.length === 1 && (arePlaces || has('right')), 'openKey', l10n.t('Open Key')],
    [true, 'keyNames', l10n.t('Copy Key')],
    [
      keys.some(({ key, left }) => left && isObjectKey(key, etcdPrefixes)),
      'manifests',
      l10n.t('Export as YAML for kubectl apply…'),
    ],
    [true, 'list', l10n.t('Export List…')],
    [!has('left') && isCurrent('right'), 'delete', l10n.t('Delete from {0}…', nameOf('right'))],
    [arePlaces && !has('right') && isCurrent('left'), 'delete', l10n.t('Delete from {0}…', nameOf('left'))],
  );
}

/** Returns what distinguishes the sides of a key, such as "deleted", or "only in staging" for two places. */
export function kindText(connections: Connections, { request }: Compared, kind: DifferenceKind): string {
  if (!areTwoPlaces(connections, request)) {
    return { created: l10n.t('created'), changed: l10n.t('changed'), deleted: l10n.t('deleted') }[kind];
  }
  return kind === 'changed'
    ? l10n.t('different')
    : l10n.t('only in {0}', placeName(connections, request, kind === 'created' ? 'right' : 'left'));
}

export function byKind(
  connections: Connections,
  compared: Compared,
  keys: readonly ListedDifference[],
): readonly Part[] {
  return kinds
    .map(kind => ({ name: kindText(connections, compared, kind), keys: keys.filter(each => each.kind === kind) }))
    .filter(part => part.keys.length > 0);
}

/** Returns the largest directories on the first level at which the shown keys differ. */
export function byDirectory(connections: Connections, { request, shown: { keys } }: ShownComparison): readonly Part[] {
  const configuration = connections.find(request.right.connectionId)?.configuration;
  if (!configuration || keys.length < minForDirectories) {
    return [];
  }
  const delimiters = delimitersFrom(delimiterOf(configuration));
  // A few keys at either end, such as `compact_rev_key`, must not move that level to the top.
  const [first = emptyBytes, last = emptyBytes] = [keys[2]?.key, keys.at(-3)?.key];
  const shared = first.findIndex((byte, index) => byte !== last[index]);
  const directoryOf = ({ key }: ListedDifference) =>
    keyText(key.subarray(0, nextDelimiter(key, delimiters, shared < 0 ? first.length : shared)?.end ?? 0));
  return Array.from(groupBy(keys, directoryOf), ([name, own]) => ({ name: shortened(name), keys: own }))
    .filter(part => part.name !== '')
    .sort((a, b) => b.keys.length - a.keys.length)
    .slice(0, maxDirectories);
}

/** Keys that a corrupted file or a log without its beginning lacks look the same as deleted keys. */
function gapsOf(connections: Connections, { request, isLimited, areOthers }: Compared): readonly string[] {
  const ofFiles = [request.left, request.right].flatMap(({ connectionId, revision }) => {
    const source = connections.find(connectionId)?.source;
    const gaps = source?.file ? sourceGaps(source, revision) : [];
    return gaps.map(gap => `${nameOf(connections, connectionId)}: ${gapSentence(gap)}`);
  });
  const isMixedUp = areOthers && !areTwoPlaces(connections, request);
  return [
    ...(isMixedUp ? [l10n.t('⚠ THESE KEYS ARE FROM A DIFFERENT CLUSTER.')] : []),
    ...new Set(ofFiles),
    ...(isLimited ? [gapSentence('permissions')] : []),
  ];
}
