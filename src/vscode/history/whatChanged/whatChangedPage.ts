import { homedir } from 'node:os';
import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { beforeThisAction } from '../../../capabilities/backups/rebuild/earlierMoment';
import type { RunContext } from '../../../capabilities/capability';
import {
  hasMomentBefore,
  type Timeline,
  type TimelineInput,
  whatChangedCapability,
  whatChangedView,
  whyCapability,
} from '../../../capabilities/history';
import { parseTime } from '../../../capabilities/history/resolveRevision';
import { localTime } from '../../../capabilities/history/timeSpanTexts';
import { type JournalEntry, journalSection } from '../../../capabilities/history/whatChanged/journal';
import { withResolvedPrefix } from '../../../capabilities/namedInput';
import { areSameClusters } from '../../../capabilities/sameCluster';
import type { Source } from '../../../capabilities/source';
import { emptyBytes } from '../../../core/base/bytes';
import { hasCode } from '../../../core/base/errors';
import { isRecord } from '../../../core/base/isRecord';
import { prefixRange } from '../../../core/base/keyValue';
import type { TimelineLine, TimelineWrite } from '../../../core/inspection/whatChanged/changeTimeline';
import { keyText } from '../../../core/keyspace/keyText';
import { readablePrefixes } from '../../../core/keyspace/readableKeyspace';
import { commands } from '../../../manifest/commands';
import { errorSentence } from '../../../report/errors/errorSentences';
import { lastSegment } from '../../../report/keyInput';
import { numberText, shortened } from '../../../report/messageText';
import {
  againAction,
  exportAction,
  offeredActions,
  type ReportAction,
  type ReportView,
} from '../../../report/reportView';
import { causeText, effectTexts } from '../../../report/whatChangedTexts';
import { jsonText } from '../../../report/writers/dataFormats';
import { fetchLog } from '../../../sources/tunnels/fetchLog';
import { findAuditLog } from '../../shared/connections/auditLogs';
import { connectedSource, otherFiles, readableParts } from '../../shared/connections/connectedSource';
import { programTools } from '../../shared/connections/remotePrompts';
import { chooseConnection } from '../../shared/dialogs/chooseConnection';
import { showWarningMessage, withCancellableProgress } from '../../shared/dialogs/dialogs';
import { askForFile } from '../../shared/dialogs/saveText';
import { pickKey } from '../../shared/keyPicker/keyPicker';
import { defineActionIds, type PageAction } from '../../shared/panels/actionIds';
import type { ReportKind } from '../../shared/panels/reportTabs';
import type { Services } from '../../shared/services';
import { givenTarget } from '../../shared/targets/commandTarget';
import { isKeyTarget } from '../../shared/targets/keyTarget';
import { missingUri, uriFromKey } from '../../shared/targets/keyUri';
import { requireGeneration } from '../../shared/writes/clusterChanges';
import { openAuditLog } from '../openAuditLog';
import { askFilter, askSpan } from './whatChangedQuestions';

interface ShownTimeline {
  readonly input: TimelineInput;
  /** The object that was asked about, as `whyCapability` takes it. */
  readonly object?: string | undefined;
  /** The connection that was read: that of the tab, or a write-ahead log of its cluster. */
  readonly sourceId: string;
  /** An open write-ahead log of the cluster, if the history is too short. */
  readonly wal: Source['configuration'] | undefined;
  readonly timeline: Timeline;
  /** Milliseconds since 1970. */
  readonly readAt: number;
  /** See `Connection.generation`. */
  readonly generation: number | undefined;
  /** The line whose writes are shown instead of all lines. */
  readonly opened?: TimelineLine | undefined;
}

/** What is shown if the cluster does not answer: why, and what etcdscope has seen and done before. */
interface ShownOutage {
  readonly sentence: string;
  readonly journal: readonly JournalEntry[];
}

const timelineActions = defineActionIds({
  plain: ['timeline', 'more', 'refresh', 'filter', 'audit', 'fetch', 'wal', 'before'],
  indexed: ['line', 'open', 'diff'],
});
type TimelineAction = PageAction<typeof timelineActions>;

const { title } = whatChangedCapability;
/** The number of lines after Show More Lines. */
const moreLines = 100;
const maxPrefixes = 100;
/** How far back the journal is shown if the span has no start time, in milliseconds. */
const halfDay = 12 * 3_600_000;
const maxJournal = 100;

