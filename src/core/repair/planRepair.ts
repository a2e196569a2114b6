/** Writes the steps of an action. They get only what machines and members have reported, and nothing from a log. */
import { findRepeatedLoopback } from '../base/localAddresses';
import { distributionOf } from '../nodes/distributions';
import type { NodeSetup, Peer } from '../nodes/nodeSetup';
import { type NodeStep, stepsOn } from '../nodes/nodeStep';
import { planJoin } from '../nodes/planRejoin';
import type { RestoreInput } from '../nodes/planRestore';
import {
  disarms,
  hasServedApart,
  hasSurvivingFiles,
  isDataDiscarded,
  isObservedHealthy,
  predictActionEffect,
  type RepairAction,
} from './nextAction';
import {
  hasState,
  isNameOf,
  isOnNode,
  isSamePeer,
  labelPeer,
  listHosts,
  listSetups,
  type ObservedCluster,
  type ObservedMember,
} from './observedCluster';
import type { KeptState, RepairPlan } from './repairPlan';
import { type RepairRefusal, refuseRepair } from './repairRefusal';

/** A snapshot on the user's machine that was written for a repair, with a raised revision. */
export interface PreparedData extends Pick<RestoreInput, 'file' | 'needs' | 'minRevision'> {
  readonly kept: KeptState;
  /** The members that its cluster had. */
  readonly members: readonly Peer[];
}

/**
 * Returns the plan for an action that replaces the data of no member, or of some beside a majority.
 * @param run See `nameRun`.
 */
export function planAction(cluster: ObservedCluster, action: RepairAction, run: string): RepairPlan {
  const plan = beginPlan(cluster, action, run);
  switch (action.kind) {
    case 'certificates':
      return planCertificates(plan, action);
    case 'remove':
      return planRemoval(plan, cluster, action);
    case 'replace':
      return planReplacement(plan, cluster, action);
    default:
      return plan;
  }
}

/** Returns a plan without changes: it gets the tools, and checks as much as will work after the action. */
function beginPlan(cluster: ObservedCluster, action: RepairAction, run: string): RepairPlan {
  const after = predictActionEffect(cluster, action);
  const serving = after.members.filter(member => hasState(member, 'serving'));
  // Freeing space ends with a write to each member, so nothing has to run on a node that a repair does not know.
  const nodes = cluster.doubt ? [] : listSetups(serving);
  const verification = nodes.map((node): NodeStep => ({ kind: 'awaitMember', node, minRevision: 0n }));
  if (nodes.length > 0 && isObservedHealthy(after)) {
    // At an address that all of them advertise, etcdctl would compare one member with itself.
    const canCompare = findRepeatedLoopback(serving.flatMap(({ clientUrl }) => clientUrl ?? [])).size === 0;
    verification.push(
      ...stepsOn(nodes, 'proveWrites'),
      ...stepsOn(canCompare ? nodes.slice(0, 1) : [], 'requireAgreement'),
      ...stepsOn(cluster.kubectlNodes, 'awaitKubectl'),
    );
  }
  const used = cluster.doubt ? [] : [...new Set([...nodes, ...listSetups(action.targets)])];
  return {
    run,
    kind: action.kind,
    targets: listHosts(action.targets),
    gone: action.gone.map(({ name, peerUrl }) => ({ name, peerUrl })),
    preparation: stepsOn(used, 'checkTools', 'prepare', 'provideTools'),
    guards: [],
    reversible: [],
    final: [],
    verification,
    undo: [],
  };
}

function planCertificates(plan: RepairPlan, { targets }: RepairAction): RepairPlan {
  const issuing = targets
    .filter(isOnNode)
    .flatMap(({ node: { setup, certificates } }) =>
      (certificates?.foreign ?? []).map((role): NodeStep => ({ kind: 'issueCertificate', node: setup, role })),
    );
  const expired = targets.filter(({ node }) => node?.certificates?.areExpired);
  return {
    ...plan,
    preparation: [...plan.preparation, ...stepsOn(listSetups(targets), 'keepCertificates')],
    // The controllers and the scheduler read their certificates only at their start.
    final: [
      ...issuing,
      ...stepsOn(listSetups(expired), 'renewCertificates'),
      ...stepsOn(listSetups(targets), 'restartKubernetes'),
    ],
  };
}

/** Returns the members that serve, their client URLs, and the step that proves that they are a majority. */
function findMajority({ members, clusterId }: ObservedCluster, node: NodeSetup) {
  const others = members.filter(member => hasState(member, 'serving'));
  const through = others.map(({ clientUrl = '' }) => clientUrl);
  const guard: NodeStep = { kind: 'requireMajority', node, through, minMembers: others.length, clusterId };
  return { others, through, guard };
}

