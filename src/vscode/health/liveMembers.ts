import type { Disposable } from '#core/base/disposable';
import { hasCode } from '#core/base/errors';
import { collectMembers } from '#core/health/collectMembers';
import type { FirstAnswers } from '#core/health/healthFacts';
import { Poller } from '../shared/connections/poller';
import type { FactStore } from '../shared/facts/factStore';
import type { Services } from '../shared/services';

/** Milliseconds between two readings. */
const pause = 5000;

interface Readers {
  /** Returns false if no page of a connection needs its members, which stops its polling. */
  readonly isShown: (connectionId: string) => boolean;
  /** Called when there is something new that is not in the store: first answers, or only the time. */
  readonly changed: (connectionId: string) => void;
}

/** Polls the members of the clusters whose Overview or Health page is visible. It reads no keys, and never connects. */
export class LiveMembers implements Disposable {
  private readonly read = new Map<string, { readonly poller: Poller; firstAnswers?: FirstAnswers }>();

  constructor(
    private readonly services: Pick<Services, 'connections' | 'log'>,
    private readonly facts: Pick<FactStore, 'addMembers' | 'members'>,
    private readonly readers: Readers,
  ) {}

  /** Returns what the members have answered before their first reading is complete. */
  firstAnswers(connectionId: string): FirstAnswers | undefined {
    return this.read.get(connectionId)?.firstAnswers;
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
    const store = this.services.connections.find(id)?.source?.store;
    if (!entry || !this.readers.isShown(id)) {
      entry?.poller.stop();
      this.read.delete(id);
      return;
    }
    if (!store || store.isKine) {
      this.readers.changed(id);
      return;
    }
    const onAnswer = (answers: FirstAnswers) => {
      if (!this.facts.members(id).latest) {
        entry.firstAnswers = answers;
        this.readers.changed(id);
      }
    };
    try {
      const reading = await collectMembers(store, { signal, isLinearizableEnough: true, onAnswer });
      if (this.services.connections.find(id)?.source?.store === store) {
        this.facts.addMembers(id, reading);
      }
    } catch (error) {
      if (!hasCode(error, 'cancelled')) {
        this.services.log.error(`Reading the members of ${id}`, error);
      }
    }
  }
}
