import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import type { RankedKey, SpaceCause, SpaceReport } from '#core/inspection/measureSpace';
import type { SpaceArea, SpaceTotals } from '#core/inspection/spaceTotals';
import { keyText } from '#core/keyspace/keyText';
import { type EtcdPrefixes, registryDirectoryName } from '#core/kubernetes/registryPath';
import { buildTable } from '#report/buildTable';
import { about, type ButtonAbout, type PlainButton } from '#report/buttons';
import { counted, gapText } from '#report/foundObjects';
import { shownKey } from '#report/keyInput';
import { bytesText, keysText, nameText, numberText, textLanguage } from '#report/messageText';
import { quantityText, shareText } from '#report/quantityText';
import {
  againAction,
  exportAction,
  offeredActions,
  type ReportAction,
  type ReportArea,
  type ReportSection,
  type ReportTable,
  type ReportView,
} from '#report/reportView';
import type { SpaceAnalysis } from './spaceAnalysis';
import { changesSection, grownPrefixes } from './spaceChanges';
import { spaceVerdict } from './spaceVerdict';

/** `actOnKeys` offers what can be done with a key or a prefix. */
export type SpaceButton = PlainButton<'compare'> | ButtonAbout<'actOnKeys', Pick<SpaceArea, 'key' | 'isPrefix'>>;

const maxRows = 20;

export function withoutValueText(count: number): string {
  return l10n.t('{count} keys are not included, because no file has their values.', { count: numberText(count) });
}

/** Returns the text of an analysis. */
export function spaceView(analysis: SpaceAnalysis): ReportView<SpaceButton> {
  const { name, report, time, isPartial } = analysis;
  const { root, revision, isIncomplete, withoutValue } = report;
  return {
    title: l10n.t('Space'),
    facts: [
      name,
      l10n.t('{keys} at revision {revision}', { keys: keysText(root.keys), revision: numberText(revision) }),
      time,
    ],
    ...((isIncomplete || isPartial) && {
      notice: [
        gapText(isPartial ? 'permissions' : 'file'),
        ...(withoutValue > 0 ? [' ', withoutValueText(withoutValue)] : []),
      ],
    }),
    verdict: spaceVerdict(analysis),
    sections:
      root.keys === 0
        ? []
        : presentItems([
            {
              title: l10n.t('What Takes the Space'),
              treemap: {
                measures: presentItems([
                  { name: l10n.t('Size'), unit: 'bytes' },
                  { name: l10n.t('Writes'), unit: 'count' },
                  { name: l10n.t('Keys'), unit: 'count' },
                  root.past > 0 && ({ name: l10n.t('Older Revisions'), unit: 'bytes' } as const),
                ]),
                root: areaView(root, analysis.registries && new Set(analysis.registries), {
                  name: l10n.t('All Keys'),
                  grown: grownPrefixes(analysis),
                }),
              },
            },
            ...changesSection(analysis),
            causeSection(report),
            prefixSection(report),
            { title: l10n.t('Largest Keys'), table: rankingTable(report.largest) },
            report.mostWritten.length > 0 && {
              title: l10n.t('Most Frequently Written Keys'),
              text: [
                l10n.t(
                  'Writes since each key was created. Every write keeps its own copy of the value until the next compaction.',
                ),
              ],
              table: rankingTable(report.mostWritten),
            },
          ]),
    actions: [
      { id: exportAction, label: l10n.t('Export…') },
      { id: 'compare', label: l10n.t('Compare With…') },
      ...offeredActions([analysis.database, 'freeSpace', l10n.t('Free Space…')]),
      { id: againAction, label: l10n.t('Analyze Again'), isRefresh: true },
    ],
  };
}

interface AreaContext {
  readonly name: string;
  readonly grown: ReadonlySet<string>;
}

function areaView(area: SpaceArea, etcdPrefixes: EtcdPrefixes, { name, grown }: AreaContext): ReportArea<SpaceButton> {
  const { key, parts, rest, isPrefix } = area;
  const names = parts.map(part => partName(part, key.length, etcdPrefixes));
  const views = parts.map((part, index) => {
    const own = names[index] ?? '';
    // The resource `nodes` has the keys below `minions`, and a key can have the name of a prefix.
    const isUnique = names.indexOf(own) === names.lastIndexOf(own);
    const shown = isUnique ? own : shownKey(part.key.subarray(key.length));
    return areaView(part, etcdPrefixes, { name: shown, grown });
  });
  const others =
    rest.keys === 0
      ? l10n.t('deleted keys')
      : counted(rest.keys, l10n.t('1 smaller key'), count => l10n.t('{count} smaller keys', { count }));
  return {
    name,
    values: valuesOf(area),
    action: { id: 'actOnKeys', [about]: { key, isPrefix } },
    ...(isPrefix && grown.size > 0 && grown.has(keyText(key)) && { hasGrown: true }),
    ...(isPrefix &&
      parts.length > 0 && {
        // Without a menu: there is no prefix that has only these keys.
        parts: presentItems([
          ...views,
          rest.keys + rest.past > 0 && { name: others, values: valuesOf(rest), isRest: true },
        ]),
      }),
  };
}

