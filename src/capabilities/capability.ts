/** Something that the product can do, as data. It asks nothing and shows nothing: that is left to VS Code, a terminal or an agent. */

import { EtcdscopeError } from '../core/base/errors';
import type { ReadOptions } from '../core/inspection/inspect';
import type { ConnectionConfiguration } from '../report/connectionConfiguration';
import type { ReportView } from '../report/reportView';
import type { AtRest } from './encryption/atRest/atRestValues';
import type { InputShape } from './inputFields';
import type { ClusterSource, FileSource, Source } from './source';

/** A snapshot as a file, which can be too corrupted to have keys. */
export interface SnapshotFile {
  readonly configuration: ConnectionConfiguration;
  /** The unpacked copy, if the file is compressed. */
  readonly databasePath: string;
  /** True if the file has changed since it was opened. */
  readonly isChanged?: boolean;
}

/** What a capability can need, by its name. */
export interface Sources {
  readonly keyspace: Source;
  readonly cluster: ClusterSource;
  readonly snapshot: SnapshotFile;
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
  readonly openSource?: (name: string) => Promise<Source>;
}

/** A result as data, for other programs. */
export interface DataFormat<Result> {
  readonly ending: 'csv' | 'json';
  /** What it contains, in a few words. */
  readonly description: string;
  write(result: Result): string;
}

/** Declared as a method, so that a list can hold capabilities with different inputs. */
type Stream<Needed, Input> = {
  write(source: Needed, input: Input, context: RunContext): AsyncIterable<string | Uint8Array>;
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

/** Returns what a capability takes of a source. @throws EtcdscopeError `input.wrongSource`. */
export function neededSource(needs: keyof Sources, source: Source): Sources[keyof Sources] {
  const { configuration } = source;
  const sources: { readonly [Needs in keyof Sources]: Sources[Needs] | false } = {
    keyspace: source,
    cluster: source.kind === 'cluster' && source,
    file: source.kind !== 'cluster' && source,
    snapshot: source.kind === 'snapshot' && { configuration, databasePath: source.file.path },
  };
  const needed = sources[needs];
  if (!needed) {
    throw new EtcdscopeError('input.wrongSource', { needs, name: configuration.name });
  }
  return needed;
}
