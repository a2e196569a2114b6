/**
 * Records a direct edit in `metadata.managedFields`, as the API server records an update (structured-merge-diff v6,
 * merge/update.go): the fields that it sets move to its entry, and those that it removes lose their managers. For the
 * format, see `fieldOwners.ts`.
 */
import { presentItems } from '../base/collections';
import type { JsonObject, JsonValue } from '../formats/json';
import { childOf, equalJson, isJsonObject, listAt, objectAt, setProperty, tryParseJson } from '../formats/json';

const ownManager = 'etcdscope';

/** The API server tracks none of these (managedfields/internal/stripmeta.go). */
const untracked =
  /^(apiVersion|kind|metadata\.(name|namespace|uid|resourceVersion|generation|creationTimestamp|selfLink|managedFields))$/;
/**
 * The keys of the lists in a Pod that are often added. The keys of any other list are known only if a manager owns one
 * of its elements.
 */
const podListKeys = new Map<string, readonly string[]>([
  ...['containers', 'initContainers', 'env', 'volumes', 'imagePullSecrets'].map(name => [name, ['name']] as const),
  ['volumeMounts', ['mountPath']],
]);
/** A deeper field is recorded as a whole. */
const maxDepth = 30;

type Fields = Record<string, JsonValue>;

/** Returns the current time as Kubernetes writes it: RFC 3339 in UTC, with whole seconds. */
export function kubernetesTime(): string {
  return new Date().toISOString().replace(/\.\d+/, '');
}

/**
 * Returns the edited object with an Update entry `etcdscope`, or the object itself if it has no entries or nothing has
 * changed.
 * @param time RFC 3339 in UTC, with whole seconds.
 */
export function withManager(before: JsonObject, after: JsonObject, time: string): JsonObject {
  const entries = listAt(after, 'metadata', 'managedFields');
  // One entry that the API server cannot read makes it discard all of them, so none is touched.
  if (entries.length === 0 || !entries.every(entry => isJsonObject(childOf(entry, 'fieldsV1')))) {
    return after;
  }
  const isOwn = (entry: JsonValue) =>
    equalJson(
      ['manager', 'operation', 'apiVersion', 'subresource'].map(name => childOf(entry, name) ?? ''),
      [ownManager, 'Update', after.apiVersion ?? '', ''],
    );
  const sets = entries.map(entry => structuredClone(objectAt(entry, 'fieldsV1')) as Fields);
  const set = moveFields(before, after, sets, '', 0);
  if (!set && sets.every((fields, index) => equalJson(fields, objectAt(entries[index], 'fieldsV1')))) {
    return after;
  }
  const others = entries.flatMap((entry, index) => {
    const fieldsV1 = sets[index] ?? {};
    return Object.keys(fieldsV1).length === 0 || (set && isOwn(entry)) ? [] : [{ ...objectAt(entry), fieldsV1 }];
  });
  const fieldsV1 = merged(sets[entries.findIndex(isOwn)], set);
  const own = {
    manager: ownManager,
    operation: 'Update',
    apiVersion: after.apiVersion ?? '',
    time,
    fieldsType: 'FieldsV1',
    fieldsV1,
  };
  const managedFields = presentItems([...others, set && own]);
  return { ...after, metadata: { ...objectAt(after, 'metadata'), managedFields } };
}

/**
 * Takes what differs below one field from its managers. Returns what the edit has set; undefined if it has set nothing.
 * @param sets What each manager owns below the field.
 */
function moveFields(
  before: JsonValue | undefined,
  after: JsonValue,
  sets: readonly Fields[],
  path: string,
  depth: number,
): Fields | undefined {
  const [old, current] = [before, after].map(value => membersOf(value, sets, path));
  const taken: Fields = {};
  for (const name of new Set([...(old?.keys() ?? []), ...(current?.keys() ?? [])])) {
    const from = old?.get(name);
    const to = current?.get(name);
    const place = name.startsWith('f:') ? `${path}${path && '.'}${name.slice(2)}` : path;
    if (equalJson(from, to) || untracked.test(place)) {
      continue;
    }
    const set = moveMember({ name, from, to, place }, sets, depth);
    if (set) {
      setProperty(taken, name, set);
    }
  }
  return isEmpty(taken) ? undefined : taken;
}

interface ChangedMember {
  /** Its name in FieldsV1. */
  readonly name: string;
  readonly from: JsonValue | undefined;
  readonly to: JsonValue | undefined;
  readonly place: string;
}

