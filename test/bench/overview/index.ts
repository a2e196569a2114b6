/**
 * How long the Overview of three members with the state of a Kubernetes cluster takes until it has its frame with the
 * kept results, until Members and Space have a figure, and until it is complete, beside the slowest single call that it
 * makes. The time that VS Code takes to open a tab is not included.
 *
 *   npm run bench -- overview [turns] [milliseconds that each call is delayed]
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { healthCapability } from '#capabilities/health/checks/healthCapability';
import { overviewView } from '#capabilities/health/overview/overviewView';
import { clusterSource } from '#capabilities/source';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { collectMembers } from '#core/health/collectMembers';
import { startEtcd } from '#test/support/etcd/index';
import { knowledge, putKubernetesKeys } from '#test/support/overviewKnowledge';
import { runToResult } from '#test/support/runInTest';

export async function run(args: readonly string[]): Promise<void> {
  const [turns = 9, delay = 0] = args.map(Number);
  const etcd = await startEtcd({ members: 3 });
  const store = await openEtcd({ endpoints: etcd.endpoints });
  try {
    await putKubernetesKeys(store);
    const results: Awaited<ReturnType<typeof once>>[] = [];
    for (let turn = 0; turn < turns; turn++) {
      results.push(await once(store, etcd.endpoints, delay));
    }
    const median = (name: keyof (typeof results)[number]) =>
      Number((results.map(result => result[name]).sort((a, b) => a - b)[turns >> 1] ?? 0).toFixed(2));
    const names = ['frame', 'firstFigures', 'complete', 'slowestCall', 'calls', 'toSlowestCall'] as const;
    console.log(JSON.stringify({ name: 'overview', delay, ...Object.fromEntries(names.map(n => [n, median(n)])) }));
  } finally {
    store.close();
    await etcd.stop();
  }
}

/** Makes the calls of an Overview that opens. Times are in milliseconds. */
async function once(original: EtcdStore, endpoints: readonly string[], delay: number) {
  const calls: number[] = [];
  const memberAccess = timed(original.memberAccess, calls, delay);
  const store = new Proxy(original, {
    get: (_, name) => (name === 'memberAccess' ? memberAccess : bound(original, name)),
  });
  const configuration = { id: 'bench', name: 'bench', endpoints };
  const started = performance.now();
  overviewView(knowledge({}));
  const frame = performance.now() - started;
  let firstFigures = 0;
  const [live, health] = await Promise.all([
    collectMembers(store, {
      isLinearizableEnough: true,
      onAnswer: firstAnswers => {
        overviewView(knowledge({ firstAnswers }));
        firstFigures = performance.now() - started;
      },
    }),
    runToResult(
      healthCapability,
      clusterSource(configuration, store),
      { isLight: true },
      { signal: new AbortController().signal },
    ),
  ]);
  overviewView(knowledge({ live, health }));
  const complete = performance.now() - started;
  const slowestCall = Math.max(...calls);
  return { frame, firstFigures, complete, slowestCall, calls: calls.length, toSlowestCall: complete / slowestCall };
}

function bound(target: object, name: string | symbol): unknown {
  const member = Reflect.get(target, name);
  return typeof member === 'function' ? member.bind(target) : member;
}

/** Notes how long each call of an object takes, also those of the readers that it returns. */
function timed<T extends object>(target: T, calls: number[], delay: number): T {
  return new Proxy(target, {
    get: (_, name) => {
      const member = bound(target, name);
      if (typeof member !== 'function') {
        return member;
      }
      return (...args: readonly unknown[]) => {
        const started = performance.now();
        const result = member(...args);
        // `prepare` sends no request on a direct connection.
        if (result instanceof Promise && name !== 'prepare') {
          return result.finally(async () => {
            if (delay > 0) {
              await sleep(delay);
            }
            calls.push(performance.now() - started);
          });
        }
        return name === 'reader' ? timed(result, calls, delay) : result;
      };
    },
  });
}
