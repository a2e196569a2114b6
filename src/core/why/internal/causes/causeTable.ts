/**
 * Stage 3: for each symptom and each reason that Kubernetes gives for it, the edges and the fields that can cause it. A
 * new kind of cause is a row here, or an edge in `edgeTypes.ts`. The reasons are those of Kubernetes 1.34.3 and
 * 1.38.0, and the paths are in its repository.
 */

import { textAt } from '../../../formats/json';
import type { EdgeType, EvidenceClass, Symptom } from '../../changeTimeline';
import type { Dependent } from '../dependencies';
import {
  addsLoad,
  both,
  type Condition,
  canHave,
  closesNode,
  cordons,
  either,
  has,
  hasFailedAtOnce,
  hasLostPort,
  hasNamedTaint,
  hasNeverSelected,
  hasOtherReason,
  hasPodLabels,
  hasSelectedLabel,
  hasUnknownFields,
  hasUnknownSubjects,
  isAltered,
  isBeforePods,
  isCreated,
  isEdited,
  isGone,
  isImposed,
  isInNamespace,
  isKind,
  isNamed,
  isNamedHost,
  isQuoted,
  isRestricting,
  isRollout,
  isScaledDown,
  isScaledUp,
  isStillGone,
  isStopped,
  isVague,
  needsRoom,
  noLongerSuitsPod,
  not,
  onlyAdds,
  rollsOut,
  setsDefaults,
  setsQuotedAddress,
  stillSuitsPod,
  suitsPod,
  taints,
  takesAway,
  takesMuchRoom,
  was,
  wereRunning,
} from './changeConditions';
import { networkError } from './edgeTypes';
import type { Route } from './objectGraph';

/** At the end of its route, a row asks for a change, or for a symptom whose own causes then count. */
export interface CauseRow {
  readonly evidence: EvidenceClass;
  readonly route: Route;
  readonly fits?: Condition;
  readonly symptoms?: readonly Symptom[];
}

interface Section {
  readonly symptoms: readonly Symptom[];
  readonly reason: RegExp;
  readonly rows: readonly CauseRow[];
}

const rowOf =
  (evidence: EvidenceClass) =>
  (route: Route, ...conditions: readonly Condition[]): CauseRow => ({ evidence, route, fits: both(...conditions) });
const named = rowOf('named');
const fitting = rowOf('fitting');
const related = rowOf('related');
const nearby = rowOf('nearby');
const follows = (evidence: EvidenceClass, route: Route, symptoms: readonly Symptom[]): CauseRow => ({
  evidence,
  route,
  symptoms,
});
const when = (symptoms: readonly Symptom[], reason: RegExp, ...rows: readonly CauseRow[]): Section => ({
  symptoms,
  reason,
  rows,
});

const always = /^/;
/** A program that runs, and fails. It writes these messages itself, so a name in them proves little. */
const failing = ['crash', 'notReady'] as const;
const displaced = ['preempted', 'evicted'] as const;
const notStarted = ['image', 'configuration', 'unschedulable', 'notCreated'] as const;
const ofPods = [...notStarted, ...failing, 'memory'] as const;
const down = [...ofPods, ...displaced] as const;
const reported = [
  ...notStarted,
  ...displaced,
  'noEndpoints',
  'waiting',
  'terminating',
  'stalled',
  'notEvicted',
  'warning',
] as const;
const all = [...reported, ...failing, 'memory'] as const;
const refused = ['notCreated', 'terminating', 'warning'] as const;

const own: Route = ['belongsTo'];
const reads: readonly EdgeType[] = ['mounts', 'readsVariables'];
const uses: readonly EdgeType[] = [...reads, 'pullsWith', 'runsAs', 'refersTo'];
const rights: readonly Route[] = [
  ['runsAs', 'authorizedBy'],
  ['runsAs', 'authorizedBy', 'refersTo'],
];
const isSetting = isKind('ConfigMap', 'Secret');
const isPolicyChange = both(either(isImposed, isGone), isRestricting);
const takesStorage = either(
  isGone,
  canHave(/claimRef|nodeAffinity|allowedTopologies|mountOptions|accessModes|capacity|storageClassName/),
);
const isLost = was('failed', 'deleted');
const deniedPull = /pull.*(authoriz|authenticat|denied|forbidden)|FailedToRetrieveImagePullSecret/is;
const isDeniedPull: Condition = (_, { text }) => deniedPull.test(text);

