/**
 * While a member sends a snapshot, it cannot reuse the pages that writes and compactions free. A file without free
 * pages then grows by more than is written (etcd 3.5.16: by 143 MB for 80 MB), and at its quota the whole cluster
 * refuses writes.
 */

import { EtcdscopeError } from '../../base/errors';
import { pause } from '../../base/timers';
import type { MemberReader } from '../../etcd/memberAccess';
import type { MemberStatus } from '../../etcd/memberStatus';
import { Deadline } from '../../health/deadline';
import { fetchMetrics } from '../../health/fetchMetrics';
import { defaultQuota } from '../../health/memberSpace';
import { prometheusSamples } from '../../health/prometheusText';
import { statusAlarms } from '../../health/statusAlarms';
import type { PlanQuotaWarning } from '../plan';

/** The state of a save at one moment. Sizes are in bytes. */
export interface SaveSample {
  /** Milliseconds since the save has begun. */
  readonly time: number;
  readonly databaseSize: number;
  readonly received: number;
  readonly total: number;
}

/** Milliseconds. */
const pollInterval = 250;
const answerMilliseconds = 5000;
/** The growth of this many milliseconds counts. It is also the time that a stop must leave. */
const recentMilliseconds = 4000;

/**
 * Returns true if the database is growing, and would reach its quota before the save ends. A burst of writes often ends
 * in time, so this waits until half of the room is used up, or the quota is near.
 * @param initialSize Of the database, when the save has begun.
 * @param earlier A sample from a few seconds before `now`.
 */
export function willReachQuota(quota: number, initialSize: number, earlier: SaveSample, now: SaveSample): boolean {
  const growth = now.databaseSize - earlier.databaseSize;
  const room = quota - now.databaseSize;
  if (growth <= 0 || room <= 0 || now.received === 0) {
    return false;
  }
  const untilFull = (room * (now.time - earlier.time)) / growth;
  const untilEnd = ((now.total - now.received) * now.time) / now.received;
  return untilFull < untilEnd && (room < (quota - initialSize) / 2 || untilFull < recentMilliseconds);
}

interface GuardOptions {
  readonly signal: AbortSignal | undefined;
  /** False to only report that the cluster has become full. */
  readonly mayStop: boolean;
  /** False if a different member than the one that has answered can send the snapshot. */
  readonly isOfSender: boolean;
}

/** Watches the size of a member's database while it sends a snapshot. */
export class QuotaGuard {
  warning: PlanQuotaWarning | undefined;
  /** Set once it has stopped the save. */
  reason: EtcdscopeError | undefined;
  private readonly stopping = new AbortController();
  private readonly ending = new AbortController();
  private progress = { received: 0, total: 0 };

  constructor(
    private readonly access: MemberReader,
    private readonly endpoint: string,
    private readonly before: MemberStatus,
  ) {}

  /** Fires if the save must stop. */
  get signal(): AbortSignal {
    return this.stopping.signal;
  }

  /**
   * Call it before the save begins. A cluster that is already full is not watched, because it needs its backup most.
   */
  async start({ signal, mayStop, isOfSender }: GuardOptions): Promise<void> {
    if (isOutOfSpace(this.before)) {
      return;
    }
    const quota = isOfSender ? await this.readQuota(signal) : undefined;
    if (quota === undefined) {
      this.warning = 'quotaUnknown';
    } else if (this.before.databaseSize < quota) {
      void this.watch(quota, mayStop);
    }
  }

  noteProgress(received: number, total: number): void {
    this.progress = { received, total };
  }

  end(): void {
    this.ending.abort();
  }

  /** Returns bytes, which are negative if the quota is turned off. Before 3.6, only the metrics have it. */
  private async readQuota(signal: AbortSignal | undefined): Promise<number | undefined> {
    const { access, endpoint, before } = this;
    if (before.databaseQuota) {
      return Number(before.databaseQuota);
    }
    const deadline = new Deadline(answerMilliseconds);
    const { answer } = await fetchMetrics({ access, id: before.header.memberId, endpoint, deadline, signal });
    const text = answer.value?.body.toString('latin1') ?? '';
    const [sample] = prometheusSamples(text, name => name === 'etcd_server_quota_backend_bytes');
    return sample && (sample.value || defaultQuota);
  }

  private async watch(quota: number, mayStop: boolean): Promise<void> {
    const { signal } = this.ending;
    const startedAt = performance.now();
    const initialSize = Number(this.before.databaseSize);
    let samples: SaveSample[] = [];
    // On the connection of the snapshot, each answer would wait behind its data.
    const connection = this.access.openConnection(this.endpoint);
    // The first sample is not the size before the save: that lacks the writes that the snapshot itself commits.
    for (await pause(pollInterval, signal); !signal.aborted; await pause(pollInterval, signal)) {
      // The save itself notices a member that has failed.
      const status = await connection
        .status({ timeoutMilliseconds: answerMilliseconds, signal })
        .catch(() => undefined);
      if (!status) {
        continue;
      }
      if (isOutOfSpace(status)) {
        this.warning = 'filled';
        break;
      }
      const now = { time: performance.now() - startedAt, databaseSize: Number(status.databaseSize), ...this.progress };
      const recentFrom = samples.findLastIndex(({ time }) => time <= now.time - recentMilliseconds);
      samples = [...samples.slice(Math.max(0, recentFrom)), now];
      if (mayStop && willReachQuota(quota, initialSize, samples[0] ?? now, now)) {
        const facts = { reason: 'nearQuota', endpoint: this.endpoint, size: now.databaseSize, limit: quota };
        this.reason = new EtcdscopeError('snapshot.notSaved', facts);
        this.stopping.abort();
        break;
      }
    }
    connection.close();
  }
}

function isOutOfSpace(status: MemberStatus): boolean {
  return statusAlarms(status).some(({ type }) => type === 'NOSPACE');
}
