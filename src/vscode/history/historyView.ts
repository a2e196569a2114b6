import { setTimeout } from 'node:timers/promises';
import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { errorAbout } from '../../capabilities/errorAbout';
import {
  foldStatus,
  keyHistory,
  type RevisionRow,
  readRevisionDetails,
  readTimes,
  readUsers,
  revisionRows,
  unusedFileNotes,
} from '../../capabilities/history';
import { type Disposable, DisposableStore } from '../../core/base/disposable';
import { hasCode } from '../../core/base/errors';
import type { KeyHistory } from '../../core/keyspace/history/liveHistory';
import { isInRange } from '../../core/keyspace/partition';
import { readKey } from '../../core/keyspace/readKey';
import { kindOfKey } from '../../core/kubernetes/references/objectKinds';
import { objectOfKey } from '../../core/kubernetes/registryObjects';
import { contextKeys, views } from '../../manifest/ids';
import { lastSegment, shortenedKey } from '../../report/keyInput';
import { objectText } from '../../report/whatChangedTexts';
import { setContext } from '../shared/commandRegistry';
import { findAuditLog } from '../shared/connections/auditLogs';
import { connectedSource, otherFiles, readableReader } from '../shared/connections/connectedSource';
import { etcdPrefixesOf } from '../shared/connections/connection';
import { withCancellableProgress } from '../shared/dialogs/dialogs';
import type { Services } from '../shared/services';
import { KeyFollower } from '../shared/targets/followKey';
import type { KeyTarget } from '../shared/targets/keyTarget';
import { loadDescribeChange } from '../shared/values/messageTypes';
import { revisionItem } from './revisionItem';

/** How long the rows of an object wait for their details, in milliseconds. */
const maxFoldingWait = 1000;

/** The view below the keyspace that lists the revisions of a single key, newest first. Showing a different key replaces them. */
export class HistoryView implements Disposable, vscode.TreeDataProvider<RevisionRow> {
  private readonly disposables = new DisposableStore();
  private readonly changes = this.disposables.add(new vscode.EventEmitter<RevisionRow[] | undefined>());
  private readonly view: vscode.TreeView<RevisionRow>;
  private rows: RevisionRow[] = [];
  /** The rows of the first level, each with its writes of a status. */
  private folded: ReadonlyMap<RevisionRow, readonly RevisionRow[]> = new Map();
  private details: Promise<void> | undefined;
  private target: KeyTarget | undefined;
  private loading = new AbortController();
  private readonly follower: KeyFollower;

  readonly onDidChangeTreeData = this.changes.event;

  constructor(private readonly services: Services) {
    this.view = this.disposables.add(vscode.window.createTreeView(views.history, { treeDataProvider: this }));
    const { atRest, connections, keyChanges } = services;
    this.disposables.add(
      keyChanges.event(({ connectionId, ...range }) => {
        if (this.target?.connectionId === connectionId && isInRange(this.target.key, range)) {
          this.refresh().catch(error => this.logFailure('Reading a history again', error));
        }
      }),
    );
    this.follower = this.disposables.add(
      new KeyFollower(services, () => {
        this.refreshIfChanged().catch(error => this.logFailure('Reading a history after a change', error));
      }),
    );
    this.disposables.addAll(
      this.view.onDidChangeVisibility(() => this.follow()),
      connections.onDidChangeState(() => this.follow()),
      atRest.onDidChange(connectionId => {
        if (this.target?.connectionId === connectionId) {
          void this.readDetails(connectionId, this.loading.signal);
        }
      }),
      connections.onDidChangeList(() => {
        if (this.target && !connections.find(this.target.connectionId)) {
          this.close();
        }
      }),
    );
  }

  dispose(): void {
    this.loading.abort();
    this.disposables.dispose();
  }

  getChildren(row?: RevisionRow): RevisionRow[] {
    return [...(row ? (this.folded.get(row) ?? []) : this.folded.keys())];
  }

  getParent(row: RevisionRow): RevisionRow | undefined {
    return [...this.folded].find(([, rows]) => rows.includes(row))?.[0];
  }

  getTreeItem(row: RevisionRow): vscode.TreeItem {
    const { connectionId, subjectId } = row;
    const source = connectionId === subjectId ? undefined : this.services.connections.find(connectionId);
    return revisionItem(row, source?.configuration.name, this.folded.get(row)?.length);
  }

  /** Shows the history of a key, and selects its newest revision. */
  async show({ connectionId, key }: KeyTarget): Promise<void> {
    this.target = { connectionId, key };
    await this.load(this.target);
    const [newest] = this.folded.keys();
    await setContext(contextKeys.hasHistory, true);
    await vscode.commands.executeCommand(`${views.history}.focus`);
    if (newest) {
      await this.view.reveal(newest, { select: true, focus: true });
      // Details that arrive late can fold the selected row, and VS Code then selects nothing.
      await this.details;
      const parent = this.getParent(newest);
      if (parent && this.view.visible && this.view.selection.every(row => row === newest)) {
        await this.view.reveal(parent, { select: true });
      }
    }
    this.follow();
  }

