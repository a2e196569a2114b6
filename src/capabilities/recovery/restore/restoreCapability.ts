import * as l10n from '@vscode/l10n';
import { compareBytes, emptyBytes, equalBytes } from '#core/base/bytes';
import { prefixRange } from '#core/base/keyRange';
import type { ShapeType } from '#core/base/shape';
import { readKey } from '#core/keyspace/readKey';
import { namespaceOfKey, type StoredNamespace } from '#core/kubernetes/registryObjects';
import type { EtcdPrefixes } from '#core/kubernetes/registryPath';
import { readObjectLinks } from '#core/writes/objectLinks';
import { keyFromInput, namesOf, prefixFromInput } from '#report/keyInput';
import { type Capability, field, inputOf, type RunContext, required } from '../../capability';
import { type ClusterChange, changeReport, type Lines, noChange, refusedChange } from '../../clusterChange';
import { optionName } from '../../commandText';
import { gapSentence } from '../../completeness';
import { describeWrite } from '../../describeWrite';
import { revisionOfKey } from '../../keyContent';
import { overwriteLeasedField } from '../../keys/runningProcesses';
import { type ChangedCluster, writableCluster } from '../../keys/shared/changedCluster';
import { corruptionLines, openChangeSource } from '../../keys/shared/changeSource';
import { skipValidationField } from '../../keys/writeGate';
import { collectPage } from '../../listed';
import { nameField, namespaceFields } from '../../nameFields';
import { findOption, refuseOptions } from '../../refuseOptions';
import type { Source } from '../../source';
import { hasGap } from '../../sourceGaps';
import { listComparison } from '../compare/compareSources';
import { type ComparisonRequest, isSelected } from '../compare/comparisonRequest';
import { type ListedDifference, maxListed } from '../compare/differenceList';
import { deletionGroups, readLinks } from '../deleted/deletionGroups';
import { type FoundDeletion, findDeleted } from '../deleted/findDeleted';
import { revisionBeforeDeletions } from '../deleted/revisionBeforeDeletions';
import { bulkRestoration, type KeysRestoration, limitedText, unlistedText } from './bulkRestoration';
import { checkAfterRestoring } from './checkKept';
import { definitionContent } from './definitionContent';
import { fieldRestoration, revisionChoice } from './editedKey';
import { newestOfPrefix } from './newestOfPrefix';
import { terminatingNamespaceRefusal } from './restoreCheckTexts';
import { sidesOf } from './restoreSource';
import { readFormerState, singleRestoration } from './singleRestoration';

const input = inputOf({
  key: required(
    nameField(
      'restore',
      l10n.t(
        'A key, or an object as for kubectl. A namespace or a deleted CustomResourceDefinition includes its objects.',
      ),
    ),
  ),
  ...namespaceFields(),
  prefix: field.flag(l10n.t('Restores all keys that begin with the key. An empty key selects EVERY key.')),
  from: field.source(
    l10n.t('The snapshot, write-ahead log or connection that has the keys. Without it, the history of the cluster.'),
  ),
  revision: field.count(
    l10n.t(
      'The revision to restore. Without it, a history or a log restores each deleted key as it was before its deletion.',
    ),
  ),
  field: field.text(l10n.t('Restores only this field of a Kubernetes object, such as spec.replicas.')),
  onlyDeleted: field.flag(l10n.t('Overwrites no key that exists.')),
  allDeletions: field.flag(
    l10n.t('For a prefix or a namespace: restores the keys of all deletions, and not only those of the newest one.'),
  ),
  overwriteLeased: overwriteLeasedField(),
  skipValidation: skipValidationField(),
  wait: field.count(
    l10n.t(
      'The seconds after which to check whether Kubernetes has kept the restored objects. Default: 5. 0 skips the check.',
    ),
  ),
});
type Input = ShapeType<typeof input>;

const defaultWaitSeconds = 5;

