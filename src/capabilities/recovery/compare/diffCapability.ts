import * as l10n from '@vscode/l10n';
import { emptyBytes } from '#core/base/bytes';
import { presentItems } from '#core/base/collections';
import { EtcdscopeError } from '#core/base/errors';
import { prefixRange } from '#core/base/keyRange';
import type { ShapeType } from '#core/base/shape';
import { KeyRules } from '#core/folders/keyRules';
import { countKeys } from '#core/keyspace/countKeys';
import { keyText } from '#core/keyspace/keyText';
import { prefixFromInput, quoted } from '#report/keyInput';
import { shortened } from '#report/messageText';
import { argument, type Capability, field, inputOf, inTerminal, jsonFormat, type RunContext } from '../../capability';
import { optionName } from '../../commandText';
import { gapSentence } from '../../completeness';
import { dumpFields } from '../../dumpFile';
import { atField, isNamed, namedKey, readPlaintext, revisionOfKey } from '../../keyContent';
import { describeIgnored, ignoreFields, type ProjectInput } from '../../keys/shared/ignoredParts';
import { namespaceKeys, prefixesOfSources } from '../../knownRegistries';
import { firstOfPage, pageFields } from '../../listed';
import { earlierStateFields, namespaceFields, prefixOption } from '../../nameFields';
import { refuseOptions } from '../../refuseOptions';
import { countFromFileEnd, resolveRevision } from '../../resolveRevision';
import { areDifferentClusters } from '../../sameCluster';
import { type Source, sourceAt } from '../../source';
import { compareFolder } from './compareFolder';
import { type ComparedSource, listComparison } from './compareSources';
import { areTwoPlaces, type Comparison, sideFacts } from './comparison';
import { comparisonReport } from './comparisonReport';
import { type ComparedConnection, type ComparisonRequest, hasTwoPrefixes, type Side } from './comparisonRequest';
import { describeRows } from './describeRows';
import { findLeaseChange } from './differenceList';
import { IgnoredDifferences } from './ignoredDifferences';
import { type Differences, DifferenceTally, namespaceName } from './selectDifferences';

const input = inputOf({
  ...earlierStateFields(),
  from: argument(
    field.source(
      l10n.t(
        'The earlier state: a snapshot, a write-ahead log, a connection, or a file or a folder of keys. Default: the same keyspace.',
      ),
    ),
  ),
  ...dumpFields(),
  at: atField(),
  prefix: prefixOption(),
  fromPrefix: inTerminal(
    field.key(l10n.t('Compares this prefix with that of --prefix, such as staging with production.')),
  ),
  ...ignoreFields(),
  namespace: field.text(l10n.t('Only the objects of this Kubernetes namespace.')),
  allNamespaces: namespaceFields().allNamespaces,
  all: field.flag(l10n.t('Includes Events, Leases and other keys that change all the time.')),
  ...pageFields(),
});

/** What only a window can give. */
interface WindowInput {
  /** Replaces `from`, `since`, `at` and `prefix`. Its right side is the source of the run. */
  readonly request?: ComparisonRequest;
  /** In a window, each connection has its own keys. By default, those of the right side are used for both. */
  readonly codecs?: Readonly<Record<Side, ComparedSource['codec']>>;
  /** The delimiter that the tree uses. */
  readonly delimiter?: string;
}

export type DiffInput = ShapeType<typeof input> &
  WindowInput &
  ProjectInput & {
    /** Set by a terminal instead of `from` if that is a folder of keys. An agent must not make etcdscope read one. */
    readonly folder?: string | undefined;
  };

type Sides = Readonly<Record<Side, Source>>;

