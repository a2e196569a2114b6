/** The health check of a cluster: collects facts from all members and evaluates them. Loaded on first use. */

export { advisoriesCheckedOn } from './checks/advisories';
export { type CollectFactsOptions, collectFacts } from './collectFacts';
export { evaluateHealth } from './evaluateHealth';
export type {
  AlarmFacts,
  AlarmType,
  AuthenticationFacts,
  ClockOffset,
  ClusterFacts,
  CompactionFacts,
  ConsistencyFacts,
  EndpointFacts,
  FirstAnswers,
  HashFacts,
  HealthFacts,
  KubernetesFacts,
  LargeObject,
  MemberFacts,
  MemberRole,
  ProbeFacts,
  QuorumFacts,
  ResourceFacts,
  ValueSizeFacts,
} from './healthFacts';
export { type Fact, factOf, type NotAskedReason, type Problem } from './healthFacts';
export type {
  CheckId,
  CheckMeasures,
  CheckOf,
  CheckStatus,
  CheckTheme,
  HealthCheck,
  HealthReport,
  Limit,
  MemberFinding,
  ReportedProblem,
  Unit,
} from './healthReport';
export { membersWithoutNode } from './kubernetes/memberNodes';
export { type CollectMembersOptions, collectMembers } from './members/collectMembers';
export { beginLoad, type ClusterLoad, type MeasuredLoad, type WrittenKeys } from './members/measureLoad';
export { type ClusterCondition, conditionOf } from './members/quorum';
export { countOf, difference, quantile } from './metrics/histogram';
export type { Histogram, MemberMetrics, PeerHistogram } from './metrics/memberMetrics';
export { defaultThresholds, type HealthThresholds, type ThresholdChanges, type ThresholdName } from './thresholds';