function valuesOf({ bytes, writes, keys, past }: SpaceTotals): readonly number[] {
  return [bytes, writes, keys, past];
}

/** Returns the last part of a key, or the name of a resource in kubectl. */
function partName({ key, isPrefix }: SpaceArea, start: number, etcdPrefixes: EtcdPrefixes): string {
  const own = shownKey(key.subarray(start));
  return (
    (isPrefix ? registryDirectoryName(key, etcdPrefixes) : undefined) ?? (own.length > 1 ? own.replace(/\/$/, '') : own)
  );
}

function prefixSection({ largestPrefixes, root }: SpaceReport): ReportSection<SpaceButton> {
  return {
    title: l10n.t('Largest Prefixes'),
    table: {
      ...buildTable(largestPrefixes, [
        { title: l10n.t('Prefix'), cell: ({ prefix }) => [{ code: shownKey(prefix) }] },
        { title: l10n.t('Size'), cell: ({ bytes }) => bytesText(bytes), isNumber: true },
        { title: l10n.t('Share'), cell: ({ bytes }) => shareText(bytes / root.bytes, textLanguage), isNumber: true },
        { title: l10n.t('Keys'), cell: ({ keys }) => quantityText(keys, 'count', textLanguage), isNumber: true },
        {
          title: l10n.t('Writer of the first key'),
          cell: ({ writer }) => (writer === undefined ? '' : nameText(writer)),
        },
      ]),
      rowActions: largestPrefixes.map(({ prefix }) => keysAction(prefix, true)),
    },
  };
}

/** All of these causes are objects of Kubernetes, so other clusters get no section. */
function causeSection({ causes, root }: SpaceReport): ReportSection | undefined {
  const names: Readonly<Record<SpaceCause, string>> = {
    managedFields: l10n.t('Managed fields (within the objects)'),
    events: l10n.t('Events'),
    helmReleases: l10n.t('Helm releases'),
    policyReports: l10n.t('Reports of policy engines'),
    leases: l10n.t('Leases'),
  };
  const rows = (Object.keys(names) as SpaceCause[])
    .map(cause => ({ ...causes[cause], name: names[cause], isPart: cause === 'managedFields' }))
    .filter(({ bytes }) => bytes > 0)
    .sort((a, b) => b.bytes - a.bytes);
  const title = l10n.t('What Often Fills etcd');
  if (rows.length === 0) {
    return undefined;
  }
  const table = buildTable(rows, [
    { title: l10n.t('Cause'), cell: ({ name }) => name },
    { title: l10n.t('Size'), cell: ({ bytes }) => bytesText(bytes), isNumber: true },
    { title: l10n.t('Share'), cell: ({ bytes }) => shareText(bytes / root.bytes, textLanguage), isNumber: true },
    {
      title: l10n.t('Keys'),
      cell: ({ isPart, keys }) => (isPart ? '' : quantityText(keys, 'count', textLanguage)),
      isNumber: true,
    },
    {
      title: l10n.t('Writes'),
      cell: ({ isPart, writes }) => (isPart || writes === 0 ? '' : quantityText(writes, 'count', textLanguage)),
      isNumber: true,
    },
  ]);
  return { title, table };
}

function rankingTable(ranked: readonly RankedKey[]): ReportTable<SpaceButton> {
  const shown = ranked.slice(0, maxRows);
  return {
    ...buildTable(shown, [
      { title: l10n.t('Key'), cell: ({ key }) => [{ code: shownKey(key) }] },
      { title: l10n.t('Size'), cell: ({ bytes }) => bytesText(bytes), isNumber: true },
      // kine does not count the writes of a key.
      { title: l10n.t('Writes'), cell: ({ writes }) => (writes === 0 ? '' : numberText(writes)), isNumber: true },
      { title: l10n.t('Last written by'), cell: ({ writer }) => (writer === undefined ? '' : nameText(writer)) },
    ]),
    rowActions: shown.map(({ key }) => keysAction(key, false)),
  };
}

function keysAction(key: Uint8Array, isPrefix: boolean): ReportAction<SpaceButton> {
  return { id: 'actOnKeys', label: l10n.t('Actions for {name}', { name: shownKey(key) }), [about]: { key, isPrefix } };
}
