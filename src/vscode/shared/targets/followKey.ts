import { equalBytes } from '#core/base/bytes';
import type { EtcdReader } from '#core/etcd/etcdReader';
import { type Freshness, LiveFollower } from '#core/etcd/liveFollower';
import { isFatalToConnection } from '#core/etcd/watchKeys';
import type { Services } from '../services';
import type { KeyTarget } from './keyTarget';

/** Milliseconds between a change and the next read, so that a key that changes constantly is not read constantly. */
const restTime = 300;
/** Milliseconds in which a broken watch can recover unnoticed, because a warning moves the text of an editor. */
const graceTime = 2000;
/** One key is cheap to ask for, so a new permission shows within seconds. */
const pace = { minPause: 2000, factor: 5, maxRetryPause: 5000 };

/** Watches the key that a view shows, because other clients write it too. */
export class KeyFollower {
  private watched: (KeyTarget & { readonly store: EtcdReader }) | undefined;
  private isStale = false;
  private readonly follower = new LiveFollower(freshness => this.noteFreshness(freshness));
  private timer: NodeJS.Timeout | undefined;
  private staleTimer: NodeJS.Timeout | undefined;

  /**
   * @param didChange Called after a change, and whenever there may have been one: also when the watch begins. With
   * `isStale`, changes can be missing until the next call.
   */
  constructor(
    private readonly services: Pick<Services, 'connections'>,
    private readonly didChange: (isStale: boolean) => void,
  ) {}

  /** Watches this key, and no other. Call it again when the connection has a new state. */
  follow(target: KeyTarget | undefined): void {
    const store = target && this.services.connections.find(target.connectionId)?.source?.store;
    const { watched } = this;
    if (watched && target && watched.store === store && equalBytes(watched.key, target.key)) {
      return;
    }
    this.follower.dispose();
    clearTimeout(this.timer);
    clearTimeout(this.staleTimer);
    this.timer = this.staleTimer = undefined;
    this.isStale = false;
    this.watched = target && store && { ...target, store };
    if (target && store) {
      const { key } = target;
      void this.follower.follow({
        store,
        spans: [{ key }],
        pace,
        read: async signal => (await store.range({ key, countOnly: true }, { signal })).revision,
        take: () => {
          this.reportSoon();
          return true;
        },
      });
    }
  }

  dispose(): void {
    this.follow(undefined);
  }

  private noteFreshness(freshness: Freshness): void {
    if (freshness.kind !== 'stale') {
      clearTimeout(this.staleTimer);
      this.staleTimer = undefined;
      this.isStale = false;
      this.reportSoon();
    } else if (!isFatalToConnection(freshness.error)) {
      // After a fatal error, a read of the view would connect again.
      this.reportStale();
    }
  }

  private reportStale(): void {
    const connection = this.watched && this.services.connections.find(this.watched.connectionId);
    // The warning about an outage is already shown, and this one must take over if the outage ends first.
    const delay = connection?.condition?.outage ? 0 : graceTime;
    this.staleTimer ??= setTimeout(() => {
      this.isStale = true;
      this.didChange(true);
    }, delay);
  }

  private reportSoon(): void {
    this.timer ??= setTimeout(() => {
      this.timer = undefined;
      this.didChange(this.isStale);
    }, restTime);
  }
}
