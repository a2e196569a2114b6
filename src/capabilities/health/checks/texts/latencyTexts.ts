import * as l10n from '@vscode/l10n';
import { millisecondsText } from '#report/messageText';
import type { CheckTexts } from './checkText';
import { quantityText } from './measureText';
import { slownessAdvice } from './slownessAdvice';

/** Returns the texts about the latency of requests, of the network and of the disks. */
export function latencyTexts() {
  return {
    readLatency: {
      name: l10n.t('Read latency'),
      found: ({ worst, isLeaderSlow }) =>
        isLeaderSlow
          ? l10n.t('The leader is probably slow: linearizable reads at all other members take up to {time}', {
              time: millisecondsText(worst),
            })
          : l10n.t('The slowest linearizable read took {time}', { time: millisecondsText(worst) }),
      why: l10n.t(
        'Followers ask the leader for each such read, and the leader contacts a quorum. A slow leader therefore delays all members.',
      ),
      advice: ({ measured }, { etcdctl }) =>
        measured?.isLeaderSlow
          ? {
              text: l10n.t(
                'Move the leadership to a different member. Then check the processor, the disk and the network of the machine that led before.',
              ),
              remedies: ['moveLeader'],
            }
          : {
              text: l10n.t(
                'The round trip from this machine is not included, but an unsteady link can add to it. Compare with the result on a machine that runs etcd. If it is slow there too, check the leader first:',
              ),
              commands: [etcdctl(['endpoint', 'health', '--cluster', '-w', 'table'])],
            },
      usualRemedies: [],
      alerts: {},
    },
    peerRoundTrip: {
      name: l10n.t('Round trip between members'),
      found: ({ worst }) =>
        l10n.t('A round trip between members takes {time} (p99)', { time: millisecondsText(worst) }),
      why: l10n.t(
        'Each write waits for a round trip to a majority of the members, and late heartbeats cause elections.',
      ),
      advice: () => ({
        text: l10n.t(
          'Keep the members in one region. Check for a saturated link, and prioritize traffic on the peer port. A member that hangs or lacks CPU also answers late. If the distance is intended, adjust `--heartbeat-interval` and `--election-timeout`.',
        ),
      }),
      usualRemedies: [],
      alerts: {},
    },
    requestLatency: {
      name: l10n.t('Request latency'),
      found: ({ worst }) => l10n.t('A request takes {time} (p99)', { time: millisecondsText(worst) }),
      why: l10n.t('This is how long clients wait.'),
      advice: (_check, cluster) => ({
        text: slownessAdvice(
          cluster,
          l10n.t(
            'Check whether the disks or the network are also slow. If they are not, check whether clients list whole resources.',
          ),
        ),
      }),
      usualRemedies: [],
      alerts: {},
    },
    walFsync: {
      name: l10n.t('WAL fsync'),
      found: ({ worst, isLeaderSlow }) =>
        isLeaderSlow
          ? l10n.t('A WAL fsync of the leader takes {time} (p99)', { time: millisecondsText(worst) })
          : l10n.t('A WAL fsync takes {time} (p99)', { time: millisecondsText(worst) }),
      why: l10n.t(
        'Every write waits for an fsync on a majority of the members. Slow disks are the most common cause of leader changes.',
      ),
      advice: ({ measured }) => {
        const lasting = l10n.t(
          'Give etcd a dedicated SSD without logs, images or backups. On the machine, check `w_await` and `%util` of the disk with the data directory:',
        );
        return {
          text: measured?.isLeaderSlow
            ? `${l10n.t('Move the leadership to a member with a faster disk first: that speeds up all writes now.')} ${lasting}`
            : lasting,
          commands: ['iostat -xz 5 3'],
          ...(measured?.isLeaderSlow && { remedies: ['moveLeader'] }),
        };
      },
      usualRemedies: [],
      alerts: {},
    },
    backendCommit: {
      name: l10n.t('Backend commit'),
      found: ({ worst }) => l10n.t('A backend commit takes {time} (p99)', { time: millisecondsText(worst) }),
      why: l10n.t('Reads and writes wait while a commit runs.'),
      advice: () => ({
        text: l10n.t(
          'The database is on the same disk as the WAL by default, so check that disk. A large, fragmented database also slows down commits.',
        ),
        commands: ['iostat -xz 5 3'],
      }),
      usualRemedies: [],
      alerts: {},
    },
    proposalsFailed: {
      name: l10n.t('Failed proposals'),
      found: ({ worst }) =>
        worst === 0
          ? l10n.t('No proposals failed')
          : l10n.t('Failed proposals: {rate}', { rate: quantityText(worst, 'perHour') }),
      why: l10n.t('Each failed proposal is a rejected write, usually during an election or without a quorum.'),
      advice: () => ({
        text: l10n.t(
          'Check the leader changes and the quorum in this report. After an outage, this rate decreases over time.',
        ),
      }),
      usualRemedies: [],
      alerts: {},
    },
    proposalsPending: {
      name: l10n.t('Pending proposals'),
      found: ({ worst }) =>
        worst === 0
          ? l10n.t('No proposals are pending')
          : l10n.t('{count} proposals are pending', { count: quantityText(worst, 'count') }),
      why: l10n.t('A queue that does not drain means more writes than the cluster can handle, or no quorum.'),
      advice: (_check, cluster) => ({
        text: slownessAdvice(
          cluster,
          l10n.t(
            'Run the health check again. If proposals are still pending, check the quorum and the disks, then check whether a client floods etcd with writes.',
          ),
        ),
      }),
      usualRemedies: [],
      alerts: {},
    },
  } satisfies Partial<CheckTexts>;
}
