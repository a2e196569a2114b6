import assert from 'node:assert/strict';
import { appendFile } from 'node:fs/promises';
import { join } from 'node:path';
import { eventually } from '#test/support/eventually';
import {
  allHosts,
  corruptDatabase,
  emptyAsFollower,
  etcdCertificates,
  etcdctl,
  expireCertificates,
  fillQuota,
  foreignCertificate,
  killEtcd,
  kubeletPatience,
  manifest,
  whileDown,
} from '#test/support/nodes/stagedFaults';
import { type NodeName, type Nodes, startNodes } from '#test/support/nodes/startNodes';
import { orSkip } from '#test/support/reach/debianPrograms';
import { repositoryRoot } from '#test/support/repositoryRoot';

interface Found {
  readonly id: string;
  readonly members: readonly string[];
}

describe('the diagnosis of real nodes', () => {
  let nodes: Nodes;
  before(async function () {
    nodes = await orSkip(this, startNodes());
  });
  after(() => nodes?.stop());

  const diagnose = (args: string, node: NodeName) => nodes.on(node, `etcdscope diagnose --all ${args} || [ $? = 1 ]`);

  /** Waits until the causes are exactly these, each as `id members`, and returns the report. */
  async function expectCauses(args: string, expected: string, node: NodeName = 'desk'): Promise<string> {
    const check = async () => {
      const { causes, verdict } = JSON.parse(await diagnose(`${args} -o json`, node));
      const found = causes.map(({ id, members }: Found) => `${id} ${members.toSorted()}`.trim()).join('; ');
      assert.equal(found || verdict.sentence, expected);
    };
    let report = '';
    try {
      await eventually(`the diagnosis "${expected}"`, check, kubeletPatience);
    } finally {
      report = await diagnose(args, node);
      await appendFile(
        join(repositoryRoot, 'test-results/nodeDiagnoses.txt'),
        `### ${node} ${args}: ${expected}\n${report}\n`,
      );
    }
    return report;
  }
  const expectHealthy = (args: string, node?: NodeName) => expectCauses(args, 'No fault found', node);

  describe('with one member', () => {
    beforeEach(() => nodes.reset(1));

    it('finds its etcd without any argument, and names a corrupted database', async () => {
      await expectHealthy('', 'cp1');
      assert.match(
        await nodes.on('desk', 'mkfifo /tmp/silent; ssh cp1 sudo etcdscope diagnose <>/tmp/silent'),
        /No fault found/,
      );
      assert.match(await nodes.on('cp1', 'etcdscope health || [ $? = 1 ]'), /^Health · cp1 · 1 member/m);
      await nodes.on('cp1', 'etcdscope snapshot save /root/b.db; /share/etcdutl snapshot status /root/b.db');
      await nodes.on('cp1', corruptDatabase);
      assert.doesNotMatch(await expectCauses('', 'db-damaged cp1', 'cp1'), /Running, with a leader/);
      await expectCauses('--ssh cp1', 'db-damaged cp1');
      // The log still names the corrupted file, although other data has taken its place.
      await nodes.on(
        'cp1',
        `systemctl stop kubelet; ${killEtcd}; sleep 2; rm -r /var/lib/etcd; /share/etcdutl snapshot restore /root/b.db --data-dir /var/lib/etcd`,
      );
      await expectCauses('--ssh cp1', 'service-stopped cp1');
    });

    it('names a misspelled flag, its copy in a .bak, a wrong indentation and a missing manifest', async () => {
      await nodes.on('cp1', `sed -i '/- --data-dir/a\\    - --quota-backend-byte=4000000000' ${manifest}; ${killEtcd}`);
      assert.match(await expectCauses('--ssh cp1', 'unknown-flag cp1'), /--quota-backend-bytes=4000000000/);
      await nodes.on('cp1', whileDown(`sed -i.bak s/backend-byte=/backend-bytes=/ ${manifest}`));
      assert.match(await expectCauses('--ssh cp1', 'manifest-duplicate cp1'), /runs "etcd\.yaml\.bak"/);
      await expectCauses('/var/log/pods /etc/kubernetes', 'manifest-duplicate cp1', 'cp1');
      await nodes.on('cp1', `mv ${manifest}.bak /var/tmp; sed -i 's/^    - --data-dir/   - --data-dir/' ${manifest}`);
      await expectCauses('--ssh cp1', 'manifest-invalid cp1');
      await nodes.on('cp1', `mkdir /etc/kubernetes/stopped; mv ${manifest} /etc/kubernetes/stopped`);
      assert.match(await expectCauses('--ssh cp1', 'manifest-missing cp1'), /stopped\/etcd\.yaml/);
    });

    it('names settings of the Pods that cannot work', async () => {
      const apiServer = manifest.replace('etcd', 'kube-apiserver');
      for (const [cause, file, edit] of [
        ['api-server-setting', apiServer, 's#pki/etcd/ca.crt#pki/ca.crt#'],
        ['api-server-setting', apiServer, 's/:2379/:2397/'],
        ['probe-port-differs', manifest, 's/:2381/:2382/'],
        ['data-dir-read-only', manifest, '/mountPath: .var.lib.etcd/a\\      readOnly: true'],
        ['program-error', manifest, '/image:/s/-0$/-9/'],
        ['killed', manifest, 's/^      requests:/      limits:/; s/memory: .*/memory: 12Mi/; /cpu:/d'],
      ]) {
        await nodes.on(
          'cp1',
          whileDown(`cp ${file} /var/tmp/good; sed -i '${edit}' ${file}; pkill -9 kube-apiserver || true`),
        );
        await expectCauses('--ssh cp1', `${cause} cp1`);
        await nodes.on('cp1', `cp /var/tmp/good ${file}`);
      }
    });

    it('names a suspended process, a stopped kubelet, and an etcd that has started empty', async () => {
      await nodes.on('cp1', 'systemctl stop kubelet; pkill -STOP -x etcd');
      await expectCauses('--ssh cp1', 'process-suspended cp1');
      await nodes.on('cp1', killEtcd);
      await expectCauses('--ssh cp1', 'service-stopped cp1');
      await nodes.on('cp1', whileDown('mv /var/lib/etcd /var/lib/etcd.old; pkill -9 kube-apiserver || true'));
      await nodes.on('cp1', `until ${etcdctl} get /registry/namespaces/default | grep -q .; do sleep 1; done`);
      assert.match(await expectCauses('--ssh cp1', 'started-empty cp1'), /etcd\.old\/member\/snap\/db/);
    });

    it('names a server certificate that is not from the CA', async () => {
      await nodes.on('cp1', foreignCertificate);
      assert.match(await expectCauses('--ssh cp1', 'cert-wrong-ca cp1'), /The server certificate of cp1.*server\.crt/s);
    });

    it('names a full database of etcd 3.5 under systemd, and a stopped unit', async () => {
      await nodes.on(
        'desk',
        `printf '%s\\n' ETCD_NAME=desk ETCD_DATA_DIR=/srv/etcd ETCD_QUOTA_BACKEND_BYTES=8000000 >/etc/etcd.env
        printf '%s\\n' [Service] EnvironmentFile=/etc/etcd.env ExecStart=/share/etcd >/etc/systemd/system/etcd.service
        systemctl start etcd; ${fillQuota('/share/etcdctl')}`,
      );
      await expectCauses('--ssh desk', 'quota-exceeded');
      await nodes.on('desk', 'etcdscope free-space --yes');
      await expectHealthy('--ssh desk');
      await nodes.on('desk', 'systemctl stop etcd');
      await expectCauses('--ssh desk', 'service-stopped desk');
    });
  });

  describe('with three members', () => {
    const members = ['cp1', 'cp2', 'cp3'] as const;
    const onAll = (commands: string) => Promise.all(members.map(node => nodes.on(node, commands)));
    beforeEach(async () => {
      await nodes.reset(3);
      await nodes.on('cp1', `until ${etcdctl} endpoint health --cluster; do sleep 1; done`);
    });

    it('finds no fault, and then one corrupted database', async () => {
      await expectHealthy(allHosts);
      await nodes.on('cp2', corruptDatabase);
      assert.match(await expectCauses(allHosts, 'db-damaged cp2'), /Replace the member/);
      assert.match(await expectCauses('--ssh cp2', 'db-damaged cp2'), /Replace the member/);
    });

    it('advises no restore for a stray etcd, a wrong volume, a closed peer port, or a member that never started', async () => {
      await nodes.on(
        'cp2',
        whileDown('systemd-run --unit etcd --property Type=notify /share/etcd --data-dir /root/stray'),
      );
      await expectCauses(allHosts, 'port-in-use cp2');
      await nodes.on(
        'cp2',
        whileDown(`cp ${manifest} /var/tmp/good; sed -i 's#path: /var/lib/etcd#&-new#' ${manifest}`),
      );
      assert.match(
        await expectCauses(allHosts, 'already-bootstrapped cp2'),
        /FIRST check .*cp2\/var\/lib\/etcd\/member/,
      );
      await nodes.on('cp2', whileDown(`sed '/listen-peer/s/10.77.0.12/127.0.0.1/' /var/tmp/good >${manifest}`));
      await expectCauses(allHosts, 'cp2 runs, but refuses the connections of the other members');
      await nodes.on('cp2', whileDown(`cp /var/tmp/good ${manifest}`));
      await nodes.on('cp1', `until ${etcdctl} member add cp4 --peer-urls https://10.77.0.14:2380; do sleep 2; done`);
      await expectCauses(allHosts, 'added-member-not-started 10.77.0.14');
    });

    it('does not take an emptied first node for the only member', async () => {
      await nodes.on('cp1', emptyAsFollower);
      await expectCauses(allHosts, 'raft-log-lost cp1');
      assert.doesNotMatch(await expectCauses('--ssh cp1', 'raft-log-lost cp1'), /only member|restore-plan/);
    });

    it('blames the emptied first node of a restored cluster, not the two others', async () => {
      await nodes.on('cp1', `${etcdctl} snapshot save /share/backup.db`);
      await onAll(`systemctl stop kubelet; ${killEtcd}`);
      const list = members.map((name, index) => `${name}=https://10.77.0.1${index + 1}:2380`);
      const own = '--name $(uname -n) --initial-advertise-peer-urls https://10.77.0.1$(uname -n | cut -c3):2380';
      await onAll(
        whileDown(
          `rm -r /var/lib/etcd; /share/etcdutl snapshot restore /share/backup.db --data-dir /var/lib/etcd ${own} --initial-cluster ${list} --initial-cluster-token restored`,
        ),
      );
      await expectHealthy(allHosts);
      await nodes.on('cp1', whileDown('rm -r /var/lib/etcd/member'));
      assert.doesNotMatch(await expectCauses(allHosts, 'started-empty cp1'), /On cp[23]|restore-plan/);
    });

    it('takes machines that are off as a fact', async () => {
      await nodes.turnOff('cp3');
      await expectCauses(allHosts, 'host-unreachable cp3');
      await nodes.turnOff('cp2');
      assert.doesNotMatch(await expectCauses(allHosts, 'quorum-lost cp2,cp3'), /Probably|Open the peer port/);
    });

    it('names expired certificates, also that of the API server, until they are renewed', async () => {
      await onAll(expireCertificates);
      assert.match(await expectCauses(allHosts, 'cert-expired cp1,cp2,cp3'), /kubeadm certs renew all/);
      await onAll(
        `for name in ${etcdCertificates.replaceAll('/', '-')}; do kubeadm certs renew $name --config /etc/kubeadm.yaml; done`,
      );
      assert.match(await expectCauses(allHosts, 'cert-expired cp1'), /pki\/apiserver\.crt/);
      await nodes.on('cp1', 'kubeadm certs renew all --config /etc/kubeadm.yaml');
      await expectHealthy(allHosts);
    });

    it('names a full database of etcd 3.6 until it is freed, and then a new address', async () => {
      await onAll(whileDown(`sed -i '/- --data-dir/a\\    - --quota-backend-bytes=16777216' ${manifest}`));
      await nodes.on('cp1', `until ${etcdctl} endpoint health --cluster; do sleep 1; done; ${fillQuota(etcdctl)}`);
      await expectCauses(allHosts, 'quota-exceeded');
      await nodes.on('desk', 'etcdscope free-space --ssh cp1 --yes');
      await expectHealthy(allHosts);
      await nodes.on('cp3', whileDown('ip address del 10.77.0.13/24 dev eth0; ip address add 10.77.0.23/24 dev eth0'));
      await expectCauses('--ssh cp1 --ssh cp2 --ssh 10.77.0.23', 'address-changed cp3');
    });
  });
});
