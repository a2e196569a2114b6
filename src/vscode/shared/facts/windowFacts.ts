/** The facts of this window, and what keeps them current and shows them. Loaded with the first connection. */

import type { EditorStorage } from '../editorStorage';
import { ClusterStatus } from './clusterStatus';
import { FactStore } from './factStore';
import { ShownClusters, type WindowParts } from './shownClusters';

export class WindowFacts extends FactStore {
  readonly status: ClusterStatus;

  constructor(services: WindowParts, storage: EditorStorage) {
    super(services.connections, storage);
    this.status = this.disposables.add(new ClusterStatus(services, this));
    this.disposables.add(new ShownClusters(services, this));
  }
}