/** The page of What Changed. Each line opens its writes, and each write opens its diff. */
export function whatChangedPage(services: Services): ReportKind<ShownTimeline | ShownOutage> {
  return {
    ...timelinePage(services),
    title,
    tabTitle: name => l10n.t('What Changed: {0}', name),
    run: async target => {
      const connection = await chooseConnection(services, target, { title });
      if (!connection) {
        return undefined;
      }
      const { configuration } = connection;
      let prefix: string | undefined;
      try {
        prefix = await readablePrefix(services, configuration.id);
      } catch (error) {
        const journal = (await services.journal()).entriesOf(configuration.id).slice(-maxJournal);
        if (journal.length === 0 || configuration.file || hasCode(error, 'cancelled', 'auth.permissionDenied')) {
          throw error;
        }
        return { configuration, content: { sentence: errorSentence(error, services.connections), journal } };
      }
      const span = isRecord(target) && target.hasAllHistory === true ? {} : await askSpan(services, connection);
      return span && { configuration, content: await read(services, configuration.id, { input: { ...span, prefix } }) };
    },
  };
}

/** The same page for one object: that of a row or an editor, or one that the user names. */
export function whyPage(services: Services): ReportKind<ShownTimeline | ShownOutage> {
  return {
    ...timelinePage(services),
    title: whyCapability.title,
    tabTitle: name => l10n.t('Why Unhealthy: {0}', name),
    run: async given => {
      const target = givenTarget(given);
      const connection = await chooseConnection(services, target ?? given, { title: whyCapability.title });
      const picked =
        target ??
        (connection &&
          (await pickKey(services, connection.configuration, { title: whyCapability.title, use: 'past' })));
      const object = isKeyTarget(picked) && keyText(picked.key);
      if (!connection || !object) {
        return undefined;
      }
      const { configuration } = connection;
      return { configuration, content: await read(services, configuration.id, { input: {}, object }) };
    },
  };
}

function timelinePage(
  services: Services,
): Pick<ReportKind<ShownTimeline | ShownOutage>, 'icon' | 'exported' | 'view' | 'act'> {
  return {
    icon: 'eye',
    exported: {
      title: l10n.t('Export What Changed'),
      suffix: 'changes',
      formats: whatChangedCapability.formats?.map(format => ({
        ...format,
        write: content => ('timeline' in content ? format.write(content.timeline) : jsonText(content)),
      })),
    },
    view: ({ content, name }) => ('timeline' in content ? viewOf(content) : outageView(content, name)),
    act: async (id, { connectionId, content }, change) => {
      const action = timelineActions.parse(id);
      const next = action && 'timeline' in content ? await act(services, action, connectionId, content) : undefined;
      if (next) {
        change(next);
      }
    },
  };
}

/** Returns what the tab shows next, if that is different. */
async function act(
  services: Services,
  action: TimelineAction,
  connectionId: string,
  content: ShownTimeline,
): Promise<ShownTimeline | undefined> {
  const { timeline, opened, input, sourceId } = content;
  const again = async (changed: TimelineInput | undefined) => {
    const next = changed && (await read(services, connectionId, { ...content, input: changed }));
    const since = next?.timeline.since ?? 0n;
    const isLoss =
      since > timeline.since && timeline.lines.some(line => !line.cause.isRecorded && line.revision <= since);
    const question = l10n.t(
      'The history now begins later, as after a compaction. Replace this page, and lose its earlier lines?',
    );
    return !isLoss || (await showWarningMessage(question, { modal: true }, l10n.t('Replace Page'))) ? next : undefined;
  };
  switch (action.kind) {
    case 'line':
      return { ...content, opened: timeline.lines[action.index] };
    case 'timeline':
      return { ...content, opened: undefined };
    case 'more':
      return again({ ...input, limit: moreLines, all: true });
    case 'refresh':
      return again(input);
    case 'filter':
      return again(await askFilter(input));
    case 'audit':
      return again((await openAuditLog(services, { connectionId })) ? input : undefined);
    case 'fetch':
      return fetchAndRead(services, connectionId, content);
    case 'wal':
      return read(services, connectionId, { ...content, sourceId: content.wal?.id ?? sourceId });
    case 'open': {
      const { cause, revision } = timeline.lines[action.index] ?? {};
      await (cause &&
        vscode.commands.executeCommand(
          'vscode.open',
          uriFromKey({ connectionId: sourceId, key: cause.key }, { revision }),
        ));
      return undefined;
    }
    case 'diff': {
      const write = opened?.firstWrites[action.index];
      await (write && openWrite(services, sourceId, content, write));
      return undefined;
    }
    case 'before':
      await (opened &&
        vscode.commands.executeCommand(commands.rebuildSnapshot, {
          connectionId: sourceId,
          revision: String(opened.revision - 1n),
        }));
      return undefined;
    default:
      return action satisfies never;
  }
}

