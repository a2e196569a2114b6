import * as l10n from '@vscode/l10n';
import { EtcdscopeError, throwIfUnanswered } from '#core/base/errors';
import { type KeyRange, prefixRange } from '#core/base/keyRange';
import type { ShapeType } from '#core/base/shape';
import { type ExportFormat, type ExportOptions, exportKeys } from '#core/inspection/exportKeys';
import type { InspectionProgress } from '#core/inspection/inspect';
import type { ExportGap } from '#core/inspection/keyDump';
import { countKeys } from '#core/keyspace/countKeys';
import { commonDirectory, delimitersFrom } from '#core/keyspace/delimiters';
import type { HeldStates } from '#core/keyspace/heldStates';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { currentRevision, readKeyAtRevision } from '#core/keyspace/readKey';
import { hasEnvelope } from '#core/kubernetes/objectEnvelope';
import { namespaceOfKey } from '#core/kubernetes/registryObjects';
import { isEncryptedAtRest } from '#core/values/atRestLabel';
import { isCompressedObject } from '#core/values/compressedStorage';
import { decodeValue } from '#core/values/decodeValue';
import { listUnnamedFields } from '#core/values/unnamedFields';
import { noKeysText, prefixFromInput } from '#report/keyInput';
import { keysText, numberText } from '#report/messageText';
import { type Capability, field, inputOf, jsonFormat, type RunContext, readOptions } from '../capability';
import { atField, namedReader, readerAt } from '../keyContent';
import { findLeaseTimes } from '../knownLeases';
import { knownRegistries, namespaceKeys } from '../knownRegistries';
import { namespaceFields, prefixField } from '../nameFields';
import { OutputFile } from '../outputFile';
import { deletionTime } from '../recovery/logActivity/deletionRequest';
import { type Source, withHeldStates } from '../source';
import { type SourceFacts, sourceFacts, sourceHeader } from '../sourceFacts';
import {
  describeFolderExport,
  exportFolder,
  type FolderExport,
  type FolderRequest,
  placeholderSection,
} from './folderExport';
import { headerOf, lossLines, omissionLines, preparationLines } from './manifestHeader';
import { collectManifests, type ManifestTarget, type ReadObjects } from './manifestSource';
import { unexportedSentences } from './unexportedSentences';

const keysInput = inputOf({
  prefix: prefixField(),
  ...namespaceFields(),
  at: atField(),
  toFolder: field.file(l10n.t('Writes a file for each key into this folder, for git, diff and apply.')),
  includeSecrets: field.flag(l10n.t('With --to-folder, writes secrets and binary data instead of placeholders.')),
});

type KeysInput = ShapeType<typeof keysInput> &
  Pick<FolderRequest, 'project' | 'isDryRun'> & {
    readonly toFile?: FileExport;
    /** What a window has selected for `toFolder`, instead of `prefix`. */
    readonly selected?: Pick<FolderRequest, 'reader' | 'prefixes' | 'prefix' | 'onlyKeys'> & Pick<FileExport, 'ranges'>;
  };

interface ExportResult {
  readonly source: SourceFacts;
  readonly count: number;
  readonly folder?: FolderExport;
}

/** The keys of an export. */
interface ExportedKeys {
  readonly reader: KeyspaceReader;
  readonly prefixes: readonly Uint8Array[];
  /** Present if they are all keys of one prefix. */
  readonly wholePrefix?: Uint8Array | undefined;
}

/** An export of the rows that are selected in a window. A terminal prints a stream instead. */
interface FileExport extends ExportedKeys {
  readonly ranges: readonly KeyRange[];
  /** A file that only its owner can read. */
  readonly path: string;
  readonly format: ExportFormat;
}

/** One pass over the exported keys, which counts them and reports what it omits. */
class Export {
  private last: InspectionProgress = { inspected: 0, total: 0, withoutValue: 0 };
  private readonly gaps: Record<ExportGap, number> = { zeroByte: 0, unknownTime: 0 };
  private isScript = false;

  constructor(
    private readonly source: Source,
    private readonly keys: ExportedKeys,
    private readonly context: RunContext,
  ) {}

