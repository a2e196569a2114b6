/**
 * Recognizes a cluster that was restored from a backup, or replaced by a different one at the same address.
 *
 * Revisions repeat after a restore, and with the same token and members even the cluster id stays the same. Data that
 * was read before then says nothing about the current keys, and no write may be based on it.
 */

import { withSignal } from '../../base/abortSignals';
import { digestOfValue } from '../../base/checksums';
import { Emitter } from '../../base/emitter';
import { EtcdscopeError, hasCode, throwUnless } from '../../base/errors';
import { type KeyValue, laterRevision } from '../../base/keyValue';
import { RevisionClock } from '../../keyspace/revisionClock';
import type { HistoryMark } from '../historyMark';
import { statusMethod } from './clusterMessages';
import { headerOf, type ResponseHeader } from './header';
import { keyValuesIn, rangeMethod } from './keyValueMessages';
import type { Method, Send } from './wire';

/** A connection to one member, and the functions that send calls over it. */
export interface CheckedConnection {
  /** Identifies the connection. */
  readonly client: object;
  readonly send: Send;
  /** Sends a call of the check, which several callers can wait for. */
  readonly ask: Send;
  readonly signal?: AbortSignal;
  /** Checks the history right before the call, even if this connection was checked before. */
  readonly isCritical?: boolean;
  /** Checks the connection as if it were new, because a proxy can hide that the member has restarted. */
  readonly mayHideRestart?: boolean;
}

/**
 * A write whose value was read. After a second restore of the same backup, the numbers of a
 * {@link HistoryMark} can all be as before, but this revision has a different write.
 */
interface Witness {
  /**
   * The member that returned it. A different one can disagree because it is corrupted, which the health check reports.
   */
  readonly memberId: bigint;
  readonly key: Uint8Array;
  readonly revision: bigint;
  readonly digest: string;
}

type WitnessedWrite = Pick<KeyValue, 'key' | 'modRevision'> & { readonly value?: Uint8Array | undefined };

/** Connections that are never checked must not add witnesses without end. */
const maxWitnesses = 8;

export class ClusterHistory {
  private readonly ends = new Emitter<EtcdscopeError>();
  private error: EtcdscopeError | undefined;
  /** The check of each connection. A failed check is repeated. */
  private readonly checks = new WeakMap<object, Promise<void>>();
  /** The connection that first reported the history, so there is nothing to compare it with. */
  private first: object | undefined;
  /**
   * Oldest first. Values of a new history can arrive before a check, and must not replace what would expose them. So a
   * witness stays until the next check if a restart can have followed it unnoticed: the last one before a new
   * connection and, because a proxy keeps its connections, the last one before a check and the first one after it.
   */
  private witnesses: readonly Witness[] = [];
  /** So many of the next witnesses are added to the latest one, instead of replacing it. */
  private addedWitnesses = 2;
  private readonly usedClients = new WeakSet<object>();

  /** When the revisions of this history were written. */
  readonly clock = new RevisionClock();

  /** Fires once, with `cluster.replaced`, when the cluster no longer has this history. */
  readonly onDidEnd = this.ends.event;

  /** @param mark What an earlier connection knew about the history of the cluster. */
  constructor(private mark?: HistoryMark) {}

  /** Undefined before the first response. */
  get known(): HistoryMark | undefined {
    return this.mark;
  }

  /**
   * Sends a call and compares its response with the known history. A new connection is also checked before a write is
   * sent or the result of a read is returned.
   * @throws {EtcdscopeError} `cluster.replaced`; in this case, a write was not sent.
   */
  async call<Request, Response>(
    connection: CheckedConnection,
    method: Method<Request, Response>,
    request: Request,
  ): Promise<Response> {
    const key = method.agreedKey?.(request);
    this.willUse(connection.client);
    if (!this.mark) {
      this.first = connection.client;
    }
    if (connection.mayHideRestart) {
      this.checks.delete(connection.client);
      this.first = undefined;
    }
    if (key && (connection.isCritical || (method.isWrite && connection.client !== this.first))) {
      await withSignal(this.check(connection, key, connection.isCritical), connection.signal);
    }
    const known = this.mark;
    const sentAt = performance.now();
    const response = await connection.send(method, request);
    const elapsed = performance.now() - sentAt;
    const header = headerOf(response);
    if (header) {
      const comparison = this.compare(header, known, connection, key);
      if (method.isWrite) {
        // The write went through. If it went to a different history, the next call fails.
        comparison.catch(() => undefined);
      } else {
        await comparison;
        this.keepWitness(header, keyValuesIn(response));
      }
      // A single member can lag behind the others.
      if (key && !this.error && header.clusterId !== 0n) {
        this.clock.saw(header.revision, elapsed);
      }
    }
    return response;
  }

