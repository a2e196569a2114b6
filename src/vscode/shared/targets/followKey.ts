import { setTimeout as sleep } from 'node:timers/promises';
import { equalBytes } from '#core/base/bytes';
import { hasCode, throwUnless } from '#core/base/errors';
import type { EtcdReader } from '#core/etcd/etcdReader';
import type { Services } from '../services';
import type { KeyTarget } from './keyTarget';

/** Milliseconds between a change and the next read, so that a key that changes constantly is not read constantly. */
const restTime = 300;

/** Milliseconds before a failed watch is retried, because a server can refuse every attempt. */
const retryTime = 1000;
/** The same after a missing permission, which lasts until somebody grants it. */
const deniedRetryTime = 5000;

/** Watches the key that a view shows, because other clients write it too. */
export class KeyFollower {
  private watched: { readonly store: EtcdReader; readonly key: Uint8Array } | undefined;
  private controller = new AbortController();

  /**
   * @param didChange Called after a change, and whenever there may have been one: also when the watch begins, and when
   * the user may no longer read the key.
   */
  constructor(
    private readonly services: Pick<Services, 'connections' | 'log'>,
    private readonly didChange: () => void,
  ) {}

  /** Watches this key, and no other. Call it again when the connection has a new state. */
  follow(target: KeyTarget | undefined): void {
    const store = target && this.services.connections.find(target.connectionId)?.source?.store;
    const { watched } = this;
    if (watched && target && watched.store === store && equalBytes(watched.key, target.key)) {
      return;
    }
    this.controller.abort();
    this.watched = target && store && { key: target.key, store };
    if (this.watched) {
      this.controller = new AbortController();
      followKey(this.watched, this.controller.signal, this.didChange).catch(error =>
        this.services.log.error('Watching a key', error),
      );
    }
  }

  dispose(): void {
    this.follow(undefined);
  }
}

/** Watches one key until `signal` aborts or the connection ends. */
async function followKey(
  { store, key }: { readonly store: EtcdReader; readonly key: Uint8Array },
  signal: AbortSignal,
  didChange: () => void,
): Promise<void> {
  let timer: NodeJS.Timeout | undefined;
  let wasDenied = false;
  signal.addEventListener('abort', () => clearTimeout(timer), { once: true });
  while (!signal.aborted) {
    try {
      for await (const updates of store.watch({ key, isVerified: true, signal })) {
        // A watch that is live again does not report what happened before, so `live` counts as a change.
        if (updates.some(({ type }) => type === 'put' || type === 'delete' || type === 'live')) {
          wasDenied = false;
          timer ??= setTimeout(() => {
            timer = undefined;
            didChange();
          }, restTime);
        }
      }
    } catch (error) {
      // The next connection starts its own watches.
      if (hasCode(error, 'cluster.replaced', 'connection.closed', 'cancelled')) {
        return;
      }
      throwUnless(error, 'revision.compacted', 'auth.permissionDenied');
      const isDenied = hasCode(error, 'auth.permissionDenied');
      if (isDenied && !wasDenied) {
        didChange();
      }
      wasDenied = isDenied;
      await sleep(isDenied ? deniedRetryTime : retryTime, undefined, { signal }).catch(() => undefined);
    }
  }
}
