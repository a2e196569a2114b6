/** Causes in the data of a member, and in who the members are. */

import * as l10n from '@vscode/l10n';
import { shellWord } from '#core/base/shellQuoting';
import { currentRun, type DiagnosedCluster } from '#core/diagnosis/diagnosedCluster';
import { defaultPeerUrl, findMemberVersion } from '#core/diagnosis/findingDetails';
import { inferSetup } from '#core/diagnosis/inferSetup';
import { type KnownMember, knownMemberId, ownPeerUrl, restoreOf } from '#core/diagnosis/knownMember';
import { findExitLine } from '#core/diagnosis/memberRun';
import { areOutvoted, listLowQuotas } from '#core/diagnosis/membership';
import { distributionOf } from '#core/nodes/distributions';
import { formatInitialCluster } from '#core/nodes/nodeSetup';
import { type NodeStep, stepsOn } from '#core/nodes/nodeStep';
import { joinExisting, planJoin } from '#core/nodes/planRejoin';
import { shortened } from '#report/messageText';
import { nameCommand } from '#report/nameCommand';
import { comment } from '#report/printSteps';
import { forceNewClusterAdvice } from '#report/quorumText';
import type { CauseText, Words } from './causeText';
import { adviseOnCompetingData, writeComparison } from './competingData';
import {
  changeFlags,
  freeSpace,
  listEndpoints,
  locateMember,
  namesOfMembers,
  othersAreNewer,
  othersOf,
  rejoin,
  replace,
  restorePlanCommand,
  updatePeerUrl,
  withTools,
  writeClusterCommand,
} from './remedies';
import { describeUnusedCluster } from './storedDataTexts';

const replaced =
  (title: (names: string) => string, meaning?: () => string) =>
  (words: Words): CauseText => ({
    title: title(words.names),
    meaning: meaning?.(),
    ...replace(words.cluster, words.members, words.causes),
  });

/**
 * A restore sets the applied index to the number of members, and keeps the revision. Otherwise, each revision takes an
 * entry.
 */
function hasRestoredDatabase({ files }: KnownMember): boolean {
  return files.some(({ directory }) => {
    const database = typeof directory?.database === 'object' ? directory.database : undefined;
    const index = database?.consistentIndex;
    return database && index !== undefined && index <= 9n && database.status.revision > index;
  });
}

function unlessClusterIsUnused(describe: (words: Words) => CauseText): (words: Words) => CauseText {
  return words => describeUnusedCluster(words) ?? describe(words);
}

function describeDifferentData({ cluster, node, members, names }: Words): CauseText {
  const voters = cluster.voters ?? cluster.members;
  const danger = l10n.t(
    'Do not disarm the alarm first: clients would write based on wrong data. Save a snapshot of each member.',
  );
  if (members.length > 0 && areOutvoted(cluster, members)) {
    const isAlarmed = cluster.main?.alarms.includes('CORRUPT');
    return {
      title: l10n.t('{0} has different data than the other members', names),
      meaning: isAlarmed
        ? l10n.t('The alarm CORRUPT blocks all writes.')
        : l10n.t('Its clients can get wrong answers.'),
      remedy: l10n.t('Replace the member. It gets a new copy of the data from the others.'),
      steps: members.flatMap(member => {
        const located = locateMember(cluster, member);
        const steps = distributionOf(located.node).planRejoin({ ...located, membership: 'listed' });
        return isAlarmed ? [...steps, ...stepsOn(located.node, 'disarmAlarms')] : steps;
      }),
      danger: isAlarmed
        ? danger
        : l10n.t(
            'Do not restore a backup, and do not use --force-new-cluster: the other members agree, and still serve.',
          ),
      plan: 'members',
    };
  }
  const title = l10n.t('The members have different data');
  if (members.length > 0 || cluster.voters?.length === 2) {
    return {
      title,
      meaning: l10n.t('No majority shows which is right.'),
      remedy: adviseOnCompetingData(),
      commands: writeComparison(cluster),
      isChoice: true,
      danger: l10n.t('Do not replace a member or disarm an alarm yet: the leader can be the one with the wrong data.'),
      plan: 'restore',
    };
  }
  return {
    title,
    remedy: l10n.t(
      'Compare their hashes, replace the member that differs from the majority, then disarm the alarm. If no majority agrees, restore all from one snapshot.',
    ),
    steps: [...withTools(node), { kind: 'compareHashes', node, through: listEndpoints(cluster, voters) }],
    danger,
    plan: 'members',
  };
}

