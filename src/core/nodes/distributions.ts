/** All distributions, and which of them runs on a node. A distribution with procedures has its own file. */
import type { DistributionLayout } from './distributionLayout';
import type { Distribution, MemberTraces } from './internal/distributions/distribution';
import { apiServerClientIn, clientIn } from './internal/distributions/distribution';
import { k0s } from './internal/distributions/k0s';
import { kubeadm } from './internal/distributions/kubeadm';
import { openshift } from './internal/distributions/openShift';
import { other } from './internal/distributions/other';
import { k3s, rke2 } from './internal/distributions/rancher';
import { systemd } from './internal/distributions/systemd';
import { talos } from './internal/distributions/talos';
import { kubeadmCertificateFolders, manifestsFolder } from './kubeadmLayout';
import { usualDataDirectory } from './nodePaths';
import type { NodeProfile } from './nodeProfile';
import type { DistributionId, NodeSetup, System } from './nodeSetup';
import { setupPlaceholders, systems } from './nodeSetup';

const canonical: DistributionLayout = {
  label: 'Canonical Kubernetes',
  dataDirectory: '/var/snap/k8s/common/var/lib/etcd/data',
  client: apiServerClientIn('/etc/kubernetes/pki'),
  lacksStaticPods: true,
};

const minikube: DistributionLayout = {
  label: 'minikube',
  dataDirectory: '/var/lib/minikube/etcd',
  service: 'kubelet',
  manifests: manifestsFolder,
  client: apiServerClientIn('/var/lib/minikube/certs'),
};

const microk8s: DistributionLayout = {
  label: 'MicroK8s',
  dataDirectory: '/var/snap/microk8s/common/var/run/etcd',
  service: 'snap.microk8s.daemon-etcd',
  client: clientIn('/var/snap/microk8s/current/certs', 'ca.crt', 'server'),
  clientPort: 12379,
};

const kubespray: DistributionLayout = {
  label: 'Kubespray',
  dataDirectory: usualDataDirectory,
  service: 'etcd',
  settingsFiles: ['/etc/etcd.env'],
  client: {
    caFile: '/etc/ssl/etcd/ssl/ca.pem',
    certificateFile: '/etc/ssl/etcd/ssl/admin-NODE.pem',
    keyFile: '/etc/ssl/etcd/ssl/admin-NODE-key.pem',
  },
  certificateFolders: kubeadmCertificateFolders,
};

/** If the files or the keys of several are present, the first one counts: RKE2 also has the keys of k3s. */
export const distributions: Readonly<Record<DistributionId, DistributionLayout> & Record<System, Distribution>> = {
  openshift,
  rke2,
  k3s,
  kubeadm,
  canonical,
  minikube,
  k0s,
  microk8s,
  kubespray,
  systemd,
  talos,
};

export const allDistributions: readonly (DistributionLayout & { readonly id: DistributionId })[] = Object.entries(
  distributions,
).map(([id, layout]) => ({ ...layout, id: id as DistributionId }));

function isSystem(id: DistributionId | undefined): id is System {
  return systems.some(system => system === id);
}

export function distributionOf({ system }: Pick<NodeSetup, 'system'>): Distribution {
  return system === 'other' ? other : distributions[system];
}

/**
 * Returns what runs the member of a node that was probed. A unit also counts beside the files of a distribution, as
 * with Kubespray.
 */
export function identifySystem({ launcher, distribution }: NodeProfile): System | undefined {
  if (launcher?.kind === 'unit') {
    return 'systemd';
  }
  return isSystem(distribution) ? distribution : undefined;
}

/** Returns what probably runs a member whose node was not probed. */
export function recognizeSystem(traces: MemberTraces): System | undefined {
  return systems.find(id => distributions[id].isRecognized(traces));
}

/** Returns the system that a text is from, by the words of its commands and programs. */
export function recognizeSystemInText(text: string): System | undefined {
  return allDistributions
    .map(({ id }) => id)
    .filter(isSystem)
    .find(id => distributions[id].words?.test(text));
}

/** Returns the distinct values of a field among all distributions. */
export function collectFromDistributions(
  field: 'dataDirectory' | 'service' | 'manifests' | 'settingsFiles',
): readonly string[] {
  return [...new Set(allDistributions.flatMap(distribution => distribution[field] ?? []))];
}

/** Completes what is known about a node with what is usual for its system. */
export function assumeSetup(system: NodeSetup['system'], known: Partial<NodeSetup> = {}): NodeSetup {
  const usual = distributionOf({ system });
  return {
    system,
    host: known.host ?? known.name ?? '',
    // A leading hyphen would be an option, and the other characters separate the members in `--initial-cluster`.
    name: known.name && /^\w[^,=\s]*$/.test(known.name) ? known.name : setupPlaceholders.name,
    peerUrl: known.peerUrl && /^\w[^=\s]*$/.test(known.peerUrl) ? known.peerUrl : setupPlaceholders.peerUrl,
    dataDirectory: known.dataDirectory ?? usual.dataDirectory,
    endpoint: known.endpoint ?? `${usual.client ? 'https' : 'http'}://127.0.0.1:2379`,
    client: known.client ?? usual.client,
    unit: known.unit ?? usual.service ?? setupPlaceholders.unit,
  };
}
