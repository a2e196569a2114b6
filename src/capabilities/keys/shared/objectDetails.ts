import { latin1FromBytes } from '#core/base/bytes';
import type { KeyValue } from '#core/base/keyValue';
import type { ConnectionKey } from '#core/connections/connectionConfiguration';
import { isIdentifier } from '#core/formats/isIdentifier';
import { type JsonValue, objectsAt, textAt } from '#core/formats/json';
import { findBuiltInTable, summarizeRow } from '#core/kubernetes/builtInTables';
import { FieldSelection } from '#core/kubernetes/fieldSelection';
import { describeRegistryKey, type EtcdPrefixes, type RegistryKey } from '#core/kubernetes/registryPath';
import { wholeObject } from '#core/kubernetes/shownValue';
import type { ObjectSummary } from '#core/kubernetes/tableLayout';
import { hideCredentials } from '#core/secrets/secretText';
import { isReadableAtRest } from '#core/values/atRestLabel';
import { decompressObject } from '#core/values/compressedStorage';
import { corruptedObjectAt, isNonKubernetesValue, isUndecodable, looksCutOff } from '#core/values/corruptedValue';
import { decodeForTable, decodeValue, decodeValueMetadata } from '#core/values/decodeValue';
import { maskValue } from '#core/values/maskValue';
import { textLine, valueLine } from '#core/values/valueLine';
import { findValueLabels } from '#core/values/valueNames';
import type { AtRestValues, OpenOptions } from '../../encryption/shared/atRestValues';

/** What a short line shows about a key. */
export interface ObjectDetails extends Pick<ObjectSummary, 'status' | 'health'> {
  /** Only for keys outside of Kubernetes: the value, if it is short and not secret. */
  readonly preview?: string;
  /** Replaces `preview` if the key ends with a mere id: the name that its value has. */
  readonly valueName?: string;
  readonly hasLease?: boolean;
  /** Milliseconds since 1970. */
  readonly createdAt?: number;
  /** How often its specification changed; absent if it never did. */
  readonly generation?: string;
  /** The owner that controls it, such as `ReplicaSet/web`. */
  readonly owner?: string;
  /** True if its deletion was requested, and waits for finalizers or containers. */
  readonly isTerminating?: boolean;
  /** The provider that encrypted it. */
  readonly encryptedBy?: string;
  /** True for a Secret that is stored without encryption. */
  readonly isPlaintextSecret?: boolean;
  /** True if it was decrypted to read the other details. */
  readonly isDecrypted?: boolean;
  /** True if it cannot be decoded, so that an API server can probably not read it either. */
  readonly isCorrupted?: boolean;
}

/**
 * Maximum size in bytes. JSON and YAML have to be parsed completely to read their metadata, so larger values are
 * skipped.
 */
const maxParsed = 256 * 1024;

const firstOfProtobuf = 0x6b;

/** Returns the details of a stored object; undefined if the value is not an object, or would take too long to read. */
export function detailsOfValue(
  key: Uint8Array,
  stored: Uint8Array,
  etcdPrefixes: EtcdPrefixes,
): ObjectDetails | undefined {
  const value = decompressObject(stored);
  // Protobuf envelopes and encrypted values both begin with "k".
  if (value[0] !== firstOfProtobuf && value.length > maxParsed) {
    return undefined;
  }
  const metadata = looksCutOff(value) ? undefined : decodeValueMetadata(value);
  if (metadata === undefined) {
    const described = describeRegistryKey(key, etcdPrefixes);
    if (described?.name === undefined && value[0] !== firstOfProtobuf) {
      return undefined;
    }
    const decoded = decodeValue(key, value);
    if (decoded.atRest && !isReadableAtRest(value)) {
      return { encryptedBy: decoded.atRest.provider };
    }
    return corruptedObjectAt(described, decoded) !== undefined ? { isCorrupted: true } : undefined;
  }
  const createdAt =
    typeof metadata.creationTimestamp === 'string' ? Date.parse(metadata.creationTimestamp) : Number.NaN;
  const generation = Number(metadata.generation ?? 0) > 1 ? String(metadata.generation) : undefined;
  const owner = controllerOf(metadata.ownerReferences);
  const described = describeRegistryKey(key, etcdPrefixes);
  return {
    ...(Number.isFinite(createdAt) && { createdAt }),
    ...(generation !== undefined && { generation }),
    ...(owner !== undefined && { owner }),
    ...(typeof metadata.deletionTimestamp === 'string' && { isTerminating: true }),
    ...(described?.what === 'secret' && { isPlaintextSecret: true }),
    ...readState(described, value),
  };
}

