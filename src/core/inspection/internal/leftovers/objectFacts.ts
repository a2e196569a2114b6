/** What a search for leftovers learns from a single value, which anybody may have written. */

import { hexDigit } from '../../../base/bytes';
import type { KeyValue } from '../../../base/keyValue';
import {
  childOf,
  isJsonObject,
  type JsonObject,
  type JsonValue,
  listAt,
  objectAt,
  objectsAt,
  pathText,
  textAt,
  timeAt,
} from '../../../formats/json';
import { nearRequestLimit } from '../../../health/thresholds';
import type { DecodedValue } from '../../../kubernetes/decodedValue';
import { FieldSelection, selectFields } from '../../../kubernetes/fieldSelection';
import { largestField } from '../../../kubernetes/largestField';
import { addressesOfService } from '../../../kubernetes/serviceAddresses';
import { isEncryptedAtRest } from '../../../values/atRestLabel';
import { decompressObject } from '../../../values/compressedStorage';
import { isNonKubernetesValue, isUndecodable } from '../../../values/corruptedValue';
import { decodePartly } from '../../../values/decodeValue';
import type { ValueTask } from '../../valueTask';
import type { ValueSummary } from '../inspectSummaries';

const maxTexts = 10;
const maxVersions = 100;
/** Characters of what the API server reports about a namespace. */
const maxMessage = 300;
/** Owners of an object to remember. An object with more is only checked if one of these is already known. */
export const maxOwners = 20;
/** Characters. Names in Kubernetes have at most 253. */
const maxCause = 300;

/** The bits of the first number of a summary. The second is the {@link shortUid}, the third the time of creation. */
export const traits = {
  locked: 1,
  corrupted: 2,
  foreign: 4,
  leased: 8,
  metadata: 16,
  uid: 32,
  plaintext: 64,
} as const;

export interface Owner {
  /** See {@link shortUid}. */
  readonly uid: number;
  readonly apiVersion: string;
  readonly kind: string;
  readonly name: string;
}

/** The text of a summary, as JSON. */
export interface ObjectDetails {
  /** One more than {@link maxOwners} at most. Absent for a deleted object. */
  readonly owners?: readonly Owner[];
  readonly deletion?: {
    readonly since: string;
    /** The first finalizers, and the same in one text. */
    readonly finalizers: readonly string[];
    readonly cause: string;
    readonly messages: readonly string[];
    readonly isFinalized?: true;
  };
  /** The cluster IPs and the node ports of a Service. */
  readonly addresses?: readonly string[];
  /** Set for an object at the limit of a request: the field that fills it, or empty. */
  readonly fullField?: string;
  /** Of a CustomResourceDefinition. */
  readonly isClusterScoped?: true;
  readonly versions?: readonly string[];
  /** Of an object that can be a custom resource, without its group. */
  readonly version?: string;
}

const usedFields = selectFields(
  'metadata.uid',
  'metadata.creationTimestamp',
  'metadata.deletionTimestamp',
  'metadata.finalizers',
  'metadata.ownerReferences.uid',
  'metadata.ownerReferences.apiVersion',
  'metadata.ownerReferences.kind',
  'metadata.ownerReferences.name',
);

/** More than their metadata is needed. */
const fieldsByKind: ReadonlyMap<unknown, FieldSelection> = new Map([
  ['Namespace', usedFields.with('spec.finalizers', 'status.conditions')],
  ['CustomResourceDefinition', usedFields.with('spec.scope', 'spec.versions.name')],
  ['Service', usedFields.with('spec')],
]);

/**
 * Checks the whole value, but decodes only the metadata of most objects.
 * @param decode is replaced by the test that compares the two.
 */
export function summarizeObject(
  { value, lease }: Pick<KeyValue, 'value' | 'lease'>,
  plaintext: Uint8Array | undefined,
  decode = decodePartly,
): ValueSummary {
  if (!plaintext) {
    return { numbers: [traits.locked, 0, 0], text: '' };
  }
  const part = decode(plaintext, usedFields, 'everything');
  const moreFields = plaintext.length >= nearRequestLimit ? FieldSelection.all : fieldsByKind.get(part.kind);
  const decoded = moreFields && part.envelope ? decode(plaintext, moreFields, 'everything') : part;
  const found = childOf(decoded.object, 'metadata');
  const metadata = isJsonObject(found) ? found : undefined;
  const uid = typeof metadata?.uid === 'string' ? shortUid(metadata.uid) : undefined;
  const bits =
    (isUndecodable(decoded) ? traits.corrupted : 0) |
    (isNonKubernetesValue(decoded) ? traits.foreign : 0) |
    (isEncryptedAtRest(value) ? 0 : traits.plaintext) |
    (lease === 0n ? 0 : traits.leased) |
    (metadata ? traits.metadata : 0) |
    (uid === undefined ? 0 : traits.uid);
  const usual = metadata && detailsOf(decoded, metadata);
  const details =
    plaintext.length < nearRequestLimit
      ? usual
      : { ...usual, fullField: pathText(largestField(decoded.object)?.path ?? []) };
  return {
    numbers: [bits, uid ?? 0, timeAt(metadata, 'creationTimestamp') ?? 0],
    text: details ? JSON.stringify(details) : '',
  };
}

