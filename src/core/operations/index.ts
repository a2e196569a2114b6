/** Tasks on a live cluster that combine several layers. Loaded on first use. */

export { checkPlan } from './awaitCluster';
export type { Surprise } from './conditions';
export {
  checkEtcdUpgrade,
  clusterRelease,
  type EtcdUpgradeReport,
  type MemberConfiguration,
  type UpgradeObstacle,
  upgradeTargets,
} from './etcdUpgrade/checkEtcdUpgrade';
export type { RefusedFlag } from './etcdUpgrade/etcdFlags';
export { type MemberRecords, readMemberRecords } from './etcdUpgrade/memberRecords';
export type { MemberChange } from './memberStart';
export { type Plan, type PlanMember, type PlanStep, votesOf } from './plan';
export {
  defragmentations,
  dispensableMembers,
  type FreeSpaceOptions,
  type FreeSpacePlan,
  maintenancePlanOf,
  type PlanObstacle,
  planFreeSpace,
  planOf,
  type SpaceCause,
  type SpaceForecast,
} from './planFreeSpace';
export { type MemberObstacle, type MemberPlan, planMemberChange } from './planMembers';
export { interruptedRun, type JournalEntry } from './runJournal';
export { type PlanEvent, type PlanReport, type RunPlanOptions, runPlan, type StepReport } from './runPlan';
export {
  type SavedSnapshot,
  type SaveProgress,
  type SaveSnapshotOptions,
  saveSnapshot,
} from './saveSnapshot';
export { snapshotSources } from './snapshotSources';
