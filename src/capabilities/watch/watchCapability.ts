import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import { interleave } from '#core/base/concurrency';
import { EtcdscopeError, throwIfAborted, throwUnless } from '#core/base/errors';
import { type KeyRange, prefixRange } from '#core/base/keyRange';
import { laterRevision } from '#core/base/keyValue';
import { count, type Shape, type ShapeType } from '#core/base/shape';
import type { WatchOptions, WatchUpdate } from '#core/etcd/watchKeys';
import { settleAsFact } from '#core/health/fact';
import { keyText } from '#core/keyspace/keyText';
import { commonReadableParts } from '#core/keyspace/readableKeyspace';
import { buildTable, type TableColumn } from '#report/buildTable';
import { writerWords } from '#report/changeWords';
import { errorSentence } from '#report/errors/errorSentences';
import { partsText } from '#report/errors/errorSubject';
import { keyFromInput, noKeysText, prefixFromInput } from '#report/keyInput';
import { numberText, numberTexts, shortened } from '#report/messageText';
import type { ReportView } from '#report/reportView';
import { jsonLine } from '#report/writers/dataFormats';
import { type Capability, field, inputOf, jsonFormat, type RunContext } from '../capability';
import { collectPage, headlineWithPage, type Listed, limitField, pageText } from '../listed';
import { namespaceFields, prefixField, rangeFields } from '../nameFields';
import { resolveRevision } from '../resolveRevision';
import type { ClusterSource } from '../source';
import { describeEvent, type Write, type WriteOptions, writeWords } from './describeEvent';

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

/** Milliseconds of silence after which a watch with an end asks whether its replay is complete. */
const replaySilence = 400;

/**
 * Yields writes and states of the connection: an error sentence when the watch is interrupted, an empty string when it
 * is established.
 */
