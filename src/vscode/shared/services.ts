import type * as vscode from 'vscode';
import type { AtRestValues } from '#capabilities/encryption/shared/atRestValues';
import type { PlaintextSecrets } from './atRest/plaintextSecrets';
import type { ClusterStatus } from './connections/clusterStatus';
import type { Connections } from './connections/connection';
import type { Log } from './log';
import type { Journal } from './storedJournal';
import type { ConnectionTarget } from './targets/keyTarget';
import type { KeyChanges } from './writes/keyChanges';
import type { RecentWrites } from './writes/recentWrites';

/** The services that every feature receives. `activate` creates them once, in order, without a framework. */
export interface Services {
  readonly extensionUri: vscode.Uri;
  readonly log: Log;
  readonly connections: Connections;
  /** What checks have found out about the clusters, with its status bar entry. Loaded with the first result. */
  readonly clusterStatus: () => Promise<ClusterStatus>;
  /** What etcdscope has observed and done. Loaded right after activation, because it observes the connections. */
  readonly journal: () => Promise<Journal>;
  readonly keyChanges: KeyChanges;
  readonly atRest: AtRestValues;
  readonly plaintextSecrets: PlaintextSecrets;
  /** Loaded with the first write. */
  readonly recentWrites: () => Promise<RecentWrites>;
  readonly selection: Selection;
}

/** The selection in the etcd view, for commands from the Command Palette. The view sets it. */
export interface Selection {
  /** Returns the selected rows; none while the view is hidden. */
  targets: () => readonly ConnectionTarget[];
  /**
   * Records that the user has turned to a connection. A long command calls this at its start, and reveals its row with
   * `isLate` at its end. That selects nothing if the user has turned to a different connection in the meantime.
   */
  choose?: (connectionId: string) => void;
  /**
   * Selects the row that has the focus, unless it is one of several selected ones, and returns what is selected then.
   */
  focused?: () => Promise<readonly ConnectionTarget[]>;
}

/** The storage of an extension that VS Code keeps across windows. */
export type Memory = Pick<vscode.Memento, 'get' | 'update'>;