  /** Reads the same history again. Returns its revisions, newest first. */
  async refresh(): Promise<readonly RevisionRow[]> {
    if (this.target) {
      await this.load(this.target);
    }
    return this.rows;
  }

  close(): void {
    this.loading.abort();
    this.target = undefined;
    this.follow();
    this.rows = [];
    this.update();
    void setContext(contextKeys.hasHistory, false);
  }

  private logFailure(task: string, error: unknown): void {
    if (!hasCode(error, 'cancelled')) {
      this.services.log.error(task, error);
    }
  }

  private update(): void {
    this.folded = foldStatus(this.rows);
    this.changes.fire(undefined);
  }

  /** Follows the writes of other clients while the view is visible. */
  private follow(): void {
    this.follower.follow(this.view.visible ? this.target : undefined);
  }

  private async refreshIfChanged(): Promise<void> {
    const { target } = this;
    const [newest] = this.rows;
    const current =
      target &&
      (await readKey(await this.services.connections.reader(target.connectionId), target.key, { keysOnly: true }));
    const isShown = current
      ? current.modRevision === newest?.written.modRevision
      : newest === undefined || newest.written.type === 'delete';
    if (target && target === this.target && !isShown) {
      await this.refresh();
    }
  }

  private async load(target: KeyTarget): Promise<void> {
    const { connections } = this.services;
    const { connectionId, key } = target;
    this.loading.abort();
    this.loading = new AbortController();
    const { signal } = this.loading;
    const title = l10n.t("Reading the history of '{0}'", shortenedKey(key));
    try {
      const history = await withCancellableProgress(
        title,
        async (_report, either) => {
          const source = await connectedSource(connections, connectionId);
          return keyHistory(source, key, { files: otherFiles(connections, connectionId), signal: either });
        },
        signal,
      );
      if (signal.aborted) {
        return;
      }
      const connection = connections.find(connectionId)?.configuration.name ?? connectionId;
      this.rows = revisionRows(target, history.revisions);
      const object = objectOfKey(key, etcdPrefixesOf(connections, connectionId));
      const name = object ? objectText({ ...object, kind: kindOfKey(object) }) : lastSegment(key);
      this.view.description = `${name} · ${connection}`;
      this.view.message = [messageOf(history) ?? [], unusedFileNotes(history)].flat().join(' ') || undefined;
      // The rows of an object would jump when its details fold them.
      this.details = this.readDetails(connectionId, signal);
      await (object && Promise.race([this.details, setTimeout(maxFoldingWait)]));
      this.update();
    } catch (error) {
      throw errorAbout(error, target);
    }
  }

  /** Reads the details of the rows after the rows are visible. Failures are only logged, because the details are optional. */
  private async readDetails(connectionId: string, signal: AbortSignal): Promise<void> {
    try {
      const { connections } = this.services;
      await readRevisionDetails(
        id => connections.reader(id),
        this.rows,
        this.services.atRest,
        signal,
        etcdPrefixesOf(connections, connectionId),
        await loadDescribeChange(etcdPrefixesOf(connections, connectionId)),
      );
      const store = connections.find(connectionId)?.source?.store;
      for (const row of this.rows) {
        if (row.details && store?.hasWritten(row.written.modRevision)) {
          // The object itself still names the managers of earlier writes.
          row.details = { ...row.details, origin: { kind: 'thisWindow' } };
        }
      }
      removeRepeatedOrigins(this.rows);
      await readTimes(await readableReader(connections, connectionId), this.rows, signal);
      const auditLog = await findAuditLog(connectionId, signal);
      await readUsers(this.rows, etcdPrefixesOf(connections, connectionId), { auditLog, signal });
    } catch (error) {
      this.logFailure('Reading the details of revisions', error);
    }
    if (!signal.aborted && this.rows.length > 0) {
      this.update();
    }
  }
}

/**
 * Removes the writer and time of objects that were written again with old bytes, as after a restore: those are of an earlier write.
 * @param rows the newest first.
 */
function removeRepeatedOrigins(rows: readonly RevisionRow[]): void {
  let latest = 0;
  for (const row of rows.toReversed()) {
    const { origin, ...details } = row.details ?? {};
    if (origin?.kind === 'writer' && origin.time !== undefined) {
      if (origin.time < latest) {
        row.details = details as RevisionRow['details'];
      }
      latest = Math.max(latest, origin.time);
    }
  }
}

/** Returns a message about what the rows do not show themselves. */
function messageOf({ revisions, end }: KeyHistory): string | undefined {
  if (revisions.length === 0) {
    return end === 'limit'
      ? l10n.t('The key does not exist, and the latest revisions have no events for it.')
      : l10n.t('No revision of this key can be read: it never existed, or its revisions were compacted.');
  }
  switch (end) {
    case 'beginning':
      return undefined;
    case 'compacted':
      // If the oldest revision created the key, there are no earlier ones to show.
      return revisions[0]?.version === 1n ? undefined : l10n.t('Older revisions were compacted.');
    case 'limit':
      return l10n.t('Older revisions were not searched.');
  }
}
