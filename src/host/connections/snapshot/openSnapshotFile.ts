import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { EtcdscopeError, hasCode, isEtcdscopeError } from '../../../core/base/errors';
import { removeLeftFolders } from '../../../core/base/ownNames';
import { loadSnapshot } from '../../../core/lazy';
import type { SnapshotStore } from '../../../core/snapshot';
import { readFormat } from '../../../core/snapshot/archive/unpacking';
import type { ConnectionConfiguration } from '../../../report/connectionConfiguration';
import { errorSentence } from '../../../report/errors/errorSentences';
import { shortened } from '../../../report/messageText';
import { textLanguage } from '../../../report/numberText';
import { quantityText } from '../../../report/quantityText';
import { confirmDanger } from '../../dialogs/confirmation';
import { showWarningMessage } from '../../dialogs/dialogs';
import { withCancellableProgress } from '../../dialogs/progress';
import { commands } from '../../ids';
import type { ConnectionLog } from '../connectionManager';
import type { OpenedConnection } from '../connectionSession';
import { followFile } from './followFile';
import { type Corruption, type FileChange, findCorruption } from './snapshotFile';
import { type UnpackedSnapshot, type UnpackingSizes, unpackSnapshot } from './unpackSnapshot';

export interface SnapshotOpening {
  /** The directory into which compressed snapshots are unpacked. */
  readonly unpackingDirectory: string;
  readonly log: ConnectionLog;
  readonly signal: AbortSignal;
  /** Called when there is new information about the file: it was changed after it was opened, or it is corrupted. */
  readonly changed?: () => void;
}

/** The share of the progress bar for unpacking a compressed file. The rest is for reading its keys. */
const unpackingShare = 0.6;

/**
 * Opens a snapshot file as a connection. Unpacks it first if it is compressed, or in an archive.
 * @throws EtcdscopeError the errors of `unpackSnapshot` and `openSnapshot`, with the path that the user knows.
 */
export async function openSnapshotFile(
  configuration: ConnectionConfiguration,
  path: string,
  { unpackingDirectory, log, signal, changed }: SnapshotOpening,
): Promise<OpenedConnection> {
  const title = l10n.t("Opening '{0}'", shortened(configuration.name));
  let unpacked: UnpackedSnapshot | undefined;
  try {
    const store = await withCancellableProgress(title, signal, async (report, either) => {
      const { format, content } = await readFormat(path);
      const isArchive = content === 'zip' || content === 'tar';
      const isPacked = isArchive || format === 'gzip' || format === 'zlib';
      if (isPacked) {
        await removeLeftFolders(unpackingDirectory);
        const step = l10n.t('Unpacking…');
        const onProgress = (share: number) => report({ share: share * unpackingShare, step });
        const options = { signal: either, onProgress };
        unpacked = isArchive
          ? await (await import('./unpackLog')).unpackArchivedSnapshot(path, unpackingDirectory, options)
          : await unpackSnapshot(path, unpackingDirectory, {
              ...options,
              confirmSize: sizes => confirmUnpacking(path, sizes),
            });
      }
      const { openSnapshot } = await loadSnapshot();
      const before = isPacked ? unpackingShare : 0;
      const step = l10n.t('Reading keys…');
      const onProgress = (share: number) => report({ share: before + share * (1 - before), step });
      return openSnapshot(unpacked?.path ?? path, { signal: either, onProgress });
    });
    return await opened(store, path, unpacked, { configuration, log, ...(changed && { changed }) });
  } catch (error) {
    await unpacked?.remove();
    throw withPath(error, path);
  }
}

async function opened(
  store: SnapshotStore,
  path: string,
  unpacked: UnpackedSnapshot | undefined,
  {
    configuration,
    log,
    changed,
  }: Pick<SnapshotOpening, 'log' | 'changed'> & { configuration: ConnectionConfiguration },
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
    reader: store,
    version: '',
    snapshot: {
      store,
      databasePath: store.path,
      get change() {
        return change;
      },
      get corruption() {
        return corruption;
      },
    },
    close: () => {
      following?.dispose();
      closing.abort();
      close(store, unpacked, checked).catch((error: unknown) => log.error(`Closing ${path}`, error));
    },
  };
}

function confirmUnpacking(path: string, { unpacked, free }: UnpackingSizes): Promise<boolean> {
  const sizeText = (bytes: number) => quantityText(bytes, 'bytes', textLanguage);
  return confirmDanger({
    message: l10n.t("Unpack '{0}'? It needs {1} of disk space.", shortened(path), sizeText(unpacked)),
    detail: l10n.t(
      'The disk has {0} of free space. The unpacked copy is deleted when you close the snapshot.',
      sizeText(free),
    ),
    confirmLabel: l10n.t('Unpack {0}', sizeText(unpacked)),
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
  if ((await showWarningMessage(sentence, status)) === status) {
    await vscode.commands.executeCommand(commands.showSnapshotStatus, { connectionId });
  }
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

/** @param checked settles when the file is no longer being checked. */
async function close(
  store: SnapshotStore,
  unpacked: UnpackedSnapshot | undefined,
  checked: Promise<void>,
): Promise<void> {
  try {
    unpacked?.removeNow();
  } catch {
    // Windows does not delete an open file. It is deleted below, or with the leftovers if the window itself is closing.
  }
  await checked;
  await store.close();
  await unpacked?.remove();
}

/** Replaces the path of the unpacked copy in an error with the path that the user knows. */
export function withPath(error: unknown, path: string): unknown {
  return isEtcdscopeError(error) && error.facts.path !== undefined
    ? new EtcdscopeError(error.code, { ...error.facts, path }, { cause: error.cause })
    : error;
}
