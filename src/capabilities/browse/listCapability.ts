import * as l10n from '@vscode/l10n';
import { compareBytes } from '#core/base/bytes';
import { presentItems } from '#core/base/collections';
import type { ShapeType } from '#core/base/shape';
import { countKeys } from '#core/keyspace/countKeys';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { keyText } from '#core/keyspace/keyText';
import type { LevelChild, LevelCursor } from '#core/keyspace/levelChild';
import { listLevel } from '#core/keyspace/listLevel';
import { currentRevision } from '#core/keyspace/readKey';
import { usualDirectories } from '#core/kubernetes/registryPath';
import { buildTable } from '#report/buildTable';
import { keyFromInput, noKeysText, prefixFromInput } from '#report/keyInput';
import { keysText, numberText } from '#report/messageText';
import type { ReportView } from '#report/reportView';
import { type Capability, field, inputOf, jsonFormat, type RunContext } from '../capability';
import { keyWord } from '../commandText';
import { atField, delimiterField, namedReader, walkKeysOfAnswer, zeroDelimitedText } from '../keyContent';
import { createLeaseTest, leaseSelectionField, selectByLease } from '../leaseSelection';
import { collectPage, defaultLimit, headlineWithPage, streamLimitField } from '../listed';
import { namespaceFields, prefixField } from '../nameFields';
import { findOption, refuseOptions } from '../refuseOptions';
import type { Source } from '../source';
import { type SourceFacts, sourceFacts, sourceHeader } from '../sourceFacts';

const input = inputOf({
  prefix: prefixField(),
  ...namespaceFields(),
  recursive: field.flag(l10n.t('Lists all keys with the prefix, instead of one level.')),
  lease: leaseSelectionField(),
  delimiter: delimiterField(),
  at: atField(),
  limit: streamLimitField(),
  start: field.key(l10n.t('The entry to begin with, for the next page.')),
});
type Input = ShapeType<typeof input>;

export interface Listing {
  readonly source: SourceFacts;
  readonly prefix: Uint8Array;
  /** The number of all keys with the prefix, or of those that `lease` selects. */
  readonly count: number;
  readonly lease?: string | undefined;
  readonly entries: readonly Omit<LevelChild, 'name'>[];
  /** The `start` of the next page. */
  readonly next?: Uint8Array;
  /** Names keys that probably belong to this directory, but have a different prefix. */
  readonly note?: string | undefined;
}

/** The maximum number of entries that `listLevel` returns at once. */
const maxChildren = 10_000;

function chooseLevel({ configuration, reader }: Source, input: Input, { named }: RunContext) {
  // These list the keys of all levels.
  const flat = named?.kind === 'directory' ? l10n.t('A type of objects') : findOption(input, ['recursive', 'lease']);
  refuseOptions(input, ['delimiter'], flat);
  const prefix = prefixFromInput(input.prefix ?? '');
  const start = input.start === undefined ? undefined : keyFromInput(input.start);
  return {
    prefix,
    likelyDirectories: usualDirectories(prefix, reader.etcdPrefixes),
    delimiter:
      input.recursive || named?.kind === 'directory' ? '' : (input.delimiter ?? configuration.delimiter ?? '/'),
    from: start && compareBytes(start, prefix) > 0 ? start : undefined,
  };
}

export const listCapability: Capability<'keyspace', Input, Listing> = {
  title: l10n.t('List Keys'),
  description: l10n.t('Lists the keys and directories below a prefix.'),
  needs: 'keyspace',
  effect: 'reads',
  isNeverShortened: true,
  input,
  run: async (source, input, context) => {
    const { prefix, ...level } = chooseLevel(source, input, context);
    const { signal } = context;
    const reader = await namedReader(source.reader, input.at, context);
    if (input.lease !== undefined) {
      return listSelected(source, reader, input, context);
    }
    const [page, count, note] = await Promise.all([
      listLevel(reader, prefix, { ...level, limit: input.limit ?? defaultLimit, signal }),
      countKeys(reader, prefix, { signal }),
      zeroDelimitedText(reader, prefix),
    ]);
    return {
      source: sourceFacts(source, page.revision),
      prefix,
      count,
      note,
      entries: page.children.map(({ name: _, ...entry }) => entry),
      ...(page.next && { next: page.next.from }),
    };
  },
  report: listingView,
  formats: [jsonFormat(l10n.t('the entries of a page'))],
  preferredStream: 'name',
  streams: { name: streamNames, wide: streamWideTable },
};

/** Yields the keys of all levels that the option `lease` selects, from the start of the input. */
async function* selectKeys(source: Source, reader: KeyspaceReader, input: Input, context: RunContext) {
  const { prefix, from } = chooseLevel(source, input, context);
  const isSelected = (await createLeaseTest(source, input.lease, context)) ?? (() => true);
  const isFromStart = (key: Uint8Array) => !from || compareBytes(key, from) >= 0;
  async function* walkFromStart() {
    for await (const { keys } of walkKeysOfAnswer(reader, prefix, context)) {
      yield* keys.filter(isFromStart).map(key => ({ key }));
    }
  }
  for await (const { key } of selectByLease(reader, walkFromStart(), isSelected, context)) {
    yield { key, name: keyText(key.subarray(prefix.length)), isLeaf: true, count: 1 } satisfies LevelChild;
  }
}

