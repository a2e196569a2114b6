import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import type { HistoryScope } from '#capabilities/history/shared/historyScope';
import {
  addTimes,
  countKeys,
  type DeletedKeys,
  type DeletedRow,
  type DeletedSelection,
  deletedCapability,
  describeRow,
  findOnlySource,
  followDeleted,
  type KeysOfSource,
  maxReadBytes,
  nameDeletion,
  selectDeleted,
  splitRow,
} from '#capabilities/recovery/index';
import { runCapability } from '#capabilities/runCapability';
import { areSameClusters } from '#capabilities/sameCluster';
import { keyQuery } from '#capabilities/search/shared/keyQuery';
import type { Source } from '#capabilities/source';
import { localSpanText } from '#capabilities/timeSpanTexts';
import { compareBytes, emptyBytes, equalBytes, latin1FromBytes } from '#core/base/bytes';
import { getOrCreate, presentItems } from '#core/base/collections';
import type { Disposable } from '#core/base/disposable';
import { throwIfUnexpected } from '#core/base/errors';
import { prefixRange } from '#core/base/keyRange';
import { isFile } from '#core/connections/connectionConfiguration';
import type { ArrivedEvent } from '#core/etcd/watchKeys';
import { HeldStates } from '#core/keyspace/heldStates';
import { commands } from '#manifest/commands';
import type { HistoryFilter, LineAction, ListSummary, PageButton } from '#protocol/history';
import type { DetailsView } from '#protocol/watch';
import { userWords } from '#report/changeWords';
import { keyGroupText } from '#report/keyRangeText';
import { numberText } from '#report/messageText';
import { revisionText } from '#report/revisionText';
import { connectedSource, isSample, otherFiles } from '../../shared/connections/connectedSource';
import { type Connections, isReadOnly } from '../../shared/connections/connection';
import { showInformationMessage } from '../../shared/dialogs/dialogs';
import { createWindowHost } from '../../shared/runInWindow';
import { heldValues } from '../../shared/values/heldValues';
import { keyAndFields } from '../../shared/writeLists/detailParts';
import { FollowedWrites } from '../../shared/writeLists/followedWrites';
import type { DeletedKeysList, ListedLines, ListLine } from '../../shared/writeLists/historyList';
import { listTimeText, newLineId } from '../../shared/writeLists/historyRows';
import type { ListOwner } from '../../shared/writeLists/listOwner';
import { nameOfKey } from '../../shared/writeLists/rowNames';
import { browseBefore, exportManifests, type FoundKeys, openValue, rebuildBefore, restoreKeys } from './deletedActions';
import { openLogFile } from './openLog';

interface DeletedLine extends ListLine {
  readonly row: DeletedRow;
}

/** The maximum number of ids that are remembered. After that, the lines get new ones. */
const maxIds = 200_000;

/**
 * The filter Deleted of History. It searches the whole history and the open files once, and then follows the cluster.
 * It holds the deleted values until the page closes.
 */
export class DeletedList implements DeletedKeysList {
  isComplete = false;
  live: FollowedWrites | undefined;
  private prefix: Uint8Array = emptyBytes;
  private found: FoundKeys | undefined;
  /** What the lines were last selected from. */
  private selected: { readonly search: DeletedKeys['search']; readonly filter: HistoryFilter } | undefined;
  /** True if writes since the search are unknown. */
  private isOutdated = false;
  private readonly ids = new Map<string, number>();

  private readonly fileListener: Disposable;

  constructor(private readonly owner: ListOwner) {
    this.fileListener = owner.services.connections.onDidChangeState(({ source }) => {
      const [own, ...files] = this.found?.answer.result.search.sources ?? [];
      const isNew =
        source?.file && !isSample(source) && files.every(each => each.connectionId !== source.configuration.id);
      if (own?.kind === 'cluster' && isNew) {
        this.searchAgain();
      }
    });
  }

  async restart(scope: HistoryScope): Promise<boolean> {
    this.prefix = 'prefix' in scope ? scope.prefix : scope.key;
    this.isComplete = false;
    return true;
  }

  async readMore(): Promise<void> {
    const { prefix } = this;
    const found = await this.search(prefix);
    this.live?.dispose();
    this.found = found;
    this.selected = undefined;
    this.isOutdated = false;
    this.isComplete = prefix === this.prefix;
    const { kind, history } = found.answer.result.search.sources[0];
    const follows = { range: prefixRange(prefix), revision: history?.revision ?? 0n };
    const miss = () => this.searchAgain();
    const take = (events: readonly ArrivedEvent[]) => this.follow(events);
    this.live = kind === 'cluster' ? new FollowedWrites(this.owner, { ...follows, take, miss }) : undefined;
  }

