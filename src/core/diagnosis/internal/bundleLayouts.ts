/** Where support bundles keep the files of one node, from the source of their collectors. */

/** The folders directly below that of a node. */
const layouts = {
  'talosctl support (go-talos-support v0.1.2)': 'service-logs|kubernetes-logs|resources',
  'Rancher (rancherlabs/support-tools 7b2593c)':
    'journald|systeminfo|systemlogs|(?:k3s|rke2?|kubeadm)/(?:podlogs|containerlogs|pod-manifests)',
  'kind export logs (v0.30.0)': 'pods/kube-system_[^/]+|containers',
  'sosreport (5c7e63ee), and any copy of a root folder': 'sos_commands|var/log|var/lib|etc',
  'must-gather (16ac27ee), below the folder of a Pod': 'etcd/etcd/logs',
};

const belowNode = new RegExp(`(?<=^|/)(?:${Object.values(layouts).join('|')})/`);

/** Containers beside a member that run the same program, or log in its format. */
const sidecar = /\/(etcd-(?:metrics|readyz|rev|health-monitor)|etcdctl)\/\1\/logs\//;

/** With its last slash. */
export function folderOf(path: string): string {
  return path.slice(0, path.lastIndexOf('/') + 1);
}

/**
 * Returns the folder that has all files of the node that a file is from. In an unknown layout, that is its own folder.
 */
export function findNodeFolder(path: string): string {
  const at = path.search(belowNode);
  return at > 1 ? path.slice(0, at) : folderOf(path);
}

export function isOfSidecar(path: string): boolean {
  return sidecar.test(path);
}

/** The namespace, the Pod and the container, in the paths of the kubelet and of must-gather. */
const podLogs = [
  /(?:^|\/)([a-z\d-]{1,63})_([a-z\d.-]{1,253})_[\da-f-]{1,36}\/([a-z\d-]{1,63})\/\d+\.log/,
  /\/namespaces\/([a-z\d-]{1,63})\/pods\/([a-z\d.-]{1,253})\/([a-z\d-]{1,63})\/\3\/logs\//,
];

/** Returns the Pod whose log a file is. `name` includes that of the container. */
export function findPod(path: string): { readonly name: string; readonly isOfControlPlane: boolean } | undefined {
  const [, namespace = '', pod, container] = podLogs.map(pattern => pattern.exec(path)).find(Boolean) ?? [];
  return pod === undefined
    ? undefined
    : {
        name: `${pod}/${container}`,
        isOfControlPlane: /^(?:kube-system$|openshift-(?:etcd|.*apiserver))/.test(namespace),
      };
}

export function isDumpOfObjects(path: string): boolean {
  return /\.(?:ya?ml|json)$/.test(path);
}
