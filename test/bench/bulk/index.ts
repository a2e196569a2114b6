/**
 * Writes, lists and watches many keys of an application with the command line and in VS Code, on a real etcd and with two sets of data.
 *
 *   npm run bench -- bulk [part] [keys] [rounds] [--beside FOLDER]
 *
 * By default, it measures all parts with 20,000 keys, in three rounds. The writes go over a link of 80 ms.
 */

import { startEtcd } from '#test/support/etcd/index';
import { startTcpProxy } from '#test/support/tcpProxy';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { dataSets } from './dataSets';
import { measureFolders, measureMemory, measureReads, measureWatch } from './reads';
import { measureRoundTrips } from './roundTrips';
import { Setting } from './setting';
import { measureTable } from './table';
import { measureWrites } from './writes';

const parts = {
  writes: measureWrites,
  reads: measureReads,
  table: measureTable,
  watch: measureWatch,
  roundTrips: measureRoundTrips,
  memory: measureMemory,
  folders: measureFolders,
};

export async function run([wanted = 'all', keys = '20000', rounds = '3']: readonly string[]): Promise<void> {
  const chosen = Object.entries(parts).filter(([name]) => wanted === 'all' || wanted.split(',').includes(name));
  if (chosen.length === 0) {
    throw new Error(`The parts are: all, ${Object.keys(parts).join(', ')}.`);
  }
  for (const [name, measure] of chosen) {
    for (const set of dataSets) {
      const link = name === 'writes' || name === 'roundTrips' ? await startTcpProxy(0) : undefined;
      const distant = link && `http://127.0.0.1:${link.port}`;
      const etcd = await startEtcd({ quota: 8 * 1024 ** 3, ...(distant && { advertise: () => distant }) });
      try {
        link?.redirect(etcd.members[0]?.port ?? 0);
        link?.delay(40);
        const setting = new Setting(etcd, distant ?? etcd.endpoints.join(), set, Number(keys), temporaryFolder());
        await measure(setting, `bulk, ${set.name}`, Number(rounds));
      } finally {
        await Promise.all([link?.close(), etcd.stop()]);
      }
    }
  }
}
