/**
 * The table of rules: which change can explain which harm. To teach What Changed a new kind of incident, add a row.
 *
 * For example, somebody edits a ConfigMap, a pipeline restarts a Deployment five minutes later, and its new Pods crash. The harm is `crash`,
 * and `dependencies.ts` has found that the Pod uses the ConfigMap. Of the changes before the harm, the edit matches the row `firstUsed`,
 * with 62 points. The restart matches only `nearby`. So the edit is the likely cause, and the restart, which created the Pods, is its
 * trigger. Had a Pod started and become ready between the edit and the harm, `candidates.ts` would take most of these points away.
 */
import { fieldAt, listAt, numberAt, objectAt, textAt, timeAt } from '../../kubernetes/json';
import { matchesSelector } from '../../kubernetes/references/selectors';
import { type Change, canPrecede, elapsed, type Moment } from './change';
import type { Link, StoryObject, Symptom } from './changeStory';
import { isOnlyMetadata, isReload, workloadKinds } from './concern';
import type { Dependent } from './dependencies';
import { isAddress, jsonOf } from './writtenObject';

/** A change with this many points is a likely cause, if no other one has about as many. With half of them, it is a possible cause. */
export const likelyPoints = 60;

interface Rule {
  readonly link: Link;
  /** The kinds of the changed object. */
  readonly kinds: RegExp;
  readonly symptoms: RegExp;
  /** How well such a change explains such a harm, up to 100. */
  readonly points: number;
  readonly applies: (change: Change, harm: Dependent) => boolean;
}

type Condition = Rule['applies'];

function rule(link: Link, points: number, kinds: RegExp, symptoms: RegExp, ...conditions: readonly Condition[]): Rule {
  return { link, points, kinds, symptoms, applies: (change, harm) => conditions.every(each => each(change, harm)) };
}

const any = /^/;
/** A program that runs, and fails. Anything that it reads or calls can be the reason. */
const failing = /^(crash|notReady)$/;
const ofPods = /^(image|configuration|crash|memory|notReady|unschedulable|notCreated)$/;
/** The other symptoms have messages that a container or its probe can write, so a name in them proves little. */
const recorded = /^(?!crash$|memory$|notReady$)/;
const settings = /^(ConfigMap|Secret)$/;
const admission = /WebhookConfiguration$|AdmissionPolicy/;

/** The fields of a Pod template that lead to each symptom. */
const fieldsBySymptom: Partial<Record<Symptom, RegExp>> = {
  image: /\.image(Pull\w+)?\b|serviceAccount/,
  configuration: /\.(env|volume|securityContext)/,
  crash: /\.(env|args|command|volume|securityContext|initContainers|serviceAccount|automount|dns|host)|Probe/,
  memory: /\.resources(\.limits)?(\.memory)?$/,
  notReady: /\.(env|args|command|volume|initContainers|ports|readinessGates|serviceAccount|dns|host)|Probe/,
  unschedulable:
    /\.(resources|nodeSelector|affinity|tolerations|topologySpread|schedul|priority|runtimeClass|volume)|hostPort/,
  notCreated: /\.(resources|serviceAccount|priority|runtimeClass|securityContext|host|volume)/,
};

const has =
  (pattern: RegExp): Condition =>
  ({ cause }) =>
    cause.fields.some(({ path }) => pattern.test(path));
/** As `has`, and also true if the fields are unknown. */
const canHave =
  (pattern: RegExp): Condition =>
  (change, harm) =>
    (change.cause.action === 'changed' && change.cause.fields.length === 0) || has(pattern)(change, harm);
const was =
  (pattern: RegExp): Condition =>
  ({ cause }) =>
    pattern.test(cause.action);
const says =
  (pattern: RegExp): Condition =>
  (_, { text }) =>
    pattern.test(text);
/** As `says`, for the message in the object itself. Its Events can be about reasons that have ended. */
const stillSays =
  (pattern: RegExp): Condition =>
  (_, { messages }) =>
    pattern.test(messages[0] ?? '');
