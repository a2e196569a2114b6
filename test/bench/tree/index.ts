/**
 * What the tree costs a member, and whether it stays usable in a flood, in a real VS Code.
 *
 *   npm run bench -- tree [objects] [seconds] [--beside FOLDER]
 */

import { setTimeout as sleep } from 'node:timers/promises';
import type { Page } from 'playwright-core';
import { bytesFromText } from '#core/base/bytes';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { closeAllEditors, waitForEditorText } from '#test/e2e/support/editor';
import { clickRow } from '#test/e2e/support/pointer';
import { expandRow, goToDirectory, openViewContainer, treeRow } from '#test/e2e/support/tree';
import { openWorkbench } from '#test/e2e/support/workbench';
import { keepWriting } from '#test/support/etcd/keepWriting';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/startEtcd';
import { fillLargeCluster } from '#test/support/largeCluster';
import { repositoryRoot } from '#test/support/repositoryRoot';
import { builds } from '#test/support/sideBySide';
import { startTcpProxy } from '#test/support/tcpProxy';

const print = (figures: object) => console.log(JSON.stringify({ bench: 'tree', ...figures }));

export async function run([objects = '200000', seconds = '90']: readonly string[]): Promise<void> {
  const etcd = await startEtcd({ quota: 16e9 });
  const link = await startTcpProxy(etcd.members[0]?.port ?? 0);
  const store = await openEtcd({ endpoints: etcd.endpoints });
  await fillLargeCluster(etcd.endpoints[0] ?? '', Number(objects), false);
  const writes = await keepWriting(etcd.endpoints, 6, '/registry/leases/load/');
  link.delay(40);
  const connection = { id: 'far', name: 'far', endpoints: [`http://127.0.0.1:${link.port}`], connectOnStart: true };
  try {
    const idle = await measureMember(etcd, Number(seconds));
    const added: number[] = [];
    for (const extension of builds) {
      const { page, close } = await openWorkbench({ extension, settings: { 'etcdscope.connections': [connection] } });
      try {
        await openViewContainer(page, 'etcd');
        await treeRow(page, '/registry').waitFor();
        await sleep(3000);
        await expandRow(treeRow(page, '/registry'));
        await treeRow(page, 'configmaps').waitFor();
        await closeAllEditors(page);
        // The checks that follow connecting are not the work of the tree.
        await sleep(20_000);
        added.push((await measureMember(etcd, Number(seconds))) - idle);
        if (extension === repositoryRoot) {
          await clickInFlood(page, store);
        }
      } finally {
        await close();
      }
    }
    const [own = 0, beside] = added;
    print({
      work: 'milliseconds of the member in a second',
      idle,
      own,
      beside,
      toBeside: beside && own / beside,
      aim: 0.5,
    });
  } finally {
    await writes.stop();
    store.close();
    await link.close();
    await etcd.stop();
  }
}

/** Returns the processor time of the member, in milliseconds for each second. */
async function measureMember({ endpoints }: RunningEtcd, seconds: number): Promise<number> {
  const read = async () => {
    const metrics = await (await fetch(`${endpoints[0]}/metrics`)).text();
    return Number(/^process_cpu_seconds_total (\S+)$/m.exec(metrics)?.[1]);
  };
  const before = await read();
  await sleep(seconds * 1000);
  return (((await read()) - before) * 1000) / seconds;
}

/** Clicks keys while 1,000 keys of their directory are written in a second, a tenth of them new. */
async function clickInFlood(page: Page, store: EtcdStore): Promise<void> {
  const put = (name: string, value: string) => store.put(bytesFromText(`/flood/${name}`), bytesFromText(value));
  const names = Array.from({ length: 10 }, (_, index) => `a-${index}`);
  await Promise.all(names.map(name => put(name, `The value of ${name}.`)));
  await goToDirectory(page, '/flood/');
  await expandRow(treeRow(page, 'flood'));
  let written = 0;
  const pending = new Set<Promise<unknown>>();
  const started = performance.now();
  const timer = setInterval(() => {
    for (; written < performance.now() - started && pending.size < 1000; written++) {
      const write = put(written % 10 === 0 ? `new-${written}` : `hot-${written % 300}`, String(written));
      pending.add(write);
      void write.finally(() => pending.delete(write));
    }
  }, 20);
  const milliseconds: number[] = [];
  try {
    for (const name of names) {
      await sleep(3000);
      const clicked = performance.now();
      await clickRow(treeRow(page, name));
      await waitForEditorText(page, `The value of ${name}.`);
      milliseconds.push(Math.round(performance.now() - clicked));
    }
  } finally {
    clearInterval(timer);
    await Promise.all(pending);
  }
  const writesPerSecond = Math.round((written * 1000) / (performance.now() - started));
  print({ work: 'a click in a flood', writesPerSecond, milliseconds, aim: 2000 });
  await store.deletePrefix(bytesFromText('/flood/'));
}