export const diffCapability: Capability<'keyspace', DiffInput, Differences> = {
  title: l10n.t('Compare'),
  description: l10n.t('Lists what was created, changed and deleted since a backup, an export, a revision or a time.'),
  needs: 'keyspace',
  effect: 'reads',
  readsDumps: true,
  input,
  run: async (source, given, context) => {
    if (given.folder !== undefined) {
      refuseOptions(given, ['since', 'fromPrefix', 'namespace', 'format', 'partial'], shortened(given.folder));
      const { revision } = await resolveSide(source, given.at, context);
      return compareFolder(sourceAt(source, revision), { ...given, folder: given.folder }, context);
    }
    const sides = { left: await openLeft(source, given, context), right: source };
    const request = given.request ?? (await resolveRequest(sides, given, context));
    const differences = await compare(sides, request, given, context);
    noteGaps(differences.comparison, sides, context);
    if (!given.request) {
      await rejectMisspelled(differences.comparison, source, context);
    }
    return describeRows(differences, sides, context);
  },
  report: comparisonReport,
  keepFirst: (differences, count) => ({ ...differences, rows: firstOfPage(differences.rows, count) }),
  fails: ({ rows }) => rows.total > 0,
  formats: [jsonFormat(l10n.t('the keys, with their changed fields'), differencesData)],
};

/** @throws EtcdscopeError `input.noEarlierState` if the input names none, and the errors of opening a source. */
async function openLeft(
  source: Source,
  { request, from, since, fromPrefix }: DiffInput,
  context: RunContext,
): Promise<Source> {
  if (
    request?.left.connectionId === source.configuration.id ||
    (from === undefined && (since || fromPrefix !== undefined))
  ) {
    return source;
  }
  const name = request?.left.connectionId ?? from;
  const left = name === undefined ? undefined : await context.openSource?.(name);
  if (!left) {
    throw new EtcdscopeError('input.noEarlierState');
  }
  return left;
}

async function resolveRequest(sides: Sides, given: DiffInput, context: RunContext): Promise<ComparisonRequest> {
  const since = given.from === undefined ? await countFromFileEnd(sides.left, given.since, context) : given.since;
  const [left, right] = await Promise.all([
    resolveSide(sides.left, since, context),
    resolveSide(sides.right, given.at, context),
  ]);
  const prefix = given.prefix === undefined ? choosePrefix(sides, context) : prefixFromInput(given.prefix);
  if (given.fromPrefix !== undefined && given.prefix === undefined) {
    throw new EtcdscopeError('input.badOption', {
      reason: 'requires',
      name: optionName('fromPrefix'),
      found: optionName('prefix'),
    });
  }
  return {
    left,
    right,
    prefix,
    ...(given.fromPrefix !== undefined && { leftPrefix: prefixFromInput(given.fromPrefix) }),
  };
}

/** A file of keys usually has only a part of a keyspace. All other keys of the cluster would be listed as created. */
function choosePrefix({ left, right }: Sides, { warn }: RunContext): Uint8Array {
  const [one, other] = presentItems([left.dump?.directory, right.dump?.directory]);
  if (!one || other || one.length === 0) {
    return emptyBytes;
  }
  warn?.(
    l10n.t(
      "Only the keys below {0} are compared, because the file has no others. To compare all keys, add --prefix ''.",
      quoted(one),
    ),
  );
  return one;
}

/** @param at A revision or a time. */
async function resolveSide(source: Source, at: string | undefined, context: RunContext): Promise<ComparedConnection> {
  const { configuration, reader } = source;
  if (at === undefined) {
    return { connectionId: configuration.id };
  }
  const { revision } = await resolveRevision(reader, at, context.signal);
  return {
    connectionId: configuration.id,
    revision: await revisionOfKey(reader, namedKey(context), revision, context),
  };
}