async function* watch(
  source: ClusterSource,
  input: Input,
  context: RunContext,
  onGap: (sentence: string) => void,
  hasWholeValues = false,
): AsyncGenerator<Write | string> {
  throwIfAborted(context.signal);
  const { store, configuration } = source;
  const key = prefixFromInput(input.prefix ?? '');
  const range = chooseRange(key, input, context);
  const ranges = await findPermittedRanges(source, range, context);
  // Keys that were deleted can still have a history.
  if (key.length > 0 && !input.rangeEnd && input.since === undefined) {
    await warnIfEmpty(store, key, range, context);
  }
  const since = await resolveStart(store, input, context);
  const newest = store.history.known?.revision ?? 0n;
  // The user may be permitted to read only these ranges.
  const readRevision = async () => (await store.range({ ...(ranges[0] ?? range), countOnly: true }, context)).revision;
  const describing: WriteOptions = {
    etcdPrefixes: store.etcdPrefixes,
    replayedUpTo: since === undefined ? undefined : await readRevision(),
    hasWholeValues,
    hasPreviousValues: input.prevKv === true && !context.conceal,
    includesSecrets: input.includeSecrets === true && !context.conceal,
  };
  const reached = ranges.map(() => since ?? newest);
  const ended = new AbortController();
  const timer = input.seconds === undefined ? undefined : setTimeout(() => ended.abort(), input.seconds * 1000);
  const signal = AbortSignal.any(presentItems([ended.signal, context.signal]));
  try {
    const options = {
      previous: true,
      isVerified: true,
      signal,
      ...(since !== undefined && { startRevision: since + 1n }),
      ...(since !== undefined && timer && { silentMilliseconds: replaySilence }),
    };
    const watches = ranges.map(each => watchAcrossGaps(store, { ...each, ...options }, onGap));
    for await (const { index, item: updates } of interleave(watches)) {
      for (const update of updates) {
        if (update.type === 'put' || update.type === 'delete') {
          reached[index] = laterRevision(reached[index] ?? 0n, update.modRevision);
          yield await describeEvent(update, describing, context);
        } else if (update.type === 'progress') {
          reached[index] = laterRevision(reached[index] ?? 0n, update.revision);
        } else if (update.type !== 'confirmed') {
          yield describeConnectionState(update, configuration);
        }
      }
    }
    if (ended.signal.aborted && reached.some(revision => revision < newest)) {
      onGap(unfinishedText());
    }
  } finally {
    clearTimeout(timer);
    ended.abort();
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

/** Continues at the oldest revision if the next one was compacted while the watch was interrupted. */
async function* watchAcrossGaps(
  store: ClusterSource['store'],
  options: WatchOptions,
  onGap: (sentence: string) => void,
): AsyncGenerator<readonly WatchUpdate[]> {
  let { startRevision } = options;
  let hasStarted = false;
  for (;;) {
    try {
      for await (const updates of store.watch({ ...options, startRevision })) {
        hasStarted ||= updates.some(({ type }) => type !== 'live');
        yield updates;
      }
      return;
    } catch (error) {
      throwUnless(error, 'revision.compacted');
      const { revision, compactRevision } = error.facts;
      // A start that the user has asked for is not moved, and each attempt must begin later than the one before.
      const isAskedFor = options.startRevision !== undefined && !hasStarted;
      if (isAskedFor || revision === undefined || compactRevision === undefined || compactRevision < revision) {
        throw error;
      }
      onGap(
        l10n.t(
          'Writes can be missing: the revisions {from} to {to} were compacted before the watch could read them. It continues after them.',
          { from: String(revision), to: String(compactRevision) },
        ),
      );
      startRevision = compactRevision + 1n;
    }
  }
}

/** Each range of a watch requires its own stream. */
const maxRanges = 32;

/**
 * Returns the parts of a range that the user can read, and names them if they are not all of it.
 * @throws EtcdscopeError `auth.permissionDenied` if there are none, or too many.
 */
async function findPermittedRanges(
  { store, readable }: ClusterSource,
  range: KeyRange,
  { signal, warn }: RunContext,
): Promise<readonly KeyRange[]> {
  // If the permissions cannot be read, as without a quorum, the watch itself finds out.
  const { value: parts } = await settleAsFact(readable.parts({ signal }));
  const permitted = commonReadableParts(range, [parts]);
  if (!permitted) {
    return [range];
  }
  if (permitted.length === 0 || permitted.length > maxRanges) {
    throw new EtcdscopeError('auth.permissionDenied', { endpoint: store.endpoints[0] });
  }
  warn?.(
    l10n.t('The user {user} can read only a part of these keys. The watch covers {keys}.', {
      user: shortened(store.user ?? ''),
      keys: partsText(permitted) ?? '',
    }),
  );
  return permitted;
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

function describeConnectionState(update: WatchUpdate, configuration: ClusterSource['configuration']): string {
  return update.type === 'reconnecting' ? errorSentence(update.error, { all: [{ configuration }] }) : '';
}

function interruptedText(): string {
  return l10n.t('The watch was interrupted, so writes can be missing.');
}

function unfinishedText(): string {
  return l10n.t('Writes can be missing: the watch ended before the member confirmed that it had sent its history.');
}

function streamOf(lineOf: (write: Write) => string, { hasWholeValues = false } = {}) {
  return async function* (source: ClusterSource, input: Input, context: RunContext) {
    let written = 0;
    let isInterrupted = false;
    for await (const each of watch(source, input, context, gap => context.warn?.(gap), hasWholeValues)) {
      if (typeof each !== 'string') {
        yield lineOf(each);
        if (++written === input.limit) {
          return;
        }
      } else if (isInterrupted !== (each !== '')) {
        isInterrupted = !isInterrupted;
        context.warn?.(isInterrupted ? l10n.t('Reconnecting. {0}', each) : l10n.t('The watch has reconnected.'));
      }
    }
    // A person who stops a watch has seen that it was reconnecting. A script with --seconds has not.
    if (isInterrupted && !context.signal?.aborted) {
      context.completeness?.omit(interruptedText());
    }
  };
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
    const gaps: string[] = [];
    async function* writes(): AsyncGenerator<Write> {
      const noting = { ...context, warn: (note: string) => notes.push(note) };
      for await (const each of watch(source, { ...input, seconds }, noting, gap => gaps.push(gap))) {
        if (typeof each === 'string') {
          isInterrupted = each !== '';
        } else {
          yield each;
        }
      }
    }
    const listed = await collectPage(writes(), input);
    throwIfAborted(context.signal);
    return {
      name: source.configuration.name,
      seconds,
      writes: listed,
      isInterrupted,
      notes: listed.total === 0 ? [...gaps, ...notes] : gaps,
    };
  },
  report: watchedReport,
  formats: [jsonFormat(l10n.t('the writes, with their changed fields'))],
  preferredStream: 'text',
  streams: { text: streamOf(textLine), jsonl: streamOf(jsonLine, { hasWholeValues: true }) },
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
      detail: isInterrupted ? interruptedText() : notes.join(' '),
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
