import { setTimeout as sleep } from 'node:timers/promises';
import { sumOf } from '#core/base/collections';
import { DisposableOwner } from '#core/base/disposable';
import { hasCode } from '#core/base/errors';
import type { KeyRange } from '#core/base/keyRange';
import type { ArrivedEvent, WatchEvent } from '#core/etcd/watchKeys';
import { minCostlyRevisions } from '#core/keyspace/replayLimits';
import { liveStore } from '../connections/connectedSource';
import type { ListOwner } from './listOwner';
import { type RunState, WatchRun } from './watchRun';

export interface FollowedRange {
  readonly range: KeyRange;
  /** The revision up to which the list is complete. */
  readonly revision: bigint;
  /** Receives the new events, oldest first. It is called again only after it has finished. */
  take(events: readonly ArrivedEvent[]): Promise<void>;
  /** Called if the events of these revisions are missing. */
  miss(from: bigint, to: bigint): void;
}

/** Milliseconds. A write of this window is known as such only after its response, which can come after its event. */
const pauseBeforeBatch = 100;
const maxInBatch = 1000;
/** The limits of the events that wait. Beyond them, the list cannot keep up, and gets a gap. */
const maxWaiting = 50_000;
const maxWaitingBytes = 64 * 1024 * 1024;
/** Milliseconds after which the watch of a hidden list stops. A tab can stay open for days. */
const maxHidden = 60_000;

/** The watch that keeps a list of the page History current. */
export class FollowedWrites extends DisposableOwner {
  private readonly run: WatchRun;
  private waiting: ArrivedEvent[] = [];
  private waitingBytes = 0;
  private delivery: Promise<void> | undefined;
  private hiddenTimer: NodeJS.Timeout | undefined;
  private isStopped = false;

  constructor(
    private readonly owner: ListOwner,
    private readonly followed: FollowedRange,
  ) {
    super();
    const { services, connectionId } = owner;
    this.run = this.disposables.add(
      new WatchRun({
        range: followed.range,
        open: () => liveStore(services.connections, connectionId),
        clock: Date.now,
        model: {
          addEvent: (event, time, isEarlier) => this.add({ event, arrivedAt: isEarlier ? undefined : time }),
          addMark: mark => mark.what === 'gap' && followed.miss(mark.from, mark.to),
        },
      }),
    );
    let { kind } = this.run.state;
    this.disposables.addAll(
      { dispose: () => clearTimeout(this.hiddenTimer) },
      this.run.onDidChange(() => {
        if (kind !== this.run.state.kind) {
          kind = this.run.state.kind;
          owner.changed();
        }
      }),
      services.connections.onDidChangeState(({ configuration, state }) => {
        if (configuration.id === connectionId && state.kind === 'connected') {
          void this.run.resume();
        }
      }),
    );
    void this.run.start({ from: 'revision', revision: followed.revision + 1n, isEstimate: true });
  }

  get state(): RunState {
    return this.run.state;
  }

  /** True if new events reach the list. */
  get isFollowing(): boolean {
    return !this.isStopped && ['starting', 'live'].includes(this.state.kind);
  }

  /** Resolves when the list has taken all events that have arrived. */
  async settle(): Promise<void> {
    await this.delivery;
  }

  /** Stops the watch of a prefix some time after its list was hidden, and resumes it when the list is shown. */
  setShown(isShown: boolean): void {
    clearTimeout(this.hiddenTimer);
    if (isShown && this.isStopped) {
      this.isStopped = false;
      void this.resume();
    } else if (!isShown && this.followed.range.rangeEnd) {
      this.hiddenTimer = setTimeout(() => {
        this.isStopped = true;
        this.run.stop();
      }, maxHidden);
    }
  }

  /** Nobody has asked for a long replay, so the watch skips what is too far back. */
  private async resume(): Promise<void> {
    const { services, connectionId } = this.owner;
    const { next } = this.run;
    const store = services.connections.find(connectionId)?.source?.store;
    const now = await store?.range({ key: this.followed.range.key, countOnly: true }).catch(() => undefined);
    const oldest = (now?.revision ?? 0n) - minCostlyRevisions / 2n;
    if (this.disposables.isDisposed) {
      return;
    }
    if (next.from === 'last' && next.revision < oldest) {
      this.followed.miss(next.revision + 1n, oldest);
      await this.run.start({ ...next, revision: oldest });
    } else {
      await this.run.start(next);
    }
  }

  private add(arrived: ArrivedEvent): void {
    this.waiting.push(arrived);
    this.waitingBytes += measure(arrived.event);
    if (this.waiting.length > maxWaiting || this.waitingBytes > maxWaitingBytes) {
      this.skip(this.waiting);
      this.waiting = [];
      this.waitingBytes = 0;
    }
    this.delivery ??= this.deliver();
  }

  /** Never rejects. */
  private async deliver(): Promise<void> {
    await sleep(pauseBeforeBatch);
    while (this.waiting.length > 0 && !this.disposables.isDisposed) {
      const batch = this.waiting.splice(0, maxInBatch);
      this.waitingBytes -= sumOf(batch, ({ event }) => measure(event));
      try {
        await this.followed.take(batch);
      } catch (error) {
        if (!hasCode(error, 'cancelled')) {
          this.owner.services.log.error('Following a history', error);
        }
        this.skip(batch);
      }
      this.owner.changed();
      await sleep(this.waiting.length < maxInBatch ? pauseBeforeBatch : 0);
    }
    this.delivery = undefined;
  }

  private skip(events: readonly ArrivedEvent[]): void {
    this.followed.miss(events[0]?.event.modRevision ?? 0n, events.at(-1)?.event.modRevision ?? 0n);
  }
}

function measure({ value, previous }: WatchEvent): number {
  return (value?.length ?? 0) + (previous?.value.length ?? 0);
}
