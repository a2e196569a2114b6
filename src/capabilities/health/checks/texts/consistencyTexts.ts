import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import { findNewestKnownEtcdRelease, isPrerelease, parseEtcdRelease } from '#core/health/etcdReleases';
import { withKubernetesAdvice } from '#report/kubernetesAdvice';
import { describeCorruptAlarm, describeOutvoted } from '#report/memberStateText';
import { nameText, numberText } from '#report/messageText';
import type { Advice, CheckTexts, Cluster } from './checkText';

/** Returns the texts about differences between the members, and about their versions. */
export function consistencyTexts() {
  return {
    alarmCorrupt: {
      name: l10n.t('CORRUPT alarm'),
      found: ({ raised, equalAt, outvoted }) => {
        if (raised === 0) {
          return l10n.t('No CORRUPT alarm is active');
        }
        if (outvoted || equalAt === undefined) {
          return describeCorruptAlarm(outvoted ?? []);
        }
        return l10n.t(
          'The CORRUPT alarm is active, although all members now hold equal data at revision {revision}: the cluster rejects writes until the alarm is disarmed',
          { revision: equalAt },
        );
      },
      why: l10n.t(
        'etcd found that its members store different data. The whole cluster refuses writes until the alarm is disarmed, and what a client reads depends on the member that answers.',
      ),
      advice: ({ measured }, cluster) => {
        // Without `alarm disarm`: if a user pastes all commands at once, clients could write before anything is
        // repaired.
        const list = cluster.etcdctl(['alarm', 'list']);
        if (measured?.equalAt !== undefined) {
          return {
            text: l10n.t(
              'If the corrupted member has been replaced, run `etcdctl alarm disarm`. Otherwise, first save a snapshot of every member, and search their logs for the reason of the alarm: the difference may be in revisions that have been compacted since.',
            ),
            commands: [...snapshotOfEach(cluster), list],
          };
        }
        const { text, commands = [], remedies } = adviseOnDifferentData(cluster);
        const disarming =
          cluster.outvoted.length > 0
            ? l10n.t('Repair disarms the alarm when all members agree again. Until then, writes stay blocked.')
            : l10n.t('When all members agree again, run `etcdctl alarm disarm`; until then, writes stay blocked.');
        return { text: `${text} ${disarming}`, commands: [...commands, list], remedies };
      },
      usualRemedies: [],
      alerts: { critical: { outage: l10n.t('CORRUPT alarm') } },
    },
    alarmOther: {
      name: l10n.t('Other alarms'),
      found: ({ raised }) => {
        if (raised === 0) {
          return l10n.t('No other alarm is active');
        }
        return raised === 1
          ? l10n.t('An unknown alarm is active')
          : l10n.t('{raised} unknown alarms are active', { raised: numberText(raised) });
      },
      why: l10n.t('It was raised by a newer etcd, whose documentation describes its effect.'),
      advice: (_check, { etcdctl }) => ({
        text: l10n.t('Run an etcdctl of the same version as the cluster:'),
        commands: [etcdctl(['alarm', 'list'])],
      }),
      usualRemedies: [],
      alerts: { warning: { outage: l10n.t('alarm') } },
    },
    hashKv: {
      name: l10n.t('Data consistency'),
      found: ({ revision, hashes, compared, hasGap, outvoted }) => {
        if (outvoted) {
          return describeOutvoted(outvoted);
        }
        if (hasGap) {
          return l10n.t(
            'The members hold different data: they have applied the same writes, but are at different revisions',
          );
        }
        return hashes <= 1
          ? l10n.t('{compared} members hold the same data at revision {revision}', {
              compared: numberText(compared),
              revision,
            })
          : l10n.t('{compared} members hold {hashes} different versions of the data at revision {revision}', {
              compared: numberText(compared),
              hashes: numberText(hashes),
              revision,
            });
      },
      said: ({ details: [first, compactRevision] = [] }) => {
        if (first === undefined) {
          return '';
        }
        if (compactRevision === undefined) {
          return l10n.t('revision {revision}', { revision: first });
        }
        return Number(compactRevision) > 0
          ? l10n.t('hash {hash}, compacted at {revision}', { hash: first, revision: compactRevision })
          : l10n.t('hash {hash}, never compacted', { hash: first });
      },
      why: l10n.t(
        'What a client reads depends on the member that answers. Members whose data differs do not recover automatically, and every write can make it worse.',
      ),
      advice: (_check, cluster) => adviseOnDifferentData(cluster),
      usualRemedies: [],
      alerts: {},
    },
    versionsEqual: {
      name: l10n.t('Member versions'),
      found: ({ versions }) =>
        versions.length === 1
          ? l10n.t('All reachable members run etcd {version}', { version: nameText(versions[0] ?? '') })
          : l10n.t('The members run different versions: {versions}', { versions: listVersions(versions) }),
      why: l10n.t(
        'Different versions are supported only during an upgrade. Until it is complete, the cluster is limited to the features of the oldest version.',
      ),
      advice: () => ({ text: l10n.t('Complete the upgrade, one member at a time, while all members are healthy.') }),
      usualRemedies: [],
      alerts: {},
    },
    versionSupported: {
      name: l10n.t('Supported version'),
      found: ({ versions, unlisted = [] }, { status }) => {
        if (status === 'warning' && unlisted.some(isPrerelease)) {
          return l10n.t('etcd {0} is a pre-release', listVersions(unlisted.filter(isPrerelease)));
        }
        if (status === 'unknown' && unlisted.length > 0) {
          return describeUnlisted(unlisted);
        }
        const listed = listVersions(versions.filter(version => !unlisted.includes(version)));
        return status === 'ok'
          ? l10n.t('etcd {versions} is maintained', { versions: listed })
          : l10n.t('etcd {versions} is no longer maintained', { versions: listed });
      },
      why: l10n.t('Only the newest minor releases of etcd get fixes. Older ones keep their bugs and vulnerabilities.'),
      advice: ({ measured }, { hasKubernetes }) => ({
        text: measured?.unlisted?.some(isPrerelease)
          ? l10n.t('A pre-release gets no fixes, and can lack those that older releases have. Use it only for tests.')
          : withKubernetesAdvice(
              hasKubernetes,
              l10n.t('Upgrade one minor release at a time, and take a snapshot before each upgrade.'),
              l10n.t('If etcd is part of a Kubernetes distribution, upgrade the distribution.'),
            ),
      }),
      usualRemedies: [],
      alerts: {},
    },
    versionKnownBad: {
      name: l10n.t('Known issues'),
      found: ({ advisories, notes, checkedOn, age, unlisted }, { status }) => {
        if (status === 'unknown' && unlisted) {
          return describeUnlisted(unlisted);
        }
        const count = advisories.length;
        if (count === 0) {
          return `${l10n.t('No known issues in these versions')} (${listAge(checkedOn, age)})`;
        }
        if (count === notes.length) {
          return count === 1
            ? l10n.t('1 known issue in the versions in use, not urgent')
            : l10n.t('{count} known issues in the versions in use, none of them urgent', { count: numberText(count) });
        }
        return count === 1
          ? l10n.t('This version of etcd has 1 known issue: upgrade')
          : l10n.t('This version of etcd has {count} known issues: upgrade', { count: numberText(count) });
      },
      said: ({ details: [version = ''] = [] }) => version,
      items: ({ advisories, notes }) => {
        const texts = advisoryTexts();
        const urgent = advisories.filter(id => !notes.includes(id));
        return [...urgent, ...notes].map(id => (Object.hasOwn(texts, id) ? { text: texts[id] ?? id } : { name: id }));
      },
      why: l10n.t('These releases can lose data or allow unauthorized access.'),
      advice: ({ measured }) => ({
        text: presentItems([
          l10n.t(
            'Upgrade to the newest patch release of the same minor version, one member at a time. No migration is necessary.',
          ),
          measured && `${l10n.t('Source:')} ${listAge(measured.checkedOn, measured.age)}.`,
        ]).join(' '),
      }),
      usualRemedies: [],
      alerts: {},
    },
  } satisfies Partial<CheckTexts>;
}

