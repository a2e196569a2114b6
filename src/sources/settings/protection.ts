/**
 * Read-only, production and "not for agents" are set on a connection, but protect its cluster, however that is reached.
 */
import { lookup } from 'node:dns/promises';
import { networkInterfaces } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { isLoopback } from '../../core/base/thisMachine';
import type { ClusterMember } from '../../core/etcd/clusterTypes';
import { parseEndpoints } from '../../core/etcd/endpoint';
import type { EtcdReader } from '../../core/etcd/etcdStore';
import { type ConnectionConfiguration, sshHosts } from '../../report/connectionConfiguration';

type Place = Pick<ConnectionConfiguration, 'endpoints' | 'ssh' | 'kubectl'>;

/**
 * The time limit of a DNS lookup, in milliseconds. Other connections can belong to a network that is not reachable now.
 */
const maxLookup = 2000;
/** The maximum number of client URLs that are taken from a list of members. */
const maxMemberUrls = 20;

/**
 * Returns the connections that lead to the same cluster as `given`: they share an endpoint, also under a different name
 * of its host, or have the endpoint of one of its members. It connects to none of them.
 * @param store The open cluster of `given`. Without it, only endpoints are compared.
 */
export async function connectionsOfCluster<Entry extends Place>(
  given: Place,
  all: readonly Entry[],
  store?: Pick<EtcdReader, 'members'>,
): Promise<readonly Entry[]> {
  if (all.length === 0) {
    return [];
  }
  const own = await resolveAddresses(given);
  const known = new Set([...own, ...(store ? await memberAddresses(store, given, own.some(isLocal)) : [])]);
  const addresses = await Promise.all(all.map(resolveAddresses));
  return all.filter((_, index) => addresses[index]?.some(address => known.has(address)));
}

/** The marks that a connection gets from others. */
export type Protection = Pick<ConnectionConfiguration, 'production' | 'readOnly' | 'protectedBy'>;

/** Returns `production` and `readOnly` of the other connections to a cluster; undefined if they add nothing. */
export async function findProtection(
  given: ConnectionConfiguration,
  all: readonly ConnectionConfiguration[],
  store?: Pick<EtcdReader, 'members'>,
): Promise<Protection | undefined> {
  const stricter = all.filter(each => (each.production && !given.production) || (each.readOnly && !given.readOnly));
  const same = await connectionsOfCluster(given, stricter, store);
  const production = same.find(each => each.production);
  const readOnly = same.find(each => each.readOnly);
  const protectedBy = (readOnly ?? production)?.name || given.name;
  return same.length === 0
    ? undefined
    : { protectedBy, ...(production && { production: true }), ...(readOnly && { readOnly: true }) };
}

/** Returns texts that are equal for equal places, such as `10.0.0.1 2379`. */
async function resolveAddresses({ endpoints, ssh, kubectl }: Place): Promise<readonly string[]> {
  if (kubectl) {
    return [`pods ${kubectl.context} ${kubectl.namespace}`];
  }
  const nodes = sshHosts({ ssh }).map(host => host.replace(/^.*@/, '').replace(/^\[?(.*?)\]?(?::\d+)?$/, '$1'));
  // Behind a tunnel, a loopback address is one of the remote machine.
  const ofEndpoints = hostsOf(endpoints).flatMap(({ host, port }) =>
    (nodes.length > 0 && isLoopback(host) ? nodes : [host]).map(each => resolved(each, port)),
  );
  return [...nodes.map(node => `node ${node}`), ...(await Promise.all(ofEndpoints)).flat()];
}

async function resolved(host: string, port: number): Promise<readonly string[]> {
  const found = await Promise.race([lookup(host, { all: true }).catch(() => []), sleep(maxLookup, [], { ref: false })]);
  return [host, ...found.map(({ address }) => address)].map(each => addressText(each, port));
}

/**
 * Returns the addresses that the members advertise; none if the cluster does not answer.
 * @param isHere True if the connection leads to this machine. A member that advertises 127.0.0.1 means its own.
 */
async function memberAddresses(
  store: Pick<EtcdReader, 'members'>,
  { ssh, kubectl }: Place,
  isHere: boolean,
): Promise<readonly string[]> {
  const members = await store.members().catch(() => []);
  const urls = members.flatMap(({ clientUrls }) => clientUrls);
  const hosts = hostsOf(urls.slice(0, maxMemberUrls)).filter(
    ({ host }) => isHere || !isLoopback(host.replace('0.0.0.0', 'localhost')),
  );
  // The names behind a tunnel belong to a different network.
  const addresses = hosts.map(({ host, port }) =>
    (ssh ?? kubectl) ? [addressText(host, port)] : resolved(host, port),
  );
  return [...(await Promise.all(addresses)).flat(), ...members.slice(0, maxMemberUrls).flatMap(nodeAddresses)];
}

/**
 * A member that advertises a loopback address is known to a connection by its node: that of its peer URL, which usually
 * has its name.
 */
function nodeAddresses({ name, clientUrls, peerUrls }: ClusterMember): readonly string[] {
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