// biome-ignore format: a table has one row in each line.
const sections: readonly Section[] = [
  when(all, always,
    named(own, isEdited, isBeforePods, isQuoted, not(isDeniedPull)),
    named([uses], isSetting, isEdited, isQuoted),
    named(['inNamespace'], isGone, isStillGone, (_, { symptom }) => symptom !== 'terminating'),
    fitting([uses], isEdited, isNamed),
    related(['names'], isAltered, isRestricting, isInNamespace),
    nearby(['near'], not(was('failed')))),
  // What is gone explains only the symptoms that its absence can have. A missing ConfigMap keeps a container from
  // starting, or makes it fail, but it neither uses memory nor keeps a Pod from being scheduled.
  when([...reported, ...failing], always, named([uses], isGone, isNamed)),
  when(['configuration', ...failing], always, fitting([[...reads, 'runsAs', 'refersTo']], was('missing'))),
  when(['waiting', 'stalled', 'warning'], always, fitting([uses], was('missing'))),
  when(['unschedulable'], always, fitting(['mounts'], not(isSetting), was('missing'))),
  when([...notStarted, ...failing], always, follows('named', [uses], ['waiting', 'terminating', 'warning'])),
  when(reported, always,
    named(['names'], was('deleted'), not(isKind('Namespace'))),
    fitting(['names'], isEdited, isRestricting),
    fitting(['controlledBy'], either(takesAway, was('silent')), not(hasOtherReason))),
  when(ofPods, always,
    fitting(own, hasFailedAtOnce, (_, { text }) => text !== ''),
    related(own, hasFailedAtOnce),
    related(own, isRollout, either(isVague, hasUnknownFields)),
    related(own, isKind('CronJob'), isCreated),
    related(['quotes'], isImposed, setsQuotedAddress),
    related(['admittedBy'], isKind('MutatingWebhookConfiguration', 'MutatingAdmissionPolicy', 'MutatingAdmissionPolicyBinding'), isImposed, isBeforePods),
    follows('related', own, down)),

  // The kubelet: pkg/kubelet/images/types.go, container/sync_result.go, kuberuntime, eviction.
  when(['image'], always,
    fitting(own, rollsOut(/\.image(Pull\w+)?\b|serviceAccount|[cC]ontainers(\[[^\]]*\])?$/)),
    fitting(['pullsWith'], isAltered),
    fitting(['runsAs'], either(isGone, canHave(/^imagePullSecrets/)))),
  when(['image'], deniedPull,
    named(own, rollsOut(/imagePullSecrets|serviceAccount/)),
    named(['pullsWith'], isAltered),
    named(['runsAs'], either(isGone, has(/^imagePullSecrets/)))),
  when(['configuration'], always,
    fitting(own, rollsOut(/\.(env|volume|securityContext|runtimeClass)/)),
    fitting([[...reads, 'refersTo']], isAltered),
    fitting(['mounts', 'refersTo'], takesStorage),
    related(own, isRollout)),
  when(['configuration'], /runAsNonRoot|runAsUser/, named(own, rollsOut(/securityContext|\.image$/))),
  when(['configuration'], /Multi-Attach|Waiting for detach/, fitting(own, either(isScaledUp, has(/^spec\.strategy/))), fitting(['conflictsWith'], isImposed)),
  when(['configuration'], /driver|attach/i, fitting(['mounts', 'refersTo', 'operatedBy'], isAltered)),
  when(['configuration'], /sandbox/i, fitting(['networkedBy'], isAltered), follows('fitting', ['networkedBy'], down)),
  when(['memory'], always,
    named(own, rollsOut(/\.resources(\.limits)?(\.memory)?$/)),
    named(['limitedBy'], setsDefaults),
    fitting([reads], isSetting, isEdited)),
  when([...failing, 'memory'], always,
    fitting(own, rollsOut(/\.(image$|env|args|command|volume|securityContext|initContainers|ports|readinessGates|serviceAccount|automount|dns|host|lifecycle)|Probe/)),
    fitting(own, isScaledDown, wereRunning),
    related(own, isRollout)),
  when(failing, always,
    fitting(['mounts'], isSetting, isAltered),
    fitting(['readsVariables'], isAltered, isBeforePods),
    fitting(['runsAs'], either(isGone, has(/automount|role-arn|gcp-service-account|workload\.identity/))),
    ...rights.map(route => fitting(route, takesAway)),
    fitting(['isolatedBy'], isPolicyChange),
    fitting(['calls'], takesAway),
    follows('fitting', ['calls'], ['noEndpoints']),
    follows('fitting', ['networkedBy'], [...down, 'noEndpoints']),
    related(['runsAs'], either(isEdited, has(/annotations/))),
    related(['near'], isGone, hasUnknownSubjects),
    related(['callsThrough'], isPolicyChange),
    related(['networkedBy'], isAltered),
    related(['inNamespace'], canHave(/^metadata\.labels/)),
    related(['competesWith'], addsLoad)),
  when(['crash'], always, related([reads], isSetting, either(isAltered, was('rewritten')))),
  when(failing, networkError, named(['calls'], takesAway, isNamedHost)),
  when(failing, /dial .*time(d )?out/i, fitting(['callsThrough'], isPolicyChange), fitting(['inNamespace'], has(/^metadata\.labels/), not(onlyAdds))),
  when(failing, /lookup|no such host|resolv|DNS/, fitting(['networkedBy'], isAltered)),
  when(all, /cannot \w+ resource|forbidden: User/i, ...rights.map(route => named(route, takesAway)), named(own, rollsOut(/serviceAccount/))),
  when(['evicted', 'notReady', 'terminating'], always, named(['runsOn'], isLost)),
  when(['evicted'], always, named(['runsOn'], taints), fitting(own, rollsOut(/tolerations|ephemeral-storage|sizeLimit/)), related(['needsNode'], suitsPod, either(isLost, closesNode))),
  when(['evicted'], /low on resource|Pressure/, related(['competesWith'], isKind('DaemonSet', 'Job'), isImposed)),

  // The scheduler, by its plugins: pkg/scheduler/framework/plugins.
  when(['unschedulable'], always,
    follows('named', own, displaced),
    named(['needsNode'], noLongerSuitsPod),
    fitting(own, rollsOut(/\.(nodeSelector|nodeName|affinity|tolerations|topologySpread|schedul|runtimeClass)/)),
    fitting(['refersTo'], isAltered),
    related(['inNamespace'], canHave(/scheduler\.alpha|^metadata\.annotations$/))),
  // nodeunschedulable, tainttoleration. A drain is routine: if other nodes refuse the Pod for a further reason, that
  // says more.
  when(['unschedulable'], /nodes are available: \d|no nodes available/, related(['needsNode'], suitsPod, either(isLost, closesNode))),
  when(['unschedulable'], /were unschedulable/, fitting(['needsNode'], suitsPod, either(cordons, hasUnknownFields))),
  when(['unschedulable'], /untolerated taint|had taints/,
    named(['needsNode'], suitsPod, taints, hasNamedTaint),
    fitting(['needsNode'], suitsPod, either(taints, was('failed'), hasUnknownFields))),
  // nodeaffinity, podtopologyspread, volumezone
  when(['unschedulable'], /affinity|selector|topology|volume zone/,
    fitting(['needsNode'], either(both(isGone, suitsPod), hasSelectedLabel), not(isVague)),
    fitting(['inNamespace'], has(/node-selector/), isBeforePods),
    related(['needsNode'], hasSelectedLabel, not(stillSuitsPod))),
  when(['unschedulable'], /topology spread|volume (node|zone)|PersistentVolume's/, related(['needsNode'], either(hasSelectedLabel, isCreated))),
  // noderesources. Room comes and goes, so only the first message counts, which is the second line of the text.
  when(['unschedulable'], /^.*\n.*(Insufficient|Too many pods)/,
    fitting(own, rollsOut(/\.(resources|priority)|[cC]ontainers(\[[^\]]*\])?$/)),
    fitting(['limitedBy'], setsDefaults),
    fitting(['needsNode'], suitsPod, isLost),
    fitting(['competesWith'], takesMuchRoom),
    related(['competesWith'], needsRoom)),
  when(['unschedulable'], /^.*\n.*(Insufficient|Too many pods|affinity rules|free ports|topology spread|ReadWriteOncePod)/, related(own, either(isScaledUp, isRollout, has(/^spec\.strategy/)))),
  // interpodaffinity
  when(['unschedulable'], /pod affinity rules/, named(['attractedTo'], either(isStopped, hasPodLabels)), follows('fitting', ['attractedTo'], down)),
  when(['unschedulable'], /anti-affinity rules/,
    fitting(['repelledBy'], either(isCreated, isScaledUp, hasPodLabels, has(/affinity|nodeSelector|tolerations/))),
    fitting(own, either(hasPodLabels, has(/^spec\.strategy/)))),
  // nodeports, volumerestrictions
  when(['unschedulable'], /free ports|ReadWriteOncePod|no available disk/,
    fitting(['conflictsWith'], either(isCreated, isScaledUp, has(/\.(ports|hostNetwork|volumes|nodeSelector|tolerations)/))),
    fitting(own, either(rollsOut(/\.(ports|hostNetwork)/), has(/^spec\.(strategy|updateStrategy)/)))),
  // volumebinding, nodevolumelimits, dynamicresources
  when(['unschedulable'], /volume|free storage|pvc/i,
    fitting(own, rollsOut(/\.volumes/)),
    fitting(['mounts'], not(isSetting), takesStorage),
    fitting(['mounts', 'refersTo'], takesStorage),
    fitting(['mounts', 'refersTo', 'operatedBy'], isStopped),
    related(['needsClass'], not(isKind('PriorityClass')), takesStorage)),
  when(['unschedulable'], /unbound immediate/, fitting(['needsClass'], has(/is-default-class/))),
  when(['unschedulable'], /max volume count/, fitting(['needsNode'], isKind('CSINode'), either(isImposed, isGone))),
  when(['unschedulable'], /allocate all claims|resourceclaim|device class/, fitting(['needsClass'], isKind('DeviceClass', 'ResourceSlice'), isAltered)),
  // defaultpreemption. Of many victims, it reports only some in Events.
  when(['preempted'], always,
    named(['preemptedBy'], either(needsRoom, hasUnknownFields), not(isScaledUp)),
    fitting(['preemptedBy'], isScaledUp),
    fitting(own, rollsOut(/priority/)),
    fitting(['needsClass'], has(/globalDefault/)),
    follows('fitting', ['competesWith'], ['preempted']),
    related(['preemptedBy']),
    related(['needsClass'], isKind('PriorityClass'), ({ cause }) => !cause.object?.name.startsWith('system-'))),

  // Admission: plugin/pkg/admission, and in staging the modules apiserver and pod-security-admission.
  when(['notCreated'], always,
    fitting([['runsAs', 'refersTo']], isGone),
    related(own, isRollout)),
  when(refused, /(exceeded|failed|insufficient) quota/,
    named(['names'], isKind('ResourceQuota'), isImposed, isRestricting),
    fitting(own, rollsOut(/\.(resources|priority)|[cC]ontainers(\[[^\]]*\])?$/)),
    fitting(['limitedBy'], isKind('LimitRange'), either(isImposed, isGone)),
    related(['limitedBy'], isImposed, isRestricting)),
  when(refused, /exceeded quota/,
    fitting(['competesWith'], isInNamespace, either(needsRoom, has(/HistoryLimit|ttlSeconds|concurrencyPolicy|schedule$/))),
    fitting(own, has(/^spec\.strategy|HistoryLimit|concurrencyPolicy/)),
    related(own, isScaledUp)),
  when(refused, /usage per|ratio per|must be less than or equal/,
    named(['limitedBy'], isKind('LimitRange'), isImposed),
    fitting(own, rollsOut(/\.resources/))),
  when(refused, /violates PodSecurity/,
    named(['inNamespace'], canHave(/pod-security.*enforce|^metadata\.labels$/)),
    fitting(own, rollsOut(/\.(securityContext|host|volumes|ports)|[cC]ontainers(\[[^\]]*\])?$/))),
  when(refused, /service ?account|PriorityClass|RuntimeClass/, fitting(own, rollsOut(/\.(serviceAccount|priority|runtimeClass)/)), fitting([['runsAs', 'refersTo']], either(isEdited, has(/mountable/)))),
  when(refused, /namespace node label selector|whitelist/, named(['inNamespace'], canHave(/scheduler\.alpha/))),
  when(refused, /webhook|AdmissionPolicy/,
    named(['names'], isImposed),
    named(['names', 'refersTo'], takesAway),
    named(['inNamespace'], hasSelectedLabel),
    fitting(['names', 'refersTo'], isImposed),
    related(['admittedBy'], isImposed)),
  when(refused, /denied (the )?request/, fitting(own, rollsOut(/\.(image$|labels|securityContext|resources|host)/))),
  when(refused, /failed calling webhook|conversion webhook/, named(['calls'], takesAway), follows('named', ['calls'], ['noEndpoints']), related(['callsThrough'], isPolicyChange)),

  // The controllers: pkg/controller.
  when(['noEndpoints'], always,
    follows('named', ['selects'], down),
    named(own, either(canHave(/^spec\.selector/), hasLostPort)),
    named(['selects'], either(hasPodLabels, both(isStopped, not(isKind('Pod'))))),
    fitting(['selects'], has(/\.ports|nodeSelector|^spec\.replicas/), ({ traits }) => traits.scaled === undefined),
    related(own, hasFailedAtOnce, hasNeverSelected),
    related(['selects'], isKind('Pod'), isGone)),
  when(['waiting'], always,
    fitting(['refersTo'], takesStorage),
    fitting(['needsClass'], isKind('StorageClass'), either(isGone, canHave(/is-default-class|^metadata\.annotations$/)), (_, { state }) => !textAt(state, 'spec', 'storageClassName')),
    fitting(['refersTo', 'operatedBy'], either(isStopped, both(takesAway, not(isRollout)))),
    follows('fitting', ['refersTo', 'operatedBy'], down),
    related(['needsClass'], isKind('PersistentVolume', 'CSIDriver'), isAltered),
    related(own, isImposed)),
  when(['terminating'], always,
    fitting(own, has(/finalizers|terminationGracePeriod/)),
    follows('named', ['contains'], ['terminating']),
    related(own, isGone),
    related(['inNamespace'], isGone),
    related(['admittedBy'], isImposed)),
  when(['terminating', 'warning', 'unschedulable', 'notReady'], always,
    fitting(['operatedBy'], either(isStopped, both(takesAway, has(/^(rules|subjects)/)))),
    follows('fitting', ['operatedBy'], down),
    related(['operatedBy'], isEdited)),
  when(['terminating', 'warning'], /DiscoveryFailed|FailedGet\w+Metric/,
    named(['names'], isKind('APIService'), isImposed),
    named(['names', 'refersTo'], takesAway),
    follows('named', ['names'], ['warning']),
    follows('named', ['names', 'refersTo'], ['noEndpoints'])),
  when(['warning'], /missing request for/, named(['refersTo'], has(/\.resources|[cC]ontainers(\[[^\]]*\])?$/)), fitting(['limitedBy'], isKind('LimitRange'), isAltered)),
  when(['warning'], always,
    follows('named', own, down),
    follows('named', [uses], all),
    fitting(own, isImposed),
    fitting([uses], isAltered, not(isRollout), not(isScaledUp))),
  when(['contested'], always, fitting(['managedBy'], isImposed), related(own, isEdited)),
  when(['stalled'], always, named(own, has(/^spec\.(paused|strategy|updateStrategy|minReadySeconds)/)), follows('fitting', own, down)),
  when(['notEvicted'], always,
    named(['protectedBy'], isImposed),
    fitting(own, either(isScaledDown, hasPodLabels)),
    follows('fitting', ['protectedBy', 'selects'], down),
    related(['runsOn'], cordons)),
];

/** Returns the rows for a symptom and its messages. */
export function selectRows({ symptom, text, isUnnoticed }: Dependent): readonly CauseRow[] {
  const rows = sections
    .filter(each => each.symptoms.includes(symptom) && each.reason.test(text))
    .flatMap(each => each.rows);
  return isUnnoticed ? rows.filter(({ route }) => route[0] === 'controlledBy') : rows;
}
