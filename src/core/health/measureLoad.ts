/**
 * Measures what clients ask of each member, as the difference between two readings of /metrics, and which keys they
 * write in between.
 */

import { emptyBytes, startsWithBytes } from '../base/bytes';
import { groupBy, presentItems, sumOf } from '../base/collections';
import { throwIfAborted } from '../base/errors';
import { prefixRange } from '../base/keyRange';
import type { EtcdReader } from '../etcd/etcdReader';
import { currentRevision } from '../keyspace/readKey';
import { collectMembers } from './collectMembers';
import { Deadline } from './deadline';
import type { Fact, Problem } from './fact';
import { notAskedFact, settleAsFact } from './fact';
import { fetchMetrics } from './fetchMetrics';
import type { MemberFacts } from './healthFacts';
import type { LoadCounters, MemberCounters, MethodCounters } from './internal/metrics/loadCounters';
import { readLoadCounters } from './internal/metrics/loadCounters';

export interface MethodLoad extends Pick<MethodCounters, 'calls' | 'failed' | 'messages'> {
  readonly method: string;
  /** Calls that took longer than `slowSeconds`; undefined if the member did not measure them. */
  readonly slow: number | undefined;
}

export interface MeasuredLoad extends MemberCounters {
  readonly seconds: number;
  /** The methods, with the most calls first. */
  readonly methods: readonly MethodLoad[];
}

export interface MemberLoad {
  readonly member: MemberFacts;
  /** The load, or `restarted` if the member has reset its counters between the readings. */
  readonly load: Fact<MeasuredLoad | 'restarted'>;
}

export interface CountedWrites {
  readonly key: Uint8Array;
  readonly writes: number;
  readonly bytes: number;
}

export interface WriteLoad {
  /** The keys, with the most writes first. */
  readonly keys: readonly CountedWrites[];
  /** The same for the directories that these keys are directly in, with the number of written keys in each. */
  readonly prefixes: readonly (CountedWrites & { readonly keys: number })[];
  readonly writes: number;
  /** False if there were too many writes or keys to count all of them. */
  readonly isComplete: boolean;
}

export interface ClusterLoad {
  readonly members: readonly MemberLoad[];
  readonly written: Fact<WriteLoad>;
  /** Set if the member list is unknown, so that `members` has only those of the connection's endpoints. */
  readonly listProblem?: Problem | undefined;
}

interface Reading {
  readonly counters: LoadCounters;
  readonly time: number;
}

const timeoutMilliseconds = 5000;

/**
 * Takes the first readings, and returns a function that takes the second ones.
 * @param prefix Of the keys whose writes are counted.
 * @throws {EtcdscopeError} `cancelled`; `call.unsupported` for kine.
 */
export async function startMeasuringLoad(
  store: EtcdReader,
  signal?: AbortSignal,
  prefix: Uint8Array = emptyBytes,
): Promise<() => Promise<ClusterLoad>> {
  const { members, memberList } = await collectMembers(store, { signal, isBrief: true });
  const readAll = () => Promise.all(members.map(member => readMember(store, member, signal)));
  const from = await settleAsFact(currentRevision(store, { signal }));
  const first = await readAll();
  return async () => {
    const second = await readAll();
    const written =
      from.value === undefined ? from : await settleAsFact(writtenSince(store, from.value, prefix, signal));
    throwIfAborted(signal);
    return {
      members: members.map((member, index) => ({
        member,
        load: between(first[index] as Fact<Reading>, second[index] as Fact<Reading>),
      })),
      written,
      listProblem: memberList.problem,
    };
  };
}

async function readMember(
  store: EtcdReader,
  { id, endpoint, status }: MemberFacts,
  signal?: AbortSignal,
): Promise<Fact<Reading>> {
  if (endpoint === undefined) {
    return status.problem ? { problem: status.problem } : notAskedFact('noAddress');
  }
  const deadline = new Deadline(timeoutMilliseconds);
  const { answer } = await fetchMetrics({ access: store.memberAccess, id, endpoint, deadline, signal });
  if (!answer.value) {
    return answer;
  }
  const counters = readLoadCounters(answer.value.body.toString('latin1'));
  // A response without any methods is not from etcd, which has at least counted our own calls.
  return counters.methods.size > 0
    ? { value: { counters, time: performance.now() } }
    : { problem: { code: 'call.unsupported', facts: { endpoint, path: '/metrics', status: answer.value.status } } };
}

