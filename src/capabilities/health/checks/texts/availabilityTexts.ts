import * as l10n from '@vscode/l10n';
import type { UnusableAddress } from '#core/etcd/advertisedAddress';
import type { MemberFinding } from '#core/health/checkResult';
import type { CheckMeasures, CheckOf } from '#core/health/healthReport';
import { proxyReadsText } from '#report/intermediaryText';
import { withKubernetesAdvice } from '#report/kubernetesAdvice';
import { adviseOnDefragmenting, describeUnavailable } from '#report/memberStateText';
import { firstNames, nameText, numberText, numberTexts } from '#report/messageText';
import {
  forceNewClusterAdvice,
  onlyEndpointAdvice,
  ownNodesAdvice,
  quorumText,
  unusedHostAdvice,
} from '#report/quorumText';
import { withoutPeriod } from '#report/sentences';
import type { CheckTexts, Cluster } from './checkText';
import { failing, inspectMembers } from './operatorCommands';

/** Returns the texts about the availability of the members and of the cluster. */
export function availabilityTexts() {
  return {
    endpointHealth: {
      name: l10n.t('Member health'),
      found: describeMemberHealth,
      said: ({ status, problem, details = [] }) =>
        status !== 'unknown' && problem?.code === 'notAsked'
          ? l10n.t('no other member is connected to it')
          : details.join(', '),
      why: l10n.t('A member is healthy if it answers a linearizable read, which requires a quorum.'),
      advice: (check, cluster) => {
        const unavailable = check.measured?.unavailable?.members;
        if (unavailable?.every(({ reason }) => reason === 'defragmenting')) {
          return { text: adviseOnDefragmenting(), remedies: [] };
        }
        const commands = unavailable && cluster.hasQuorum ? [cluster.onNodes('diagnose')] : inspectMembers(cluster);
        return { text: adviseOnUnhealthyMembers(check, cluster), commands };
      },
      usualRemedies: ['diagnose'],
      alerts: {
        warning: { threat: l10n.t('member unhealthy') },
        critical: { threat: l10n.t('member unhealthy'), outage: l10n.t('not reachable') },
      },
    },
    livez: {
      name: l10n.t('Liveness'),
      found: ({ ok, asked }) =>
        ok === asked
          ? l10n.t('All reachable members pass the liveness check')
          : l10n.t('{ok} of {asked} members pass the liveness check', numberTexts({ ok, asked })),
      why: l10n.t(
        '`/livez` fails if a member cannot read its own data. A supervisor that checks it then restarts the member.',
      ),
      whyInKubernetes: l10n.t('In Kubernetes, that is the kubelet.'),
      advice: () => ({
        text: l10n.t(
          'Search the log of the member for the failed checks listed here. If its disk is full or slow, fix that first.',
        ),
      }),
      usualRemedies: [],
      alerts: {},
    },
    readyz: {
      name: l10n.t('Readiness'),
      found: ({ ok, asked }) =>
        ok === asked
          ? l10n.t('All reachable members pass the readiness check')
          : l10n.t('{ok} of {asked} members pass the readiness check', numberTexts({ ok, asked })),
      why: l10n.t(
        '`/readyz` fails if a member should not receive traffic: it has no contact with a quorum, it is a learner, or its data is corrupted.',
      ),
      advice: (_check, { etcdctl }) => ({
        text: l10n.t(
          'The failed checks are listed here: `linearizable_read` means no contact with a quorum, `data_corruption` corrupted data, `non_learner` a learner.',
        ),
        commands: [etcdctl(['endpoint', 'status', '--cluster', '-w', 'table'])],
      }),
      usualRemedies: [],
      alerts: {},
    },
    advertisedAddresses: {
      name: l10n.t('Advertised client URLs'),
      found: ({ tried, failed }) =>
        failed === 0
          ? l10n.t('All advertised client URLs lead to their members')
          : l10n.t(
              '{failed} of {tried} advertised client URLs do not lead to their member from this machine',
              numberTexts({ failed, tried }),
            ),
      why: l10n.t('Clients that discover the members, such as `etcdctl --cluster`, connect to these URLs.'),
      advice: (check, { etcdctl }) => ({
        text: failing(check).some(({ problem }) => wrongEverywhere.has(problem?.facts.reason))
          ? l10n.t(
              'An address such as `0.0.0.0` or `localhost` leads no client on a different machine or in a different container to the member. Set `--advertise-client-urls` to an address at which clients reach it, and restart it.',
            )
          : l10n.t(
              'If these addresses are meant for a network that this machine is not in, nothing has to be done. Otherwise correct `--advertise-client-urls` of the member and restart it.',
            ),
        commands: [etcdctl(['member', 'list', '-w', 'table'])],
      }),
      usualRemedies: [],
      alerts: {},
    },
    peerUrls: {
      name: l10n.t('Peer URLs'),
      found: ({ unreached, moved }) => {
        if (moved !== undefined) {
          return l10n.t('The peer URL of the only member is on a different address than its client URL');
        }
        return unreached === 1
          ? l10n.t('1 member works, but the others cannot connect to its peer URL')
          : l10n.t('{unreached} members work, but the others cannot connect to their peer URLs', {
              unreached: numberText(unreached),
            });
      },
      said: ({ details = [] }) => l10n.t('peer URL {urls}', { urls: details.join(', ') }),
      why: l10n.t(
        'Such a member gets the writes over connections that it has opened itself. If it falls far behind, it cannot catch up: the leader sends snapshots to its peer URL.',
      ),
      advice: ({ measured, members: [member] = [] }, { etcdctl }) =>
        measured?.moved !== undefined
          ? {
              text: l10n.t(
                'If its peers use a separate network, nothing has to be done. If its address has changed, no member can join, and k3s and RKE2 refuse to start. Start those once with `--cluster-reset`. Otherwise, update the peer URL:',
              ),
              commands: [etcdctl(['member', 'update', member?.memberId ?? '', `--peer-urls=${measured.moved}`])],
            }
          : {
              text: l10n.t(
                'If the member has just started, run the health check again. If its address has changed, edit its peer URLs: a new `--initial-advertise-peer-urls` alone does not change the member list. Otherwise, check its firewall and its peer certificate.',
              ),
            },
      usualRemedies: ['editPeerUrls'],
      alerts: {},
    },
    noVoter: {
      name: l10n.t('Voting members'),
      found: () => l10n.t('No voting member answers'),
      why: l10n.t(
        'Only a learner was reached. It has a copy of the data, but serves no writes and cannot become the leader.',
      ),
      advice: () => ({
        text: l10n.t(
          'Check the endpoints of the voting members, and start those that are down. If all are lost, keep the data directory of the learner: a snapshot can be rebuilt from it.',
        ),
      }),
      usualRemedies: ['diagnose'],
      alerts: {},
    },
    forceNewCluster: {
      name: l10n.t('Recovery flag'),
      found: ({ names }) => l10n.t('{0} was started with --force-new-cluster', firstNames(names, 3, nameText)),
      why: l10n.t('At each start with this flag, a member removes all other members from its cluster.'),
      advice: () => ({
        text: l10n.t(
          'Remove the flag from its manifest or its unit before it starts again. This finding ends with that restart.',
        ),
      }),
      usualRemedies: [],
      alerts: {},
    },
    quorum: {
      name: l10n.t('Quorum'),
      found: quorumText,
      why: l10n.t('Without a quorum, etcd blocks all writes and linearizable reads.'),
      whyInKubernetes: l10n.t(
        'In Kubernetes, running pods keep running, but nothing is scheduled, changed or repaired.',
      ),
      advice: ({ status, measured }, cluster) => ({
        ...(isQuorumLost(measured) && {
          remedies: cluster.hasInvalidCertificate
            ? ['diagnose', 'saveSnapshot']
            : ['diagnose', 'saveSnapshot', 'planRestore'],
        }),
        text: status === 'critical' ? adviseOnLostQuorum(measured, cluster) : adviseOnMissingMembers(measured, cluster),
        commands: inspectMembers(cluster),
      }),
      usualRemedies: [],
      alerts: {
        warning: { threat: l10n.t('member not reachable') },
        critical: { threat: l10n.t('member not reachable'), outage: l10n.t('quorum lost') },
      },
    },
    memberCount: {
      name: l10n.t('Number of members'),
      found: ({ voters }) => {
        if (voters === 1) {
          return l10n.t('Single voting member');
        }
        return voters % 2 === 0
          ? l10n.t('An even number of voting members: {voters}', { voters: numberText(voters) })
          : l10n.t('{voters} voting members', { voters: numberText(voters) });
      },
      why: l10n.t(
        'One member tolerates no failures; three tolerate one, five tolerate two. Four members tolerate no more failures than three. With more than seven members, every write waits for more of them.',
      ),
      advice: ({ measured }) => ({
        text:
          measured?.voters === 1
            ? l10n.t('Take snapshots regularly and test restoring them. If an outage matters, run three members.')
            : l10n.t(
                'Use three or five voting members. Add a new member as a learner, and promote it when it has caught up.',
              ),
      }),
      usualRemedies: [],
      alerts: {},
    },
    unstartedMembers: {
      name: l10n.t('Unstarted members'),
      found: ({ unstarted, learners }, { members: [first] = [] }) => {
        if (unstarted === 0) {
          return l10n.t('No member is waiting for its first start');
        }
        if (unstarted > 1) {
          return l10n.t('{unstarted} members were added but have never started', { unstarted: numberText(unstarted) });
        }
        // It has no name before its first start.
        const name = nameText(first?.details?.[0] ?? first?.memberId ?? '?');
        return learners === 1
          ? l10n.t('{0} was added as a learner, and has never started: it blocks every join', name)
          : l10n.t('{0} was added as a voting member and has never started', name);
      },
      why: l10n.t(
        'Even if it never starts, a voting member counts towards the quorum. A learner does not, but it prevents other members from joining as learners.',
      ),
      whyInKubernetes: l10n.t('With kubeadm, k3s and RKE2, every new member joins as a learner.'),
      advice: (check, { etcdctl, hasQuorum }) => ({
        text: adviseOnUnstarted(check.measured, hasQuorum),
        commands: hasQuorum ? failing(check).map(({ memberId }) => etcdctl(['member', 'remove', memberId])) : [],
      }),
      usualRemedies: ['removeMember'],
      alerts: {},
    },
    proposalTimeout: {
      name: l10n.t('Writes'),
      found: ({ name }) => l10n.t('Writes are probably blocked: a request to {0} has timed out', nameText(name)),
      why: l10n.t(
        'The member serves reads, but did not return the list of alarms, which requires consensus like every write.',
      ),
      advice: () => ({
        text: l10n.t(
          'Check again. If this remains, diagnose the logs and the data directory of the member: its disk may be stalled, or its write-ahead log may have lost entries.',
        ),
      }),
      usualRemedies: [],
      alerts: {},
    },
    unusedEndpoints: {
      name: l10n.t('Endpoints of this connection'),
      found: ({ endpoints, hosts }) => {
        if (hosts) {
          return l10n.t('No member answers through ssh to {hosts}', { hosts: nameText(hosts.join(', ')) });
        }
        return endpoints.length === 1
          ? l10n.t('This connection has an endpoint that no member uses: {endpoint}', { endpoint: endpoints[0] ?? '' })
          : l10n.t('This connection has {count} endpoints that no member uses', {
              count: numberText(endpoints.length),
            });
      },
      said: ({ memberId }) => (memberId === '' ? '' : l10n.t('a member of a different cluster answers')),
      why: l10n.t(
        'All started members were found at other addresses. Such an endpoint is usually that of a member that was replaced or removed. If it gave no answer in time, check your network first.',
      ),
      advice: ({ measured }, cluster) => ({ text: adviseOnUnusedEndpoints(measured, cluster) }),
      usualRemedies: ['editConnection'],
      alerts: {},
    },
    learners: {
      name: l10n.t('Learners'),
      found: ({ learners, voters }) => {
        if (learners === 0) {
          return l10n.t('No learners');
        }
        return learners === 1
          ? l10n.t('1 learner in addition to {voters} voting members', { voters: numberText(voters) })
          : l10n.t('{learners} learners in addition to {voters} voting members', numberTexts({ learners, voters }));
      },
      why: l10n.t(
        'A learner receives all data but has no vote. Until it is promoted, it adds load but no fault tolerance.',
      ),
      advice: (check, { etcdctl, hasQuorum }) => ({
        text: l10n.t('Promote it when it has caught up. Until then, etcd refuses the promotion.'),
        commands: hasQuorum ? failing(check).map(({ memberId }) => etcdctl(['member', 'promote', memberId])) : [],
      }),
      usualRemedies: ['promoteMember'],
      alerts: {},
    },
  } satisfies Partial<CheckTexts>;
}

