/** How etcd is set up on a node, as far as a plan must know it. */

/**
 * The distributions that have procedures, as `--system` names them. The compiler asks for all that a new one requires.
 */
export const systems = ['kubeadm', 'systemd', 'k0s', 'k3s', 'rke2', 'openshift', 'talos'] as const;
export type System = (typeof systems)[number];

/** Also those of which only the paths are known. */
export type DistributionId = System | 'canonical' | 'minikube' | 'microk8s' | 'kubespray';

/** Paths on a node. */
export interface ClientFiles {
  readonly caFile?: string;
  readonly certificateFile?: string;
  readonly keyFile?: string;
}

/** The words that replace what is unknown. A script refuses to run until they are filled in. */
export const setupPlaceholders = {
  host: 'NODE_ADDRESS',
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

export type Peer = Pick<NodeSetup, 'name' | 'peerUrl'>;

/** Returns the value of `--initial-cluster`. */
export function formatInitialCluster(members: readonly Peer[]): string {
  return members.flatMap(({ name, peerUrl }) => peerUrl.split(',').map(url => `${name}=${url}`)).join();
}
