/**
 * Configuration, nodes, quotas and other small kinds. Source: k8s.io/kubernetes, pkg/apis, and k8s.io/kube-aggregator.
 */

import type { Field } from '../checkedField';
import {
  amountOf,
  atLeastOne,
  dnsLabel,
  dnsSubdomain,
  exactlyIf,
  fields,
  forbiddenIf,
  format,
  ifSet,
  immutable,
  immutableExcept,
  immutableOnceSet,
  keys,
  labelValue,
  maxLength,
  notEmpty,
  notNegative,
  oneOf,
  onlyIf,
  port,
  positive,
  qualifiedName,
  type Rule,
  type RuleTable,
  range,
  refuseRepeated,
  required,
  requiredIf,
  sameFor,
  unique,
  when,
  words,
} from '../rules';
import { computeResource, resourceAmount } from './containerRules';
import { builtInFinalizer, labels, maxTotal, standardOrPrefixed } from './metadataRules';
import { dualStack } from './networkRules';
import { preemptionPolicy, taintEffect } from './podRules';

const maxDataSize = 1024 * 1024;
const dataKeys = keys(format('dataKey'));
const decodedSize = ({ text }: Field) => Buffer.byteLength(text, 'base64');
const decodedJson = format('json', text => Buffer.from(text, 'base64').toString());

const ifSealed = when(field => field.sibling('immutable').stored === true, immutable);

/** The entries that a type of Secret must have. */
const secretEntries = new Map([
  ['kubernetes.io/dockercfg', ['.dockercfg']],
  ['kubernetes.io/dockerconfigjson', ['.dockerconfigjson']],
  ['kubernetes.io/ssh-auth', ['ssh-privatekey']],
  ['kubernetes.io/tls', ['tls.crt', 'tls.key']],
]);

const secretOfType: Rule = secret => {
  const type = secret.at('type').text;
  const data = secret.at('data');
  const has = (name: string) => data.child(name).isSet || secret.at('stringData').child(name).isSet;
  for (const name of secretEntries.get(type) ?? []) {
    if (!has(name)) {
      data.child(name).refuse('required', { when: 'type', is: type });
    } else if (name.startsWith('.docker')) {
      decodedJson(data.child(name));
    } else if (name === 'ssh-privatekey') {
      notEmpty(data.child(name));
    }
  }
  if (type === 'kubernetes.io/basic-auth' && !has('username') && !has('password')) {
    data.refuse('needsOne', { fields: ['username', 'password'] });
  }
  if (type === 'kubernetes.io/service-account-token') {
    required(secret.at('metadata.annotations').child('kubernetes.io/service-account.name'));
  }
};

const distinctEntries: Rule = map =>
  refuseRepeated([...map.at('data').items, ...map.at('binaryData').items], ({ name }) => name);

/** The fields of a limit, in ascending order. */
const limitOrder = words('min defaultRequest default max');

const orderedLimits: Rule = item => {
  for (const [index, name] of limitOrder.entries()) {
    for (const amount of item.at(name).items) {
      const exceeded = limitOrder
        .slice(index + 1)
        .find(other => amountOf(amount) > amountOf(item.at(other).child(amount.name)));
      if (exceeded) {
        amount.refuse('exceeds', { field: exceeded });
      }
    }
  }
};

const limitOfType: Rule = item => {
  if (item.at('type').is('Pod', 'Container')) {
    fields(sameFor('', `${limitOrder.join(' ')} maxLimitRequestRatio`, keys(computeResource)))(item);
  } else if (item.at('type').is('PersistentVolumeClaim')) {
    atLeastOne('min.storage max.storage')(item);
  }
};

const quotaResource = when(
  ({ text }) => !/^(?:requests\.)?hugepages-/.test(text),
  standardOrPrefixed(
    'cpu memory ephemeral-storage storage requests.cpu requests.memory requests.storage requests.ephemeral-storage limits.cpu limits.memory limits.ephemeral-storage pods services services.nodeports services.loadbalancers replicationcontrollers resourcequotas secrets configmaps persistentvolumeclaims',
  ),
);

const quotaScope = oneOf(
  'Terminating NotTerminating BestEffort NotBestEffort PriorityClass CrossNamespacePodAffinity VolumeAttributesClass',
);

const sameScopes = when(
  list => list.addedItems.length > 0 || list.with(list.stored).paired(list.value).addedItems.length > 0,
  immutable,
);

/** An event about an object without a namespace is in `default`. */
const eventNamespace: Rule = event => {
  const namespace = event.at('involvedObject.namespace');
  const own = event.at('metadata.namespace');
  const isLegacy = !event.at('eventTime').isSet;
  const fits = namespace.isSet
    ? !isLegacy || namespace.is(own.value)
    : own.is('default', isLegacy ? '' : 'kube-system');
  if (own.isSet && !fits) {
    namespace.refuse('mismatch', { field: 'metadata.namespace' });
  }
};

const newEvent = fields({
  reportingComponent: [required, qualifiedName],
  ...sameFor('', 'reportingInstance action reason', [required, maxLength(128)]),
  message: maxLength(1024),
});

const isSystemClass = (field: Field) => field.root.at('metadata.name').text.startsWith('system-');
const coordinationStrategy = standardOrPrefixed('OldestEmulationVersion');

