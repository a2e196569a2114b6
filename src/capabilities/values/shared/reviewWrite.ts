/**
 * What an API server would have refused or done with a value, and what can break a different program. The editor, Load
 * Value and `put` all ask this.
 */

import * as l10n from '@vscode/l10n';
import { throwUnless } from '#core/base/errors';
import { findApiRemoval } from '#core/inspection/kubernetesReleases';
import { newestRelease } from '#core/inspection/removedVersions.generated';
import type { DecodedValue } from '#core/kubernetes/decodedValue';
import { decodeValue } from '#core/kubernetes/decodeValue';
import { dependsOnNeighbors, type FormatChange, formatChanges } from '#core/kubernetes/formatChanges';
import { type FieldPath, isJsonObject, type JsonObject, pathText, textAt } from '#core/kubernetes/json';
import { placeOfKey } from '#core/kubernetes/objectKinds';
import { findOmittedFields, type Omission } from '#core/kubernetes/omittedFields';
import type { Validation } from '#core/kubernetes/refusal';
import { describeRegistryKey, type EtcdPrefixes, type RegistryKey } from '#core/kubernetes/registryPath';
import { validateInThread } from '#core/kubernetes/textThread';
import { decodeContent } from '#core/kubernetes/unpackValue';
import type { ConnectionKey } from '#report/connectionConfiguration';
import { firstTexts, shortened } from '#report/messageText';
import { refusalText, uncheckedText } from '#report/refusalText';
import { lacksVersion, type ObjectSource, readDefinition, readNeighbors } from '../clusterObjects';
import type { Hazard } from '../hazard';
import { breaksList, isKubernetesObject, isObjectKey } from './documentFormat';
import { WriteHazards } from './writeHazards';

export interface Remark {
  readonly level: 'refused' | 'omitted' | 'unusual' | 'warning' | 'unchecked' | 'information';
  readonly code: string;
  readonly path: FieldPath;
  /** Never contains a value of the object. */
  readonly sentence: string;
  /** True if it comes from `WriteHazards`, so that `gateChange` reports it too. */
  readonly isHazard?: true;
}

export interface WriteReview {
  /**
   * Why the value must not be written unless the user insists:
   * - `undecodable`: the API server could not list the resource while this value exists.
   * - `refused`: the API server would have refused the object.
   * - `omitted`: the object lacks something that only the API server adds.
   * - `unusual`: the value has a different format than what its program has read so far.
   */
  readonly objection?: 'undecodable' | 'refused' | 'omitted' | 'unusual' | undefined;
  /** They are about what the write changes. That there are none does not mean that the object is valid. */
  readonly remarks: readonly Remark[];
  /** True if the write bypasses an API server. */
  readonly isKubernetes: boolean;
}

/** Decrypted. */
interface WrittenValues {
  readonly edited: Uint8Array;
  /** Undefined for a new key. */
  readonly stored: Uint8Array | undefined;
}

/**
 * Returns what speaks against a write. It reads the definition of a custom resource, or some neighbors of a key outside
 * Kubernetes.
 */
export async function reviewWrite(
  source: ObjectSource,
  target: ConnectionKey,
  values: WrittenValues,
  etcdPrefixes: EtcdPrefixes,
): Promise<WriteReview> {
  const { key } = target;
  const edited = decodeValue(key, values.edited);
  const isObject = isKubernetesObject(edited);
  const stored = values.stored && objectOf(decodeValue(key, values.stored));
  const described = describeRegistryKey(key, etcdPrefixes);
  if (edited.format === 'kubernetes-compressed' && described) {
    const remarks = await hazardRemarks(source, target, values);
    const isRefused = remarks.some(({ level }) => level === 'refused');
    return { objection: isRefused ? 'refused' : undefined, remarks, isKubernetes: true };
  }
  const definition = await readDefinition(source, target);
  if (breaksList(key, edited, etcdPrefixes) || lacksVersion(definition, edited.apiVersion)) {
    return { objection: 'undecodable', remarks: [], isKubernetes: true };
  }
  // Only an API server writes this protobuf, even if its prefix was not recognized.
  const object =
    isObjectKey(key, etcdPrefixes) || edited.format === 'kubernetes-protobuf' ? objectOf(edited) : undefined;
  const remarks = object
    ? [
        ...misplaced(described, object, stored),
        ...(await remarksAbout(object, stored, definition)),
        ...(await hazardRemarks(source, target, values)),
      ]
    : await formatRemarks(source, key, values, etcdPrefixes);
  const objection = (['refused', 'omitted', 'unusual'] as const).find(level =>
    remarks.some(remark => remark.level === level),
  );
  return { objection, remarks, isKubernetes: isObject };
}

