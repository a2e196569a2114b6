/** Which facts an error can have. None of them is the value of a key. A `bigint` is a revision. */

export interface FactTypes {
  access: string;
  actual: bigint;
  alarms: number;
  alert: string;
  answer: string;
  asked: number;
  advice: string;
  attempts: number;
  buckets: number;
  bytes: number;
  change: string;
  changed: number;
  column: number;
  compactRevision: bigint;
  compared: number;
  connectionId: string;
  count: number;
  current: bigint;
  endpoint: string;
  entries: number;
  escaped: string;
  events: number;
  expected: bigint | string;
  expiredAt: string;
  field: string;
  file: string;
  folder: string;
  format: string;
  found: string;
  free: number;
  from: number;
  gaps: string;
  hasLog: boolean;
  host: string;
  isAccepted: boolean;
  isDefragmenting: boolean;
  isPrefix: boolean;
  isQuorumLost: boolean;
  isSimilar: boolean;
  isUncertain: boolean;
  issuer: string;
  key: string;
  keyBytes: number;
  keyName: string;
  keys: number;
  language: string;
  lastRevision: bigint | number;
  leases: number;
  limit: number;
  line: number | string;
  maxBytes: number;
  maxItems: number;
  meant: string;
  member: string;
  members: string;
  message: string;
  metric: string;
  milliseconds: number;
  missing: boolean;
  name: string;
  names: string;
  needed: number;
  needs: string;
  newest: string;
  observations: number;
  offset: number;
  oldest: string;
  omitted: string;
  operation: string;
  operations: number;
  otherPath: string;
  otherSource: number;
  otherLine: number;
  outcome: string;
  page: number;
  pages: number;
  path: string;
  prefix: string;
  problems: number;
  program: string;
  protectedBy: string;
  provider: string;
  reachable: number;
  readable: string;
  reason: string;
  reasons: string;
  release: string;
  revision: bigint | number;
  role: string;
  rows: number;
  server: string;
  side: string;
  size: number;
  socket: string;
  source: number;
  stage: string;
  status: number | string;
  subject: string;
  sudo: string;
  target: string;
  time: string;
  to: number;
  tried: number;
  unreachable: string;
  unreadablePages: number;
  username: string;
  validFrom: string;
  validTo: string;
  version: string;
  voters: number;
  writable: string;
}

/** Where and during what it happened. The layers that an error passes through add these, whatever its code. */
export type ContextFact =
  | 'access'
  | 'connectionId'
  | 'endpoint'
  | 'key'
  | 'operation'
  | 'outcome'
  | 'path'
  | 'prefix'
  | 'reason'
  | 'server'
  | 'side'
  | 'status';

