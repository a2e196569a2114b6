/** Where each distribution keeps its etcd, according to its documentation. A probe of a node says what is really there. */

/** Paths on a node. */
export interface ClientFiles {
  readonly caFile?: string;
  readonly certificateFile?: string;
  readonly keyFile?: string;
}

export interface Distribution {
  readonly label: string;
  readonly dataDirectory: string;
  /** The systemd unit that starts etcd, or the kubelet that does. */
  readonly service?: string;
  /** The folder of the static Pods, if etcd is one. */
  readonly manifests?: string;
  /** Files with settings of etcd, as patterns of the shell. */
  readonly settingsFiles?: readonly string[];
  /** NODE stands for the short host name. */
  readonly client?: Required<ClientFiles>;
  /** Defaults to 2379. */
  readonly clientPort?: number;
  /** A prefix of keys that every cluster of this distribution has. */
  readonly keyPrefix?: string;
}

function clientIn(folder: string, ca: string, pair: string): Required<ClientFiles> {
  return { caFile: `${folder}/${ca}`, certificateFile: `${folder}/${pair}.crt`, keyFile: `${folder}/${pair}.key` };
}

const apiServerClientIn = (folder: string) => clientIn(folder, 'etcd/ca.crt', 'apiserver-etcd-client');

function rancherPaths(name: string) {
  const serverFolder = `/var/lib/rancher/${name}/server`;
  return {
    serverFolder,
    dataDirectory: `${serverFolder}/db/etcd`,
    settingsFiles: [`${serverFolder}/db/etcd/config`],
    client: clientIn(`${serverFolder}/tls/etcd`, 'server-ca.crt', 'client'),
  };
}

/** Where kubeadm, and most units of etcd, keep the data. */
export const usualDataDirectory = '/var/lib/etcd';

const kubeadmPod = {
  service: 'kubelet',
  manifests: '/etc/kubernetes/manifests',
  keyPrefix: '/registry/configmaps/kube-system/kubeadm-config',
};

/** If the files or the keys of several are present, the first one counts: RKE2 also has the keys of k3s. */
export const distributions = {
  openshift: { label: 'OpenShift', dataDirectory: usualDataDirectory, keyPrefix: '/kubernetes.io/' },
  rke2: {
    label: 'RKE2',
    ...rancherPaths('rke2'),
    service: 'rke2-server',
    keyPrefix: '/registry/helm.cattle.io/helmcharts/kube-system/rke2',
  },
  k3s: { label: 'k3s', ...rancherPaths('k3s'), service: 'k3s', keyPrefix: '/registry/k3s.cattle.io/' },
  kubeadm: {
    label: 'kubeadm',
    ...kubeadmPod,
    dataDirectory: usualDataDirectory,
    client: clientIn('/etc/kubernetes/pki/etcd', 'ca.crt', 'healthcheck-client'),
  },
  canonical: {
    label: 'Canonical Kubernetes',
    dataDirectory: '/var/snap/k8s/common/var/lib/etcd/data',
    client: apiServerClientIn('/etc/kubernetes/pki'),
  },
  minikube: {
    label: 'minikube',
    ...kubeadmPod,
    dataDirectory: '/var/lib/minikube/etcd',
    client: apiServerClientIn('/var/lib/minikube/certs'),
  },
  k0s: {
    label: 'k0s',
    dataDirectory: '/var/lib/k0s/etcd',
    service: 'k0scontroller',
    client: apiServerClientIn('/var/lib/k0s/pki'),
  },
  microk8s: {
    label: 'MicroK8s',
    dataDirectory: '/var/snap/microk8s/common/var/run/etcd',
    service: 'snap.microk8s.daemon-etcd',
    client: clientIn('/var/snap/microk8s/current/certs', 'ca.crt', 'server'),
    clientPort: 12379,
  },
  kubespray: {
    label: 'Kubespray',
    dataDirectory: usualDataDirectory,
    service: 'etcd',
    settingsFiles: ['/etc/etcd.env'],
    client: {
      caFile: '/etc/ssl/etcd/ssl/ca.pem',
      certificateFile: '/etc/ssl/etcd/ssl/admin-NODE.pem',
      keyFile: '/etc/ssl/etcd/ssl/admin-NODE-key.pem',
    },
  },
  systemd: {
    label: 'systemd',
    dataDirectory: usualDataDirectory,
    service: 'etcd',
    settingsFiles: ['/etc/default/etcd', '/etc/etcd/etcd*.conf', '/etc/etcd/etcd*.env', '/etc/etcd/etcd*.y*ml'],
  },
  talos: { label: 'Talos', dataDirectory: usualDataDirectory },
} as const satisfies Record<string, Distribution>;

export type DistributionId = keyof typeof distributions;

export const allDistributions: readonly (Distribution & { readonly id: DistributionId })[] = Object.entries(
  distributions,
).map(([id, distribution]) => ({ ...distribution, id: id as DistributionId }));

/** Returns the distinct values of a field among all distributions. */
export function collectFromDistributions(
  field: 'dataDirectory' | 'service' | 'manifests' | 'settingsFiles',
): readonly string[] {
  return [...new Set(allDistributions.flatMap(distribution => distribution[field] ?? []))];
}

export function isRancher(id: string | undefined): id is 'k3s' | 'rke2' {
  return id === 'k3s' || id === 'rke2';
}
