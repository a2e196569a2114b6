import * as l10n from '@vscode/l10n';
import { shellWord } from '../../../core/base/shellWord';
import type { SnapshotDescription } from '../../../core/snapshot';
import { keysText, nameText, numberText } from '../../../report/messageText';
import {
  againAction,
  paragraph,
  prose,
  type ReportFinding,
  type ReportSection,
  type ReportView,
} from '../../../report/reportView';
import { isCutOff } from '../status/statusReport';
import type { RestoredMember } from './restoreCommands';
import { type RestoreFacts, restoreSteps } from './restoreSteps';

/** The cluster that the snapshot is to replace. */
export interface DamagedCluster {
  readonly name: string;
  /** The highest revision that a member reported. */
  readonly revision: bigint;
  readonly hasQuorum: boolean;
  /** True if a member has the CORRUPT alarm. */
  readonly hasDifferentData?: boolean;
  /** True if the snapshot is of a different Kubernetes cluster. */
  readonly isOther: boolean;
  readonly members: readonly RestoredMember[];
}

export interface ClusterRestoreGuide
  extends Omit<RestoreFacts, 'members' | 'bump' | 'minRevision' | 'hasNoDigest' | 'isAuthEnabled'> {
  /** Of a data directory, only what the snapshot will have that is rebuilt from it. */
  readonly description: SnapshotDescription | RebuiltDescription;
  readonly rebuild?: RestoreFacts['rebuild'] & { readonly isCertain: boolean };
  readonly isOfKine?: boolean;
  /** Absent if no member answers any more. */
  readonly cluster?: DamagedCluster;
}

type RebuiltDescription = Pick<SnapshotDescription, 'members' | 'isAuthEnabled' | 'digest'> & {
  readonly status: { readonly revision: bigint };
};

export const restoreActions = { compare: 'compare', export: 'export', rebuild: 'rebuild' } as const;

/**
 * Added to the highest known revision, for writes that nobody has seen: a week at 1,500 writes per second (etcd.io, "Disaster
 * recovery").
 */
const margin = 1_000_000_000n;

/** Returns by how much the revisions of the snapshot must be raised to be higher than all that clients can remember. */
export function revisionBump({ description, cluster }: Pick<ClusterRestoreGuide, 'description' | 'cluster'>): bigint {
  const lost = (cluster?.revision ?? 0n) - description.status.revision;
  return (lost > 0n ? lost : 0n) + margin;
}

/** Returns the checklist for a restore. */
export function restoreGuideView(plan: ClusterRestoreGuide, name: string): ReportView {
  const { description, cluster } = plan;
  const facts: RestoreFacts = {
    ...plan,
    members: membersOf(plan),
    bump: revisionBump(plan),
    minRevision: description.status.revision + revisionBump(plan),
    hasNoDigest: description.digest === 'absent',
    isAuthEnabled: description.isAuthEnabled,
  };
  const refused = refusal(plan);
  if (refused) {
    return { title: l10n.t('Restore Plan'), facts: [name], ...refused, actions: [] };
  }
  return {
    title: l10n.t('Restore Plan'),
    facts: [
      name,
      l10n.t('revision {revision}', { revision: numberText(description.status.revision) }),
      ...('keys' in description.status ? [keysText(description.status.keys)] : []),
      ...(cluster ? [l10n.t("for '{name}'", { name: cluster.name })] : []),
    ],
    verdict: verdict(plan),
    sections: [
      lossSection(plan),
      ...(description.isAuthEnabled ? [authSection()] : []),
      ...restoreSteps(facts).map(
        ({ title: step, text, commands }, index): ReportSection => ({
          title: `${index + 1}. ${step}`,
          // Each plan has its own token, so a new plan begins without ticks.
          taskId: `${plan.token} ${index}`,
          text: [text],
          commands: commands.length === 0 ? [] : [commands.join('\n')],
        }),
      ),
    ],
    actions: [
      { id: restoreActions.export, label: l10n.t('Export…') },
      { id: againAction, label: l10n.t('New Plan…') },
    ],
  };
}

