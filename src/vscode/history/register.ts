import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { type Disposable, DisposableStore } from '../../core/base/disposable';
import type { CommandId } from '../../manifest/commands';
import { commands } from '../../manifest/commands';
import { keyScheme } from '../../manifest/ids';
import { numberText } from '../../report/numberText';
import { registerCommand, registerCommands } from '../shared/commandRegistry';
import type { Services } from '../shared/services';
import { isConnectionTarget } from '../shared/targets/keyTarget';
import type { HistoryView } from './historyView';

/** Each runs the function of its name. */
const historyCommands = ['showHistory', 'openRevision', 'compareWithPrevious', 'compareWithCurrent'] as const;

/** Registers the history of keys, and the commands that show the keyspace at an earlier revision. */
export function register(services: Services): Disposable {
  const disposables = new DisposableStore();
  let view: Promise<HistoryView> | undefined;
  const load = () => {
    view ??= import('./historyView').then(({ HistoryView }) => disposables.add(new HistoryView(services)));
    return view;
  };
  const add = (id: CommandId, handler: (target: unknown) => unknown) =>
    disposables.add(registerCommand(services, id, handler));

  add(commands.refreshHistory, async () => (await load()).refresh());
  add(commands.closeHistory, async () => (await load()).close());
  disposables.add(
    registerCommands(services, historyCommands, async (name, target) =>
      (await import('./historyCommands'))[name](services, await load(), target),
    ),
  );
  add(commands.browseAtRevision, async target =>
    (await import('./historyCommands')).browseAtRevision(services, target),
  );
  add(commands.browseNow, async target =>
    isConnectionTarget(target)
      ? services.connections.browseAt(target.connectionId, undefined)
      : (await import('./historyCommands')).browseNow(services),
  );
  disposables.add(vscode.window.registerFileDecorationProvider({ provideFileDecoration: decorationOfPast }));
  return disposables;
}

/** Marks the tabs of earlier revisions, also those that VS Code opens and names itself, such as that of a definition. */
function decorationOfPast({ scheme, query }: vscode.Uri): vscode.FileDecoration | undefined {
  const [, revision] = scheme === keyScheme ? (/^revision=(\d+)/.exec(query) ?? []) : [];
  return revision === undefined
    ? undefined
    : new vscode.FileDecoration('↺', l10n.t('as it was at revision {0}', numberText(BigInt(revision))));
}
