import { equalBytes } from '../../core/base/bytes';
import type { Disposable } from '../../core/base/disposable';
import type { EtcdStore } from '../../core/etcd';
import type { Services } from '../shared/services';
import { followKey } from '../shared/targets/followKey';
import type { KeyTarget } from '../shared/targets/keyTarget';

interface Watched extends KeyTarget {
  readonly store: EtcdStore;
}

/** Watches the key whose history is shown, because other clients write it too. */
export class HistoryFollower implements Disposable {
  private watched: Watched | undefined;
  private controller = new AbortController();

  /** @param didChange Called after a change, and whenever there may have been one. */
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
    this.watched = target && store && { ...target, store };
    if (this.watched) {
      this.controller = new AbortController();
      followKey(this.watched, this.controller.signal, this.didChange).catch(error =>
        this.services.log.error('Watching the key of a history', error),
      );
    }
  }

  dispose(): void {
    this.follow(undefined);
  }
}
