/**
 * Finds and takes back what an interrupted repair has changed on a node.
 *
 * Closes the journal of a repair that will be neither finished nor undone. It deletes nothing.
 */
import { shellWord } from '../base/shellQuoting';
import { distributionOf } from '../nodes/distributions';
import { manifestsFolder } from '../nodes/kubeadmLayout';
import { nodeFolder } from '../nodes/nodePaths';
import { writeScript } from '../nodes/nodeScript';
import type { NodeSetup } from '../nodes/nodeSetup';
import type { NodeShell } from '../nodes/nodeShell';
import { repairJournalFile } from './earlierRepair';
import { stoppedApiServer } from './observedCluster';

/** What a run has left on one node. */
export interface NodeChanges {
  readonly node: NodeSetup;
  /** The former data is in `member.before-RUN`. */
  readonly hasOldData: boolean;
  /** Where the restored data is; undefined if the run has restored none. */
  readonly restoredData: 'staged' | 'inUse' | undefined;
  readonly isStopped: boolean;
  readonly isApiServerStopped: boolean;
}

export const startApiServer = `mv -n ${stoppedApiServer} ${manifestsFolder}/`;

/** @param run See `nameRun`. @throws as the shell does. */
export async function readNodeChanges(node: NodeSetup, run: string, shell: NodeShell): Promise<NodeChanges> {
  const exists = async (path: string) => (await shell.run(writeScript(node, run, [`[ -e ${path} ]`]))).isSuccess;
  const stopMark = distributionOf(node).execution?.findStopMark(node).path;
  let restoredData: NodeChanges['restoredData'];
  if (await exists('"$data/staged-$run"')) {
    restoredData = (await exists('"$data/staged-$run/member"')) ? 'staged' : 'inUse';
  }
  return {
    node,
    hasOldData: await exists('"$data/member.before-$run"'),
    restoredData,
    isStopped: stopMark !== undefined && (await exists(shellWord(stopMark))),
    isApiServerStopped: await exists(stoppedApiServer),
  };
}

/** Returns true if some members have the restored data and others do not. They would start as two clusters. */
export function isPartlyRestored(changes: readonly Pick<NodeChanges, 'restoredData' | 'hasOldData'>[]): boolean {
  const hasBegun = changes.some(({ restoredData, hasOldData }) => restoredData === 'inUse' || hasOldData);
  return hasBegun && changes.some(({ restoredData }) => restoredData === 'staged');
}

/** Returns false if the journal could not be renamed. @param shell Holds the lock. @throws as the shell does. */
export async function closeRepairJournal(shell: NodeShell): Promise<boolean> {
  const rename = `mv ${repairJournalFile} ${repairJournalFile}.abandoned-$(date +%s) && sync ${nodeFolder}`;
  return (await shell.run(`[ ! -e ${repairJournalFile} ] || { ${rename}; }`)).isSuccess;
}