function adviseOnUnhealthyMembers(check: CheckOf<'endpointHealth'>, cluster: Cluster): string {
  if (check.measured?.members === 1 && isNobodyReached(check)) {
    return onlyEndpointAdvice(check.measured.onlyMember !== undefined);
  }
  if (!cluster.hasQuorum && failing(check).every(({ endpoint }) => endpoint !== undefined)) {
    return l10n.t(
      'These members answer, and only wait for a quorum. Leave them running, and solve that problem first.',
    );
  }
  return cluster.hasInvalidCertificate
    ? certificateAdvice()
    : l10n.t(
        'Run Diagnose: it finds the cause on the nodes, and offers the repair. Until all members are back, do not restart, upgrade or defragment the others.',
      );
}

function adviseOnUnstarted(measured: CheckMeasures['unstartedMembers'] | undefined, hasQuorum: boolean): string {
  const ifRunning = l10n.t(
    'If it is already running, it could not join. If its log says "cluster ID mismatch", stop it and move its data directory away first: with data, etcd ignores that flag. Otherwise, check the firewall of its peer port.',
  );
  const start = `${l10n.t('Start it with `--initial-cluster-state=existing` and the peer URL it was added with.')} ${ifRunning}`;
  if (!hasQuorum) {
    return `${start} ${l10n.t('Without a quorum, it cannot be removed.')}`;
  }
  return measured?.learners === measured?.unstarted
    ? `${l10n.t('Unless its machine is joining right now, remove it with the command below. If it is meant to join:')} ${start}`
    : `${start} ${l10n.t('If it is not needed, remove it:')}`;
}

