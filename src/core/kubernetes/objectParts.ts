/** Single facts about a decoded object. */

import { bytesFromText, textFromBytes } from '../base/bytes';
import { type CallOptions, prefixRange, type RangeRequest, type RangeResult } from '../base/keyValue';
import type { DecodedValue } from './decodedValue';
import { corruptedAt, decodeValue } from './decodeValue';
import { fieldsByName, isGoBase64 } from './internal/encode/readObject';
import { parseInstant } from './internal/encode/readTime';
import { isJsonObject, type JsonObject, type JsonValue, listAt, objectAt, objectsAt, textAt } from './json';
import { writeJson } from './renderValue';
import { canonicalQuantity, type FieldType, findKind, type MessageType } from './schema';

// The aggregated APIs of a cluster. While one is unavailable, discovery is incomplete, and no namespace can be deleted.

/** All texts are from the cluster. */
export interface UnavailableApi {
  /** Such as `v1beta1.metrics.k8s.io`. */
  readonly name: string;
  /** `NAMESPACE/NAME` of the Service behind it. */
  readonly service: string;
  /** Such as `ServiceNotFound` or `MissingEndpoints`. */
  readonly reason: string;
}

/** A cluster has an APIService for each version of each group. Each has less than 3 KB. */
const maxRead = 1000;
const maxRegistries = 8;
const maxFound = 20;
const maxCharacters = 253;

/**
 * Returns the APIServices whose condition `Available` is false (k8s.io/kube-aggregator, pkg/controllers/status).
 * @param registries The prefixes of the API servers, without a trailing slash.
 * @throws what the reader throws.
 */
export async function unavailableApis(
  reader: { range(request: RangeRequest, options?: CallOptions): Promise<RangeResult> },
  registries: readonly string[],
  options: CallOptions = {},
): Promise<readonly UnavailableApi[]> {
  const results = await Promise.all(
    registries
      .slice(0, maxRegistries)
      .map(registry =>
        reader.range(
          { ...prefixRange(bytesFromText(`${registry}/apiregistration.k8s.io/apiservices/`)), limit: maxRead },
          options,
        ),
      ),
  );
  const found = results
    .flatMap(({ keyValues }) => keyValues)
    .flatMap(({ key, value }) => {
      const { object } = decodeValue(key, value);
      const text = (...path: string[]) => textAt(object, ...path)?.slice(0, maxCharacters) ?? '';
      const failure = listAt(object, 'status', 'conditions').find(
        each => textAt(each, 'type') === 'Available' && textAt(each, 'status') === 'False',
      );
      const service = ['namespace', 'name'].map(name => text('spec', 'service', name)).join('/');
      const reason = textAt(failure, 'reason')?.slice(0, maxCharacters) ?? '';
      return failure ? [{ name: text('metadata', 'name'), service, reason }] : [];
    });
  return found.slice(0, maxFound);
}

/** Returns true if a message of Kubernetes names the group and version of an API, as in `metrics.k8s.io/v1beta1`. */
export function isApiNamedIn(message: string, { name }: UnavailableApi): boolean {
  const dot = name.indexOf('.');
  return dot > 0 && message.includes(`${name.slice(dot + 1)}/${name.slice(0, dot)}`);
}

// The entries of Secrets and ConfigMaps, as bytes.

/** An entry, and how a document shows it. */
export interface ShownEntry {
  readonly name: string;
  /** True if the document has its bytes in hexadecimal. */
  readonly isBinary: boolean;
}

/** The names that an API server accepts (k8s.io/apimachinery, util/validation, IsConfigMapKey). */
const entryName = /^[\w.-]{1,253}$/;

/** The fields with entries by kind, and whether their values are base64. */
const dataFields: ReadonlyMap<unknown, readonly (readonly [field: string, isBase64: boolean])[]> = new Map([
  ['Secret', [['data', true]] as const],
  ['ConfigMap', [['data', false] as const, ['binaryData', true] as const]],
]);

/** Returns true for a kind that has entries. */
export function hasEntries({ apiVersion, kind }: { readonly apiVersion?: unknown; readonly kind?: unknown }): boolean {
  return apiVersion === 'v1' && dataFields.has(kind);
}

/** Returns the entries of a Secret or a ConfigMap whose bytes are known exactly; none for any other value. */
export function entriesOf(object: JsonValue | undefined): ReadonlyMap<string, Uint8Array> {
  const entries = new Map<string, Uint8Array>();
  if (isJsonObject(object) && hasEntries(object)) {
    for (const [field, isBase64] of dataFields.get(object.kind) ?? []) {
      for (const [name, value] of Object.entries(objectAt(object, field))) {
        const bytes = entryName.test(name) && !entries.has(name) ? bytesOf(value ?? '', isBase64) : undefined;
        if (bytes) {
          entries.set(name, bytes);
        }
      }
    }
  }
  return entries;
}

