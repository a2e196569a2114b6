/** Measures common commands on the data of two real clusters, nearby and over a link. */

import { execFile } from 'node:child_process';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { plainEnvironment } from '#test/support/commandLine';
import { restoreSnapshot, startEtcd } from '#test/support/etcd/startEtcd';
import { repositoryRoot } from '#test/support/repositoryRoot';
import { builds, median, timed } from '#test/support/sideBySide';
import { startTcpProxy, type TcpProxy } from '#test/support/tcpProxy';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { findTenantSnapshot } from './tenantCluster';

const startRounds = 21;

interface MeasuredCluster {
  readonly name: string;
  readonly snapshot: string;
  readonly unhealthy: string;
  readonly healthy: string;
}

interface Setting {
  readonly link: TcpProxy;
  /** In milliseconds. */
  readonly roundTrip: number;
  /** Returns the milliseconds that a program takes, with the cluster as its endpoint. */
  time(program: string, ...args: readonly string[]): Promise<number>;
}

/** @param roundTrip Of the link, in milliseconds. */
export async function measureEverydayCommands(roundTrip: number): Promise<void> {
  const incident = join(temporaryFolder(), 'incident.db');
  await writeFile(incident, gunzipSync(await readFile(join(repositoryRoot, 'test/fixtures/incidents/dns-busy.db.gz'))));
  const clusters: readonly MeasuredCluster[] = [
    { name: 'Tenants', snapshot: await findTenantSnapshot(), unhealthy: 'tenant-0/web', healthy: 'tenant-3/api' },
    { name: 'DNS incident', snapshot: incident, unhealthy: 'accounts/login', healthy: 'crm/contacts' },
  ];
  for (const cluster of clusters) {
    await measureCluster(cluster, roundTrip);
  }
}

async function measureCluster({ name, snapshot, unhealthy, healthy }: MeasuredCluster, roundTrip: number) {
  const folder = temporaryFolder();
  const link = await startTcpProxy(0);
  const endpoint = `http://127.0.0.1:${link.port}`;
  const dataDirectory = await restoreSnapshot(snapshot, { into: folder, flags: ['--skip-hash-check'] });
  const etcd = await startEtcd({ dataDirectory, advertise: () => endpoint });
  // With a home, the command line has its code cache.
  const env = plainEnvironment({ HOME: folder, ETCDCTL_ENDPOINTS: endpoint });
  const time = async (program: string, ...args: readonly string[]) =>
    (await timed(() => runToEnd(program, args, env))).milliseconds;
  const setting = { link, roundTrip, time };
  try {
    link.redirect(etcd.members[0]?.port ?? 0);
    const { count } = JSON.parse(await etcd.etcdctl(['get', '', '--prefix', '--limit=1', '--write-out=json']));
    console.log(`| **${name}, ${count} keys** | | | |`);
    link.delay(roundTrip / 2);
    const ofEtcdctl = await time(etcd.binaries.etcdctl, 'get', '', '--prefix');
    console.log(`| etcdctl reads all keys | ${seconds(ofEtcdctl)} | | |`);
    await printDistant(setting, 'deleted', '0.15 × beside');
    await printDistant(setting, 'search nginx --in values', '1.5 × etcdctl', ofEtcdctl);
    await printDistant(setting, 'changes', '0.5 × beside');
    await printDistant(setting, `why /registry/deployments/${unhealthy}`, '0.35 × beside');
    await printDistant(setting, `why /registry/deployments/${healthy}`, '0.35 × beside');
    link.delay(0);
    let writes = 0;
    await printStart(setting, 'put KEY VALUE --yes', () => ['put', '/app/config', `value-${writes++}`, '--yes']);
    await printStart(setting, 'get KEY', () => ['get', '/app/config']);
  } finally {
    await Promise.all([link.close(), etcd.stop()]);
  }
}

/** A check that finds something ends with 1. */
function runToEnd(program: string, args: readonly string[], env: NodeJS.ProcessEnv): Promise<void> {
  return new Promise((resolve, reject) => {
    execFile(program, args, { env, maxBuffer: 2 ** 28 }, (error, stdout) =>
      error && (error.code !== 1 || stdout === '') ? reject(error) : resolve(),
    );
  });
}

const seconds = (milliseconds: number) => `${(milliseconds / 1000).toFixed(1)} s`;
const ratio = (part: number, whole: number | undefined) => (whole ? `**${(part / whole).toFixed(2)} ×**, ` : '');

/** @param base The milliseconds that the aim is about. Defaults to those of the other build. */
async function printDistant({ link, roundTrip, time }: Setting, line: string, aim: string, base?: number) {
  const measured: { readonly far: number; readonly text: string }[] = [];
  for (const build of builds) {
    const run = () => time(process.execPath, join(build, 'dist/etcdscope.mjs'), ...line.split(' '));
    link.delay(0);
    // The first run saves the code cache.
    await run();
    const near = await run();
    link.delay(roundTrip / 2);
    const before = link.answeredBytes;
    const far = await run();
    const megabytes = ((link.answeredBytes - before) / 1e6).toFixed(1);
    measured.push({ far, text: `${seconds(far)}, ${megabytes} MB; nearby ${seconds(near)}` });
  }
  const [own, beside] = measured;
  console.log(
    `| ${line} | ${ratio(own?.far ?? 0, base ?? beside?.far)}${own?.text} | ${beside?.text ?? ''} | ${aim} |`,
  );
}

/** Prints the time above that of an empty Node.js process, nearby. The programs take turns. */
async function printStart({ time }: Setting, name: string, listWords: () => readonly string[]): Promise<void> {
  const empty: number[] = [];
  const ofBuilds = builds.map((): number[] => []);
  for (let round = 0; round < startRounds; round++) {
    empty.push(await time(process.execPath, '-e', ''));
    for (const [index, build] of builds.entries()) {
      ofBuilds[index]?.push(await time(process.execPath, join(build, 'dist/etcdscope.mjs'), ...listWords()));
    }
  }
  const [own = 0, beside] = ofBuilds.map(times => Math.round(median(times) - median(empty)));
  const cells = [`${ratio(own, beside)}${own} ms`, beside ? `${beside} ms` : '', '0.5 × beside'];
  console.log(`| ${name}, above ${Math.round(median(empty))} ms of Node.js | ${cells.join(' | ')} |`);
}
