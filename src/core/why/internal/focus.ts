/** Finds what belongs to the answer about one object, also if that object shows no problem. */

import { equalBytes } from '../../base/bytes';
import { presentItems } from '../../base/collections';
import { type JsonObject, type JsonValue, objectsAt, textAt } from '../../formats/json';
import { matchesSelector } from '../../kubernetes/labelSelectors';
import type { ObjectReader } from '../objectReader';
import { ObjectGraph, type Route } from './causes/objectGraph';
import type { Change } from './change';
import { type Dependent, readDependencies } from './dependencies';
import { findRoot, idOf, kindOf, placeOf, type TimelineFacts } from './timelineFacts';
import { fieldsFor, serviceSelectors } from './writtenObject';

/** Returns the workload of the object that was asked about, and what it uses. */
export async function readFocus(
  facts: TimelineFacts,
  objects: ObjectReader,
  key: Uint8Array,
): Promise<Dependent | undefined> {
  const place = placeOf(key, facts.source.etcdPrefixes);
  const sample = { key, revision: facts.until };
  const state = (await objects.read(sample, fieldsFor.metadata)) ?? undefined;
  const known = facts.changes.find(({ cause }) => equalBytes(cause.key, key))?.cause.object?.kind;
  const object = place && findRoot(place, kindOf(place, known ?? textAt(state, 'kind')), state);
  if (!place || !object) {
    return undefined;
  }
  const well = {
    registry: place.registry,
    root: idOf(place.registry, object),
    object,
    sample,
    start: {},
    count: 0,
    open: 0,
  };
  const [dependent] = await readDependencies(facts, objects, [{ ...well, symptom: 'warning', messages: [] }]);
  return dependent;
}

/** A reference has at most 255 characters before its tag and its digest (distribution/reference). */
const maxImage = 512;

/** Returns the image of the first container of a Pod that waits for it. */
export function findUnpulledImage(pod: JsonObject | undefined): string | undefined {
  const statuses = ['initContainerStatuses', 'containerStatuses'].flatMap(list => objectsAt(pod, 'status', list));
  const waiting = statuses.find(each => /Image|Registry/.test(textAt(each, 'state', 'waiting', 'reason') ?? ''));
  const containers = ['initContainers', 'containers'].flatMap(list => objectsAt(pod, 'spec', list));
  // The status can still have the image that ran before.
  const container = waiting && (containers.find(({ name }) => name === waiting.name) ?? waiting);
  const image = textAt(container, 'image');
  // A valid reference has an `@` only before its digest. What is before any other can be a user with a password.
  const afterUser = image?.replace(/@[a-z\d]+:[a-f\d]{32,}$/, '').lastIndexOf('@') ?? -1;
  return (afterUser < 0 ? image : `…${image?.slice(afterUser)}`)?.slice(0, maxImage);
}

/** Returns the memory limit of the first container of a Pod that was killed for memory, such as `64Mi`. */
export function findExceededLimit(pod: JsonObject | undefined): string | undefined {
  const statuses = ['initContainerStatuses', 'containerStatuses'].flatMap(list => objectsAt(pod, 'status', list));
  const killed = statuses.find(each =>
    ['state', 'lastState'].some(state => textAt(each, state, 'terminated', 'reason') === 'OOMKilled'),
  );
  const containers = ['initContainers', 'containers'].flatMap(list => objectsAt(pod, 'spec', list));
  const container = killed && containers.find(({ name }) => name === killed.name);
  return /^[\d.]{1,20}[a-z]{0,2}$/i.exec(textAt(container, 'resources', 'limits', 'memory') ?? '')?.[0];
}

/**
 * Returns the nodes of the workload or the namespace that was asked about. A drain that is stuck has written nothing
 * but its cordon.
 */
export async function readNodes(
  { options, until }: TimelineFacts,
  objects: ObjectReader,
  focus: Dependent | undefined,
) {
  const namespace = focus?.labels ? focus.object.namespace : options.namespace;
  const ofRegistry = async (registry: string) => {
    const workload = { registry, namespace, name: focus?.object.name };
    const { pods } = await objects.pods(workload, [{ matchLabels: focus?.labels ?? {} }], until);
    return pods.map(pod => idOf(registry, { kind: 'Node', name: textAt(pod, 'spec', 'nodeName') ?? '' }));
  };
  const registries = focus ? [focus.registry] : (options.registries ?? []);
  return new Set(namespace && !options.resource ? (await Promise.all(registries.map(ofRegistry))).flat() : []);
}

/**
 * Returns the Services of a workload. If one is broken, the workload is down for its clients, although its Pods are
 * ready.
 */
export async function readServices(
  { changes, until }: TimelineFacts,
  objects: ObjectReader,
  { registry, object: { namespace, name }, labels }: Dependent,
): Promise<readonly string[]> {
  if (labels === undefined) {
    return [];
  }
  const selects = (selector: JsonValue) => matchesSelector(selector, labels);
  const all = await objects.list(`${registry}/services/specs/${namespace}/`, until);
  const current = all.filter(service => serviceSelectors(service).some(selects));
  const former = changes.filter(
    ({ cause: { object }, traits }) =>
      object?.kind === 'Service' && object.namespace === namespace && traits.selectors?.some(selects),
  );
  // After a compaction, only its name still connects a Service with a mistyped selector to the workload. Such a
  // selector finds no Pod.
  const ofNamesake = serviceSelectors(all.find(service => textAt(service, 'metadata', 'name') === name));
  const servesOthers =
    ofNamesake.some(each => !selects(each)) &&
    (await objects.pods({ registry, namespace, name }, ofNamesake, until)).pods.length > 0;
  const names = presentItems([
    !servesOthers && name,
    ...current.map(service => textAt(service, 'metadata', 'name')),
    ...former.map(({ cause }) => cause.object?.name),
  ]);
  return names.map(each => idOf(registry, { kind: 'Service', namespace, name: each }));
}

const governingRoutes: readonly Route[] = [
  [['belongsTo', 'mounts', 'readsVariables', 'pullsWith', 'runsAs', 'refersTo', 'limitedBy', 'inNamespace']],
  ['mounts', 'refersTo'],
];

/** Returns the changes that concern the object that was asked about, even if that shows no problem. */
export function listGoverning(changes: readonly Change[], focus: Dependent): ReadonlySet<Change> {
  const follow = new ObjectGraph(changes, [focus]).from(focus);
  const ofPods: readonly Route[] = focus.selectsWorkload ? [['selects'], ['selects', 'isolatedBy']] : [['isolatedBy']];
  const ids = new Set([...governingRoutes, ...ofPods].flatMap(follow).map(({ vertex }) => vertex.id));
  const isRelevant = ({ cause: { object, action } }: Change) =>
    object?.kind === 'Namespace'
      ? action === 'deleted'
      : // Kubernetes creates the account `default` in every namespace.
        !(action === 'created' && object?.kind === 'ServiceAccount' && object.name === 'default');
  return new Set(changes.filter(each => ids.has(each.root) && isRelevant(each)).map(each => each.origin ?? each));
}
