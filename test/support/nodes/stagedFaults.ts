/** Commands that break a real node. */

export const allHosts = '--ssh cp1 --ssh cp2 --ssh cp3';
export const manifest = '/etc/kubernetes/manifests/etcd.yaml';
export const pki = '/etc/kubernetes/pki';
export const etcdctl = `/share/etcdctl --cacert ${pki}/etcd/ca.crt --cert ${pki}/etcd/peer.crt --key ${pki}/etcd/peer.key`;
export const killEtcd = 'pkill -9 -x etcd || true; while pgrep -x etcd; do sleep 0.2; done';
/** Changes files while no etcd can start. A kubelet that starts has forgotten its back-off. */
export const whileDown = (commands: string) =>
  `systemctl stop kubelet; ${killEtcd}; ${commands}; systemctl start kubelet`;
export const corruptDatabase = whileDown(
  'dd if=/dev/zero of=/var/lib/etcd/member/snap/db bs=4096 count=2 conv=notrunc',
);
export const fillQuota = (client: string) =>
  `until ${client} put /a 1; do sleep 1; done; while head -c 500000 /dev/zero | tr '\\0' a | ${client} put /filler; do :; done`;

/** Milliseconds. The kubelet can wait for minutes before it starts a container again. */
export const kubeletPatience = 150_000;

export const foreignCertificate = whileDown(
  `openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=cp1 -keyout ${pki}/etcd/server.key -out ${pki}/etcd/server.crt`,
);

/** For cp1 of a restored cluster: it gets the flags that kubeadm writes for a first node, and loses its data. */
export const foundEmptyCluster = whileDown(
  `sed -i '/initial-cluster-state/d; s#initial-cluster=.*#initial-cluster=cp1=https://10.77.0.11:2380#' ${manifest}; rm -r /var/lib/etcd/member`,
);

export const untilKubectlWrites = `timeout 120 sh -c 'until kubectl annotate --overwrite --request-timeout=5s namespace default at=$(date +%s); do sleep 2; done'`;
