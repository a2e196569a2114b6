import { findNodeAtLocation, parseTree } from 'jsonc-parser';
import { emptyBytes, latin1FromBytes, textFromBytes } from '../../../base/bytes';
import { NoFieldsError, toJson } from '../../../formats/fieldTree';
import { isJsonObject, type JsonValue, withValueAt } from '../../../formats/json';
import { parseYaml } from '../../../formats/parseYaml';
import { unescapedYaml } from '../../../formats/unescapedYaml';
import { writeYaml } from '../../../formats/writeYaml';
import { secretDataOf } from '../../../kubernetes/dataEntries';
import type { DecodedValue } from '../../../kubernetes/decodedValue';
import { type FieldSelection, selectFields } from '../../../kubernetes/fieldSelection';
import { locateFields } from '../../../kubernetes/findReferences';
import { hasEnvelope } from '../../../kubernetes/objectEnvelope';
import type { FieldPlace } from '../../../kubernetes/referencesInText';
import { shownPathText } from '../../../kubernetes/shownValue';
import { containsSecret } from '../../../secrets/secretText';
import { isSecretObject } from '../../../secrets/secretValue';
import { corruptedAt } from '../../corruptedValue';
import { decodePartly } from '../../decodeValue';
import { fieldsThatMatch, matchesMissingField } from '../../matchFields';
import { findOneLineJson } from '../../plainJson';
import { decodeContent, isTooLargeToUnpack } from '../../unpackValue';
import type { FieldQuery, FoundField, FoundLine, ValueQuery } from '../../valueQuery';
import { packedTextsOf } from '../packedTexts';
import { isKubernetesObject, mayHideText, textOfContent } from '../valueText';
import { type FoundLines, LineMatcher, maxLines } from './lineMatcher';

/** Characters of a field and its value. */
const maxFieldText = 240;

export interface MatchLimits {
  /** The time for a regular expression. */
  readonly maxMilliseconds: number;
  /** Characters of texts that are parsed as YAML to find a field. This takes up to 10 ms for each thousand. */
  readonly maxParsed: number;
  /** The maximum size in bytes of the contents of packed values. */
  readonly maxUnpacked: number;
}

/**
 * Searches the text that a document shows for each value, see `textOfContent`. Also searches the decoded data of
 * Secrets, which can be packed again. Returns no lines of values that contain a Secret.
 * @returns a result for each value; undefined if it takes too long to search it, or one of those before it.
 * @throws EtcdscopeError `search.badPattern`.
 */
export function matchValues(
  values: readonly Uint8Array[],
  query: ValueQuery,
  { maxMilliseconds, maxParsed, maxUnpacked }: MatchLimits,
): readonly (FoundLines | undefined)[] {
  const decoded = decodeAll(values, query, maxUnpacked);
  let parsed = 0;
  const mayParse = (text: string) => {
    parsed += text.length;
    return parsed <= maxParsed;
  };
  const found =
    query.kind === 'field'
      ? decoded.map(each => matchFields(each, query, mayParse))
      : matchTexts(decoded, new LineMatcher(query), { maxMilliseconds, maxUnpacked });
  return decoded.map((content, index) => {
    const each = isTooLargeToUnpack(content) ? undefined : found?.[index];
    if (each?.count === 0) {
      // The fields after a corrupted part are unknown.
      const isObject = content.envelope !== undefined || content.format === 'kubernetes-compressed';
      const isCorrupted = isObject && corruptedAt(content) !== undefined;
      return isCorrupted || mayHideText(content) ? { ...each, isNotText: true } : each;
    }
    return each && (isSecretObject(content) || containsSecret(latin1FromBytes(content.value), 'manifestKinds'))
      ? { ...each, lines: [] }
      : each;
  });
}

/**
 * Together, the contents of packed values are not larger than the limit: a hundred bytes can be the most that is
 * searched at once.
 */
function decodeAll(values: readonly Uint8Array[], query: ValueQuery, maxUnpacked: number): readonly DecodedValue[] {
  let left = maxUnpacked;
  return values.map(value => {
    const decoded = withoutMatch(value, query) ?? decodeContent(emptyBytes, value, undefined, Math.max(1, left));
    left -= decoded.layers ? decoded.value.length : 0;
    return decoded;
  });
}

const fieldsOfQueries = new WeakMap<ValueQuery, FieldSelection>();
/** A path can have any length. Everything below this many of its names is decoded. */
const maxSelectedDepth = 16;

/**
 * Returns the path of a query in an object, if that shows that it does not match. Only a match requires the whole
 * object, for its lines.
 */
