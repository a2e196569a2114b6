/** The objects to which an object refers. */

import { bytesFromText, equalBytes, textFromBytes } from '../base/bytes';
import type { FieldPath, JsonObject, JsonValue } from '../formats/json';
import { fieldAt, isJsonObject, objectAt, textAt } from '../formats/json';
import type { FieldRule } from './internal/references/referenceRules';
import { nameFields, objectFields } from './internal/references/referenceRules';
import type { ObjectName } from './objectKinds';
import { isKnownKind, kindOfResource, placesOfKind } from './objectKinds';
import type { EtcdPrefixes } from './registryPath';
import { describeRegistryKey, registryOfKey } from './registryPath';

/** A field of an object that refers to another object. */
export interface Reference extends ObjectName {
  /** The path of the name. */
  readonly path: FieldPath;
  /** The path of the field that makes it a reference: the same path, or that of an object around the name. */
  readonly field: FieldPath;
  /** The keys that the other object may have, the most likely first; at least one. */
  readonly keys: readonly Uint8Array[];
  /** True if the field may not refer to an object at all. If none of the keys exists, ignore the reference silently. */
  readonly isGuess: boolean;
}

export interface ReferenceContext {
  /** The object's own key, which determines the prefix of the other keys. */
  readonly key: Uint8Array;
}

/** Maximum number of references in one object. Status lists of a large application may have several thousand. */
const maxReferences = 5000;
/** Maximum nesting, the same as for decoding. */
const maxNesting = 200;

/** OpenShift stores Kubernetes' own objects under the first prefix, and its own objects under the second. */
const openShiftPrefixes: readonly string[] = ['/kubernetes.io', '/openshift.io'];

/**
 * Returns the references of an object in the order of its fields: owners, nodes, volumes, accounts, namespaces and the
 * others of referenceRules.ts, and everything that has a `kind` and a `name`. Does not check whether the keys exist.
 *
 * @returns an empty list if the registry prefix cannot be determined from the object's key.
 */
export function referencesOf(
  object: JsonValue,
  etcdPrefixes: EtcdPrefixes,
  { key }: ReferenceContext,
): readonly Reference[] {
  if (!isJsonObject(object)) {
    return [];
  }
  return new ReferenceCollector(object, key, etcdPrefixes).collect();
}

/** Fields that only describe or select. An object that they name need not exist. */
const descriptive: ReadonlySet<unknown> = new Set(
  'status labels annotations matchLabels selector nodeSelector'.split(' '),
);

/** Returns true if the object that a reference names is expected to exist, so that its absence deserves a warning. */
export function isReferenceRequired(object: JsonValue, { path, kind, isGuess }: Reference): boolean {
  if (!isJsonObject(object) || isGuess || object.kind === 'Event' || path.some(part => descriptive.has(part))) {
    return false;
  }
  // The fields of a custom resource can mean anything, such as a Secret that its controller creates.
  if (!isKnownKind(String(object.kind))) {
    return path[0] === 'metadata';
  }
  // A static volume is bound by the name of its storage class, which need not exist.
  const isBound = object.kind === 'PersistentVolume' || Boolean(objectAt(object, 'spec').volumeName);
  return fieldAt(object, [...path.slice(0, -1), 'optional']) !== true && !(kind === 'StorageClass' && isBound);
}

class ReferenceCollector {
  private readonly references: Reference[] = [];
  private readonly path: (string | number)[] = [];
  private readonly kind: string;
  private readonly group: string | undefined;
  private readonly namespace: string | undefined;
  private readonly prefixes: readonly string[];

  constructor(
    private readonly object: JsonObject,
    private readonly key: Uint8Array,
    private readonly etcdPrefixes: EtcdPrefixes,
  ) {
    const metadata = objectAt(object.metadata);
    this.kind = textOf(object.kind) ?? '';
    this.group = groupOfVersion(textOf(object.apiVersion));
    this.namespace = textOf(metadata.namespace);
    const name = textOf(metadata.name) ?? '';
    this.prefixes = prefixesAround(
      key,
      { kind: this.kind, group: this.group, namespace: this.namespace, name },
      this.etcdPrefixes,
    );
  }

  collect(): readonly Reference[] {
    if (this.prefixes.length > 0) {
      this.addDefinition();
      this.visitObject(this.object);
    }
    return this.references;
  }

  /** Adds the CustomResourceDefinition of a custom resource. Its name is in the key. */
  private addDefinition(): void {
    const { resource, group, what } = describeRegistryKey(this.key, this.etcdPrefixes) ?? {};
    if (what === 'customResource' && group !== undefined) {
      const name = `${resource}.${group}`;
      this.add(['kind'], ['kind'], { kind: 'CustomResourceDefinition', group: 'apiextensions.k8s.io', name }, true);
    }
  }

  private visit(value: JsonValue): void {
    if (this.path.length > maxNesting || this.references.length >= maxReferences) {
      return;
    }
    if (isJsonObject(value)) {
      this.visitTyped(value);
      this.visitObject(value);
    } else if (Array.isArray(value)) {
      for (const [index, item] of value.entries()) {
        this.within(index, () => this.visit(item));
      }
    }
  }

