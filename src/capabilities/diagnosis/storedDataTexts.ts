/** What the files of the members show: who has the newest data, and what a replacement would lose. */

import * as l10n from '@vscode/l10n';
import type { Diagnosis } from '#core/diagnosis/diagnose';
import type { DiagnosedCluster } from '#core/diagnosis/diagnosedCluster';
import { inferSetup } from '#core/diagnosis/inferSetup';
import { type KnownMember, restoreOf, storedMemberId } from '#core/diagnosis/knownMember';
import { hasUnsharedWrites, type MemberPosition } from '#core/diagnosis/memberPosition';
import { findMembershipListing, listNewestMembers } from '#core/diagnosis/membership';
import type { NodeStep } from '#core/nodes/nodeStep';
import { nameText, numberText, shortened } from '#report/messageText';
import { comment } from '#report/printSteps';
import type { CauseText, Words } from './causeText';
import { namesOfMembers, replace, writeRepairFor } from './remedies';

/** Returns undefined unless the files of several members were compared, and have one history. */
export function describeNewestData({ cluster, causes }: Diagnosis): string | undefined {
  const newest = listNewestMembers(cluster);
  const revision = newest[0]?.position?.revision;
  if (newest.length === 0 || causes.some(({ id }) => id === 'histories-diverged' || id === 'newest-data-unused')) {
    return undefined;
  }
  return revision === undefined
    ? l10n.t('The write-ahead log of {0} has the newest entries that were found.', namesOfMembers(newest))
    : l10n.t(
        'The newest data that was found is on {0}, at revision {1}.',
        namesOfMembers(newest),
        numberText(revision),
      );
}

/** Returns how the data of a member compares with that of the members that serve; undefined if that is unknown. */
export function describeComparison(name: string, position: MemberPosition | undefined): string | undefined {
  const { comparison, revision, commitIndex } = position ?? {};
  if (comparison?.against !== 'serving') {
    return undefined;
  }
  if (revision === undefined) {
    const entries = { name, own: numberText(commitIndex ?? 0), theirs: numberText(comparison.commitIndex) };
    return commitIndex === undefined
      ? undefined
      : l10n.t(
          'The database of {name} cannot be read. Its log has committed entry {own}, and the others entry {theirs}.',
          entries,
        );
  }
  const revisions = { name, own: numberText(revision), theirs: numberText(comparison.revision) };
  const seen = l10n.t('The files of {name} end at revision {own}, and the other members are at {theirs}.', revisions);
  if (comparison.history === 'diverged') {
    return `${seen} ${l10n.t('Each side has writes that the other lacks.')}`;
  }
  if (hasUnsharedWrites(position)) {
    return `${seen} ${l10n.t('{0} has committed entries that the others lack.', name)}`;
  }
  return comparison.history === 'same'
    ? `${seen} ${l10n.t('The other members also have the last value that {0} has stored.', name)}`
    : `${seen} ${l10n.t('The last write of {0} could not be compared, so it is unknown whether the others have all its writes.', name)}`;
}

/** Returns the step that copies the data of a member to this machine. A later copy does not replace an earlier one. */
export function copyData(cluster: DiagnosedCluster, member: KnownMember): NodeStep<'copyData'> {
  const node = inferSetup(cluster, member);
  const sshHost = member.node?.sshHost;
  const file = `${node.name.replaceAll(/[^\w.-]/g, '_')}-${member.position?.revision ?? 'data'}.tar.gz`;
  const isOnNode = member.node !== undefined && sshHost === undefined;
  return { kind: 'copyData', node: { ...node, host: sshHost ?? node.host }, file, isOnNode };
}

/** tar reads the database page by page. Even the few commits with which etcd starts can leave such a copy corrupted. */
export function adviseOnChangedCopy(): string {
  return l10n.t(
    'If tar reports that member/snap/db has changed, that copy can be corrupted. Rename it, and copy again, if necessary with etcd stopped.',
  );
}

