/**
 * Runs every reading command on a small cluster, and on one with ten times as many rows of each kind. The second may
 * take one more round trip for each additional full page or batch, but none for a single row.
 */

import assert from 'node:assert/strict';
import { bytesFromText } from '#core/base/bytes';
import { prefixRange } from '#core/base/keyRange';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { keyText } from '#core/keyspace/keyText';
import { runCommandLine } from '#test/support/commandLine';
import { countRoundTrips, type RoundTrips } from '#test/support/countRoundTrips';
import { startFailingProxy } from '#test/support/etcd/failingProxy';
import { grantLease } from '#test/support/etcd/grantLease';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/startEtcd';
import { fillLargeCluster } from '#test/support/largeCluster';
import { busyDeployment, readField, updateField } from '#test/support/production/workload';
import { listReadingCommands } from '#test/support/readingCommands';
import { startTcpProxy } from '#test/support/tcpProxy';
import { temporaryFolder } from '#test/support/temporaryFolder';

const fewRows = 20;
const keysOfRow = 50;
/** Milliseconds each way. Calls that are sent side by side must all have arrived before the first one is answered. */
const delay = 40;
/**
 * A search among ten times as many revisions can take one step more, which has up to two round trips. Two more can come
 * from the check of a new connection, which runs beside the first reads and may or may not lengthen their chain.
 */
const maxExtraRoundTrips = 4;
const nodeLease = '/registry/leases/kube-node-lease/worker-1';

/** The examples of these commands have few rows on any cluster. */
const commandsWithManyRows = [
  'get pods -A',
  'get all -A -o wide',
  'list /app/locks/ --recursive -o wide',
  'search nginx --in values',
  'changes',
  'changes backup.db',
  'history /app/config --limit 200',
  'history /app/ --limit 200',
  'history --limit 200',
  'deleted --all',
  'export /app/',
  'manifests -A',
  'diff backup.db --limit 200',
];

async function writeRows(etcd: RunningEtcd, folder: string, rows: number): Promise<void> {
  await fillLargeCluster(etcd.endpoints[0] ?? '', rows * keysOfRow, false);
  const store = await openEtcd({ endpoints: etcd.endpoints });
  try {
    const { revision } = await store.range({ key: bytesFromText('/') });
    // The history lacks the creation of the objects, as it does under Kubernetes.
    await etcd.etcdctl(['compact', String(revision)]);
    await etcd.etcdctl(['snapshot', 'save', `${folder}/backup.db`]);
    await changeObjects(store, rows);
    for (let row = 1; row <= rows; row++) {
      await grantLease(etcd.endpoints, BigInt(row));
      await store.put(bytesFromText(`/app/locks/job-${row}/${row.toString(16)}`), new Uint8Array(), {
        lease: BigInt(row),
      });
      await etcd.etcdctl(['user', 'add', `user-${row}`, '--no-password']);
      await etcd.etcdctl(['role', 'add', `role-${row}`]);
    }
  } finally {
    store.close();
  }
}

/** Each row has a time of its own, because a Lease is renewed between the rows. */
async function changeObjects(store: EtcdStore, rows: number): Promise<void> {
  const list = async (resource: string) => {
    const { keyValues } = await store.range({
      ...prefixRange(bytesFromText(`/registry/${resource}/`)),
      keysOnly: true,
    });
    return keyValues.map(({ key }) => keyText(key));
  };
  const [configMaps, deployments] = await Promise.all([list('configmaps'), list('deployments')]);
  const start = Date.parse(String(await readField(store, nodeLease, 'spec', 'renewTime')));
  for (let row = 0; row < rows; row++) {
    const time = new Date(start + (row + 1) * 5000).toISOString().replace('Z', '000Z');
    await updateField(store, nodeLease, ['spec', 'renewTime'], () => time);
    await updateField(store, deployments[row % deployments.length] ?? '', ['spec', 'replicas'], () => row + 10);
    await updateField(store, busyDeployment, ['metadata', 'labels', `row-${row}`], () => 'yes');
    await store.delete(bytesFromText(configMaps[row] ?? assert.fail('There are too few ConfigMaps.')));
    await store.put(bytesFromText('/app/config'), bytesFromText(`version ${row}`));
  }
}

async function runCommands(lines: readonly string[], rows: number): Promise<readonly RoundTrips[]> {
  const link = await startTcpProxy(0);
  const proxy = await startFailingProxy(link.port);
  const etcd = await startEtcd({ advertise: () => proxy.endpoint });
  const folder = temporaryFolder();
  try {
    await writeRows(etcd, folder, rows);
    link.redirect(etcd.members[0]?.port ?? 0);
    link.delay(delay);
    const counted: RoundTrips[] = [];
    for (const line of lines) {
      const run = async () => {
        const { code, stderr } = await runCommandLine(line.split(' '), { ETCDCTL_ENDPOINTS: proxy.endpoint }, folder);
        assert.ok(code === 0 || code === 1, `${line}: ${stderr}`);
      };
      counted.push(await countRoundTrips(proxy, run));
    }
    return counted;
  } finally {
    proxy.close();
    await Promise.all([link.close(), etcd.stop()]);
  }
}

describe('the round trips of reading commands @slow', function () {
  this.timeout(900_000);

  it('do not grow with the number of rows, other than by full pages and batches', async () => {
    const examples = (await listReadingCommands()).map(line => (line === 'load' ? 'load --seconds 1' : line));
    const lines = [...examples, ...commandsWithManyRows];
    const [small, large] = await Promise.all([runCommands(lines, fewRows), runCommands(lines, 10 * fewRows)]);
    const faults = lines.flatMap((line, index) => {
      const few = small[index] as RoundTrips;
      const { chain, full } = large[index] as RoundTrips;
      const allowed = few.chain.length + Math.max(0, full - few.full) + maxExtraRoundTrips;
      console.log(`${line}: ${few.chain.length} and ${chain.length} round trips, ${allowed} allowed`);
      return chain.length > allowed ? `${line}: ${chain.length} instead of ${allowed} (${chain})` : [];
    });
    assert.deepEqual(faults, [], `${faults.length} of ${lines.length} commands:\n${faults.join('\n')}`);
  });
});
