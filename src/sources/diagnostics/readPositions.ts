/** Reads the files of the members that do not serve, and compares them with the data of the others. */

import { throwUnless } from '#core/base/errors';
import type { DiagnosticFile } from '#core/diagnosis/diagnosticFile';
import { chooseMainAnswer, isEmptyMember, type LiveAnswer } from '#core/diagnosis/liveAnswer';
import {
  compareData,
  type MemberPosition,
  openStoredMember,
  type ReferenceData,
  readServedData,
} from '#core/diagnosis/memberPosition';
import { isSplitOff } from '#core/diagnosis/membership';
import { isMajority } from '#core/health/memberState';
import { listUnusedFolders, type NodeProfile } from '#core/nodes/nodeProfile';
import type { NodeShell } from '#core/nodes/nodeShell';
import type { StoredMember, StoredPosition } from '#core/wal/storedPosition';
import { openShell } from '../nodes/openShell';
import type { ProbeOptions } from '../nodes/runProbe';
import type { AnsweringMember } from './compareMembers';

/** A node that was probed, and what its member has answered. */
export interface AskedNode {
  /** The start of the names of its files, without a slash. */
  readonly folder: string;
  readonly profile: NodeProfile;
  readonly answer: LiveAnswer | undefined;
}

interface ReadFolder {
  readonly path: string;
  readonly stored: StoredMember;
  readonly position: StoredPosition;
}

interface ReadNode {
  readonly name: string;
  /** Undefined if its member serves like the others. */
  readonly own: ReadFolder | undefined;
  readonly unused: readonly ReadFolder[];
}

/** The members against which the others are measured. */
interface Reference {
  readonly clusterId: string | undefined;
  readonly memberCount: number;
  readonly data: ReferenceData;
  /** Set if its data is that of files. */
  readonly folder?: ReadFolder;
}

/** A node whose files cannot be read is returned as not read. @throws EtcdscopeError `cancelled`. */
export async function readPositions(
  nodes: readonly AskedNode[],
  answering: readonly AnsweringMember[],
  options: ProbeOptions,
): Promise<readonly DiagnosticFile[]> {
  const serving = chooseServing(answering);
  const shells: NodeShell[] = [];
  const read: ReadNode[] = [];
  const files: DiagnosticFile[] = [];
  const tryOnNode = async (name: string, work: () => Promise<unknown>) => {
    try {
      await work();
    } catch (error) {
      throwUnless(error, 'connection.tunnelDown', 'connection.tunnelRefused');
      files.push({ name, kind: 'unread', reason: 'unreadable', error });
    }
  };
  try {
    const suspects = await selectSuspects(nodes, serving, options);
    // One at a time, because ssh can ask for a password.
    for (const node of nodes.filter(({ profile }) => profile.isComplete)) {
      const { sshHost, dataDirectory, writtenAt } = node.profile;
      const name = `${node.folder}${dataDirectory}/member`;
      const readsOwn = suspects.includes(node) && writtenAt !== undefined;
      // A wrong path in the settings leaves the data of a member intact in its former place.
      const unusedPaths = listUnusedFolders(node.profile).slice(0, maxUnused);
      if (!readsOwn && unusedPaths.length === 0) {
        continue;
      }
      await tryOnNode(name, async () => {
        const shell = await openShell(sshHost, { ...options, locks: false });
        shells.push(shell);
        const own = readsOwn ? await readFolder(shell, `${dataDirectory}/member`) : undefined;
        read.push({ name, own, unused: await Promise.all(unusedPaths.map(path => readFolder(shell, path))) });
      });
    }
    const inUse = read.flatMap(({ own }) => own ?? []);
    const reference = serving && read.length > 0 ? await referToServing(serving, options) : referToNewest(inUse);
    const clusterIds = [
      ...nodes.map(({ answer }) => answer?.clusterId),
      ...inUse.map(({ position }) => position.clusterId),
    ];
    for (const node of read) {
      await tryOnNode(node.name, async () => {
        files.push({ name: node.name, kind: 'position', position: await describeNode(node, reference, clusterIds) });
      });
    }
    return files;
  } finally {
    await Promise.all(shells.map(shell => shell.close()));
  }
}

/** The probe lists up to 20 databases for each place, and each takes some round trips. */
const maxUnused = 4;

