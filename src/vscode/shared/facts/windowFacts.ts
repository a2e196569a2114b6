/** The facts of this window, and what keeps them current and shows them. Loaded with the first connection. */

import type * as vscode from 'vscode';
import { ClusterStatus } from './clusterStatus';
import { FactStore } from './factStore';
import { ShownClusters, type WindowParts } from './shownClusters';

export class WindowFacts extends FactStore {
  readonly status: ClusterStatus;

  constructor(services: WindowParts, memory: Pick<vscode.Memento, 'get' | 'update'>) {
    super(services.connections, memory);
    this.status = this.disposables.add(new ClusterStatus(services, this));
    this.disposables.add(new ShownClusters(services, this));
  }
}
