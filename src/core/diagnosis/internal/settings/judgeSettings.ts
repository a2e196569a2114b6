/** Judges the files of a member as its release of etcd would, or as each release would if that is unknown. */

import { groupBy, presentItems } from '../../../base/collections';
import { parseEtcdRelease } from '../../../health/etcdReleases';
import { findMemberVersion } from '../../findingDetails';
import type { KnownMember } from '../../knownMember';
import type { FoundProblem, SettingsGap, SettingsJudgement } from '../../settingProblem';
import type { ReadFile } from '../readDiagnostics';
import {
  advertisedClientUrls,
  certificateFiles,
  discovery,
  firstStart,
  hosts,
  sharedPorts,
  urlForms,
} from './addressChecks';
import { newestPatches } from './etcdSettings.generated';
import { type Launch, listLaunches } from './launches';
import type { Check } from './settingQuestions';
import type { Release } from './settingTables';
import { takeSettings } from './takeSettings';
import {
  compaction,
  experiments,
  featureGates,
  logOutputs,
  otherChoices,
  parsedChoices,
  timeouts,
  tlsVersionsAndCiphers,
} from './valueChecks';

const parserChecks: readonly Check[] = [urlForms, parsedChoices, featureGates];

const startChecks: readonly Check[] = [
  ...parserChecks,
  otherChoices,
  logOutputs,
  experiments,
  hosts,
  discovery,
  timeouts,
  advertisedClientUrls,
  tlsVersionsAndCiphers,
  certificateFiles,
  sharedPorts,
  compaction,
  firstStart,
];

/** For one command. What etcd refuses comes first. */
const maxProblems = 20;
/** A folder can have any number of copies. */
const maxLaunches = 10;

/** @param files All files, one of which can be the output of `etcd --version`. */
export function judgeSettings(member: KnownMember, files: readonly ReadFile[]): readonly SettingsJudgement[] {
  // The probe of a node hides values and rewrites lines, so its copies are not what etcd reads.
  const own = member.files.filter(
    ({ name, settings }) => settings && !(member.node && name.startsWith(member.node.folder)),
  );
  const launches = listLaunches(own.flatMap(({ source }) => source ?? [])).slice(0, maxLaunches);
  const version = findMemberVersion(member) ?? findPrintedVersion(member.files) ?? findPrintedVersion(files);
  const judged = launches.map(launch => judgeLaunch(launch, launch.version ?? version));
  const gaps = [...new Set(own.map(({ name }) => name))]
    .filter(name => !launches.some(({ sources }) => sources.some(({ file }) => file === name)))
    .map((name): SettingsGap => ({ id: 'form', name }));
  return gaps.length > 0 ? [...judged, { files: [], version, minors: [], problems: [], gaps }] : judged;
}

function findPrintedVersion(files: readonly ReadFile[]): string | undefined {
  const [only, second] = new Set(files.flatMap(({ printedVersion }) => printedVersion ?? []));
  return second === undefined ? only : undefined;
}

function listReleases(version: string | undefined): readonly Release[] {
  const [major, minor = 0, patch = 0] = parseEtcdRelease(version ?? '') ?? [];
  if (major === undefined) {
    return Array.from(newestPatches, ([each, newest]) => ({ minor: each, patch: newest }));
  }
  return major === 3 && newestPatches.has(minor) ? [{ minor, patch }] : [];
}

function judgeLaunch(launch: Launch, version: string | undefined): SettingsJudgement {
  const releases = listReleases(version);
  const results = releases.map(release => judgeInRelease(launch, release));
  const found = results.flatMap(({ problems, minor }) => problems.map(problem => ({ problem, minor })));
  const same = groupBy(found, ({ problem: { id, name, lines } }) => `${id} ${name} ${lines[0]?.line}`);
  const problems = [...same.values()].flatMap(group => {
    const minors = [...new Set(group.map(({ minor }) => minor))];
    const newest = group.findLast(({ minor }) => minor === minors.at(-1))?.problem;
    return newest ? { ...newest, minors, isOfAllReleases: minors.length === releases.length } : [];
  });
  const isBeyondTables = releases.every(({ minor, patch }) => patch > (newestPatches.get(minor) ?? 0));
  const invalid = launch.sources.filter(source => 'syntaxError' in source).map(({ file }) => file);
  const valid = launch.sources.map(({ file }) => file).filter(file => !invalid.includes(file));
  return {
    files: releases.length > 0 ? valid : [],
    version: parseEtcdRelease(version ?? '') && version,
    minors: releases.map(({ minor }) => minor),
    problems: problems
      .sort((a, b) => Number(a.effect === 'ignored') - Number(b.effect === 'ignored'))
      .slice(0, maxProblems),
    gaps: presentItems<SettingsGap>([
      isBeyondTables && { id: 'release', name: version ?? '' },
      ...launch.gaps,
      ...invalid.map(name => ({ id: 'syntax', name }) as const),
      ...[...new Set(results.flatMap(({ unknown }) => unknown))].map(name => ({ id: 'value', name }) as const),
    ]),
  };
}

function judgeInRelease(launch: Launch, release: Release) {
  const { given, flags, problems: ofReading } = takeSettings(launch, release);
  const problems = presentItems<FoundProblem>([
    ...ofReading,
    ...launch.problems,
    ...(flags ? parserChecks.flatMap(check => check(flags)) : []),
    ...startChecks.flatMap(check => check(given)),
  ]);
  const unknown = [...given.values.values()]
    .filter(({ value, written }) => value === undefined && !problems.some(({ name }) => name === written))
    .map(({ written }) => written);
  return { minor: release.minor, problems, unknown };
}
