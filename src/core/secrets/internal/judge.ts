/** Decides which parts of a value are secret, and replaces them. */

import { bytesFromText, emptyBytes, textFromBytes } from '../../base/bytes';
import {
  type ConfigurationFile,
  maxReadAtOnce,
  mayHaveFields,
  readConfigurationFile,
} from '../../formats/configurationFile';
import { isIdentifier } from '../../formats/isIdentifier';
import { isJsonObject, type JsonObject, type JsonValue, setProperty, writeCompactJson } from '../../formats/json';
import { writeJson } from '../../formats/writeJson';
import { mentionsSecret } from '../secretNames';
import { hiddenMark } from '../secretText';
import { endsWithSecret, hasApplicationSecret, isSecretByContext, isSettingOfSection } from './applicationForms';
import { credentialsIn, hasCredential, isEncodedCredential } from './credentials';
import { isKnownAsHarmless, maxRememberedLength, rememberAsHarmless } from './harmlessTexts';
import { isHelmConfigMap } from './helmRelease';
import { hideCredentials } from './hideCredentials';
import { maskFile } from './maskFile';
import { looksRandom, replaceOpaque } from './opaqueText';
import { SecretCopies } from './secretCopies';
import { isSecretField, secretElements, wordsBefore } from './secretFields';
import { isSecretKind, lastApplied } from './secretObjects';
import { namesSecretKind } from './secretRules';

export interface ConcealOptions {
  /** Returns the text that replaces a secret. Equal secrets should have equal texts. */
  readonly replacement: (secret: Uint8Array) => string;
  /** True if the value was encrypted at rest. Its whole content is then treated as secret. */
  readonly wasEncrypted?: boolean;
  /** True to also hide text that looks random, although nothing marks it as secret. */
  readonly hidesOpaque?: boolean;
  /** True to judge `last-applied-configuration` and `binaryData` by their content, instead of always hiding them. */
  readonly judgesCopies?: boolean;
  /**
   * The maximum size in bytes of the value, and of all that is unpacked from it. What is larger is hidden as a whole.
   */
  readonly maxSize?: number;
  /** Receives the secrets that are hidden, so that the caller can hide their copies elsewhere. */
  readonly copies?: SecretCopies;
}

/** What a text in a value has turned out to contain. */
interface Content {
  readonly format: string;
  readonly object?: JsonValue;
  readonly text?: string;
  /** Set for a Kubernetes object. */
  readonly kind?: string;
}

/** Looks into texts. They can contain values of any format, also Kubernetes objects, which this module cannot read. */
interface ContentReader {
  unpackValue(
    value: Uint8Array,
    maxSize: number,
  ): { readonly layers: readonly unknown[]; readonly content: Uint8Array; readonly isTooLarge?: true };
  decodeValue(key: Uint8Array, value: Uint8Array): Content;
}

/** Deeper objects are hidden as a whole. Each text that is unpacked counts as a level. */
const maxDepth = 64;
/** The number of secrets of a value that get a replacement of their own, which can take long. */
const maxReplaced = 5000;

/** The fields of a secret object that identify it. */
const publicFields = new Set(['apiVersion', 'kind', 'type', 'immutable']);
const secretFields = new Set(['binaryData', lastApplied]);

/** If JSON has a field twice, parsing keeps only one. The dropped `kind` can be `Secret`. */
export function hasLostKind(json: string, parsed: JsonValue): boolean {
  const kindsIn = (text: string) => text.match(/"kind"\s*:/g)?.length ?? 0;
  const count = kindsIn(json);
  return count > 0 && count > kindsIn(writeJson(parsed));
}

/** Returns true if parsing has dropped a field of JSON, so that its text has a value that was never judged. */
export function hasDuplicateNames(json: string, parsed: JsonValue): boolean {
  const countQuotes = (text: string) => text.replace(/\\./g, '').split('"').length;
  return countQuotes(json) > countQuotes(writeCompactJson(parsed));
}

interface Place {
  readonly isKubernetes: boolean;
  readonly depth: number;
  /** The name of the field. The elements of a list have that of the list. */
  readonly name: string;
  /** For the arguments of a command, the program. */
  readonly program?: readonly JsonValue[] | undefined;
}

const outside: Place = { isKubernetes: false, depth: 0, name: '' };

/**
 * What is hidden below a field. `object`: everything except what identifies the object. `metadata`: the annotations.
 * `section`: everything except the settings of an application's section such as `auth`. `base64`: everything, after
 * decoding it like the data of a Secret.
 */
type Secrecy = 'none' | 'object' | 'metadata' | 'section' | 'base64' | 'all';

