/**
 * Decides which files a Pod may read on which node, and writes its manifest. No path is ever taken from the cluster.
 */

import { posix } from 'node:path';
import { type JsonObject, type JsonValue, listAt } from '#core/formats/json';
import { distributions } from '#core/nodes/distributions';
import type { ClientFiles } from '#core/nodes/nodeSetup';
import { type PodPlan, podLifetimeSeconds } from '#report/certificatePodQuestion';
import { nameGrammar } from './kubectl';
import { textOrEmpty } from './tunnelPrograms';

export const fileFields = ['caFile', 'certificateFile', 'keyFile'] as const;
export type FileField = (typeof fileFields)[number];

export const containerName = 'certificates';

/** The only files that are ever mounted. kind has those of kubeadm. */
const knownFiles = [distributions.kubeadm, distributions.minikube, distributions.rke2].flatMap(
  ({ client }) => client ?? [],
);

/**
 * Returns the client files on the node of an etcd Pod; undefined unless it is the static Pod of a known distribution.
 * The volumes of the Pod only select a row of our own table.
 */
export function findClientFiles(pod: JsonValue | undefined): Required<ClientFiles> | undefined {
  if (!isStaticEtcdPod(pod)) {
    return undefined;
  }
  const mounted = listAt(pod, 'spec', 'volumes').map(volume => textOrEmpty(volume, 'hostPath', 'path'));
  // kubeadm mounts the folder, and RKE2 mounts each file.
  return knownFiles.find(({ caFile }) => mounted.includes(posix.dirname(caFile)) || mounted.includes(caFile));
}

/**
 * Returns true for the mirror Pod that a kubelet creates for etcd. Anybody who can create Pods can forge its name,
 * annotation and owner, so the namespace is what keeps ordinary workloads out.
 */
function isStaticEtcdPod(pod: JsonValue | undefined): boolean {
  const node = textOrEmpty(pod, 'spec', 'nodeName');
  const [owner] = listAt(pod, 'metadata', 'ownerReferences');
  return (
    nameGrammar.test(node) &&
    textOrEmpty(pod, 'metadata', 'namespace') === 'kube-system' &&
    textOrEmpty(pod, 'metadata', 'name') === `etcd-${node}` &&
    textOrEmpty(pod, 'metadata', 'annotations', 'kubernetes.io/config.mirror') !== '' &&
    textOrEmpty(owner, 'kind') === 'Node' &&
    textOrEmpty(owner, 'name') === node
  );
}

/**
 * Returns a node and its client files; undefined if none of the Pods is a known static Pod with the wanted files.
 * Ready members come first, because Kubernetes marks the Pods of a silent kubelet as not ready.
 * @param wanted The paths of the connection, if it has any. They can only rule nodes out.
 */
export function chooseNode(
  pods: readonly JsonValue[],
  wanted: ClientFiles,
): Pick<PodPlan, 'node' | 'files'> | undefined {
  for (const pod of [...pods.filter(isReady), ...pods]) {
    const files = findClientFiles(pod);
    if (files && fileFields.every(field => wanted[field] === undefined || wanted[field] === files[field])) {
      return { node: textOrEmpty(pod, 'spec', 'nodeName'), files };
    }
  }
  return undefined;
}

function isReady(pod: JsonValue): boolean {
  return listAt(pod, 'status', 'conditions').some(
    condition => textOrEmpty(condition, 'type') === 'Ready' && textOrEmpty(condition, 'status') === 'True',
  );
}

/** Returns the path of a file inside the Pod. */
export function mountPath(field: FileField): string {
  return `/${containerName}/${field}`;
}

/** Returns the Pod to create. Its process only waits, so its log stays empty. */
export function podManifest({ namespace, node, image, files }: PodPlan, name: string): JsonObject {
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, namespace, labels: { 'app.kubernetes.io/name': 'etcdscope-certificates' } },
    spec: {
      // The Pod must start without a scheduler and without a network plugin, also on a node that is not ready.
      nodeName: node,
      tolerations: [{ operator: 'Exists' }],
      hostNetwork: true,
      automountServiceAccountToken: false,
      enableServiceLinks: false,
      restartPolicy: 'Never',
      activeDeadlineSeconds: podLifetimeSeconds,
      // Without a grace period, the API server deletes the Pod even if its kubelet is down.
      terminationGracePeriodSeconds: 0,
      containers: [
        {
          name: containerName,
          image,
          imagePullPolicy: 'IfNotPresent',
          command: ['sleep', String(podLifetimeSeconds)],
          // It sets no resources. A full node would refuse a Pod that requests anything. And without them, the kubelet
          // has nothing to resize, which is where version 1.34.3 can crash (kubernetes/kubernetes#137993).
          securityContext: {
            // Only root can read the key. As its owner, root requires no capability for that.
            runAsUser: 0,
            capabilities: { drop: ['ALL'] },
            allowPrivilegeEscalation: false,
            readOnlyRootFilesystem: true,
            seccompProfile: { type: 'RuntimeDefault' },
          },
          volumeMounts: fileFields.map(field => ({
            name: field.toLowerCase(),
            mountPath: mountPath(field),
            readOnly: true,
          })),
        },
      ],
      volumes: fileFields.map(field => ({ name: field.toLowerCase(), hostPath: { path: files[field], type: 'File' } })),
    },
  };
}
