import {
  equalJson,
  fieldAt,
  isBeingDeleted,
  type JsonObject,
  type JsonValue,
  listAt,
  numberAt,
  objectAt,
  objectsAt,
  textAt,
} from '../../formats/json';
import { isKnownKind } from '../../kubernetes/objectKinds';
import { quantityNumber } from '../../kubernetes/quantity';
import type { TimelineObject } from '../changeTimeline';
import { jsonOf, podLabelsOf, serviceSelectors } from './writtenObject';

/** What the rules need of a changed object, from before and after the change. */
export interface Traits {
  /** Other names by which a message can mention it: its webhooks, its taints, its policy. */
  readonly aliases?: readonly string[];
  /** The Pod selectors of a NetworkPolicy, a Service or a PodDisruptionBudget. */
  readonly selectors?: readonly JsonValue[];
  /** The selectors of the Pods beside which its own must run, and must not run. */
  readonly attracted?: readonly JsonValue[];
  readonly repelled?: readonly JsonValue[];
  /** What its Pods may be unable to share with others: host ports and claims. */
  readonly exclusives?: readonly string[];
  /** How much more of each resource its Pods request together, in cores or bytes. */
  readonly addedRequests?: Readonly<Record<string, number>>;
  /**
   * The programs that must act on it, as it names them: in finalizers and gates, as its scheduler, its driver or its
   * API group.
   */
  readonly operators?: readonly string[];
  /** True for the kinds from which operators take their orders. */
  readonly isInput?: boolean;
  /** The words in its annotations, and in its content if that is an input. They are only compared with names. */
  readonly mentions?: readonly string[];
  /** The manager of the changed field, if the write has recorded none. */
  readonly manager?: string | undefined;
  /** The labels of a Pod or a node, or of the Pods of a workload. */
  readonly labels?: readonly JsonValue[];
  /** The subjects of a binding, as `namespace/name` of a service account or as the name of a group. */
  readonly subjects?: readonly string[];
  /** True for a NetworkPolicy that allows everything. */
  readonly isPermissive?: boolean;
  /** The addresses and paths in a ConfigMap whose former values are unknown. They are only compared with messages. */
  readonly values?: readonly string[];
  /** The workload that an autoscaler scales. */
  readonly target?: { readonly kind: string; readonly name: string } | undefined;
  readonly owner?: Traits['target'];
  /** How the number of replicas has changed. */
  readonly scaled?: 'up' | 'down' | 'toZero' | undefined;
  /** True for a template that has no ready Pod, while the Pods of an earlier one still run. */
  readonly isStuck?: boolean;
  /**
   * True for the return to an earlier template, and for the rollout that it undoes. After a compaction, that is the
   * only trace of a rollout that has failed.
   */
  readonly isPartOfRollback?: boolean;
}

/** See `Traits.isInput`. */
const inputKinds: ReadonlySet<string> = new Set(['ConfigMap', 'Secret', 'Deployment']);

const maxTraits = 50;
/** The maximum size of a selector or of labels, in characters of JSON. */
const maxTrait = 4096;
/** The longest name that Kubernetes allows for most objects. */
const maxObjectName = 253;

/** See `Traits.subjects`. */
export function subjectsOf(binding: JsonObject | undefined): readonly string[] {
  return listAt(binding, 'subjects').map(subject => {
    const [kind, name = '', namespace] = ['kind', 'name', 'namespace'].map(field => textAt(subject, field));
    return kind === 'ServiceAccount'
      ? `${namespace || textAt(binding, 'metadata', 'namespace')}/${name}`
      : name.replace(/^system:serviceaccount:(.*):/, '$1/');
  });
}

export function readTraits(kind: string, before: JsonObject | undefined, after: JsonObject | undefined): Traits {
  const both = <T extends JsonValue>(read: (object: JsonObject) => readonly (T | undefined)[]) =>
    [before, after]
      .flatMap(object => (object ? read(object).slice(0, maxTraits) : []))
      .filter((each): each is T => each !== undefined && jsonOf(each).length <= maxTrait);
  const labels = both(object => [kind === 'Node' ? objectAt(object, 'metadata', 'labels') : podLabelsOf(object)]);
  const [targetKind, target] = ['kind', 'name'].map(field =>
    textAt(after, 'spec', 'scaleTargetRef', field)?.slice(0, maxObjectName),
  );
  const [ownerKind, owner] = ['kind', 'name'].map(field =>
    textAt(after, 'metadata', 'ownerReferences', 0, field)?.slice(0, maxObjectName),
  );
  const isKnown = (before ?? after) !== undefined;
  return {
    aliases: both(listAliases),
    ...(labels.length > 0 && { labels }),
    ...(isKnown &&
      kind === 'NetworkPolicy' && { selectors: both(object => [objectAt(object, 'spec', 'podSelector')]) }),
    ...(isKnown && kind === 'Service' && { selectors: both(serviceSelectors) }),
    ...(isKnown && kind.endsWith('RoleBinding') && { subjects: both(subjectsOf) }),
    ...(isKnown &&
      kind === 'PodDisruptionBudget' && { selectors: both(object => [fieldAt(object, ['spec', 'selector'])]) }),
    attracted: both(object => listAffinities(object, 'podAffinity')),
    repelled: both(object => listAffinities(object, 'podAntiAffinity')),
    exclusives: both(listExclusives),
    addedRequests: subtractRequests(before, after),
    operators: both(object => listOperators(kind, object)),
    isInput: inputKinds.has(kind) || !isKnownKind(kind),
    mentions: both(object => listMentions(kind, object)),
    isPermissive: kind === 'NetworkPolicy' && after !== undefined && allowsAll(objectAt(after, 'spec')),
    owner: ownerKind && owner ? { kind: ownerKind, name: owner } : undefined,
    // KEDA omits the kind for a Deployment.
    target: target ? { kind: targetKind ?? 'Deployment', name: target } : undefined,
    scaled: classifyScaling(before, after),
  };
}

