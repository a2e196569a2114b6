/** Daily work with leases and lists of keys on the command line. etcdctl prepares and judges each case. */

import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { listedDeletion } from '#capabilities/keys/listedDeletion';
import { writableCluster } from '#capabilities/keys/shared/changedCluster';
import { clusterSource } from '#capabilities/source';
import { bytesFromText, emptyBytes } from '#core/base/bytes';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { applyNow } from '#test/support/applyNow';
import { type Ended, ended, runCommandLine, startCommandLine } from '#test/support/commandLine';
import { grantLease } from '#test/support/etcd/grantLease';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { eventually } from '#test/support/eventually';
import { putTogether } from '#test/support/putTogether';
import { temporaryFolder } from '#test/support/temporaryFolder';

describe('leases and lists of keys on the command line @newEtcd', function () {
  this.timeout(60_000);
  let etcd: RunningEtcd;
  let store: EtcdStore;
  let folder: string;

  before(async () => {
    etcd = await startEtcd();
    store = await openEtcd({ endpoints: etcd.endpoints });
    folder = temporaryFolder();
  });
  after(async () => {
    store?.close();
    await etcd?.stop();
  });
  beforeEach(() => store.deletePrefix(emptyBytes));

  const run = (...args: readonly string[]) => runCommandLine([...args, '--endpoints', etcd.endpoints.join()]);
  const ctl = (...args: readonly string[]) => etcd.etcdctl(args);
  const grant = async (seconds: number) => (await ctl('lease', 'grant', String(seconds))).split(' ')[1] ?? '';
  const decimal = (hex: string) => String(BigInt(`0x${hex}`));
  const storedKeys = async () => (await ctl('get', '', '--prefix', '--keys-only')).split('\n').filter(Boolean);
  const readLease = (id: string) => ctl('lease', 'timetolive', id, '--keys');

  function runWithInput(input: string, ...args: readonly string[]): Promise<Ended> {
    const child = startCommandLine([...args, '--endpoints', etcd.endpoints.join()]);
    child.stdin.end(input);
    return ended(child);
  }

  it('attach a key to a lease by either form of its ID, and detach it', async () => {
    const id = await grant(600);
    await ctl('put', '/b', 'kept');
    assert.equal((await run('put', '/a', '1', '--lease', decimal(id), '--yes')).code, 0);
    assert.equal((await run('put', '/b', '--lease', id, '--ignore-value', '--yes')).code, 0);
    assert.match(await readLease(id), /keys\(\[(\/a \/b|\/b \/a)\]\)/);
    assert.equal(await ctl('get', '/b', '--print-value-only'), 'kept\n');
    assert.equal((await run('put', '/a', '1', '--lease', '0', '--yes')).code, 0);
    assert.match(await readLease(id), /keys\(\[\/b\]\)/);
    const missing = await run('put', '/c', '1', '--lease', 'abc', '--yes');
    assert.match(missing.stderr, /^No lease has the ID 'abc'/);
    assert.deepEqual(await storedKeys(), ['/a', '/b']);
  });

  it('renew a lease', async () => {
    const id = await grant(600);
    const readRemaining = async () => Number(/remaining\((\d+)s\)/.exec(await readLease(id))?.[1]);
    await eventually('the lease to age', async () => (await readRemaining()) <= 597, 10_000);
    const startedAt = Date.now();
    assert.equal((await run('lease', 'renew', id, '--yes')).code, 0);
    assert.ok((await readRemaining()) >= 599 - (Date.now() - startedAt) / 1000);
  });

  it('refuse an ID that names two leases', async () => {
    await grantLease(etcd.endpoints, 10n);
    await ctl('put', '/ten', '1', '--lease', 'a');
    assert.match((await run('lease', 'list', '10')).stdout, /000000000000000a/);
    await grantLease(etcd.endpoints, 16n);
    for (const command of [
      ['lease', 'revoke'],
      ['lease', 'renew'],
      ['put', '/a', '1', '--lease'],
    ]) {
      const { code, stderr } = await run(...command, '10', '--yes');
      assert.equal(code, 2);
      assert.match(
        stderr,
        /two leases: 0x0000000000000010 if it is hexadecimal, and 0x000000000000000a if it is decimal/,
      );
    }
    assert.equal((await run('lease', 'revoke', '0x0000000000000010', '--yes')).code, 0);
    assert.deepEqual(await storedKeys(), ['/ten']);
  });

  it('say only what is known about the end of a key', async () => {
    const [alive, revoked, closed] = await Promise.all([grant(600), grant(600), grant(600)]);
    for (const [name, lease] of Object.entries({ alive, revoked, closed })) {
      await ctl('put', `cart.rpc/${name}`, 'up', '--lease', lease);
    }
    await ctl('del', 'cart.rpc/alive');
    await ctl('del', 'cart.rpc/closed');
    await ctl('lease', 'revoke', closed);
    await ctl('lease', 'revoke', revoked);
    const snapshot = join(folder, 'ends.db');
    await ctl('snapshot', 'save', snapshot);
    // A log has a write as committed only after the next one.
    await ctl('put', '/next', '');
    const log = etcd.members[0]?.dataDirectory ?? '';
    const unknown = /unknown whether by a client or by the end of its lease/;
    const byClient = /deleted by a client, not by its lease/;
    const sources = [
      {
        options: ['--endpoints', etcd.endpoints.join()],
        alive: /its lease (\w+ )?still lives/,
        revoked: unknown,
        closed: unknown,
      },
      { options: ['--snapshot', snapshot], alive: byClient, revoked: unknown, closed: unknown },
      { options: ['--wal', log], alive: byClient, revoked: /because its lease (\w+ )?ended/, closed: byClient },
    ];
    for (const { options, ...expected } of sources) {
      const read = async (...args: readonly string[]) => (await runCommandLine([...args, ...options])).stdout;
      const lines = `${await read('deleted', 'cart.rpc/')}${await read('changes', '--prefix', 'cart.rpc/')}`.split(
        '\n',
      );
      assert.doesNotMatch(lines.join(), /expired/);
      for (const [name, words] of Object.entries(expected)) {
        const key = `cart.rpc/${name}`;
        assert.match(await read('history', key), words, `${key} ${options[0]}`);
        assert.equal(lines.filter(line => line.includes(key) && words.test(line)).length, 2, lines.join('\n'));
      }
    }
    assert.match((await run('deleted', 'revoked', '--from', log)).stdout, /because its lease ended/);
  });

  it('export the time to live from a snapshot, and omit a key from a script rather than its lease', async () => {
    const id = await grant(600);
    await ctl('put', '/svc/a', '1', '--lease', id);
    const snapshot = join(folder, 'times.db');
    await ctl('snapshot', 'save', snapshot);
    await ctl('put', '/next', '');
    for (const file of [snapshot, etcd.members[0]?.dataDirectory ?? '']) {
      assert.match((await runCommandLine(['export', '/svc/', '--snapshot', file])).stdout, /"ttl":600/);
    }
    const { revision } = await store.range({ key: bytesFromText('/svc/a') });
    await ctl('lease', 'revoke', id);
    const { code, stdout, stderr } = await run('export', '/svc/', '--at', String(revision), '-o', 'script');
    assert.deepEqual([code, /etcdctl put/.test(stdout)], [1, false]);
    assert.match(stderr, /Not exported, because the time to live of their leases is unknown/);
  });

  it('revoke a new lease of an import whose keys were all refused', async () => {
    const file = join(folder, 'large.jsonl');
    const records = [
      { key: '/large', value: 'x '.repeat(2 ** 20), lease: 'abc1', ttl: 600 },
      { key: '/small', value: 'x', lease: 'abc2', ttl: 600 },
    ];
    await writeFile(file, records.map(record => JSON.stringify(record)).join('\n'));
    const { length } = await store.leases.list();
    assert.equal((await run('import', file, '--new-leases', '--yes')).code, 1);
    assert.deepEqual([await storedKeys(), (await store.leases.list()).length], [['/small'], length + 1]);
  });

  it('complete an interrupted import with the lease that it has already granted', async () => {
    const file = join(folder, 'group.jsonl');
    await writeFile(
      file,
      ['/a', '/b'].map(key => JSON.stringify({ key, value: '1', lease: 'ab', ttl: 600 })).join('\n'),
    );
    await ctl('put', '/a', '1');
    assert.match((await run('import', file, '--new-leases', '--yes')).stdout, /\/a +⚠ will be deleted in 10 minutes/);
    await ctl('del', '/b');
    for (const said of [/Imported 1 of 1 key/, /There is nothing to import/]) {
      const { code, stdout } = await run('import', file, '--new-leases', '--yes');
      assert.match(`${code} ${stdout}`, new RegExp(`^0 .*${said.source}`, 's'));
    }
    const { lease = 0n } = (await store.get(bytesFromText('/a'))) ?? {};
    assert.match(await readLease(lease.toString(16)), /keys\(\[(\/a \/b|\/b \/a)\]\)/);
    assert.match((await run('list', '/', '-o', 'wide')).stdout, /TTL .*\n\/a +1 +(9m\d*s?|10m) /);
  });

  it('never give imported keys the lease of a running client, and warn about a lock', async () => {
    const file = join(folder, 'beside.jsonl');
    const records = ['/a', '/b', '/jobs/ab'].map(key => JSON.stringify({ key, value: '1', lease: 'ab', ttl: 600 }));
    await writeFile(file, records.join('\n'));
    const id = await grant(30);
    await ctl('put', '/a', '1', '--lease', id);
    assert.match(
      (await run('import', file, '--new-leases', '--yes')).stdout,
      /look like locks or elections: '\/jobs\/ab'/,
    );
    await ctl('lease', 'revoke', id);
    assert.deepEqual(await storedKeys(), ['/b', '/jobs/ab']);
  });

  it('refuse a time to live that would apply to no key', async () => {
    assert.equal((await runWithInput('/a: 1\n', 'import', '-', '--ttl', '1h', '--yes')).code, 2);
    assert.deepEqual(await storedKeys(), []);
  });

  it('delete the keys without a lease through a pipe, and keep the live ones', async () => {
    const id = await grant(600);
    const leaked = Array.from({ length: 2500 }, (_, index) => `order.rpc/${index}`);
    const puts = [...leaked, 'order.rpc/a\nb', 'order.rpc/ \\x41 ', 'order.rpc/deep/er'].map(key => ({
      key,
      value: emptyBytes,
    }));
    for (let from = 0; from < puts.length; from += 128) {
      await putTogether(etcd.endpoints[0] ?? '', puts.slice(from, from + 128));
    }
    await ctl('put', 'order.rpc/10-live', 'up', '--lease', id);
    for (const selection of ['any', id, decimal(id)]) {
      assert.equal((await run('list', 'order.rpc/', '--lease', selection)).stdout, 'order.rpc/10-live\n');
    }
    assert.equal((await run('search', 'up', '--in', 'values', '--lease', 'none')).code, 1);
    const listed = (await run('list', 'order.rpc/', '--lease', 'none')).stdout;
    assert.equal((await run('search', 'order', '--lease', 'none', '-o', 'name')).stdout, listed);
    const planned = await runWithInput(`${listed}order.rpc/\n`, 'delete', '--keys-from', '-');
    assert.match(planned.stdout, /Delete 2,503 keys\?.*Listed, but do not exist: 'order.rpc\/'/s);
    const confirmation = /--confirm=\S+/.exec(planned.stderr) ?? [];
    assert.equal((await runWithInput(listed, 'delete', '--keys-from', '-', '--yes', ...confirmation)).code, 0);
    assert.deepEqual(await storedKeys(), ['order.rpc/10-live']);
  });

  it('keep a key that is listed with a space after it, and name that cause', async () => {
    await ctl('put', 'padded', 'a');
    const { stdout, stderr } = await runWithInput('padded \n', 'delete', '--keys-from', '-', '--yes');
    assert.match(stdout + stderr, /no listed key exists.*ends with a space/s);
    assert.ok((await storedKeys()).includes('padded'));
  });

  it('keep a listed key that has changed since the plan', async () => {
    await Promise.all(['/a', '/b'].map(key => ctl('put', key, '1')));
    const file = join(folder, 'keys.txt');
    await writeFile(file, await ctl('get', '/', '--prefix', '--keys-only'));
    const change = await listedDeletion(
      await writableCluster(clusterSource({ id: 'lab', name: 'lab', endpoints: etcd.endpoints }, store), {}),
      file,
      {},
    );
    await ctl('put', '/b', '2');
    assert.match((await applyNow(change))?.sentence ?? '', /^Deleted 1 of 2 keys.*in the meantime: '\/b'/);
    assert.deepEqual(await storedKeys(), ['/b']);
  });

  it('refuse two keys, and a prefix that is missing', async () => {
    await Promise.all(['/a', '/b', '/a /b'].map(key => ctl('put', key, '1')));
    assert.match((await run('delete', '/a', '/b', '--yes')).stderr, /etcdctl would take two keys as a range/);
    assert.equal((await run('delete', '--prefix', '--yes')).code, 2);
    assert.equal((await storedKeys()).length, 3);
  });

  it('compare a cluster with a file of keys, within the directory of the file', async () => {
    await Promise.all(['/cfg/a', '/cfg/b', '/cfg/c', '/other'].map(key => ctl('put', key, '1')));
    const files = {
      etcdctl: await ctl('get', '/cfg/', '--prefix', '-w', 'json'),
      export: (await run('export', '/cfg/')).stdout,
      map: '/cfg/a: 1\n/cfg/b: 1\n/cfg/c: 1\n',
    };
    await ctl('put', '/cfg/a', '2');
    await ctl('del', '/cfg/b');
    await ctl('put', '/cfg/d', '1');
    for (const [name, text] of Object.entries(files)) {
      await writeFile(join(folder, name), text);
      const { keys } = JSON.parse((await run('diff', join(folder, name), '-o', 'json')).stdout);
      const found = keys.map(({ action, key }: Record<string, string>) => `${action} ${key}`);
      assert.deepEqual(found.sort(), ['changed /cfg/a', 'created /cfg/d', 'deleted /cfg/b'], name);
      const refused = await runCommandLine(['audit', '--snapshot', join(folder, name)]);
      assert.match(refused.stderr, /is a dump of keys, not a snapshot/);
    }
  });
});
