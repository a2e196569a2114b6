import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import { isUnknownKubernetesRelease, minorRelease } from '#core/inspection/kubernetesReleases';
import type { FoundObjects } from '#core/inspection/leftoverReport';
import type { StoredResource } from '#core/inspection/storedVersions';
import { buildTable } from '#report/buildTable';
import { about } from '#report/buttons';
import { counted, gapText, notCurrentText, type ObjectsButton, otherRegistriesText } from '#report/foundObjects';
import { keysText, numberText, textLanguage } from '#report/messageText';
import {
  againAction,
  exportAction,
  prose,
  type ReportFinding,
  type ReportSection,
  type ReportView,
} from '#report/reportView';
import { dateTimeText } from '#report/timeText';
import { goodIfSeen } from '#report/verdict';
import { newestKubernetesText } from '../../newestReleaseTexts';
import { groupsOf, type Parts, partsOf, together, type UpgradeCheck } from './upgradeConcerns';
import {
  outdatedFinding,
  undefinedFinding,
  unknownFinding,
  unreadableFinding,
  unservedFinding,
  unusedFinding,
} from './upgradeFindings';

/** A cluster can have thousands of resources, and a page with a card for each would take seconds to draw. */
const maxFindings = 50;

/** Returns the text of a check. */
export function upgradeView(check: UpgradeCheck): ReportView<ObjectsButton> {
  const { name, stored, time, isPartial } = check;
  const { release, revision, keys } = stored;
  const parts = partsOf(stored);
  const groups = groupsOf(parts);
  const findingsFor = <Group extends readonly FoundObjects[]>(
    all: readonly Group[],
    describe: (group: Group) => ReportFinding,
  ) =>
    all.map(
      (group): ReportFinding<ObjectsButton> => ({
        ...describe(group),
        action: { id: 'showObjects', label: l10n.t('Show Objects…'), [about]: together(group) },
      }),
    );
  const findings = [
    ...findingsFor(groups.unreadable, each => unreadableFinding(each, check)),
    ...findingsFor(groups.undefinedVersions, undefinedFinding),
    ...findingsFor(parts.unknown.length > 0 ? [parts.unknown] : [], unknownFinding),
    ...findingsFor(groups.outdated, each => outdatedFinding(each, check)),
    ...findingsFor(groups.unservedVersions, each => unservedFinding(each, check)),
  ];
  // Objects that the user cannot read may have any version.
  const unused = stored.customResources.filter(({ unusedVersions }) => unusedVersions.length > 0 && !isPartial);
  const verdict = decideVerdict(check, parts);
  return {
    title: l10n.t('Kubernetes Upgrade to {release}', { release }),
    facts: [
      name,
      l10n.t('{keys} at revision {revision}', { keys: keysText(keys), revision: numberText(revision) }),
      dateTimeText(time, textLanguage),
    ],
    ...notice(check, verdict),
    verdict,
    sections: presentItems([
      findings.length > 0 && findingSection(findings),
      unused.length > 0 && {
        title: l10n.t('Custom Resources That Can Be Tidied Up'),
        text: prose(
          l10n.t(
            'No stored object uses these API versions, but the definitions still list them. Remove them from `status.storedVersions` before you remove the versions from a definition.',
          ),
        ),
        findings: unused.map(each => unusedFinding(each, check)),
      },
      stored.resources.length > 0 && versionTable(check),
    ]),
    actions: [
      { id: exportAction, label: l10n.t('Export…') },
      { id: againAction, label: l10n.t('Check Again…'), isRefresh: true },
    ],
  };
}

function findingSection(findings: readonly ReportFinding<ObjectsButton>[]): ReportSection<ObjectsButton> {
  const omitted = findings.length - maxFindings;
  const more = l10n.t('{count} more findings are omitted. Stored API Versions lists all resources.', {
    count: numberText(omitted),
  });
  return {
    title: l10n.t('Findings'),
    findings: findings.slice(0, maxFindings),
    ...(omitted > 0 && { items: [[more]] }),
  };
}

/** Returns what limits the whole report, unless the headline says it. */
function notice(check: UpgradeCheck, { detail }: ReportView['verdict']): Pick<ReportView, 'notice'> {
  const sentences = presentItems([
    check.isPartial && gapText('permissions'),
    ...checkGaps(check).filter(gap => !detail?.includes(gap)),
    !check.isCurrent && notCurrentText(),
  ]);
  return sentences.length > 0 ? { notice: [sentences.join(' ')] } : {};
}

/** Returns why an object that the user can read may not have been checked. */
export function checkGaps(check: UpgradeCheck): readonly string[] {
  const { stored, hasOtherRegistries } = check;
  return presentItems([
    hasOtherRegistries && otherRegistriesText(),
    (stored.isIncomplete || stored.withoutValue > 0) && gapText('file'),
    !stored.isAtOneRevision && l10n.t('The revision was compacted during the check, so objects can be missing.'),
    stored.hasUncompared &&
      l10n.t('Some custom resources were not checked, because their definitions are too many or cannot be read.'),
    isTooNew(check) && newestKubernetesText(),
    describeDowngrade(check),
  ]);
}

/** A cluster that is newer than the tables can have objects in API versions that they lack, whatever the target is. */
function isTooNew({ stored, current }: UpgradeCheck): boolean {
  return presentItems([stored.release, current]).some(isUnknownKubernetesRelease);
}

