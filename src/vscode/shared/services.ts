import type * as vscode from 'vscode';
import type { AtRestValues } from '#capabilities/encryption/shared/atRestValues';
import type { Connections } from './connections/connection';
import type { EditorStorage } from './editorStorage';
import type { WindowFacts } from './facts/windowFacts';
import type { Log } from './log';
import type { Selection } from './selection';
import type { Journal } from './storedJournal';
import type { KeyChanges } from './writes/keyChanges';
import type { RecentWrites } from './writes/recentWrites';

/** The services that every feature receives. `activate` creates them once, in order, without a framework. */
export interface Services {
  readonly extensionUri: vscode.Uri;
  readonly log: Log;
  readonly storage: EditorStorage;
  readonly connections: Connections;
  /** What is known about each cluster, with the status bar entry. Loaded with the first connection. */
  readonly facts: () => Promise<WindowFacts>;
  /** What etcdscope has observed and done. Loaded right after activation, because it observes the connections. */
  readonly journal: () => Promise<Journal>;
  readonly keyChanges: KeyChanges;
  readonly atRest: AtRestValues;
  /** Loaded with the first write. */
  readonly recentWrites: () => Promise<RecentWrites>;
  readonly selection: Selection;
}