async function compare(
  { left, right }: Sides,
  request: ComparisonRequest,
  { namespace, codecs, delimiter, all, limit, skip, project, ignoreKey, ignoreField }: DiffInput,
  context: RunContext,
): Promise<Differences> {
  const codec = {
    plaintextOf: (key: Uint8Array, value: Uint8Array) => readPlaintext({ key, value }, context),
  };
  const sides = {
    left: { source: left, codec: codecs?.left ?? codec },
    right: { source: right, codec: codecs?.right ?? codec },
  };
  const etcdPrefixes = await prefixesOfSources(left, right);
  const tally = new DifferenceTally({ all, limit, skip }, etcdPrefixes);
  // A file of keys does not say whether it is older than the cluster, or is meant to be imported.
  const arePlaces = Boolean(left.dump ?? right.dump) || areTwoPlaces(request, left.configuration, right.configuration);
  const { prefix, leftPrefix: otherPrefix } = request;
  // What differs between two environments on purpose still counts as a change of one of them.
  const rules = new KeyRules({ prefix, otherPrefix, ignoreKey, ignoreField, project: arePlaces ? project : undefined });
  const ignoring = new IgnoredDifferences(rules, sides, etcdPrefixes, context);
  const [listed, isOtherCluster] = await Promise.all([
    listComparison(sides, request, context, {
      includes: key =>
        isNamed(context, key) && (namespace === undefined || namespaceName(key, etcdPrefixes) === namespace),
      select: rules.ignoresAnything ? found => ignoring.select(found) : undefined,
      onDifference: difference => tally.add(difference),
    }),
    left !== right && areDifferentClusters(left, right),
  ]);
  const { leftRevision = 0n, rightRevision = 0n } = listed.progress ?? {};
  return tally.finish({
    ...listed,
    request,
    namespace,
    left: sideFacts(left, leftRevision),
    right: sideFacts(right, rightRevision),
    isOtherCluster,
    arePlaces,
    rules,
    notes: presentItems([describeIgnored(rules, ignoring.counts)]),
    delimiter: delimiter ?? right.configuration.delimiter ?? '/',
    takenAt: Date.now(),
  });
}

/** Notes for which keys and revisions the gaps of the sources count. */
function noteGaps({ request, isLimited }: Comparison, { left, right }: Sides, { completeness }: RunContext): void {
  completeness?.omit(...[left, right].flatMap(({ dump }) => dump?.warnings ?? []));
  // With two prefixes, each user needs only the permission for one of them.
  completeness?.isAbout(hasTwoPrefixes(request) ? [] : [prefixRange(request.prefix)]);
  if (hasTwoPrefixes(request) && isLimited) {
    completeness?.omit(gapSentence('permissions'));
  }
  if (request.right.revision !== undefined) {
    completeness?.readsAt(request.right.revision);
  }
  // A write-ahead log can lack more keys at an earlier revision.
  if (request.left.revision !== undefined && left.kind === 'wal') {
    completeness?.uses(sourceAt(left, request.left.revision));
  }
}

/**
 * A misspelled prefix or namespace must not be reported as "No differences".
 * @throws EtcdscopeError `key.notFound` if nothing differs because it does not exist.
 */
async function rejectMisspelled(comparison: Comparison, source: Source, { signal }: RunContext): Promise<void> {
  const { listed, restored, request, namespace, right } = comparison;
  if (listed.length + restored > 0) {
    return;
  }
  const { reader } = sourceAt(source, right.source.revision);
  if (request.prefix.length > 0 && (await countKeys(reader, request.prefix, { signal })) === 0) {
    throw new EtcdscopeError('key.notFound', { key: keyText(request.prefix), reason: 'prefix' });
  }
  if (namespace !== undefined && (await namespaceKeys(reader, namespace, '')).length === 0) {
    throw new EtcdscopeError('key.notFound', { key: `namespaces/${namespace}` });
  }
}

function differencesData({ comparison, counts, namespaces, routine, rows, writes }: Differences): object {
  const { left, right, isOtherCluster, request, namespace, restored } = comparison;
  const items = rows.items.map(row => ({
    action: row.kind,
    key: row.key,
    write: writes.get(row),
    lease: findLeaseChange(row),
  }));
  return {
    earlier: left.source,
    source: right.source,
    isOtherCluster,
    filters: [keyText(request.prefix), namespace].filter(Boolean),
    counts,
    namespaces,
    routine,
    restored,
    keys: { ...rows, items },
  };
}
