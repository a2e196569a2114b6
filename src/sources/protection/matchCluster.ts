/** Finds the connections that lead to the same cluster, by comparing addresses, and those that have its ID. */

import { networkInterfaces } from 'node:os';
import { LRUCache } from 'lru-cache';
import { isOutage, throwIfUnexpected } from '#core/base/errors';
import { isLoopback } from '#core/base/localAddresses';
import {
  type ConnectionAddress,
  type ConnectionConfiguration,
  describeAddress,
  sshHosts,
} from '#core/connections/connectionConfiguration';
import { parseEndpoints } from '#core/etcd/endpoint';
import type { EtcdReader } from '#core/etcd/etcdReader';
import type { ClusterMember } from '#core/etcd/memberStatus';
import { findClusterIds } from './clusterIds';
import { lookUpHost } from './lookUpHost';

export type MemberAddresses = Pick<ClusterMember, 'name' | 'clientUrls' | 'peerUrls'>;

/** What a cluster can say about itself. */
export interface Membership {
  readonly clusterId?: bigint | undefined;
  /** Every cluster has a member, so an empty list means that the members are unknown. So does a denial or a timeout. */
  listMembers(): Promise<readonly MemberAddresses[]>;
}

export function membershipOf(store: EtcdReader, signal?: AbortSignal): Membership {
  return {
    // The member list can be the first answer that has the ID.
    get clusterId() {
      return store.history.known?.clusterId;
    },
    listMembers: () => store.members({ signal }),
  };
}

export interface ClusterMatch<Entry> {
  /** The connections that lead to the cluster. */
  readonly same: readonly Entry[];
  /** Those that can lead to it, because not all of its addresses are known. */
  readonly undecided: readonly Entry[];
  /** Set if the reason for `undecided` is this name of the cluster. Otherwise, the member list is missing. */
  readonly unresolvedHost?: string | undefined;
  /** Those that count as different, although the resolver gave no answer for their own names, and no ID settles it. */
  readonly unresolved: readonly Entry[];
  /** Those that have only the cluster ID in common. Clusters that were set up with the same flags have that too. */
  readonly sameId: readonly Entry[];
  /** The others that count as different, although their cluster ID is unknown. */
  readonly withoutId: readonly Entry[];
}

/** Milliseconds. Other connections can belong to a network that is not reachable now, and must not hold up this one. */
const maxLookupOfOthers = 2000;
/** Milliseconds. It lets a resolver try its second name server, which glibc does after five seconds. */
const maxLookupOfCluster = 12_000;
/** The maximum number of client URLs that are compared. A longer member list counts as unknown. */
const maxMemberUrls = 64;

/** The pairs of connections that were found to be one cluster. A missing member list does not separate them. */
const knownPairs = new LRUCache<string, true>({ max: 1000 });

/**
 * Returns the connections that lead to the same cluster as `given`: they share an endpoint, also under a different name
 * of its host, or have the endpoint of one of its members. Asks nothing if there are no candidates.
 * @param membership That of `given`. Without it, only endpoints are compared, and nothing is `undecided`.
 * @throws EtcdscopeError `cancelled`, and the error of a cluster that cannot be reached at all.
 */
export async function matchCluster<Entry extends ConnectionConfiguration>(
  given: ConnectionAddress,
  candidates: readonly Entry[],
  membership?: Membership,
): Promise<ClusterMatch<Entry>> {
  if (candidates.length === 0) {
    return { same: [], undecided: [], unresolved: [], sameId: [], withoutId: [] };
  }
  // The names of the cluster come first, because lookups that hang would keep theirs from starting.
  const cluster = membership
    ? await findClusterAddresses(given, membership)
    : await resolveEndpoints(given, maxLookupOfOthers);
  const others = await Promise.all(candidates.map(each => resolveEndpoints(each, maxLookupOfOthers)));
  const same: Entry[] = [];
  const undecided: Entry[] = [];
  const unresolved: Entry[] = [];
  let unresolvedHost: string | undefined;
  for (const [index, candidate] of candidates.entries()) {
    const other = others[index] as Addresses;
    const pair = `${membership?.clusterId} ${describeAddress(given)} ${describeAddress(candidate)}`;
    if (other.texts.some(text => cluster.texts.includes(text)) || (cluster.lacksMembers && knownPairs.has(pair))) {
      knownPairs.set(pair, true);
      same.push(candidate);
      continue;
    }
    knownPairs.delete(pair);
    // Whatever address a name has, it cannot lead to a different port.
    const unanswered = cluster.unanswered?.find(({ port }) => other.texts.some(text => text.endsWith(` ${port}`)));
    if (cluster.lacksMembers) {
      undecided.push(candidate);
    } else if (membership && unanswered) {
      undecided.push(candidate);
      unresolvedHost = unanswered.host;
    } else if (other.unanswered?.length) {
      unresolved.push(candidate);
    }
  }
  const different = candidates.filter(each => !same.includes(each) && !undecided.includes(each));
  const clusterId = membership?.clusterId;
  // kine and a gRPC proxy report the ID 0, which identifies nothing.
  if (clusterId === undefined || clusterId === 0n) {
    return { same, undecided, unresolved, unresolvedHost, sameId: [], withoutId: [] };
  }
  const ids = await Promise.all(different.map(findClusterIds));
  const withoutId = different.filter((_, index) => ids[index]?.length === 0);
  return {
    same,
    undecided,
    unresolved: unresolved.filter(each => withoutId.includes(each)),
    unresolvedHost,
    sameId: different.filter((_, index) => ids[index]?.includes(clusterId)),
    withoutId: withoutId.filter(each => !unresolved.includes(each)),
  };
}