  get count(): number {
    const { zeroByte, unknownTime } = this.gaps;
    return this.last.inspected - this.last.withoutValue - zeroByte - (this.isScript ? unknownTime : 0);
  }

  /** @throws EtcdscopeError `key.notFound` with the reason `noKeys`, before the first byte. */
  async *stream(format: ExportFormat): AsyncGenerator<Uint8Array> {
    this.isScript = format === 'script';
    const { reader, wholePrefix } = this.keys;
    const describeGaps = () => {
      this.report(format);
      return this.context.completeness?.sentences ?? [];
    };
    yield* exportKeys(reader, format, { ...this.options, wholePrefix, describeGaps });
  }

  private get options(): ExportOptions {
    const options = readOptions(this.context);
    return {
      ...options,
      prefixes: this.keys.prefixes,
      findLeaseTimes: ids => findLeaseTimes(this.source, ids, this.context),
      onDocument: (key, value) => noteDocument(key, value, this.context),
      onGap: gap => this.gaps[gap]++,
      onProgress: progress => {
        this.last = progress;
        options.onProgress?.(progress);
      },
    };
  }

  private report(format: ExportFormat): void {
    const { completeness, warn } = this.context;
    const { zeroByte, unknownTime } = this.gaps;
    completeness?.omit(...unexportedSentences(this.last, zeroByte));
    if (unknownTime > 0 && this.isScript) {
      completeness?.omit(
        l10n.t(
          'Not exported, because the time to live of their leases is unknown, and they would never expire without a lease: {0}.',
          keysText(unknownTime),
        ),
      );
    } else if (unknownTime > 0) {
      warn?.(l10n.t('Exported with a lease whose time to live is unknown: {0}.', keysText(unknownTime)));
    }
    if (this.count === 0) {
      throw new EtcdscopeError('key.notFound', { reason: 'noKeys' });
    }
    if (this.isScript) {
      warn?.(l10n.t('Run this script with bash. It cannot be imported: for that, export JSON Lines.'));
    } else if (format !== 'jsonLines') {
      warn?.(
        l10n.t('This export is for reading, and has no leases. It cannot be imported: for that, export JSON Lines.'),
      );
    }
  }
}

/** Notes what the YAML of a value lacks. The sentences have no numbers, so that a later export can replace the file. */
function noteDocument(key: Uint8Array, value: Uint8Array, { completeness, unnamedFields }: RunContext): void {
  if (isEncryptedAtRest(value)) {
    completeness?.omit(l10n.t('Some values cannot be decrypted, so the export has only their encrypted bytes.'));
  } else if (hasEnvelope(value) || isCompressedObject(value)) {
    const decoded = decodeValue(key, value);
    unnamedFields?.add(key, listUnnamedFields(decoded));
    if (decoded.problem) {
      completeness?.omit(l10n.t('Some objects are corrupted, so parts of them cannot be decoded.'));
    }
  }
}

function streamOf(format: ExportFormat) {
  return async function* (source: Source, input: KeysInput, context: RunContext) {
    const reader = await namedReader(source.reader, input.at, context);
    if (context.named && (await countKeys(reader, context.named.key, context)) === 0) {
      context.completeness?.omit(noKeysText(context.named.key));
    }
    const prefix = prefixFromInput(input.prefix ?? '');
    const wholePrefix = context.named?.kind === 'object' ? undefined : prefix;
    yield* new Export(source, { reader, prefixes: [prefix], wholePrefix }, context).stream(format);
  };
}

/** Returns the number of keys that were written. */
async function exportToFile(
  source: Source,
  { ranges, path, format, ...keys }: FileExport,
  context: RunContext,
): Promise<number> {
  context.completeness?.isAbout(ranges);
  const pass = new Export(source, keys, context);
  const file = await OutputFile.prepare(path, format);
  await file.write(pass.stream(format), () => context.completeness?.sentences ?? []);
  return pass.count;
}