/** The members that are to be restored, each with a name. Learners join later. */
function membersOf({ cluster, description }: ClusterRestoreGuide): readonly RestoredMember[] {
  const members =
    cluster?.members ??
    description.members
      .filter(({ isLearner }) => !isLearner)
      .map(({ name, id, peerUrls }) => ({ name: name || id.toString(16), peerUrls }));
  // In the flag with all members, these characters would begin another one.
  const known = members.map(({ name, peerUrls }, index) => ({
    name: /[,=\s]/.test(name) ? `member-${index + 1}` : name,
    peerUrls: peerUrls.filter(url => !/[,=\s]/.test(url)),
  }));
  return known.length > 0 ? known : [{ name: l10n.t('NAME'), peerUrls: ['https://ADDRESS:2380'] }];
}

/** Returns what to say instead of steps, which would stop the cluster for a restore that then fails. */
function refusal({
  description,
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
  const fault =
    'damage' in description &&
    (isCutOff(description)
      ? 'cutOff'
      : description.damage.unreadablePages > 0 || description.digest === 'wrong' || description.extraBytes > 0);
  if (!fault) {
    return undefined;
  }
  const finding: ReportFinding = {
    level: 'information',
    title: l10n.t('Use a different snapshot, or rebuild one from what is readable in this one'),
    items: [],
    paragraphs: [],
    commands: [`etcdscope snapshot rebuild rebuilt.db --from ${shellWord(`${folder}/${fileName}`)}`],
    action: { id: restoreActions.rebuild, label: l10n.t('Rebuild Snapshot…') },
  };
  const verdict =
    fault === 'cutOff'
      ? {
          sentence: l10n.t('The snapshot is incomplete'),
          detail: l10n.t('The file ends before its database does, as after an interrupted backup.'),
        }
      : { sentence: l10n.t('The snapshot is corrupted'), detail: l10n.t('etcdutl refuses to restore this file.') };
  return { verdict: { level: 'bad', ...verdict }, sections: [{ title: l10n.t('Next'), findings: [finding] }] };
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

function verdict({ cluster, rebuild, system, hasKubernetes }: ClusterRestoreGuide): ReportView['verdict'] {
  if (cluster?.isOther) {
    return {
      level: 'bad',
      sentence: l10n.t("The snapshot is of a different Kubernetes cluster than '{name}'", { name: cluster.name }),
      detail: l10n.t('Their namespaces kube-system have different uids. Choose another snapshot, or another cluster.'),
    };
  }
  if (!rebuild && !hasKubernetes && system !== 'systemd') {
    return {
      level: 'warning',
      sentence: l10n.t('No Kubernetes cluster was found in this snapshot'),
      detail: l10n.t(
        'It lacks the namespace kube-system, so restoring it can leave the cluster empty. Check its keys first.',
      ),
    };
  }
  if (rebuild && !rebuild.isCertain && !cluster?.hasQuorum) {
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

function lossSection({ cluster, description }: ClusterRestoreGuide): ReportSection {
  const { revision } = description.status;
  const lost = (cluster?.revision ?? revision) - revision;
  const name = nameText(cluster?.name ?? '');
  const isSame = cluster !== undefined && !cluster.isOther && lost === 0n;
  const text =
    cluster === undefined
      ? l10n.t('Everything that was written after revision {revision}.', { revision: numberText(revision) })
      : lost > 0n && !cluster.isOther
        ? l10n.t('The {count} revisions that {name} has written since.', { count: numberText(lost), name })
        : isSame
          ? l10n.t('Nothing: {name} is still at the revision of the snapshot.', { name })
          : l10n.t('{name} has a different history than the snapshot.', { name });
  return {
    title: l10n.t('What You Lose'),
    findings: [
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
        action: { id: restoreActions.compare, label: l10n.t('Compare With…') },
      },
    ],
  };
}
