/** Finds the etcd clusters that run in Kubernetes, and the Secrets with their certificates. Reads no Secret. */

import { fieldAt, type JsonValue, listAt, objectAt } from '#core/formats/json';
import { findClientFiles } from './certificatePodPlan';
import { advertisedUrlOf, getObjects, nameGrammar } from './kubectl';
import type { FoundEtcd, Reach } from './nodeFinder';
import { findSecretOfVariable } from './podSecrets';
import { type ProgramTools, textOrEmpty } from './tunnelPrograms';

export interface FoundPods extends FoundEtcd {
  /** The name of the StatefulSet. */
  readonly name: string;
  /** The nodes of a control plane, if only they have the certificates. With `reach.tls`, a Pod can read them. */
  readonly nodes?: readonly string[];
}

/** The system that runs an etcd, and the credentials that it requires of a client. */
interface Recognized {
  readonly system: string;
  readonly certificates?: readonly [ca: string, certificate: string, key: string];
  readonly username?: string;
  /** Undefined if the Pod does not state it. The user is then asked for the password. */
  readonly passwordFrom?: string | undefined;
  readonly isOnNode?: boolean;
}

/** The maximum number of Pods in one namespace. Their names must fit on a command line. */
const maxPods = 100;
const maxMembers = 9;

/** Labels that differ between the members of a cluster, or change with an update. */
const unstableLabel = /hash|pod-name|pod-index|revision|version|chart|checksum/;

/**
 * Returns the clusters that the pods of a namespace form.
 * @param names From `listEtcdPods`.
 */
export async function findInNamespace(
  scope: { readonly context: string; readonly namespace: string },
  names: readonly string[],
  tools: ProgramTools,
  signal: AbortSignal,
): Promise<readonly FoundPods[]> {
  const groups = new Map<string, JsonValue[]>();
  for (const pod of await getObjects(scope, 'pods', names.slice(0, maxPods), tools, signal)) {
    const [owner] = listAt(pod, 'metadata', 'ownerReferences');
    const name = /^(Node)?$/.test(textOrEmpty(owner, 'kind')) ? 'etcd' : textOrEmpty(owner, 'name');
    if (textOrEmpty(owner, 'kind') !== 'Job') {
      groups.set(name, [...(groups.get(name) ?? []), pod].slice(0, maxMembers));
    }
  }
  const found: FoundPods[] = [];
  for (const [name, pods] of [...groups].slice(0, maxPods)) {
    const selector = selectorOf(pods);
    if (!nameGrammar.test(name) || selector === '') {
      continue;
    }
    const place = { ...scope, selector };
    const getEtcd = () => getObjects(scope, 'etcds.druid.gardener.cloud', [name], tools, signal).catch(() => []);
    const { system, certificates, username, passwordFrom, isOnNode } = await recognize(pods[0], name, getEtcd);
    const scheme = certificates || isOnNode ? 'https' : 'http';
    const endpoints = [...new Set(pods.map(pod => advertisedUrlOf(pod) ?? `${scheme}://${hostOf(pod)}:2379`))];
    const [caFile, certificateFile, keyFile] = certificates ?? [];
    const onNode = isOnNode && pods.map(findClientFiles).find(files => files !== undefined);
    const reach: Reach = {
      endpoints,
      kubectl: { ...place, ...(passwordFrom && { passwordFrom }) },
      ...(certificates && { tls: { source: 'kubectl', caFile, certificateFile, keyFile } }),
      ...(onNode && { tls: { source: 'pod', ...onNode } }),
      ...(username && { username }),
    };
    const nodes = isOnNode ? pods.map(pod => textOrEmpty(pod, 'spec', 'nodeName')) : undefined;
    found.push({ system, name, reach, ...(nodes && { nodes }) });
  }
  return found;
}

