/** The types of edges: in which ways one object depends on another. */

import { presentItems } from '../../../base/collections';
import { textAt } from '../../../formats/json';
import { matchesSelector } from '../../../kubernetes/labelSelectors';
import { isKnownKind } from '../../../kubernetes/objectKinds';
import type { EdgeType, TimelineObject } from '../../changeTimeline';
import { workloadKinds } from '../changeRisk';
import type { Dependent, Use } from '../dependencies';
import { includesAccount, type Traits } from '../objectTraits';
import { jsonOf } from '../writtenObject';
import type { Vertex } from './vertex';

/** @param problem The one at which the path has begun. */
type Connects = (from: Vertex, to: Vertex, problem: Dependent) => boolean;

/** An edge leads to ids that an object has, or to all objects of some kinds that meet a condition. */
type EdgeDefinition =
  | ((from: Vertex, problem: Dependent) => readonly string[])
  | { readonly kinds: RegExp; readonly connects: Connects };

function to(kinds: RegExp, ...conditions: readonly Connects[]): EdgeDefinition {
  return { kinds, connects: (from, other, problem) => conditions.every(each => each(from, other, problem)) };
}

function byReference(wanted: Use): EdgeDefinition {
  return ({ references }) => [...references].filter(([, use]) => use === wanted).map(([id]) => id);
}

function collect<T>({ traits }: Vertex, read: (traits: Traits) => readonly T[] | undefined): readonly T[] {
  return traits.flatMap(each => read(each) ?? []);
}

const isOther: Connects = (from, other) => from.id !== other.id;
const sharesNamespace: Connects = ({ object: from }, { object }) =>
  from.namespace === (object.kind === 'Namespace' ? object.name : object.namespace);
const isInReach: Connects = (from, other, problem) =>
  sharesNamespace(from, other, problem) || (other.object.namespace === undefined && other.object.kind !== 'Namespace');

/** Returns undefined if the selectors or the labels are unknown, as for an object whose deletion is compacted. */
function matches(
  selecting: Vertex,
  selected: Vertex,
  name: 'selectors' | 'attracted' | 'repelled',
): boolean | undefined {
  const labels = collect(selected, each => each.labels);
  if (labels.length === 0 || !selecting.traits.some(each => each[name])) {
    return undefined;
  }
  return collect(selecting, each => each[name]).some(selector => labels.some(each => matchesSelector(selector, each)));
}

const isSelectedBy: Connects = (from, other) => matches(other, from, 'selectors') ?? true;

/** A message has the name with the kind: `exceeded quota: compute`, `secret "db" not found`. */
export function isNamedIn(
  { text, words }: Dependent,
  { kind, name }: TimelineObject,
  aliases: readonly string[] = [],
): boolean {
  if (!words.has(name) && !aliases.some(each => words.has(each))) {
    return false;
  }
  const word = /Webhook|AdmissionPolicy|Quota/.exec(kind)?.[0] ?? kind;
  return kind === 'APIService' || text.toLowerCase().replaceAll(' ', '').includes(word.toLowerCase());
}

const isCalled: Connects = ({ object: own }, { object: { name, namespace } }, { hosts, object }) =>
  hosts.has(`${name}.${namespace}`) || (namespace === own.namespace && name !== object.name && hosts.has(name));

export const networkError = /time(d )?out|connect|unreachable|dial |lookup/i;

/**
 * A policy of other Pods matters only if these can be called: a message is about the network, or a label is also a host
 * name.
 */
const guardsPeer: Connects = (from, policy, problem) => {
  const hosts = [...problem.hosts];
  const labels = jsonOf(collect(policy, each => each.selectors));
  const isNear = isInReach(from, policy, problem) || hosts.some(host => host.endsWith(`.${policy.object.namespace}`));
  return (
    isNear &&
    (networkError.test(problem.text) ||
      labels === '[]' ||
      hosts.some(host => labels.includes(`"${host.split('.')[0]}"`)))
  );
};

/** Returns true for the parts of a cluster that every connection of a Pod depends on. */
export function runsNetwork({ namespace = '', name }: TimelineObject): boolean {
  return /system$|^openshift-|^kube-/.test(namespace) && /dns|kube-proxy|cilium|calico|flannel|ovn|cni/.test(name);
}

const bindsAccount: Connects = ({ object }, binding) =>
  includesAccount(
    collect(binding, each => each.subjects),
    object,
  );

const controllersBySymptom: Partial<Record<Dependent['symptom'], string>> = {
  unschedulable: 'scheduler',
  noEndpoints: 'endpointslice',
  waiting: 'persistentvolume',
};