/** Returns the members that serve. They are no majority if they have left the others out, as after a restore of one. */
function describeServingSide({ cluster, members }: Words) {
  const serving = cluster.members.filter(member => member.answer?.hasLeader && !members.includes(member));
  const isMajority = members.every(member => findMembershipListing(cluster, member) !== 'unlisted');
  return { serving, names: namesOfMembers(serving), isMajority };
}

/** Only a person can decide which writes matter, so both choices come with what they lose. */
function offerBothSides(words: Words): Omit<CauseText, 'title'> {
  const { cluster, members, names } = words;
  const others = describeServingSide(words);
  const restored = others.serving.filter(restoreOf);
  const copies = members.map(member => copyData(cluster, member));
  const restores = members.flatMap(({ name, position }, index) => [
    comment(
      position?.comparison?.history === 'same'
        ? l10n.t('OR keep the data of {0}, and lose what is written to {1} from now on:', nameText(name), others.names)
        : l10n.t('OR keep the data of {0}, and lose the writes that are only on {1}:', nameText(name), others.names),
    ),
    writeRepairFor(cluster, { from: copies[index]?.file }),
  ]);
  const comparisons = members.map(({ name, position }) => describeComparison(nameText(name), position));
  return {
    meaning: [
      ...comparisons,
      restored.length > 0 && !others.isMajority
        ? l10n.t('{0} was restored from a snapshot.', namesOfMembers(restored))
        : l10n.t(
            'This happens if the other members were rolled back, for example to old disk snapshots, or if the cluster was split.',
          ),
    ].join(' '),
    remedy: [
      l10n.t(
        'FIRST copy the data of {0}, because the leader can overwrite it. Then choose one side. Both commands show a plan before they change anything.',
        names,
      ),
      adviseOnChangedCopy(),
    ].join(' '),
    steps: copies,
    commands: [
      comment(l10n.t('EITHER keep the data of {1}, and lose the writes that are only on {0}:', names, others.names)),
      writeRepairFor(cluster, { replace: members.map(({ name }) => name) }),
      ...restores,
    ],
    danger: l10n.t(
      'Each choice discards the writes of one side. Do not empty {0} before you have copied the data.',
      names,
    ),
    isChoice: true,
  };
}

function offerEachSide({ cluster, members }: Words): Omit<CauseText, 'title'> {
  const copies = members.map(member => copyData(cluster, member));
  return {
    remedy: [
      l10n.t(
        'Copy the data of each side, and compare the copies with etcdscope diff. Then restore the one whose writes you keep.',
      ),
      adviseOnChangedCopy(),
    ].join(' '),
    steps: copies,
    commands: members.flatMap(({ name }, index) => [
      comment(l10n.t('To keep the data of {0}, and lose the writes that only other members have:', nameText(name))),
      writeRepairFor(cluster, { from: copies[index]?.file }),
    ]),
    danger: l10n.t('Do not start or empty a member before you have these copies: a leader can overwrite the others.'),
    isChoice: true,
  };
}

/**
 * Returns the text for a member of a different cluster if the others have an unused copy of that cluster, as when
 * `kubeadm upgrade` has pointed their manifests back to the directory from before a restore.
 */
export function describeUnusedCluster({ cluster, members, names }: Words): CauseText | undefined {
  const clusterIds = members.flatMap(({ answer, position }) => (answer ?? position)?.clusterId ?? []);
  const holders = cluster.members.filter(
    member => !members.includes(member) && clusterIds.includes(member.position?.unused?.clusterId ?? ''),
  );
  if (holders.length === 0) {
    return undefined;
  }
  const others = namesOfMembers(holders);
  return {
    title: l10n.t(
      '{0} belongs to a different cluster, whose data is also on {1}, but is not used there',
      names,
      others,
    ),
    meaning: holders.map(describeUnusedFolder).join(' '),
    remedy: l10n.t(
      'Decide which directory is the right one. To return to the unused one, save a snapshot of {1}, and then correct --data-dir or hostPath there. To keep what is served now, replace {0}.',
      names,
      others,
    ),
    commands: [
      comment(
        l10n.t('Only to keep the data that {1} serve now, and lose the writes of the other cluster:', names, others),
      ),
      writeRepairFor(cluster, { replace: members.map(({ name }) => name) }),
    ],
    danger: l10n.t('Each choice gives up the writes of one cluster. Do not delete either directory.'),
    isChoice: true,
  };
}