/** Checks the whole object, because its metadata can be intact while the API server cannot decode the rest. */
function readState(
  described: RegistryKey | undefined,
  value: Uint8Array,
): Pick<ObjectDetails, 'status' | 'health' | 'isCorrupted'> {
  if (described?.name === undefined) {
    return {};
  }
  const hasState = described.what !== 'secret' && described.what !== 'configMap' && value.length <= maxParsed;
  const layout = hasState ? findBuiltInTable(described)?.narrow : undefined;
  const decoded = decodeForTable(layout?.fields ?? FieldSelection.none, value);
  if (isUndecodable(decoded) && !isNonKubernetesValue(decoded)) {
    return { isCorrupted: true };
  }
  const object = wholeObject(decoded);
  const { status, health } = (layout && object && summarizeRow(layout, object)) ?? {};
  // The reason of an Event or a Pod is text that its writer chooses.
  return status ? { status: hideCredentials(status.slice(0, maxStatusLength)).slice(0, maxPreviewBytes), health } : {};
}

const maxPreviewBytes = 60;
/** Characters of a status that are searched for credentials. */
const maxStatusLength = 1024;

/** Returns the details of a key that is no object of Kubernetes; undefined if it has none. */
export function detailsOfPlainKey(stored: KeyValue, etcdPrefixes: EtcdPrefixes): ObjectDetails | undefined {
  const details = { ...previewValue(stored, etcdPrefixes), ...(stored.lease !== 0n && { hasLease: true }) };
  return Object.keys(details).length > 0 ? details : undefined;
}

function previewValue(
  { key, value }: KeyValue,
  etcdPrefixes: EtcdPrefixes,
): Pick<ObjectDetails, 'preview' | 'valueName'> {
  const isShort = value.length <= maxPreviewBytes;
  const endsWithId = isIdentifier(/[^/:]*$/.exec(latin1FromBytes(key.subarray(-200)))?.[0] ?? '');
  if (!isShort && !endsWithId) {
    return {};
  }
  const masked = maskValue(key, value, etcdPrefixes);
  const valueName = endsWithId && masked.kind === 'fields' ? chooseValueName(key, masked.fields) : undefined;
  if (valueName !== undefined) {
    return { valueName };
  }
  const preview = isShort && !(masked.kind === 'fields' && masked.hasHiddenParts) && valueLine(masked);
  return preview ? { preview } : {};
}

/** The instances of a service all have the name of their directory, and differ in their addresses. */
function chooseValueName(key: Uint8Array, fields: JsonValue): string | undefined {
  const { name, address } = findValueLabels(fields);
  const isInKey = name !== undefined && Buffer.from(key).includes(name);
  const chosen = isInKey ? (address ?? name) : (name ?? address);
  return chosen && textLine(chosen);
}

function controllerOf(owners: JsonValue | undefined): string | undefined {
  const owner = objectsAt(owners).find(({ controller }) => controller === true);
  return owner && `${textAt(owner, 'kind')}/${textAt(owner, 'name')}`;
}

/**
 * Returns the details of a stored object. Decrypts it if the connection has the key. Otherwise, the only detail of an
 * encrypted object is its provider.
 * @throws EtcdscopeError `cancelled`.
 */
export async function openDetails(
  target: ConnectionKey,
  value: Uint8Array,
  atRest: Pick<AtRestValues, 'open'> | undefined,
  etcdPrefixes: EtcdPrefixes,
  options: OpenOptions = {},
): Promise<ObjectDetails | undefined> {
  const { key } = target;
  if (!atRest || isReadableAtRest(value)) {
    return detailsOfValue(key, value, etcdPrefixes);
  }
  const { plaintext, protection } = await atRest.open(target, value, options);
  const details = detailsOfValue(key, plaintext, etcdPrefixes);
  if (protection?.kind !== 'opened') {
    return details;
  }
  const { isPlaintextSecret: _, ...others } = details ?? {};
  return { ...others, encryptedBy: protection.provider, isDecrypted: true };
}