function planRemoval(plan: RepairPlan, cluster: ObservedCluster, { gone }: RepairAction): RepairPlan {
  const nodes = listSetups(cluster.members.filter(member => hasState(member, 'serving')));
  const node = nodes[0] as NodeSetup;
  const { through, guard } = findMajority(cluster, node);
  return {
    ...plan,
    guards: [...guardRemoval(nodes, gone), guard],
    final: gone.map(member => ({ kind: 'removeMember', node, through, id: member.id, goneName: labelPeer(member) })),
  };
}

/** Returns true if a member can be removed only if its machine is off. Otherwise, it is known to have no data. */
function mustBeSilent(member: ObservedMember, kind: RepairAction['kind']): boolean {
  // Without a quorum, the list of a survivor can be outdated.
  return !hasState(member, 'reset') && !(kind === 'remove' && hasState(member, 'unstarted'));
}

function guardRemoval(
  survivors: readonly NodeSetup[],
  gone: readonly ObservedMember[],
  kind: RepairAction['kind'] = 'remove',
): readonly NodeStep[] {
  const guard = (step: 'requireGone' | 'requireNoListener', members: readonly ObservedMember[]) => {
    const peerUrls = members.map(({ peerUrl }) => peerUrl).filter(Boolean);
    return peerUrls.length > 0 ? survivors.map((node): NodeStep => ({ kind: step, node, peerUrls })) : [];
  };
  const silent = gone.filter(member => mustBeSilent(member, kind));
  const empty = gone.filter(member => !silent.includes(member));
  return [...guard('requireGone', silent), ...guard('requireNoListener', empty)];
}

function checkSpace(nodes: readonly NodeSetup[], bytes: number): readonly NodeStep[] {
  return nodes.map(node => ({ kind: 'checkSpace', node, bytes }));
}

function planReplacement(plan: RepairPlan, cluster: ObservedCluster, { targets }: RepairAction): RepairPlan {
  const nodes = listSetups(targets);
  const first = nodes[0] as NodeSetup;
  const { others, through, guard } = findMajority(cluster, first);
  const discards = targets.filter(isDataDiscarded);
  const guards = [...stepsOn(nodes, 'checkNode'), ...checkSpace(nodes, cluster.databaseBytes)];
  const final: NodeStep[] = [];
  for (const member of targets.filter(isOnNode)) {
    const node = member.node.setup;
    // These can answer as if they were healthy.
    if (!hasState(member, 'diverged') && !member.hasOtherId) {
      guards.push({ kind: 'requireDown', node, clusterId: member.answersFor ?? cluster.clusterId });
    }
    if (member.listing !== 'unlisted') {
      final.push({ kind: 'removeMember', node, through, id: member.id });
    }
  }
  guards.push(guard);
  // The copy comes from the leader, so wrong data there would become the majority.
  if (others.length > 1) {
    guards.push({ kind: 'requireAgreement', node: first, through });
  }
  // A new member would take the alarm over, and refuse the reads of its kubelet.
  if (disarms(cluster, targets)) {
    final.push({ kind: 'disarmAlarms', node: first, through });
  }
  for (const [index, node] of nodes.entries()) {
    const peers = [...others, ...nodes.slice(0, index)].map(({ name, peerUrl }) => ({ name, peerUrl }));
    final.push({ kind: 'setAside', node }, ...planJoin({ node, membership: 'absent', through, others: peers }));
  }
  // An API server with several members has used the others, unless one has served it different data.
  const hasServedOtherData = targets.some(hasServedApart);
  const apiServers = cluster.apiServers.filter(({ node, usesSeveral }) =>
    usesSeveral ? hasServedOtherData : nodes.includes(node),
  );
  final.push(...apiServers.map(({ node }): NodeStep => ({ kind: 'restartKubernetes', node })));
  return {
    ...plan,
    discards: listHosts(discards),
    preparation: [...plan.preparation, ...stepsOn(nodes, 'checkLauncher')],
    guards,
    reversible: stepsOn(nodes, 'stop'),
    final,
    undo: planStartAgain(targets),
  };
}

/**
 * Returns an action with the members that only its data or the settings name, which nobody could report; a refusal if
 * the person has not accounted for one of them.
 */
