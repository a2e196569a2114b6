import * as l10n from '@vscode/l10n';
import { EtcdscopeError } from '#core/base/errors';
import { prefixRange } from '#core/base/keyRange';
import { countKeys } from '#core/keyspace/countKeys';
import { keyText } from '#core/keyspace/keyText';
import { isLineWithEnd } from '#core/kubernetes/decodedValue';
import { describeRegistryKey } from '#core/kubernetes/registryPath';
import type { TableWidth } from '#core/kubernetes/tableLayout';
import { keyFromInput } from '#report/keyInput';
import type { Capability, RunContext } from '../capability';
import { readerAt } from '../keyContent';
import { findOption, refuseOptions } from '../refuseOptions';
import type { Source } from '../source';
import { type GetInput, getInput, rangeOptions, tableRequest } from './getInput';
import { streamNames } from './listCapability';
import { describeAges, describePage, formatObjectTables, objectTablesView } from './objectTablesView';
import { addGaps, formatSingleObject, printColumns, printDocument, printJsonPath } from './printObjects';
import { addRangeFields, printRange, printRangeFields, printRangeJson, printRangeNames } from './printRange';
import {
  lineEndText,
  noteUndecodedParts,
  printed,
  type ReadValue,
  readNamedValue,
  recordJson,
  undecodableText,
  valueView,
} from './readValue';
import { collectObjects } from './selectObjects';
import type { ObjectTables, TableRequest } from './shared/objectTables';

export const getCapability: Capability<'keyspace', GetInput, ReadValue | ObjectTables> = {
  title: l10n.t('Open Key'),
  description: l10n.t('Prints the values of keys, or objects as kubectl shows them: deploy/web, pods,svc or all.'),
  needs: 'keyspace',
  effect: 'reads',
  isNeverShortened: true,
  // A key that the log has is current, and a missing one is an error.
  ignoredGaps: ['startsLate'],
  input: getInput,
  run: async (source, input, context) => {
    refuseWatch(input);
    refuseOptions(input, [...rangeOptions, 'template', 'noHeaders'], l10n.t('A report'));
    const { named } = context;
    if (named?.kind !== 'directory') {
      refuseOptions(input, ['showLabels'], l10n.t('The report of one key'));
      const read = await readNamedValue(source, input, context);
      noteUndecodedParts(read, context);
      return read;
    }
    refuseOptions(input, ['showManagedFields'], l10n.t('A table'));
    context.completeness?.isAbout((named.directories ?? [named.key]).map(prefixRange));
    // People share reports. The streams print what kubectl prints.
    const request = { ...tableRequest(input, named), showLabels: input.showLabels, hidesSecrets: true };
    return readTables(source, request, input, context);
  },
  report: result => ('tables' in result ? objectTablesView(result) : valueView(result)),
  takesDirectory: true,
  preferredStream: 'value',
  kindOfStream: (name, input) => {
    const { keysOnly, countOnly, noHeaders, watch } = input;
    const isList = countOnly || noHeaders || watch || ['wide', 'name', 'custom-columns'].includes(name);
    if (keysOnly) {
      return 'rawKeys';
    }
    if (isList) {
      return 'report';
    }
    return isRange(input) ? 'range' : 'value';
  },
  streams: {
    value: printValue,
    wide: (source, input, context) => {
      refuseOptions(input, [...rangeOptions, 'template'], '-o wide');
      return streamTables('wide', source, input, context);
    },
    yaml: forObjects('yaml', (...given) => printDocument('yaml', ...given)),
    json: (source, input, context) =>
      isRange(input) ? printEtcdctlJson(source, input, context) : printJson(source, input, context),
    record: forObjects('record', async function* (source, input, context) {
      yield addGaps(recordJson(await readNamedValue(source, input, context)), context);
    }),
    raw: forObjects('raw', async function* (...given) {
      yield (await readNamedValue(...given)).keyValue.value;
    }),
    name: (source, input, context) =>
      isRange(input) ? printRangeNames(source, input, context) : forObjects('name', names)(source, input, context),
    jsonpath: forObjects('jsonpath', printJsonPath, { hasTemplate: true }),
    'custom-columns': forObjects('custom-columns', printColumns, { hasTemplate: true }),
    'etcdctl-json': printEtcdctlJson,
    fields: printRangeFields,
  },
};

function isRange(input: GetInput): boolean {
  return findOption(input, rangeOptions) !== undefined;
}

/** Prints what fits the input: the keys of a range, a table, or one value. */
async function* printValue(source: Source, input: GetInput, context: RunContext): AsyncGenerator<string | Uint8Array> {
  if (input.template !== undefined) {
    throw new EtcdscopeError('input.badOption', { reason: 'template' });
  }
  if (isRange(input)) {
    yield* printRange(source, input, context);
    return;
  }
  if (context.named?.kind === 'directory' || input.watch || input.noHeaders || input.showLabels) {
    yield* streamTables('narrow', source, input, context);
    return;
  }
  refuseOptions(input, ['fieldSelector'], l10n.t('One key'));
  const read = await readNamedValue(source, input, context);
  yield printed(read, read.text);
  noteUndecodedParts(read, context);
  if (read.isUndecodable) {
    context.warn?.(undecodableText());
  }
  if (isLineWithEnd(read.content)) {
    context.warn?.(lineEndText(read.content));
  }
}

function printJson(source: Source, input: GetInput, context: RunContext): AsyncIterable<string | Uint8Array> {
  return forObjects('json', (...given) => printDocument('json', ...given))(source, input, context);
}

