import { isOutage } from '../../base/errors';
import { isInRange, prefixRange } from '../../base/keyRange';
import type { CallOptions, KeyValue, RangeRequest, RangeResult } from '../../base/keyValue';
import { pause } from '../../base/timers';
import { EtcdStore } from '../etcdStore';
import type { WatchOptions, WatchUpdate } from '../watchKeys';
import { asInEtcd, directoryAround, KineReader } from './kineReader';

/** The time between attempts to start a watch. */
const delayMilliseconds = 2000;

/** The keys of k3s, vcluster or microk8s without an etcd. They can be read and watched. */
export class KineStore extends EtcdStore {
  override readonly isKine = true;
  private readonly reader = new KineReader((request, options) => super.range(request, options));

  override range(request: RangeRequest, options?: CallOptions): Promise<RangeResult> {
    return this.reader.range(request, options);
  }

  override ranges(requests: readonly RangeRequest[], options?: CallOptions): Promise<readonly RangeResult[]> {
    return this.reader.ranges(requests, options);
  }

  /** Yields nothing. kine cannot stream ranges, whichever version of etcd it reports. */
  override async *stream(): AsyncIterable<readonly KeyValue[]> {}

  override getWithoutQuorum(key: Uint8Array, options?: CallOptions): Promise<KeyValue | undefined> {
    return this.get(key, options);
  }

  override async permissions(): Promise<undefined> {
    return undefined;
  }

  /**
   * Watches a range. Older versions of kine watch only a directory or one key, and replay their whole history if there
   * is no start revision. No version filters events (k3s-io/kine, pkg/server/watch.go).
   */
  override async *watch(options: WatchOptions): AsyncIterable<readonly WatchUpdate[]> {
    const { rangeEnd, signal, onlyDeletions, previous } = options;
    let { startRevision } = options;
    for (let attempt = 1; startRevision === undefined; attempt++) {
      try {
        startRevision = (await this.reader.revision({ signal })) + 1n;
      } catch (error) {
        if (signal?.aborted) {
          return;
        }
        if (!isOutage(error)) {
          throw error;
        }
        yield [{ type: 'reconnecting', error, attempt, delayMilliseconds }];
        await pause(delayMilliseconds, signal);
      }
    }
    const translate = (update: WatchUpdate): WatchUpdate[] => {
      if (!('key' in update)) {
        return [update];
      }
      const { type, key, value, modRevision, createRevision, previous: before } = update;
      if (!isInRange(key, options) || (onlyDeletions && type === 'put')) {
        return [];
      }
      const { version } = asInEtcd(update);
      const state = type === 'put' ? { value, createRevision, version } : { createRevision: 0n, version: 0n };
      const earlier = previous && before && { previous: asInEtcd({ ...before, key, createRevision }) };
      return [{ type, key, modRevision, ...state, ...earlier }];
    };
    const range = rangeEnd ? prefixRange(directoryAround(options)) : {};
    const ofKine = { isProgressEarly: true, isSingleServer: true };
    for await (const updates of super.watch({ ...options, ...range, ...ofKine, startRevision })) {
      const translated = updates.flatMap(translate);
      if (translated.length > 0) {
        yield translated;
      }
    }
  }
}