export function addUnseenMembers(
  cluster: ObservedCluster,
  action: RepairAction,
  { members: stored }: Pick<PreparedData, 'members'>,
  goneWords: readonly string[],
): RepairAction | RepairRefusal {
  // A member that has founded an empty cluster does not list its former peers, which can still serve.
  const hasLostPeers = cluster.isEmpty && stored.some(peer => cluster.members.some(member => isSamePeer(peer, member)));
  if (cluster.clusterId !== undefined && !hasLostPeers) {
    return action;
  }
  // A backup can be older than a member, which the settings of that member and of later ones name.
  const usesSettings = action.kind === 'restore' || stored.length === 0;
  const configured = usesSettings ? action.targets.flatMap(({ node }) => node?.configuredPeers ?? []) : [];
  const unseen: ObservedMember[] = [];
  for (const { name, peerUrl } of [...stored, ...configured]) {
    const isKnown = (other: Peer) => isSamePeer(other, { name, peerUrl }) || (name !== '' && other.name === name);
    if (![...cluster.members, ...unseen].some(isKnown)) {
      const unknown = { id: undefined, clientUrl: undefined, answersFor: undefined, hash: undefined, node: undefined };
      unseen.push({ name, peerUrl, state: { kind: 'notAsked' }, listing: 'voter', ...unknown });
    }
  }
  const unaccounted = unseen.filter(member => !goneWords.some(word => isNameOf(word, member)));
  if (unaccounted.length > 0) {
    return refuseRepair('unaccounted', ...unaccounted.map(labelPeer));
  }
  // Without an answer, only the data shows whether a node is of this cluster.
  const isStored = (member: ObservedMember) =>
    stored.some(peer => isSamePeer(peer, member) || peer.name === member.name);
  const strangers = action.targets.filter(member => hasSurvivingFiles(member) && !isStored(member));
  if (action.kind === 'survivors' && stored.length > 0 && strangers.length > 0) {
    return refuseRepair('stranger', ...strangers.map(labelPeer));
  }
  return { ...action, gone: [...action.gone, ...unseen] };
}

/** Plans to start the targets as a new cluster, from a backup or from what the survivors have. */
export function planNewCluster(
  cluster: ObservedCluster,
  action: RepairAction,
  data: PreparedData,
  run: string,
): RepairPlan | RepairRefusal {
  const { kind, targets, gone } = action;
  const small = targets.filter(({ node }) => node && data.needs.bytes >= node.quotaBytes);
  if (small.length > 0) {
    return refuseRepair('aboveQuota', ...listHosts(small));
  }
  const plan = beginPlan(cluster, action, run);
  const nodes = listSetups(targets) as [NodeSetup, ...NodeSetup[]];
  const apiServers = cluster.apiServers.map(({ node }) => node);
  const restore = { ...data, nodes, apiServers, bump: undefined };
  const {
    copy = [],
    prepare = [],
    stop = [],
    replace = [],
    resume = [],
  } = distributionOf(nodes[0]).planRestore(restore);
  const survivors = kind === 'survivors' ? listSetups(targets.filter(hasSurvivingFiles)) : [];
  return {
    ...plan,
    kept: data.kept,
    seenRevision: Math.max(
      data.kept.revision,
      cluster.revision,
      ...targets.map(({ position }) => Number(position?.revision ?? 0)),
    ),
    // A repair runs kubectl only on the nodes on which it has found that program.
    preparation: [
      ...checkSpace(nodes, data.needs.bytes),
      ...copy,
      ...prepare.filter(step => step.kind !== 'checkKubectl'),
    ],
    guards: [
      ...stepsOn(nodes, 'checkNode'),
      ...guardRemoval(nodes, gone, kind),
      ...survivors.map((node): NodeStep => ({ kind: 'requireNoLaterWrites', node, revision: data.kept.revision })),
    ],
    // No client can write before a member has started.
    reversible: [...stop, ...replace.filter(step => step.kind !== 'start')],
    final: [...replace.filter(step => step.kind === 'start'), ...resume],
    verification: plan.verification.filter(step => step.kind !== 'awaitMember'),
    undo: [
      ...stepsOn(nodes, 'requireUnused', 'swapBack', 'restoreSettings'),
      ...planStartAgain(targets),
      ...stepsOn(apiServers, 'restartKubernetes'),
    ],
  };
}

/** Undo leaves a static Pod stopped that was stopped before. A unit is always started, which also lifts its block. */
function planStartAgain(targets: readonly ObservedMember[]): readonly NodeStep[] {
  return stepsOn(listSetups(targets.filter(({ node }) => !node?.isParked)), 'start');
}
