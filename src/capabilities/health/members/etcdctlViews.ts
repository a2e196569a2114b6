/**
 * Prints the facts of the members as `member list`, `endpoint health` and `alarm list` of etcdctl do, because scripts
 * parse those (etcdctl/ctlv3/command/printer_simple.go and ep_command.go).
 */
import * as l10n from '@vscode/l10n';
import { visibleText } from '#core/base/visibleText';
import type { AlarmFacts, ClusterFacts, MemberFacts } from '#core/health/healthFacts';
import { exactJson } from './statusJson';

export const etcdctlViewNames = ['member-list', 'endpoint-health', 'cluster-health', 'alarm-list'] as const;

export interface EtcdctlView {
  readonly lines: readonly string[];
  readonly json: unknown;
  /** Why a script must not take the output for good news. */
  readonly problem?: string | undefined;
}

export function createEtcdctlView(name: (typeof etcdctlViewNames)[number], facts: ClusterFacts): EtcdctlView {
  if (name === 'member-list') {
    return listMembers(facts);
  }
  return name === 'alarm-list' ? listAlarms(facts) : listHealth(facts, name === 'cluster-health');
}

export function formatEtcdctlView({ lines, json }: EtcdctlView, format: 'text' | 'json'): string {
  return format === 'json' ? exactJson(json) : lines.map(line => `${visibleText(line)}\n`).join('');
}

function hasQuorum({ members }: ClusterFacts): boolean {
  return members.some(({ status, linearizableRead }) => status.value && linearizableRead.value !== undefined);
}

function listMembers(facts: ClusterFacts): EtcdctlView {
  const { memberList, clusterId } = facts;
  const members = (memberList.value ?? []).toSorted((a, b) => (a.id < b.id ? -1 : 1));
  return {
    lines: members.map(({ id, name, peerUrls, clientUrls, isLearner }) =>
      [id.toString(16), name ? 'started' : 'unstarted', name, peerUrls.join(), clientUrls.join(), isLearner].join(', '),
    ),
    json: {
      header: { cluster_id: clusterId },
      // Like Go, this omits the empty fields.
      members:
        memberList.value &&
        members.map(({ id, name, peerUrls, clientUrls, isLearner }) => ({
          ID: id,
          name: name || undefined,
          peerURLs: peerUrls,
          clientURLs: clientUrls.length > 0 ? clientUrls : undefined,
          isLearner: isLearner || undefined,
        })),
    },
    problem:
      memberList.value && hasQuorum(facts)
        ? undefined
        : l10n.t('No member with a quorum has confirmed the member list. To see why, run members.'),
  };
}

/** The numbers of `AlarmType` in rpc.proto. */
const alarmNumbers = { NOSPACE: 1, CORRUPT: 2, unknown: undefined };

function listAlarms(facts: ClusterFacts): EtcdctlView {
  const { members } = facts;
  const formatAlarm = ({ memberId, type }: AlarmFacts) => `memberID:${memberId} alarm:${type}`;
  const byLine = new Map(members.flatMap(({ alarms }) => alarms.map(alarm => [formatAlarm(alarm), alarm] as const)));
  const alarms = [...byLine.values()].map(({ memberId, type }) => ({ memberID: memberId, alarm: alarmNumbers[type] }));
  return {
    lines: [...byLine.keys()],
    json: { alarms: alarms.length > 0 ? alarms : undefined },
    problem: hasQuorum(facts)
      ? undefined
      : l10n.t('Alarms can be missing, because no member with a quorum has answered.'),
  };
}

/** @param isWholeCluster False for only the endpoints of the connection. */
function listHealth(
  { members, configuredEndpoints, unmatchedEndpoints }: ClusterFacts,
  isWholeCluster: boolean,
): EtcdctlView {
  const findMember = (url: string) =>
    members.find(({ endpoints }) => endpoints.some(each => each.url === url && !each.answeredBy?.problem));
  const targets = isWholeCluster
    ? [
        ...members.map(member => ({ endpoint: member.endpoint ?? member.clientUrls[0] ?? member.name, member })),
        ...unmatchedEndpoints.map(({ url }) => ({ endpoint: url, member: undefined })),
      ]
    : configuredEndpoints.map(endpoint => ({ endpoint, member: findMember(endpoint) }));
  const rows = targets.map(({ endpoint, member }) => {
    const error = findFault(member);
    const time = member?.linearizableRead.value;
    const took = time === undefined ? undefined : `${(time + (member?.linkRoundTrip ?? 0)).toFixed(3)}ms`;
    return { endpoint, health: error === undefined, took, error };
  });
  return {
    lines: rows.map(({ endpoint, took, error }) =>
      error ? `${endpoint} is unhealthy: ${error}` : `${endpoint} is healthy: took = ${took}`,
    ),
    json: rows,
    problem: rows.every(({ health }) => health)
      ? undefined
      : l10n.t('An endpoint is unhealthy. To see why, run members.'),
  };
}

/** The conditions of etcdctl: a linearizable read succeeds, and there is no alarm. */
function findFault(member: MemberFacts | undefined): string | undefined {
  if (!member?.status.value) {
    return 'not reachable';
  }
  if (member.linearizableRead.value === undefined) {
    return 'it does not serve linearizable reads';
  }
  const alarms = [...new Set(member.alarms.map(({ type }) => type))];
  return alarms.length > 0 ? `Active Alarm(s): ${alarms.join(' ')}` : undefined;
}
