/** How a repair has ended, in words. */

import * as l10n from '@vscode/l10n';
import { hasCode } from '#core/base/errors';
import { isAboutSpeed } from '#core/diagnosis/finding';
import { distributionOf } from '#core/nodes/distributions';
import { isAction } from '#core/repair/nextAction';
import { labelPeer } from '#core/repair/observedCluster';
import type { RepairPlan } from '#core/repair/repairPlan';
import { numberTexts, shortened } from '#report/messageText';
import { nameCommand } from '#report/nameCommand';
import { describeNodeStep } from '#report/nodeStepTexts';
import type { ChangeOutcome, Lines } from '../../clusterChange';
import { describeCause } from '../describeCause';
import { reasonText } from '../unreadSection';
import type { FailedRun, RepairProposal, RepairResult } from './carryOutRepair';
import { lastLines } from './describeRefusal';
import { describeAction, listNames, type RepairRequest } from './repairCommand';
import { goneWarning, keptFilesText, quotaWarning, summarizeRefusal } from './repairView';

const asNote = (lines: Lines) => ['', ...lines.filter(Boolean)].join('\n  ');

export function undoneOutcome(): ChangeOutcome {
  return {
    level: 'good',
    sentence: l10n.t('The repair is undone: the members have their former data and settings.'),
    note: l10n.t('Any fault from before is still there.'),
  };
}

export function outdatedOutcome(): ChangeOutcome {
  return {
    level: 'bad',
    sentence: l10n.t('Nothing was changed: a different repair has run since this plan was made.'),
  };
}

/** It is good only if the last observation shows a healthy cluster. */
export function repairOutcome(result: RepairResult, proposal: RepairProposal, request: RepairRequest): ChangeOutcome {
  const { done, stop, survey, unproven } = result;
  const counts = numberTexts({ done: done.length, parts: proposal.actions.length });
  const progress = done.length > 0 && l10n.t('{done} of {parts} parts of the plan are done.', counts);
  const rest = (sentence: string, ...lines: Lines): ChangeOutcome => ({
    level: 'bad',
    sentence,
    note: asNote([proposal.actions.length > 1 && progress, ...lines, ...listAfterwards(result)]),
  });
  if ('failure' in stop) {
    const { sentence, note } = failureOutcome(stop);
    return rest(sentence, note?.trim());
  }
  if ('freeing' in stop) {
    return rest(stop.freeing.sentence, stop.freeing.note);
  }
  if ('error' in stop) {
    const sentence = l10n.t('The repair has stopped, and the state of the cluster is unknown.');
    return rest(sentence, describeInterruption(stop.error), l10n.t('Run the same command again.'));
  }
  const { next } = stop;
  if (isAction(next)) {
    return rest(
      l10n.t('The cluster is not repaired yet: it requires more than the plan has named.'),
      l10n.t('Next: {0}. Run the same command without --yes to see that plan.', describeAction(next)),
    );
  }
  if (next !== 'healthy') {
    return rest(l10n.t('The cluster is not repaired yet.'), summarizeRefusal(survey, next, request));
  }
  if (unproven) {
    const { sentence, note } = failureOutcome(unproven);
    return rest(sentence, note?.trim());
  }
  return judgeHealthy(result);
}

function judgeHealthy(result: RepairResult): ChangeOutcome {
  const { diagnosis, machines } = result.survey;
  const note = asNote(listAfterwards(result));
  const cause = diagnosis.causes.find(each => !isAboutSpeed(each));
  if (cause) {
    const { title } = describeCause(diagnosis, cause);
    return { level: 'warning', sentence: l10n.t('All members serve, but a cause remains: {0}.', title), note };
  }
  const failing = machines.find(({ kubectl }) => kubectl?.isSuccess === false);
  if (failing) {
    const sentence = l10n.t('All members serve, but kubectl does not work on {0}.', shortened(failing.node.host));
    return { level: 'bad', sentence, note };
  }
  return { level: 'good', sentence: describeProof(result.done.at(-1)?.run.plan), note };
}

function describeProof(plan: RepairPlan | undefined): string {
  const hasStep = (kind: string) => plan?.verification.some(step => step.kind === kind);
  if (!hasStep('requireAgreement')) {
    return l10n.t('Repaired: all members serve.');
  }
  return hasStep('awaitKubectl')
    ? l10n.t('Repaired: the members agree, a write succeeds, and kubectl works.')
    : l10n.t('Repaired: the members agree, and a write succeeds.');
}

/** Returns what the user must know about the runs that are done. */
function listAfterwards({ done }: RepairResult): Lines {
  const plans = done.map(({ run }) => run.plan);
  return [
    ...done.map(({ action }) => quotaWarning(action)),
    plans.length > 0 && keptFilesText(plans),
    ...plans.map(goneWarning),
    ...plans.map(adviseOnJoining),
  ];
}

function adviseOnJoining({ gone, guards, final }: RepairPlan): string | undefined {
  const [peer] = gone;
  const node = [...guards, ...final][0]?.node;
  const command = peer && node && distributionOf(node).execution?.writeJoinCommand(peer);
  if (!command) {
    return undefined;
  }
  const names = { names: listNames(gone.map(labelPeer)), host: shortened(node.host), command };
  if (distributionOf(node).isPlainEtcd) {
    return l10n.t('To add a machine in place of {names}, run this on {host}, and follow its output: {command}', names);
  }
  return l10n.t(
    'To add a machine in place of {names}, first delete its Node from Kubernetes, if it has one. Then run this on {host}, and follow its output: {command}',
    names,
  );
}

export function failureOutcome({ run, failure: { index, output = '', error } }: FailedRun): ChangeOutcome {
  const { part, step } = run.steps[index] ?? {};
  if (!part || !step) {
    return outdatedOutcome();
  }
  const untouched = l10n.t('This part has stopped no member, and has changed no data.');
  const halfway = l10n.t('Members can be stopped. Run the same command again to continue, or add --undo.');
  const state = {
    preparation: untouched,
    guards: run.isNew ? `${untouched} ${l10n.t('Run {0} to see what to do.', nameCommand('diagnose'))}` : halfway,
    reversible: halfway,
    final: l10n.t(
      'The repair is not finished: data was changed, and members or API servers can be stopped. Run the same command again, once any reason above is removed. To give it up, add --abandon.',
    ),
    verification: l10n.t(
      'All changes were made, but the cluster is not proven to work. Run {0}.',
      nameCommand('diagnose'),
    ),
    undo: step.kind === 'requireUnused' ? l10n.t('Nothing was undone.') : l10n.t('Finish it with --undo.'),
  }[part];
  return {
    level: 'bad',
    sentence: l10n.t('Stopped at "{0}" on {1}.', describeNodeStep(step), shortened(step.node.host)),
    note: asNote([...(error ? [describeInterruption(error)] : lastLines(output)), state]),
  };
}

/** The usual sentence for a cancellation says that nothing was changed. */
function describeInterruption(error: unknown): string {
  return hasCode(error, 'cancelled') ? l10n.t('The run was canceled.') : reasonText(error);
}