/** Copies the write-ahead log through ssh, opens it, and asks it the same question. */
async function fetchAndRead(
  services: Services,
  connectionId: string,
  content: ShownTimeline,
): Promise<ShownTimeline | undefined> {
  const { connections, log } = services;
  const { ssh = '', name = '' } = connections.find(connectionId)?.configuration ?? {};
  const file = await askForFile({
    title: l10n.t('Save the Write-Ahead Log, Which Contains Every Secret'),
    name: `${name}-member`,
    ending: 'tgz',
    format: l10n.t('Archives'),
    // Not the workspace, so that it does not end up in a repository.
    folder: vscode.Uri.file(homedir()),
  });
  if (file?.scheme !== 'file') {
    return undefined;
  }
  await withCancellableProgress(l10n.t('Fetching the write-ahead log from {0}', shortened(ssh)), (_report, signal) =>
    fetchLog(ssh, file.fsPath, programTools(log), signal),
  );
  await vscode.commands.executeCommand(commands.openSnapshot, file);
  const { id } =
    connections.all.find(({ configuration }) => configuration.file?.path === file.fsPath)?.configuration ?? {};
  return id === undefined ? undefined : read(services, connectionId, { ...content, sourceId: id });
}

/**
 * Returns the first readable prefix of a user who cannot read all keys, because What Changed reads a single range.
 * @throws EtcdscopeError `auth.permissionDenied` if there is none.
 */
async function readablePrefix({ connections }: Services, id: string): Promise<string | undefined> {
  const everything = prefixRange(emptyBytes);
  const parts = await readableParts(connections, id);
  const first = readablePrefixes(everything, parts ?? [], maxPrefixes).find(({ rangeEnd }) => rangeEnd);
  await (await connections.reader(id)).range({ ...(first ?? everything), countOnly: true });
  return first && keyText(first.key);
}

async function read(
  services: Services,
  id: string,
  { input, object, sourceId = id }: Pick<ShownTimeline, 'input' | 'object'> & { readonly sourceId?: string },
): Promise<ShownTimeline> {
  // Unlike the tree, What Changed is not limited to the browsed revision.
  const source = await connectedSource(services.connections, sourceId);
  const progressTitle = l10n.t("Reading the writes of '{0}'", shortened(source.configuration.name));
  const timeline = await withCancellableProgress(progressTitle, async (report, signal) => {
    const context: RunContext = {
      signal,
      progress: share => report({ share }),
      openSource: other => connectedSource(services.connections, other),
      auditLog: await findAuditLog(id, signal),
    };
    return object === undefined
      ? whatChangedCapability.run(source, ...(await withResolvedPrefix(source, input, context)))
      : whyCapability.run(source, { key: object, limit: input.limit, all: input.all }, context);
  });
  const [from = Date.now() - halfDay, to = Date.now()] = [input.since, input.until].map(text => parseTime(text ?? ''));
  const entries = object === undefined ? (await services.journal()).entriesOf(id) : [];
  const journal = entries.filter(({ time }) => time >= from && time <= to).slice(-maxJournal);
  let wal: ShownTimeline['wal'];
  const isShort =
    !timeline.earlier && (timeline.gap || timeline.isSinceUnknown || (!input.since && timeline.since > 1n));
  for (const file of source.store && isShort ? otherFiles(services.connections, id) : []) {
    wal = file.kind === 'wal' && (await areSameClusters(file, source)) ? file.configuration : wal;
  }
  const { generation } = source;
  return { input, object, sourceId, wal, timeline: { ...timeline, journal }, generation, readAt: Date.now() };
}

function zoneText(): string {
  return l10n.t('time zone {0}', Intl.DateTimeFormat().resolvedOptions().timeZone);
}

function outageView({ sentence, journal }: ShownOutage, name: string): ReportView {
  return {
    title,
    facts: [name, zoneText()],
    verdict: { level: 'bad', sentence: l10n.t('The writes of the cluster cannot be read'), detail: sentence },
    sections: [journalSection(journal, localTime)],
    actions: [
      { id: exportAction, label: l10n.t('Export…') },
      { id: againAction, label: l10n.t('Try Again'), isPrimary: true },
    ],
  };
}

