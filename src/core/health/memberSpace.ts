/** The size and the quota of each member's database. */
import type { MemberFacts } from './healthFacts';

/** Bytes; omitted if the member does not report them. */
export interface MemberSpace {
  readonly size?: number;
  readonly inUse?: number;
  /** The space that a defragmentation would free. */
  readonly reclaimable?: number;
  readonly quota?: number;
  /**
   * `reported` if the member reports its quota, `default` if it reports that none is set, `assumed` if it reports
   * neither: then the quota may be different.
   */
  readonly quotaSource: 'reported' | 'default' | 'assumed';
}

/** etcd's default quota (etcd-io/etcd, server/storage/quota.go, DefaultQuotaBytes). */
export const defaultQuota = 2 * 1024 ** 3;

/** Returns the size and quota of a member's database from its status, or from the /metrics of older servers. */
export function memberSpaceOf({ status, metrics }: Pick<MemberFacts, 'status' | 'metrics'>): MemberSpace {
  const size = numberOf(status.value?.databaseSize) ?? metrics.value?.databaseSize;
  const inUse = numberOf(status.value?.databaseSizeInUse) ?? metrics.value?.databaseSizeInUse;
  const inStatus = numberOf(status.value?.databaseQuota);
  // 0 means the default quota. Some versions before 3.6.6 report 0 in the status, whatever it is.
  const reported = inStatus || (metrics.value?.quota ?? inStatus);
  return {
    ...(size !== undefined && { size }),
    ...(inUse !== undefined && { inUse }),
    ...(size !== undefined && inUse !== undefined && { reclaimable: Math.max(0, size - inUse) }),
    ...(size !== undefined && { quota: reported || defaultQuota }),
    quotaSource: classifyQuota(reported),
  };
}

function classifyQuota(reported: number | undefined): MemberSpace['quotaSource'] {
  if (reported === undefined) {
    return 'assumed';
  }
  return reported === 0 ? 'default' : 'reported';
}

/** Converts a file size to a number. File sizes are far below the limit of safe integers. */
function numberOf(bytes: bigint | undefined): number | undefined {
  return bytes === undefined ? undefined : Number(bytes);
}

/** The share of its quota below which a database can grow again. */
export const enoughSpace = 0.9;

/**
 * Returns the member with the smallest quota, if every database would have space with the largest one. Each member
 * checks its own quota, but its alarm stops the writes of all (etcd-io/etcd, server/etcdserver/api/v3rpc/quota.go).
 */
export function smallestQuota<Member extends Pick<MemberSpace, 'size' | 'quota'>>(
  members: readonly Member[],
): { readonly member: Member; readonly quota: number; readonly largest: number } | undefined {
  const quotas = members.flatMap(({ quota = 0 }) => (quota > 0 ? [quota] : []));
  const quota = Math.min(...quotas);
  const largest = Math.max(...quotas);
  const member = members.find(each => each.quota === quota);
  return member && quota < largest && members.every(({ size = 0 }) => size < largest * enoughSpace)
    ? { member, quota, largest }
    : undefined;
}
