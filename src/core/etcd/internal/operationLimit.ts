import { EtcdscopeError, hasCode } from '../../base/errors';
import type { RangeRequest, RangeResult } from '../../base/keyValue';

/** The default of etcd's --max-txn-ops (etcd-io/etcd, server/embed/config.go, DefaultMaxTxnOps). */
export const maxOperations = 128;

/**
 * The maximum number of ranges that are read in several transactions if their values exceed a response. A cluster can
 * permit values of any size (--max-request-bytes).
 */
const maxSplit = 16;

/**
 * The number of operations that a cluster accepts in one transaction. It does not report that, so this learns it from
 * refusals.
 */
export class OperationLimit {
  private max = maxOperations;

  /**
   * Sends a transaction, unless one of its size has been refused before.
   * @throws {EtcdscopeError} `request.tooLarge` with fact `reason: 'operations'`: nothing was changed.
   */
  async send<Response>(operations: number, send: () => Promise<Response>): Promise<Response> {
    if (operations > this.max) {
      throw new EtcdscopeError('request.tooLarge', { reason: 'operations', operations });
    }
    try {
      return await send();
    } catch (error) {
      if (isTooMany(error)) {
        this.max = Math.min(this.max, Math.max(1, operations - 1));
      }
      throw error;
    }
  }

  /**
   * Returns how many of some operations the cluster accepts together, which can be more than the default.
   * @param probe Sends a transaction that only reads.
   */
  async find(wanted: number, probe: (operations: number) => Promise<unknown>): Promise<number> {
    let accepted = 0;
    let refused = wanted + 1;
    while (refused - accepted > 1) {
      // Most clusters have the default, which two small transactions prove.
      const likely = [Math.min(wanted, maxOperations + 1), maxOperations, wanted];
      const tried = likely.find(each => each > accepted && each < refused) ?? Math.floor((accepted + refused) / 2);
      try {
        await probe(tried);
        accepted = tried;
      } catch (error) {
        if (!isTooMany(error)) {
          throw error;
        }
        refused = tried;
      }
    }
    this.max = accepted < wanted ? Math.max(1, accepted) : Math.max(this.max, accepted);
    return accepted;
  }

  /**
   * Reads ranges at one revision: in one transaction, or in several if the server refuses their number or the values
   * are too large.
   */
  async read(
    requests: readonly RangeRequest[],
    send: (some: readonly RangeRequest[]) => Promise<readonly RangeResult[]>,
  ): Promise<readonly RangeResult[]> {
    try {
      return requests.length === 0 ? [] : await this.send(requests.length, () => send(requests));
    } catch (error) {
      const isSplit = isTooMany(error) || (hasCode(error, 'message.tooLarge') && requests.length <= maxSplit);
      if (!isSplit || requests.length === 1) {
        throw error;
      }
    }
    const half = Math.ceil(requests.length / 2);
    const first = await this.read(requests.slice(0, half), send);
    const revision = first[0]?.revision;
    const rest = requests.slice(half).map(request => ({ ...request, revision: request.revision ?? revision }));
    const second = await this.read(rest, send);
    return [...first, ...second.map(result => ({ ...result, revision: revision ?? result.revision }))];
  }
}

function isTooMany(error: unknown): boolean {
  return hasCode(error, 'request.tooLarge') && error.facts.reason === 'operations';
}
