/**
 * Something that the product can do, as data. It asks nothing and shows nothing: that is left to VS Code, a terminal or
 * an agent.
 */

import { count, flag, list, oneOf, optional, record, type Shape, text } from '#core/base/shape';
import type { ConnectionConfiguration } from '#core/connections/connectionConfiguration';
import type { DiagnosticFile } from '#core/diagnosis/diagnosticFile';
import type { InspectionReadOptions } from '#core/inspection/inspect';
import type { AuditLog } from '#core/kubernetes/auditLog';
import type { Button } from '#report/buttons';
import type { ReportView } from '#report/reportView';
import type { BackupAccess, BackupSource } from './backups/check/backupAccess';
import type { Completeness } from './completeness';
import type { Concealer } from './concealer';
import type { AtRest } from './encryption/shared/atRestValues';
import type { NodeAccess } from './nodeAccess';
import type { OutputKind } from './outputFile';
import type { Named, NameOptions } from './search/shared/resolveName';
import type { ClusterSource, FileSource, SnapshotSource, Source, SurvivingFiles } from './source';
import type { SourceGap } from './sourceGaps';
import type { UnnamedFieldNotes } from './unnamedFieldNotes';

/** A snapshot as a file, which can be too corrupted to have keys. */
export interface SnapshotFile {
  readonly configuration: ConnectionConfiguration;
  /** The unpacked copy, if the file is compressed. */
  readonly databasePath: string;
  /** True if the file has changed since it was opened. */
  readonly isChanged?: boolean;
  readonly kine?: SnapshotSource['file']['kine'];
  /** Absent if its keys were not opened. */
  readonly opened?: SnapshotSource;
}

/** What a capability can need, by its name. */
export interface Sources {
  readonly keyspace: Source;
  readonly cluster: ClusterSource;
  readonly snapshot: SnapshotFile;
  readonly file: FileSource;
  /** Logs, settings and other files of members, which can be read once. */
  readonly diagnostics: AsyncIterable<DiagnosticFile>;
  readonly survivingFiles: SurvivingFiles;
  readonly nodes: NodeAccess;
  readonly backups: BackupSource;
}

export interface RunContext extends Pick<InspectionReadOptions, 'signal' | 'decrypt'> {
  /** Called with the part of the work that is done, from 0 to 1. */
  readonly progress?: (share: number) => void;
  /** Receives what a stream cannot say in its output, as a sentence. */
  readonly warn?: ((sentence: string) => void) | undefined;
  /** What the argument or the option `prefix` has named. The key of an object is no prefix of other keys. */
  readonly named?: Named;
  /** Receives what the answer lacks. It already knows the gaps of the source. */
  readonly completeness?: Completeness;
  /** Receives the unnamed fields of the objects that the answer shows. The runner reports them as a note. */
  readonly unnamedFields?: UnnamedFieldNotes;
  /** Present if the reader of the result must not see secrets. Capabilities apply it through `keyContent.ts`. */
  readonly conceal?: Concealer;
  /** The audit logs that the user has given, for a capability with `usesAuditLog`. */
  readonly auditLog?: AuditLog | undefined;
  /** Encrypts what a change writes, and decrypts what it must read for that: see `openAtRest`. */
  readonly atRest?: AtRest;
  /** Reads the standard input. Returns undefined if that is a terminal, or is empty. */
  readonly readPipe?: (maxBytes: number) => Promise<Uint8Array | undefined>;
  /**
   * Asks for a new password, twice. It is no input field, because those appear in lists of processes and in the history
   * of a shell.
   */
  readonly askNewPassword?: (user: string, configuration: Source['configuration']) => Promise<string | undefined>;
  /** Lets a person edit a text in a file with this ending. Returns undefined if the front end cannot. */
  readonly editText?: (content: Uint8Array, ending: string) => Promise<EditedFile | undefined>;
  /**
   * Opens what an input field of the type `source` names: a snapshot, a write-ahead log or a connection. The front end
   * closes it.
   */
  readonly openSource?: (name: string) => Promise<Source>;
  /** For the location of the backups in a connection. Agents get undefined. */
  readonly openBackups?: () => Promise<BackupAccess | undefined>;
  /** Diagnoses the hosts of a connection that uses ssh. Returns undefined if the front end does not do that. */
  readonly examineNodes?: (configuration: ConnectionConfiguration) => Promise<NodeFindings | undefined>;
}

export interface EditedFile {
  readonly content: Uint8Array;
  /** Deletes the file. Otherwise, the front end says where it is kept. */
  readonly discard: () => Promise<void>;
}

