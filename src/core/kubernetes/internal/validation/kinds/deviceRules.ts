/** Dynamic resource allocation. Source: k8s.io/kubernetes, pkg/apis/resource/validation. */

import { expression } from '../expressionRules';
import {
  allowedIf,
  apply,
  atMostOne,
  dnsLabel,
  dnsSubdomain,
  exactlyOne,
  forbiddenIf,
  format,
  immutable,
  keys,
  labelValue,
  matches,
  maxItems,
  maxLength,
  notNegative,
  oneOf,
  positive,
  qualifiedName,
  type Rule,
  type RuleTable,
  range,
  refuseUnlisted,
  required,
  sameFor,
  unique,
  words,
} from '../rules';
import { annotations, labels } from './metadataRules';
import { driverName } from './storageRules';

const poolName = [maxLength(253), format('dnsSubdomain', name => name.replaceAll('/', '.'))];
const optionalDriver = driverName.slice(1);
const deviceEffect = oneOf('None NoSchedule NoExecute');
const namedList = (max: number) => [maxItems(max), unique('name')];

/** An identifier, optionally after a domain. */
const attributeName: Rule = field => {
  const parts = field.text.split('/');
  if (field.isSet) {
    apply([format('identifier'), maxLength(32)], field.with(parts.at(-1)));
    apply(parts.length > 1 ? optionalDriver : [], field.with(parts[0]));
  }
};

const attributeWithDomain = [attributeName, matches(/\//)];

const requestNames: Rule = claim => {
  const names = claim.all('requests.*.name');
  const nested = claim
    .all('requests.*.firstAvailable.*.name')
    .map(name => name.with(`${name.parent?.parent?.sibling('name').text}/${name.text}`));
  refuseUnlisted(
    [...claim.all('constraints.*.requests.*'), ...claim.all('config.*.requests.*')],
    [...names, ...nested],
    'requests',
  );
};

const request = {
  deviceClassName: dnsSubdomain,
  selectors: maxItems(32),
  tolerations: maxItems(16),
  allocationMode: oneOf('ExactCount All'),
  count: [positive, forbiddenIf('allocationMode', 'All')],
};

const onlyTrue = allowedIf(field => field.is(true));

export const deviceRules: RuleTable = {
  'resource.ResourceClaim resource.ResourceClaimTemplate resource.ResourcePoolStatusRequest': { spec: immutable },
  'resource.ResourceClaimTemplateSpec': { 'metadata.labels': labels, 'metadata.annotations': annotations },
  'resource.DeviceClaim': {
    '.': requestNames,
    requests: namedList(32),
    constraints: maxItems(32),
    config: maxItems(32),
  },
  // In v1beta1, the fields of `exactly` are in the request itself.
  'resource.DeviceRequest': {
    ...request,
    '.': exactlyOne('exactly firstAvailable deviceClassName'),
    name: [required, dnsLabel],
    firstAvailable: namedList(8),
  },
  'resource.ExactDeviceRequest resource.DeviceSubRequest': { ...request, deviceClassName: [required, dnsSubdomain] },
  'resource.DeviceSubRequest': { name: [required, dnsLabel] },
  'resource.DeviceConstraint': {
    '.': exactlyOne('matchAttribute distinctAttribute'),
    requests: unique(),
    matchAttribute: attributeWithDomain,
    distinctAttribute: attributeWithDomain,
  },
  'resource.DeviceSelector': { cel: required },
  'resource.CELDeviceSelector': {
    expression: [
      required,
      maxLength(10 * 1024),
      expression({
        variables: ['device'],
        result: 'bool',
        members: { device: words('driver attributes capacity allowMultipleAllocations') },
      }),
    ],
  },
  'resource.DeviceConfiguration': { opaque: required },
  'resource.OpaqueDeviceConfiguration': { driver: driverName, parameters: required },
  'resource.DeviceToleration': {
    key: qualifiedName,
    operator: oneOf('Equal Exists'),
    value: [labelValue, forbiddenIf('operator', 'Exists')],
    effect: deviceEffect,
  },
  'resource.DeviceClass': {},
  'resource.DeviceClassSpec': {
    selectors: maxItems(32),
    config: maxItems(32),
    extendedResourceName: format('prefixedName'),
  },
  'resource.ResourceSlice': { spec: required, ...sameFor('spec.', 'driver pool.name nodeName', immutable) },
  'resource.ResourceSliceSpec': {
    '.': [exactlyOne('nodeName nodeSelector allNodes perDeviceNodeSelection'), atMostOne('devices sharedCounters')],
    driver: driverName,
    pool: required,
    nodeName: dnsSubdomain,
    'nodeSelector.nodeSelectorTerms': maxItems(1),
    allNodes: onlyTrue,
    perDeviceNodeSelection: onlyTrue,
    devices: namedList(128),
    sharedCounters: namedList(8),
    skipNodeOperations: unique(),
    'skipNodeOperations.*': oneOf('NodePrepareResources NodeUnprepareResources *'),
  },
  'resource.ResourcePool': {
    name: [required, ...poolName],
    generation: notNegative,
    resourceSliceCount: [required, positive],
  },
  'resource.Device resource.CounterSet': { name: [required, dnsLabel] },
  'resource.Device resource.BasicDevice': {
    attributes: [keys(attributeName), maxItems(32)],
    capacity: [keys(attributeName), maxItems(32)],
    taints: maxItems(16),
    consumesCounters: unique('counterSet'),
    nodeName: dnsSubdomain,
    allNodes: onlyTrue,
    bindingConditions: maxItems(4),
    bindingFailureConditions: maxItems(4),
    'bindingConditions.*': qualifiedName,
    'bindingFailureConditions.*': qualifiedName,
  },
  'resource.CounterSet resource.DeviceCounterConsumption': { counters: [required, keys(dnsLabel)] },
  'resource.DeviceCounterConsumption': { counterSet: [required, dnsLabel] },
  'resource.DeviceAttribute': {
    '.': exactlyOne('int bool string version ints bools strings versions'),
    string: maxLength(64),
    version: [format('semanticVersion'), maxLength(64)],
  },
  'resource.DeviceTaint': { key: [required, qualifiedName], value: labelValue, effect: [required, deviceEffect] },
  'resource.DeviceTaintRule': { spec: required },
  'resource.DeviceTaintSelector': { driver: optionalDriver, pool: poolName, device: dnsLabel },
  'resource.ResourcePoolStatusRequestSpec': { driver: driverName, poolName, limit: range(1, 1000) },
};
