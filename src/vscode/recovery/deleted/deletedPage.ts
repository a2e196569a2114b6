import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { timeOfRevision } from '../../../capabilities/history/revisionTimes';
import { prefixesOfSources } from '../../../capabilities/knownRegistries';
import type { ListedDifference } from '../../../capabilities/recovery';
import {
  type DeletedRow,
  deletedRows,
  describeLogCopy,
  findExisting,
  groupOf,
  groupText,
  locateDeleted,
  maxReadBytes,
  revisionBeforeDeletions,
  type SearchedSource,
} from '../../../capabilities/recovery';
import { areSameClusters } from '../../../capabilities/sameCluster';
import { keyQuery } from '../../../capabilities/search/keyQuery';
import { noMatchReason } from '../../../capabilities/search/noMatchReason';
import { type Source, withHeldStates } from '../../../capabilities/source';
import { isOfKine } from '../../../capabilities/sourceFacts';
import { emptyBytes, startsWithBytes } from '../../../core/base/bytes';
import { throwIfAborted } from '../../../core/base/errors';
import { HeldStates } from '../../../core/keyspace/history/heldStates';
import type { TimeSpan } from '../../../core/keyspace/history/revisionClock';
import { keyText } from '../../../core/keyspace/keyText';
import { addEtcdPrefixes } from '../../../core/kubernetes/registryPath';
import { commands } from '../../../manifest/commands';
import type { Button } from '../../../report/buttons';
import { isFile } from '../../../report/connectionConfiguration';
import { errorSentence } from '../../../report/errors/errorSentences';
import { findAuditLog } from '../../shared/connections/auditLogs';
import { connectedSource, isSample, otherFiles } from '../../shared/connections/connectedSource';
import { type Connection, type Connections, isLive, isReadOnly } from '../../shared/connections/connection';
import { chooseConnection, pickWritableConnection } from '../../shared/dialogs/chooseConnection';
import { showInformationMessage, withCancellableProgress } from '../../shared/dialogs/dialogs';
import { type KeyFilter, pickFilter } from '../../shared/keyPicker/keyPicker';
import type { ReportKind } from '../../shared/panels/reportTabs';
import type { Services } from '../../shared/services';
import { isPrefixTarget, type KeysTarget } from '../../shared/targets/keyTarget';
import { heldValues } from '../../shared/values/heldValues';
import { requireGeneration } from '../../shared/writes/clusterChanges';
import { restoreKey } from '../restore/restoreKey';
import { restoreKeys } from '../restore/restoreKeys';
import { type DeletedAction, type DeletedContent, deletedActions, deletedView, maxRows } from './deletedView';
import { openLogFile } from './openLog';

/** Which deletions the page lists. */
interface Selection {
  readonly prefix: Uint8Array;
  /** Only these keys, by `keyText`, and what to call them. */
  readonly only?: { readonly keys: ReadonlySet<string>; readonly name: string };
  /** Set for an opened row: each key of this source has a row of its own. */
  readonly openedIn?: string;
  readonly filter?: KeyFilter;
  readonly hasRoutine?: boolean;
}

interface Found
  extends Pick<DeletedContent, 'name' | 'sources' | 'etcdPrefixes' | 'copy' | 'takenAt' | 'isKine' | 'unopened'> {
  readonly connectionId: string;
  /** The cluster in which the keys are missing; absent for a file without one. */
  readonly clusterId: string | undefined;
  /** The generation of the cluster. A restored one uses the same revisions for other values. */
  readonly generation: number | undefined;
  readonly held: HeldStates;
}

type Page = Found & DeletedContent & { readonly selection: Selection };

