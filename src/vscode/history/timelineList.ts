import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { errorAbout } from '#capabilities/errorAbout';
import {
  groupText,
  type HistoryLine,
  historyCapability,
  lineSummary,
  type RevisionRow,
  restoreNotes,
  spanOf,
  type WriteTimeline,
} from '#capabilities/history/index';
import { type HistoryScope, isSameScope, rangeOfScope } from '#capabilities/history/shared/historyScope';
import { runCapability } from '#capabilities/runCapability';
import type { Source } from '#capabilities/source';
import { localSpanText } from '#capabilities/timeSpanTexts';
import { presentItems } from '#core/base/collections';
import { DisposableOwner } from '#core/base/disposable';
import { throwIfAborted } from '#core/base/errors';
import { formatLeaseId } from '#core/base/keyValue';
import { sshHosts } from '#core/connections/connectionConfiguration';
import type { FormerValue } from '#core/keyspace/heldStates';
import { readKeyAtRevision } from '#core/keyspace/readKey';
import { describeRegistryKey } from '#core/kubernetes/registryPath';
import { commands } from '#manifest/commands';
import type { HistoryFilter, LineAction, ListSummary, PageButton } from '#protocol/history';
import type { DetailsView } from '#protocol/watch';
import { unrecordedReason, userWords, writerFacts } from '#report/changeWords';
import { quoted } from '#report/keyInput';
import { bytesText, numberText, shortened } from '#report/messageText';
import { revisionText } from '#report/revisionText';
import { findAuditLog } from '../shared/connections/auditLogSettings';
import { connectedSource, otherFiles } from '../shared/connections/connectedSource';
import { isReadOnly } from '../shared/connections/connection';
import { showWarningMessage } from '../shared/dialogs/dialogs';
import { createWindowHost } from '../shared/runInWindow';
import { loadDescribeChange } from '../shared/values/messageTypeSettings';
import { keyAndFields, maxDetailFields } from '../shared/writeLists/detailParts';
import { FollowedWrites } from '../shared/writeLists/followedWrites';
import type { HistoryList, ListedLines } from '../shared/writeLists/historyList';
import { noteRow } from '../shared/writeLists/historyRows';
import type { ListOwner } from '../shared/writeLists/listOwner';
import { requireGeneration } from '../shared/writes/confirmChange';
import { fetchAndOpenLog, findFilesOfCluster, findReadablePart } from './earlierSources';
import { openAuditLog } from './openAuditLog';
import {
  drawRecorded,
  drawWrite,
  listLines,
  type MissedRevisions,
  type TimelineLine,
  writeLine,
} from './timelineLines';
import { actOnKey, actOnWrite, isDeletion, listActions, revertRows } from './writeActions';

/** The maximum number of gaps that are marked. Older ones are joined. */
const maxGaps = 100;

/** The writes of a key, a prefix or a cluster, newest first. Older ones are read on request, and new ones are added. */
export class TimelineList extends DisposableOwner implements HistoryList<TimelineLine> {
  live: FollowedWrites | undefined;
  private timeline: WriteTimeline | undefined;
  /** Ends the reads of the current timeline. */
  private reading = new AbortController();
  private missed: readonly MissedRevisions[] = [];
  private annotated = new WeakSet<RevisionRow>();
  /** The open files of the same cluster, once the beginning of the history is reached. */
  private files: readonly Source[] = [];

  /** @param restoreGroup Restores keys with all that was deleted together with them. */
  constructor(
    private readonly owner: ListOwner,
    readonly scope: HistoryScope,
    private readonly restoreGroup: (keys: readonly Uint8Array[]) => Promise<void>,
  ) {
    super();
    const { services, connectionId } = owner;
    this.disposables.addAll(
      { dispose: () => this.clear() },
      services.atRest.onDidChange(id => {
        if (id === connectionId) {
          this.timeline?.describeAgain().then(owner.changed, error => services.log.error('Describing writes', error));
        }
      }),
      services.keyChanges.event(change => {
        if (change.connectionId === connectionId) {
          this.timeline?.foldAgain();
          owner.changed();
        }
      }),
    );
  }

  get isComplete(): boolean {
    return this.timeline?.recorded !== undefined;
  }

