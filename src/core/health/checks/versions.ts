/** Checks of the etcd versions that the members run. */
import type { HealthFacts, MemberFacts } from '../healthFacts';
import type { CheckMeasures, CheckOf, CheckStatus, MemberFinding } from '../healthReport';
import {
  type Advisory,
  advisories,
  advisoriesCheckedOn,
  compareReleases,
  isAffected,
  oldestMaintained,
  oldestTolerated,
  parseRelease,
  type Release,
} from './advisories';
import { type Check, findingOfStatus, firstProblem, gradeAgreement, worstStatus } from './checkTools';

/** Members run different versions only during an upgrade. */
export const versionsEqual: Check<'versionsEqual'> = ({ members }) => {
  const findings = findingsOf(members, () => ({ status: 'ok' }));
  const versions = versionsOf(findings);
  const status = gradeAgreement(versions);
  return {
    id: 'versionsEqual',
    theme: 'versions',
    status,
    ...(status === 'unknown' ? firstProblem(findings) : { measured: { versions } }),
    members: findings,
  };
};

export const versionSupported: Check<'versionSupported'> = ({ members }) => {
  const findings = findingsOf(members, release => ({ status: supportOf(release) }));
  return versionCheck('versionSupported', findings, { versions: versionsOf(findings) });
};

function supportOf(release: Release): CheckStatus {
  if (compareReleases(release, oldestMaintained) >= 0) {
    return 'ok';
  }
  return compareReleases(release, oldestTolerated) >= 0 ? 'warning' : 'critical';
}

/** Advisories that are only notes leave a member `ok`. */
export const versionKnownBad: Check<'versionKnownBad'> = facts => {
  const found = new Set<Advisory>();
  const findings = findingsOf(facts.members, (release, member) => {
    const known = advisories.filter(
      advisory =>
        isAffected(release, advisory) &&
        !(advisory.needsAuthentication && !mayHaveAuthentication(facts)) &&
        !(advisory.needsTls && !member.endpoint?.startsWith('https:')) &&
        !(advisory.needsSingleMember && facts.members.length > 1) &&
        !(advisory.needsSeveralMembers && facts.memberList.value?.length === 1),
    );
    for (const advisory of known) {
      found.add(advisory);
    }
    return {
      status: worstStatus(known.map(({ severity }) => (severity === 'note' ? 'ok' : severity)).concat('ok')),
      details: known.map(({ id }) => id),
    };
  });
  const age = Math.max(0, Math.floor((facts.takenAt - Date.parse(advisoriesCheckedOn)) / day));
  return versionCheck('versionKnownBad', findings, {
    advisories: idsOf([...found]),
    notes: idsOf([...found].filter(({ severity }) => severity === 'note')),
    checkedOn: advisoriesCheckedOn,
    age,
  });
};

const day = 24 * 60 * 60 * 1000;

function idsOf(found: readonly Advisory[]): readonly string[] {
  return found.map(({ id }) => id).sort();
}

function mayHaveAuthentication({ authentication }: HealthFacts): boolean {
  return authentication.value?.isEnabled !== false;
}

type VersionAnswer = Pick<MemberFinding, 'status' | 'details'>;

/** Returns a finding for each started member. Its first detail is the version, if the member reported one. */
function findingsOf(
  members: readonly MemberFacts[],
  judge: (release: Release, member: MemberFacts) => VersionAnswer,
): readonly MemberFinding[] {
  return members
    .filter(({ isStarted }) => isStarted)
    .map(member =>
      findingOfStatus(member, value => {
        const version = value.version.slice(0, maxVersionCharacters);
        const release = parseRelease(version);
        if (!release) {
          return { status: 'unknown', details: [version] };
        }
        const { status, details = [] } = judge(release, member);
        return { status, details: [version, ...details] };
      }),
    );
}

const maxVersionCharacters = 60;

function versionsOf(findings: readonly MemberFinding[]): readonly string[] {
  return [...new Set(findings.flatMap(({ details }) => details?.[0] ?? []))].sort();
}

/** @param measured Omitted if no member has reported its version. */
function versionCheck<Id extends 'versionSupported' | 'versionKnownBad'>(
  id: Id,
  findings: readonly MemberFinding[],
  measured: CheckMeasures[Id],
): CheckOf<Id> {
  return {
    id,
    theme: 'versions',
    status: worstStatus(findings.map(({ status }) => status)),
    members: findings,
    ...(versionsOf(findings).length > 0 ? { measured } : firstProblem(findings)),
  };
}
