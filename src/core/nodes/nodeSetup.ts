import { type ClientFiles, type Distribution, type DistributionId, distributions } from './distributions';

/** The distributions that have a driver. */
export const systems = [
  'kubeadm',
  'systemd',
  'k3s',
  'rke2',
  'openshift',
  'talos',
] as const satisfies readonly DistributionId[];
export type System = (typeof systems)[number];

/** The words that replace what is unknown. A script refuses to run until they are filled in. */
export const blanks = {
  name: 'MEMBER_NAME',
  peerUrl: 'PEER_URL',
  dataDirectory: 'DATA_DIRECTORY',
  unit: 'UNIT_NAME',
  address: 'NEW_ADDRESS',
  healthyEndpoint: 'URL_OF_A_HEALTHY_MEMBER',
} as const;

/** How one machine runs its member. All texts are hostile, so a driver quotes them. */
export interface NodeSetup {
  /** `other` is Docker, a Helm chart, or anything unknown. */
  readonly system: System | 'other';
  /** For ssh, and for people. */
  readonly host: string;
  readonly name: string;
  /** With commas, if there are several. */
  readonly peerUrl: string;
  readonly dataDirectory: string;
  /** The client URL of its member, as seen from the node. */
  readonly endpoint: string;
  /** Undefined if it is unknown whether the member requires TLS. */
  readonly client: ClientFiles | undefined;
  /** The systemd unit that runs etcd, or the program that does. */
  readonly unit: string;
}

/** Completes what is known about a node with what is usual for its system. */
export function assumeSetup(system: NodeSetup['system'], known: Partial<NodeSetup> = {}): NodeSetup {
  const usual: Partial<Distribution> = system === 'other' ? {} : distributions[system];
  return {
    system,
    host: known.host ?? known.name ?? '',
    // A leading hyphen would be an option, and the other characters separate the members in `--initial-cluster`.
    name: known.name && /^\w[^,=\s]*$/.test(known.name) ? known.name : blanks.name,
    peerUrl: known.peerUrl && /^\w[^=\s]*$/.test(known.peerUrl) ? known.peerUrl : blanks.peerUrl,
    dataDirectory: known.dataDirectory ?? usual.dataDirectory ?? blanks.dataDirectory,
    endpoint: known.endpoint ?? `${usual.client ? 'https' : 'http'}://127.0.0.1:2379`,
    client: known.client ?? usual.client,
    unit: known.unit ?? usual.service ?? blanks.unit,
  };
}

export type Peer = Pick<NodeSetup, 'name' | 'peerUrl'>;

/** Returns the value of `--initial-cluster`. */
export function formatInitialCluster(members: readonly Peer[]): string {
  return members.flatMap(({ name, peerUrl }) => peerUrl.split(',').map(url => `${name}=${url}`)).join();
}
