import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { type Corruption, type FileChange, snapshotSource, walSource } from '#capabilities/source';
import { EtcdscopeError, hasCode } from '#core/base/errors';
import type { ConnectionConfiguration, ConnectionFile } from '#core/connections/connectionConfiguration';
import type { SnapshotStore } from '#core/snapshot/snapshotStore';
import { commands } from '#manifest/commands';
import { errorSentence } from '#report/errors/errorSentences';
import { bytesText, shortened } from '#report/messageText';
import { closeFile, type OpenedFile, openSnapshotFile } from '#sources/files/openFile';
import { openLogFolder } from '#sources/files/openLogFolder';
import { findCorruption } from '#sources/files/snapshotFile';
import type { UnpackingSizes } from '#sources/files/unpackSnapshot';
import type { OpenedConnection } from '#sources/openedConnection';
import { confirmDanger } from '../../dialogs/confirmation';
import { offerCommands, showWarningMessage, withCancellableProgress } from '../../dialogs/dialogs';
import type { ConnectionLog } from '../connectionManager';
import { followFile } from './followFile';

interface SnapshotOpening {
  /** The directory into which compressed snapshots are unpacked. */
  readonly unpackingDirectory: string;
  readonly log: ConnectionLog;
  readonly signal: AbortSignal;
  /** Called when there is new information about the file: it was changed after it was opened, or it is corrupted. */
  readonly changed?: () => void;
}

/**
 * Opens a snapshot file or a write-ahead log as a connection, and shows the progress.
 * @throws EtcdscopeError the errors of `openSnapshotFile` and `openLogFolder`.
 */
export function openFileConnection(
  configuration: ConnectionConfiguration,
  file: ConnectionFile,
  options: SnapshotOpening,
): Promise<OpenedConnection> {
  const { unpackingDirectory, log } = options;
  const { path } = file;
  const title = l10n.t("Opening '{0}'", shortened(configuration.name));
  return withCancellableProgress(
    title,
    async (onProgress, signal) => {
      const opening = { unpackingDirectory, signal, onProgress };
      if (file.kind === 'snapshot') {
        const opened = await openSnapshotFile(path, {
          ...opening,
          confirmSize: sizes => confirmUnpacking(path, sizes),
        });
        return followSnapshot(opened, path, configuration, options).catch(async (error: unknown) => {
          await closeFile(opened);
          throw error;
        });
      }
      const { store, unpacked } = await openLogFolder(file, opening);
      const { firstRevision, lastRevision, certain, likely } = store.report;
      log.info(`${path}: revisions ${firstRevision} to ${lastRevision}, ${certain} changes certain, ${likely} likely`);
      const close = () =>
        void closeFile({ store, unpacked }).catch((error: unknown) => log.error(`Closing ${path}`, error));
      return { source: walSource(configuration, store), close };
    },
    options.signal,
  );
}

/** Checks an open snapshot in the background, and warns if its file changes. */
async function followSnapshot(
  { store, unpacked }: OpenedFile<SnapshotStore>,
  path: string,
  configuration: ConnectionConfiguration,
  { log, changed }: SnapshotOpening,
): Promise<OpenedConnection> {
  let change: FileChange | undefined;
  const following =
    unpacked === undefined
      ? await followFile(store, path, {
          changed: found => {
            change = found;
            log.info(`${path} is another file than was opened: ${found}`);
            changed?.();
            void reportChange(configuration.id, path, found);
          },
          logProblem: error => log.error(`Looking at ${path}`, error),
        })
      : undefined;
  let corruption: Corruption | undefined;
  const closing = new AbortController();
  const check = async (): Promise<void> => {
    corruption = await findCorruption(store, closing.signal);
    if (corruption !== undefined) {
      log.info(`${path} is corrupted: ${corruption}`);
      changed?.();
      // Unreadable pages were reported when the file was opened.
      if (store.damage.unreadablePages === 0) {
        void reportCorruption(configuration.id, path, corruption);
      }
    }
  };
  const checked = check().catch((error: unknown) => {
    if (!hasCode(error, 'cancelled')) {
      log.error(`Checking ${path}`, error);
    }
  });
  return {
    source: snapshotSource(configuration, store, {
      checked,
      get change() {
        return change;
      },
      get corruption() {
        return corruption;
      },
    }),
    close: () => {
      following?.dispose();
      closing.abort();
      closeFile({ store, unpacked }, checked).catch((error: unknown) => log.error(`Closing ${path}`, error));
    },
  };
}

function confirmUnpacking(path: string, { unpacked, free }: UnpackingSizes): Promise<boolean> {
  return confirmDanger({
    message: l10n.t("Unpack '{0}'? It needs {1} of disk space.", shortened(path), bytesText(unpacked)),
    detail: l10n.t(
      'The disk has {0} of free space. The unpacked copy is deleted when you close the snapshot.',
      bytesText(free),
    ),
    confirmLabel: l10n.t('Unpack {0}', bytesText(unpacked)),
  });
}

/** Warns once each time the file is opened. After that, the tree item shows it. */
async function reportCorruption(connectionId: string, path: string, corruption: Corruption): Promise<void> {
  const file = shortened(path);
  const sentence = {
    cutOff: l10n.t('{0} is incomplete: the file ends before its database does. Use a different copy.', file),
    wrongDigest: l10n.t(
      '{0} is corrupted: its content does not match its SHA-256 digest, so values can be wrong. Use a different copy.',
      file,
    ),
    extended: l10n.t(
      '{0} has further bytes after its end. Its keys can be read, but etcd may refuse to restore it. Use a different copy.',
      file,
    ),
  }[corruption];
  const status = l10n.t('Snapshot Status');
  await offerCommands(showWarningMessage, sentence, [status, commands.showSnapshotStatus, { connectionId }]);
}

/** Warns once each time the file is opened. After that, the tree item shows it. */
async function reportChange(connectionId: string, path: string, change: FileChange): Promise<void> {
  const sentence = errorSentence(new EtcdscopeError('snapshot.changed', { path, change }), { all: [] });
  const again = l10n.t('Open Again');
  // A deleted file can be read only as long as it stays open, so it cannot be opened again.
  const ways = change === 'deleted' ? [] : [again];
  if ((await showWarningMessage(sentence, ...ways)) === again) {
    await vscode.commands.executeCommand(commands.reopenSnapshot, { connectionId });
  }
}
