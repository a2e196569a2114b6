/** Prints a range of keys as `etcdctl get` does (etcd-io/etcd, etcdctl/ctlv3/command/printer_*.go). */

import * as l10n from '@vscode/l10n';
import { bytesFromText, compareBytes, emptyBytes, hexFromBytes, joinBytes, textFromBytes } from '#core/base/bytes';
import { presentItems } from '#core/base/collections';
import { EtcdscopeError } from '#core/base/errors';
import { isBeforeRangeEnd, nextKey, prefixRange } from '#core/base/keyRange';
import type { KeyValue } from '#core/base/keyValue';
import { isJsonObject, tryParseJson } from '#core/formats/json';
import { BatchedReader } from '#core/keyspace/batchedReader';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { keyText } from '#core/keyspace/keyText';
import { currentRevision } from '#core/keyspace/readKey';
import { disjointSpans, type Span } from '#core/keyspace/spans';
import { walkSpans } from '#core/keyspace/walkValues';
import { registryOfKey } from '#core/kubernetes/registryPath';
import { isEncryptedAtRest } from '#core/values/atRestLabel';
import { keyFromInput, noKeysText, prefixFromInput, quoted } from '#report/keyInput';
import { keysText } from '#report/messageText';
import { jsonLine } from '#report/writers/dataFormats';
import type { RunContext } from '../capability';
import { readerAt } from '../keyContent';
import { findOption, refuseOptions } from '../refuseOptions';
import type { Source } from '../source';
import { type GetInput, rangeOptions } from './getInput';
import { HeldSize } from './heldSize';
import { noteUndecodedParts, type ReadValue, readNamedValue, readValue } from './readValue';

type Comparison = (a: KeyValue, b: KeyValue) => number;

const comparisons: ReadonlyMap<string, Comparison> = new Map<string, Comparison>([
  ['KEY', (a, b) => compareBytes(a.key, b.key)],
  ['VALUE', (a, b) => compareBytes(a.value, b.value)],
  ['CREATE', (a, b) => Number(a.createRevision - b.createRevision)],
  ['MODIFY', (a, b) => Number(a.modRevision - b.modRevision)],
  ['VERSION', (a, b) => Number(a.version - b.version)],
]);

/** The number of sorted keys whose values are read together. */
const valuesInBatch = 200;

/** One read of a range. Its fields are known once `pages` has ended. */
class RangeReading {
  revision = 0n;
  /** The number of keys in the range, whatever the limit and the bounds of revisions are. */
  count = 0;
  /** True if the limit has left out keys. */
  hasMore = false;
  private readonly spans: readonly Span[];

  constructor(
    private readonly source: Source,
    private readonly input: GetInput,
    private readonly context: RunContext,
  ) {
    const objectOptions = ['selector', 'fieldSelector', 'watch', 'showLabels', 'template'] as const;
    refuseOptions(input, objectOptions, findOption(input, rangeOptions) ?? '-o fields');
    refuseOptions(input, ['rangeEnd'], findOption(input, ['prefix']));
    refuseOptions(input, ['printValueOnly', 'countOnly', 'showManagedFields'], findOption(input, ['keysOnly']));
    refuseOptions(
      input,
      ['limit', 'skip', 'order', 'sortBy', 'hex', 'printValueOnly'],
      findOption(input, ['countOnly']),
    );
    // etcd counts without regard to these bounds.
    refuseOptions(input, ['minCreateRev', 'maxCreateRev', 'minModRev', 'maxModRev'], findOption(input, ['countOnly']));
    this.spans = findSpans(input, context);
    context.completeness?.isAbout(this.spans);
  }

  /** Yields the keys of the page that the input selects, in its order. */
  async *pages(): AsyncGenerator<readonly KeyValue[]> {
    const { input, context } = this;
    const reader = await readerAt(this.source.reader, input.at, context);
    const isSorted = (input.sortBy ?? 'KEY').toUpperCase() !== 'KEY' || input.order === 'DESCEND';
    if (input.countOnly || this.spans.length === 0) {
      await this.readCount(reader);
    } else if (isSorted) {
      yield* this.readSorted(reader);
    } else {
      yield* this.readInKeyOrder(reader);
    }
    if (this.count === 0 && !input.countOnly) {
      await this.reportEmpty();
    }
  }

  private async readCount(reader: KeyspaceReader): Promise<void> {
    const { signal } = this.context;
    const revision = await currentRevision(reader, { signal });
    this.revision = revision;
    for (const span of this.spans) {
      this.count += (await reader.range({ ...span, revision, countOnly: true }, { signal })).count;
    }
  }

  private async *readInKeyOrder(reader: KeyspaceReader): AsyncGenerator<readonly KeyValue[]> {
    const { skip = 0, limit = Number.POSITIVE_INFINITY, keysOnly = false } = this.input;
    let walked = 0;
    for await (const page of this.walk(reader, keysOnly)) {
      yield page.slice(Math.max(0, skip - walked), skip + limit - walked);
      walked += page.length;
      if (walked > skip + limit) {
        this.hasMore = true;
        return;
      }
    }
  }