const hazardFields: Partial<Record<Hazard['code'], string>> = {
  takenAddress: 'spec',
  uncheckedAddress: 'spec',
  unknownVersion: 'apiVersion',
};

async function hazardRemarks(
  { reader, atRest }: ObjectSource,
  { connectionId, key }: ConnectionKey,
  { edited, stored }: WrittenValues,
): Promise<readonly Remark[]> {
  if (!reader) {
    return [];
  }
  const check = await WriteHazards.read({ reader, atRest, connectionId, isSealedLater: true }, [
    { key, value: edited, before: stored && { value: stored } },
  ]);
  return (await check.find()).map(({ code, isBlocking, sentence }) => ({
    level: isBlocking ? 'refused' : 'warning',
    code,
    path: [hazardFields[code] ?? 'metadata'],
    sentence,
    isHazard: true,
  }));
}

async function formatRemarks(
  source: ObjectSource,
  key: Uint8Array,
  { edited, stored }: WrittenValues,
  etcdPrefixes: EtcdPrefixes,
): Promise<readonly Remark[]> {
  const content = decodeContent(key, edited, etcdPrefixes);
  const neighbors = dependsOnNeighbors(content) ? await readNeighbors(source, key) : [];
  const changes = formatChanges(
    content,
    stored && decodeContent(key, stored, etcdPrefixes),
    neighbors.map(value => decodeValue(key, value)),
  );
  return changes.map(change => ({
    level: change.code === 'scalarType' ? 'warning' : 'unusual',
    code: change.code,
    path: 'path' in change ? change.path : [],
    sentence: formatSentence(change, stored !== undefined),
  }));
}

function formatSentence(change: FormatChange, exists: boolean): string {
  if ('path' in change) {
    const facts = { field: fieldText(change.path), from: change.from, to: change.to };
    return change.path.length === 0
      ? l10n.t('The type of the value changes from {from} to {to}.', facts)
      : l10n.t("'{field}' has the type {to}. So far, it has had the type {from}.", facts);
  }
  if (change.code === 'byteOrderMark') {
    return l10n.t('The value begins with a byte order mark, which many programs do not accept.');
  }
  if (change.code === 'notMessage') {
    return l10n.t('The current value looks like text, but it is also a valid protobuf message. The new value is not.');
  }
  if (change.code === 'notJson') {
    return exists
      ? l10n.t('The value is not valid JSON, but the current one is.')
      : l10n.t('The value is not valid JSON, but those of the neighboring keys are.');
  }
  return exists
    ? l10n.t('The value ends with a line break, but the current one does not.')
    : l10n.t('The value ends with a line break, but those of the neighboring keys do not.');
}

/**
 * Returns the refusals of a name or a namespace that is not that of the key. Bytes that are written as they are had no
 * such check.
 */
export function misplaced(
  described: RegistryKey | undefined,
  object: JsonObject,
  stored?: JsonObject,
): readonly Remark[] {
  // The key of an unknown resource may have a different structure.
  const place = described?.what === 'other' ? undefined : placeOfKey(described);
  return (['name', 'namespace'] as const).flatMap(name => {
    const [given, before] = [object, stored].map(each => each && (textAt(each, 'metadata', name) ?? ''));
    const sentence =
      name === 'name' ? l10n.t('The name must match the key.') : l10n.t('The namespace must match the key.');
    const isWrong = place && given !== (place[name] ?? '') && given !== before;
    return isWrong ? { level: 'refused', code: 'mismatch', path: ['metadata', name], sentence } : [];
  });
}