function listVersions(versions: readonly string[]): string {
  return versions.map(nameText).join(', ');
}

function describeUnlisted(versions: readonly string[]): string {
  const newest = findNewestKnownEtcdRelease(parseEtcdRelease(versions[0] ?? '')).join('.');
  return l10n.t('etcdscope does not know etcd {0}, only releases up to {1}', listVersions(versions), newest);
}

function adviseOnDifferentData(cluster: Cluster): Advice {
  const snapshots = snapshotOfEach(cluster);
  if (cluster.outvoted.length > 0) {
    return {
      text: l10n.t(
        'Save a snapshot of each member. Then replace the member with Repair, which Diagnose offers: it gets a new copy of the data from the others. Restarting or defragmenting does not fix this.',
      ),
      commands: [...snapshots, cluster.onNodes('repair', ['--replace', cluster.outvoted.join()])],
      remedies: ['diagnose'],
    };
  }
  return {
    text: l10n.t(
      'No majority of the members is known to agree, so do not replace one yet. Save a snapshot of each member, stop client writes, start the members that are down, and check again. If the result is the same, compare the snapshots, and restore all members from the right one: open the file, and follow its restore plan.',
    ),
    commands: snapshots,
    remedies: ['saveSnapshot', 'planRestore'],
  };
}

