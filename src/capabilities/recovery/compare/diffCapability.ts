import * as l10n from '@vscode/l10n';
import { getOrCreate } from '../../../core/base/collections';
import { EtcdscopeError } from '../../../core/base/errors';
import type { ShapeType } from '../../../core/base/shape';
import type { DifferenceKind, KeyDifference } from '../../../core/keyspace/compare/compareKeyspaces';
import { countKeys, currentRevision } from '../../../core/keyspace/countKeys';
import { keyText } from '../../../core/keyspace/keyText';
import { readPast } from '../../../core/keyspace/readKey';
import type { DescribedChange } from '../../../core/kubernetes';
import { isEncryptedAtRest } from '../../../core/kubernetes/atRest/atRestNames';
import { isShortLived } from '../../../core/kubernetes/registryObjects';
import { describeRegistryKey, type EtcdPrefixes } from '../../../core/kubernetes/registryPath';
import { changeWords, withoutCompanions } from '../../../report/changeWords';
import { prefixFromInput } from '../../../report/keyInput';
import { atRevision, keysText, nameText, numberText, numberTexts } from '../../../report/messageText';
import type { ReportView } from '../../../report/reportView';
import { goodIfSeen } from '../../../report/verdict';
import { type Capability, field, inputOf, jsonFormat, type RunContext } from '../../capability';
import { resolveRevision } from '../../history/resolveRevision';
import { atField, describeWrite, isNamed, namedKey, revisionOfKey } from '../../keyContent';
import { namespaceKeys, prefixesOfSources } from '../../knownRegistries';
import { collectPage, type Listed, pageFields, pageText } from '../../listed';
import { earlierStateFields, namespaceFields, prefixOption } from '../../nameFields';
import { areDifferentClusters } from '../../sameCluster';
import { type Source, sourceAt } from '../../source';
import { type SourceFacts, sourceFacts, sourceHeader } from '../../sourceFacts';
import { compareSources } from './compareSources';

const input = inputOf({
  ...earlierStateFields(),
  at: atField(),
  prefix: prefixOption(),
  namespace: field.text(l10n.t('Only the objects of this Kubernetes namespace.')),
  allNamespaces: namespaceFields().allNamespaces,
  all: field.flag(l10n.t('Includes Events, Leases and other keys that change all the time.')),
  ...pageFields(),
});

type Counts = Record<DifferenceKind, number>;

export interface Differences {
  readonly earlier: SourceFacts;
  readonly source: SourceFacts;
  readonly isOtherCluster: boolean;
  readonly filters: readonly string[];
  readonly counts: Counts;
  /** The namespaces with most differences. */
  readonly namespaces: readonly (Counts & { readonly name: string })[];
  /** The number of omitted keys that change all the time. */
  readonly routine: number;
  /** The number of restored Kubernetes objects that differ only in their new uids. They do not count as changed. */
  readonly restored: number;
  readonly keys: Listed<{
    readonly action: DifferenceKind;
    readonly key: Uint8Array;
    readonly write?: DescribedChange;
  }>;
}

const maxCounted = 10_000;
const maxNamespaces = 20;
const none = (): Counts => ({ created: 0, changed: 0, deleted: 0 });
const sumOf = ({ created, changed, deleted }: Counts) => created + changed + deleted;

export const diffCapability: Capability<'keyspace', ShapeType<typeof input>, Differences> = {
  title: l10n.t('Compare'),
  description: l10n.t('Lists what was created, changed and deleted since a backup, a revision or a time.'),
  needs: 'keyspace',
  effect: 'reads',
  input,
  run: async (source, input, context) => {
    const { signal, progress } = context;
    const other = input.from === undefined ? input.since && source : await context.openSource?.(input.from);
    if (!other) {
      throw new EtcdscopeError('input.noEarlierState');
    }
    const [earlier, later, etcdPrefixes] = await Promise.all([
      pinned(other, input.since, context),
      pinned(source, input.at, context),
      prefixesOfSources(other, source),
    ]);
    const [{ reader: left, revision: leftRevision }, { reader: right, revision: rightRevision }] = [earlier, later];
    const codec = {
      plaintextOf: async (key: Uint8Array, value: Uint8Array) =>
        (isEncryptedAtRest(value) && (await context.decrypt?.({ key, value }))) || value,
    };
    const { differences } = await compareSources(
      { source: earlier, codec },
      { source: later, codec },
      {
        prefix: prefixFromInput(input.prefix ?? ''),
        includes: key =>
          isNamed(context, key) &&
          (input.namespace === undefined || namespaceName(key, etcdPrefixes) === input.namespace),
        signal,
        onProgress: ({ compared, total }) => progress?.(compared / Math.max(1, total)),
      },
    );
    const [counts, byNamespace] = [none(), new Map<string, Counts>()];
    let [routine, restored] = [0, 0];
    async function* wanted(): AsyncGenerator<KeyDifference> {
      for await (const difference of differences) {
        const { key, kind, isRestored } = difference;
        const namespace = namespaceName(key, etcdPrefixes);
        if (isRestored) {
          restored++;
          continue;
        }
        if (!input.all && isShortLived(key, etcdPrefixes)) {
          routine++;
          continue;
        }
        counts[kind]++;
        if (namespace !== undefined && (byNamespace.has(namespace) || byNamespace.size < maxCounted)) {
          getOrCreate(byNamespace, namespace, none)[kind]++;
        }
        yield difference;
      }
    }
    const listed = await collectPage(wanted(), input);
    const { prefix = '', namespace } = input;
    // A misspelled prefix or namespace must not be reported as "No differences".
    if (listed.total + routine + restored === 0) {
      if (prefix !== '' && (await countKeys(right, prefixFromInput(prefix), { signal })) === 0) {
        throw new EtcdscopeError('key.notFound', { key: `${prefix}*` });
      }
      if (namespace !== undefined && (await namespaceKeys(right, namespace, '')).length === 0) {
        throw new EtcdscopeError('key.notFound', { key: `namespaces/${namespace}` });
      }
    }
    const items: Differences['keys']['items'] = [];
    for (const { kind, key } of listed.items) {
      const before = kind === 'changed' ? await readPast(left, key, { revision: leftRevision, signal }) : undefined;
      const after = before && (await readPast(right, key, { revision: rightRevision, signal }));
      const areRead = typeof before === 'object' && typeof after === 'object';
      items.push({
        action: kind,
        key,
        ...(areRead && {
          write: withoutOrigin(
            await describeWrite(key, before.value, after.value, etcdPrefixes, context, { namesManagers: true }),
          ),
        }),
      });
    }
    return {
      earlier: sourceFacts(other, leftRevision),
      source: sourceFacts(source, rightRevision),
      isOtherCluster: other !== source && (await areDifferentClusters(other, source)),
      filters: [prefix, namespace].flatMap(text => text || []),
      counts,
      namespaces: Array.from(byNamespace, ([name, each]) => ({ name, ...each }))
        .sort((a, b) => sumOf(b) - sumOf(a))
        .slice(0, maxNamespaces),
      routine,
      restored,
      keys: { ...listed, items },
    };
  },
  report: differencesReport,
  fails: ({ counts }) => sumOf(counts) > 0,
  formats: [jsonFormat(l10n.t('the keys, with their changed fields'))],
};

