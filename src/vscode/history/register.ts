import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { isRecord } from '#core/base/collections';
import type { Disposable } from '#core/base/disposable';
import { commands } from '#manifest/commands';
import { keyScheme } from '#manifest/ids';
import { numberText } from '#report/messageText';
import { handleForCaller, registerCommand } from '../shared/commandRegistry';
import { registerReport, registerTabs } from '../shared/panels/registerTabs';
import type { Services } from '../shared/services';
import { isConnectionTarget } from '../shared/targets/keyTarget';
import { announceLongReplays } from './longReplays';

const load = () => import('.');

/** The commands in the context menu of a line. */
const lineCommands = [
  [commands.openKey, 'open'],
  [commands.revealInTree, 'reveal'],
  [commands.showHistory, 'showHistory'],
  [commands.copyKey, 'copyKey'],
  [commands.compareWithPrevious, 'compare'],
  [commands.compareWithCurrent, 'compareWithNow'],
  [commands.restoreRevision, 'restoreVersion'],
] as const;

/** Registers History, the keyspace at an earlier revision, and why an object is unhealthy. */
export function register(services: Services): Disposable {
  const histories = registerTabs(services, 'history', async () => new (await load()).HistoryPages(services), {
    showHistory: (pages, target) => pages.show(target, { isDeleted: false }),
    showDeletedKeys: (pages, target) => pages.show(target, { isDeleted: true }),
    // Reverting a deletion restores the key.
    revertChange: (pages, context) => Promise.all([pages.act(context, 'revert'), pages.act(context, 'restore')]),
  });
  const isCaller = (context: unknown) => isRecord(context) && context.webviewSection === 'write';
  return vscode.Disposable.from(
    announceLongReplays(services),
    histories,
    ...lineCommands.map(([id, action]) =>
      handleForCaller({ id, isCaller, handler: async context => (await histories.load()).act(context, action) }),
    ),
    registerCommand(services, commands.compareWithCurrent, async target => (await load()).compareWithCurrent(target)),
    registerCommand(services, commands.browseAtRevision, async target =>
      (await load()).browseAtRevision(services, target),
    ),
    registerCommand(services, commands.browseNow, async target =>
      isConnectionTarget(target)
        ? services.connections.browseAt(target.connectionId, undefined)
        : (await load()).browseNow(services),
    ),
    vscode.window.registerFileDecorationProvider({ provideFileDecoration: decorationOfPast }),
    registerReport(services, 'whatChanged', 'why', async () => (await load()).whyPage(services)),
    registerCommand(services, commands.whyUnhealthy, async given => {
      const object = await (await load()).chooseObject(services, given);
      return object && vscode.commands.executeCommand(commands.whatChanged, object);
    }),
    registerCommand(services, commands.openAuditLog, async target => (await load()).openAuditLog(services, target)),
  );
}

/**
 * Marks the tabs of earlier revisions, also those that VS Code opens and names itself, such as that of a definition.
 */
function decorationOfPast({ scheme, query }: vscode.Uri): vscode.FileDecoration | undefined {
  const [, revision] = scheme === keyScheme ? (/^revision=(\d+)/.exec(query) ?? []) : [];
  return revision === undefined
    ? undefined
    : new vscode.FileDecoration('↺', l10n.t('as it was at revision {0}', numberText(BigInt(revision))));
}