/** Kubernetes names the roles and accounts of its controllers like `system:controller:daemon-set-controller`. */
const isOfController: Connects = (_, { object: { namespace, name } }, { symptom, state, text }) => {
  if (namespace !== 'kube-system' && !name.startsWith('system:')) {
    return false;
  }
  const kind = textAt(state, 'kind');
  const controllers = presentItems([
    controllersBySymptom[symptom] ?? (kind === 'HorizontalPodAutoscaler' ? kind : `${kind}controller`),
    symptom !== 'unschedulable' && 'kubecontrollermanager',
    text.includes('pvc-protection') && 'pvcprotection',
  ]);
  return controllers.some(each => name.replaceAll('-', '').includes(each.toLowerCase()));
};

const commonWords = new Set(
  'kubernetes k8s kube com org net dev example controller operator manager default system scheduler protection apps batch'.split(
    ' ',
  ),
);
const listWords = (text: string) =>
  text
    .toLowerCase()
    .split(/[^a-z\d]+/)
    .filter(word => word.length > 2 && !commonWords.has(word));

/**
 * Returns true if the name of an object has a distinctive word of a program's name. Nothing records which workload runs
 * a controller.
 */
export function resemblesProgram({ name }: TimelineObject, program: string): boolean {
  const own = listWords(name);
  return name === program || listWords(program).some(word => own.includes(word));
}

const runsOperator: Connects = (from, { object }) =>
  collect(from, each => each.operators).some(each => resemblesProgram(object, each));

const sharesExclusive: Connects = (from, other) => {
  const own = collect(from, each => each.exclusives);
  return collect(other, each => each.exclusives).some(each => own.includes(each));
};

const mentions = (from: Vertex, other: Vertex) => collect(from, each => each.mentions).includes(other.object.name);

const any = /^(?!Event$)/;

export const edgeTypes: Readonly<Record<EdgeType, EdgeDefinition>> = {
  belongsTo: (_, { root }) => [root],
  mounts: byReference('volume'),
  readsVariables: byReference('variable'),
  pullsWith: byReference('pull'),
  runsAs: byReference('account'),
  runsOn: byReference('node'),
  refersTo: byReference('other'),
  preemptedBy: (_, { preemptedBy }) => (preemptedBy ? [preemptedBy] : []),
  names: to(/^(?!Event$|Pod$|ReplicaSet$|Node$)/, isOther, isInReach, (_, other, problem) =>
    isNamedIn(
      problem,
      other.object,
      collect(other, each => each.aliases),
    ),
  ),
  quotes: to(/^(?!Event$|Pod$|ReplicaSet$|Deployment$)/, isOther),
  inNamespace: to(/^Namespace$/, sharesNamespace),
  contains: to(any, (from, other) => from.object.kind === 'Namespace' && other.object.namespace === from.object.name),
  limitedBy: to(/^(ResourceQuota|LimitRange)$/, sharesNamespace),
  admittedBy: to(/WebhookConfiguration$|AdmissionPolicy/),
  needsNode: to(/^(CSI)?Node$/),
  needsClass: to(
    /^(StorageClass|PriorityClass|DeviceClass|PersistentVolume|CSIDriver|CSIStorageCapacity|ResourceSlice)$/,
  ),
  competesWith: to(
    /^(Deployment|StatefulSet|DaemonSet|ReplicaSet|Job|CronJob|Pod|HorizontalPodAutoscaler|PersistentVolumeClaim)\b/,
    isOther,
  ),
  conflictsWith: to(workloadKinds, isOther, sharesExclusive),
  attractedTo: to(workloadKinds, isOther, (from, other) => matches(from, other, 'attracted') === true),
  repelledBy: to(
    workloadKinds,
    isOther,
    (from, other) => matches(from, other, 'repelled') === true || matches(other, from, 'repelled') === true,
  ),
  selects: to(
    workloadKinds,
    sharesNamespace,
    (from, other) => matches(from, other, 'selectors') ?? from.object.name === other.object.name,
  ),
  protectedBy: to(/^PodDisruptionBudget$/, sharesNamespace, isSelectedBy),
  isolatedBy: to(/^NetworkPolicy$/, sharesNamespace, isSelectedBy),
  calls: to(/^(Service|Endpoints)$/, isCalled),
  callsThrough: to(/NetworkPolicy$/, guardsPeer),
  networkedBy: to(any, (from, other) => runsNetwork(other.object) && !runsNetwork(from.object)),
  authorizedBy: to(/RoleBinding$/, bindsAccount),
  controlledBy: to(/^(ClusterRole|ClusterRoleBinding|ServiceAccount|Lease)$/, isOfController),
  operatedBy: to(/^(Deployment|StatefulSet|DaemonSet|ServiceAccount|(Cluster)?Role(Binding)?)$/, isOther, runsOperator),
  managedBy: to(
    any,
    isOther,
    (from, other) => !isKnownKind(other.object.kind) && (mentions(from, other) || mentions(other, from)),
  ),
  near: to(
    any,
    isInReach,
    (from, { id, object }) =>
      object.kind !== 'Node' || from.references.has(id) || ![...from.references.values()].includes('node'),
  ),
};