const not =
  (condition: Condition): Condition =>
  (change, harm) =>
    !condition(change, harm);
const either =
  (...conditions: readonly Condition[]): Condition =>
  (change, harm) =>
    conditions.some(each => each(change, harm));

const isGone = was(/^(deleted|missing)$/);
/** More than its labels and annotations have changed. */
const isEdited: Condition = change => change.cause.action === 'changed' && !isOnlyMetadata(change) && !isReload(change);
/** Its former values are compacted, so it may not have changed what matters. */
const isVagueEdit: Condition = ({ cause }) => cause.action === 'changed' && cause.isVague === true;
const isAltered = either(isEdited, isGone);
const isImposed = either(isEdited, was(/^created$/));
const isOwn: Condition = ({ id }, { root }) => id === root;
const isUsed: Condition = ({ id }, { uses }) => uses.has(id);
const isUsedAs =
  (use: string): Condition =>
  ({ id }, { uses }) =>
    uses.get(id) === use;
const isInNamespace: Condition = ({ cause: { object } }, harm) =>
  harm.object.namespace === (object?.kind === 'Namespace' ? object.name : object?.namespace);
const isInReach: Condition = (change, harm) =>
  isInNamespace(change, harm) ||
  (change.cause.object?.namespace === undefined && change.cause.object?.kind !== 'Namespace');
const isOnNode: Condition = ({ id }, { node }) => id === node;
const isOtherNode: Condition = ({ id, cause }, { node }) =>
  cause.object?.kind === 'Node' && Boolean(node) && id !== node;
/** The Pods that fail were created after the change, or not at all. */
const isBeforePods: Condition = ({ moment }, harm) =>
  harm.state?.kind !== 'Pod' || canPrecede(moment, creationOf(harm));
const hasTemplate = either(has(/[tT]emplate\.(spec|metadata\.labels)/), ({ cause }) => cause.object?.kind === 'Pod');
/** A new variable rarely stops a program, unless it refers to something that is missing. */
const fitsSymptom: Condition = ({ cause: { fields } }, { symptom }) =>
  fields.some(
    ({ path, what }) =>
      fieldsBySymptom[symptom]?.test(path) &&
      !(what === 'added' && failing.test(symptom) && /\.env(\[[^\]]*\])?$/.test(path)),
  );
/** Only known fields decide about a pull or a node. But any rollout needs room for one more Pod. */
const isUnrelated: Condition = (change, harm) =>
  /^(image|unschedulable)$/.test(harm.symptom) &&
  !change.cause.isVague &&
  !change.cause.omittedFields &&
  harm.messages.length > 0 &&
  change.cause.fields.every(({ path }) => /\.(env|args|command|requests|limits)\b|Probe/.test(path)) &&
  !stillSays(/Insufficient|Too many|affinity rules|ports|topology/)(change, harm);
/** Also true if a compaction has removed the former number of replicas. */
export const isScaledUp = ({ traits, cause }: Change) =>
  traits.scaled === 'up' || (cause.isVague === true && /^spec\.replicas$/.test(cause.fields[0]?.path ?? ''));
const needsRoom = either(isScaledUp, has(/\.(resources|priority)/), was(/^created$/));

/** A message mentions the object with its kind: `exceeded quota: compute`, `secret "db" not found`. */
const isNamed: Condition = ({ cause: { object }, traits: { aliases = [] } }, { text, words }) => {
  const kind = /Webhook|AdmissionPolicy|Quota/.exec(object?.kind ?? '')?.[0] ?? object?.kind ?? '';
  const names = [object?.name ?? '', ...aliases];
  return names.some(name => words.has(name)) && text.toLowerCase().replaceAll(' ', '').includes(kind.toLowerCase());
};
/** A message has a value that the change has set, or the name of a field or an entry that it has changed. */
const isQuoted: Condition = ({ cause: { fields, isVague } }, { text, words }) =>
  fields.some(({ path, after = '' }) => {
    const entry = /^data\W(.+?)\]?$|\.env\[(.+?)\]/.exec(path)?.slice(1).find(Boolean) ?? '';
    const value = after.replace(/^"|"$/g, '');
    return (
      (entry !== '' && !isVague && words.has(entry)) ||
      (value.length > 3 &&
        !/^(true|false)$/.test(value) &&
        (words.has(value) || (/[/:]/.test(value) && text.includes(value))))
    );
  });
