import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { cp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import type { ReportView } from '#report/reportView';
import { commandLinePath, runCommandLine } from '#test/support/commandLine';
import { type ControlPlane, startControlPlane } from '#test/support/controlPlane/startControlPlane';
import { losePage, withRestored } from '#test/support/etcd/deadMember';
import { fillLogFile } from '#test/support/etcd/fillLogFile';
import type { RunningEtcd } from '#test/support/etcd/startEtcd';
import { eventually } from '#test/support/eventually';
import { relocateBlock } from '#test/support/relocateBlock';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { createShop, runningShop, shopState, waitForGarbageCollector } from './shop';

/** The time between the backup and the mistake. ETCDSCOPE_WORK_SECONDS sets a longer one. */
const workSeconds = Number(process.env.ETCDSCOPE_WORK_SECONDS ?? 5);
const configMaps = '/api/v1/namespaces/default/configmaps';

describe('a cluster that returns to the moment before a namespace was deleted', function () {
  this.timeout(300_000 + workSeconds * 1000);
  let plane: ControlPlane;
  let folder: string;
  before(async () => {
    folder = temporaryFolder();
    plane = await startControlPlane();
  });
  after(async () => {
    await plane?.stop();
  });

  it('runs again after the commands that etcdscope prints', async () => {
    const { api, etcd } = plane;
    const directory = etcd.members[0]?.dataDirectory ?? '';
    const unit = join(folder, 'etcd.service');
    await writeFile(unit, `ExecStart=etcd --data-dir=${directory} --initial-advertise-peer-urls=$URL\n`);
    // The test starts and stops the processes, and all machines are this one.
    for (const [name, script] of Object.entries({
      systemctl: `case $1$4 in showFragment*) echo '${unit}' ;; cat) false ;; esac`,
      etcdscope: `exec '${process.execPath}' '${commandLinePath}' "$@"`,
    })) {
      await writeFile(join(folder, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
    }
    const env = {
      PATH: `${folder}:${[etcd.binaries.etcdctl, etcd.binaries.etcdutl ?? ''].map(dirname).join(':')}:${process.env.PATH}`,
      HOME: folder,
      ETCDCTL_ENDPOINTS: etcd.endpoints.join(),
    };
    const shell = async (script: string) =>
      (await promisify(execFile)('sh', ['-c', relocateBlock(script, folder)], { cwd: folder, env })).stdout;
    const names = async () => (await api.list(configMaps)).map(({ metadata }) => metadata.name).sort();

    await fillLogFile(etcd.endpoints[0] ?? '');
    await etcd.etcdctl(['snapshot', 'save', join(folder, 'backup.db')]);
    await createShop(api, 'shop');
    const end = Date.now() + workSeconds * 1000;
    for (let count = 0; Date.now() < end; count++) {
      await api.create(configMaps, { metadata: { name: `work-${count}` }, data: { count: String(count) } });
      if (count % 3 === 2) {
        await api.delete(`${configMaps}/work-${count - 1}`);
      }
      await sleep(100);
    }
    const shop = await runningShop(api, 'shop');
    const work = await names();
    await api.delete('/api/v1/namespaces/shop');
    await eventually('the namespace to be gone', async () => !(await api.get('/api/v1/namespaces/shop')), 120_000);
    await api.create(configMaps, { metadata: { name: 'after-the-mistake' } });
    const { header } = JSON.parse(await etcd.etcdctl(['get', '/', '-w', 'json']));
    await etcd.etcdctl(['compact', '--physical', String(header.revision)]);

    await plane.whileStopped(async () => {
      await etcd.kill();
      // As on any member that has run for some hours.
      await shell(`rm '${directory}'/member/wal/0000000000000000-*`);
      const printed = async (command: string, above = 'shop') => {
        const output = await shell(`etcdscope ${command} --wal '${directory}' --snapshot backup.db`);
        return new RegExp(`(?<=${above}.*\\s+)etcdscope snapshot rebuild .*`).exec(output)?.[0] ?? assert.fail(output);
      };
      const rebuild = await printed('wal');
      assert.equal(await printed(`deleted 'cm -n shop'`, 'was deleted'), rebuild);
      const account = await shell(rebuild);
      assert.match(account, /all certain[\s\S]*What Is Discarded/);
      const next = /etcdscope snapshot restore-plan .*/.exec(account)?.[0].replace('SYSTEM', 'systemd');
      const plan: ReportView = JSON.parse(await shell(`${next} --data-directory '${directory}' -o json`));
      for (const { title, commands = [] } of plan.sections) {
        await shell(commands.join('\n').replaceAll('NODE_ADDRESS', '127.0.0.1'));
        if (title.endsWith('Start with the restored data')) {
          await etcd.restart();
        }
      }
    });

    await waitForGarbageCollector(api);
    assert.deepEqual([await shopState(api, 'shop'), await names()], [shop, work]);
    await createShop(api, 'next');
    await runningShop(api, 'next');
  });

  it('is rebuilt again from the restored snapshot and the log since', async () => {
    const { etcd } = plane;
    const restored = (await readdir(folder)).find(name => name.endsWith('.db') && name !== 'backup.db') ?? '';
    const copy = join(folder, 'copy');
    const path = join(folder, 'again.db');
    const readKeys = async (from: RunningEtcd) =>
      JSON.parse(await from.etcdctl(['get', '--prefix', '/registry/', '-w', 'json'])).kvs;
    await plane.whileStopped(async () => {
      const keys = await readKeys(etcd);
      await cp(etcd.members[0]?.dataDirectory ?? '', copy, { recursive: true });
      const database = join(copy, 'member/snap/db');
      const pageWithPod = Math.floor((await readFile(database)).lastIndexOf('/registry/pods/next/') / 4096);
      for (const damage of [() => losePage(database, pageWithPod), () => rm(database)]) {
        await damage();
        const { stdout, stderr } = await runCommandLine([
          'snapshot',
          'rebuild',
          path,
          '--overwrite',
          `--from=${copy}`,
          `--from=${join(folder, restored)}`,
        ]);
        assert.match(stdout, /The snapshot was written/, stderr);
        assert.doesNotMatch(stdout, /✕|without proof/);
        assert.deepEqual(await withRestored(path, readKeys), keys);
      }
    });
  });
});