  async list(filter: HistoryFilter): Promise<ListedLines<DeletedLine>> {
    if (!this.found || !equalBytes(this.found.answer.result.selection.prefix, this.prefix)) {
      return { lines: [], routine: 0 };
    }
    const { search } = this.found.answer.result;
    if (this.selected?.search !== search || this.selected.filter !== filter) {
      await this.select(this.found.answer.result, filter);
    }
    const { rows, routine } = this.found.answer.result;
    return { lines: rows.map(row => this.lineOf(row)), routine };
  }

  unfold({ row }: DeletedLine): readonly DeletedLine[] {
    return splitRow(row).map(each => this.lineOf(each));
  }

  async complete(lines: readonly DeletedLine[]): Promise<boolean> {
    const search = this.found?.answer.result.search;
    const rows = lines.map(({ row }) => row).filter(row => !search?.times.has(nameDeletion(row)));
    if (search && rows.length > 0) {
      await addTimes(search, rows, this.selectOptions);
    }
    return search !== undefined && rows.length > 0;
  }

  draw({ id, row }: DeletedLine) {
    const { cause, keys, revision, isRoutine } = row;
    const search = this.found?.answer.result.search;
    const time = this.findTime(row);
    const name = cause
      ? nameOfKey(cause.key, search?.etcdPrefixes)
      : { resource: '', namespace: '', name: nameKeys(row) };
    const others = cause && keys.length > 1 && l10n.t('deleted with its objects, {0} in all', numberText(keys.length));
    const isAfterEnd = keys.some(each => each.isAfterEnd);
    const notes = presentItems([
      isAfterEnd && l10n.t('after the file was saved'),
      ...describeRow(row, search?.sources ?? []),
    ]);
    const event = {
      ...name,
      revision: isAfterEnd
        ? ''
        : revisionText(
            revision,
            keys.some(each => each.isLikely),
          ),
      change: 'deleted',
      words: presentItems([others || (notes.length === 0 && l10n.t('deleted')), ...notes]).join(' · '),
      by: cause?.user ? userWords(cause.user) : '',
      isEarlier: true,
      timeText: time === 'unread' ? '' : (time && listTimeText(time, false)) || l10n.t('unknown'),
    } as const;
    return {
      id,
      time: 0,
      event,
      actions: this.listActions(row),
      isRoutine,
      ...(keys.length > 1 && { folded: keys.length }),
    };
  }

  async details({ row }: DeletedLine): Promise<DetailsView> {
    const { cause, keys, source } = row;
    const time = this.findTime(row);
    const isHeld = source.kind === 'cluster' && this.found?.answer.result.search.heldValues === 'all';
    const held = l10n.t(
      'The values stay available until you close this tab or reload the window, also after a compaction.',
    );
    return {
      ...keyAndFields(cause?.key ?? emptyBytes, undefined),
      ...(!cause && { key: nameKeys(row) }),
      facts: presentItems([
        time !== 'unread' && time && { name: l10n.t('deleted'), value: localSpanText(time) },
        keys.length > 1 && { name: l10n.t('keys'), value: numberText(keys.length) },
        ...describeRow(row, this.found?.answer.result.search.sources ?? []).map(value => ({
          name: l10n.t('note'),
          value,
        })),
      ]),
      summary: isHeld ? held : '',
    };
  }

  async act({ row }: DeletedLine, action: LineAction): Promise<void> {
    const { found, owner } = this;
    const [first] = row.keys;
    if (!found || !first) {
      return;
    }
    switch (action) {
      case 'restore':
        return this.restore(row);
      case 'openValue':
        return openValue(owner.services, found, row.source, first);
      case 'exportManifests':
        return exportManifests(owner.services, found, row);
      case 'browseBefore':
        return browseBefore(owner.services, found, row);
      case 'rebuildBefore':
        return rebuildBefore(owner.services, found, row);
      case 'showHistory':
      case 'copyKey':
        await vscode.commands.executeCommand(commands[action], { connectionId: owner.connectionId, key: first.key });
    }
  }

  async restoreWith(wanted: readonly Uint8Array[]): Promise<void> {
    const names = new Set(wanted.map(latin1FromBytes));
    await this.live?.settle();
    const search = this.found?.answer.result.search;
    const selection = { prefix: this.prefix, hasRoutine: true };
    const { rows = [] } = search ? await selectDeleted(search, selection, this.selectOptions) : {};
    const row = rows.find(({ keys }) => keys.some(each => names.has(latin1FromBytes(each.key)) && !each.recreatedBy));
    if (row) {
      await this.restore(row);
    } else {
      void showInformationMessage(
        l10n.t('This deletion is not listed: its keys exist again, or their values are compacted.'),
      );
    }
  }

