/**
 * RBAC, certificates and flow control. Source: k8s.io/kubernetes, pkg/apis/{rbac,certificates,flowcontrol}/validation.
 */

import type { Field } from '../checkedField';
import {
  allowedIf,
  alone,
  atLeastOne,
  dnsLabel,
  dnsSubdomain,
  exactlyIf,
  fields,
  forbidden,
  forbiddenIf,
  format,
  immutable,
  immutableExcept,
  matches,
  notAbove,
  notNegative,
  oneOf,
  onlyIf,
  pathSegment,
  positive,
  type Rule,
  type RuleTable,
  range,
  required,
  requiredIf,
  union,
  unique,
  when,
} from '../rules';

const rbacGroup = 'rbac.authorization.k8s.io';

const forResources = when(field => !field.sibling('nonResourceURLs').isSet, required);

const subjectOfKind: Rule = subject => {
  if (subject.at('kind').is('ServiceAccount')) {
    fields({ name: dnsSubdomain, apiGroup: forbiddenIf('kind', 'ServiceAccount') })(subject);
  } else if (subject.at('kind').is('User', 'Group')) {
    oneOf(rbacGroup)(subject.at('apiGroup'));
  }
};

const nameOrAll = [required, alone('*')];
const percent = range(0, 100);
const hasName = (field: Field, ...names: readonly string[]) => field.root.at('metadata.name').is(...names);

/** Applies rules to `exempt` and `catch-all`, the two objects that the API server itself defines. */
const mandatory = (...rules: readonly Rule[]) => when(spec => hasName(spec, 'exempt', 'catch-all'), ...rules);

const signerName = matches(/^[^/.]+\.[^/]+\/[^/]+$/);

export const accessRules: RuleTable = {
  'rbac.Role': { 'rules.*.nonResourceURLs': forbidden },
  'rbac.ClusterRole': { 'aggregationRule.clusterRoleSelectors': required },
  'rbac.PolicyRule': {
    verbs: required,
    apiGroups: [forResources, forbiddenIf('nonResourceURLs')],
    resources: [forResources, forbiddenIf('nonResourceURLs')],
    resourceNames: forbiddenIf('nonResourceURLs'),
  },
  'rbac.RoleBinding rbac.ClusterRoleBinding': { roleRef: [required, immutable] },
  'rbac.ClusterRoleBinding': {
    'roleRef.kind': oneOf('ClusterRole'),
    'subjects.*.namespace': requiredIf('kind', 'ServiceAccount'),
  },
  'rbac.RoleRef': {
    apiGroup: oneOf(rbacGroup),
    kind: [required, oneOf('Role ClusterRole')],
    name: [required, pathSegment],
  },
  'rbac.Subject': { '.': subjectOfKind, kind: [required, oneOf('ServiceAccount User Group')], name: required },

  // The API server ignores changes of the spec.
  'certificates.CertificateSigningRequest': { spec: required },
  'certificates.CertificateSigningRequestSpec': {
    request: required,
    signerName: [required, signerName],
    expirationSeconds: range(600),
    usages: [required, unique()],
    'usages.*': oneOf(
      'signing,digital signature,content commitment,key encipherment,key agreement,data encipherment,cert sign,crl sign,encipher only,decipher only,any,server auth,client auth,code signing,email protection,s/mime,ipsec end system,ipsec tunnel,ipsec user,timestamping,ocsp signing,microsoft sgc,netscape sgc'.split(
        ',',
      ),
    ),
  },
  'certificates.ClusterTrustBundle': { spec: required, 'spec.signerName': immutable },
  'certificates.ClusterTrustBundleSpec': {
    signerName,
    trustBundle: [required, matches(/-----BEGIN CERTIFICATE-----/)],
  },

  'flowcontrol.FlowSchema': { spec: [required, mandatory(immutable)] },
  'flowcontrol.FlowSchemaSpec': {
    matchingPrecedence: [range(1, 10_000), allowedIf(field => !field.is(1) || hasName(field, 'exempt'))],
    priorityLevelConfiguration: required,
    'priorityLevelConfiguration.name': [required, dnsSubdomain],
  },
  'flowcontrol.FlowDistinguisherMethod': { type: [required, oneOf('ByUser ByNamespace')] },
  'flowcontrol.PolicyRulesWithSubjects': { '.': atLeastOne('resourceRules nonResourceRules'), subjects: required },
  'flowcontrol.Subject': union('kind', { User: 'user', Group: 'group', ServiceAccount: 'serviceAccount' }),
  'flowcontrol.UserSubject flowcontrol.GroupSubject': { name: required },
  'flowcontrol.ServiceAccountSubject': {
    name: [required, when(name => !name.is('*'), dnsSubdomain)],
    namespace: [required, dnsLabel],
  },
  'flowcontrol.ResourcePolicyRule flowcontrol.NonResourcePolicyRule': {
    verbs: nameOrAll,
    'verbs.*': oneOf('* get list watch create update patch delete deletecollection proxy'),
  },
  'flowcontrol.ResourcePolicyRule': {
    apiGroups: nameOrAll,
    resources: nameOrAll,
    namespaces: [alone('*'), when(list => !list.sibling('clusterScope').isSet, required)],
    'namespaces.*': when(name => !name.is('*'), dnsLabel),
  },
  'flowcontrol.NonResourcePolicyRule': {
    nonResourceURLs: nameOrAll,
    'nonResourceURLs.*': when(
      url => !url.is('*'),
      format('absolutePath'),
      allowedIf(({ text }) => !/ |\/\/|\*./.test(text) && !/[^/]\*/.test(text)),
    ),
  },
  'flowcontrol.PriorityLevelConfiguration': { spec: [required, mandatory(immutableExcept('exempt'))] },
  'flowcontrol.PriorityLevelConfigurationSpec': {
    type: [required, oneOf('Limited Exempt'), allowedIf(type => type.is('Exempt') === hasName(type, 'exempt'))],
    limited: exactlyIf('type', 'Limited'),
    exempt: onlyIf('type', 'Exempt'),
  },
  'flowcontrol.LimitedPriorityLevelConfiguration flowcontrol.ExemptPriorityLevelConfiguration': {
    nominalConcurrencyShares: notNegative,
    lendablePercent: percent,
    borrowingLimitPercent: notNegative,
  },
  'flowcontrol.LimitResponse': { type: [required, oneOf('Queue Reject')], queuing: exactlyIf('type', 'Queue') },
  'flowcontrol.QueuingConfiguration': {
    queues: range(1, 10_000_000),
    handSize: [positive, notAbove('queues')],
    queueLengthLimit: positive,
  },
};
