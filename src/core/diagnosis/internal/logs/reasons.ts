/**
 * What the text of an error says: errors of Go's packages net, crypto/tls and crypto/x509, of etcd, of bbolt, and of
 * clients in Python and Lua.
 */

/**
 * The first match counts. A `remote error` is about the certificate of the side that logs it, all others about that of
 * the other side.
 */
const reasons = [
  ['notYetValid', /is not yet valid: current time \S+ is before/],
  ['expired', /certificate has expired/],
  ['ownExpired', /remote error: tls: expired certificate/],
  ['unknownCa', /signed by unknown authority|unable to get local issuer certificate|self.signed certificate/],
  ['ownUnknownCa', /remote error: tls: unknown certificate authority/],
  [
    'missingName',
    /certificate is (?:not )?valid for|contain any IP SANs|does not match any of DNSNames|legacy Common Name|(?:Hostname|IP address|certificate host) mismatch/,
  ],
  ['wrongUsage', /incompatible key usage/],
  ['ownRefused', /remote error: tls: |bad record MAC|alert (?:bad certificate|certificate required)/],
  [
    'otherScheme',
    /not look like a TLS handshake|HTTP response to HTTPS client|malformed HTTP response|HTTP request to an HTTPS|WRONG_VERSION_NUMBER|wrong version number/,
  ],
  ['refused', /[Cc]onnection refused|ECONNREFUSED/],
  [
    'noAddress',
    /no such host|[Nn]ame or service not known|in name resolution|could not be resolved|host or service not provided|server misbehaving|lookup \S+(?: on \S+)?: /,
  ],
  ['noRoute', /[Nn]o route to host|[Nn]etwork is unreachable/],
  ['noAnswer', /dial tcp \S+ i\/o timeout|connect: connection timed out|ConnectTimeoutError/],
  ['silent', /i\/o timeout/],
  ['cut', /unexpected EOF|[Cc]onnection reset by peer/],
  [
    'noSpace',
    /database space exceeded|etcdserver: no space|alarm:NOSPACE|ALARM NOSPACE|Alarms on etcd server.{0,100}NOSPACE/,
  ],
  ['corrupt', /etcdserver: corrupt cluster|alarm:CORRUPT/],
  ['learner', /too many learner members|not supported for learner/],
  [
    'timeout',
    /deadline exceeded|request timed out|etcdserver: (?:no leader|leader changed)|Read timed out|error, timeout/,
  ],
  ['unknownThere', /failed to find local node/],
  ['closed', /\bEOF\b/],
] as const satisfies readonly (readonly [string, RegExp])[];

export type Reason = (typeof reasons)[number][0];

export function reasonOf(error: string): Reason | undefined {
  return reasons.find(([, pattern]) => pattern.test(error))?.[0];
}

/** Returns the `host:port` that an error was trying to reach, or an empty string. */
export function addressIn(error: string): string {
  const [, host, port] = /host=u?'([\w.:-]{1,260})', port=(\d{1,5})/.exec(error) ?? [];
  const address = /(?:dial tcp |->|Addr"?: \\?"|:\/\/|lookup )([\w.:[\]-]{3,260}?)(?::? |[/"'\\]|$)/;
  return host ? `${host}:${port}` : (address.exec(error)?.[1] ?? '');
}

/**
 * Texts with which etcd ends or stalls. Only etcd and the programs that embed it write them. The first match counts.
 */
const ownFaults = [
  ['member-removed', /has been permanently removed from the cluster|data-dir used by this member must be removed/],
  ['already-bootstrapped', /has already been bootstrapped/],
  ['raft-log-lost', /Was the raft log corrupted, truncated, or lost|state\.commit \d+ is out of range/],
  ['member-list-differs', /error validating peerURLs|member count is unequal/],
  ['address-changed', /this server is (?:a )?not a member of the etcd cluster/],
  ['unknown-flag', /flag provided but not defined: -/],
  ['env-shadows-flag', /conflicting environment variable/],
  ['data-dir-locked', /db file is flocked|another etcd process is (?:using|running)|fileutil: file already locked/],
  ['data-dir-permission', /error listing data dir/],
  [
    'data-of-newer-release',
    /cluster cannot be downgraded|invalid downgrade; server version|version "[\d.]+" is not supported|cannot downgrade storage/,
  ],
  [
    'db-not-recoverable',
    /failed to recover v3 backend from snapshot|^failed to find \[SNAPSHOT-INDEX\]\.snap\.db|recovering backend from snapshot error|database file \(.{1,300}\) (?:of the backend is missing|does not match)/,
  ],
  [
    'db-damaged',
    /freepages: failed to get all reachable|but self identifies as|page \d+ already freed|invalid (?:freelist )?page(?: type)?:|both meta pages are invalid|(?:open database|Opening bbolt db).{0,300}(?:invalid database|checksum error|file size too small)|failed to unmarshal mvccpb|range failed to find revision pair/,
  ],
  [
    'wal-damaged',
    /wal(?:pb)?: (?:crc mismatch|file not found|slice bounds|snapshot (?:not found|mismatch)|file sequence|max entry size)|max entry size limit exceeded|cannot be repaired|failed to repair WAL/,
  ],
  ['v2-data', /detected disallowed (?:v2 WAL|custom content in v2store)/],
  ['data-inconsistent', /found data inconsistency with peers|checkInitialHashKV failed/],
  ['restore-refused', /snapshot missing hash but|expected sha256 .{1,300}, got/],
  ['join-failed', /cannot fetch cluster info from peer urls/],
  [
    'invalid-flags',
    /error verifying flags|failed to verify flags|couldn't find local name|but missing from --initial-|expected IP in URL for binding|to match --initial-cluster=|^invalid value ".{0,300}" for flag -/,
  ],
] as const satisfies readonly (readonly [string, RegExp])[];

/** Errors of the system. They count only in a line with which etcd ends, because any program can write them. */
const systemFaults = [
  ['disk-full', /no space left on device|disk quota exceeded/],
  ['disk-failure', /input\/output error|read-only file system/],
  ['address-changed', /bind: cannot assign requested address/],
  ['listen-name-unknown', /listen tcp:? lookup /],
  ['port-in-use', /bind: address already in use/],
  ['cert-key-mismatch', /private key (?:type )?does not match public key/],
  ['cert-unreadable', /\.(?:crt|key|pem): (?:permission denied|no such file)|failed to find any PEM data/],
  ['settings-unreadable', /verify(?:ing)? flags.{0,20}open \S{1,300}: (?:permission denied|no such file)/],
  ['data-dir-permission', /permission denied|operation not permitted/],
] as const satisfies readonly (readonly [string, RegExp])[];

export type Fault = (typeof ownFaults | typeof systemFaults)[number][0] | 'unknown-error';

const anyOwnFault = new RegExp(ownFaults.map(([, pattern]) => pattern.source).join('|'));

/**
 * @param isLastLine True if etcd ends with this text, or can. An error of the system then explains a general one of
 * etcd.
 */
export function faultIn(text: string, isLastLine: boolean): Fault | undefined {
  const first = (faults: readonly (readonly [Fault, RegExp])[]) =>
    faults.find(([, pattern]) => pattern.test(text))?.[0];
  return (isLastLine ? first(systemFaults) : undefined) ?? (anyOwnFault.test(text) ? first(ownFaults) : undefined);
}
