/** The steps that give a member a new copy of the data. Source: etcd.io, "Runtime reconfiguration". */

import { isRancher } from './distributions';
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

/** Its old files are kept beside the new ones. */
export function planRejoin(rejoin: Rejoin): readonly NodeStep[] {
  const { node, membership, isServing, through, clusterId, id, listedUrl } = rejoin;
  // Beside a listed member, one other is no majority. A member that has started empty is that of its own cluster.
  const minMembers = membership === 'listed' ? 2 : 1;
  const guards: readonly NodeStep[] = [
    ...(isServing ? stepsOn(node, 'saveSnapshot') : []),
    ...(isServing === false ? [{ kind: 'requireDown', node, clusterId } as const] : []),
    { kind: 'requireMajority', node, through, minMembers, clusterId },
  ];
  const removal: NodeStep = { kind: 'removeMember', node, through, id, listedUrl };
  if (isRancher(node.system)) {
    // A server without data adds itself.
    const preparation: readonly NodeStep[] = [...stepsOn(node, 'prepare'), { kind: 'checkRole', node, joins: true }];
    return [...preparation, ...guards, ...stepsOn(node, 'stop'), removal, ...stepsOn(node, 'setAside', 'start')];
  }
  return [
    ...stepsOn(node, 'prepare', 'provideTools', 'checkLauncher'),
    ...guards,
    ...stepsOn(node, 'stop'),
    ...(membership === 'listed' ? [removal] : []),
    ...stepsOn(node, 'setAside'),
    ...planJoin(rejoin),
    // The API server of kubeadm uses only the member of its own node.
    ...(node.system === 'kubeadm' ? stepsOn(node, 'restartKubernetes') : []),
  ];
}

/** Returns the steps with which a stopped member without data joins. */
export function planJoin({ node, membership, through, others }: Omit<Rejoin, 'isServing'>): readonly NodeStep[] {
  const initialCluster =
    others.length > 0 ? formatInitialCluster([...others, node]) : 'the list that member add prints';
  return [
    ...(membership === 'added' ? [] : [{ kind: 'addMember', node, through } as const]),
    joinExisting(node, initialCluster),
    { kind: 'start', node },
    { kind: 'promoteMember', node, through },
  ];
}

/** With these settings, a member that loses its data does not found an empty cluster. */
export function joinExisting(node: NodeSetup, initialCluster: string): NodeStep {
  const flags = { 'initial-cluster': initialCluster, 'initial-cluster-state': 'existing', 'force-new-cluster': null };
  return { kind: 'setFlags', node, flags };
}
