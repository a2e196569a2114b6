import { DisposableOwner } from '#core/base/disposable';
import { hasCode } from '#core/base/errors';
import type { Connection, Connections } from '../shared/connections/connection';

export interface PlainKeyspacesOptions {
  /**
   * Resolves when the first rows are listed. The search would delay them, with its requests and by loading the schema.
   */
  untilListed(connectionId: string): Promise<unknown>;
  /** @param areAll True if there are connections, and all of them are without Kubernetes data. */
  changed(areAll: boolean): void;
  /** Called if a connection turns out to be without Kubernetes data, or no longer to be. */
  changedOne(connectionId: string): void;
  logProblem(error: unknown): void;
}

/**
 * Determines which connections are without Kubernetes data. The menus of their rows, and those of the view if it is
 * true for all, omit the commands that only apply to Kubernetes. Nothing is hidden before this is certain.
 */
export class PlainKeyspaces extends DisposableOwner {
  private readonly found = new Set<string>();

  constructor(
    private readonly connections: Connections,
    private readonly options: PlainKeyspacesOptions,
  ) {
    super();
    this.disposables.add(connections.onDidChangeState(connection => void this.look(connection)));
    this.disposables.add(connections.onDidChangeList(() => this.publish()));
  }

  private publish(): void {
    const { all } = this.connections;
    this.options.changed(all.length > 0 && all.every(connection => this.isPlain(connection)));
  }

  isPlain({ configuration }: Connection): boolean {
    const { id, encryptionConfigurationFile, kmsPlugins } = configuration;
    return this.found.has(id) && encryptionConfigurationFile === undefined && kmsPlugins === undefined;
  }

  private async look({ configuration: { id }, source }: Connection): Promise<void> {
    if (!source) {
      return;
    }
    const wasFound = this.found.delete(id);
    try {
      await this.options.untilListed(id);
      const { storesKubernetes } = await import('#capabilities/knownRegistries');
      if ((await storesKubernetes(source.reader)) === false) {
        this.found.add(id);
      }
    } catch (error) {
      if (!hasCode(error, 'cancelled', 'connection.closed', 'auth.permissionDenied')) {
        this.options.logProblem(error);
      }
    }
    this.publish();
    if (wasFound !== this.found.has(id)) {
      this.options.changedOne(id);
    }
  }
}