export const restoreCapability: Capability<'cluster', Input, ClusterChange> = {
  title: l10n.t('Restore Keys'),
  description: l10n.t(
    'Restores keys from an earlier revision, a snapshot or a write-ahead log. Keys that were created since then stay.',
  ),
  needs: 'cluster',
  effect: 'changes',
  changesKeys: true,
  input,
  run: async (target, input, context) => {
    refuseOptions(input, ['overwriteLeased'], findOption(input, ['onlyDeleted']));
    const cluster = await writableCluster(target, context);
    if ((input.prefix || input.onlyDeleted) && input.field !== undefined) {
      return refusedChange(l10n.t('Nothing was written: a field can only be restored in one key that exists.'));
    }
    if (input.allDeletions && (input.revision !== undefined || input.field !== undefined)) {
      const other = optionName(input.revision === undefined ? 'field' : 'revision');
      return refusedChange(
        l10n.t('Nothing was written: specify either {0} or {1}.', optionName('allDeletions'), other),
      );
    }
    const source = await openChangeSource(cluster, input.from, context);
    return planRestore(await resolveScope(cluster, source, input, context), input, context);
  },
  report: change => changeReport(restoreCapability.title, change),
};

/** What to restore, and from where. */
interface RestoreScope {
  readonly cluster: ChangedCluster;
  readonly source: Source;
  readonly etcdPrefixes: EtcdPrefixes;
  readonly key: Uint8Array;
  readonly namespace: StoredNamespace | undefined;
  /** False for a prefix or a namespace. */
  readonly isOneKey: boolean;
  readonly request: ComparisonRequest;
  /** The number of keys in the cluster that match the key or the prefix. */
  readonly count: number;
  /** True if a state of the source is compared with the cluster. */
  readonly isState: boolean;
}

interface ChosenDeletions {
  readonly keys: readonly FoundDeletion[];
  /** Names the keys that are left out: as a warning, or as an offer if the request has not included them. */
  readonly note?: string;
  readonly offer?: string | undefined;
  /** See `NewestOfPrefix`. */
  readonly guess?: string | undefined;
}

type FoundDifferences = Awaited<ReturnType<typeof findDifferences>>;

async function resolveScope(
  cluster: ChangedCluster,
  source: Source,
  { key: typed, prefix: isPrefix, revision, field: path }: Input,
  context: RunContext,
): Promise<RestoreScope> {
  const key = isPrefix ? prefixFromInput(typed) : keyFromInput(typed);
  const { etcdPrefixes } = cluster;
  const namespace = isPrefix || path !== undefined ? undefined : namespaceOfKey(key, etcdPrefixes);
  const isOneKey = !isPrefix && !namespace;
  const onlyKey = isOneKey ? key : undefined;
  const at =
    revision === undefined ? undefined : await revisionOfKey(source.reader, onlyKey, BigInt(revision), context);
  const request = {
    left: { connectionId: source.configuration.id, revision: at },
    right: { connectionId: cluster.configuration.id },
    prefix: namespace ? emptyBytes : key,
    ...(!isPrefix && { parts: [namespace ?? { key }] }),
  };
  const { count } = await cluster.store.range({ ...(isPrefix ? prefixRange(key) : { key }), countOnly: true });
  // Without a revision, a cluster or a log is searched for deletions, because its last state no longer has the keys.
  const isState = revision !== undefined || (source !== cluster && source.kind !== 'wal');
  return { cluster, source, key, namespace, isOneKey, request, count, isState, etcdPrefixes };
}

async function planRestore(scope: RestoreScope, input: Input, context: RunContext): Promise<ClusterChange> {
  const { cluster, source, key, namespace, isOneKey, request, count, isState } = scope;
  const { from, onlyDeleted, overwriteLeased, skipValidation, wait = defaultWaitSeconds } = input;
  const found = await findDifferences(scope, input, context);
  const { differences, findsDeletedKeys, searchedHistory, offer } = found;
  // A state has the namespace from before the request, and overwrites it.
  const existing = namespace && !isState ? await readKey(cluster.store, key) : undefined;
  if (existing && readObjectLinks(existing.value).isTerminating) {
    return terminatingNamespaceRefusal();
  }
  const notes = describeOmissions(scope, found);
  const first = differences.find(({ kind }) => kind !== 'created');
  const isEdited = !first && !isState && isOneKey && !onlyDeleted && count > 0;
  const choice = isEdited && (await revisionChoice(source, key, context));
  if (choice) {
    return choice;
  }
  if (!first) {
    const reason = offer
      ? `${l10n.t('No key of the newest deletion is missing.')} ${offer}`
      : nothingText(searchedHistory?.since, count, from !== undefined);
    const gaps = [...notes, ...(await corruptionLines(source))];
    // If the cluster does not have the keys either, or the source can lack them, the request has failed.
    const hasFailed = count === 0 || gaps.some(Boolean);
    return (hasFailed ? refusedChange : noChange)(l10n.t('There is nothing to restore.'), reason, ...gaps);
  }
  if (isOneKey) {
    return planOneKey(scope, first, input, context);
  }
  const keys = { prefix: request.prefix, findsDeletedKeys, differences, notes, overwriteLeased, skipValidation };
  return withCheck(cluster, withOffer(await bulkRestoration(cluster, source, keys, context), found), wait * 1000);
}

