import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import { EtcdscopeError, throwUnless } from '#core/base/errors';
import { prefixRange } from '#core/base/keyRange';
import { formatLeaseId, type KeyValue } from '#core/base/keyValue';
import type { ShapeType } from '#core/base/shape';
import { countKeys } from '#core/keyspace/countKeys';
import { recordFields } from '#core/keyspace/keyRecord';
import { isIncompleteAt } from '#core/keyspace/keyspaceReader';
import { keyText } from '#core/keyspace/keyText';
import { walkValues } from '#core/keyspace/walkValues';
import { type AtRestNames, isEncryptedAtRest, readAtRestNames } from '#core/kubernetes/atRestLabel';
import { type DecodedValue, isLineWithEnd } from '#core/kubernetes/decodedValue';
import { decodeValue } from '#core/kubernetes/decodeValue';
import { isJsonObject, objectAt } from '#core/kubernetes/json';
import { matchesSelector, parseLabelSelector } from '#core/kubernetes/labelSelectors';
import { describeRegistryKey } from '#core/kubernetes/registryPath';
import { numberReadings } from '#core/kubernetes/renderHex';
import { renderJson, renderYaml } from '#core/kubernetes/renderValue';
import type { TableWidth } from '#core/kubernetes/tableLayout';
import { decodeContent } from '#core/kubernetes/unpackValue';
import { compressedObjectsText, compressedObjectText } from '#report/compressedTexts';
import { keyFromInput, prefixFromInput } from '#report/keyInput';
import { bytesText, keysText, nameText, numberText } from '#report/messageText';
import type { ReportView } from '#report/reportView';
import { jsonLine, jsonText } from '#report/writers/dataFormats';
import { type Capability, field, inputOf, type RunContext } from '../capability';
import { atField, readerAt, readPlaintext, readShownContent } from '../keyContent';
import { limitField, pageFields } from '../listed';
import { namespaceFields, objectField } from '../nameFields';
import type { Named } from '../search/shared/resolveName';
import type { Source } from '../source';
import { type SourceFacts, sourceFacts, sourceHeader } from '../sourceFacts';
import { breaksList, chooseEditMode } from '../values/shared/documentFormat';
import { streamNames } from './listCapability';
import { describeAges, describePage, formatObjectTables, objectTablesView } from './objectTablesView';
import type { ObjectTables, TableRequest } from './shared/objectTables';

const maxSelectorLength = 2000;

const input = inputOf({
  key: objectField(),
  ...namespaceFields(),
  selector: field.text(
    l10n.t('Only objects with these labels: app=web,tier!=db.'),
    (value): value is string =>
      typeof value === 'string' && value.length <= maxSelectorLength && parseLabelSelector(value) !== undefined,
  ),
  at: atField(),
  ...pageFields(),
  limit: limitField(l10n.t('The maximum number of rows of a table. Default: all in a terminal, and 100 for an agent.')),
  watch: field.flag(l10n.t('In a terminal: prints the table, and then a line for each change.')),
  showManagedFields: field.flag(l10n.t('Includes metadata.managedFields.')),
});
type Input = ShapeType<typeof input>;

export interface ReadValue {
  readonly source: SourceFacts;
  /** The key with its stored value. If the front end hides secrets, it has the concealed value instead. */
  readonly keyValue: KeyValue;
  /** The size of the stored value, in bytes. */
  readonly size: number;
  readonly encryption?: AtRestNames;
  readonly content: DecodedValue;
  /**
   * The content as `put` takes it: an object of Kubernetes as YAML, any other text as it is. Other bytes are a hex dump
   * in comments.
   */
  readonly text: string;
  /** False for the keys of other programs, whose encryption cannot be recognized. */
  readonly isObject: boolean;
  /** True if the API server probably cannot decode the object, although all of its text may look right. */
  readonly isUndecodable: boolean;
}