  /**
   * Processes the header of a response that one member gave without its quorum. Returns false if the member is behind
   * the known history: then only a quorum can show whether the member lags or has a different history.
   * @throws {EtcdscopeError} `cluster.replaced` for a different cluster id.
   */
  isReachedBy(header: ResponseHeader): boolean {
    const { mark } = this;
    this.learn(header);
    return !isBehind(header, mark);
  }

  /** Call this before anything is received over a connection, because a new one can lead to a new history. */
  willUse(client: object): void {
    if (!this.usedClients.has(client)) {
      this.usedClients.add(client);
      this.addedWitnesses ||= 1;
    }
  }

  /** Processes the revision of an event. */
  reached(revision: bigint): void {
    if (this.mark && revision > this.mark.revision) {
      this.mark = { ...this.mark, revision };
      this.clock.saw(revision);
    }
  }

  /**
   * Ends the history because the cluster has a state that it cannot have.
   * @param actual The current revision, if that is what shows it.
   */
  end(actual?: bigint): EtcdscopeError {
    if (!this.error) {
      const revision = this.mark?.revision ?? 0n;
      this.error = new EtcdscopeError(
        'cluster.replaced',
        actual !== undefined && actual < revision ? { revision, actual } : {},
      );
      this.clock.clear();
      this.ends.fire(this.error);
    }
    return this.error;
  }

  private async compare(
    header: ResponseHeader,
    known: HistoryMark | undefined,
    connection: CheckedConnection,
    key: Uint8Array | undefined,
  ): Promise<void> {
    this.learn(header);
    if (!key) {
      return;
    }
    const isDoubtful = isBehind(header, known);
    const checking = withSignal(this.check(connection, key, isDoubtful), connection.signal);
    if (isDoubtful) {
      await checking;
      return;
    }
    const checked = checking.catch(error => {
      // The response itself is consistent with the history. The next call checks the connection again.
      if (hasCode(error, 'cluster.replaced')) {
        throw error;
      }
    });
    if (connection.client === this.first) {
      checked.catch(() => undefined);
    } else {
      await checked;
    }
  }

  private check({ client, ask }: CheckedConnection, key: Uint8Array, isRepeated = false): Promise<void> {
    const earlier = this.checks.get(client);
    if (earlier && !isRepeated) {
      return earlier;
    }
    const check = this.askMember(ask, key, earlier || client === this.first ? [] : this.witnesses);
    this.checks.set(client, check);
    check.catch(() => {
      if (this.checks.get(client) === check) {
        this.checks.delete(client);
      }
    });
    return check;
  }

  /** Processes the writes that a read or a watch has returned. */
  keepWitness({ memberId }: ResponseHeader, keyValues: readonly WitnessedWrite[]): void {
    let latest: WitnessedWrite | undefined;
    for (const each of keyValues) {
      // An empty value can be one that was not requested.
      if (each.value?.length && each.modRevision > (latest?.modRevision ?? this.witnesses.at(-1)?.revision ?? 0n)) {
        latest = each;
      }
    }
    if (latest?.value) {
      const { key, modRevision: revision, value } = latest;
      const kept = this.addedWitnesses > 0 ? this.witnesses.slice(1 - maxWitnesses) : this.witnesses.slice(0, -1);
      this.witnesses = [...kept, { memberId, key: new Uint8Array(key), revision, digest: digestOfValue(value) }];
      this.addedWitnesses = Math.max(0, this.addedWitnesses - 1);
    }
  }

  /** Compares the revision and the raft log of one member with the known history, in a few small calls. */
  private async askMember(ask: Send, key: Uint8Array, witnesses: readonly Witness[]): Promise<void> {
    const known = this.mark;
    const readHeader = async () => (await ask(rangeMethod, { key, countOnly: true })).header;
    const first = await readHeader();
    const log = await readLog(ask);
    if (known && (isReplaced(first, log, known) || (await this.contradictsAny(ask, witnesses)))) {
      throw this.end(first.revision);
    }
    this.learn(first);
    if (log && log.index > 0n) {
      // A revision that is read after the index belongs to the same entry or to a later one, so the difference is never
      // too high.
      const last = await readHeader();
      this.learn(last, log.index - last.revision);
    }
  }