  private visitObject(object: JsonObject): void {
    for (const [field, value] of Object.entries(object)) {
      if (!this.isOpaque(field)) {
        this.within(field, () => {
          this.applyRules(field, value, object);
          this.visit(value);
        });
      }
    }
  }

  /**
   * Returns true for fields that contain no names of objects: managedFields, and the user data of a Secret or
   * ConfigMap.
   */
  private isOpaque(field: string): boolean {
    return (
      field === 'managedFields' ||
      (this.path.length === 0 && (this.kind === 'Secret' || this.kind === 'ConfigMap') && /data$/i.test(field))
    );
  }

  private applyRules(field: string, value: JsonValue, parent: JsonObject): void {
    if (typeof value === 'string') {
      for (const rule of this.rulesFor(nameFields, field)) {
        const namespace = textOf(parent[rule.namespaceField ?? 'namespace']);
        this.add(this.path, this.path, this.named(rule.kind, value, namespace), rule.isGuess);
      }
      return;
    }
    for (const rule of this.rulesFor(objectFields, field)) {
      if (Array.isArray(value)) {
        for (const [index, item] of value.entries()) {
          this.within(index, () => this.applyToObject(rule, item));
        }
      } else {
        this.applyToObject(rule, value);
      }
    }
  }

  private applyToObject({ kind, isGuess }: FieldRule, value: JsonValue): void {
    const name = isJsonObject(value) && value.kind === undefined ? textOf(value.name) : undefined;
    if (isJsonObject(value) && name !== undefined) {
      this.add([...this.path, 'name'], this.path, this.named(kind, name, textOf(value.namespace)), isGuess);
    }
  }

  private rulesFor(rules: ReadonlyMap<string, readonly FieldRule[]>, field: string): readonly FieldRule[] {
    const above = this.path.at(-2);
    return (rules.get(field) ?? []).filter(
      ({ within, below }) => (within ?? this.kind) === this.kind && (below ?? above) === above,
    );
  }

  /** Adds the reference of an object that specifies its target by `kind` or `resource`. */
  private visitTyped(object: JsonObject): void {
    const name = textOf(object.name);
    const kind = textOf(object.kind) ?? kindOfResource(textOf(object.resource) ?? '');
    if (name === undefined || kind === undefined || kind === 'Group') {
      return;
    }
    const group = groupOfVersion(textOf(object.apiVersion)) ?? textAt(object.apiGroup) ?? textAt(object.group);
    const isOwn = group === undefined && !isKnownKind(kind);
    const meant =
      kind === 'User'
        ? objectOfUser(name)
        : this.named(kind, name, textOf(object.namespace), isOwn ? this.group : group);
    if (meant) {
      this.add([...this.path, 'name'], this.path, meant, kind === 'User');
    }
  }

  private named(kind: string, name: string, namespace = this.namespace, group?: string): ObjectName {
    return { kind, name, namespace, group };
  }

  private add(path: FieldPath, field: FieldPath, meant: ObjectName, isUncertain = false): void {
    const { paths, isGuess } = placesOfKind(meant);
    const keys = paths
      .flatMap(place => this.prefixes.map(prefix => bytesFromText(`${prefix}/${place}`)))
      .filter(key => !equalBytes(key, this.key));
    if (keys.length > 0) {
      this.references.push({ ...meant, path: [...path], field: [...field], keys, isGuess: isGuess || isUncertain });
    }
  }

  private within(part: string | number, task: () => void): void {
    this.path.push(part);
    task();
    this.path.pop();
  }
}

/** Returns the prefix of an API server, followed by those of the others in its cluster. */
export function prefixesOfRegistry(own: string): readonly string[] {
  return openShiftPrefixes.includes(own) ? [own, ...openShiftPrefixes.filter(other => other !== own)] : [own];
}

/** Returns the prefixes of the objects that this one can refer to, without a trailing slash, its own prefix first. */
function prefixesAround(key: Uint8Array, self: ObjectName, etcdPrefixes: EtcdPrefixes): readonly string[] {
  const text = textFromBytes(key) ?? '';
  const known = registryOfKey(text, etcdPrefixes);
  if (known !== undefined) {
    return prefixesOfRegistry(known);
  }
  // An API server can have any prefix (--etcd-prefix): it is the part of the key before the object's own path.
  const own = placesOfKind(self).paths.find(place => text.endsWith(`/${place}`));
  return own === undefined ? [] : [text.slice(0, -own.length - 1)];
}

/**
 * Returns the object that a user name stands for (k8s.io/apiserver, authentication/serviceaccount; kubelets are
 * `system:node:`).
 */
function objectOfUser(user: string): ObjectName | undefined {
  const [, namespace, account] = /^system:serviceaccount:([^:]+):([^:]+)$/.exec(user) ?? [];
  if (namespace !== undefined && account !== undefined) {
    return { kind: 'ServiceAccount', namespace, name: account };
  }
  const [, node] = /^system:node:(.+)$/.exec(user) ?? [];
  return node === undefined ? undefined : { kind: 'Node', name: node };
}

function groupOfVersion(apiVersion: string | undefined): string | undefined {
  return apiVersion?.includes('/') ? apiVersion.slice(0, apiVersion.indexOf('/')) : apiVersion && '';
}

function textOf(value: JsonValue | undefined): string | undefined {
  return typeof value === 'string' && value !== '' ? value : undefined;
}
