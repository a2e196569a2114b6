import * as vscode from 'vscode';
import { isRecord } from '#core/base/collections';
import { DisposableOwner } from '#core/base/disposable';
import { Emitter } from '#core/base/emitter';
import { EtcdscopeError } from '#core/base/errors';
import type { ConnectionConfiguration } from '#core/connections/connectionConfiguration';
import { settings } from '#manifest/ids';
import { markAsProduction } from '#sources/settings/connectionNamed';
import { makeConnectionId, type ParsedConnections, parseConnections } from '#sources/settings/parseConnections';

/** The fields of a connection that can be changed. Fields that are present but undefined are removed. */
export type ConnectionPatch = Partial<Omit<ConnectionConfiguration, 'id'>>;

/**
 * Reads and writes the setting `etcdscope.connections`. It belongs to the user: every change keeps the other entries
 * and all unrelated fields, whatever their content, and a setting that is not a list is never overwritten.
 */
export class ConnectionSettings extends DisposableOwner {
  private readonly changes = this.disposables.add(new Emitter<ParsedConnections>());
  readonly onDidChange = this.changes.event;
  productionNames: readonly string[] = [];

  constructor() {
    super();
    this.disposables.add(
      vscode.workspace.onDidChangeConfiguration(event => {
        if (event.affectsConfiguration(`${settings.section}.${settings.connections}`)) {
          this.changes.fire(this.read());
        }
      }),
    );
  }

  read(): ParsedConnections {
    return this.parse(this.setting());
  }

  /** Sets the connections that the repositories of the workspace mark as production. The setting stays as it is. */
  setProductionNames(names: readonly string[]): void {
    if (JSON.stringify(names) !== JSON.stringify(this.productionNames)) {
      this.productionNames = names;
      this.changes.fire(this.read());
    }
  }

  /** Adds an entry at the end and returns its id. */
  async add(fields: Omit<ConnectionConfiguration, 'id'>): Promise<string> {
    const id = this.newId(fields.name);
    await this.write([...this.entries(), { id, ...fields }]);
    return id;
  }

  /** Returns the id that {@link add} gives a connection of this name. */
  newId(name: string): string {
    const { positions } = this.read();
    const taken = new Set([...positions.keys(), ...this.entries().map(writtenId)]);
    return makeConnectionId(name, candidate => taken.has(candidate));
  }

  /**
   * Changes the fields of the patch. Also writes the id into the setting, because it must stay the same if the name
   * changes.
   */
  async update(id: string, patch: ConnectionPatch): Promise<void> {
    const position = this.position(id);
    const entries = this.entries();
    const entry = entries[position];
    const fields = Object.entries({ id, ...(isRecord(entry) && entry), ...patch });
    await this.write(entries.with(position, Object.fromEntries(fields.filter(([, value]) => value !== undefined))));
  }

  async remove(id: string): Promise<void> {
    const position = this.position(id);
    await this.write(this.entries().filter((_, index) => index !== position));
  }

  private parse(setting: unknown): ParsedConnections {
    const parsed = parseConnections(setting);
    const connections = markAsProduction(parsed.connections, this.productionNames);
    return { ...parsed, connections, ignored: markAsProduction(parsed.ignored, this.productionNames) };
  }

  private setting(): unknown {
    return vscode.workspace.getConfiguration(settings.section).get<unknown>(settings.connections);
  }

  private entries(): readonly unknown[] {
    const setting = this.setting() ?? [];
    if (!Array.isArray(setting)) {
      throw new EtcdscopeError('configuration.invalid', { reason: this.read().problems[0]?.kind });
    }
    return setting;
  }

  private position(id: string): number {
    const position = this.read().positions.get(id);
    if (position === undefined) {
      throw new EtcdscopeError('configuration.invalid', { reason: 'unknownConnection', connectionId: id });
    }
    return position;
  }

  /**
   * Writes the setting and reports the change, because VS Code's own event may fire after this function has returned.
   */
  private async write(entries: readonly unknown[]): Promise<void> {
    await vscode.workspace
      .getConfiguration(settings.section)
      .update(settings.connections, entries, vscode.ConfigurationTarget.Global);
    this.changes.fire(this.parse(entries));
  }
}

function writtenId(entry: unknown): unknown {
  return isRecord(entry) ? entry.id : undefined;
}
