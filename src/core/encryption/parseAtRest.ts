import { bytesFromText } from '../base/bytes';
import type { AtRestNames } from '../kubernetes/decodedValue';
import { atRestPrefix, listKeyNamePlaces, type NamePlaces, readAtRestNames } from '../values/atRestLabel';
import {
  type AtRestEnvelope,
  aesBlockLength,
  type EncryptedObject,
  type EnvelopePart,
  type EnvelopePartName,
  type EnvelopeProblem,
  infoLength,
} from './atRestEnvelope';
import { dekSourceTypes, readEncryptedObject } from './internal/envelope/encryptedObject';
import { findLocalProvider, type LocalProviderFacts, localProviders } from './localProviders';

export interface ParseAtRestOptions {
  /** The key names of the current configuration. They prove where a name with colons ends. */
  readonly keyNames?: readonly string[];
}

/** Returns true if etcdscope knows the layout of the bytes after the names. */
export function isKnownFormat({ provider, version }: Pick<AtRestNames, 'provider' | 'version'>): boolean {
  return provider === 'kms'
    ? version === 'v1' || version === 'v2'
    : version === 'v1' && findLocalProvider(provider) !== undefined;
}

interface Body {
  /** Created only on demand: an audit parses many envelopes but does not use their parts. */
  readonly parts: () => readonly EnvelopePart[];
  readonly encryptedObject?: EncryptedObject;
  readonly problem?: EnvelopeProblem;
}

/**
 * Parses the envelope of a value that is encrypted at rest: the names, and the meaning of each byte. Returns undefined
 * for a value that is not encrypted, that is, does not begin with `k8s:enc:`. Never throws: errors are in `problem`.
 *
 * Layouts: k8s.io/apiserver, pkg/storage/value/encrypt.
 */
export function parseAtRest(value: Uint8Array, { keyNames = [] }: ParseAtRestOptions = {}): AtRestEnvelope | undefined {
  const read = readEnvelope(value, keyNames.map(bytesFromText));
  if (read === undefined) {
    return undefined;
  }
  const { names, body } = read;
  const { provider, version, keyName, bodyStart } = names;
  return {
    provider,
    version,
    keyName,
    bodyStart,
    parts: [...partsOfNames(names), ...body.parts()],
    ...(body.encryptedObject && { encryptedObject: body.encryptedObject }),
    ...(body.problem && { problem: body.problem }),
  };
}

export interface ReadEnvelope {
  readonly names: NamePlaces;
  readonly body: Body;
}

/** Returns the same as {@link parseAtRest}, but creates the parts only on demand. */
export function readEnvelope(value: Uint8Array, knownNames: readonly Uint8Array[]): ReadEnvelope | undefined {
  const names = readAtRestNames(value, knownNames);
  if (names === undefined) {
    return undefined;
  }
  const { problem, bodyStart, provider } = names;
  if (problem) {
    return { names, body: { parts: () => rest(value, bodyStart), problem } };
  }
  const body = bodyOf(names, value);
  // Before a value counts as malformed, its name can be one with colons. A plugin has none in its name.
  const others = body.problem && provider !== 'kms' ? listKeyNamePlaces(value, names, knownNames) : [];
  const read = others.map(other => ({ names: other, body: bodyOf(other, value) }));
  return read.find(each => !each.body.problem) ?? { names, body };
}

function partsOfNames({ providerEnd, versionEnd, keyNameEnd, bodyStart }: NamePlaces): readonly EnvelopePart[] {
  const start = atRestPrefix.length;
  return partList([
    ['prefix', 0, start],
    ['provider', start, providerEnd],
    ['separator', providerEnd, Math.min(providerEnd + 1, bodyStart)],
    ['version', providerEnd + 1, versionEnd],
    ['separator', versionEnd, Math.min(versionEnd + 1, bodyStart)],
    ['keyName', versionEnd + 1, keyNameEnd],
    ['separator', keyNameEnd, bodyStart],
  ]);
}

