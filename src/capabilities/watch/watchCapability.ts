import * as l10n from '@vscode/l10n';
import { throwIfAborted } from '#core/base/errors';
import { type KeyRange, prefixRange } from '#core/base/keyRange';
import { count, type Shape, type ShapeType } from '#core/base/shape';
import { settleAsFact } from '#core/health/fact';
import { keyText } from '#core/keyspace/keyText';
import { buildTable, type TableColumn } from '#report/buildTable';
import { writerWords } from '#report/changeWords';
import { keyFromInput, noKeysText, prefixFromInput } from '#report/keyInput';
import { numberText, numberTexts } from '#report/messageText';
import type { ReportView } from '#report/reportView';
import { jsonLine } from '#report/writers/dataFormats';
import { type Capability, field, inputOf, jsonFormat, type RunContext } from '../capability';
import { collectPage, headlineWithPage, type Listed, limitField, pageText } from '../listed';
import { namespaceFields, prefixField, rangeFields } from '../nameFields';
import { resolveRevision } from '../resolveRevision';
import type { ClusterSource } from '../source';
import { type Write, writeWords } from './describeEvent';
import type { MissedWrites } from './watchGapTexts';
import { type WatchItem, watchWrites } from './watchWrites';

const defaultSeconds = 5;
const maxSeconds = 60;
const seconds: Shape<number> = (value): value is number => count(value) && value >= 1 && value <= maxSeconds;

const input = inputOf({
  prefix: prefixField('watch'),
  ...rangeFields(l10n.t('The name of an object after its type. Or the key before which a range of keys ends.')),
  ...namespaceFields(),
  since: field.text(l10n.t('Begins after a revision, or at a time: 1469, 30m, 02:40 or 2026-12-24T02:40:00Z.')),
  seconds: field.count(
    l10n.t(
      'How long to watch, up to {max}. A report watches for {usual}, a stream until it is stopped.',
      numberTexts({ max: maxSeconds, usual: defaultSeconds }),
    ),
    seconds,
  ),
  limit: limitField(),
  prevKv: { ...field.flag(l10n.t('Also shows the value that each write has replaced.')), isOnlyInTerminal: true },
  includeSecrets: {
    ...field.flag(l10n.t('Shows secret and binary values too. Everyone who can read the output can read them.')),
    revealsSecrets: true,
  },
});
type Input = ShapeType<typeof input>;

export interface Watched {
  readonly name: string;
  readonly seconds: number;
  readonly writes: Listed<Write>;
  /** True if the watch was disconnected when it ended, so that writes can be missing. */
  readonly isInterrupted: boolean;
  readonly notes: readonly string[];
}

/** A watch can run for weeks. Its later gaps are only reported when they occur. */
const maxRememberedGaps = 20;

/** Runs the watch of an input, and adds its gaps to the answer. */
async function* watch(
  source: ClusterSource,
  input: Input,
  context: RunContext,
  hasWholeValues = false,
): AsyncGenerator<WatchItem> {
  const { store } = source;
  const key = prefixFromInput(input.prefix ?? '');
  const range = chooseRange(key, input, context);
  // Keys that were deleted can still have a history.
  if (key.length > 0 && !input.rangeEnd && input.since === undefined) {
    await warnIfEmpty(store, key, range, context);
  }
  const request = {
    range,
    since: await resolveStart(store, input, context),
    seconds: input.seconds,
    hasWholeValues,
    hasPreviousValues: input.prevKv === true && !context.conceal,
    includesSecrets: input.includeSecrets === true && !context.conceal,
  };
  let gaps = 0;
  for await (const item of watchWrites(source, request, context)) {
    if (item.type === 'gap') {
      gaps++;
      context.completeness?.omit(gaps <= maxRememberedGaps ? item.incomplete[0] : l10n.t('There were further gaps.'));
    }
    yield item;
  }
}

function chooseRange(key: Uint8Array, { rangeEnd }: Input, { named }: RunContext): KeyRange {
  if (rangeEnd) {
    return { key: prefixRange(key).key, rangeEnd: keyFromInput(rangeEnd) };
  }
  return named?.kind === 'object' ? { key } : prefixRange(key);
}

/** Returns the revision after which the watch begins; undefined for the present. */
async function resolveStart(store: ClusterSource['store'], { since }: Input, { signal }: RunContext) {
  if (since === undefined) {
    return undefined;
  }
  // `--rev 1` of etcdctl begins after this revision, which no keyspace has.
  return since === '0' ? 0n : (await resolveRevision(store, since, signal)).revision;
}

async function warnIfEmpty(
  store: ClusterSource['store'],
  key: Uint8Array,
  range: KeyRange,
  context: RunContext,
): Promise<void> {
  if ((await settleAsFact(store.range({ ...range, countOnly: true }, context))).value?.count === 0) {
    context.warn?.(
      `${noKeysText(key)} ${l10n.t('The watch shows one once it exists. If you expected a match, check the spelling. An object has the form deploy/NAME -n NAMESPACE.')}`,
    );
  }
}

