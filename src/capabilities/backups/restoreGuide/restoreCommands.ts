/**
 * The commands that restore a member from a snapshot, to be run as root. They work with the old disk and with a new one. Source: etcd.io,
 * "Disaster recovery".
 */

import { shellWord } from '../../../core/base/shellWord';

export interface RestoredMember {
  readonly name: string;
  readonly peerUrls: readonly string[];
}

export interface RestoredCluster {
  /** An absolute path, the same on all machines. */
  readonly dataDirectory: string;
  /** The name of the snapshot in the current folder. */
  readonly fileName: string;
  /** The voting members. */
  readonly members: readonly RestoredMember[];
  /** A name that no earlier cluster had, so that members with old data cannot join. */
  readonly token: string;
  /** By how much revisions are raised. */
  readonly bump: bigint;
  /** True for a copy of a database file, which has no digest. */
  readonly hasNoDigest: boolean;
  /** True if systemd runs etcd. */
  readonly isService: boolean;
}

/**
 * Sets the data of a member aside, if its disk still has any. The data directory itself stays: it can be the mount point of a disk, which
 * cannot be renamed, and it shows whose the data is. The time keeps a second attempt apart from the first one.
 */
export function setMemberAside(dataDirectory: string, occasion = 'restore'): string {
  const member = `${dataDirectory}/member`;
  return `[ ! -e ${member} ] || mv ${member} ${member}.before-${occasion}.$(date +%s)`;
}

/** Returns the commands that restore one member. */
export function restoreMemberCommands(member: RestoredMember, cluster: RestoredCluster): readonly string[] {
  const { dataDirectory, isService } = cluster;
  return [
    `mkdir -p -m 700 ${dataDirectory}`,
    // etcd can have its own user, who could not read what root has restored. For root, this prints nothing, and `chown :` changes nothing.
    ...(isService ? [`chown "$(systemctl show etcd --property=User --value)": ${dataDirectory}`] : []),
    restoreCommand(member, cluster),
    // Unlike a plain `mv`, this fails if there still is a member.
    `mv -T ${dataDirectory}/restored/member ${dataDirectory}/member`,
    `rmdir ${dataDirectory}/restored`,
    `chown -R --reference=${dataDirectory} ${dataDirectory}/member`,
  ];
}

/**
 * Clients trust what they remember of a revision, so revisions must never run backwards, and a watch that continues from an old one
 * must fail (etcd-io/etcd#16028; kubernetes/kubernetes#118501).
 */
function restoreCommand(
  { name, peerUrls }: RestoredMember,
  { dataDirectory, fileName, members, token, bump, hasNoDigest }: RestoredCluster,
): string {
  const all = members.flatMap(member => member.peerUrls.map(url => `${member.name}=${url}`));
  const flags = [
    `--name=${shellWord(name)}`,
    `--initial-advertise-peer-urls=${shellWord(peerUrls.join(','))}`,
    `--initial-cluster=${shellWord(all.join(','))}`,
    `--initial-cluster-token=${shellWord(token)}`,
    // On the same disk as the data directory, which etcdutl refuses to use unless it is empty.
    `--data-dir=${dataDirectory}/restored`,
    `--bump-revision=${bump}`,
    '--mark-compacted',
    ...(hasNoDigest ? ['--skip-hash-check'] : []),
  ];
  return [`etcdutl snapshot restore ${shellWord(`./${fileName}`)}`, ...flags].join(' \\\n  ');
}