const setsQuotedAddress: Condition = ({ cause: { fields }, traits: { values = [] } }, { text }) =>
  [...fields.map(({ after = '' }) => after), ...values].some(value => isAddress(value) && text.includes(value));
const opensNode: Condition = (change, harm) => has(/^spec\./)(change, harm) && !closesNode(change);
const isRestricting: Condition = ({ traits }) => !traits.isPermissive;
const hasTaintNamed: Condition = ({ traits: { aliases = [] } }, { text }) =>
  aliases.some(taint => text.includes(`{${taint}:`));
/** The scheduler also reports the taints of nodes whose labels rule them out anyway. */
const isEligible: Condition = (change, harm) => eligibility(change, harm)?.includes(true) ?? true;
const selectsPod: Condition = ({ traits: { selectors } }, { labels }) =>
  selectors?.some(each => matchesSelector(each, labels)) ?? true;
/** A policy of other Pods matters only if these can be called: a message is about the network, or a label is also a host name. */
const selectsPeer: Condition = ({ traits: { selectors } }, { hosts, text }) => {
  const labels = jsonOf(selectors);
  return (
    /time(d )?out|connect|unreachable|dial /i.test(text) ||
    [...hosts].some(host => labels.includes(`"${host.split('.')[0]}"`))
  );
};
const isSelected: Condition = ({ traits: { labels }, cause }, { selector, object }) =>
  labels?.some(each => selector !== undefined && matchesSelector({ matchLabels: selector }, each)) ??
  cause.object?.name === object.name;
const bindsAccount: Condition = ({ traits: { subjects = [] }, id }, { accounts, roles }) =>
  roles.has(id) || subjects.some(subject => accounts.includes(subject));
const isCalled: Condition = ({ cause: { object } }, harm) => object !== undefined && calls(harm, object);
/** Kubernetes names the roles and accounts of its controllers like `system:controller:daemon-set-controller`. */
const isOfController: Condition = ({ cause: { object } }, { symptom, state }) => {
  const name = /^system:|^kube-system /.test(`${object?.namespace ?? object?.name} `)
    ? object?.name.replaceAll('-', '')
    : '';
  const controller = { unschedulable: 'scheduler', noEndpoints: 'endpointslice', waiting: 'persistentvolume' }[
    symptom as string
  ];
  return [controller ?? `${textAt(state, 'kind')}controller`, 'kubecontrollermanager'].some(each =>
    name?.includes(each.toLowerCase()),
  );
};
/** A controller that has reported a different reason, or has emptied a Service at an unknown time, still had its rights then. */
const hasOtherReason: Condition = ({ moment }, { messages, text, symptom, start }) =>
  (messages.length > 0 && !/cannot \w+ resource|Unauthorized/.test(text)) ||
  (symptom === 'noEndpoints' && elapsed(moment, start) === undefined);
const isOfNetwork: Condition = ({ cause: { object } }) => object !== undefined && runsNetwork(object);
/** A registry has refused the credentials, whatever the image is. */
const isRefused = says(/pull.*(authoriz|authenticat|denied|forbidden)/is);
const hasPodLabels: Condition = (change, harm) =>
  has(change.cause.object?.kind === 'Pod' ? /^metadata\.labels/ : /template\.metadata\.labels/)(change, harm);
/** Its first Pods are those that fail. */
const hasFailedAtOnce: Condition = ({ moment }, { created, start }) =>
  (elapsed(moment, created ?? start) ?? 0) <= 30_000;
/** Its controller has acted on it before, but not on its last change. */
const hasUnseenEdit: Condition = (_, { state }) =>
  (numberAt(state, 'status', 'observedGeneration') || Number.NaN) < (numberAt(state, 'metadata', 'generation') ?? 0);