/** The tables say when an API version has ended, but not when it began. Returns undefined unless it is a downgrade. */
function describeDowngrade({ stored: { release }, current }: UpgradeCheck): string | undefined {
  return current !== undefined && minorRelease(release) < minorRelease(current)
    ? l10n.t('The nodes run {current}. etcdscope does not know which of their objects are too new for {release}.', {
        current,
        release,
      })
    : undefined;
}

/** Returns the worst thing that is true. */
function decideVerdict(
  check: UpgradeCheck,
  { unreadable, outdated, unknown, undefinedVersions }: Parts,
): ReportView['verdict'] {
  const { stored, isPartial, isCurrent } = check;
  const { release, resources } = stored;
  const sum = (counts: readonly { readonly count: number }[]) => counts.reduce((total, { count }) => total + count, 0);
  const objects = resources.reduce((total, { versions }) => total + sum(versions), 0) + sum(unknown);
  const isPart = isPartial || checkGaps(check).length > 0;
  if (objects === 0 && isPart) {
    const detail = l10n.t('The rest can have some that Kubernetes {release} cannot read.', { release });
    return {
      level: 'warning',
      sentence: l10n.t('No Kubernetes objects were found in the part that could be read'),
      detail,
    };
  }
  if (objects === 0) {
    const detail = l10n.t('Searched below /registry, and below other prefixes that contain namespaces or Secrets.');
    return { level: 'information', sentence: l10n.t('There are no Kubernetes objects here'), detail };
  }
  if (unreadable.length > 0) {
    return {
      level: 'bad',
      sentence: counted(sum(unreadable), l10n.t('Kubernetes {release} cannot read 1 object', { release }), count =>
        l10n.t('Kubernetes {release} cannot read {count} objects', { release, count }),
      ),
      detail: presentItems([
        l10n.t('Rewrite or delete them before the upgrade. Otherwise, every list of their resource will fail.'),
        unknown.length > 0 && l10n.t('Not checked: {count} objects.', { count: numberText(sum(unknown)) }),
      ]).join(' '),
    };
  }
  if (undefinedVersions.length > 0) {
    return {
      level: 'bad',
      sentence: counted(
        sum(undefinedVersions),
        l10n.t('1 object has an API version that its definition no longer has'),
        count => l10n.t('{count} objects have API versions that their definitions no longer have', { count }),
      ),
      detail: l10n.t('The API server cannot read them, in this release or any other.'),
    };
  }
  const unknownSentence = l10n.t('It is unknown whether Kubernetes {release} can read all objects', { release });
  if (isTooNew(check)) {
    const advice = l10n.t(
      'No object has an API version that is known to be unreadable. Update etcdscope, and check again.',
    );
    return { level: 'warning', sentence: unknownSentence, detail: `${newestKubernetesText()} ${advice}` };
  }
  const downgrade = describeDowngrade(check);
  if (downgrade !== undefined) {
    return { level: 'warning', sentence: unknownSentence, detail: downgrade };
  }
  if (unknown.length > 0) {
    return {
      level: 'warning',
      sentence: counted(sum(unknown), l10n.t('1 object could not be checked'), count =>
        l10n.t('{count} objects could not be checked', { count }),
      ),
      detail: l10n.t('Kubernetes {release} can read all others.', { release }),
    };
  }
  if (isPart) {
    return {
      level: 'warning',
      sentence: l10n.t('Only a part of the objects could be checked'),
      detail: l10n.t('Kubernetes {release} can read that part.', { release }),
    };
  }
  const everything = isCurrent
    ? l10n.t('Kubernetes {release} can read all API versions in etcd', { release })
    : l10n.t('Kubernetes {release} can read all API versions at this revision', { release });
  const upToDate = { sentence: everything, detail: l10n.t('No object has to be rewritten before the upgrade.') };
  return outdated.length > 0
    ? {
        level: 'information',
        sentence: everything,
        detail: l10n.t('Some are stored in API versions that it no longer serves. It converts them.'),
      }
    : goodIfSeen(isCurrent, upToDate, { ...upToDate, level: 'information' });
}

interface VersionRow {
  readonly resource: string;
  /** Absent for the objects whose version is unknown. */
  readonly apiVersion?: string;
  readonly count: number;
  readonly removedIn?: string | undefined;
}

function listVersions({ resource, versions, unknown }: StoredResource): readonly VersionRow[] {
  const rows = versions.map(version => ({ ...version, resource }));
  return unknown.count > 0 ? [...rows, { resource, count: unknown.count }] : rows;
}

function versionTable({ stored: { resources }, checkedOn }: UpgradeCheck): ReportSection {
  return {
    title: l10n.t('Stored API Versions'),
    isFolded: true,
    text: [l10n.t('Removals are known as of {date}.', { date: checkedOn })],
    table: buildTable(resources.flatMap(listVersions), [
      { title: l10n.t('Resource'), cell: ({ resource }) => [{ code: resource }] },
      {
        title: l10n.t('Stored as'),
        cell: ({ apiVersion }) => (apiVersion === undefined ? l10n.t('unknown') : [{ code: apiVersion }]),
      },
      { title: l10n.t('Objects'), cell: ({ count }) => numberText(count), isNumber: true },
      { title: l10n.t('No longer served in'), cell: ({ removedIn }) => removedIn ?? '' },
    ]),
  };
}
