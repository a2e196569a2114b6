/** The capabilities of this subject, and what `src/vscode/maintenance` uses of their parts. */
export { etcdUpgradeCapability } from './etcdUpgrade/etcdUpgradeCapability';
export { kubernetesUpgradeCapability } from './kubernetesUpgrade/kubernetesUpgradeCapability';
export { nodeRelease } from './kubernetesUpgrade/nodeRelease';
export { leftoversCapability } from './leftovers/leftoversCapability';
export { type MadePlan, maxPlanAge, type OperationTexts } from './operations/changeOfPlan';
export {
  type FreeSpaceChoices,
  freeSpaceCapability,
  freeSpaceTexts,
  makeFreeSpacePlan,
} from './operations/freeSpaceCapability';
export { freeSpaceActions } from './operations/freeSpaceView';
export {
  addMemberCapability,
  type ChangeFacts,
  collectChangeFacts,
  memberChangeTexts,
  promoteMemberCapability,
  removeMemberCapability,
  updateMemberCapability,
} from './operations/memberCapabilities';
export { memberActions } from './operations/memberChangeView';
export { changeLabel } from './operations/memberTexts';
export { type OperationState, operationActions } from './operations/operationView';
export { historyBounds, type Retention, revisionToKeep } from './operations/retention';
export {
  type ChosenSteps,
  changeOfSteps,
  compactCapability,
  defragmentCapability,
  defragmentSteps,
  disarmCapability,
  disarmSteps,
  factsForSteps,
  leaderSteps,
  moveLeaderCapability,
  possibleLeaders,
} from './operations/stepCapabilities';
export { type DescribedPlan, planWarnings, stepView } from './operations/stepTexts';
export { type EarlierAnalysis, minInterval, type SpaceAnalysis } from './space/spaceAnalysis';
export { spaceCapability } from './space/spaceCapability';
