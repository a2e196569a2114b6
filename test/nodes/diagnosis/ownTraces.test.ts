import assert from 'node:assert/strict';
import { type Nodes, startNodes } from '#test/support/nodes/startNodes';
import { orSkip } from '#test/support/reach/debianPrograms';
import { listReadingCommands } from '#test/support/readingCommands';

describe('reading on a real node', () => {
  let nodes: Nodes;
  before(async function () {
    nodes = await orSkip(this, startNodes());
    await nodes.reset(1);
  });
  after(() => nodes?.stop());

  it('leaves nothing that a diagnosis reports', async () => {
    assert.match(await nodes.on('cp1', 'etcdscope get ns'), /kube-system/);
    for (const line of await listReadingCommands()) {
      // Some examples name keys or files that do not exist here.
      await nodes.on('cp1', `cd /root; etcdscope ${line} </dev/null >/dev/null 2>&1 || true`);
    }
    await nodes.on('cp1', 'for _ in 1 2 3; do runuser -u nobody -- /share/etcdscope get ns 2>&1 || true; done');
    assert.doesNotMatch(
      await nodes.on('cp1', 'cat /var/log/pods/*_etcd-*/etcd/*.log'),
      /not look like a TLS handshake/,
    );
    const { causes, verdict } = JSON.parse(
      await nodes.on('cp1', 'etcdscope diagnose -o json </dev/null || [ $? = 1 ]'),
    );
    assert.deepEqual([causes, verdict.sentence], [[], 'No fault found']);
  });
});
