import type { Disposable } from '#core/base/disposable';
import type { Leases } from '#core/etcd/leases';

/**
 * Milliseconds between two reads of a lease. Clients renew a lease after a third of its time, so a short one is read
 * more often.
 */
const minReadPause = 1000;
const maxReadPause = 5000;
/** Milliseconds by which a read may be overdue before its time is no longer shown. */
const maxDelay = 3000;
/** More than a screen has rows. Each lease takes a call. */
const maxLeases = 100;

interface LeaseTime {
  /** All are milliseconds of `performance.now()`. This one is undefined if the lease could not be read. */
  readonly expiresAt: number | undefined;
  readonly dueAt: number;
}

/**
 * The times to live of the leases on screen. A watch does not report renewals, so they are read again every few
 * seconds.
 */
export class RemainingTimes implements Disposable {
  private known = new Map<bigint, LeaseTime>();
  private readonly ending = new AbortController();
  private isReading = false;

  /** @param onRead Called after a read. */
  constructor(
    private readonly leases: Pick<Leases, 'readAll'>,
    private readonly onRead: () => void,
  ) {}

  /** Returns the milliseconds until a lease expires; undefined if it was not read lately. */
  findRemaining(id: bigint): number | undefined {
    const { expiresAt, dueAt = 0 } = this.known.get(id) ?? {};
    const now = performance.now();
    return expiresAt === undefined || now > dueAt + maxDelay ? undefined : Math.max(0, expiresAt - now);
  }

  /** Reads those of the leases on screen that are due, and forgets all others. Call it at least once a second. */
  refresh(onScreen: readonly bigint[]): void {
    const ids = [...new Set(onScreen)].slice(0, maxLeases);
    const due = ids.filter(id => (this.known.get(id)?.dueAt ?? 0) <= performance.now());
    if (due.length > 0 && !this.isReading) {
      this.known = new Map([...this.known].filter(([id]) => ids.includes(id)));
      void this.read(due);
    }
  }

  dispose(): void {
    this.ending.abort();
  }

  private async read(ids: readonly bigint[]): Promise<void> {
    this.isReading = true;
    // The user may lack the permission, and kine has no times. If the cluster is lost, the heading says so.
    const answer = await this.leases.readAll(ids, { signal: this.ending.signal }).catch(() => undefined);
    this.isReading = false;
    const now = performance.now();
    for (const id of ids) {
      this.known.set(id, { expiresAt: undefined, dueAt: now + maxReadPause });
    }
    for (const { id, remaining } of answer?.leases ?? []) {
      const pause = Math.max(minReadPause, Math.min(maxReadPause, (remaining * 1000) / 5));
      // etcd rounds the seconds down.
      this.known.set(id, { expiresAt: now + remaining * 1000 + 500, dueAt: now + pause });
    }
    this.onRead();
  }
}