  /** Sorts the keys without their values, so that `--limit 1` does not transfer all of them. */
  private async *readSorted(reader: KeyspaceReader): AsyncGenerator<readonly KeyValue[]> {
    const { sortBy = 'KEY', order, skip = 0, limit = Number.POSITIVE_INFINITY, keysOnly } = this.input;
    const target = sortBy.toUpperCase();
    const compare = comparisons.get(target);
    if (!compare) {
      throw new EtcdscopeError('input.badOption', { reason: 'sortTarget', name: sortBy });
    }
    const all: KeyValue[] = [];
    const size = new HeldSize('--sort-by');
    for await (const page of this.walk(reader, target !== 'VALUE')) {
      for (const keyValue of page) {
        size.add(keyValue);
        all.push(keyValue);
      }
    }
    const sorted = all.sort(order === 'DESCEND' ? (a, b) => compare(b, a) : compare).slice(skip, skip + limit);
    this.hasMore = skip + limit < all.length;
    const batched = new BatchedReader(reader, { signal: this.context.signal });
    const addValue = async (keyValue: KeyValue) =>
      (await batched.range({ key: keyValue.key, revision: this.revision })).keyValues;
    for (let from = 0; from < sorted.length; from += valuesInBatch) {
      const page = sorted.slice(from, from + valuesInBatch);
      if (keysOnly) {
        yield page.map(keyValue => ({ ...keyValue, value: emptyBytes }));
      } else {
        yield target === 'VALUE' ? page : (await Promise.all(page.map(addValue))).flat();
      }
    }
  }

  private async *walk(reader: KeyspaceReader, keysOnly: boolean): AsyncGenerator<readonly KeyValue[]> {
    const { minCreateRev, maxCreateRev, minModRev, maxModRev } = this.input;
    const { signal, completeness } = this.context;
    // For etcdctl, 0 means that there is no bound.
    const isWithin = (revision: bigint, min = 0, max = 0) => revision >= min && (max === 0 || revision <= max);
    for await (const { keyValues, revision, total, moves } of walkSpans(reader, this.spans, { keysOnly, signal })) {
      this.revision = revision;
      this.count = total;
      if (moves > 0) {
        completeness?.readsSeveralRevisions();
      }
      yield keyValues.filter(
        ({ createRevision, modRevision }) =>
          isWithin(createRevision, minCreateRev, maxCreateRev) && isWithin(modRevision, minModRev, maxModRev),
      );
    }
  }

  /** @throws EtcdscopeError `key.notFound` for a single key. */
  private async reportEmpty(): Promise<void> {
    const { key, prefix, rangeEnd } = this.input;
    const { warn, named } = this.context;
    if (rangeEnd !== undefined) {
      const ends = [key, rangeEnd].map(text => quoted(prefixFromInput(text)));
      warn?.(l10n.t('There are no keys in the range from {0} to {1}.', ...ends));
      // `get deplyo web` has the form of a range.
      if (/^[a-z][a-z.-]+$/.test(key) && /^[a-z\d][a-z\d.-]*$/.test(rangeEnd)) {
        warn?.(l10n.t('If you meant a Kubernetes object: {0} is not a type of objects here.', ends[0] ?? ''));
      }
    } else if (prefix || named?.kind === 'directory') {
      warn?.(noKeysText(prefixFromInput(key)));
    } else {
      await readNamedValue(this.source, this.input, this.context);
    }
  }
}

function findSpans({ key: typed, prefix, rangeEnd }: GetInput, { named }: RunContext): readonly Span[] {
  if (named?.objects) {
    throw new EtcdscopeError('input.notOneObject', { name: typed, reason: 'syntax' });
  }
  if (named?.kind === 'directory') {
    return disjointSpans(named.directories ?? [named.key]);
  }
  if (prefix) {
    return [prefixRange(prefixFromInput(typed))];
  }
  if (!rangeEnd) {
    const key = keyFromInput(typed);
    return [{ key, rangeEnd: nextKey(key) }];
  }
  const span = { key: prefixRange(prefixFromInput(typed)).key, rangeEnd: keyFromInput(rangeEnd) };
  return isBeforeRangeEnd(span.key, span.rangeEnd) ? [span] : [];
}

const lineEnd = bytesFromText('\n');

/**
 * Yields a line with each key, and then its value. Unlike etcdctl, it decodes the values that are not text, unless only
 * the values are asked for: those are meant for a program.
 * @throws EtcdscopeError `input.badOption`, `key.notFound`, and any error of the reader.
 */
