export type { KeyPermission } from '../keyspace/readableKeyspace';
export type { MemberCallOptions } from './abort';
export type { Access, AccessStep } from './accessControl';
export type { Credentials } from './authentication';
export type { HistoryMark } from './clusterHistory';
export type { ClusterMember, DowngradeInfo, MemberStatus, Members } from './clusterMessages';
export { detectTls } from './detectTls';
export type { Endpoint } from './endpoint';
export type { EtcdReader } from './etcdReader';
export type {
  DeleteOptions,
  DeleteRangeOptions,
  DeleteResult,
  EtcdStore,
  PutOptions,
  PutResult,
  StatusOptions,
  Timeouts,
} from './etcdStore';
export type { ResponseHeader } from './header';
export type { KmsCiphertext, KmsStatus } from './kms/kmsMessages';
export { type KmsPlugin, type KmsPluginOptions, openKmsPlugin } from './kms/kmsPlugin';
export type { GuardedWrite, LostWrite } from './lostWrites';
export type { UnusableAddress } from './members/advertisedAddress';
export type { HttpAnswer } from './members/httpGet';
export type { Intermediary } from './members/intermediaries';
export type { HttpOptions, MemberAccess, MemberReader } from './members/memberAccess';
export type { AuthenticationStatus, KeyspaceHash, MemberAlarm } from './members/memberMessages';
export type { SnapshotChunk, SnapshotStreamOptions } from './members/snapshotStream';
export { type EtcdOptions, openEtcd } from './openEtcd';
export type { CertificateDetails } from './tls/certificateDetails';
export type { TlsOptions } from './tlsMaterial';
export type { LocalAddress, Route, Transport } from './transport';
export type { UserPermissions } from './userPermissions';
export type { WatchEvent, WatchOptions, WatchStateChange, WatchUpdate } from './watch/watchUpdate';
