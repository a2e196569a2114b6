/**
 * Services, endpoints, ingresses and policies. Source: k8s.io/kubernetes,
 * pkg/apis/{core,discovery,networking}/validation.
 */

import { BlockList } from 'node:net';
import { equalJson } from '../../../../formats/json';
import { stringFormats } from '../../../stringFormats';
import type { Field } from '../checkedField';
import {
  allowedIf,
  atLeastOne,
  dnsLabel,
  dnsSubdomain,
  exactlyIf,
  exactlyOne,
  fields,
  forbiddenIf,
  format,
  immutable,
  immutableOnceSet,
  labelValue,
  maxItems,
  maxLength,
  notAbove,
  oneOf,
  onlyIf,
  pathSegment,
  port,
  portOrName,
  qualifiedName,
  type Rule,
  type RuleTable,
  range,
  refuseRepeated,
  required,
  unique,
  when,
} from '../rules';
import { protocol } from './containerRules';
import { labels } from './metadataRules';

const familyOf = (address: string) => (address.includes(':') ? 'ipv6' : 'ipv4');

function isWithin(address: string, cidr: string): boolean {
  const [network = '', bits] = cidr.split('/');
  try {
    const list = new BlockList();
    list.addSubnet(network, Number(bits), familyOf(network));
    return list.check(address, familyOf(address));
  } catch {
    // A different rule refuses the format.
    return true;
  }
}

/** The rules for an address that is neither unspecified, nor loopback, nor link-local. */
const routable = [
  format('ip'),
  allowedIf(({ text }) => !/^(?:0\.0\.0\.0$|127\.|169\.254\.|224\.0\.0\.|::1?$|fe80:|ff02:)/i.test(text)),
];

/** Accepts at most one address or range of each IP family. */
export const dualStack: Rule = list => refuseRepeated(list.items, ({ text }) => familyOf(text));

const namedIfSeveral: Rule = list => {
  const names = list.all('*.name');
  for (const name of names.length > 1 ? names : []) {
    required(name);
  }
};

/** When the type of a Service changes, the API server drops the unchanged fields that the new type does not have. */
const ifEdited = (...rules: readonly Rule[]) => when(({ value, stored }) => !equalJson(value, stored), ...rules);
const notForExternalName = ifEdited(forbiddenIf('type', 'ExternalName'));

const isExternalName = (spec: Field) => spec.at('type').is('ExternalName') || spec.at('type').stored === 'ExternalName';
const isHeadless = (spec: Field) => (spec.at('clusterIP').value ?? spec.at('clusterIP').stored) === 'None';

/** The API server keeps what it has allocated if the field is removed. */
const allocated = when(field => field.isSet && !isExternalName(field.root.at('spec')), immutableOnceSet);

const clusterAddress = when(address => !address.is('None'), format('ip'));

const serviceSpec: Rule = spec => {
  if (!spec.at('type').is('ExternalName') && !isHeadless(spec)) {
    required(spec.at('ports'));
  }
  if (isHeadless(spec) && spec.at('type').is('NodePort', 'LoadBalancer')) {
    spec.at('clusterIP').refuse('mismatch', { field: 'type' });
  }
  const nodePorts = spec.all('ports.*.nodePort');
  refuseRepeated(nodePorts, each => [each.value ?? 0, each.sibling('protocol').text]);
  const storedPorts = spec.with(spec.stored).all('ports.*.nodePort');
  const stored = new Set(storedPorts.map(({ value }) => value));
  if (spec.at('type').is('ClusterIP')) {
    nodePorts
      .find(({ isSet, value }) => isSet && !stored.has(value))
      ?.refuse('forbidden', { when: 'type', is: 'ClusterIP' });
  }
};

const sameAsFirstAddress: Rule = address => {
  const first = address.sibling('clusterIPs').child(0);
  if (address.isSet && first.isSet && !address.isChanged && !first.is(address.value)) {
    first.refuse('mismatch', { field: 'clusterIP' });
  }
};