  summarize(): ListSummary {
    if (!this.found || !this.selected) {
      return { warnings: [], buttons: [] };
    }
    const { verdict, notice = [], sections } = this.found.answer.report;
    const warning = notice.map(part => (typeof part === 'string' ? part : Object.values(part).join(''))).join('');
    return {
      headline: verdict.sentence,
      detail: verdict.detail,
      warnings: presentItems([
        warning !== '' && warning,
        this.isOutdated && l10n.t('Too many keys were deleted since this search. Refresh the list.'),
      ]),
      buttons: listButtons(this.found.answer.result),
      guide: sections,
    };
  }

  async press(id: string): Promise<void> {
    const { found, owner } = this;
    const { rows = [], existing } = found?.answer.result ?? {};
    const all = joinRows(rows);
    const missing = joinRows(rows.filter(({ cause }) => !cause?.recreatedBy));
    const { connectionId } = owner;
    if (id === 'restoreAll' && missing) {
      await this.restore(missing);
    } else if (id === 'exportAll' && found && all) {
      await exportManifests(owner.services, found, all);
    } else if (id === 'openExisting' && existing) {
      await vscode.commands.executeCommand(commands.openKey, { connectionId, key: existing.first });
    } else if (id === 'saveSnapshot') {
      await vscode.commands.executeCommand(commands.saveSnapshot, { connectionId });
    } else if ((id === 'openLog' || id === 'openSnapshot') && (await openFile(id))) {
      // Opening the file has selected it, but the next command is about the cluster.
      await vscode.commands.executeCommand(commands.revealInTree, { connectionId }, { preserveFocus: true });
    }
  }

  dispose(): void {
    const held = this.found?.held;
    this.fileListener.dispose();
    this.live?.dispose();
    heldValues.release(keyValue => held?.find(keyValue.key, keyValue.modRevision) === keyValue);
  }

  private get selectOptions() {
    const { services, signal } = this.owner;
    return { findSource: (id: string) => services.connections.find(id)?.source, signal, skipsTimes: true };
  }

  private searchAgain(): void {
    this.isComplete = false;
    this.owner.changed();
  }

  /** The held values of the last search are kept, unless the cluster was restored in the meantime. */
  private async search(prefix: Uint8Array): Promise<FoundKeys> {
    const { services, connectionId, signal } = this.owner;
    const { connections } = services;
    const source = await connectedSource(connections, connectionId);
    const cluster = source.store ? undefined : await findClusterOfFile(connections, source);
    const { generation, configuration } = (source.store ? source : cluster) ?? {};
    const earlier = source.store && this.found?.generation === generation ? this.found : undefined;
    const held = earlier?.held ?? new HeldStates(maxReadBytes);
    const files = source.store ? otherFiles(connections, connectionId) : [];
    const unopened = connections.all
      .filter(each => source.store && isFile(each) && !each.source && !isSample(each))
      .map(each => each.configuration.name);
    const seen = this.owner.listDeletedValues();
    const tab = { selection: { prefix }, files, unopened, cluster, held, seen, earlier: earlier?.answer.result.search };
    const answer = await runCapability(deletedCapability, source, { tab }, createWindowHost(services, signal));
    return { answer, clusterId: configuration?.id, generation, held };
  }

  private async select(result: DeletedKeys, filter: HistoryFilter): Promise<void> {
    const { search } = result;
    const text = filter.text.trim();
    // Finding out why nothing matches reads the keyspace, which a new deletion is no reason to repeat.
    const isExplained = this.selected?.filter === filter && result.rows.length === 0;
    const selection: DeletedSelection = {
      prefix: this.prefix,
      filter: isExplained ? result.selection.filter : { text, matches: keyQuery(text, search.etcdPrefixes).matches },
      hasRoutine: filter.hasRoutine,
      limit: Number.POSITIVE_INFINITY,
    };
    const offline = { ...this.selectOptions, findSource: () => undefined };
    // Without the cluster, the held values are still of use.
    const selected = await selectDeleted(search, selection, isExplained ? offline : this.selectOptions).catch(error => {
      throwIfUnexpected(error);
      return selectDeleted(search, selection, offline);
    });
    const explanation = isExplained && selected.rows.length === 0 && { hint: result.hint, existing: result.existing };
    this.selected = { search, filter };
    this.update({ ...selected, ...explanation });
  }

  private update(change: Partial<DeletedKeys>): void {
    this.found &&= { ...this.found, answer: this.found.answer.with({ ...this.found.answer.result, ...change }) };
  }

  private async follow(arrived: readonly ArrivedEvent[]): Promise<void> {
    const { found, live } = this;
    const { services, connectionId, signal } = this.owner;
    const cluster = services.connections.find(connectionId)?.source;
    if (!found || !cluster?.store || cluster.generation !== found.generation) {
      return;
    }
    const { search, selection } = found.answer.result;
    const events = arrived.map(({ event }) => event);
    const next = await followDeleted(search, cluster, events, { prefix: selection.prefix, held: found.held, signal });
    // A new search has its own watch.
    if (live === this.live) {
      this.isOutdated ||= next === undefined;
      this.update({ search: next ?? search });
    }
  }

