/**
 * Makes an action ready to be carried out: its data, its steps, and the checks that require asking. Nothing here
 * changes a node.
 */

import type { Peer } from '#core/nodes/nodeSetup';
import type { NodeShell } from '#core/nodes/nodeShell';
import { isPreflightStep, nameRun } from '#core/nodes/nodeStep';
import { canCarryOutRepair } from '#core/repair/earlierRepair';
import { askGoneMachine, type MachineAnswer } from '#core/repair/goneMachines';
import { isObservedHealthy, type RepairAction, restoresBackup } from '#core/repair/nextAction';
import {
  isNameOf,
  isOnNode,
  isSamePeer,
  labelPeer,
  listSetups,
  type ObservedCluster,
} from '#core/repair/observedCluster';
import { addUnseenMembers, planAction, planNewCluster } from '#core/repair/planRepair';
import { type RepairRefusal, refuseRepair } from '#core/repair/repairRefusal';
import {
  beginRepairRun,
  continueRepairRun,
  type RepairRun,
  runNodeStep,
  selectRemainingSteps,
} from '#core/repair/runRepair';
import type { Button } from '#report/buttons';
import type { PlanChange } from '../../maintenance/operations/changeOfPlan';
import { freeSpaceChange } from '../../maintenance/operations/freeSpaceCapability';
import { prepareSurvivors, type RebuiltData } from './prepareData';
import type { NodeSession, Survey } from './surveyNodes';

export interface PreparedAction {
  readonly action: RepairAction;
  readonly run: RepairRun;
  readonly data?: RebuiltData;
  /** The run that has already restored the same backup. */
  readonly repeats?: string | undefined;
  /** The machines that are declared gone, but that this machine could not ask. */
  readonly notAsked?: readonly Peer[];
  /** Comes first, in a plan without other changes. */
  readonly freeing?: PlanChange<Button>;
}

/** What the user has given. */
export interface GivenFacts {
  readonly gone: readonly string[];
  readonly backup: RebuiltData | undefined;
}

/** @param cluster That of the survey, or one that is predicted from it. */
export async function prepareAction(
  session: NodeSession,
  survey: Survey,
  cluster: ObservedCluster,
  action: RepairAction,
  given: GivenFacts,
): Promise<PreparedAction | RepairRefusal> {
  const prepared = await planRun(session, survey, cluster, action, given);
  if ('reason' in prepared) {
    return prepared;
  }
  if (!canCarryOutRepair(prepared.run.plan)) {
    return refuseRepair('byHand');
  }
  const failed = await tryChecks(session, prepared.run);
  if (failed) {
    return failed;
  }
  const checked = await checkGone(session, prepared.run, given.gone);
  return 'reason' in checked ? checked : { ...prepared, ...checked };
}

/** Runs the checks of a run that only read, so that the plan does not promise what its own steps would refuse. */
async function tryChecks(
  { openShell }: NodeSession,
  { plan, steps, nodes }: RepairRun,
): Promise<RepairRefusal | undefined> {
  const checks = steps.map(({ step }) => step).filter(isPreflightStep);
  for (const step of new Map(checks.map(each => [`${each.kind} ${each.node.host}`, each])).values()) {
    const host = nodes.get(step.node.host)?.host ?? step.node.host;
    const { isSuccess, output } = await runNodeStep(step, plan.run, await openShell(host));
    if (!isSuccess) {
      return { ...refuseRepair('failedCheck', host), subject: output };
    }
  }
  return undefined;
}

async function planRun(
  session: NodeSession,
  survey: Survey,
  cluster: ObservedCluster,
  action: RepairAction,
  { gone, backup }: GivenFacts,
): Promise<PreparedAction | RepairRefusal> {
  const { journals } = survey;
  const { kind, continues } = action;
  if (continues) {
    return {
      action,
      run: continueRepairRun(continues, selectRemainingSteps(continues, isObservedHealthy(cluster)), journals),
    };
  }
  if (kind !== 'restore' && kind !== 'survivors') {
    const run = beginRepairRun(planAction(cluster, action, nameRun()), journals);
    // What a compaction frees can be measured only in the cluster as it is.
    const isMeasured = kind === 'space' && cluster === survey.cluster;
    return isMeasured ? { action, run, freeing: await planFreeing(session, action) } : { action, run };
  }
  const data = backup ?? (await prepareSurvivors(session, survey, action.targets));
  if ('reason' in data) {
    return data;
  }
  const complete = addUnseenMembers(cluster, action, data, gone);
  const plan = 'reason' in complete ? complete : planNewCluster(cluster, complete, data, nameRun());
  if ('reason' in plan) {
    return plan;
  }
  return {
    action,
    run: beginRepairRun(plan, journals),
    data,
    repeats: backup && findSameRestore(survey.cluster, backup),
  };
}

