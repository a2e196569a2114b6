/** Free Space: shows the plan in a tab, and asks for what it needs. */

import * as l10n from '@vscode/l10n';
import {
  type FreeSpaceButton,
  type FreeSpaceInput,
  forgottenFreeSpaceView,
  freeSpaceCapability,
  type PlanProgress,
} from '#capabilities/maintenance/index';
import { shortened } from '#report/messageText';
import { connectedCluster, liveStore } from '../../shared/connections/connectedSource';
import { chooseCluster } from '../../shared/dialogs/chooseConnection';
import { showInputBox } from '../../shared/dialogs/dialogs';
import { ChangeTabs } from '../../shared/panels/changeTabs';
import { runInWindow } from '../../shared/runInWindow';
import type { Services } from '../../shared/services';
import { askHistoryToKeep } from './historyQuestion';

const gibibyte = 1024 ** 3;

type FreeSpaceTabs = ChangeTabs<FreeSpaceInput, PlanProgress, FreeSpaceButton>;

export function createFreeSpaceTabs(services: Services): FreeSpaceTabs {
  const { connections } = services;
  return new ChangeTabs(services, 'freeSpace', {
    icon: 'archive',
    forgottenView: forgottenFreeSpaceView,
    plan: async (connectionId, input) => {
      const source = await connectedCluster(connections, connectionId);
      const { name } = source.configuration;
      const title = l10n.t("Checking what fills '{0}'", shortened(name));
      const { result } = await runInWindow(services, freeSpaceCapability, source, input, { title });
      return { name, connectionId, change: result };
    },
    // What the user has entered applies to one run.
    requestAgain: async (_connectionId, last) => (last && !last.run ? last.request : {}),
    ask: async (button, connectionId, input) => {
      if (button.id === 'keepHistory') {
        const kept = await askHistoryToKeep(await liveStore(connections, connectionId), l10n.t('Keep History'));
        return kept && { ...kept, quotaBytes: input.quotaBytes };
      }
      const quotaBytes = await askQuota();
      return quotaBytes === undefined ? undefined : { ...input, quotaBytes };
    },
  });
}

/** Shows what can be freed in a cluster. While that is being done, shows its progress instead. */
export async function showFreeSpace(services: Services, tabs: FreeSpaceTabs, target: unknown): Promise<void> {
  const connection = await chooseCluster(services, target, freeSpaceCapability.title);
  if (connection) {
    await tabs.plan(connection.configuration.id, {});
  }
}

/** Returns bytes; undefined if the user closes the question. */
async function askQuota(): Promise<number | undefined> {
  const typed = await showInputBox({
    title: l10n.t('Quota of the Members'),
    prompt: l10n.t(
      'Enter the value of --quota-backend-bytes in GiB, the smallest one of all members. Without this option it is 2.',
    ),
    validateInput: text => (Number(text) > 0 ? undefined : l10n.t('Enter a number greater than 0.')),
  });
  return typed === undefined ? undefined : Math.ceil(Number(typed) * gibibyte);
}