const hasAdmittedLabel: Condition = (change, { admissionSelectors }) => hasLabelOf(change, admissionSelectors);
/** Only a target port with a name can be missing in a Pod. The ports of a repaired Service say nothing. */
const hasLostPort: Condition = ({ cause }, { state, end }) =>
  cause.fields.some(({ path, what }) => path.startsWith('spec.ports') && what !== 'added') &&
  (end !== undefined || listAt(state, 'spec', 'ports').some(port => textAt(port, 'targetPort')));
/** Its controller has not even tried to create a Pod, so the template is not the reason. */
const isIgnored: Condition = (_, { state, symptom, messages }) =>
  symptom === 'notCreated' && messages.length === 0 && !numberAt(state, 'status', 'observedGeneration');
const isPreemptor: Condition = ({ root }, { preemptedBy }) => root === preemptedBy;
/** Many Pods began to work just before Pods failed that were running. */
const addsLoad: Condition = (change, harm) =>
  !harm.created &&
  change.size >= 5 &&
  (change.cause.action === 'created' || change.traits.scaled === 'up' || has(/schedule|parallelism/)(change, harm)) &&
  (elapsed(change.moment, harm.start) ?? 0) <= 120_000;
const isDefaulted: Condition = (_, { state }) =>
  fieldAt(state, ['metadata', 'annotations', 'kubernetes.io/limit-ranger']) !== undefined;

/** Returns true for a cordon or a taint, and false for its removal. */
export function closesNode({ cause }: Change): boolean {
  return cause.fields.some(({ path, what }) => /^spec\.(taints|unschedulable)/.test(path) && what !== 'removed');
}

/** Returns when the Pod that fails was created, also if it has been ready since. */
export function creationOf({ created, state }: Dependent): Moment {
  return created ?? { time: timeAt(state, 'metadata', 'creationTimestamp') };
}

/** Returns true for the parts of a cluster that every connection of a Pod depends on. */
export function runsNetwork({ namespace = '', name }: StoryObject): boolean {
  return /system$|^openshift-|^kube-/.test(namespace) && /dns|kube-proxy|cilium|calico|flannel|ovn|cni/.test(name);
}

/** Returns true if a workload has the name of a Service in its settings or its messages. */
export function calls(
  { hosts, object: own }: Dependent,
  { name, namespace }: { readonly name: string; readonly namespace?: string | undefined },
): boolean {
  return hosts.has(`${name}.${namespace}`) || (namespace === own.namespace && name !== own.name && hosts.has(name));
}