/** @param lineOfGap Absent for a format that has no place for a gap. */
function streamOf(
  lineOf: (write: Write) => string,
  { hasWholeValues = false, lineOfGap }: { hasWholeValues?: boolean; lineOfGap?: (gap: MissedWrites) => string } = {},
) {
  return async function* (source: ClusterSource, input: Input, context: RunContext) {
    const { warn, unnamedFields } = context;
    let written = 0;
    let isInterrupted = false;
    let lines = '';
    const takeLines = () => {
      const taken = lines === '' ? [] : [lines];
      lines = '';
      return taken;
    };
    try {
      for await (const item of watch(source, input, context, hasWholeValues)) {
        const unnamed = isWrite(item) ? unnamedFields?.takeSentence() : undefined;
        if (!isWrite(item) || unnamed || lines.length > maxHeldCharacters) {
          yield* takeLines();
        }
        if (isWrite(item)) {
          if (unnamed) {
            warn?.(unnamed);
          }
          lines += lineOf(item);
          if (++written === input.limit) {
            return;
          }
        } else if (item.type === 'gap') {
          // The end of a watch can be hours away.
          warn?.(item.incomplete[0]);
          if (lineOfGap) {
            yield lineOfGap(item);
          }
        } else if (item.type === 'connection' && isInterrupted !== (item.problem !== undefined)) {
          isInterrupted = !isInterrupted;
          warn?.(item.problem ? l10n.t('Reconnecting. {0}', item.problem) : l10n.t('The watch has reconnected.'));
        }
      }
    } finally {
      yield* takeLines();
    }
  };
}

/** A write to the output for each line would take longer than the line itself. */
const maxHeldCharacters = 32 * 1024;

function isWrite(item: WatchItem): item is Write {
  return item.type === 'put' || item.type === 'delete';
}

export const watchCapability: Capability<'cluster', Input, Watched> = {
  title: l10n.t('Watch'),
  description: l10n.t('Lists writes as they happen, with who wrote and what changed.'),
  needs: 'cluster',
  effect: 'reads',
  isNeverShortened: true,
  input,
  run: async (source, { seconds = defaultSeconds, ...input }, context) => {
    let isInterrupted = true;
    const notes: string[] = [];
    async function* writes(): AsyncGenerator<Write> {
      const noting = { ...context, warn: (note: string) => notes.push(note) };
      for await (const item of watch(source, { ...input, seconds }, noting)) {
        if (item.type === 'connection') {
          isInterrupted = item.problem !== undefined;
        } else if (isWrite(item)) {
          yield item;
        }
      }
    }
    const listed = await collectPage(writes(), input);
    throwIfAborted(context.signal);
    // Unlike other lists, a watch has no next page.
    if (input.limit === undefined && listed.items.length < listed.total) {
      context.completeness?.omit(
        l10n.t(
          'Only the first {shown} of {total} writes are listed.',
          numberTexts({ shown: listed.items.length, total: listed.total }),
        ),
      );
    }
    const { name } = source.configuration;
    return { name, seconds, writes: listed, isInterrupted, notes: listed.total === 0 ? notes : [] };
  },
  report: watchedReport,
  formats: [jsonFormat(l10n.t('the writes, with their changed fields'))],
  preferredStream: 'text',
  streams: { text: streamOf(textLine), jsonl: streamOf(jsonLine, { hasWholeValues: true, lineOfGap: jsonLine }) },
};

/** The columns of the report, which are also the fields of a line of the stream. */
const writeColumns = [
  { title: l10n.t('Time'), cell: ({ time }) => time ?? '-' },
  { title: l10n.t('Revision'), cell: ({ revision }) => String(revision) },
  { title: l10n.t('Type'), cell: ({ type }) => type },
  { title: l10n.t('Key'), cell: ({ key }) => keyText(key) },
  { title: l10n.t('Written by'), cell: ({ origin }) => writerWords(origin) },
  { title: l10n.t('Change'), cell: writeWords },
] satisfies readonly TableColumn<Write>[];

function textLine(write: Write): string {
  const cells = writeColumns.map(({ cell }) => cell(write));
  return `${cells.join('\t').trimEnd()}\n`;
}

function watchedReport({ name, seconds, writes, isInterrupted, notes }: Watched): ReportView {
  const isCut = pageText(writes).length > 0;
  return {
    title: l10n.t('Watch'),
    facts: [name],
    verdict: {
      level: isInterrupted ? 'warning' : 'information',
      sentence: headlineWithPage(
        l10n.t('Writes received in {seconds} s: {count}', numberTexts({ seconds, count: writes.total })),
        writes,
      ),
      detail: notes.join(' '),
    },
    sections: [
      {
        title: isCut ? l10n.t('The First {0}', numberText(writes.items.length)) : l10n.t('Writes'),
        text: isCut ? [l10n.t('To list more, watch again with a higher limit or a longer prefix.')] : undefined,
        table: buildTable(writes.items, writeColumns),
      },
    ].filter(() => writes.total > 0),
    actions: [],
  };
}