/** The further facts of each code that has any. */
export interface FactsByCode {
  'connection.refused': 'program' | 'target';
  'connection.hostNotFound': 'host';
  'connection.unreachable': 'program' | 'target';
  'connection.timeout': 'isAccepted' | 'stage';
  'connection.lost': 'milliseconds' | 'stage';
  'connection.notEtcd': 'alert' | 'answer';
  'connection.noGrpc': 'version';
  'connection.tunnelDown': 'program' | 'target';
  'connection.tunnelRefused': 'program' | 'target' | 'sudo';
  'tls.unknownAuthority': 'field' | 'issuer' | 'subject';
  'tls.expired': 'issuer' | 'subject' | 'validFrom' | 'validTo';
  'tls.notYetValid': 'issuer' | 'subject' | 'validFrom' | 'validTo';
  'tls.wrongHost': 'host' | 'issuer' | 'names' | 'subject' | 'validFrom' | 'validTo';
  'tls.invalidCertificate': 'limit' | 'issuer' | 'subject' | 'validFrom' | 'validTo';
  'tls.clientCertificateRequired': 'alert';
  'tls.clientCertificateRejected': 'alert' | 'expiredAt' | 'issuer' | 'validFrom';
  'tls.badCertificateFile': 'field';
  'tls.keyMismatch': 'subject';
  'tls.badPassphrase': 'field' | 'missing';
  'tls.other': 'alert' | 'answer';
  'auth.failed': 'username';
  'auth.tokenExpired': 'revision';
  'auth.permissionDenied': 'readable' | 'role' | 'username' | 'writable';
  'store.readOnly': 'protectedBy';
  'store.protectionUnknown': 'host' | 'protectedBy';
  'key.notFound': 'advice' | 'gaps' | 'isPrefix' | 'isSimilar' | 'isUncertain' | 'lastRevision' | 'meant' | 'omitted';
  'key.conflict': 'actual' | 'attempts' | 'changed' | 'expected';
  'key.tooLong': 'bytes' | 'maxBytes';
  'revision.compacted': 'compactRevision' | 'revision';
  'revision.future': 'current' | 'revision';
  'revision.tooFarBack': 'revision';
  'watch.behind': 'revision';
  'cluster.noLeader': 'isQuorumLost' | 'reachable' | 'unreachable' | 'voters';
  'cluster.replaced': 'actual' | 'revision';
  'message.tooLarge': 'limit' | 'maxItems';
  'message.notAskedFor': 'maxBytes' | 'maxItems' | 'size';
  'request.tooLarge': 'bytes' | 'limit' | 'operations' | 'size';
  'call.timeout': 'isDefragmenting' | 'milliseconds';
  'call.unsupported': 'limit' | 'metric' | 'observations';
  'call.failed': 'asked' | 'count' | 'operations';
  'snapshot.notDatabase': 'format';
  'snapshot.noKeyBucket': 'buckets' | 'unreadablePages';
  'snapshot.damaged': 'page' | 'unreadablePages';
  'snapshot.changed': 'change' | 'page';
  'snapshot.tooLarge':
    | 'alarms'
    | 'compared'
    | 'entries'
    | 'events'
    | 'keyBytes'
    | 'keys'
    | 'leases'
    | 'limit'
    | 'pages'
    | 'rows';
  'snapshot.notUnpacked': 'limit';
  'snapshot.notSaved': 'free' | 'limit' | 'needed' | 'size';
  'snapshot.notRebuilt':
    | 'from'
    | 'hasLog'
    | 'lastRevision'
    | 'limit'
    | 'otherPath'
    | 'otherSource'
    | 'revision'
    | 'source'
    | 'to';
  'log.valueMissing': 'revision';
  'operation.stopped': 'member';
  'operation.badInput': 'current' | 'member' | 'members';
  'encryption.badConfiguration': 'bytes' | 'column' | 'expected' | 'line' | 'problems';
  'encryption.noConfiguration': 'line' | 'otherLine';
  'encryption.badKeyName': 'keyName';
  'encryption.malformed': 'keyName' | 'offset' | 'provider' | 'socket' | 'version';
  'encryption.unknownProvider': 'keyName' | 'provider' | 'version';
  'encryption.keyMissing': 'keyName' | 'provider' | 'version';
  'encryption.decryptionFailed': 'keyName' | 'provider' | 'tried' | 'version';
  'encryption.kmsRequired': 'keyName' | 'provider' | 'socket' | 'version';
  'encryption.kmsFailed': 'bytes' | 'keyName' | 'provider' | 'socket' | 'version';
  'encryption.locked': 'keyName' | 'provider' | 'version';
  'configuration.invalid': 'field' | 'release';
  'file.unwritable': 'found' | 'gaps';
  'file.unreadable': 'file' | 'limit' | 'line' | 'message' | 'target' | 'sudo';
  'plan.invalid': 'line';
  'plan.hasSecrets': 'names';
  'folder.invalid': 'found';
  'folder.uncommitted': 'count' | 'names';
  'project.invalid': 'field' | 'line' | 'names';
  'dump.invalid': 'format' | 'from' | 'line';
  'dump.partial': 'count' | 'needed';
  'dump.unsupported': 'format';
  'file.noTemporaryFolder': 'folder';
  'edit.invalid': 'column' | 'language' | 'line' | 'problems';
  'input.badTime': 'newest' | 'oldest' | 'time';
  'input.badLease': 'found' | 'meant' | 'name';
  'input.badOption': 'found' | 'name';
  'input.noDiagnostics': 'reasons';
  'input.notOneObject': 'escaped' | 'found' | 'name';
  'input.wrongSource': 'name' | 'needs';
  cancelled: 'actual' | 'expected';
}