  private async restore(deleted: KeysOfSource): Promise<void> {
    const isFollowed = this.live?.isFollowing === true && this.isComplete && !this.isOutdated;
    if (this.live && !isFollowed) {
      await this.readMore();
    }
    await this.live?.settle();
    if (!this.found) {
      return;
    }
    if (isDeletedAgain(deleted, this.found.answer.result)) {
      void showInformationMessage(
        l10n.t('Nothing was restored: a key was created and deleted again. The page now has its later value.'),
      );
      return;
    }
    await restoreKeys(this.owner.services, this.found, deleted);
    if (!isFollowed) {
      this.searchAgain();
    }
  }

  private lineOf(row: DeletedRow): DeletedLine {
    if (this.ids.size > maxIds) {
      this.ids.clear();
    }
    const name = [nameDeletion(row), row.keys.length, latin1FromBytes(row.keys[0]?.key ?? emptyBytes)].join(' ');
    return { id: getOrCreate(this.ids, name, newLineId), row };
  }

  /** The revision of a key that is only in an unused part of a file, or was deleted after the file, is not its time. */
  private findTime(row: DeletedRow) {
    const times = this.found?.answer.result.search.times;
    if (row.keys.some(({ isAfterEnd }) => isAfterEnd) || row.keys.every(({ isRemnant }) => isRemnant)) {
      return undefined;
    }
    return times?.has(nameDeletion(row)) ? times.get(nameDeletion(row)) : 'unread';
  }

  private listActions(row: DeletedRow): readonly LineAction[] {
    const hasValue = countKeys([row]) > 0;
    const isOneKey = row.keys.length === 1;
    const { search } = this.found?.answer.result ?? {};
    const isObject = nameOfKey(row.keys[0]?.key ?? emptyBytes, search?.etcdPrefixes).resource !== '';
    return presentItems<LineAction>([
      isOneKey ? hasValue && 'openValue' : 'toggle',
      hasValue && 'restore',
      hasValue && isObject && 'exportManifests',
      isOneKey && 'showHistory',
      isOneKey && 'copyKey',
      'browseBefore',
      !search?.source.isKine && 'rebuildBefore',
    ]);
  }
}

function nameKeys({ keys }: DeletedRow): string {
  return keyGroupText(keys.map(({ key }) => key));
}

function listButtons({ rows, existing, copy }: DeletedKeys): readonly PageButton[] {
  const restorable = rows.filter(row => !row.cause?.recreatedBy && row.keys.some(each => !each.isValueMissing));
  const isOneSource = findOnlySource(rows) !== undefined;
  return presentItems([
    existing?.count === 1 && { id: 'openExisting', label: l10n.t('Open Existing Key') },
    isOneSource && restorable.length > 1 && { id: 'restoreAll', label: l10n.t('Restore All…') },
    isOneSource && { id: 'exportAll', label: l10n.t('Export All as YAML for kubectl apply…') },
    copy && { id: 'openSnapshot', label: l10n.t('Open Snapshot File…') },
    copy && { id: 'openLog', label: l10n.t('Open Write-Ahead Log…') },
    copy && { id: 'saveSnapshot', label: l10n.t('Save Snapshot…') },
  ]);
}

/** Returns undefined unless all rows are from one source. */
function joinRows(rows: readonly DeletedRow[]): KeysOfSource | undefined {
  const source = findOnlySource(rows);
  return source && { source, keys: rows.flatMap(({ keys }) => keys).sort((a, b) => compareBytes(a.key, b.key)) };
}

async function openFile(kind: 'openLog' | 'openSnapshot'): Promise<unknown> {
  return kind === 'openLog' ? openLogFile(undefined) : vscode.commands.executeCommand(commands.openSnapshot);
}

/** Returns true if the cluster has a later deletion of one of the keys than the line that the user has chosen. */
function isDeletedAgain({ source, keys }: KeysOfSource, { search }: DeletedKeys): boolean {
  const listRevisions = (all: KeysOfSource['keys']) =>
    new Map(all.map(each => [latin1FromBytes(each.key), each.leftRevision]));
  const [own] = search.sources;
  const latest = listRevisions(own.keys);
  const isLater = ({ key, leftRevision }: KeysOfSource['keys'][number]) =>
    (latest.get(latin1FromBytes(key)) ?? 0n) > leftRevision;
  // The line of a file says itself that the cluster has later values.
  return source.connectionId === own.connectionId && keys.some(isLater);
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
