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
/**
 * A member maps its database into memory, so it serves the changed value at once. The later writes fill its page, which
 * would otherwise move with each commit.
 */
export const changeValue = `${etcdctl} put /changed MARKED-VALUE; for count in $(seq 9); do ${etcdctl} put /later $(printf %05000d 0); done; sleep 1
  for offset in $(grep -boa MARKED-VALUE /var/lib/etcd/member/snap/db | cut -d: -f1); do
    printf X | dd of=/var/lib/etcd/member/snap/db bs=1 seek=$offset conv=notrunc; done
  ${etcdctl} get /changed | grep XARKED`;
export const fillQuota = (client: string) =>
  `until ${client} put /a 1; do sleep 1; done; while head -c 500000 /dev/zero | tr '\\0' a | ${client} put /filler; do :; done`;

/** Milliseconds. The kubelet can wait for minutes before it starts a container again. */
export const kubeletPatience = 150_000;

/** It has the right names. Otherwise, the API server would log a second fault, sooner or later. */
export const foreignCertificate = whileDown(
  `openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=cp1 -addext subjectAltName=IP:127.0.0.1,IP:10.77.0.11 -keyout ${pki}/etcd/server.key -out ${pki}/etcd/server.crt`,
);

/** For cp1 of a restored cluster: it gets the flags that kubeadm writes for a first node, and loses its data. */
export const foundEmptyCluster = whileDown(
  `sed -i '/initial-cluster-state/d; s#initial-cluster=.*#initial-cluster=cp1=https://10.77.0.11:2380#' ${manifest}; rm -r /var/lib/etcd/member`,
);

/**
 * For cp1: it loses its data while it is a follower. A leader that loses it is no fault to find: its successor does not
 * know what it had, and sends it everything (etcd 3.6.17).
 */
export const emptyAsFollower = `while ${etcdctl} endpoint status | grep -qw true; do
  ${etcdctl} move-leader $(${etcdctl} member list | grep -w cp3 | cut -d, -f1) || sleep 1; done
  until ${etcdctl} put /follows 1; do sleep 1; done; ${whileDown('rm -r /var/lib/etcd/member')}`;

export const untilKubectlWrites = `timeout 120 sh -c 'until kubectl annotate --overwrite --request-timeout=5s namespace default at=$(date +%s); do sleep 2; done'`;

const expire = (ca: string, names: string) =>
  `for name in ${names}; do openssl x509 -in $name.crt -x509toreq -key $name.key -copy_extensions copy |
          openssl x509 -req -copy_extensions copy -CA ${ca}.crt -CAkey ${ca}.key -days -1 -out new; mv new $name.crt; done`;
export const etcdCertificates = 'etcd/server etcd/peer etcd/healthcheck-client apiserver-etcd-client';
export const expireCertificates = whileDown(
  `cd ${pki}; ${expire('etcd/ca', etcdCertificates)}; ${expire('ca', 'apiserver')}`,
);

/**
 * Replaces Kubernetes with a unit of etcd 3.5 that has its own user. cp1 has flags, cp2 variables, and cp3 a
 * configuration file.
 */
export const moveToSystemd = String.raw`
systemctl disable --now kubelet; pkill -9 'etcd|kube-' || true; rm -r /etc/kubernetes /var/lib/etcd /var/log/pods
useradd -r etcd; install -d -o etcd /srv/etcd; install -Dt /opt/etcd /share/etcd /share/etcd?tl
own=http://10.77.0.1$(uname -n | cut -c3)
settings="name=$(uname -n) data-dir=/srv/etcd listen-client-urls=http://0.0.0.0:2379 advertise-client-urls=$own:2379
  listen-peer-urls=$own:2380 initial-advertise-peer-urls=$own:2380
  initial-cluster=cp1=http://10.77.0.11:2380,cp2=http://10.77.0.12:2380,cp3=http://10.77.0.13:2380"
case $(uname -n) in
  cp1) flags=$(printf ' --%s' $settings) ;;
  cp2) printf '%s\n' $settings | sed -E 's/-/_/g; s/([^=]*)=(.*)/ETCD_\U\1\E="\2"/' >/etc/default/etcd ;;
  cp3) printf '%s\n' $settings | sed 's/=/: /' >/etc/etcd.yaml; flags='--config-file /etc/etcd.yaml' ;;
esac
printf '%s\n' [Service] Type=notify User=etcd Restart=on-failure EnvironmentFile=-/etc/default/etcd "ExecStart=/opt/etcd/etcd $flags" \
  [Install] WantedBy=multi-user.target >/etc/systemd/system/etcd.service
systemctl enable --now --no-block etcd`;
