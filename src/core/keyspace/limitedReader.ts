/** Reads only some spans of a keyspace. */

import { batchesOf } from '../base/collections';
import { mapAtOnce } from '../base/concurrency';
import { EtcdscopeError } from '../base/errors';
import type { CallOptions, RangeRequest, RangeResult } from '../base/keyValue';
import type { KeyspaceReader } from './keyspaceReader';
import { multiRangeLimits } from './keyspaceReader';
import type { Span } from './spans';
import { clipSpansToRange } from './spans';

/**
 * Returns a reader that sees only some parts of a keyspace, for a source that refuses a whole range because of one key.
 * Single keys are passed on to the source unchanged, so it can refuse them.
 * @param parts At least one part; disjoint and in key order, see {@link unitedSpans}.
 */
export function limitedReader(source: KeyspaceReader, parts: readonly Span[]): KeyspaceReader {
  const ranges: KeyspaceReader['ranges'] = async (requests, options) => {
    const pieces = requests.map(request => piecesOf(request, parts));
    // The counts of several pieces determine which of them to read.
    const asked = pieces.flatMap(own => (own.length > 1 ? own.map(piece => ({ ...piece, countOnly: true })) : own));
    // The result must have a revision even if there is nothing to read.
    const first: RangeRequest = { ...(parts[0] as Span), countOnly: true, revision: requests[0]?.revision };
    const results = await readRangesInBatches(source, asked.length > 0 ? asked : [first], options);
    const revision = results[0]?.revision ?? 0n;
    const answers: RangeResult[] = [];
    let at = 0;
    for (const [index, own] of pieces.entries()) {
      const found = results.slice(at, at + own.length);
      at += own.length;
      const [only] = found;
      answers.push(
        own.length === 1 && only
          ? only
          : await join(source, { request: requests[index] as RangeRequest, pieces: own, found, revision }, options),
      );
    }
    return answers;
  };
  return {
    etcdPrefixes: source.etcdPrefixes,
    ranges,
    range: async (request, options) => (await ranges([request], options))[0] as RangeResult,
  };
}

/** Splits a request into one for each part that it overlaps. */
function piecesOf(request: RangeRequest, parts: readonly Span[]): readonly RangeRequest[] {
  const { key, rangeEnd } = request;
  if (rangeEnd === undefined) {
    return [request];
  }
  return clipSpansToRange(parts, { key, rangeEnd }).map(part => ({ ...request, ...part }));
}

interface CutRequest {
  readonly request: RangeRequest;
  readonly pieces: readonly RangeRequest[];
  /** The counts of the pieces. */
  readonly found: readonly RangeResult[];
  readonly revision: bigint;
}

/** Combines the results of the pieces into the result of the request. */
async function join(
  source: KeyspaceReader,
  { request, pieces, found, revision }: CutRequest,
  options?: CallOptions,
): Promise<RangeResult> {
  const count = found.reduce((sum, result) => sum + result.count, 0);
  let left = request.countOnly ? 0 : request.limit || count;
  const reads: RangeRequest[] = [];
  for (const [index, piece] of pieces.entries()) {
    const limit = Math.min(left, found[index]?.count ?? 0);
    if (limit > 0) {
      reads.push({ ...piece, limit, revision: request.revision ?? revision });
      left -= limit;
    }
  }
  const keyValues = (await readRangesInBatches(source, reads, options)).flatMap(result => result.keyValues);
  return { keyValues, count, revision, more: !request.countOnly && keyValues.length < count };
}

const countsAtOnce = 4;

/** Reads any number of ranges in as few calls as possible, all at the revision of the first. */
export async function readRangesInBatches(
  source: KeyspaceReader,
  requests: readonly RangeRequest[],
  options?: CallOptions,
): Promise<readonly RangeResult[]> {
  const read = async (batch: readonly RangeRequest[], revision?: bigint) => {
    const together = batch.map(request => ({ ...request, revision: request.revision ?? revision }));
    const [only] = together;
    const results =
      together.length === 1 && only ? [await source.range(only, options)] : await source.ranges(together, options);
    if (results.length !== together.length) {
      throw new EtcdscopeError('call.failed', { reason: 'wrong number of answers', asked: together.length });
    }
    return results;
  };
  const batches = batchesOf(requests, multiRangeLimits);
  const [first] = requests.every(({ revision }) => revision) ? [] : batches;
  const ofFirst = first ? await read(first) : [];
  // Counts are small, so their batches can be under way together.
  const atOnce = requests.every(({ countOnly }) => countOnly) ? countsAtOnce : 1;
  const others = await mapAtOnce(batches.slice(first ? 1 : 0), atOnce, batch => read(batch, ofFirst[0]?.revision));
  return [...ofFirst, ...others.flat()];
}