  /** True if the history is that of one key, and that key exists. */
  get isOfExistingKey(): boolean {
    return 'key' in this.scope && this.timeline?.rows[0]?.written.type === 'put';
  }

  /** See `ListOwner.listDeletedValues`. */
  listDeletedValues(): readonly FormerValue[] {
    const { services, connectionId } = this.owner;
    const { timeline } = this;
    const isCurrent = timeline?.source.generation === services.connections.find(connectionId)?.generation;
    const values = timeline?.source.store && isCurrent ? timeline.listDeletedValues() : [];
    const isBeforeGap = (until: bigint) => !this.live?.isFollowing || this.missed.some(({ to }) => to > until);
    return values.map(each => ({ ...each, isBeforeGap: isBeforeGap(each.until) }));
  }

  /** Each scope has its own list, so this is always the same one. */
  async restart(_scope: HistoryScope, reason: 'shown' | 'refresh' | 'connected'): Promise<boolean> {
    const isLoss = await this.hasCompactedRows();
    if (isLoss && (reason !== 'refresh' || !(await confirmLoss()))) {
      return false;
    }
    this.clear();
    return true;
  }

  async readMore(): Promise<void> {
    const { services, connectionId } = this.owner;
    const { scope } = this;
    try {
      const timeline = this.timeline ?? (await this.open());
      if (!timeline.beginning) {
        await timeline.readOlder();
        return;
      }
      this.files = timeline.beginning.reason === 'beginning' ? [] : await findFilesOfCluster(services, timeline.source);
      await timeline.readBeginning();
    } catch (error) {
      throw errorAbout(error, { connectionId, ...scope });
    }
  }

  async list(filter: HistoryFilter): Promise<ListedLines<TimelineLine>> {
    return this.timeline ? listLines(this.timeline, this.missed, filter) : { lines: [], routine: 0 };
  }

  unfold(line: TimelineLine): readonly TimelineLine[] {
    return line.kind === 'write' ? line.folded.map(row => writeLine({ row, folded: [] })) : [];
  }

  async complete(lines: readonly TimelineLine[]): Promise<boolean> {
    const { timeline, annotated } = this;
    const shown = new Set(lines.flatMap(line => (line.kind === 'write' ? line.row : [])));
    if (!timeline || [...shown].every(row => annotated.has(row))) {
      return false;
    }
    const rows = [...shown].sort((a, b) => Number(b.written.modRevision - a.written.modRevision));
    try {
      const auditLog = await findAuditLog(this.owner.connectionId, this.reading.signal);
      await timeline.annotate(
        rows.filter(row => !annotated.has(row)),
        { auditLog },
      );
    } finally {
      for (const row of rows) {
        annotated.add(row);
      }
    }
    return true;
  }

  draw(line: TimelineLine) {
    const { id } = line;
    const { services, connectionId } = this.owner;
    const etcdPrefixes = this.timeline?.source.etcdPrefixes;
    if (line.kind === 'note') {
      return noteRow(id, line.text, line.isGap);
    }
    if (line.kind === 'recorded') {
      const actions = ['showHistory', 'open', 'reveal', 'copyKey'] as const;
      return { id, time: line.recorded.time, event: drawRecorded(line.recorded, etcdPrefixes), actions };
    }
    const limits = {
      isOneKey: 'key' in this.scope,
      isFile: this.timeline?.source.file !== undefined,
      isReadOnly: isReadOnly(services.connections.find(connectionId)),
    };
    return {
      id,
      time: spanOf(line.row)?.from ?? 0,
      event: drawWrite(line, etcdPrefixes, this.annotated.has(line.row)),
      actions: listActions(line, limits),
      isRoutine: line.isRoutine,
      ...(line.folded.length > 0 && { folded: line.folded.length }),
    };
  }