// biome-ignore format: a table has one row in each line.
export const rules: readonly Rule[] = [
  // What Kubernetes has recorded is the best evidence.
  rule('own', 95, any, any, isOwn, isEdited, isBeforePods, isQuoted, not(isRefused)),
  rule('uses', 92, /^Secret$/, /^image$/, isUsedAs('pull'), isAltered, isRefused),
  rule('uses', 92, /^ServiceAccount$/, /^image$/, isUsed, has(/^imagePullSecrets/), isRefused),
  rule('named', 95, settings, ofPods, isUsed, isEdited, isQuoted),
  rule('named', 88, /^(ResourceQuota|APIService)$|Webhook|AdmissionPolicy/, recorded, isInReach, isImposed, isNamed),
  rule('named', 85, any, recorded, isInReach, not(isOwn), was(/^deleted$/), isNamed),
  rule('named', 80, /^(?!Pod$|ReplicaSet$|Node$)/, recorded, isInReach, not(isOwn), isEdited, isNamed),
  rule('named', 80, any, any, isUsed, isAltered, isNamed),
  rule('named', 45, /^(?!Pod$|ReplicaSet$|Node$)/, any, isInReach, not(isOwn), isAltered, isNamed),
  rule('named', 54, /^(?!Event$|Pod$|ReplicaSet$|Deployment$)/, ofPods, not(isUsed), isImposed, setsQuotedAddress),
  rule('named', 68, any, any, isUsed, was(/^missing$/)),
  rule('preemptor', 90, workloadKinds, /^preempted$/, isPreemptor, either(needsRoom, canHave(/$^/))),
  rule('preemptor', 45, any, /^preempted$/, either(isPreemptor, ({ cause }) => cause.object?.kind === 'PriorityClass' && !cause.object.name.startsWith('system-'))),

  // The object itself.
  rule('own', 76, workloadKinds, ofPods, isOwn, isEdited, isBeforePods, hasTemplate, fitsSymptom, not(isIgnored), not(isUnrelated), ({ cause }) => !cause.isVague),
  rule('own', 62, workloadKinds, /^(crash|notReady|memory)$/, isOwn, isEdited, isBeforePods, has(/\.image$/)),
  rule('own', 46, workloadKinds, ofPods, isOwn, isEdited, isBeforePods, not(isIgnored), not(isUnrelated), either(hasTemplate, canHave(/$^/))),
  rule('own', 62, workloadKinds, ofPods, isOwn, was(/^created$/), hasFailedAtOnce, not(hasUnseenEdit)),
  rule('own', 35, /^CronJob$/, /^(image|configuration|crash|memory|notCreated)$/, isOwn, was(/^created$/)),
  rule('own', 60, workloadKinds, /^(notCreated|unschedulable)$/, isOwn, isScaledUp, says(/quota|Insufficient|Too many|affinity rules|ports/)),
  rule('own', 64, workloadKinds, /^(crash|notReady|memory)$/, isOwn, ({ traits }, { created }) => traits.scaled === 'down' && !created),
  rule('own', 85, /^Service$/, /^noEndpoints$/, isOwn, either(canHave(/^spec\.selector/), hasLostPort)),
  rule('own', 50, /^Service$/, /^noEndpoints$/, isOwn, was(/^created$/), hasFailedAtOnce, (_, harm) => harm.hasNeverWorked === true && harm.selected.length === 0),
  rule('own', 70, any, /^(waiting|warning)$/, isOwn, isImposed),
  rule('own', 80, any, /^terminating$/, isOwn, isGone),

  // What it refers to.
  rule('uses', 75, /^Secret$/, /^image$/, isUsedAs('pull'), isAltered),
  rule('uses', 66, /^ServiceAccount$/, /^(image|notCreated)$/, isUsed, either(isGone, canHave(/^imagePullSecrets/))),
  rule('firstUsed', 74, /^ServiceAccount$/, failing, isUsed, isBeforePods, has(/role-arn|gcp-service-account|workload\.identity/)),
  rule('uses', 58, /^ServiceAccount$/, failing, isUsed, either(isAltered, has(/annotations/))),
  rule('uses', 70, settings, /^configuration$/, isUsed, not(isUsedAs('pull')), isAltered),
  rule('firstUsed', 45, settings, /^memory$/, isUsed, isAltered, isBeforePods),
  rule('firstUsed', 62, settings, failing, isUsed, not(isUsedAs('pull')), isAltered, isBeforePods),
  rule('uses', 60, settings, /^(crash|notReady|memory)$/, isUsedAs('volume'), isAltered),
  rule('uses', 40, settings, /^crash$/, isUsedAs('variable'), isAltered),
  rule('uses', 45, settings, /^crash$/, isUsed, was(/^rewritten$/)),
  rule('uses', 70, /^(?!ConfigMap$|Secret$|ServiceAccount$)/, /^(configuration|unschedulable|notCreated|waiting|warning)$/, isUsed, not(isOwn), isAltered),
  rule('uses', 62, settings, /^warning$/, isUsed, isAltered),
  rule('uses', 62, /^StorageClass$/, /^waiting$/, either(isGone, canHave(/is-default-class|^metadata\.annotations$/))),

  // Its node, and the nodes that it could have.
  rule('node', 90, /^Node$/, /^(evicted|notReady|terminating)$/, isOnNode, either(was(/^(failed|deleted)$/), has(/^spec\.taints/))),
  rule('node', 88, /^Node$/, /^unschedulable$/, isEligible, hasTaintNamed, has(/^spec\.taints/)),
  rule('node', 76, /^Node$/, /^unschedulable$/, isEligible, says(/untolerated taint/), either(was(/^failed$/), canHave(/^spec\.taints/)), not(opensNode)),
  rule('node', 78, /^Node$/, /^unschedulable$/, isEligible, says(/were unschedulable/), canHave(/^spec\.unschedulable/), not(opensNode)),
  rule('node', 88, /^Node$/, /^unschedulable$/, (change, harm) => eligibility(change, harm)?.join() === 'true,false'),
  rule('node', 70, /^Node$/, /^unschedulable$/, says(/affinity|selector|topology|label/), either(isGone, selectsByLabel), not(isVagueEdit)),
  rule('node', 42, /^Node$/, /^unschedulable$/, says(/affinity|selector|topology|label/), selectsByLabel, either((change, harm) => !eligibility(change, harm)?.[0], says(/topology|volume node/))),
  rule('node', 55, /^Node$/, /^(unschedulable|evicted)$/, isEligible, not(says(/unbound immediate/)), either(was(/^(failed|deleted)$/), closesNode)),
  rule('room', 48, workloadKinds, /^unschedulable$/, stillSays(/Insufficient|Too many pods/), not(isOwn), needsRoom),
  rule('room', 64, /^(Deployment|StatefulSet|Job|HorizontalPodAutoscaler)$/, /^notCreated$/, says(/exceeded quota/), isInNamespace, not(isOwn), either(needsRoom, has(/Replicas$/))),
  rule('room', 45, /^(DaemonSet|Job)$/, /^evicted$/, says(/low on resource|Pressure/), isImposed),

  // Its namespace, and admission.
  rule('namespace', 88, /^Namespace$/, /^notCreated$/, isInNamespace, says(/PodSecurity/), canHave(/pod-security|^metadata\.labels$/)),
  rule('namespace', 88, /^Namespace$/, any, isInNamespace, isGone, ({ cause }, { end }) => !cause.existsAgain || end !== undefined),
  rule('namespace', 86, /^Namespace$/, /^notCreated$/, isInNamespace, says(/webhook|Policy/), canHave(/^metadata\.labels/), hasAdmittedLabel),
  rule('namespace', 40, /^Namespace$/, /^(crash|notReady|unschedulable)$/, isInReach, canHave(/^metadata\./)),
  rule('namespace', 86, /^LimitRange$/, /^notCreated$/, isInNamespace, says(/usage per|ratio per|must be less than or equal|must specify/)),
  rule('namespace', 84, /^LimitRange$/, /^(memory|unschedulable)$/, isInNamespace, isImposed, isBeforePods, isDefaulted),
  rule('namespace', 55, /^(ResourceQuota|LimitRange)$/, /^(notCreated|waiting)$/, isInNamespace, isImposed, not(says(/quota/))),
  rule('admission', 86, any, /^notCreated$/, isUsedAs('parameter'), isAltered),
  rule('admission', 62, admission, /^notCreated$/, isImposed, says(/webhook|Policy/)),
  rule('admission', 50, /^Mutating/, ofPods, isImposed, isBeforePods),

  // Rights.
  rule('rights', 84, /Role(Binding)?$/, any, isAltered, bindsAccount, says(/forbidden|cannot \w+ resource/i)),
  rule('rights', 66, /Role(Binding)?$/, failing, isAltered, bindsAccount),
  rule('rights', 45, /Role(Binding)?$/, failing, isGone, isInReach, ({ traits, cause }) => !traits.subjects && !cause.object?.name.startsWith('system:')),
  rule('controller', 78, /^(ClusterRole|ClusterRoleBinding|ServiceAccount)$/, /^(notCreated|unschedulable|noEndpoints|waiting)$/, isAltered, isOfController, not(hasOtherReason)),

  // A stopped controller leaves no message.
  rule('stopped', 84, /^Lease$/, /^notCreated$/, isSilent('kube-controller-manager')),
  rule('stopped', 84, /^Lease$/, /^unschedulable$/, isSilent('kube-scheduler')),

  // The network.
  rule('selects', 64, /^NetworkPolicy$/, failing, isInNamespace, either(isImposed, isGone), isRestricting, selectsPod),
  rule('network', 44, /NetworkPolicy$/, failing, either(isImposed, isGone), isRestricting, either(selectsPod, selectsPeer), either(isInReach, ({ cause }, { hosts }) => [...hosts].some(host => host.endsWith(`.${cause.object?.namespace}`)))),
  rule('calls', 84, /^Service$/, recorded, isAltered, isCalled, says(/failed calling webhook/)),
  rule('calls', 62, /^(Service|Endpoints)$/, failing, isAltered, isCalled),
  rule('network', 74, any, /^(crash|notReady)$/, isOfNetwork, isAltered, says(/lookup|no such host|resolv|DNS/)),
  rule('network', 88, any, /^configuration$/, isOfNetwork, isAltered, says(/sandbox/i)),
  rule('network', 50, any, failing, isOfNetwork, isAltered),
  rule('load', 34, /^(Job|CronJob|Deployment)$/, failing, isInNamespace, not(isOwn), addsLoad),

  // The Pods behind a Service.
  rule('selected', 82, workloadKinds, /^noEndpoints$/, isInNamespace, isSelected, either(isGone, hasPodLabels, ({ traits }) => traits.scaled === 'toZero'), (change, harm) => change.cause.object?.kind !== 'Pod' || !isGone(change, harm)),
  rule('selected', 62, workloadKinds, /^noEndpoints$/, isInNamespace, isSelected, has(/\.ports|nodeSelector|^spec\.replicas/), ({ traits }) => traits.scaled === undefined),
  rule('selected', 45, /^Pod$/, /^noEndpoints$/, isInNamespace, isSelected, isGone),
  rule('selected', 24, workloadKinds, /^noEndpoints$/, isInNamespace, isSelected, either(hasTemplate, was(/^restarted$/))),

  rule('nearby', 5, /^(?!Event$)/, any, isInReach, not(was(/^failed$/)), not(isOtherNode)),
];