async function run(source: Source, input: Input, context: RunContext): Promise<ReadValue> {
  if (context.named?.kind === 'directory') {
    throw new EtcdscopeError('input.notOneObject', { name: input.key, reason: 'directory' });
  }
  if (input.selector !== undefined) {
    throw new EtcdscopeError('input.notOneObject', { name: input.key, reason: 'selector' });
  }
  const key = keyFromInput(input.key);
  const reader = await readerAt(source.reader, input.at, context, key);
  const current = input.at === undefined ? context.named?.read : undefined;
  const { keyValues, revision } = current ?? (await reader.range({ key }, context));
  const [stored] = keyValues;
  if (!stored) {
    const below = countKeys(reader, prefixFromInput(input.key.replace(/\/?$/, '/')), context);
    throw new EtcdscopeError('key.notFound', {
      key: input.key,
      isPrefix: Boolean(await below.catch(error => throwUnless(error, 'auth.permissionDenied'))),
      lastRevision: context.named?.lastRevision,
      isUncertain: isIncompleteAt(reader, revision),
    });
  }
  return readValue(source, stored, revision, input, context);
}

async function readValue(
  source: Source,
  stored: KeyValue,
  revision: bigint,
  input: Input,
  context: RunContext,
): Promise<ReadValue> {
  const { key } = stored;
  const { reader } = source;
  const value = await readShownContent(stored, context);
  const shown = decodeContent(key, value, reader.etcdPrefixes);
  // A concealed object is written anew, and would look intact.
  const isRewritten = context.conceal !== undefined && shown.kind !== undefined;
  const actual = isRewritten ? decodeValue(key, await readPlaintext(stored, context)) : shown;
  const content = actual.problem ? { ...shown, problem: actual.problem } : shown;
  const { provider, version = '', keyName = '' } = readAtRestNames(stored.value) ?? {};
  return {
    source: sourceFacts(source, revision),
    keyValue: context.conceal ? { ...stored, value } : stored,
    size: stored.value.length,
    ...(provider !== undefined && { encryption: { provider, version, keyName } }),
    content,
    text: (chooseEditMode(key, content, reader.etcdPrefixes) === 'text' && content.text) || yamlOf(content, input),
    isObject: content.kind !== undefined || content.format === 'kubernetes-compressed',
    isUndecodable: content.kind !== undefined && breaksList(key, actual, reader.etcdPrefixes),
  };
}

function undecodableText(): string {
  return l10n.t(
    'The API server probably cannot decode this object, and then cannot list its resource. Check that with kubectl get.',
  );
}

function yamlOf(content: DecodedValue, { showManagedFields }: Input): string {
  // A number can be valid protobuf by chance, which has no hex dump.
  const readings = content.format === 'protobuf' ? numberReadings(content.value) : [];
  return renderYaml(content, { hideManagedFields: !showManagedFields }) + readings.map(line => `# ${line}\n`).join('');
}

/** @throws EtcdscopeError `encryption.locked`, because a script could mistake a hex dump for the object. */
function printed({ keyValue, content }: ReadValue, text: string): string {
  if (isEncryptedAtRest(content.value)) {
    throw new EtcdscopeError('encryption.locked', { key: keyText(keyValue.key), ...content.atRest });
  }
  return text.endsWith('\n') ? text : `${text}\n`;
}

/** Returns what the printed value does not show. */
function lineEndText(content: DecodedValue): string {
  return isLineWithEnd(content) ? l10n.t('The stored value ends with a line break.') : '';
}