/** See `Traits.scaled`. */
export function classifyScaling(before: JsonObject | undefined, after: JsonObject | undefined): Traits['scaled'] {
  const [from, to] = [before, after].map(each => fieldAt(each, ['spec', 'replicas']));
  if (typeof from !== 'number' || typeof to !== 'number' || from === to) {
    return undefined;
  }
  if (to === 0) {
    return 'toZero';
  }
  return to > from ? 'up' : 'down';
}

/** See `Traits.aliases`. An autoscaler names the resource with its group. */
export function listAliases(object: JsonObject): readonly string[] {
  const group = object.kind === 'APIService' && textAt(object, 'spec', 'group');
  return [
    ...listAt(object, 'webhooks').flatMap(each => textAt(each, 'name') ?? []),
    ...listAt(object, 'spec', 'taints').flatMap(each => textAt(each, 'key') ?? []),
    ...(group ? [group, `pods.${group}`] : []),
  ];
}

/** Returns true if the subjects of a binding have a service account, or a group of it. */
export function includesAccount(
  subjects: readonly string[],
  { namespace, name }: Omit<TimelineObject, 'kind'>,
): boolean {
  return [`${namespace}/${name}`, 'system:serviceaccounts', `system:serviceaccounts:${namespace}`].some(each =>
    subjects.includes(each),
  );
}

export function findPodSpec(object: JsonObject | undefined): JsonObject {
  return object?.kind === 'Pod' ? objectAt(object, 'spec') : objectAt(object, 'spec', 'template', 'spec');
}

function listAffinities(object: JsonObject, name: string): readonly (JsonValue | undefined)[] {
  return objectsAt(findPodSpec(object), 'affinity', name, 'requiredDuringSchedulingIgnoredDuringExecution').map(
    term => term.labelSelector,
  );
}

function listExclusives(object: JsonObject): readonly string[] {
  const spec = findPodSpec(object);
  const ports = listAt(spec, 'containers').flatMap(each => listAt(each, 'ports'));
  const claims = listAt(spec, 'volumes').flatMap(each => textAt(each, 'persistentVolumeClaim', 'claimName') ?? []);
  return [
    ...ports.flatMap(each => numberAt(each, spec.hostNetwork ? 'containerPort' : 'hostPort') || []).map(String),
    ...claims.map(name => `${textAt(object, 'metadata', 'namespace')}/${name}`),
  ];
}

const requestedResources = ['cpu', 'memory', 'ephemeral-storage', 'nvidia.com/gpu'];

/** Returns what the containers of all Pods of an object request. A DaemonSet counts for one node. */
export function sumRequests(object: JsonObject | undefined): Readonly<Record<string, number>> {
  const pods = numberAt(object, 'spec', 'replicas') ?? numberAt(object, 'spec', 'parallelism') ?? 1;
  const resources = objectsAt(findPodSpec(object), 'containers')
    .slice(0, maxTraits)
    .map(each => each.resources);
  const sum = (name: string) =>
    resources.reduce<number>(
      (total, each) => total + quantityNumber(textAt(each, 'requests', name) ?? textAt(each, 'limits', name) ?? '0'),
      0,
    );
  return Object.fromEntries(resources.length > 0 ? requestedResources.map(name => [name, pods * sum(name)]) : []);
}

function subtractRequests(before: JsonObject | undefined, after: JsonObject | undefined): Traits['addedRequests'] {
  const former = sumRequests(before);
  return Object.fromEntries(Object.entries(sumRequests(after)).map(([name, sum]) => [name, sum - (former[name] ?? 0)]));
}

function listOperators(kind: string, object: JsonObject): readonly (string | undefined)[] {
  const spec = objectAt(object, 'spec');
  return [
    ...(isBeingDeleted(object) ? listAt(object, 'metadata', 'finalizers').map(each => textAt(each)) : []),
    ...listAt(spec, 'schedulingGates').map(each => textAt(each, 'name')),
    ...listAt(spec, 'readinessGates').map(each => textAt(each, 'conditionType')),
    spec.nodeName ? undefined : textAt(spec, 'schedulerName'),
    textAt(object, 'provisioner') ?? textAt(spec, 'csi', 'driver'),
    isKnownKind(kind) ? undefined : `${kind} ${textAt(object, 'apiVersion')?.split('/')[0]}`,
  ];
}

function listMentions(kind: string, object: JsonObject): readonly string[] {
  const annotations = Object.entries(objectAt(object, 'metadata', 'annotations')).filter(
    ([name]) => !/kubernetes\.io\/|helm\.sh\//.test(name),
  );
  const parts = [
    annotations.map(([, value]) => value),
    kind === 'ConfigMap' && object.data,
    !isKnownKind(kind) && object.spec,
  ];
  return parts
    .filter(Boolean)
    .map(jsonOf)
    .flatMap(text => (text.length <= maxTrait && text.match(/[\w.-]+/g)) || []);
}

/** An empty rule matches all peers and all ports. */
function allowsAll(policy: JsonObject): boolean {
  const rulesOf = (type: JsonValue) => listAt(policy, type === 'Egress' ? 'egress' : 'ingress');
  return listAt(policy, 'policyTypes').every(type => rulesOf(type).some(rule => equalJson(rule, {})));
}
