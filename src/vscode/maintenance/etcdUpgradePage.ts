import { basename, join } from 'node:path';
import * as l10n from '@vscode/l10n';
import { etcdUpgradeCapability } from '#capabilities/maintenance/index';
import { newestEtcdText } from '#capabilities/newestReleaseTexts';
import { withFilePurpose } from '#core/base/regularFile';
import { readTextFile } from '#core/base/textFile';
import { minorNumberOf } from '#core/base/version';
import type { ConnectionConfiguration } from '#core/connections/connectionConfiguration';
import { collectMembers } from '#core/health/collectMembers';
import { newestEtcdReleases } from '#core/health/etcdReleases';
import type { ClusterFacts } from '#core/health/healthFacts';
import { clusterRelease, type MemberConfiguration, upgradeTargets } from '#core/operations/checkEtcdUpgrade';
import { type MemberRecords, readMemberRecords } from '#core/operations/memberRecords';
import { shortened } from '#report/messageText';
import { temporaryFolder } from '#sources/files/temporaryFolder';
import { liveStore } from '../shared/connections/connectedSource';
import { showInformationMessage, showQuickPick, withCancellableProgress } from '../shared/dialogs/dialogs';
import { showFileDialog } from '../shared/dialogs/fileDialog';
import { capabilityPage } from '../shared/panels/capabilityPage';
import type { Services } from '../shared/services';

/** Bytes. A manifest has a few thousand. */
const maxFile = 1024 * 1024;

/** Asks for a release of etcd, and shows what would go wrong if the members changed to it. */
export function etcdUpgradePage(services: Services) {
  return capabilityPage(services, etcdUpgradeCapability, {
    icon: 'versions',
    outdatedBy: ['members'],
    exported: { title: l10n.t('Export the Upgrade Check'), suffix: 'etcd-upgrade' },
    savedAs: 'etcdUpgrade',
    progressTitle: name => l10n.t("Checking the members of '{0}'", name),
    ask: async ({ configuration }) => {
      const facts = await readMembers(services, configuration);
      const release = await chooseTarget(`${etcdUpgradeCapability.title}: ${shortened(configuration.name)}`, facts);
      return release === undefined ? undefined : { release };
    },
    act: async (button, { input, result, rerun }) => {
      if (button.id === 'checkDatabases') {
        await rerun({ records: await readRecords(services, result.configuration) });
        return;
      }
      const files = await chosenFiles();
      if (files.length > 0) {
        await rerun({ files: [...(input.files ?? []), ...files] });
      }
    },
  });
}

async function readMembers({ connections }: Services, { id, name }: ConnectionConfiguration): Promise<ClusterFacts> {
  const store = await liveStore(connections, id);
  const title = l10n.t("Checking the members of '{0}'", shortened(name));
  return withCancellableProgress(title, (_report, signal) => collectMembers(store, { isBrief: true, signal }));
}

/** Asks for the release. Returns undefined, with a message, if none is possible. */
async function chooseTarget(title: string, facts: ClusterFacts): Promise<string | undefined> {
  const from = clusterRelease(facts);
  if (from === undefined) {
    void showInformationMessage(l10n.t('No member reported its release. Run a health check to find out why.'));
    return undefined;
  }
  const targets = upgradeTargets(facts);
  if (targets.length === 0) {
    const sentence = l10n.t('No release of etcd is known to which etcd {0} can change.', from);
    void showInformationMessage(`${sentence} ${newestEtcdText(from)}`);
    return undefined;
  }
  const items = targets.map(label => ({
    label,
    description: minorNumberOf(label) > minorNumberOf(from) ? l10n.t('upgrade') : l10n.t('downgrade'),
  }));
  const placeHolder = l10n.t(
    'The members run etcd {0}: choose the release to change to. etcdscope knows releases up to {1}',
    from,
    newestEtcdReleases[0].join('.'),
  );
  return (await showQuickPick(items, { title, placeHolder }))?.label;
}

async function chosenFiles(): Promise<readonly MemberConfiguration[]> {
  const files = await showFileDialog({
    kind: 'open',
    title: l10n.t('Choose the Manifests, Unit Files or Configuration Files of the Members'),
    openLabel: l10n.t('Check'),
    canSelectMany: true,
  });
  return Promise.all(
    files.map(async ({ fsPath }) => ({
      source: basename(fsPath),
      text: await withFilePurpose('etcdConfiguration', readTextFile(fsPath, maxFile, { isLossy: true })),
    })),
  );
}

async function readRecords(
  { connections }: Services,
  { id, name }: ConnectionConfiguration,
): Promise<readonly MemberRecords[]> {
  const store = await liveStore(connections, id);
  const title = l10n.t("Reading the databases of '{0}'", shortened(name));
  return withCancellableProgress(title, async (report, signal) => {
    const folder = await temporaryFolder();
    try {
      return await readMemberRecords(store, join(folder.path, 'snapshot.db'), {
        signal,
        onProgress: (share, source) => report({ share, step: shortened(source) }),
      });
    } finally {
      await folder.remove();
    }
  });
}
