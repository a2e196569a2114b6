/** Counts the round trips that a command waits for one after the other. The speed of the machine does not matter. */

import { BinaryReader } from '@bufbuild/protobuf/wire';
import type { FailingProxy } from './etcd/failingProxy';

/** A response with so many keys is a full page. So many ranges in a transaction, or side by side, are a full batch. */
const minFull = 64;
/** Leases, users and roles take a call each. So many of them side by side are a full batch. */
const callsOfBatch = 16;
/** Each gRPC message begins with a flag and its length. */
const frameHeaderBytes = 5;
/** `RangeResponse.kvs` and `TxnResponse.responses` (etcd, api/etcdserverpb/rpc.proto). */
const listFields: Readonly<Record<string, number>> = { 'KV/Range': 2, 'KV/Txn': 3 };

export interface RoundTrips {
  /** The methods of the longest chain of calls that were each sent after the response to the one before. */
  readonly chain: readonly string[];
  /** The number of full pages and batches. */
  readonly full: number;
}

/** Observes the calls that pass through a proxy during some work. Their responses must be delayed. */
export async function countRoundTrips(proxy: FailingProxy, work: () => Promise<unknown>): Promise<RoundTrips> {
  let chain: readonly string[] = [];
  let fullCalls = 0;
  let singleCalls = 0;
  let rangesTogether = 0;
  proxy.observe = (method, response) => {
    // It is sent beside a call that takes long, to see whether the member is alive. So it depends on the time.
    if (method === 'Maintenance/Status') {
      return;
    }
    const own = [...chain, method];
    const chunks: Buffer[] = [];
    if (method in listFields) {
      response.on('data', chunk => chunks.push(chunk));
    } else {
      singleCalls++;
    }
    if (method === 'KV/Range' && ++rangesTogether === minFull) {
      fullCalls++;
    }
    const end = () => {
      rangesTogether = 0;
      response.off('end', end).off('close', end);
      chain = own.length > chain.length ? own : chain;
      fullCalls += countItems(method, Buffer.concat(chunks)) >= minFull ? 1 : 0;
    };
    // A watch is cancelled, and never ends.
    response.on('end', end).on('close', end);
  };
  try {
    await work();
  } finally {
    proxy.observe = () => undefined;
  }
  return { chain, full: fullCalls + Math.floor(singleCalls / callsOfBatch) };
}

function countItems(method: string, frame: Buffer): number {
  const isComplete = frame.length > frameHeaderBytes && frame.readUInt32BE(1) === frame.length - frameHeaderBytes;
  const reader = new BinaryReader(frame.subarray(frameHeaderBytes));
  let count = 0;
  while (isComplete && reader.pos < reader.len) {
    const [field, wireType] = reader.tag();
    reader.skip(wireType);
    count += field === listFields[method] ? 1 : 0;
  }
  return count;
}