function adviseOnLostQuorum(measured: CheckMeasures['quorum'] | undefined, cluster: Cluster): string {
  if (measured !== undefined && measured.reachable + measured.notAsked >= measured.quorum) {
    if (measured.needsHosts) {
      return ownNodesAdvice();
    }
    return measured.notAsked > 0
      ? l10n.t(
          'The members that were not asked may still have a quorum. Add their endpoints to this connection, then run the health check again.',
        )
      : l10n.t(
          'Run the health check again in a few seconds: an election is over by then. If the result is the same, check the connections between the members on their peer ports.',
        );
  }
  if (
    measured?.unstarted !== undefined &&
    measured.reachable + measured.notAsked + measured.unstarted >= measured.quorum
  ) {
    return unstartedAdvice(measured.voters - measured.unstarted);
  }
  return cluster.hasInvalidCertificate
    ? certificateAdvice()
    : l10n.t(
        'Diagnose the nodes: that names the cause, and offers a repair. Bring back members whose disks are intact: that restores the quorum without data loss. Copy their data directories first. Only if a majority is lost for good: save a snapshot from a member that is left, open the file, and follow its restore plan.',
      );
}

function adviseOnMissingMembers(measured: CheckMeasures['quorum'] | undefined, cluster: Cluster): string {
  if (
    measured?.unstarted !== undefined &&
    measured.unstarted === measured.voters - measured.reachable - measured.notAsked
  ) {
    return l10n.t(
      'All members that have started are reachable. What is missing was added and has never started: start it, or remove it. Until then, do not restart, upgrade or defragment the others.',
    );
  }
  return cluster.hasInvalidCertificate
    ? `${certificateAdvice()} ${l10n.t('Until then, do not restart, upgrade or defragment the others.')}`
    : l10n.t('Bring the missing members back now. Until then, do not restart, upgrade or defragment the others.');
}

