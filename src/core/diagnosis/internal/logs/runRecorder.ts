/** Records what the lines of one process say. Memory does not grow with the length of a log. */

import { minorReleaseOf } from '../../../base/version';
import { copyRequestLimit } from '../../../keyspace/copyKeyspace';
import { type Evidence, minute, second } from '../../evidence';
import { type Cost, type MemberRun, mergedSpans, type Signal, type SignalKind } from '../../memberRun';
import { flagName, flagsIn } from '../../settingsFile';
import type { Meaning } from './knownMessages';
import { decoded, durationOf, fieldOf, type LogLine, withoutRequests } from './logLine';
import { addressIn, reasonOf } from './reasons';

/** A line with its place in the file. */
export interface NumberedLine {
  readonly line: LogLine;
  readonly number: number;
  /** In milliseconds since 1970: that of the line before if it has none, or 0. */
  readonly time: number;
}

type Facts = Partial<Pick<Signal, 'peer' | 'reason' | 'detail'>> & { readonly took?: number };

/** Limits for one run. */
const maxSignals = 150;
const maxPeers = 30;
const maxFlags = 200;
const maxRoles = 200;
const maxSpans = 200;
const maxCosts = 100;

/** Milliseconds. etcd logs requests from 100 ms, which every busy cluster has. */
const minSlow = 500;
const maxPauseInPeriod = 10 * minute;
const maxPeriods = 20;

const endings: readonly SignalKind[] = ['fault', 'killed', 'exited', 'stopSignal', 'closing'];

/** The fields of `starting an etcd server` that have the name of their flag. */
const startFields =
  `name data-dir wal-dir initial-advertise-peer-urls listen-peer-urls advertise-client-urls initial-cluster
  quota-backend-bytes force-new-cluster`.split(/\s+/);

/** The fields that an excerpt of a line keeps. Requests are not among them: those of the v2 API contain values. */
const shownField =
  /,"(error|took|time spent|remote|remote-addr|exceeded-duration|clock-drift|signal|alarm|environment-variable|path|(?:[a-z]+-)*(?:peer-id(?:-from)?|peer-urls|cluster-id)|local-member-id|remote-member-id)":/g;

export class RunRecorder {
  /** The last lines that are not copied yet. Copying each line would take most of the time. */
  private readonly pending = new Map<Signal | Cost, NumberedLine>();
  private isDefragmenting = false;
  /** When a read last began to wait for the leader, and how long the timer of that wait took, in milliseconds. */
  private retriedAt = 0;
  private retryGap = 0;
  /** The length of a silence from which it separates two slow periods, in milliseconds. */
  private spanGap = 5 * second;

  constructor(readonly run: MemberRun) {}

  /** Counts a line as a signal. A run that has too many different ones keeps only their kinds. */
  signal(kind: SignalKind, at: NumberedLine, { peer = '', reason, detail = '', took = 0 }: Facts = {}): void {
    const { signals } = this.run;
    const key = reason || peer || detail ? `${kind} ${reason} ${peer} ${detail}` : kind;
    let signal = signals.get(key);
    if (
      !signal &&
      signals.size >= maxSignals &&
      kind !== 'fault' &&
      kind !== 'reported' &&
      kind !== 'clientRefused' &&
      peer + detail !== ''
    ) {
      this.signal(kind, at, { reason, took });
      return;
    }
    if (!signal) {
      const first = this.evidenceOf(at);
      const names = { peer: decoded(peer), detail: decoded(detail) };
      signal = { kind, reason, ...names, count: 0, first, last: first, total: 0, longest: 0 };
      signals.set(decoded(key, key.length), signal);
    }
    signal.count++;
    signal.total += took;
    signal.longest = Math.max(signal.longest, took);
    this.pending.set(signal, at);
  }

  /** Copies the last lines, so that the text which they are parts of can be freed. */
  flush(): void {
    for (const [owner, at] of this.pending) {
      owner.last = this.evidenceOf(at);
    }
    this.pending.clear();
  }

