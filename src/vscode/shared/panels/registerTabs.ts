import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { isRecord } from '#core/base/collections';
import type { Disposable } from '#core/base/disposable';
import { isLaterVersion } from '#core/base/storedFormats';
import type { CommandName } from '#manifest/commands';
import { panels } from '#manifest/ids';
import type { Button } from '#report/buttons';
import { shortened } from '#report/messageText';
import { onFirstUse, registerCommands } from '../commandRegistry';
import { showInformationMessage } from '../dialogs/dialogs';
import type { Services } from '../services';
import type { PanelName } from './pageList';
import type { ReportKind } from './reportTabs';

interface RestorableTabs {
  /**
   * Takes over a tab that VS Code reopens after a reload, when it is first shown. If this returns false, the tab
   * closes.
   * @param kept The state that the panel has saved. It is not validated.
   */
  restore(tab: vscode.WebviewPanel, kept: unknown): boolean | Promise<boolean>;
}

/** The object that manages the tabs of one kind, directly or through `tabs`. */
type TabOwner = Disposable & (RestorableTabs | { readonly tabs: RestorableTabs });

/** Loads the owner of each page, by the name of the page. */
const owners = new Map<unknown, () => Promise<TabOwner>>();

/** Registers a command that shows its result in a tab. The code loads on first use. */
export function registerReport<T, Own extends Button>(
  services: Services,
  command: CommandName,
  name: PanelName,
  loadKind: () => Promise<ReportKind<T, Own>>,
): Disposable {
  const create = async () => {
    const [{ ReportTabs }, kind] = await Promise.all([import('./reportTabs'), loadKind()]);
    return new ReportTabs(services, name, kind);
  };
  return registerTabs(services, name, create, {
    [command]: (tabs: Awaited<ReturnType<typeof create>>, target: unknown, selected: unknown) =>
      tabs.run(target, selected),
  });
}

/**
 * Registers tabs of one kind, and their commands. Their owner is created when the first of them is needed, or by
 * `load`.
 */
export function registerTabs<Owner extends TabOwner>(
  services: Services,
  name: PanelName,
  create: () => Promise<Owner>,
  handlers: { readonly [Name in CommandName]?: (owner: Owner, ...args: readonly unknown[]) => unknown },
): Disposable & { load(): Promise<Owner> } {
  const owner = onFirstUse(create);
  const names = Object.keys(handlers) as CommandName[];
  const registered = registerCommands(services, names, async (command, ...args) =>
    handlers[command]?.(await owner.get(), ...args),
  );
  owners.set(name, owner.get);
  return Object.assign(vscode.Disposable.from(registered, owner), { load: owner.get });
}

/** Restores the tabs of an earlier window, each with the page that it showed last. */
export function restoreTabs({ log }: Pick<Services, 'log'>): Disposable {
  const restore = async (tab: vscode.WebviewPanel, state: unknown) => {
    const { page, kept } = isRecord(state) ? state : {};
    const owner = await owners.get(page)?.();
    return owner && ('restore' in owner ? owner : owner.tabs).restore(tab, kept);
  };
  const deserializeWebviewPanel = async (tab: vscode.WebviewPanel, state: unknown) => {
    const title = shortened(tab.title);
    if (isLaterVersion('tabs', state)) {
      // The tab stays open, because closing it would erase its state.
      void showInformationMessage(l10n.t("'{0}' is from a later version of etcdscope. Update etcdscope.", title));
    } else if (!(await restore(tab, state).catch(error => log.error('Restoring a tab', error)))) {
      tab.dispose();
      void showInformationMessage(
        l10n.t("'{0}' could not be restored and was closed. Its connection may have been removed.", title),
      );
    }
  };
  return vscode.Disposable.from(
    ...Object.values(panels).map(type =>
      vscode.window.registerWebviewPanelSerializer(type, { deserializeWebviewPanel }),
    ),
  );
}
