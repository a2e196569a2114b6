/** The flags that a release of etcd refuses. */

/**
 * The flags that a minor release of etcd no longer has, with their replacements (etcd-io/etcd,
 * server/etcdmain/config.go and server/embed/config.go of the branches release-3.4 to release-3.7). 3.7 also dropped
 * the two flags of the v2 discovery service, which its upgrade guide does not list.
 */
const removedFlags: Readonly<Record<string, string>> = {
  '3.5': `debug=log-level log-output=log-outputs log-package-levels next-cluster-version-compatible
    experimental-backend-bbolt-freelist-type=backend-bbolt-freelist-type`,
  '3.6': `enable-v2 experimental-enable-v2v3 proxy proxy-dial-timeout proxy-failure-wait proxy-read-timeout proxy-refresh-interval
    proxy-write-timeout`,
  '3.7': `discovery discovery-proxy
    experimental-bootstrap-defrag-threshold-megabytes=bootstrap-defrag-threshold-megabytes
    experimental-compact-hash-check-enabled=feature-gates=CompactHashCheck
    experimental-compact-hash-check-time=compact-hash-check-time
    experimental-compaction-batch-limit=compaction-batch-limit
    experimental-compaction-sleep-interval=compaction-sleep-interval
    experimental-corrupt-check-time=corrupt-check-time
    experimental-distributed-tracing-address=distributed-tracing-address
    experimental-distributed-tracing-instance-id=distributed-tracing-instance-id
    experimental-distributed-tracing-sampling-rate=distributed-tracing-sampling-rate
    experimental-distributed-tracing-service-name=distributed-tracing-service-name
    experimental-downgrade-check-time=downgrade-check-time
    experimental-enable-distributed-tracing=enable-distributed-tracing
    experimental-enable-lease-checkpoint=feature-gates=LeaseCheckpoint
    experimental-enable-lease-checkpoint-persist=feature-gates=LeaseCheckpointPersist
    experimental-initial-corrupt-check=feature-gates=InitialCorruptCheck
    experimental-memory-mlock=memory-mlock
    experimental-peer-skip-client-san-verification=peer-skip-client-san-verification
    experimental-snapshot-catchup-entries=snapshot-catchup-entries
    experimental-stop-grpc-service-on-defrag=feature-gates=StopGRPCServiceOnDefrag
    experimental-txn-mode-write-with-shared-buffer=feature-gates=TxnModeWriteWithSharedBuffer
    experimental-warning-apply-duration=warning-apply-duration
    experimental-warning-unary-request-duration=warning-unary-request-duration
    experimental-watch-progress-notify-interval=watch-progress-notify-interval`,
};

/** The flags that a minor release was the first to have, and that an older one refuses after a downgrade. */
const addedFlags: Readonly<Record<string, string>> = {
  '3.6': `discovery-cacert discovery-cert discovery-dial-timeout discovery-endpoints discovery-insecure-skip-tls-verify
    discovery-insecure-transport discovery-keepalive-time discovery-keepalive-timeout discovery-key discovery-password
    discovery-request-timeout discovery-token discovery-user feature-gates log-format max-learners warning-unary-request-duration
    experimental-warning-unary-request-duration
    bootstrap-defrag-threshold-megabytes=experimental-bootstrap-defrag-threshold-megabytes
    compact-hash-check-time=experimental-compact-hash-check-time
    compaction-batch-limit=experimental-compaction-batch-limit
    compaction-sleep-interval=experimental-compaction-sleep-interval
    corrupt-check-time=experimental-corrupt-check-time
    distributed-tracing-address=experimental-distributed-tracing-address
    distributed-tracing-instance-id=experimental-distributed-tracing-instance-id
    distributed-tracing-sampling-rate=experimental-distributed-tracing-sampling-rate
    distributed-tracing-service-name=experimental-distributed-tracing-service-name
    downgrade-check-time=experimental-downgrade-check-time
    enable-distributed-tracing=experimental-enable-distributed-tracing
    memory-mlock=experimental-memory-mlock
    peer-skip-client-san-verification=experimental-peer-skip-client-san-verification
    snapshot-catchup-entries=experimental-snapshot-catchup-entries
    warning-apply-duration=experimental-warning-apply-duration
    watch-progress-notify-interval=experimental-watch-progress-notify-interval`,
};

/** A configured flag that the target release does not accept. */
export interface RefusedFlag {
  /** Without hyphens at its beginning. */
  readonly name: string;
  /** The flag that replaces it, as `name` or `feature-gates=Name`. */
  readonly replacement?: string;
  /**
   * True for a command line, with which etcd does not start. Unknown environment variables and keys of a configuration
   * file are ignored, so that the setting has no effect.
   */
  readonly isFatal: boolean;
  /** True if it is set to `false`. */
  readonly isOff: boolean;
}

/** Returns true if a text has settings that nearly every member has: in flags, variables or a configuration file. */
export function hasEtcdSettings(text: string): boolean {
  return /data-dir|(client|peer)-urls|initial-cluster|(?<![${\w])ETCD_[A-Z]/.test(text);
}

/**
 * Returns the settings in the text of a manifest, a unit file or a configuration file that a release of etcd does not
 * know.
 * @param change the minor releases, such as `3.6` and `3.7`.
 */
export function refusedFlags(
  text: string,
  change: { readonly from: string; readonly to: string; readonly isDowngrade: boolean },
): readonly RefusedFlag[] {
  const rows = (change.isDowngrade ? addedFlags[change.from] : removedFlags[change.to]) ?? '';
  const settings = text.replaceAll(/(^|[ \t])#.*$/gm, '');
  return rows
    .split(/\s+/)
    .filter(Boolean)
    .flatMap(row => {
      const equals = row.indexOf('=');
      const name = equals < 0 ? row : row.slice(0, equals);
      const replacement = equals < 0 ? undefined : row.slice(equals + 1);
      const isFatal = new RegExp(`(?<![\\w-])--?${name}(?![\\w-])`).test(settings);
      const variable = `ETCD_${name.replaceAll('-', '_').toUpperCase()}`;
      const isIgnored = new RegExp(`(?<!\\w)${variable}(?!\\w)|^[ \\t]*["']?${name}["']?[ \\t]*:`, 'm').test(settings);
      const isOff = new RegExp(`(?<![\\w-])(--?${name}|${variable})=["']?false`).test(settings);
      return isFatal || isIgnored ? [{ name, ...(replacement !== undefined && { replacement }), isFatal, isOff }] : [];
    });
}
