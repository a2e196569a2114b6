import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import { shellWord } from '#core/base/shellQuoting';
import { distributionOf } from '#core/nodes/distributions';
import { setupPlaceholders } from '#core/nodes/nodeSetup';
import { findDatabaseRelease, isOlderRelease } from '#core/snapshot/snapshotDescription';
import { about } from '#report/buttons';
import { frontEnd } from '#report/frontEnd';
import { firstNames, keysText, nameText, numberText } from '#report/messageText';
import { nameCommand } from '#report/nameCommand';
import { untriedText } from '#report/printSteps';
import {
  againAction,
  exportAction,
  paragraph,
  prose,
  type ReportFinding,
  type ReportSection,
  type ReportView,
} from '#report/reportView';
import type { ClusterRestoreGuide } from './clusterRestoreGuide';
import { chooseMembers, hostOfMember, labelMember, restoreSections } from './restoreSections';
import { describeSystem } from './systemTexts';

const maxNamed = 9;

/** Returns the checklist for a restore. */
export function restoreGuideView(plan: ClusterRestoreGuide, name: string): ReportView {
  const { description, cluster } = plan;
  const untried = untriedText(plan.system);
  const refused = refusal(plan);
  if (refused) {
    return { title: l10n.t('Restore Plan'), facts: [name], ...refused, actions: [] };
  }
  return {
    title: l10n.t('Restore Plan'),
    facts: presentItems([
      name,
      l10n.t('revision {revision}', { revision: numberText(description.status.revision) }),
      'keys' in description.status && keysText(description.status.keys),
      cluster && l10n.t("for '{name}'", { name: cluster.name }),
    ]),
    ...(untried && { notice: [untried] }),
    verdict: withUnanswered(obstacleVerdict(plan) ?? verdict(plan), plan),
    sections: presentItems([
      lossSection(plan),
      description.isAuthEnabled && authSection(),
      needsSection(plan),
      distributionOf(plan).execution && plan.sources.length <= 1 && repairSection(plan),
      ...restoreSections(plan),
    ]),
    actions: [
      { id: exportAction, label: l10n.t('Export…') },
      { id: againAction, label: l10n.t('New Plan…') },
    ],
  };
}

function repairSection(plan: ClusterRestoreGuide): ReportSection {
  const words = [
    ...chooseMembers(plan).map(member => `--ssh ${shellWord(hostOfMember(member))}`),
    ...(plan.gone ?? []).map(name => `--gone ${shellWord(name)}`),
    `--from ${shellWord(plan.sources[0] ?? '')}`,
  ];
  const finding: ReportFinding = {
    level: 'information',
    title: l10n.t('etcdscope can carry out the steps below, through ssh. It shows its plan first'),
    items: [],
    paragraphs: [],
    commands: [`etcdscope repair ${words.join(' ')}`],
    action: { id: 'repair', label: l10n.t('Plan a Repair…'), [about]: { from: plan.sources[0] } },
  };
  return { title: l10n.t('With One Command'), findings: [finding] };
}

function needsSection(plan: ClusterRestoreGuide): ReportSection {
  const { system, description, cluster, keyNames = [], hasKubernetes } = plan;
  const { isPlainEtcd, storesEncryptionKeys } = distributionOf(plan);
  const release = findDatabaseRelease(description);
  const restored = chooseMembers(plan);
  const omitted = (cluster?.members ?? description.members).filter(member => !restored.includes(member));
  const listed = (names: readonly string[]) => firstNames(names.map(nameText), maxNamed);
  const items = [
    restored.length > 0 && describeMachines(listed(restored.map(labelMember))),
    restored.some(member => hostOfMember(member) === setupPlaceholders.host) &&
      l10n.t(
        'The address of each machine in place of {0}. Its member has only a loopback address, which names no machine.',
        setupPlaceholders.host,
      ),
    omitted.length > 0 &&
      l10n.t(
        'Not restored: {0}. Such a member can still serve the old data, so it must stay off. A learner is restored if all voting members are gone.',
        listed(omitted.map(labelMember)),
      ),
    release && l10n.t('etcd {0} or newer.', release),
    !plan.keyNames &&
      (hasKubernetes || !isPlainEtcd) &&
      l10n.t(
        'Its encryption keys are unknown, because not all values could be read. Run {0} on the file of the first step.',
        nameCommand('audit'),
      ),
    keyNames.length > 0 &&
      !storesEncryptionKeys &&
      l10n.t('An EncryptionConfiguration with these keys, and the secrets that they had then: {0}.', listed(keyNames)),
    plan.plaintextNeed,
    description.alarms.length > 0 &&
      l10n.t(
        'The snapshot has an alarm, with which the cluster would refuse writes. The first step disarms it: {0}.',
        listed(description.alarms.map(({ alarm }) => alarm)),
      ),
    plan.chain?.time !== undefined &&
      l10n.t(
        'Incremental backups record no users, roles or TTLs. A lease that was granted after the full backup expires one hour after the restore.',
      ),
    description.downgradeTarget && l10n.t('A downgrade is enabled in the snapshot. The first step cancels it.'),
    (hasKubernetes || isPlainEtcd) && describeSystem(system).needs,
  ];
  return { title: l10n.t('What It Requires'), items: items.flatMap(item => (item ? [[item]] : [])) };
}