/** Takes one part of a field from its managers. Returns what the edit has set; undefined if it has set nothing. */
function moveMember(member: ChangedMember, sets: readonly Fields[], depth: number): Fields | undefined {
  const { name, from, to, place } = member;
  const owners = sets.filter(fields => isJsonObject(childOf(fields, name)));
  const below = owners.map(fields => fields[name] as Fields);
  const hasParts = depth < maxDepth && isOwnedInParts(member, below);
  const wasLeaf = below.map(isEmpty);
  const inner = to !== undefined && hasParts ? moveFields(from, to, below, place, depth + 1) : undefined;
  for (const [index, fields] of owners.entries()) {
    const rest = below[index] ?? {};
    if (!hasParts || (isEmpty(rest) && !wasLeaf[index])) {
      delete fields[name];
    } else if (Object.keys(rest).join() === '.') {
      setProperty(fields, name, {});
    }
  }
  if (to === undefined) {
    return undefined;
  }
  if (from === undefined) {
    return inner ? { '.': {}, ...inner } : {};
  }
  return hasParts ? inner : {};
}

function isOwnedInParts({ name, from, to, place }: ChangedMember, below: readonly Fields[]): boolean {
  // A manager that owns a filled field without any of its parts shows that the field is atomic, as a selector is.
  const isAtomic = below.length > 0 && below.every(isEmpty) && !isEmpty(from ?? {});
  return !isAtomic && !name.startsWith('v:') && [from ?? to, to].every(value => membersOf(value, below, place));
}

function isEmpty(value: JsonValue): boolean {
  return typeof value === 'object' && value !== null && Object.keys(value).length === 0;
}

/** Returns the parts of a value by their names in FieldsV1; undefined if it is owned only as a whole. */
function membersOf(
  value: JsonValue | undefined,
  sets: readonly Fields[],
  path: string,
): ReadonlyMap<string, JsonValue> | undefined {
  if (isJsonObject(value)) {
    return new Map(Object.entries(value).map(([name, each]) => [`f:${name}`, each]));
  }
  if (!Array.isArray(value)) {
    return undefined;
  }
  const known = sets.flatMap(fields => Object.keys(fields)).filter(name => /^[kv]:/.test(name));
  const keyed = known.find(name => name.startsWith('k:'));
  const names = keyed ? keysIn(keyed) : findPodListKeys(path);
  const isSet = known.length > 0 ? !keyed : path === 'metadata.finalizers';
  const members = new Map<string, JsonValue>();
  for (const element of value as readonly JsonValue[]) {
    // The API server defaults the protocol of a port, which is one of its keys.
    const keys = names?.map(
      name => [name, childOf(element, name) ?? (name === 'protocol' ? 'TCP' : undefined)] as const,
    );
    const isScalar = (each: JsonValue | undefined) =>
      typeof each === 'string' || typeof each === 'number' || typeof each === 'boolean';
    if (keys ? keys.length === 0 || !keys.every(([, each]) => isScalar(each)) : !isSet || !isScalar(element)) {
      return undefined;
    }
    members.set(keys ? `k:${JSON.stringify(Object.fromEntries(keys))}` : `v:${JSON.stringify(element)}`, element);
  }
  return names || isSet ? members : undefined;
}

function findPodListKeys(path: string): readonly string[] | undefined {
  const inPod =
    /^spec\.((jobTemplate\.spec\.)?template\.spec\.)?((initC|c)ontainers\.)?\w+$/.test(path) &&
    /template|ontainers\./.test(path);
  return inPod ? podListKeys.get(path.slice(path.lastIndexOf('.') + 1)) : undefined;
}

function keysIn(member: string): readonly string[] {
  return Object.keys(objectAt(tryParseJson(member.slice(2)))).sort();
}

/** Returns the union of two sets of fields. */
function merged(a: JsonValue | undefined, b: JsonValue | undefined): Fields {
  const union: Fields = {};
  for (const name of [...new Set([a, b].flatMap(each => Object.keys(objectAt(each))))].sort()) {
    const parts = [childOf(a, name), childOf(b, name)];
    const member = merged(...(parts as [JsonValue, JsonValue]));
    // An empty member stands for the field itself, which needs the name `.` beside other members.
    const isOwnedItself = parts.some(part => part !== undefined && isEmpty(part)) && !isEmpty(member);
    setProperty(union, name, isOwnedItself ? { '.': {}, ...member } : member);
  }
  return union;
}
