/**
 * Gives an object that replaces a stored one the `metadata.generation` that an API server would give it. Controllers
 * ignore a generation that they have already seen. Source: `PrepareForUpdate` of each strategy in kubernetes,
 * pkg/registry, and in apiextensions-apiserver, pkg/registry/customresource.
 */

import { equalBytes } from '../base/bytes';
import { getOrCreate } from '../base/collections';
import { throwUnless } from '../base/errors';
import { yieldIfDue } from '../base/eventLoop';
import type { KeyValue } from '../base/keyValue';
import { keepValue } from '../base/valueFile';
import {
  equalJson,
  type FieldPath,
  fieldAt,
  type JsonObject,
  numberAt,
  objectAt,
  objectsAt,
  textAt,
  withValueAt,
} from '../formats/json';
import { keyText } from '../keyspace/keyText';
import { readKey } from '../keyspace/readKey';
import { asApiServerReads } from '../kubernetes/asApiServerReads';
import { withoutFields } from '../kubernetes/objectCopies';
import { placeOfStoredKey, type StoredPlace } from '../kubernetes/registryObjects';
import { registryOfKey } from '../kubernetes/registryPath';
import { renderJson } from '../kubernetes/renderValue';
import { decodeValue } from '../values/decodeValue';
import { encodeEditInThread } from '../values/textThread';
import type { PlannedChange } from './changePlan';
import { kubernetesObject } from './concurrentChanges';
import { type ObjectSource, readObjectFacts, whatItDependsOn } from './objectLinks';
import { changedValue, type ValueCodec } from './valueCodec';

/** The controller of a DaemonSet takes a Pod for current if its label has this number, whatever its template is. */
export const templateGenerationPath: FieldPath = [
  'metadata',
  'annotations',
  'deprecated.daemonset.template.generation',
];

/** The built-in kinds of which a part of the metadata counts as desired state. */
const desiredMetadata: ReadonlyMap<unknown, string> = new Map([
  ['Deployment', 'annotations'],
  ['EndpointSlice', 'labels'],
]);

/** Continues the generations of the objects of one change. It reads each CustomResourceDefinition at most once. */
export class Generations {
  private readonly definitions = new Map<string, Promise<JsonObject | undefined>>();

  constructor(private readonly source: ObjectSource & { readonly codec: ValueCodec }) {}

  /**
   * Returns a value with the generation that follows that of the current one. Returns the same array if that is its
   * generation already, and for anything but two objects that can be read completely. Both values can be encrypted.
   * @throws {EtcdscopeError} whatever the reader and the codec throw.
   */
  async continue({ key, value }: Pick<KeyValue, 'key' | 'value'>, current: Uint8Array): Promise<Uint8Array> {
    const { reader, codec } = this.source;
    const place = placeOfStoredKey(key, reader.etcdPrefixes);
    if (!place) {
      return value;
    }
    return changedValue(codec, { key, value }, async plaintext => {
      const decoded = decodeValue(key, plaintext);
      // Elsewhere, JSON or YAML is a manifest that an application keeps.
      const isOfApiServer =
        decoded.format === 'kubernetes-protobuf' || registryOfKey(key, reader.etcdPrefixes) !== undefined;
      const object = isOfApiServer ? kubernetesObject(decoded) : undefined;
      const stored = object && kubernetesObject(decodeValue(key, await codec.plaintextOf(key, current)));
      if (!object || !stored) {
        return plaintext;
      }
      const continued = await this.continueObject(place, object, stored);
      if (equalJson(continued, object)) {
        return plaintext;
      }
      // An object that the schema does not permit is written as it is.
      const encoding = encodeEditInThread(decoded, renderJson({ ...decoded, object: continued }), 'json');
      return (await encoding.catch(error => throwUnless(error, 'edit.invalid'))) ?? plaintext;
    });
  }

  /** As {@link continue}, for a planned change. */
  async continueChange(change: PlannedChange): Promise<PlannedChange> {
    const { key, value, before } = change;
    const continued = value && before && (await this.continue({ key, value }, before.value));
    return continued && continued !== value ? keepValue({ ...change, value: continued }) : change;
  }

  /** As {@link continueChange}. Omits the changes that differ from their keys only in the generation. */
  async continueAll(changes: readonly PlannedChange[]): Promise<readonly PlannedChange[]> {
    const continued: PlannedChange[] = [];
    for (const change of changes) {
      await yieldIfDue();
      const next = await this.continueChange(change);
      if (next === change || !(await this.changesNothing(next))) {
        continued.push(next);
      }
    }
    return continued;
  }

