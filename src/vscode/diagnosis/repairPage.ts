/** Repair…: asks for the nodes, and shows the plan in a tab. */

import * as l10n from '@vscode/l10n';
import {
  type RepairButton,
  type RepairInput,
  type RepairProgress,
  repairCapability,
} from '#capabilities/diagnosis/index';
import { flag, list, optional, record, text } from '#core/base/shape';
import { shortened } from '#report/messageText';
import { openNodes } from '#sources/nodes/openNodes';
import { programTools } from '../shared/connections/remotePrompts';
import { showInputBox } from '../shared/dialogs/dialogs';
import { showFileDialog } from '../shared/dialogs/fileDialog';
import { type ChangePlan, ChangeTabs } from '../shared/panels/changeTabs';
import { runInWindow } from '../shared/runInWindow';
import type { Services } from '../shared/services';
import { askForHosts } from './askDiagnostics';

type Request = RepairInput & { readonly hosts: readonly string[] };
type RepairTabs = ChangeTabs<Request, RepairProgress, RepairButton>;

/** The id of its one tab. No connection can have it. */
const tabId = ':repair';
const names = optional(list(text(), 20));
const targetShape = record({
  hosts: names,
  gone: names,
  replace: names,
  from: optional(text()),
  undo: optional(flag),
  abandon: optional(flag),
});
const { title } = repairCapability;

export function createRepairTabs(services: Services): RepairTabs {
  return new ChangeTabs(services, 'repair', {
    title,
    icon: 'pulse',
    plan: (_id, request) => planRepair(services, request),
    // After a success, the same request would restore the backup again.
    requestAgain: async (_id, last) =>
      last?.run?.outcome && last.run.outcome.level !== 'bad' ? { hosts: last.request.hosts } : last?.request,
    ask: async (button, _id, request) => {
      const changed = await questions[button.id](request);
      return changed && { ...request, ...changed };
    },
  });
}

/**
 * Shows the plan of a repair. While one is being carried out, shows its progress instead.
 * @param target Can have the `hosts`, and the options of the command.
 */
export async function showRepair(tabs: RepairTabs, target: unknown): Promise<void> {
  if (tabs.showRunning(tabId)) {
    return;
  }
  const { hosts: given, gone, replace, from, undo, abandon } = targetShape(target) ? target : {};
  const hosts = given?.length ? given : await askForHosts(title);
  if (hosts) {
    await tabs.plan(tabId, { hosts, gone, replace, from, undo, abandon });
  }
}

async function planRepair(services: Services, request: Request): Promise<ChangePlan<RepairProgress, RepairButton>> {
  const { log, connections } = services;
  const { hosts, ...input } = request;
  const name = hosts.join(', ');
  const nodes = await openNodes({
    hosts,
    programs: programTools(log),
    connections: () => connections.entries,
  });
  try {
    const progress = { title: l10n.t("Diagnosing '{0}'", shortened(name)) };
    const { result } = await runInWindow(services, repairCapability, nodes, input, progress);
    return { name, change: result, close: () => nodes.close() };
  } catch (error) {
    await nodes.close();
    throw error;
  }
}

/** For each button, the question that changes the request. */
const questions: Readonly<Record<RepairButton['id'], (request: Request) => Promise<Partial<Request> | undefined>>> = {
  hosts: async ({ hosts: known }) => {
    const hosts = await askForHosts(title, known);
    return hosts && { hosts };
  },
  gone: async request => {
    const gone = await askForMembers(
      l10n.t('The members whose machines are lost for good or were reset, or that have never started.'),
      request.gone,
    );
    return gone && { gone };
  },
  replace: async request => {
    const replace = await askForMembers(
      l10n.t('The members that have different data, or were removed.'),
      request.replace,
    );
    return replace && { replace };
  },
  from: async () => {
    const [file] = await showFileDialog({ kind: 'open', title, openLabel: l10n.t('Plan a Restore…') });
    return file && { from: file.fsPath, undo: false, abandon: false };
  },
  undo: async () => ({ undo: true, abandon: false, from: undefined }),
  abandon: async () => ({ abandon: true, undo: false, from: undefined }),
};

async function askForMembers(prompt: string, known: readonly string[] = []): Promise<string[] | undefined> {
  const answer = await showInputBox({ title, prompt, value: known.join() });
  return answer?.split(/[\s,]+/).filter(Boolean);
}