export async function* printRange(source: Source, input: GetInput, context: RunContext): AsyncGenerator<Uint8Array> {
  const { keysOnly, printValueOnly, countOnly, hex } = input;
  const reading = new RangeReading(source, input, context);
  const asHex = (bytes: Uint8Array) => bytesFromText(hexFromBytes(bytes).replaceAll(/../g, '\\x$&'));
  let encrypted = 0;

  async function formatValue(stored: KeyValue): Promise<Uint8Array> {
    const { key, value } = stored;
    if (hex) {
      return asHex(value);
    }
    const isPlainText = registryOfKey(key, source.etcdPrefixes) === undefined && textFromBytes(value) !== undefined;
    if (printValueOnly || (isPlainText && !isEncryptedAtRest(value))) {
      return value;
    }
    const read = await readValue(source, stored, reading.revision, input, context);
    if (isEncryptedAtRest(read.content.value)) {
      encrypted++;
      return bytesFromText('<encrypted>');
    }
    noteUndecodedParts(read, context);
    return bytesFromText(read.text.replace(/\n$/, ''));
  }

  for await (const page of reading.pages()) {
    const parts: Uint8Array[] = [];
    for (const stored of page) {
      if (!printValueOnly) {
        parts.push(hex ? asHex(stored.key) : bytesFromText(keyText(stored.key)), lineEnd);
      }
      if (!keysOnly) {
        parts.push(await formatValue(stored));
      }
      parts.push(lineEnd);
    }
    if (parts.length > 0) {
      yield joinBytes(parts);
    }
  }
  if (countOnly) {
    yield bytesFromText(`${reading.count}\n`);
  }
  if (encrypted > 0) {
    context.completeness?.omit(
      l10n.t('Not decrypted, because they require --encryption-configuration: {0}.', keysText(encrypted)),
    );
  }
}

/** Yields one key in each line. @throws as {@link printRange}. */
export async function* printRangeNames(source: Source, input: GetInput, context: RunContext): AsyncGenerator<string> {
  refuseOptions(input, ['printValueOnly', 'countOnly', 'hex'], '-o name');
  for await (const page of new RangeReading(source, { ...input, keysOnly: true }, context).pages()) {
    yield page.map(({ key }) => `${keyText(key)}\n`).join('');
  }
}

/** JSON.stringify cannot write the 64 bits of a lease as a number. Like Go, this omits the empty fields. */
function formatKeyAsJson({ key, createRevision, modRevision, version, value, lease }: KeyValue): string {
  const asBase64 = (bytes: Uint8Array) => `"${Buffer.from(bytes).toString('base64')}"`;
  const fields = presentItems([
    `"key":${asBase64(key)},"create_revision":${createRevision},"mod_revision":${modRevision},"version":${version}`,
    value.length > 0 && `"value":${asBase64(value)}`,
    lease !== 0n && `"lease":${lease}`,
  ]);
  return `{${fields.join(',')}}`;
}

/**
 * Yields the JSON of etcdctl, in which keys and values are the stored bytes in base64. @throws as {@link printRange}.
 */
export async function* printRangeJson(source: Source, input: GetInput, context: RunContext): AsyncGenerator<string> {
  refuseOptions(input, ['printValueOnly', 'hex'], 'JSON');
  const reading = new RangeReading(source, input, context);
  let hasKeys = false;
  for await (const page of reading.pages()) {
    if (page.length > 0) {
      yield (hasKeys ? ',' : '{"kvs":[') + page.map(formatKeyAsJson).join(',');
      hasKeys = true;
    }
  }
  const gaps = context.completeness?.sentences ?? [];
  const fields = presentItems([
    `"header":{"revision":${reading.revision}}`,
    reading.hasMore && '"more":true',
    `"count":${reading.count}`,
    gaps.length > 0 && `"incomplete":${jsonLine(gaps).trim()}`,
  ]);
  yield `${hasKeys ? '],' : '{'}${fields.join(',')}}\n`;
}

/** Returns the JSON of one value with the fields of etcdctl, unless it is a list, or has such a field itself. */
export function addRangeFields(json: string, { keyValue, source }: ReadValue): string {
  const own = tryParseJson(json);
  if (!isJsonObject(own) || Object.keys(own).length === 0) {
    return json;
  }
  const fields = { header: `{"revision":${source.revision}}`, kvs: `[${formatKeyAsJson(keyValue)}]`, count: '1' };
  const added = Object.entries(fields).filter(([name]) => !Object.hasOwn(own, name));
  return json.replace(/\s*\}\s*$/, () => `${added.map(([name, text]) => `,\n  "${name}": ${text}`).join('')}\n}\n`);
}

/** Yields etcdctl's format `fields`, which has one field in each line. @throws as {@link printRange}. */
export async function* printRangeFields(source: Source, input: GetInput, context: RunContext): AsyncGenerator<string> {
  refuseOptions(input, ['printValueOnly', 'hex'], '-o fields');
  const reading = new RangeReading(source, input, context);
  const asString = (bytes: Uint8Array) => `"${keyText(bytes).replaceAll('"', '\\"')}"`;
  const formatFields = (fields: object) =>
    Object.entries(fields)
      .map(([name, value]) => `"${name}" : ${value}\n`)
      .join('');
  const formatKey = ({ key, createRevision, modRevision, version, value, lease }: KeyValue) =>
    formatFields({
      Key: asString(key),
      CreateRevision: createRevision,
      ModRevision: modRevision,
      Version: version,
      Value: asString(value),
      Lease: lease,
    });
  for await (const page of reading.pages()) {
    yield page.map(formatKey).join('');
  }
  yield formatFields({ Revision: reading.revision, More: reading.hasMore, Count: reading.count });
}