  async details(line: TimelineLine): Promise<DetailsView | undefined> {
    if (line.kind === 'note') {
      return undefined;
    }
    if (line.kind === 'recorded') {
      const { key, summary } = line.recorded;
      const note = l10n.t('The write was compacted, so it cannot be compared or reverted.');
      return { ...keyAndFields(key, undefined), facts: [], summary: `${summary}. ${note}` };
    }
    const { row, isGroup } = line;
    const { change, origin } = (!isGroup && (await this.timeline?.describeFully(row, maxDetailFields))) || {};
    const shown = keyAndFields(row.key, change);
    const isUnrecorded = origin && origin.kind !== 'writer' && origin.kind !== 'thisWindow' && !row.user;
    const reason = isUnrecorded && change?.what === 'fields' ? unrecordedReason(change.fields) : '';
    return {
      ...shown,
      ...(isGroup && { key: groupText(line) }),
      facts: this.listFacts(line),
      summary: [shown.fields.length === 0 || row.message ? lineSummary(line) : reason, ...restoreNotes([row])].join(
        '. ',
      ),
    };
  }

  async act(line: TimelineLine, action: LineAction): Promise<void> {
    const { services, connectionId } = this.owner;
    const source = this.timeline?.source;
    if (line.kind === 'recorded') {
      await actOnKey({ connectionId, key: line.recorded.key }, action);
    } else if (line.kind === 'write') {
      requireGeneration(services.connections, connectionId, source?.generation);
      const { what } = describeRegistryKey(line.row.key, source?.etcdPrefixes) ?? {};
      // A controller creates the results of any other deletion again.
      const hasContent = (what === 'namespace' || what === 'definition') && !('key' in this.scope);
      if (action === 'restore' && (line.isGroup || (hasContent && isDeletion(line.row)))) {
        await this.restoreGroup((line.isGroup ? line.folded : [line.row]).map(({ key }) => key));
      } else if (action === 'revert' && line.isGroup) {
        await this.revert([line]);
      } else {
        await actOnWrite(services, line.row, action);
      }
    }
  }

  async revert(lines: readonly TimelineLine[]): Promise<void> {
    const { services, connectionId } = this.owner;
    const { source, scope = this.scope } = this.timeline ?? {};
    requireGeneration(services.connections, connectionId, source?.generation);
    const writes = lines.filter(line => line.kind === 'write');
    const rows = writes.flatMap(({ row, folded, isGroup }) => (isGroup ? folded : row));
    await revertRows(services, connectionId, 'key' in scope ? scope.key : scope.prefix, rows);
  }

  summarize(): ListSummary {
    const { timeline, scope } = this;
    const part = timeline && !isSameScope(timeline.scope, scope) && rangeOfScope(timeline.scope).key;
    const narrowed =
      part && l10n.t('Only the prefix {0} is listed, because the user cannot read all keys.', quoted(part));
    return {
      detail: timeline?.notes.join(' '),
      warnings: presentItems([narrowed, ...(timeline?.gaps ?? [])]),
      buttons: this.listButtons(),
    };
  }

  async press(id: string): Promise<void> {
    const { services, connectionId } = this.owner;
    // The history of a key includes the open files. For a prefix, a file has its own page.
    const showFile = (fileId: string | undefined) => {
      const target = { connectionId: 'key' in this.scope ? connectionId : fileId, ...this.scope };
      return fileId !== undefined && vscode.commands.executeCommand(commands.showHistory, target);
    };
    if (id.startsWith('file ')) {
      await showFile(id.slice('file '.length));
    } else if (id === 'fetchLog') {
      await showFile(await fetchAndOpenLog(services, connectionId));
    } else if (id === 'openAuditLog' && (await openAuditLog(services, { connectionId }))) {
      this.annotated = new WeakSet();
    } else if (id === 'openSnapshot' || id === 'openLog') {
      const before = new Set(services.connections.all.map(({ configuration }) => configuration.id));
      await vscode.commands.executeCommand(commands[id]);
      await showFile(services.connections.all.find(each => !before.has(each.configuration.id))?.configuration.id);
    } else if (id === 'browseAtRevision') {
      await vscode.commands.executeCommand(commands.browseAtRevision, { connectionId });
    }
  }

  private async open(): Promise<WriteTimeline> {
    const { services, connectionId } = this.owner;
    const signal = AbortSignal.any([this.owner.signal, this.reading.signal]);
    const asked = this.scope;
    const source = await connectedSource(services.connections, connectionId);
    const part = 'prefix' in asked && (await findReadablePart(services, connectionId, asked.prefix));
    const scope = part ? { prefix: part } : asked;
    const files = 'key' in scope ? otherFiles(services.connections, connectionId) : [];
    const tab = { scope, files, describe: await loadDescribeChange(source.etcdPrefixes) };
    const { timeline } = (await runCapability(historyCapability, source, { tab }, createWindowHost(services, signal)))
      .result;
    throwIfAborted(signal);
    this.timeline = timeline;
    this.live =
      source.store &&
      new FollowedWrites(this.owner, {
        range: rangeOfScope(scope),
        revision: timeline.revision,
        take: events => timeline.append(events),
        miss: (from, to) => timeline === this.timeline && this.markGap({ from, to }),
      });
    return timeline;
  }

