/** What etcdscope has observed and done, which What Changed lists with the writes of others. */
import * as l10n from '@vscode/l10n';
import { count, oneOf, record, type ShapeType, text } from '#core/base/shape';
import { buildTable } from '#report/buildTable';
import type { ReportSection } from '#report/reportView';

/** The maximum number of entries, for all connections together. */
export const maxEntries = 1000;
/** The maximum length of an entry, in characters. */
export const maxSentence = 600;

export const journalEntry = record({
  connectionId: text(500),
  /** Milliseconds since 1970. */
  time: count,
  origin: oneOf('seen', 'done'),
  sentence: text(maxSentence),
});

export type JournalEntry = ShapeType<typeof journalEntry>;

export function journalSection(entries: readonly JournalEntry[], timeText: (time: number) => string): ReportSection {
  const origins = { seen: l10n.t('observed'), done: l10n.t('action') };
  return {
    title: l10n.t('What etcdscope Saw and Did'),
    table: buildTable(entries, [
      { title: l10n.t('Time'), cell: ({ time }) => timeText(time) },
      {
        title: l10n.t('What happened'),
        cell: ({ origin, sentence }) => [{ strong: `${origins[origin]}: ` }, sentence],
      },
    ]),
  };
}
