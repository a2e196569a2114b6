/**
 * Prints what the main tasks take over a link with a round trip of 80 ms, and what they cost the cluster. See
 * docs/reference/performance.md.
 *
 *   npm run bench -- distance [everyday] [small] [large] [history] [window] [--beside FOLDER]
 */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { emptyBytes } from '#core/base/bytes';
import { presentItems } from '#core/base/collections';
import { prefixRange } from '#core/base/keyRange';
import { openEtcd } from '#core/etcd/openEtcd';
import { runCommand } from '#test/e2e/support/quickInput';
import { goToDirectory, openViewContainer, treeRow } from '#test/e2e/support/tree';
import { openWorkbench } from '#test/e2e/support/workbench';
import { ended } from '#test/support/commandLine';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/startEtcd';
import { fillLargeCluster } from '#test/support/largeCluster';
import { startProduction } from '#test/support/production/startProduction';
import { repositoryRoot } from '#test/support/repositoryRoot';
import { seededRandom } from '#test/support/seededRandom';
import { builds, type Figures, median, timed } from '#test/support/sideBySide';
import { startTcpProxy, type TcpProxy } from '#test/support/tcpProxy';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { measureNode, measureProgram } from '../large/measureProgram';
import { measureEverydayCommands } from './everydayCommands';

const roundTrip = 80;
/**
 * The time that this much more distance adds shows the round trips in sequence, whatever the machine needs for the
 * rest.
 */
const addedRoundTrip = 320;
const settling = 10_000;
const minute = 60_000;

interface Far {
  readonly etcd: RunningEtcd;
  readonly link: TcpProxy;
  /** The options of etcdscope and etcdctl for the way through the link. */
  readonly options: readonly string[];
}

const parts = { everyday: () => measureEverydayCommands(roundTrip), small, large, history, window };

export async function run(args: readonly string[]): Promise<void> {
  console.log('| Work | This build | Beside | Aim |\n|---|---|---|---|');
  for (const [name, measure] of Object.entries(parts)) {
    if (args.length === 0 || args.includes(name)) {
      await measure();
    }
  }
}

const rounded = (figure = Number.NaN) => Number(figure.toPrecision(3));

async function printRow(work: string, aim: string, measure: (build: string) => Promise<string>): Promise<void> {
  const cells: string[] = [];
  for (const build of builds) {
    cells.push(await measure(build));
  }
  console.log(`| ${[work, cells[0], cells[1] ?? '', aim].join(' | ')} |`);
}

async function withObjects(count: number, use: (far: Far) => Promise<void>): Promise<void> {
  const link = await startTcpProxy(0);
  const endpoint = `http://127.0.0.1:${link.port}`;
  const etcd = await startEtcd({ quota: 16e9, advertise: () => endpoint });
  try {
    link.redirect(etcd.members[0]?.port ?? 0);
    link.delay(roundTrip / 2);
    await fillLargeCluster(etcd.endpoints[0] ?? '', count, false);
    await use({ etcd, link, options: [`--endpoints=${endpoint}`, '--command-timeout=600s'] });
  } finally {
    await Promise.all([link.close(), etcd.stop()]);
  }
}

function runOwn(build: string, words: readonly string[], { options }: Far): Promise<Figures> {
  return measureNode(join(build, 'dist/etcdscope.mjs'), ...words, ...options);
}

function small(): Promise<void> {
  const aims = { 'get deploy/web -n shop': 5, 'list /registry/configmaps/': 5, health: 12, audit: 12, space: 25 };
  return withObjects(7000, async far => {
    const { link } = far;
    for (const [command, aim] of Object.entries(aims)) {
      await printRow(command, `${aim} round trips`, async build => {
        const timeAt = async (milliseconds: number) => {
          link.delay(milliseconds / 2);
          return (await runOwn(build, command.split(' '), far)).milliseconds;
        };
        const near = median([await timeAt(0), await timeAt(0), await timeAt(0)]);
        const before = link.answeredBytes;
        const usual = await timeAt(roundTrip);
        const megabytes = rounded((link.answeredBytes - before) / 1e6);
        const trips = Math.round(((await timeAt(roundTrip + addedRoundTrip)) - usual) / addedRoundTrip);
        return `${trips} round trips, ${megabytes} MB, ${rounded(usual / 1000)} s; near ${rounded(near / 1000)} s`;
      });
    }
  });
}

