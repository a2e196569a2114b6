/** What the buttons of a report do, as data. */

/**
 * The key of what a button is about, such as its row. It is a symbol, so that this data never reaches JSON, a page or
 * an agent.
 */
export const about = Symbol('about');

export interface Button {
  readonly id: string;
}

/** Buttons without data, one for each id. */
export type PlainButton<Id extends string> = Id extends string ? { readonly id: Id } : never;

/** A button with its data: `{ id: 'openLine', [about]: line }`. */
export interface ButtonAbout<Id extends string, Data> {
  readonly id: Id;
  readonly [about]: Data;
}

/** The commands of VS Code that any report can offer, by their names in `src/manifest/commandList.ts`. */
const tasks = [
  'allTasks',
  'analyzeSpace',
  'auditEncryption',
  'browseAtRevision',
  'checkBackups',
  'checkEtcdUpgrade',
  'checkKubernetesUpgrade',
  'compact',
  'compareWith',
  'connect',
  'diagnose',
  'editConnection',
  'editPeerUrls',
  'findLeftovers',
  'freeSpace',
  'moveLeader',
  'openKey',
  'planRestore',
  'promoteMember',
  'rebuildSnapshot',
  'removeMember',
  'repair',
  'replaceMember',
  'runHealthCheck',
  'saveSnapshot',
  'scheduleBackups',
  'searchValues',
  'setEncryptionConfiguration',
  'showDashboard',
  'showDeletedKeys',
  'showHistory',
  'startLocalMember',
  'watch',
  'whatChanged',
] as const;

export type Task = (typeof tasks)[number];

/** The argument of a command. Its connection is that of the report, unless it names a different one. */
export interface TaskTarget {
  readonly connectionId?: string;
  readonly key?: Uint8Array;
  readonly prefix?: Uint8Array;
  readonly revision?: bigint | undefined;
  /** The backup that a repair begins with. */
  readonly from?: string | undefined;
}

export interface TaskButton {
  readonly id: Task;
  readonly [about]?: TaskTarget;
}

/**
 * The buttons that every tab understands. `again` asks the questions of its command again, and `export` saves the
 * report to a file. The ids of the other buttons of a report must differ from theirs.
 */
export type SharedButton = TaskButton | { readonly id: 'again' } | { readonly id: 'export' };

/** A button of a report that has the buttons `Own` besides the shared ones. */
export type ReportButton<Own extends Button> = SharedButton | Own;

/** Runs the capability again, with these fields of its input changed. */
export type RefineButton<Input> = ButtonAbout<'refine', Partial<Input>>;

export function isTaskButton(button: Button): button is TaskButton {
  return tasks.some(task => task === button.id);
}