/** Judges the parts of one value. */
export class Judge {
  /** The number of parts that were hidden. */
  hidden = 0;
  private readonly own = new SecretCopies();
  /**
   * The bytes that can still be unpacked. Slow checks count as some bytes. Once it is used up, all further texts are
   * hidden.
   */
  private budget: number;
  /** The texts that were read as configuration files. Undefined for a text that is not one. */
  private readonly files = new Map<string, ConfigurationFile | undefined>();
  private unpackedTexts = 0;
  private charactersToRead = 2 * maxReadAtOnce;

  constructor(
    private readonly key: string,
    private readonly options: ConcealOptions & { readonly maxSize: number },
    private readonly reader: ContentReader,
  ) {
    this.budget = options.maxSize;
  }

  /** Returns the fields of a value, in which each secret is replaced. */
  concealFields(fields: JsonValue, { isKubernetes = false, secrecy = 'none' as Secrecy } = {}): JsonValue {
    return this.walkTwice(() => this.value(fields, { ...outside, isKubernetes }, secrecy));
  }

  /** Returns a value that is a text, without its secrets. Returns undefined if it must be hidden as a whole. */
  concealText(text: string): string | undefined {
    return this.walkTwice(() => this.text(text, outside));
  }

  /** Like {@link concealText}, for a file of any number of lines. */
  concealFile(file: ConfigurationFile): string | undefined {
    return namesSecretKind(file.text) ? undefined : this.walkTwice(() => this.file(file, outside));
  }

  /** Reads each text only once. Returns undefined for a text that has no fields, or when the limit is reached. */
  readFile(text: string): ConfigurationFile | undefined {
    if (!this.files.has(text) && text.length <= this.charactersToRead) {
      const file = readConfigurationFile(text);
      this.charactersToRead -= Math.max(text.length, minCostOfUnpacking);
      this.files.set(text, file);
    }
    return this.files.get(text);
  }

  /** A copy can come before the field that marks it as secret. */
  private walkTwice<Result>(walk: () => Result): Result {
    const known = this.own.size;
    this.budget = this.options.maxSize;
    const first = walk();
    if (this.own.size === known || first === undefined) {
      return first;
    }
    this.budget = this.options.maxSize;
    this.hidden = Math.min(this.hidden, 1);
    return walk();
  }

  private value(value: JsonValue, outer: Place, given: Secrecy): JsonValue {
    if (isBlank(value)) {
      return value;
    }
    // Spreading a place for each field would take a sixth of the time.
    const { isKubernetes, program } = outer;
    const place: Place = { isKubernetes, depth: outer.depth + 1, name: outer.name, program };
    if (typeof value !== 'object') {
      const text = String(value);
      if (given !== 'none') {
        return this.hideSecret(text, given);
      }
      const shown = this.fieldText(text, place) ?? this.hide(bytesFromText(text));
      return shown === text ? value : shown;
    }
    if (place.depth > maxDepth) {
      return this.hide(emptyBytes);
    }
    if (isJsonObject(value)) {
      return this.object(value, place, given === 'none' && hasSecretContent(value) ? 'object' : given);
    }
    if (given !== 'none' && value.length > maxListed) {
      return this.hide(bytesFromText(writeJson(value)));
    }
    const isSecret = given === 'none' ? secretElements(value, program) : () => true;
    const secretIndex = !isKubernetes && endsWithSecret(value) ? value.length - 1 : undefined;
    return value.map((item, index) =>
      this.value(item, place, isSecret(index) || index === secretIndex ? 'all' : 'none'),
    );
  }

  private object(object: JsonObject, place: Place, secrecy: Secrecy): JsonObject {
    const { isKubernetes, depth } = place;
    const concealed: Record<string, JsonValue> = {};
    for (const name of Object.keys(object)) {
      const shownName = this.name(name, secrecy, place);
      const content = object[name] as JsonValue;
      // Most fields in `managedFields` are empty objects, and judging their names takes long.
      if (isBlank(content) || (depth < maxDepth && isEmptyObject(content))) {
        setProperty(concealed, shownName, content);
        continue;
      }
      const isCopy = secrecy === 'none' && secretFields.has(name) && !this.options.judgesCopies;
      const inner = isCopy ? 'all' : secrecyOf(object, name, secrecy, place);
      const field: Place = { isKubernetes, depth, name, program: wordsBefore(object, name) };
      setProperty(concealed, shownName, this.value(content, field, inner));
    }
    return concealed;
  }

