import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { bytesFromText } from '#core/base/bytes';
import { collectMembers } from '#core/health/collectMembers';
import { saveSnapshot } from '#core/operations/saveSnapshot';
import { etcdctlCommand } from '#report/etcdctlCommand';
import { openClusterSource } from '#sources/openCluster';
import { connectionThroughSsh } from '#sources/tunnels/foundConnection';
import { runCommandLine } from '#test/support/commandLine';
import { rejectsWith } from '#test/support/etcd/rejectsWith';
import { eventually } from '#test/support/eventually';
import { run } from '#test/support/processes';
import { orSkip } from '#test/support/reach/debianPrograms';
import { controllers, type LoopbackNodes, quotaBytes, startLoopbackNodes } from '#test/support/reach/loopbackNodes';
import { temporaryFolder } from '#test/support/temporaryFolder';

const through = (...hosts: readonly string[]) => hosts.flatMap(host => ['--ssh', host]);
const throughAll = through(...controllers);
const patient = { timeoutMilliseconds: 30_000 };

/** Starts the nodes for a suite. Its judge is etcdctl on each node. */
function useNodes(options?: Parameters<typeof startLoopbackNodes>[0]) {
  let nodes: LoopbackNodes;
  let folder: string;
  before(async function () {
    folder = temporaryFolder();
    nodes = await orSkip(this, startLoopbackNodes(options));
  });
  after(async () => {
    await nodes?.stop();
  });
  const readField = async (node: string, name: string) => {
    const fields = await nodes.shell(node, 'etcdctl endpoint status -w fields');
    return BigInt(new RegExp(`"${name}" : (\\d+)`).exec(fields)?.[1] ?? assert.fail(fields));
  };
  return {
    nodes: () => nodes,
    inFolder: (name: string) => join(folder, name),
    readField,
    /** Returns the output and the errors of a command that must end with this code. */
    etcdscope: async (args: readonly string[], expected = 0) => {
      const { code, stdout, stderr } = await runCommandLine(args, { PATH: nodes.path });
      assert.equal(code, expected, stdout + stderr);
      return stdout + stderr;
    },
    fill: async () => {
      const put = 'head -c 300000 /dev/zero | tr "\\0" x | etcdctl put big';
      await nodes.shell('cp1', `for count in $(seq 100); do ${put} || break; done`);
      assert.match(await nodes.shell('cp1', 'etcdctl alarm list'), /NOSPACE/);
    },
    assertFreed: async () => {
      for (const node of controllers) {
        assert.ok((await readField(node, 'DBSize')) < quotaBytes / 4, `${node} is not defragmented`);
        await nodes.shell(node, 'etcdctl put proof written');
        assert.doesNotMatch(await nodes.shell(node, 'etcdctl alarm list'), /NOSPACE/);
      }
    },
  };
}

