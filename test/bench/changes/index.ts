/**
 * Tells the timeline of a write-ahead log, beside replaying it alone. The log has the values of a recorded cluster, for
 * 1,000 nodes: of each 1,000 writes, 35 are a rollout, 100 are Events and the status of Pods and nodes, and the others
 * renew Leases.
 *
 *   npm run bench -- changes [WRITES] [--beside FOLDER]
 */

import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { decodeValue } from '#core/values/decodeValue';
import { type AnyObject, type RecordedWrite, recordedWrites } from '#test/support/recordedIncidents';
import { compare, inOwnProcess, type Work } from '#test/support/sideBySide';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { guardedPut, LogWriter, message } from '#test/unit/core/wal/logWriter';

const rounds = 5;
const nodes = 1000;
const writesAFile = 50_000;
/** Each node renews its Lease every ten seconds. */
const writesASecond = 115;

function* writesOf(recorded: readonly RecordedWrite[]): Generator<RecordedWrite, never> {
  const quiet = recorded.slice(0, 502);
  const rollout = recorded.slice(502, 537);
  const last = (prefix: string) =>
    Buffer.from(quiet.findLast(([key]) => key.startsWith(`/registry/${prefix}`))?.[1] ?? []);
  const lease = last('leases/kube-node-lease/');
  const pod = last('pods/');
  const node = last('minions/');
  const event = last('events/shop/');
  const start = Math.floor(Date.parse((decodeValue(lease, lease).object as AnyObject).spec.renewTime) / 1000);
  const seconds = (time: number) => message({ 1: time });
  const renewed = lease.lastIndexOf(seconds(start));
  const earlier = quiet.filter(([key]) =>
    /^\/registry\/(deployments|replicasets|pods|endpointslices)\/shop\/web/.test(key),
  );
  for (let count = 0, leases = 0; ; count++) {
    const round = Math.floor(count / 1000);
    const at = count % 1000;
    if (at === 0) {
      // The namespace of the rollout has the state before it.
      const writes = [...new Map(earlier), ...rollout];
      yield* writes.map(([key, value]) => [key.replace('/shop/', `/shop-${round}/`), value] as const);
      count += writes.length;
    } else if (at % 10 !== 0) {
      const value = Buffer.from(lease);
      value.set(seconds(start + Math.floor(count / writesASecond)), renewed);
      yield [`/registry/leases/kube-node-lease/node-${leases++ % nodes}`, value];
    } else if (at % 20 === 0) {
      yield [`/registry/events/ns-${round % 50}/web.${count}`, event];
    } else {
      const number = Math.floor(count / 20);
      yield at % 100 === 10
        ? [`/registry/minions/node-${number % nodes}`, node]
        : [`/registry/pods/ns/web-${number % 5000}`, pod];
    }
  }
}

async function writeLog(folder: string, count: number): Promise<void> {
  const writes = writesOf(await recordedWrites('bad-rollout'));
  const revisions = new Map<string, number>();
  const hexadecimal = (number: number) => number.toString(16).padStart(16, '0');
  for (let index = 1, file = 0, sum = 0; index <= count; file++) {
    const name = `${hexadecimal(file)}-${hexadecimal(file === 0 ? 0 : index)}.wal`;
    const log = new LogWriter(sum);
    for (const end = Math.min(count, index + writesAFile - 1); index <= end; index++) {
      const [key, value] = writes.next().value;
      const deletion = () => message({ 1: 9, 5: message({ 1: Buffer.from(key) }) });
      log.entry(index, value ? guardedPut(key, revisions.get(key) ?? 0, value) : deletion());
      revisions.set(key, value ? index + 1 : 0);
    }
    sum = log.commit(index - 1).sum;
    await writeFile(join(folder, name), log.finish(0));
  }
}

export async function run([size = '1000000']: readonly string[]): Promise<void> {
  const folder = temporaryFolder();
  await mkdir(join(folder, 'wal'));
  await writeLog(join(folder, 'wal'), Number(size));
  const script = join(__dirname, 'timelineOnce.js');
  const work: Work = {
    name: 'replay and timeline',
    aim: { bothToReplay: 1.5, megabytes: 200 },
    run: build => inOwnProcess(script, build, folder),
  };
  await compare({ bench: 'changes', works: [work], rounds });
}
