import type { CheckStatus, MemberFinding } from '#core/health/checkResult';
import type { CheckId, CheckMeasures, CheckOf } from '#core/health/healthReport';
import type { KubernetesPresence } from '#report/kubernetesAdvice';

/** A command that a finding offers as a button. */
export type AdviceAction =
  | 'checkBackups'
  | 'diagnose'
  | 'editConnection'
  | 'editPeerUrls'
  | 'findLeftovers'
  | 'freeSpace'
  | 'moveLeader'
  | 'planRestore'
  | 'promoteMember'
  | 'removeMember'
  | 'saveSnapshot';

/** What to do about a failed check. */
export interface Advice {
  /** Markdown without text from the cluster. */
  readonly text: string;
  /** Shell commands, in which all text from the cluster is quoted. */
  readonly commands?: readonly string[];
  /** The buttons that fit the state, in the order of their use. They replace the `usualRemedies` of the check. */
  readonly remedies?: readonly AdviceAction[];
}

/** The facts that advice can refer to. */
export interface Cluster {
  /** Returns an etcdctl command for the whole cluster, through endpoints that responded, or for one endpoint. */
  readonly etcdctl: (args: readonly string[], endpoint?: string) => string;
  /** An address of each member, reachable or not. */
  readonly addresses: readonly string[];
  /** The reachable members. */
  readonly members: readonly { readonly memberId: string; readonly endpoint: string }[];
  /** False if the cluster has no quorum, so that every command that changes its members fails. */
  readonly hasQuorum: boolean;
  /** True if a member presents a certificate that is expired, not valid yet, or for a different host. */
  readonly hasInvalidCertificate: boolean;
  /** The members whose data differs from that of a majority, each as `--replace` takes it. */
  readonly outvoted: readonly string[];
  /** Returns a command of etcdscope that reaches each node through ssh. */
  readonly onNodes: (command: 'diagnose' | 'repair', args?: readonly string[]) => string;
  readonly hasKubernetes: KubernetesPresence;
  readonly isKine: boolean;
  /** True if all reachable members were reached with TLS. */
  readonly hasTls: boolean;
  /** True if current values, not old revisions, take most of the largest database. An estimate. */
  readonly isFullOfCurrentData: boolean;
  /** Returns the result of a different check. */
  readonly statusOf: (id: CheckId) => CheckStatus;
  /** Hexadecimal member id. */
  readonly leader?: string;
  /** True if `etcdctl` returns the command of etcdscope that does the same. */
  readonly usesOwnCommands: boolean;
  /** True if etcdctl asks for a password. */
  readonly asksForPassword: boolean;
  /** True if etcdctl runs in PowerShell. Behind a tunnel, it runs on a node instead. */
  readonly isForPowerShell: boolean;
}

/** A detail of a check. All of it can be text from the cluster. */
export interface CheckItem {
  /** A name, a key or an address. */
  readonly name?: string;
  readonly text?: string;
}

/** What the status bar shows for a finding, in a few words. */
export interface Alert {
  /** The problem because of which etcd does not accept writes, or must not be trusted. */
  readonly outage?: string;
  /** What can become an outage of a cluster that still works. */
  readonly threat?: string;
}

/** All words of a check, and its buttons. */
export interface CheckText<Id extends CheckId> {
  /** What is checked, in two or three words. */
  readonly name: string;
  /** Returns the finding as plain text, which can contain text from the cluster. */
  readonly found: (measured: CheckMeasures[Id], check: CheckOf<Id>) => string;
  /** The command that reads all keys, for a check that can end with a sample. */
  readonly fullCheck?: 'audit' | 'leftovers' | 'space';
  /** Returns the details, one line each, if they do not belong to members. */
  readonly items?: (measured: CheckMeasures[Id]) => readonly CheckItem[];
  /** Returns the finding for one member, if its value and details are not clear on their own. */
  readonly said?: (finding: MemberFinding) => string;
  /** Returns the allowance with its noun, if the unit alone is not clear. */
  readonly allowance?: (amount: string) => string;
  /** Why the check matters, as Markdown without text from the cluster. */
  readonly why: string;
  /** Follows `why` unless the cluster is known to have no Kubernetes. It names that condition. */
  readonly whyInKubernetes?: string;
  readonly advice: (check: CheckOf<Id>, cluster: Cluster) => Advice;
  /** The buttons that usually remove the cause, in the order of their use. */
  readonly usualRemedies: readonly AdviceAction[];
  /** Empty if the findings can wait, so that the status bar only counts them. */
  readonly alerts: { readonly warning?: Alert; readonly critical?: Alert };
}

/** The texts of all checks. */
export type CheckTexts = { readonly [Id in CheckId]: CheckText<Id> };