async function findDifferences(
  { cluster, source, key, namespace, request, count, isState, etcdPrefixes }: RestoreScope,
  { revision, onlyDeleted, prefix: isPrefix, allDeletions }: Input,
  context: RunContext,
) {
  const selection = {
    prefix: request.prefix,
    includes: (each: Uint8Array) => isSelected(each, request, etcdPrefixes),
    signal: context.signal,
  };
  const { from: left, to: right } = sidesOf(cluster, source);
  const compared = isState
    ? await listComparison({ left: { ...left, source }, right: { ...right, source: cluster } }, request, context)
    : undefined;
  // A snapshot can still have keys that were deleted before it was saved. They are restored only if neither side has a
  // live key of that name.
  const findsDeletedKeys =
    !isState ||
    (revision === undefined &&
      source.kind === 'snapshot' &&
      (count === 0 || (namespace !== undefined && !(await readKey(source.reader, key)))) &&
      !compared?.listed.some(({ kind }) => kind === 'deleted'));
  const deleted = findsDeletedKeys ? await findDeleted(source, { ...selection, missingIn: cluster }) : undefined;
  const { items: found, total } = await collectPage(deleted?.keys ?? [], { limit: maxListed });
  let chosen: ChosenDeletions = { keys: found };
  if (namespace && !allDeletions) {
    chosen = await deletedWith(key, found, source, context);
  } else if (isPrefix && !allDeletions) {
    chosen = await newestOfPrefix(source, found, deleted?.deletions ?? [], context);
  }
  const { keys: missing, note, offer, guess } = chosen;
  const searchedHistory = isState ? undefined : deleted?.searched;
  const differences = [...(compared?.listed ?? []), ...missing]
    .filter(({ kind }) => !onlyDeleted || kind === 'deleted')
    .sort((a, b) => compareBytes(a.key, b.key));
  const unlisted = (compared?.unlisted ?? 0) + total - found.length;
  return {
    differences,
    findsDeletedKeys,
    searchedHistory,
    note,
    offer,
    guess,
    unlisted,
    isLimited: (compared ?? deleted)?.isLimited,
  };
}

function describeOmissions(
  { source, isOneKey }: RestoreScope,
  { unlisted, note, isLimited, searchedHistory }: FoundDifferences,
): Lines {
  return [
    unlistedText(unlisted),
    note,
    !isOneKey && isLimited ? limitedText() : undefined,
    !isOneKey && hasGap(source, 'startsLate') ? gapSentence('startsLate') : undefined,
    searchedHistory?.isComplete === false && l10n.t('The search for deleted keys is incomplete: some can be missing.'),
  ];
}

async function planOneKey(
  { cluster, source, key, etcdPrefixes }: RestoreScope,
  difference: ListedDifference,
  { field: path, overwriteLeased, skipValidation, wait = defaultWaitSeconds }: Input,
  context: RunContext,
): Promise<ClusterChange> {
  const state = await readFormerState(source, difference);
  if (path !== undefined) {
    return fieldRestoration(cluster, source, state, path, context);
  }
  const content = await definitionContent(cluster, source, state, context);
  if (content) {
    return withCheck(
      cluster,
      await bulkRestoration(cluster, source, { ...content, skipValidation }, context),
      wait * 1000,
    );
  }
  const current = await readKey(cluster.store, key);
  const change = await singleRestoration(cluster, source, state, current, {
    overwriteLeased,
    skipValidation,
    describe: (before, after) => describeWrite(key, before, after, etcdPrefixes, context, { showsValue: true }),
  });
  return withCheck(cluster, change, wait * 1000);
}