async function readFolder(shell: NodeShell, path: string): Promise<ReadFolder> {
  const stored = await openStoredMember(shell, path);
  return { path, stored, position: await stored.readPosition() };
}

/** @param clusterIds Those that the members use. An unused folder of any other cluster is of no interest. */
async function describeNode(
  { own, unused }: ReadNode,
  reference: Reference | undefined,
  clusterIds: readonly (string | undefined)[],
): Promise<MemberPosition> {
  const [newest] = unused
    .filter(({ position }) => (position.revision ?? 0n) > 1n)
    .filter(({ position }) => !reference?.clusterId || (position.clusterId && clusterIds.includes(position.clusterId)))
    .sort((a, b) => Number(b.position.revision) - Number(a.position.revision));
  return {
    ...(own && (await compare(own, reference))),
    unused: newest && { path: newest.path, ...(await compare(newest, reference)) },
  };
}

/** Prefers the leader, because a follower learns of a commit a moment later. */
function chooseServing(answering: readonly AnsweringMember[]): AnsweringMember | undefined {
  const main = chooseMainAnswer(answering.map(({ answer }) => answer));
  if (!main || (isEmptyMember(main) && main.members.length === 1)) {
    return undefined;
  }
  const serving = answering.filter(({ answer }) => answer.hasLeader && !isSplitOff(answer, main));
  // After restores from different snapshots, the leader can be the one member that has later revisions.
  const behind = serving.filter(({ answer }) => answer.isBehind);
  const majority = isMajority(behind.length, main.members.length) ? behind : serving;
  return majority.find(({ answer }) => answer.isLeader) ?? majority[0];
}

/** Returns the nodes whose members do not serve, or answer with entries or revisions that the majority lacks. */
async function selectSuspects(
  nodes: readonly AskedNode[],
  serving: AnsweringMember | undefined,
  { signal }: ProbeOptions,
): Promise<readonly AskedNode[]> {
  const leader = serving?.answer.isLeader ? serving : undefined;
  const isBeyond = (commitIndex: number) => (node: AskedNode) => (node.answer?.commitIndex ?? 0) > commitIndex;
  // The members were asked one after the other, so only a later answer of the leader proves anything.
  const later =
    leader && nodes.some(isBeyond(leader.answer.commitIndex)) && (await readServedData(leader.store, signal));
  const isAhead = ({ answer }: AskedNode) => serving?.answer.isBehind === true && answer?.isBehind === false;
  return nodes.filter(node => !node.answer?.hasLeader || isAhead(node) || (later && isBeyond(later.commitIndex)(node)));
}

async function referToServing({ store, answer }: AnsweringMember, { signal }: ProbeOptions) {
  const data = await readServedData(store, signal);
  return data && { clusterId: answer.clusterId, memberCount: answer.members.length, data };
}

function referToNewest(members: readonly ReadFolder[]): Reference | undefined {
  const memberCount = Math.max(0, ...members.map(({ position }) => position.memberCount ?? 0));
  const countPeers = ({ position }: ReadFolder) =>
    members.filter(other => other.position.clusterId === position.clusterId).length;
  const [member] = members
    .filter(({ position }) => position.revision !== undefined && !isFounder(position, memberCount))
    .sort((a, b) => countPeers(b) - countPeers(a) || Number(b.position.revision) - Number(a.position.revision));
  if (!member) {
    return undefined;
  }
  const { clusterId, revision = 0n, commitIndex = 0 } = member.position;
  const data: ReferenceData = {
    against: 'files',
    revision,
    commitIndex,
    hasWrite: each => member.stored.hasWrite(each),
  };
  return { clusterId, memberCount, data, folder: member };
}

/** A first node of kubeadm that has lost its data founds an empty cluster, with the ID of the former one. */
function isFounder(position: StoredPosition, memberCount: number): boolean {
  return position.memberCount === 1 && memberCount > 1;
}

async function compare(folder: ReadFolder, reference: Reference | undefined): Promise<MemberPosition> {
  const { stored, position } = folder;
  if (!reference || reference.folder === folder || isFounder(position, reference.memberCount)) {
    return position;
  }
  // The revisions of two clusters have nothing to do with each other.
  const clusterIds = new Set([position.clusterId, reference.clusterId].filter(Boolean));
  return clusterIds.size > 1
    ? position
    : { ...position, comparison: await compareData(stored, position, reference.data) };
}
