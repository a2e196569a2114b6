import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { createOperator, type NodeOperator, refused, repaired } from '#test/support/nodes/nodeOperator';
import {
  allHosts,
  changeValue,
  corruptDatabase,
  emptyAsFollower,
  etcdctl,
  expireCertificates,
  fillQuota,
  foreignCertificate,
  foundEmptyCluster,
  killEtcd,
  kubeletPatience,
  manifest,
  moveToSystemd,
  untilKubectlWrites,
  whileDown,
} from '#test/support/nodes/stagedFaults';
import { type Nodes, startNodes } from '#test/support/nodes/startNodes';
import { orSkip } from '#test/support/reach/debianPrograms';

const members = ['cp1', 'cp2', 'cp3'] as const;
const startUnit =
  'flock /var/lib/etcdscope/lock rm -f /etc/systemd/system/etcd.service.d/*stopped*; systemctl daemon-reload; systemctl start --no-block etcd';
const restoreAlone = 'rm -r /var/lib/etcd; /share/etcdutl snapshot restore /root/own.db --data-dir /var/lib/etcd';

describe('etcdscope repair on real nodes', function () {
  this.timeout(1_200_000);
  let nodes: Nodes;
  let repair: NodeOperator['repair'];
  let interrupt: NodeOperator['interrupt'];
  before(async function () {
    nodes = await orSkip(this, startNodes());
    ({ repair, interrupt } = createOperator(nodes));
  });
  after(() => nodes?.stop());

  const onAll = (commands: string) => Promise.all(members.map(node => nodes.on(node, commands)));
  const listNamespaces = () => nodes.on('desk', 'kubectl get namespaces');

  it('leaves a healthy cluster alone, replaces members, and continues with a survivor', async () => {
    await nodes.reset(3);
    await nodes.on('cp1', `until ${etcdctl} endpoint health --cluster; do sleep 1; done`);
    await repair(`${allHosts} --yes`, /Nothing to repair.*exit 0$/s);
    await repair('--ssh cp1 --gone cp3 --yes --confirm cp1', refused('cp3 still answers'));
    // If cp3 were the leader, this would also cut cp1 off.
    await nodes.on(
      'cp3',
      `! ${etcdctl} endpoint status | grep -qw true || ${etcdctl} move-leader $(${etcdctl} member list | grep -w cp2 | cut -d, -f1)`,
    );
    await nodes.on('cp1', 'ip route add unreachable 10.77.0.13');
    await repair('--ssh cp1 --gone stranger@cp3 --yes --confirm cp1', refused('cp3 still answers'));
    await nodes.on('cp1', 'ip route del unreachable 10.77.0.13');
    await nodes.on('cp2', changeValue);
    await repair(`${allHosts} --replace cp2 --yes`, refused('cp2 has different data.*--confirm=cp2'));
    await onAll('[ ! -e /var/lib/etcdscope ]');
    await repair(`${allHosts} --replace cp2 --yes --confirm cp2`, repaired);
    await nodes.on('cp1', emptyAsFollower);
    // The kubelet first waits 34 s for its API server. A repair refuses a member that starts while it is examined.
    await nodes.on(
      'cp1',
      `timeout ${kubeletPatience / 1000} sh -c 'until grep -rq tocommit /var/log/pods/*_etcd-*; do sleep 1; done'`,
    );
    await repair('--ssh cp1 --yes --confirm cp1', refused('Nothing was changed'));
    await repair(`${allHosts} --yes`, repaired);

    await nodes.on('desk', 'kubectl create namespace last');
    await nodes.turnOff('cp2', 'cp3');
    await repair(`${allHosts} --yes --confirm cp1`, refused('name it with --gone'));
    await repair('--ssh cp1 --gone cp2,cp3 --yes', refused('after revision.*must stay off.*--confirm=cp1'));
    await repair('--ssh cp1 --gone cp2,cp3 --yes --confirm cp1', repaired);
    assert.match(await listNamespaces(), /last/);
    await repair('--ssh cp1 --gone cp2,cp3 --yes --confirm cp1', /Nothing to repair/);
  });

  it('restores a backup once, undoes or finishes an interrupted restore, and replaces a founder', async () => {
    await nodes.reset(3);
    await nodes.on('desk', 'etcdscope snapshot save /root/backup.db --ssh cp1; kubectl create namespace later');
    const restore = `${allHosts} --from /root/backup.db --yes --confirm cp1`;
    await interrupt(restore, 'Change the settings');
    assert.match(await nodes.on('desk', `etcdscope diagnose ${allHosts} || true`), /✕ A restore from .* --undo/s);
    await repair(`${allHosts} --undo --yes`, /is undone.*exit 0$/s);
    await nodes.on('cp1', untilKubectlWrites);
    assert.match(await listNamespaces(), /later/);
    await interrupt(restore, 'Wait until the member serves');
    await repair(`${allHosts} --undo --yes`, refused('past the point'));
    await repair(`${allHosts} --abandon`, refused('What Stays Changed.*cp1 has the restored data'));
    await repair(restore, repaired);
    assert.doesNotMatch(await listNamespaces(), /later/);
    await repair(restore, refused('already restored.*--confirm=cp1-again'));

    await nodes.on('cp1', `${foundEmptyCluster}; until ${etcdctl} endpoint health; do sleep 1; done`);
    await repair(`${allHosts} --yes --confirm cp1`, new RegExp(`Whatever only cp1 has.*${repaired.source}`, 's'));
    await nodes.on(
      'cp3',
      `${etcdctl} snapshot save /root/own.db; ${whileDown(restoreAlone)}; until ${etcdctl} put /a b; do sleep 1; done`,
    );
    await repair(`${allHosts} --yes --confirm cp3`, refused('Nothing was changed.*--replace cp3'));

    await nodes.on('cp2', `mv ${manifest} /etc/kubernetes`);
    await onAll(`systemctl stop kubelet; ${killEtcd}; rm -r /var/lib/etcd/*`);
    await onAll('systemctl start kubelet; sleep 8');
    const move = 'mv -n /etc/kubernetes/etcd.yaml /etc/kubernetes/stopped/etcd.yaml';
    await repair(allHosts, refused(move));
    await nodes.on('cp2', move);
    await repair(allHosts, refused('No data of this cluster.*--from'));
    await repair(restore, repaired);
    await nodes.on('cp2', foreignCertificate);
    await nodes.on('cp3', corruptDatabase);
    await repair(`${allHosts} --yes`, repaired);
  });

  it('refuses requests that do not fit the journal, and gives an interrupted restore up', async () => {
    await nodes.reset(3);
    await nodes.on(
      'desk',
      'etcdscope snapshot save /root/whole.db --ssh cp1; head -c 100000 /root/whole.db >/root/cut.db',
    );
    await repair(`${allHosts} --undo --abandon --yes`, refused('exclude each other'));
    await repair(`${allHosts} --undo --yes`, refused('no repair to undo'));
    await repair(`${allHosts} --abandon --yes`, refused('No repair is open'));
    await repair(`${allHosts} --from /root/cut.db --yes --confirm cp1`, /cut\.db.*exit 2$/s);
    const restore = `${allHosts} --from /root/whole.db --yes --confirm cp1`;
    await interrupt(restore, 'Change the settings');
    for (const option of ['--undo', '--abandon']) {
      await repair(`--ssh cp1 --ssh cp2 ${option} --yes`, refused('also requires cp3'));
    }
    await repair(`${allHosts} --abandon --yes`, /etcd stays stopped on cp1.*is given up.*exit 1$/s);
    await repair(`${allHosts} --abandon --yes`, refused('No repair is open'));
    await onAll(': >/var/lib/etcdscope/journal');
    await repair(restore, refused('journal .*cannot be read'));
    await repair(`${allHosts} --abandon --yes`, /is given up.*exit 1$/s);
    await repair(restore, repaired);
  });

  it('rebuilds an only member on the node itself, renews certificates, and frees space', async () => {
    await nodes.reset(1);
    await nodes.on('cp1', `kubectl create namespace last; ${corruptDatabase}; chown admin ${manifest}`);
    await repair('--ssh cp1 --yes --confirm cp1', refused('other than root can change'));
    await nodes.on('cp1', `chown root ${manifest}`);
    await repair('--yes --confirm cp1', repaired, 'cp1');
    assert.match(await listNamespaces(), /last/);
    const fill = `${whileDown(`sed -i '/- --data-dir/a\\    - --quota-backend-bytes=16777216' ${manifest}`)}; ${fillQuota(etcdctl)}`;
    for (const fault of [expireCertificates, foreignCertificate, fill]) {
      await nodes.on('cp1', fault);
      await repair('--ssh cp1 --yes', repaired);
    }
    await nodes.on('cp1', whileDown(`sed -i 's/^    - --data-dir/   - --data-dir/' ${manifest}`));
    await repair('--ssh cp1 --yes --all', refused('does not carry out.*On cp1, as root'));
  });

  it('continues without a member list only after the names of the connections that can protect the cluster', async () => {
    await nodes.reset(1);
    const connections = [{ name: 'frozen', endpoints: ['https://127.0.0.1:1'], readOnly: true }];
    await writeFile(join(nodes.share, 'settings.json'), JSON.stringify({ 'etcdscope.connections': connections }));
    await nodes.on('cp1', corruptDatabase);
    const args = '--ssh cp1 --yes --settings /share/settings.json';
    await repair(
      `${args} --confirm cp1`,
      refused("member list is not available.*read-only in 'frozen'.*--confirm=frozen/cp1"),
    );
    await repair(`${args} --confirm frozen/cp1`, repaired);
  });

  it('replaces a member and restores a backup under systemd', async () => {
    await nodes.reset(3);
    await onAll(moveToSystemd);
    await nodes.on(
      'cp1',
      'until /share/etcdctl put /key saved; do sleep 1; done; /share/etcdctl snapshot save /share/unit.db; /share/etcdctl put /key later',
    );
    const expectValue = async (value: string) =>
      assert.deepEqual(
        await onAll('/share/etcdctl get /key --print-value-only'),
        members.map(() => `${value}\n`),
      );
    await nodes.on(
      'cp2',
      'systemctl stop etcd; dd if=/dev/zero of=/srv/etcd/member/snap/db bs=4096 count=2 conv=notrunc',
    );
    await repair(`${allHosts} --yes`, /Repaired.*exit 0$/s);
    await expectValue('later');
    const restore = `${allHosts} --from /share/unit.db --yes --confirm cp1`;
    await interrupt(restore, 'Stop etcd', '! ssh cp1 systemctl is-active etcd');
    await onAll(startUnit);
    await nodes.on('cp1', 'until /share/etcdctl put /key served; do sleep 1; done');
    await nodes.on('cp3', 'systemctl stop etcd');
    await repair(`${allHosts} --yes --confirm cp1`, refused('accepted writes since'));
    await repair(`${allHosts} --undo --yes`, /is undone.*exit 0$/s);
    // With this flag, which etcd also takes with one dash, the restored member would remove the others.
    await nodes.on(
      'cp1',
      "sed -i 's/^ExecStart=.*/& -force-new-cluster/' /etc/systemd/system/etcd.service; systemctl daemon-reload",
    );
    assert.match(await nodes.on('desk', `etcdscope diagnose ${allHosts} --all || true`), /--force-new-cluster/);
    await repair(restore, /Repaired.*exit 0$/s);
    await expectValue('saved');
    await nodes.on('cp3', 'systemctl stop etcd; rm -r /srv/etcd');
    await repair('--yes', /Repaired.*exit 0$/s, 'cp3');
  });
});