/** The page Deleted: what a cluster has lost, from its history and from the open files, with the values held until the page closes. */
export function deletedPage(services: Services): ReportKind<Page, Button> {
  const title = l10n.t('Deleted');
  const open = new Map<string, Page>();
  return {
    icon: 'history',
    title,
    tabTitle: name => l10n.t('Deleted: {0}', name),
    closesWithConnection: true,
    isOutdatedByWrites: true,
    view: ({ content }) => deletedView(content),
    run: async target => {
      // The page of a cluster also searches the open files, but that of a file would miss what was just deleted.
      const question = {
        title,
        isAmbiguous: (each: Connection) => isFile(each) && services.connections.all.some(isLive),
      };
      const { configuration } = (await chooseConnection(services, target, question)) ?? {};
      if (!configuration) {
        return undefined;
      }
      const prefix = isPrefixTarget(target) ? target.prefix : emptyBytes;
      const content = await search(services, configuration.id, { prefix }, open.get(configuration.id));
      open.set(configuration.id, content);
      return { configuration, content };
    },
    act: async ({ id }, { connectionId, content }, change) => {
      const action = deletedActions.parse(id);
      const next = action && (await act(services, action, content));
      if (next && open.has(connectionId)) {
        open.set(connectionId, next);
        change(next);
      }
    },
    closed: ({ connectionId, content }) => {
      open.delete(connectionId);
      heldValues.release(keyValue => content.held.find(keyValue.key, keyValue.modRevision) === keyValue);
    },
  };
}

async function search(
  services: Services,
  connectionId: string,
  selection: Selection,
  before: Found | undefined,
): Promise<Page> {
  const { connections, log } = services;
  const source = await connectedSource(connections, connectionId);
  const cluster = source.store ? source : await clusterOfFile(connections, source);
  const { generation, configuration } = cluster ?? {};
  // A log without its beginning can lack the keys by which the prefix of an API server is found. Its cluster still knows it.
  addEtcdPrefixes(source, cluster?.etcdPrefixes);
  const earlier = source.store && before?.generation === generation ? before : undefined;
  const held = earlier?.held ?? new HeldStates(maxReadBytes);
  return withCancellableProgress(l10n.t('Searching for deleted keys'), async (_report, signal) => {
    const options = { prefix: selection.prefix, held, signal, auditLog: await findAuditLog(connectionId, signal) };
    const sources = [
      await locateDeleted(source, cluster ?? source, { ...options, earlier: earlier?.sources[0]?.keys }),
    ];
    const files = source.store ? otherFiles(connections, connectionId) : [];
    for (const file of files) {
      const { id, name } = file.configuration;
      const unreadable = (error: unknown): SearchedSource => {
        throwIfAborted(signal);
        log.error(`Searching ${id}`, error);
        const gaps = [errorSentence(error, connections)];
        return { connectionId: id, name, kind: file.kind, keys: [], hasDiverged: false, relation: 'unknown', gaps };
      };
      sources.push(await locateDeleted(file, source, options).catch(unreadable));
    }
    const unopened = connections.all
      .filter(each => source.store && isFile(each) && !each.source && !isSample(each))
      .map(each => each.configuration.name);
    const { name, ssh } = source.configuration;
    const copy =
      source.store && !source.store.isKine ? await describeLogCopy(source.store, { signal }, ssh) : undefined;
    const etcdPrefixes = await prefixesOfSources(source, ...files);
    const found = { connectionId, clusterId: configuration?.id, generation, name, sources, etcdPrefixes, copy, held };
    return select(services, { ...found, unopened, takenAt: Date.now(), isKine: isOfKine(source) }, selection, signal);
  });
}

/** Returns the connected cluster that a file is from, if possible by a connection that allows writes. */
async function clusterOfFile({ all }: Connections, file: Source): Promise<Source | undefined> {
  for (const { source } of all.toSorted((a, b) => Number(isReadOnly(a)) - Number(isReadOnly(b)))) {
    if (source?.store && (await areSameClusters(file, source))) {
      return source;
    }
  }
  return undefined;
}

/** The time of a deletion is read once, because a compaction also removes the Leases that show it. */
const knownTimes = new WeakMap<HeldStates, Map<string, TimeSpan | undefined>>();
let tableVersions = 0;

