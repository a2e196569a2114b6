import type { ClusterKnowledge } from '#capabilities/health/index';
import type { Disposable } from '#core/base/disposable';
import { hasCode } from '#core/base/errors';
import { judgeClusterCondition } from '#core/health/clusterCondition';
import { collectMembers } from '#core/health/collectMembers';
import { Poller } from '../shared/connections/poller';
import type { Services } from '../shared/services';

/** Milliseconds between two readings. */
const pause = 5000;

type Readings = Pick<ClusterKnowledge, 'live' | 'lastReached' | 'firstAnswers'>;

interface Readers {
  /** Returns false if the Overview of a connection is not visible, which stops its polling. */
  readonly isShown: (connectionId: string) => boolean;
  readonly changed: (connectionId: string) => void;
}

/** Polls the members of the clusters whose Overview is visible. It reads no keys, and never connects. */
export class LiveMembers implements Disposable {
  private readonly read = new Map<string, { readonly poller: Poller; last?: Readings }>();

  constructor(
    private readonly services: Pick<Services, 'connections' | 'log'>,
    private readonly readers: Readers,
  ) {}

  last(connectionId: string): Readings | undefined {
    return this.read.get(connectionId)?.last;
  }

  /** Reads the members of a cluster now, and continues to poll them. */
  readNow(connectionId: string): void {
    const entry = this.read.get(connectionId) ?? {
      poller: new Poller({ work: signal => this.readOnce(connectionId, signal), pauseAfter: () => pause }),
    };
    this.read.set(connectionId, entry);
    entry.poller.restart();
  }

  dispose(): void {
    for (const { poller } of this.read.values()) {
      poller.dispose();
    }
  }

  private async readOnce(id: string, signal: AbortSignal): Promise<void> {
    const entry = this.read.get(id);
    const { connections } = this.services;
    const store = connections.find(id)?.source?.store;
    if (!entry || !this.readers.isShown(id)) {
      entry?.poller.stop();
      this.read.delete(id);
      return;
    }
    try {
      if (store && !store.isKine) {
        const onAnswer = (firstAnswers: Readings['firstAnswers']) => {
          if (!entry.last?.live) {
            entry.last = { firstAnswers };
            this.readers.changed(id);
          }
        };
        const live = await collectMembers(store, { signal, isLinearizableEnough: true, onAnswer });
        entry.last = { live, lastReached: live.quorum ? live : entry.last?.lastReached };
        // The tree and the status bar poll less often, and would look healthy beside this outage.
        if (judgeClusterCondition(live).outage && !connections.find(id)?.condition?.outage) {
          void connections.check(id);
        }
      }
      // The Overview is updated even without new facts, because its ages have changed.
      this.readers.changed(id);
    } catch (error) {
      if (!hasCode(error, 'cancelled')) {
        this.services.log.error(`Reading the members of ${id}`, error);
      }
    }
  }
}
