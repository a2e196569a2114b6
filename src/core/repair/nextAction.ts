/**
 * Decides the next safe action for an observed cluster, and predicts its effect. A plan is these two in a loop. Nothing
 * here changes a node.
 */
import { findBrokenRule } from '../diagnosis/safetyRules';
import { areMembersHealthy, doesMajorityAgree, isMajority, type MemberState } from '../health/memberState';
import { requiredFreeBytes } from '../nodes/scriptGuards';
import { type EarlierRepair, isRepairUnfinished } from './earlierRepair';
import {
  findNamedMembers,
  hasState,
  isOnNode,
  isPlainValue,
  isSamePeer,
  labelPeer,
  listHosts,
  type ObservedCluster,
  type ObservedMember,
} from './observedCluster';
import type { KeptState, RepairKind } from './repairPlan';
import { type RepairRefusal, refuseRepair } from './repairRefusal';

/**
 * What only a person can decide. Words name members as `findNamedMembers` reads them; one that names none is ignored.
 */
export interface RepairDecisions {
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

export function planCourse(observed: ObservedCluster, given: RepairDecisions): RepairCourse {
  const actions: RepairAction[] = [];
  let cluster = observed;
  let decisions = given;
  while (actions.length < maxActions) {
    const next = decideNextStep(cluster, decisions);
    if (!isAction(next)) {
      return { actions, end: next };
    }
    actions.push(next);
    cluster = predictActionEffect(cluster, next);
    decisions = omitUsedDecisions(decisions, next);
  }
  return { actions, end: refuseRepair('byHand') };
}

/** A backup is restored once. */
export function omitUsedDecisions(decisions: RepairDecisions, { kind }: RepairAction): RepairDecisions {
  return kind === 'restore' ? { ...decisions, backup: undefined } : decisions;
}

/** Returns the decisions with which a person can answer a refusal; undefined if it asks for none. */
export function followAdvice(
  { reason, names }: RepairRefusal,
  decisions: RepairDecisions,
): RepairDecisions | undefined {
  if (reason === 'decideReplacement') {
    return { ...decisions, replace: [...decisions.replace, ...names] };
  }
  if (reason === 'decideRemoval' || reason === 'unaccounted') {
    return { ...decisions, gone: [...decisions.gone, ...names] };
  }
  return undefined;
}

export function isObservedHealthy({ members, alarms }: ObservedCluster): boolean {
  const states = members.map(({ state }) => state);
  return areMembersHealthy(states, alarms) && members.every(({ node }) => !node?.certificates);
}

export function decideNextStep(cluster: ObservedCluster, decisions: RepairDecisions): NextStep {
  const next = chooseNextStep(cluster, decisions);
  // The guards of an interrupted repair decide whether it can continue: it has stopped members on purpose.
  return isAction(next) && !next.continues ? (checkSafetyRules(cluster, next, decisions) ?? next) : next;
}

function checkSafetyRules(
  cluster: ObservedCluster,
  { kind, targets }: RepairAction,
  { replace, backup }: RepairDecisions,
): RepairRefusal | undefined {
  const chosen = findNamedMembers(cluster, replace);
  const hasMajority = haveQuorum(
    cluster,
    cluster.members.filter(member => hasState(member, 'serving')),
  );
  const broken = findBrokenRule(
    {
      // With a backup, the person has decided on the restore.
      restoresAll: kind === 'survivors',
      changesMembers: kind === 'replace' || kind === 'remove',
      discarded: ['replace', 'survivors', 'restore'].includes(kind) ? targets : [],
    },
    {
      hasQuorum: hasMajority,
      hasSoundMajority: hasMajority,
      holdsUnsharedWrites: member => isAheadByFiles(member) && !chosen.includes(member) && !backup,
      lacksVolume: ({ node }) => node?.unmountedVolume !== undefined,
    },
  );
  switch (broken?.rule) {
    case undefined:
      return undefined;
    case 'notMounted':
      return refuseUnmounted(broken.members);
    case 'unsharedWrites':
      return refuseFor('unsharedWrites', broken.members);
    default:
      return refuseRepair('byHand');
  }
}

function isAheadByFiles({ state }: ObservedMember): boolean {
  return state.kind === 'diverged' && state.by === 'files';
}

/** Returns undefined if all have their volumes. */
function refuseUnmounted(members: readonly ObservedMember[]): RepairRefusal | undefined {
  const member = members.find(({ node }) => node?.unmountedVolume);
  return member && { ...refuseRepair('notMounted', ...listHosts([member])), subject: member.node?.unmountedVolume };
}

function chooseNextStep(cluster: ObservedCluster, decisions: RepairDecisions): NextStep {
  const { members, gap, doubt, earlier } = cluster;
  if (gap) {
    return gap;
  }
  const gone = findNamedMembers(cluster, decisions.gone);
  const present = gone.filter(member => !canBeGone(member));
  if (present.length > 0) {
    return refuseFor('notGone', present);
  }
  if (isObservedHealthy(cluster) && !isRepairUnfinished(earlier) && !decisions.backup && doubt?.reason !== 'locked') {
    return 'healthy';
  }
  if (doubt) {
    return decideForUnsupportedNode(cluster, decisions, doubt);
  }
  if (earlier && isRepairUnfinished(earlier) && !isSuperseded(earlier, decisions)) {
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
  return refuseRepair(reason, ...members.map(labelPeer));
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
function decideForUnsupportedNode(
  cluster: ObservedCluster,
  decisions: RepairDecisions,
  doubt: RepairRefusal,
): NextStep {
  const isOnlySystem = cluster.members.every(({ node }) => !node?.doubt || node.doubt.reason === 'system');
  if (doubt.reason !== 'system' || !isOnlySystem) {
    return doubt;
  }
  const next = decideNextStep({ ...cluster, doubt: undefined }, decisions);
  return isAction(next) && next.kind === 'space' ? next : doubt;
}

/** A different backup, or fewer machines, take the place of a repair that cannot be finished. */
function isSuperseded(earlier: NonNullable<ObservedCluster['earlier']>, { backup, gone }: RepairDecisions): boolean {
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
    return refuseRepair('undoing');
  }
  if (missing.length > 0) {
    return refuseRepair('otherNodes', ...missing);
  }
  if (earlier.hasServedSince) {
    return refuseRepair('servedSince', plan.run);
  }
  const given = plan.targets.map(host => hosts.get(host));
  return {
    kind: plan.kind,
    targets: cluster.members.filter(({ node }) => node && given.includes(node.setup.host)),
    gone: cluster.members.filter(member => plan.gone.some(peer => isSamePeer(peer, member))),
    continues: earlier,
  };
}

function decideBesideQuorum(
  cluster: ObservedCluster,
  decisions: RepairDecisions,
  gone: readonly ObservedMember[],
): NextStep {
  const { members, alarms } = cluster;
  const chosen = findNamedMembers(cluster, decisions.replace);
  const isChosen = (member: ObservedMember) => chosen.includes(member);
  const serving = members.filter(member => hasState(member, 'serving'));
  const diverged = members.filter(member => hasState(member, 'diverged'));
  // A compaction or a removal could destroy what shows which side is right, so this decision comes first.
  const undecided = diverged.filter(member => !isChosen(member));
  const forced = serving.filter(({ node }) => node?.hasForceFlag);
  if (forced.length > 0 && members.some(({ listing }) => listing === 'unlisted')) {
    return refuseRepair('forceFlag', ...listHosts(forced));
  }
  if (undecided.some(isAheadByFiles)) {
    return refuseFor('unsharedWrites', undecided.filter(isAheadByFiles));
  }
  if (undecided.length > 0) {
    const isClear = areOutvoted(cluster) && undecided.every(({ listing }) => listing !== 'unlisted');
    return refuseFor(isClear ? 'decideReplacement' : 'competing', undecided);
  }
  const unfit = members.filter(member => isChosen(member) && hasState(member, 'busy', 'notAsked') && isOnNode(member));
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
    member =>
      hasState(member, 'withoutData') ||
      (isChosen(member) && hasState(member, 'diverged', 'removed', 'stopped', 'silent', 'cutOff')),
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
  const requiredBytes = requiredFreeBytes(cluster.databaseBytes);
  const small = targets.filter(({ node }) => (node?.freeBytes ?? requiredBytes) < requiredBytes);
  if (small.length > 0) {
    return { ...refuseRepair('noSpace', ...listHosts(small)), requiredBytes };
  }
  return { kind: 'replace', targets, gone: [] };
}

function checkTargets(targets: readonly ObservedMember[]): RepairRefusal | undefined {
  const unnamed = targets.filter(({ node }) => !node);
  if (unnamed.length > 0) {
    return refuseFor('needsHost', unnamed);
  }
  const hindered = targets.filter(({ node }) => node?.hasObstacle);
  if (hindered.length > 0) {
    return refuseUnmounted(hindered) ?? refuseFor('obstacle', hindered);
  }
  const copied = targets.find(({ node }) => node?.manifestCopies?.length);
  return (
    copied && { ...refuseRepair('manifestCopy', ...listHosts([copied])), subject: copied.node?.manifestCopies?.[0] }
  );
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
  return removed.length > 0 ? refuseFor('decideReplacement', removed) : refuseRepair('byHand');
}

function decideWithoutQuorum(cluster: ObservedCluster, gone: readonly ObservedMember[]): NextStep {
  const remaining = cluster.members.filter(member => !gone.includes(member));
  const diverged = remaining.filter(member => hasState(member, 'diverged'));
  if (diverged.length > 0) {
    return refuseFor(diverged.every(isAheadByFiles) ? 'unsharedWrites' : 'competing', diverged);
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
  return targets.some(hasSurvivingFiles) ? { ...next, targets } : refuseRepair('noData', ...listHosts(next.targets));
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
export function predictActionEffect(cluster: ObservedCluster, { kind, targets, gone }: RepairAction): ObservedCluster {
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
export function disarms({ alarms }: ObservedCluster, targets: readonly ObservedMember[]): boolean {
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

/** Returns true if a member has served clients apart from the others. */
export function hasServedApart({ state }: ObservedMember): boolean {
  return state.kind === 'diverged' || (state.kind === 'withoutData' && state.servesEmptyCluster);
}

/** Returns true if the replacement of a member sets data aside that is not known to be unusable. */
export function isDataDiscarded(member: ObservedMember): boolean {
  return hasServedApart(member) || !hasState(member, 'withoutData');
}

/** Returns true if an action touches no member, and loses no data, beyond one that a person has confirmed. */
export function isActionCoveredBy(confirmed: RepairAction, action: RepairAction): boolean {
  const areAmong = (some: readonly ObservedMember[], all: readonly ObservedMember[]) =>
    some.every(member => all.some(other => isSamePeer(member, other)));
  const hasOwnData = action.kind === 'replace' ? isDataDiscarded : hasServedApart;
  return (
    action.kind === confirmed.kind &&
    action.continues?.plan.run === confirmed.continues?.plan.run &&
    areAmong(action.targets, confirmed.targets) &&
    areAmong(action.gone, confirmed.gone) &&
    areAmong(action.targets.filter(hasOwnData), confirmed.targets.filter(hasOwnData))
  );
}