  /** Records that the process answers a client, so that no line before was its end. */
  stillServes(at: NumberedLine): void {
    for (const [key, { kind }] of this.run.signals) {
      if (endings.includes(kind)) {
        this.run.signals.delete(key);
      }
    }
    this.signal('ready', at);
  }

  record({ kind, groups }: Meaning, at: NumberedLine): void {
    const { run } = this;
    const { fields, message } = at.line;
    if (run.id === undefined || kind === 'identity') {
      this.identify('id', groups.self ?? fieldOf(fields, ',"local-member-id":'));
    }
    switch (kind) {
      case 'slowRequest':
      case 'slowCall':
        this.slowRequest(kind, groups, at);
        break;
      case 'slowSync':
      case 'lateHeartbeat':
        this.slow(
          kind,
          at,
          durationOf(groups.took ?? fieldOf(fields, kind === 'slowSync' ? ',"took":' : ',"exceeded-duration":')),
        );
        break;
      case 'readRetry':
        this.retryGap = this.retriedAt && at.time - this.retriedAt;
        this.retriedAt = at.time;
        this.signal(kind, at);
        break;
      case 'readTimeout':
        this.readTimeout(at);
        break;
      case 'clockDrift':
        // A slow answer looks like a drift.
        this.signal(kind, at, {
          peer: peerIn(groups, fields),
          took: durationOf(groups.took ?? fieldOf(fields, ',"clock-drift":')) - durationOf(fieldOf(fields, ',"rtt":')),
        });
        break;
      case 'connected':
      case 'disconnected':
        this.stream(
          kind,
          at,
          peerIn(groups, fields),
          fields.includes('"stream-writer-type"') || message.endsWith('writer)'),
        );
        break;
      case 'peerFailed':
      case 'joinFailed':
        this.failure(kind, at, peerIn(groups, fields), groups.error ?? fieldOf(fields, ',"error":'));
        break;
      case 'rejected': {
        const host = (groups.remote ?? fieldOf(fields, ',"remote-addr":')).replace(/:\d+$/, '');
        // A caller chooses what is in quotes or parentheses, such as its protocols.
        const reason = reasonOf(
          (groups.error ?? fieldOf(fields, ',"error":')).replace(/(?<!^tls: \\?(?:"[\da-f.:]{1,45}\\?)?)["(].*/, ''),
        );
        // Probes and scanners of ports come from any number of addresses.
        this.signal(kind, at, { reason, detail: reason && reason !== 'closed' ? `${groups.side ?? ''} ${host}` : '' });
        break;
      }
      case 'applyFailed':
      case 'tooManyLearners':
        this.signal(kind, at, { reason: reasonOf(groups.error ?? (fieldOf(fields, ',"error":') || message)) });
        break;
      case 'alarm':
      case 'disarmed':
        this.signal(kind, at, { detail: groups.alarm ?? /\b(?:NOSPACE|CORRUPT)\b/.exec(fields + message)?.[0] ?? '' });
        break;
      case 'elected':
        this.role(at, groups.peer === groups.self ? 'leader' : 'follower');
        this.signal(kind, at);
        break;
      case 'noLeader':
        this.role(at, 'leaderless');
        this.name(fieldOf(fields, ',"local-member-attributes":'));
        this.signal(kind, at);
        break;
      case 'ready':
        // A member that joins can log no election, but it cannot get ready without a leader.
        this.role(at, run.roles.findLast(({ role }) => role !== 'leaderless')?.role ?? 'follower');
        this.name(fields + message);
        this.signal(kind, at);
        break;
      case 'otherCluster':
        this.identify('clusterId', groups.cluster ?? fieldOf(fields, ',"local-member-cluster-id":'));
        this.signal(kind, at, { peer: peerIn(groups, fields) });
        break;
      case 'voteRequest':
      case 'voteResponse':
      case 'unknownPeer':
      case 'rejectedRemoved':
        this.signal(kind, at, { peer: peerIn(groups, fields) });
        break;
      case 'added':
      case 'updated':
      case 'removed':
        this.memberChange(
          kind,
          at,
          peerIn(groups, fields),
          groups.urls ?? /peer-urls":\["([^"]{1,300})/.exec(fields)?.[1] ?? '',
        );
        break;
      case 'storedVersion':
        this.signal(kind, at, { detail: minorReleaseOf(groups.version ?? fieldOf(fields, ',"cluster-version":')) });
        break;
      case 'upgraded':
        this.signal(kind, at, {
          detail: `${groups.from ?? fieldOf(fields, ',"from":')} ${groups.to ?? fieldOf(fields, ',"to":')}`,
        });
        break;
      default:
        this.state({ kind, groups }, at);
    }
  }

  /** Records the settings and the state that a line names. */
  private state({ kind, groups }: Meaning, at: NumberedLine): void {
    const { run } = this;
    const { fields } = at.line;
    switch (kind) {
      case 'variable':
        this.flag(
          flagName(groups.name ?? fieldOf(fields, ',"variable-name":')),
          groups.value ?? fieldOf(fields, ',"variable-value":'),
        );
        return;
      case 'setting':
        this.flag(flagName(groups.name ?? ''), groups.value ?? '');
        return;
      case 'arguments': {
        const flags = [...flagsIn(fieldOf(fields, ',"args":').replaceAll(/,(?=-)|(?<=,--[\w-]{1,60}),/g, ' '))];
        const file = flags.filter(([name]) => name === 'config-file');
        if (file.length > 0 && flags.length > file.length) {
          this.signal('flagsIgnored', at);
        }
        for (const [name, value] of file.length > 0 ? file : flags) {
          this.flag(name, value);
        }
        return;
      }
      case 'starting':
        run.version = decoded(groups.version ?? fieldOf(fields, ',"etcd-version":'), 20);
        for (const name of startFields) {
          this.flag(name, fieldOf(fields, `,"${name}":`));
        }
        // 3.5 calls it this until 3.5.4.
        this.flag('quota-backend-bytes', fieldOf(fields, ',"quota-size-bytes":'));
        break;
      case 'closing':
        for (const name of ['name', 'data-dir', 'advertise-client-urls', 'initial-advertise-peer-urls']) {
          this.flag(name, run.flags.has(name) ? '' : fieldOf(fields, `,"${name.replace('initial-', '')}":`));
        }
        break;
      case 'identity':
        this.identify('clusterId', groups.cluster ?? fieldOf(fields, ',"cluster-id":'));
        break;
      case 'raftState':
        // A restore writes one entry for each member, and marks them as applied (etcdutl/snapshot/v3_snapshot.go).
        if (groups.term === '1' && groups.applied === groups.commit && groups.applied !== '0') {
          this.signal('restored', at);
        }
        return;
      case 'configuration':
        run.voters = idsIn(groups.voters);
        run.learners = idsIn(groups.learners);
        break;
      default:
        run.databaseBytes =
          Number(fieldOf(fields, ',"current-db-size-bytes":') || fieldOf(fields, ',"backend-size-bytes":')) ||
          run.databaseBytes;
        this.isDefragmenting = kind === 'defragmenting' || (this.isDefragmenting && kind !== 'defragmented');
    }
    this.signal(kind, at);
  }

  private identify(name: 'id' | 'clusterId', id: string): void {
    if (id !== this.run[name] && /^[\da-f]{2,16}$/.test(id)) {
      this.run[name] = decoded(id);
    }
  }

  private name(attributes: string): void {
    const [, name = '', url = ''] = /\{Name:(\S{1,253}) ClientURLs:\[([^\s\]]{0,300})/.exec(attributes) ?? [];
    this.flag('name', name);
    this.flag('advertise-client-urls', this.run.flags.has('advertise-client-urls') ? '' : url);
  }

  private flag(name: string, value: string): void {
    if (value !== '' && this.run.flags.size < maxFlags) {
      this.run.flags.set(decoded(name), decoded(value, 2000));
    }
  }

  private memberChange(kind: SignalKind, at: NumberedLine, peer: string, urls: string): void {
    const { peerUrls } = this.run;
    // etcd 3.6 and later replay the first entries of their log over the newer list of the database.
    const isOutdated = at.line.message.startsWith('ignore') && peerUrls.has(peer);
    if (kind === 'removed') {
      peerUrls.delete(peer);
    } else if (peer !== '' && !isOutdated && (peerUrls.size < maxPeers || peerUrls.has(peer))) {
      peerUrls.set(decoded(peer), decoded(urls.split(' ', 1)[0] ?? ''));
    }
    this.signal(kind, at, { peer });
  }

  private stream(kind: 'connected' | 'disconnected', at: NumberedLine, peer: string, isOpenedByPeer: boolean): void {
    if (isOpenedByPeer) {
      this.signal(kind === 'connected' ? 'called' : 'hungUp', at, { peer });
    } else if (kind === 'connected') {
      this.signal(kind, at, { peer });
    } else {
      this.failure('peerFailed', at, peer, fieldOf(at.line.fields, ',"error":'));
    }
  }

  private failure(kind: SignalKind, at: NumberedLine, peer: string, error: string): void {
    const reason = reasonOf(error);
    // The prober also warns without an error, before its first answer.
    if (reason) {
      this.signal(kind, at, { peer, reason, detail: reason === 'silent' || reason === 'cut' ? '' : addressIn(error) });
    }
  }

  private role({ time }: NumberedLine, role: MemberRun['roles'][number]['role']): void {
    const { run } = this;
    if (run.roles.at(-1)?.role !== role && run.roles.push({ time, role }) > 2 * maxRoles) {
      run.roles = run.roles.slice(-maxRoles);
    }
  }

  /**
   * A read asks the leader again every 500 ms, whatever the disk or the network do (server/etcdserver/v3_server.go).
   */
  private readTimeout(at: NumberedLine): void {
    const gap = at.time - this.retriedAt < 100 ? this.retryGap : at.time - this.retriedAt;
    if (gap >= 3 * second && gap < 60 * second) {
      this.slow('stalled', at, gap);
    }
    this.signal('readTimeout', at);
  }

  /** Returns false during a defragmentation, which blocks a member on purpose. */
  private slow(kind: SignalKind, at: NumberedLine, took: number): boolean {
    if (this.isDefragmenting) {
      return false;
    }
    this.signal(kind, at, { took });
    const { run } = this;
    if (took >= minSlow) {
      this.extendSlowPeriod(at, took, kind === 'slowSync');
    }
    const last = run.slowSpans.at(-1);
    if (took >= minSlow && last && at.time - took - last[1] < this.spanGap) {
      last[1] = Math.max(last[1], at.time);
    } else if (took >= minSlow && run.slowSpans.push([at.time - took, at.time]) > maxSpans) {
      this.spanGap *= 4;
      run.slowSpans = mergedSpans(run.slowSpans, this.spanGap).slice(-maxSpans);
    }
    return true;
  }

  private extendSlowPeriod(at: NumberedLine, took: number, isSync: boolean): void {
    const periods = this.run.slowPeriods;
    let period = periods.at(-1);
    if (!period || at.time - period.to > maxPauseInPeriod) {
      if (periods.length === maxPeriods) {
        const durations = periods.map(({ longest }) => longest);
        periods.splice(durations.indexOf(Math.min(...durations)), 1);
      }
      period = { from: at.time, to: at.time, count: 0, longest: 0, longestSync: 0 };
      periods.push(period);
    }
    period.count++;
    period.to = Math.max(period.to, at.time);
    if (took > period.longest) {
      period.longest = took;
      period.worst = this.evidenceOf(at);
    }
    if (isSync && took > period.longestSync) {
      period.longestSync = took;
      period.worstSync = this.evidenceOf(at);
    }
  }

  private slowRequest(kind: 'slowRequest' | 'slowCall', groups: Meaning['groups'], at: NumberedLine): void {
    const { fields } = at.line;
    if (kind === 'slowCall') {
      const address = fieldOf(fields, ',"remote":');
      const sizes = [fieldOf(fields, ',"response count":'), fieldOf(fields, ',"response size":')] as const;
      const took = durationOf(fieldOf(fields, ',"time spent":'));
      this.cost(this.run.callers, address.slice(0, address.lastIndexOf(':')), at, took, sizes);
      return;
    }
    const took = durationOf(groups.took ?? fieldOf(fields, ',"took":'));
    const [, keys, bytes = ''] = /range_response_count:(\d+) size:(\d+)/.exec(groups.response ?? fields) ?? [];
    // A request that has failed has waited for a leader. It says nothing about this member.
    const hasFailed = keys === undefined && (groups.response?.includes('error:') ?? fields.includes(',"error":"'));
    if (!hasFailed && !this.hasWaitedForLeader(at, took) && this.slow(kind, at, took) && keys !== undefined) {
      // The last segment of a key is omitted, so that the pages of a list, and the objects of a kind, count together.
      const request = groups.request ?? fields;
      const [, directory = ''] = /key:\\*"([^"\\]{0,200}\/)?/.exec(request) ?? [];
      if (!request.includes(`limit:${copyRequestLimit}`)) {
        this.cost(this.run.ranges, directory, at, took, [keys, bytes]);
      }
    }
  }

  private hasWaitedForLeader({ time }: NumberedLine, took: number): boolean {
    const last = this.run.roles.at(-1);
    return last !== undefined && time > 0 && (last.role === 'leaderless' || time - took < last.time);
  }

  private cost(
    costs: Map<string, Cost>,
    name: string,
    at: NumberedLine,
    took: number,
    [keys, bytes]: readonly [string, string],
  ): void {
    let cost = costs.get(name);
    if (!cost) {
      if (costs.size >= maxCosts) {
        this.dropCheapHalf(costs);
      }
      cost = { count: 0, total: 0, maxBytes: 0, maxKeys: 0, last: noLine };
      costs.set(decoded(name), cost);
    }
    cost.count++;
    cost.total += took;
    cost.maxKeys = Math.max(cost.maxKeys, Number(keys) || 0);
    cost.maxBytes = Math.max(cost.maxBytes, Number(bytes) || 0);
    this.pending.set(cost, at);
  }

  private dropCheapHalf(costs: Map<string, Cost>): void {
    for (const [name, cost] of [...costs].sort(([, a], [, b]) => b.total - a.total).slice(maxCosts / 2)) {
      costs.delete(name);
      this.pending.delete(cost);
    }
  }

  private evidenceOf({ line, number, time }: NumberedLine): Evidence {
    return { file: this.run.file, line: number, time, text: decoded(excerptOf(line), 2000) };
  }
}

/**
 * The functions for each line are no closures: the build gives each closure its name at run time, which takes longer
 * than a line.
 */
function peerIn(groups: Meaning['groups'], fields: string): string {
  const field = /"[a-z-]{0,30}(?:peer-id(?:-from)?|(?:remote|removed)-member-id|peer-server-name)":"([\da-f]{1,16})"/;
  return groups.peer ?? field.exec(fields)?.[1] ?? '';
}

function idsIn(list = ''): readonly string[] {
  return list.split(' ', maxPeers).filter(Boolean).map(hexadecimalId);
}

const noLine: Evidence = { file: '', line: 0, time: 0, text: '' };

function excerptOf({ message, fields }: LogLine): string {
  const names = [...fields.matchAll(shownField)].slice(0, 6);
  const values = names.map(([start, name]) => `${name}=${fieldOf(fields, start)}`).filter(text => !text.endsWith('='));
  // The error comes first, because the end can be cut off.
  const ordered = values.toSorted((a, b) => Number(b.startsWith('error=')) - Number(a.startsWith('error=')));
  return withoutRequests([message, ...ordered].join(' '));
}

/** Raft prints the IDs of a configuration as decimal numbers, and since etcd 3.7 as hexadecimal ones. */
function hexadecimalId(id: string): string {
  return /^\d{17,20}$/.test(id) ? BigInt(id).toString(16) : decoded(id, 16);
}