function exportToFolder(
  reader: KeyspaceReader,
  path: string,
  input: KeysInput,
  context: RunContext,
): Promise<FolderExport> {
  const { named, completeness } = context;
  const { selected, project, includeSecrets, isDryRun } = input;
  const given = prefixFromInput(input.prefix ?? '');
  const whole = { reader, prefixes: [given], prefix: given };
  const keys = named?.kind === 'object' ? { ...whole, prefix: directoryOf([given]), onlyKeys: [] } : whole;
  if (selected) {
    completeness?.isAbout(selected.ranges);
  }
  return exportFolder({ ...(selected ?? keys), path, project, includeSecrets, isDryRun }, context);
}

/** Returns the prefix of a folder for some keys. */
export function directoryOf(keys: readonly Uint8Array[]): Uint8Array {
  return commonDirectory(keys, delimitersFrom('/'));
}

/** Exports keys through its streams. `run` only counts them, unless it gets a file or a folder. */
export const exportCapability: Capability<'keyspace', KeysInput, ExportResult> = {
  title: l10n.t('Export Keys'),
  description: l10n.t(
    'Writes keys with their values: every byte and lease for an import, a folder for git, YAML to read, or a script for etcdctl.',
  ),
  needs: 'keyspace',
  effect: 'reads',
  isNeverShortened: true,
  input: keysInput,
  run: async (source, input, context) => {
    const { prefix = '', at, toFile, toFolder } = input;
    const reader = await namedReader(source.reader, at, context);
    const revision = await currentRevision(reader, context);
    if (toFolder !== undefined) {
      await knownRegistries(source.reader).catch(throwIfUnanswered);
      const folder = await exportToFolder(reader, toFolder, input, context);
      return { source: sourceFacts(source, revision), count: folder.count, folder };
    }
    const count = toFile
      ? await exportToFile(source, toFile, context)
      : await countKeys(reader, prefixFromInput(prefix), context);
    return { source: sourceFacts(source, revision), count };
  },
  report: ({ source, count, folder }) => ({
    ...sourceHeader(source),
    title: l10n.t('Export Keys'),
    verdict: {
      level: 'information',
      sentence: folder ? describeFolderExport(folder) : l10n.t('{0} to export', keysText(count)),
      detail: folder?.notes.join(' ') ?? '',
    },
    sections: folder?.hidden.length ? [placeholderSection(folder)] : [],
  }),
  preferredStream: 'jsonl',
  kindOfStream: name => (name === 'yaml' || name === 'script' ? name : 'jsonLines'),
  streams: {
    json: streamOf('jsonLines'),
    jsonl: streamOf('jsonLines'),
    yaml: streamOf('yaml'),
    script: streamOf('script'),
  },
};

const manifestsInput = inputOf({
  prefix: prefixField(),
  ...namespaceFields(),
  at: atField(),
  includeSecrets: field.flag(l10n.t('Includes Secrets. Everyone who can read the output can read them.')),
});
type ManifestsInput = ShapeType<typeof manifestsInput> & {
  /** What is selected in a window, instead of `prefix` and `namespace`. */
  readonly targets?: readonly ManifestTarget[];
  /** The values of listed keys that a compaction may have removed. */
  readonly held?: HeldStates | undefined;
};

interface Manifests extends ReadObjects {
  readonly source: SourceFacts;
}

/**
 * Returns the key of a Namespace object.
 * @throws EtcdscopeError `key.notFound`; `input.severalRegistries` if several API servers have a namespace of this
 * name.
 */
async function namespaceKey(reader: KeyspaceReader, name: string, prefix: string): Promise<Uint8Array> {
  const [key, other] = await namespaceKeys(reader, name, prefix);
  if (!key || other) {
    throw key
      ? new EtcdscopeError('input.severalRegistries')
      : new EtcdscopeError('key.notFound', { key: `namespaces/${name}` });
  }
  return key;
}

