/** The capabilities of this subject, and what `src/vscode/maintenance` uses of their parts. */
export { etcdUpgradeCapability } from './etcdUpgrade/etcdUpgradeCapability';
export { kubernetesUpgradeCapability } from './kubernetesUpgrade/kubernetesUpgradeCapability';
export { nodeRelease } from './kubernetesUpgrade/nodeRelease';
export { leftoversCapability } from './leftovers/leftoversCapability';
export type { PlanCapability, PlanChange, PlanProgress } from './operations/changeOfPlan';
export { type FreeSpaceInput, freeSpaceCapability } from './operations/freeSpaceCapability';
export { type FreeSpaceButton, forgottenFreeSpaceView } from './operations/freeSpaceView';
export {
  addMemberCapability,
  type ChangeFacts,
  collectChangeFacts,
  findRemainingChange,
  memberCommand,
  promoteMemberCapability,
  removeMemberCapability,
  updateMemberCapability,
} from './operations/memberCapabilities';
export { forgottenMemberChangeView } from './operations/memberChangeView';
export { changeLabel } from './operations/memberTexts';
export { type HistoryInput, historyBounds, revisionToKeep } from './operations/retention';
export {
  compactCapability,
  defragmentCapability,
  disarmCapability,
  factsForSteps,
  moveLeaderCapability,
  possibleLeaders,
} from './operations/stepCapabilities';
export { type EarlierAnalysis, minInterval, type SpaceAnalysis } from './space/spaceAnalysis';
export { spaceCapability } from './space/spaceCapability';