function describeUnusedFolder({ name, node, position }: KnownMember): string {
  return l10n.t('{name} is set to use {used}/member, while {unused} is at revision {revision}.', {
    name: nameText(name),
    used: shortened(node?.dataDirectory ?? ''),
    unused: shortened(position?.unused?.path ?? ''),
    revision: numberText(position?.unused?.revision ?? 0n),
  });
}

export const storedDataTexts = {
  'ahead-of-majority': words => {
    const { names, isMajority } = describeServingSide(words);
    const title = isMajority
      ? l10n.t('The data of {0} is ahead of the majority, which lacks its latest writes', words.names)
      : l10n.t('The data of {0} is ahead of that of {1}, which serves as a separate cluster', words.names, names);
    return { title, ...offerBothSides(words) };
  },
  'histories-diverged': words => {
    if (words.members.some(({ position }) => position?.comparison?.against !== 'serving')) {
      const title = l10n.t('The data of {0} has diverged: each side has writes that the other lacks', words.names);
      return { title, ...offerEachSide(words) };
    }
    const title = l10n.t(
      'The data of {0} has diverged from that of {1}: each side has writes that the other lacks',
      words.names,
      describeServingSide(words).names,
    );
    return { title, ...offerBothSides(words) };
  },
  'newest-data-unused': ({ members, names }) => ({
    title: l10n.t('etcd on {0} does not use the directory that has its latest data', names),
    meaning: members.map(describeUnusedFolder).join(' '),
    remedy: l10n.t(
      'FIRST stop that etcd, and give it this data back: rename the folder, or correct --data-dir or hostPath. Start no other member until then. If that data was given up on purpose, move it to a different place, such as /root.',
    ),
    danger: l10n.t(
      'An empty member that joins one with older data makes that data the majority, and the later writes are lost.',
    ),
  }),
  'data-exchanged': ({ names }) => ({
    title: l10n.t("{0} have each other's member IDs", names),
    meaning: l10n.t('Either their data directories were exchanged, or their addresses.'),
    remedy: l10n.t(
      'Stop both members, exchange the folders member or the addresses again, and start them. That loses nothing.',
    ),
    danger: l10n.t('Do not empty these members or restore a backup: they can have the newest data.'),
  }),
  'data-missing': ({ cluster, members, causes, names }) => ({
    title: l10n.t('The data directory of {0} has no database or no write-ahead log', names),
    meaning: l10n.t('First check that its disk is mounted and that --data-dir is right: then nothing else is needed.'),
    ...replace(cluster, members, causes),
  }),
  'data-of-other-member': ({ cluster, members, causes, names, subject }) => {
    const [member] = members;
    const reason = l10n.t(
      'This happens if a machine was cloned, or if a data directory was copied or restored under a wrong name.',
    );
    if (!member || subject === undefined) {
      return {
        title: l10n.t('Several members have the same member ID in their files'),
        meaning: reason,
        remedy: l10n.t(
          'The member list shows whose ID that is. Start the other members, and diagnose all nodes again. Change no data until then.',
        ),
      };
    }
    const owner = nameText(subject);
    return {
      title: l10n.t('{0} has the data of {1}, with its member ID {2}', names, owner, storedMemberId(member) ?? ''),
      meaning: `${reason} ${l10n.t('While it runs, it can take over the connections of {0}, and make its etcd exit with "tocommit is out of range".', owner)}`,
      ...replace(cluster, members, causes),
    };
  },
} satisfies Record<string, (words: Words) => CauseText>;
