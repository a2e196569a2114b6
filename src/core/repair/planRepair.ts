/** Decides the next action of a repair, and plans its steps. */

import { findRepeatedLoopback } from '../base/thisMachine';
import { areMembersHealthy, doesMajorityAgree, isMajority, type MemberState } from '../health/memberState';
import { distributionOf } from '../nodes/distributions';
import { addLogSpace, planJoin, type Restore } from '../nodes/driver';
import { type NodeSetup, type NodeStep, type Peer, stepsOn } from '../nodes/nodeProfile';
import {
  findNamed,
  hasState,
  isNameOf,
  isOnNode,
  isPlainValue,
  isSamePeer,
  labelPeer,
  listHosts,
  listSetups,
  type ObservedCluster,
  type ObservedMember,
} from './observedCluster';
import {
  type EarlierRepair,
  isOpen,
  type KeptState,
  type RepairKind,
  type RepairPlan,
  type RepairRefusal,
  refuse,
} from './repairPlan';

// Decides the next safe action for an observed cluster, and predicts its effect. A plan is these two in a loop. Nothing
// here changes a node.

/** What only a person can decide. Words name members as `findNamed` reads them; one that names none is ignored. */
export interface Decisions {
  /** These members may be removed. */
  readonly gone: readonly string[];
  /** The data of these members may be replaced. */
  readonly replace: readonly string[];
  /** The backup to restore. */
  readonly backup?: KeptState | undefined;
}

export interface RepairAction {
  readonly kind: RepairKind;
  /** The members that it changes. Each has a node. */
  readonly targets: readonly ObservedMember[];
  /** The members that it removes. */
  readonly gone: readonly ObservedMember[];
  /** Set if it finishes a repair that was interrupted. */
  readonly continues?: EarlierRepair;
}

export type NextStep = RepairAction | RepairRefusal | 'healthy';

export function isAction(next: NextStep): next is RepairAction {
  return next !== 'healthy' && 'kind' in next;
}

/** The actions that lead from an observed cluster to its end: health, or the point at which a person is needed. */
export interface RepairCourse {
  readonly actions: readonly RepairAction[];
  readonly end: RepairRefusal | 'healthy';
}

/** Each kind of action, and the rest of an interrupted one. */
const maxActions = 8;

export function planCourse(observed: ObservedCluster, given: Decisions): RepairCourse {
  const actions: RepairAction[] = [];
  let cluster = observed;
  let decisions = given;
  while (actions.length < maxActions) {
    const next = decideNextStep(cluster, decisions);
    if (!isAction(next)) {
      return { actions, end: next };
    }
    actions.push(next);
    cluster = predictEffect(cluster, next);
    decisions = omitUsedDecisions(decisions, next);
  }
  return { actions, end: refuse('byHand') };
}

/** A backup is restored once. */
export function omitUsedDecisions(decisions: Decisions, { kind }: RepairAction): Decisions {
  return kind === 'restore' ? { ...decisions, backup: undefined } : decisions;
}

/** Returns the decisions with which a person can answer a refusal; undefined if it asks for none. */
export function followAdvice({ reason, names }: RepairRefusal, decisions: Decisions): Decisions | undefined {
  if (reason === 'decideReplacement') {
    return { ...decisions, replace: [...decisions.replace, ...names] };
  }
  if (reason === 'decideRemoval' || reason === 'unaccounted') {
    return { ...decisions, gone: [...decisions.gone, ...names] };
  }
  return undefined;
}

export function isHealthy({ members, alarms }: ObservedCluster): boolean {
  const states = members.map(({ state }) => state);
  return areMembersHealthy(states, alarms) && members.every(({ node }) => !node?.certificates);
}

