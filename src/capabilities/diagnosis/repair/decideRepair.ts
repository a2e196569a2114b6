/** Chooses what a repair does: continue an earlier one, make a plan, or refuse. Nothing here changes a node. */

import { groupBy } from '../../../core/base/collections';
import { isEtcdscopeError } from '../../../core/base/errors';
import { shellWord } from '../../../core/base/shellWord';
import type { ListedMember } from '../../../core/diagnosis/files/pastedOutput';
import type { Member } from '../../../core/diagnosis/knownMember';
import type { Peer } from '../../../core/nodes/nodeSetup';
import { nameRun } from '../../../core/nodes/nodeStep';
import {
  checkNewCluster,
  planCertificates,
  planNewCluster,
  planReplacement,
  planVerification,
} from '../../../core/repair/planRepair';
import {
  canCarryOut,
  type EarlierRepair,
  findEarlierRepair,
  parseJournal,
  type RepairJournal,
} from '../../../core/repair/repairJournal';
import { listNodes, planParts, type RepairPlan } from '../../../core/repair/repairPlan';
import { type PlannedStep, type RepairRun, selectRemainingSteps, selectSteps } from '../../../core/repair/runRepair';
import {
  findRealAnswer,
  groupByData,
  hasObstacle,
  isNameOf,
  listHosts,
  type RepairRefusal,
  readQuota,
  refuse,
  type Situation,
  withMembers,
} from '../../../core/repair/situation';
import type { Machine } from '../../../core/repair/surveyMachine';
import type { Button } from '../../../report/buttons';
import type { PlanChange } from '../../maintenance/operations/changeOfPlan';
import { freeSpaceChange } from '../../maintenance/operations/freeSpaceCapability';
import { restorePlanCommand } from '../remedies';
import { prepareBackup, prepareSurvivors, type RebuiltData } from './prepareData';
import { checkGone, findBroken, type Survey } from './surveyNodes';

export interface RepairRequest {
  readonly gone: readonly string[];
  /** The path of a backup. */
  readonly from?: string | undefined;
  readonly undo?: boolean | undefined;
}

export interface ChosenRun {
  readonly run: RepairRun;
  readonly broken?: readonly Machine[];
  readonly data?: RebuiltData;
  /** The run that has already restored the same backup. */
  readonly repeats?: string | undefined;
  /** The machines that are declared gone, but that this machine could not ask. */
  readonly notAsked?: readonly Peer[];
  /** Comes first, in a plan without other changes. */
  readonly freeing?: PlanChange<Button>;
}

export type Decision = ChosenRun | RepairRefusal | 'healthy';

export async function decideRepair(survey: Survey, request: RepairRequest): Promise<Decision> {
  const journals = new Map(
    survey.machines.flatMap(({ node, journal }) => {
      const parsed = parseJournal(journal);
      return parsed ? [[node.host, parsed] as const] : [];
    }),
  );
  const earlier = findEarlierRepair(journals);
  // The same command must work again after it has removed these members.
  const isListed = (word: string) => survey.diagnosis.cluster.main?.members.some(row => isNameOf(word, row)) ?? true;
  const gone = request.gone.filter(word => isListed(word) || !earlier?.plan.gone.some(peer => isNameOf(word, peer)));
  const isAsked = request.from !== undefined || gone.length > 0 || request.undo;
  const isOpen = earlier !== undefined && earlier.state !== 'finished' && earlier.state !== 'undone';
  const refusal = checkMachines(survey, journals);
  if (!isAsked && !isOpen && isHealthy(survey) && refusal?.reason !== 'unreached') {
    return 'healthy';
  }
  if (refusal?.reason === 'system' && !isAsked && !isOpen && isOnlyFull(survey)) {
    return decideFreeing(survey, { ...survey, gone, broken: [], run: nameRun() });
  }
  const unsupported = survey.machines.find(({ doubt }) => doubt?.reason === 'system')?.node;
  if (refusal?.reason === 'system' && unsupported && request.from !== undefined) {
    return { ...refusal, reason: 'restoreByHand', subject: restorePlanCommand(unsupported, shellWord(request.from)) };
  }
  if (refusal) {
    return refusal;
  }
  if (request.undo) {
    return decideUndo(survey, earlier, gone);
  }
  const situation: Situation = { ...survey, gone, broken: [], run: nameRun() };
  const decide = () => {
    if (request.from !== undefined) {
      return decideRestore(survey, situation, request.from, earlier);
    }
    return isOpen ? decideRest(survey, earlier, isHealthy(survey)) : decideByCause(survey, situation);
  };
  const decision = await decide();
  if ('reason' in decision) {
    return decision;
  }
  const { plan, steps } = decision.run;
  if (!canCarryOut(plan)) {
    return refuse('byHand');
  }
  if (!steps.some(({ step }) => step.kind === 'requireGone')) {
    return decision;
  }
  const checked = await checkGone(survey, plan, gone);
  return 'reason' in checked ? checked : { ...decision, ...checked };
}

