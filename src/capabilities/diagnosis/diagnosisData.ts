import type { Diagnosis } from '#core/diagnosis/diagnose';
import type { Finding } from '#core/diagnosis/finding';
import { knownMemberId } from '#core/diagnosis/knownMember';
import { wordsOf } from './causeText';
import { listJudgements } from './checkedSettings';
import { describeCause } from './describeCause';
import { decideVerdict } from './diagnosisVerdict';
import { directoriesOf } from './directorySection';
import { chooseRequest } from './nextRequest';
import { nodeData } from './nodeSection';
import { remarkTexts, symptomTexts } from './otherTexts';
import { findOfferFor, findRepairOffers } from './repairOffer';

/** Returns a diagnosis as data. docs/reference/diagnosis.md describes it. */
export function diagnosisData(diagnosis: Diagnosis): object {
  const { cluster, causes, symptoms, remarks, unread } = diagnosis;
  const repair = findRepairOffers(diagnosis);
  const request = chooseRequest(diagnosis);
  const dataOf = ({ id, members, certainty, evidence, problem }: Finding<string>) => ({
    id,
    members: members.map(({ name }) => name),
    certainty,
    setting: problem && {
      problem: problem.id,
      name: problem.name,
      effect: problem.effect,
      releases: problem.minors.map(minor => `3.${minor}`),
    },
    evidence: evidence.map(({ file, line, text }) => ({ file, line, text })),
  });
  return {
    verdict: decideVerdict(diagnosis, repair),
    request: request && { id: request.id, title: request.sentence, command: request.command },
    repairs: repair.offers.map(({ title, condition, command }) => ({ title, condition, command })),
    repairBlocker: repair.blocker?.join('. '),
    causes: causes.map(cause => {
      const { title, meaning, remedy, commands, alternative, danger } = describeCause(diagnosis, cause);
      return {
        ...dataOf(cause),
        title,
        meaning: meaning || undefined,
        remedy,
        repair: findOfferFor(repair, cause)?.command,
        commands,
        alternative,
        danger,
      };
    }),
    symptoms: symptoms.map(each => ({ ...dataOf(each), ...symptomTexts[each.id](wordsOf(diagnosis, each)) })),
    remarks: remarks.map(each => ({ ...dataOf(each), ...remarkTexts[each.id](wordsOf(diagnosis, each)) })),
    errors: diagnosis.errors.map(({ file, line, text, count }) => ({ file, line, text, count })),
    quorum: cluster.quorum,
    members: cluster.members.map(member => ({
      name: member.name,
      id: knownMemberId(member),
      state: diagnosis.states.get(member)?.kind ?? 'removed',
      version: member.answer?.version ?? member.runs.at(-1)?.version,
      ...nodeData(member),
    })),
    dataDirectories: directoriesOf(cluster).map(({ name, member, problem = null, release, log }) => ({
      name,
      member,
      problem,
      release,
      lastIndex: log?.lastIndex,
      lastTerm: log?.lastTerm,
    })),
    checkedSettings: listJudgements(cluster).map(({ files, version, gaps }) => ({ files, version, notChecked: gaps })),
    notUsed: unread.map(({ name, reason }) => ({ file: name, reason })),
  };
}
