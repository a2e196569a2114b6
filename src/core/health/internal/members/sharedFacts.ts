/** Facts that all members share: whether authentication is enabled, and how the history is compacted. */
import type { EtcdReader } from '../../../etcd/etcdReader';
import type { DeadlineOptions } from '../../deadline';
import type { Fact } from '../../fact';
import { knownFact, notAskedFact, settleAsFact } from '../../fact';
import { anyKey, newest } from '../../hashMembers';
import type { AuthenticationFacts, CompactionFacts, HashFacts, MemberFacts } from '../../healthFacts';

/**
 * Finds out whether authentication is enabled.
 * @throws {EtcdscopeError} `cancelled`.
 */
export async function authenticationFacts(
  store: EtcdReader,
  endpoint: string,
  { deadline, signal }: DeadlineOptions,
): Promise<Fact<AuthenticationFacts>> {
  const { memberAccess } = store;
  if (memberAccess.hasCredentials) {
    // The connection has a user name, and etcd reported whether authentication is enabled when a token was requested.
    return knownFact({ isEnabled: !store.isAuthenticationDisabled });
  }
  const options = () => ({ timeoutMilliseconds: deadline.left, signal });
  const asked = await settleAsFact(memberAccess.authStatus(endpoint, options()));
  if (asked.value) {
    return knownFact({ isEnabled: asked.value.isEnabled });
  }
  // Only a cluster with authentication enabled rejects requests with these codes. But it asks a client without a
  // certificate for a user name, so a denial then comes from a proxy.
  const isDeniedByProxy = asked.problem.code === 'auth.permissionDenied' && !memberAccess.hasClientCertificate;
  if (/^auth\./.test(asked.problem.code) && !isDeniedByProxy) {
    return knownFact({ isEnabled: true });
  }
  // Members before 3.5 do not report it. But clients with neither password nor certificate can read only if it is
  // disabled.
  if (memberAccess.hasClientCertificate || asked.problem.code === 'call.timeout') {
    return { problem: asked.problem };
  }
  const read = await settleAsFact(memberAccess.look(endpoint, { key: anyKey, isSerializable: true }, options()));
  if (read.value) {
    return knownFact({ isEnabled: false });
  }
  return /^auth\./.test(read.problem.code) ? knownFact({ isEnabled: true }) : { problem: read.problem };
}

/** Derived from answers that the members have already given: HashKV and /metrics both contain the compact revision. */
export function compactionFacts(
  members: readonly MemberFacts[],
  hashes: ReadonlyMap<bigint, Fact<HashFacts>>,
): Fact<CompactionFacts> {
  const compactRevision = newest([
    ...[...hashes.values()].flatMap(({ value }) => (value ? [value.compactRevision] : [])),
    ...members.flatMap(({ metrics }) =>
      metrics.value?.compactRevision === undefined ? [] : [BigInt(Math.trunc(metrics.value.compactRevision))],
    ),
  ]);
  const currentRevision = newest(
    members.flatMap(({ status, metrics }) => {
      if (status.value) {
        return [status.value.header.revision];
      }
      return metrics.value?.currentRevision === undefined ? [] : [BigInt(Math.trunc(metrics.value.currentRevision))];
    }),
  );
  if (members.every(({ endpoint }) => endpoint === undefined)) {
    return notAskedFact('memberUnreachable');
  }
  if (compactRevision === undefined || currentRevision === undefined) {
    const problem = members.find(({ metrics }) => metrics.problem)?.metrics.problem;
    return {
      problem: problem ?? { code: 'call.unsupported', facts: { metric: 'etcd_debugging_mvcc_compact_revision' } },
    };
  }
  const compactions = members.flatMap(({ metrics }) => metrics.value?.lastCompactionAt ?? []);
  return knownFact({
    currentRevision,
    // etcd reports -1 before the first compaction.
    compactRevision: compactRevision < 0n ? 0n : compactRevision,
    ...(compactions.length > 0 && { lastCompactionAt: Math.max(...compactions) }),
  });
}
