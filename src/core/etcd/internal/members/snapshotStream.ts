import { emptyBytes } from '../../../base/bytes';
import type { CallOptions } from '../../../base/keyValue';
import type { Cluster } from '../cluster';
import type { MemberChannel } from '../memberChannel';
import { ServerStream } from '../serverStream';
import { decoderOf, field, readUint64 } from '../wire';

/** A part of a snapshot (etcd-io/etcd, api/etcdserverpb/rpc.proto, `SnapshotResponse`). */
export interface SnapshotChunk {
  /** In memory that the consumer can free. */
  readonly bytes: Uint8Array;
  /** The number of bytes of the database that follow this chunk, as announced by the member. Excludes the digest. */
  readonly remaining: number;
}

/** When to stop waiting for a member that sends a snapshot. */
export interface SnapshotStreamOptions extends CallOptions {
  /** The maximum time without any data while the consumer waits for it. */
  readonly silentMilliseconds: number;
}

const snapshotPath = '/etcdserverpb.Maintenance/Snapshot';

/** See `MemberAccess.snapshot`. */
export async function* streamSnapshot(
  cluster: Cluster,
  channel: MemberChannel,
  options: SnapshotStreamOptions,
): AsyncGenerator<SnapshotChunk, void, undefined> {
  for (let isRetry = false; ; isRetry = true) {
    const stream = new ServerStream(channel.endpoint.url, {
      ...options,
      path: snapshotPath,
      request: emptyBytes,
      // The data of a cluster without a quorum is especially worth saving.
      needsLeader: false,
    });
    let hasData = false;
    try {
      await stream.open(cluster, channel);
      for (let chunk = await stream.next(decode); chunk; chunk = await stream.next(decode)) {
        hasData = true;
        yield chunk;
      }
      return;
    } catch (error) {
      if (isRetry || hasData || !(await cluster.authentication.forgetRefused(stream.token, error))) {
        throw error;
      }
    } finally {
      stream.close();
    }
  }
}

/** Returns undefined for a message without data. */
function decode(message: Uint8Array): SnapshotChunk | undefined {
  const chunk = decodeChunk(message);
  return chunk.bytes.length > 0 ? chunk : undefined;
}

/** Reads a SnapshotResponse (etcd-io/etcd, api/etcdserverpb/rpc.proto). The bytes are a view of the message. */
const decodeChunk = decoderOf<SnapshotChunk>({
  remaining: field(2, reader => Number(readUint64(reader)), 0),
  bytes: field(3, reader => reader.bytes(), emptyBytes),
});
