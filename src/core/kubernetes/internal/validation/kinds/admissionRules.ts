/** Webhooks and admission policies. Source: k8s.io/kubernetes, pkg/apis/admissionregistration/validation. */

import type { ResultType } from '../checkedField';
import { expression } from '../expressionRules';
import {
  allowedIf,
  alone,
  atLeastOne,
  dnsSubdomain,
  exactlyOne,
  fields,
  format,
  lowerCase,
  maxItems,
  maxLength,
  oneOf,
  pathSegment,
  port,
  qualifiedName,
  type Rule,
  type RuleTable,
  range,
  required,
  union,
  unique,
  when,
  words,
} from '../rules';

const requestVariables = 'object oldObject request params namespaceObject authorizer variables';

function policyExpression(result?: ResultType): Rule {
  return field => {
    const variables = field.root.all('spec.variables.*.name').map(({ text }) => text);
    expression({ variables: words(requestVariables), result, members: { variables } })(field);
  };
}

/** Refuses entries that a wildcard already covers: `*` covers all resources, and `pods/*` all subresources of Pods. */
const withoutOverlap: Rule = list => {
  const names = list.items.map(({ text }) => text);
  const overlaps = (name: string, index: number) => {
    const [resource, subresource] = name.split('/');
    const earlier = names.slice(0, index);
    return subresource === undefined
      ? name !== '*' && names.includes('*') && index === names.findLastIndex(other => !other.includes('/'))
      : earlier.includes(`${resource}/*`) || earlier.includes(`*/${subresource}`);
  };
  if (names.length > 1 && (names.includes('*/*') || names.some(overlaps))) {
    list.refuse('notAlone', {});
  }
};

export const reviewVersions: Rule = list => {
  if (list.isSet && !list.items.some(version => version.is('v1', 'v1beta1'))) {
    list.refuse('needsOne', { fields: ['v1', 'v1beta1'] });
  }
  unique()(list);
  fields({ '*': format('letterLabel') })(list);
};

const failurePolicy = oneOf('Fail Ignore');
const matchPolicy = oneOf('Equivalent Exact');
const reinvocationPolicy = oneOf('Never IfNeeded');
const matchConditions = [maxItems(64), unique('name')];

const servicePath = when(
  path => !path.is('', '/'),
  format('absolutePath'),
  format('dnsSubdomain', path => path.replace(/^\//, '').replace(/\/$/, '').replaceAll('/', '.').slice(0, 253)),
);

export const admissionRules: RuleTable = {
  'admissionregistration.ValidatingWebhookConfiguration admissionregistration.MutatingWebhookConfiguration': {
    webhooks: unique('name'),
  },
  'admissionregistration.ValidatingWebhook admissionregistration.MutatingWebhook': {
    name: [required, format('fullDomain')],
    clientConfig: required,
    sideEffects: [required, oneOf('None NoneOnDryRun')],
    admissionReviewVersions: [required, reviewVersions],
    timeoutSeconds: range(1, 30),
    failurePolicy,
    matchPolicy,
    reinvocationPolicy,
    matchConditions,
  },
  'admissionregistration.WebhookClientConfig apiextensions.WebhookClientConfig': {
    '.': exactlyOne('url service'),
    url: format('httpsUrl'),
  },
  'admissionregistration.ServiceReference apiextensions.ServiceReference': {
    namespace: required,
    name: required,
    port,
    path: servicePath,
  },
  'admissionregistration.RuleWithOperations': {
    operations: [required, alone('*')],
    'operations.*': oneOf('* CREATE UPDATE DELETE CONNECT'),
  },
  'admissionregistration.Rule': {
    apiGroups: [required, alone('*')],
    apiVersions: [required, alone('*')],
    'apiVersions.*': required,
    resources: [required, withoutOverlap],
    'resources.*': required,
    scope: oneOf('* Cluster Namespaced'),
  },
  'admissionregistration.NamedRuleWithOperations': { resourceNames: unique(), 'resourceNames.*': pathSegment },
  'admissionregistration.MatchResources': { matchPolicy },
  'admissionregistration.MatchCondition': {
    name: [required, qualifiedName],
    expression: [required, policyExpression('bool')],
  },
  'admissionregistration.ValidatingAdmissionPolicy admissionregistration.MutatingAdmissionPolicy': { spec: required },
  'admissionregistration.ValidatingAdmissionPolicySpec admissionregistration.MutatingAdmissionPolicySpec': {
    matchConstraints: required,
    'matchConstraints.resourceRules': required,
    failurePolicy,
    matchConditions,
  },
  'admissionregistration.ValidatingAdmissionPolicySpec': {
    '.': atLeastOne('validations auditAnnotations'),
    auditAnnotations: [maxItems(20), unique('key')],
  },
  'admissionregistration.MutatingAdmissionPolicySpec': {
    mutations: required,
    reinvocationPolicy: [required, reinvocationPolicy],
    'matchConstraints.resourceRules.*.operations.*': allowedIf(operation => !operation.is('DELETE')),
  },
  'admissionregistration.ParamKind': {
    apiVersion: [
      required,
      format('apiVersion'),
      format('letterLabel', version => version.replace(/^.*\//s, '')),
      when(
        ({ text }) => text.indexOf('/') > 0,
        format('dnsSubdomain', version => version.split('/')[0] ?? ''),
      ),
    ],
    kind: [required, format('letterLabel', lowerCase)],
  },
  'admissionregistration.Variable': {
    name: [required, format('identifier')],
    expression: [required, policyExpression()],
  },
  'admissionregistration.Validation': {
    expression: [required, policyExpression('bool')],
    messageExpression: policyExpression('string'),
    message: allowedIf(({ text }) => text.trim() !== '' && !/[\r\n]/.test(text.trim())),
    reason: oneOf('Unauthorized Forbidden Invalid RequestEntityTooLarge'),
  },
  'admissionregistration.AuditAnnotation': {
    key: [required, format('qualifiedName', key => `policy/${key}`)],
    valueExpression: [required, maxLength(5 * 1024), policyExpression('string')],
  },
  'admissionregistration.Mutation': union('patchType', {
    ApplyConfiguration: 'applyConfiguration',
    JSONPatch: 'jsonPatch',
  }),
  'admissionregistration.ApplyConfiguration': { expression: [required, policyExpression('map')] },
  'admissionregistration.JSONPatch': { expression: [required, policyExpression('list')] },
  'admissionregistration.ValidatingAdmissionPolicyBinding admissionregistration.MutatingAdmissionPolicyBinding': {
    spec: required,
  },
  'admissionregistration.ValidatingAdmissionPolicyBindingSpec admissionregistration.MutatingAdmissionPolicyBindingSpec':
    { policyName: [required, dnsSubdomain] },
  'admissionregistration.ValidatingAdmissionPolicyBindingSpec': {
    validationActions: [
      required,
      unique(),
      list =>
        ['Deny', 'Warn'].every(action => list.items.some(item => item.is(action)))
          ? list.refuse('onlyOne', { fields: ['Deny', 'Warn'] })
          : undefined,
    ],
    'validationActions.*': oneOf('Deny Warn Audit'),
  },
  'admissionregistration.ParamRef': {
    '.': exactlyOne('name selector'),
    name: pathSegment,
    parameterNotFoundAction: [required, oneOf('Allow Deny')],
  },
};
