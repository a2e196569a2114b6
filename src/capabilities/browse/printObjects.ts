/** Prints objects in the formats of kubectl, other than its table. */

import * as l10n from '@vscode/l10n';
import { walkValues } from '#core/keyspace/walkValues';
import { isEncryptedAtRest } from '#core/kubernetes/atRestLabel';
import { isJsonObject, objectAt } from '#core/kubernetes/json';
import { matchesSelector } from '#core/kubernetes/labelSelectors';
import { renderJson } from '#core/kubernetes/renderValue';
import { compressedObjectsText, compressedObjectText } from '#report/compressedTexts';
import { keysText } from '#report/messageText';
import { jsonLine } from '#report/writers/dataFormats';
import type { RunContext } from '../capability';
import { readerAt } from '../keyContent';
import type { Named } from '../search/shared/resolveName';
import type { Source } from '../source';
import { type GetInput, refusePage, tableRequest } from './getInput';
import { printed, type ReadValue, readNamedValue, readValue, recordJson, yamlOf } from './readValue';

type KubectlFormat = 'json' | 'yaml';

/** Returns the stream that prints an object, or a `List` of all objects of a type. */
export function asKubectl(format: KubectlFormat) {
  return (source: Source, input: GetInput, context: RunContext): AsyncGenerator<string> =>
    context.named?.kind === 'directory'
      ? streamList(format, source, context.named, input, context)
      : streamObject(format, source, input, context);
}

async function* streamObject(
  format: KubectlFormat,
  source: Source,
  input: GetInput,
  context: RunContext,
): AsyncGenerator<string> {
  yield formatObject(format, await readNamedValue(source, input, context), input, context);
}

function formatObject(format: KubectlFormat, read: ReadValue, input: GetInput, context: RunContext): string {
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
  input: GetInput,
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
