/** Pods and their templates. Source: k8s.io/kubernetes, pkg/apis/core/validation. */

import { presentItems } from '../../../../base/collections';
import type { Field } from '../checkedField';
import {
  dnsLabel,
  dnsSubdomain,
  exactlyIf,
  exactlyOne,
  forbidden,
  forbiddenIf,
  format,
  identityOf,
  immutable,
  immutableExcept,
  keys,
  labelValue,
  maxItems,
  maxLength,
  oneOf,
  onlyIf,
  positive,
  qualifiedName,
  type Rule,
  type RuleTable,
  range,
  refuseRepeated,
  refuseUnlisted,
  required,
  requiredIf,
  unique,
  when,
  words,
} from '../rules';
import { computeResource, initContainer, resourceAmount } from './containerRules';
import { annotations, labels } from './metadataRules';

const containersOf = (spec: Field) =>
  words('containers initContainers ephemeralContainers').flatMap(list => spec.at(list).items);

const containerNames: Rule = spec => refuseRepeated(containersOf(spec).map(container => container.at('name')));

const references: Rule = spec => {
  const inContainers = (path: string) => containersOf(spec).flatMap(container => container.all(path));
  // A StatefulSet adds a volume for each of its claims.
  const claims = spec.parent?.sibling('volumeClaimTemplates').all('*.metadata.name') ?? [];
  refuseUnlisted(
    words('volumeMounts.*.name volumeDevices.*.name env.*.valueFrom.fileKeyRef.volumeName').flatMap(inContainers),
    [...spec.all('volumes.*.name'), ...claims],
    'volumes',
  );
  refuseUnlisted(inContainers('resources.claims.*.name'), spec.all('resourceClaims.*.name'), 'resourceClaims');
};

const hostPorts: Rule = spec => {
  const ports = spec.all('containers.*.ports.*.hostPort');
  refuseRepeated(ports, each => words('hostPort hostIP protocol').map(name => each.sibling(name).value ?? ''));
  if (spec.at('hostNetwork').is(true)) {
    for (const each of ports.filter(each => each.isSet && !each.is(each.sibling('containerPort').value))) {
      each.refuse('mismatch', { field: 'containerPort' });
    }
  }
};

const sleepsWithinGracePeriod: Rule = spec => {
  for (const seconds of containersOf(spec).flatMap(container => container.all('lifecycle.*.sleep.seconds'))) {
    if (seconds.number > Math.max(1, spec.at('terminationGracePeriodSeconds').number)) {
      seconds.refuse('exceeds', { field: 'terminationGracePeriodSeconds' });
    }
  }
};

/** Which signals exist depends on the operating system. */
const stopSignals: Rule = spec => {
  for (const signal of containersOf(spec).map(container => container.at('lifecycle.stopSignal'))) {
    if (signal.isSet && !spec.at('os.name').isSet) {
      signal.refuse('onlyWith', { when: 'os.name' });
    }
  }
};

/** The fields that a Job or a Pod can still change before it is scheduled. */
export const placement = 'nodeSelector affinity.nodeAffinity';

const podUpdate: Rule = spec => {
  const isGated = spec.at('schedulingGates').stored !== undefined;
  const mutable = 'containers.*.image initContainers.*.image activeDeadlineSeconds tolerations schedulingGates';
  // Admission restores these two fields if an edit removes them.
  const restored = words('priority preemptionPolicy').filter(name => !spec.at(name).isSet);
  immutableExcept(presentItems([mutable, isGated && placement, ...restored]).join(' '))(spec);
};

const onlyShortened: Rule = deadline =>
  deadline.stored !== undefined && !(deadline.number <= Number(deadline.stored)) ? immutable(deadline) : undefined;

/** Admission adds these tolerations again, unless a different toleration matches the same taint. */
const defaultTolerations = ['node.kubernetes.io/not-ready', 'node.kubernetes.io/unreachable'];

const onlyAddedTolerations: Rule = list => {
  const identity = (item: Field) =>
    identityOf(words('key operator value effect').map(name => item.at(name).value ?? ''));
  const kept = new Set(list.items.map(identity));
  const isRestored = (key: Field) =>
    key.is(...defaultTolerations) &&
    !list.items.some(item => item.at('key').is(key.value, undefined) && item.at('effect').is('NoExecute', undefined));
  const isLost = (item: Field) => !kept.has(identity(item)) && !isRestored(item.at('key'));
  if (list.with(list.stored).items.some(isLost)) {
    immutable(list);
  }
};

const onlyRemoved: Rule = list => (list.addedItems.length > 0 ? immutable(list) : undefined);

export const taintEffect = oneOf('NoSchedule PreferNoSchedule NoExecute');
export const preemptionPolicy = oneOf('PreemptLowerPriority Never');
const weight = [required, range(1, 100)];
const inclusionPolicy = oneOf('Honor Ignore');