async function select(
  services: Services,
  found: Found,
  selection: Selection,
  signal?: AbortSignal,
  isFull = false,
): Promise<Page> {
  const { connections } = services;
  const { etcdPrefixes, held } = found;
  const { prefix, only, openedIn, hasRoutine } = selection;
  const { text = '', matches = () => true } = selection.filter ?? {};
  const matching = deletedRows(
    found.sources.filter(({ connectionId }) => connectionId === (openedIn ?? connectionId)),
    key => startsWithBytes(key, prefix) && (only?.keys.has(keyText(key)) ?? true),
    etcdPrefixes,
  ).flatMap(row =>
    !openedIn && (text === '' || (row.cause && matches(row.cause.key)))
      ? row
      : row.keys.filter(({ key }) => matches(key)).map(each => ({ ...row, ...groupOf([each], each, row.isRoutine) })),
  );
  const isListed = ({ isRoutine }: DeletedRow) => hasRoutine || !isRoutine;
  const times = knownTimes.get(held) ?? new Map<string, TimeSpan | undefined>();
  knownTimes.set(held, times);
  const rows: DeletedContent['rows'][number][] = [];
  for (const row of matching.filter(isListed)) {
    const id = `${row.source.connectionId} ${row.revision}`;
    const reader = connections.find(row.source.connectionId)?.source?.reader;
    if (reader && rows.length < maxRows && !times.has(id)) {
      times.set(id, await timeOfRevision(reader, row.revision, { signal }));
    }
    rows.push({ ...row, time: times.get(id) });
  }
  const source = text !== '' && matching.length === 0 ? connections.find(found.connectionId)?.source : undefined;
  const { full, reason } = source ? await noMatchReason(source, text, { signal }) : {};
  if (full && !isFull) {
    const filter = { text: full, matches: keyQuery(full, etcdPrefixes).matches };
    return select(services, found, { ...selection, filter }, signal, true);
  }
  return {
    ...{ ...found, selection, rows, tableVersion: ++tableVersions, isPartlyHeld: held.isFull },
    filter: [keyText(prefix), only?.name, text].filter(Boolean).join(' · '),
    routine: matching.reduce((sum, row) => sum + (isListed(row) ? 0 : row.keys.length), 0),
    reason,
    existing: source && (await findExisting(source.reader, text, { signal })),
  };
}

/** Returns what the page shows next, if that is different. An action without the number of a row is about all rows. */
async function act(services: Services, action: DeletedAction, page: Page): Promise<Page | undefined> {
  const { connectionId, selection } = page;
  const again = (next = selection) => search(services, connectionId, next, page);
  switch (action.kind) {
    case 'search':
      return again();
    case 'all':
      return again({ prefix: emptyBytes });
    case 'routine':
      return select(services, page, { ...selection, hasRoutine: true });
    case 'filter': {
      const all = await select(services, page, { ...selection, filter: undefined });
      const among = all.rows.flatMap(({ keys }) => keys.map(({ key }) => key));
      const filter = await pickFilter(services, connectionId, {
        title: l10n.t('Deleted'),
        among,
        text: selection.filter?.text,
      });
      const next = { ...selection, filter };
      // A key can have been deleted since the last search. Without the cluster, the held values are still of use.
      return filter && again(next).catch(() => select(services, page, next));
    }
    case 'openLog':
    case 'openSnapshot':
      if (!(await (action.kind === 'openLog' ? openLogFile(undefined) : run(commands.openSnapshot)))) {
        return undefined;
      }
      // Opening the file has selected it, but the next command is about the cluster.
      await run(commands.revealInTree, { connectionId }, { preserveFocus: true });
      return again();
    case 'saveSnapshot':
      return void (await run(commands.saveSnapshot, { connectionId }));
    case 'existing':
      return void (await run(commands.openKey, { connectionId, key: page.existing?.first }));
    case 'open': {
      const row = page.rows[action.index];
      return row && openRow(services, page, row);
    }
    case 'restore':
      return restoreRows(services, page, findRowsToRestore(page, action));
    case 'manifests':
    case 'browse':
    case 'rebuild':
      return void (await actOnRows(services, action.kind, page, page.rows));
    default:
      return action satisfies never;
  }
}

function findRowsToRestore({ rows }: Page, { index }: DeletedAction): readonly DeletedRow[] {
  return index === undefined ? rows.filter(({ cause }) => !cause?.recreatedBy) : rows.slice(index, index + 1);
}

/** Opens the key of a row, or lists its keys if it has several. */
async function openRow(services: Services, page: Page, row: DeletedRow): Promise<Page | undefined> {
  if (row.keys.length > 1) {
    const only = { keys: new Set(row.keys.map(({ key }) => keyText(key))), name: groupText(row, page.etcdPrefixes) };
    return select(services, page, {
      prefix: page.selection.prefix,
      only,
      openedIn: row.source.connectionId,
      hasRoutine: true,
    });
  }
  await actOnRows(services, 'open', page, [row]);
  return undefined;
}

