import * as l10n from '@vscode/l10n';
import { bytesFromText } from '#core/base/bytes';
import { presentItems } from '#core/base/collections';
import { pathText } from '#core/formats/json';
import type { CheckMeasures } from '#core/health/healthReport';
import type { SpaceCauses, SpaceUse } from '#core/health/spaceUses';
import { clearStatusCommand } from '#core/kubernetes/kubectlCommands';
import { patient } from '#report/etcdctlCommand';
import { atLimitAdvice } from '#report/foundObjects';
import { withKubernetesAdvice } from '#report/kubernetesAdvice';
import { bytesText, durationText, numberText, shortened } from '#report/messageText';
import type { CheckItem, CheckTexts, Cluster } from './checkText';
import { kineCompactionAdvice } from './kineTexts';
import { quantityText, shareText } from './measureText';
import { defragmentOneByOne, failing } from './operatorCommands';

/** Returns the texts about the size of the database, and about what keeps it small. */
export function spaceTexts() {
  const oneByOne = l10n.t(
    'Defragmentation blocks the member. Defragment one member at a time, the leader last, and wait until it is healthy again.',
  );
  const sameQuota = l10n.t(
    'The members have different quotas, and the smallest one limits the whole cluster. Give all of them the largest `--quota-backend-bytes`, and restart those that you changed, one at a time.',
  );
  const currentData = l10n.t(
    'Current data fills most of the database, so a compaction alone will probably free little. First delete what is not needed from the largest prefixes and resources, or raise `--quota-backend-bytes` on every member, up to 8 GiB. Then run the commands.',
  );
  const causes = ({ largest, smallQuota }: SpaceCauses) =>
    smallQuota
      ? [
          {
            name: smallQuota.name,
            text: l10n.t('a quota of {quota}, while another member has {largest}', {
              quota: bytesText(smallQuota.quota),
              largest: bytesText(smallQuota.largest),
            }),
          },
        ]
      : spaceItems(largest);
  return {
    quotaUse: {
      name: l10n.t('Quota'),
      found: ({ worst }) => l10n.t('The database uses {share} of its quota', { share: shareText(worst) }),
      items: causes,
      why: l10n.t(
        'When the database reaches its quota, etcd raises the NOSPACE alarm, and keys can no longer be created or updated.',
      ),
      advice: (check, cluster) =>
        check.measured?.smallQuota
          ? { text: sameQuota }
          : {
              text: `${
                cluster.isFullOfCurrentData
                  ? currentData
                  : l10n.t(
                      'Compact and defragment the database first: often, old revisions fill it. If that does not free enough, check whether the largest prefixes and resources are needed, or raise `--quota-backend-bytes` on every member, up to 8 GiB.',
                    )
              } ${oneByOne}`,
              commands: [...compact(cluster), ...defragmentOneByOne(failing(check), cluster)],
            },
      usualRemedies: ['freeSpace'],
      alerts: { critical: { threat: l10n.t('little space left') } },
    },
    databaseSize: {
      name: l10n.t('Database size'),
      found: ({ worst }) => l10n.t('The largest database file is {size}', { size: bytesText(worst) }),
      why: l10n.t(
        'etcd is designed for databases of up to 8 GiB. Large databases slow down restarts, snapshots and new members.',
      ),
      advice: (check, cluster) => ({
        text: `${l10n.t('Check what uses the space, and whether defragmentation can free some of it.')} ${oneByOne}`,
        commands: defragmentOneByOne(failing(check), cluster),
      }),
      usualRemedies: ['freeSpace'],
      alerts: {},
    },
    reclaimableSpace: {
      name: l10n.t('Reclaimable space'),
      found: ({ worst }) =>
        worst < 0.01
          ? l10n.t('Less than 1% of each database file is free space')
          : l10n.t('Up to {share} of a database file is free space', { share: shareText(worst) }),
      why: l10n.t('etcd reuses free space, but the file does not shrink, and the quota applies to the whole file.'),
      advice: (check, cluster) => ({ text: oneByOne, commands: defragmentOneByOne(failing(check), cluster) }),
      usualRemedies: ['freeSpace'],
      alerts: {},
    },
    compaction: {
      name: l10n.t('Compaction'),
      found: ({ revisions, compactRevision, oldestAge, lastCompactionAge }, { status }) => {
        const kept =
          revisions === 1
            ? l10n.t('1 revision is kept')
            : l10n.t('{count} revisions are kept', { count: quantityText(revisions, 'count') });
        if (oldestAge !== undefined) {
          return l10n.t('{kept}, the oldest is {age} old', { kept, age: durationText(oldestAge * 1000) });
        }
        if (lastCompactionAge !== undefined) {
          return l10n.t('{kept}, last compaction {age} ago', { kept, age: durationText(lastCompactionAge * 1000) });
        }
        return status !== 'ok' && compactRevision === '0'
          ? l10n.t('The history has never been compacted: {kept}', { kept })
          : kept;
      },
      allowance: count => l10n.t('{count} revisions', { count }),
      why: l10n.t(
        'etcd keeps old revisions until they are compacted. Without compaction, the database grows until it is full.',
      ),
      advice: (_check, cluster) =>
        cluster.isKine
          ? kineCompactionAdvice()
          : {
              text: cluster.hasKubernetes
                ? l10n.t(
                    'The API server compacts every five minutes. Check that it is running, and that it does not have `--etcd-compaction-interval=0`. Until then, compact manually.',
                  )
                : withKubernetesAdvice(
                    cluster.hasKubernetes,
                    l10n.t(
                      'Set `--auto-compaction-mode=periodic` and `--auto-compaction-retention=1h` on every member. Until then, compact manually.',
                    ),
                    l10n.t(
                      'In Kubernetes, the API server compacts every five minutes instead: check that it is running, and that it does not have `--etcd-compaction-interval=0`.',
                    ),
                  ),
              commands: compact(cluster),
            },
      usualRemedies: ['freeSpace'],
      alerts: {},
    },
    alarmNoSpace: {
      name: l10n.t('NOSPACE alarm'),
      found: ({ raised, hasSpace }) => {
        if (raised === 0) {
          return l10n.t('No NOSPACE alarm is active');
        }
        if (hasSpace) {
          return l10n.t(
            'The NOSPACE alarm is active, although all databases have space again: keys cannot be created or updated until it is disarmed',
          );
        }
        return raised === 1
          ? l10n.t('1 member is out of space: keys cannot be created or updated')
          : l10n.t('{raised} members are out of space: keys cannot be created or updated', {
              raised: numberText(raised),
            });
      },
      items: causes,
      why: l10n.t(
        'The whole cluster is affected. Deletions still work. The alarm stays active until it is disarmed, even if space has been freed.',
      ),
      advice: ({ measured }, cluster) =>
        measured?.hasSpace || measured?.smallQuota
          ? {
              text: measured.hasSpace
                ? l10n.t('Disarm the alarm. Then check what fills the databases, or they will be full again.')
                : `${sameQuota} ${l10n.t('Then disarm the alarm.')}`,
              commands: [cluster.etcdctl(['alarm', 'disarm']), cluster.etcdctl(['alarm', 'list'])],
            }
          : {
              text: `${
                cluster.isFullOfCurrentData
                  ? currentData
                  : l10n.t(
                      'First compact, defragment and disarm the alarm, in this order: often, old revisions fill the database. Only if that does not free enough, delete keys that are no longer needed, or raise `--quota-backend-bytes`.',
                    )
              } ${oneByOne}`,
              commands: [
                ...compact(cluster),
                ...defragmentOneByOne(cluster.members, cluster),
                cluster.etcdctl(['alarm', 'disarm']),
                cluster.etcdctl(['alarm', 'list']),
              ],
            },
      usualRemedies: ['freeSpace'],
      alerts: { critical: { outage: l10n.t('NOSPACE alarm') } },
    },
    largeObjects: {
      fullCheck: 'space',
      name: l10n.t('Large values'),
      found: measured => largestText(measured),
      items: ({ objects }) =>
        objects.map(({ key, size, largestField: field }) => ({
          name: key,
          text: field
            ? l10n.t('{size}, of which {field} takes {share}', {
                size: bytesText(size),
                field: shortened(pathText(field.path)),
                share: shareText(field.share),
              })
            : bytesText(size),
        })),
      why: l10n.t(
        'By default, etcd rejects requests larger than 1.5 MiB. Each change of a large value sends all of it to every member and every watcher.',
      ),
      advice: ({ measured }, { hasKubernetes }) => ({
        text: measured?.objects.some(({ largestField }) => largestField)
          ? atLimitAdvice()
          : withKubernetesAdvice(
              hasKubernetes,
              l10n.t('Split the value, or store it elsewhere.'),
              l10n.t(
                'In Kubernetes, these are usually ConfigMaps, Secrets of Helm releases, and custom resources with a long history.',
              ),
            ),
        commands: (measured?.objects ?? []).flatMap(
          ({ key, largestField }) => (largestField && clearStatusCommand(bytesFromText(key), largestField.path)) ?? [],
        ),
      }),
      usualRemedies: [],
      alerts: {},
    },
  } satisfies Partial<CheckTexts>;
}