export const leftoversTask: ValueTask<undefined, ValueSummary> = {
  name: 'leftovers',
  prepare: () => stored => summarizeObject(stored, decompressObject(stored.value)),
};

function detailsOf(decoded: DecodedValue, metadata: JsonObject): ObjectDetails | undefined {
  const { ownerReferences, finalizers, deletionTimestamp } = metadata;
  const scope = readSpec(decoded);
  if (typeof deletionTimestamp === 'string') {
    const names = listAt(finalizers);
    const deletion = {
      since: deletionTimestamp.slice(0, maxCause),
      finalizers: textsIn(names),
      cause: names.slice(0, maxOwners).map(textOf).join(', ').slice(0, maxCause),
      messages: decoded.kind === 'Namespace' ? messagesOf(decoded) : [],
      ...(decoded.kind === 'Namespace' &&
        listAt(decoded.object, 'spec', 'finalizers').length === 0 && { isFinalized: true as const }),
    };
    return { ...scope, deletion };
  }
  const owners = objectsAt(ownerReferences).slice(0, maxOwners + 1);
  return owners.length > 0 ? { ...scope, owners: owners.map(ownerOf) } : scope;
}

function readSpec({ apiVersion, kind, object, envelope }: DecodedValue): ObjectDetails | undefined {
  if (apiVersion === 'v1' && kind === 'Service') {
    return { addresses: addressesOfService(objectAt(object)).map(({ text }) => text) };
  }
  const scope = textAt(object, 'spec', 'scope') === 'Cluster' ? ({ isClusterScoped: true } as const) : undefined;
  if (kind === 'CustomResourceDefinition') {
    const versions = objectsAt(object, 'spec', 'versions').map(({ name }) => textOf(name));
    return { ...scope, versions: versions.length <= maxVersions ? versions : [] };
  }
  const version = envelope ? undefined : textOf(apiVersion).split('/')[1];
  return version === undefined ? scope : { ...scope, version };
}

function ownerOf({ uid, apiVersion, kind, name }: JsonObject): Owner {
  return { uid: shortUid(textOf(uid)), apiVersion: textOf(apiVersion), kind: textOf(kind), name: textOf(name) };
}

/** Not `String`, which throws for an object with a field `toString`. */
function textOf(value: JsonValue | undefined): string {
  return typeof value === 'string' ? value.slice(0, maxCause) : '';
}

/**
 * Returns what the API server reports about a deleted namespace (k8s.io/kubernetes, pkg/controller/namespace/deletion).
 */
function messagesOf({ object }: DecodedValue): readonly string[] {
  const conditions = objectsAt(object, 'status', 'conditions');
  return textsIn(conditions.filter(condition => condition.status === 'True').map(({ message }) => message));
}

/** Returns the strings in a list, up to a maximum number and length. */
function textsIn(values: readonly (JsonValue | undefined)[]): readonly string[] {
  return values
    .filter(value => typeof value === 'string')
    .slice(0, maxTexts)
    .map(text => text.slice(0, maxMessage));
}

/**
 * Returns the first 48 bits of a uid as a number; -1 if it has none. A cluster can have millions of uids. These bits
 * are random (RFC 9562, version 4): one of a million others is the same with a probability of 1 in 280 million, and
 * that would only hide a leftover.
 */
function shortUid(uid: string): number {
  let bits = -1;
  for (let at = 0, digits = 0; at < uid.length && digits < 12; at++) {
    const digit = hexDigit(uid.charCodeAt(at));
    if (digit !== undefined) {
      bits = Math.max(0, bits) * 16 + digit;
      digits++;
    } else if (uid[at] !== '-') {
      break;
    }
  }
  return bits;
}