/** Returns a source at the revision that a text names, or at its current one, so that all later reads see the same state. */
async function pinned(
  source: Source,
  at: string | undefined,
  context: RunContext,
): Promise<Source & { readonly revision: bigint }> {
  const [{ reader }, { signal }] = [source, context];
  const revision =
    at === undefined
      ? await currentRevision(reader, { signal })
      : await revisionOfKey(reader, namedKey(context), (await resolveRevision(reader, at, signal)).revision, context);
  return { ...sourceAt(source, revision), revision };
}

/** Returns the namespace that an object is in, or the name of a Namespace itself. */
function namespaceName(key: Uint8Array, etcdPrefixes: EtcdPrefixes): string | undefined {
  const described = describeRegistryKey(key, etcdPrefixes);
  return described?.what === 'namespace' ? described.name : described?.namespace;
}

function differencesReport(differences: Differences): ReportView {
  const { earlier, source, isOtherCluster, counts, namespaces, routine, restored, keys } = differences;
  const gap = source.gap ?? earlier.gap;
  const kinds = { created: l10n.t('created'), changed: l10n.t('changed'), deleted: l10n.t('deleted') };
  const detail = [
    ...(isOtherCluster ? [l10n.t('These are two different clusters.')] : []),
    ...(restored > 0
      ? [l10n.t('Not listed, because they were restored and only have new uids: {0}.', keysText(restored))]
      : []),
    ...(routine > 0
      ? [l10n.t('Not listed, because they change all the time, such as Events and Leases: {0}.', keysText(routine))]
      : []),
  ].join(' ');
  return {
    ...sourceHeader({ ...source, ...(gap && { gap }) }),
    title: l10n.t('What Changed'),
    facts: [
      `${atRevision(earlier.name, earlier.revision)} → ${atRevision(source.name, source.revision)}`,
      ...differences.filters.map(filter => l10n.t('only {0}', nameText(filter))),
    ],
    verdict:
      keys.total > 0
        ? {
            level: 'information',
            sentence: l10n.t('{created} created, {changed} changed, {deleted} deleted', numberTexts(counts)),
            detail,
          }
        : goodIfSeen(
            gap === undefined,
            { sentence: l10n.t('No differences'), detail },
            { level: 'information', sentence: l10n.t('No differences were found, but keys can be missing'), detail },
          ),
    sections: [
      {
        title: l10n.t('Namespaces With Most Differences'),
        table: {
          head: [[l10n.t('Namespace')], [l10n.t('Created')], [l10n.t('Changed')], [l10n.t('Deleted')]],
          rows: namespaces.map(({ name, created, changed, deleted }) => [
            [{ code: nameText(name) }],
            ...[created, changed, deleted].map(count => [numberText(count)]),
          ]),
          numbers: [1, 2, 3],
        },
      },
      {
        title: l10n.t('Keys'),
        text: pageText(keys),
        items: keys.items.map(({ action, key, write }) => [
          `${kinds[action]} `,
          { code: keyText(key) },
          ...(write ? [`: ${changeWords({ ...write, change: withoutCompanions(write.change) })}`] : []),
        ]),
      },
    ].filter(({ table, items }) => (table?.rows ?? items ?? []).length > 0),
  };
}

/** The last writer has usually only updated the status. Each field names its own manager instead. */
function withoutOrigin({ origin: _, ...described }: DescribedChange): DescribedChange {
  return described;
}
