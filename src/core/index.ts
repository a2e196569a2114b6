/**
 * The public API of `core`: what the extension, the benchmarks and outside checks call. Built alone to dist/core.cjs.
 */

// With this, the bundle can run as its own thread if it is copied without its folder.
import './snapshot/jobs/snapshotWorker';

export { type ErrorCode, type ErrorFacts, EtcdscopeError, hasCode, isEtcdscopeError } from './base/errors';
export type { CallOptions, KeyRange, KeyValue, RangeRequest, RangeResult } from './base/keyValue';
export { endOfKeyspace, nextKey, prefixEnd, prefixRange } from './base/keyValue';
export { auditEncryption } from './encryption/audit/auditEncryption';
export type { AuditReport } from './encryption/audit/auditReport';
export { isConfigurationError } from './encryption/configuration/configurationError';
export { createEncryptionConfiguration } from './encryption/configuration/createEncryptionConfiguration';
export { parseEncryptionConfiguration } from './encryption/configuration/parseEncryptionConfiguration';
export { decryptAtRest } from './encryption/decryptAtRest';
export type { AtRestEnvelope } from './encryption/envelope/atRestEnvelope';
export { parseAtRest } from './encryption/envelope/parseAtRest';
export { encryptAtRest, sealAtRest } from './encryption/sealAtRest';
export * from './etcd';
export { type WatchKeysOptions, watchKeys } from './etcd/watch/watchKeys';
export { collectFacts } from './health/collectFacts';
export { evaluateHealth } from './health/evaluateHealth';
export type { ClusterFacts, HealthFacts, MemberFacts } from './health/healthFacts';
export type { HealthReport } from './health/healthReport';
export { collectMembers } from './health/members/collectMembers';
export { defaultThresholds, type HealthThresholds } from './health/thresholds';
export { exportKeys } from './inspection/exportKeys';
export { type Inspection, inspect } from './inspection/inspect';
export { findLeftovers } from './inspection/leftovers/findLeftovers';
export { searchValues } from './inspection/search/searchValues';
export { measureSpace } from './inspection/space/measureSpace';
export { storedVersions } from './inspection/versions/storedVersions';
export type { ChangeTimeline } from './inspection/whatChanged/changeTimeline';
export { differenceHistory } from './inspection/whatChanged/differenceHistory';
export { whatChanged } from './inspection/whatChanged/whatChanged';
export { KeyCache } from './keyspace/cache/keyCache';
export type { DifferenceKind, KeyDifference } from './keyspace/compare/compareKeyspaces';
export { type CompareOptions, type CompareProgress, compareKeyspaces } from './keyspace/compare/compareKeyspaces';
export type { KeyNumbers } from './keyspace/compare/sharedHistory';
export { countKeys, sampleKeys } from './keyspace/countKeys';
export type { HistoryEnd, HistoryReader, KeyHistory } from './keyspace/history/liveHistory';
export { type LiveHistoryOptions, liveHistory } from './keyspace/history/liveHistory';
export { keyFromPath, pathFromKey } from './keyspace/keyPath';
export type { KeyspaceReader, KeyWriter } from './keyspace/keyspaceReader';
export { keyText } from './keyspace/keyText';
export type { LevelChild, LevelCursor } from './keyspace/level';
export { type LevelPage, type ListLevelOptions, listLevel } from './keyspace/listLevel';
export { findLocks, type Lock, type Locks } from './keyspace/locks';
export { searchKeys } from './keyspace/searchKeys';
export * from './kubernetes';
export { parseFieldQuery } from './kubernetes/search/valueQuery';
export * from './operations';
export * from './snapshot';
export { applyChanges, type ChangeReport } from './writes/applyChanges';
export { type ChangePlan, type DesiredKey, planChanges } from './writes/changePlan';
export { undoOf } from './writes/undo';
