/** The part of a review that finds what an API server would have refused about an object, or added to it. */

import * as l10n from '@vscode/l10n';
import { getOrCreate, presentItems } from '#core/base/collections';
import { throwUnless } from '#core/base/errors';
import { type FieldPath, isBeingDeleted, isJsonObject, type JsonObject, pathText, textAt } from '#core/formats/json';
import { findApiRemoval } from '#core/inspection/kubernetesReleases';
import { newestRelease } from '#core/inspection/removedVersions.generated';
import type { DecodedValue } from '#core/kubernetes/decodedValue';
import { placeOfKey } from '#core/kubernetes/objectKinds';
import type { Refusal, Validation } from '#core/kubernetes/refusal';
import { describeRegistryKey, type RegistryKey, registryOfKey } from '#core/kubernetes/registryPath';
import { findUnallocatedFields } from '#core/kubernetes/unallocatedFields';
import { validateInThread } from '#core/values/textThread';
import { shortened } from '#report/messageText';
import { refusalText, uncheckedText } from '#report/refusalText';
import { lacksVersion, readDefinition } from './clusterObjects';
import type { OpenedWrite, ReviewTarget, ValueOrigin } from './openedWrite';
import { breaksList } from './shared/documentFormat';
import type { ValueRemark } from './shared/remark';

/**
 * The API server itself acts on these, and relies on their being valid: those of Kubernetes 1.34.3 and 1.38.0 crashed
 * otherwise, for example after the deletion of a definition whose name has no dot.
 */
const kindsOfApiServer: ReadonlySet<unknown> = new Set([
  'APIService',
  'CustomResourceDefinition',
  'FlowSchema',
  'PriorityLevelConfiguration',
]);

export class ObjectRemarks {
  /** By the prefix of the API server and their name. A definition that is written replaces the stored one. */
  private readonly definitions = new Map<string, Promise<JsonObject | undefined>>();

  constructor(
    private readonly target: ReviewTarget,
    private readonly origin: ValueOrigin,
  ) {}

  /** Returns nothing for a value that is no readable object. `WriteHazards` reports those. */
  async find({ key, decoded, before }: OpenedWrite): Promise<readonly ValueRemark[]> {
    const { connectionId, etcdPrefixes } = this.target;
    const object = objectOf(decoded);
    if (!object || breaksList(key, decoded, etcdPrefixes)) {
      return [];
    }
    const described = describeRegistryKey(key, etcdPrefixes);
    // An API server writes these Endpoints itself, without validation, and with a port in the field `ip`.
    if (described?.resource === 'peerserverleases') {
      return [];
    }
    const registry = registryOfKey(key, etcdPrefixes);
    if (decoded.kind === 'CustomResourceDefinition') {
      this.definitions.set(`${registry} ${described?.name}`, Promise.resolve(object));
    }
    const definition = await getOrCreate(
      this.definitions,
      `${registry} ${described?.resource}.${described?.group}`,
      () => readDefinition(this.target, { connectionId, key }),
    );
    if (lacksVersion(definition, decoded.apiVersion)) {
      return [];
    }
    const isEdit = this.origin === 'edited' || this.origin === 'draft';
    const current = before && objectOf(before.decoded);
    // Bringing back an object from before its deletion was requested is no update that an API server would judge.
    const stored = !isEdit && isBeingDeleted(current) && !isBeingDeleted(object) ? undefined : current;
    const { refusals, unchecked } = await validate(object, stored, definition);
    // An API server has set these fields when it stored the value. Only a client must not set them.
    const refused = isEdit ? refusals : refusals.filter(({ path }) => !isSetByApiServer(path));
    return [
      ...misplaced(described, object, stored),
      ...refused.map(refusalRemark),
      ...presentItems([refused.length > 0 && kindsOfApiServer.has(decoded.kind) && crashRemark()]),
      ...(stored ? [] : removedVersion(object)),
      ...findUnallocatedFields(object, stored).map(unallocatedRemark),
      ...(isEdit ? unchecked : []).map(
        ({ path, reason }): ValueRemark => ({
          level: 'unchecked',
          code: 'notChecked',
          path,
          sentence: uncheckedText(reason),
        }),
      ),
    ];
  }
}

function isSetByApiServer(path: FieldPath): boolean {
  return /^metadata\.(deletionTimestamp|deletionGracePeriodSeconds|creationTimestamp)$/.test(pathText(path));
}

/**
 * Returns the refusals of a name or a namespace that is not that of the key. The API server caches an object under the
 * name in its value, so deleting such a copy removes the original from its cache (seen with Kubernetes 1.34.3).
 */
function misplaced(
  described: RegistryKey | undefined,
  object: JsonObject,
  stored?: JsonObject,
): readonly ValueRemark[] {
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

function refusalRemark(refusal: Refusal): ValueRemark {
  const { code, path } = refusal;
  const facts = { field: fieldText(path), reason: refusalText(refusal) };
  const sentence =
    path.length === 0
      ? l10n.t('The API server would refuse this object: {reason}', facts)
      : l10n.t("The API server would refuse '{field}': {reason}", facts);
  return { level: 'refused', code, path, sentence };
}

function crashRemark(): ValueRemark {
  const sentence = l10n.t(
    'The API server acts on such objects itself, and can crash on one that is not valid. Apply it with kubectl instead.',
  );
  return { level: 'refused', code: 'invalid', path: ['kind'], sentence };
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
function removedVersion({ apiVersion, kind }: JsonObject): readonly ValueRemark[] {
  const successor = successorOf({ apiVersion: String(apiVersion), kind: String(kind) });
  if (!successor) {
    return [];
  }
  const sentence = l10n.t('Kubernetes {removedIn} removed this version. Its successor is {replacement}.', successor);
  return [{ level: 'warning', code: 'removedVersion', path: ['apiVersion'], sentence }];
}

function unallocatedRemark(path: FieldPath): ValueRemark {
  const sentence = l10n.t("'{0}' stays empty: only the API server allocates addresses and ports.", fieldText(path));
  return { level: 'omitted', code: 'unallocated', path, sentence };
}
