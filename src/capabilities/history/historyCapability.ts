import * as l10n from '@vscode/l10n';
import type { ShapeType } from '../../core/base/shape';
import type { HistoryEnd } from '../../core/keyspace/history/liveHistory';
import type { TimeSpan } from '../../core/keyspace/history/revisionClock';
import { keyText } from '../../core/keyspace/keyText';
import { changeWords, unreadText, writerWords } from '../../report/changeWords';
import { keyFromInput } from '../../report/keyInput';
import { numberText } from '../../report/messageText';
import type { ReportView } from '../../report/reportView';
import { revisionText } from '../../report/revisionText';
import { jsonText } from '../../report/writers/dataFormats';
import { argument, type Capability, field, inputOf, required } from '../capability';
import { describing } from '../keyContent';
import { type Listed, pageFields, pageOf, pageText } from '../listed';
import { type SourceFacts, sourceFacts, sourceHeader } from '../sourceFacts';
import { type UnusedFiles, unusedFileNotes, unusedFileText } from './joinFiles';
import { keyHistory } from './keyHistory';
import { readTimes } from './readTimes';
import { readRevisionDetails } from './revisionDetails';
import { type RevisionDetails, revisionRows } from './revisionRow';
import { utcSpanText } from './timeSpanTexts';

const input = inputOf({
  key: argument(required(field.key(l10n.t('The key, which can be deleted.')))),
  from: field.source(l10n.t('A snapshot or a write-ahead log of the same cluster, for older values.')),
  ...pageFields(),
});

interface Write extends Partial<RevisionDetails> {
  readonly type: 'put' | 'delete';
  readonly revision: bigint;
  readonly isEstimate: boolean;
  /** 1 for the write that created the key. */
  readonly version: bigint;
  readonly time?: TimeSpan | undefined;
}

export interface History extends UnusedFiles {
  /** True if the file of `from` has added no revision. */
  readonly isFileUnused: boolean;
  readonly source: SourceFacts;
  readonly key: Uint8Array;
  /** Newest first. */
  readonly writes: Listed<Write>;
  readonly end: HistoryEnd;
}

export const historyCapability: Capability<'keyspace', ShapeType<typeof input>, History> = {
  title: l10n.t('Show History'),
  description: l10n.t('Lists who changed a key, when, and from what to what.'),
  needs: 'keyspace',
  effect: 'reads',
  // The answer is about the writes of a span, which it names.
  ignoredGaps: ['startsLate'],
  input,
  run: async (source, input, context) => {
    const { signal = new AbortController().signal, decrypt } = context;
    const key = keyFromInput(input.key);
    const file = input.from === undefined ? undefined : await context.openSource?.(input.from);
    const { revisions, revision, ...limits } = await keyHistory(source, key, { files: file ? [file] : [], signal });
    const isFileUnused =
      file !== undefined && revisions.every(({ connectionId }) => connectionId !== file.configuration.id);
    const all = revisionRows({ connectionId: source.configuration.id, key }, revisions);
    const rows = await pageOf(all, input);
    const open = async (_target: unknown, value: Uint8Array) => ({
      plaintext: (await decrypt?.({ key, value })) ?? value,
    });
    const describe = describing(context);
    await readRevisionDetails(
      async id => (file?.configuration.id === id ? file : source).wholeReader,
      rows.items,
      { open },
      signal,
      source.etcdPrefixes,
      describe,
    );
    await readTimes(source.reader, rows.items, signal, true);
    const items = rows.items.map(({ written: { type, modRevision, version, isLikely = false }, details, time }) => {
      const exact = details?.origin?.kind === 'writer' ? details.origin.time : undefined;
      const when = exact === undefined ? time : { from: exact, to: exact };
      return { type, revision: modRevision, isEstimate: isLikely, version, time: when, ...details };
    });
    return { source: sourceFacts(source, revision), key, writes: { ...rows, items }, isFileUnused, ...limits };
  },
  report: historyReport,
  fails: ({ writes }) => writes.total === 0,
  formats: [{ ending: 'json', description: l10n.t('each write, with its changed fields'), write: jsonText }],
};

function historyReport({ source, key, writes, end, isFileUnused, ...unused }: History): ReportView {
  const notes = unusedFileNotes(unused);
  const names = { key: keyText(key), count: numberText(writes.total) };
  const ends: Readonly<Record<HistoryEnd, string>> = {
    beginning: '',
    compacted: l10n.t('Earlier revisions were compacted. A snapshot or a write-ahead log can have them.'),
    limit: l10n.t('There can be earlier revisions, which were not searched.'),
  };
  return {
    ...sourceHeader(source),
    title: l10n.t('History'),
    verdict: {
      level: 'information',
      sentence:
        writes.total === 0
          ? l10n.t("No revision of '{key}' was found", names)
          : writes.total === 1
            ? l10n.t("1 revision of '{key}'", names)
            : l10n.t("{count} revisions of '{key}'", names),
      detail: [ends[end], ...(isFileUnused && notes.length === 0 ? [unusedFileText()] : notes)].join(' ').trim(),
    },
    sections: [
      {
        title: l10n.t('Newest First'),
        text: pageText(writes),
        table: {
          head: [[l10n.t('Revision')], [l10n.t('Time')], [l10n.t('Written by')], [l10n.t('Change')]],
          rows: writes.items.map(write => [
            [revisionText(write.revision, write.isEstimate)],
            [utcSpanText(write.time)],
            [writerWords(write.origin)],
            [writeText(write)],
          ]),
          numbers: [0],
        },
      },
    ].filter(() => writes.items.length > 0),
  };
}

function writeText({ type, version, change, kind, size }: Write): string {
  if (type === 'delete') {
    return l10n.t('deleted');
  }
  const words = change && changeWords({ change, kind });
  return words || (version === 1n ? l10n.t('created') : size === undefined ? l10n.t('not read') : unreadText());
}
