import { storageNameOf } from '#capabilities/health/shared/savedResults';
import { list, optional, record, text } from '#core/base/shape';
import type { ConnectionConfiguration } from '#core/connections/connectionConfiguration';
import type { EditorStorage, Stored } from '../../shared/editorStorage';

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
const storedRollout = record({
  connection: text(20_000),
  path: text(4096),
  keyName: text(1024),
  previous: optional(text(4096)),
  servers: addresses,
  checked: addresses,
});
const storedFile = record({ path: text(4096), keyName: text(1024) });

/** Stores the rollout of each connection for later windows. A connection whose endpoints have changed has none. */
export class RolloutMemory {
  private readonly rollouts: Stored<readonly (Rollout & { readonly connection: string })[]>;
  private readonly files: Stored<readonly Pick<Rollout, 'path' | 'keyName'>[]>;

  constructor(storage: EditorStorage) {
    this.rollouts = storage.list('keyRollouts', storedRollout, ['connection']);
    this.files = storage.list('keyRolloutFiles', storedFile, ['path']);
  }

  get(connection: ConnectionConfiguration): Rollout | undefined {
    return this.rollouts.read().find(each => each.connection === storageNameOf(connection));
  }

  /** @param rollout undefined to forget it. */
  async set(connection: ConnectionConfiguration, rollout: Rollout | undefined): Promise<void> {
    const name = storageNameOf(connection);
    const others = this.rollouts.read().filter(each => each.connection !== name);
    const own = rollout ? [{ ...rollout, connection: name }] : [];
    await this.rollouts.write([...own, ...others].slice(0, maxKept));
  }

  /** Remembers which key is the new one in a file: after the rollout, nothing in the file shows it. */
  async noteFile({ path, keyName }: Rollout): Promise<void> {
    const others = this.files.read().filter(file => file.path !== path);
    await this.files.write([{ path, keyName }, ...others].slice(0, maxKept));
  }

  keyOfFile(path: string): string | undefined {
    return this.files.read().find(file => file.path === path)?.keyName;
  }
}