export const getCapability: Capability<'keyspace', Input, ReadValue | ObjectTables> = {
  title: l10n.t('Open Key'),
  description: l10n.t(
    'Prints the value of a key, an object, or a table of types such as pods,svc or all, as kubectl shows them.',
  ),
  needs: 'keyspace',
  effect: 'reads',
  skipsDigest: true,
  checkedStreams: ['json', 'yaml', 'record'],
  // A key that the log has is current, and a missing one is an error.
  ignoredGaps: ['startsLate'],
  input,
  run: async (source, input, context) => {
    refuseWatch(input, context);
    const { named } = context;
    if (named?.kind !== 'directory') {
      return run(source, input, context);
    }
    context.completeness?.isAbout((named.directories ?? [named.key]).map(prefixRange));
    // People share reports. The streams print what kubectl prints.
    return readTables(source, { ...tableRequest(input, named), hidesSecrets: true }, context);
  },
  report: result => ('tables' in result ? objectTablesView(result) : valueView(result)),
  takesDirectory: true,
  preferredStream: 'value',
  streams: {
    async *value(source, input, context) {
      if (context.named?.kind === 'directory' || input.watch) {
        yield* streamTables('narrow', source, input, context);
        return;
      }
      const read = await run(source, input, context);
      yield printed(read, read.text);
      if (read.content.format === 'kubernetes-compressed') {
        context.completeness?.omit(compressedObjectText());
      }
      if (read.isUndecodable) {
        context.warn?.(undecodableText());
      }
      if (isLineWithEnd(read.content)) {
        context.warn?.(lineEndText(read.content));
      }
    },
    wide: (...given) => streamTables('wide', ...given),
    yaml: withoutWatch(asKubectl('yaml')),
    json: withoutWatch(asKubectl('json')),
    record: withoutWatch(async function* (...given) {
      yield recordJson(await run(...given));
    }),
    raw: withoutWatch(async function* (...given) {
      yield (await run(...given)).keyValue.value;
    }),
    name: withoutWatch(names),
  },
};

/** @throws EtcdscopeError `input.cannotWatch`, because only the table of kubectl has a line for each change. */
function refuseWatch({ watch }: Input, { conceal }: RunContext): void {
  if (watch) {
    throw new EtcdscopeError('input.cannotWatch', { reason: conceal ? 'agent' : 'format' });
  }
}

type Stream = (source: Source, input: Input, context: RunContext) => AsyncIterable<string | Uint8Array>;

function withoutWatch(stream: Stream): Stream {
  return (source, input, context) => {
    refuseWatch(input, context);
    return stream(source, input, context);
  };
}

/** Loads the columns of all kinds only now, because the `get` of a single value needs none of them. */
async function readTables(source: Source, request: TableRequest, context: RunContext): Promise<ObjectTables> {
  const { readObjectTables } = await import('./shared/objectTables');
  return readObjectTables(source, request, context);
}

/** Yields what kubectl prints for types, or for one object. */
async function* streamTables(
  width: TableWidth,
  source: Source,
  input: Input,
  context: RunContext,
): AsyncGenerator<string> {
  const { named } = context;
  const request = { ...(named?.kind === 'directory' ? tableRequest(input, named) : rowRequest(source, input)), width };
  const throwIfMissing = () => request.key && run(source, input, context);
  if (input.watch) {
    refusePage(input);
    await throwIfMissing();
    // It needs the texts of all errors, which would slow every other `get` down.
    const { watchObjectTable } = await import('./watchObjectTable');
    yield* watchObjectTable(source, request, context);
    return;
  }
  const result = await readTables(source, request, context);
  if (result.tables.every(({ total }) => total === 0)) {
    await throwIfMissing();
    context.warn?.(l10n.t('No objects were found.'));
    return;
  }
  const note = describeAges(result);
  if (note) {
    context.warn?.(note);
  }
  notePage(result, input, context);
  yield* formatObjectTables(result);
}

/** Says which rows a stream has printed. A page that the user has asked for is not a gap of the answer. */
function notePage(result: ObjectTables, { limit, skip }: Input, { warn, completeness }: RunContext): void {
  for (const sentence of describePage(result)) {
    if (limit === undefined && skip === undefined) {
      completeness?.omit(sentence);
    } else {
      warn?.(sentence);
    }
  }
}

/** @throws EtcdscopeError `input.notOneObject`, because a script must not get more objects than it has asked for. */
function refusePage({ key, limit, skip }: Input): void {
  if (limit !== undefined || skip !== undefined) {
    throw new EtcdscopeError('input.notOneObject', { name: key, reason: 'page' });
  }
}