/** Returns the keys that the deletion of a namespace has taken along, as in its row of the page Deleted. */
async function deletedWith(
  namespace: Uint8Array,
  found: readonly FoundDeletion[],
  source: Source,
  { signal }: RunContext,
): Promise<ChosenDeletions> {
  const isNamespace = ({ key }: { readonly key: Uint8Array }) => equalBytes(key, namespace);
  // A namespace that exists again still counts, or repeating the command would restore more than the first time.
  const reader = source.kind === 'cluster' ? source.store : source.file;
  const former =
    found.length === 0 || found.some(isNamespace)
      ? undefined
      : (await reader.deletions(namespace, { signal })).deletions.findLast(isNamespace);
  const isLater = ({ leftRevision }: FoundDeletion) => former !== undefined && leftRevision >= former.revision;
  const all: readonly FoundDeletion[] = former
    ? [
        ...found.filter(each => !isLater(each)),
        { kind: 'deleted', key: namespace, leftRevision: former.revision - 1n, rightRevision: 0n, isTransient: false },
      ]
    : found;
  const groups = deletionGroups(await readLinks(source.wholeReader, all, { signal }), source.etcdPrefixes);
  const own = groups.find(({ keys }) => keys.some(isNamespace));
  if (!own) {
    return { keys: found };
  }
  const separate = [
    ...groups.flatMap(group => (group === own || group.isRoutine ? [] : group.keys)),
    ...found.filter(each => isLater(each) && !each.isTransient),
  ];
  const revision = await revisionBeforeDeletions(source, separate, { signal });
  return {
    // The plan says why it omits expired keys.
    keys: [
      ...own.keys.filter(each => !former || !isNamespace(each)),
      ...found.filter(({ isTransient }) => isTransient),
    ],
    ...(separate.length > 0 && {
      note: l10n.t(
        'Not restored, because they were not deleted with the namespace: {0}. To get them too, restore them by name, or restore revision {1} of the namespace.',
        namesOf(separate.map(({ key }) => key)),
        String(revision ?? separate.at(-1)?.leftRevision),
      ),
    }),
  };
}

/** Adds to a plan how its deletion was told apart from earlier ones. */
function withOffer(change: KeysRestoration, { offer, guess }: FoundDifferences): KeysRestoration {
  const items = [guess, offer].flatMap(sentence => (sentence === undefined ? [] : [[sentence]]));
  if (items.length === 0) {
    return change;
  }
  return { ...change, consequences: [...change.consequences, { title: l10n.t('Earlier deletions'), items }] };
}

/**
 * Adds the check whether Kubernetes keeps the restored objects. VS Code runs the same check in the background.
 * @param delay In milliseconds; 0 for no check.
 */
function withCheck(cluster: ChangedCluster, change: KeysRestoration, delay: number): ClusterChange {
  const { apply } = change;
  return {
    ...change,
    apply:
      apply &&
      (async context => {
        const outcome = await apply(context);
        const check = outcome.restored && (await checkAfterRestoring(cluster, outcome.restored, delay, context));
        const level = check?.level === 'warning' ? check.level : outcome.level;
        return check ? { ...outcome, level, sentence: `${outcome.sentence} ${check.sentence}` } : outcome;
      }),
  };
}

/**
 * Returns why nothing can be restored.
 * @param since The revision from which the history was searched; undefined if states were compared.
 * @param existing The number of such keys in the cluster.
 */
function nothingText(since: bigint | undefined, existing: number, hasSource: boolean): string {
  if (since === undefined) {
    return existing === 0
      ? l10n.t('Neither the source nor the cluster has such a key. Check the name.')
      : l10n.t('The source has no such keys that the cluster lacks or has changed.');
  }
  if (existing === 0 && hasSource) {
    return l10n.t(
      'The source has no deletion of such a key since revision {0}. Check the name, or try a different backup.',
      String(since),
    );
  }
  return [
    l10n.t('No such key was deleted since revision {0} and is still missing.', String(since)),
    since > 1n && l10n.t('For an earlier deletion, restore from a snapshot or a write-ahead log (--from).'),
    existing > 0 && l10n.t('To restore former values, specify a revision.'),
  ]
    .filter(Boolean)
    .join(' ');
}
