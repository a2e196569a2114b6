/** The known defects of the releases of etcd. */
import type { EtcdRelease } from './etcdReleases';
import { compareEtcdReleases, parseEtcdRelease } from './etcdReleases';

/**
 * The date on which this list was last compared with etcd's changelogs and security advisories. Update it whenever you
 * check the list, even if you add nothing.
 */
export const advisoriesCheckedOn = '2026-12-28';

export interface Advisory {
  /** The public identifier, or a name of our own if there is none. */
  readonly id: string;
  /**
   * The impact on a cluster that runs such a release today. A bug that requires a rare manual operation, or a flag that
   * few clusters set, is a `note`: it needs no attention until then. Defragmentation is not a rare operation.
   */
  readonly severity: 'note' | 'warning' | 'critical';
  /**
   * The first and last affected release of each minor release, such as `3.5.0-3.5.2`; open-ended if there is no fix.
   */
  readonly affected: readonly string[];
  /** Only clusters with authentication enabled are affected. */
  readonly needsAuthentication?: true;
  /** Only servers with TLS are affected. */
  readonly needsTls?: true;
  /** Only single-member clusters are affected. */
  readonly needsSingleMember?: true;
  /** Only clusters with several members are affected. */
  readonly needsSeveralMembers?: true;
  /** The line with which it ends a member, for a diagnosis. */
  readonly ending?: {
    readonly pattern: RegExp;
    readonly fixedIn: string;
    /** Its number in etcd-io/etcd. */
    readonly issue: number;
  };
}

/** The source is etcd's changelog (etcd-io/etcd, CHANGELOG) unless a different one is given. */
export const advisories: readonly Advisory[] = [
  // If a process is killed, one member can lose committed transactions (CHANGELOG/README.md).
  { id: 'dataInconsistency', severity: 'critical', affected: ['3.5.0-3.5.2'] },
  // etcd-io/etcd#11613
  { id: 'defragmentationCorruption', severity: 'critical', affected: ['3.4.0-3.4.3'] },
  // etcd-io/etcd#14685
  { id: 'defragmentationCrash', severity: 'warning', affected: ['3.5.0-3.5.5'] },
  // etcd-io/etcd#13348 is the fix.
  {
    id: 'removedMemberPanic',
    severity: 'note',
    affected: ['3.5.0-3.5.0'],
    needsSeveralMembers: true,
    ending: { pattern: /unexpected removal of unknown remote peer/, fixedIn: '3.5.1', issue: 13119 },
  },
  // Triggered by a defragmentation while the member applies a snapshot from the leader (etcd-io/etcd#20650).
  {
    id: 'defragmentationDuringSnapshot',
    severity: 'warning',
    affected: ['3.4.0-3.4.37', '3.5.0-3.5.22', '3.6.0-3.6.4'],
    needsSeveralMembers: true,
  },
  // Also triggered when a lagging member receives a snapshot from the leader (kubernetes/kubernetes#114093,
  // etcd-io/etcd#14571).
  {
    id: 'memberAddInconsistency',
    severity: 'warning',
    affected: ['3.4.20-3.4.21', '3.5.5-3.5.5'],
    needsAuthentication: true,
  },
  // etcd-io/etcd#14370
  {
    id: 'singleMemberDurability',
    severity: 'warning',
    affected: ['3.4.0-3.4.20', '3.5.0-3.5.4'],
    needsSingleMember: true,
  },
  // Fixed in steps: etcd-io/etcd#19557 in 3.5.20, #20793 in 3.5.24, #20967 in 3.5.26. The upgrade guide requires
  // 3.5.32.
  { id: 'zombieMembers', severity: 'note', affected: ['3.5.0-3.5.25'] },
  // Any later restart can fail, not only the promotion (etcd-io/etcd#20387).
  {
    id: 'learnerPromotion',
    severity: 'warning',
    affected: ['3.6.0-3.6.3'],
    needsSeveralMembers: true,
    ending: { pattern: /failed to nodeToMember|too many learner members/, fixedIn: '3.6.4', issue: 20340 },
  },
  // Occurs if the member's database is ahead of its write-ahead log, as after a crash (etcd-io/etcd#22646).
  { id: 'forceNewCluster', severity: 'note', affected: ['3.5.0-3.5.35', '3.6.0-3.6.16', '3.7.0-3.7.3'] },
  // Several calls do not check permissions (GHSA-q8m4-xhhv-38mg).
  {
    id: 'CVE-2026-33413',
    severity: 'warning',
    affected: ['3.4.0-3.4.41', '3.5.0-3.5.27', '3.6.0-3.6.8'],
    needsAuthentication: true,
  },
  // Nested transactions do not check permissions (GHSA-rfx7-8w68-q57q).
  {
    id: 'CVE-2026-33343',
    severity: 'warning',
    affected: ['3.4.0-3.4.41', '3.5.0-3.5.27', '3.6.0-3.6.8'],
    needsAuthentication: true,
  },
  // Puts in transactions return previous values and attach leases without permission (CVE-2026-44283).
  {
    id: 'GHSA-x35m-3gp4-4fh5',
    severity: 'warning',
    affected: ['3.4.0-3.4.43', '3.5.0-3.5.29', '3.6.0-3.6.10'],
    needsAuthentication: true,
  },
  // Requires --listen-client-http-urls, which exists since 3.5.8.
  { id: 'GHSA-3wh4-j44w-pg92', severity: 'note', affected: ['3.5.8-3.5.31', '3.6.0-3.6.12'], needsTls: true },
  // A watch on a permitted key returns all keys after it.
  {
    id: 'GHSA-xg4h-6gfc-h4m8',
    severity: 'warning',
    affected: ['3.4.0-', '3.5.0-3.5.32', '3.6.0-3.6.13', '3.7.0-3.7.0'],
    needsAuthentication: true,
  },
  // GHSA-6vch-q96h-7gc3
  {
    id: 'CVE-2026-73500',
    severity: 'warning',
    affected: ['3.4.0-', '3.5.0-3.5.32', '3.6.0-3.6.13', '3.7.0-3.7.0'],
    needsTls: true,
  },
  // etcd-io/etcd#22386 is the fix. 3.4 has the same code. 3.6 was never affected.
  {
    id: 'permissionsDuringAlarm',
    severity: 'warning',
    affected: ['3.4.0-', '3.5.0-3.5.35'],
    needsAuthentication: true,
  },
  // etcd-io/etcd#23024, #22867 and #23026 are the fixes. 3.4 has the same code.
  {
    id: 'emptyRangeEnd',
    severity: 'warning',
    affected: ['3.4.0-', '3.5.0-3.5.36', '3.6.0-3.6.17', '3.7.0-3.7.4'],
    needsAuthentication: true,
  },
  // Requires a user whose name is the common name of the member's own certificate. The fixes (etcd-io/etcd#23150 to
  // #23152) are merged, but not released. 3.4 has the same code.
  {
    id: 'gatewayIdentity',
    severity: 'note',
    affected: ['3.4.0-', '3.5.0-3.5.37', '3.6.0-3.6.18', '3.7.0-3.7.5'],
    needsAuthentication: true,
    needsTls: true,
  },
];

export function isAffectedByAdvisory(release: EtcdRelease, { affected }: Advisory): boolean {
  return affected.some(range => {
    const [first, last] = range.split('-').map(parseEtcdRelease);
    return (
      first !== undefined &&
      release[0] === first[0] &&
      release[1] === first[1] &&
      compareEtcdReleases(release, first) >= 0 &&
      (last === undefined || compareEtcdReleases(release, last) <= 0)
    );
  });
}
