import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import type { Answer } from '#capabilities/answer';
import {
  type Outage,
  outageView,
  type Timeline,
  type TimelineButton,
  type TimelineInput,
  whatChangedCapability,
  whyCapability,
  writesView,
} from '#capabilities/history/index';
import { knownRegistries } from '#capabilities/knownRegistries';
import { parseTime } from '#capabilities/resolveRevision';
import { runCapability } from '#capabilities/runCapability';
import type { Source } from '#capabilities/source';
import { localTime } from '#capabilities/timeSpanTexts';
import { emptyBytes } from '#core/base/bytes';
import { hasCode } from '#core/base/errors';
import { prefixRange } from '#core/base/keyRange';
import { keyText } from '#core/keyspace/keyText';
import type { TimelineLine, TimelineWrite } from '#core/why/changeTimeline';
import { commands } from '#manifest/commands';
import { about, type ButtonAbout } from '#report/buttons';
import { errorSentence } from '#report/errors/errorSentences';
import { lastSegment } from '#report/keyInput';
import { numberText, shortened } from '#report/messageText';
import type { ReportView } from '#report/reportView';
import { jsonText } from '#report/writers/dataFormats';
import { findAuditLog } from '../../shared/connections/auditLogSettings';
import { connectedSource } from '../../shared/connections/connectedSource';
import { chooseConnection } from '../../shared/dialogs/chooseConnection';
import { showWarningMessage } from '../../shared/dialogs/dialogs';
import { pickKey } from '../../shared/keyPicker/keyPicker';
import type { ReportKind } from '../../shared/panels/reportTabs';
import { withWindowHost } from '../../shared/runInWindow';
import type { Services } from '../../shared/services';
import { givenTarget } from '../../shared/targets/commandTarget';
import type { KeyTarget } from '../../shared/targets/keyTarget';
import { isKeyTarget, isPrefixTarget } from '../../shared/targets/keyTarget';
import { missingUri, uriFromKey } from '../../shared/targets/keyUri';
import { requireGeneration } from '../../shared/writes/confirmChange';
import { fetchAndOpenLog, findFilesOfCluster, findReadablePart } from '../earlierSources';
import { besidePage } from '../historyCommands';
import { openAuditLog } from '../openAuditLog';
import { revertAt } from '../writeActions';
import { askFilter, askSpan } from './whatChangedQuestions';

interface ShownTimeline {
  readonly input: TimelineInput & { readonly effects?: boolean | undefined };
  /** The object that was asked about, as `whyCapability` takes it. */
  readonly object?: string | undefined;
  /** The connection that was read: that of the tab, or a write-ahead log of its cluster. */
  readonly sourceId: string;
  /** An open write-ahead log of the cluster, if the history is too short. */
  readonly wal: Source['configuration'] | undefined;
  readonly answer: Answer<unknown, Timeline, TimelineButton>;
  /** Milliseconds since 1970. */
  readonly readAt: number;
  /** See `Connection.generation`. */
  readonly generation: number | undefined;
  /** The line whose writes are shown instead of all lines. */
  readonly opened?: TimelineLine | undefined;
}

/** `readLog` asks the same question of an open write-ahead log. */
type PageButton = TimelineButton | ButtonAbout<'readLog', string>;
type TimelineKind = ReportKind<ShownTimeline | Outage, PageButton>;

const title = l10n.t('Why');
/** How far back the journal is shown if the span has no start time, in milliseconds. */
const halfDay = 12 * 3_600_000;
const maxJournal = 100;
const firstLines = 30;
const noSpan = { from: undefined, since: undefined, until: undefined };

/**
 * The page Why, which ranks the changes that can have caused a problem: that of an object, or all problems of a cluster
 * or a prefix. Each line opens its writes, and each write opens its diff.
 */
export function whyPage(services: Services): TimelineKind {
  return {
    ...timelinePage(services),
    title,
    run: target => (isKeyTarget(target) ? explainObject(services, target) : explainCluster(services, target)),
  };
}

/** Returns the object of a row or an editor, or one that the user names. Undefined if the user closes a question. */
export async function chooseObject(services: Services, given: unknown): Promise<KeyTarget | undefined> {
  const target = givenTarget(given);
  const connection = await chooseConnection(services, target ?? given, { title: whyCapability.title });
  if (!connection) {
    return undefined;
  }
  const { configuration } = connection;
  const picked = target ?? (await pickKey(services, configuration, { title: whyCapability.title, use: 'past' }));
  return isKeyTarget(picked) ? { connectionId: configuration.id, key: picked.key } : undefined;
}

