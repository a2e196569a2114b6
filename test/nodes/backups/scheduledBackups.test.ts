import assert from 'node:assert/strict';
import { copyFile } from 'node:fs/promises';
import { join } from 'node:path';
import { foundEmptyCluster, pki, untilKubectlWrites, whileDown } from '#test/support/nodes/stagedFaults';
import { type Nodes, startNodes } from '#test/support/nodes/startNodes';
import { orSkip } from '#test/support/reach/debianPrograms';
import { repositoryRoot } from '#test/support/repositoryRoot';

const check =
  'snapshot check cp1:/var/backups/etcd --ssh cp1 --pki cp1:/var/backups/kubernetes-pki --encryption-configuration /share/keys.json';
const keysWith = (secret: string) =>
  JSON.stringify({
    apiVersion: 'apiserver.config.k8s.io/v1',
    kind: 'EncryptionConfiguration',
    resources: [
      {
        resources: ['secrets'],
        providers: [{ aescbc: { keys: [{ name: 'key1', secret: btoa(secret.repeat(32)) }] } }, { identity: {} }],
      },
    ],
  });
const enableEncryption = whileDown(
  `cp /share/keys.json ${pki}/; sed -i '/- kube-apiserver/a\\    - --encryption-provider-config=${pki}/keys.json' /etc/kubernetes/manifests/kube-apiserver.yaml; pkill -9 kube-apiserver`,
);
const installSchedule = `etcdscope snapshot schedule systemd --schedule hourly --save-pki -o json >/tmp/files.json
file() { /share/node -p "require('/tmp/files.json')[$1].text"; }
file 0 | install -D /dev/stdin /usr/local/sbin/etcd-backup; install /share/etcd?tl /usr/local/bin/
file 1 >/etc/systemd/system/etcd-backup.service; file 2 >/etc/systemd/system/etcd-backup.timer
systemctl daemon-reload; systemctl start etcd-backup.timer etcd-backup.service`;

describe('scheduled backups of a real node', function () {
  this.timeout(600_000);
  let nodes: Nodes;
  before(async function () {
    nodes = await orSkip(this, startNodes());
  });
  after(() => nodes?.stop());

  async function expectOutput(args: string, expected: RegExp): Promise<void> {
    assert.match((await nodes.on('desk', `set +e; etcdscope ${args} 2>&1; echo exit $?`)).trim(), expected);
  }

  it('can be a store of incremental backups that only root can read', async () => {
    await nodes.reset(1);
    await copyFile(
      join(repositoryRoot, 'test/fixtures/backups/gardener-stores.tar.gz'),
      join(nodes.share, 'stores.tgz'),
    );
    await nodes.on('cp1', 'tar -xzf /share/stores.tgz -C /root');
    const store = '/root/gardener/lzw/v2';
    await expectOutput(`snapshot check cp1:${store} --max-age 999999h`, /All parts are intact.*revision 16 .*exit 0$/s);
    const newest = (await nodes.on('cp1', `ls ${store}/Incr-00000015*`)).trim();
    await expectOutput(`snapshot rebuild --from cp1:${newest}`, /6 keys at revision 16/);
    await nodes.on('cp1', `rm ${store}/Incr-00000011*`);
    await expectOutput(`snapshot check cp1:${store}`, /lacks the revisions 11 to 14.*exit 1$/s);
  });

  it('pass the check, which finds each fault that a repair refuses too', async () => {
    await nodes.reset(1);
    await nodes.on(
      'cp1',
      `echo '${keysWith('a')}' >/share/keys.json; ${enableEncryption}; ${untilKubectlWrites}
      kubectl create secret generic db --from-literal=a=b
      kubectl -n kube-system create configmap kube-root-ca.crt --from-file=${pki}/ca.crt || true
      ${installSchedule}`,
    );
    await expectOutput(check, /is recent and intact.*decrypt.*key1.*exit 0$/s);
    await nodes.on('cp1', 'systemctl stop etcd-backup.timer; sleep 5; cp /var/backups/etcd/*.db /root/good.db');
    await expectOutput(`${check} --max-age 5s`, /too old.*exit 1$/s);

    await nodes.on('cp1', 'head -c 100000 /root/good.db >"/var/backups/etcd/it\'s new.db"');
    await expectOutput(check, /truncated.*newest good one is etcd-.*exit 1$/s);
    await nodes.on('cp1', `rm /var/backups/etcd/it*; mkdir /root/pki; cp ${pki}/etcd/ca.* ${pki}/sa.key /root/pki`);
    await expectOutput(
      'snapshot check /root/good.db --ssh cp1 --pki cp1:/root/pki',
      /not that of this backup.*exit 1$/s,
    );
    await nodes.on('cp1', `cp ${pki}/ca.crt /root/pki`);
    await expectOutput('snapshot check cp1:/root/good.db --pki cp1:/root/pki', /not valid in .*: ca.key.*exit 1$/s);

    const restore = 'repair --ssh cp1 --from cp1:/root/good.db --yes --confirm cp1';
    await nodes.on('cp1', `echo '${keysWith('b')}' | tee /share/keys.json ${pki}/keys.json`);
    await expectOutput(check, /different secret: key1.*exit 1$/s);
    await expectOutput(restore, /key1.*Nothing was changed.*exit 2$/s);
    await nodes.on('cp1', `echo '${keysWith('a')}' >${pki}/keys.json; kubectl delete secret db`);
    await expectOutput(restore, /Repaired.*exit 0$/s);
    await nodes.on('cp1', 'kubectl get secret db');
    await expectOutput('snapshot check cp1:/root/good.db --ssh cp1', /It is of this cluster/);

    await nodes.on(
      'cp1',
      `${foundEmptyCluster}; pkill -9 kube-apiserver
      timeout 120 sh -c 'until kubectl --kubeconfig /etc/kubernetes/super-admin.conf get namespace kube-system; do sleep 2; done'`,
    );
    await expectOutput('snapshot check cp1:/root/good.db --ssh cp1', /of a different cluster.*exit 1$/s);
  });
});
