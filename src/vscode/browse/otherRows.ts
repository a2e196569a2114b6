/**
 * The rows that are shown in place of keys, and what replaces them as soon as there are keys. Loaded with the first
 * such row.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { hasGap } from '#capabilities/sourceGaps';
import { backoffPause } from '#core/base/backoff';
import { type EtcdscopeError, hasCode, isOutage } from '#core/base/errors';
import type { Connection } from '../shared/connections/connection';
import { withConnection } from '../shared/connections/connectionSession';
import type { Log } from '../shared/log';
import type { ConnectionTree } from './connectionTree';
import type { ActionNode, ConnectionNode, LoadedLevel, ParentNode, Scope, TreeNode } from './treeNode';

/** Actions for a cluster that cannot be reached, and for a file that cannot be read. */
const recoveryActions = {
  cluster: ['diagnose', 'retry', 'showLog', 'edit'],
  login: ['signIn', 'edit'],
  snapshot: ['retry', 'openAnother', 'close'],
} as const satisfies Record<string, readonly ActionNode['action'][]>;

/**
 * Milliseconds before a level without rows is listed again. Doubled after each failure, because the listing can be too
 * much for the cluster.
 */
const firstPause = 2000;
const maxPause = 60_000;

/** The levels that are listed again until they have rows. */
const awaited = new WeakSet<LoadedLevel>();

export interface LevelWithoutRows {
  readonly parent: ParentNode;
  readonly connection: Connection | undefined;
  /** Absent if the connection failed. */
  readonly tree: ConnectionTree | undefined;
  /** Why the level could not be listed; undefined if it is empty. */
  readonly error: unknown;
  /** Returns false while the view is hidden. */
  isVisible(): boolean;
  /** Called when there are other rows to show. */
  changed(): void;
}

/**
 * Returns the rows that explain why there are no keys. If that can end without the user, lists the level again until it
 * does.
 */
export function otherRows(level: LevelWithoutRows): readonly TreeNode[] {
  const { parent, connection, tree, error } = level;
  const { connectionId } = parent;
  if (connection?.state.kind === 'failed') {
    // Expanding the connection does not connect again.
    return parent.kind === 'connection' ? failureRows(parent, connection.state.error, connection) : [];
  }
  const canChange = error === undefined ? tree?.revision === undefined : isOutage(error);
  if (tree && canChange && !connection?.configuration.file) {
    void awaitRows(tree, level);
  }
  const notice = hasGap(connection?.source, 'unreadablePages') ? 'unreadableKeyspace' : 'emptyKeyspace';
  return error === undefined
    ? [{ kind: 'notice', connectionId, parent, notice }]
    : [{ kind: 'problem', connectionId, parent, error: withConnection(error, connectionId) }];
}

/** Returns the rows of a namespace, or one with the reason why they cannot be listed. */
export async function rowsOfScope(scope: Scope, log: Pick<Log, 'error'>): Promise<TreeNode[]> {
  try {
    return [...(await scope.children())];
  } catch (error) {
    if (hasCode(error, 'cancelled')) {
      return [];
    }
    log.error('Listing a namespace', error);
    const { parent } = scope;
    const { connectionId } = parent;
    return [{ kind: 'problem', connectionId, parent, scope, error: withConnection(error, connectionId) }];
  }
}

function failureRows(
  parent: ConnectionNode,
  error: EtcdscopeError,
  { configuration }: Connection,
): readonly TreeNode[] {
  const { connectionId } = parent;
  const ofCluster =
    error.code === 'auth.required' || error.code === 'auth.failed' ? recoveryActions.login : recoveryActions.cluster;
  const actions = configuration.file ? recoveryActions.snapshot : ofCluster;
  return [
    { kind: 'problem', connectionId, parent, error },
    ...actions.map((action): ActionNode => ({ kind: 'action', connectionId, parent, action })),
  ];
}

/**
 * Lists a level until it has rows: a cluster gets its first key, or an outage ends that was too
 * short for the checks of the connection.
 */
async function awaitRows(tree: ConnectionTree, { parent, error, isVisible, changed }: LevelWithoutRows): Promise<void> {
  const level = tree.loadedLevel(parent);
  if (!level || awaited.has(level)) {
    return;
  }
  awaited.add(level);
  let problem = error;
  let outages = 0;
  while (await passes(backoffPause(outages + 1, firstPause, maxPause), tree.signal)) {
    if (!isVisible()) {
      continue;
    }
    if (level.rows.length === 0) {
      tree.invalidateLevel(parent);
    }
    const before = problem;
    problem = await tree.level(parent).then(
      () => undefined,
      (reason: unknown) => reason,
    );
    if (isOutage(problem)) {
      outages++;
    } else if (problem !== undefined || before !== undefined || level.rows.length > 0) {
      break;
    }
  }
  awaited.delete(level);
  if (!tree.signal.aborted) {
    changed();
  }
}

/** Returns false if the signal fires first. */
async function passes(milliseconds: number, signal: AbortSignal): Promise<boolean> {
  return sleep(milliseconds, true, { signal, ref: false }).catch(() => false);
}
