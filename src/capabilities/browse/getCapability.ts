import * as l10n from '@vscode/l10n';
import { EtcdscopeError } from '#core/base/errors';
import { prefixRange } from '#core/base/keyRange';
import { countKeys } from '#core/keyspace/countKeys';
import { keyText } from '#core/keyspace/keyText';
import { isLineWithEnd } from '#core/kubernetes/decodedValue';
import { describeRegistryKey } from '#core/kubernetes/registryPath';
import type { TableWidth } from '#core/kubernetes/tableLayout';
import { compressedObjectText } from '#report/compressedTexts';
import { keyFromInput } from '#report/keyInput';
import type { Capability, RunContext } from '../capability';
import { readerAt } from '../keyContent';
import type { Source } from '../source';
import { type GetInput, getInput, refusePage, tableRequest } from './getInput';
import { streamNames } from './listCapability';
import { describeAges, describePage, formatObjectTables, objectTablesView } from './objectTablesView';
import { asKubectl } from './printObjects';
import {
  lineEndText,
  printed,
  type ReadValue,
  readNamedValue,
  recordJson,
  undecodableText,
  valueView,
} from './readValue';
import type { ObjectTables, TableRequest } from './shared/objectTables';

export const getCapability: Capability<'keyspace', GetInput, ReadValue | ObjectTables> = {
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
  input: getInput,
  run: async (source, input, context) => {
    refuseWatch(input, context);
    const { named } = context;
    if (named?.kind !== 'directory') {
      return readNamedValue(source, input, context);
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
      const read = await readNamedValue(source, input, context);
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
      yield recordJson(await readNamedValue(...given));
    }),
    raw: withoutWatch(async function* (...given) {
      yield (await readNamedValue(...given)).keyValue.value;
    }),
    name: withoutWatch(names),
  },
};

/** @throws EtcdscopeError `input.cannotWatch`, because only the table of kubectl has a line for each change. */
function refuseWatch({ watch }: GetInput, { conceal }: RunContext): void {
  if (watch) {
    throw new EtcdscopeError('input.cannotWatch', { reason: conceal ? 'agent' : 'format' });
  }
}

type Stream = (source: Source, input: GetInput, context: RunContext) => AsyncIterable<string | Uint8Array>;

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
  input: GetInput,
  context: RunContext,
): AsyncGenerator<string> {
  const { named } = context;
  const request = { ...(named?.kind === 'directory' ? tableRequest(input, named) : rowRequest(source, input)), width };
  const throwIfMissing = () => request.key && readNamedValue(source, input, context);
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
function rowRequest({ etcdPrefixes }: Source, { key: name, at, selector }: GetInput): TableRequest {
  const key = keyFromInput(name);
  if (describeRegistryKey(key, etcdPrefixes)?.name === undefined) {
    throw new EtcdscopeError('input.notOneObject', { name, reason: 'table' });
  }
  if (selector !== undefined) {
    throw new EtcdscopeError('input.notOneObject', { name, reason: 'selector' });
  }
  return { directories: [keyFromInput(name.slice(0, name.lastIndexOf('/') + 1))], key, at };
}

/** Yields the key, or the keys of the objects. */
async function* names(source: Source, input: GetInput, context: RunContext): AsyncGenerator<string> {
  if (context.named?.kind !== 'directory') {
    yield `${keyText((await readNamedValue(source, input, context)).keyValue.key)}\n`;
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