  /** Compares witnesses with the member, and drops all but the latest of them. */
  private async contradictsAny(ask: Send, witnesses: readonly Witness[]): Promise<boolean> {
    const answers = await Promise.all(witnesses.map(witness => contradicts(ask, witness)));
    const latest = witnesses.at(-1);
    if (latest) {
      this.witnesses = [latest, ...this.witnesses.filter(({ revision }) => revision > latest.revision)];
      this.addedWitnesses = 2;
    }
    return answers.includes(true);
  }

  private learn({ clusterId, revision, raftTerm }: ResponseHeader, otherEntries?: bigint): void {
    const { mark } = this;
    // An etcd proxy omits the header of some responses (etcd-io/etcd, server/proxy/grpcproxy/cluster.go).
    if (clusterId === 0n) {
      return;
    }
    if (!mark) {
      this.mark = { clusterId, revision, raftTerm, otherEntries };
      return;
    }
    if (mark.clusterId !== clusterId) {
      throw this.end(revision);
    }
    if (revision > mark.revision || raftTerm > mark.raftTerm || otherEntries !== undefined) {
      this.mark = {
        clusterId,
        revision: laterRevision(revision, mark.revision),
        raftTerm: laterRevision(raftTerm, mark.raftTerm),
        otherEntries: laterRevision(otherEntries, mark.otherEntries),
      };
    }
  }
}

function isBehind({ clusterId, revision, raftTerm }: ResponseHeader, known: HistoryMark | undefined): boolean {
  return clusterId !== 0n && known !== undefined && (revision < known.revision || raftTerm < known.raftTerm);
}

/**
 * Returns false if the cluster was restored or replaced since it had this mark. Unlike {@link ClusterHistory}, this
 * does not end a history: the mark can be older than a history that already has its own connection.
 * @param key A key that the user can read.
 */
export async function isHistoryContinued(mark: HistoryMark, send: Send, key: Uint8Array): Promise<boolean> {
  const { header } = await send(rangeMethod, { key, countOnly: true });
  return header.clusterId === mark.clusterId && !isReplaced(header, await readLog(send), mark);
}

/** @param header The header of a response that a quorum agreed on, received before the log was read. */
function isReplaced(header: ResponseHeader, log: RaftLog | undefined, known: HistoryMark): boolean {
  return header.revision < known.revision || isLogReplaced(log, header, known);
}

/** Returns true if the member of a witness has a different write at its revision; false if that is unknown. */
async function contradicts(ask: Send, { memberId, key, revision, digest }: Witness): Promise<boolean> {
  try {
    const { header, keyValues } = await ask(rangeMethod, { key, revision });
    const [found] = keyValues;
    return header.memberId === memberId && (found?.modRevision !== revision || digestOfValue(found.value) !== digest);
  } catch (error) {
    throwUnless(error, 'revision.compacted', 'auth.permissionDenied');
    return false;
  }
}

interface RaftLog {
  readonly memberId: bigint;
  /** The index of the last committed entry; 0n until a restarted member has seen one. */
  readonly index: bigint;
}

/**
 * @param header The header of a response that a quorum agreed on, received before the log was read. The member that
 * sent it has applied everything that is known.
 */
function isLogReplaced(log: RaftLog | undefined, header: ResponseHeader, known: HistoryMark): boolean {
  if (!log) {
    // This is less exact: a member that just received a snapshot reports the term of an earlier entry until it applies
    // the next one (etcd-io/etcd, server/etcdserver/server.go, applySnapshot and setTerm).
    return header.raftTerm < known.raftTerm;
  }
  // Behind a load balancer, the log can be that of a different member, which may lag.
  const isComparable = log.memberId === header.memberId && log.index > 0n && known.otherEntries !== undefined;
  return isComparable && log.index - header.revision < known.otherEntries;
}

/**
 * Returns undefined if the user may not read the log: with authentication, etcd 3.6.0 to 3.6.11 return it only to root.
 */
async function readLog(ask: Send): Promise<RaftLog | undefined> {
  try {
    const { header, raftIndex } = await ask(statusMethod, undefined);
    return { memberId: header.memberId, index: raftIndex };
  } catch (error) {
    throwUnless(error, 'auth.permissionDenied', 'call.unsupported', 'connection.notEtcd');
    return undefined;
  }
}
