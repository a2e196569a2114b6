/** Puts a cause or a symptom into words, for a diagnosis and for a repair. */

import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import type { Diagnosis } from '#core/diagnosis/diagnose';
import type { CauseId, Finding, SymptomId } from '#core/diagnosis/finding';
import { areOutvoted } from '#core/diagnosis/membership';
import { nameRun } from '#core/nodes/nodeStep';
import { comment, printSteps, untriedText } from '#report/printSteps';
import { type CauseText, type Words, wordsOf } from './causeText';
import { describeDefect, endingTexts } from './endingTexts';
import { hostCauseTexts } from './hostCauseTexts';
import { memberCauseTexts } from './memberCauseTexts';
import { isOneSided } from './nextRequest';
import { nodeCauseTexts } from './nodeCauseTexts';
import { type OtherText, symptomTexts } from './otherTexts';
import { programText } from './programTexts';
import { refusedRequestText } from './refusedRequestText';
import { makeRemedySafe } from './safeRemedy';
import { storedDataTexts } from './storedDataTexts';

const causeTexts: Readonly<Record<CauseId, (words: Words) => CauseText>> = {
  ...memberCauseTexts,
  ...hostCauseTexts,
  ...nodeCauseTexts,
  ...storedDataTexts,
  ...endingTexts,
  'program-error': programText,
  'request-refused': refusedRequestText,
};

/** A new member gets the data of the leader, so it must wait while that can be the wrong data. */
function chooseText(diagnosis: Diagnosis, cause: Finding): CauseText {
  const text = (cause.message ? programText : causeTexts[cause.id])(wordsOf(diagnosis, cause));
  if (isOneSided(diagnosis.cluster, cause)) {
    return {
      title: text.title,
      meaning: l10n.t(
        'This log shows only one side. Its own member can be the one that was restored or forced into a new cluster.',
      ),
      remedy: l10n.t('Change nothing until the other members have been diagnosed.'),
      danger: l10n.t('Do not empty a member before you know which side has the right data.'),
    };
  }
  const different = diagnosis.causes.find(({ id, members }) => id === 'data-inconsistent' && members.length > 0);
  const isUndecided = different && !areOutvoted(diagnosis.cluster, different.members);
  if (!isUndecided || !text.steps?.some(({ kind }) => kind === 'addMember')) {
    return text;
  }
  return {
    title: text.title,
    remedy: l10n.t('First decide which of the other members has the right data. A restore also repairs this member.'),
    danger: l10n.t('Do not replace it yet: it could get a copy of the wrong data.'),
  };
}

/** `commands` and `alternative` are blocks, each for one machine. */
export function describeCause(diagnosis: Diagnosis, cause: Finding) {
  const text = makeRemedySafe(diagnosis, cause, chooseText(diagnosis, cause));
  const { steps = [], commands = [], alternative } = text;
  const run = nameRun(diagnosis.cluster.now);
  const change = steps.find(({ kind }) => kind === 'stop' || kind === 'renewCertificates');
  return {
    ...text,
    meaning: [describeDefect(wordsOf(diagnosis, cause)), text.meaning].filter(Boolean).join(' '),
    remedy: [text.remedy, change && untriedText(change.node.system)].filter(Boolean).join(' '),
    commands: presentItems([...printSteps(steps, run), commands.length > 0 && commands.join('\n')]),
    alternative:
      alternative && printSteps(alternative.steps, run).map(block => `${comment(alternative.condition)}\n${block}`),
    title: cause.certainty === 'likely' ? l10n.t('Probably: {0}', text.title) : text.title,
    danger: text.danger ?? describeUsualDanger(diagnosis),
  };
}

function describeUsualDanger({ states }: Diagnosis): string {
  const isAnyDataWrong = [...states.values()].some(({ kind }) => kind === 'withoutData' || kind === 'diverged');
  return isAnyDataWrong
    ? l10n.t('Do not empty a data directory, restore a backup or use --force-new-cluster to fix this cause.')
    : l10n.t(
        'Do not empty a data directory, restore a backup or use --force-new-cluster: nothing shows that the data is the problem.',
      );
}

export function describeSymptom(diagnosis: Diagnosis, symptom: Finding<SymptomId>): OtherText {
  return symptomTexts[symptom.id](wordsOf(diagnosis, symptom));
}