const apiServiceName: Rule = name => {
  const spec = name.root.at('spec');
  if (name.isSet && !name.is(`${spec.at('version').text}.${spec.at('group').text}`)) {
    name.refuse('mismatch', { field: 'spec.version, spec.group' });
  }
};

export const clusterRules: RuleTable = {
  'core.ConfigMap core.Secret': { immutable: ifSealed, data: [dataKeys, ifSealed] },
  'core.ConfigMap': {
    '.': distinctEntries,
    data: maxTotal(maxDataSize, ({ text }) => Buffer.byteLength(text)),
    binaryData: [dataKeys, ifSealed, maxTotal(maxDataSize, decodedSize)],
  },
  'core.Secret': { '.': secretOfType, type: immutable, data: maxTotal(maxDataSize, decodedSize), stringData: dataKeys },
  'core.ServiceAccount': {},
  'core.Namespace': { 'spec.finalizers.*': builtInFinalizer },
  'core.Node': {
    // The API server derives `podCIDR` and `podCIDRs` from each other.
    ...sameFor('spec.', 'podCIDR podCIDRs', ifSet(immutableOnceSet)),
    spec: spec =>
      spec.at('podCIDR').isSet || spec.at('podCIDRs').isSet ? undefined : immutableOnceSet(spec.at('podCIDRs')),
    'spec.providerID': immutableOnceSet,
    'spec.externalID': immutable,
  },
  'core.NodeSpec': {
    podCIDR: format('cidr'),
    podCIDRs: dualStack,
    'podCIDRs.*': format('cidr'),
    taints: unique('key', 'effect'),
  },
  'core.Taint': { key: [required, qualifiedName], value: labelValue, effect: [required, taintEffect] },
  'core.LimitRange': { 'spec.limits': unique('type') },
  'core.LimitRangeItem': {
    '.': [orderedLimits, limitOfType],
    type: [required, standardOrPrefixed('Container Pod PersistentVolumeClaim')],
    default: forbiddenIf('type', 'Pod'),
    defaultRequest: forbiddenIf('type', 'Pod'),
    'maxLimitRequestRatio.*': ratio => positive(ratio.with(amountOf(ratio))),
  },
  'core.ResourceQuota': { 'spec.scopes': sameScopes },
  'core.ResourceQuotaSpec': { hard: keys(quotaResource), 'hard.*': resourceAmount, 'scopes.*': quotaScope },
  'core.ScopedResourceSelectorRequirement': {
    scopeName: [required, quotaScope],
    operator: [
      required,
      oneOf('In NotIn Exists DoesNotExist'),
      when(field => !field.sibling('scopeName').is('PriorityClass', 'VolumeAttributesClass'), oneOf('Exists')),
    ],
    values: exactlyIf('operator', 'In NotIn'),
  },
  'core.Event': { '.': [eventNamespace, when(event => event.at('eventTime').isSet, newEvent)] },
  'events.Event': { '.': immutableExcept('metadata series'), 'series.count': [required, range(2)] },
  'coordination.Lease': {},
  'coordination.LeaseSpec': {
    leaseDurationSeconds: positive,
    leaseTransitions: notNegative,
    strategy: coordinationStrategy,
    preferredHolder: when(({ text }) => text !== '', onlyIf('strategy')),
  },
  'coordination.LeaseCandidate': { spec: required, 'spec.leaseName': immutable },
  'coordination.LeaseCandidateSpec': {
    leaseName: required,
    binaryVersion: [required, format('semanticVersion')],
    emulationVersion: [format('semanticVersion'), requiredIf('strategy', 'OldestEmulationVersion')],
    strategy: [required, coordinationStrategy],
  },
  'scheduling.PriorityClass': {
    'metadata.name': when(isSystemClass, oneOf('system-cluster-critical system-node-critical')),
    value: [immutable, when(field => !isSystemClass(field), range(-(2 ** 31), 1_000_000_000))],
    preemptionPolicy: [preemptionPolicy, immutable],
  },
  'node.RuntimeClass': { handler: [required, dnsLabel, immutable] },
  'node.Overhead': { podFixed: keys(computeResource), 'podFixed.*': resourceAmount },
  'node.Scheduling': { nodeSelector: labels, tolerations: unique('key', 'operator', 'value', 'effect') },
  'storagemigration.StorageVersionMigration': { spec: [required, immutable], 'spec.resource.resource': required },
  'apiregistration.APIService': {
    'metadata.name': apiServiceName,
    spec: required,
    'spec.group': when(group => group.text !== '' || !group.sibling('version').is('v1'), required, dnsSubdomain),
    'spec.version': [required, format('letterLabel')],
    'spec.groupPriorityMinimum': [required, range(1, 20_000)],
    'spec.versionPriority': [required, range(1, 1000)],
    'spec.service.namespace': required,
    'spec.service.name': required,
    'spec.service.port': port,
    'spec.caBundle': when(({ text }) => text !== '', onlyIf('service'), forbiddenIf('insecureSkipTLSVerify')),
    'spec.insecureSkipTLSVerify': when(field => field.is(true), onlyIf('service')),
  },
};
