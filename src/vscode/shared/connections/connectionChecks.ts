import { type Disposable, toDisposable } from '../../../core/base/disposable';
import { Poller } from './poller';

/** Milliseconds from the start of one check to the start of the next, for a connection that works. */
const interval = 10_000;
/** Milliseconds between the end of a failed check and the next one; doubled with each failure up to the maximum. */
const firstRetry = 2000;
const maxRetry = 15_000;

interface Followed {
  readonly poller: Poller;
  followers: number;
}

/** Repeats the checks of connections as long as they are followed. */
export class ConnectionChecks implements Disposable {
  private readonly followed = new Map<string, Followed>();

  /** @param check returns true if there is nothing to retry. Never rejects. */
  constructor(private readonly check: (id: string, signal: AbortSignal) => Promise<boolean>) {}

  follow(id: string): Disposable {
    const followed = this.followed.get(id) ?? { poller: this.createPoller(id), followers: 0 };
    this.followed.set(id, followed);
    followed.followers++;
    followed.poller.start();
    return toDisposable(() => {
      followed.followers--;
      if (followed.followers === 0) {
        followed.poller.dispose();
        this.followed.delete(id);
      }
    });
  }

  /** Checks a connection immediately if it is followed. */
  checkNow(id: string): void {
    this.followed.get(id)?.poller.restart();
  }

  dispose(): void {
    for (const { poller } of this.followed.values()) {
      poller.dispose();
    }
  }

  private createPoller(id: string): Poller {
    let failures = 0;
    return new Poller({
      work: async signal => {
        failures = (await this.check(id, signal)) ? 0 : failures + 1;
      },
      pauseAfter: elapsed =>
        failures === 0 ? interval - elapsed : Math.min(firstRetry * 2 ** Math.min(failures - 1, 10), maxRetry),
    });
  }
}