  private clear(): void {
    this.reading.abort();
    this.reading = new AbortController();
    this.live?.dispose();
    this.live = undefined;
    this.timeline = undefined;
    this.missed = [];
    this.files = [];
  }

  private markGap(gap: MissedRevisions): void {
    const [first, second, ...rest] = this.missed;
    const isFull = first && second && this.missed.length >= maxGaps;
    this.missed = [...(isFull ? [{ from: first.from, to: second.to }, ...rest] : this.missed), gap];
    this.owner.changed();
  }

  /** Returns true if the list has writes that the cluster no longer has, or cannot be asked for. */
  private async hasCompactedRows(): Promise<boolean> {
    const { services, connectionId } = this.owner;
    const { source, rows = [] } = this.timeline ?? {};
    const current = services.connections.find(connectionId);
    const oldest = rows.findLast(row => row.connectionId === connectionId && (row.previous || row.after));
    if (!source?.store || !oldest || current?.generation !== source.generation) {
      return false;
    }
    const at = { revision: (oldest.previous ?? oldest.written).readRevision, keysOnly: true };
    const reader = current?.source?.wholeReader;
    const found = reader && (await readKeyAtRevision(reader, oldest.key, at).catch(() => undefined));
    return typeof found !== 'object';
  }

  private listFacts({ row, folded, isGroup }: HistoryLine): DetailsView['facts'] {
    const { modRevision, isLikely = false, lease } = row.written;
    const { size, origin } = row.details ?? {};
    const span = spanOf(row);
    const file = row.connectionId !== row.subjectId && this.owner.services.connections.find(row.connectionId);
    return presentItems([
      { name: l10n.t('revision'), value: revisionText(modRevision, isLikely) },
      span && { name: l10n.t('time'), value: localSpanText(span) },
      ...(isGroup ? [] : writerFacts(origin)),
      row.user && { name: l10n.t('audit log'), value: userWords(row.user) },
      !isGroup && size !== undefined && { name: l10n.t('value'), value: bytesText(size) },
      !isGroup && lease !== 0n && { name: l10n.t('lease'), value: formatLeaseId(lease) },
      !isGroup && folded.length > 0 && { name: l10n.t('related writes'), value: numberText(folded.length) },
      file && { name: l10n.t('from'), value: shortened(file.configuration.name) },
    ]);
  }

  private listButtons(): readonly PageButton[] {
    const { source, beginning, rows = [] } = this.timeline ?? {};
    if (!source) {
      return [];
    }
    const isShort = beginning !== undefined && beginning.reason !== 'beginning';
    const hasLog = isShort && source.store !== undefined && !source.store.isKine;
    // The history of a key has the writes of the open files already.
    const files = 'key' in this.scope ? [] : this.files;
    return presentItems([
      ...files.map(({ configuration: { id, name } }) => ({
        id: `file ${id}`,
        label: l10n.t("Continue in '{0}'", shortened(name)),
      })),
      hasLog &&
        sshHosts(source.configuration).length > 0 && { id: 'fetchLog', label: l10n.t('Fetch Write-Ahead Log…') },
      hasLog && { id: 'openLog', label: l10n.t('Open Write-Ahead Log…') },
      isShort && { id: 'openSnapshot', label: l10n.t('Open Snapshot File…') },
      rows.some(({ links }) => links) && { id: 'openAuditLog', label: l10n.t('Open Audit Log…') },
      { id: 'browseAtRevision', label: l10n.t('Browse at Revision…') },
    ]);
  }
}

async function confirmLoss(): Promise<boolean> {
  const question = l10n.t(
    'The history now begins later, as after a compaction. Replace this page, and lose its earlier lines?',
  );
  return (await showWarningMessage(question, { modal: true }, l10n.t('Replace Page'))) !== undefined;
}
