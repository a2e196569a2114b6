/** The capabilities of this subject, and what `src/vscode/health` uses of their parts. */

export { healthCapability } from './checks/healthCapability';
export { decideVerdict, type HealthOutcome, isOfOutage, storesKubernetes, takenAtOf } from './checks/healthOutcome';
export { healthPage } from './checks/healthReportView';
export { healthSummary } from './checks/healthSummary';
export { verdictReason, verdictWord } from './checks/healthVerdict';
export { checkViews, type Wording } from './checks/healthView';
export { isThresholdName, parseThresholds, type ThresholdProblem } from './checks/thresholdSetting';
export { hasUnraisedRestore } from './checks/unraisedRestore';
export { loadCapability } from './load/loadCapability';
export { type ClusterView, clusterView, lastKnownView } from './members/dashboardView';
export { membersCapability } from './members/membersCapability';
export { memberText, statusJson } from './members/statusJson';
export { type OverviewButton, type OverviewKnowledge, overviewView } from './overview/overviewView';
