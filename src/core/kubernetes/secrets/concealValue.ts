/** Removes what is secret from values, for readers who must never see it, such as agents. What cannot be read counts as secret. */
import { bytesFromText, concatBytes } from '../../base/bytes';
import { readAtRestNames } from '../atRest/atRestNames';
import { isJsonObject, type JsonValue } from '../json';
import { decodeContent } from '../layers/decodeContent';
import { describeRegistryKey, type EtcdPrefixes } from '../registryPath';
import { writeJson } from '../render/renderValue';
import { isHelmConfigMap, isSecretKind } from './secretContent';
import { containsSecretObject, isSecretByName } from './secretKeys';
import { hasSecretText, lastApplied, namesSecret } from './shownValue';

export interface ConcealOptions {
  /** Returns the text that replaces a secret. Equal secrets should have equal texts. */
  readonly replacement: (secret: Uint8Array) => string;
  /** True if the value was encrypted at rest. Its whole content is then treated as secret. */
  readonly wasEncrypted?: boolean;
}

/** The maximum size to unpack, in bytes: the default limit of etcd. Larger content is hidden as a whole. */
const maxUnpacked = 1.5 * 1024 * 1024;
/** Deeper objects are hidden as a whole. */
const maxDepth = 64;

/** The fields of a secret object that identify it. */
const publicFields = new Set(['apiVersion', 'kind', 'type', 'immutable']);
const secretFields = new Set(['binaryData', lastApplied]);
/** Fields of Kubernetes whose names suggest a secret, but which only refer to one. */
const references =
  /^(secretName|secretRef|secretKeyRef|imagePullSecrets|automountServiceAccountToken|serviceAccountToken)$/;

/**
 * Words that indicate a secret. This list is stricter than that for VS Code, because nobody reviews what an agent reads. All repetitions in
 * the patterns below are bounded.
 */