function bytesOf(value: JsonValue, isBase64: boolean): Uint8Array | undefined {
  if (typeof value !== 'string') {
    return undefined;
  }
  if (!isBase64) {
    // U+FFFD shows that decoding has replaced bytes that were not UTF-8, so the original bytes are unknown.
    return /[\ufffd\p{Cs}]/u.test(value) ? undefined : bytesFromText(value);
  }
  const bytes = Buffer.from(value, 'base64');
  // Node skips characters that are not base64.
  return bytes.toString('base64') === value.replaceAll(/[\r\n]/g, '') ? bytes : undefined;
}

/**
 * Returns true if an editor keeps every byte of a value. VS Code removes a byte order mark, unifies line endings,
 * offers to remove Unicode's line separators, and hides control characters.
 */
export function isEditableAsText(bytes: Uint8Array): boolean {
  const text = textFromBytes(bytes);
  return (
    text !== undefined &&
    !/^\ufeff|[^\P{Cc}\t\r\n]|[\p{Zl}\p{Zp}]|\r(?!\n)/u.test(text) &&
    !(text.includes('\r\n') && /(?<!\r)\n/.test(text))
  );
}

/** Returns a Secret or a ConfigMap in which an entry has new bytes; undefined if the object cannot have this entry. */
export function withEntry(object: JsonValue | undefined, name: string, bytes: Uint8Array): JsonObject | undefined {
  if (!isJsonObject(object) || !hasEntries(object) || !entryName.test(name)) {
    return undefined;
  }
  const text = textFromBytes(bytes);
  const fields = dataFields.get(object.kind) ?? [];
  const fits = ([, isBase64]: (typeof fields)[number]) => isBase64 || text !== undefined;
  // An entry never moves to a different field.
  const found = fields.find(([field]) => Object.hasOwn(objectAt(object, field), name)) ?? fields.find(fits);
  if (!found || !fits(found)) {
    return undefined;
  }
  const [field, isBase64] = found;
  const value = isBase64 ? Buffer.from(bytes).toString('base64') : (text ?? '');
  return { ...object, [field]: { ...objectAt(object, field), [name]: value } };
}

/**
 * Returns true for an object of a built-in kind, stored as text, with a field that Go cannot read into its struct:
 * `"replicas": "3"`. The API server then fails to list its resource. Unknown fields and null are no such fields.
 */
export function hasWrongFieldType({ format, apiVersion = '', kind = '', object }: DecodedValue): boolean {
  const type = format === 'kubernetes-protobuf' ? undefined : findKind(apiVersion, kind);
  return type !== undefined && !fitsMessage(type, object);
}

/** Returns true if the API server can probably not decode a value. Tables, the tree and Find Leftovers all ask this. */
export function isUndecodable(decoded: DecodedValue): boolean {
  return corruptedAt(decoded) !== undefined || hasWrongFieldType(decoded);
}

/** The decoder has limited the depth of the value. */
function fitsMessage(type: MessageType, value: JsonValue | undefined): boolean {
  const fields = fieldsByName(type);
  return isJsonObject(value) && Object.entries(value).every(([name, each]) => fitsField(fields.get(name), each));
}

function fitsField(field: FieldType | undefined, value: JsonValue | undefined, shape = field?.shape): boolean {
  if (!field || value === null) {
    return true;
  }
  if (shape !== 'single') {
    const isCollection = shape === 'list' ? Array.isArray(value) : isJsonObject(value);
    return isCollection && Object.values(value ?? {}).every(each => fitsField(field, each, 'single'));
  }
  const isNumber = typeof value === 'number' || typeof value === 'bigint';
  switch (field.type) {
    case 'message':
    case 'RawJson':
      return field.message?.json !== 'object' || fitsMessage(field.message, value);
    case 'bool':
      return typeof value === 'boolean';
    case 'int32':
      return typeof value === 'number' && (value | 0) === value;
    case 'int64':
      return isNumber && Number.isInteger(Number(value));
    case 'double':
      return isNumber;
    case 'Quantity':
      return isNumber || (typeof value === 'string' && canonicalQuantity(value.trim()) !== undefined);
    case 'IntOrString':
      return isNumber || typeof value === 'string';
    case 'bytes':
      return typeof value === 'string' ? isGoBase64(value) : Array.isArray(value);
    case 'Time':
    case 'MicroTime':
      return (
        typeof value === 'string' &&
        parseInstant(value) !== undefined &&
        (field.type === 'Time' || /[.,]\d{6}\D/.test(value))
      );
    default:
      return typeof value === 'string';
  }
}

