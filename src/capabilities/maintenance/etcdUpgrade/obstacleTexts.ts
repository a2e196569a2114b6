import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import type { EtcdUpgradeReport, UpgradeObstacle } from '#core/operations/checkEtcdUpgrade';
import type { RefusedFlag } from '#core/operations/etcdFlags';
import { counted } from '#report/foundObjects';
import { type KubernetesPresence, withKubernetesAdvice } from '#report/kubernetesAdvice';
import { nameText } from '#report/messageText';
import { nameCommand } from '#report/nameCommand';
import { type Prose, paragraph, prose, type ReportFinding } from '#report/reportView';
import type { Level } from '#report/verdict';

interface Texts {
  readonly level: Level;
  readonly title: string;
  readonly text: string;
  readonly inKubernetes?: string;
  readonly items?: readonly Prose[];
  readonly action?: ReportFinding['action'];
}

/** Returns the finding for an obstacle. */
export function obstacleFinding(
  obstacle: UpgradeObstacle,
  report: EtcdUpgradeReport,
  hasKubernetes?: KubernetesPresence,
): ReportFinding {
  const { level, title, text, inKubernetes, items = [], action } = textsOf(obstacle, report);
  const paragraphs = [paragraph(withKubernetesAdvice(hasKubernetes, text, inKubernetes))];
  return { level, title, items, paragraphs, commands: [], ...(action && { action }) };
}

function textsOf(obstacle: UpgradeObstacle, { from, to, isDowngrade }: EtcdUpgradeReport): Texts {
  const checkHealth = { id: 'runHealthCheck', label: l10n.t('Run Health Check') } as const;
  switch (obstacle.id) {
    case 'noTarget':
      return {
        level: 'bad',
        title: l10n.t('There is no known direct way from etcd {from} to {to}', { from, to }),
        text: presentItems([
          l10n.t('etcd changes by one minor release at a time, and completes each change first.'),
          obstacle.targets.length > 0 && l10n.t('The listed releases are the targets that etcdscope knows.'),
        ]).join(' '),
        items: namesOf(obstacle.targets),
      };
    case 'unknownRelease':
      return {
        level: 'information',
        title: l10n.t('etcdscope does not know etcd {0} yet', obstacle.release),
        text: l10n.t(
          'It cannot say which flags, steps or known issues apply. Update etcdscope, or follow the upgrade guide on etcd.io. So far, etcd has supported changing only one minor release at a time.',
        ),
      };
    case 'unknownPatch':
      return {
        level: 'information',
        title: l10n.t('etcdscope does not know etcd {0} yet', nameText(obstacle.release)),
        text: l10n.t(
          'Its known issues can affect the change, and the target can have a newer patch release too. Update etcdscope, or read the changelog of etcd.',
        ),
      };
    case 'membersUnknown':
      return {
        level: 'bad',
        title: l10n.t('The list of members is unknown'),
        text: l10n.t('The user of the connection may not have the permission to read it, or a gRPC proxy hides it.'),
      };
    case 'noQuorum':
      return {
        level: 'bad',
        title: l10n.t('The cluster has no quorum'),
        text: l10n.t('Repair the cluster first. A different release of etcd does not bring the quorum back.'),
        action: checkHealth,
      };
    case 'unreachable':
      return {
        level: 'bad',
        title: counted(obstacle.members.length, l10n.t('1 member cannot be reached'), count =>
          l10n.t('{count} members cannot be reached', { count }),
        ),
        text: l10n.t(
          'Each member is stopped for its replacement. If one is already down, the cluster can lose its quorum. Its release is unknown, too.',
        ),
        items: namesOf(obstacle.members),
        action: checkHealth,
      };
    case 'unknown':
      return {
        level: 'warning',
        title: counted(obstacle.members.length, l10n.t('The state of 1 member is unknown'), count =>
          l10n.t('The state of {count} members is unknown', { count }),
        ),
        text: l10n.t(
          'This connection does not lead to it, or the user may not read its status. Add the endpoints of all members, or their ssh hosts if they listen only on their own nodes, and use a user with the role root. Then check again.',
        ),
        items: namesOf(obstacle.members),
        action: checkHealth,
      };
    case 'alarm':
      return alarmTexts(obstacle);
    case 'learners':
      return {
        level: 'warning',
        title: counted(obstacle.members.length, l10n.t('1 member is a learner'), count =>
          l10n.t('{count} members are learners', { count }),
        ),
        text: l10n.t('Complete the change of members first: promote the learner, or remove it.'),
        items: namesOf(obstacle.members),
        action: { id: 'promoteMember', label: l10n.t('Promote Member…') },
      };
    case 'downgradeRunning':
      return {
        level: isDowngrade ? 'information' : 'bad',
        title: l10n.t('A downgrade to {target} is under way', { target: nameText(obstacle.target) }),
        text: isDowngrade
          ? l10n.t('Continue with the members that are still to be replaced.')
          : l10n.t('Complete it, or cancel it with `etcdctl downgrade cancel`.'),
      };
    case 'singleMember':
      return {
        level: 'information',
        title: l10n.t('The cluster has a single member'),
        text: l10n.t('It is down while the member restarts.'),
        inKubernetes: l10n.t('In Kubernetes, the API server then does not respond.'),
      };
    case 'outdated':
      return {
        level: 'bad',
        title: l10n.t('Update all members to {required} or newer first', { required: obstacle.required }),
        text: l10n.t(
          'The upgrade guide of etcd requires it: earlier releases have bugs that only appear during the upgrade. The newest known release is {newest}.',
          { newest: obstacle.newest },
        ),
        items: namesOf(obstacle.members),
      };
    case 'authenticationFormat':
      return {
        level: 'warning',
        title: l10n.t('With authentication enabled, the members cannot be replaced one by one'),
        text: l10n.t(
          'etcd 3.5 stores changes of users and roles in a different format than 3.4. Disable authentication during the upgrade.',
        ),
      };
    case 'firstReleases':
      return {
        level: 'warning',
        title: l10n.t('Do not install etcd 3.7.0 to 3.7.3'),
        text: l10n.t(
          'They can fail to start on a member that comes from earlier releases, because of old records in its write-ahead log. 3.7.4 fixes this. Check which release your tools install.',
        ),
        inKubernetes: l10n.t(
          'For example, kubeadm 1.37.0 installs 3.7.0 by default, and kubeadm 1.38.0 installs 3.7.3.',
        ),
      };
    case 'noSettings':
      return {
        level: 'warning',
        title: l10n.t('No settings of etcd were found in {source}', { source: nameText(obstacle.source) }),
        text: l10n.t('Choose the file that starts etcd, or the configuration file that it reads.'),
      };
    case 'flags':
      return flagTexts(obstacle, to);
    case 'records':
      return recordTexts(obstacle, to);
  }
}

