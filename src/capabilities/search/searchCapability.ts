import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import { EtcdscopeError } from '#core/base/errors';
import type { ShapeType } from '#core/base/shape';
import { searchValues } from '#core/inspection/searchValues';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { keyText } from '#core/keyspace/keyText';
import { currentRevision } from '#core/keyspace/readKey';
import { hasOpaque } from '#core/secrets/secretText';
import { hasSecretInThread } from '#core/values/textThread';
import type { FoundLine } from '#core/values/valueQuery';
import { type FieldQueryProblem, fieldQueryOrProblem, type ValueQuery } from '#core/values/valueQuery';
import { prefixFromInput } from '#report/keyInput';
import { keysText, numberText } from '#report/messageText';
import type { ReportSection, ReportView } from '#report/reportView';
import { wildcardInValueText } from '#report/wildcardTexts';
import { type Capability, field, inputOf, jsonFormat, type RunContext, readOptions, required } from '../capability';
import { optionName } from '../commandText';
import { atField, namedReader, walkKeysOfAnswer } from '../keyContent';
import { createLeaseTest, leaseSelectionField, selectByLease } from '../leaseSelection';
import {
  collectPage,
  firstOfPage,
  headlineWithPage,
  isOnPage,
  type Listed,
  type Page,
  pageFields,
  pageText,
  streamLimitField,
  streamPage,
} from '../listed';
import { nameField, namespaceFields, prefixOption } from '../nameFields';
import { readUnnamedFields } from '../noteUnnamedFields';
import type { Source } from '../source';
import { type SourceFacts, sourceFacts, sourceHeader } from '../sourceFacts';
import { ConcealedValues } from './concealedValues';
import { type KeyQuery, keyQuery } from './shared/keyQuery';
import { noMatchReason } from './shared/noMatchReason';
import type { KeyGroup } from './shared/skippedValues';
import { UnnamedSample } from './unnamedSample';
import { allSearched, fieldHint, type Unsearched, unsearchedSentences } from './unsearchedTexts';

const input = inputOf({
  text: required(
    nameField(
      'query',
      l10n.t(
        'In keys: words with * and ?, a path such as /app/*/config, which matches whole keys with their case, or objects as for kubectl, such as deploy/web -n shop. In values: a text. In fields: a condition, such as spec.replicas > 3 or spec.containers.image ~ nginx.',
      ),
    ),
  ),
  ...namespaceFields(),
  in: field.choice(l10n.t('Where to search. Default: keys.'), 'keys', 'values', 'fields'),
  prefix: prefixOption(),
  lease: leaseSelectionField(),
  regex: field.flag(l10n.t('In values, the text is a regular expression.')),
  matchCase: field.flag(l10n.t('In values, upper and lower case differ.')),
  at: atField(),
  ...pageFields(),
  limit: streamLimitField(),
});
type Input = ShapeType<typeof input>;

interface Match {
  readonly key: Uint8Array;
  /** The matching lines of the value. Absent or empty for a search of keys, and for secrets. */
  readonly lines?: readonly Pick<FoundLine, 'line' | 'text'>[];
}

/** A match whose lines have not been checked for secrets yet. */
interface UncheckedMatch extends Match {
  readonly value?: Uint8Array | undefined;
}

export interface Search {
  readonly source: SourceFacts;
  readonly in: NonNullable<Input['in']>;
  readonly matches: Listed<Match>;
  /** The numbers of values that were not searched, by the reason. */
  readonly unsearched: Unsearched;
  /** The keys of which parts were hidden from an agent before the search. Absent if there are none. */
  readonly hidden?: KeyGroup | undefined;
  /** Set if nothing was found, and the text or the namespace can be wrong. */
  readonly hint?: string | undefined;
}

/** The maximum number of lines of a value in a report. */
const maxLines = 3;

async function* find(source: Source, ...search: Parameters<typeof findMatches>): AsyncGenerator<UncheckedMatch> {
  const [reader, { lease, regex, matchCase, in: place = 'keys' }, context] = search;
  if (place !== 'values' && (regex || matchCase)) {
    const name = optionName(regex ? 'regex' : 'matchCase');
    throw new EtcdscopeError('input.badOption', { reason: 'conflict', name, found: `--in ${place}` });
  }
  const isSelected = await createLeaseTest(source, lease, context);
  const matches = findMatches(...search);
  const selected = isSelected ? selectByLease(reader, matches, isSelected, context) : matches;
  yield* selected;
}

