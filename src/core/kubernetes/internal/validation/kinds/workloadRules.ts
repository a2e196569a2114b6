/** Controllers of Pods. Source: k8s.io/kubernetes, pkg/apis/{apps,batch,autoscaling,policy,core}/validation. */

import { childOf } from '../../../../formats/json';
import type { Field } from '../checkedField';
import {
  allowedIf,
  amountOf,
  atLeastOne,
  atMost100Percent,
  atMostOne,
  countOrPercent,
  dnsLabel,
  exactlyOne,
  fields,
  forbidden,
  forbiddenIf,
  format,
  immutable,
  immutableExcept,
  immutableOnceSet,
  matches,
  maxItems,
  maxLength,
  notAbove,
  notNegative,
  notNegativeAmount,
  oneOf,
  onlyIf,
  pathSegment,
  positive,
  positiveAmount,
  qualifiedName,
  type Rule,
  type RuleTable,
  range,
  refuseUnlisted,
  required,
  requiredIf,
  sameFor,
  union,
  unique,
  when,
  words,
} from '../rules';
import { computeResource } from './containerRules';
import { placement } from './podRules';

function selects(selector: Field, given: Field): boolean {
  const isMet = (requirement: Field) => {
    const label = given.child(requirement.at('key').text);
    const isListed = requirement.at('values').items.some(value => value.is(label.value));
    const results = { In: isListed, NotIn: !isListed, Exists: label.isSet, DoesNotExist: !label.isSet };
    return childOf(results, requirement.at('operator').text) !== false;
  };
  return hasLabels(selector.at('matchLabels'), given) && selector.at('matchExpressions').items.every(isMet);
}

const hasLabels = (wanted: Field, given: Field) => wanted.items.every(({ name, value }) => given.child(name).is(value));

function selectsTemplate(isSelected: typeof selects): Rule {
  return spec => {
    const given = spec.at('template.metadata.labels');
    if (!isSelected(spec.at('selector'), given)) {
      given.refuse('selectorMismatch', {});
    }
  };
}

const runsForever = {
  replicas: notNegative,
  minReadySeconds: notNegative,
  template: required,
  'template.spec.restartPolicy': oneOf('Always'),
  'template.spec.activeDeadlineSeconds': forbidden,
};

/** Refuses `maxUnavailable` and `maxSurge` if both are 0, because a rollout could not begin. */
const canProgress: Rule = field =>
  amountOf(field) === 0 && amountOf(field.sibling('maxSurge')) === 0
    ? field.refuse('tooSmall', { min: 0, isExclusive: true })
    : undefined;

const share = [...countOrPercent, atMost100Percent];

const afterMinReady: Rule = deadline => {
  const min = deadline.sibling('minReadySeconds').number || 0;
  if (deadline.number <= min) {
    deadline.refuse('tooSmall', { min, isExclusive: true });
  }
};

const jobTemplateUpdate: Rule = template => {
  const suspended = `${placement} tolerations schedulingGates containers.*.resources initContainers.*.resources`;
  const mutable = `metadata.labels metadata.annotations ${words(suspended)
    .map(path => `spec.${path}`)
    .join(' ')}`;
  (template.sibling('suspend').stored === true ? immutableExcept(mutable) : immutable)(template);
};

/** The API server generates these labels together with the selector, so they cannot change. */
const generatedLabels: Rule = given => {
  for (const name of words('job-name controller-uid').flatMap(each => [each, `batch.kubernetes.io/${each}`])) {
    immutableOnceSet(given.child(name));
  }
};

const ifGenerated = (rule: Rule) => when(field => !field.root.at('spec.manualSelector').is(true), rule);

/** An indexed Job can be scaled if `completions` and `parallelism` stay equal. */
const completionsUpdate = when(
  field => !(field.sibling('completionMode').is('Indexed') && field.is(field.sibling('parallelism').value)),
  immutable,
);

const ascending: Rule = list => {
  const { items } = list;
  const index = items.findIndex((item, each) => item.number < (items[each - 1]?.number ?? Number.NaN));
  items[index]?.refuse('tooSmall', { min: items[index - 1]?.number ?? 0 });
};

const failureContainers: Rule = spec =>
  refuseUnlisted(
    spec.all('podFailurePolicy.rules.*.onExitCodes.containerName'),
    words('containers initContainers').flatMap(list => spec.all(`template.spec.${list}.*.name`)),
    'containers',
  );

const indexedOnly = onlyIf('completionMode', 'Indexed');