export function decideNextStep(cluster: ObservedCluster, decisions: Decisions): NextStep {
  const { members, gap, doubt, earlier } = cluster;
  if (gap) {
    return gap;
  }
  const gone = findNamed(cluster, decisions.gone);
  const present = gone.filter(member => !canBeGone(member));
  if (present.length > 0) {
    return refuseFor('notGone', present);
  }
  if (isHealthy(cluster) && !isOpen(earlier) && !decisions.backup && doubt?.reason !== 'locked') {
    return 'healthy';
  }
  if (doubt) {
    return decideBesideDoubt(cluster, decisions, doubt);
  }
  if (earlier && isOpen(earlier) && !isSuperseded(earlier, decisions)) {
    return decideRest(cluster, earlier);
  }
  const strangers = members.filter(member => hasState(member, 'stranger'));
  if (strangers.length > 0) {
    return refuseFor('stranger', strangers);
  }
  const expired = members.filter(({ node }) => node?.certificates);
  if (expired.length > 0) {
    return cluster.certificateProblem ?? { kind: 'certificates', targets: expired, gone: [] };
  }
  if (decisions.backup) {
    return decideNewCluster(cluster, 'restore', gone);
  }
  if (members.some(member => hasState(member, 'serving'))) {
    return decideBesideQuorum(cluster, decisions, gone);
  }
  return decideWithoutQuorum(cluster, gone);
}

function refuseFor(reason: RepairRefusal['reason'], members: readonly ObservedMember[]): RepairRefusal {
  return refuse(reason, ...members.map(labelPeer));
}

function canBeGone(member: ObservedMember): boolean {
  return !member.node && !member.answersFor && !hasState(member, 'busy');
}

function haveQuorum({ members }: ObservedCluster, some: readonly ObservedMember[]): boolean {
  return isMajority(some.filter(isVoter).length, members.filter(isVoter).length);
}

function isVoter({ listing }: ObservedMember): boolean {
  return listing === 'voter';
}

function areOutvoted({ members }: ObservedCluster): boolean {
  const voters = members.filter(isVoter);
  const serving = voters.filter(member => hasState(member, 'serving'));
  const divergences = members.flatMap(({ state }) => (state.kind === 'diverged' ? [state.by] : []));
  return doesMajorityAgree(serving, divergences, voters.length);
}

/** Freeing space consists of calls to etcd, so it does not matter what runs the members. */
function decideBesideDoubt(cluster: ObservedCluster, decisions: Decisions, doubt: RepairRefusal): NextStep {
  const isOnlySystem = cluster.members.every(({ node }) => !node?.doubt || node.doubt.reason === 'system');
  if (doubt.reason !== 'system' || !isOnlySystem) {
    return doubt;
  }
  const next = decideNextStep({ ...cluster, doubt: undefined }, decisions);
  return isAction(next) && next.kind === 'space' ? next : doubt;
}

/** A different backup, or fewer machines, take the place of a repair that cannot be finished. */
function isSuperseded(earlier: NonNullable<ObservedCluster['earlier']>, { backup, gone }: Decisions): boolean {
  if (!backup) {
    return false;
  }
  return (
    !restoresBackup(earlier, backup) || earlier.hasServedSince || earlier.missing.some(host => gone.includes(host))
  );
}

export function restoresBackup({ plan: { kind, kept } }: EarlierRepair, backup: KeptState): boolean {
  return kind === 'restore' && kept?.revision === backup.revision && kept.keys === backup.keys;
}

function decideRest(cluster: ObservedCluster, earlier: NonNullable<ObservedCluster['earlier']>): NextStep {
  const { state, missing, plan, hosts } = earlier;
  if (state === 'undo') {
    return refuse('undoing');
  }
  if (missing.length > 0) {
    return refuse('otherNodes', ...missing);
  }
  if (earlier.hasServedSince) {
    return refuse('servedSince', plan.run);
  }
  const given = plan.targets.map(host => hosts.get(host));
  return {
    kind: plan.kind,
    targets: cluster.members.filter(({ node }) => node && given.includes(node.setup.host)),
    gone: cluster.members.filter(member => plan.gone.some(peer => isSamePeer(peer, member))),
    continues: earlier,
  };
}

