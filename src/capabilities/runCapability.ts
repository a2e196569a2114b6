/** The one way to run a capability. Every front end gets its answer here, and so with the same names, keys and gaps. */

import { isRecord } from '#core/base/collections';
import { EtcdscopeError, hasCode } from '#core/base/errors';
import type { ConnectionConfiguration } from '#core/connections/connectionConfiguration';
import type { AuditLog } from '#core/kubernetes/auditLog';
import type { Button } from '#report/buttons';
import { longReplaySentence } from '#report/longReplaySentence';
import { Answer } from './answer';
import { auditLogNotes } from './auditLogNotes';
import type { BackupAccess } from './backups/check/backupAccess';
import type { Capability, EditedFile, Medium, NodeFindings, RunnerContext, Sources } from './capability';
import { Completeness, rangesOfInput } from './completeness';
import type { Concealer } from './concealer';
import type { AtRest } from './encryption/shared/atRestValues';
import { decrypting } from './encryption/shared/decrypting';
import { explainDenial } from './explainDenial';
import { explainWildcardOfInput } from './literalWildcard';
import { withResolvedName } from './namedInput';
import type { Named } from './search/shared/resolveName';
import type { Source } from './source';
import { corruptionSentence } from './sourceFacts';
import { isCorruptedSnapshot } from './sourceGaps';
import { UnnamedFieldNotes } from './unnamedFieldNotes';

/** What a front end gives the runner. Nothing is optional: a front end that lacks something has to say so. */
export interface Host {
  readonly medium: Medium;
  readonly signal: AbortSignal;
  /** Receives the part of the work that is done, from 0 to 1. */
  progress(share: number): void;
  /**
   * Receives a remark as soon as it is known, such as how a name was understood. The answer has them all as `notes`.
   */
  warn(sentence: string): void;
  /** Opens what an input field of the type `source` names. The front end closes it. */
  openSource(name: string): Promise<Source>;
  /** Returns what decrypts and encrypts the values of a source; undefined if it has no keys, and nothing is written. */
  openAtRest(source: Source, effect: Capability['effect']): Promise<AtRest | undefined>;
  /** Returns the audit logs that the user has given for a source. */
  findAuditLog(source: Source): Promise<AuditLog | undefined>;
  /** Returns undefined if the location of the backups in a connection must not be read. */
  openBackups(): Promise<BackupAccess | undefined>;
  /** See `RunContext.examineNodes`. */
  examineNodes(configuration: ConnectionConfiguration): Promise<NodeFindings | undefined>;
  /** Returns the standard input; undefined if there is none. */
  readPipe(maxBytes: number): Promise<Uint8Array | undefined>;
  /** Returns undefined if nobody can be asked. */
  askNewPassword(user: string, configuration: Source['configuration']): Promise<string | undefined>;
  /** See `RunContext.editText`. */
  editText(content: Uint8Array, ending: string): Promise<EditedFile | undefined>;
  /** Returns undefined if the reader of the answer may see secrets. */
  createConcealer(source: Source): Concealer | undefined;
}

/** What a front end has opened for a capability. The runner checks that a cluster or a file is of the needed kind. */
export type Opened<Needs extends keyof Sources> =
  | Sources[Needs]
  | (Needs extends 'keyspace' | 'cluster' | 'file' | 'snapshot' ? Source : never);

/**
 * Runs a capability, and returns its result with its gaps.
 * @param input Has the shape of `capability.input`. It can name objects as kubectl does.
 * @throws EtcdscopeError `input.wrongSource`, `cancelled`, and the errors of the capability and of resolving a name.
 */
export async function runCapability<Needs extends keyof Sources, Input, Result, Own extends Button>(
  capability: Capability<Needs, Input, Result, Own>,
  opened: NoInfer<Opened<Needs>>,
  input: NoInfer<Input>,
  host: Host,
): Promise<Answer<Input, Result, Own>> {
  return (await prepareRun(capability, opened, input, host)).answer();
}

/** A run whose names are resolved. Call one of its methods, once. */
export interface PreparedRun<Input, Result, Own extends Button> {
  /** What the input has named. */
  readonly named: Named | undefined;
  /** What the run has remarked so far. */
  readonly notes: readonly string[];
  answer(): Promise<Answer<Input, Result, Own>>;
  /**
   * Passes one of the `streams` of the capability to `write`, which must read it to its end. Returns the gaps,
   * which `write` can also ask for after the end.
   * @throws Error if the capability has no such stream.
   */
  stream(
    name: string,
    write: (chunks: AsyncIterable<string | Uint8Array>, findGaps: () => Promise<readonly string[]>) => Promise<void>,
  ): Promise<readonly string[]>;
}

