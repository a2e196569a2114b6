/** Where kubeadm keeps its manifests, certificates and credentials. */
import type { Commands } from './internal/drivers/driver';
import type { CertificateRole } from './nodeStep';

export const manifestsFolder = '/etc/kubernetes/manifests';
/** The kubelet reads every file in its folder, so a manifest waits outside of it. */
export const stoppedManifestsFolder = '/etc/kubernetes/stopped';
export const kubeadmAdminConfiguration = '/etc/kubernetes/admin.conf';
export const kubeadmKubectl = `kubectl --kubeconfig=${kubeadmAdminConfiguration} --request-timeout=10s`;

/**
 * Sets `$server` to the settings of the API server, and `$keys` to the path of its EncryptionConfiguration. Both can be
 * empty.
 */
export const findEncryptionConfiguration: Commands = [
  `server=$({ cat ${manifestsFolder}/kube-apiserver.yaml || cat ${stoppedManifestsFolder}/kube-apiserver.yaml ||\n  systemctl cat kube-apiserver || true; } 2>/dev/null)`,
  String.raw`keys=$(echo "$server" | sed -nE 's,^[^#]*--encryption-provider-config[= ]"?(/[^ "\\]+).*,\1,p' | tail -n 1)`,
  // A volume can have a different path on the node.
  `for volume in $(echo "$server" | sed -n 's,^ *path: /,/,p')\n  do [ -f "$keys" ] || [ ! -f "$volume/\${keys##*/}" ] || keys=$volume/\${keys##*/}; done`,
];

/** Kubespray links /etc/kubernetes/pki to /etc/kubernetes/ssl, and runs kubeadm with a separate etcd. */
export const kubeadmCertificateFolders = ['/etc/kubernetes', '/etc/ssl/etcd'];

export const kubeadmPkiFolder = '/etc/kubernetes/pki';

/**
 * The name of each certificate in the commands of kubeadm, and the paths of its pair and of its CA below {@link
 * pkiFolder}.
 */
export const kubeadmCertificates = {
  server: { name: 'etcd-server', pair: 'etcd/server', ca: 'etcd/ca' },
  peer: { name: 'etcd-peer', pair: 'etcd/peer', ca: 'etcd/ca' },
  client: { name: 'apiserver-etcd-client', pair: 'apiserver-etcd-client', ca: 'etcd/ca' },
  healthcheck: { name: 'etcd-healthcheck-client', pair: 'etcd/healthcheck-client', ca: 'etcd/ca' },
  apiServer: { name: 'apiserver', pair: 'apiserver', ca: 'ca' },
} as const satisfies Record<CertificateRole, object>;
