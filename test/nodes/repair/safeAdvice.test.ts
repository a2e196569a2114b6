import assert from 'node:assert/strict';
import { appendFile } from 'node:fs/promises';
import { join } from 'node:path';
import { eventually } from '#test/support/eventually';
import { createOperator, type NodeOperator, refused, repaired } from '#test/support/nodes/nodeOperator';
import {
  allHosts,
  corruptDatabase,
  etcdctl,
  killEtcd,
  kubeletPatience,
  manifest,
  untilKubectlWrites,
  whileDown,
} from '#test/support/nodes/stagedFaults';
import { type NodeName, type Nodes, startNodes } from '#test/support/nodes/startNodes';
import { installToolSet } from '#test/support/nodes/toolSets';
import { orSkip } from '#test/support/reach/debianPrograms';
import { repositoryRoot } from '#test/support/repositoryRoot';

const members = ['cp1', 'cp2', 'cp3'] as const;
const stopEtcd = `systemctl stop kubelet; ${killEtcd}`;
const untilAllServe = `timeout 120 sh -c 'until ${etcdctl} endpoint health --cluster; do sleep 1; done'`;

describe('the advice on real nodes, followed as it is printed', function () {
  this.timeout(1_200_000);
  let nodes: Nodes;
  let repair: NodeOperator['repair'];
  let paste: NodeOperator['paste'];
  let interrupt: NodeOperator['interrupt'];
  before(async function () {
    nodes = await orSkip(this, startNodes());
    ({ repair, paste, interrupt } = createOperator(nodes));
  });
  beforeEach(async () => {
    await nodes.reset(3);
    await nodes.on('cp1', untilAllServe);
  });
  after(() => nodes?.stop());

  const run = (line: string) => nodes.on('desk', `set +e; cd /root; etcdscope ${line} 2>&1; echo exit $?`);
  const onEach = (names: readonly NodeName[], commands: string) =>
    Promise.all(names.map(name => nodes.on(name, commands)));

  /** Waits until the first cause is this one, and returns its commands with the whole report. */
  async function expectCause(expected: string, hosts = allHosts): Promise<{ commands: string[]; report: string }> {
    let report = '';
    try {
      return await eventually(
        expected,
        async () => {
          report = await run(`diagnose ${hosts}`);
          const [first] = JSON.parse(await nodes.on('desk', `etcdscope diagnose ${hosts} -o json || true`)).causes;
          assert.equal(`${first?.id} ${first?.members.toSorted()}`, expected);
          report = await run(`diagnose ${hosts}`);
          return { commands: first.commands, report };
        },
        kubeletPatience,
      );
    } finally {
      await appendFile(join(repositoryRoot, 'test-results/nodeAdvice.txt'), `### ${expected}\n${report}\n`);
    }
  }

  /** Copies a data directory to the desk. If etcd has written to its database in the meantime, it copies again. */
  async function copyAsAdvised(command: string | undefined): Promise<void> {
    const copy = () => nodes.on('desk', `set +e; cd /root; exec 2>&1\n${command}\ntrue`);
    await eventually(
      'a copy of a database that has not changed',
      async () => {
        await nodes.on('desk', 'rm -f /root/cp?-*.tar.gz');
        assert.doesNotMatch(await copy(), /member\/snap\/db: file changed/);
      },
      60_000,
    );
    assert.match(await copy(), /cannot overwrite existing file/);
  }

  it('replaces a clone, after the copy of its manifest is gone, and mounts a volume', async () => {
    await nodes.on('cp2', whileDown('tar -C /var/lib/etcd -cf /share/clone.tar member'));
    await nodes.on('cp1', untilAllServe);
    // A clone that reaches the leader can end the etcd of cp2 at any time, and then there is no quorum for a repair.
    const peerRule = 'dport 2380 unreachable';
    const untilSetAside = 'until ls -d /var/lib/etcd/member.before-*; do sleep 0.2; done';
    await nodes.on(
      'cp3',
      `ip rule add ${peerRule}; systemd-run sh -c '${untilSetAside} >/dev/null 2>&1; ip rule del ${peerRule}'`,
    );
    await nodes.on(
      'cp3',
      whileDown(
        `rm -r /var/lib/etcd/member; tar -C /var/lib/etcd -xf /share/clone.tar; cp ${manifest} ${manifest}.backup`,
      ),
    );
    const { report } = await expectCause('data-of-other-member cp3');
    assert.match(report, /cp3 has the data of cp2.*What Blocks a Repair.*etcd\.yaml\.backup/s);
    assert.doesNotMatch(report, /restore-plan|Restore again/);
    await repair(`${allHosts} --yes`, refused('etcd.yaml.backup.*Nothing was changed'));
    await nodes.on('cp3', `mv ${manifest}.backup /var/tmp`);
    await repair(`${allHosts} --yes`, repaired);

    const line = '/var/volume /var/lib/etcd none bind,nofail 0 0';
    await nodes.on('cp3', whileDown(`mv /var/lib/etcd /var/volume; mkdir /var/lib/etcd; echo '${line}' >>/etc/fstab`));
    const { commands } = await expectCause('volume-not-mounted cp3');
    await repair(`${allHosts} --yes`, refused('is not mounted.*mount /var/lib/etcd'));
    await repair(`${allHosts} --replace cp3 --yes --confirm cp3`, refused('/var/lib/etcd is not mounted on cp3'));
    await paste(commands);
    await nodes.on('cp1', untilAllServe);
  });

  it('offers both sides if the majority has lost writes, and keeps the one that is chosen', async () => {
    for (const name of ['cp2', 'cp3'] as const) {
      await nodes.on(name, whileDown('cp -a /var/lib/etcd/member /root/old'));
      await nodes.on('cp1', untilAllServe);
    }
    await nodes.on(
      'cp1',
      `${untilKubectlWrites}; kubectl create namespace later; for n in $(seq 300); do ${etcdctl} put /a $n; done`,
    );
    await onEach(members, stopEtcd);
    await onEach(['cp2', 'cp3'], 'rm -r /var/lib/etcd/member; mv /root/old /var/lib/etcd/member');
    assert.match(await run(`diagnose ${allHosts}`), /The newest data that was found is on cp1/);
    await onEach(['cp2', 'cp3'], 'systemctl start kubelet');
    await nodes.on('cp2', `until ${etcdctl} get /a; do sleep 1; done`);
    await nodes.on('cp1', 'systemctl start kubelet');
    // An API server or a lease that ends can write at any time, so the majority gets a write of its own in any case.
    await nodes.on('cp2', `${etcdctl} put /own write`);
    const { commands } = await expectCause('histories-diverged cp1');
    await repair(`${allHosts} --yes --confirm cp1`, refused('Only you can decide.*--replace cp1.*--from cp1-'));
    await repair(
      `${allHosts} --replace cp1 --yes`,
      refused('Each side has writes that the other lacks.*--confirm=cp1'),
    );
    await copyAsAdvised(commands[0]);
    await repair(`${allHosts} --from /root/cp1-*.tar.gz --yes --confirm cp1`, repaired);
    assert.match(await nodes.on('desk', 'kubectl get namespaces'), /later/);
  });

  it('finds the newest data in directories that the manifests no longer name', async () => {
    await nodes.on('cp1', stopEtcd);
    await nodes.on('cp2', `until ${etcdctl} put /later 1; do sleep 1; done; sleep 1`);
    await onEach(['cp2', 'cp3'], stopEtcd);
    await onEach(
      ['cp2', 'cp3'],
      `sed -i 's#path: /var/lib/etcd$#path: /srv/empty#' ${manifest}; systemctl start kubelet`,
    );
    const { report } = await expectCause('newest-data-unused cp2,cp3');
    assert.match(report, /cp2 is set to use \/srv\/empty\/member, while \/var\/lib\/etcd\/member is at revision/);
    await repair(`${allHosts} --yes --confirm cp1`, refused('etcd on cp2, cp3 does not use the directory'));
    await onEach(['cp2', 'cp3'], whileDown('mv /var/lib/etcd/member /root/given-up'));
    await expectCause('data-missing cp2,cp3');
    await nodes.on('cp2', 'mv /root/given-up /var/lib/etcd/member.bak');
    await expectCause('newest-data-unused cp2');

    // Against the advice, the empty members join the one with older data.
    await nodes.on('cp1', `systemctl start kubelet`);
    await onEach(['cp2', 'cp3'], 'systemctl restart kubelet');
    const warning = /cp2 has an unused copy of the data with writes that the cluster lacks/;
    await eventually(
      'the warning',
      async () => assert.match(await run(`diagnose ${allHosts}`), warning),
      kubeletPatience,
    );
  });

  const restoreInto = (folder: string, index: number, file: string) =>
    `/share/etcdutl snapshot restore ${file} --data-dir ${folder} --name cp${index} --initial-advertise-peer-urls https://10.77.0.1${index}:2380 --initial-cluster ${[1, 2, 3].map(each => `cp${each}=https://10.77.0.1${each}:2380`).join()}`;

  it('offers both sides if one member was restored from a later snapshot', async () => {
    await nodes.on('cp2', `${etcdctl} snapshot save /share/early.db`);
    await nodes.on(
      'cp1',
      `for n in $(seq 300); do ${etcdctl} put /between $n; done; ${etcdctl} snapshot save /root/late.db`,
    );
    await onEach(members, stopEtcd);
    for (const [index, name] of members.entries()) {
      const file = name === 'cp1' ? '/root/late.db' : '/share/early.db';
      await nodes.on(name, `rm -r /var/lib/etcd; ${restoreInto('/var/lib/etcd', index + 1, file)}`);
    }
    await onEach(members, 'systemctl start kubelet');
    await nodes.on('cp1', untilAllServe);
    await eventually(
      'the choice',
      async () => {
        const report = await run(`diagnose ${allHosts}`);
        assert.match(report, /The data of cp1 (is ahead|has diverged).*EITHER keep.*OR keep the data of cp1/s);
        assert.doesNotMatch(report, /Repair, After a Plan/);
      },
      60_000,
    );
    await repair(`${allHosts} --replace cp1 --yes`, refused('The files of cp1 end at revision.*--confirm=cp1'));
  });

  it('finds the restored directories that two manifests no longer name', async () => {
    await nodes.on('cp2', `${etcdctl} snapshot save /share/restored.db`);
    await onEach(members, stopEtcd);
    for (const [index, name] of members.entries()) {
      await nodes.on(name, restoreInto('/var/lib/etcd-restored', index + 1, '/share/restored.db'));
    }
    const setPath = (path: string) => `sed -i -E 's#path: /var/lib/etcd(-restored)?$#path: ${path}#' ${manifest}`;
    await onEach(members, `${setPath('/var/lib/etcd-restored')}; systemctl start kubelet`);
    await nodes.on('cp1', `${untilAllServe}; for n in $(seq 300); do ${etcdctl} put /later $n; done`);
    await onEach(['cp2', 'cp3'], stopEtcd);
    await onEach(['cp2', 'cp3'], `${setPath('/var/lib/etcd')}; systemctl start kubelet`);
    await nodes.on('cp2', `until ${etcdctl} get /a; do sleep 1; done`);
    const { report } = await expectCause('restored-alone cp1');
    assert.match(report, /whose data is also on cp2, cp3.*etcd-restored\/member is at revision/s);
    assert.doesNotMatch(report, /Repair, After a Plan/);
    await repair(`${allHosts} --replace cp1 --yes`, refused('it can have the latest writes'));
    await onEach(['cp2', 'cp3'], whileDown(setPath('/var/lib/etcd-restored')));
    assert.match(await nodes.on('cp2', `${untilAllServe}; ${etcdctl} get /later`), /300/);
  });

  it('names a wrong flag before any advice that cannot be taken back', async () => {
    await nodes.on('cp2', `cp ${manifest} /share/cp2.yaml`);
    await nodes.on('cp3', `cp ${manifest} /root/own.yaml`);
    await nodes.on('cp3', whileDown(`cat /share/cp2.yaml >${manifest}`));
    assert.match((await expectCause('address-changed cp3')).report, /the address of cp2.*Do not give the machine/s);

    const edit = (script: string) => nodes.on('cp3', whileDown(`sed '${script}' /root/own.yaml >${manifest}`));
    await edit('s#metrics-urls=http://127.0.0.1#metrics-urls=http://10.77.0.13#');
    assert.match((await expectCause('probe-port-differs cp3')).report, /at 127\.0\.0\.1:2381/);

    await edit('s#    - --name=cp3#&\\n    - --quota-backend-bytes=8192#');
    await nodes.on('cp3', `until ${etcdctl} alarm list | grep NOSPACE; do ${etcdctl} put /a 1 || sleep 1; done`);
    const { report } = await expectCause('quota-exceeded ');
    assert.match(report, /cp3 has a lower quota than the other members/);
    assert.doesNotMatch(report, /Repair, After a Plan/);
  });

  it('does not take exchanged data directories for new addresses', async () => {
    await onEach(members, stopEtcd);
    await onEach(['cp2', 'cp3'], 'tar -C /var/lib/etcd -cf /share/$(uname -n).tar member; rm -r /var/lib/etcd/member');
    await nodes.on('cp2', 'tar -C /var/lib/etcd -xf /share/cp3.tar; systemctl start kubelet');
    await nodes.on('cp3', 'tar -C /var/lib/etcd -xf /share/cp2.tar; systemctl start kubelet');
    await expectCause('data-exchanged cp2,cp3');
    await repair(`${allHosts} --yes --confirm cp1`, refused("each other's member IDs"));
  });

  it('moves all nodes to new addresses', async () => {
    await nodes.on('desk', 'kubectl create namespace last');
    await onEach(members, stopEtcd);
    await onEach(
      members,
      'n=$(uname -n | cut -c3); ip address del 10.77.0.1$n/24 dev eth0; ip address add 10.77.0.2$n/24 dev eth0; systemctl start kubelet',
    );
    await nodes.on('desk', String.raw`sed -i -E 's/^10.77.0.1([1-3]) /10.77.0.2\1 /' /etc/hosts`);
    const moves = await expectCause('address-changed cp1,cp2,cp3');
    assert.doesNotMatch(moves.commands.join(), /member update/);
    await paste(moves.commands);
    const { commands } = await eventually(
      'the advice to restore',
      async () => {
        const found = await expectCause('address-changed cp1,cp2,cp3');
        assert.match(found.commands.join(), /--from/);
        return found;
      },
      kubeletPatience,
    );
    await copyAsAdvised(commands[0]);
    await repair(`${allHosts} --from /root/cp?-*.tar.gz --yes --confirm cp1`, repaired);
    assert.match(await nodes.on('desk', 'kubectl get namespaces'), /last/);
  });

  it('ends a health check with the fault that a diagnosis finds', async () => {
    const expectHealth = async (pattern: RegExp) => {
      const report = await run(`health ${allHosts} --only operation`);
      assert.match(report, new RegExp(`(?:^|\\n)✕ [^\\n]*${pattern.source}.*exit 1\\n$`, 's'));
      assert.doesNotMatch(report, /sudo etcdctl/);
    };
    const apiServer = manifest.replace('etcd', 'kube-apiserver');
    await nodes.on('cp1', `cp ${apiServer} /var/tmp/good; sed -i 's/:2379/:2397/' ${apiServer}`);
    await expectCause('api-server-setting cp1');
    await expectHealth(/wrong --etcd-servers/);
    await nodes.on('cp1', `cp /var/tmp/good ${apiServer}`);

    await nodes.on('cp2', `systemctl stop containerd; ${killEtcd}`);
    const { report } = await expectCause('service-stopped cp2');
    assert.match(report, /the unit containerd is not active/);
    assert.doesNotMatch(await run(`diagnose ${allHosts} --all`), /didn't provide a certificate/);
    await expectHealth(/containerd/);
    await nodes.on('cp2', 'systemctl start containerd; systemctl restart kubelet');
    await nodes.on('cp1', untilAllServe);

    // While cp1 is down, a lease could expire on the others. Their data would then differ, which is a different fault.
    await nodes.on('cp2', stopEtcd);
    await nodes.on('cp3', stopEtcd);
    await nodes.on('cp1', whileDown(`sed -i '/- --data-dir/a\\    - --force-new-cluster' ${manifest}`));
    await nodes.on('cp1', `timeout 120 sh -c 'until ${etcdctl} endpoint health; do sleep 1; done'`);
    await onEach(['cp2', 'cp3'], 'systemctl start kubelet');
    const { commands } = await expectCause('forced-new-cluster cp1');
    await expectHealth(/--force-new-cluster/);
    await repair(`${allHosts} --replace cp2,cp3 --yes --confirm cp2-cp3`, refused('has the flag --force-new-cluster'));
    await paste(commands);
    await eventually(
      'the offer',
      async () => assert.match(await run(`diagnose ${allHosts}`), /--replace cp2,cp3/),
      kubeletPatience,
    );
    await repair(`${allHosts} --replace cp2,cp3 --yes --confirm cp2-cp3`, repaired);
  });

  it('does not finish an interrupted restore over writes of the last seconds', async () => {
    await nodes.on('desk', 'etcdscope snapshot save /root/backup.db --ssh cp1');
    const hasStopped =
      '[ "$(ssh cp3 sudo grep -c stopped- /var/lib/etcdscope/journal)" -gt 0 ] && ! ssh cp2 pgrep -x etcd';
    await interrupt(`${allHosts} --from /root/backup.db --yes --confirm cp1`, 'Stop etcd', hasStopped);
    const parked = '/etc/kubernetes/stopped/etcd.yaml';
    await onEach(
      members,
      `flock /var/lib/etcdscope/lock true; [ ! -e ${parked} ] || mv ${parked} ${manifest}; systemctl restart kubelet`,
    );
    await nodes.on('cp1', `${untilAllServe}; for n in $(seq 50); do ${etcdctl} put /later $n; done; sleep 1`);
    await onEach(members, stopEtcd);
    await repair(`${allHosts} --yes --confirm cp1`, refused('accepted writes since'));
  });

  for (const set of ['uutils', 'BusyBox'] as const) {
    it(`replaces a member and restores a backup with ${set}`, async () => {
      await installToolSet(set, join(nodes.share, set), `/opt/${set}`);
      // The folder comes first in the PATH of sudo.
      await onEach(
        members,
        `cp -a /share/${set} /opt/; chmod -R a+rX /opt/${set}; cp -a /opt/${set}/bin/* /usr/local/sbin/`,
      );
      assert.match(await nodes.on('desk', 'ssh cp3 sudo df --version 2>&1 || true'), new RegExp(set));
      await nodes.on('desk', 'etcdscope snapshot save /root/backup.db --ssh cp1; kubectl create namespace later');
      await nodes.on('cp3', corruptDatabase);
      await expectCause('db-damaged cp3');
      await nodes.on('cp3', 'mv /usr/bin/namei /root');
      await repair(`${allHosts} --yes`, refused('programs that cp3 lacks: namei'));
      await nodes.on('cp3', 'mv /root/namei /usr/bin');
      await repair(`${allHosts} --yes`, repaired);
      await repair(`${allHosts} --from /root/backup.db --yes --confirm cp1`, repaired);
      assert.doesNotMatch(await nodes.on('desk', 'kubectl get namespaces'), /later/);
    });
  }
});
