/** Containers, in Pods and in all templates. Source: k8s.io/kubernetes, pkg/apis/core/validation. */

import type { Field } from '../checkedField';
import {
  amountOf,
  dnsLabel,
  dnsSubdomain,
  exactlyOne,
  fields,
  forbidden,
  forbiddenIf,
  format,
  keys,
  matches,
  maxItems,
  maxLength,
  notNegative,
  notNegativeAmount,
  oneOf,
  onlyIf,
  port,
  portOrName,
  positive,
  type Rule,
  type RuleTable,
  range,
  required,
  requiredIf,
  sameFor,
  unique,
  when,
} from '../rules';
import { standardOrPrefixed } from './metadataRules';

export const protocol = oneOf('TCP UDP SCTP');

/** The name of a resource that a container can request. */
export const computeResource = when(
  ({ text }) => !text.startsWith('hugepages-'),
  standardOrPrefixed('cpu memory ephemeral-storage'),
);

/** Returns true for an extended resource. Unlike CPU and memory, it can be neither overcommitted nor divided. */
const isExtended = (name: string) => name.includes('/') && !name.includes('kubernetes.io/');

const withinLimit: Rule = request => {
  const name = String(request.name);
  const limit = request.parent?.sibling('limits').child(name) ?? request;
  if (amountOf(request) > amountOf(limit)) {
    request.refuse('exceeds', { field: 'limits' });
  } else if ((isExtended(name) || name.startsWith('hugepages-')) && amountOf(request) !== amountOf(limit)) {
    request.refuse('mismatch', { field: 'limits' });
  }
};

export const resourceAmount: Rule = amount => {
  notNegativeAmount(amount);
  if (isExtended(String(amount.name)) && amountOf(amount) % 1 > 0) {
    amount.refuse('multipleOf', { factor: 1 });
  }
};

const hasSidecarPolicy = (container: Field) => container.at('restartPolicy').is('Always');
const probeTarget = { port: [required, ...portOrName] };
export const userId = range(0, 2 ** 31 - 1);
const keyReference = { name: [required, dnsSubdomain], key: [required, format('dataKey')] };

/** Labels and annotations can be selected by a subscript. */
export function podField(paths: string): Rule {
  return when(({ text }) => !/^metadata\.(?:labels|annotations)\['.+'\]$/.test(text), oneOf(paths));
}

export const initContainer = when(
  container => !hasSidecarPolicy(container),
  fields(sameFor('', 'lifecycle livenessProbe readinessProbe startupProbe', onlyIf('restartPolicy', 'Always'))),
);

const withoutEscalation: Rule = context => {
  const escalation = context.at('allowPrivilegeEscalation');
  if (escalation.is(false) && context.at('privileged').is(true)) {
    escalation.refuse('mismatch', { field: 'privileged' });
  } else if (escalation.is(false) && context.all('capabilities.add.*').some(name => name.is('CAP_SYS_ADMIN'))) {
    escalation.refuse('mismatch', { field: 'capabilities.add' });
  }
};

const bidirectionalMounts: Rule = container => {
  for (const propagation of container.all('volumeMounts.*.mountPropagation')) {
    if (propagation.is('Bidirectional') && !container.at('securityContext.privileged').is(true)) {
      propagation.refuse('mismatch', { field: 'securityContext.privileged' });
    }
  }
};

