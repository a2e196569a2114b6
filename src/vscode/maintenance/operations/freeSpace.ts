import * as l10n from '@vscode/l10n';
import {
  type FreeSpaceChoices,
  freeSpaceActions,
  freeSpaceTexts,
  makeFreeSpacePlan,
} from '../../../capabilities/maintenance';
import type { Disposable } from '../../../core/base/disposable';
import type { FreeSpacePlan } from '../../../core/operations';
import { shortened } from '../../../report/messageText';
import { liveStore } from '../../shared/connections/connectedSource';
import { chooseCluster } from '../../shared/dialogs/chooseConnection';
import { showInputBox } from '../../shared/dialogs/dialogs';
import type { Services } from '../../shared/services';
import { askHistoryToKeep } from './historyQuestion';
import { OperationTabs } from './operationTabs';

const gibibyte = 1024 ** 3;

/** Plans how to free space in a cluster, shows the plan in a tab, and carries it out there. */
export class FreeSpace implements Disposable {
  readonly tabs: OperationTabs<FreeSpacePlan>;
  /** What the user has entered, by connection ID. */
  private readonly options = new Map<string, FreeSpaceChoices>();

  constructor(private readonly services: Services) {
    this.tabs = new OperationTabs(services, {
      panel: 'freeSpace',
      icon: 'archive',
      title: name => l10n.t('Free Space: {0}', name),
      ...freeSpaceTexts,
      act: async (action, { connectionId, name }) => {
        if (action === freeSpaceActions.keepHistory) {
          await this.askHistory(connectionId, name);
        } else if (action === freeSpaceActions.enterQuota) {
          await this.askQuota(connectionId, name);
        } else {
          if (this.tabs.stateOf(connectionId)?.phase === 'ended') {
            this.options.delete(connectionId);
          }
          await this.plan(connectionId, name);
        }
      },
    });
  }

  /** Shows what can be freed in a cluster. While that is being done, shows its progress instead. */
  async show(target: unknown): Promise<void> {
    const connection = await chooseCluster(this.services, target, l10n.t('Free Space'));
    if (connection) {
      this.options.delete(connection.configuration.id);
      await this.plan(connection.configuration.id, connection.configuration.name);
    }
  }

  dispose(): void {
    this.tabs.dispose();
  }

  /** @param more What the user has entered for this plan. */
  private plan(id: string, name: string, more: FreeSpaceChoices = {}): Promise<void> {
    const options = { ...this.options.get(id), ...more };
    this.options.set(id, options);
    const progress = l10n.t("Checking what fills '{0}'", shortened(name));
    return this.tabs.plan({ id, name }, progress, (store, signal) => makeFreeSpacePlan(store, options, signal));
  }

  private async askHistory(connectionId: string, name: string): Promise<void> {
    const store = await liveStore(this.services.connections, connectionId);
    const kept = await askHistoryToKeep(store, l10n.t('Keep History'));
    if (kept) {
      await this.plan(connectionId, name, { kept });
    }
  }

  private async askQuota(connectionId: string, name: string): Promise<void> {
    const typed = await showInputBox({
      title: l10n.t('Quota of the Members'),
      prompt: l10n.t(
        'Enter the value of --quota-backend-bytes in GiB, the smallest one of all members. Without this option it is 2.',
      ),
      validateInput: text => (Number(text) > 0 ? undefined : l10n.t('Enter a number greater than 0.')),
    });
    if (typed !== undefined) {
      await this.plan(connectionId, name, { quota: Number(typed) * gibibyte });
    }
  }
}