const sliceAddresses: Rule = slice => {
  const type = slice.at('addressType');
  const rules = type.is('FQDN')
    ? format('dnsSubdomain', name => name.replace(/\.$/, ''))
    : [format(type.is('IPv6') ? 'ipv6' : 'ipv4'), ...routable.slice(1)];
  fields({ 'endpoints.*.addresses.*': rules })(slice);
};

const withinBlock: Rule = exception => {
  const cidr = exception.parent?.sibling('cidr').text ?? '';
  const [address = '', bits] = exception.text.split('/');
  if (stringFormats.cidr(exception.text) && (!isWithin(address, cidr) || Number(bits) <= Number(cidr.split('/')[1]))) {
    exception.refuse('mismatch', { field: 'cidr' });
  }
};

const normalizedPath = allowedIf(({ text }) => !/\/\/|\/\.\.?(?:\/|$)|%2f/i.test(text));

const typedReference = { apiGroup: dnsSubdomain, kind: [required, pathSegment], name: [required, pathSegment] };

export const networkRules: RuleTable = {
  'core.Service': {
    spec: required,
    'spec.clusterIP': allocated,
    'spec.clusterIPs.*': allocated,
    'spec.ipFamilies.*': when(family => !isHeadless(family.root.at('spec')), allocated),
    'spec.healthCheckNodePort': allocated,
    'spec.loadBalancerClass': when(
      field => field.sibling('type').is('LoadBalancer') && !field.sibling('type').isChanged,
      immutable,
    ),
  },
  'core.ServiceSpec': {
    '.': serviceSpec,
    type: oneOf('ClusterIP NodePort LoadBalancer ExternalName'),
    ports: [namedIfSeveral, unique('name'), unique('port', 'protocol')],
    selector: labels,
    clusterIP: [clusterAddress, sameAsFirstAddress, notForExternalName],
    clusterIPs: dualStack,
    'clusterIPs.*': clusterAddress,
    ipFamilies: [unique(), notForExternalName],
    'ipFamilies.*': oneOf('IPv4 IPv6'),
    ipFamilyPolicy: [oneOf('SingleStack PreferDualStack RequireDualStack'), notForExternalName],
    externalName: when(
      name => name.sibling('type').is('ExternalName'),
      required,
      format('dnsSubdomain', name => name.replace(/\.$/, '')),
    ),
    'externalIPs.*': routable,
    sessionAffinity: oneOf('None ClientIP'),
    'sessionAffinityConfig.clientIP.timeoutSeconds': when(
      field => field.root.at('spec.sessionAffinity').is('ClientIP'),
      range(1, 86_400),
    ),
    externalTrafficPolicy: [
      oneOf('Cluster Local'),
      when(field => !field.sibling('externalIPs').isSet, ifEdited(onlyIf('type', 'NodePort LoadBalancer'))),
    ],
    internalTrafficPolicy: oneOf('Cluster Local'),
    trafficDistribution: oneOf('PreferClose PreferSameZone PreferSameNode'),
    healthCheckNodePort: [port, ifEdited(onlyIf('type', 'LoadBalancer'), onlyIf('externalTrafficPolicy', 'Local'))],
    loadBalancerSourceRanges: onlyIf('type', 'LoadBalancer'),
    'loadBalancerSourceRanges.*': format('cidr', text => text.trim()),
    loadBalancerClass: [qualifiedName, ifEdited(onlyIf('type', 'LoadBalancer'))],
    allocateLoadBalancerNodePorts: ifEdited(onlyIf('type', 'LoadBalancer')),
  },
  'core.ServicePort core.EndpointPort': {
    name: dnsLabel,
    port: [required, port],
    protocol,
    appProtocol: qualifiedName,
  },
  'core.ServicePort': { targetPort: portOrName, nodePort: port },
  'core.Endpoints': {},
  'core.EndpointSubset': { '.': atLeastOne('addresses notReadyAddresses'), ports: namedIfSeveral },
  'core.EndpointAddress': { ip: [required, ...routable], hostname: dnsLabel, nodeName: dnsSubdomain },
  'discovery.EndpointSlice': {
    '.': sliceAddresses,
    addressType: [required, oneOf('IPv4 IPv6 FQDN'), immutable],
    endpoints: maxItems(1000),
    ports: [maxItems(20_000), list => refuseRepeated(list.items, each => each.at('name').text)],
  },
  'discovery.Endpoint': { addresses: [required, maxItems(100)], hostname: dnsLabel, nodeName: dnsSubdomain },
  'discovery.EndpointPort': { name: when(({ text }) => text !== '', dnsLabel), protocol, appProtocol: qualifiedName },
  'discovery.EndpointHints': { forZones: [maxItems(8), unique('name')], forNodes: [maxItems(8), unique('name')] },
  'discovery.ForZone': { name: labelValue },
  'discovery.ForNode': { name: [required, dnsSubdomain] },

  'networking.Ingress': { spec: required },
  'networking.IngressSpec': { '.': atLeastOne('rules defaultBackend'), ingressClassName: dnsSubdomain },
  'networking.IngressTLS': { 'hosts.*': format('hostName'), secretName: dnsSubdomain },
  'networking.IngressRule': { host: format('hostName') },
  'networking.HTTPIngressRuleValue': { paths: required },
  'networking.HTTPIngressPath': {
    pathType: [required, oneOf('Prefix Exact ImplementationSpecific')],
    path: [
      format('absolutePath'),
      when(path => path.sibling('pathType').is('Prefix', 'Exact'), required, normalizedPath),
    ],
    backend: required,
  },
  'networking.IngressBackend': { '.': exactlyOne('service resource'), resource: fields(typedReference) },
  'networking.IngressServiceBackend': { name: [required, dnsLabel], port: required },
  'networking.ServiceBackendPort': { '.': exactlyOne('name number'), name: format('portName'), number: port },
  'networking.IngressClass': { spec: required, 'spec.controller': immutable },
  'networking.IngressClassSpec': { controller: [required, format('domainPath'), maxLength(250)] },
  'networking.IngressClassParametersReference': {
    ...typedReference,
    scope: oneOf('Cluster Namespace'),
    namespace: [dnsLabel, exactlyIf('scope', 'Namespace')],
  },
  'networking.NetworkPolicy': {},
  'networking.NetworkPolicySpec': { policyTypes: maxItems(2), 'policyTypes.*': oneOf('Ingress Egress') },
  'networking.NetworkPolicyPort': {
    protocol,
    port: [...portOrName, notAbove('endPort')],
    endPort: [port, onlyIf('port'), allowedIf(end => typeof end.sibling('port').value !== 'string')],
  },
  'networking.NetworkPolicyPeer': {
    '.': atLeastOne('podSelector namespaceSelector ipBlock'),
    ipBlock: [forbiddenIf('podSelector'), forbiddenIf('namespaceSelector')],
  },
  'networking.IPBlock': { cidr: [required, format('cidr')], 'except.*': [format('cidr'), withinBlock] },
  'networking.IPAddress': { 'metadata.name': format('ip'), spec: required, 'spec.parentRef': [required, immutable] },
  'networking.ParentReference': {
    group: dnsSubdomain,
    resource: [required, pathSegment],
    name: [required, pathSegment],
    namespace: pathSegment,
  },
  // A range of the other family can be added.
  'networking.ServiceCIDR': {
    spec: required,
    'spec.cidrs': when(list => list.items.length < 2, immutable),
    'spec.cidrs.*': immutableOnceSet,
  },
  'networking.ServiceCIDRSpec': { cidrs: [required, dualStack], 'cidrs.*': format('cidr') },
};