function isSilent(name: string): Condition {
  return ({ cause: { action, object } }, { messages }) =>
    action === 'silent' && object?.namespace === 'kube-system' && object.name === name && messages.length === 0;
}

/** Returns whether the labels of a node suit the Pod, before and after its change; undefined if they are unknown. */
function eligibility({ traits }: Change, { state }: Dependent): readonly boolean[] | undefined {
  const matchLabels = objectAt(state, 'spec', 'nodeSelector');
  const affinity = objectAt(state, 'spec', 'affinity', 'nodeAffinity');
  const terms = listAt(affinity, 'requiredDuringSchedulingIgnoredDuringExecution', 'nodeSelectorTerms');
  // A label selector cannot compare numbers.
  const known = terms.length === 0 || /"(Gt|Lt)"/.test(jsonOf(terms)) ? [{}] : terms;
  return traits.labels?.map(
    each => matchesSelector({ matchLabels }, each) && known.some(term => matchesSelector(term, each)),
  );
}

/** Returns true if the Pod asks for a label that was changed on the node. */
function selectsByLabel(change: Change, harm: Dependent): boolean {
  const names = ['nodeSelector', 'affinity', 'topologySpreadConstraints'];
  const selectors = jsonOf(names.map(name => fieldAt(harm.state, ['spec', name])));
  return canHave(/^metadata\.labels/)(change, harm) && hasLabelOf(change, selectors);
}

/** Returns true if a change can have set or removed a label that some selectors, in JSON, have. */
function hasLabelOf({ cause: { fields, writer } }: Change, selectors: string): boolean {
  // A cordon writes as `kubectl`, and a label as `kubectl-label`.
  const isUnknown = fields.every(({ path }) => path === 'metadata.labels') && writer !== 'kubectl';
  return (
    isUnknown || fields.some(({ path }) => selectors.includes(`"${path.replace(/^metadata\.labels\W|\]$/g, '')}"`))
  );
}
