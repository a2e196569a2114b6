/** Something that the product can do, as data. It asks nothing and shows nothing: that is left to VS Code, a terminal or an agent. */

import type { EtcdStore } from '../core/etcd';
import type { ReadOptions } from '../core/inspection';
import type { KeptReadings } from '../core/keyspace/kept/keptReadings';
import type { KeyspaceReader } from '../core/keyspace/keyspaceReader';
import type { SnapshotStore, WriteAheadLog } from '../core/snapshot';
import type { ConnectionConfiguration } from '../report/connectionConfiguration';
import type { ReportView } from '../report/reportView';
import type { AtRest } from './atRest/atRestValues';
import type { InputShape } from './inputFields';

/** The keys of a cluster, of a snapshot or of a write-ahead log. */
export interface KeyspaceSource {
  readonly configuration: ConnectionConfiguration;
  /** Can be limited to an earlier revision, and to the keys that the user can read. */
  readonly reader: KeyspaceReader;
  /** The cluster, if the reader returns its current keys. */
  readonly store?: EtcdStore | undefined;
  /** What earlier runs have kept of this cluster. Only a front end that stays connected has it. */
  readonly kept?: KeptReadings | undefined;
  /** Returns true if the user cannot read all keys. That is known only after a read. */
  readonly isPartlyReadable?: () => boolean;
  /** True for a snapshot that differs from what the server saved. */
  readonly isCorrupted?: boolean;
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

/** A snapshot or a write-ahead log, with its history. */
export interface FileSource {
  readonly configuration: ConnectionConfiguration;
  readonly file: SnapshotStore | WriteAheadLog;
}

/** What a capability can need, by its name. */
export interface Sources {
  readonly keyspace: KeyspaceSource;
  readonly cluster: ClusterSource;
  readonly snapshot: SnapshotSource;
  readonly file: FileSource;
}

export interface RunContext extends Pick<ReadOptions, 'signal' | 'decrypt'> {
  /** Called with the part of the work that is done, from 0 to 1. */
  readonly progress?: (share: number) => void;
  /** Receives what a stream cannot say in its output, as a sentence. */
  readonly warn?: (sentence: string) => void;
  /** Present if the reader of the result must not see secrets: see `concealValue`. Capabilities apply it through `keyContent.ts`. */
  readonly conceal?: (key: Uint8Array, plaintext: Uint8Array, wasEncrypted: boolean) => Uint8Array;
  /** Encrypts what a change writes, and decrypts what it must read for that: see `openAtRest`. */
  readonly atRest?: AtRest;
  /** Asks for a new password, twice. It is no input field, because those appear in lists of processes and in the history of a shell. */
  readonly askNewPassword?: (user: string) => Promise<string | undefined>;
  /** Opens what an input field of the type `source` names: a snapshot, a write-ahead log or a connection. The front end closes it. */
  readonly openSource?: (name: string) => Promise<KeyspaceSource>;
}

/** A result as data, for other programs. */
export interface DataFormat<Result> {
  readonly ending: 'csv' | 'json';
  /** What it contains, in a few words. */
  readonly description: string;
  write(result: Result): string;
}

/** Declared as a method, so that a list can hold capabilities with different inputs. */
type Stream<Source, Input> = {
  write(source: Source, input: Input, context: RunContext): AsyncIterable<string | Uint8Array>;
}['write'];

/** Its texts are translated when its module loads, which a front end does after `setLanguage`. */
export interface Capability<Needs extends keyof Sources = keyof Sources, Input = unknown, Result = unknown> {
  /** As the command in VS Code, without the ellipsis. */
  readonly title: string;
  /** One sentence that says which question it answers. */
  readonly description: string;
  readonly needs: Needs;
  /** `run` never writes to a cluster. With `changes`, it returns a `ClusterChange`, which does. */
  readonly effect: 'reads' | 'writesFile' | 'changes';
  /** A front end checks what a user or an agent has written with this. */
  readonly input: InputShape<Input>;
  /** @throws EtcdscopeError, also `cancelled`. */
  run(source: Sources[Needs], input: Input, context: RunContext): Promise<Result>;
  /** The writers in `src/report/writers` turn this into a file. */
  report(result: Result): ReportView;
  /** Returns true if a pipeline should stop at this result. Without it, the level of the verdict decides. */
  fails?(result: Result): boolean;
  readonly formats?: readonly DataFormat<Result>[];
  /** Output that is written while it is read, instead of a result, by the name of its format. */
  readonly streams?: Readonly<Record<string, Stream<Sources[Needs], Input>>>;
  /** The stream that a terminal prints instead of the report, unless the user chooses. */
  readonly preferredStream?: string;
}

/** Returns the options with which `core` reads a whole keyspace for a run. */
export function readOptions({ progress, openSource: _, atRest: _atRest, ...options }: RunContext): ReadOptions {
  return { ...options, onProgress: ({ inspected, total }) => progress?.(inspected / Math.max(1, total)) };
}
