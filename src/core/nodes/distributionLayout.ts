/** Where a distribution keeps the files of etcd. */
import type { ClientFiles } from './nodeSetup';

/** Where a distribution keeps its etcd, according to its documentation. A probe of a node says what is really there. */
export interface DistributionLayout {
  readonly label: string;
  readonly dataDirectory: string;
  /** The systemd unit that starts etcd, or the kubelet that does. */
  readonly service?: string;
  /** The folder of the static Pods, if etcd is one. */
  readonly manifests?: string;
  /** Files with settings of etcd, as patterns of the shell. */
  readonly settingsFiles?: readonly string[];
  /** Where the user sets the flags of etcd, if the distribution passes them on. */
  readonly flagsSetting?: string;
  /** NODE stands for the short host name. */
  readonly client?: Required<ClientFiles>;
  /** The folders of the certificates that its API servers use. Defaults to that of `client`. */
  readonly certificateFolders?: readonly string[];
  /**
   * True if it has the certificates of a different distribution, so that only the lack of static Pods identifies it.
   */
  readonly lacksStaticPods?: boolean;
  /** Defaults to 2379. */
  readonly clientPort?: number;
  /** A prefix of keys that every cluster of this distribution has. */
  readonly keyPrefix?: string;
  /** What it appends to the name of a node to name its member. */
  readonly memberSuffix?: RegExp;
  /** Returns what precedes a command for a node, if people do not use ssh. */
  readonly reachNode?: (node: string) => string;
}
