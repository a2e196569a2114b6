import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import type { Answer } from '#capabilities/answer';
import {
  type DeletedButton,
  type DeletedInput,
  type DeletedKeys,
  type DeletedSelection,
  deletedCapability,
  findMomentBefore,
  type KeysOfSource,
  type ListedDifference,
  maxReadBytes,
  type SearchedSource,
  selectDeleted,
} from '#capabilities/recovery/index';
import { areSameClusters } from '#capabilities/sameCluster';
import { type Source, withHeldStates } from '#capabilities/source';
import { emptyBytes, equalBytes } from '#core/base/bytes';
import { HeldStates } from '#core/keyspace/heldStates';
import { keyText } from '#core/keyspace/keyText';
import { commands } from '#manifest/commands';
import { about } from '#report/buttons';
import { isFile } from '#report/connectionConfiguration';
import { connectedSource, isSample, otherFiles } from '../../shared/connections/connectedSource';
import { type Connection, type Connections, isLive, isReadOnly } from '../../shared/connections/connection';
import { chooseConnection, pickWritableConnection } from '../../shared/dialogs/chooseConnection';
import { showInformationMessage } from '../../shared/dialogs/dialogs';
import { pickFilter } from '../../shared/keyPicker/keyPicker';
import { type HistoryScope, historyFrame } from '../../shared/panels/historyFrame';
import type { ReportKind } from '../../shared/panels/reportTabs';
import { runInWindow } from '../../shared/runInWindow';
import type { Services } from '../../shared/services';
import { findKeyOrPrefix, isKeyTarget, type KeysTarget } from '../../shared/targets/keyTarget';
import { heldValues } from '../../shared/values/heldValues';
import { requireGeneration } from '../../shared/writes/confirmChange';
import { restoreManyKeys } from '../restore/restoreManyKeys';
import { restoreOneKey } from '../restore/restoreOneKey';
import { openLogFile } from './openLog';

interface Page {
  readonly answer: Answer<DeletedInput, DeletedKeys, DeletedButton>;
  readonly connectionId: string;
  /** The cluster in which the keys are missing; absent for a file without one. */
  readonly clusterId: string | undefined;
  /** The generation of the cluster. A restored one uses the same revisions for other values. */
  readonly generation: number | undefined;
  readonly held: HeldStates;
  /** The key whose history has led here. */
  readonly key?: Uint8Array | undefined;
}

const maxRows = 200;