function decideBesideQuorum(cluster: ObservedCluster, decisions: Decisions, gone: readonly ObservedMember[]): NextStep {
  const { members, alarms } = cluster;
  const chosen = findNamed(cluster, decisions.replace);
  const isChosen = (member: ObservedMember) => chosen.includes(member);
  const serving = members.filter(member => hasState(member, 'serving'));
  const diverged = members.filter(member => hasState(member, 'diverged'));
  // A compaction or a removal could destroy what shows which side is right, so this decision comes first.
  const undecided = diverged.filter(member => !isChosen(member));
  if (undecided.length > 0) {
    const isClear = areOutvoted(cluster) && undecided.every(({ listing }) => listing !== 'unlisted');
    return refuseFor(isClear ? 'decideReplacement' : 'competing', undecided);
  }
  const unfit = members.filter(member => isChosen(member) && hasState(member, 'stopped', 'silent', 'cutOff', 'busy'));
  if (unfit.length > 0) {
    return refuseFor('notReplaceable', unfit);
  }
  const removed = members.filter(
    member => gone.includes(member) || (isChosen(member) && !member.node && hasState(member, 'reset', 'unstarted')),
  );
  const listed = members.filter(({ listing }) => listing !== 'unlisted');
  if (removed.length > 0 && haveQuorum(cluster, serving)) {
    return serving.some(isOnNode) ? { kind: 'remove', targets: [], gone: removed } : refuseFor('needsHost', serving);
  }
  if (alarms.includes('NOSPACE') && !alarms.includes('CORRUPT') && diverged.length === 0) {
    const targets = serving.filter(isOnNode);
    return targets.length > 0 ? { kind: 'space', targets, gone: [] } : refuseFor('needsHost', serving);
  }
  const broken = members.filter(
    member => hasState(member, 'withoutData') || (isChosen(member) && hasState(member, 'diverged', 'removed')),
  );
  const others = listed.filter(member => !broken.includes(member));
  // etcd adds a member only while all others are connected, and permits one learner.
  const blocking = others.filter(member => !serving.includes(member));
  if (broken.length > 0 && blocking.length === 0) {
    return decideReplacement(cluster, broken, others);
  }
  return explainRest(cluster, broken.length > 0 || removed.length > 0, removed);
}

function decideReplacement(
  cluster: ObservedCluster,
  targets: readonly ObservedMember[],
  others: readonly ObservedMember[],
): NextStep {
  if (!haveQuorum(cluster, others)) {
    return refuseFor('competing', targets);
  }
  const unfit = checkTargets(targets);
  if (unfit) {
    return unfit;
  }
  const unusable = others.filter(({ name, peerUrl }) => !isPlainValue(name) || !isPlainValue(peerUrl));
  if (unusable.length > 0) {
    return refuseFor('unusableName', unusable);
  }
  const requiredBytes = addLogSpace(cluster.databaseBytes);
  const small = targets.filter(({ node }) => (node?.freeBytes ?? requiredBytes) < requiredBytes);
  if (small.length > 0) {
    return { ...refuse('noSpace', ...listHosts(small)), requiredBytes };
  }
  return { kind: 'replace', targets, gone: [] };
}

function checkTargets(targets: readonly ObservedMember[]): RepairRefusal | undefined {
  const unnamed = targets.filter(({ node }) => !node);
  if (unnamed.length > 0) {
    return refuseFor('needsHost', unnamed);
  }
  const hindered = targets.filter(({ node }) => node?.hasObstacle);
  return hindered.length > 0 ? refuseFor('obstacle', hindered) : undefined;
}

/**
 * Returns what a person has to do about the members for which there is no action.
 * @param isBlocked True if an action waits for them.
 * @param decided Those that the person has already given up.
 */
function explainRest(cluster: ObservedCluster, isBlocked: boolean, decided: readonly ObservedMember[]): RepairRefusal {
  const rest = cluster.members.filter(member => !decided.includes(member));
  const inState = (...kinds: readonly MemberState['kind'][]) => rest.filter(member => hasState(member, ...kinds));
  const empty = inState('reset', 'unstarted').filter(({ node }) => !node);
  const down = inState('stopped', 'silent', 'cutOff').filter(isOnNode);
  // A learner costs no vote, so a voter that is down comes first.
  if (empty.length > 0 && (down.length === 0 || empty.some(({ listing }) => listing === 'voter'))) {
    return refuseFor('decideRemoval', empty);
  }
  const unknown = inState('silent', 'notAsked').filter(({ node }) => !node);
  if (unknown.length > 0) {
    return refuseFor('unaccounted', unknown);
  }
  const troubled = inState('stopped', 'silent', 'notAsked', 'cutOff', 'busy', 'learner', 'unstarted');
  if (troubled.length > 0) {
    return refuseFor(
      isBlocked ? 'noMajority' : 'byHand',
      troubled.filter(member => !empty.includes(member)),
    );
  }
  const removed = inState('removed');
  return removed.length > 0 ? refuseFor('decideReplacement', removed) : refuse('byHand');
}