function isHealthy({ diagnosis: { causes, cluster }, machines }: Survey): boolean {
  const { main, members } = cluster;
  const isServing = ({ answer }: Member) => answer?.hasLeader && answer.clusterId === main?.clusterId;
  const isRowServing = ({ id }: ListedMember) => members.some(member => member.answer?.id === id && isServing(member));
  return (
    causes.length === 0 &&
    main?.members.every(row => isRowServing(row) && !row.isLearner) === true &&
    machines.every(({ member, kubectl }) => (!member || isServing(member)) && kubectl?.isSuccess !== false)
  );
}

/** Returns true if the repair consists of calls to etcd, so that it does not matter what runs the members. */
function isOnlyFull({ diagnosis, machines }: Survey): boolean {
  const main = findRealAnswer(diagnosis);
  return (
    main?.hasLeader === true &&
    main.alarms.includes('NOSPACE') &&
    !main.alarms.includes('CORRUPT') &&
    groupByData(diagnosis).length <= 1 &&
    machines.every(({ doubt }) => doubt === undefined || doubt.reason === 'system')
  );
}

function checkMachines(
  { access, diagnosis, machines }: Survey,
  journals: ReadonlyMap<string, RepairJournal>,
): RepairRefusal | undefined {
  // A machine that is silent can be gone. One that refuses ssh is not.
  const refusing = access.hosts.filter(
    host =>
      !listHosts(machines).includes(host) &&
      diagnosis.unread.some(
        ({ name, error }) => name === host && isEtcdscopeError(error) && error.facts.reason !== 'hostNotFound',
      ),
  );
  if (refusing.length > 0 || withMembers(machines).length === 0) {
    return refuse('unreached', ...(refusing.length > 0 ? refusing : access.hosts));
  }
  const { node, doubt } = machines.find(each => each.doubt) ?? {};
  if (node && doubt) {
    return { ...doubt, names: [node.host] };
  }
  const [twins] = [...groupBy(withMembers(machines), each => each.node.peerUrl).values()].filter(
    same => same.length > 1,
  );
  if (twins) {
    return refuse('twins', ...listHosts(twins));
  }
  const unreadable = machines.filter(each => each.journal !== '' && !journals.has(each.node.host));
  return unreadable.length > 0 ? refuse('journal', ...listHosts(unreadable)) : undefined;
}

function decideUndo(survey: Survey, earlier: EarlierRepair | undefined, gone: readonly string[]): Decision {
  if (!earlier || earlier.state === 'undone') {
    return refuse('nothingToUndo');
  }
  if (earlier.state !== 'reversible' && earlier.state !== 'undo') {
    return refuse('tooLate');
  }
  const missing = earlier.missing.filter(host => !gone.includes(host));
  const steps = selectSteps(earlier.plan, ['undo']).filter(({ step }) => earlier.hosts.has(step.node.host));
  return missing.length > 0 ? refuse('otherNodes', ...missing) : continueWith(survey, earlier, steps);
}

/** @param isObsolete True if somebody has repaired the cluster in the meantime. */
function decideRest(survey: Survey, earlier: EarlierRepair, isObsolete: boolean): ChosenRun | RepairRefusal {
  const { state, missing } = earlier;
  if (state === 'undo' || missing.length > 0) {
    return refuse(state === 'undo' ? 'undoing' : 'otherNodes', ...missing);
  }
  if (!isObsolete && hasServedSince(survey, earlier)) {
    return refuse('servedSince', earlier.plan.run);
  }
  // An API server can work with what it has cached of the former data, so its restart is never omitted.
  const isHarmless = ({ part, step }: PlannedStep) =>
    part === 'verification' || (step.kind === 'restartKubernetes' && state === 'final');
  const steps = selectRemainingSteps(earlier);
  return continueWith(survey, earlier, isObsolete ? steps.filter(isHarmless) : steps);
}

/** Milliseconds. Stopping all members takes less, and each writes its database once more when it ends. */
const maxStopTime = 5 * 60 * 1000;

/** Returns true if the cluster has taken writes after its restore was interrupted. Nobody has agreed to lose those. */
function hasServedSince({ machines }: Survey, { plan, state }: EarlierRepair): boolean {
  if (!plan.kept || state !== 'reversible') {
    return false;
  }
  const seen = BigInt(plan.seenRevision ?? plan.kept.revision);
  return machines.some(({ member, writtenAt = 0, journalWrittenAt = 0 }) => {
    const answer = member?.answer;
    if (answer && answer.revision <= seen) {
      return false;
    }
    return answer?.hasLeader || writtenAt > journalWrittenAt + maxStopTime;
  });
}

