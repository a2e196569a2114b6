/**
 * Does what a kubelet does for the control plane, without running containers: it renews its Lease, starts Pods and ends
 * them.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { ApiClient, ApiObject } from './apiClient';

const name = 'worker';
const leases = '/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases';
const pauseMilliseconds = 500;
/** A kubelet renews its Lease every ten seconds. */
const roundsPerRenewal = 20;

let addresses = 0;

/**
 * Registers the node unless it exists, and returns the function that stops it.
 * @param givesAddresses True if its Pods get an IP address, without which no Service has endpoints.
 */
export async function startSimulatedNode(api: ApiClient, givesAddresses: boolean): Promise<() => Promise<void>> {
  const capacity = { cpu: '64', memory: '256Gi', pods: '250' };
  const conditions = [{ type: 'Ready', status: 'True', lastHeartbeatTime: new Date() }];
  if (!(await api.get(`/api/v1/nodes/${name}`))) {
    await api.create('/api/v1/nodes', { metadata: { name }, status: { capacity, allocatable: capacity, conditions } });
    await api.create(leases, { metadata: { name }, spec: { holderIdentity: name, leaseDurationSeconds: 40 } });
  }
  let isStopped = false;
  const running = (async () => {
    for (let round = 0; !isStopped; round++) {
      // A kubelet also tries again after an error. A test that waits for its Pods fails if the error persists.
      await runRound(api, round, givesAddresses).catch(error => console.log(`The simulated node: ${error}`));
      await sleep(pauseMilliseconds);
    }
  })();
  return () => {
    isStopped = true;
    return running;
  };
}

async function runRound(api: ApiClient, round: number, givesAddresses: boolean): Promise<void> {
  if (round % roundsPerRenewal === 0) {
    // This field requires microseconds.
    await api.patch(`${leases}/${name}`, { spec: { renewTime: new Date().toISOString().replace('Z', '000Z') } });
  }
  for (const pod of await api.list(`/api/v1/pods?fieldSelector=spec.nodeName=${name}`)) {
    await runPod(api, pod, givesAddresses);
  }
}

async function runPod(api: ApiClient, pod: ApiObject, givesAddresses: boolean): Promise<void> {
  const { metadata, status } = pod;
  const path = `/api/v1/namespaces/${metadata.namespace}/pods/${metadata.name}`;
  if (metadata.deletionTimestamp) {
    await api.delete(path, { gracePeriodSeconds: 0, preconditions: { uid: metadata.uid } });
  } else if (status?.phase === 'Pending') {
    const conditions = [{ type: 'Ready', status: 'True', lastTransitionTime: new Date() }];
    addresses++;
    const podIP = givesAddresses ? `10.244.${addresses >> 8}.${addresses & 0xff}` : undefined;
    const containerStatuses = describeRunningContainers(pod);
    await api.patch(`${path}/status`, { status: { phase: 'Running', conditions, podIP, containerStatuses } });
  }
}

/** Without these, a running Pod would have 0 of 1 containers ready, and the tree would show it with a warning. */
function describeRunningContainers({ spec }: ApiObject) {
  const { containers } = spec as { containers: readonly { name: string; image: string }[] };
  const state = { running: { startedAt: new Date() } };
  return containers.map(({ name, image }) => ({ name, image, imageID: '', ready: true, restartCount: 0, state }));
}