function decideWithoutQuorum(cluster: ObservedCluster, gone: readonly ObservedMember[]): NextStep {
  const remaining = cluster.members.filter(member => !gone.includes(member));
  const diverged = remaining.filter(member => hasState(member, 'diverged'));
  if (diverged.length > 0) {
    return refuseFor('competing', diverged);
  }
  const intact = remaining.filter(hasIntactData);
  if (haveQuorum(cluster, intact)) {
    return refuseFor(intact.some(({ node }) => node?.hasObstacle) ? 'byHand' : 'majorityIntact', intact);
  }
  const next = decideNewCluster(cluster, 'survivors', gone);
  if (!isAction(next)) {
    return next;
  }
  // A member that was removed has older data than the others, and joins afterwards if the person wants that.
  const targets = next.targets.filter(member => !hasState(member, 'removed'));
  return targets.some(hasSurvivingFiles) ? { ...next, targets } : refuse('noData', ...listHosts(next.targets));
}

function hasIntactData(member: ObservedMember): boolean {
  return hasState(member, 'cutOff', 'busy') || (isOnNode(member) && hasState(member, 'stopped', 'silent', 'notAsked'));
}

/** Returns true if a member can have data of the cluster, even corrupted. */
export function hasSurvivingFiles({ node, state }: ObservedMember): boolean {
  return node?.hasFiles === true && !(state.kind === 'withoutData' && state.servesEmptyCluster);
}

function decideNewCluster(
  { members }: ObservedCluster,
  kind: 'restore' | 'survivors',
  gone: readonly ObservedMember[],
): NextStep {
  const targets = members.filter(member => !gone.includes(member));
  const absent = targets.filter(canBeGone);
  if (absent.length > 0) {
    const areEmpty = absent.every(member => hasState(member, 'reset', 'unstarted'));
    return refuseFor(areEmpty ? 'decideRemoval' : 'unaccounted', absent);
  }
  // A restore waits for each member, with the API servers stopped.
  const cutOff = targets.filter(member => hasState(member, 'cutOff'));
  if (cutOff.length > 0 && members.some(member => hasState(member, 'serving'))) {
    return refuseFor('noMajority', cutOff);
  }
  return checkTargets(targets) ?? { kind, targets, gone };
}

/** Returns the cluster as it will be observed after an action, unless that brings a further fault to light. */
export function predictEffect(cluster: ObservedCluster, { kind, targets, gone }: RepairAction): ObservedCluster {
  const remaining = cluster.members.filter(member => !gone.includes(member));
  const after: ObservedCluster = { ...cluster, members: remaining, earlier: undefined };
  const without = (alarm: string) => cluster.alarms.filter(each => each !== alarm);
  const renewed = remaining.map(member => (targets.includes(member) ? asServing(member) : member));
  switch (kind) {
    case 'certificates':
      return predictRenewal(after);
    case 'space':
      return { ...after, alarms: without('NOSPACE') };
    case 'remove':
      return after;
    case 'replace':
      return { ...after, members: renewed, alarms: disarms(cluster, targets) ? without('CORRUPT') : cluster.alarms };
    case 'survivors':
    case 'restore':
      return { ...after, members: renewed, alarms: [] };
  }
}

/** Returns true if the replacement of some members removes the reason for the alarm CORRUPT. */
function disarms({ alarms }: ObservedCluster, targets: readonly ObservedMember[]): boolean {
  return alarms.includes('CORRUPT') && targets.some(member => hasState(member, 'diverged'));
}

function asServing(member: ObservedMember): ObservedMember {
  return { ...member, state: { kind: 'serving' }, listing: 'voter' };
}

