/**
 * A cluster as a repair sees it at one moment. It is plain data, so that the effect of an action on it can be
 * predicted.
 */
import type { MemberPosition } from '../diagnosis/memberPosition';
import type { HashFacts } from '../health/healthFacts';
import type { MemberState } from '../health/memberState';
import { stoppedManifestsFolder } from '../nodes/kubeadmLayout';
import type { NodeSetup, Peer } from '../nodes/nodeSetup';
import type { CertificateRole } from '../nodes/nodeStep';
import { hostOfUrl } from '../nodes/urlParts';
import type { EarlierRepair } from './earlierRepair';
import type { Doubt, RepairRefusal } from './repairRefusal';

export interface ObservedCluster {
  /** Those that are listed, and those whose nodes were named. Without an answer, logs and settings say who they are. */
  readonly members: readonly ObservedMember[];
  /** In hexadecimal digits; undefined if no member has returned the current list. */
  readonly clusterId: string | undefined;
  /** True if that list is of a single member without data, as after its data directory was lost. */
  readonly isEmpty: boolean;
  readonly alarms: readonly string[];
  readonly databaseBytes: number;
  /** The highest one that a member has reported. */
  readonly revision: number;
  /**
   * The machines whose API servers use this cluster. With `usesSeveral`, it has more than the member of its own node.
   */
  readonly apiServers: readonly { readonly node: NodeSetup; readonly usesSeveral: boolean }[];
  /** The machines on which kubectl must work in the end. */
  readonly kubectlNodes: readonly NodeSetup[];
  /** Set if not all named machines could be examined, so that nothing can be concluded. */
  readonly gap: RepairRefusal | undefined;
  /** The first reason not to change one of the machines. */
  readonly doubt: RepairRefusal | undefined;
  /** Set if certificates are not valid, but new ones would not help. */
  readonly certificateProblem: RepairRefusal | undefined;
  /** The last repair. With `hasServedSince`, the cluster has accepted writes after it was interrupted. */
  readonly earlier: (EarlierRepair & { readonly hasServedSince: boolean }) | undefined;
}

export interface ObservedMember extends Peer {
  readonly state: MemberState;
  readonly listing: 'voter' | 'learner' | 'unlisted';
  /** From the current member list. */
  readonly id: string | undefined;
  readonly clientUrl: string | undefined;
  /** The ID of the cluster for which it answers; undefined if it does not answer. */
  readonly answersFor: string | undefined;
  /** Set if its data was compared with that of other members. */
  readonly hash: HashFacts | undefined;
  /** As it answers, or as its files show. */
  readonly revision?: bigint | undefined;
  /** Set if its files were read. */
  readonly position?: MemberPosition | undefined;
  /** True if it runs or would start with the ID of a different member. */
  readonly hasOtherId?: boolean;
  /** Undefined unless its machine was named, and is set up for it. */
  readonly node: ObservedNode | undefined;
}

export interface ObservedNode {
  /** Only from files that root owns, and never from a log or a process. */
  readonly setup: NodeSetup;
  readonly doubt: Doubt | undefined;
  /** True if its etcd would not work with new data either, for a reason other than `certificates`. */
  readonly hasObstacle: boolean;
  /** The mount point of a volume that should hold its data. */
  readonly unmountedVolume?: string | undefined;
  /** The files that the kubelet would run in place of the manifest that a repair moves away. */
  readonly manifestCopies?: readonly string[];
  readonly hasForceFlag?: boolean;
  /** The certificates that a repair can replace; undefined if all are valid. */
  readonly certificates: { readonly areExpired: boolean; readonly foreign: readonly CertificateRole[] } | undefined;
  /** False if its data directory has neither a database nor a log. */
  readonly hasFiles: boolean;
  /** True if its manifest is outside the folder of the kubelet. Undo leaves it there. */
  readonly isParked: boolean;
  readonly freeBytes: number | undefined;
  readonly quotaBytes: number;
  /** The members in its `--initial-cluster`. */
  readonly configuredPeers: readonly Peer[];
}

export type MemberOnNode = ObservedMember & { readonly node: ObservedNode };

export function isOnNode(member: ObservedMember): member is MemberOnNode {
  return member.node !== undefined;
}

export function hasState({ state }: ObservedMember, ...kinds: readonly MemberState['kind'][]): boolean {
  return kinds.includes(state.kind);
}

export function listSetups(members: readonly ObservedMember[]): readonly NodeSetup[] {
  return members.filter(isOnNode).map(({ node }) => node.setup);
}

export function listHosts(members: readonly ObservedMember[]): readonly string[] {
  return listSetups(members).map(({ host }) => host);
}

/**
 * Returns true if two members have a peer URL in common. An ID changes with a replacement, and a name is missing before
 * the first start.
 */
export function isSamePeer(a: Peer, b: Peer): boolean {
  const urls = a.peerUrl.split(',').filter(Boolean);
  return urls.length > 0 ? b.peerUrl.split(',').some(url => urls.includes(url)) : a.name === b.name;
}

/** Returns true if a word of the user, which can be a host for ssh, names a member. */
export function isNameOf(word: string, { name, peerUrl }: Peer): boolean {
  const host = hostOfUrl(word.replace(/^.*@/, ''));
  return [name, hostOfUrl(peerUrl)].some(
    own => own !== '' && (own === word || own === host || host.startsWith(`${own}.`)),
  );
}

/** A member gets its name when it first starts. */
export function labelPeer({ name, peerUrl }: Peer): string {
  return name || hostOfUrl(peerUrl);
}

/** Returns true if a text needs no quotes in a shell, in sed or in YAML. */
export function isPlainValue(text: string): boolean {
  return /^[\w/][\w.:/,[\]-]*$/.test(text);
}

/**
 * Returns the members that some words of the user name. The name of a member comes first, because it can be the host of
 * a different one.
 */
export function findNamedMembers({ members }: ObservedCluster, words: readonly string[]): readonly ObservedMember[] {
  const find = (word: string) => {
    const exact = members.filter(({ id, name }) => word === id || word === name);
    return exact.length > 0 ? exact : members.filter(each => word === each.node?.setup.host || isNameOf(word, each));
  };
  const named = words.flatMap(find);
  return members.filter(member => named.includes(member));
}

export const stoppedApiServer = `${stoppedManifestsFolder}/kube-apiserver.yaml`;
