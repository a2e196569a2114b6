/**
 * One replacement in a process of its own, so that its memory is its own too:
 * `node replaceOnce.js ENDPOINT KEYS [TEXT REPLACEMENT]`. Without a text, reads all values and writes them back. Prints
 * one line of JSON.
 */

import { createReplacer, planReplacements } from '#capabilities/search/shared/planReplacements';
import { bytesFromText } from '#core/base/bytes';
import { batchesOf } from '#core/base/collections';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { walkValues } from '#core/keyspace/walkValues';
import { registryPrefixes } from '#core/kubernetes/registryPath';
import { rewriteValues } from '#core/writes/rewriteValues';

const prefix = bytesFromText('/app/');
/** The keys of one transaction: the default of --max-txn-ops. */
const together = { maxItems: 128, maxSize: 1024 * 1024, sizeOf: () => 0 };

/** Node counts in kilobytes. */
const peakMegabytes = (): number => process.resourceUsage().maxRSS / 1024;

async function measure(endpoint = '', keys = '', text?: string, replacement = ''): Promise<object> {
  const store = await openEtcd({ endpoints: [endpoint] });
  const before = peakMegabytes();
  const start = performance.now();
  const changed = text === undefined ? await writeBack(store) : await replace(store, text, replacement);
  const milliseconds = performance.now() - start;
  store.close();
  if (changed !== Number(keys)) {
    throw new Error(`Wrote ${changed} of ${keys} keys.`);
  }
  return { milliseconds, megabytes: peakMegabytes() - before };
}

async function writeBack(store: EtcdStore): Promise<number> {
  let written = 0;
  for await (const { keyValues } of walkValues(store, [prefix], { wholePages: true })) {
    for (const batch of batchesOf(keyValues, together)) {
      const writes = batch.map(({ key, value, modRevision }) => ({ key, value, expectedModRevision: modRevision }));
      await store.writeTogether(writes);
      written += batch.length;
    }
  }
  return written;
}

async function replace(store: EtcdStore, text: string, replacement: string): Promise<number> {
  const connectionId = 'bench';
  const changes = [{ query: { kind: 'text', text } as const, replacement }];
  const request = await planReplacements(store, { connectionId, changes, source: { prefix } });
  const replacer = await createReplacer({ connectionId, changes }, registryPrefixes);
  const { changed } = await rewriteValues({ reader: store, store }, request, async keyValue => {
    const result = await replacer.replace(keyValue);
    return typeof result === 'object' ? result.value : undefined;
  });
  return changed;
}

const [, , ...args] = process.argv;
if (args.length > 0) {
  measure(...args).then(
    result => console.log(JSON.stringify(result)),
    (error: unknown) => {
      console.error(error);
      process.exitCode = 1;
    },
  );
}
