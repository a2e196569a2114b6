/** The public API of `core`: what the extension, the benchmarks and outside checks call. Built alone to dist/core.cjs. */

export { type ErrorCode, type ErrorFacts, EtcdscopeError, hasCode, isEtcdscopeError } from './base/errors';
export type { CallOptions, KeyRange, KeyValue, RangeRequest, RangeResult } from './base/keyValue';
export { endOfKeyspace, nextKey, prefixEnd, prefixRange } from './base/keyValue';
export {
  type AtRestEnvelope,
  type AuditReport,
  auditEncryption,
  createEncryptionConfiguration,
  decryptAtRest,
  encryptAtRest,
  isConfigurationError,
  parseAtRest,
  parseEncryptionConfiguration,
  sealAtRest,
} from './encryption';
export * from './etcd';
export { type WatchKeysOptions, watchKeys } from './etcd/watch/watchKeys';
export {
  type ClusterFacts,
  collectFacts,
  collectMembers,
  defaultThresholds,
  evaluateHealth,
  type HealthFacts,
  type HealthReport,
  type HealthThresholds,
  type MemberFacts,
} from './health';
export {
  type ChangeStory,
  differenceHistory,
  exportKeys,
  findLeftovers,
  type Inspection,
  inspect,
  measureSpace,
  parseFieldQuery,
  searchValues,
  storedVersions,
  whatChanged,
} from './inspection';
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
export * from './operations';
export * from './snapshot';
export {
  applyChanges,
  type ChangePlan,
  type ChangeReport,
  type DesiredKey,
  planChanges,
  undoOf,
} from './writes';
