import { decoderOf, field, readInt64, readUint64 } from './wire';

/**
 * The member that responded, and the revision of its store (ResponseHeader, etcd-io/etcd, api/etcdserverpb/rpc.proto).
 */
export interface ResponseHeader {
  readonly clusterId: bigint;
  readonly memberId: bigint;
  readonly revision: bigint;
  readonly raftTerm: bigint;
}

export const emptyHeader: ResponseHeader = { clusterId: 0n, memberId: 0n, revision: 0n, raftTerm: 0n };

/** Returns the header of a response, or undefined for a token, which has none. */
export function headerOf(answer: unknown): ResponseHeader | undefined {
  return (answer as { readonly header?: ResponseHeader }).header;
}

export const decodeHeader = decoderOf<ResponseHeader>({
  clusterId: field(1, readUint64, 0n),
  memberId: field(2, readUint64, 0n),
  revision: field(3, readInt64, 0n),
  raftTerm: field(4, readUint64, 0n),
});

/** The first field of every response. */
export const headerField = field(1, reader => decodeHeader(reader.bytes()), emptyHeader);
