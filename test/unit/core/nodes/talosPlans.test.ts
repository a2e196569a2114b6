import assert from 'node:assert/strict';
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { skip } from '#test/support/skip';
import { printRejoin, printRestore } from '#test/support/standIns/printedPlans';
import { type Call, shells } from '#test/support/standIns/standInShell';
import { TalosCluster, type TalosNode } from '#test/support/standIns/talosStandIn';

describe('the printed steps for Talos, with a stand-in for talosctl', function () {
  this.timeout(60_000);
  let count = 0;
  before(function () {
    if (shells.length === 0) {
      skip(this, 'the stand-ins require Linux');
    }
  });

  const create = (members: number, common: Partial<TalosNode> = {}) =>
    new TalosCluster(shells[count++ % shells.length] ?? '', members, common);

  /** Returns a cluster without a quorum, and its plan. */
  function prepareRestore(members: number, common: Partial<TalosNode> = {}) {
    const cluster = create(members, { data: 'broken', ...common });
    const plan = printRestore(cluster.shell, { system: 'talos', members, content: 'snapshot', release: '3.6.0' });
    return { cluster, ...plan };
  }

  const restoreOf = ({ nodes }: TalosCluster) => [
    ...nodes.map(({ address, hasPartition }) => `wipe ${hasPartition ? 'ETCD' : 'EPHEMERAL'} of ${address}`),
    'bootstrap 10.0.0.1',
  ];

  async function assertSucceeds({ shell }: TalosCluster, blocks: readonly string[]): Promise<void> {
    const { isSuccess, output } = await shell.pasteAll(blocks);
    assert.ok(isSuccess, output);
  }

  /** Lets the first call of a command fail, with or without its effect, and runs its block again. */
  async function interrupt(cluster: TalosCluster, blocks: readonly string[], command: string, hasEffect: boolean) {
    let hasFailed = false;
    const fail = (call: Call) => {
      if (!call.args.includes(command)) {
        return undefined;
      }
      if (hasEffect && !hasFailed) {
        cluster.answer(call);
      }
      hasFailed = true;
      return { error: 'the connection was lost' };
    };
    for (const block of blocks) {
      cluster.shell.intercept = hasFailed ? undefined : fail;
      if (!(await cluster.shell.paste(block)).isSuccess) {
        cluster.shell.intercept = undefined;
        await assertSucceeds(cluster, [block]);
      }
    }
    assert.ok(hasFailed);
  }

  for (const [release, members, hasPartition] of [
    [15, 1, false],
    [15, 3, false],
    [15, 3, true],
    [14, 3, false],
    [14, 3, true],
    [7, 3, false],
  ] as const) {
    const title = `1.${release} with ${members} nodes${hasPartition ? ' and a partition for etcd' : ''}`;
    it(`restore ${title}, and wipe nothing when they are run again${members > 1 ? ' @slow' : ''}`, async () => {
      const { cluster, blocks } = prepareRestore(members, { release, hasPartition });
      await assertSucceeds(cluster, blocks);
      assert.ok(cluster.nodes.every(({ data }) => data === 'restored'));
      for (const block of blocks) {
        await cluster.shell.paste(block);
      }
      assert.deepEqual(cluster.changes, restoreOf(cluster));
      const copies = readdirSync(cluster.shell.path('local')).filter(name => name.startsWith('etcd-'));
      assert.deepEqual(
        copies.map(name => readFileSync(cluster.shell.path('local', `/${name}/data/member`), 'utf8')),
        cluster.nodes.map(() => 'broken'),
      );
    });
  }

  it('restore a cluster with two releases, a node that still runs, and a new machine @slow', async () => {
    const { cluster, blocks } = prepareRestore(3);
    Object.assign(cluster.node(1), { data: undefined });
    Object.assign(cluster.node(2), { release: 14, data: 'old' });
    await assertSucceeds(cluster, blocks);
    assert.deepEqual(cluster.changes, restoreOf(cluster));
  });

  const obstacles: readonly (readonly [string, RegExp, (cluster: TalosCluster, file: string) => unknown])[] = [
    ['the snapshot is missing', /snapshot is missing/, (_, file) => rmSync(file)],
    ['the snapshot is corrupted', /corrupted/, (_, file) => writeFileSync(file, 'x'.repeat(100))],
    ['talosctl is missing', /talosctl is not installed/, ({ shell }) => rmSync(shell.path('local', '/bin/talosctl'))],
    ['the role may not reset', /not authorized/, cluster => Object.assign(cluster, { role: 'operator' })],
    ['the last node does not answer', /does not answer/, each => Object.assign(each.node(3), { isReachable: false })],
    ['a node has the type init', /controlplane/, each => Object.assign(each.node(3), { type: 'init' })],
    ['a clock is not in sync', /clock/, each => Object.assign(each.node(1), { isTimeSynced: false })],
    ['etcd is too old', /requires etcd 3\.6/, each => Object.assign(each.node(1), { etcdVersion: 'v3.5.21' })],
    ['a node would not join', /initial-cluster/, each => Object.assign(each.node(2), { hasInitialCluster: true })],
    [
      'the volumes cannot be listed',
      /timeout/,
      ({ shell }) => {
        shell.intercept = ({ args }) => (args.includes('volumestatus') ? { error: 'timeout' } : undefined);
      },
    ],
  ];
  for (const [name, message, cause] of obstacles) {
    it(`wipe no node if ${name}, even if the user continues @slow`, async () => {
      const { cluster, blocks, file } = prepareRestore(3, { hasPartition: true });
      cause(cluster, file);
      const { output } = await cluster.shell.pasteAll(blocks);
      for (const block of blocks) {
        await cluster.shell.paste(block);
      }
      assert.deepEqual(cluster.changes, []);
      assert.match(output, message);
    });
  }

  it('restore no node before all are wiped @slow', async () => {
    const { cluster, blocks } = prepareRestore(3, { release: 14 });
    const { isSuccess } = await cluster.shell.pasteAll(blocks.filter(block => !block.includes('10.0.0.3 reset')));
    assert.deepEqual([isSuccess, cluster.changes], [false, restoreOf(cluster).slice(0, 2)]);
  });

  for (const [command, hasEffect] of [
    ['copy', true],
    ['reset', true],
    ['bootstrap', true],
    ['bootstrap', false],
  ] as const) {
    it(`continue a restore after a failure ${hasEffect ? 'after' : 'before'} the ${command} @slow`, async () => {
      const { cluster, blocks } = prepareRestore(3, { release: 14 });
      await interrupt(cluster, blocks, command, hasEffect);
      assert.deepEqual(cluster.changes, restoreOf(cluster));
    });
  }

  it('say how to repeat a reset that has not reached its node @slow', async () => {
    const { cluster, blocks } = prepareRestore(1);
    cluster.shell.intercept = ({ args }) => (args.includes('reset') ? { error: 'timeout' } : undefined);
    const { output } = await cluster.shell.pasteAll(blocks);
    cluster.shell.intercept = undefined;
    rmSync(cluster.shell.path('local', `/${/delete the file (\S+),/.exec(output)?.[1]}`));
    await assertSucceeds(cluster, blocks);
    assert.deepEqual(cluster.changes, restoreOf(cluster));
  });

  const replacement = ['remove 10.0.0.3', 'wipe EPHEMERAL of 10.0.0.3'];

  for (const release of [14, 15]) {
    for (const [name, changes, data] of [
      ['a member that is down', {}, 'broken'],
      ['a member whose ID is unknown', { id: undefined }, 'broken'],
      ['a member that serves', { isServing: true }, 'old'],
      ['a member that was removed', { membership: 'absent', isServing: undefined }, 'broken'],
    ] as const) {
      it(`replace ${name} on 1.${release}, and only once @slow`, async () => {
        const cluster = create(3, { release });
        const isListed = !('membership' in changes);
        cluster.node(3).data = data;
        if (!isListed) {
          cluster.members.delete('10.0.0.3');
        }
        const blocks = printRejoin('talos', changes);
        await assertSucceeds(cluster, blocks);
        await cluster.shell.pasteAll(blocks);
        assert.deepEqual(cluster.changes, replacement.slice(isListed ? 0 : 1));
        assert.ok(cluster.serves(cluster.node(3)));
      });
    }
  }

  for (const [name, number, changes] of [
    ['a second member is down', 2, { data: 'broken' }],
    ['it is healthy again', 3, { data: 'old' }],
    ['it would not join', 3, { hasInitialCluster: true }],
    ['its clock is not in sync', 3, { isTimeSynced: false }],
  ] as const) {
    it(`replace no member if ${name} @slow`, async () => {
      const cluster = create(3);
      cluster.node(3).data = 'broken';
      Object.assign(cluster.node(number), changes);
      const { isSuccess } = await cluster.shell.pasteAll(printRejoin('talos'));
      assert.deepEqual([isSuccess, cluster.changes], [false, []]);
    });
  }

  for (const command of ['remove-member', 'reset']) {
    it(`continue a replacement after a failure after ${command} @slow`, async () => {
      const cluster = create(3);
      cluster.node(3).data = 'broken';
      await interrupt(cluster, printRejoin('talos'), command, true);
      assert.deepEqual(cluster.changes, replacement);
    });
  }
});
