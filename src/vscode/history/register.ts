import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import type { Disposable } from '#core/base/disposable';
import { commands } from '#manifest/commands';
import { keyScheme } from '#manifest/ids';
import { numberText } from '#report/messageText';
import { registerCommand } from '../shared/commandRegistry';
import { registerReport, registerTabs } from '../shared/panels/registerTabs';
import type { Services } from '../shared/services';
import { isConnectionTarget } from '../shared/targets/keyTarget';
import { announceLongReplays } from './longReplays';

const load = () => import('.');

/** Registers History, the keyspace at an earlier revision, and why an object is unhealthy. */
export function register(services: Services): Disposable {
  return vscode.Disposable.from(
    announceLongReplays(services),
    registerCommand(services, commands.showHistory, async target => (await load()).showHistory(target)),
    registerTabs(services, 'revisions', async () => new (await load()).KeyHistories(services), {
      showKeyHistory: (histories, target) => histories.show(target),
    }),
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
    registerReport(services, 'whatChanged', 'timeline', async () => (await load()).whatChangedPage(services)),
    registerReport(services, 'whyUnhealthy', 'why', async () => (await load()).whyPage(services)),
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
