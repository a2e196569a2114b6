import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import type { ChangeOutcome } from '../../capabilities/clusterChange';
import { type RepairChange, type RepairProgress, repairCapability } from '../../capabilities/diagnosis';
import { runCapability } from '../../capabilities/runCapability';
import { list, optional, record, text } from '../../core/base/shape';
import type { Button } from '../../report/buttons';
import { shortened } from '../../report/messageText';
import { againAction, exportAction, type ReportView } from '../../report/reportView';
import { goodIfSeen } from '../../report/verdict';
import { openNodes } from '../../sources/nodes/openNodes';
import { programTools } from '../shared/connections/remotePrompts';
import { showInputBox, showWarningMessage, withCancellableProgress } from '../shared/dialogs/dialogs';
import type { ReportKind } from '../shared/panels/reportTabs';
import { createWindowHost } from '../shared/runInWindow';
import type { Services } from '../shared/services';
import { askToApply, type ConfirmedChange } from '../shared/writes/clusterChanges';
import { askForHosts } from './askDiagnostics';

type Request = Parameters<typeof repairCapability.run>[1] & { readonly hosts: readonly string[] };

interface ShownRepair {
  readonly request: Request;
  readonly change: RepairChange;
  readonly nodes: { close(): Promise<void> };
  /** Present while it is carried out. */
  stop?: AbortController | undefined;
  progress?: RepairProgress;
  outcome?: ChangeOutcome;
}

/** The id of its one tab. No connection can have it. */
const tabId = ':repair';
const targetShape = record({
  connectionId: optional(text()),
  hosts: optional(list(text(), 20)),
  from: optional(text()),
});
const { title } = repairCapability;

/** Shows the plan of a repair, and carries it out. The target can have the `hosts`, and the backup to restore as `from`. */
export function repairPage(services: Services): ReportKind<ShownRepair, Button> {
  let shown: ShownRepair | undefined;
  let isOpen = false;
  const plan = async (request: Request) => {
    const made = await makePlan(services, request);
    // A run that was started in the meantime keeps its tab.
    const [kept, dropped] = shown?.stop ? [shown, made] : [made, shown];
    shown = kept;
    await dropped?.nodes.close();
    return kept;
  };
  const findRequest = async (target: unknown): Promise<Request | undefined> => {
    const { connectionId, hosts: given, from } = targetShape(target) ? target : {};
    if (connectionId === tabId && shown) {
      return shown.outcome?.level === 'good' ? { hosts: shown.request.hosts } : shown.request;
    }
    const hosts = given?.length ? given : await askForHosts(title);
    return hosts && { hosts, from };
  };
  return {
    title,
    icon: 'pulse',
    tabTitle: () => title,
    exported: { title: l10n.t('Export the Log'), suffix: 'repair' },
    view: ({ content }) => withActions(content),
    run: async target => {
      const content = shown?.stop ? shown : await findRequest(target).then(request => request && plan(request));
      isOpen ||= content !== undefined;
      return (
        content && { configuration: { id: tabId, name: content.request.hosts.join(', '), endpoints: [] }, content }
      );
    },
    act: async ({ id: action }, { content }, change) => {
      if (action === 'stop') {
        content.stop?.abort();
      } else if (action !== 'run') {
        const more = await questions[action]?.(content.request);
        await (more && plan({ ...content.request, ...more }).then(change));
      } else {
        const start = await confirm(services, content.change);
        if (!start || shown !== content || content.stop || content.outcome) {
          return;
        }
        const { sentence, note = '' } = await carryOut(content, start, () => change(content));
        services.log.info(`Repair: ${sentence}`);
        void (isOpen || showWarningMessage(`${sentence} ${note}`));
      }
    },
    closed: ({ content }) => {
      isOpen = false;
      // A run continues without its tab, because its members can be stopped.
      if (!content.stop) {
        shown = undefined;
        content.nodes.close().catch(error => services.log.error('Deleting the copies of a repair', error));
      }
    },
  };
}

async function makePlan(services: Services, request: Request): Promise<ShownRepair> {
  const { log, connections } = services;
  const { hosts, ...input } = request;
  const nodes = await openNodes({
    hosts,
    programs: programTools(log),
    connections: () => connections.all.map(({ configuration }) => configuration),
  });
  try {
    const change = await withCancellableProgress(
      l10n.t("Diagnosing '{0}'", shortened(hosts.join(', '))),
      (_report, signal) =>
        runCapability(repairCapability, nodes, input, createWindowHost(services, signal)).then(({ result }) => result),
    );
    return { request, change, nodes };
  } catch (error) {
    await nodes.close();
    throw error;
  }
}

/** For each action, the question that changes the request. */
const questions: Readonly<Record<string, (request: Request) => Promise<Partial<Request> | undefined>>> = {
  hosts: async ({ hosts: known }) => {
    const hosts = await askForHosts(title, known);
    return hosts && { hosts };
  },
  gone: async ({ gone = [] }) => {
    const answer = await showInputBox({
      title,
      prompt: l10n.t('The members whose machines are lost for good, with commas.'),
      value: gone.join(),
    });
    return answer === undefined ? undefined : { gone: answer.split(/[\s,]+/).filter(Boolean) };
  },
  from: async () => {
    const [file] = (await vscode.window.showOpenDialog({ title, openLabel: l10n.t('Plan a Restore…') })) ?? [];
    return file && { from: file.fsPath, undo: false };
  },
  undo: async () => ({ undo: true }),
};

type ConfirmedRepair = ConfirmedChange<ChangeOutcome, { readonly onProgress?: (progress: RepairProgress) => void }>;

function confirm(services: Services, change: RepairChange): Promise<ConfirmedRepair | undefined> {
  const intro = [`${l10n.t('What You Lose')}:`, ...change.losses];
  return askToApply(services, { ...change, consequences: [] }, { intro });
}

async function carryOut(shown: ShownRepair, start: ConfirmedRepair, update: () => void): Promise<ChangeOutcome> {
  shown.stop = new AbortController();
  const onProgress = (progress: RepairProgress) => {
    shown.progress = progress;
    update();
  };
  update();
  try {
    shown.outcome = await start({ signal: shown.stop.signal, onProgress });
    await shown.nodes.close();
    return shown.outcome;
  } finally {
    shown.stop = undefined;
    update();
  }
}

function withActions({ change, stop, progress, outcome }: ShownRepair): ReportView<Button> {
  const view = change.view(progress);
  const again = { id: againAction, label: l10n.t('Check Again') };
  if (stop) {
    return { ...view, actions: [{ id: 'stop', label: l10n.t('Stop After This Step') }] };
  }
  if (outcome) {
    const { level, sentence, note: detail = '' } = outcome;
    const verdict = goodIfSeen(level === 'good', { sentence, detail }, { level: 'bad', sentence, detail });
    return {
      ...view,
      verdict,
      actions: [
        { id: exportAction, label: l10n.t('Export…') },
        { ...again, isPrimary: level !== 'good' },
      ],
    };
  }
  return {
    ...view,
    verdictActions: [
      ...(change.apply ? [{ id: 'run', label: `${change.confirmLabel}…`, isPrimary: true }] : []),
      ...(change.canUndo ? [{ id: 'undo', label: `${l10n.t('Undo Repair')}…` }] : []),
    ],
    // The texts of a plan name the options of the command line.
    actions: [
      { ...again, isRefresh: true },
      { id: 'hosts', label: l10n.t('Nodes (--ssh)…') },
      { id: 'gone', label: l10n.t('Lost Machines (--gone)…') },
      { id: 'from', label: l10n.t('Backup (--from)…') },
    ],
  };
}