describe('members that all advertise 127.0.0.1 @slow', function () {
  this.timeout(180_000);
  const { nodes, inFolder, readField, etcdscope, fill, assertFreed } = useNodes();
  const open = async () => {
    const programs = { environment: { ...process.env, PATH: nodes().path } };
    return openClusterSource(await connectionThroughSsh(controllers, { programs }), {}, { programs });
  };

  it('are each found on their node, whatever the order and the names of the hosts', async () => {
    const output = await etcdscope(['members', ...through('cp3', 'cp1', 'cp2', 'cp1-again', 'cp3')]);
    assert.match(output, /All 3 voting members reachable/);
    for (const node of controllers) {
      const id = (await readField(node, 'MemberID')).toString(16);
      assert.match(output, new RegExp(`${node} +0*${id} .* via ${node}`));
    }
    assert.doesNotMatch(output, /different member|Notes/);
  });

  it('are compared by the health check', async () => {
    const output = await etcdscope(['health', '--all', ...throughAll]);
    assert.match(output, /Hash +(\w+) +\1 +\1/);
    assert.match(output, /All advertised client URLs lead to their members/);
  });

  it('are said to need their own hosts, if there is only one', async () => {
    await fill();
    const commands = [
      [['members'], 1],
      [['health'], 1],
      [['free-space'], 2],
      [['defragment', 'cp1'], 2],
      [['disarm'], 2],
      [['repair'], 2],
      [['snapshot', 'save', inFolder('never.db'), '--member', 'cp2'], 2],
    ] as const;
    for (const [args, code] of commands) {
      const output = await etcdscope([...args, ...through('cp1')], code);
      assert.match(output, /listens only on its own node/);
      assert.doesNotMatch(output, /load balancer|Add (the|its|their) endpoint/);
    }
  });

  it('are freed by the steps of a diagnosis, each of which runs only on its node', async () => {
    const output = await etcdscope(['diagnose', '--all', ...throughAll], 1);
    const scripts = [...output.matchAll(/# On (\w+), as root:\n( *\(\n.*?\n *\))\n/gs)];
    assert.deepEqual(scripts.map(([, node]) => node).sort(), controllers, output);
    // The scripts check for the program and the unit of k0s, which these nodes lack.
    const placePrograms = `mount -t tmpfs -o mode=755 none /usr/local/bin
      for name in k0s systemctl journalctl; do install /bin/true /usr/local/bin/$name; done`;
    await Promise.all(controllers.map(node => nodes().shell(node, placePrograms)));
    const asUser = (script = '') => `unset \${!ETCDCTL_@}; PATH=/usr/local/bin:$PATH\n${script}`;
    const [, , ofOther] = scripts.find(([, node]) => node !== 'cp1') ?? [];
    await assert.rejects(nodes().shell('cp1', asUser(ofOther)), /\nThe expected member does not answer here/);
    for (const [, node = '', script] of scripts) {
      await nodes().shell(node, asUser(script));
    }
    await assertFreed();
  });

  it('are freed by the commands of the health check', async () => {
    await fill();
    const output = await etcdscope(['health', ...throughAll], 1);
    const commands = /^ *revision=\$\(ssh.*?alarm list$/ms.exec(output)?.[0] ?? assert.fail(output);
    await run('sh', ['-ec', commands], { environment: { PATH: nodes().path } });
    await assertFreed();
  });

  for (const command of ['free-space', 'repair']) {
    it(`are freed by ${command}`, async () => {
      await fill();
      await etcdscope([command, '--yes', ...throughAll]);
      await assertFreed();
    });
  }

  it('are defragmented one at a time, and disarmed', async () => {
    await fill();
    await nodes().shell('cp1', `etcdctl compact --physical ${await readField('cp1', 'Revision')}`);
    await etcdscope(['defragment', 'cp2', '--yes', ...throughAll]);
    const sizes = await Promise.all(controllers.map(node => readField(node, 'DBSize')));
    assert.deepEqual(
      sizes.map(size => size < quotaBytes / 4),
      [false, true, false],
    );
    await etcdscope(['defragment', '--yes', ...throughAll]);
    await etcdscope(['disarm', '--yes', ...throughAll]);
    await assertFreed();
  });

  it('send a snapshot only if the chosen member answers', async () => {
    await etcdscope(['snapshot', 'save', inFolder('cp3.db'), '--member', 'cp3', ...throughAll]);
    const { store, close } = await open();
    const options = { member: store.endpoints[0], memberId: await readField('cp3', 'MemberID') };
    const saving = saveSnapshot(store, inFolder('wrong.db'), options).finally(close);
    await rejectsWith(saving, 'operation.badInput', { reason: 'otherMember' });
  });

  it('get the arguments of a printed command unchanged', async () => {
    const value = "it's $(id) & more";
    const { configuration, close } = await open();
    close();
    const command = etcdctlCommand(['put', 'a b', value], configuration);
    await run('sh', ['-ec', command], { environment: { PATH: nodes().path } });
    assert.equal(await nodes().shell('cp2', "etcdctl get 'a b' --print-value-only"), `${value}\n`);
  });

  it('are protected by a read-only connection, also through a different node', async () => {
    const settings = inFolder('settings.json');
    for (const ssh of ['cp3', ['elsewhere', 'root@10.121.0.2']]) {
      const connection = { name: 'live', endpoints: ['https://127.0.0.1:2379'], ssh, readOnly: true };
      await writeFile(settings, JSON.stringify({ 'etcdscope.connections': [connection] }));
      const output = await etcdscope(['put', 'key', 'value', '--yes', '--settings', settings, ...through('cp1')], 2);
      assert.match(output, /read-only/);
    }
  });

  it('are not mixed with a different cluster', async () => {
    for (const hasOtherCa of [false, true]) {
      const name = hasOtherCa ? 'foreign' : 'sibling';
      await nodes().addStranger(name, { hasOtherCa });
      const output = await etcdscope(['put', 'mixed', 'value', '--yes', ...throughAll, ...through(name)], 2);
      assert.match(output, new RegExp(`${name} lead to different clusters`));
      await nodes().powerOff(name);
    }
    assert.equal(await nodes().shell('cp1', 'etcdctl get mixed'), '');
  });

  it('stay reachable while the first host is down, which is one unreachable member', async () => {
    const { store, close } = await open();
    try {
      await store.memberAccess.status(store.endpoints[0] ?? '', patient);
      await nodes().powerOff('cp1');
      await eventually('a leader', () =>
        nodes()
          .shell('cp2', 'etcdctl put after down --command-timeout=2s')
          .then(Boolean, () => false),
      );
      assert.equal((await store.range({ key: bytesFromText('after') })).count, 1);
      const { quorum, unmatchedEndpoints } = await collectMembers(store);
      assert.deepEqual([quorum?.reachable, quorum?.notAsked, unmatchedEndpoints], [2, 0, []]);
    } finally {
      close();
    }
    const output = await etcdscope(['members', ...through('cp1-again', 'cp2', 'cp3')], 1);
    assert.match(output, /2 of 3 voting members reachable; if one more fails/);
    assert.match(output, /cp1 .*Tunnel is down/);
  });
});

describe('several hosts of members that advertise their nodes @slow', function () {
  this.timeout(180_000);
  const { nodes, etcdscope, fill, assertFreed } = useNodes({ advertisesNode: true });
  const named = ['--tls-server-name', 'localhost'];

  it('also lead to the member that has no host', async () => {
    await fill();
    await etcdscope(['free-space', '--yes', ...named, ...through('cp1', 'cp2')]);
    await assertFreed();
  });

  it('lead to the member of a host that cannot be reached', async () => {
    const output = await etcdscope(['members', ...named, ...through('nowhere', 'cp1')]);
    assert.match(output, /All 3 voting members reachable/);
  });

  it('advise no change of an endpoint because of a mistyped host', async () => {
    const health = await etcdscope(['health', '--all', ...named, ...through('cp1', 'nowhere')]);
    assert.match(health, /No member answers through ssh to nowhere.*Check its name/s);
    assert.doesNotMatch(health, /Remove the endpoint/);
  });

  it('show a node that is down', async () => {
    await nodes().powerOff('cp1');
    await eventually('a leader', () =>
      nodes()
        .shell('cp2', 'etcdctl put after down --command-timeout=2s')
        .then(Boolean, () => false),
    );
    const output = await etcdscope(['members', ...named, ...throughAll], 1);
    assert.match(output, /2 of 3 voting members reachable; if one more fails/);
    assert.doesNotMatch(output, /^ +127\.0\.0\.1/m);
    assert.match(await etcdscope(['members', ...named, ...through('cp2', 'cp3', 'nowhere')], 1), /via nowhere/);
  });
});
