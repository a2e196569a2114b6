/** What follows from the settings that etcd would refuse or ignore. */

import { currentRun, type DiagnosedCluster } from '../../diagnosedCluster';
import { type CauseId, certain, type Finding, likely, type RemarkId, type Rule, type SymptomId } from '../../finding';
import type { KnownMember } from '../../knownMember';
import { findLastSignal, listUnresolvedFaults, type Signal } from '../../memberRun';
import type { SettingProblem, SettingsJudgement } from '../../settingProblem';

/** The causes that have their own remedy. All other problems are `invalid-flags`. */
const ownCauses: Partial<Record<SettingProblem['id'], CauseId>> = {
  unknownFlag: 'unknown-flag',
  shadowed: 'env-shadows-flag',
};

const faultsOfSettings: readonly string[] = ['invalid-flags', 'unknown-flag', 'env-shadows-flag'];

/** Returns true if anything shows that a member has started before. */
function hasStartedBefore({ ids, runs, files }: KnownMember): boolean {
  return ids.size > 0 || files.some(({ directory }) => directory) || runs.some(run => findLastSignal(run, 'ready'));
}

/** Returns the line with which the last start of a member has failed, if its settings can be the reason. */
function findFailedStart(member: KnownMember): Signal | undefined {
  const run = currentRun(member);
  const endedEarly = run?.hasStart && run.id === undefined;
  return listUnresolvedFaults(run).find(
    ({ reason = '' }) => faultsOfSettings.includes(reason) || (endedEarly && reason === 'unknown-error'),
  );
}

/** Returns the problems with which a member cannot start, whichever release it has. */
function listRefusals(member: KnownMember, { problems, minors }: SettingsJudgement): readonly SettingProblem[] {
  const isFirstStart = !hasStartedBefore(member) || findFailedStart(member)?.reason === 'invalid-flags';
  const refused = problems.filter(
    ({ effect, isCommon }) => !isCommon && (effect === 'refused' || (effect === 'refusedWithoutData' && isFirstStart)),
  );
  const everywhere = refused.filter(({ isOfAllReleases }) => isOfAllReleases);
  if (everywhere.length > 0) {
    return everywhere;
  }
  return minors.every(minor => refused.some(problem => problem.minors.includes(minor))) ? refused : [];
}

function judgementsOf({ settings }: DiagnosedCluster, member: KnownMember): readonly SettingsJudgement[] {
  return settings.get(member) ?? [];
}

/** Findings with the same subject become one, for all members that have the problem. */
function subjectOf({ id, name, detail, minors }: SettingProblem): string {
  return `${id} ${name} ${detail} ${minors}`;
}

function findCauses(cluster: DiagnosedCluster, member: KnownMember): readonly Finding[] {
  const fault = findFailedStart(member);
  return judgementsOf(cluster, member).flatMap(judgement => {
    const finding = judgement.gaps.some(({ id }) => id === 'release') ? likely : certain;
    const refusals = listRefusals(member, judgement);
    return refusals.flatMap(problem => {
      const id = ownCauses[problem.id];
      if (id === undefined) {
        const logged = fault?.reason === 'invalid-flags' || fault?.reason === 'unknown-error' ? fault.last : undefined;
        return finding('invalid-flags', [member], [...problem.lines, logged], { problem, subject: subjectOf(problem) });
      }
      // One remedy corrects all settings of this kind. If the log names one, `ownFault` reports them.
      const same = refusals.filter(each => each.id === problem.id);
      const subject = problem.name.replace(/^--/, '');
      const lines = same.flatMap(each => each.lines);
      return problem === same[0] && fault?.reason !== id ? finding(id, [member], lines, { problem, subject }) : [];
    });
  });
}

/** The settings explain why the log of a member ends. */
export const refusedInLog: Rule = cluster =>
  cluster.members.filter(findFailedStart).flatMap(member => findCauses(cluster, member));

/** Nothing but its settings shows how a member is doing. */
function isOnlyInFiles({ runStates }: DiagnosedCluster, member: KnownMember): boolean {
  const state = runStates.get(member);
  return member.runs.length === 0 && (state === 'unknown' || state === 'down');
}

export const refusedInFiles: Rule = cluster =>
  cluster.members.filter(member => isOnlyInFiles(cluster, member)).flatMap(member => findCauses(cluster, member));

function isWarning({ effect, isOfAllReleases, isCommon }: SettingProblem): boolean {
  return effect === 'ignored' && isOfAllReleases && !isCommon;
}

function report<Id extends string>(id: Id, member: KnownMember, problem: SettingProblem): Finding<Id> {
  return certain(id, [member], problem.lines, { problem, subject: subjectOf(problem) });
}

/** These hold whatever else is wrong with a member. */
export const settingWarnings: Rule<SymptomId> = cluster =>
  cluster.members.flatMap(member =>
    judgementsOf(cluster, member).flatMap(judgement => {
      // A process that has passed its settings was started with different ones.
      const isCause = findFailedStart(member) !== undefined || isOnlyInFiles(cluster, member);
      const refusals = isCause ? [] : listRefusals(member, judgement);
      return [
        ...refusals.map(problem => report('next-start-refused', member, problem)),
        ...judgement.problems.filter(isWarning).map(problem => report('setting-ignored', member, problem)),
      ];
    }),
  );

/** What holds only for some releases, only without data, or for many members that work. */
export const settingRemarks: Rule<RemarkId> = cluster =>
  cluster.members.flatMap(member =>
    judgementsOf(cluster, member).flatMap(judgement => {
      const refusals = listRefusals(member, judgement);
      return judgement.problems
        .filter(problem => !isWarning(problem) && !refusals.includes(problem))
        .filter(({ id }) => (ownCauses[id] ?? 'none') !== findFailedStart(member)?.reason)
        .map(problem => report('setting-remark', member, problem));
    }),
  );