/**
 * Returns true if an edit removed the last finalizer of an object that is being deleted. An API server removes such an
 * object only while it handles a request that changes it, so after an edit in etcd the object stays (k8s.io/apiserver,
 * pkg/registry/generic/registry/store.go, `ShouldDeleteDuringUpdate`).
 */
export function hasLostLastFinalizer(before: JsonValue | undefined, after: JsonValue | undefined): boolean {
  const count = (object: JsonValue | undefined) =>
    finalizersIn(object, 'metadata') + (isNamespace(object) ? finalizersIn(object, 'spec') : 0);
  return isWaiting(after) && count(before) > 0 && count(after) === 0;
}

/**
 * Returns true if an edit removed the finalizers in the specification of a namespace that is being deleted. From then
 * on, kube-controller-manager no longer deletes the objects in it (k8s.io/kubernetes,
 * pkg/controller/namespace/deletion).
 */
export function hasLostNamespaceFinalizer(before: JsonValue | undefined, after: JsonValue | undefined): boolean {
  return (
    isNamespace(after) && isWaiting(after) && finalizersIn(before, 'spec') > 0 && finalizersIn(after, 'spec') === 0
  );
}

/**
 * Returns true if the deletion of an object waits only for its finalizers. A Pod also waits for its containers to stop.
 */
function isWaiting(object: JsonValue | undefined): boolean {
  const { deletionTimestamp, deletionGracePeriodSeconds } = objectAt(object, 'metadata');
  return typeof deletionTimestamp === 'string' && Number(deletionGracePeriodSeconds ?? 0) === 0;
}

function finalizersIn(object: JsonValue | undefined, part: 'metadata' | 'spec'): number {
  return listAt(object, part, 'finalizers').length;
}

function isNamespace(object: JsonValue | undefined): boolean {
  return isJsonObject(object) && object.apiVersion === 'v1' && object.kind === 'Namespace';
}

export interface LargestField {
  /** Names from the cluster. */
  readonly path: readonly string[];
  /** Its share of the object as JSON, above one half. */
  readonly share: number;
}

/** `spec.template.metadata.annotations.NAME` has five. */
const maxDepth = 5;

/**
 * Returns the innermost field that takes more than half of an object; undefined if there is none. A list counts as one
 * field.
 */
export function largestField(object: JsonValue | undefined): LargestField | undefined {
  const whole = object === undefined ? 0 : writeJson(object).length;
  let found: LargestField | undefined;
  let value = object;
  for (let depth = 0; depth < maxDepth && isJsonObject(value); depth++) {
    const sizes = Object.entries(value).map(([name, child]) => ({
      name,
      child,
      share: writeJson(child).length / whole,
    }));
    const max = sizes.find(({ share }) => share > 0.5);
    found = max ? { path: [...(found?.path ?? []), max.name], share: max.share } : found;
    value = max?.child;
  }
  return found;
}

export interface Address {
  /** The port of a node is one of `spec.ports`, or that of the health check. */
  readonly kind: 'clusterIp' | 'nodePort' | 'host';
  /** An IP address, a port, or a host with a path. */
  readonly text: string;
  /** The class of an Ingress. Those of different classes have different controllers, and can have the same host. */
  readonly ingressClass?: string;
}

/** Maximum number of addresses of one object. */
export const maxAddresses = 1000;

/** Returns the cluster IPs and the node ports of a Service. */
export function addressesOfService(object: JsonObject): readonly Address[] {
  const spec = objectAt(object, 'spec');
  const { clusterIPs, clusterIP, healthCheckNodePort } = spec;
  // A headless Service has the cluster IP "None".
  const ips = (Array.isArray(clusterIPs) ? clusterIPs : [clusterIP]).filter(
    ip => typeof ip === 'string' && /^[\da-f.:]{2,45}$/i.test(ip),
  );
  const ports = [...objectsAt(spec, 'ports').map(({ nodePort }) => nodePort), healthCheckNodePort].filter(
    port => typeof port === 'number' && port > 0,
  );
  return [
    ...distinct(ips).map(text => ({ kind: 'clusterIp' as const, text })),
    ...distinct(ports).map(text => ({ kind: 'nodePort' as const, text })),
  ].slice(0, maxAddresses);
}

function distinct(values: readonly unknown[]): readonly string[] {
  return [...new Set(values.map(String))];
}