function findSameRestore({ earlier }: ObservedCluster, { kept }: RebuiltData): string | undefined {
  const hasStarted = earlier && ['final', 'verification', 'finished'].includes(earlier.state);
  return hasStarted && restoresBackup(earlier, kept) ? earlier.plan.run : undefined;
}

async function planFreeing({ access, signal }: NodeSession, { targets }: RepairAction): Promise<PlanChange<Button>> {
  const [first, ...others] = listSetups(targets);
  const quotaBytes = Math.min(...targets.filter(isOnNode).map(({ node }) => node.quotaBytes));
  const source = await access.openCluster([first as NonNullable<typeof first>, ...others], signal);
  return freeSpaceChange(source, { quotaBytes }, signal);
}

/**
 * Returns a refusal if a machine that is declared gone answers a survivor or this machine; otherwise, those that this
 * machine could not ask.
 */
async function checkGone(
  { access, signal, openShell }: NodeSession,
  { plan, steps, nodes }: RepairRun,
  words: readonly string[],
): Promise<RepairRefusal | { readonly notAsked: readonly Peer[] }> {
  const checks = steps.map(({ step }) => step).filter(step => step.kind === 'requireGone');
  const survivors = checks.map(({ node }) => node);
  const shells: NodeShell[] = [];
  for (const { host } of survivors) {
    shells.push(await openShell(nodes.get(host)?.host ?? host));
  }
  let failed: RepairRefusal | undefined;
  const ask = async (peer: Peer): Promise<MachineAnswer> => {
    const sshHosts = new Set([...words, ...access.hosts].filter(word => isNameOf(word, peer)));
    const [here, ...onSurvivors] = await Promise.all([
      askGoneMachine(peer, [...sshHosts], survivors, access, signal),
      ...checks.map((step, index) =>
        runNodeStep({ ...step, peerUrls: [peer.peerUrl] }, plan.run, shells[index] as NodeShell),
      ),
    ]);
    // A check that could not run has heard no answer.
    const index = onSurvivors.findIndex(({ isSuccess, output }) => !isSuccess && !output.includes(' answers on port '));
    if (index >= 0) {
      failed = {
        ...refuseRepair('failedCheck', survivors[index]?.host ?? ''),
        subject: onSurvivors[index]?.output ?? '',
      };
    }
    return onSurvivors.every(({ isSuccess }) => isSuccess) ? here : 'answers';
  };
  const gone = plan.gone.filter(peer => checks[0]?.peerUrls.some(peerUrl => isSamePeer(peer, { ...peer, peerUrl })));
  const answers = await Promise.all(gone.map(ask));
  if (failed) {
    return failed;
  }
  const answering = gone.filter((_, index) => answers[index] === 'answers');
  if (answering.length > 0) {
    return refuseRepair('notGone', ...answering.map(labelPeer));
  }
  return { notAsked: gone.filter((_, index) => answers[index] === 'notAsked') };
}

/** Returns true if a run can discard writes. */
export function losesWrites({ run: { plan, steps } }: PreparedAction): boolean {
  const discards = plan.kept !== undefined || (plan.discards?.length ?? 0) > 0;
  return discards && steps.some(({ part }) => part === 'reversible');
}

/**
 * Returns a word for each surprise in a run that loses writes. They lengthen its confirmation, so that a prepared
 * command does not pass.
 */
export function listSurprises(prepared: PreparedAction): readonly string[] {
  const { data, repeats, notAsked = [] } = prepared;
  const words = [
    notAsked.length > 0 && 'not-asked',
    data?.isOfOtherCluster && 'other-cluster',
    data?.findings.some(({ level }) => level === 'bad') && 'incomplete',
    repeats && `again-${repeats}`,
  ];
  return losesWrites(prepared) ? words.filter(word => typeof word === 'string') : [];
}

/** Returns true if an action, as it is prepared now, loses no more than it did when a person confirmed it. */
export function losesNoMore(confirmed: PreparedAction, fresh: PreparedAction): boolean {
  const keptRevision = ({ run }: PreparedAction) => run.plan.kept?.revision ?? 0;
  return (
    keptRevision(fresh) >= keptRevision(confirmed) &&
    listSurprises(fresh).every(word => listSurprises(confirmed).includes(word)) &&
    fresh.run.plan.gone.every(peer => confirmed.run.plan.gone.some(other => isSamePeer(peer, other)))
  );
}
