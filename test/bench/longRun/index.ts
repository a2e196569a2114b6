/**
 * How fast the heaps of the extension host and of the window grow while a directory of 140 Pods is expanded and Pods come
 * and go, and how soon a change shows. Each sample is also printed to standard error.
 *
 *   npm run bench -- longRun [writes per second] [seconds] [--beside FOLDER]
 */

import assert from 'node:assert/strict';
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { CDPSession, Page } from 'playwright-core';
import { bytesFromText } from '#core/base/bytes';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { closeAllEditors } from '#test/e2e/support/editor';
import { goToDirectory, openViewContainer, treeRow } from '#test/e2e/support/tree';
import { openWorkbench } from '#test/e2e/support/workbench';
import { startEtcd } from '#test/support/etcd/startEtcd';
import { eventually } from '#test/support/eventually';
import { builds } from '#test/support/sideBySide';
import { temporaryFolder } from '#test/support/temporaryFolder';

const directory = '/registry/pods/shop/';
const pods = 140;

/** Runs in the same extension host, and writes its heap after a collection whenever the file of the answer is missing. */
const probe = (file: string) => `
  const fs = require('node:fs');
  require('node:v8').setFlagsFromString('--expose-gc');
  const collect = require('node:vm').runInNewContext('gc');
  exports.activate = () => setInterval(() => {
    if (!fs.existsSync(${JSON.stringify(file)})) {
      collect();
      collect();
      fs.writeFileSync(${JSON.stringify(file)}, String(process.memoryUsage().heapUsed));
    }
  }, 200);`;

export async function run([rate = '20', seconds = '600']: readonly string[]): Promise<void> {
  const figures = [];
  for (const extension of builds) {
    figures.push(await measure(extension, Number(rate), Number(seconds)));
  }
  const [own, beside] = figures;
  const toBeside = own && beside && own.bytesPerSecond / beside.bytesPerSecond;
  console.log(JSON.stringify({ bench: 'longRun', writesPerSecond: Number(rate), own, beside, toBeside, aim: 0.2 }));
}

async function measure(extension: string, rate: number, seconds: number) {
  const etcd = await startEtcd();
  const store = await openEtcd({ endpoints: etcd.endpoints });
  await Promise.all(Array.from({ length: pods }, (_, index) => putPod(store, `web-${index}`)));
  await store.put(bytesFromText('/registry/pods/other/a'), bytesFromText('{}'));
  const folder = temporaryFolder();
  const heapFile = join(folder, 'heap');
  const connection = { id: 'long', name: 'long', endpoints: etcd.endpoints, connectOnStart: true };
  const { page, close } = await openWorkbench({
    extension,
    otherExtension: await writeProbe(folder, heapFile),
    settings: { 'etcdscope.connections': [connection] },
  });
  const churn = new AbortController();
  try {
    await openViewContainer(page, 'etcd');
    await treeRow(page, '/registry/pods').waitFor();
    await goToDirectory(page, directory);
    await closeAllEditors(page);
    const writing = keepChurning(store, rate, churn.signal);
    // Deleted rows stay for a minute, and the code is still being optimized.
    await sleep(90_000);
    const heaps: (readonly [time: number, bytes: number])[] = [];
    const windowHeaps: (readonly [time: number, bytes: number])[] = [];
    const delays: number[] = [];
    const session = await page.context().newCDPSession(page);
    for (const end = Date.now() + seconds * 1000; Date.now() < end; await sleep(15_000)) {
      await rm(heapFile, { force: true });
      const readHeap = () => readFile(heapFile, 'utf8').catch(() => '');
      const bytes = await eventually('the heap', async () => (await readHeap()) || assert.fail());
      const inWindow = await readWindowMemory(session);
      heaps.push([Date.now() / 1000, Number(bytes)]);
      windowHeaps.push([Date.now() / 1000, inWindow.bytes]);
      console.error(JSON.stringify({ second: Math.round(process.uptime()), bytes: Number(bytes), inWindow }));
      delays.push(await timeNewRow(page, store, `a-${delays.length}`));
    }
    churn.abort();
    await writing;
    delays.sort((a, b) => a - b);
    return {
      bytesPerSecond: Math.round(fitSlope(heaps)),
      windowBytesPerSecond: Math.round(fitSlope(windowHeaps)),
      medianDelay: delays[delays.length >> 1],
      maxDelay: delays.at(-1),
    };
  } finally {
    churn.abort();
    await close();
    store.close();
    await etcd.stop();
  }
}

/** Returns what the window keeps after a collection: its scripts' objects and the browser's, and its elements. */
async function readWindowMemory(session: CDPSession) {
  await session.send('HeapProfiler.collectGarbage');
  const { usedSize, embedderHeapUsedSize, backingStorageSize } = await session.send('Runtime.getHeapUsage');
  const { nodes, jsEventListeners } = await session.send('Memory.getDOMCounters');
  return { bytes: usedSize + embedderHeapUsedSize + backingStorageSize, usedSize, nodes, listeners: jsEventListeners };
}

async function writeProbe(folder: string, heapFile: string): Promise<string> {
  const path = join(folder, 'probe');
  const manifest = {
    name: 'probe',
    publisher: 'test',
    version: '1.0.0',
    engines: { vscode: '^1.100.0' },
    main: 'main.js',
  };
  await mkdir(path);
  await writeFile(join(path, 'package.json'), JSON.stringify({ ...manifest, activationEvents: ['*'] }));
  await writeFile(join(path, 'main.js'), probe(heapFile));
  return path;
}

function putPod(store: EtcdStore, name: string, phase = 'Pending'): Promise<unknown> {
  const metadata = { name, namespace: 'shop', creationTimestamp: new Date().toISOString().replace(/\.\d+/, '') };
  const pod = { apiVersion: 'v1', kind: 'Pod', metadata, spec: { containers: [{ name: 'web' }] }, status: { phase } };
  return store.put(bytesFromText(directory + name), bytesFromText(JSON.stringify(pod)));
}

/** Creates a Pod, changes it, and deletes the oldest one, again and again. */
async function keepChurning(store: EtcdStore, rate: number, signal: AbortSignal): Promise<void> {
  const startedAt = Date.now();
  for (let count = 0; !signal.aborted; count++) {
    const oldest = Math.floor(count / 3);
    if (count % 3 === 2) {
      await store.delete(bytesFromText(`${directory}web-${oldest}`));
    } else {
      await putPod(store, `web-${oldest + pods}`, count % 3 === 0 ? 'Pending' : 'Running');
    }
    await sleep(Math.max(0, startedAt + ((count + 1) * 1000) / rate - Date.now()));
  }
}

/** Returns the milliseconds until the row of a new key is in the window. It sorts before the others. */
async function timeNewRow(page: Page, store: EtcdStore, name: string): Promise<number> {
  const startedAt = Date.now();
  await putPod(store, name);
  await page.waitForFunction(`[...document.querySelectorAll('.label-name')].some(e => e.textContent === '${name}')`);
  const delay = Date.now() - startedAt;
  await store.delete(bytesFromText(directory + name));
  return delay;
}

/** Returns the slope of the line that fits the points best. */
function fitSlope(points: readonly (readonly [number, number])[]): number {
  const mean = (values: readonly number[]) => values.reduce((sum, value) => sum + value, 0) / values.length;
  const x = mean(points.map(([time]) => time));
  const y = mean(points.map(([, bytes]) => bytes));
  return mean(points.map(([time, bytes]) => (time - x) * (bytes - y))) / mean(points.map(([time]) => (time - x) ** 2));
}