/**
 * Returns the request for a table with the one object that the input names.
 * @throws EtcdscopeError `input.notOneObject`.
 */
function rowRequest({ etcdPrefixes }: Source, { key: name, at, selector }: Input): TableRequest {
  const key = keyFromInput(name);
  if (describeRegistryKey(key, etcdPrefixes)?.name === undefined) {
    throw new EtcdscopeError('input.notOneObject', { name, reason: 'table' });
  }
  if (selector !== undefined) {
    throw new EtcdscopeError('input.notOneObject', { name, reason: 'selector' });
  }
  return { directories: [keyFromInput(name.slice(0, name.lastIndexOf('/') + 1))], key, at };
}

function tableRequest({ at, selector, limit, skip }: Input, { key, directories = [key] }: Named): TableRequest {
  return { directories, at, limit, skip, selector: selector === undefined ? undefined : parseLabelSelector(selector) };
}

/** Yields the key, or the keys of the objects. */
async function* names(source: Source, input: Input, context: RunContext): AsyncGenerator<string> {
  if (context.named?.kind !== 'directory') {
    yield `${keyText((await run(source, input, context)).keyValue.key)}\n`;
    return;
  }
  refusePage(input);
  const request = tableRequest(input, context.named);
  if (request.selector) {
    // A script could delete what it gets, so an object with unknown labels is omitted.
    const result = await readTables(source, request, context);
    notePage(result, input, context);
    for (const { rows } of result.tables) {
      yield rows.map(({ key, health }) => (health === 'unreadable' ? '' : `${key}\n`)).join('');
    }
    return;
  }
  const reader = await readerAt(source.reader, input.at, context);
  const counts = await Promise.all(request.directories.map(directory => countKeys(reader, directory, context)));
  const used = request.directories.filter((_, index) => counts[index] !== 0);
  if (used.length === 0) {
    context.warn?.(l10n.t('No objects were found.'));
  }
  for (const directory of used) {
    yield* streamNames({ ...source, reader }, { prefix: keyText(directory) }, context);
  }
}

type KubectlFormat = 'json' | 'yaml';

/** Returns the stream that prints an object, or a `List` of all objects of a type. */
function asKubectl(format: KubectlFormat) {
  return (source: Source, input: Input, context: RunContext): AsyncGenerator<string> =>
    context.named?.kind === 'directory'
      ? streamList(format, source, context.named, input, context)
      : streamObject(format, source, input, context);
}

async function* streamObject(
  format: KubectlFormat,
  source: Source,
  input: Input,
  context: RunContext,
): AsyncGenerator<string> {
  yield formatObject(format, await run(source, input, context), input, context);
}

function formatObject(format: KubectlFormat, read: ReadValue, input: Input, context: RunContext): string {
  const { content, keyValue, isObject } = read;
  if (content.problem && format === 'json' && !isEncryptedAtRest(content.value)) {
    context.completeness?.omit(l10n.t('A part of the value cannot be decoded.'));
  }
  if (content.format === 'kubernetes-compressed') {
    context.completeness?.omit(compressedObjectText());
  }
  // The API server adds this field when it reads an object.
  const metadata = { ...objectAt(content.object, 'metadata'), resourceVersion: String(keyValue.modRevision) };
  const shown =
    isObject && isJsonObject(content.object) ? { ...content, object: { ...content.object, metadata } } : content;
  if (format === 'yaml') {
    return printed(read, yamlOf(shown, input));
  }
  const hideManagedFields = !input.showManagedFields;
  return printed(read, content.object === undefined ? recordJson(read) : renderJson(shown, { hideManagedFields }));
}

