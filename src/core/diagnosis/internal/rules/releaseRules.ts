/** What follows from the release of a member, together with its ending or its data. */

import { minorNumberOf, minorReleaseOf } from '../../../base/version';
import { type Advisory, advisories, isAffectedByAdvisory } from '../../../health/advisories';
import { parseEtcdRelease } from '../../../health/etcdReleases';
import { isOlderRelease } from '../../../snapshot/snapshotDescription';
import { currentRun } from '../../diagnosedCluster';
import { type Evidence, evidenceWithoutLine } from '../../evidence';
import { isExplained, likely, type Rule } from '../../finding';
import { findMemberVersion } from '../../findingDetails';
import type { KnownMember } from '../../knownMember';
import { findExitLine, findLastSignal, listUnresolvedFaults, signalsOf } from '../../memberRun';

/** Returns the defect with which a release is known to end like this. If the release is unknown, any one counts. */
export function findDefect(version: string | undefined, { text }: Evidence): Advisory | undefined {
  const release = parseEtcdRelease(version ?? '');
  return advisories.find(each => each.ending?.pattern.test(text) && (!release || isAffectedByAdvisory(release, each)));
}

/** Returns the minor release that has written the data of a member, and what shows that. */
function findDataRelease({
  runs,
  files,
}: KnownMember): { readonly release: string; readonly line: Evidence } | undefined {
  const directory = files.find(each => each.directory?.release)?.directory;
  if (directory?.release) {
    return { release: directory.release, line: evidenceWithoutLine(directory.name) };
  }
  const [logged] = signalsOf(runs.at(-1), 'storedVersion');
  return logged?.detail ? { release: logged.detail, line: logged.last } : undefined;
}

/** An older release refuses newer data in many ways, and not all of them say so. */
export const olderThanData: Rule = ({ members, runStates }, earlier) =>
  members.flatMap(member => {
    const run = member.runs.at(-1);
    const minor = minorReleaseOf(findMemberVersion(member));
    const data = findDataRelease(member);
    const hasFailed = run ? runStates.get(member) === 'down' && !findLastSignal(run, 'ready') : !member.answer;
    const saysSo = signalsOf(run, 'fault').some(({ reason }) => reason !== 'unknown-error');
    if (
      !minor ||
      !data ||
      !isOlderRelease(minor, data.release) ||
      !hasFailed ||
      saysSo ||
      isExplained(earlier, member)
    ) {
      return [];
    }
    const lines = [findExitLine(run), findLastSignal(run, 'starting'), data.line];
    return likely('data-of-newer-release', [member], lines, { subject: data.release });
  });

/** etcd supports upgrades only to the next minor release. Data of an older one can end it in any way. */
export const skippedRelease: Rule = ({ members }, earlier) =>
  members.flatMap(member => {
    const run = currentRun(member);
    const [, minor = 0] = parseEtcdRelease(findMemberVersion(member) ?? '') ?? [];
    const data = findDataRelease(member);
    const dataMinor = minorNumberOf(data?.release);
    // A new cluster begins at 3.0.
    const isSkipped = dataMinor > 0 && minor - dataMinor > 1;
    const faults = listUnresolvedFaults(run);
    const endsUnexplained = faults.length > 0 && faults.every(({ reason }) => reason === 'unknown-error');
    const hasWorked = findLastSignal(run, 'ready', 'upgraded') !== undefined;
    if (!data || !isSkipped || !endsUnexplained || hasWorked || isExplained(earlier, member)) {
      return [];
    }
    const lines = [faults[0]?.last, findLastSignal(run, 'starting'), data.line];
    return likely('data-of-older-release', [member], lines, { subject: data.release });
  });