interface Addresses {
  /** Texts that are equal for equal places, such as `10.0.0.1 2379`. */
  readonly texts: readonly string[];
  /** The names that can have an address on this machine, and for which the resolver gave no answer. */
  readonly unanswered?: readonly { readonly host: string; readonly port: number }[];
  readonly lacksMembers?: boolean;
}

function combine(parts: readonly Addresses[]): Addresses {
  return {
    texts: parts.flatMap(({ texts }) => texts),
    unanswered: parts.flatMap(({ unanswered = [] }) => unanswered),
    lacksMembers: parts.some(({ lacksMembers }) => lacksMembers),
  };
}

/** Returns no members if the cluster does not return them. */
async function listMembersIfAnswered(membership: Membership): Promise<readonly MemberAddresses[]> {
  try {
    return await membership.listMembers();
  } catch (error) {
    throwIfUnexpected(error, 'cancelled');
    // If no member can be reached, nothing can be changed or read either, and that is the reason to report.
    if (isOutage(error) && error.code.startsWith('connection.')) {
      throw error;
    }
    return [];
  }
}

async function findClusterAddresses(given: ConnectionAddress, membership: Membership): Promise<Addresses> {
  const [own, members] = await Promise.all([
    resolveEndpoints(given, given.ssh === undefined ? maxLookupOfCluster : maxLookupOfOthers),
    listMembersIfAnswered(membership),
  ]);
  return combine([own, await resolveMembers(members, given, own.texts.some(isLocal))]);
}

async function resolveEndpoints(address: ConnectionAddress, maxMilliseconds: number): Promise<Addresses> {
  const { endpoints, ssh, kubectl } = address;
  if (kubectl) {
    return { texts: [`pods ${kubectl.context} ${kubectl.namespace}`] };
  }
  const nodes = sshHosts({ ssh }).map(host => host.replace(/^.*@/, '').replace(/^\[?(.*?)\]?(?::\d+)?$/, '$1'));
  const lookups = hostsOf(endpoints).flatMap(({ host, port }) => {
    // Behind a tunnel, a loopback address is one of the remote machine.
    const hosts = nodes.length > 0 && isLoopback(host) ? nodes : [host];
    return hosts.map(each => resolveHost(each, port, maxMilliseconds));
  });
  const found = combine([{ texts: nodes.map(node => `node ${node}`) }, ...(await Promise.all(lookups))]);
  // The names behind a tunnel belong to a different network, and a host can be an alias that only ssh knows.
  return nodes.length > 0 ? { texts: found.texts } : found;
}

/**
 * Returns the addresses that the members advertise.
 * @param isHere True if the connection leads to this machine. A member that advertises 127.0.0.1 means its own.
 */
async function resolveMembers(
  members: readonly MemberAddresses[],
  { ssh, kubectl }: ConnectionAddress,
  isHere: boolean,
): Promise<Addresses> {
  const urls = members.flatMap(({ clientUrls }) => clientUrls);
  const hosts = hostsOf(urls.slice(0, maxMemberUrls)).filter(
    ({ host }) => isHere || !isLoopback(host.replace('0.0.0.0', 'localhost')),
  );
  const lookups = hosts.map(async ({ host, port }) => {
    if (ssh ?? kubectl) {
      // The names behind a tunnel belong to a different network.
      return { texts: [addressText(host, port)] };
    }
    return resolveHost(host, port, maxLookupOfCluster);
  });
  const nodes = members.slice(0, maxMemberUrls).flatMap(nodeAddresses);
  const lacksMembers = urls.length === 0 || urls.length > maxMemberUrls;
  return combine([{ texts: nodes, lacksMembers }, ...(await Promise.all(lookups))]);
}

async function resolveHost(host: string, port: number, maxMilliseconds: number): Promise<Addresses> {
  const { addresses, isUnanswered } = await lookUpHost(host, maxMilliseconds);
  return {
    texts: [host, ...addresses].map(each => addressText(each, port)),
    unanswered: isUnanswered ? [{ host, port }] : [],
  };
}

/**
 * A member that advertises a loopback address is known to a connection by its node: that of its peer URL, which usually
 * has its name.
 */
function nodeAddresses({ name, clientUrls, peerUrls }: MemberAddresses): readonly string[] {
  const [client] = hostsOf(clientUrls.slice(0, 1));
  const [peer] = hostsOf(peerUrls.slice(0, 1));
  if (!client || !peer || !isLoopback(client.host) || isLoopback(peer.host)) {
    return [];
  }
  return [peer.host, name].map(host => addressText(host, client.port)).filter(address => !isLocal(address));
}

/** Omits URLs that are not valid. */
function hostsOf(urls: readonly string[]): ReturnType<typeof parseEndpoints> {
  return urls.flatMap(url => {
    try {
      return parseEndpoints([url], url.startsWith('https:'));
    } catch {
      return [];
    }
  });
}

/**
 * All addresses of this machine count as one: a member of kubeadm also listens on 127.0.0.1, but does not advertise
 * that.
 */
function addressText(given: string, port: number): string {
  const host = given.toLowerCase().replace(/^::ffff:/, '');
  const isOwn = /^(?:0\.0\.0\.0|::)$/.test(host) || isLoopback(host) || ownAddresses().includes(host);
  return `${isOwn ? '127.0.0.1' : host} ${port}`;
}

function ownAddresses(): readonly string[] {
  try {
    return Object.values(networkInterfaces()).flatMap(all => all?.map(({ address }) => address) ?? []);
  } catch {
    // A sandbox can forbid this call.
    return [];
  }
}

function isLocal(address: string): boolean {
  return isLoopback(address.split(' ')[0] ?? '');
}