/** The reasons why an advertised address is not used that do not depend on the network of this machine. */
const wrongEverywhere: ReadonlySet<unknown> = new Set<UnusableAddress>(['unspecifiedAddress', 'loopbackAddress']);

function certificateAdvice(): string {
  return l10n.t(
    'At least one member is running, but its server certificate is not valid for this connection. Check the peer certificates too: members reject one that has expired or is for a different host. Give each member valid certificates with its own addresses, and start those that are down. Certificates are no reason to restore a snapshot.',
  );
}

/** @param started The number of voting members that have started at some time. */
function unstartedAdvice(started: number): string {
  const start = l10n.t(
    'A member was added and has never started, and without it there is no quorum. Start it on its machine with an empty data directory and `--initial-cluster-state=existing`: that solves the problem without data loss. Until then, it cannot be removed.',
  );
  return started === 1
    ? `${start} ${l10n.t('If it cannot be started, save a snapshot first.')} ${forceNewClusterAdvice()}`
    : `${start} ${l10n.t('If it cannot be started, save a snapshot from a member that is left, open the file, and follow its restore plan.')}`;
}

function isQuorumLost(measured: CheckMeasures['quorum'] | undefined): boolean {
  return measured !== undefined && !measured.isProven && measured.reachable + measured.notAsked < measured.quorum;
}

