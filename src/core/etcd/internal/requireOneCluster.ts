import { withSignal } from '../../base/abortSignals';
import { EtcdscopeError, hasCode } from '../../base/errors';
import { type MemberCallOptions, pause } from '../../base/timers';
import type { Cluster } from './cluster';
import { memberListMethod } from './clusterMessages';
import type { MemberChannel } from './memberChannel';

/**
 * Checks that all hosts lead to the cluster that has just answered. A host that is down proves nothing. If the first
 * answer of a host comes only after the timeout, and is that of a different cluster, it closes the connection.
 * @throws {EtcdscopeError} `connection.tunnelRefused` with reason `otherCluster` and the two hosts in `target`;
 * `cancelled`.
 */
export async function requireOneCluster(
  cluster: Cluster,
  channels: readonly MemberChannel[],
  { timeoutMilliseconds, signal }: MemberCallOptions,
): Promise<void> {
  const first = cluster.preferredChannel;
  const identify = async (channel: MemberChannel) =>
    (await cluster.callOver(channel, memberListMethod, undefined, { timeoutMilliseconds })).header.clusterId;
  // A user who may read no key has not received a header yet.
  const expected =
    cluster.history.known?.clusterId ??
    (await withSignal(
      identify(first).catch(() => undefined),
      signal,
    ));
  const check = async (channel: MemberChannel) => {
    const isForeign = await identify(channel).then(
      id => expected !== undefined && id !== 0n && id !== expected,
      // A cluster with a different CA never gets as far as reporting its id.
      error => hasCode(error, 'tls.unknownAuthority'),
    );
    if (isForeign) {
      const target = `${first.endpoint.via}, ${channel.endpoint.via}`;
      const error = new EtcdscopeError('connection.tunnelRefused', { reason: 'otherCluster', target });
      cluster.close(error);
      throw error;
    }
  };
  const checks = Promise.all(channels.filter(({ endpoint }) => endpoint.via !== first.endpoint.via).map(check));
  const done = new AbortController();
  try {
    await withSignal(Promise.race([checks, pause(timeoutMilliseconds, done.signal)]), signal);
  } finally {
    done.abort();
  }
}