/** Returns what uses the most space, largest first. */
function spaceItems(largest: readonly SpaceUse[] = []): readonly CheckItem[] {
  return largest.map(({ name, count, estimatedBytes, isAtLeast }) => {
    const amounts = { size: bytesText(estimatedBytes), count: quantityText(count, 'count') };
    return {
      name: name === '' ? l10n.t('keys without a prefix') : name,
      text: isAtLeast
        ? l10n.t('at least {size} of the current data ({count} in total)', amounts)
        : l10n.t('about {size} of the current data ({count} in total)', amounts),
    };
  });
}

/**
 * Returns commands that compact to the revision that is current when they run. An older revision would keep everything
 * that was deleted since then. See etcd's documentation, "Maintenance: Space quota".
 */
function compact({
  etcdctl,
  members,
  leader,
  asksForPassword,
  isForPowerShell,
  usesOwnCommands,
}: Cluster): readonly string[] {
  const member = members.find(({ memberId }) => memberId === leader) ?? members[0];
  if (member === undefined) {
    return [];
  }
  const status = etcdctl(['endpoint', 'status', '-w', 'json'], member.endpoint);
  const compaction = etcdctl([patient, 'compact', '--physical']);
  if (usesOwnCommands) {
    return [compaction];
  }
  if (isForPowerShell) {
    // PowerShell cannot show a password prompt that goes into a pipe.
    return asksForPassword
      ? [status, `${compaction} REVISION`]
      : [`$revision = (${status} | ConvertFrom-Json).Status.header.revision`, `${compaction} $revision`];
  }
  const revision = presentItems([
    status,
    // etcdctl writes its password prompt to stdout, which is piped here. `tee` shows it to the user.
    asksForPassword && 'tee /dev/stderr',
    `grep -o '"revision":[0-9]*'`,
    `grep -o '[0-9]*$'`,
  ]).join(' | ');
  return [`revision=$(${revision})`, `${compaction} "$revision"`];
}

/** Returns the size of the largest value, and how many values were read to find it. */
function largestText({ count, sampled, largest, objects }: CheckMeasures['largeObjects']): string {
  if (count === 0) {
    return l10n.t('There are no keys');
  }
  if (sampled === 0) {
    return l10n.t('The values could not be read in time');
  }
  const size = bytesText(largest);
  const found = describeLargeValues(objects.length, size);
  const counts = { sampled: quantityText(sampled, 'count'), count: quantityText(count, 'count') };
  const read =
    sampled >= count
      ? l10n.t('all {count} values checked', counts)
      : l10n.t('{sampled} of {count} values checked', counts);
  return `${found} (${read})`;
}

function describeLargeValues(count: number, size: string): string {
  if (count === 0) {
    return l10n.t('The largest value is {size}', { size });
  }
  return count === 1
    ? l10n.t('1 large value: {size}', { size })
    : l10n.t('{count} large values, up to {size}', { count: numberText(count), size });
}
