import { prometheusSamples, type Sample } from '../../prometheusText';

/** What a member has counted for a gRPC method, such as `Range`. */
export interface MethodCounters {
  calls: number;
  /** Calls that ended with an error, unless their client canceled them. */
  failed: number;
  /** Responses. A stream, such as a watch, has many. */
  messages: number;
  /** Calls whose duration was measured, and those of them that took at most {@link slowSeconds}. */
  timed: number;
  fast: number;
}

export interface MemberCounters {
  sentBytes: number;
  receivedBytes: number;
  /** Requests, also reads, that took longer than `--warning-apply-duration`: 100 ms by default. */
  slowApplies: number;
}

/** The counters of a member since its process started. */
export interface LoadCounters {
  readonly startedAt: number | undefined;
  readonly member: MemberCounters;
  readonly methods: ReadonlyMap<string, MethodCounters>;
}

/**
 * The bound of a bucket of `etcd_server_request_duration_seconds` that is closest to etcd's own limit for a warning.
 */
export const slowSeconds = 0.128;

/** The maximum number of methods. etcd has about 50. */
const maxMethods = 200;

const ofMember: Readonly<Record<string, keyof MemberCounters>> = {
  etcd_network_client_grpc_sent_bytes_total: 'sentBytes',
  etcd_network_client_grpc_received_bytes_total: 'receivedBytes',
  etcd_server_slow_apply_total: 'slowApplies',
};

/** This metric exists since etcd 3.7 (etcd-io/etcd#21038). */
const duration = 'etcd_server_request_duration_seconds';

function counterOf({ name, labels }: Sample): keyof MethodCounters | undefined {
  switch (name) {
    case 'grpc_server_started_total':
      return 'calls';
    case 'grpc_server_msg_sent_total':
      return 'messages';
    case 'grpc_server_handled_total':
      return ['OK', 'Canceled'].includes(labels.get('grpc_code') ?? '') ? undefined : 'failed';
    case `${duration}_count`:
      return 'timed';
    case `${duration}_bucket`:
      return Number(labels.get('le')) === slowSeconds ? 'fast' : undefined;
    default:
      return undefined;
  }
}

export function readLoadCounters(text: string): LoadCounters {
  const member = { sentBytes: 0, receivedBytes: 0, slowApplies: 0 };
  const methods = new Map<string, MethodCounters>();
  let startedAt: number | undefined;
  const isWanted = (name: string) =>
    Object.hasOwn(ofMember, name) ||
    /^(grpc_server_\w+_total|process_start_time_seconds)$/.test(name) ||
    name.startsWith(duration);
  for (const sample of prometheusSamples(text, isWanted)) {
    const { name, labels, value } = sample;
    const method = (labels.get('grpc_method') ?? labels.get('type'))?.replace(/^ReadonlyTxn$/, 'Txn');
    const own = ofMember[name];
    const counter = counterOf(sample);
    if (!Number.isFinite(value) || value <= 0) {
      continue;
    }
    if (own) {
      member[own] += value;
    } else if (name === 'process_start_time_seconds') {
      startedAt = value;
    } else if (counter && method !== undefined && (methods.has(method) || methods.size < maxMethods)) {
      const counters = methods.get(method) ?? { calls: 0, failed: 0, messages: 0, timed: 0, fast: 0 };
      counters[counter] += value;
      methods.set(method, counters);
    }
  }
  return { startedAt, member, methods };
}
