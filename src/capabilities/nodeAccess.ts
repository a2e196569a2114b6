import type { Diagnosis } from '#core/diagnosis/diagnose';
import type { LiveAnswer } from '#core/diagnosis/liveAnswer';
import type { NodeSetup } from '#core/nodes/nodeSetup';
import type { NodeShell } from '#core/nodes/nodeShell';
import type { MachineQuestions } from '#core/repair/goneMachines';
import type { Protection } from './protection';
import type { ClusterSource, FileSource, SurvivingFiles } from './source';

/** The machines that the user has named for a repair. All methods throw `EtcdscopeError`, also `cancelled`. */
export interface NodeAccess extends MachineQuestions {
  /** As the user has named them; for this machine, its name. */
  readonly hosts: readonly string[];
  /** A private folder on this machine, which the front end deletes. */
  readonly folder: string;
  diagnose(signal: AbortSignal): Promise<Diagnosis>;
  /** @param locks True to keep other repairs off the node until the caller closes the shell. */
  openShell(host: string, locks: boolean, signal: AbortSignal): Promise<NodeShell>;
  /** Returns a path on this machine with the database and the write-ahead log of a node. It fetches them only once. */
  copyData(node: NodeSetup, signal: AbortSignal): Promise<string>;
  diagnoseCopy(path: string, signal: AbortSignal): Promise<Diagnosis>;
  withSurvivingFiles<T>(
    paths: readonly string[],
    signal: AbortSignal,
    use: (survivingFiles: SurvivingFiles) => Promise<T>,
  ): Promise<T>;
  /** The caller closes it. */
  openSnapshot(path: string, signal: AbortSignal): Promise<FileSource & { close(): Promise<void> }>;
  /** Connects with the certificates of the first node, through all that have its endpoint. The front end closes it. */
  openCluster(nodes: readonly [NodeSetup, ...NodeSetup[]], signal: AbortSignal): Promise<ClusterSource>;
  /**
   * Returns the marks of the user's connections that lead to one of the hosts, or to one of these client URLs.
   * @param members Empty if no member has returned the list.
   * @param clusterId In hexadecimal, if a member has reported it.
   */
  decideProtection(
    endpoints: readonly string[],
    members: LiveAnswer['members'],
    clusterId?: string,
  ): Promise<Protection>;
}