async function* findMatches(
  reader: KeyspaceReader,
  input: Input,
  context: RunContext,
  onProgress: (unsearched: Unsearched, hidden: KeyGroup | undefined) => void,
): AsyncGenerator<UncheckedMatch> {
  const prefix = prefixFromInput(input.prefix ?? '');
  if ((input.in ?? 'keys') === 'keys') {
    const query = keyQuery(input.text, reader.etcdPrefixes, input);
    const found = findKeys(reader, prefix, query, context);
    if (query.isForKubectl) {
      yield* kindsFirst(found, query);
    } else {
      yield* found;
    }
    return;
  }
  const options = readOptions(context);
  const scope = keyQuery('', reader.etcdPrefixes, input);
  const isInScope = ({ key }: Match) => input.namespace === undefined || scope.matches(key);
  const concealed = context.conceal && new ConcealedValues(context.conceal, context, input.limit);
  const sample = input.in === 'fields' ? new UnnamedSample() : undefined;
  let hasMatch = false;
  const found = searchValues(concealed?.wrap(reader) ?? reader, queryOf(input), {
    ...options,
    prefixes: [prefix],
    withValues: !concealed,
    onPage: keyValues => {
      const inScope = keyValues.filter(isInScope);
      concealed?.noteSearched(inScope);
      sample?.add(hasMatch ? [] : inScope);
    },
    onProgress: each => {
      options.onProgress?.(each);
      concealed?.expect(each.total);
      if (each.hasMoved) {
        context.completeness?.readsSeveralRevisions();
      }
      const { locked, skipped, skippedKeys, notText, notTextKeys, withoutValue } = each;
      onProgress({ locked, skipped, skippedKeys, notText, notTextKeys, withoutValue }, concealed?.hiddenKeys);
    },
  });
  try {
    for await (const { key, lines, value } of found) {
      if (isInScope({ key })) {
        hasMatch = true;
        yield { key, lines: lines.map(({ line, text }) => ({ line: line + 1, text })), ...(value && { value }) };
      }
    }
  } finally {
    concealed?.close();
  }
  if (!hasMatch) {
    sample?.report(context);
  }
}

async function* findKeys(
  reader: KeyspaceReader,
  prefix: Uint8Array,
  query: KeyQuery,
  context: RunContext,
): AsyncGenerator<Match> {
  for await (const { keys, walked, total } of walkKeysOfAnswer(reader, prefix, context)) {
    yield* keys.filter(key => query.matches(key)).map(key => ({ key }));
    context.progress?.(walked / Math.max(1, total));
  }
}

/** The maximum number of text matches that are held back until the search ends. */
const maxHeldBack = 100_000;

/** Yields the objects of the kind that a query names before the keys that only contain its words. */
async function* kindsFirst(found: AsyncIterable<Match>, query: KeyQuery): AsyncGenerator<Match> {
  const later: Match[] = [];
  for await (const match of found) {
    if (query.matchOf(match.key) !== 'text') {
      yield match;
    } else if (later.push(match) >= maxHeldBack) {
      yield* later.splice(0);
    }
  }
  yield* later;
}

/**
 * Drops the lines of values that have a secret: a line can be cut so that its name is missing. Reports go into
 * pipelines and tickets. The check takes milliseconds, so the matches of other pages lose their lines without it.
 */
