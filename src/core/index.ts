/**
 * The public API of `core`: what the extension, the benchmarks and outside checks call. Built alone to dist/core.cjs.
 */

// With this, the bundle can run as its own thread if it is copied without its folder.
import './snapshot/internal/jobs/snapshotWorker';

export type { MemberCallOptions } from './base/concurrency';
export { type ErrorCode, type ErrorFacts, EtcdscopeError, hasCode, isEtcdscopeError } from './base/errors';
export type { CallOptions, KeyRange, KeyValue, RangeRequest, RangeResult } from './base/keyValue';
export { endOfKeyspace, nextKey, prefixEnd, prefixRange } from './base/keyValue';
export { decryptAtRest, encryptAtRest, sealAtRest } from './encryption/atRestCiphers';
export type { AtRestEnvelope } from './encryption/atRestEnvelope';
export { auditEncryption } from './encryption/auditEncryption';
export type { AuditReport } from './encryption/auditReport';
export { createEncryptionConfiguration, parseEncryptionConfiguration } from './encryption/configurationText';
export { isConfigurationError } from './encryption/encryptionConfiguration';
export { parseAtRest } from './encryption/parseAtRest';
export type {
  Access,
  AccessStep,
  CertificateDetails,
  ClusterMember,
  DowngradeInfo,
  GuardedWrite,
  HistoryMark,
  HttpAnswer,
  Intermediary,
  KeyspaceHash,
  LostWrite,
  MemberStatus,
  Members,
  TlsOptions,
} from './etcd/clusterTypes';
export type { Endpoint, LocalAddress, Route, Transport, UnusableAddress } from './etcd/endpoint';
export type {
  DeleteOptions,
  DeleteRangeOptions,
  DeleteResult,
  EtcdReader,
  EtcdStore,
  PutOptions,
  PutResult,
  StatusOptions,
  Timeouts,
} from './etcd/etcdStore';
export type { Credentials } from './etcd/internal/authentication';
export type { ResponseHeader } from './etcd/internal/header';
export type { KmsCiphertext, KmsStatus } from './etcd/internal/kms/kmsMessages';
export type { AuthenticationStatus, MemberAlarm } from './etcd/internal/members/memberMessages';
export type { SnapshotChunk, SnapshotStreamOptions } from './etcd/internal/members/snapshotStream';
export type { UserPermissions } from './etcd/internal/userPermissions';
export type { HttpOptions, MemberAccess, MemberReader } from './etcd/memberAccess';
export {
  detectTls,
  type EtcdOptions,
  type KmsPlugin,
  type KmsPluginOptions,
  openEtcd,
  openKmsPlugin,
} from './etcd/openEtcd';
export type { WatchEvent, WatchOptions, WatchStateChange, WatchUpdate } from './etcd/watchKeys';
export { type WatchKeysOptions, watchKeys } from './etcd/watchKeys';
export type { HealthReport } from './health/checkHealth';
export { collectFacts, evaluateHealth } from './health/checkHealth';
export { defaultThresholds, type HealthThresholds } from './health/checkResult';
export { collectMembers } from './health/collectMembers';
export type { ClusterFacts, HealthFacts, MemberFacts } from './health/healthFacts';
export type { ChangeTimeline } from './inspection/changeTimeline';
export { exportKeys } from './inspection/exportKeys';
export { findLeftovers } from './inspection/findLeftovers';
export { type Inspection, inspect } from './inspection/inspect';
export { measureSpace } from './inspection/measureSpace';
export { searchValues } from './inspection/searchValues';
export { storedVersions } from './inspection/storedVersions';
export { differenceHistory, whatChanged } from './inspection/whatChanged';
export type { DifferenceKind, KeyDifference, KeyNumbers } from './keyspace/compareKeyspaces';
export { type CompareOptions, type CompareProgress, compareKeyspaces } from './keyspace/compareKeyspaces';
export { KeyCache } from './keyspace/keyCache';
export type { LevelChild, LevelCursor } from './keyspace/keyReads';
export { countKeys, sampleKeys } from './keyspace/keyReads';
export type { KeyspaceReader, KeyWriter } from './keyspace/keyspaceReader';
export { keyFromPath, keyText, pathFromKey } from './keyspace/keyText';
export { type LevelPage, type ListLevelOptions, listLevel } from './keyspace/listLevel';
export type { HistoryEnd, HistoryReader, KeyHistory, KeyRevision } from './keyspace/liveHistory';
export { type LiveHistoryOptions, liveHistory } from './keyspace/liveHistory';
export { findLocks, type Lock, type Locks } from './keyspace/locks';
export type { KeyPermission } from './keyspace/readableKeyspace';
export { searchKeys } from './keyspace/walkKeys';
export type { AtRestNames } from './kubernetes/atRestLabel';
export { type DecodedValue, type LayerKind, layersText, type ValueFormat } from './kubernetes/decodedValue';
export type { UnknownField } from './kubernetes/decodeMessage';
export { corruptedAt, decodeValue, decodeValueMetadata } from './kubernetes/decodeValue';
export {
  type ChangedValue,
  type DescribedChange,
  type DescribeOptions,
  describeChange,
  describeDecryptedChange,
  type FieldManager,
  type ValueChange,
  type WriteOrigin,
  type WrittenValue,
  writeOrigin,
} from './kubernetes/describeChange';
export {
  EditError,
  type EditProblem,
  type EditProblemCode,
  type ExpectedType,
  isEditError,
} from './kubernetes/editError';
export { type FieldChange, type FieldChanges, isCompanion, isRestart } from './kubernetes/fieldChanges';
export type { Creation } from './kubernetes/internal/create/createdObject';
export { type EditOptions, encodeEdit, encodeNew } from './kubernetes/internal/encode/encodeEdit';
export type { EditLanguage } from './kubernetes/internal/encode/readYamlText';
export { isJsonObject, type JsonObject, type JsonValue, type Problem, type ProblemCode } from './kubernetes/json';
export { type Manifest, ManifestList, manifestOf, type Omission, type OmissionReason } from './kubernetes/manifests';
export { type MergedChanges, mergeChanges } from './kubernetes/mergeChanges';
export { bytesFromNotation, type Notation, textOfBytes } from './kubernetes/notation';
export { hasLostLastFinalizer, hasLostNamespaceFinalizer } from './kubernetes/objectParts';
export { definedType, newObjectText } from './kubernetes/proposals';
export {
  describeGroupedKey,
  describeStoredKey,
  internalRecords,
  isInNamespace,
  isResourceName,
  isShortLived,
  namespaceOfKey,
  type ObjectKey,
  objectOfKey,
  openShiftDirectory,
  placeOfStoredKey,
  possibleRegistryOf,
  prefixesOfBoth,
  type StoredNamespace,
  type StoredPlace,
} from './kubernetes/registryObjects';
export {
  addEtcdPrefixes,
  describeRegistryKey,
  type EtcdPrefixes,
  knownResources,
  type ObjectClass,
  partsOf,
  type Registries,
  type RegistryKey,
  registryDirectoryName,
  registryOfKey,
  registryPrefixes,
  resourceNameOf,
} from './kubernetes/registryPath';
export { type HexOptions, type RenderOptions, renderHex, renderJson, renderYaml } from './kubernetes/renderValue';
export { knownKinds } from './kubernetes/schema';
export { containsSecretObject, isSecretByName } from './kubernetes/secretNames';
export { namesSecret } from './kubernetes/shownValue';
export { decodeContent, isTooLargeToUnpack, packLike, packValue, unpackValue } from './kubernetes/unpackValue';
export { parseFieldQuery } from './kubernetes/valueQuery';
export type { Envelope, WireField } from './kubernetes/wireFormat';
export {
  checkEtcdUpgrade,
  clusterRelease,
  type EtcdUpgradeReport,
  type MemberConfiguration,
  type MemberRecords,
  type RefusedFlag,
  readMemberRecords,
  type UpgradeObstacle,
  upgradeTargets,
} from './operations/checkEtcdUpgrade';
export {
  checkPlan,
  interruptedRun,
  type JournalEntry,
  type MemberChange,
  type Plan,
  type PlanMember,
  type PlanStep,
  type Surprise,
  votesOf,
} from './operations/plan';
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
} from './operations/planFreeSpace';
export { type MemberObstacle, type MemberPlan, planMemberChange } from './operations/planMembers';
export { type PlanEvent, type PlanReport, type RunPlanOptions, runPlan, type StepReport } from './operations/runPlan';
export {
  type SavedSnapshot,
  type SaveProgress,
  type SaveSnapshotOptions,
  saveSnapshot,
  snapshotSources,
} from './operations/saveSnapshot';
export { findDatabase } from './snapshot/findDatabase';
export type { EventOptions, SnapshotEvent } from './snapshot/internal/indexedStore';
export type { EntryGap } from './snapshot/internal/wal/logEntries';
export {
  describeSnapshot,
  openForReading,
  openSnapshot,
  type SnapshotStore,
  snapshotStatus,
} from './snapshot/openSnapshot';
export { rebuildSnapshot } from './snapshot/rebuildSnapshot';
export { type JobOptions, runInThread } from './snapshot/runJob';
export {
  type DamagedPage,
  type DamageReason,
  type DamageReport,
  type DigestState,
  digestBytes,
  metaPagesEnd,
  readDatabaseLayout,
  type SnapshotAlarm,
  type SnapshotBucket,
  type SnapshotDescription,
  type SnapshotFacts,
  type SnapshotLease,
  type SnapshotMember,
  type SnapshotStatus,
} from './snapshot/snapshotDescription';
export {
  type DatedRevision,
  type LogReport,
  openWriteAheadLog,
  type WriteAheadLog,
  type WriteAheadLogOptions,
} from './snapshot/writeAheadLog';
export { applyChanges, type ChangeReport } from './writes/applyChanges';
export { type ChangePlan, type DesiredKey, planChanges } from './writes/changePlan';
export { undoOf } from './writes/undo';