async function* streamList(
  format: KubectlFormat,
  source: Source,
  named: Named,
  input: Input,
  context: RunContext,
): AsyncGenerator<string> {
  refusePage(input);
  const reader = await readerAt(source.reader, input.at, context);
  const { directories, selector } = tableRequest(input, named);
  const isJson = format === 'json';
  let count = 0;
  let omitted = 0;
  let compressed = 0;
  yield isJson ? '{\n  "apiVersion": "v1",\n  "kind": "List",\n  "items": [' : 'apiVersion: v1\nkind: List\nitems:';
  for await (const { keyValues, revision } of walkValues(reader, directories, { signal: context.signal })) {
    for (const stored of keyValues) {
      const read = await readValue(source, stored, revision, input, context);
      if (read.content.format === 'kubernetes-compressed') {
        compressed++;
        continue;
      }
      if (read.content.object === undefined) {
        omitted++;
        continue;
      }
      if (!matchesSelector(selector, objectAt(read.content.object, 'metadata', 'labels'))) {
        continue;
      }
      yield formatListItem(format, formatObject(format, read, input, context), count);
      count++;
    }
  }
  if (compressed > 0) {
    context.completeness?.omit(compressedObjectsText(compressed));
  }
  if (omitted > 0) {
    context.completeness?.omit(
      l10n.t('Not listed, because they are corrupted, or require --encryption-configuration: {0}.', keysText(omitted)),
    );
  }
  yield formatListEnd(format, count, context.completeness?.sentences ?? []);
}

function formatListItem(format: KubectlFormat, text: string, index: number): string {
  const item = text.slice(0, -1).replaceAll('\n', '\n    ');
  if (format === 'yaml') {
    return `\n  - ${item}`;
  }
  return `${index > 0 ? ',' : ''}\n    ${item}`;
}

function formatListEnd(format: KubectlFormat, count: number, gaps: readonly string[]): string {
  if (format === 'yaml') {
    return count > 0 ? '\n' : ' []\n';
  }
  const incomplete = gaps.length > 0 ? `,\n  "incomplete": ${jsonLine(gaps).trim()}` : '';
  return `\n  ]${incomplete}\n}\n`;
}

/** Returns JSON with the fields of a line of Export Keys, so that Import Keys can read it. */
function recordJson({ keyValue, encryption }: ReadValue): string {
  const { createRevision, modRevision: revision, version } = keyValue;
  return jsonText({ ...recordFields(keyValue), createRevision, revision, version, encryption });
}

function valueView(read: ReadValue): ReportView {
  const { source, keyValue, size, encryption, content, text, isObject, isUndecodable } = read;
  const { key, createRevision, modRevision, version, lease } = keyValue;
  const isLocked = isEncryptedAtRest(content.value) || content.format === 'kubernetes-compressed';
  const label = encryption && [encryption.provider, encryption.version, encryption.keyName].map(nameText).join(' ');
  const rows = presentItems([
    [l10n.t('Size'), bytesText(size)],
    [l10n.t('Created at revision'), numberText(createRevision)],
    [l10n.t('Last written at revision'), numberText(modRevision)],
    version !== 0n && [l10n.t('Writes'), numberText(version)],
    lease !== 0n && [l10n.t('Lease'), formatLeaseId(lease)],
    label || isObject ? [l10n.t('Encrypted at rest'), label ?? l10n.t('no')] : undefined,
  ]);
  return {
    ...sourceHeader(source),
    title: l10n.t('Key'),
    verdict: {
      level: content.problem || isUndecodable ? 'warning' : 'information',
      sentence: keyText(key),
      detail: isUndecodable ? undecodableText() : describeContent(content),
    },
    sections: presentItems([
      { title: l10n.t('Details'), table: { rows: rows.map(row => row.map(cell => [cell])) } },
      !isLocked && { title: l10n.t('Value'), commands: [text.trimEnd()] },
    ]),
  };
}

function describeContent(content: DecodedValue): string {
  if (content.format === 'kubernetes-compressed') {
    return compressedObjectText();
  }
  if (isEncryptedAtRest(content.value)) {
    return l10n.t('The value cannot be decrypted with the keys of this connection.');
  }
  return content.problem ? l10n.t('A part of the value cannot be decoded.') : lineEndText(content);
}