export const podRules: RuleTable = {
  'core.Pod': {
    spec: podUpdate,
    'spec.containers.*.image': format('trimmed'),
    'spec.initContainers.*.image': format('trimmed'),
    'spec.activeDeadlineSeconds': onlyShortened,
    'spec.tolerations': onlyAddedTolerations,
    'spec.schedulingGates': onlyRemoved,
  },
  'core.PodTemplate': { template: required },
  'core.PodTemplateSpec': {
    'metadata.labels': labels,
    'metadata.annotations': annotations,
    spec: required,
    'spec.ephemeralContainers': forbidden,
  },
  'core.PodSpec': {
    '.': [containerNames, references, hostPorts, sleepsWithinGracePeriod, stopSignals],
    containers: required,
    'initContainers.*': initContainer,
    volumes: unique('name'),
    restartPolicy: oneOf('Always OnFailure Never'),
    dnsPolicy: oneOf('ClusterFirst ClusterFirstWithHostNet Default None'),
    dnsConfig: requiredIf('dnsPolicy', 'None'),
    'dnsConfig.nameservers': when(list => list.parent?.sibling('dnsPolicy').is('None') === true, required),
    podNetwork: [oneOf('Default Isolated'), forbiddenIf('hostNetwork')],
    nodeSelector: labels,
    serviceAccountName: dnsSubdomain,
    nodeName: dnsSubdomain,
    priorityClassName: dnsSubdomain,
    runtimeClassName: dnsSubdomain,
    hostname: dnsLabel,
    subdomain: dnsLabel,
    hostnameOverride: [dnsSubdomain, maxLength(64), forbiddenIf('hostNetwork'), forbiddenIf('setHostnameAsFQDN')],
    activeDeadlineSeconds: range(1, 2 ** 31 - 1),
    preemptionPolicy,
    shareProcessNamespace: when(field => field.is(true), forbiddenIf('hostPID')),
    hostPID: forbiddenIf('hostUsers', 'false'),
    hostIPC: forbiddenIf('hostUsers', 'false'),
    overhead: keys(computeResource),
    'overhead.*': resourceAmount,
    resourceClaims: unique('name'),
    schedulingGates: unique('name'),
    topologySpreadConstraints: unique('topologyKey', 'whenUnsatisfiable'),
  },
  'core.PodOS': { name: [required, oneOf('linux windows')] },
  'core.PodReadinessGate': { conditionType: [required, qualifiedName] },
  'core.PodSchedulingGate': { name: [required, qualifiedName] },
  'core.PodResourceClaim': {
    '.': exactlyOne('resourceClaimName resourceClaimTemplateName'),
    name: [required, dnsLabel],
    resourceClaimName: dnsSubdomain,
    resourceClaimTemplateName: dnsSubdomain,
  },
  'core.PodDNSConfig': {
    nameservers: maxItems(3),
    'nameservers.*': format('ip'),
    searches: maxItems(32),
    'searches.*': when(
      domain => !domain.is('.'),
      format('dnsSubdomain', domain => domain.replace(/\.$/, '').replaceAll('_', 'a')),
    ),
    'options.*.name': required,
  },
  'core.HostAlias': { ip: [required, format('ip')], 'hostnames.*': dnsSubdomain },
  'core.Toleration': {
    key: [qualifiedName, when(key => !key.sibling('operator').is('Exists'), required)],
    operator: oneOf('Equal Exists'),
    value: [labelValue, forbiddenIf('operator', 'Exists')],
    effect: taintEffect,
    tolerationSeconds: onlyIf('effect', 'NoExecute'),
  },
  'core.TopologySpreadConstraint': {
    maxSkew: [required, positive],
    topologyKey: required,
    whenUnsatisfiable: [required, oneOf('DoNotSchedule ScheduleAnyway')],
    minDomains: [positive, onlyIf('whenUnsatisfiable', 'DoNotSchedule')],
    nodeAffinityPolicy: inclusionPolicy,
    nodeTaintsPolicy: inclusionPolicy,
  },
  'core.TopologySpreadConstraint core.PodAffinityTerm': {
    matchLabelKeys: onlyIf('labelSelector'),
    'matchLabelKeys.*': qualifiedName,
  },
  'core.PodAffinityTerm': {
    topologyKey: [required, qualifiedName],
    'namespaces.*': dnsLabel,
    mismatchLabelKeys: onlyIf('labelSelector'),
    'mismatchLabelKeys.*': qualifiedName,
  },
  'core.WeightedPodAffinityTerm core.PreferredSchedulingTerm': { weight },
  'core.NodeSelector': { nodeSelectorTerms: required, 'nodeSelectorTerms.*.matchExpressions.*.values.*': labelValue },
  'core.NodeSelectorTerm': {
    'matchFields.*.key': oneOf('metadata.name'),
    'matchFields.*.operator': oneOf('In NotIn'),
    'matchFields.*.values': maxItems(1),
    'matchFields.*.values.*': dnsSubdomain,
  },
  'core.NodeSelectorRequirement': {
    key: [required, qualifiedName],
    operator: [required, oneOf('In NotIn Exists DoesNotExist Gt Lt')],
    values: [
      exactlyIf('operator', 'In NotIn Gt Lt'),
      when(list => list.sibling('operator').is('Gt', 'Lt'), maxItems(1)),
    ],
  },
};
