import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, readdirSync, rmSync } from 'node:fs';
import { distributionOf } from '#core/nodes/distributions';
import { systems } from '#core/nodes/nodeSetup';
import { type NodeStep, type StepKind, stepsOn } from '#core/nodes/nodeStep';
import { restorePhases } from '#core/nodes/planRestore';
import { printSteps } from '#report/printSteps';
import { skip } from '#test/support/skip';
import { addressOf, printRejoin, printRestore, restoredRevision, setupOf } from '#test/support/standIns/printedPlans';
import { type Answer, type Call, StandInShell, shells } from '#test/support/standIns/standInShell';

describe('the plans of every system', () => {
  const disruptive: readonly StepKind[] = ['stop', 'stopApiServer', 'setAside', 'resetCluster', 'removeMember'];

  function assertChecksFirst(steps: readonly NodeStep[]): void {
    const first = steps.findIndex(({ kind }) => disruptive.includes(kind));
    const before = steps.slice(0, first);
    for (const { kind, node } of steps.slice(first)) {
      const has = (wanted: StepKind) => before.some(step => step.kind === wanted && step.node.host === node.host);
      assert.ok(!kind.startsWith('check'), kind);
      assert.ok(has('checkTools') || has('requireMajority'), `${kind} on ${node.host}`);
      assert.ok(kind !== 'requireMajority' || has(kind), kind);
      assert.ok(kind !== 'awaitKubectl' || has('checkKubectl'), kind);
      assert.ok(kind !== 'createJoinToken' || has('checkAccess'), kind);
    }
  }

  for (const system of systems) {
    it(`check each node of ${system} before they stop anything`, () => {
      const nodes = [setupOf(system, 1), setupOf(system, 2), setupOf(system, 3)] as const;
      const needs = { bytes: 1, release: '3.6', keyNames: [] };
      const { planRestore, planRejoin } = distributionOf({ system });
      const phases = planRestore({ nodes, apiServers: nodes, file: 'a', needs, bump: 1n, minRevision: 1n });
      assertChecksFirst(restorePhases.flatMap(phase => phases[phase] ?? []));
      for (const isServing of [true, false, undefined]) {
        assertChecksFirst(
          planRejoin({ node: nodes[0], membership: 'listed', isServing, through: ['a', 'b'], others: nodes.slice(1) }),
        );
      }
    });
  }
});

