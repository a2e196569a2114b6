import { setTimeout as sleep } from 'node:timers/promises';
import { getOrCreate } from '#core/base/collections';
import { type Disposable, DisposableStore, toDisposable } from '#core/base/disposable';
import type { Event } from '#core/base/emitter';
import type { FactStore } from '../../shared/facts/factStore';
import type { Services } from '../../shared/services';
import type { ConnectionTree } from '../connectionTree';
import type { KeyspaceModel } from '../keyspaceModel';
import { pollInterval } from './levelPoller';
import { LiveTree, type LiveTreeOptions } from './liveTree';

/** What the user can see of the trees. */
export interface ShownTrees extends Pick<LiveTreeOptions, 'showsChildren' | 'showsRowDetails'> {
  readonly model: KeyspaceModel;
  /** Fires when the view was shown or hidden, and when a row was expanded or collapsed. */
  readonly onDidChangeShown: Event<void>;
}

export type TreeServices = Pick<Services, 'connections' | 'keyChanges'> & {
  readonly facts: () => Promise<Pick<FactStore, 'secrets' | 'onDidChange'>>;
  readonly atRest?: LiveTreeOptions['atRest'];
  readonly favorites?: LiveTreeOptions['favorites'];
  readonly log: Pick<Services['log'], 'error'>;
};

/** Milliseconds that the first rows get, before loading the code of the facts blocks the extension host. */
const firstRowsTime = 500;

/** Gives each loaded tree a `LiveTree`, and calls it when there is work. */
export function keepTreesCurrent(view: ShownTrees, services: TreeServices): Disposable {
  const { connections, keyChanges, atRest, favorites, log } = services;
  const { model } = view;
  const liveTrees = new WeakMap<ConnectionTree, LiveTree>();
  let facts: Pick<FactStore, 'secrets'> | undefined;
  const create = (tree: ConnectionTree) => {
    const { connectionId } = tree.root;
    const isCurrent = tree.revision === undefined;
    return new LiveTree(model, tree, {
      store: isCurrent ? connections.find(connectionId)?.source?.store : undefined,
      atRest,
      favorites,
      showsChildren: row => view.showsChildren(row),
      showsRowDetails: () => view.showsRowDetails(),
      isCutOff: () => connections.find(connectionId)?.condition?.outage !== undefined,
      checkGrants: () => void connections.find(connectionId)?.source?.readable?.checkGrants({ signal: tree.signal }),
      readSecrets: () => (isCurrent ? facts?.secrets(connectionId) : undefined),
      logProblem: error => log.error('Keeping the tree current', error),
    });
  };
  const find = (connectionId: string) => {
    const tree = model.shownTree(connectionId);
    return tree && getOrCreate(liveTrees, tree, () => create(tree));
  };
  const pollAll = (minAge?: number) => {
    for (const { configuration } of connections.all) {
      void find(configuration.id)?.poll(minAge);
    }
  };

  const disposables = new DisposableStore();
  const timer = setInterval(pollAll, pollInterval);
  disposables.addAll(
    toDisposable(() => clearInterval(timer)),
    view.onDidChangeShown(() => pollAll(pollInterval)),
    model.onDidList(connectionId => find(connectionId)?.update()),
    keyChanges.event(({ connectionId }) => find(connectionId)?.pollKeys()),
  );
  const followFacts = async () => {
    await sleep(firstRowsTime);
    const store = await services.facts();
    facts = store;
    disposables.add(store.onDidChange(connectionId => find(connectionId)?.summarize()));
  };
  followFacts().catch(error => log.error('Loading the facts of the clusters', error));
  pollAll(pollInterval);
  return disposables;
}
