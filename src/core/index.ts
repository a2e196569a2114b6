/**
 * What the tests, the benchmarks and other programs call in `core`. Built alone to dist/core.cjs. The extension and the
 * command line import the modules directly. A bundle has no types, so those come from the modules too.
 */

// With this, the bundle can run as its own thread if it is copied without its folder.
import './rebuild/internal/snapshotWorker';

export { EtcdscopeError, hasCode, isEtcdscopeError } from './base/errors';
export { endOfKeyspace, nextKey, prefixEnd, prefixRange } from './base/keyRange';
export { auditEncryption } from './encryption/auditEncryption';
export { isConfigurationError } from './encryption/configurationError';
export { createEncryptionConfiguration } from './encryption/createEncryptionConfiguration';
export { decryptAtRest } from './encryption/decryptAtRest';
export { encryptAtRest, sealAtRest } from './encryption/encryptAtRest';
export { parseAtRest } from './encryption/parseAtRest';
export { parseEncryptionConfiguration } from './encryption/parseEncryptionConfiguration';
export { detectTls } from './etcd/detectTls';
export { openKmsPlugin } from './etcd/kmsPlugin';
export { openEtcd } from './etcd/openEtcd';
export { watchKeys } from './etcd/watchKeys';
export { EditError, isEditError } from './formats/editError';
export { isJsonObject } from './formats/json';
export { layersText } from './formats/layer';
export { bytesFromNotation, textOfBytes } from './formats/notation';
export { renderHex } from './formats/renderHex';
export { collectFacts } from './health/collectFacts';
export { collectMembers } from './health/collectMembers';
export { evaluateHealth } from './health/evaluateHealth';
export { defaultThresholds } from './health/thresholds';
export { differenceHistory } from './inspection/differenceHistory';
export { exportKeys } from './inspection/exportKeys';
export { findLeftovers } from './inspection/findLeftovers';
export { inspect } from './inspection/inspect';
export { measureSpace } from './inspection/measureSpace';
export { searchValues } from './inspection/searchValues';
export { storedVersions } from './inspection/storedVersions';
export { compareKeyspaces } from './keyspace/compareKeyspaces';
export { countKeys } from './keyspace/countKeys';
export { keyFromPath, pathFromKey } from './keyspace/keyPath';
export { keyText } from './keyspace/keyText';
export { listLevel } from './keyspace/listLevel';
export { liveHistory } from './keyspace/liveHistory';
export { findLocks } from './keyspace/locks';
export { sampleKeys } from './keyspace/sampleKeys';
export { searchKeys } from './keyspace/searchKeys';
export { encodeEdit, encodeNew } from './kubernetes/encodeEdit';
export { isCompanion, isRestart } from './kubernetes/fieldChanges';
export { hasLostLastFinalizer, hasLostNamespaceFinalizer } from './kubernetes/finalizers';
export { ManifestList, manifestOf } from './kubernetes/manifests';
export { mergeChanges } from './kubernetes/mergeChanges';
export { definedType, newObjectText } from './kubernetes/newObjectText';
export {
  describeGroupedKey,
  describeStoredKey,
  internalRecords,
  isInNamespace,
  isResourceName,
  isShortLived,
  namespaceOfKey,
  objectOfKey,
  openShiftDirectory,
  placeOfStoredKey,
  possibleRegistryOf,
  prefixesOfBoth,
} from './kubernetes/registryObjects';
export {
  addEtcdPrefixes,
  describeRegistryKey,
  knownResources,
  partsOf,
  registryDirectoryName,
  registryOfKey,
  registryPrefixes,
  resourceNameOf,
} from './kubernetes/registryPath';
export { renderJson, renderYaml } from './kubernetes/renderValue';
export { knownKinds } from './kubernetes/schema';
export { writeOrigin } from './kubernetes/writeOrigin';
export { checkPlan } from './operations/awaitCluster';
export { checkEtcdUpgrade, clusterRelease, upgradeTargets } from './operations/checkEtcdUpgrade';
export { readMemberRecords } from './operations/memberRecords';
export { votesOf } from './operations/plan';
export {
  defragmentations,
  dispensableMembers,
  maintenancePlanOf,
  planFreeSpace,
  planOf,
} from './operations/planFreeSpace';
export { interruptedRun } from './operations/planJournal';
export { planMemberChange } from './operations/planMembers';
export { runPlan } from './operations/runPlan';
export { saveSnapshot } from './operations/saveSnapshot';
export { snapshotSources } from './operations/snapshotSources';
export { rebuildSnapshot } from './rebuild/rebuildSnapshot';
export { undoOf } from './restoration/undo';
export { metaPagesEnd, readDatabaseLayout } from './snapshot/databaseLayout';
export { findDatabase } from './snapshot/findDatabase';
export { describeSnapshot, openForReading, openSnapshot, snapshotStatus } from './snapshot/openSnapshot';
export { runInThread } from './snapshot/runJob';
export { digestBytes } from './snapshot/snapshotDigest';
export { corruptedAt } from './values/corruptedValue';
export { decodeValue, decodeValueMetadata } from './values/decodeValue';
export { describeChange, describeDecryptedChange } from './values/describeChange';
export { decodeContent, isTooLargeToUnpack, packLike, packValue, unpackValue } from './values/unpackValue';
export { parseFieldQuery } from './values/valueQuery';
export { openWriteAheadLog } from './wal/openWriteAheadLog';
export { whatChanged } from './why/whatChanged';
export { applyChanges } from './writes/applyChanges';
export { planChanges } from './writes/changePlan';