function bodyOf({ provider, version, bodyStart }: NamePlaces, value: Uint8Array): Body {
  const local = version === 'v1' ? findLocalProvider(provider) : undefined;
  if (local) {
    return sealed(local, value, bodyStart);
  }
  switch (`${provider}:${version}`) {
    case 'kms:v1':
      return firstKms(value, bodyStart);
    case 'kms:v2':
      return secondKms(value, bodyStart);
    default:
      return { parts: () => rest(value, bodyStart) };
  }
}

/** Parses what a provider's cipher wrote. */
function sealed(
  { layout, blockLength = 0 }: LocalProviderFacts,
  value: Uint8Array,
  start: number,
  end = value.length,
): Body {
  const length = end - start - layout.reduce((sum, [, fixed = 0]) => sum + fixed, 0);
  if (length < blockLength) {
    return tooShort(value, start);
  }
  const parts = () => {
    let at = start;
    return partList(
      layout.map(([name, fixed = length]) => {
        at += fixed;
        return [name, at - fixed, at];
      }),
    );
  };
  const over = blockLength > 0 ? length % blockLength : 0;
  return { parts, ...(over > 0 && { problem: { code: 'partialBlock', offset: end - over } }) };
}

function firstKms(value: Uint8Array, start: number): Body {
  const high = value[start];
  const low = value[start + 1];
  if (high === undefined || low === undefined) {
    return tooShort(value, start);
  }
  const dataStart = start + 2 + high * 256 + low;
  if (dataStart > value.length) {
    const parts = () =>
      partList([
        ['dekLength', start, start + 2],
        ['rest', start + 2, value.length],
      ]);
    return { parts, problem: { code: 'badLength', offset: start } };
  }
  const first = () =>
    partList([
      ['dekLength', start, start + 2],
      ['encryptedDek', start + 2, dataStart],
    ]);
  const length = value.length - dataStart;
  if (length % aesBlockLength === 0 && length >= 2 * aesBlockLength) {
    // Servers up to 1.24 wrote AES-CBC, newer ones write AES-GCM. Whole blocks can be either.
    return { parts: () => [...first(), { name: 'encryptedData', start: dataStart, end: value.length }] };
  }
  const data = sealed(localProviders.aesgcm, value, dataStart);
  return { ...data, parts: () => [...first(), ...data.parts()] };
}

function secondKms(value: Uint8Array, start: number): Body {
  const { object, parts, problem } = readEncryptedObject(value, start);
  const { encryptedData, dekSourceType } = object;
  const dataStart = encryptedData.byteOffset - value.byteOffset;
  const isSeed = dekSourceType === dekSourceTypes.hkdfSha256ExtendedNonceSeed;
  const infoEnd = dataStart + (isSeed ? infoLength : 0);
  const dataEnd = dataStart + encryptedData.length;
  const data = encryptedData.length === 0 ? undefined : sealed(localProviders.aesgcm, value, infoEnd, dataEnd);
  const isWhole = data && data.problem === undefined && problem?.code !== 'unknownDekSourceType';
  const inner = () => [...partList([['info', dataStart, infoEnd]]), ...(data?.parts() ?? [])];
  return {
    encryptedObject: object,
    // If the data field occurs twice, only the last one counts, and only that one is split into parts.
    parts: () =>
      parts.flatMap(part => (isWhole && part.name === 'ciphertext' && part.start === dataStart ? inner() : [part])),
    ...(problem ? { problem } : data?.problem && { problem: { code: data.problem.code, offset: dataStart } }),
  };
}

function tooShort(value: Uint8Array, start: number): Body {
  return { parts: () => rest(value, start), problem: { code: 'shortBody', offset: start } };
}

function rest(value: Uint8Array, start: number): readonly EnvelopePart[] {
  return partList([['rest', start, value.length]]);
}

/** Returns the parts that are not empty. */
function partList(parts: readonly (readonly [EnvelopePartName, number, number])[]): EnvelopePart[] {
  return parts.flatMap(([name, start, end]) => (end > start ? [{ name, start, end }] : []));
}
