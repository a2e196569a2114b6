/** Encryption at rest: parses, decrypts, encrypts and audits values. Loaded on first use. */

export { isEncryptedAtRest } from '../kubernetes/atRest/atRestNames';
export { type AuditOptions, type AuditProgress, auditEncryption } from './audit/auditEncryption';
export type {
  AuditedObject,
  AuditFinding,
  AuditFindingCode,
  AuditReport,
  AuditSeverity,
  AuditVerdict,
  NamespaceCount,
  PolicyResult,
  ProviderCount,
  ResourceAudit,
  SecretTypeCount,
  UnreadableEvidence,
  UnreadableReason,
} from './audit/auditReport';
export { unreadableEvidence } from './audit/auditReport';
export type { Verification } from './audit/classTally';
export { currentKeyIds } from './audit/pluginSample';
export type { EncryptionPolicy } from './audit/policy';
export {
  type ConfigurationError,
  type ConfigurationProblem,
  type ConfigurationProblemCode,
  isConfigurationError,
} from './configuration/configurationError';
export {
  type CreateConfigurationOptions,
  type CreatedConfiguration,
  configurationText,
  createEncryptionConfiguration,
  hasKey,
  type KmsPlugin,
  keyNamesOf,
  withFirstKey,
} from './configuration/createEncryptionConfiguration';
export type {
  ConfigurationEntry,
  EncryptionConfiguration,
  EncryptionKey,
  EncryptionProvider,
  IdentityProvider,
  KmsProvider,
  LocalProvider,
} from './configuration/encryptionConfiguration';
export {
  configurationDigest,
  type GroupResource,
  groupResourceFrom,
  groupResourceText,
  providersOf,
  type ResourceProviders,
} from './configuration/encryptionConfiguration';
export { parseEncryptionConfiguration } from './configuration/parseEncryptionConfiguration';
export { type DecryptedValue, type DecryptOptions, decryptAtRest } from './decryptAtRest';
export type {
  AtRestEnvelope,
  EncryptedObject,
  EnvelopePart,
  EnvelopePartName,
  EnvelopeProblem,
  EnvelopeProblemCode,
} from './envelope/atRestEnvelope';
export { type ParseAtRestOptions, parseAtRest } from './envelope/parseAtRest';
export type { KmsDecrypt, KmsDecryptRequest, KmsKeyId } from './kmsDecrypt';
export { type LocalProviderKind, localProviderKinds, localProviders } from './localProviders';
export { configuredPrefixes } from './rollout/configuredPrefixes';
export { countKeyUse, followKeyUse, type KeyUseReport, newestUse } from './rollout/followKeyUse';
export type { KeyUse } from './rollout/keyUseTally';
export { namesOfKey, nextRolloutFile, type RolloutStage, rolloutStage } from './rollout/rolloutStage';
export {
  type EncryptedValue,
  encryptAtRest,
  type KmsEncrypt,
  type KmsEncrypted,
  type SealOptions,
  sealAtRest,
} from './sealAtRest';
