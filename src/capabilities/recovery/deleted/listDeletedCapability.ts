import * as l10n from '@vscode/l10n';
import { EtcdscopeError } from '#core/base/errors';
import { prefixRange } from '#core/base/keyRange';
import type { ShapeType } from '#core/base/shape';
import { sshHosts } from '#core/connections/connectionConfiguration';
import type { FormerValue, HeldStates } from '#core/keyspace/heldStates';
import { addEtcdPrefixes, type EtcdPrefixes } from '#core/kubernetes/registryPath';
import { prefixFromInput } from '#report/keyInput';
import { shortened } from '#report/messageText';
import { type Capability, field, inputOf, jsonFormat, type RunContext } from '../../capability';
import { detectKubernetes } from '../../detectKubernetes';
import { isNamed } from '../../keyContent';
import { prefixesOfSources } from '../../knownRegistries';
import { pageFields } from '../../listed';
import { describeLogCopy, type LogCopy } from '../../logCopy';
import { nameField, namespaceFields, prefixOption } from '../../nameFields';
import { keyQuery, scopedText } from '../../search/shared/keyQuery';
import type { FileSource, Source } from '../../source';
import { describeGroups, findMomentBefore, listDeletedKeys } from './deletedKeyList';
import { type DeletedKeys, deletedReport } from './deletedReport';
import { type DeletedSearch, type SearchOptions, searchDeleted } from './searchDeleted';
import {
  createKeyTest,
  type DeletedSelection,
  findOnlySource,
  type SelectOptions,
  selectDeleted,
} from './selectDeleted';

const input = inputOf({
  text: nameField(
    'query',
    l10n.t(
      'Words that the keys contain, with * and ?, a path for whole keys, such as /app/*, or objects as for kubectl: cm -n shop.',
    ),
  ),
  ...namespaceFields(),
  prefix: prefixOption(),
  from: field.source(l10n.t('A snapshot or a write-ahead log of the same cluster, for earlier deletions.')),
  all: field.flag(
    l10n.t('Lists each key with the revision of its last value, also replaced Pods and short-lived keys.'),
  ),
  ...pageFields(),
});

/** What a tab gives instead of the other input. */
interface TabSearch {
  readonly selection: DeletedSelection;
  /** The open files, if the source is a cluster. */
  readonly files: readonly FileSource[];
  /** The names of the files in the tree that have not been read. */
  readonly unopened: readonly string[];
  /** The connected cluster that the source is a file of. */
  readonly cluster: Source | undefined;
  /** Receives the values that a cluster has lost, so that they outlast a compaction. */
  readonly held: HeldStates;
  /** Values of deleted keys that the tab has read elsewhere. They are listed even if they are compacted. */
  readonly seen?: readonly FormerValue[];
  /** The last search with the same `held`. */
  readonly earlier: DeletedSearch | undefined;
}

export type DeletedInput = ShapeType<typeof input> & { readonly tab?: TabSearch };

export const deletedCapability: Capability<'keyspace', DeletedInput, DeletedKeys> = {
  title: l10n.t('Show Deleted'),
  description: l10n.t('Lists what was deleted and does not exist again, grouped by its cause, the newest first.'),
  needs: 'keyspace',
  effect: 'reads',
  usesAuditLog: true,
  input,
  run: (source, { tab, ...input }, context) =>
    tab ? searchForTab(source, tab, context) : searchForCommand(source, input, context),
  report: deletedReport,
  fails: ({ hint }) => hint !== undefined,
  formats: [
    jsonFormat(l10n.t('the keys with their last revisions, and their groups'), result => ({
      source: result.search.source,
      since: result.search.sources[0].history?.since,
      hint: result.hint,
      ...result.keyList,
      ...describeGroups(result.search, result),
    })),
  ],
};

async function searchForTab(source: Source, tab: TabSearch, context: RunContext): Promise<DeletedKeys> {
  const { selection, files, unopened, cluster, held, seen, earlier } = tab;
  const { completeness } = context;
  completeness?.isAbout([prefixRange(selection.prefix)]);
  for (const other of cluster ? [cluster, ...files] : files) {
    completeness?.uses(other);
  }
  for (const name of unopened) {
    completeness?.omit(l10n.t("'{0}' was not searched. Expand it in the tree, and search again.", shortened(name)));
  }
  // A log without its beginning can lack the keys by which the prefix of an API server is found. Its cluster knows it.
  addEtcdPrefixes(source, cluster?.etcdPrefixes);
  const etcdPrefixes = await prefixesOfSources(source, ...files);
  const options = { ...context, etcdPrefixes, files, cluster, held, seen, earlier, skipsTimes: true };
  const [found, copy] = await Promise.all([findRows(source, selection, options), readLogCopy(source, context)]);
  return { ...found, copy };
}

async function searchForCommand(
  source: Source,
  given: ShapeType<typeof input>,
  context: RunContext,
): Promise<DeletedKeys> {
  const file = given.from === undefined ? undefined : await context.openSource?.(given.from);
  if (file?.store) {
    throw new EtcdscopeError('input.wrongSource', { needs: 'file', name: file.configuration.name });
  }
  const files = file ? [file] : [];
  const etcdPrefixes = await prefixesOfSources(source, ...files);
  const found = await findRows(source, parseSelection(given, etcdPrefixes, context), {
    ...context,
    etcdPrefixes,
    files,
  });
  const { search, selection, rows, hint, existing } = found;
  const only = findOnlySource(rows);
  const origin = only === search.sources[0] ? source : file;
  const keys = rows.flatMap(row => row.keys);
  const isCompacted = (search.sources[0].history?.since ?? 0n) > 1n;
  // The steps take a request to each member, and many lines.
  const needsLog = rows.length === 0 && !hint && !existing && isCompacted;
  const [copy, before, keyList, hasKubernetes] = await Promise.all([
    needsLog ? readLogCopy(source, context) : undefined,
    only && origin && findMomentBefore(origin, keys, context),
    listDeletedKeys(source, search, selection, context),
    isCompacted ? detectKubernetes(source) : undefined,
  ]);
  return { ...found, copy, before, keyList, hasKubernetes };
}

function parseSelection(
  given: ShapeType<typeof input>,
  etcdPrefixes: EtcdPrefixes,
  context: RunContext,
): DeletedSelection {
  const { prefix = '', all, limit, skip } = given;
  const text = scopedText(given.text ?? '', given).trim();
  const { matches } = keyQuery(text, etcdPrefixes);
  const filter = { text, matches: (key: Uint8Array) => isNamed(context, key) && matches(key) };
  return { prefix: prefixFromInput(prefix), filter, listsKeys: all, hasRoutine: all, limit, skip };
}

async function findRows(
  source: Source,
  selection: DeletedSelection,
  options: Omit<SearchOptions, 'prefix' | 'isWanted'> & Pick<SelectOptions, 'skipsTimes'>,
): Promise<DeletedKeys> {
  const { etcdPrefixes, files, signal, skipsTimes } = options;
  const isWanted = createKeyTest(selection, etcdPrefixes);
  const search = await searchDeleted(source, { ...options, prefix: selection.prefix, isWanted });
  const findSource = (id: string) => [source, ...files].find(({ configuration }) => configuration.id === id);
  return { search, ...(await selectDeleted(search, selection, { findSource, signal, skipsTimes })) };
}

/** kine has no write-ahead log. */
async function readLogCopy({ store, configuration }: Source, { signal }: RunContext): Promise<LogCopy | undefined> {
  return store && !store.isKine ? describeLogCopy(store, { signal }, sshHosts(configuration)[0]) : undefined;
}
