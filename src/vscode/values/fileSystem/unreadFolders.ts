import type * as vscode from 'vscode';
import { RecentMap } from '../../../core/base/collections';
import { type Disposable, DisposableStore } from '../../../core/base/disposable';
import type { Connections } from '../../shared/connections/connection';
import { FollowedConnections } from '../../shared/connections/followedConnections';

/** Maximum number of folders to remember. */
const maxFolders = 100;

/**
 * Remembers folders that could not be read, because their cluster was not connected or did not respond. VS Code shows them as empty until it
 * learns of a new file in them. Never connects.
 */
export class UnreadFolders implements Disposable {
  private readonly disposables = new DisposableStore();
  private readonly folders = new RecentMap<string, vscode.Uri>(maxFolders);
  /** The condition of a connection is known only while something follows it. */
  private readonly followed: FollowedConnections;

  /** @param becameReadable Called for each of the folders once its cluster responds. */
  constructor(
    private readonly connections: Connections,
    private readonly becameReadable: (folder: vscode.Uri) => void,
  ) {
    this.followed = this.disposables.add(new FollowedConnections(connections));
    this.disposables.add(connections.onDidChangeState(({ configuration }) => this.update(configuration.id)));
    this.disposables.add(connections.onDidChangeCondition(({ configuration }) => this.update(configuration.id)));
  }

  dispose(): void {
    this.disposables.dispose();
  }

  add(folder: vscode.Uri): void {
    this.folders.set(folder.toString(), folder);
    if (this.connections.find(folder.authority)?.state.kind === 'connected') {
      // The condition is from before the failure, and never changes if the cluster already responds again.
      void this.connections.check(folder.authority).then(() => this.update(folder.authority));
    }
  }

  /** @param id The connection whose condition is current. */
  private update(id: string): void {
    const waiting = new Set<string>();
    for (const [name, folder] of [...this.folders]) {
      const { state, condition } = this.connections.find(folder.authority) ?? {};
      if (condition?.outage) {
        waiting.add(folder.authority);
      } else if (folder.authority === id && state?.kind === 'connected') {
        this.folders.delete(name);
        this.becameReadable(folder);
      }
    }
    this.followed.set(waiting);
  }
}