  /** Like {@link text}, for the text of a field. A short one that is harmless is judged only once. */
  private fieldText(text: string, place: Place): string | undefined {
    const { name, isKubernetes } = place;
    const isShort = text.length >= minSecretText && text.length + name.length <= maxRememberedLength;
    // A copy of a secret is harmless in a value that does not have the secret.
    if (!isShort || mayHaveFields(text) || this.own.isIn(text)) {
      return this.text(text, place);
    }
    const judged = `${Number(isKubernetes)}${Number(this.options.hidesOpaque === true)}${name.length} ${name}${text}`;
    const budgetAfter = this.budget - findCostOfWords(text);
    if (budgetAfter >= 0 && isKnownAsHarmless(judged)) {
      this.budget = budgetAfter;
      return text;
    }
    const { unpackedTexts } = this;
    const shown = this.text(text, place);
    // The verdict on packed content also depends on its depth, on the limits, and on the secrets around it.
    if (shown === text && this.unpackedTexts === unpackedTexts) {
      rememberAsHarmless(judged);
    }
    return shown;
  }

  /**
   * Returns a text that no name marks as secret, without the secrets in it. Returns undefined if it must be hidden as a
   * whole.
   */
  private text(text: string, place: Place): string | undefined {
    if (text.length < minSecretText) {
      return text;
    }
    const content = place.depth > 0 ? this.unpack(text) : undefined;
    if (content !== undefined) {
      if (content === 'unreadable' || !this.isClean(content, place)) {
        return undefined;
      }
      // A message that consists of JSON can still quote the data of a Secret.
      if (!messageField.test(place.name)) {
        return text;
      }
    }
    this.budget -= findCostOfWords(text);
    if (this.budget < 0 || namesSecretKind(text)) {
      return undefined;
    }
    const file = mayHaveFields(text) && !messageField.test(place.name) ? this.readFile(text) : undefined;
    return file ? this.file(file, place) : this.freeText(text, place);
  }

  /** Hides the secret fields and comments of a configuration file. */
  private file(file: ConfigurationFile, { depth }: Place): string | undefined {
    return maskFile(file, this.value(file.fields, { ...outside, depth }, 'none'), {
      hide: secret => this.hideSecret(secret, 'all'),
      hasSecret: comment => this.freeText(comment, outside) !== comment,
    });
  }

  /** In a text without fields, the value of a secret can be on any line after its name. */
  private freeText(text: string, place: Place): string | undefined {
    const credentials = credentialsIn(text);
    for (const each of credentials) {
      this.remember(each);
    }
    const isSecret =
      credentials.length > 0 ||
      isEncodedCredential(text) ||
      ((place.depth === 0 || text.trimEnd().includes('\n')) && mentionsSecret(text)) ||
      // What remains around the copy of a password would reveal it, as `ql` does for `postgres`.
      (!place.isKubernetes && (hasApplicationSecret(text) || this.own.isIn(text)));
    if (isSecret || this.hasPackedSecret(text, place)) {
      return undefined;
    }
    const hide = (part: string) => this.hide(bytesFromText(part));
    const withoutCopies = this.own.replace(text, hide);
    if (messageField.test(place.name)) {
      return hideCredentials(withoutCopies, { replacement: hide, keepsOpaque: !this.options.hidesOpaque });
    }
    return this.options.hidesOpaque ? replaceOpaque(withoutCopies, place.name, hide) : withoutCopies;
  }

  /**
   * Returns the name of a field, or a replacement if it is a copy of a secret, a URL with a password, or a token.
   * Programs keep maps from tokens to users.
   */
  private name(name: string, secrecy: Secrecy, { isKubernetes }: Place): string {
    const isInSecret = secrecy === 'all' || secrecy === 'section';
    const isToken =
      ((isInSecret || (!isKubernetes && this.options.hidesOpaque)) && looksRandom(name)) ||
      (secrecy === 'section' && name.length >= minTokenLength && isIdentifier(name));
    const isSecret = name.includes('://') ? hasCredential(name) : isToken;
    return isSecret || this.own.isIn(name) ? this.hide(bytesFromText(name)) : name;
  }

