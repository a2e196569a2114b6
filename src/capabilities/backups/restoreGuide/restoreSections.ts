/** The numbered steps of a restore plan. */

import { join } from 'node:path';
import * as l10n from '@vscode/l10n';
import { groupBy } from '#core/base/collections';
import { isLoopbackUrl } from '#core/base/localAddresses';
import { assumeSetup, distributionOf } from '#core/nodes/distributions';
import { setupPlaceholders } from '#core/nodes/nodeSetup';
import { type NodeStep, nameRun } from '#core/nodes/nodeStep';
import { chooseRevision, type RestoreInput, type RestorePhase, restorePhases } from '#core/nodes/planRestore';
import { hostOfUrl } from '#core/nodes/urlParts';
import { findDatabaseRelease, type SnapshotMember } from '#core/snapshot/snapshotDescription';
import { printPhases } from '#report/printSteps';
import { prose, type ReportSection } from '#report/reportView';
import type { ClusterRestoreGuide } from './clusterRestoreGuide';
import { describeSystem, type PhaseText } from './systemTexts';

/** Returns a section for each phase, with a block for each machine. */
export function restoreSections(guide: ClusterRestoreGuide): readonly ReportSection[] {
  const { system, folder, fileName, sources, description, cluster, hasKubernetes, keyNames = [], madeAt } = guide;
  const run = nameRun(madeAt);
  const nodes = assumeNodes(guide);
  const { revision, totalSize: bytes } = description.status;
  const minRevision = chooseRevision(cluster && cluster.revision > revision ? cluster.revision : revision, madeAt);
  const bump = minRevision - revision;
  const isRebuilt = !isUsableAsItIs(guide);
  const file = join(folder, isRebuilt ? `restore-${run}.db` : fileName);
  const distribution = distributionOf(guide);
  const steps = distribution.planRestore({
    nodes,
    apiServers: hasKubernetes || !distribution.isPlainEtcd ? nodes : [],
    file,
    needs: { bytes, release: findDatabaseRelease(description), keyNames },
    bump: isRebuilt ? undefined : bump,
    minRevision,
  });
  const rebuilding: NodeStep = { kind: 'rebuild', node: nodes[0], file, sources, bump };
  const texts = { ...phaseTexts(guide), ...describeSystem(system).phases };
  const phases = [
    { ...rebuildText(guide), steps: isRebuilt ? [rebuilding] : [] },
    ...restorePhases.map(phase => ({
      ...texts[phase],
      steps: [...groupBy(steps[phase] ?? [], ({ node }) => node).values()].flat(),
    })),
  ].filter(phase => phase.steps.length > 0);
  const blocks = printPhases(
    phases.map(phase => phase.steps),
    run,
  );
  return [...phases, ...lastTexts(guide)].map(({ title, text }, index) => ({
    title: `${index + 1}. ${title}`,
    // A new plan begins without ticks.
    taskId: `${madeAt} ${index}`,
    text: prose(text),
    commands: blocks[index] ?? [],
  }));
}

/** Only etcdutl raises the revision, and etcd 3.4 has none. Alarms and a downgrade would be restored too. */
function isUsableAsItIs({ system, isPlainFile, description }: ClusterRestoreGuide): boolean {
  const { digest, alarms, downgradeTarget } = description;
  const hasEtcdutl = distributionOf({ system }).raisesRevision && findDatabaseRelease(description) !== '3.4';
  return hasEtcdutl && isPlainFile && digest === 'right' && alarms.length === 0 && downgradeTarget === undefined;
}

/** Returns the voting members that are not gone, or else the learners. */
export function chooseMembers({ cluster, description, gone = [] }: ClusterRestoreGuide): readonly SnapshotMember[] {
  const remaining = (cluster?.members ?? description.members).filter(member => !gone.includes(labelMember(member)));
  const voters = remaining.filter(({ isLearner }) => !isLearner);
  return (voters.length > 0 ? voters : remaining).toSorted((a, b) => labelMember(a).localeCompare(labelMember(b)));
}

export function labelMember({ name, id }: SnapshotMember): string {
  return name || id.toString(16);
}

/** A loopback address would lead to the user's own machine, or with talosctl to any node. */
export function hostOfMember({ peerUrls: [url = ''] }: SnapshotMember): string {
  return isLoopbackUrl(url) ? setupPlaceholders.host : hostOfUrl(url);
}

function assumeNodes(guide: ClusterRestoreGuide): RestoreInput['nodes'] {
  const { system, dataDirectory } = guide;
  const [first = assumeSetup(system, { host: 'NODE', dataDirectory }), ...others] = chooseMembers(guide).map(
    (member, index) => {
      const { peerUrls, clientUrls } = member;
      return assumeSetup(system, {
        host: hostOfMember(member),
        name: /^\w[^,=\s]*$/.test(labelMember(member)) ? labelMember(member) : `member-${index + 1}`,
        peerUrl: peerUrls.filter(url => !url.includes(',')).join(),
        dataDirectory,
        endpoint: distributionOf({ system }).isPlainEtcd ? clientUrls[0] : undefined,
      });
    },
  );
  return [first, ...others];
}

function rebuildText({ isCertain }: ClusterRestoreGuide): PhaseText {
  const purpose = l10n.t('The new file is unpacked, has a digest and a raised revision, and has no alarms.');
  const ofMember = l10n.t(
    'No etcd may use the data directory. Add --from for each backup, and for the data directory of each other member. Read what is not certain before you continue.',
  );
  return {
    title: l10n.t('Write the snapshot to restore'),
    text: isCertain === undefined ? purpose : `${purpose} ${ofMember}`,
  };
}

function phaseTexts({ hasKubernetes, system }: ClusterRestoreGuide): Readonly<Record<RestorePhase, PhaseText>> {
  const ifReady = l10n.t('Continue only if the step before has succeeded on ALL machines.');
  const clients = hasKubernetes
    ? l10n.t('First stop the API servers on other machines, if there are any.')
    : l10n.t('First stop the applications that use etcd.');
  return {
    copy: { title: l10n.t('Copy the snapshot'), text: l10n.t('Use the names under which ssh knows the machines.') },
    prepare: {
      title: l10n.t('Prepare and check each machine'),
      text: l10n.t('This keeps a copy of the logs, and checks what the restore requires. etcd keeps running.'),
    },
    stop: {
      title: l10n.t('Stop every member'),
      text: distributionOf({ system }).isPlainEtcd ? `${ifReady} ${clients}` : ifReady,
    },
    replace: {
      title: l10n.t('Start with the restored data'),
      text: `${ifReady} ${l10n.t('The old data is kept. Delete it only when everything works again.')}`,
    },
    join: {
      title: l10n.t('Let the other servers join again'),
      text: l10n.t('Only if the first server has the restored data, and one after the other.'),
    },
    resume: {
      title: hasKubernetes ? l10n.t('Check the data, and start the API servers') : l10n.t('Check the data'),
      text: l10n.t('A member serves as soon as a majority has started.'),
    },
    verify: { title: l10n.t('Wait until kubectl works'), text: '' },
  };
}

function lastTexts({ system, hasKubernetes }: ClusterRestoreGuide): readonly PhaseText[] {
  const { lastStep } = describeSystem(system);
  if (lastStep) {
    return [lastStep];
  }
  const text = l10n.t('The raised revision makes them list their objects again. Restart any that keeps old state.');
  return hasKubernetes ? [{ title: l10n.t('Check the kubelets and the operators'), text }] : [];
}
