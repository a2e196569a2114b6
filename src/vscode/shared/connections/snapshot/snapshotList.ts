import { isRecord } from '#core/base/collections';
import type { Disposable } from '#core/base/disposable';
import { Emitter } from '#core/base/emitter';
import { anyText, list, optional, record, type Shape } from '#core/base/shape';
import type { ConnectionConfiguration, LogSources } from '#core/connections/connectionConfiguration';
import type { EditorStorage, Stored } from '../../editorStorage';

/** How to decrypt values that are encrypted at rest. Only the path of a configuration is stored, never its keys. */
export type SnapshotKeys = Pick<ConnectionConfiguration, 'encryptionConfigurationFile' | 'kmsPlugins'>;

/** A snapshot file, or a write-ahead log, as it is stored between windows. */
export interface SnapshotEntry extends SnapshotKeys {
  /** Derived from the path, so that documents find their file again after a reload. */
  readonly id: string;
  readonly name: string;
  readonly path: string;
  readonly log?: LogSources;
}

/** Maximum number of files in the view. If there are more, the file that was opened first is removed. */
const maxOpen = 50;

/** The snapshot files among the connections of this window. A reload restores the list without reading the files. */
export class OpenSnapshots implements Disposable {
  private readonly changes = new Emitter<void>();
  readonly onDidChange = this.changes.event;

  constructor(private readonly storage: EditorStorage) {}

  get configurations(): readonly ConnectionConfiguration[] {
    return this.entries().map(({ path, log, ...entry }) => ({
      ...entry,
      endpoints: [],
      readOnly: true,
      file: log ? { kind: 'log', path, ...log } : { kind: 'snapshot', path },
    }));
  }

  /**
   * Adds a file at the end. If it is already in the list, it keeps its position; a log is read again if it can be
   * completed now.
   */
  async add(entry: SnapshotEntry): Promise<void> {
    const entries = this.entries();
    const existing = entries.find(({ id }) => id === entry.id);
    const { databases = [], logs = [] } = entry.log ?? {};
    if (!existing) {
      await this.write([...entries, entry].slice(-maxOpen));
    } else if (databases.length + logs.length > 0) {
      await this.write(entries.map(each => (each === existing && entry.log ? { ...each, log: entry.log } : each)));
    }
  }

  /** Sets the fields that `keys` contains, and removes those that are undefined. */
  async setKeys(id: string, keys: SnapshotKeys): Promise<void> {
    await this.write(this.entries().map(entry => (entry.id === id ? { ...entry, ...keys } : entry)));
  }

  async remove(id: string): Promise<void> {
    await this.write(this.entries().filter(entry => entry.id !== id));
  }

  dispose(): void {
    this.changes.dispose();
  }

  private entries(): readonly SnapshotEntry[] {
    return storedSnapshots(this.storage, 'openSnapshots').read();
  }

  private async write(entries: readonly SnapshotEntry[]): Promise<void> {
    await storedSnapshots(this.storage, 'openSnapshots').write(entries);
    this.changes.fire();
  }
}

const paths = list(anyText, Number.POSITIVE_INFINITY);
const storedEntry: Shape<SnapshotEntry> = record({
  id: anyText,
  name: anyText,
  path: anyText,
  log: optional(record({ databases: paths, logs: paths })),
  encryptionConfigurationFile: optional(anyText),
  kmsPlugins: optional((value): value is Record<string, string> => isRecord(value) && paths(Object.values(value))),
});

export function storedSnapshots(
  storage: EditorStorage,
  name: 'openSnapshots' | 'recentSnapshots',
): Stored<readonly SnapshotEntry[]> {
  return storage.list(name, storedEntry, ['id']);
}
