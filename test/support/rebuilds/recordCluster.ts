import { execFile } from 'node:child_process';
import { cp, mkdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { type RunningEtcd, restoreSnapshot, startEtcd } from '../etcd';
import { trimLog } from '../etcd/deadMember';
import { fillLogFile } from '../etcd/fillLogFile';
import type { EtcdVersion } from '../etcd/findEtcd';
import { type SeededRandom, seededRandom } from '../seededRandom';
import { type ClusterState, GatewayClient, password } from './gatewayClient';
import { RefusedWorkload } from './refusedWorkload';

/** What a killed cluster has left, and what it had. */
export interface RecordedCluster {
  readonly seed: number;
  readonly version: EtcdVersion;
  readonly life: Life;
  readonly directories: readonly string[];
  readonly backup: string;
  readonly state: ClusterState;
  /**
   * The states since the last acknowledged write. With several members, the next election decides whether later ones
   * are committed.
   */
  readonly alsoValid?: readonly ClusterState[];
}

/** What happens to a cluster. Their number is odd, so that each meets both versions. */
const lives = ['plain', 'threeMembers', 'raisedRestore', 'purgedLog', 'restart', 'threeMembers', 'restore'] as const;
type Life = (typeof lives)[number];

const requestsOfPart = 80;

/** The first numbers of neighboring seeds would be almost equal. */
export function randomFor(seed: number): SeededRandom {
  return seededRandom(Math.imul(seed, 0x9e3779b1));
}

/**
 * Runs a random workload on a real cluster, and ends it with SIGKILL. The seed decides the requests, but not when etcd
 * commits them.
 */
export async function recordCluster(folder: string, seed: number, version: EtcdVersion): Promise<RecordedCluster> {
  await mkdir(folder, { recursive: true });
  const random = randomFor(seed);
  const life = lives[seed % lives.length] as Life;
  const backup = join(folder, 'backup.db');
  const options = { version, arguments: ['--bcrypt-cost=4'] };
  let etcd = await startEtcd({ ...options, members: life === 'threeMembers' ? 3 : 1 });
  const connect = () => new GatewayClient(random.pick(etcd.endpoints));
  try {
    const workload = new RefusedWorkload(random, connect(), random.below(3) > 0);
    // A member with an alarm does not report that it has started.
    const work = () => workload.run(requestsOfPart).then(() => workload.disarm());
    if (life === 'purgedLog') {
      await work();
      await fillLogFile(workload.client.endpoint);
    }
    await workload.setUpUsers();
    await work();
    await saveBackup(etcd, backup);
    await work();
    if (life === 'restart') {
      await etcd.kill();
      await etcd.restart();
    } else if (life === 'restore' || life === 'raisedRestore') {
      await etcd.stop();
      const flags = life === 'restore' ? [] : [`--bump-revision=${1e9 + random.below(1000)}`, '--mark-compacted'];
      etcd = await startEtcd({
        ...options,
        dataDirectory: await restoreSnapshot(backup, { version, into: folder, flags }),
      });
    }
    workload.client = connect();
    await workload.run(requestsOfPart);
    const directories = etcd.members.map((_, index) => join(folder, `member${index}`));
    const copy = () => copyMembers(etcd, directories, life === 'purgedLog');
    const kill = random.pick([killWhileIdle, killWhileWriting]);
    return { seed, version, life, directories, backup, ...(await kill(etcd, workload, copy)) };
  } finally {
    await etcd.stop();
    await rm(join(folder, 'data'), { recursive: true, force: true });
  }
}

async function killWhileIdle(etcd: RunningEtcd, workload: RefusedWorkload, copy: () => Promise<void>) {
  await workload.disarm('NOSPACE');
  const state = await workload.client.readState();
  await etcd.kill();
  await copy();
  return { state };
}

/** Only the restarted cluster knows which of the last requests it has committed. */
async function killWhileWriting(etcd: RunningEtcd, workload: RefusedWorkload, copy: () => Promise<void>) {
  await workload.disarm();
  const before = Number((await workload.client.readState()).revision);
  const inFlight = Array.from({ length: 10 }, () => workload.sendPut().catch(() => undefined));
  await Promise.race(inFlight);
  await etcd.kill();
  const answered = (await Promise.all(inFlight)).map(
    answer => (answer?.header as { revision: string } | undefined)?.revision,
  );
  const acknowledged = Math.max(before, ...answered.map(revision => Number(revision ?? 0)));
  await copy();
  await etcd.restart();
  workload.client.logOut();
  const state = await workload.client.readState();
  const length = etcd.members.length > 1 ? Number(state.revision) - acknowledged : 0;
  const earlier = Array.from({ length }, (_, index) => workload.client.readState(String(acknowledged + index)));
  return { state, alsoValid: await Promise.all(earlier) };
}

async function saveBackup({ binaries, endpoints }: RunningEtcd, path: string): Promise<void> {
  const connection = [`--endpoints=${endpoints[0]}`, `--user=root:${password}`];
  await promisify(execFile)(binaries.etcdctl, [...connection, 'snapshot', 'save', path]);
}

async function copyMembers({ members }: RunningEtcd, directories: readonly string[], isPurged: boolean): Promise<void> {
  for (const [index, directory] of directories.entries()) {
    await cp(members[index]?.dataDirectory ?? '', directory, {
      recursive: true,
      filter: name => !name.endsWith('.tmp'),
    });
    await trimLog(join(directory, 'member/wal'), isPurged);
  }
}