function between(first: Fact<Reading>, second: Fact<Reading>): MemberLoad['load'] {
  if (!first.value) {
    return first;
  }
  if (!second.value) {
    return second;
  }
  const before = first.value.counters;
  const after = second.value.counters;
  const since = (name: keyof MemberCounters) => after.member[name] - before.member[name];
  const member = {
    sentBytes: since('sentBytes'),
    receivedBytes: since('receivedBytes'),
    slowApplies: since('slowApplies'),
  };
  // The start time can differ by a few seconds without a restart: it is derived from the boot time, which moves when
  // the clock is adjusted.
  if (Math.abs((after.startedAt ?? 0) - (before.startedAt ?? 0)) > 2 || member.sentBytes < 0) {
    return { value: 'restarted' };
  }
  const methods = [...after.methods].map(([method, counters]) => {
    const of = (name: keyof MethodCounters) => Math.max(0, counters[name] - (before.methods.get(method)?.[name] ?? 0));
    const slow = counters.timed > 0 ? Math.max(0, of('timed') - of('fast')) : undefined;
    return { method, calls: of('calls'), failed: of('failed'), messages: of('messages'), slow };
  });
  return {
    value: {
      ...member,
      seconds: (second.value.time - first.value.time) / 1000,
      methods: methods.filter(({ calls, messages }) => calls + messages > 0).sort((a, b) => b.calls - a.calls),
    },
  };
}

const maxWrites = 100_000;
const maxKeys = 20_000;
/** Longer keys are counted by their first bytes. */
const maxKeyBytes = 512;
const listedKeys = 10;

/**
 * Counts the writes since a revision. They are read from the history afterwards, because a watch during the measurement
 * would add to the measured bytes.
 */
async function writtenSince(
  store: EtcdReader,
  from: bigint,
  prefix: Uint8Array,
  outer?: AbortSignal,
): Promise<WriteLoad> {
  const last = await currentRevision(store, { signal: outer });
  const counts = new Map<string, { key: Uint8Array; writes: number; bytes: number }>();
  const ended = new AbortController();
  const timer = setTimeout(() => ended.abort(), 2 * timeoutMilliseconds);
  const signal = AbortSignal.any(presentItems([ended.signal, outer]));
  let reached = from;
  let writes = 0;
  let hasRoom = true;
  try {
    // A watch of the prefix alone would not show when it has reached the last revision.
    const range = prefixRange(emptyBytes);
    for await (const updates of last > from ? store.watch({ ...range, startRevision: from + 1n, signal }) : []) {
      for (const update of updates) {
        if ((update.type === 'put' || update.type === 'delete') && update.modRevision <= last) {
          reached = update.modRevision;
          if (!startsWithBytes(update.key, prefix)) {
            continue;
          }
          const name = Buffer.from(update.key.subarray(0, maxKeyBytes)).toString('latin1');
          const count = counts.get(name) ?? { key: new Uint8Array(Buffer.from(name, 'latin1')), writes: 0, bytes: 0 };
          count.writes++;
          count.bytes += update.value?.length ?? 0;
          hasRoom &&= counts.has(name) || counts.size < maxKeys;
          if (hasRoom) {
            counts.set(name, count);
          }
          writes++;
        }
      }
      if (reached >= last || writes >= maxWrites) {
        break;
      }
    }
  } finally {
    clearTimeout(timer);
    ended.abort();
  }
  const directories = groupBy([...counts], ([name]) => name.slice(0, name.lastIndexOf('/') + 1));
  const prefixes = Array.from(directories, ([name, keys]) => ({
    key: Buffer.from(name, 'latin1'),
    keys: keys.length,
    writes: sumOf(keys, ([, count]) => count.writes),
    bytes: sumOf(keys, ([, count]) => count.bytes),
  }));
  return {
    keys: mostWritten([...counts.values()]),
    prefixes: mostWritten(prefixes),
    writes,
    isComplete: hasRoom && reached >= last,
  };
}

function mostWritten<Counted extends CountedWrites>(all: readonly Counted[]): readonly Counted[] {
  return all.toSorted((a, b) => b.writes - a.writes || b.bytes - a.bytes).slice(0, listedKeys);
}
