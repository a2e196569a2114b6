import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import type { SpaceReport } from '#core/inspection/measureSpace';
import { emptyTotals, type PrefixTotals, type SpaceTotals } from '#core/inspection/spaceTotals';
import { keyText } from '#core/keyspace/keyText';
import { buildTable } from '#report/buildTable';
import { shownKey } from '#report/keyInput';
import { nameText, numberText, textLanguage } from '#report/messageText';
import { quantityText } from '#report/quantityText';
import type { Prose, ReportSection } from '#report/reportView';
import { type EarlierAnalysis, minInterval, type SpaceAnalysis } from './spaceAnalysis';

const maxRows = 20;

/** The database file has only a size. */
interface ChangeRow extends Partial<SpaceTotals> {
  readonly name: Prose;
}

/** Returns what has changed since the analysis before, by the first levels. */
export function changesSection({ report, before, takenAt, database }: SpaceAnalysis): readonly ReportSection[] {
  if (!before) {
    return [];
  }
  const changes = changesOf(before, report).slice(0, maxRows);
  const rows: ChangeRow[] = [{ name: [l10n.t('All keys')], ...difference(report.root, before.whole) }];
  if (database && before.database) {
    rows.push({ name: [l10n.t('Database file')], bytes: database.size - before.database.size });
  }
  rows.push(...changes.map(({ prefix, ...totals }) => ({ name: [{ code: shownKey(prefix) }], ...totals })));
  const title = l10n.t('What Has Changed');
  return before.source === undefined && before.revision === report.revision
    ? [{ title, text: [l10n.t('Nothing has been written since {time}.', { time: before.time })] }]
    : [
        {
          title,
          text: presentItems([
            before.source === undefined
              ? l10n.t('Compared with the analysis of {time}.', { time: before.time })
              : l10n.t('Compared with {name}, revision {revision}.', {
                  name: nameText(before.source),
                  revision: numberText(Number(before.revision)),
                }),
            before.source === undefined &&
              takenAt - before.takenAt < minInterval &&
              database &&
              l10n.t(' Analyze again 10 minutes after it to see when the database reaches its quota.'),
          ]),
          table: buildTable(rows, [
            { title: l10n.t('Prefix'), cell: ({ name }) => name },
            { title: l10n.t('Size'), cell: ({ bytes }) => signedText(bytes, 'bytes'), isNumber: true },
            { title: l10n.t('Keys'), cell: ({ keys }) => signedText(keys, 'count'), isNumber: true },
            { title: l10n.t('Writes'), cell: ({ writes }) => signedText(writes, 'count'), isNumber: true },
          ]),
        },
      ];
}

function signedText(value: number | undefined, unit: 'bytes' | 'count'): string {
  return value === undefined ? '' : `${formatSign(value)}${quantityText(Math.abs(value), unit, textLanguage)}`;
}

function formatSign(value: number): string {
  if (value > 0) {
    return '+';
  }
  return value < 0 ? '−' : '';
}

/** Returns the prefixes of the first levels that are larger than in the analysis before, by `keyText`. */
export function grownPrefixes({ report, before }: SpaceAnalysis): ReadonlySet<string> {
  const changes = before ? changesOf(before, report) : [];
  return new Set(changes.filter(({ bytes }) => bytes > 0).map(({ prefix }) => keyText(prefix)));
}

function difference(now: SpaceTotals, earlier: SpaceTotals): SpaceTotals {
  return {
    keys: now.keys - earlier.keys,
    bytes: now.bytes - earlier.bytes,
    writes: now.writes - earlier.writes,
    past: now.past - earlier.past,
  };
}

/**
 * Returns the prefixes whose sums have changed, the largest change first, also those that are gone. None if one side
 * had too many to keep.
 */
function changesOf(before: EarlierAnalysis, { prefixes }: SpaceReport): readonly PrefixTotals[] {
  if (before.prefixes.length === 0 || prefixes.length === 0) {
    return [];
  }
  const byPrefix = (entries: readonly PrefixTotals[]) => new Map(entries.map(entry => [keyText(entry.prefix), entry]));
  const earlier = byPrefix(before.prefixes);
  const now = byPrefix(prefixes);
  return [...new Map([...earlier, ...now])]
    .map(([name, { prefix }]) => ({
      prefix,
      ...difference(now.get(name) ?? emptyTotals, earlier.get(name) ?? emptyTotals),
    }))
    .filter(({ bytes, keys, writes }) => bytes !== 0 || keys !== 0 || writes !== 0)
    .sort((a, b) => Math.abs(b.bytes) - Math.abs(a.bytes) || b.writes - a.writes || a.prefix.length - b.prefix.length);
}