export const containerRules: RuleTable = {
  'core.Container core.EphemeralContainerCommon': {
    '.': bidirectionalMounts,
    name: [required, dnsLabel],
    image: required,
    imagePullPolicy: oneOf('Always IfNotPresent Never'),
    terminationMessagePolicy: oneOf('File FallbackToLogsOnError'),
    restartPolicy: [oneOf('Always OnFailure Never'), requiredIf('restartPolicyRules')],
    restartPolicyRules: maxItems(20),
    ports: unique('name'),
    volumeMounts: unique('mountPath'),
    volumeDevices: [unique('name'), unique('devicePath')],
    resizePolicy: unique('resourceName'),
    'livenessProbe.successThreshold': range(1, 1),
    'startupProbe.successThreshold': range(1, 1),
    'readinessProbe.terminationGracePeriodSeconds': forbidden,
  },
  'core.ContainerPort': { name: format('portName'), containerPort: [required, port], hostPort: port, protocol },
  'core.ContainerResizePolicy': {
    resourceName: [required, oneOf('cpu memory')],
    restartPolicy: [required, oneOf('NotRequired RestartContainer')],
  },
  'core.ContainerRestartRule': { action: [required, oneOf('Restart RestartAllContainers')], exitCodes: required },
  'core.ContainerRestartRuleOnExitCodes': { operator: [required, oneOf('In NotIn')], values: maxItems(255) },
  'core.ResourceRequirements': {
    limits: keys(computeResource),
    'limits.*': resourceAmount,
    requests: keys(computeResource),
    'requests.*': [resourceAmount, withinLimit],
    claims: unique('name', 'request'),
    'claims.*.name': required,
  },
  'core.EnvVar': { name: [required, format('variableName')], valueFrom: forbiddenIf('value') },
  'core.EnvVarSource': {
    '.': exactlyOne('fieldRef resourceFieldRef configMapKeyRef secretKeyRef fileKeyRef'),
    'fieldRef.fieldPath': podField(
      'metadata.name metadata.namespace metadata.uid spec.nodeName spec.host spec.serviceAccountName status.hostIP status.hostIPs status.podIP status.podIPs',
    ),
  },
  'core.EnvFromSource': { '.': exactlyOne('configMapRef secretRef'), prefix: format('variableName') },
  'core.ConfigMapEnvSource core.SecretEnvSource': {
    name: [required, format('dnsSubdomain', name => name.replace(/-$/, 'a'))],
  },
  'core.ConfigMapKeySelector core.SecretKeySelector': keyReference,
  'core.FileKeySelector': {
    volumeName: [required, dnsLabel],
    path: [required, format('descendingPath')],
    key: [required, format('variableName')],
  },
  'core.ObjectFieldSelector': { apiVersion: oneOf('v1'), fieldPath: required },
  'core.ResourceFieldSelector': {
    resource: [
      required,
      when(
        ({ text }) => !/^(?:limits|requests)\.hugepages-/.test(text),
        oneOf(
          'limits.cpu limits.memory limits.ephemeral-storage requests.cpu requests.memory requests.ephemeral-storage',
        ),
      ),
    ],
    divisor: when(
      divisor => !divisor.is('0'),
      divisor =>
        oneOf(
          divisor.sibling('resource').text.endsWith('.cpu') ? '1m 1' : '1 1k 1M 1G 1T 1P 1E 1Ki 1Mi 1Gi 1Ti 1Pi 1Ei',
        )(divisor),
    ),
  },
  'core.VolumeMount': {
    name: required,
    mountPath: required,
    subPath: format('relativePath'),
    subPathExpr: [format('relativePath'), forbiddenIf('subPath')],
    mountPropagation: oneOf('None HostToContainer Bidirectional'),
    recursiveReadOnly: [
      oneOf('Disabled IfPossible Enabled'),
      when(
        mode => mode.is('IfPossible', 'Enabled'),
        onlyIf('readOnly', 'true'),
        forbiddenIf('mountPropagation', 'HostToContainer Bidirectional'),
      ),
    ],
  },
  'core.VolumeDevice': { name: required, devicePath: [required, format('descendingPath')] },
  'core.Probe': {
    '.': exactlyOne('exec httpGet tcpSocket grpc'),
    initialDelaySeconds: notNegative,
    timeoutSeconds: notNegative,
    periodSeconds: notNegative,
    successThreshold: notNegative,
    failureThreshold: notNegative,
    terminationGracePeriodSeconds: positive,
  },
  'core.LifecycleHandler': { '.': exactlyOne('exec httpGet tcpSocket sleep') },
  'core.ExecAction': { command: required },
  'core.HTTPGetAction': {
    ...probeTarget,
    scheme: oneOf('HTTP HTTPS'),
    protocol: [oneOf('HTTP1 HTTP2'), when(field => field.is('HTTP2'), forbiddenIf('scheme', 'HTTPS'))],
    host: forbiddenIf('protocol', 'HTTP2'),
  },
  'core.GRPCAction': { mode: oneOf('Plaintext TLS') },
  'core.HTTPHeader': { name: [required, format('headerName')] },
  'core.TCPSocketAction core.GRPCAction': probeTarget,
  'core.SleepAction': { seconds: notNegative },
  'core.SecurityContext': {
    '.': withoutEscalation,
    runAsUser: userId,
    runAsGroup: userId,
    procMount: oneOf('Default Unmasked'),
  },
  'core.PodSecurityContext': {
    runAsUser: userId,
    runAsGroup: userId,
    fsGroup: userId,
    'supplementalGroups.*': userId,
    fsGroupChangePolicy: oneOf('OnRootMismatch Always'),
    supplementalGroupsPolicy: oneOf('Merge Strict'),
    seLinuxChangePolicy: oneOf('Recursive MountOption'),
    sysctls: unique('name'),
  },
  'core.Sysctl': { name: [required, maxLength(253), matches(/^[a-z0-9](?:[-\w]*[a-z0-9])?$/, /[./]/)] },
  'core.SeccompProfile core.AppArmorProfile': {
    type: [required, oneOf('RuntimeDefault Localhost Unconfined')],
    localhostProfile: onlyIf('type', 'Localhost'),
  },
  'core.SeccompProfile': {
    localhostProfile: [when(({ isSet }) => !isSet, requiredIf('type', 'Localhost')), format('relativePath')],
  },
  'core.AppArmorProfile': { localhostProfile: [requiredIf('type', 'Localhost'), format('trimmed')] },
};
