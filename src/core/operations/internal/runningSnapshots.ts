import type { MemberReader } from '../../etcd/memberAccess';
import { Deadline } from '../../health/deadline';
import { fetchMetrics } from '../../health/fetchMetrics';
import { prometheusSamples } from '../../health/prometheusText';

/** The snapshots that this process is receiving. */
const own = new Set<{ readonly memberId: bigint }>();

/** Notes that a snapshot is being received from a member. Returns a function to call at its end. */
export function beginSnapshot(memberId: bigint): () => void {
  const snapshot = { memberId };
  own.add(snapshot);
  return () => own.delete(snapshot);
}

const started = 'grpc_server_started_total';
const handled = 'grpc_server_handled_total';

/**
 * Returns true if a member is sending a snapshot to this process or to a different client. That of a different one is
 * unknown if the member does not report its metrics.
 */
export async function isSendingSnapshot(
  access: MemberReader,
  { id, endpoint }: { readonly id: bigint; readonly endpoint: string },
  timeoutMilliseconds: number,
): Promise<boolean> {
  if ([...own].some(snapshot => snapshot.memberId === id)) {
    return true;
  }
  const { value } = (await fetchMetrics({ access, id, endpoint, deadline: new Deadline(timeoutMilliseconds) })).answer;
  if (!value) {
    return false;
  }
  let inProgress = 0;
  for (const sample of prometheusSamples(value.body.toString('latin1'), name => name === started || name === handled)) {
    if (sample.labels.get('grpc_method') === 'Snapshot') {
      inProgress += sample.name === started ? sample.value : -sample.value;
    }
  }
  return inProgress > 0;
}
