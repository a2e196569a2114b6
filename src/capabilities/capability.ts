/** Something that the product can do, as data. It asks nothing and shows nothing: that is left to VS Code, a terminal or an agent. */
import type { Shape } from '../core/base/shape';
import type { EtcdStore } from '../core/etcd';
import type { ReadOptions } from '../core/inspection';
import type { KeyspaceReader } from '../core/keyspace/keyspaceReader';
import type { ConnectionConfiguration } from '../report/connectionConfiguration';
import type { ReportView } from '../report/reportView';

/** The keys of a cluster, of a snapshot or of a write-ahead log. */
export interface KeyspaceSource {
  readonly configuration: ConnectionConfiguration;
  /** Can be limited to an earlier revision, and to the keys that the user can read. */
  readonly reader: KeyspaceReader;
  /** The cluster, if the reader returns its current keys. */
  readonly store?: EtcdStore | undefined;
  /** Returns true if the user cannot read all keys. That is known only after a read. */
  readonly isPartlyReadable?: () => boolean;
}

export interface ClusterSource {
  readonly configuration: ConnectionConfiguration;
  readonly store: EtcdStore;
}

/** A snapshot as a file, which can be too corrupted to have keys. */
export interface SnapshotSource {
  readonly configuration: ConnectionConfiguration;
  /** The unpacked copy, if the file is compressed. */
  readonly databasePath: string;
  /** True if the file has changed since it was opened. */
  readonly isChanged?: boolean;
}

/** What a capability can need, by its name. */
export interface Sources {
  readonly keyspace: KeyspaceSource;
  readonly cluster: ClusterSource;
  readonly snapshot: SnapshotSource;
}

export interface RunContext extends Pick<ReadOptions, 'signal' | 'decrypt'> {
  /** Called with the part of the work that is done, from 0 to 1. */
  readonly progress?: (share: number) => void;
}

/** A result as data, for other programs. */
export interface DataFormat<Result> {
  readonly ending: 'csv' | 'json';
  /** What it contains, in a few words. */
  readonly description: string;
  write(result: Result): string;
}

/** Its texts are translated when its module loads, which a front end does after `setLanguage`. */
export interface Capability<Needs extends keyof Sources = keyof Sources, Input = unknown, Result = unknown> {
  /** Lowercase words with hyphens, such as `find-leftovers`. */
  readonly name: string;
  /** As the command in VS Code, without the ellipsis. */
  readonly title: string;
  /** One sentence that says which question it answers. */
  readonly description: string;
  readonly needs: Needs;
  readonly effect: 'reads' | 'changes';
  /** A front end checks what a user or an agent has written with this. */
  readonly input: Shape<Input>;
  /** @throws EtcdscopeError, also `cancelled`. */
  run(source: Sources[Needs], input: Input, context: RunContext): Promise<Result>;
  /** The writers in `src/report/writers` turn this into a file. */
  report(result: Result): ReportView;
  readonly formats?: readonly DataFormat<Result>[];
}

/** Returns the options with which `core` reads a whole keyspace for a run. */
export function readOptions({ progress, ...options }: RunContext): ReadOptions {
  return { ...options, onProgress: ({ inspected, total }) => progress?.(inspected / Math.max(1, total)) };
}
