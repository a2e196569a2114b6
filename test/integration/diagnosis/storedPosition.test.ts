import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { bytesFromText } from '#core/base/bytes';
import { compareData, openStoredMember, readServedData } from '#core/diagnosis/memberPosition';
import type { EtcdStore } from '#core/etcd/etcdStore';
import type { NodeShell } from '#core/nodes/nodeShell';
import { checkFreeSpace } from '#core/nodes/scriptGuards';
import { type ServiceNode, type ServiceNodes, startServiceNodes } from '#test/support/etcd/serviceNodes';
import { openSoon } from '#test/support/etcd/withEtcd';
import { installToolSet, toolSets } from '#test/support/nodes/toolSets';
import { orSkip } from '#test/support/reach/debianPrograms';
import { seededRandom } from '#test/support/seededRandom';
import { skip } from '#test/support/skip';
import { temporaryFolder } from '#test/support/temporaryFolder';

/** Runs each script in a shell of this machine, with the programs of a folder first. */
function localShell(tools = '/nowhere'): NodeShell {
  const env = { PATH: `${tools}/bin:/usr/bin:/bin` };
  return {
    run: async script => {
      const { status, stdout } = spawnSync('/bin/sh', ['-c', `exec 2>&1; ${script}`], { env, encoding: 'utf8' });
      return { isSuccess: status === 0, output: stdout };
    },
    close: async () => undefined,
  };
}

describe('the position in the files of a member @newEtcd', function () {
  this.timeout(180_000);
  const { signal } = new AbortController();
  let cluster: ServiceNodes;
  let node: ServiceNode;
  let store: EtcdStore;

  beforeEach(async function () {
    if (process.platform !== 'linux') {
      skip(this, 'the commands are for Linux');
    }
    cluster = await startServiceNodes(1);
    [node] = cluster.nodes;
    store = await openSoon(node.clientUrl);
  });
  afterEach(async () => {
    store?.close();
    await cluster?.stop();
  });

  const open = (name = 'data', shell = localShell()) => openStoredMember(shell, join(node.folder, name, 'member'));

  async function whileStopped(commands: string): Promise<void> {
    store.close();
    await node.shell(`systemctl stop etcd; cd "$NODE"; ${commands}; systemctl start etcd`);
    await cluster.untilHealthy(1);
    store = await openSoon(node.clientUrl);
  }

  /** Some values span many pages, and some are zeros, like the unused part of the log. */
  async function writeAtRandom(seed: number, count: number): Promise<void> {
    const random = seededRandom(seed);
    for (let done = 0; done < count; done++) {
      const key = bytesFromText(`/app/${random.below(40)}`);
      const size = random.below(30) === 0 ? random.below(1_400_000) : random.below(3000);
      if (random.below(6) === 0) {
        await store.delete(key);
      } else {
        await store.put(key, new Uint8Array(size).fill(random.below(2) * seed));
      }
    }
  }

  async function expectStatus(shell: NodeShell): Promise<void> {
    const { header, raftIndex } = await store.status();
    await whileStopped('rm -rf copy; cp -a data copy');
    assert.deepEqual(await (await open('copy', shell)).readPosition(), {
      memberId: header.memberId.toString(16),
      clusterId: header.clusterId.toString(16),
      commitIndex: Number(raftIndex),
      revision: header.revision,
      memberCount: 1,
    });
    await node.shell('truncate -s 0 "$NODE/copy/member/snap/db"');
    const { commitIndex, revision } = await (await open('copy', shell)).readPosition();
    assert.deepEqual([commitIndex, revision], [Number(raftIndex), undefined]);
  }

  it('is what the member has reported, after any writes and a compaction @slow', async () => {
    for (const [seed, count] of [0, 3, 50, 400, 2000].entries()) {
      await writeAtRandom(seed, count);
      await expectStatus(localShell());
    }
    await node.shell(
      `etcdctl del --prefix /app/; etcdctl compact --physical ${(await store.status()).header.revision + 1n}`,
    );
    await expectStatus(localShell());
  });

  for (const set of toolSets) {
    it(`is read with ${set}, which also measures the free space${set === 'GNU' ? '' : ' @slow'}`, async function () {
      const tools = temporaryFolder();
      await orSkip(this, installToolSet(set, tools));
      await writeAtRandom(1, 60);
      await expectStatus(localShell(tools));
      const measure = async (bytes: number, first = '') => {
        const commands = checkFreeSpace(`${tools}/not/yet`, bytes).map(command => `{ ${command}; }`);
        return (await localShell(tools).run(`fail() { echo "$1"; exit 1; }; ${first}${commands.join(' && ')}`)).output;
      };
      assert.equal(await measure(1), '');
      assert.match(await measure(2 ** 52), /requires \d+ MiB of free space, and has \d+ MiB/);
      assert.match(await measure(1, 'df() { false; }; '), /could not be measured/);
    });
  }

  it('shows whether two histories are the same, against a member that serves and against files @slow', async () => {
    await writeAtRandom(1, 300);
    await whileStopped('cp -a data common');
    await writeAtRandom(2, 100);
    await whileStopped('mv data lost; cp -a common data');
    const compare = async (name: string) => {
      const member = await open(name);
      const position = await member.readPosition();
      await whileStopped('rm -rf copy; cp -a data copy');
      const served = (await readServedData(store, signal)) ?? assert.fail();
      const other = await open('copy');
      const stored = { ...served, hasWrite: other.hasWrite.bind(other) };
      const results = [await compareData(member, position, served), await compareData(member, position, stored)];
      return results.map(({ history }) => history);
    };
    assert.deepEqual(await compare('lost'), ['same', 'same']);
    for (const count of [5, 200]) {
      await writeAtRandom(3, count);
      assert.deepEqual([await compare('lost'), await compare('common')].flat(), [
        'diverged',
        'diverged',
        'same',
        'same',
      ]);
    }
    await node.shell(`etcdctl compact --physical ${(await store.status()).header.revision}`);
    assert.deepEqual([await compare('lost'), await compare('common')].flat(), Array(4).fill(undefined));
  });

  it('is unknown for files that are missing, cut off or not regular', async () => {
    await writeAtRandom(1, 20);
    await whileStopped(
      'cp -a data cut; truncate -s 9000 cut/member/snap/db; rm -r cut/member/wal; mkdir -p pipe/member/snap; mkfifo pipe/member/snap/db',
    );
    for (const name of ['missing', 'cut', 'pipe']) {
      const { memberId, revision } = await (await open(name)).readPosition();
      assert.deepEqual([memberId, revision], [undefined, undefined], name);
    }
  });
});
