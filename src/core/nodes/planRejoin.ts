/**
 * Plans the steps with which a member leaves its cluster and joins it again.
 *
 * The steps that give a member a new copy of the data. Source: etcd.io, "Runtime reconfiguration".
 */
import { presentItems } from '../base/collections';
import { formatInitialCluster, type NodeSetup, type Peer } from './nodeSetup';
import { type ListedAs, type NodeStep, stepsOn } from './nodeStep';

export interface Rejoin extends ListedAs {
  readonly node: NodeSetup;
  /** `listed` if it must be removed first; `added` if it is listed, but has never run in this cluster. */
  readonly membership: 'listed' | 'added' | 'absent';
  /** Whether its etcd is known to serve, as a different cluster; undefined if that is unknown. */
  readonly isServing: boolean | undefined;
  /** The client URLs of the voting members that work. */
  readonly through: readonly string[];
  /** All other members; none if they are unknown. */
  readonly others: readonly Peer[];
  readonly clusterId?: string | undefined;
}

/** Returns the steps that prove that the cluster can do without a member, and save the data of one that serves. */
export function guardRejoin({ node, membership, isServing, through, clusterId }: Rejoin): readonly NodeStep[] {
  // Beside a listed member, one other is no majority. A member that has started empty is that of its own cluster.
  const minMembers = membership === 'listed' ? 2 : 1;
  const majority: NodeStep = { kind: 'requireMajority', node, through, minMembers, clusterId };
  if (isServing === undefined) {
    return [majority];
  }
  return [isServing ? { kind: 'saveSnapshot', node } : { kind: 'requireDown', node, clusterId }, majority];
}

/** Returns the steps for a distribution that leaves the member list to its user. */
export function rejoinWithEtcdctl(rejoin: Rejoin): readonly NodeStep[] {
  const { node, membership, through, id, listedUrl } = rejoin;
  const steps = [
    ...stepsOn(node, 'prepare', 'checkTools', 'checkNode', 'provideTools', 'checkLauncher'),
    ...guardRejoin(rejoin),
  ];
  steps.push({ kind: 'stop', node });
  if (membership === 'listed') {
    steps.push({ kind: 'removeMember', node, through, id, listedUrl });
  }
  return [...steps, { kind: 'setAside', node }, ...planJoin(rejoin)];
}

/** Returns the steps with which a stopped member without data joins. */
export function planJoin({ node, membership, through, others }: Omit<Rejoin, 'isServing'>): readonly NodeStep[] {
  const initialCluster =
    others.length > 0 ? formatInitialCluster([...others, node]) : 'the list that member add prints';
  return presentItems([
    membership !== 'added' && ({ kind: 'addMember', node, through } as const),
    joinExisting(node, initialCluster),
    { kind: 'start', node },
    { kind: 'promoteMember', node, through },
  ]);
}

/** With these settings, a member that loses its data does not found an empty cluster. */
export function joinExisting(node: NodeSetup, initialCluster: string): NodeStep {
  const flags = { 'initial-cluster': initialCluster, 'initial-cluster-state': 'existing', 'force-new-cluster': null };
  return { kind: 'setFlags', node, flags };
}
