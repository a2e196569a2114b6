import { homedir } from 'node:os';
import { basename, dirname, sep } from 'node:path';
import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { type SnapshotEntry, storedSnapshots } from '../shared/connections/snapshot/snapshotList';
import { acceptedItem, createQuickPick, separator } from '../shared/dialogs/dialogs';
import { showFileDialog } from '../shared/dialogs/fileDialog';
import type { EditorStorage } from '../shared/editorStorage';

interface FileItem extends vscode.QuickPickItem {
  /** Undefined for the item that opens the file dialog. */
  readonly entry?: SnapshotEntry;
}

/** Offers recently opened files, and a dialog for any other file. Returns undefined if the user cancels. */
export async function chooseFile(storage: EditorStorage): Promise<vscode.Uri | undefined> {
  if (recentIn(storage).read().length === 0) {
    return askForFile();
  }
  const item = await pickRecent(storage);
  return item?.entry ? vscode.Uri.file(item.entry.path) : item && askForFile();
}

async function askForFile(): Promise<vscode.Uri | undefined> {
  const [file] = await showFileDialog({
    kind: 'open',
    title: l10n.t('Open Snapshot File'),
    openLabel: l10n.t('Open Snapshot'),
    // The snapshots of k3s and RKE2 have no ending.
    filters: { [l10n.t('All Files')]: ['*'], [l10n.t('Snapshots of etcd')]: ['db', 'gz', 'zip', 'snap', 'zst'] },
  });
  return file;
}

function pickRecent(storage: EditorStorage): Promise<FileItem | undefined> {
  const pick = createQuickPick<FileItem>();
  const forget: vscode.QuickInputButton = {
    iconPath: new vscode.ThemeIcon('close'),
    tooltip: l10n.t('Remove from This List'),
  };
  const show = () => {
    const recent = recentIn(storage)
      .read()
      .map(
        (entry): FileItem => ({
          label: basename(entry.path),
          description: shortPath(dirname(entry.path)),
          iconPath: new vscode.ThemeIcon('archive'),
          buttons: [forget],
          entry,
        }),
      );
    pick.items = [
      { label: l10n.t('Choose a File…'), iconPath: new vscode.ThemeIcon('folder-opened'), alwaysShow: true },
      separator(l10n.t('recently opened')),
      ...recent,
    ];
  };
  pick.title = l10n.t('Open Snapshot File');
  pick.placeholder = l10n.t(
    'A file from etcdctl snapshot save, a backup of k3s or RKE2, or the db file of a data directory',
  );
  pick.matchOnDescription = true;
  show();
  pick.onDidTriggerItemButton(async ({ item }) => {
    const recent = recentIn(storage);
    await recent.write(recent.read().filter(({ id }) => id !== item.entry?.id));
    show();
  });
  return acceptedItem(pick);
}

/** Returns the path with `~` for the home directory. */
function shortPath(path: string): string {
  const home = homedir();
  return path === home || path.startsWith(home + sep) ? `~${path.slice(home.length)}` : path;
}

/** The maximum number of recent files. */
const maxRecent = 10;

/** The files that were opened successfully, the most recent first. */
const recentIn = (storage: EditorStorage) => storedSnapshots(storage, 'recentSnapshots');

export async function rememberSnapshot(storage: EditorStorage, entry: SnapshotEntry): Promise<void> {
  const recent = recentIn(storage);
  await recent.write([entry, ...recent.read().filter(({ id }) => id !== entry.id)].slice(0, maxRecent));
}