/** Returns true if no endpoint led to a member, so that even the member list is unknown. */
function isNobodyReached({ members = [] }: CheckOf<'endpointHealth'>): boolean {
  return hasOnlyUnmatchedEndpoints(members);
}

function hasOnlyUnmatchedEndpoints(findings: readonly MemberFinding[]): boolean {
  return findings.length > 0 && findings.every(({ memberId }) => memberId === '');
}

function unknownHealth(unknown: readonly MemberFinding[], members: number): string {
  const count = unknown.length;
  if (unknown.some(({ problem }) => problem?.code !== 'notAsked' || problem.facts.reason === 'behindBalancer')) {
    return l10n.t(
      'The health of {count} of {members} members is unknown: they are not reachable from this machine.',
      numberTexts({ count, members }),
    );
  }
  if (unknown.some(({ problem }) => problem?.facts.reason === 'ownNodeOnly')) {
    const counts = numberTexts({ count, members });
    return `${l10n.t('The health of {count} of {members} members is unknown.', counts)} ${ownNodesAdvice()}`;
  }
  return count === 1
    ? l10n.t('1 of {members} members was not asked, so its health is unknown. Add its endpoint to this connection.', {
        members: numberText(members),
      })
    : l10n.t(
        '{count} of {members} members were not asked, so their health is unknown. Add their endpoints to this connection.',
        numberTexts({ count, members }),
      );
}

function describeMemberHealth(
  { healthy, members, isThroughProxy, onlyMember, unavailable }: CheckMeasures['endpointHealth'],
  check: CheckOf<'endpointHealth'>,
): string {
  if (isThroughProxy) {
    return proxyReadsText(healthy > 0);
  }
  const unknown = (check.members ?? []).filter(({ status }) => status === 'unknown');
  const unhealthy = members - healthy - unknown.length;
  if (members === 0) {
    return l10n.t('No member is reachable');
  }
  if (isNobodyReached(check) && onlyMember) {
    return withoutPeriod(l10n.t('{0}, the only member, is not reachable.', nameText(onlyMember)));
  }
  if (isNobodyReached(check)) {
    return members === 1
      ? l10n.t('The only endpoint of this connection is not reachable')
      : l10n.t('None of the {members} endpoints of this connection is reachable', { members: numberText(members) });
  }
  if (unhealthy === 0 && unknown.length > 0) {
    return unknownHealth(unknown, members);
  }
  if (unavailable) {
    return describeUnavailable(unavailable);
  }
  return members === 1 ? describeOnlyMember(unhealthy, check) : describeUnhealthyCount(unhealthy, members);
}

function describeOnlyMember(unhealthy: number, check: CheckOf<'endpointHealth'>): string {
  if (unhealthy === 0) {
    return l10n.t('The only member is healthy');
  }
  return check.members?.some(({ endpoint }) => endpoint !== undefined)
    ? l10n.t('The only started member serves no linearizable reads')
    : l10n.t('The only member is unhealthy');
}

function describeUnhealthyCount(unhealthy: number, members: number): string {
  switch (unhealthy) {
    case 0:
      return members === 2
        ? l10n.t('Both members are healthy')
        : l10n.t('All {members} members are healthy', { members: numberText(members) });
    case 1:
      return l10n.t('1 of {members} members is unhealthy', { members: numberText(members) });
    case members:
      return members === 2
        ? l10n.t('Both members are unhealthy')
        : l10n.t('All {members} members are unhealthy', { members: numberText(members) });
    default:
      return l10n.t('{count} of {members} members are unhealthy', numberTexts({ count: unhealthy, members }));
  }
}

function adviseOnUnusedEndpoints(
  measured: CheckMeasures['unusedEndpoints'] | undefined,
  { hasKubernetes }: Cluster,
): string {
  if (measured?.hasUnstarted) {
    return l10n.t(
      'It can also be the endpoint of the member that was added and has not joined yet. Solve that first, and remove the endpoint only if this finding remains.',
    );
  }
  if (measured?.hosts) {
    return unusedHostAdvice();
  }
  const removal = withKubernetesAdvice(
    hasKubernetes,
    l10n.t(
      'Remove the endpoint from this connection, and add that of the new member if there is one. Do the same for other clients.',
    ),
    l10n.t('In Kubernetes, change `--etcd-servers` of the API servers.'),
  );
  return `${removal} ${l10n.t(
    'If its member was removed and is meant to return, keep the endpoint: empty its data directory, add it again with **Add Member…**, and start it with `--initial-cluster-state=existing`.',
  )}`;
}