describe('printed steps, with stand-ins for the programs of a node @slow', function () {
  this.timeout(60_000);
  const addresses = [1, 2, 3].map(addressOf);
  let changes: string[];
  let count = 0;
  before(function () {
    if (shells.length === 0) {
      skip(this, 'the stand-ins require Linux');
    }
  });

  function create(programs: readonly string[], answer: (call: Call) => Answer): StandInShell {
    changes = [];
    const shell = new StandInShell(shells[count++ % shells.length] ?? '', answer);
    shell.addMachine('local', []);
    for (const address of addresses) {
      shell.addMachine(address, ['flock', 'sync', ...programs]);
    }
    return shell;
  }

  async function assertRefuses(shell: StandInShell, blocks: readonly string[], message: RegExp): Promise<void> {
    const { isSuccess, output } = await shell.pasteAll(blocks);
    assert.deepEqual([isSuccess, changes], [false, []], output);
    assert.match(output, message);
  }

  it('continue after the data was set aside, and leave the new data alone', async () => {
    const shell = create([], () => '');
    const node = setupOf('systemd', 1);
    const blocks = printSteps(stepsOn({ ...node, system: 'other' }, 'prepare', 'setAside', 'resumeProcess'), 'run');
    shell.write(node.host, '/var/lib/etcd/member/snap/db', 'old');
    assert.equal((await shell.pasteAll(blocks)).isSuccess, false);
    shell.write(node.host, '/var/lib/etcd/member/snap/db', 'new');
    shell.addStandIn(node.host, '/bin/pkill');
    assert.equal((await shell.pasteAll(blocks)).isSuccess, true);
    assert.match((await shell.pasteAll(blocks)).output, /already carried out/);
    assert.deepEqual(
      ['member.before-run', 'member'].map(name => shell.read(node.host, `/var/lib/etcd/${name}/snap/db`)),
      ['old', 'new'],
    );
  });

  describe('of k0s', () => {
    function createK0s(): StandInShell {
      const shell: StandInShell = create(['systemctl', 'journalctl', 'mountpoint'], ({ machine, program, args }) => {
        if (['stop', 'restore'].includes(args[0] ?? '') || args[1] === 'leave') {
          changes.push(`${args[0]} ${machine}`);
        }
        if (program === 'mountpoint') {
          return { error: '' };
        }
        return args[0] === 'show'
          ? `{ path=k0s ; argv[]=k0s controller --token-file=${shell.path(machine, '/etc/k0s/token')} ; }\n`
          : `{"resourceVersion":"${restoredRevision}"}\n`;
      });
      for (const address of addresses) {
        shell.addStandIn(address, '/usr/local/bin/k0s');
        shell.write(address, '/etc/k0s/k0s.yaml', 'spec: {}');
        shell.write(address, '/var/lib/k0s/pki/ca.key', 'a key');
        shell.write(address, '/var/lib/k0s/etcd/member/snap/db', 'old');
      }
      return shell;
    }
    const plan = (shell: StandInShell) =>
      printRestore(shell, { system: 'k0s', members: 3, content: 'snapshot' }).blocks;

    it('restore once, although the first start fails', async () => {
      const shell = createK0s();
      const blocks = plan(shell);
      shell.intercept = ({ args }) => (args[0] === 'start' ? { error: 'it has failed' } : undefined);
      await shell.pasteAll(blocks);
      shell.intercept = undefined;
      const { isSuccess, output } = await shell.pasteAll(
        blocks.slice(blocks.findIndex(each => /k0s restore/.test(each))),
      );
      assert.ok(isSuccess, output);
      assert.deepEqual(changes, [...addresses.map(address => `stop ${address}`), 'restore 10.0.0.1']);
    });

    it('stop nothing without ssh to a controller that must join', async () => {
      const shell = createK0s();
      shell.unreachable.add('10.0.0.3');
      await assertRefuses(shell, plan(shell), /requires ssh/);
    });

    for (const [path, message] of [
      ['/bin/flock', /flock is not installed/],
      ['/bin/install', /install is not installed/],
      ['/etc/k0s', /folder of the token file/],
    ] as const) {
      it(`stop nothing without ${path}`, async () => {
        const shell = createK0s();
        rmSync(shell.path('10.0.0.3', path), { recursive: true });
        await assertRefuses(shell, plan(shell), message);
      });
    }

    it('stop no member for a replacement if the other controller has no quorum', async () => {
      const shell = createK0s();
      shell.intercept = ({ args }) => (args.includes('--raw=/readyz/etcd') ? { error: 'timeout' } : undefined);
      await assertRefuses(shell, printRejoin('k0s'), /no quorum/);
    });
  });

  describe('of OpenShift', () => {
    const configMaps = '/etc/kubernetes/static-pod-resources/etcd-certs/configmaps';
    const files = ['etcd-scripts/etcd.env', 'etcd-scripts/etcd-common-tools', 'restore-etcd-pod/pod.yaml'];

    async function createOpenShift(): Promise<{ shell: StandInShell; blocks: readonly string[] }> {
      const shell = create(['crictl', 'podman'], ({ machine, program }) => {
        if (program.endsWith('.sh')) {
          changes.push(`${program} ${machine}`);
        }
        return '';
      });
      for (const address of addresses) {
        shell.addStandIn(address, '/usr/local/bin/cluster-restore.sh');
        shell.addStandIn(address, '/usr/local/bin/disable-etcd.sh');
        mkdirSync(shell.path(address, '/var/log/pods'), { recursive: true });
        for (const file of files) {
          shell.write(address, `${configMaps}/${file}`, '');
        }
      }
      const [upload = '', ...blocks] = printRestore(shell, { system: 'openshift', members: 3, content: 'a' }).blocks;
      await shell.paste(upload);
      const works = shell.path('10.0.0.1', '/var/lib/etcdscope');
      const archive = `${works}/${readdirSync(works)[0]}/static_kuberesources_1.tar.gz`;
      execFileSync('tar', ['-C', shell.path('10.0.0.1', '/etc/kubernetes'), '-czf', archive, 'static-pod-resources']);
      return { shell, blocks };
    }

    it('run the scripts of its operator once', async () => {
      const { shell, blocks } = await createOpenShift();
      const { isSuccess, output } = await shell.pasteAll(blocks);
      assert.ok(isSuccess, output);
      for (const block of blocks) {
        await shell.paste(block);
      }
      assert.deepEqual(changes, [
        'disable-etcd.sh 10.0.0.2',
        'disable-etcd.sh 10.0.0.3',
        'cluster-restore.sh 10.0.0.1',
      ]);
    });

    for (const file of files) {
      it(`stop nothing without ${file}`, async () => {
        const { shell, blocks } = await createOpenShift();
        rmSync(shell.path('10.0.0.1', `${configMaps}/${file}`));
        await assertRefuses(shell, blocks, /scripts of OpenShift require/);
      });
    }

    it('stop nothing if the script would refuse a file in the data directory', async () => {
      const { shell, blocks } = await createOpenShift();
      const script = '/usr/local/bin/cluster-restore.sh';
      shell.write('10.0.0.1', script, `${shell.read('10.0.0.1', script)}# folder is not empty\n`);
      shell.write('10.0.0.1', '/var/lib/etcd/snapshot.db', '');
      await assertRefuses(shell, blocks, /snapshot\.db\nMove the files above/);
    });
  });
});
