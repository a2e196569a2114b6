/** Runs in its own process: what the first connection costs, with the time to load its code. Prints JSON. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
// The extension host has loaded these before any extension (microsoft/vscode,
// src/vs/workbench/api/node/proxyResolver.ts).
import 'node:http';
import 'node:https';
import 'node:net';
import 'node:tls';
import type { Figures } from '#test/support/sideBySide';

export interface Connecting {
  readonly endpoint: string;
  /** The file of `core/etcd` in the build. */
  readonly file: string;
  /** Modules of Node and files of the build that are imported before the measurement. */
  readonly loaded: readonly string[];
  /** Continues with the first call that requires etcd3. */
  readonly usesEtcd3?: boolean;
}

/**
 * `milliseconds` is all the time in which the process could do nothing else; `longestBlock` is the longest delay of a
 * timer.
 */
async function measure(work: () => Promise<void>): Promise<Figures> {
  // Node measures the utilization only after the first turn of its event loop.
  await new Promise(resolve => setTimeout(resolve, 20));
  const started = performance.now();
  let lastTick = started;
  let longestBlock = 0;
  const tick = () => {
    longestBlock = Math.max(longestBlock, performance.now() - lastTick);
    lastTick = performance.now();
  };
  const timer = setInterval(tick, 1);
  const utilization = performance.eventLoopUtilization();
  const thread = threadMilliseconds();
  await work();
  tick();
  clearInterval(timer);
  return {
    milliseconds: performance.eventLoopUtilization(utilization).active,
    longestBlock,
    thread: threadMilliseconds() - thread,
    elapsed: performance.now() - started,
    megabytes: process.resourceUsage().maxRSS / 1024,
  };
}

/**
 * The time on a processor, which other processes change little. In nanoseconds there (Linux,
 * Documentation/scheduler/sched-stats.rst).
 */
function threadMilliseconds(): number {
  return process.platform === 'linux' ? Number(readFileSync('/proc/self/schedstat', 'utf8').split(' ')[0]) / 1e6 : 0;
}

async function run(build: string, { endpoint, file, loaded, usesEtcd3 }: Connecting): Promise<void> {
  const load = (name: string) => import(name.startsWith('node:') ? name : pathToFileURL(join(build, name)).href);
  for (const name of loaded) {
    await load(name);
  }
  const figures = await measure(async () => {
    const { openEtcd } = (await load(file)) as typeof import('#core/etcd/openEtcd');
    const store = await openEtcd({ endpoints: [endpoint] });
    await store.range({ key: new Uint8Array([1]), limit: 1 });
    if (usesEtcd3) {
      await store.leases.read(1n);
    }
  });
  process.stdout.write(JSON.stringify(figures), () => process.exit());
}

void run(process.argv[2] ?? '', JSON.parse(process.argv[3] ?? ''));
