import assert from 'node:assert/strict';
import { mkdir, symlink, writeFile } from 'node:fs/promises';
import { delimiter, dirname, join } from 'node:path';
import { readProfile } from '#sources/nodes/readProfile';
import { runProbe } from '#sources/nodes/runProbe';
import { skip } from '#test/support/skip';
import { temporaryFolder } from '#test/support/temporaryFolder';

const unit = '[Service]\nExecStart=/usr/bin/etcd --name=member --listen-client-urls=http://127.0.0.1:2379';

describe('the probe of a node with other users', () => {
  let root: string;
  const { PATH } = process.env;

  async function write(path: string, content: string): Promise<void> {
    await mkdir(dirname(join(root, path)), { recursive: true });
    await writeFile(join(root, path), content, { mode: 0o755 });
  }

  async function addProcess(id: number, command: string, { user = 60_000, cgroup = '/user.slice', network = 1 } = {}) {
    await write(`proc/${id}/comm`, `${command.split(' ')[0]}\n`);
    await write(`proc/${id}/cmdline`, `${command.replaceAll(' ', '\0')}\0`);
    await write(`proc/${id}/status`, `Uid:\t${user}\t${user}\n`);
    await write(`proc/${id}/cgroup`, `0::${cgroup}\n`);
    await mkdir(join(root, `proc/${id}/ns`));
    await symlink(`net:[${network}]`, join(root, `proc/${id}/ns/net`));
  }

  const probe = () => runProbe(undefined, 'logs', { root, programs: {}, signal: new AbortController().signal });
  const readNode = async () => readProfile(await probe()).profile;

  beforeEach(async function () {
    if (process.platform !== 'linux') {
      skip(this, 'the probe is for Linux');
    }
    root = temporaryFolder();
    await write('bin/systemctl', `#!/bin/sh\n[ "$1" != cat ] || echo '${unit}'`);
    await addProcess(1, 'systemd', { user: 0 });
    process.env.PATH = [join(root, 'bin'), PATH].join(delimiter);
  });
  afterEach(() => {
    process.env.PATH = PATH;
    if (root) {
    }
  });

  it('finds the member and its API server among hundreds of lookalikes', async () => {
    for (let id = 100; id < 700; id++) {
      await addProcess(id, `${id % 8 ? 'kube-apiserver' : 'etcd'} --name=app --etcd-servers=http://app:${id}`);
    }
    await addProcess(900, 'etcd --name=member', { cgroup: '/system.slice/etcd.service' });
    await addProcess(901, 'kube-apiserver --etcd-servers=http://127.0.0.1:2379', { user: 0 });
    const output = await probe();
    assert.equal(readProfile(output).profile.processFlags?.get('name'), 'member');
    assert.match(output.lines('apiServer')[0] ?? '', /127\.0\.0\.1/);
  });

  it('does not take the etcd of an application for the member of a unit', async () => {
    await addProcess(10, 'etcd --name=app');
    await addProcess(11, 'etcd --name=app', { user: 0, network: 2 });
    await addProcess(12, 'etcd --name=app', { user: 0, cgroup: '/kubepods.slice/pod1' });
    assert.equal((await readNode()).isRunning, false);
    await addProcess(13, 'etcd --name=byHand', { user: 0 });
    assert.equal((await readNode()).processFlags?.get('name'), 'byHand');
  });

  it('takes no setting from a file that the unit does not use', async () => {
    await write('etc/etcd/etcd.conf', 'ETCD_DATA_DIR=/elsewhere\n');
    assert.equal((await readNode()).dataDirectory, '/var/lib/etcd');
  });
});