function continueWith({ machines }: Survey, { plan, hosts }: EarlierRepair, steps: readonly PlannedStep[]): ChosenRun {
  const reached = [...hosts].map(
    ([host, given]) => [host, machines.find(({ node }) => node.host === given) as Machine] as const,
  );
  return { run: { plan, steps, isNew: false, machines: new Map(reached) } };
}

function begin(
  { machines, broken }: Situation,
  plan: RepairPlan | RepairRefusal,
  more: Omit<ChosenRun, 'run'> = {},
): ChosenRun | RepairRefusal {
  if ('reason' in plan) {
    return plan;
  }
  const used = machines.filter(({ node }) => listNodes(plan).has(node.host));
  const steps = selectSteps(
    plan,
    planParts.filter(part => part !== 'undo'),
  );
  return {
    run: { plan, steps, isNew: true, machines: new Map(used.map(each => [each.node.host, each])) },
    broken,
    ...more,
  };
}

/** A different backup, or fewer machines, take the place of a repair that cannot be finished. */
async function decideRestore(
  survey: Survey,
  situation: Situation,
  path: string,
  earlier: EarlierRepair | undefined,
): Promise<ChosenRun | RepairRefusal> {
  const data = await prepareBackup(survey, path);
  if ('reason' in data) {
    return data;
  }
  const { kind, kept } = earlier?.plan ?? {};
  const same =
    kind === 'restore' &&
    kept?.revision === data.kept.revision &&
    kept.keys === data.kept.keys &&
    earlier?.state !== 'undone'
      ? earlier
      : undefined;
  const hasLostNode = same?.missing.some(host => situation.gone.includes(host));
  if (same && same.state !== 'finished' && !hasLostNode && !hasServedSince(survey, same)) {
    return decideRest(survey, same, false);
  }
  if (situation.machines.some(machine => hasObstacle(survey.diagnosis, machine))) {
    return refuse('obstacle');
  }
  const repeats = same?.state === 'reversible' ? undefined : same?.plan.run;
  return begin(situation, planNewCluster(situation, 'restore', data), { data, repeats });
}

async function decideByCause(survey: Survey, known: Situation): Promise<ChosenRun | RepairRefusal> {
  const { diagnosis } = survey;
  if (groupByData(diagnosis).length > 1) {
    return refuse('competing');
  }
  const situation = { ...known, broken: await findBroken(survey) };
  const certificates = planCertificates(situation);
  if (certificates) {
    return begin(situation, certificates);
  }
  const main = findRealAnswer(diagnosis);
  if (main?.hasLeader && main.alarms.length > 0) {
    return main.alarms.includes('CORRUPT') ? refuse('byHand') : decideFreeing(survey, known);
  }
  if (situation.broken.length + situation.gone.length === 0) {
    const unseen = (diagnosis.cluster.voters ?? diagnosis.cluster.members).filter(
      ({ node, answer }) => !node && !answer,
    );
    return unseen.length > 0 && !known.machines.some(each => hasObstacle(diagnosis, each))
      ? refuse('unaccounted', ...unseen.map(({ name }) => name))
      : refuse('byHand');
  }
  if (situation.machines.some(machine => hasObstacle(diagnosis, machine))) {
    return refuse('obstacle');
  }
  if (main?.hasLeader) {
    return begin(situation, planReplacement(situation, main));
  }
  // With a member list, a refusal needs no copy of the data.
  const checked = main && checkNewCluster(situation, 'survivors', []);
  const data = checked && 'reason' in checked ? checked : await prepareSurvivors(survey, situation);
  return 'reason' in data ? data : begin(situation, planNewCluster(situation, 'survivors', data), { data });
}

async function decideFreeing({ access, signal }: Survey, situation: Situation): Promise<ChosenRun | RepairRefusal> {
  const serving = situation.machines.filter(({ member }) => member?.answer?.hasLeader);
  const [first, ...others] = serving.map(({ node }) => node);
  if (!first) {
    return refuse('byHand');
  }
  const quotaBytes = Math.min(...serving.map(readQuota));
  const freeing = await freeSpaceChange(await access.openCluster([first, ...others], signal), { quotaBytes }, signal);
  const changes = { guards: [], reversible: [], final: [], undo: [] };
  const plan: RepairPlan = {
    run: situation.run,
    kind: 'space',
    targets: listHosts(serving),
    gone: [],
    ...changes,
    // Freeing space ends with a write to each member, so nothing has to run on a node that a repair does not know.
    ...planVerification({ ...situation, machines: serving.some(({ doubt }) => doubt) ? [] : serving }),
  };
  return begin(situation, plan, { freeing });
}