/** Prints what `etcdctl get -w json` prints. For one key, it has always had the fields of `-o json`, so those stay. */
async function* printEtcdctlJson(
  source: Source,
  input: GetInput,
  context: RunContext,
): AsyncGenerator<string | Uint8Array> {
  if (isRange(input)) {
    yield* printRangeJson(source, input, context);
  } else if (context.named?.kind === 'directory') {
    yield* printJson(source, input, context);
  } else {
    refuseWatch(input);
    refuseOptions(input, ['showLabels', 'template'], '-w json');
    const read = await readNamedValue(source, input, context);
    yield addRangeFields(formatSingleObject('json', read, input, context), read);
  }
}

/** @throws EtcdscopeError `input.cannotWatch`, because only the table of kubectl has a line for each change. */
function refuseWatch({ watch }: GetInput): void {
  if (watch) {
    throw new EtcdscopeError('input.cannotWatch', { reason: 'format' });
  }
}

type Stream = (source: Source, input: GetInput, context: RunContext) => AsyncIterable<string | Uint8Array>;

/** Returns a stream that refuses the options of ranges and of tables. */
function forObjects(format: string, stream: Stream, { hasTemplate = false } = {}): Stream {
  return (source, input, context) => {
    refuseWatch(input);
    refuseOptions(input, [...rangeOptions, 'showLabels'], `-o ${format}`);
    if (hasTemplate !== (input.template !== undefined)) {
      throw new EtcdscopeError('input.badOption', { reason: 'template' });
    }
    return stream(source, input, context);
  };
}

/** Loads the columns of all kinds only now, because the `get` of a single value needs none of them. */
async function readTables(
  source: Source,
  request: TableRequest,
  input: GetInput,
  context: RunContext,
): Promise<ObjectTables> {
  const { readObjectTables } = await import('./shared/objectTables');
  const { named } = context;
  // Otherwise, the table reads only the fields of its columns, which is several times faster.
  const needsWholeObjects = named?.kind === 'directory' && (named.objects || input.fieldSelector || input.sortBy);
  const selected = needsWholeObjects ? await collectObjects(source, named, input, context) : undefined;
  return readObjectTables(source, { ...request, selected }, context);
}

/** Yields what kubectl prints for types, or for one object. */
async function* streamTables(
  width: TableWidth,
  source: Source,
  input: GetInput,
  context: RunContext,
): AsyncGenerator<string> {
  const { named } = context;
  const { noHeaders, showLabels } = input;
  refuseOptions(input, ['showManagedFields'], l10n.t('A table'));
  const scope = named?.kind === 'directory' ? tableRequest(input, named) : rowRequest(source, input);
  const request = { ...scope, width, noHeaders, showLabels };
  const throwIfMissing = () => request.key && readNamedValue(source, input, context);
  if (input.watch) {
    refuseOptions(input, ['limit', 'skip', 'fieldSelector', 'sortBy'], '--watch');
    if (named?.objects) {
      throw new EtcdscopeError('input.badOption', {
        reason: 'conflict',
        name: '--watch',
        found: l10n.t('several names'),
      });
    }
    await throwIfMissing();
    // It needs the texts of all errors, which would slow every other `get` down.
    const { watchObjectTable } = await import('./watchObjectTable');
    yield* watchObjectTable(source, request, context);
    return;
  }
  const result = await readTables(source, request, input, context);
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
  yield* formatObjectTables(result, request);
}

/** Says which rows a stream has printed. A page that the user has asked for is not a gap of the answer. */
function notePage(result: ObjectTables, { limit, skip }: GetInput, { warn, completeness }: RunContext): void {
  for (const sentence of describePage(result)) {
    if (limit === undefined && skip === undefined) {
      completeness?.omit(sentence);
    } else {
      warn?.(sentence);
    }
  }
}

/**
 * Returns the request for a table with the one object that the input names.
 * @throws EtcdscopeError `input.notOneObject`.
 */
function rowRequest({ etcdPrefixes }: Source, input: GetInput): TableRequest {
  const { key: name, at, selector, fieldSelector } = input;
  refuseOptions(input, ['skip'], l10n.t('One key'));
  const key = keyFromInput(name);
  if (describeRegistryKey(key, etcdPrefixes)?.name === undefined) {
    throw new EtcdscopeError('input.notOneObject', { name, reason: 'table' });
  }
  if ((selector ?? fieldSelector) !== undefined) {
    throw new EtcdscopeError('input.notOneObject', { name, reason: 'selector' });
  }
  return { directories: [keyFromInput(name.slice(0, name.lastIndexOf('/') + 1))], key, at };
}

/** Yields the key, or the keys of the objects. */
async function* names(source: Source, input: GetInput, context: RunContext): AsyncGenerator<string> {
  refuseOptions(input, ['showManagedFields'], '-o name');
  if (context.named?.kind !== 'directory') {
    yield `${keyText((await readNamedValue(source, input, context)).keyValue.key)}\n`;
    return;
  }
  const request = tableRequest(input, context.named);
  const isFiltered = request.selector !== undefined || input.fieldSelector !== undefined;
  if (isFiltered || findOption(input, ['sortBy', 'limit', 'skip']) || context.named.objects) {
    // A script could delete what it gets, so an object with unknown labels is omitted.
    const result = await readTables(source, request, input, context);
    notePage(result, input, context);
    for (const { rows } of result.tables) {
      yield rows.map(({ key, health }) => (isFiltered && health === 'unreadable' ? '' : `${key}\n`)).join('');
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