/** The members that run serve again if they are a majority. */
function predictRenewal(cluster: ObservedCluster): ObservedCluster {
  const canServe = (member: ObservedMember) => {
    const { node } = member;
    if (!node || node.hasObstacle) {
      return hasState(member, 'serving');
    }
    // An etcd with such certificates is often between two starts, and the renewal restarts its kubelet.
    const isRestarting = hasState(member, 'stopped') && node.certificates !== undefined && !node.isParked;
    return isRestarting || hasState(member, 'serving', 'cutOff', 'silent', 'notAsked');
  };
  const hasQuorum = haveQuorum(cluster, cluster.members.filter(canServe));
  const members = cluster.members.map(member => {
    const renewed = { ...member, node: member.node && { ...member.node, certificates: undefined } };
    return hasQuorum && canServe(member) && member.listing === 'voter' ? asServing(renewed) : renewed;
  });
  return { ...cluster, members };
}

/** Returns true if a member can have writes that the others lack. */
export function hasOwnWrites({ state }: ObservedMember): boolean {
  return (
    state.kind === 'diverged' || state.kind === 'removed' || (state.kind === 'withoutData' && state.servesEmptyCluster)
  );
}

/** Returns true if an action touches no member, and loses no data, beyond one that a person has confirmed. */
export function isCoveredBy(confirmed: RepairAction, action: RepairAction): boolean {
  const areAmong = (some: readonly ObservedMember[], all: readonly ObservedMember[]) =>
    some.every(member => all.some(other => isSamePeer(member, other)));
  return (
    action.kind === confirmed.kind &&
    action.continues?.plan.run === confirmed.continues?.plan.run &&
    areAmong(action.targets, confirmed.targets) &&
    areAmong(action.gone, confirmed.gone) &&
    areAmong(action.targets.filter(hasOwnWrites), confirmed.targets.filter(hasOwnWrites))
  );
}

// Writes the steps of an action. They get only what machines and members have reported, and nothing from a log.

/** A snapshot on the user's machine that was written for a repair, with a raised revision. */
export interface PreparedData extends Pick<Restore, 'file' | 'needs' | 'minRevision'> {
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
  const after = predictEffect(cluster, action);
  const serving = after.members.filter(member => hasState(member, 'serving'));
  // Freeing space ends with a write to each member, so nothing has to run on a node that a repair does not know.
  const nodes = cluster.doubt ? [] : listSetups(serving);
  const verification = nodes.map((node): NodeStep => ({ kind: 'awaitMember', node, minRevision: 0n }));
  if (nodes.length > 0 && isHealthy(after)) {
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
    preparation: stepsOn(used, 'prepare', 'provideTools'),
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

function planReplacement(plan: RepairPlan, cluster: ObservedCluster, { targets }: RepairAction): RepairPlan {
  const nodes = listSetups(targets);
  const first = nodes[0] as NodeSetup;
  const { others, through, guard } = findMajority(cluster, first);
  const discards = targets.filter(hasOwnWrites);
  const guards = nodes.map((node): NodeStep => ({ kind: 'checkSpace', node, bytes: cluster.databaseBytes }));
  const final: NodeStep[] = [];
  for (const member of targets.filter(isOnNode)) {
    const node = member.node.setup;
    if (!hasState(member, 'diverged')) {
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
  const hasServedOtherData = discards.some(member => !hasState(member, 'removed'));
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
    return refuse('unaccounted', ...unaccounted.map(labelPeer));
  }
  // Without an answer, only the data shows whether a node is of this cluster.
  const isStored = (member: ObservedMember) =>
    stored.some(peer => isSamePeer(peer, member) || peer.name === member.name);
  const strangers = action.targets.filter(member => hasSurvivingFiles(member) && !isStored(member));
  if (action.kind === 'survivors' && stored.length > 0 && strangers.length > 0) {
    return refuse('stranger', ...strangers.map(labelPeer));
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
    return refuse('aboveQuota', ...listHosts(small));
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
    seenRevision: Math.max(data.kept.revision, cluster.revision),
    preparation: [...copy, ...prepare],
    guards: [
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