function withoutMatch(value: Uint8Array, query: ValueQuery): DecodedValue | undefined {
  if (query.kind !== 'field' || !hasEnvelope(value)) {
    return undefined;
  }
  const fields =
    fieldsOfQueries.get(query) ?? selectFields(query.path.join('.').split('.', maxSelectedDepth).join('.'));
  fieldsOfQueries.set(query, fields);
  const part = decodePartly(value, fields, 'structure');
  return isSecretObject({ kind: part.kind }) || fieldsThatMatch(part.object ?? null, query).length > 0
    ? undefined
    : part;
}

/** One call for all texts, because an expression of the user needs a context of its own. */
function matchTexts(
  decoded: readonly DecodedValue[],
  matcher: LineMatcher,
  { maxMilliseconds, maxUnpacked }: Pick<MatchLimits, 'maxMilliseconds' | 'maxUnpacked'>,
): readonly (FoundLines | undefined)[] | undefined {
  const secrets = decoded.map(each => textOfSecret(each, maxUnpacked));
  const texts = decoded.flatMap((each, index) => {
    const shown = textOfContent(each);
    return [
      { text: shown, storedJson: findOneLineJson(each) },
      { text: isKubernetesObject(each) ? unescapedYaml(shown) : '' },
      { text: secrets[index] ?? '' },
    ];
  });
  const found = matcher.match(texts, maxMilliseconds);
  return (
    found &&
    secrets.map((secret, index) => {
      const [shown, unescaped, hidden] = found.slice(3 * index, 3 * index + 3) as [FoundLines, FoundLines, FoundLines];
      const { lines, count } = unescaped.count > shown.count ? unescaped : shown;
      // What is too large to be unpacked here is searched in a thread.
      return secret === undefined ? undefined : { lines, count: count + hidden.count };
    })
  );
}

/**
 * Returns the JSON objects that a program has stored in fields of its JSON. Go writes bytes in base64, in which `{"` is
 * `eyJ`.
 */
function embeddedJsonOf({ format, kind, text = '' }: DecodedValue): readonly Uint8Array[] {
  const strings = format === 'json' && kind === undefined ? text.matchAll(/"(eyJ[A-Za-z0-9+/]*={0,2})"/g) : [];
  return Array.from(strings, ([, encoded = '']) => Buffer.from(encoded, 'base64'));
}

/**
 * Returns the decoded data of a Secret or of base64 in JSON, and what is packed in it; empty for other values, and
 * undefined if it is too large.
 */
function textOfSecret(decoded: DecodedValue, maxUnpacked: number): string | undefined {
  const data = [...secretDataOf(decoded).map(([, bytes]) => bytes), ...embeddedJsonOf(decoded)];
  const texts = packedTextsOf(data, maxUnpacked).map(
    (packed, index) =>
      packed && [textFromBytes(data[index] as Uint8Array) ?? '', ...packed.map(({ text }) => text)].join('\n'),
  );
  return texts.includes(undefined) ? undefined : texts.join('\n');
}

