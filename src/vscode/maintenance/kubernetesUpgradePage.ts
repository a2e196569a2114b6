import * as l10n from '@vscode/l10n';
import { kubernetesUpgradeCapability, nodeRelease } from '#capabilities/maintenance/index';
import { newestKubernetesText } from '#capabilities/newestReleaseTexts';
import { minorNumberOf } from '#core/base/version';
import { findRegistries } from '#core/health/findRegistries';
import { isUnknownKubernetesRelease, listKubernetesTargets } from '#core/inspection/kubernetesReleases';
import { shortened } from '#report/messageText';
import { showQuickPick } from '../shared/dialogs/dialogs';
import { capabilityPage } from '../shared/panels/capabilityPage';
import type { Services } from '../shared/services';
import { pickObject } from './pickObject';

/** Asks for a release of Kubernetes, and shows which stored objects it cannot read. */
export function kubernetesUpgradePage(services: Services) {
  return capabilityPage(services, kubernetesUpgradeCapability, {
    icon: 'versions',
    outdatedBy: ['keys'],
    exported: { title: l10n.t('Export the Upgrade Check'), suffix: 'kubernetes-upgrade' },
    savedAs: 'kubernetesUpgrade',
    progressTitle: name => l10n.t("Reading the API versions of all objects in '{0}'", name),
    ask: async ({ reader, configuration }) => {
      const current = await nodeRelease(reader, (await findRegistries(reader)).found);
      const title = `${kubernetesUpgradeCapability.title}: ${shortened(configuration.name)}`;
      const release = await chooseRelease(title, current);
      return release === undefined ? undefined : { release };
    },
    act: (button, { connectionId }) => pickObject(connectionId, button),
  });
}

/** Asks for the target release. The first one is that after the release of the nodes. */
async function chooseRelease(title: string, current: string | undefined): Promise<string | undefined> {
  const next = current === undefined ? undefined : `1.${minorNumberOf(current) + 1}`;
  const items = listKubernetesTargets(current).map(label => ({
    label,
    ...(label === next && { description: l10n.t('follows the release of the nodes') }),
    ...(label === current && { description: l10n.t('the release of the nodes') }),
    ...(isUnknownKubernetesRelease(label) && { detail: newestKubernetesText() }),
  }));
  const placeHolder = l10n.t('Choose the release that you want to upgrade to');
  return (await showQuickPick(items, { title, placeHolder }))?.label;
}
