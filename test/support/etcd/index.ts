export { type CertificateAndKey, makeCertificates, type TestCertificates } from './certificates';
export { type CallFailure, type FailingProxy, startFailingProxy } from './failingProxy';
export { fillQuota } from './fillQuota';
export { type EtcdBinaries, type EtcdVersion, etcdVersionUnderTest, findEtcd, isEtcdUnderTest } from './findEtcd';
export { freePorts } from './freePorts';
export { type HostileServer, hostilePaths, startHostileServer } from './hostileServer';
export type { EtcdMember } from './member';
export { rejectsWith } from './rejectsWith';
export { type RestorableEtcd, startRestorableEtcd } from './restorableEtcd';
export {
  type EtcdUser,
  type RunningEtcd,
  restoreSnapshot,
  type StartEtcdOptions,
  startEtcd,
} from './startEtcd';
export { type RunningProxy, startProxy } from './startProxy';
export { type StartedEtcd, withEtcd } from './withEtcd';