async function* withoutSecretLines(
  { etcdPrefixes }: KeyspaceReader,
  matches: AsyncIterable<UncheckedMatch>,
  page: Page,
): AsyncGenerator<Match> {
  let index = 0;
  for await (const { key, lines, value } of matches) {
    const mayShow = isOnPage(index++, page) && value && !(await hasSecretInThread(key, value, etcdPrefixes));
    const shown = lines?.filter(({ text }) => mayShow && !hasOpaque(text, /[\w./-]+(?="?[:=])/.exec(text)?.[0] ?? ''));
    yield shown ? { key, lines: shown } : { key };
  }
}

function queryOf({ text, in: place, regex, matchCase = false }: Input): ValueQuery {
  const query: ValueQuery | FieldQueryProblem =
    place === 'fields'
      ? fieldQueryOrProblem(text)
      : { kind: regex ? 'regularExpression' : 'text', text, isCaseSensitive: matchCase };
  if (typeof query === 'string') {
    throw new EtcdscopeError('input.badCondition', { reason: query });
  }
  return query;
}

async function findHint(source: Source, input: Input, { signal }: RunContext): Promise<string | undefined> {
  // A prefix without current keys can have had some at an earlier revision.
  const options = { ...input, prefix: input.at === undefined ? input.prefix : undefined, signal };
  const { reason } = await noMatchReason(source, (input.in ?? 'keys') === 'keys' ? input.text : '', options);
  const isPlainText = input.in === 'values' && !input.regex;
  return reason ?? (isPlainText ? wildcardInValueText(input.text) : undefined);
}

export const searchCapability: Capability<'keyspace', Input, Search> = {
  title: l10n.t('Search'),
  description: l10n.t('Finds keys by their names, by a text in their values, or by a field of their objects.'),
  needs: 'keyspace',
  effect: 'reads',
  input,
  run: async (source, input, context) => {
    let unsearched = allSearched;
    let hidden: KeyGroup | undefined;
    const reader = await namedReader(source.reader, input.at, context);
    const found = find(source, reader, input, context, (each, hiddenKeys) => {
      unsearched = each;
      hidden = hiddenKeys?.count ? hiddenKeys : undefined;
    });
    const [revision, matches] = await Promise.all([
      currentRevision(reader, context),
      collectPage<Match>(context.conceal ? found : withoutSecretLines(reader, found, input), input),
    ]);
    context.completeness?.omit(...unsearchedSentences(unsearched));
    const shown = (input.in ?? 'keys') === 'keys' ? [] : matches.items.map(({ key }) => ({ key, revision }));
    await readUnnamedFields(source, shown, context);
    const hint = matches.total === 0 ? await findHint(source, input, context) : undefined;
    return { source: sourceFacts(source, revision), in: input.in ?? 'keys', matches, unsearched, hidden, hint };
  },
  report: searchView,
  fails: ({ matches }) => matches.total === 0,
  succeedsWithGaps: true,
  keepFirst: (search, count) => ({ ...search, matches: firstOfPage(search.matches, count) }),
  formats: [jsonFormat(l10n.t('the keys, with their lines that match'))],
  streams: {
    async *name(source, input, context) {
      let unsearched = allSearched;
      let isEmpty = true;
      const reader = await namedReader(source.reader, input.at, context);
      const found = find(source, reader, input, context, each => {
        unsearched = each;
      });
      for await (const { key } of streamPage(found, input)) {
        isEmpty = false;
        yield `${keyText(key)}\n`;
      }
      const hint = isEmpty && !input.skip && (await findHint(source, input, context));
      if (hint) {
        context.warn?.(hint);
      }
      context.completeness?.omit(...unsearchedSentences(unsearched));
    },
  },
};

function searchView({ source, in: place, matches, unsearched, hidden, hint }: Search): ReportView {
  const items = unsearchedSentences(unsearched).map(text => [text]);
  const scopes = {
    keys: l10n.t('Only the names of keys were searched. To search their values, add {0}.', '--in values'),
    values: '',
    fields: fieldHint(),
  };
  const isPartial = items.length > 0 || hidden !== undefined || source.gap !== undefined;
  const found = headlineWithPage(describeMatchCount(matches, isPartial), matches);
  return {
    ...sourceHeader(source),
    title: l10n.t('Search'),
    verdict: {
      level: 'information',
      sentence: hidden ? `${found}. ${describeHiddenCount(hidden)}` : found,
      detail: hint ?? (matches.total > 0 ? '' : scopes[place]),
    },
    sections: presentItems([
      items.length > 0 && { title: l10n.t('Not Searched'), items },
      matches.total > 0 && {
        title: l10n.t('Keys'),
        text: pageText(matches),
        items: matches.items.map(({ key, lines = [] }) =>
          presentItems([
            { code: keyText(key) },
            ...lines.slice(0, maxLines).flatMap(({ text }) => [' · ', { code: text.trim() }]),
            lines.length > maxLines && ` · ${l10n.t('{count} more', { count: numberText(lines.length - maxLines) })}`,
          ]),
        ),
      },
      hidden && hiddenSection(hidden),
    ]),
  };
}

function describeHiddenCount({ count }: KeyGroup): string {
  return count === 1
    ? l10n.t('1 key has hidden parts that were not searched')
    : l10n.t('{0} keys have hidden parts that were not searched', numberText(count));
}

function hiddenSection({ count, first }: KeyGroup): ReportSection {
  const sentences = presentItems([
    l10n.t(
      'Secrets, secret fields, binary values and free text that mentions a secret are hidden from agents. These keys may or may not contain a match. A person can search them with etcdscope search.',
    ),
    first.length < count &&
      l10n.t(
        '{0} of {1} are listed. To list others, give a higher limit, a longer prefix or a namespace.',
        numberText(first.length),
        numberText(count),
      ),
  ]);
  return {
    title: l10n.t('Keys with Hidden Parts'),
    text: [sentences.join(' ')],
    items: first.map(key => [{ code: keyText(key) }]),
  };
}

function describeMatchCount(matches: Search['matches'], isPartial: boolean): string {
  if (matches.total > 0) {
    return l10n.t('Found {0}', keysText(matches.total));
  }
  return isPartial ? l10n.t('Nothing was found, but not everything was searched') : l10n.t('Nothing was found');
}
