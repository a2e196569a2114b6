import type { EtcdStore } from './etcdStore';
import type { AccessControl } from './internal/accessControl';
import type { Leases } from './leases';
import type { MemberReader } from './memberAccess';
import type { writerKey } from './writerKey';

/** These are listed, and not those that write, so that a new method of the store is hidden until it is added here. */
type ReadingMember =
  | 'acceptsRequest'
  | 'clock'
  | 'continues'
  | 'countPastValues'
  | 'deletions'
  | 'endpoints'
  | 'etcdPrefixes'
  | 'findOperationLimit'
  | 'get'
  | 'getWithoutQuorum'
  | 'hasWritten'
  | 'history'
  | 'isAuthenticationDisabled'
  | 'isBehindGrpcProxy'
  | 'isKine'
  | 'isReadOnly'
  | 'mayBeStale'
  | 'members'
  | 'onDidLoseWrite'
  | 'onWillReplay'
  | 'permissions'
  | 'permitStaleReads'
  | 'range'
  | 'ranges'
  | 'readWrites'
  | 'requireEtcd'
  | 'status'
  | 'stream'
  | 'user'
  | 'watch';

/** A live cluster without the methods that change it: its keys, leases, users or members. Every `EtcdStore` is one. */
export interface EtcdReader extends Pick<EtcdStore, ReadingMember | typeof writerKey> {
  readonly leases: Pick<Leases, 'list' | 'read' | 'readAll' | 'findAll'>;
  readonly access: Pick<AccessControl, 'read'>;
  readonly memberAccess: MemberReader;
}