/** Returns why the restored cluster would fail. */
function obstacleVerdict(plan: ClusterRestoreGuide): ReportView['verdict'] | undefined {
  const { description, cluster, missingKeys = [] } = plan;
  if (plan.lacksBootstrapData) {
    return {
      level: 'bad',
      sentence: l10n.t('This is no snapshot of {0}: it has no key below /bootstrap/', distributionOf(plan).label),
      detail: l10n.t(
        'A server keeps its certificates there, and cannot start without them. Check the system and the file.',
      ),
    };
  }
  const release = findDatabaseRelease(description);
  if (release && cluster?.release && isOlderRelease(cluster.release, release)) {
    return {
      level: 'bad',
      sentence: l10n.t('The snapshot is from etcd {0}, but the cluster runs {1}', release, cluster.release),
      detail: l10n.t('Install etcd {0} first, or use an older snapshot.', release),
    };
  }
  return missingKeys.length > 0 ? { level: 'bad', ...missingKeysText(missingKeys) } : undefined;
}

export function missingKeysText(names: readonly string[]): Omit<ReportView['verdict'], 'level'> {
  return {
    sentence: l10n.t(
      'The EncryptionConfiguration cannot decrypt the snapshot: it lacks {0}',
      firstNames(names.map(nameText), maxNamed),
    ),
    detail: l10n.t('The API servers would not become ready. Add each key with the secret that it had then.'),
  };
}

/** Returns what to say instead of steps, which would stop the cluster for a restore that then fails. */
function refusal({
  fault,
  folder,
  fileName,
  isOfKine,
}: ClusterRestoreGuide): Pick<ReportView, 'verdict' | 'sections'> | undefined {
  if (isOfKine) {
    const detail = l10n.t('To restore it, stop k3s, and copy the folder server/db and the file server/token back.');
    return {
      verdict: { level: 'information', sentence: l10n.t('This is a database of k3s, not a snapshot of etcd'), detail },
      sections: [],
    };
  }
  if (!fault) {
    return undefined;
  }
  const finding: ReportFinding = {
    level: 'information',
    title: l10n.t('Use a different snapshot, or rebuild one from what is readable in this one'),
    items: [],
    paragraphs: [],
    commands: [`etcdscope snapshot rebuild rebuilt.db --from ${shellWord(`${folder}/${fileName}`)}`],
    action: { id: 'rebuildSnapshot', label: l10n.t('Rebuild Snapshot…') },
  };
  return {
    verdict: { level: 'bad', sentence: l10n.t('The backup is not usable'), detail: fault },
    sections: [{ title: l10n.t('Next'), findings: [finding] }],
  };
}

function authSection(): ReportSection {
  return {
    title: l10n.t('Authentication Is On'),
    text: prose(
      l10n.t(
        'Users, passwords and roles return as they are in the snapshot, so a restore does not reset a lost password. If that of root is lost, copy the keys into a new cluster with `etcdscope export` and `etcdscope import`, which need only the file.',
      ),
    ),
  };
}

