import { execFile } from 'node:child_process';
import { constants } from 'node:fs';
import { connect, createServer } from 'node:net';
import { basename, delimiter, isAbsolute, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { noteProcess } from '../../core/base/folderProcess';
import { canAccess } from '../../core/base/regularFile';
import type { SnapshotStore } from '../../core/snapshot';
import { commands } from '../../manifest/commands';
import { shortened } from '../../report/messageText';
import { connectedSource } from '../shared/connections/connectedSource';
import { confirmDanger } from '../shared/dialogs/confirmation';
import {
  offerCommands,
  showErrorMessage,
  showInformationMessage,
  withCancellableProgress,
} from '../shared/dialogs/dialogs';
import { guardedFolder } from './guardedFolder';
import { chooseSnapshot } from './snapshotCommands';
import type { SnapshotServices } from './snapshotEntry';

const run = promisify(execFile);

/** Attempts to connect to the new member, and the time between them: together a minute. */
const maxAttempts = 300;
const retryMilliseconds = 200;

/** The program that restores snapshots: etcdutl, or etcdctl before etcd 3.6. */
const restorers = ['etcdutl', 'etcdctl'];

/**
 * Restores a snapshot into a temporary folder and starts a member with it, to look around with any tool. The member runs in a
 * terminal: it ends, and its folder is deleted, when the user closes the terminal or the window, or when the extension host ends.
 */
export async function startLocalMember(services: SnapshotServices, target: unknown): Promise<void> {
  const title = l10n.t('Start Local Member');
  const snapshot = await chooseSnapshot(services, target, title);
  if (!snapshot) {
    return;
  }
  const etcd = await findProgram(['etcd']);
  const restorer = await findProgram(restorers);
  if (!etcd || !restorer) {
    void showInformationMessage(
      l10n.t(
        'etcd and etcdutl were not found. Install them on the machine where the extension runs, in a folder on the PATH of VS Code.',
      ),
    );
    return;
  }
  const name = shortened(snapshot.configuration.name);
  const isConfirmed = await confirmDanger({
    message: l10n.t("Start a local member with the data of '{0}'?", name),
    detail: l10n.t(
      'The snapshot is restored into a temporary folder. The member listens on 127.0.0.1 only, without TLS: while it runs, every user of this machine can read its Secrets. Close its terminal to stop it and delete the folder.',
    ),
    confirmLabel: l10n.t('Start Member'),
  });
  if (!isConfirmed) {
    return;
  }
  const { connections } = services;
  const { id } = snapshot.configuration;
  const source = await connectedSource(connections, id);
  if (source.kind === 'snapshot') {
    const guard = vscode.Uri.joinPath(services.extensionUri, 'dist', 'folderGuard.mjs').fsPath;
    await restoreAndStart(source.file, { etcd, restorer, guard, name });
  }
}

interface Programs {
  /** Paths. */
  readonly etcd: string;
  readonly restorer: string;
  readonly guard: string;
  /** The name of the snapshot. */
  readonly name: string;
}

async function restoreAndStart(snapshot: SnapshotStore, { etcd, restorer, guard, name }: Programs): Promise<void> {
  const { path: folder, remove } = await guardedFolder(guard);
  const data = join(folder, 'data');
  const [clientUrl = '', peerUrl = ''] = await freeUrls(2);
  const title = l10n.t("Restoring '{0}'", name);
  const options = ['--name=local', `--initial-cluster=local=${peerUrl}`, `--initial-advertise-peer-urls=${peerUrl}`];
  try {
    await withCancellableProgress(title, async (_report, signal) => {
      const restoring = run(
        restorer,
        ['snapshot', 'restore', ...fileArguments(snapshot), `--data-dir=${data}`, ...options],
        { cwd: folder, signal, env: { ...process.env, ETCDCTL_API: '3' } },
      );
      await Promise.all([restoring, noteProcess(folder, restoring.child.pid)]);
    });
  } catch (error) {
    await remove();
    if ((error as Error).name !== 'AbortError') {
      void showErrorMessage(l10n.t("'{0}' cannot be restored: {1} failed.", name, basename(restorer)));
    }
    return;
  }
  const terminal = vscode.window.createTerminal({
    name: l10n.t('etcd: {0}', name),
    shellPath: etcd,
    shellArgs: [
      `--data-dir=${data}`,
      ...options,
      `--listen-client-urls=${clientUrl}`,
      `--advertise-client-urls=${clientUrl}`,
      `--listen-peer-urls=${peerUrl}`,
    ],
    cwd: folder,
    isTransient: true,
  });
  terminal.show(true);
  const ended = new AbortController();
  const closing = vscode.window.onDidCloseTerminal(async closed => {
    if (closed === terminal) {
      ended.abort();
      closing.dispose();
      await remove();
    }
  });
  await noteProcess(folder, await terminal.processId);
  if (!(await isListening(clientUrl, ended.signal))) {
    // The terminal shows why it ended, or what it is still doing.
    return;
  }
  const message = l10n.t("A local member with the data of '{0}' listens on {1}.", name, clientUrl);
  const member = { endpoints: [clientUrl], name: l10n.t('{0} (local member)', name) };
  await offerCommands(showInformationMessage, message, [l10n.t('Add Connection…'), commands.addConnection, member]);
}

/** Bytes by which a snapshot is longer than its pages: its SHA-256 digest (etcd-io/etcd, etcdutl/snapshot/v3_snapshot.go). */
const digestSize = 32;

/** Returns the file, or its unpacked copy. For a copy of a database, which has no digest, the check is turned off. */
function fileArguments({ path, fileSize }: SnapshotStore): readonly string[] {
  return [path, ...(fileSize % 512 === digestSize ? [] : ['--skip-hash-check'])];
}

/** Returns the path of the first program that is installed, from the absolute folders of PATH. */
async function findProgram(names: readonly string[]): Promise<string | undefined> {
  const ending = process.platform === 'win32' ? '.exe' : '';
  const folders = (process.env.PATH ?? '').split(delimiter).filter(isAbsolute);
  for (const path of names.flatMap(name => folders.map(folder => join(folder, `${name}${ending}`)))) {
    if (await canAccess(path, constants.X_OK)) {
      return path;
    }
  }
  return undefined;
}

/** Waits until a member accepts connections. Returns false if it ends before, or takes too long. */
async function isListening(url: string, signal: AbortSignal): Promise<boolean> {
  for (let attempts = 0; attempts < maxAttempts && !signal.aborted; attempts++) {
    const socket = connect(Number(new URL(url).port), '127.0.0.1');
    const isOpen = await new Promise<boolean>(resolve => {
      socket.once('connect', () => resolve(true)).once('error', () => resolve(false));
    });
    socket.destroy();
    if (isOpen) {
      return true;
    }
    await sleep(retryMilliseconds);
  }
  return false;
}

/** Returns URLs with ports of the loopback interface that are free now. */
async function freeUrls(count: number): Promise<readonly string[]> {
  const servers = Array.from({ length: count }, () => createServer().listen(0, '127.0.0.1'));
  await Promise.all(servers.map(server => new Promise(resolve => server.once('listening', resolve))));
  return Promise.all(
    servers.map(server => {
      const address = server.address();
      const port = typeof address === 'object' && address ? address.port : 0;
      return new Promise<string>(resolve => server.close(() => resolve(`http://127.0.0.1:${port}`)));
    }),
  );
}