function objectOf({ kind, object }: DecodedValue): JsonObject | undefined {
  return kind !== undefined && isJsonObject(object) ? object : undefined;
}

async function remarksAbout(
  object: JsonObject,
  stored?: JsonObject,
  definition?: JsonObject,
): Promise<readonly Remark[]> {
  const { refusals, unchecked } = await validate(object, stored, definition);
  return [
    ...refusals.map((refusal): Remark => {
      const { code, path } = refusal;
      const facts = { field: fieldText(path), reason: refusalText(refusal) };
      const sentence =
        path.length === 0
          ? l10n.t('The API server would refuse this object: {reason}', facts)
          : l10n.t("The API server would refuse '{field}': {reason}", facts);
      return { level: 'refused', code, path, sentence };
    }),
    ...(stored ? [] : removedVersion(object)),
    ...findOmittedFields(object, stored).map(remarkOf),
    ...unchecked.map(
      ({ path, reason }): Remark => ({ level: 'unchecked', code: 'notChecked', path, sentence: uncheckedText(reason) }),
    ),
  ];
}

/** A check that fails must not prevent a save. */
async function validate(object: JsonObject, stored?: JsonObject, definition?: JsonObject): Promise<Validation> {
  try {
    return await validateInThread(object, stored, definition);
  } catch (error) {
    throwUnless(error, 'call.failed');
    return { refusals: [], unchecked: [{ path: [], reason: 'limit' }] };
  }
}

const fieldText = (path: FieldPath) => shortened(pathText(path));

/**
 * Returns the version that Kubernetes serves instead of one that it has removed, and the first release without the old
 * one.
 */
export function successorOf(type: {
  readonly apiVersion: string;
  readonly kind: string;
}): { readonly replacement: string; readonly removedIn: string } | undefined {
  // API servers still store these groups in a version that they no longer serve.
  const isStored = /^api(?:extensions|registration)\.k8s\.io\//.test(type.apiVersion);
  const { replacement, removedIn } = (isStored ? undefined : findApiRemoval(type, newestRelease)) ?? {};
  return replacement && removedIn ? { replacement, removedIn } : undefined;
}

/** Only for a new object: the version of a stored one cannot be changed. */
function removedVersion({ apiVersion, kind }: JsonObject): readonly Remark[] {
  const successor = successorOf({ apiVersion: String(apiVersion), kind: String(kind) });
  if (!successor) {
    return [];
  }
  const sentence = l10n.t('Kubernetes {removedIn} removed this version. Its successor is {replacement}.', successor);
  return [{ level: 'warning', code: 'removedVersion', path: ['apiVersion'], sentence }];
}

function remarkOf({ code, path }: Omission): Remark {
  const field = fieldText(path);
  switch (code) {
    case 'generation': {
      const sentence = l10n.t(
        'Only the API server raises metadata.generation. Controllers that compare it with status.observedGeneration can miss this change.',
      );
      return { level: 'information', code, path, sentence };
    }
    case 'unallocated': {
      const sentence = l10n.t("'{0}' stays empty: only the API server allocates addresses and ports.", field);
      return { level: 'omitted', code, path, sentence };
    }
  }
}

/** The maximum number of remarks in a question. The Problems view has all. */
const maxRemarks = 6;

export function remarkLines(remarks: readonly Remark[]): readonly string[] {
  return firstTexts([...new Set(remarks.map(({ sentence }) => sentence))], maxRemarks);
}

/** Returns the reasons for the objection of a review, one sentence each. */
export function objectionLines(
  key: Uint8Array,
  { objection, remarks }: WriteReview,
  etcdPrefixes: EtcdPrefixes,
): readonly string[] {
  if (objection === 'unusual') {
    return remarkLines(remarks);
  }
  if (objection !== 'undecodable') {
    return [...remarkLines(remarks), l10n.t('Not checked: admission policies, webhooks and quotas.')];
  }
  return [
    l10n.t(
      'The API server cannot decode this value, and cannot list {0} while it exists. Controllers and kubectl then fail for all of them.',
      describeRegistryKey(key, etcdPrefixes)?.resource ?? '',
    ),
  ];
}