/**
 * Returns one snapshot command per member, with files named by member id. Until it is known which member has the
 * correct data, all snapshots are needed.
 */
function snapshotOfEach({ etcdctl, members }: Cluster): readonly string[] {
  return members.map(({ memberId, endpoint }) => etcdctl(['snapshot', 'save', `etcd-${memberId}.db`], endpoint));
}

/** Days after which an update of etcdscope is worthwhile for a newer list: etcd publishes fixes every month or two. */
const maxListAge = 90;

function listAge(date: string, age: number): string {
  return age > maxListAge
    ? l10n.t("etcdscope's list of {date}, {age} days old: update etcdscope for a newer one", {
        date,
        age: numberText(age),
      })
    : l10n.t("etcdscope's list of {date}", { date });
}

/** Returns the explanation of each advisory in core/health/hashCheck.ts. */
export function advisoryTexts(): Readonly<Record<string, string>> {
  return {
    dataInconsistency: l10n.t('A member that is killed under load can lose committed transactions (3.5.0 to 3.5.2).'),
    defragmentationCorruption: l10n.t('Defragmentation can corrupt the database (3.4.0 to 3.4.3).'),
    defragmentationCrash: l10n.t(
      'A member that crashes during defragmentation can return with different revisions than the others (3.5.0 to 3.5.5).',
    ),
    removedMemberPanic: l10n.t('A member can fail to start after a different one was removed (3.5.0).'),
    defragmentationDuringSnapshot: l10n.t(
      'Defragmenting a member while it receives a snapshot from the leader can corrupt its database (before 3.4.38, 3.5.23 and 3.6.5).',
    ),
    memberAddInconsistency: l10n.t(
      'A member that is added while authentication is enabled can get different data than the others (3.4.20, 3.4.21, 3.5.5).',
    ),
    singleMemberDurability: l10n.t(
      'A single-member cluster can lose a write that it has acknowledged (before 3.4.21 and 3.5.5).',
    ),
    zombieMembers: l10n.t(
      'An upgrade to 3.6 can fail or bring back removed members (before 3.5.26). Upgrade to 3.5.32 or newer first.',
    ),
    learnerPromotion: l10n.t('A member can fail to start after a learner was promoted (before 3.6.4).'),
    forceNewCluster: l10n.t(
      'Starting a member with --force-new-cluster can leave it unable to start again (before 3.5.36, 3.6.17 and 3.7.4).',
    ),
    'CVE-2026-33413': l10n.t('Several calls work without the required permissions (CVE-2026-33413).'),
    'CVE-2026-33343': l10n.t('Nested transactions bypass the permissions of their user (CVE-2026-33343).'),
    'GHSA-x35m-3gp4-4fh5': l10n.t(
      'Transactions can read values that their user is not permitted to read (GHSA-x35m-3gp4-4fh5).',
    ),
    'GHSA-3wh4-j44w-pg92': l10n.t(
      'Revoked client certificates are accepted if --listen-client-http-urls is set (GHSA-3wh4-j44w-pg92).',
    ),
    'GHSA-xg4h-6gfc-h4m8': l10n.t(
      'Watches can return keys that their user is not permitted to read (GHSA-xg4h-6gfc-h4m8).',
    ),
    'CVE-2026-73500': l10n.t(
      'Connections that never complete their TLS handshake are kept forever and can exhaust the member (CVE-2026-73500).',
    ),
    permissionsDuringAlarm: l10n.t(
      'After a NOSPACE or CORRUPT alarm is raised, users can make changes without the required permissions, such as disabling authentication (before 3.5.36).',
    ),
    emptyRangeEnd: l10n.t(
      'A user with permission for one key can reach all keys after it, with a request whose range end is empty (before 3.5.37, 3.6.18 and 3.7.5).',
    ),
    gatewayIdentity: l10n.t(
      "An HTTP request without an Accept header can act as the user whom the member's own certificate names. A fix is announced for 3.5.38, 3.6.19 and 3.7.6.",
    ),
  };
}
