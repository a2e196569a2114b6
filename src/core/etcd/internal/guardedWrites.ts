/** Writes keys on the condition that they are as expected, all together or not at all. */

import { equalBytes } from '../../base/bytes';
import { presentItems } from '../../base/collections';
import { EtcdscopeError, hasCode } from '../../base/errors';
import type { CallOptions, KeyValue, RangeResult } from '../../base/keyValue';
import { type KeyspaceReader, maxRangesTogether } from '../../keyspace/keyspaceReader';
import type { GuardedWrite, LostWrite } from '../lostWrite';
import type { CallSettings } from './cluster';
import type { ClusterHistory } from './clusterHistory';
import { type Comparison, rangeOf, type TransactionRequest, type TransactionResponse } from './keyValueMessages';
import { isLost, sendOnce } from './lostResponse';

export interface GuardedResult {
  /** The revision of the writes; absent if nothing was written. */
  readonly revision?: bigint;
  /** The keys that were not as expected, with their mod revisions. If there are any, nothing was written. */
  readonly conflicts: readonly Pick<KeyValue, 'key' | 'modRevision'>[];
}

export interface TogetherOptions extends CallOptions {
  /**
   * True if the member has answered another write of the same change a moment ago. The three round trips that
   * check the history of the cluster are then left out. A new connection is still checked.
   */
  readonly followsWrite?: boolean;
}

/** The maximum number of revisions in which to look for a key that was created and deleted again. */
const maxRevisions = 12_800n;

export class GuardedWrites {
  constructor(
    private readonly reader: Pick<KeyspaceReader, 'ranges'>,
    private readonly history: Pick<ClusterHistory, 'known' | 'end'>,
    private readonly transact: (
      request: TransactionRequest,
      settings: Pick<CallSettings, 'signal' | 'isCritical'>,
    ) => Promise<TransactionResponse>,
    /** See {@link sendOnce}. */
    private readonly patience: number,
    private readonly lose: (write: LostWrite) => void,
  ) {}

  /**
   * Writes different keys in one transaction, see {@link sendOnce}.
   * @throws {EtcdscopeError} `request.tooLarge` for more writes than the server accepts.
   */
  async write(
    writes: readonly GuardedWrite[],
    { isReported = false, followsWrite = false, ...options }: TogetherOptions & Pick<LostWrite, 'isReported'>,
  ): Promise<GuardedResult> {
    const since = latestOf(this.history.known?.revision ?? 0n, ...writes.map(write => write.expectedModRevision));
    const find = async (reading: CallOptions = {}) => {
      const revision = await this.revisionOf(writes, since, reading);
      return revision === undefined ? undefined : { revision, conflicts: [] };
    };
    let sends = 0;
    try {
      return await sendOnce<GuardedResult>(
        {
          send: () => this.send(writes, options, followsWrite && sends++ === 0),
          find: () => find(options),
          isDone: ({ revision }) => revision !== undefined,
          // New keys can be deleted at once, as locks or items of a queue are, and would then be created again. With an
          // existing key among them, the revision that it must have never returns.
          canRecur: writes.every(({ expectedModRevision }) => expectedModRevision === 0n),
        },
        { ...options, patience: this.patience },
      );
    } catch (error) {
      if (isLost(error)) {
        this.lose({ ranges: writes.map(({ key }) => ({ key })), writes, isReported, find });
      }
      throw error;
    }
  }

  /**
   * Compares the values in the same transaction. If that exceeds etcd's limit of bytes or of comparisons,
   * reads them, and checks the history of the cluster right before the write.
   */
  private async send(
    writes: readonly GuardedWrite[],
    options: CallOptions,
    followsWrite: boolean,
  ): Promise<GuardedResult> {
    const known = writes.filter(({ expectedValue }) => expectedValue !== undefined);
    try {
      // Without a value to compare, only the history can show that the cluster was replaced.
      return await this.attempt(writes, { ...options, isCritical: known.length < writes.length && !followsWrite });
    } catch (error) {
      if (known.length === 0 || !hasCode(error, 'request.tooLarge')) {
        throw error;
      }
    }
    const found = await this.read(known, options);
    for (const [index, { expectedModRevision, expectedValue }] of known.entries()) {
      const state = found.states[index];
      if (state?.modRevision === expectedModRevision && !equalBytes(state.value, expectedValue as Uint8Array)) {
        throw this.history.end();
      }
    }
    const withoutValues = writes.map(write => ({ ...write, expectedValue: undefined }));
    return this.attempt(withoutValues, { ...options, isCritical: true });
  }

