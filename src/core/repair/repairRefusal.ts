/** Why a repair does not act. Each reason leads to a command that makes progress, or to what only a person can do. */

/** Why etcdscope does not change a machine, with the file or the flag. */
export interface Doubt {
  readonly reason: 'system' | 'moved' | 'owner' | 'setting' | 'process' | 'locked' | 'missingTool';
  readonly subject: string;
}

export interface RepairRefusal {
  readonly reason:
    | Doubt['reason']
    // The person can give these decisions with an option.
    | 'decideReplacement'
    | 'decideRemoval'
    | 'unaccounted'
    | 'needsHost'
    | 'competing'
    | 'unsharedWrites'
    | 'noData'
    // The person has to change the cluster.
    | 'byHand'
    | 'restoreByHand'
    | 'obstacle'
    | 'notMounted'
    | 'manifestCopy'
    | 'forceFlag'
    | 'failedCheck'
    | 'majorityIntact'
    | 'noMajority'
    | 'noSpace'
    | 'aboveQuota'
    | 'clock'
    | 'authority'
    | 'kubectl'
    | 'incomparable'
    | 'unusableName'
    // The person has to change the request.
    | 'conflict'
    | 'twins'
    | 'unreached'
    | 'stranger'
    | 'notGone'
    | 'notReplaceable'
    | 'unusableBackup'
    | 'missingKeys'
    | 'readOnly'
    // An earlier repair is in the way.
    | 'journal'
    | 'otherNodes'
    | 'servedSince'
    | 'undoing'
    | 'nothingToUndo'
    | 'nothingToAbandon'
    | 'tooLate'
    | 'partlySwapped';
  /** Hosts, members or keys. All are hostile text. */
  readonly names: readonly string[];
  readonly subject?: string;
  /** For `noSpace`. */
  readonly requiredBytes?: number;
}

export function refuseRepair(reason: RepairRefusal['reason'], ...names: readonly string[]): RepairRefusal {
  return { reason, names };
}