async function listSelected(
  source: Source,
  reader: KeyspaceReader,
  input: Input,
  context: RunContext,
): Promise<Listing> {
  const limit = input.limit ?? defaultLimit;
  const revision = await currentRevision(reader, context);
  const { items, total } = await collectPage(selectKeys(source, reader, input, context), { limit: limit + 1 });
  return {
    source: sourceFacts(source, revision),
    prefix: prefixFromInput(input.prefix ?? ''),
    count: total,
    lease: input.lease,
    entries: items.slice(0, limit).map(({ name: _, ...entry }) => entry),
    next: items[limit]?.key,
  };
}

/** Yields the keys and directories of a level, one in each line. */
export async function* streamNames(source: Source, input: Input, context: RunContext): AsyncGenerator<string> {
  const { prefix, from } = chooseLevel(source, input, context);
  const reader = await namedReader(source.reader, input.at, context);
  const isWalked = input.recursive && input.limit === undefined && input.lease === undefined && !from;
  const warning = warnAboutPrefix(reader, prefix, context);
  if (isWalked) {
    for await (const { keys } of afterWarning(warning, walkKeysOfAnswer(reader, prefix, context))) {
      yield linesOf(keys);
    }
    return;
  }
  for await (const { children } of afterWarning(warning, listPages(source, reader, input, context))) {
    yield linesOf(children.map(({ key }) => key));
  }
}

async function* streamWideTable(source: Source, input: Input, context: RunContext): AsyncGenerator<string> {
  const { prefix } = chooseLevel(source, input, context);
  const reader = await namedReader(source.reader, input.at, context);
  const { formatWideListing } = await import('./wideListing');
  const leases = input.at === undefined ? source.store?.leases : undefined;
  const pages = afterWarning(warnAboutPrefix(reader, prefix, context), listPages(source, reader, input, context));
  yield* formatWideListing(reader, pages, leases, context);
}

/** Warns if the prefix is probably not the one that the user means. */
async function warnAboutPrefix(
  reader: KeyspaceReader,
  prefix: Uint8Array,
  { signal, warn }: RunContext,
): Promise<void> {
  const [note, count] = await Promise.all([
    zeroDelimitedText(reader, prefix),
    prefix.length > 0 ? countKeys(reader, prefix, { signal }) : undefined,
  ]);
  for (const sentence of presentItems([note, count === 0 && noKeysText(prefix)])) {
    warn?.(sentence);
  }
}

/** Lets the first page share its round trips with a warning that must come before it. */
async function* afterWarning<Page>(warning: Promise<void>, pages: AsyncIterable<Page>): AsyncGenerator<Page> {
  // It can fail before it is awaited.
  warning.catch(() => undefined);
  for await (const page of pages) {
    await warning;
    yield page;
  }
  await warning;
}

/** Yields all pages of a level, or only the first one if the input has a limit. */
async function* listPages(source: Source, reader: KeyspaceReader, input: Input, context: RunContext) {
  if (input.lease !== undefined) {
    yield* listSelectedPages(source, reader, input, context);
    return;
  }
  const { prefix, ...level } = chooseLevel(source, input, context);
  let next: LevelCursor | undefined;
  do {
    const limit = input.limit ?? maxChildren;
    const page = await listLevel(reader, prefix, { ...level, limit, signal: context.signal, next });
    if (page.hasMovedOn) {
      context.completeness?.readsSeveralRevisions();
    }
    yield page;
    next = page.next;
  } while (next && input.limit === undefined);
  if (next) {
    context.warn?.(moreKeysText(next.from));
  }
}

async function* listSelectedPages(source: Source, reader: KeyspaceReader, input: Input, context: RunContext) {
  const children: LevelChild[] = [];
  // The values of a wide table are read at a revision that is not older than any of the keys.
  const takePage = async () => ({
    children: children.splice(0),
    revision: await currentRevision(reader, context),
    hasGaps: true,
  });
  for await (const child of selectKeys(source, reader, input, context)) {
    if (children.length === input.limit) {
      context.warn?.(moreKeysText(child.key));
      break;
    }
    if (children.length === maxChildren && input.limit === undefined) {
      yield await takePage();
    }
    children.push(child);
  }
  yield await takePage();
}

function moreKeysText(next: Uint8Array): string {
  return l10n.t('There are more keys than the limit. For the next ones, add --start {0}', keyWord(next));
}

function linesOf(keys: readonly Uint8Array[]): string {
  return keys.map(key => `${keyText(key)}\n`).join('');
}

function listingView({ source, prefix, count, lease, entries, next, note }: Listing): ReportView {
  const listed = entries.reduce((sum, entry) => sum + entry.count, 0);
  const names = { keys: keysText(count), prefix: keyText(prefix) };
  const all = prefix.length === 0 ? names.keys : l10n.t("{keys} with the prefix '{prefix}'", names);
  const sentence = lease === undefined ? all : l10n.t('{0} (lease: {1})', all, lease);
  return {
    ...sourceHeader(source),
    title: l10n.t('Keys'),
    ...(note && { notice: [note] }),
    verdict: {
      level: 'information',
      sentence: headlineWithPage(sentence, { items: { length: listed }, total: count }),
      detail:
        listed < count && next
          ? l10n.t(
              "The entries below have {0} of {1}. For the next ones, start at '{2}'.",
              numberText(listed),
              names.keys,
              keyText(next),
            )
          : '',
    },
    sections: [
      {
        title: l10n.t('Entries'),
        table: buildTable(entries, [
          { title: l10n.t('Key or directory'), cell: ({ key }) => [{ code: keyText(key) }] },
          {
            title: entries.every(({ isLeaf }) => isLeaf) ? '' : l10n.t('Keys'),
            cell: ({ isLeaf, count }) => (isLeaf ? [] : numberText(count)),
            isNumber: true,
          },
        ]),
      },
    ].filter(() => entries.length > 0),
  };
}