/** The first half of {@link runCapability}, for a front end that also prints streams. */
export async function prepareRun<Needs extends keyof Sources, Input, Result, Own extends Button>(
  capability: Capability<Needs, Input, Result, Own>,
  opened: NoInfer<Opened<Needs>>,
  typedInput: NoInfer<Input>,
  host: Host,
): Promise<PreparedRun<Input, Result, Own>> {
  const source = isSource(opened) ? opened : undefined;
  const needed = (source ? narrowSource(capability.needs, source) : opened) as Sources[Needs];
  const completeness = new Completeness(rangesOfInput(typedInput), capability.ignoredGaps);
  const unnamedFields = new UnnamedFieldNotes();
  const notes: string[] = [];
  const warn = (sentence: string) => {
    notes.push(sentence);
    host.warn(sentence);
  };
  // A capability that changes keys, or reads none, says itself what its sources lack.
  const readsKeys = capability.effect === 'reads' && (capability.needs === 'keyspace' || capability.needs === 'file');
  const use = (each: Source) => (readsKeys ? completeness.uses(each) : each);

  let wildcardAdvice: string | undefined;

  /** Runs a part of the work. */
  async function guarded<T>(work: () => Promise<T>): Promise<T> {
    const replays = source?.store?.onWillReplay(revisions => warn(longReplaySentence(revisions)));
    try {
      return await work();
    } catch (error) {
      if (hasCode(error, 'key.notFound')) {
        // It can be missing because the file is corrupted.
        await completeness.settle(host.signal);
      }
      // Only a terminal shows the warnings of a run that fails.
      const advised = host.medium === 'terminal' ? error : withAdvice(error, wildcardAdvice);
      throw await explainDenial(completeness.explain(advised), source, host.signal);
    } finally {
      replays?.dispose();
    }
  }

  async function collectGaps(): Promise<readonly string[]> {
    await completeness.settle(host.signal);
    if (source && !readsKeys && isCorruptedSnapshot(source)) {
      completeness.omit(corruptionSentence());
    }
    return completeness.sentences;
  }

  function addLastNotes(): void {
    const sentence = unnamedFields.takeSentence();
    if (sentence) {
      warn(sentence);
    }
    const ofAuditLog = context.auditLog ? auditLogNotes(context.auditLog) : [];
    ofAuditLog.filter(note => !notes.includes(note)).forEach(warn);
  }

  const unnamed = {
    signal: host.signal,
    progress: host.progress,
    warn,
    completeness,
    unnamedFields,
    openSource: async (name: string) => use(await host.openSource(name)),
    openBackups: host.openBackups,
    examineNodes: host.examineNodes,
    readPipe: host.readPipe,
    askNewPassword: host.askNewPassword,
    editText: host.editText,
    ...(source && (await openValues(capability, use(source), host))),
  };
  if (source && isRecord(typedInput)) {
    wildcardAdvice = await guarded(() => explainWildcardOfInput(capability, source.reader, typedInput, unnamed));
  }
  if (wildcardAdvice) {
    warn(wildcardAdvice);
  }
  const [input, resolved] = source
    ? await guarded(() => withResolvedName(capability, source, typedInput, unnamed))
    : [typedInput, unnamed];
  const context = resolved as RunnerContext;
  return {
    named: context.named,
    notes,
    answer: async () => {
      const run = () => guarded(() => capability.run(needed, input, context));
      const isCorrupted = () => readsKeys && source !== undefined && isCorruptedSnapshot(source);
      const wasCorrupted = isCorrupted();
      let result = await run();
      await completeness.settle(host.signal);
      if (isCorrupted() && !wasCorrupted) {
        // The file was checked beside the run, whose verdict has assumed that it is intact.
        result = await run();
      }
      addLastNotes();
      const gaps = await collectGaps();
      const { conceal } = context;
      return new Answer(capability, { input, result, gaps, notes, medium: host.medium, conceal });
    },
    stream: async (name, write) => {
      const stream = capability.streams?.[name];
      if (!stream) {
        throw new Error(`There is no stream ${name}.`);
      }
      await guarded(() => write(stream(needed, input, context), collectGaps));
      addLastNotes();
      return collectGaps();
    },
  };
}

function withAdvice(error: unknown, advice: string | undefined): unknown {
  return advice && hasCode(error, 'key.notFound')
    ? new EtcdscopeError('key.notFound', { ...error.facts, advice })
    : error;
}

function isSource(opened: object): opened is Source {
  return 'wholeReader' in opened;
}

/** Returns the parts of a context that decide how the values of a source are shown. */
async function openValues(
  { effect, usesAuditLog }: Pick<Capability, 'effect' | 'usesAuditLog'>,
  source: Source,
  host: Host,
) {
  const auditLog = usesAuditLog ? await host.findAuditLog(source) : undefined;
  const atRest = await host.openAtRest(source, effect);
  return {
    auditLog,
    atRest,
    decrypt: atRest && decrypting({ atRest }, source.configuration.id, host.signal),
    conceal: host.createConcealer(source),
  };
}

/** Returns what a capability takes of a source. @throws EtcdscopeError `input.wrongSource`. */
function narrowSource(needs: keyof Sources, source: Source): Sources[keyof Sources] {
  const { configuration } = source;
  if (needs === 'keyspace' || (needs === 'cluster' && source.store) || (needs === 'file' && source.file)) {
    return source;
  }
  if (needs === 'snapshot' && source.kind === 'snapshot') {
    const { file, integrity } = source;
    return {
      configuration,
      databasePath: file.path,
      kine: file.kine,
      isChanged: integrity.change !== undefined,
      opened: source,
    };
  }
  throw new EtcdscopeError('input.wrongSource', { needs, name: configuration.name });
}
