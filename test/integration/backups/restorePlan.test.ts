import assert from 'node:assert/strict';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { bytesFromText } from '#core/base/bytes';
import { openEtcd } from '#core/etcd/openEtcd';
import type { ReportView } from '#report/reportView';
import { runCommandLine } from '#test/support/commandLine';
import { rejectsWith } from '#test/support/etcd/rejectsWith';
import { type ServiceNodes, startServiceNodes } from '#test/support/etcd/serviceNodes';
import { skip } from '#test/support/skip';

const key = bytesFromText('/key');

describe('a restore plan that is carried out as printed @newEtcd @slow', function () {
  this.timeout(120_000);
  let cluster: ServiceNodes;
  const backup = () => join(cluster.folder, 'backup.db');

  before(function () {
    if (process.platform !== 'linux') {
      skip(this, 'the commands are for Linux');
    }
  });
  afterEach(() => cluster?.stop());

  async function plan(...options: readonly string[]): Promise<readonly string[]> {
    const { stdout } = await runCommandLine([
      'snapshot',
      'restore-plan',
      backup(),
      '--system=systemd',
      '-o',
      'json',
      ...options,
    ]);
    return (JSON.parse(stdout) as ReportView).sections.flatMap(({ commands = [] }) => commands);
  }

  /** Runs a block on the node that its work folder names. All of them share this machine. */
  async function paste(block = '', node = cluster.nodes.find(({ name }) => block.includes(`-${name}`))): Promise<void> {
    if (node) {
      const completed = block.replaceAll('NODE_ADDRESS', '127.0.0.1').replace(/^data=.*/m, `data=${node.folder}/data`);
      await node.shell(completed);
    } else {
      assert.equal((await runCommandLine(block.split('\netcdscope ')[1]?.split(' ') ?? [])).code, 0);
    }
  }

  async function pasteAll(blocks: readonly string[]): Promise<void> {
    for (const block of blocks) {
      await paste(block);
    }
  }

  async function expectRestored(count: number, seen: bigint): Promise<void> {
    await cluster.untilHealthy(count);
    const store = await openEtcd({ endpoints: [cluster.nodes[0].clientUrl] });
    try {
      assert.ok((await store.put(key, bytesFromText('value'))).revision > seen + 1_000_000_000n);
      assert.equal((await store.members()).length, count);
      await rejectsWith(store.range({ key, revision: seen }), 'revision.compacted');
    } finally {
      store.close();
    }
  }

  it('brings three members back, one of them on a new disk, and keeps the old data', async () => {
    cluster = await startServiceNodes(3);
    const [first, second, third] = cluster.nodes;
    await first.shell(`etcdctl snapshot save ${backup()} && etcdctl put /key later`);
    await third.shell('systemctl stop etcd; rm -r "$NODE/data"');
    const blocks = await plan(`--endpoints=${first.clientUrl}`);
    const stop = blocks.find(block => block.includes('systemctl stop'));
    await assert.rejects(paste(stop), /not the next block/);
    await assert.rejects(
      paste(
        blocks.find(block => block.includes('--name=m1')),
        second,
      ),
      /does not have the peer URL/,
    );
    await pasteAll(blocks);
    await assert.rejects(paste(stop), /not the next block/);
    await expectRestored(3, 3n);
    assert.match((await readdir(join(first.folder, 'data'))).join(), /member\.before-/);
  });

  it('leaves out members that are gone, and disarms the alarm in the file', async () => {
    cluster = await startServiceNodes(2, { 'quota-backend-bytes': '2000000' });
    const [first, second] = cluster.nodes;
    await first.shell(
      `while head -c 200000 /dev/zero | etcdctl put /large; do :; done; etcdctl snapshot save ${backup()}`,
    );
    await second.shell('systemctl stop etcd');
    await pasteAll(await plan('--gone=m2'));
    await expectRestored(1, 3n);
  });

  it('stops nothing if the copy is corrupted', async () => {
    cluster = await startServiceNodes(1);
    const [first] = cluster.nodes;
    await first.shell(`etcdctl snapshot save ${backup()}`);
    const blocks = await plan(`--cluster=${first.clientUrl}`);
    const copied = blocks.findIndex(block => block.includes('\nssh ')) + 1;
    const [prepare, ...later] = blocks.slice(copied);
    await pasteAll(blocks.slice(0, copied));
    await first.shell('truncate -s -4096 /var/lib/etcdscope/*/snapshot.db');
    await assert.rejects(paste(prepare), /missing or corrupted/);
    for (const block of later) {
      await assert.rejects(paste(block));
    }
    await cluster.untilHealthy(1);
  });
});
