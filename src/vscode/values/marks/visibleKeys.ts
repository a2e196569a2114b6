import * as vscode from 'vscode';
import { type Disposable, DisposableStore } from '../../../core/base/disposable';
import type { EtcdStore } from '../../../core/etcd';
import type { Services } from '../../shared/services';
import { followKey } from '../../shared/targets/followKey';
import type { KeyTarget } from '../../shared/targets/keyTarget';
import { targetFromUri, uriFromKey } from '../../shared/targets/keyUri';
import { isKeyDocument } from '../openDocuments';

/** Maximum number of keys that are watched at once. More editors do not fit on a screen. */
const maxWatched = 16;

interface Watched extends KeyTarget {
  readonly store: EtcdStore;
}

/**
 * Watches the keys that editors show, with a single watch for all documents of a key. VS Code also calls `watch` of the file
 * system, but for a folder of the workspace it requests everything in it: all writes of a cluster.
 * @param didChange Called after a change, and whenever there may have been one.
 */
export function watchVisibleKeys(
  { connections, log }: Pick<Services, 'connections' | 'log'>,
  didChange: (target: KeyTarget) => void,
): Disposable {
  const disposables = new DisposableStore();
  const watches = new Map<string, { readonly watched: Watched; readonly controller: AbortController }>();

  const visibleKeys = (): ReadonlyMap<string, Watched> => {
    const visible = new Map<string, Watched>();
    for (const { document } of vscode.window.visibleTextEditors) {
      if (isKeyDocument(document) && visible.size < maxWatched) {
        const { connectionId, key, revision } = targetFromUri(document.uri);
        const store = connections.find(connectionId)?.source?.store;
        if (revision === undefined && store) {
          const target = { connectionId, key };
          visible.set(uriFromKey(target).toString(), { ...target, store });
        }
      }
    }
    return visible;
  };
  const stopAllBut = (visible: ReadonlyMap<string, Watched>) => {
    for (const [id, { watched, controller }] of watches) {
      if (visible.get(id)?.store !== watched.store) {
        controller.abort();
        watches.delete(id);
      }
    }
  };
  const update = () => {
    const visible = visibleKeys();
    stopAllBut(visible);
    for (const [id, watched] of visible) {
      if (!watches.has(id)) {
        const controller = new AbortController();
        watches.set(id, { watched, controller });
        followKey(watched, controller.signal, () => didChange(watched)).catch(error =>
          log.error('Watching a key', error),
        );
      }
    }
  };
  disposables.add(vscode.window.onDidChangeVisibleTextEditors(update));
  disposables.add(connections.onDidChangeState(update));
  disposables.add({ dispose: () => stopAllBut(new Map()) });
  update();
  return disposables;
}
