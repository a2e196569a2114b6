import assert from 'node:assert/strict';
import { bytesFromText } from '#core/base/bytes';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { hasCode } from '#core/index';
import { seededRandom } from '../seededRandom';

const valueBytes = 500_000;

/** Overwrites a few keys until etcd raises the alarm NOSPACE, so that old revisions fill its quota. */
export async function fillQuota(store: EtcdStore): Promise<void> {
  for (let count = 0; count < 1000; count++) {
    try {
      await store.put(bytesFromText(`/full/${count % 3}`), seededRandom(count).bytes(valueBytes));
    } catch (error) {
      assert.ok(hasCode(error, 'cluster.noSpace'), String(error));
      return;
    }
  }
  assert.fail('etcd accepted more than its quota');
}
