import type * as vscode from 'vscode';
import { isRecord } from '#core/base/collections';
import type { Disposable } from '#core/base/disposable';
import { Emitter } from '#core/base/emitter';
import type { ConnectionConfiguration, LogSources } from '#report/connectionConfiguration';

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

const memoryKey = 'openSnapshots';

/** The snapshot files among the connections of this window. A reload restores the list without reading the files. */
export class OpenSnapshots implements Disposable {
  private readonly changes = new Emitter<void>();
  readonly onDidChange = this.changes.event;

  constructor(private readonly memory: vscode.Memento) {}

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
    return snapshotEntries(this.memory.get(memoryKey));
  }

  private async write(entries: readonly SnapshotEntry[]): Promise<void> {
    await this.memory.update(memoryKey, entries);
    this.changes.fire();
  }
}

const isTextList = (value: unknown) => Array.isArray(value) && value.every(item => typeof item === 'string');

/**
 * Returns the stored entries that have the current format. An earlier version of the extension may have written them.
 */
export function snapshotEntries(remembered: unknown): readonly SnapshotEntry[] {
  return Array.isArray(remembered) ? remembered.filter(isSnapshotEntry) : [];
}

function isSnapshotEntry(value: Record<string, unknown> | null): value is Record<string, unknown> & SnapshotEntry {
  const { id, name, path, encryptionConfigurationFile = '', kmsPlugins = {}, log } = value ?? {};
  return (
    (log === undefined || (isRecord(log) && [log.databases, log.logs].every(isTextList))) &&
    [id, name, path, encryptionConfigurationFile].every(field => typeof field === 'string') &&
    typeof kmsPlugins === 'object' &&
    kmsPlugins !== null &&
    Object.values(kmsPlugins).every(socket => typeof socket === 'string')
  );
}