/** The filter Deleted of History. It also searches the open files, and holds the deleted values until it closes. */
export function deletedPage(services: Services): ReportKind<Page, DeletedButton> {
  const title = l10n.t('History');
  const open = new Map<string, Page>();
  return {
    icon: 'history',
    title,
    closesWithConnection: true,
    isOutdatedByWrites: true,
    view: ({ content }) => ({ ...content.answer.report, ...historyFrame('deleted', scopeOf(content)) }),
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
      const selection = { prefix: findKeyOrPrefix(target) ?? emptyBytes, limit: maxRows };
      const found = await search(services, configuration.id, selection, open.get(configuration.id));
      const content = { ...found, key: isKeyTarget(target) ? target.key : undefined };
      open.set(configuration.id, content);
      return { configuration, content };
    },
    act: async (button, { connectionId, content }, change) => {
      const next = await act(services, button, content);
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

function scopeOf({ key, answer }: Page): HistoryScope {
  const { prefix } = answer.result.selection;
  return key && equalBytes(key, prefix) ? { key } : { prefix };
}

/** @param before The page until now. Its held values are kept, unless the cluster was restored in the meantime. */
async function search(
  services: Services,
  connectionId: string,
  selection: DeletedSelection,
  before: Page | undefined,
): Promise<Page> {
  const { connections } = services;
  const source = await connectedSource(connections, connectionId);
  const cluster = source.store ? undefined : await findClusterOfFile(connections, source);
  const { generation, configuration } = (source.store ? source : cluster) ?? {};
  const earlier = source.store && before?.generation === generation ? before : undefined;
  const held = earlier?.held ?? new HeldStates(maxReadBytes);
  const files = source.store ? otherFiles(connections, connectionId) : [];
  const unopened = connections.all
    .filter(each => source.store && isFile(each) && !each.source && !isSample(each))
    .map(each => each.configuration.name);
  const tab = { selection, files, unopened, cluster, held, earlier: earlier?.answer.result.search };
  const title = l10n.t('Searching for deleted keys');
  const answer = await runInWindow(services, deletedCapability, source, { tab }, { title });
  return { answer, connectionId, clusterId: configuration?.id, generation, held, key: before?.key };
}

function searchAgain(services: Services, page: Page, selection = page.answer.result.selection): Promise<Page> {
  return search(services, page.connectionId, selection, page);
}

/** Returns the connected cluster that a file is from, if possible by a connection that allows writes. */
async function findClusterOfFile({ all }: Connections, file: Source): Promise<Source | undefined> {
  for (const { source } of all.toSorted((a, b) => Number(isReadOnly(a)) - Number(isReadOnly(b)))) {
    if (source?.store && (await areSameClusters(file, source))) {
      return source;
    }
  }
  return undefined;
}

/** Returns the page with a different part of what it has found. */
async function select({ connections }: Services, page: Page, selection: DeletedSelection): Promise<Page> {
  const { result } = page.answer;
  const selected = await selectDeleted(result.search, selection, { findSource: id => connections.find(id)?.source });
  return { ...page, answer: page.answer.with({ ...result, ...selected }) };
}

/** Returns what the page shows next, if that is different. */
async function act(services: Services, button: DeletedButton, page: Page): Promise<Page | undefined> {
  switch (button.id) {
    case 'search':
      return searchAgain(services, page, button[about]);
    case 'select':
      return select(services, page, button[about]);
    case 'filter':
      return askForFilter(services, page);
    case 'openLog':
      return (await openLogFile(undefined)) ? searchWithNewFile(services, page) : undefined;
    case 'openSnapshot':
      return (await run(commands.openSnapshot)) ? searchWithNewFile(services, page) : undefined;
    case 'restore':
      return restore(services, page, button[about]);
    case 'openValue':
      await openValue(services, page, button[about].source, button[about].deleted);
      return undefined;
    case 'exportManifests':
      await exportManifests(services, page, button[about]);
      return undefined;
    case 'browseBefore':
      await browseBefore(services, page, button[about]);
      return undefined;
    case 'rebuildBefore':
      await rebuildBefore(services, page, button[about]);
      return undefined;
  }
}

async function askForFilter(services: Services, page: Page): Promise<Page | undefined> {
  const { selection } = page.answer.result;
  const all = await select(services, page, { ...selection, filter: undefined });
  const filter = await pickFilter(services, page.connectionId, {
    title: l10n.t('Deleted'),
    among: all.answer.result.rows.flatMap(({ keys }) => keys.map(({ key }) => key)),
    text: selection.filter?.text,
  });
  const next = { ...selection, filter };
  // A key can have been deleted since the last search. Without the cluster, the held values are still of use.
  return filter && searchAgain(services, page, next).catch(() => select(services, page, next));
}

async function searchWithNewFile(services: Services, page: Page): Promise<Page> {
  // Opening the file has selected it, but the next command is about the cluster.
  await run(commands.revealInTree, { connectionId: page.connectionId }, { preserveFocus: true });
  return searchAgain(services, page);
}

/**
 * Returns the source that has some of the keys, and the values that are held of it.
 * @throws EtcdscopeError what `requireGeneration` throws if the cluster was restored since the search.
 */
async function openOrigin({ connections }: Services, page: Page, { connectionId }: SearchedSource) {
  const source = await connectedSource(connections, connectionId);
  if (page.clusterId) {
    requireGeneration(connections, page.clusterId, page.generation);
  }
  return { connectionId, source, held: source.store && page.held };
}

async function openValue(
  services: Services,
  page: Page,
  searched: SearchedSource,
  { key, leftRevision: revision }: ListedDifference,
): Promise<void> {
  const { connectionId, held } = await openOrigin(services, page, searched);
  const target = { connectionId, key, revision };
  const keyValue = held?.find(key, revision);
  if (keyValue) {
    heldValues.hold(target, revision, keyValue);
  }
  await run(commands.openKey, target);
}

async function exportManifests(services: Services, page: Page, { source, keys }: KeysOfSource): Promise<void> {
  const { connectionId, held } = await openOrigin(services, page, source);
  const past = keys.map(({ key, leftRevision: revision }) => ({ key, revision }));
  await run(commands.exportManifests, { connectionId, keys: past, held } satisfies KeysTarget);
}

async function browseBefore(services: Services, page: Page, deleted: KeysOfSource): Promise<void> {
  const before = await readRevisionBefore(services, page, deleted);
  if (before) {
    const { connectionId, source, revision } = before;
    // This fails if the revision has been compacted since the search.
    await source.reader.range({ key: deleted.keys[0]?.key ?? emptyBytes, revision, countOnly: true });
    services.connections.browseAt(connectionId, revision);
    await run(commands.revealInTree, { connectionId });
  }
}

async function rebuildBefore(services: Services, page: Page, deleted: KeysOfSource): Promise<void> {
  const before = await readRevisionBefore(services, page, deleted);
  if (before) {
    await run(commands.rebuildSnapshot, { connectionId: before.connectionId, revision: String(before.revision) });
  }
}

/** If the history does not have the revision, it says so and returns undefined. */
async function readRevisionBefore(services: Services, page: Page, deleted: KeysOfSource) {
  const { connectionId, source, held } = await openOrigin(services, page, deleted.source);
  const moment = await findMomentBefore(withHeldStates(source, held), deleted.keys);
  if (!moment) {
    void showInformationMessage(
      l10n.t('The deletion was requested before the history begins. Open a write-ahead log or an earlier snapshot.'),
    );
    return undefined;
  }
  return { connectionId, source, revision: moment.revision };
}

async function restore(services: Services, page: Page, deleted: KeysOfSource): Promise<Page | undefined> {
  const isCluster = page.answer.result.search.sources[0].kind === 'cluster';
  const current = isCluster ? await searchAgain(services, page) : page;
  if (isDeletedAgain(deleted, page, current)) {
    void showInformationMessage(
      l10n.t('Nothing was restored: a key was created and deleted again. The page now has its later value.'),
    );
    return current;
  }
  await writeBack(services, page, deleted);
  return searchAgain(services, page).catch(error => void services.log.error('Searching for deleted keys', error));
}

/** Returns true if the history of the cluster has a later deletion of one of the keys than at the earlier search. */
function isDeletedAgain({ keys }: KeysOfSource, earlier: Page, later: Page): boolean {
  const listRevisions = ({ answer }: Page) =>
    new Map(answer.result.search.sources[0].keys.map(({ key, leftRevision }) => [keyText(key), leftRevision]));
  const before = listRevisions(earlier);
  const after = listRevisions(later);
  return keys.some(({ key }) => (after.get(keyText(key)) ?? 0n) > (before.get(keyText(key)) ?? 0n));
}

async function writeBack(services: Services, page: Page, { source, keys }: KeysOfSource): Promise<void> {
  const { connections } = services;
  const { connectionId, held } = await openOrigin(services, page, source);
  const to = page.clusterId ?? (await pickWritableConnection(services, l10n.t('Restore To')))?.configuration.id;
  if (to === undefined) {
    return;
  }
  const { prefix } = page.answer.result.selection;
  const request = { left: { connectionId }, right: { connectionId: to }, prefix, held };
  const { generation } = await connectedSource(connections, to);
  const [first] = keys;
  if (first && keys.length === 1) {
    await restoreOneKey(services, request, first);
  } else {
    const compared = { prefix, findsDeletedKeys: true, differences: keys, notes: source.gaps };
    await restoreManyKeys(services, request, compared, generation);
  }
}

function run(command: string, ...args: readonly object[]): Thenable<unknown> {
  return vscode.commands.executeCommand(command, ...args);
}