/** `apiVersion` must have a group, except for a ReplicationController, the only scalable kind of the core group. */
const scalableVersion = when(
  version => !version.sibling('kind').is('ReplicationController'),
  required,
  matches(/^[^/]+\/[^/]*$/),
);

/** Only a metric that does not come from the Pods can scale a workload up from zero. */
const enoughReplicas: Rule = field => {
  const types = field.sibling('metrics').all('*.type');
  (types.some(type => type.is('Object', 'External')) ? notNegative : positive)(field);
};

export const workloadRules: RuleTable = {
  'apps.Deployment apps.DaemonSet apps.ReplicaSet': { spec: required, 'spec.selector': immutable },
  'apps.StatefulSet': {
    spec: [
      required,
      immutableExcept(
        'replicas ordinals template updateStrategy revisionHistoryLimit persistentVolumeClaimRetentionPolicy minReadySeconds volumeClaimTemplates.*.apiVersion volumeClaimTemplates.*.kind',
      ),
    ],
  },
  'apps.DeploymentSpec apps.DaemonSetSpec apps.ReplicaSetSpec apps.StatefulSetSpec': {
    ...runsForever,
    '.': selectsTemplate(selects),
    selector: [required, atLeastOne('matchLabels matchExpressions')],
  },
  'apps.DeploymentSpec apps.DaemonSetSpec': { revisionHistoryLimit: notNegative },
  'apps.DeploymentSpec': { progressDeadlineSeconds: afterMinReady },
  'apps.DeploymentStrategy': { type: oneOf('RollingUpdate Recreate'), rollingUpdate: forbiddenIf('type', 'Recreate') },
  'apps.RollingUpdateDeployment': { maxUnavailable: [...share, canProgress], maxSurge: countOrPercent },
  'apps.DaemonSetUpdateStrategy': {
    type: oneOf('RollingUpdate OnDelete'),
    rollingUpdate: when(
      update => update.sibling('type').is('RollingUpdate'),
      fields({ maxUnavailable: [...share, canProgress], maxSurge: share }),
      update =>
        amountOf(update.at('maxSurge')) > 0 && amountOf(update.at('maxUnavailable')) > 0
          ? update.at('maxSurge').refuse('onlyOne', { fields: ['maxSurge', 'maxUnavailable'] })
          : undefined,
    ),
  },
  'apps.StatefulSetSpec': { podManagementPolicy: oneOf('OrderedReady Parallel'), serviceName: dnsLabel },
  'apps.StatefulSetUpdateStrategy': {
    type: oneOf('RollingUpdate OnDelete Recreate'),
    rollingUpdate: forbiddenIf('type', 'OnDelete Recreate'),
  },
  'apps.RollingUpdateStatefulSetStrategy': { partition: notNegative, maxUnavailable: [...share, positiveAmount] },
  'apps.StatefulSetOrdinals': { start: notNegative },
  'apps.StatefulSetPersistentVolumeClaimRetentionPolicy': {
    whenDeleted: oneOf('Retain Delete'),
    whenScaled: oneOf('Retain Delete'),
  },
  'apps.ControllerRevision': { data: [required, immutable], revision: notNegative },
  'core.ReplicationController': { spec: required },
  'core.ReplicationControllerSpec': { ...runsForever, '.': selectsTemplate(hasLabels), selector: required },

  'batch.Job': {
    'metadata.name': ifGenerated(maxLength(63)),
    'spec.template.metadata.labels': ifGenerated(generatedLabels),
    spec: [required, selectsTemplate(selects)],
    'spec.template': jobTemplateUpdate,
    'spec.completions': completionsUpdate,
    ...sameFor(
      'spec.',
      'selector completionMode podFailurePolicy backoffLimitPerIndex managedBy successPolicy',
      immutable,
    ),
  },
  'batch.JobSpec': {
    '.': failureContainers,
    ...sameFor('', 'parallelism activeDeadlineSeconds backoffLimit ttlSecondsAfterFinished', notNegative),
    completions: [
      notNegative,
      when(field => field.sibling('parallelism').isSet, requiredIf('completionMode', 'Indexed')),
    ],
    completionMode: oneOf('NonIndexed Indexed'),
    backoffLimitPerIndex: [notNegative, indexedOnly],
    maxFailedIndexes: [range(0, 100_000), onlyIf('backoffLimitPerIndex'), notAbove('completions')],
    successPolicy: indexedOnly,
    managedBy: [format('domainPath'), maxLength(63)],
    podReplacementPolicy: [
      oneOf('TerminatingOrFailed Failed'),
      when(policy => policy.is('TerminatingOrFailed'), forbiddenIf('podFailurePolicy')),
    ],
    template: required,
    'template.spec.restartPolicy': oneOf('OnFailure Never'),
    podFailurePolicy: forbiddenIf('template.spec.restartPolicy', 'OnFailure'),
  },
  'batch.PodFailurePolicy': { rules: maxItems(20) },
  'batch.PodFailurePolicyRule': {
    '.': exactlyOne('onExitCodes onPodConditions'),
    action: [required, oneOf('FailJob FailIndex Ignore Count')],
    onPodConditions: maxItems(20),
  },
  'batch.PodFailurePolicyOnExitCodesRequirement': {
    operator: [required, oneOf('In NotIn')],
    values: [required, maxItems(255), unique(), ascending],
    'values.*': allowedIf(code => !(code.is(0) && code.parent?.sibling('operator').is('In'))),
  },
  'batch.PodFailurePolicyOnPodConditionsPattern': {
    type: [required, qualifiedName],
    status: oneOf('True False Unknown'),
  },
  'batch.SuccessPolicy': { rules: [required, maxItems(20)] },
  'batch.SuccessPolicyRule': {
    '.': atLeastOne('succeededIndexes succeededCount'),
    succeededIndexes: when(({ text }) => text !== '', matches(/^\d+(?:-\d+)?$/, /,/)),
    succeededCount: notNegative,
  },
  'batch.CronJob': { 'metadata.name': maxLength(52), spec: required },
  'batch.CronJobSpec': {
    schedule: [required, when(({ stored }) => !String(stored).includes('TZ'), format('schedule'))],
    timeZone: format('timeZone'),
    concurrencyPolicy: oneOf('Allow Forbid Replace'),
    ...sameFor('', 'startingDeadlineSeconds successfulJobsHistoryLimit failedJobsHistoryLimit', notNegative),
    jobTemplate: required,
    'jobTemplate.spec.selector': forbidden,
    'jobTemplate.spec.manualSelector': allowedIf(field => field.is(false)),
  },

  'autoscaling.HorizontalPodAutoscaler': { spec: required },
  'autoscaling.HorizontalPodAutoscalerSpec': {
    scaleTargetRef: required,
    'scaleTargetRef.apiVersion': scalableVersion,
    minReplicas: [enoughReplicas, notAbove('maxReplicas')],
    maxReplicas: [required, positive],
    targetCPUUtilizationPercentage: positive,
  },
  'autoscaling.CrossVersionObjectReference': { kind: [required, pathSegment], name: [required, pathSegment] },
  'autoscaling.MetricSpec': union('type', {
    Resource: 'resource',
    ContainerResource: 'containerResource',
    Pods: 'pods',
    Object: 'object',
    External: 'external',
  }),
  'autoscaling.MetricIdentifier': { name: [required, pathSegment] },
  'autoscaling.MetricTarget': {
    type: [required, oneOf('Utilization Value AverageValue')],
    value: positiveAmount,
    averageValue: positiveAmount,
    averageUtilization: positive,
  },
  'autoscaling.ResourceMetricSource autoscaling.ContainerResourceMetricSource': {
    name: required,
    target: exactlyOne('averageUtilization averageValue'),
  },
  'autoscaling.ContainerResourceMetricSource': { name: computeResource, container: [required, dnsLabel] },
  'autoscaling.PodsMetricSource': { 'target.averageValue': required },
  'autoscaling.ObjectMetricSource': { target: atLeastOne('value averageValue') },
  'autoscaling.ExternalMetricSource': { target: exactlyOne('value averageValue') },
  'autoscaling.HPAScalingRules': {
    stabilizationWindowSeconds: range(0, 3600),
    selectPolicy: oneOf('Max Min Disabled'),
    tolerance: notNegativeAmount,
  },
  'autoscaling.HPAScalingPolicy': {
    type: [required, oneOf('Pods Percent')],
    value: [required, positive],
    periodSeconds: [required, range(1, 1800)],
  },

  'policy.PodDisruptionBudget': {},
  'policy.PodDisruptionBudgetSpec': {
    '.': atMostOne('minAvailable maxUnavailable'),
    minAvailable: share,
    maxUnavailable: share,
    unhealthyPodEvictionPolicy: oneOf('IfHealthyBudget AlwaysAllow'),
  },
};