/** What a diagnosis has found on the hosts of a connection. */
export interface NodeFindings {
  /** Its headlines for what keeps a member or an API server from serving, the gravest first. */
  readonly faults: readonly string[];
  /** False if a host could not be read. */
  readonly isComplete: boolean;
}

/** Exists only in types. */
declare const fromRunner: unique symbol;

/** Only `runCapability` creates one, so no other code can call `run` with a part of the context missing. */
export type RunnerContext = RunContext & { readonly [fromRunner]: true };

/** Where a report is read. A tab has buttons where the others have commands. The verdict and the rows are the same. */
export type Medium = 'tab' | 'terminal' | 'agent';

/** A result as data, for other programs. */
export type DataFormat<Result> = JsonFormat<Result> | TextFormat<Result>;

interface JsonFormat<Result> {
  readonly ending: 'json';
  /** What it contains, in a few words. */
  readonly description: string;
  /** Returns the fields. `Answer` adds those for the gaps. */
  data(result: Result): object;
}

/** A format that has no place for gaps. */
interface TextFormat<Result> {
  readonly ending: 'csv' | 'json';
  readonly description: string;
  write(result: Result): string;
}

/** @param data Returns the fields; by default, those of the result. An array has no place for the gaps. */
export function jsonFormat<Result extends object & { readonly length?: never }>(
  description: string,
  data: (result: Result) => object = result => result,
): DataFormat<Result> {
  return { ending: 'json', description, data };
}

/** Declared as a method, so that a list can hold capabilities with different inputs. */
type Stream<Needed, Input> = {
  write(source: Needed, input: Input, context: RunnerContext): AsyncIterable<string | Uint8Array>;
}['write'];

/**
 * Its texts are translated when its module loads, which a front end does after `setLanguage`. `Own` is the union of
 * the buttons that only its report has.
 */
export interface Capability<
  Needs extends keyof Sources = keyof Sources,
  Input = unknown,
  Result = unknown,
  Own extends Button = never,
> {
  /** As the command in VS Code, without the ellipsis. */
  readonly title: string;
  /** One sentence that says which question it answers. */
  readonly description: string;
  readonly needs: Needs;
  /** `run` never writes to a cluster. With `changes`, it returns a `ClusterChange`, which does. */
  readonly effect: 'reads' | 'writesFile' | 'changes';
  /** A front end checks what a user or an agent has written with this. */
  readonly input: InputShape<Input>;
  /** Called by `runCapability`. @throws EtcdscopeError, also `cancelled`. */
  run(source: Sources[Needs], input: Input, context: RunnerContext): Promise<Result>;
  /** The writers in `src/report/writers` turn this into a file. */
  report(result: Result, medium?: Medium): ReportView<Own>;
  /** Returns the result with only the first entries of its page, for a report that must fit one screen. */
  keepFirst?(result: Result, count: number): Result;
  /** Returns true if a pipeline should stop at this result. Without it, the level of the verdict decides. */
  fails?(result: Result): boolean;
  /** True if a result that does not fail is a success whatever is missing, as a match is for a search. */
  readonly succeedsWithGaps?: boolean;
  /** The gaps of a source that cannot affect its answer. With any other, the command line ends with 1. */
  readonly ignoredGaps?: readonly SourceGap[];
  /**
   * True if its answer refers to its file, which therefore cannot be the temporary copy of a pipe or of a remote file.
   */
  readonly requiresLocalFile?: boolean;
  /** The capability that answers instead if all files are data directories. */
  readonly forDataDirectories?: 'diagnose';
  /** The capability that answers instead on the command line, if `--ssh` reaches the nodes but no member. */
  readonly forUnreachedNodes?: 'diagnose';
  /** True if its files can also be text files of keys, as its `dumpFields` describe them. */
  readonly readsDumps?: boolean;
  /** True if its change has a plan of keys, which can be saved and made atomic. */
  readonly changesKeys?: boolean;
  /** True if its key can also be a type of objects, such as `svc`. */
  readonly takesDirectory?: boolean;
  /** True if the command line can print the former values of the keys in its `effects`, as etcdctl does. */
  readonly hasPreviousValues?: boolean;
  /** True if its report is data or a plan, of which a terminal must not omit rows or columns. */
  readonly isNeverShortened?: boolean;
  /** True if it can work on a whole namespace, without a name. */
  readonly takesNamespace?: boolean;
  /** True if it names the users of writes from `RunContext.auditLog`. */
  readonly usesAuditLog?: boolean;
  readonly formats?: readonly DataFormat<Result>[] | undefined;
  /** Output that is written while it is read, instead of a result, by the name of its format. */
  readonly streams?: Readonly<Record<string, Stream<Sources[Needs], Input>>>;
  /** Returns what a stream writes to a file. Without an answer, it is a report or a list. */
  kindOfStream?(name: string, input: Input): OutputKind | undefined;
  /** The stream that a terminal prints instead of the report, unless the user chooses. */
  readonly preferredStream?: string;
}