/** Adds what the cluster was asked in vain, because the plan then relies on the snapshot alone. */
function withUnanswered(decided: ReportView['verdict'], { cluster }: ClusterRestoreGuide): ReportView['verdict'] {
  if (!cluster) {
    return decided;
  }
  const gaps = presentItems([
    !cluster.members && l10n.t('The member list could not be read, so the plan has the members of the snapshot.'),
    !cluster.hasQuorum && l10n.t("A quorum of '{name}' could not be confirmed from here.", { name: cluster.name }),
    cluster.isUncompared && l10n.t('Not checked: whether the snapshot is of this cluster.'),
    cluster.areKeysUncompared && l10n.t('Not checked: whether the cluster uses the encryption keys of the snapshot.'),
    !cluster.isOther && cluster.unprovenKeys,
  ]);
  return { ...decided, detail: [decided.detail, ...gaps].join(' ') };
}

function verdict({ cluster, isCertain, system, hasKubernetes }: ClusterRestoreGuide): ReportView['verdict'] {
  if (cluster?.isOther) {
    return {
      level: 'bad',
      sentence: l10n.t("The snapshot is of a different Kubernetes cluster than '{name}'", { name: cluster.name }),
      detail: l10n.t('Their namespaces kube-system have different uids. Choose another snapshot, or another cluster.'),
    };
  }
  if (isCertain === undefined && !hasKubernetes && !distributionOf({ system }).isPlainEtcd) {
    return {
      level: 'warning',
      sentence: l10n.t('No Kubernetes cluster was found in this snapshot'),
      detail: l10n.t(
        'It lacks the namespace kube-system, so restoring it can leave the cluster empty. Check its keys first.',
      ),
    };
  }
  if (isCertain === false && !cluster?.hasQuorum) {
    return {
      level: 'warning',
      sentence: l10n.t('Not everything in this data directory is certain'),
      detail: l10n.t(
        'The step that rebuilds the snapshot lists what is not. Restore only if a majority of the members is lost for good.',
      ),
    };
  }
  if (cluster?.hasDifferentData) {
    return {
      level: 'warning',
      sentence: l10n.t('The members disagree about the data (CORRUPT alarm)'),
      detail: l10n.t(
        'Restore only if the health check finds no majority that agrees. Otherwise, replace the member that differs.',
      ),
    };
  }
  if (cluster?.hasQuorum) {
    return {
      level: 'warning',
      sentence: l10n.t("'{name}' still works: it probably needs no restore", { name: cluster.name }),
      detail: l10n.t(
        'Unless the health check finds no majority with the same data, replace a lost member instead, or restore single keys from the snapshot. Restoring the cluster discards everything that was written since.',
      ),
    };
  }
  return {
    level: 'information',
    sentence: l10n.t('Restore only if a majority of the members is lost for good'),
    detail: l10n.t('If the disks of enough members are intact, start these members instead: that loses nothing.'),
  };
}

function lossSection({ cluster, description, system }: ClusterRestoreGuide): ReportSection {
  const { revision } = description.status;
  const lost = (cluster?.revision ?? revision) - revision;
  const isSame = cluster !== undefined && !cluster.isOther && lost === 0n;
  const text = describeLoss(cluster, revision, lost, isSame);
  const { alsoLost } = describeSystem(system);
  return {
    title: l10n.t('What You Lose'),
    findings: presentItems<ReportFinding>([
      {
        level: isSame ? 'information' : 'warning',
        title: text,
        items: [],
        paragraphs: [
          paragraph(
            l10n.t('To see which keys differ, compare the snapshot with the cluster while a member still answers.'),
          ),
        ],
        commands: [],
        action: { id: 'compareWith', label: l10n.t('Compare With…') },
      },
      alsoLost !== undefined && { level: 'warning', title: alsoLost, items: [], paragraphs: [], commands: [] },
    ]),
  };
}

function describeLoss(
  cluster: ClusterRestoreGuide['cluster'],
  revision: bigint,
  lost: bigint,
  isSame: boolean,
): string {
  if (cluster === undefined) {
    return l10n.t('Everything that was written after revision {revision}.', { revision: numberText(revision) });
  }
  const name = nameText(cluster.name);
  if (lost > 0n && !cluster.isOther) {
    return l10n.t('The {count} revisions that {name} has written since.', { count: numberText(lost), name });
  }
  return isSame
    ? l10n.t('Nothing: {name} is still at the revision of the snapshot.', { name })
    : l10n.t('{name} has a different history than the snapshot.', { name });
}

/** Only the command line can leave out a machine. */
function describeMachines(members: string): string {
  return frontEnd.isTerminal
    ? l10n.t('The machines of {0}. If one is lost for good, leave it out with --gone.', members)
    : l10n.t('The machines of {0}.', members);
}
