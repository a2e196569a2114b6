/** Prints objects in the formats of kubectl, other than its table. */

import * as l10n from '@vscode/l10n';
import { bytesFromText } from '#core/base/bytes';
import { EtcdscopeError } from '#core/base/errors';
import { copiedText } from '#core/base/memory';
import { visibleText } from '#core/base/visibleText';
import type { JsonValue } from '#core/formats/json';
import { compileColumns, compileTemplate } from '#core/kubernetes/outputTemplates';
import { renderJson } from '#core/kubernetes/renderValue';
import { isEncryptedAtRest } from '#core/values/atRestLabel';
import { keysText } from '#report/messageText';
import { jsonLine } from '#report/writers/dataFormats';
import type { RunContext } from '../capability';
import { streamPage } from '../listed';
import type { Named } from '../search/shared/resolveName';
import type { Source } from '../source';
import { AlignedLines } from './alignedLines';
import type { GetInput } from './getInput';
import { HeldSize } from './heldSize';
import {
  noteUndecodedParts,
  printed,
  type ReadValue,
  readNamedValue,
  readValue,
  recordJson,
  yamlOf,
} from './readValue';
import { selectObjects } from './selectObjects';

type KubectlFormat = 'json' | 'yaml';

/** Prints an object, or a `List` of objects. */
export async function* printDocument(
  format: KubectlFormat,
  source: Source,
  input: GetInput,
  context: RunContext,
): AsyncGenerator<string> {
  if (context.named?.kind === 'directory') {
    yield* streamList(format, source, context.named, input, context);
  } else {
    yield formatSingleObject(format, await readNamedValue(source, input, context), input, context);
  }
}

/** Returns the document of one value. In JSON, it has the gaps of the answer, unless it is that of an application. */
export function formatSingleObject(
  format: KubectlFormat,
  read: ReadValue,
  input: GetInput,
  context: RunContext,
): string {
  const text = formatObject(format, read, input, context);
  const isOurs = read.isObject || read.content.object === undefined;
  return format === 'json' && isOurs ? addGaps(text, context) : text;
}

/** Returns a JSON object with the field `incomplete` at its end, if the answer has gaps. */
export function addGaps(json: string, { completeness }: RunContext): string {
  const gaps = completeness?.sentences ?? [];
  return gaps.length > 0 ? `${json.trimEnd().slice(0, -1).trimEnd()}${formatGapField(gaps)}\n}\n` : json;
}

function formatGapField(gaps: readonly string[]): string {
  return gaps.length > 0 ? `,\n  "incomplete": ${jsonLine(gaps).trim()}` : '';
}

function formatObject(format: KubectlFormat, read: ReadValue, input: GetInput, context: RunContext): string {
  const { content } = read;
  if (
    content.problem &&
    format === 'json' &&
    !isEncryptedAtRest(content.value) &&
    content.format !== 'kubernetes-compressed'
  ) {
    context.completeness?.omit(l10n.t('A part of the value cannot be decoded.'));
  }
  noteUndecodedParts(read, context);
  if (format === 'yaml') {
    return printed(read, yamlOf(content, input));
  }
  const hideManagedFields = !input.showManagedFields;
  return printed(read, content.object === undefined ? recordJson(read) : renderJson(content, { hideManagedFields }));
}

/** Yields the selected objects that can be decoded, and reports the others as gaps. */
async function* readObjects(
  source: Source,
  named: Named,
  input: GetInput,
  context: RunContext,
): AsyncGenerator<ReadValue> {
  let omitted = 0;
  for await (const { stored, revision } of streamPage(selectObjects(source, named, input, context), input)) {
    const read = await readValue(source, stored, revision, input, context);
    if (read.content.object === undefined) {
      omitted++;
    } else {
      yield read;
    }
  }
  if (omitted > 0) {
    context.completeness?.omit(
      l10n.t('Not listed, because they are corrupted, or require --encryption-configuration: {0}.', keysText(omitted)),
    );
  }
}

async function* streamList(
  format: KubectlFormat,
  source: Source,
  named: Named,
  input: GetInput,
  context: RunContext,
): AsyncGenerator<string> {
  // The start waits for the first object, so that a wrong option prints nothing but its error.
  const start =
    format === 'json'
      ? '{\n  "apiVersion": "v1",\n  "kind": "List",\n  "items": ['
      : 'apiVersion: v1\nkind: List\nitems:';
  let count = 0;
  for await (const read of readObjects(source, named, input, context)) {
    yield (count === 0 ? start : '') + formatListItem(format, formatObject(format, read, input, context), count);
    count++;
  }
  yield (count === 0 ? start : '') + formatListEnd(format, count, context.completeness?.sentences ?? []);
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
    const comments = gaps.map(gap => `# INCOMPLETE: ${visibleText(gap)}\n`).join('');
    return `${count > 0 ? '' : ' []'}\n${comments}`;
  }
  return `\n  ]${formatGapField(gaps)}\n}\n`;
}

/** Yields the one value or the objects that the input names, as data for a template. */
async function* readTemplateData(source: Source, input: GetInput, context: RunContext, format: string) {
  const { named, completeness } = context;
  const isList = named?.kind === 'directory';
  const reads = isList ? readObjects(source, named, input, context) : [await readNamedValue(source, input, context)];
  for await (const read of reads) {
    const { object, problem } = read.content;
    if (object === undefined) {
      // This explains a value that is encrypted.
      printed(read, '');
      throw new EtcdscopeError('input.badOption', { name: `-o ${format}` });
    }
    if (problem) {
      completeness?.omit(l10n.t('A part of the value cannot be decoded.'));
    }
    context.unnamedFields?.add(read.keyValue.key, read.unnamedFields);
    yield { object, stored: read.keyValue };
  }
}

/** Prints the template of `-o jsonpath`. @throws EtcdscopeError `input.badOption`. */
export async function* printJsonPath(source: Source, input: GetInput, context: RunContext): AsyncGenerator<string> {
  const { template = '' } = input;
  const print = compileTemplate(template);
  const size = new HeldSize('-o jsonpath');
  const items: JsonValue[] = [];
  for await (const { object, stored } of readTemplateData(source, input, context, 'jsonpath')) {
    size.add(stored);
    items.push(object);
  }
  // kubectl fails for this, and scripts that pick the first Pod rely on that.
  if (items.length === 0 && /\.items\[-?\d+\]/.test(template)) {
    context.completeness?.omit(l10n.t('No objects were found.'));
  }
  yield print(context.named?.kind === 'directory' ? { apiVersion: 'v1', kind: 'List', items } : (items[0] ?? null));
}

/** Prints the table of `-o custom-columns`. @throws EtcdscopeError `input.badOption`. */
export async function* printColumns(source: Source, input: GetInput, context: RunContext): AsyncGenerator<string> {
  const columns = compileColumns(input.template ?? '');
  const size = new HeldSize('-o custom-columns');
  const rows = input.noHeaders ? [] : [columns.map(({ title }) => title)];
  for await (const { object, stored } of readTemplateData(source, input, context, 'custom-columns')) {
    const cells = columns.map(({ format }) => copiedText(visibleText(format(object))));
    size.add({ ...stored, value: bytesFromText(cells.join('')) });
    rows.push(cells);
  }
  yield* new AlignedLines().format(rows);
}