/** Any capability of the list. */
export type AnyCapability = Capability<keyof Sources, unknown, unknown, Button>;

/** Returns the options with which `core` reads a whole keyspace for a run. */
export function readOptions({
  progress,
  openSource: _,
  atRest: _atRest,
  openBackups: _backups,
  examineNodes: _nodes,
  ...options
}: RunContext): InspectionReadOptions {
  return { ...options, onProgress: ({ inspected, total }) => progress?.(inspected / Math.max(1, total)) };
}

/**
 * The type of an input field. Front ends make their options, help texts and JSON schemas from the fields.
 * A `key` is text in the notation of `keyText`. A `file` is a path on this machine. A `source` names a
 * different cluster or file to read: see `RunContext.openSource`.
 */
export type FieldType = 'text' | 'key' | 'file' | 'source' | 'texts' | 'count' | 'flag' | 'json';

export interface InputField<T = unknown> {
  readonly type: FieldType;
  /** The text for the help of a command, and for the schema of an agent's tool. */
  readonly description: string;
  readonly shape: Shape<T>;
  readonly choices?: readonly string[];
  readonly isRequired?: boolean;
  /** True if it makes the output contain secrets, so that agents must not set it. */
  readonly revealsSecrets?: boolean;
  /** True if it only affects what a terminal prints or does, so that agents are not offered it. */
  readonly isOnlyInTerminal?: boolean;
  /** True if a `file` can be `-`, for `RunContext.readPipe`. */
  readonly takesPipe?: boolean;
  /** True if a command line takes it without an option name, in the order of the fields. */
  readonly isArgument?: boolean;
  /**
   * Set if it also takes objects as kubectl does: the use of one name for `resolveName`, or `query` for the words of a
   * search.
   */
  readonly naming?: NameOptions['use'] | 'query';
}

type Fields = Readonly<Record<string, InputField>>;
type ValueOf<Field> = Field extends InputField<infer T> ? T : never;
type RequiredNames<F> = { [N in keyof F]: F[N] extends { readonly isRequired: true } ? N : never }[keyof F];
type Values<F> = { readonly [N in RequiredNames<F>]: ValueOf<F[N]> } & {
  readonly [N in Exclude<keyof F, RequiredNames<F>>]?: ValueOf<F[N]> | undefined;
};

/** Checks an input, and describes its fields. */
export type InputShape<T> = Shape<T> & { readonly fields: Fields };

export function inputOf<const F extends Fields>(fields: F): InputShape<Values<F>> {
  const shapes = Object.entries(fields).map(([name, { shape, isRequired }]) => [
    name,
    isRequired ? shape : optional(shape),
  ]);
  return Object.assign(record(Object.fromEntries(shapes)) as Shape<Values<F>>, { fields });
}

/**
 * The maximum length of a typed key, in characters. etcd accepts requests of 1.5 MiB by default, and `keyText` needs up
 * to four characters for a byte.
 */
const maxKeyText = 6 * 1024 * 1024;

function fieldOf<T>(type: FieldType, shape: Shape<T>): (description: string, narrower?: Shape<T>) => InputField<T> {
  return (description, narrower = shape) => ({ type, description, shape: narrower });
}

export const field = {
  text: fieldOf('text', text()),
  key: fieldOf('key', text(maxKeyText)),
  file: fieldOf('file', text()),
  source: fieldOf('source', text()),
  texts: fieldOf('texts', list(text(), 10_000)),
  count: fieldOf('count', count),
  flag: fieldOf('flag', flag),
  json: <T>(description: string, shape: Shape<T>): InputField<T> => ({ type: 'json', description, shape }),
  choice: <const T extends readonly string[]>(description: string, ...choices: T): InputField<T[number]> => ({
    type: 'text',
    description,
    shape: oneOf(...choices),
    choices,
  }),
};

export function required<F extends InputField>(given: F): F & { readonly isRequired: true } {
  return { ...given, isRequired: true };
}

export function inTerminal<F extends InputField>(given: F): F {
  return { ...given, isOnlyInTerminal: true };
}

export function argument<F extends InputField>(given: F): F {
  return { ...given, isArgument: true };
}