async function explainObject(services: Services, { connectionId, key }: KeyTarget) {
  const { configuration } = await connectedSource(services.connections, connectionId);
  return { configuration, content: await read(services, connectionId, { input: {}, object: keyText(key) }) };
}

async function explainCluster(services: Services, target: unknown) {
  const connection = await chooseConnection(services, target, { title });
  if (!connection) {
    return undefined;
  }
  const { configuration } = connection;
  let part: Uint8Array | undefined;
  try {
    part = await findReadablePart(services, configuration.id, emptyBytes);
    await (await services.connections.reader(configuration.id)).range({
      ...prefixRange(part ?? emptyBytes),
      countOnly: true,
    });
  } catch (error) {
    const journal = (await services.journal()).entriesOf(configuration.id).slice(-maxJournal);
    if (journal.length === 0 || configuration.file || hasCode(error, 'cancelled', 'auth.permissionDenied')) {
      throw error;
    }
    return { configuration, content: { sentence: errorSentence(error, services.connections), journal } };
  }
  const input = { prefix: part && keyText(part), ...(await chooseFirstInput(services, configuration.id, target)) };
  return { configuration, content: await read(services, configuration.id, { input }) };
}

/** A Kubernetes cluster writes so much that only its recent and important changes are of use. */
async function chooseFirstInput({ connections }: Services, id: string, target: unknown): Promise<TimelineInput> {
  if (isPrefixTarget(target) && target.prefix.length > 0) {
    return { prefix: keyText(target.prefix), all: true, limit: firstLines };
  }
  const source = await connectedSource(connections, id);
  if ((await knownRegistries(source.reader)).length === 0) {
    return { all: true, limit: firstLines };
  }
  return source.store ? { since: '30m' } : {};
}

function timelinePage(services: Services): Omit<TimelineKind, 'title' | 'run'> {
  return {
    icon: 'eye',
    outdatedBy: ['keys'],
    renew: async ({ connectionId, content }) =>
      'answer' in content ? readAgain(services, connectionId, content, content.input) : undefined,
    exported: {
      title: l10n.t('Export Changes'),
      suffix: 'changes',
      formats: content =>
        'answer' in content
          ? content.answer.formats
          : [
              {
                ending: 'json',
                description: l10n.t('What etcdscope has seen and done'),
                write: () => jsonText(content),
              },
            ],
    },
    view: ({ content, name }) => ('answer' in content ? viewOf(content) : outageView(content, name)),
    act: async (button, { connectionId, content }, change) => {
      const next = 'answer' in content ? await act(services, button, connectionId, content) : undefined;
      if (next) {
        change(next, next.readAt);
      }
    },
  };
}

/** Returns what the tab shows next, if that is different. */
async function act(
  services: Services,
  button: PageButton,
  connectionId: string,
  content: ShownTimeline,
): Promise<ShownTimeline | undefined> {
  const { input, sourceId } = content;
  const again = (changed: TimelineInput | undefined) => changed && readAgain(services, connectionId, content, changed);
  switch (button.id) {
    case 'showWrites':
      return { ...content, opened: button[about] };
    case 'showAllLines':
      return { ...content, opened: undefined };
    case 'refine':
      return again({ ...input, ...button[about] });
    case 'chooseSpan': {
      const connection = services.connections.find(connectionId);
      const span = connection && (await askSpan(services, connection));
      return span && read(services, connectionId, { input: { ...input, ...noSpan, ...span } });
    }
    case 'filter':
      return again(await askFilter(input));
    case 'openAuditLog':
      return again((await openAuditLog(services, { connectionId })) ? input : undefined);
    case 'fetchLog': {
      const logId = await fetchAndOpenLog(services, connectionId);
      return logId === undefined ? undefined : read(services, connectionId, { ...content, sourceId: logId });
    }
    case 'readLog':
      return read(services, connectionId, { ...content, sourceId: button[about] });
    case 'openChanged': {
      const { key, revision } = button[about];
      await vscode.commands.executeCommand('vscode.open', uriFromKey({ connectionId: sourceId, key }, { revision }));
      return undefined;
    }
    case 'compareWrite':
      await openWrite(services, sourceId, content, button[about]);
      return undefined;
    case 'browseWrite':
    case 'restoreDeleted': {
      const { key, revision, action } = button[about];
      const target = { connectionId: sourceId, key, revision: action === 'deleted' ? revision - 1n : revision };
      const command = button.id === 'restoreDeleted' ? commands.restoreRevision : commands.browseAtRevision;
      requireGeneration(services.connections, sourceId, content.generation);
      await vscode.commands.executeCommand(command, target);
      return undefined;
    }
    case 'revertWrite':
      requireGeneration(services.connections, sourceId, content.generation);
      await revertAt(services, { connectionId, sourceId }, button[about]);
      return undefined;
    case 'rebuildBefore': {
      const revision = button[about].revision - 1n;
      await vscode.commands.executeCommand(commands.rebuildSnapshot, { connectionId: sourceId, revision });
      return undefined;
    }
  }
}

