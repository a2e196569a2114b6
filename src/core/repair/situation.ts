/** The facts that a repair is planned from, and why there can be none. */

import { groupBy } from '../base/collections';
import type { Diagnosis } from '../diagnosis/diagnose';
import type { CauseId } from '../diagnosis/finding';
import type { Member } from '../diagnosis/knownMember';
import { isEmptyMember, type LiveAnswer } from '../diagnosis/liveAnswer';
import { defaultQuota } from '../diagnosis/rules/loadRules';
import type { Peer } from '../nodes/nodeSetup';
import { hostOf } from '../nodes/urlParts';
import type { Machine } from './surveyMachine';

export interface Situation {
  readonly diagnosis: Diagnosis;
  /** Those that were reached, in the order of the user. */
  readonly machines: readonly Machine[];
  /** The machines that the user has declared gone, by their names or addresses. */
  readonly gone: readonly string[];
  /** Those whose members cannot use their data. */
  readonly broken: readonly Machine[];
  /** See `nameRun`. */
  readonly run: string;
}

export interface RepairRefusal {
  readonly reason:
    | NonNullable<Machine['doubt']>['reason']
    | 'byHand'
    | 'restoreByHand'
    | 'obstacle'
    | 'twins'
    | 'unreached'
    | 'competing'
    | 'stranger'
    | 'unaccounted'
    | 'unknownGone'
    | 'notGone'
    | 'majorityIntact'
    | 'noMajority'
    | 'noData'
    | 'corruptedBackup'
    | 'missingKeys'
    | 'aboveQuota'
    | 'clock'
    | 'authority'
    | 'journal'
    | 'otherNodes'
    | 'servedSince'
    | 'undoing'
    | 'nothingToUndo'
    | 'tooLate'
    | 'readOnly';
  /** Hosts, members or keys. All are hostile text. */
  readonly names: readonly string[];
  readonly subject?: string;
}

export function refuse(reason: RepairRefusal['reason'], ...names: readonly string[]): RepairRefusal {
  return { reason, names };
}

/** The causes after which a member needs a new copy of the data. */
export const lossesOfData: readonly CauseId[] = [
  'already-bootstrapped',
  'raft-log-lost',
  'db-damaged',
  'wal-damaged',
  'db-not-recoverable',
];

/** The causes with which etcd would not start or not be reached, whatever its data. */
const obstacles =
  /^(?:manifest-(?:duplicate|invalid)|cert-|disk-f|data-dir-(?:not|read|perm)|unknown-flag|env-shadows|invalid-flags|port-in-use|settings-|probe-port|data-of-newer|v2-data)/;

export function hasObstacle({ causes }: Diagnosis, { member }: Machine): boolean {
  return causes.some(
    ({ id, members }) =>
      member && members.includes(member) && (obstacles.test(id) || (id === 'address-changed' && !member.answer)),
  );
}

export function listHosts(machines: readonly Machine[]): readonly string[] {
  return machines.map(({ node }) => node.host);
}

/** Returns the quota of a machine's member, in bytes. */
export function readQuota({ profile }: Machine): number {
  return Number(profile.flags.get('quota-backend-bytes')) || defaultQuota;
}

export function withMembers(machines: readonly Machine[]): readonly Machine[] {
  return machines.filter(({ member }) => member);
}

/** Returns the answer of a cluster that has data; undefined if no member of one answers. */
export function findRealAnswer({ cluster: { main } }: Diagnosis): LiveAnswer | undefined {
  return main && !isEmptyMember(main) ? main : undefined;
}

/** Returns true if the member of a machine serves an empty cluster of its own. */
export function isFounder({ member }: Machine): boolean {
  return member?.answer !== undefined && isEmptyMember(member.answer) && member.answer.members.length === 1;
}

export function isMachineOf({ node }: Machine, { peerUrl }: Peer): boolean {
  return node.peerUrl.split(',').includes(peerUrl);
}

/** Returns true if a word of the user, which can be a host for ssh, names a member. */
export function isNameOf(word: string, { name, peerUrl }: Peer): boolean {
  const host = hostOf(word.replace(/^.*@/, ''));
  return [name, hostOf(peerUrl)].some(
    own => own !== '' && (own === word || own === host || host.startsWith(`${own}.`)),
  );
}

/** Divides members into those that are declared gone, and the rest. */
export function separateGone<T extends Peer>(
  { gone, machines }: Situation,
  members: readonly T[],
): RepairRefusal | { gone: readonly T[]; remaining: readonly T[] } {
  const unknown = gone.filter(word => !members.some(member => isNameOf(word, member)));
  if (unknown.length > 0) {
    return { ...refuse('unknownGone', ...unknown), subject: members.map(labelPeer).join(', ') };
  }
  const named = members.filter(member => gone.some(word => isNameOf(word, member)));
  const reached = machines.filter(machine => named.some(member => isMachineOf(machine, member)));
  return reached.length > 0
    ? refuse('notGone', ...listHosts(reached))
    : { gone: named, remaining: members.filter(member => !named.includes(member)) };
}

/** A member gets its name when it first starts. */
export function labelPeer({ name, peerUrl }: Peer): string {
  return name || hostOf(peerUrl);
}

/** Returns the members that answer with data, in one group for each cluster. `--force-new-cluster` splits one, and keeps its ID. */
export function groupByData({ cluster }: Diagnosis): readonly (readonly Member[])[] {
  const real = cluster.members.filter(({ answer }) => answer && answer.members.length > 0 && !isEmptyMember(answer));
  const identify = ({ answer }: Member) => `${answer?.clusterId} ${answer?.members.length === 1 ? answer.id : ''}`;
  return [...groupBy(real, identify).values()];
}
