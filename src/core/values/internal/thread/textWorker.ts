/**
 * Runs in the thread that callThread.ts starts. It is bundled to dist/kubernetesThread.mjs; tests use this module
 * directly. Other modules import only its types.
 */

import { answerCalls } from '../../../base/workerThread';
import { type EditProblem, isEditError } from '../../../formats/editError';
import { findBrokenText } from '../../../formats/findBrokenText';
import type { JsonObject } from '../../../formats/json';
import { readSchemaFile } from '../../../formats/readSchemaFile';
import { type EditLanguage, readNodes } from '../../../formats/readYamlText';
import { writeJsonLike } from '../../../formats/writeJsonLike';
import type { DecodedValue } from '../../../kubernetes/decodedValue';
import { type EditOptions, encodeEdit, encodeNew } from '../../../kubernetes/encodeEdit';
import { findReferences } from '../../../kubernetes/findReferences';
import type { EtcdPrefixes } from '../../../kubernetes/registryPath';
import { type RenderOptions, renderJson, renderYaml } from '../../../kubernetes/renderValue';
import { hasSecret } from '../../concealValue';
import { decodeValue } from '../../decodeValue';
import { concealFromAgent } from '../../fingerprints';
import { hideValues } from '../../hideValues';
import { mergeText } from '../../mergeText';
import { encodeMessageText, textOfMessage } from '../../messageDocument';
import { decodeContent } from '../../unpackValue';
import type { TextQuery, ValueQuery } from '../../valueQuery';
import { packedTextsOf } from '../packedTexts';
import { formatJson } from '../plainJson/formatJson';
import { mergeJson } from '../plainJson/mergeJson';
import { renderEntry } from '../renderEntry';
import { matchValues } from '../search/matchValues';
import { replacementsIn } from '../search/replaceText';

/** Milliseconds for a regular expression and one text. */
const maxMilliseconds = 2000;
const searchLimits = { maxMilliseconds, maxParsed: Number.POSITIVE_INFINITY, maxUnpacked: 16 * 1024 * 1024 };

/**
 * Empties the fields of a content that is larger than a size in bytes: receiving them would take as long as parsing
 * them.
 */
function decodeLargeContent(
  key: Uint8Array,
  value: Uint8Array,
  etcdPrefixes: EtcdPrefixes,
  maxWhole: number,
): DecodedValue {
  const decoded = decodeContent(key, value, etcdPrefixes);
  const { object, structure, unknownFields: _, ...rest } = decoded;
  return decoded.value.length <= maxWhole
    ? decoded
    : { ...rest, ...(object !== undefined && { object: {} }), ...(structure && { structure: [] }) };
}

const calls = {
  concealFromAgent,
  hasSecret,
  decodeLargeContent,
  encodeEdit: (value: Uint8Array, text: string, language: EditLanguage, options: EditOptions) =>
    encodeEdit(decodeValue(options.key ?? value, value), text, language, options),
  encodeMessageText,
  encodeNew,
  findBrokenText,
  findReferences,
  formatJson,
  mergeJson,
  mergeText,
  writeJsonLike,
  packedTextsOf: (values: readonly Uint8Array[]) => packedTextsOf(values),
  readSchemaFile,
  readNodes,
  renderEntry,
  textOfMessage,
  validateObject: async (object: JsonObject, stored?: JsonObject, definition?: JsonObject) =>
    (await import('../../../kubernetes/validation')).validateObject(object, stored, definition),
  render: (value: Uint8Array, language: EditLanguage, options: RenderOptions, placeholderKey?: Uint8Array) => {
    const decoded = decodeValue(value, value);
    const shown = placeholderKey ? hideValues(decoded, placeholderKey) : decoded;
    return (language === 'json' ? renderJson : renderYaml)(shown, options);
  },
  matchValue: (value: Uint8Array, query: ValueQuery) => matchValues([value], query, searchLimits)[0],
  replacementsIn: (text: string, query: TextQuery, replacement: string) =>
    replacementsIn(text, query, replacement, maxMilliseconds),
};

export type ThreadCalls = typeof calls;
export type CallName = keyof ThreadCalls;

export interface ThreadCall {
  readonly name: CallName;
  readonly args: readonly unknown[];
}

/** The problems are those of an `EditError`, which would lose them on the way. */
export type ThreadAnswer<Result> = { readonly result: Result } | { readonly problems: readonly EditProblem[] };

answerCalls(async ({ name, args }: ThreadCall): Promise<ThreadAnswer<unknown>> => {
  try {
    // The caller is callThread.ts, whose types ensure that the arguments match the function.
    const call = calls[name] as (...args: readonly unknown[]) => unknown;
    return { result: await call(...args) };
  } catch (error) {
    if (isEditError(error)) {
      return { problems: error.problems };
    }
    throw error;
  }
});