async function restoreRows(services: Services, page: Page, rows: readonly DeletedRow[]): Promise<Page | undefined> {
  const again = () => search(services, page.connectionId, page.selection, page);
  if (rows.length > 0) {
    const keys = rows.flatMap(each => each.keys);
    const current = page.sources[0]?.kind === 'cluster' ? await again() : page;
    if (isDeletedAgain(keys, page, current)) {
      void showInformationMessage(
        l10n.t('Nothing was restored: a key was created and deleted again. The page now has its later value.'),
      );
      return current;
    }
    await actOnRows(services, 'restore', page, rows);
  }
  return again().catch(error => void services.log.error('Searching for deleted keys', error));
}

type KeysActionKind = 'open' | 'restore' | 'manifests' | 'browse' | 'rebuild';

async function actOnRows(
  services: Services,
  kind: KeysActionKind,
  page: Page,
  rows: readonly DeletedRow[],
): Promise<void> {
  const [row] = rows;
  if (row) {
    const keys = rows.flatMap(each => each.keys);
    await actOnKeys(services, kind, page, { ...row, ...groupOf(keys, undefined) });
  }
}

/** Returns true if the history of the cluster has a later deletion of one of the keys than at the earlier search. */
function isDeletedAgain(keys: DeletedRow['keys'], earlier: Found, later: Found): boolean {
  const [before, after] = [earlier, later].map(
    ({ sources }) => new Map(sources[0]?.keys.map(({ key, leftRevision }) => [keyText(key), leftRevision])),
  );
  return keys.some(({ key }) => (after?.get(keyText(key)) ?? 0n) > (before?.get(keyText(key)) ?? 0n));
}

function run(command: string, ...args: readonly object[]): Thenable<unknown> {
  return vscode.commands.executeCommand(command, ...args);
}

async function actOnKeys(
  services: Services,
  action: KeysActionKind,
  page: Page,
  { source: searched, keys }: DeletedRow,
): Promise<void> {
  const { connections } = services;
  const { connectionId } = searched;
  const connected = await connectedSource(connections, connectionId);
  if (page.clusterId) {
    requireGeneration(connections, page.clusterId, page.generation);
  }
  const held = connected.store && page.held;
  const first = keys[0] as ListedDifference;
  if (action === 'open') {
    const target = { connectionId, key: first.key, revision: first.leftRevision };
    const keyValue = held?.find(target.key, target.revision);
    if (keyValue) {
      heldValues.hold(target, target.revision, keyValue);
    }
    await run(commands.openKey, target);
  } else if (action === 'manifests') {
    const past = keys.map(({ key, leftRevision: revision }) => ({ key, revision }));
    await run(commands.exportManifests, { connectionId, keys: past, held } satisfies KeysTarget);
  } else if (action === 'rebuild' || action === 'browse') {
    const revision = await revisionBeforeDeletions(withHeldStates(connected, held), keys);
    if (revision === undefined) {
      void showInformationMessage(
        l10n.t('The deletion was requested before the history begins. Open a write-ahead log or an earlier snapshot.'),
      );
    } else if (action === 'browse') {
      // This fails if the revision has been compacted since the search.
      await connected.reader.range({ key: first.key, revision, countOnly: true });
      connections.browseAt(connectionId, revision);
      await run(commands.revealInTree, { connectionId });
    } else {
      await run(commands.rebuildSnapshot, { connectionId, revision: String(revision) });
    }
  } else {
    const to = page.clusterId ?? (await pickWritableConnection(connections, l10n.t('Restore To')))?.configuration.id;
    if (to !== undefined) {
      const { prefix } = page.selection;
      const request = { left: { connectionId }, right: { connectionId: to }, prefix, held };
      const { generation } = await connectedSource(connections, to);
      const compared = { prefix, findsDeletedKeys: true, differences: keys, notes: searched.gaps };
      await (keys.length === 1
        ? restoreKey(services, request, first)
        : restoreKeys(services, request, compared, generation));
    }
  }
}