/** Runs a work beside another client's writes. */
async function withCost({ etcd }: Far, work: () => Promise<Figures>) {
  const readUsage = async () => {
    const metrics = await (await fetch(`${etcd.endpoints[0]}/metrics`)).text();
    return {
      bytes: Number(/^go_memstats_alloc_bytes_total (.*)/m.exec(metrics)?.[1]),
      seconds: Number(/^process_cpu_seconds_total (.*)/m.exec(metrics)?.[1]),
    };
  };
  const writer = spawn(process.execPath, [join(__dirname, 'otherWriter.js'), etcd.endpoints[0] ?? '']);
  await once(writer.stdout, 'data');
  const writing = ended(writer);
  const before = await readUsage();
  const { milliseconds, megabytes } = await work().finally(() => writer.stdin.end());
  const after = await readUsage();
  const figures = presentItems([
    `${rounded(milliseconds / 1000)} s`,
    megabytes ? `client ${rounded(megabytes)} MB` : undefined,
    `server ${rounded((after.bytes - before.bytes) / 1e9)} GB and ${rounded(after.seconds - before.seconds)} s`,
    `p99 ${rounded(Number((await writing).stdout))} ms`,
  ]);
  return { milliseconds, text: figures.join(', ') };
}

async function large(): Promise<void> {
  const folder = temporaryFolder();
  const save = ['snapshot', 'save', join(folder, 'saved.db')];
  const groups = [
    { rival: ['get', '--prefix', '/'], own: [['space'], ['export']], aim: '1.2 ×, 300 MB' },
    { rival: save, own: [[...save, '--overwrite']], aim: '1.5 ×, 300 MB' },
  ];
  const nameOf = (words: readonly string[]) => words.slice(0, 2).join(' ');
  await withObjects(200_000, async far => {
    for (const { rival, own, aim } of groups) {
      const base = await withCost(far, () => measureProgram(far.etcd.binaries.etcdctl, ...far.options, ...rival));
      console.log(`| etcdctl ${nameOf(rival)} | ${base.text} | | |`);
      for (const words of own) {
        await printRow(nameOf(words), aim, async build => {
          const { milliseconds, text } = await withCost(far, () => runOwn(build, words, far));
          return `${rounded(milliseconds / base.milliseconds)} ×, ${text}`;
        });
      }
    }
    await printIdleTree(far);
  }).finally(() => rm(folder, { recursive: true }));
}

/** The other client's writes cost the server something too, so a minute without a window comes first. */
async function printIdleTree(far: Far): Promise<void> {
  const measureMinute = async () => (await withCost(far, () => timed(() => sleep(minute)))).text;
  console.log(`| No window | ${await measureMinute()} | | |`);
  const endpoints = [`http://127.0.0.1:${far.link.port}`];
  const settings = { 'etcdscope.connections': [{ id: 'far', name: 'far', endpoints }] };
  const { page, close } = await openWorkbench({ extension: repositoryRoot, settings });
  try {
    await openViewContainer(page, 'etcd');
    await treeRow(page, 'far').click();
    await sleep(settling);
    await goToDirectory(page, '/registry/pods/shop/');
    await sleep(settling);
    console.log(`| Idle tree | ${await measureMinute()} | | |`);
  } finally {
    await close();
  }
}

function history(): Promise<void> {
  const revisions = 50_000;
  const writers = 50;
  return withObjects(7000, async far => {
    const store = await openEtcd({ endpoints: far.etcd.endpoints });
    const { keyValues } = await store.range(prefixRange(emptyBytes));
    const random = seededRandom(1);
    const write = async () => {
      for (let count = 0; count < revisions / writers; count++) {
        const { key, value } = random.pick(keyValues);
        await store.put(key, value);
      }
    };
    await Promise.all(Array.from({ length: writers }, write)).finally(() => store.close());
    await printRow(
      'changes, 50,000 revisions',
      'server 0.35 × beside, 400 MB',
      async build => (await withCost(far, () => runOwn(build, ['changes', '--since=1'], far))).text,
    );
  });
}

async function window(): Promise<void> {
  const production = await startProduction(roundTrip);
  const { endpoint, caFile, link } = production;
  const settings = { 'etcdscope.connections': [{ id: 'far', name: 'far', endpoints: [endpoint], tls: { caFile } }] };
  await printRow('First rows; idle Overview', '0.35 ×; 0.1 × beside', async extension => {
    const { page, close } = await openWorkbench({ extension, settings });
    try {
      await openViewContainer(page, 'etcd');
      await treeRow(page, 'far').waitFor();
      await sleep(settling);
      const { milliseconds } = await timed(async () => {
        await treeRow(page, 'far').click();
        // A locator waits with pauses of up to half a second.
        await page.waitForFunction(
          `[...document.querySelectorAll('.monaco-list-row')].some(row => row.textContent.startsWith('clusterroles'))`,
        );
      });
      await runCommand(page, 'etcd: Open Overview');
      await sleep(settling);
      const before = link.answeredBytes;
      await sleep(minute);
      return `${rounded(milliseconds / 1000)} s; ${rounded((link.answeredBytes - before) / 1e6)} MB a minute`;
    } finally {
      await close();
    }
  }).finally(() => production.stop());
}