  /** Returns true if two values of a key differ at most in their generations, and in the bytes of their encryption. */
  async isSameExceptGeneration(state: Pick<KeyValue, 'key' | 'value'>, current: Uint8Array): Promise<boolean> {
    const { codec } = this.source;
    const { key } = state;
    const plaintext = await codec.plaintextOf(key, current);
    const continued = await this.continue({ key, value: await codec.plaintextOf(key, state.value) }, plaintext);
    return equalBytes(continued, plaintext);
  }

  private async changesNothing({ key, value, lease, before }: PlannedChange): Promise<boolean> {
    return !!value && before?.lease === lease && this.isSameExceptGeneration({ key, value }, before.value);
  }

  private async continueObject(place: StoredPlace, object: JsonObject, stored: JsonObject): Promise<JsonObject> {
    const builtInKind = place.described.what === 'customResource' ? undefined : stored.kind;
    const last = numberAt(stored, 'metadata', 'generation') ?? 0;
    // Only a CSIDriver gets its first generation by an update.
    if (last === 0 && builtInKind !== 'CSIDriver') {
      return object;
    }
    const isRaised = builtInKind ? isBuiltInChanged(object, stored) : await this.isCustomChanged(place, object, stored);
    const generation = Math.max(last, broughtGeneration(object, stored)) + Number(isRaised);
    const continued = objectAt(withValueAt(object, ['metadata', 'generation'], generation || undefined));
    return builtInKind === 'DaemonSet' ? withTemplateGeneration(continued, stored) : continued;
  }

  /** The status of a custom resource is desired state too, unless its definition makes it a subresource. */
  private async isCustomChanged(place: StoredPlace, object: JsonObject, stored: JsonObject): Promise<boolean> {
    if (!isDesiredStateChanged(object, stored) && !differsAt(['status'], object, stored)) {
      return false;
    }
    const definition = await this.readDefinition(place);
    const read = asApiServerReads(object, definition);
    const readBefore = asApiServerReads(stored, definition);
    if (isDesiredStateChanged(read, readBefore)) {
      return true;
    }
    const name = textAt(object, 'apiVersion')?.split('/')[1];
    const version = objectsAt(definition, 'spec', 'versions').find(each => each.name === name);
    // v1beta1, in which definitions are stored, can have the subresources of all versions in `spec`.
    const hasSubresource = [version, definition?.spec].some(each => fieldAt(each, ['subresources', 'status']));
    return definition !== undefined && !hasSubresource && differsAt(['status'], read, readBefore);
  }

  private async readDefinition(place: StoredPlace): Promise<JsonObject | undefined> {
    const { definition: key } = whatItDependsOn(place);
    if (!key) {
      return undefined;
    }
    return getOrCreate(this.definitions, keyText(key), async () => {
      const state = await readKey(this.source.reader, key).catch(error => throwUnless(error, 'auth.permissionDenied'));
      return state ? readObjectFacts(this.source, state, object => object) : undefined;
    });
  }
}

function differsAt(path: FieldPath, object: JsonObject, stored: JsonObject): boolean {
  return !equalJson(fieldAt(object, path), fieldAt(stored, path));
}

function isDesiredStateChanged(object: JsonObject, stored: JsonObject): boolean {
  const desired = (each: JsonObject) => withoutFields(each, 'apiVersion', 'metadata', 'status');
  return !equalJson(desired(object), desired(stored));
}

function isBuiltInChanged(object: JsonObject, stored: JsonObject): boolean {
  if (stored.kind === 'PriorityClass') {
    return false;
  }
  const metadata = desiredMetadata.get(stored.kind);
  if (metadata && differsAt(['metadata', metadata], object, stored)) {
    return true;
  }
  // Removing a field that has its default changes nothing for the API server.
  return (
    isDesiredStateChanged(object, stored) && isDesiredStateChanged(asApiServerReads(object), asApiServerReads(stored))
  );
}

/** A value from a backup or a different cluster can bring a status that has seen later generations than the current. */
function broughtGeneration(object: JsonObject, stored: JsonObject): number {
  const path = ['status', 'observedGeneration'];
  return differsAt(path, object, stored) ? (numberAt(object, ...path) ?? 0) : 0;
}

function withTemplateGeneration(object: JsonObject, stored: JsonObject): JsonObject {
  const last = Number(fieldAt(stored, templateGenerationPath));
  if (!Number.isSafeInteger(last)) {
    return object;
  }
  const next = last + Number(differsAt(['spec', 'template'], asApiServerReads(object), asApiServerReads(stored)));
  return objectAt(withValueAt(object, templateGenerationPath, String(next)));
}
