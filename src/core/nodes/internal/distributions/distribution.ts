/** What etcdscope knows about one way to run etcd. Callers ask for a trait, and never for a name. */

import type { DistributionLayout } from '../../distributionLayout';
import type { NodeProfile } from '../../nodeProfile';
import type { ClientFiles, NodeSetup, Peer } from '../../nodeSetup';
import type { NodeStep } from '../../nodeStep';
import type { Rejoin } from '../../planRejoin';
import type { RestoreInput, RestoreSteps } from '../../planRestore';
import type { Definition, Driver } from '../drivers/driver';

/** What logs and files show of a member whose node was not probed. */
export interface MemberTraces {
  /** Both are empty if they are unknown. */
  readonly dataDirectory: string;
  readonly certificateFile: string;
  /** The programs that have logged its lines. */
  readonly programs: readonly (string | undefined)[];
  readonly hasUnit: boolean;
}

/** What `repair` requires to carry out steps on a node. */
export interface Execution {
  /** Returns false if the member is not started from the place that the steps change. */
  isInUsualPlace(profile: NodeProfile): boolean;
  /** Returns the file with which the step `stop` keeps a member stopped, and the command that starts it again. */
  findStopMark(node: NodeSetup): { readonly path: string; readonly startCommand: string };
  /** Returns the command with which a person lets a new machine join. It runs on a node that works. */
  writeJoinCommand(peer: Peer): string;
}

/** A distribution with procedures. Each member is required, so that a new one does not compile until all is decided. */
export interface Distribution extends DistributionLayout {
  isRecognized(traces: MemberTraces): boolean;
  /** What only its commands and its programs print. */
  readonly words: RegExp | undefined;
  /** Returns the command that prints the log of etcd, if one does. */
  readonly writeLogCommand?: (node: NodeSetup) => string;
  readonly driver: Driver;
  /** The names that the commands of its driver use, besides those that all scripts can have. */
  readonly definitions?: readonly Definition[];
  planRestore(restore: RestoreInput): RestoreSteps;
  /** Returns the steps that give a member a new copy of the data. Its old files are kept. */
  planRejoin(rejoin: Rejoin): readonly NodeStep[];
  /** Undefined if its steps are only printed. */
  readonly execution: Execution | undefined;
  /** Whether its steps have run on it: `once` by hand, on a control plane without workers. */
  readonly trial: 'inTests' | 'once' | 'never';
  /** False if its steps run on the user's machine. */
  readonly hasShell: boolean;
  /** What starts and stops etcd. A `program` is that of the distribution. */
  readonly startedBy: 'kubelet' | 'unit' | 'program' | 'unknown';
  /** True if the user chooses its paths, endpoints and certificates, and it need not serve Kubernetes. */
  readonly isPlainEtcd: boolean;
  /** True if it writes the flags of etcd and changes the member list automatically. */
  readonly managesMembers: boolean;
  /** How a certificate is replaced. Unless that is done `byHand`, all are issued on the same day. */
  readonly certificates: 'byHand' | 'oneByOne' | 'withRestart';
  /** True if its restore can raise the revision, so that the snapshot need not be rewritten for that. */
  readonly raisesRevision: boolean;
  /** True if its snapshots contain the keys for encryption at rest. */
  readonly storesEncryptionKeys: boolean;
}

export function clientIn(folder: string, ca: string, pair: string): Required<ClientFiles> {
  return { caFile: `${folder}/${ca}`, certificateFile: `${folder}/${pair}.crt`, keyFile: `${folder}/${pair}.key` };
}

export function apiServerClientIn(folder: string): Required<ClientFiles> {
  return clientIn(folder, 'etcd/ca.crt', 'apiserver-etcd-client');
}

export type Program = 'k3s' | 'rke2';
