/**
 * What the tests, the benchmarks and other programs call in `core`. Built alone to dist/core.cjs. The extension and the
 * command line import the modules directly.
 */

// With this, the bundle can run as its own thread if it is copied without its folder.
import './rebuild/internal/snapshotWorker';

export type { Problem, ProblemCode } from './base/decodingProblem';
export { type ErrorCode, type ErrorFacts, EtcdscopeError, hasCode, isEtcdscopeError } from './base/errors';
export type { KeyRange } from './base/keyRange';
export { endOfKeyspace, nextKey, prefixEnd, prefixRange } from './base/keyRange';
export type { CallOptions, KeyValue, RangeRequest, RangeResult } from './base/keyValue';
export type { MemberCallOptions } from './base/timers';
export type { AtRestEnvelope } from './encryption/atRestEnvelope';
export { auditEncryption } from './encryption/auditEncryption';
export type { AuditReport } from './encryption/auditReport';
export { isConfigurationError } from './encryption/configurationError';
export { createEncryptionConfiguration } from './encryption/createEncryptionConfiguration';
export { decryptAtRest } from './encryption/decryptAtRest';
export { encryptAtRest, sealAtRest } from './encryption/encryptAtRest';
export { parseAtRest } from './encryption/parseAtRest';
export { parseEncryptionConfiguration } from './encryption/parseEncryptionConfiguration';
export type { Access, AccessStep } from './etcd/accessRights';
export type { UnusableAddress } from './etcd/advertisedAddress';
export type { CertificateDetails } from './etcd/certificates';
export { detectTls } from './etcd/detectTls';
export type { Endpoint } from './etcd/endpoint';
export type { EtcdReader } from './etcd/etcdReader';
export type {
  DeleteOptions,
  DeleteRangeOptions,
  DeleteResult,
  EtcdStore,
  PutOptions,
  PutResult,
  StatusOptions,
  Timeouts,
} from './etcd/etcdStore';
export type { HistoryMark } from './etcd/historyMark';
export type { Intermediary } from './etcd/intermediary';
export type { Credentials } from './etcd/internal/authentication';
export type { ResponseHeader } from './etcd/internal/header';
export type { KmsCiphertext, KmsStatus } from './etcd/internal/kms/kmsMessages';
export type { AuthenticationStatus, MemberAlarm } from './etcd/internal/members/memberMessages';
export type { SnapshotChunk, SnapshotStreamOptions } from './etcd/internal/members/snapshotStream';
export type { UserPermissions } from './etcd/internal/userPermissions';
export { type KmsPlugin, type KmsPluginOptions, openKmsPlugin } from './etcd/kmsPlugin';
export type { GuardedWrite, LostWrite } from './etcd/lostWrite';
export type { HttpOptions, MemberAccess, MemberReader } from './etcd/memberAccess';
export type {
  ClusterMember,
  DowngradeInfo,
  HttpAnswer,
  KeyspaceHash,
  MemberStatus,
  Members,
} from './etcd/memberStatus';
export { type EtcdOptions, openEtcd } from './etcd/openEtcd';
export type { TlsOptions } from './etcd/tlsOptions';
export type { LocalAddress, Route, Transport } from './etcd/transport';
export type { WatchEvent, WatchOptions, WatchStateChange, WatchUpdate } from './etcd/watchKeys';
export { type WatchKeysOptions, watchKeys } from './etcd/watchKeys';
export {
  EditError,
  type EditProblem,
  type EditProblemCode,
  type ExpectedType,
  isEditError,
} from './formats/editError';
export { isJsonObject, type JsonObject, type JsonValue } from './formats/json';
export { type LayerKind, layersText } from './formats/layer';
export { bytesFromNotation, type Notation, textOfBytes } from './formats/notation';
export type { EditLanguage } from './formats/readYamlText';
export { type HexOptions, renderHex } from './formats/renderHex';
export { collectFacts } from './health/collectFacts';
export { collectMembers } from './health/collectMembers';
export { evaluateHealth } from './health/evaluateHealth';
export type { ClusterFacts, HealthFacts, MemberFacts } from './health/healthFacts';
export type { HealthReport } from './health/healthReport';
export { defaultThresholds, type HealthThresholds } from './health/thresholds';
export { differenceHistory } from './inspection/differenceHistory';
export { exportKeys } from './inspection/exportKeys';
export { findLeftovers } from './inspection/findLeftovers';
export { type Inspection, inspect } from './inspection/inspect';
export { measureSpace } from './inspection/measureSpace';
export { searchValues } from './inspection/searchValues';
export { storedVersions } from './inspection/storedVersions';
export type { DifferenceKind, KeyDifference, KeyNumbers } from './keyspace/compareKeyspaces';
export { type CompareOptions, type CompareProgress, compareKeyspaces } from './keyspace/compareKeyspaces';
export { countKeys } from './keyspace/countKeys';
export { keyFromPath, pathFromKey } from './keyspace/keyPath';
export type { KeyspaceReader, KeyWriter } from './keyspace/keyspaceReader';
export { keyText } from './keyspace/keyText';
export type { LevelChild, LevelCursor } from './keyspace/levelChild';
export { type LevelPage, type ListLevelOptions, listLevel } from './keyspace/listLevel';
export type { HistoryEnd, HistoryReader, KeyHistory, KeyRevision } from './keyspace/liveHistory';
export { type LiveHistoryOptions, liveHistory } from './keyspace/liveHistory';
export { findLocks, type Lock, type Locks } from './keyspace/locks';
export type { KeyPermission } from './keyspace/readableKeyspace';
export { sampleKeys } from './keyspace/sampleKeys';
export { searchKeys } from './keyspace/searchKeys';
export type { AtRestNames, DecodedValue, UnknownField, ValueFormat } from './kubernetes/decodedValue';
export { type EditOptions, encodeEdit, encodeNew } from './kubernetes/encodeEdit';
export type { FieldChange } from './kubernetes/fieldChange';
export { type FieldChanges, isCompanion, isRestart } from './kubernetes/fieldChanges';
export { hasLostLastFinalizer, hasLostNamespaceFinalizer } from './kubernetes/finalizers';
export type { Creation } from './kubernetes/internal/create/createdObject';
export { type Manifest, ManifestList, manifestOf, type Omission, type OmissionReason } from './kubernetes/manifests';
export { type MergedChanges, mergeChanges } from './kubernetes/mergeChanges';
export { definedType, newObjectText } from './kubernetes/newObjectText';
export type { Envelope } from './kubernetes/objectEnvelope';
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
export { type RenderOptions, renderJson, renderYaml } from './kubernetes/renderValue';
export { knownKinds } from './kubernetes/schema';
export { type FieldManager, type WriteOrigin, type WrittenValue, writeOrigin } from './kubernetes/writeOrigin';
export { checkPlan } from './operations/awaitCluster';
export {
  checkEtcdUpgrade,
  clusterRelease,
  type EtcdUpgradeReport,
  type MemberConfiguration,
  type UpgradeObstacle,
  upgradeTargets,
} from './operations/checkEtcdUpgrade';
export type { RefusedFlag } from './operations/etcdFlags';
export { type MemberRecords, readMemberRecords } from './operations/memberRecords';
export { type MemberChange, type Plan, type PlanMember, type PlanStep, votesOf } from './operations/plan';
export type { Surprise } from './operations/planConditions';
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
export { interruptedRun, type JournalEntry } from './operations/planJournal';
export { type MemberObstacle, type MemberPlan, planMemberChange } from './operations/planMembers';
export { type PlanEvent, type PlanReport, type RunPlanOptions, runPlan, type StepReport } from './operations/runPlan';
export {
  type SavedSnapshot,
  type SaveProgress,
  type SaveSnapshotOptions,
  saveSnapshot,
} from './operations/saveSnapshot';
export { snapshotSources } from './operations/snapshotSources';
export type { WireField } from './protobuf/wireStructure';
export { rebuildSnapshot } from './rebuild/rebuildSnapshot';
export { undoOf } from './restoration/undo';
export type { DamagedPage, DamageReason, DamageReport } from './snapshot/damageReport';
export { metaPagesEnd, readDatabaseLayout } from './snapshot/databaseLayout';
export { findDatabase } from './snapshot/findDatabase';
export type { EventOptions, SnapshotEvent } from './snapshot/internal/indexedStore';
export { describeSnapshot, openForReading, openSnapshot, snapshotStatus } from './snapshot/openSnapshot';
export { type JobOptions, runInThread } from './snapshot/runJob';
export type {
  SnapshotAlarm,
  SnapshotBucket,
  SnapshotDescription,
  SnapshotFacts,
  SnapshotLease,
  SnapshotMember,
  SnapshotStatus,
} from './snapshot/snapshotDescription';
export { type DigestState, digestBytes } from './snapshot/snapshotDigest';
export type { SnapshotStore } from './snapshot/snapshotStore';
export { corruptedAt } from './values/corruptedValue';
export { decodeValue, decodeValueMetadata } from './values/decodeValue';
export {
  type ChangedValue,
  type DescribedChange,
  type DescribeOptions,
  describeChange,
  describeDecryptedChange,
  type ValueChange,
} from './values/describeChange';
export { decodeContent, isTooLargeToUnpack, packLike, packValue, unpackValue } from './values/unpackValue';
export { parseFieldQuery } from './values/valueQuery';
export type { EntryGap } from './wal/internal/logEntries';
export { openWriteAheadLog, type WriteAheadLogOptions } from './wal/openWriteAheadLog';
export type { DatedRevision, LogReport, WriteAheadLog } from './wal/writeAheadLog';
export type { ChangeTimeline } from './why/changeTimeline';
export { whatChanged } from './why/whatChanged';
export { applyChanges, type ChangeReport } from './writes/applyChanges';
export { type ChangePlan, type DesiredKey, planChanges } from './writes/changePlan';
