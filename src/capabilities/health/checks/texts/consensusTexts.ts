import * as l10n from '@vscode/l10n';
import { numberText } from '#report/messageText';
import { nameCommand } from '#report/nameCommand';
import type { CheckTexts, Cluster } from './checkText';
import { quantityText } from './measureText';
import { slownessAdvice } from './slownessAdvice';

/** Returns the texts about the agreement between the members. */
export function consensusTexts() {
  return {
    leaderAgreement: {
      name: l10n.t('Leader'),
      found: ({ leaders, withoutLeader, isSplit }) => {
        if (isSplit) {
          return l10n.t('{count} members lead a quorum of their own: clients can write to separate clusters', {
            count: numberText(leaders.length),
          });
        }
        if (withoutLeader > 0) {
          return withoutLeader === 1
            ? l10n.t('1 member has no leader')
            : l10n.t('{withoutLeader} members have no leader', { withoutLeader: numberText(withoutLeader) });
        }
        return leaders.length === 1
          ? l10n.t('All reachable members follow the same leader')
          : l10n.t('The members follow {count} different leaders', { count: numberText(leaders.length) });
      },
      why: l10n.t(
        'All writes go through the leader. Without a leader that all members follow, writes fail or are delayed.',
      ),
      advice: ({ measured }, { etcdctl }) => ({
        text: measured?.isSplit
          ? l10n.t(
              'Run the health check again: if the leader has just changed, this is over by then. If the result is the same, a member was probably started with `--force-new-cluster` or `--cluster-reset` while others kept their data. Save a snapshot of each leader, and decide which one has the right data. Then stop the other members, delete their data directories, and add them again as new members.',
            )
          : l10n.t(
              'Run the health check again in a few seconds: an election is over by then. If the result is the same, check the connections between the members on their peer ports, and the latency of the disks.',
            ),
        commands: [etcdctl(['endpoint', 'status', '--cluster', '-w', 'table'])],
      }),
      usualRemedies: [],
      alerts: {},
    },
    leaderChanges: {
      name: l10n.t('Leader changes'),
      found: ({ worst }) =>
        worst === 0
          ? l10n.t('The leader has not changed')
          : l10n.t('Leader changes: {rate}', { rate: quantityText(worst, 'perHour') }),
      why: l10n.t(
        'Each election blocks writes for about a second. Frequent elections come from restarts, slow disks, an unreliable network or too little CPU.',
      ),
      advice: ({ measured }, cluster) => ({ text: adviseOnLeaderChanges(measured?.hasRestarts === true, cluster) }),
      usualRemedies: [],
      alerts: {},
    },
    raftTerm: {
      name: l10n.t('Raft term'),
      found: ({ terms }) =>
        terms.length === 1
          ? l10n.t('All reachable members are in raft term {term}', { term: terms[0] ?? '' })
          : l10n.t('The members are in different raft terms: {terms}', { terms: terms.join(', ') }),
      why: l10n.t('A member with a different term is disconnected from the others, or an election is in progress.'),
      advice: (_check, { etcdctl }) => ({
        text: l10n.t(
          'Run the health check again. If the result is the same, check the peer connections of the member that differs.',
        ),
        commands: [etcdctl(['endpoint', 'status', '--cluster', '-w', 'table'])],
      }),
      usualRemedies: [],
      alerts: {},
    },
    raftIndexLag: {
      name: l10n.t('Raft index'),
      found: ({ worst }) =>
        worst === 0
          ? l10n.t('No reachable member lags behind')
          : l10n.t('The slowest member is {count} entries behind', { count: quantityText(worst, 'count') }),
      why: l10n.t('A member that is far behind answers reads late and cannot replace one that fails.'),
      advice: (_check, cluster) => ({
        text: slownessAdvice(
          cluster,
          l10n.t(
            'Compare its disk and network with those of the other members. If the gap grows, give it a faster disk, or remove it and add it again as a learner.',
          ),
        ),
      }),
      usualRemedies: [],
      alerts: {},
    },
    appliedLag: {
      name: l10n.t('Applied index'),
      found: ({ worst }) =>
        worst === 0
          ? l10n.t('All reachable members have applied all committed entries')
          : l10n.t('{count} committed entries are not applied yet', { count: quantityText(worst, 'count') }),
      why: l10n.t('At 5,000 such entries, etcd rejects writes with "too many requests".'),
      advice: (_check, cluster) => ({
        text: slownessAdvice(
          cluster,
          l10n.t('Check the backend commit in this report, and whether clients read or write large ranges.'),
        ),
      }),
      usualRemedies: [],
      alerts: {},
    },
  } satisfies Partial<CheckTexts>;
}

function adviseOnLeaderChanges(hasRestarts: boolean, cluster: Cluster): string {
  if (hasRestarts && cluster.hasQuorum) {
    return l10n.t(
      'A member is down, or was started in the last hour. Each stop of the leader causes an election, which can explain these changes. If nobody has stopped a member, run {0}. If the leader also changes while all members keep running, check the WAL fsync and the round trip between members in this report.',
      nameCommand('diagnose'),
    );
  }
  return slownessAdvice(
    cluster,
    l10n.t(
      'Check the WAL fsync and the round trip between members in this report. If the members are far apart, set `--heartbeat-interval` to their round-trip time and `--election-timeout` to ten times that, with the same values on all members.',
    ),
  );
}