/** @param mayParse returns false for a text that is too long to be parsed. */
function matchFields(
  decoded: DecodedValue,
  query: FieldQuery,
  mayParse: (text: string) => boolean,
): FoundLines | undefined {
  const { object, text = '' } = decoded;
  if (isKubernetesObject(decoded)) {
    const isSecret = isJsonObject(object) && isSecretObject({ kind: decoded.kind });
    const texts = secretDataOf(decoded).map(([name, bytes]) => [name, textFromBytes(bytes) ?? '']);
    const found = fieldsThatMatch(isSecret ? { ...object, data: Object.fromEntries(texts) } : (object ?? null), query);
    return foundLines(found, () => linesInDocument(decoded, found));
  }
  if (object !== undefined) {
    const found = fieldsThatMatch(object, query);
    return foundLines(found, () => linesInJson(textOfContent(decoded), found));
  }
  const lines: FoundLine[] = [];
  let count = 0;
  let start = 0;
  for (const document of text.split(/^(?=---\s)/m)) {
    if (mayMatch(document, query)) {
      // The anchor of an alias can be in any field.
      const hasAliases = /\s&[\w-]/.test(document) && /[\s[,]\*[\w-]/.test(document);
      const relevant = hasAliases ? document : relevantLines(document, query.path);
      if (!mayParse(relevant)) {
        return undefined;
      }
      const located = locateFields(relevant);
      // A mapping has no lines left if it lacks the field.
      const fields = hasAliases ? resolveAliases(document) : located && (located.object ?? {});
      const found = fields && fieldsThatMatch(fields, query);
      if (!found) {
        return undefined;
      }
      const shown = found.slice(0, maxLines - lines.length);
      lines.push(
        ...foundLines(shown, () => linesInText(relevant, located?.places ?? [], shown).map(line => start + line)).lines,
      );
      count += found.length;
    }
    start += document.split('\n').length - 1;
  }
  return { lines, count };
}

/** Returns the fields of a YAML document; undefined if it is not valid, or if its aliases expand too far. */
function resolveAliases(document: string): JsonValue | undefined {
  try {
    // The length of the text is limited already.
    return toJson(parseYaml(document, Number.POSITIVE_INFINITY).tree);
  } catch (error) {
    if (error instanceof NoFieldsError) {
      return undefined;
    }
    throw error;
  }
}

/** Returns false for most texts that are not YAML, or have neither the field nor a parent that can lack it. */
function mayMatch(text: string, query: FieldQuery): boolean {
  const { path } = query;
  const hasName = (name: string | undefined) => [':', ' :', '":', "':"].some(end => text.includes(`${name}${end}`));
  if (hasName(path.at(-1))) {
    return true;
  }
  if (!matchesMissingField(query)) {
    return false;
  }
  const firstLine = /^(?!#|---).+/m.exec(text.slice(0, maxHeader))?.[0] ?? '';
  return path.length > 1 ? hasName(path[0]) : beginsField.test(firstLine);
}

/** Characters of comments that can precede the first field of a text. */
const maxHeader = 4096;

/** @param numbersOf returns the numbers of the first lines. They are 0 where it returns none. */
function foundLines(found: readonly FoundField[], numbersOf: () => readonly number[]): FoundLines {
  const numbers = found.length > 0 ? numbersOf() : [];
  const lines = found.slice(0, maxLines).map(({ path, value }, index) => {
    const shown = isJsonObject(value) ? '{…}' : String(value);
    const text = `${shownPathText(path)}: ${value === undefined ? '<none>' : shown}`.slice(0, maxFieldText);
    return { line: numbers[index] ?? 0, column: 0, text, start: 0, end: text.length };
  });
  return { lines, count: found.length };
}

/** Returns the lines of the first fields in JSON. */
function linesInJson(text: string, found: readonly FoundField[]): readonly number[] {
  const root = parseTree(text);
  return found
    .slice(0, maxLines)
    .map(({ path }) =>
      lineAt(
        text,
        root && (findNodeAtLocation(root, [...path]) ?? findNodeAtLocation(root, path.slice(0, -1)))?.offset,
      ),
    );
}

function lineAt(text: string, offset = 0): number {
  return text.slice(0, offset).split('\n').length - 1;
}

/** Returns the lines of the first fields in YAML. */
function linesInText(text: string, places: readonly FieldPlace[], found: readonly FoundField[]): readonly number[] {
  const starts = new Map(
    places.filter(({ isFieldName }) => !isFieldName).map(({ path, start }) => [JSON.stringify(path), start]),
  );
  return found
    .slice(0, maxLines)
    .map(({ path }) => lineAt(text, starts.get(JSON.stringify(path)) ?? starts.get(JSON.stringify(path.slice(0, -1)))));
}

/**
 * Returns the lines of the first fields in the document of an object: those of marks that are rendered in their places,
 * which is hundreds of times faster than parsing the YAML.
 */
function linesInDocument(decoded: DecodedValue, found: readonly FoundField[]): readonly number[] {
  const fields = found.slice(0, maxLines);
  const marked = fields.reduce(
    (object, { path }, index) => withValueAt(object, path, `etcdscope-found-${index}-field`) ?? null,
    decoded.object ?? null,
  );
  const numbers: number[] = [];
  let added = 0;
  for (const [number, line] of textOfContent({ ...decoded, object: marked })
    .split('\n')
    .entries()) {
    for (const [, index] of line.matchAll(/etcdscope-found-(\d{1,2})-field/g)) {
      const value = fields[Number(index)]?.value;
      // A mark has one line. Its value can have several, and a missing field is shown at the line before its mark.
      const ownLines = value === undefined ? 0 : writeYaml({ a: value }).split('\n').length - 1;
      numbers[Number(index)] = Math.max(0, number + added - Number(ownLines === 0));
      added += ownLines - 1;
    }
  }
  return numbers;
}

/** The line that begins a field of the outermost object. */
const beginsField = /^([\w./-]+):(?:\s|$)/;
/** A line inside of a field, or an empty one. */
const isInside = /^(?:\s|$)/;

/**
 * Returns a YAML text with only the fields of the outermost object that a path can begin with, because parsing the
 * others would take almost all of the time. The others become empty lines, so that the rest keeps its line numbers.
 * Returns a text in any other layout unchanged.
 */
function relevantLines(text: string, path: readonly string[]): string {
  // Names can contain dots.
  const names = new Set(path.map((_, index) => path.slice(0, index + 1).join('.')));
  let isRelevant: boolean | undefined;
  const lines: string[] = [];
  for (const line of text.split('\n')) {
    const name = beginsField.exec(line)?.[1];
    if (name !== undefined) {
      isRelevant = names.has(name);
    } else if (!line.startsWith('#') && (!isInside.test(line) || (isRelevant === undefined && line.trim() !== ''))) {
      return text;
    }
    lines.push(isRelevant ? line : '');
  }
  return lines.join('\n');
}