function describeSharedIdentity({ members, names, quoted }: Words): CauseText {
  return {
    title:
      members.length > 0
        ? l10n.t('{0} runs with the ID of a different member, whose peer URL is {1}', names, quoted)
        : l10n.t('Several members have the same ID'),
    meaning: l10n.t('Either a data directory was copied, or a restore was given a wrong name or peer URL.'),
    remedy: l10n.t(
      'Run {0} for all nodes, to compare their files. If a majority serves, only this member must be replaced.',
      nameCommand('diagnose --ssh'),
    ),
    danger: l10n.t('Do not restore a backup before you know that no majority serves.'),
  };
}

const keepSnapshot = () => l10n.t('Keep the snapshot, and do not start anew with empty data directories.');

export const memberCauseTexts = {
  'member-removed': ({ cluster, members, names, time }) => {
    const isListed = (member: KnownMember) =>
      othersOf(cluster, member).some(other =>
        [...member.ids].some(id => id !== knownMemberId(member) && currentRun(other)?.peerUrls.has(id)),
      );
    const steps = members.flatMap(member => rejoin(cluster, member, isListed(member) ? 'added' : 'absent'));
    const removed = time
      ? l10n.t('{0} was removed from the cluster at {1}, and starts again with its old data', names, time)
      : l10n.t('{0} was removed from the cluster, and starts again with its old data', names);
    const texts = members.every(isListed)
      ? {
          title: l10n.t('{0} was removed and added again, but starts with its old ID', names),
          remedy: l10n.t('Start it without its data, and with the state existing.'),
        }
      : {
          title: removed,
          remedy: l10n.t('Add {0} again, and start it with an empty data directory.', names),
        };
    return { ...texts, steps, danger: othersAreNewer(), plan: 'members' };
  },
  'already-bootstrapped': words => ({
    // etcd creates an empty database before it fails.
    title: words.members.some(({ position }) => (position?.revision ?? 0n) > 1n)
      ? l10n.t('{0} cannot start: it has a database, but no write-ahead log', words.names)
      : l10n.t(
          '{0} cannot start: its data directory is empty, but the cluster knows it as a member with data',
          words.names,
        ),
    meaning: l10n.t('First check that its disk is mounted and that --data-dir is right: then nothing else is needed.'),
    ...replace(words.cluster, words.members, words.causes),
  }),
  'raft-log-lost': words =>
    (words.members.some(({ files }) => files.some(({ directory }) => directory?.problem === 'logMissing'))
      ? replaced(
          names => l10n.t('The data directory of {0} has no write-ahead log', names),
          () =>
            l10n.t(
              'Check first whether it runs with --wal-dir. Then its log is in that folder, and nothing below is needed.',
            ),
        )
      : replaced(names => l10n.t('{0} has lost a part of its write-ahead log, or all of it', names)))(words),
  'db-damaged': replaced(names => l10n.t('The database file of {0} is corrupted', names)),
  'wal-damaged': replaced(names => l10n.t('The write-ahead log or a snap file of {0} is corrupted or missing', names)),
  'db-not-recoverable': words => ({
    title: l10n.t('{0} cannot start: its database is missing, or older than its write-ahead log requires', words.names),
    ...(words.members.every(hasRestoredDatabase) && words.cluster.quorum !== 'kept'
      ? {
          meaning: l10n.t(
            'The database is fresh from a restore, but the write-ahead log is the old one. Probably only the file db was copied.',
          ),
          remedy: l10n.t(
            'Move the old data directory away on each member, and use the whole directory that the restore has written.',
          ),
          danger: l10n.t('Keep the old directories: their logs have the writes after the backup.'),
          plan: 'restore',
        }
      : {
          meaning: l10n.t(
            'This happens after a power failure, or if the file db was replaced with a backup, which is no restore. The .snap.db file that etcd asks for has never existed.',
          ),
          ...replace(words.cluster, words.members, words.causes),
        }),
  }),
  'data-inconsistent': describeDifferentData,
  'corrupt-alarm-left': ({ cluster }) => ({
    title: l10n.t('The alarm CORRUPT blocks writes, although all members have the same hash now'),
    remedy: l10n.t(
      'If a member was replaced or restored for it, disarm it. Otherwise, save a snapshot of each member first.',
    ),
    commands: [writeClusterCommand(cluster, 'disarm')],
  }),
  'learner-not-started': ({ cluster, names, members }) => ({
    title: l10n.t('{0} was added as a learner, and has never started', names),
    meaning: l10n.t('etcd permits one learner, so it blocks every join.'),
    remedy: l10n.t('Unless its machine is joining right now, remove it.'),
    commands: members.map(member =>
      writeClusterCommand(cluster, `member remove ${shellWord(knownMemberId(member) ?? '')}`),
    ),
    plan: 'members',
  }),
  'node-reset': ({ cluster, names, members }) => ({
    title: l10n.t('{0} was reset: it has no manifest or unit of etcd, but is still a member', names),
    remedy: l10n.t('Remove its member. Then let the machine join again.'),
    commands: members.map(member =>
      writeClusterCommand(cluster, `member remove ${shellWord(knownMemberId(member) ?? member.name)}`),
    ),
    plan: 'members',
  }),
  'restore-refused': () => ({
    title: l10n.t('The restore has refused its snapshot: the digest is missing or wrong'),
    remedy: l10n.t('Check the file. Only a copy of member/snap/db has no digest, and needs --skip-hash-check.'),
    commands: ['etcdscope snapshot status BACKUP.db'],
    danger: keepSnapshot(),
    isChoice: true,
    plan: 'restore',
  }),
  'member-list-differs': ({ cluster, members: [first], names, each }) => {
    const danger = l10n.t(
      'Do not start it with the state new, which makes a second cluster. Do not empty a member that runs.',
    );
    const own = first && ownPeerUrl(first);
    const listed = first?.listedUrl;
    if (own === undefined || listed === undefined || own === listed) {
      return {
        title: l10n.t('{0} cannot join: its --initial-cluster differs from the member list', names),
        remedy: l10n.t('Add the member if it is not listed, then start it with exactly the members of the list.'),
        steps: each((node, member) =>
          distributionOf(node).managesMembers
            ? []
            : [
                ...withTools(node),
                ...stepsOn(node, 'checkTools', 'requireDown', 'stop'),
                ...planJoin({
                  ...locateMember(cluster, member),
                  membership: member.listedUrl === undefined ? 'absent' : 'added',
                }),
              ],
        ),
        danger,
        plan: 'members',
      };
    }
    const isLost = cluster.quorum === 'lost' || (cluster.voters?.length === 2 && !first?.listed?.isLearner);
    return {
      title: l10n.t(
        '{0} cannot join: it was added as {1}, but starts as {2}',
        names,
        shortened(listed),
        shortened(own),
      ),
      remedy: isLost
        ? `${l10n.t('Without a quorum, the list cannot be corrected. Start it with the URL of the list. Otherwise:')} ${(cluster.voters?.length ?? 0) > 2 ? l10n.t('Start the members that are down, then check again.') : forceNewClusterAdvice().replaceAll('`', '')}`
        : l10n.t('Correct its peer URL in the member list. With TLS, its certificates must name the new address too.'),
      steps: isLost
        ? []
        : each((node, member) => [
            ...withTools(node),
            ...stepsOn(node, 'checkTools', 'requireDown', 'stop'),
            updatePeerUrl(cluster, member, node),
            ...planJoin({ ...locateMember(cluster, member), membership: 'added' }),
          ]),
      danger,
    };
  },
  'cluster-id-mismatch': unlessClusterIsUnused(({ cluster, members, names }) => ({
    title:
      members.length > 0
        ? l10n.t('{0} has the data of a different cluster than the other members', names)
        : l10n.t('Members of two different clusters call each other'),
    meaning: l10n.t(
      'Each side can look healthy and accept writes. The usual reasons are an old data directory, or a restore of only one member.',
    ),
    remedy: l10n.t(
      'Decide which side has the right data. Save what clients wrote to the other one, then let it join without its data.',
    ),
    steps: members.flatMap(member => {
      // If it has run in the right cluster before, it must be removed there first.
      const hasRunThere = member.runs.some(({ clusterId }) =>
        othersOf(cluster, member).some(other => clusterId !== undefined && currentRun(other)?.clusterId === clusterId),
      );
      const isStarted = cluster.main ? Boolean(member.listed?.name) : hasRunThere;
      return rejoin(cluster, member, isStarted ? 'listed' : 'added');
    }),
    danger: l10n.t('Do not empty a member before you know which side has the right data.'),
  })),
  'forced-new-cluster': ({ names, each }) => ({
    title: l10n.t('{0} was started with --force-new-cluster, which has removed the other members', names),
    meaning: l10n.t('With that flag, each start removes all other members.'),
    remedy: l10n.t(
      'Remove that flag first. Then diagnose again: the other members must join again without their old data.',
    ),
    steps: each(node => changeFlags(node, { 'force-new-cluster': null })),
    danger: l10n.t('Keep the data directories of the others: they can have writes that this member lacks.'),
    plan: 'members',
  }),
  'restored-alone': unlessClusterIsUnused(({ cluster, members, names, node }) => ({
    title: l10n.t('{0} was restored from a snapshot while the other members kept their data', names),
    remedy: l10n.t(
      'Choose: if the restore was meant, restore ALL members from the same snapshot. If not, replace this member.',
    ),
    commands: [
      comment(l10n.t('EITHER keep the restore, and lose all writes since the snapshot:')),
      restorePlanCommand(node),
    ],
    alternative: {
      condition: l10n.t('OR keep the data of the others, and lose the restore:'),
      steps: members.flatMap(member => rejoin(cluster, member, 'listed')),
    },
    danger: l10n.t('Each choice discards the data of one side. Save a snapshot of the other members first.'),
    isChoice: true,
    plan: 'restore',
  })),
  'restored-wrong-identity': words => {
    const { cluster, members, names, subject, quoted, node } = words;
    const canUpdate =
      subject === defaultPeerUrl &&
      members.length === 1 &&
      cluster.runStates.get(members[0] as KnownMember) === 'serving';
    const joiners = cluster.members.filter(member => !members.includes(member) && findExitLine(currentRun(member)));
    const updated = {
      ...cluster,
      voters: undefined,
      members: cluster.members.map(each => (members.includes(each) ? { ...each, listedUrl: node.peerUrl } : each)),
    };
    const correct = (joiner: KnownMember): readonly NodeStep[] => {
      const { node: own, others } = locateMember(updated, joiner);
      return [
        ...changeFlags(own, { 'initial-cluster': formatInitialCluster([...others, own]) }),
        { kind: 'provideTools', node: own },
        { kind: 'promoteMember', node: own, through: listEndpoints(cluster, members) },
      ];
    };
    // A data directory that was copied leaves the same lines, except for that of the restore.
    if (subject !== defaultPeerUrl && !cluster.members.some(restoreOf)) {
      return describeSharedIdentity(words);
    }
    return {
      title:
        subject === undefined
          ? l10n.t('Several members have the same ID: a restore was given a wrong name or peer URL')
          : l10n.t('The restore of {0} was given a wrong name or peer URL: the member list has {1}', names, quoted),
      meaning:
        subject === defaultPeerUrl && members.length > 1
          ? l10n.t('Each of them is a separate cluster, and accepts writes.')
          : undefined,
      remedy: canUpdate
        ? l10n.t('Correct its peer URL in the member list, and in --initial-cluster of each member that is to join.')
        : l10n.t(
            'Restore again from the same snapshot, each member with its own --name and --initial-advertise-peer-urls.',
          ),
      steps: canUpdate
        ? [
            ...withTools(node),
            updatePeerUrl({ ...cluster, members, voters: members }, members[0] as KnownMember, node),
            ...joiners.flatMap(correct),
          ]
        : [],
      commands: canUpdate ? [] : [restorePlanCommand(node)],
      danger:
        !canUpdate && cluster.members.some(each => cluster.runStates.get(each) === 'serving')
          ? `${l10n.t('This discards the writes since the first restore: save a snapshot of each member that runs.')} ${keepSnapshot()}`
          : keepSnapshot(),
      plan: canUpdate ? 'members' : 'restore',
    };
  },
  'added-member-not-started': ({ cluster, names, members }) => ({
    ...(cluster.quorum === 'kept'
      ? {
          title: l10n.t('{0} was added as a voting member and has never started', names),
          remedy: l10n.t(
            'It counts for the quorum like a member that is down. Start it with these settings, or remove it with etcdscope member remove.',
          ),
        }
      : {
          title: l10n.t('{0} was added as a voting member and has never started, so there is no quorum', names),
          remedy: l10n.t('Start it with these settings. It cannot be removed instead: that needs a quorum too.'),
        }),
    steps: members.flatMap(member => {
      const { node: known, others } = locateMember(cluster, member);
      // Its machine may have no manifest or unit yet.
      const node = { ...known, system: 'other' } as const;
      return [joinExisting(node, formatInitialCluster([...others, node])), ...stepsOn(node, 'start')];
    }),
    danger: l10n.t(
      'Do not empty {0}, and do not restore a backup: there is no other copy of the newest data.',
      namesOfMembers(othersOf(cluster, members[0])),
    ),
  }),
  'learner-not-promoted': ({ cluster, members, names, each }) => ({
    title:
      members.length > 0
        ? l10n.t('{0} has joined as a learner, and was never promoted', names)
        : l10n.t('A learner was never promoted'),
    meaning: l10n.t('A learner has no vote and refuses most requests. No further member can join as one.'),
    remedy: l10n.t('Promote it. A restart does not help.'),
    steps: each((node, member) => [...withTools(node), { kind: 'promoteMember', ...locateMember(cluster, member) }]),
    commands: members.length > 0 ? [] : ['etcdscope members'],
    plan: 'members',
  }),
  'quorum-lost': ({ cluster, members, names }) => {
    const survivors = (cluster.voters ?? cluster.members).filter(member => !members.includes(member));
    const node = inferSetup(cluster, survivors[0]);
    return {
      title: l10n.t('Quorum is lost. Down: {0}', names),
      meaning: l10n.t('{0} shows no fault. Writes and linearizable reads are blocked.', namesOfMembers(survivors)),
      remedy: `${l10n.t('Save a snapshot of a member that runs, before you restart it. Then start the others with their data, or diagnose their logs.')} ${l10n.t('Only if they are gone for good, restore that snapshot as a cluster of the remaining members alone, and add new ones.')}`,
      steps: [...withTools(node), ...stepsOn(node, 'saveSnapshot')],
      danger: l10n.t(
        'Do not empty a member or restore an older backup. Do not use --force-new-cluster while the others can return: that splits the cluster.',
      ),
    };
  },
  'data-of-newer-release': ({ cluster, names, subject, members: [member] }) => ({
    title: l10n.t('{0} cannot start: its data was written by a newer release of etcd', names),
    meaning: compareVersions(member && findMemberVersion(member), subject),
    remedy: adviseOnRelease(cluster, member, subject),
    danger: l10n.t('Do not empty the data directory to make the older release start.'),
  }),
  'v2-data': ({ names, inspect }) => ({
    title: l10n.t('{0} cannot start: its data has writes of the v2 API, which etcd 3.6 and later refuse', names),
    remedy: l10n.t(
      'Run etcd 3.5 again. Move the clients of the v2 API to v3, and delete their keys. Upgrade when this check passes.',
    ),
    steps: inspect(node => [`etcdutl check v2store --data-dir ${shellWord(node.dataDirectory)}`]),
  }),
  'quota-exceeded': ({ cluster }) =>
    describeLowQuota(cluster) ?? {
      title: l10n.t('The database has reached its quota, and refuses writes'),
      remedy: l10n.t(
        'Compact, defragment each member, then disarm the alarm. Without the compaction, the alarm returns.',
      ),
      steps: freeSpace(cluster, false),
      danger: l10n.t(
        'Do not delete keys blindly, and do not restore a backup. The compaction removes the history, but no key.',
      ),
      plan: 'freeSpace',
    },
  'alarm-not-disarmed': ({ cluster }) => ({
    title: l10n.t('There is room in the database again, but the alarm NOSPACE was never disarmed'),
    remedy: l10n.t('Disarm it. It outlasts a compaction, a defragmentation, a higher quota and a restart.'),
    steps: freeSpace(cluster, true),
    plan: 'freeSpace',
  }),
} satisfies Record<string, (words: Words) => CauseText>;