  /** Returns the content of a text that is JSON, or base64 of something known. */
  private unpack(text: string): Content | 'unreadable' | undefined {
    if (!/^\s{0,100}[{[]|^[\w+/-]{12}/.test(text)) {
      return undefined;
    }
    if (this.budget < 0) {
      return 'unreadable';
    }
    const { layers, content, isTooLarge } = this.reader.unpackValue(bytesFromText(text), Math.max(1, this.budget));
    const isJson = /^\s*[{[]/.test(text);
    this.budget -= layers.length > 0 || isJson ? Math.max(content.length, minCostOfUnpacking) : 0;
    if (isTooLarge || (this.budget < 0 && (isJson || layers.length > 0))) {
      return 'unreadable';
    }
    if (layers.length === 0 && !isJson) {
      return undefined;
    }
    this.unpackedTexts++;
    const decoded = this.reader.decodeValue(content, content);
    return layers.length > 0 || decoded.object !== undefined ? decoded : undefined;
  }

  /** Returns true if nothing in the content of a text would be hidden. */
  private isClean({ format, object, text, kind }: Content, { depth, name }: Place): boolean {
    const before = this.hidden;
    const place = { isKubernetes: kind !== undefined, depth: depth + 1, name };
    if (depth > maxDepth || (format === 'json' && hasDuplicateNames(text ?? '', object ?? null))) {
      return false;
    }
    this.value(object ?? text ?? null, place, 'none');
    return (object ?? text) !== undefined && this.hidden === before;
  }

  /** Returns true if a part of a text is a secret in base64, such as `client-key-data` under any name in a file. */
  private hasPackedSecret(text: string, place: Place): boolean {
    for (const part of text.match(/(?<![\w+/-])[\w+/-]{24,}={0,2}/g) ?? []) {
      const content = part === text && place.depth > 0 ? undefined : this.unpack(part);
      if (content !== undefined && (content === 'unreadable' || !this.isClean(content, place))) {
        return true;
      }
    }
    return false;
  }

  private hideSecret(text: string, secrecy: Secrecy): string {
    const bytes = Buffer.from(text, secrecy === 'base64' ? 'base64' : 'utf8');
    const decoded = secrecy === 'base64' ? (textFromBytes(bytes) ?? '') : text;
    for (const each of [text, decoded, ...(this.hidden < maxReplaced ? credentialsIn(decoded) : [])]) {
      this.remember(each);
    }
    return this.hide(bytes);
  }

  private remember(secret: string): void {
    // The Secret of a service account contains its namespace, which every answer names.
    if (!this.key.includes(secret)) {
      this.own.add(secret);
      this.options.copies?.add(secret);
    }
  }

  private hide(secret: Uint8Array): string {
    return this.hidden++ < maxReplaced ? this.options.replacement(secret) : hiddenMark;
  }
}

/** The fields in which Events, conditions and controllers report in free text. */
const messageField = /^(?:note|reason)$|(?:message|error)s?$/i;

/** Characters. A shorter id in a map of secrets is more likely that of a user. */
const minTokenLength = 16;
/** Characters. No shorter text has both a name and a value. */
const minSecretText = 4;
/** What is taken from the budget for a word that can be a token, and for a text that is unpacked. */
const costOfWord = 32;
const minCostOfUnpacking = 256;
function findCostOfWords(text: string): number {
  return costOfWord * (text.match(/[A-Za-z\d]{16,}/g)?.length ?? 0);
}

function isBlank(value: JsonValue): value is null | '' | boolean {
  return value === null || value === '' || typeof value === 'boolean';
}

function isEmptyObject(value: JsonValue): boolean {
  return isJsonObject(value) && Object.keys(value).length === 0;
}

/** A longer list of secrets is replaced as a whole. */
const maxListed = 100;

/** Returns what is hidden in a field of an object. */
function secrecyOf(object: JsonObject, name: string, secrecy: Secrecy, place: Place): Secrecy {
  const { isKubernetes } = place;
  const field = object[name];
  switch (secrecy) {
    case 'object':
      if (isKubernetes && publicFields.has(name) && typeof field !== 'object') {
        return 'none';
      }
      if (isKubernetes && name === 'metadata') {
        return 'metadata';
      }
      return name === 'data' && object.kind === 'Secret' ? 'base64' : 'all';
    case 'metadata':
      return name === 'annotations' ? 'all' : 'none';
    case 'none':
      if (isSecretField(object, name, isKubernetes)) {
        return !isKubernetes && isJsonObject(field) ? 'section' : 'all';
      }
      return !isKubernetes && isSecretByContext(place.name, object, name) ? 'all' : 'none';
    case 'section':
      return isSettingOfSection(name, field) ? 'none' : 'section';
    default:
      return secrecy;
  }
}

function hasSecretContent(value: JsonObject): boolean {
  // An owner reference or a role also names the kind, but has no content.
  const hasContent = !('uid' in value || 'name' in value);
  // `kty` marks a JSON Web Key (RFC 7517).
  return (
    'kty' in value ||
    isHelmConfigMap(value) ||
    (isSecretKind(value.kind) && (hasContent || 'data' in value || 'stringData' in value))
  );
}
