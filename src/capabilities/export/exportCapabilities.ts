import * as l10n from '@vscode/l10n';
import { EtcdscopeError } from '../../core/base/errors';
import type { ShapeType } from '../../core/base/shape';
import { type ExportFormat, exportEnd, exportKeys } from '../../core/inspection/exportKeys';
import type { InspectionProgress } from '../../core/inspection/inspect';
import { countKeys, currentRevision } from '../../core/keyspace/countKeys';
import type { KeyspaceReader } from '../../core/keyspace/keyspaceReader';
import { readPast } from '../../core/keyspace/readKey';
import { namespaceOfKey } from '../../core/kubernetes/registryObjects';
import { noKeysText, prefixFromInput } from '../../report/keyInput';
import { keysText, numberText } from '../../report/messageText';
import { type Capability, field, inputOf, jsonFormat, type RunContext, readOptions } from '../capability';
import { atField, namedReader, readerAt } from '../keyContent';
import { knownRegistries, namespaceKeys } from '../knownRegistries';
import { namespaceFields, prefixField } from '../nameFields';
import { deletionTime } from '../recovery/logActivity/deletionRequest';
import type { Source } from '../source';
import { type SourceFacts, sourceFacts, sourceHeader } from '../sourceFacts';
import { headerOf, lossLines, omissionLines, preparationLines } from './manifestHeader';
import { collectManifests, type ReadObjects } from './manifestSource';

const keysInput = inputOf({ prefix: prefixField(), ...namespaceFields(), at: atField() });
type KeysInput = ShapeType<typeof keysInput>;

function streamOf(format: ExportFormat) {
  return async function* ({ reader }: Source, input: KeysInput, context: RunContext) {
    const options = readOptions(context);
    let last: Unexported = { withoutValue: 0 };
    let omitted = 0;
    const named = await namedReader(reader, input.at, context);
    if (context.named && (await countKeys(named, context.named.key, context)) === 0) {
      context.completeness?.omit(noKeysText(context.named.key));
    }
    yield* exportKeys(named, format, {
      ...options,
      prefixes: [prefixFromInput(input.prefix ?? '')],
      onOmitted: () => omitted++,
      onProgress: progress => {
        last = progress;
        options.onProgress?.(progress);
      },
    });
    context.completeness?.omit(...unexportedSentences(last, omitted));
    yield exportEnd(format, context.completeness?.sentences ?? []);
  };
}

type Unexported = Pick<InspectionProgress, 'withoutValue' | 'hasMoved'>;

/** Returns what an export lacks. */
export function unexportedSentences({ withoutValue, hasMoved }: Unexported, omitted: number): readonly string[] {
  return [
    hasMoved === true &&
      l10n.t(
        'This export is not of one revision, because the cluster was compacted in the meantime. Keys that were renamed can be missing. Export again.',
      ),
    withoutValue > 0 && l10n.t('Not exported, because no file has their values: {0}.', keysText(withoutValue)),
    omitted > 0 && l10n.t('Not exported, because no shell can pass their zero bytes: {0}.', keysText(omitted)),
  ].filter(sentence => sentence !== false);
}

/** Exports keys through its streams. The result of `run` only counts them. */
export const exportCapability: Capability<
  'keyspace',
  KeysInput,
  { readonly source: SourceFacts; readonly count: number }
> = {
  title: l10n.t('Export Keys'),
  description: l10n.t(
    'Writes keys with their values: every byte for an import, as YAML to read, or as a script for etcdctl.',
  ),
  needs: 'keyspace',
  effect: 'reads',
  input: keysInput,
  run: async (source, { prefix = '', at }, context) => {
    const reader = await namedReader(source.reader, at, context);
    const count = await countKeys(reader, prefixFromInput(prefix), context);
    return { source: sourceFacts(source, await currentRevision(reader, context)), count };
  },
  report: ({ source, count }) => ({
    ...sourceHeader(source),
    title: l10n.t('Export Keys'),
    verdict: { level: 'information', sentence: l10n.t('{0} to export', keysText(count)), detail: '' },
    sections: [],
  }),
  preferredStream: 'jsonl',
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
type ManifestsInput = ShapeType<typeof manifestsInput>;

interface Manifests extends ReadObjects {
  readonly source: SourceFacts;
}

/**
 * Returns the key of a Namespace object.
 * @throws EtcdscopeError `key.notFound`; `input.severalRegistries` if several API servers have a namespace of this name.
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

async function readManifests(source: Source, input: ManifestsInput, context: RunContext): Promise<Manifests> {
  const reader = await readerAt(source.reader, input.at, context);
  const { namespace, prefix = '' } = input;
  await knownRegistries(reader);
  const target =
    namespace === undefined
      ? selectObjectOrPrefix(prefix, context)
      : { key: await namespaceKey(reader, namespace, prefix) };
  const stored =
    target.key && (await readPast(reader, target.key, { revision: await currentRevision(reader, context) }));
  if (
    typeof stored === 'object' &&
    namespaceOfKey(stored.key, reader.etcdPrefixes) &&
    deletionTime(stored.key, stored.value) !== undefined
  ) {
    context.completeness?.omit(
      l10n.t(
        'At this revision, the namespace is already being deleted, so objects can be missing. Choose an earlier one.',
      ),
    );
  }
  const objects = await collectManifests(reader, [target], context);
  context.completeness?.omit(...lossLines(objects.list.omitted));
  return { ...objects, source: sourceFacts(source, await currentRevision(reader, context)) };
}

function selectObjectOrPrefix(prefix: string, context: RunContext) {
  return context.named?.kind === 'object' ? { key: context.named.key } : { prefix: prefixFromInput(prefix) };
}

export const manifestsCapability: Capability<'keyspace', ManifestsInput, Manifests> = {
  title: l10n.t('Export as YAML for kubectl apply'),
  description: l10n.t('Writes Kubernetes objects as YAML for kubectl apply, without what Kubernetes sets itself.'),
  needs: 'keyspace',
  effect: 'reads',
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
  streams: {
    async *yaml(given, input, context) {
      const { source, list, withoutValue } = await readManifests(given, input, context);
      const hasSecrets = input.includeSecrets === true;
      if (list.count === 0) {
        throw new EtcdscopeError('key.notFound', {
          reason: 'noObjects',
          omitted: omissionLines(list.omitted).join(' '),
        });
      }
      if (list.secrets > 0 && !hasSecrets) {
        context.warn?.(l10n.t('Not included: Secrets ({0}).', numberText(list.secrets)));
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
