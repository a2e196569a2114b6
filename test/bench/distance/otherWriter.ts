/**
 * Writes a key again and again until its input closes, then prints the 99th percentile in milliseconds. The link would
 * delay it in the same process.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { bytesFromText, emptyBytes } from '#core/base/bytes';
import { openEtcd } from '#core/etcd/openEtcd';

async function main(endpoint = '', pauseMilliseconds = '50'): Promise<void> {
  const store = await openEtcd({ endpoints: [endpoint] });
  const times: number[] = [];
  process.stdin.resume();
  console.log('ready');
  while (!process.stdin.readableEnded) {
    const started = performance.now();
    await store.put(bytesFromText('/other'), emptyBytes);
    times.push(performance.now() - started);
    await sleep(Number(pauseMilliseconds));
  }
  store.close();
  console.log(times.sort((a, b) => a - b)[Math.floor(times.length * 0.99)]);
}

void main(...process.argv.slice(2));
