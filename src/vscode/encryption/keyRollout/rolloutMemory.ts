import type * as vscode from 'vscode';
import { storageNameOf } from '#capabilities/health/shared/savedResults';
import { list, optional, record, text } from '#core/base/shape';
import { memoryKeys } from '#manifest/ids';
import type { ConnectionConfiguration } from '#report/connectionConfiguration';

/** A rollout that a user follows, possibly for days. Its progress is that of the cluster. */
export interface Rollout {
  /** The path of the file that API servers should load next. */
  readonly path: string;
  readonly keyName: string;
  /** The file of the stage before. */
  readonly previous?: string | undefined;
  /**
   * The addresses of all API servers that were running since the rollout began: one that is down comes back with its
   * old file.
   */
  readonly servers?: readonly string[] | undefined;
  /** Those among them that have proven that they encrypt with the new key, as in the name of their Secret. */
  readonly checked?: readonly string[] | undefined;
}

/** The maximum number of rollouts. The oldest one is dropped first. */
const maxKept = 100;
const addresses = optional(list(text(100), 100));
const kept = list(
  record({
    connection: text(20_000),
    path: text(4096),
    keyName: text(1024),
    previous: optional(text(4096)),
    servers: addresses,
    checked: addresses,
  }),
  maxKept,
);

const keptFiles = list(record({ path: text(4096), keyName: text(1024) }), maxKept);

/** Stores the rollout of each connection for later windows. A connection whose endpoints have changed has none. */
export class RolloutMemory {
  constructor(private readonly memory: Pick<vscode.Memento, 'get' | 'update'>) {}

  get(connection: ConnectionConfiguration): Rollout | undefined {
    return this.all().find(each => each.connection === storageNameOf(connection));
  }

  /** @param rollout undefined to forget it. */
  async set(connection: ConnectionConfiguration, rollout: Rollout | undefined): Promise<void> {
    const name = storageNameOf(connection);
    const others = this.all().filter(each => each.connection !== name);
    const own = rollout ? [{ ...rollout, connection: name }] : [];
    await this.memory.update(memoryKeys.keyRollouts, [...own, ...others].slice(0, maxKept));
  }

  /** Remembers which key is the new one in a file: after the rollout, nothing in the file shows it. */
  async noteFile({ path, keyName }: Rollout): Promise<void> {
    const others = this.files().filter(file => file.path !== path);
    await this.memory.update(memoryKeys.keyRolloutFiles, [{ path, keyName }, ...others].slice(0, maxKept));
  }

  keyOfFile(path: string): string | undefined {
    return this.files().find(file => file.path === path)?.keyName;
  }

  private files(): readonly Pick<Rollout, 'path' | 'keyName'>[] {
    const stored = this.memory.get<unknown>(memoryKeys.keyRolloutFiles);
    return keptFiles(stored) ? stored : [];
  }

  private all(): readonly (Rollout & { readonly connection: string })[] {
    const stored = this.memory.get<unknown>(memoryKeys.keyRollouts);
    return kept(stored) ? stored : [];
  }
}
