/** Runs the loop of a repair on the real nodes. */

import { setTimeout } from 'node:timers/promises';
import * as l10n from '@vscode/l10n';
import { type EtcdscopeError, throwIfAborted, throwIfUnexpected } from '#core/base/errors';
import { isAboutSpeed } from '#core/diagnosis/finding';
import { converge } from '#core/repair/converge';
import { isActionCoveredBy, type NextStep, type RepairAction, type RepairDecisions } from '#core/repair/nextAction';
import type { RepairRefusal } from '#core/repair/repairRefusal';
import { type RepairFailure, type RepairRun, runRepair } from '#core/repair/runRepair';
import type { ApplyContext, ChangeOutcome } from '../../clusterChange';
import { type GivenFacts, losesNoMore, type PreparedAction, prepareAction } from './prepareAction';
import { type NodeSession, type Survey, surveyNodes } from './surveyNodes';

/** What a person has seen and confirmed. */
export interface RepairProposal {
  readonly survey: Survey;
  readonly actions: readonly PreparedAction[];
  readonly end: RepairRefusal | 'healthy';
  readonly decisions: RepairDecisions;
  readonly given: GivenFacts;
}

export interface FailedRun {
  readonly run: RepairRun;
  readonly failure: RepairFailure;
}

/** Why a repair has ended before it could observe the cluster again. */
export type RepairStop =
  | FailedRun
  | { readonly freeing: ChangeOutcome }
  | { readonly error: EtcdscopeError }
  | { readonly next: NextStep };

export interface RepairResult {
  /** The runs that have made all their changes. */
  readonly done: readonly PreparedAction[];
  /** Set if the last of them could not prove that the cluster works. */
  readonly unproven: FailedRun | undefined;
  readonly survey: Survey;
  readonly stop: RepairStop;
}

export interface RunListener {
  /** Called before each step, and with `hasEnded` after the last one of a run. */
  onStep(run: RepairRun, index: number, hasEnded: boolean): void;
}

/** Milliseconds. A member logs a lost peer for about 15 s after it is back. */
const pauseMilliseconds = 8000;

export async function carryOutRepair(
  session: NodeSession,
  proposal: RepairProposal,
  context: ApplyContext & RunListener,
): Promise<RepairResult> {
  const { actions, end, decisions } = proposal;
  const done: PreparedAction[] = [];
  let unproven: FailedRun | undefined;
  let survey = proposal.survey;
  const carryOut = async (_: Survey, action: RepairAction): Promise<RepairStop | undefined> => {
    const prepared = await prepareAgain(session, proposal, survey, action);
    if (!('run' in prepared)) {
      return prepared;
    }
    const freeing = await freeSpace(prepared, context);
    if (freeing) {
      return { freeing };
    }
    const failed = await runSteps(session, prepared.run, context);
    if (failed && !isOnlyUnproven(failed)) {
      return failed;
    }
    // The next observation shows whether a further fault is the reason.
    unproven = failed;
    done.push(prepared);
    return undefined;
  };
  try {
    const course = { actions: actions.map(({ action }) => action), end };
    const { end: last } = await converge(course, survey, decisions, {
      observe: async () => {
        survey = await surveyNodes(session, decisions.gone);
        return survey;
      },
      carryOut,
      pause: () => setTimeout(pauseMilliseconds, undefined, session).catch(() => throwIfAborted(session.signal)),
      isSettled,
    });
    return { done, unproven, survey, stop: typeof last === 'object' && 'stop' in last ? last.stop : { next: last } };
  } catch (error) {
    throwIfUnexpected(error);
    return { done, unproven, survey, stop: { error } };
  }
}

export function isSettled({ diagnosis, machines }: Survey): boolean {
  return diagnosis.causes.every(isAboutSpeed) && machines.every(({ kubectl }) => kubectl?.isSuccess !== false);
}

function isOnlyUnproven({ run, failure }: FailedRun): boolean {
  return run.steps[failure.index]?.part === 'verification' && !failure.error;
}

/** The first action was prepared for the plan. A later one was prepared from a prediction, so it is prepared again. */
async function prepareAgain(
  session: NodeSession,
  { survey: first, actions, given }: RepairProposal,
  survey: Survey,
  action: RepairAction,
): Promise<PreparedAction | { readonly next: NextStep }> {
  const confirmed = actions.find(each => isActionCoveredBy(each.action, action)) as PreparedAction;
  if (survey === first) {
    return confirmed;
  }
  const fresh = await prepareAction(session, survey, survey.cluster, action, given);
  if ('reason' in fresh) {
    return { next: fresh };
  }
  return losesNoMore(confirmed, fresh) ? fresh : { next: action };
}

/** Returns the outcome if the space was not freed. */
async function freeSpace({ freeing }: PreparedAction, context: ApplyContext): Promise<ChangeOutcome | undefined> {
  if (!freeing) {
    return undefined;
  }
  if (!freeing.apply) {
    const { sentence, detail } = freeing.view().verdict;
    return { level: 'bad', sentence: `${sentence}.`, note: detail };
  }
  const { signal, warn, writer } = context;
  warn?.(l10n.t('Compacting, defragmenting each member, and disarming the alarm…'));
  const outcome = await freeing.apply({ signal, warn, writer });
  return outcome.level === 'bad' || signal?.aborted ? outcome : undefined;
}

export async function runSteps(
  { access, signal }: NodeSession,
  run: RepairRun,
  { onStep }: RunListener,
): Promise<FailedRun | undefined> {
  const failure = await runRepair(run, {
    lockNode: host => access.openShell(host, true, signal),
    onStep: index => onStep(run, index, false),
  });
  onStep(run, failure?.index ?? run.steps.length, true);
  return failure && { run, failure };
}
