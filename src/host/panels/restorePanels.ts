import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import type { Disposable } from '../../core/base/disposable';
import { isRecord } from '../../core/base/isRecord';
import { shortened } from '../../report/messageText';
import { showInformationMessage } from '../dialogs/dialogs';
import { type PanelName, panels } from '../ids';
import type { Services } from '../services';

/**
 * Lets a feature restore the tabs that VS Code reopens after a reload, each when it is first shown.
 * @param restore receives the data that the panel has stored, unchecked. If it returns false, the data cannot be shown
 *   and the tab closes.
 */
export function restorePanels(
  { log }: Pick<Services, 'log'>,
  name: PanelName,
  restore: (tab: vscode.WebviewPanel, kept: unknown) => Promise<boolean>,
): Disposable {
  return vscode.window.registerWebviewPanelSerializer(panels[name], {
    deserializeWebviewPanel: async (tab, state) => {
      const isRestored = await restore(tab, isRecord(state) ? state.kept : undefined).catch(error => {
        log.error(`Restoring ${name}`, error);
        return false;
      });
      if (!isRestored) {
        const title = shortened(tab.title);
        tab.dispose();
        void showInformationMessage(
          l10n.t("'{0}' could not be restored and was closed. Its connection may have been removed.", title),
        );
      }
    },
  });
}