/** Returns the labels that all pods have. */
function selectorOf(pods: readonly JsonValue[]): string {
  return Object.entries(objectAt(pods[0], 'metadata', 'labels'))
    .filter(([name, value]) => pods.every(pod => fieldAt(pod, ['metadata', 'labels', name]) === value))
    .map(([name, value]) => `${name}=${value}`)
    .filter(label => /^\w[\w./-]{0,99}=[\w.-]{1,63}$/.test(label) && !unstableLabel.test(label.split('=')[0] ?? ''))
    .slice(0, 5)
    .join(',');
}

/** Returns the name of a pod in the Service of its StatefulSet, which outlasts its address. */
function hostOf(pod: JsonValue | undefined): string {
  const subdomain = textOrEmpty(pod, 'spec', 'subdomain');
  const address = textOrEmpty(pod, 'status', 'podIP');
  const name = textOrEmpty(pod, 'metadata', 'name');
  const namespace = textOrEmpty(pod, 'metadata', 'namespace');
  if (subdomain !== '' || address === '') {
    return [name, subdomain, namespace, 'svc'].filter(part => part !== '').join('.');
  }
  return address.includes(':') ? `[${address}]` : address;
}

/** Recognizes a system by the names in its charts and operators, which docs/reference/tunnels.md lists. */
async function recognize(
  pod: JsonValue | undefined,
  name: string,
  getEtcd: () => Promise<readonly JsonValue[]>,
): Promise<Recognized> {
  const label = (key: string) => textOrEmpty(pod, 'metadata', 'labels', key);
  const secrets = listAt(pod, 'spec', 'volumes').map(volume => textOrEmpty(volume, 'secret', 'secretName'));
  const pair = (secret: string) => [`secret/${secret}/tls.crt`, `secret/${secret}/tls.key`] as const;
  if (textOrEmpty(pod, 'metadata', 'namespace') === 'openshift-etcd') {
    return { system: 'OpenShift', certificates: ['configmap/etcd-ca-bundle/ca-bundle.crt', ...pair('etcd-client')] };
  }
  if (textOrEmpty(listAt(pod, 'metadata', 'ownerReferences')[0], 'kind') === 'Node') {
    return { system: 'Kubernetes', isOnNode: true };
  }
  if (label('app') === 'vcluster-etcd') {
    const file = (key: string) => `secret/${label('release')}-certs/${key}`;
    const client = 'apiserver-etcd-client';
    return { system: 'vcluster', certificates: [file('etcd-ca.crt'), file(`${client}.crt`), file(`${client}.key`)] };
  }
  if (label('app.kubernetes.io/managed-by') === 'etcd-druid') {
    const tls = fieldAt((await getEtcd())[0], ['spec', 'etcd', 'clientUrlTls']);
    const ca = `secret/${textOrEmpty(tls, 'tlsCASecretRef', 'name')}/${textOrEmpty(tls, 'tlsCASecretRef', 'dataKey') || 'ca.crt'}`;
    const client = textOrEmpty(tls, 'clientTLSSecretRef', 'name');
    return { system: 'etcd-druid', ...(client && { certificates: [ca, ...pair(client)] }) };
  }
  if (secrets.includes(`${name}-server-tls`)) {
    const client = `${name}-client-tls`;
    return { system: 'etcd-operator', certificates: [`secret/${client}/ca.crt`, ...pair(client)] };
  }
  const hasVariable = (container: JsonValue, key: RegExp) =>
    listAt(container, 'env').some(each => key.test(textOrEmpty(each, 'name')));
  const ofBitnami = listAt(pod, 'spec', 'containers').filter(each => hasVariable(each, /^BITNAMI_DEBUG$/));
  if (ofBitnami.length > 0) {
    const container = ofBitnami.find(each => hasVariable(each, /^ETCD_ROOT_PASSWORD(?:_FILE)?$/));
    return container === undefined
      ? { system: 'Bitnami' }
      : {
          system: 'Bitnami',
          username: 'root',
          passwordFrom: findSecretOfVariable(pod, container, 'ETCD_ROOT_PASSWORD'),
        };
  }
  if (secrets.includes(`${name}-certs`)) {
    return { system: 'Kamaji', certificates: [`secret/${name}-certs/ca.crt`, ...pair(`${name}-root-client-certs`)] };
  }
  return { system: 'etcd' };
}