/** Returns undefined if the user prefers to keep the lines that a compaction has removed since. */
async function readAgain(
  services: Services,
  connectionId: string,
  content: ShownTimeline,
  input: TimelineInput,
): Promise<ShownTimeline | undefined> {
  const timeline = content.answer.result;
  const next = await read(services, connectionId, { ...content, input });
  const { since } = next.answer.result;
  const isLoss =
    since > timeline.since && timeline.lines.some(line => !line.cause.isRecorded && line.revision <= since);
  const question = l10n.t(
    'The history now begins later, as after a compaction. Replace this page, and lose its earlier lines?',
  );
  return !isLoss || (await showWarningMessage(question, { modal: true }, l10n.t('Replace Page'))) ? next : undefined;
}

async function read(
  services: Services,
  id: string,
  { input, object, sourceId = id }: Pick<ShownTimeline, 'input' | 'object'> & { readonly sourceId?: string },
): Promise<ShownTimeline> {
  // Unlike the tree, the timeline is not limited to the browsed revision.
  const source = await connectedSource(services.connections, sourceId);
  const progressTitle = l10n.t("Reading the writes of '{0}'", shortened(source.configuration.name));
  const answer = await withWindowHost(services, progressTitle, (host): Promise<ShownTimeline['answer']> => {
    // A write-ahead log is read with the audit logs of its cluster.
    const ofTab = { ...host, findAuditLog: () => findAuditLog(id, host.signal) };
    return object === undefined
      ? runCapability(whatChangedCapability, source, input, ofTab)
      : runCapability(
          whyCapability,
          source,
          { key: object, limit: input.limit, all: input.all, effects: input.effects },
          ofTab,
        );
  });
  const timeline = answer.result;
  const [from = Date.now() - halfDay, to = Date.now()] = [input.since, input.until].map(text => parseTime(text ?? ''));
  const entries = object === undefined ? (await services.journal()).entriesOf(id) : [];
  const journal = entries.filter(({ time }) => time >= from && time <= to).slice(-maxJournal);
  const isShort =
    !timeline.earlier && (timeline.gap || timeline.isSinceUnknown || (!input.since && timeline.since > 1n));
  const files = isShort ? await findFilesOfCluster(services, source) : [];
  const wal = files.findLast(({ kind }) => kind === 'wal')?.configuration;
  const { generation } = source;
  return {
    input,
    object,
    sourceId,
    wal,
    answer: answer.with({ ...timeline, journal }),
    generation,
    readAt: Date.now(),
  };
}

function viewOf({ answer, opened, wal, readAt }: ShownTimeline): ReportView<PageButton> {
  const { result, report } = answer;
  if (opened) {
    return { ...report, ...writesView(result, opened) };
  }
  const view = { ...report, facts: [...report.facts, l10n.t('checked {0}', localTime(readAt))] };
  if (!wal) {
    return view;
  }
  const label = l10n.t("Read Write-Ahead Log '{0}'", shortened(wal.name));
  return { ...view, verdictActions: [{ id: 'readLog', label, [about]: wal.id }, ...(report.verdictActions ?? [])] };
}

async function openWrite(
  { connections }: Services,
  connectionId: string,
  { input: { from }, answer: { result: timeline }, generation }: ShownTimeline,
  { key, revision, action }: TimelineWrite,
): Promise<void> {
  requireGeneration(connections, connectionId, generation);
  const side = async (id: string, at: bigint, exists: boolean) => {
    // This read fails if the revision has been compacted since, which a diff editor would not report.
    await (await connections.reader(id)).range({ key, revision: at, keysOnly: true });
    const target = { connectionId: id, key };
    return exists ? uriFromKey(target, { revision: at }) : missingUri(target);
  };
  const before = from === undefined ? revision - 1n : timeline.since;
  const after = from === undefined ? revision : timeline.until;
  const left = await side(from ?? connectionId, before, action !== 'created');
  const right = await side(connectionId, after, action !== 'deleted');
  if (action === 'created' && from === undefined) {
    await vscode.commands.executeCommand('vscode.open', right, besidePage);
    return;
  }
  const name = `${lastSegment(key)}: ${numberText(before)} ↔ ${numberText(after)}`;
  await vscode.commands.executeCommand('vscode.diff', left, right, name, besidePage);
}