const words = 'pass(?:word|wd|phrase)?|pwd|secret|token|credentials?|(?:private|api|access).?key';
const credentials = [
  // An option in a command, an element of XML, and JSON within JSON.
  new RegExp(`(?:^|\\s)--?[\\w-]{0,40}(?:${words})\\s`, 'i'),
  new RegExp(`(?:${words})(?:>|\\\\{0,8}["']\\s?:|=)`, 'i'),
  /:\/\/[^\s/:@]{0,256}:[^\s@]{1,256}@|@(?:tcp|unix)\(/,
  /\b(?:Bearer|Basic) [\w+/=.-]{8}|\beyJ[\w-]{8,2000}\.eyJ/,
];

function isSecretName(name: string): boolean {
  return namesSecret(name) || /(?:^|[_.-])(?:pass|pwd|auth|authorization|cookie|dsn)$|access.?key/i.test(name);
}

/**
 * Returns a value in which each secret is replaced: the data and annotations of Secrets, `last-applied-configuration`, fields, variables and
 * keys whose names indicate a secret, texts that contain one, and all bytes that are not text. Objects come back as JSON, unless nothing in
 * them is hidden. An encrypted value keeps only its label. Never throws.
 */
export function concealValue(
  key: Uint8Array,
  value: Uint8Array,
  etcdPrefixes: EtcdPrefixes,
  options: ConcealOptions,
): Uint8Array {
  const hidden = () => bytesFromText(options.replacement(value));
  const label = readAtRestNames(value);
  if (label) {
    return label.problem ? hidden() : concatBytes(value.subarray(0, label.bodyStart), hidden());
  }
  if (isSecretByName(key, etcdPrefixes)) {
    return hidden();
  }
  const { object, text, format, kind, problem, unknownFields, structure } = decodeContent(
    key,
    value,
    etcdPrefixes,
    maxUnpacked,
  );
  const isSecret = options.wasEncrypted === true || describeRegistryKey(key, etcdPrefixes)?.what === 'secret';
  if (object === undefined) {
    return text === undefined || isSecret || isSecretText(text) ? hidden() : bytesFromText(text);
  }
  // If JSON has a field twice, parsing keeps only one. The dropped `kind` can be `Secret`, so the whole value is hidden.
  if (text !== undefined && kindsIn(text) > kindsIn(writeJson(object))) {
    return hidden();
  }
  let isChanged = false;
  const hide = (secret: Uint8Array) => {
    isChanged = true;
    return options.replacement(secret);
  };
  const concealed = conceal(object, { hide, isKubernetes: kind !== undefined, depth: 0 }, isSecret ? 'object' : 'none');
  const isWhole = format === 'kubernetes-protobuf' && !problem && !unknownFields && !structure;
  return isWhole && !isChanged ? value : bytesFromText(writeJson(concealed));
}

function kindsIn(json: string): number {
  return json.match(/"kind"\s*:/g)?.length ?? 0;
}

interface Walk {
  readonly hide: (secret: Uint8Array) => string;
  readonly isKubernetes: boolean;
  readonly depth: number;
}

/**
 * What is hidden below a field. `object`: everything except what identifies the object. `metadata`: the annotations. `base64`: everything,
 * after decoding it like the data of a Secret.
 */
type Secrecy = 'none' | 'object' | 'metadata' | 'base64' | 'all';

function conceal(value: JsonValue, outer: Walk, given: Secrecy): JsonValue {
  const walk = { ...outer, depth: outer.depth + 1 };
  if (value === null || typeof value === 'boolean') {
    return value;
  }
  if (typeof value !== 'object') {
    const text = String(value);
    const isHidden = given !== 'none' || isSecretText(text);
    return isHidden && text !== '' ? walk.hide(Buffer.from(text, given === 'base64' ? 'base64' : 'utf8')) : value;
  }
  if (walk.depth > maxDepth) {
    return walk.hide(new Uint8Array());
  }
  if (!isJsonObject(value)) {
    // An argument after a secret option is secret, as in `["--password", "…"]`.
    const followsFlag = (before: JsonValue | undefined) =>
      typeof before === 'string' && /^-[\w-]{1,80}$/.test(before) && isSecretName(before);
    return value.map((item, index) =>
      conceal(item, walk, given !== 'none' || followsFlag(value[index - 1]) ? 'all' : 'none'),
    );
  }
  const secrecy = given === 'none' && hasSecretContent(value) ? 'object' : given;
  // A value beside a secret name is secret, as in the environment variables of a container.
  const isSecretPair = [value.name, value.key].some(name => typeof name === 'string' && isSecretName(name));
  const secrecyOf = (name: string, field: JsonValue): Secrecy => {
    switch (secrecy) {
      case 'object':
        if (walk.isKubernetes && publicFields.has(name) && typeof field !== 'object') {
          return 'none';
        }
        if (walk.isKubernetes && name === 'metadata') {
          return 'metadata';
        }
        return name === 'data' && value.kind === 'Secret' ? 'base64' : 'all';
      case 'metadata':
        return name === 'annotations' ? 'all' : 'none';
      case 'none': {
        const isNamed = isSecretName(name) && !(walk.isKubernetes && references.test(name));
        return isNamed || secretFields.has(name) || (isSecretPair && name === 'value') ? 'all' : 'none';
      }
      default:
        return secrecy;
    }
  };
  return Object.fromEntries(
    Object.entries(value).map(([name, field]) => [name, conceal(field, walk, secrecyOf(name, field))]),
  );
}

function hasSecretContent(value: JsonValue & object): boolean {
  const kind = isJsonObject(value) ? value.kind : undefined;
  // An owner reference or a role also names the kind, but has no content.
  const hasContent = isJsonObject(value) && !('uid' in value || 'name' in value);
  // `kty` marks a JSON Web Key (RFC 7517).
  return (
    'kty' in value ||
    isHelmConfigMap(value) ||
    (isSecretKind(kind) && (hasContent || 'data' in value || 'stringData' in value))
  );
}

/** Returns true if a text can contain a secret. In a text of several lines, the secret can be on any line after its name. */
function isSecretText(text: string): boolean {
  return (
    hasSecretText(text) ||
    credentials.some(pattern => pattern.test(text)) ||
    text.includes('PRIVATE KEY-----') ||
    (text.trimEnd().includes('\n') && namesSecret(text)) ||
    (text.includes('kind') && containsSecretObject(bytesFromText(text)))
  );
}
