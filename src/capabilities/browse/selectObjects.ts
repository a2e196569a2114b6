/** Selects and sorts objects as `kubectl get` does, for all of its formats. */
import * as l10n from '@vscode/l10n';
import { EtcdscopeError } from '#core/base/errors';
import type { KeyValue } from '#core/base/keyValue';
import { type JsonValue, objectAt } from '#core/formats/json';
import { BatchedReader } from '#core/keyspace/batchedReader';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { currentRevision } from '#core/keyspace/readKey';
import { walkValues } from '#core/keyspace/walkValues';
import { compileFieldSelector } from '#core/kubernetes/fieldSelectors';
import { matchesSelector } from '#core/kubernetes/labelSelectors';
import { compareSortValues, compileRelaxedPath, type SortValue, toSortValue } from '#core/kubernetes/outputTemplates';
import { describeRegistryKey } from '#core/kubernetes/registryPath';
import { decodeContent } from '#core/values/unpackValue';
import { quoted } from '#report/keyInput';
import { wildcardInSelectorText } from '#report/wildcardTexts';
import type { RunContext } from '../capability';
import { readerAt, readShownContent } from '../keyContent';
import type { Named } from '../search/shared/resolveName';
import type { Source } from '../source';
import { type GetInput, tableRequest } from './getInput';
import { HeldSize } from './heldSize';

export interface SelectedObject {
  readonly stored: KeyValue;
  /** The revision at which it was read. */
  readonly revision: bigint;
}

/**
 * Yields the objects that a name and the options select. An object that cannot be decoded matches every selector, so
 * that the caller can say that it is missing.
 * @throws EtcdscopeError `input.badOption`, and any error of the reader.
 */
export async function* selectObjects(
  source: Source,
  named: Named,
  input: GetInput,
  context: RunContext,
): AsyncGenerator<SelectedObject> {
  const { directories, selector } = tableRequest(input, named);
  const { fieldSelector, sortBy } = input;
  const resources = directories.map(each => describeRegistryKey(each, source.etcdPrefixes)?.resource ?? '');
  // This refuses a field that one of the types lacks. The tests are the same for all types.
  const [hasFields] = fieldSelector ? resources.map(resource => compileFieldSelector(fieldSelector, resource)) : [];
  const findSortValues = sortBy === undefined ? undefined : compileRelaxedPath(sortBy);
  const isMatch = (object: JsonValue) =>
    matchesSelector(selector, objectAt(object, 'metadata', 'labels')) && hasFields?.(object) !== false;

  if (fieldSelector?.includes('*')) {
    context.warn?.(wildcardInSelectorText());
  }
  const reader = await readerAt(source.reader, input.at, context);
  const candidates = named.objects ? readNamed(reader, named.objects, context) : readAll(reader, directories, context);
  if (!selector && !hasFields && !findSortValues) {
    yield* candidates;
    return;
  }
  const unsorted: (SelectedObject & { readonly sortValue: SortValue | undefined })[] = [];
  const size = new HeldSize('--sort-by');
  for await (const candidate of candidates) {
    const { stored } = candidate;
    const { object } = decodeContent(stored.key, await readShownContent(stored, context), reader.etcdPrefixes);
    if (object !== undefined && !isMatch(object)) {
      continue;
    }
    if (!findSortValues) {
      yield candidate;
      continue;
    }
    size.add(stored);
    const [value] = object === undefined ? [] : findSortValues(object);
    unsorted.push({ ...candidate, sortValue: value === undefined ? undefined : toSortValue(value) });
  }
  if (unsorted.length > 0 && unsorted.every(({ sortValue }) => !sortValue)) {
    throw new EtcdscopeError('input.badOption', { reason: 'sortField', name: sortBy });
  }
  yield* unsorted.sort((a, b) => compareSortValues(a.sortValue, b.sortValue));
}

async function* readAll(
  reader: KeyspaceReader,
  directories: readonly Uint8Array[],
  { signal, completeness }: RunContext,
) {
  for await (const { keyValues, revision, moves } of walkValues(reader, directories, { signal })) {
    if (moves > 0) {
      completeness?.readsSeveralRevisions();
    }
    yield* keyValues.map(stored => ({ stored, revision }));
  }
}

async function* readNamed(reader: KeyspaceReader, keys: readonly Uint8Array[], { signal, completeness }: RunContext) {
  const revision = await currentRevision(reader, { signal });
  const batched = new BatchedReader(reader, { signal });
  const results = await Promise.all(keys.map(key => batched.range({ key, revision })));
  for (const [index, key] of keys.entries()) {
    const stored = results[index]?.keyValues[0];
    if (stored) {
      yield { stored, revision };
    } else {
      completeness?.omit(l10n.t('{0} was not found.', quoted(key)));
    }
  }
}

/** Returns all of {@link selectObjects}, for a table. */
export async function collectObjects(...given: Parameters<typeof selectObjects>): Promise<readonly SelectedObject[]> {
  const all: SelectedObject[] = [];
  const size = new HeldSize('--field-selector');
  for await (const object of selectObjects(...given)) {
    size.add(object.stored);
    all.push(object);
  }
  return all;
}
