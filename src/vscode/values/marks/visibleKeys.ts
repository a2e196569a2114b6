import * as vscode from 'vscode';
import type { Disposable } from '#core/base/disposable';
import type { Services } from '../../shared/services';
import { KeyFollower } from '../../shared/targets/followKey';
import type { KeyTarget } from '../../shared/targets/keyTarget';
import { targetFromUri, uriFromKey } from '../../shared/targets/keyUri';
import { isKeyDocument } from '../openDocuments';

/** Maximum number of keys that are watched at once. More editors do not fit on a screen. */
const maxWatched = 16;

/**
 * Watches the keys that editors show, with a single watch for all documents of a key. VS Code also calls `watch` of the
 * file system, but for a folder of the workspace it requests everything in it: all writes of a cluster.
 * @param didChange See `KeyFollower`.
 */
export function watchVisibleKeys(
  services: Pick<Services, 'connections'>,
  didChange: (target: KeyTarget, isStale: boolean) => void,
): Disposable {
  const followers = new Map<string, KeyFollower>();
  const follow = (editors: readonly vscode.TextEditor[]) => {
    const targets = editors
      .flatMap(({ document }) => (isKeyDocument(document) ? targetFromUri(document.uri) : []))
      .flatMap(({ connectionId, key, revision }) => (revision === undefined ? { connectionId, key } : []));
    const visible = new Map(targets.slice(0, maxWatched).map(target => [uriFromKey(target).toString(), target]));
    for (const [id, target] of visible) {
      followers.set(id, followers.get(id) ?? new KeyFollower(services, isStale => didChange(target, isStale)));
    }
    for (const [id, follower] of followers) {
      follower.follow(visible.get(id));
      if (!visible.has(id)) {
        followers.delete(id);
      }
    }
  };
  follow(vscode.window.visibleTextEditors);
  return vscode.Disposable.from(
    vscode.window.onDidChangeVisibleTextEditors(follow),
    services.connections.onDidChangeState(() => follow(vscode.window.visibleTextEditors)),
    { dispose: () => follow([]) },
  );
}