function lineAction({ writes, cause }: TimelineLine, index: number): ReportAction | undefined {
  if (writes === 0) {
    return cause.action === 'deleted' || cause.action === 'missing'
      ? undefined
      : { id: timelineActions.format({ kind: 'open', index }), label: l10n.t('Open Key') };
  }
  return {
    id: timelineActions.format({ kind: 'line', index }),
    label: writes === 1 ? l10n.t('Show Write') : l10n.t('Show {0} Writes', numberText(writes)),
  };
}

function viewOf({ timeline, opened, input, object, wal, readAt }: ShownTimeline): ReportView {
  const view = whatChangedView(timeline, { timeText: localTime, actionOf: lineAction });
  if (opened) {
    return {
      ...view,
      ...writesView(opened, timeline),
      verdictActions: hasMomentBefore(timeline, opened) ? [beforeThisAction()] : [],
    };
  }
  const hasObjects = timeline.lines.some(({ cause }) => cause.object);
  const actions = [
    timeline.omittedLines + timeline.folded.count > 0 &&
      !input.limit && { id: 'more', label: l10n.t('Show More Lines') },
    hasObjects && !timeline.hasAuditLog && { id: 'audit', label: l10n.t('Open Audit Log…') },
    object === undefined && { id: 'filter', label: l10n.t('Filter…') },
    { id: exportAction, label: l10n.t('Export…') },
    object === undefined && { id: againAction, label: l10n.t('Choose Span…'), isPrimary: true },
    timeline.files.length === 0 && { id: 'refresh', label: l10n.t('Refresh'), isRefresh: true },
  ];
  return {
    ...view,
    facts: [...view.facts, l10n.t('checked {0}', localTime(readAt)), zoneText()],
    verdictActions: offeredActions(
      [wal, 'wal', l10n.t("Read Write-Ahead Log '{0}'", shortened(wal?.name ?? ''))],
      [timeline.logCopy, 'fetch', l10n.t('Fetch Write-Ahead Log…')],
    ),
    actions: actions.filter(action => action !== false),
  };
}

function writesView(line: TimelineLine, timeline: Timeline): Pick<ReportView, 'verdict' | 'sections' | 'actions'> {
  const { writes, firstWrites } = line;
  const actions = { created: l10n.t('created'), changed: l10n.t('changed'), deleted: l10n.t('deleted') };
  const detail = effectTexts(line, timeline).map(({ label, text }) => `${label}: ${text}.`);
  const table = {
    head: [[l10n.t('Revision')], [l10n.t('Write')]],
    rows: firstWrites.map(({ revision, action, key }) => [
      [numberText(revision)],
      [`${actions[action]} `, { code: keyText(key) }],
    ]),
    rowActions: firstWrites.map(({ revision }, index) => ({
      id: timelineActions.format({ kind: 'diff', index }),
      label: l10n.t('Compare before and after revision {0}', numberText(revision)),
    })),
  };
  const first = l10n.t('The First {0} of {1} Writes', numberText(firstWrites.length), numberText(writes));
  return {
    verdict: { level: 'information', sentence: causeText(line), detail: detail.join(' ') },
    sections: [{ title: writes > firstWrites.length ? first : l10n.t('Writes'), table }],
    actions: [{ id: 'timeline', label: l10n.t('Show All Lines'), isPrimary: true }],
  };
}

async function openWrite(
  { connections }: Services,
  connectionId: string,
  { input: { from }, timeline, generation }: ShownTimeline,
  { key, revision, action }: TimelineWrite,
): Promise<void> {
  requireGeneration(connections, connectionId, generation);
  const side = async (id: string, at: bigint, exists: boolean) => {
    // This read fails if the revision has been compacted since, which a diff editor would not report.
    await (await connections.reader(id)).range({ key, revision: at, keysOnly: true });
    const target = { connectionId: id, key };
    return exists ? uriFromKey(target, { revision: at }) : missingUri(target);
  };
  const [before, after] = from === undefined ? [revision - 1n, revision] : [timeline.since, timeline.until];
  const left = await side(from ?? connectionId, before, action !== 'created');
  const right = await side(connectionId, after, action !== 'deleted');
  const name = `${lastSegment(key)}: ${numberText(before)} ↔ ${numberText(after)}`;
  await vscode.commands.executeCommand('vscode.diff', left, right, name, { preview: true });
}
