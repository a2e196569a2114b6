/** Checks of the etcd versions that the members run. */

import { type Advisory, advisories, advisoriesCheckedOn, isAffectedByAdvisory } from '../../advisories';
import type { CheckResult, CheckStatus, Evaluation, MemberFinding } from '../../checkResult';
import {
  compareEtcdReleases,
  type EtcdRelease,
  isNewerThanKnownEtcd,
  isPrerelease,
  isUnknownEtcdRelease,
  oldestMaintained,
  oldestTolerated,
  parseEtcdRelease,
} from '../../etcdReleases';
import type { HealthFacts, MemberFacts } from '../../healthFacts';
import { findingOfStatus, firstProblem, gradeAgreement, worstStatus } from './checkTools';
import { defineCheck } from './defineCheck';

interface VersionsEqualMeasures {
  readonly versions: readonly string[];
}

/** Members run different versions only during an upgrade. */
export const versionsEqual = defineCheck({
  id: 'versionsEqual',
  theme: 'versions',
  area: 'security',
  isAboutExposure: false,
  appliesTo: ['etcd'],
  provesHealth: false,
  threatensService: false,
  isLasting: true,
  evaluate: ({ members }): Evaluation<VersionsEqualMeasures> => {
    const findings = findingsOf(members, () => ({ status: 'ok' }));
    const versions = versionsOf(findings);
    const status = gradeAgreement(versions);
    return {
      status,
      ...(status === 'unknown' ? firstProblem(findings) : { measured: { versions } }),
      members: findings,
    };
  },
});

interface UnlistedVersions {
  /** Pre-releases, and releases that are too new for the check; absent if there are none. */
  readonly unlisted?: readonly string[];
}

interface VersionSupportedMeasures extends UnlistedVersions {
  readonly versions: readonly string[];
}

export const versionSupported = defineCheck({
  id: 'versionSupported',
  theme: 'versions',
  area: 'security',
  isAboutExposure: false,
  appliesTo: ['etcd'],
  provesHealth: false,
  threatensService: false,
  isLasting: true,
  evaluate: ({ members }): Evaluation<VersionSupportedMeasures> => {
    const findings = findingsOf(members, (release, version) => ({ status: supportOf(release, version) }));
    return versionCheck(findings, { versions: versionsOf(findings) }, hasUnknownSupport);
  },
});

function supportOf(release: EtcdRelease, version: string): CheckStatus {
  if (compareEtcdReleases(release, oldestTolerated) < 0) {
    return 'critical';
  }
  if (compareEtcdReleases(release, oldestMaintained) < 0 || isPrerelease(version)) {
    return 'warning';
  }
  return isUnknownEtcdRelease(release) ? 'unknown' : 'ok';
}

/** A new patch release is maintained as long as its minor release is. */
function hasUnknownSupport(version: string): boolean {
  const release = parseEtcdRelease(version);
  return release !== undefined && (isPrerelease(version) || isUnknownEtcdRelease(release));
}

/** A pre-release can lack fixes that older minor releases already have. */
function hasUnknownDefects(version: string): boolean {
  return isPrerelease(version) || isNewerThanKnownEtcd(version);
}

interface VersionKnownBadMeasures extends UnlistedVersions {
  readonly advisories: readonly string[];
  /** Those advisories that matter only during a rare manual operation. */
  readonly notes: readonly string[];
  /** The date on which the list of advisories was last checked, as `YYYY-MM-DD`. */
  readonly checkedOn: string;
  /** Days since then. */
  readonly age: number;
}

/** Advisories that are only notes leave a member `ok`. */
export const versionKnownBad = defineCheck({
  id: 'versionKnownBad',
  theme: 'versions',
  area: 'security',
  isAboutExposure: false,
  appliesTo: ['etcd'],
  provesHealth: false,
  threatensService: false,
  isLasting: true,
  evaluate: (facts): Evaluation<VersionKnownBadMeasures> => {
    const found = new Set<Advisory>();
    const findings = findingsOf(facts.members, (release, version, member) => {
      const known = advisories.filter(
        advisory =>
          isAffectedByAdvisory(release, advisory) &&
          !(advisory.needsAuthentication && !mayHaveAuthentication(facts)) &&
          !(advisory.needsTls && !member.endpoint?.startsWith('https:')) &&
          !(advisory.needsSingleMember && facts.members.length > 1) &&
          !(advisory.needsSeveralMembers && facts.memberList.value?.length === 1),
      );
      for (const advisory of known) {
        found.add(advisory);
      }
      const statuses = known.map(({ severity }) => (severity === 'note' ? 'ok' : severity));
      return {
        status: worstStatus([...statuses, hasUnknownDefects(version) ? 'unknown' : 'ok']),
        details: known.map(({ id }) => id),
      };
    });
    const age = Math.max(0, Math.floor((facts.takenAt - Date.parse(advisoriesCheckedOn)) / day));
    const measured = {
      advisories: idsOf([...found]),
      notes: idsOf([...found].filter(({ severity }) => severity === 'note')),
      checkedOn: advisoriesCheckedOn,
      age,
    };
    return versionCheck(findings, measured, hasUnknownDefects);
  },
});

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
  judge: (release: EtcdRelease, version: string, member: MemberFacts) => VersionAnswer,
): readonly MemberFinding[] {
  return members
    .filter(({ isStarted }) => isStarted)
    .map(member =>
      findingOfStatus(member, value => {
        const version = value.version.slice(0, maxVersionCharacters);
        const release = parseEtcdRelease(version);
        if (!release) {
          return { status: 'unknown', details: [version] };
        }
        const { status, details = [] } = judge(release, version, member);
        return { status, details: [version, ...details] };
      }),
    );
}

const maxVersionCharacters = 60;

function versionsOf(findings: readonly MemberFinding[]): readonly string[] {
  return [...new Set(findings.flatMap(({ details }) => details?.[0] ?? []))].sort();
}

/** @param measured Omitted if no member has reported its version. */
function versionCheck<Measures>(
  findings: readonly MemberFinding[],
  measured: Measures,
  isUnlisted: (version: string) => boolean,
): CheckResult<Measures & UnlistedVersions> {
  const versions = versionsOf(findings);
  const unlisted = versions.filter(isUnlisted);
  const status = worstStatus(findings.map(finding => finding.status));
  return {
    // In the middle of an upgrade, the known members do not vouch for the others.
    status: status === 'ok' && unlisted.length > 0 ? 'unknown' : status,
    members: findings,
    ...(versions.length > 0
      ? { measured: { ...measured, ...(unlisted.length > 0 && { unlisted }) } }
      : firstProblem(findings)),
  };
}
