import { presentItems } from '#core/base/collections';
import type { MemberStatus } from '#core/etcd/memberStatus';
import type { Problem } from '#core/health/fact';
import type { ClusterFacts } from '#core/health/healthFacts';
import { type FactName, factNames, type MemberView } from '#report/membersView';

/**
 * Returns the raw answers of the members in the format of `etcdctl endpoint status -w json`
 * (etcdctl/ctlv3/command/ep_command.go), in which ids and revisions are 64-bit numbers. For a member without an answer,
 * the reason is in its place.
 */
export function statusJson({ members, unmatchedEndpoints }: ClusterFacts): string {
  const rows = [
    ...members.map(({ name, endpoint, endpoints, status }) => ({
      Endpoint: endpoint ?? endpoints[0]?.url ?? '',
      ...(status.value ? { Status: statusOf(status.value) } : { Name: name, Problem: plain(status.problem) }),
    })),
    ...unmatchedEndpoints.map(({ url, answeredBy }) => ({
      Endpoint: url,
      ...(answeredBy?.problem && { Problem: plain(answeredBy.problem) }),
    })),
  ];
  return exactJson(rows);
}

/** Returns JSON in which a bigint is a number with all its digits, as in the JSON of etcdctl. */
export function exactJson(value: unknown): string {
  return `${write(value, '')}\n`;
}

/** {@link write} omits the fields that are undefined. */
function statusOf({ header, downgrade, ...status }: MemberStatus): unknown {
  return {
    header: {
      cluster_id: header.clusterId,
      member_id: header.memberId,
      revision: header.revision,
      raft_term: header.raftTerm,
    },
    version: status.version,
    dbSize: status.databaseSize,
    leader: status.leader,
    raftIndex: status.raftIndex,
    raftTerm: status.raftTerm,
    raftAppliedIndex: status.raftAppliedIndex,
    ...(status.errors.length > 0 && { errors: status.errors }),
    dbSizeInUse: status.databaseSizeInUse,
    ...(status.isLearner && { isLearner: true }),
    storageVersion: status.storageVersion,
    dbSizeQuota: status.databaseQuota,
    downgradeInfo: downgrade && { enabled: downgrade.isEnabled, targetVersion: downgrade.targetVersion },
  };
}

function plain({ code, facts }: Problem): unknown {
  return { code, ...facts };
}

/** Returns JSON with an indentation of two spaces and exact 64-bit numbers, which JSON.stringify does not support. */
function write(value: unknown, indent: string): string {
  const deeper = `${indent}  `;
  if (typeof value === 'bigint') {
    return String(value);
  }
  if (Array.isArray(value)) {
    const items = value.map(item => `${deeper}${write(item, deeper)}`);
    return items.length === 0 ? '[]' : `[\n${items.join(',\n')}\n${indent}]`;
  }
  if (typeof value === 'object' && value !== null) {
    const fields = Object.entries(value)
      .filter(([, field]) => field !== undefined)
      .map(([name, field]) => `${deeper}${JSON.stringify(name)}: ${write(field, deeper)}`);
    return fields.length === 0 ? '{}' : `{\n${fields.join(',\n')}\n${indent}}`;
  }
  return JSON.stringify(value);
}

/** Returns a row of the table as lines of text, for a chat or a ticket. */
export function memberText(member: MemberView, labels: Readonly<Record<FactName, string>>): string {
  const { name, id, endpoints, roleText, reachText, facts, notes } = member;
  const lines = presentItems([
    name,
    id !== '' && `id: ${id}`,
    ...endpoints,
    roleText !== '' && roleText,
    reachText,
    ...factNames.flatMap(fact => (facts[fact].text === '' ? [] : [`${labels[fact]}: ${facts[fact].text}`])),
    ...notes.map(({ text }) => text),
  ]);
  return `${lines.join('\n')}\n`;
}
