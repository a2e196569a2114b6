import assert from 'node:assert/strict';
import { bytesFromText } from '#core/base/bytes';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { withEtcd } from '#test/support/etcd/index';
import { eventually } from '#test/support/eventually';
import { startTcpProxy } from '#test/support/tcpProxy';
import { FakeConnections } from '#test/unit/browse/fakeConnections';
import { rowTexts } from '#test/unit/browse/treeText';
import { KeyspaceModel } from '#vscode/browse/keyspaceModel';

/** The tree of a real cluster as VS Code shows it. The checks of its connection never find anything. */
class ShownTree {
  private readonly model: KeyspaceModel;
  private rows = '';
  private isOutdated = true;

  constructor(store: EtcdStore) {
    this.model = new KeyspaceModel(new FakeConnections(store), {
      isVisible: () => true,
      delimiterOf: () => '/',
      pageSize: () => 100,
      logProblem: () => undefined,
    });
    this.model.onDidChange(() => {
      this.isOutdated = true;
    });
  }

  /** Resolves when the rows below the connection are as expected. VS Code requests them only after a change. */
  async until(expected: string): Promise<void> {
    await eventually('the rows', async () => {
      if (this.isOutdated) {
        this.isOutdated = false;
        this.rows = (await rowTexts(this.model, this.model.connectionNode('a'))).join();
      }
      assert.equal(this.rows, expected);
      return !this.isOutdated;
    });
  }

  refresh(): Promise<void> {
    return this.model.refresh(this.model.connectionNode('a'));
  }

  dispose(): void {
    this.model.dispose();
  }
}

describe('a connection without rows', function () {
  this.timeout(20_000);

  it('shows the first key that another client writes', () =>
    withEtcd({}, async ({ open }) => {
      const shown = new ShownTree(await open());
      try {
        await shown.until('emptyKeyspace');
        await (await open()).put(bytesFromText('first'), bytesFromText(''));
        await shown.until('first');
      } finally {
        shown.dispose();
      }
    }));

  it('shows its keys after an outage that was over before it was checked', () =>
    withEtcd({}, async ({ etcd, open }) => {
      await (await open()).put(bytesFromText('key'), bytesFromText(''));
      const proxy = await startTcpProxy(Number(new URL(etcd.endpoints[0] ?? '').port));
      const timeouts = { connect: 1000, call: 1000, range: 1000 };
      const shown = new ShownTree(await open({ endpoints: [`http://127.0.0.1:${proxy.port}`], timeouts }));
      try {
        await shown.until('key');
        proxy.stall();
        await shown.refresh();
        await shown.until('problem call.timeout');
        proxy.resume();
        await shown.until('key');
      } finally {
        shown.dispose();
        await proxy.close();
      }
    }));
});