  private async attempt(
    writes: readonly GuardedWrite[],
    settings: Pick<CallSettings, 'signal' | 'isCritical'>,
  ): Promise<GuardedResult> {
    const response = await this.transact(
      {
        comparisons: writes.flatMap(comparisonsOf),
        success: writes.map(({ key, value, lease, expectedModRevision }) =>
          value
            ? // A new key has no lease, and etcd would refuse to keep it.
              { put: { key, value, ...(lease === undefined ? { keepsLease: expectedModRevision !== 0n } : { lease }) } }
            : { deleteRange: { key } },
        ),
        failure: writes.map(({ key }) => ({ range: { key, keysOnly: true } })),
      },
      settings,
    );
    if (response.succeeded) {
      return { revision: response.header.revision, conflicts: [] };
    }
    const conflicts = writes.flatMap(({ key, expectedModRevision }, index) => {
      const modRevision = rangeOf(response, index).keyValues[0]?.modRevision ?? 0n;
      return modRevision === expectedModRevision ? [] : [{ key, modRevision }];
    });
    if (conflicts.length === 0) {
      // A revision has exactly one value. A different value belongs to a different history.
      throw this.history.end();
    }
    return { conflicts };
  }

  /**
   * Returns the revision of a transaction that carried out all of these writes, also if other clients have written some
   * of the keys since; undefined if there was none. An identical write of another client cannot be told apart, and has
   * the same effect.
   * @param since a revision from before the writes were sent.
   */
  private async revisionOf(
    writes: readonly GuardedWrite[],
    since: bigint,
    options: CallOptions,
  ): Promise<bigint | undefined> {
    const before = await this.read(writes, { ...options, keysOnly: true, revision: since });
    const now = await this.read(writes, { ...options, keysOnly: true });
    const isPossible = writes.every(({ expectedModRevision: expected, value }, index) => {
      const state = now.states[index];
      const hasEnded = value ? state?.modRevision !== expected : !state || state.createRevision > expected;
      return (before.states[index]?.modRevision ?? 0n) === expected && (expected === 0n || hasEnded);
    });
    if (!isPossible) {
      return undefined;
    }
    const puts = writes.filter(({ value }) => value);
    const [first] = puts;
    if (!first) {
      // The first possible one: right before it, the keys were as expected.
      return since < now.revision ? since + 1n : since;
    }
    // The transaction gave all of them the same revision. Later writes have later ones.
    const revisionNow = (write: GuardedWrite) => now.states[writes.indexOf(write)]?.modRevision;
    const [revision] = puts
      .map(revisionNow)
      .filter(found => found !== undefined)
      .sort((a, b) => (a < b ? -1 : 1));
    if (revision === undefined) {
      return writes.every(({ expectedModRevision }) => expectedModRevision === 0n)
        ? this.firstExistence(first.key, since, now.revision, options)
        : undefined;
    }
    const left = puts.filter(write => revisionNow(write) === revision);
    const { states } = await this.read(left, { ...options, revision: now.revision });
    const isOurs = left.every(({ value, lease }, index) => {
      const state = states[index];
      return state && equalBytes(state.value, value as Uint8Array) && (lease ?? state.lease) === state.lease;
    });
    return isOurs ? revision : undefined;
  }

  /**
   * Returns the first revision after `since` at which a key existed that exists no longer: other clients can consume
   * keys at once.
   */
  private async firstExistence(
    key: Uint8Array,
    since: bigint,
    until: bigint,
    options: CallOptions,
  ): Promise<bigint | undefined> {
    if (until - since > maxRevisions) {
      throw new EtcdscopeError('revision.compacted');
    }
    const revisions = Array.from({ length: Number(until - since) }, (_, index) => since + 1n + BigInt(index));
    for (let from = 0; from < revisions.length; from += maxRangesTogether) {
      const part = revisions.slice(from, from + maxRangesTogether);
      const results = await this.reader.ranges(
        part.map(revision => ({ key, countOnly: true, revision })),
        options,
      );
      const index = results.findIndex(({ count }) => count > 0);
      if (index >= 0) {
        return part[index];
      }
    }
    return undefined;
  }

  private async read(
    keys: readonly Pick<GuardedWrite, 'key'>[],
    { signal, ...request }: CallOptions & { readonly keysOnly?: boolean; readonly revision?: bigint },
  ): Promise<{ readonly states: readonly (KeyValue | undefined)[]; readonly revision: bigint }> {
    const results: RangeResult[] = [];
    for (let from = 0; from < keys.length; from += maxRangesTogether) {
      const revision = request.revision ?? results[0]?.revision;
      const requests = keys.slice(from, from + maxRangesTogether).map(({ key }) => ({ key, ...request, revision }));
      results.push(...(await this.reader.ranges(requests, { signal })));
    }
    return { states: results.map(({ keyValues }) => keyValues[0]), revision: results[0]?.revision ?? 0n };
  }
}

/** Returns the latest of some revisions. */
export function latestOf(...revisions: readonly bigint[]): bigint {
  return revisions.reduce((one, other) => (other > one ? other : one), 0n);
}

/** The only place that decides whether a key is as expected. */
function comparisonsOf({
  key,
  expectedModRevision: revision,
  expectedValue: value,
}: GuardedWrite): readonly Comparison[] {
  return presentItems([
    { key, target: 'modRevision', relation: 'equal', revision },
    value && ({ key, target: 'value', relation: 'equal', value } as const),
  ]);
}