/** @param omitsSecrets True if the output has no Secrets, so that it does not lack those that are encrypted. */
async function readManifests(
  source: Source,
  input: ManifestsInput,
  context: RunContext,
  omitsSecrets = false,
): Promise<Manifests> {
  const reader = await readerAt(source.reader, input.at, context);
  await knownRegistries(reader);
  const targets = input.targets ?? [await findTarget(reader, input, context)];
  const revision = await currentRevision(reader, context);
  if (input.targets?.every(target => 'prefix' in target)) {
    context.completeness?.isAbout(input.targets.map(({ prefix }) => prefixRange(prefix)));
  }
  const [only] = targets;
  if (targets.length === 1 && only && 'key' in only && (await isDeletedNamespace(reader, only.key, revision))) {
    context.completeness?.omit(
      l10n.t(
        'At this revision, the namespace is already being deleted, so objects can be missing. Choose an earlier one.',
      ),
    );
  }
  // Listed keys have their own revisions.
  const hasListedKeys = targets.some(target => 'keys' in target);
  const objects = await collectManifests(
    hasListedKeys ? withHeldStates(source, input.held).wholeReader : reader,
    targets,
    context,
  );
  const lost = new Map(objects.list.omitted);
  if (omitsSecrets) {
    lost.set('encrypted', (lost.get('encrypted') ?? 0) - objects.encryptedSecrets);
  }
  context.completeness?.omit(...lossLines(lost));
  return { ...objects, source: sourceFacts(source, revision) };
}

async function isDeletedNamespace(reader: KeyspaceReader, key: Uint8Array, revision: bigint): Promise<boolean> {
  if (!namespaceOfKey(key, reader.etcdPrefixes)) {
    return false;
  }
  const stored = await readKeyAtRevision(reader, key, { revision });
  return typeof stored === 'object' && deletionTime(key, stored.value) !== undefined;
}

async function findTarget(
  reader: KeyspaceReader,
  { namespace, prefix = '' }: ManifestsInput,
  { named }: RunContext,
): Promise<ManifestTarget> {
  if (namespace !== undefined) {
    return { key: await namespaceKey(reader, namespace, prefix) };
  }
  return named?.kind === 'object' ? { key: named.key } : { prefix: prefixFromInput(prefix) };
}

export const manifestsCapability: Capability<'keyspace', ManifestsInput, Manifests> = {
  title: l10n.t('Export as YAML for kubectl apply'),
  description: l10n.t('Writes Kubernetes objects as YAML for kubectl apply, without what Kubernetes sets itself.'),
  needs: 'keyspace',
  effect: 'reads',
  isNeverShortened: true,
  input: manifestsInput,
  takesNamespace: true,
  run: readManifests,
  report: ({ source, list }) => ({
    ...sourceHeader(source),
    title: l10n.t('Export as YAML for kubectl apply'),
    verdict: {
      level: 'information',
      sentence: l10n.t(
        'Objects to export: {0}, Secrets among them: {1}',
        numberText(list.count),
        numberText(list.secrets),
      ),
      detail: omissionLines(list.omitted).join(' '),
    },
    sections: [],
  }),
  formats: [
    jsonFormat(l10n.t('the numbers of objects'), ({ source, list: { count, secrets, omitted }, withoutValue }) => ({
      source,
      count,
      secrets,
      omitted: Object.fromEntries(omitted),
      withoutValue,
    })),
  ],
  preferredStream: 'yaml',
  kindOfStream: () => 'manifests',
  streams: {
    async *yaml(given, input, context) {
      const hasSecrets = input.includeSecrets === true;
      const { source, list, encryptedSecrets, withoutValue } = await readManifests(given, input, context, !hasSecrets);
      const omittedSecrets = hasSecrets ? 0 : list.secrets;
      if (!hasSecrets && omittedSecrets + encryptedSecrets > 0) {
        context.warn?.(l10n.t('Not included: Secrets ({0}).', numberText(omittedSecrets + encryptedSecrets)));
      }
      if (list.count === omittedSecrets) {
        throw new EtcdscopeError('key.notFound', {
          reason: 'noObjects',
          omitted: omissionLines(list.omitted).join(' '),
        });
      }
      for (const line of preparationLines(list)) {
        context.warn?.(line);
      }
      yield headerOf(list, {
        connection: source.name,
        revision: source.revision,
        hasSecrets,
        withoutValue,
        gaps: context.completeness?.sentences,
      });
      yield list.text({ withoutSecrets: !hasSecrets });
    },
  },
};