function alarmTexts({ alarm, members }: Extract<UpgradeObstacle, { id: 'alarm' }>): Texts {
  const facts = {
    level: 'bad',
    title: l10n.t('The alarm {alarm} is raised', { alarm }),
    items: namesOf(members),
  } as const;
  return alarm === 'NOSPACE'
    ? {
        ...facts,
        text: l10n.t(
          'etcd accepts no writes until the alarm is disarmed. Run {0} to see whether more than that is needed.',
          nameCommand('free-space'),
        ),
        action: { id: 'freeSpace', label: l10n.t('Free Space…') },
      }
    : {
        ...facts,
        text: l10n.t('The members disagree about their data. Repair the cluster first.'),
        action: { id: 'runHealthCheck', label: l10n.t('Run Health Check') },
      };
}

function flagTexts({ source, flags }: Extract<UpgradeObstacle, { id: 'flags' }>, to: string): Texts {
  const isFatal = flags.some(flag => flag.isFatal);
  const facts = { source: nameText(source), to };
  return {
    level: isFatal ? 'bad' : 'warning',
    title: isFatal
      ? l10n.t('etcd {to} does not start with the flags of {source}', facts)
      : l10n.t('etcd {to} ignores settings of {source}', facts),
    text:
      to === '3.5'
        ? l10n.t('Change them when you replace the member.')
        : l10n.t('Change them before you replace the member. Its current release accepts the result, too.'),
    items: flags.map(flagItem),
  };
}

function flagItem({ name, replacement, isFatal, isOff }: RefusedFlag): Prose {
  const prefix = isFatal ? '--' : '';
  const flag = { code: `${prefix}${name}` };
  const advice =
    name === 'enable-v2' && !isOff
      ? l10n.t('has no replacement: run `etcdutl check v2store` on each member, then remove it')
      : l10n.t('has no replacement: remove it');
  return replacement === undefined ? [flag, ' ', ...prose(advice)] : [flag, ' → ', { code: `${prefix}${replacement}` }];
}

function recordTexts(
  { source, removed, missing, learners }: Extract<UpgradeObstacle, { id: 'records' }>,
  to: string,
): Texts {
  const named = (members: readonly { readonly name?: string; readonly id: bigint }[], text: string): readonly Prose[] =>
    members.map(({ name, id }) => [{ code: nameText(name || id.toString(16)) }, ` ${text}`]);
  return {
    level: 'bad',
    title: l10n.t('The database of {source} lists different members', { source: nameText(source) }),
    text: l10n.t(
      'etcd {to} takes its members from there. Update all members to the newest release of their current version, which corrects the list when it starts, and check again.',
      { to },
    ),
    items: [
      ...named(removed, l10n.t('was removed, and would return')),
      ...named(missing, l10n.t('would be missing')),
      ...named(learners, l10n.t('would become a learner')),
    ],
  };
}

function namesOf(members: readonly string[]): readonly Prose[] {
  return members.map((name): Prose => [{ code: nameText(name) }]);
}