/** One member with a wrong quota raises the alarm for all, and a compaction would remove the history in vain. */
function describeLowQuota(cluster: DiagnosedCluster): CauseText | undefined {
  const members = listLowQuotas(cluster);
  if (members.length === 0) {
    return undefined;
  }
  return {
    title: l10n.t(
      'The cluster refuses writes, and {0} has a lower quota than the other members',
      namesOfMembers(members),
    ),
    meaning: l10n.t('The alarm NOSPACE of one member blocks the writes of all.'),
    remedy: l10n.t(
      'FIRST give --quota-backend-bytes the same value on all members. The value is in bytes. Then diagnose again.',
    ),
    danger: l10n.t('Do not delete keys or compact the history before that: it may not be necessary.'),
  };
}

function compareVersions(running: string | undefined, ofData: string | undefined): string | undefined {
  return running && ofData && l10n.t('It runs etcd {0}, and its data is of etcd {1}.', shortened(running), ofData);
}

function adviseOnRelease(
  { main }: DiagnosedCluster,
  member: KnownMember | undefined,
  ofData: string | undefined,
): string {
  const release = main?.version ?? ofData;
  const manifest = member?.node?.launcher?.path;
  const advice = release
    ? l10n.t('Run etcd {0} on it again.', shortened(release))
    : l10n.t('Run the newer release on it again.');
  return manifest ? `${advice} ${l10n.t('The image of etcd is set in {0}.', shortened(manifest))}` : advice;
}
