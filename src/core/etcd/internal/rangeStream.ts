import { throwIfUnexpected } from '../../base/errors';
import type { CallOptions, KeyValue, RangeRequest } from '../../base/keyValue';
import { isAtLeast } from '../../base/version';
import type { Cluster } from './cluster';
import { statusMethod } from './clusterMessages';
import { decodeRangeStreamResponse, encodeRange } from './keyValueMessages';
import { ServerStream } from './serverStream';

const rangeStreamPath = '/etcdserverpb.KV/RangeStream';

/**
 * Yields the keys of a range, 10 at first and up to 1.5 MB later (etcd-io/etcd, server/etcdserver/v3_server.go,
 * RangeStream). Ends early if the member is too old for this request, or fails: see `KeyspaceReader.stream`.
 */
export async function* streamRange(
  cluster: Cluster,
  request: RangeRequest,
  options: CallOptions & { readonly timeoutMilliseconds: number },
): AsyncGenerator<readonly KeyValue[], void, undefined> {
  const { signal, timeoutMilliseconds } = options;
  const channel = cluster.preferredChannel;
  const { url: endpoint } = channel.endpoint;
  const stream = new ServerStream(endpoint, {
    signal,
    silentMilliseconds: timeoutMilliseconds,
    path: rangeStreamPath,
    request: encodeRange(request),
    needsLeader: true,
  });
  const decode = (message: Uint8Array) => {
    const { keyValues } = decodeRangeStreamResponse(message, request);
    return keyValues.length > 0 ? keyValues : undefined;
  };
  try {
    const { version } = await cluster.callMember(endpoint, statusMethod, undefined, options);
    if (!canStream(version, request.keysOnly === true)) {
      return;
    }
    await stream.open(cluster, channel);
    for (let part = await stream.next(decode); part; part = await stream.next(decode)) {
      yield part;
    }
  } catch (error) {
    throwIfUnexpected(error);
  } finally {
    stream.close();
  }
}

/** The request is new in 3.7. Without values, it has a data race before 3.7.3 (etcd-io/etcd PR #22601). */
function canStream(version: string, keysOnly: boolean): boolean {
  return isAtLeast(version, 3, 7, keysOnly ? 3 : 0);
}
