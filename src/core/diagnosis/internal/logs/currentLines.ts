/**
 * Decides which lines of the programs around etcd are current: neither outdated by their own log, nor contradicted by a
 * member.
 */
import { groupBy } from '../../../base/collections';
import type { NodeProfile } from '../../../nodes/nodeProfile';
import type { Evidence } from '../../evidence';
import { elapsedBetween, hour, isAfter, minute, second } from '../../evidence';
import type { KnownMember } from '../../knownMember';
import type { MemberRun, Signal } from '../../memberRun';
import { findLastSignal, maxExcerptLines, signalsOf } from '../../memberRun';
import type { ProgramMessageId } from '../../programMessages';
import { findProgramMessage, programMessages } from '../../programMessages';
import { folderOf, isDumpOfObjects } from '../bundleLayouts';
import type { ReadFile } from '../readDiagnostics';

/** A signal of a program other than etcd. */
export interface Report extends Signal {
  /** Empty if it is unknown. */
  readonly program: string;
  readonly isCurrent: boolean;
}

/** The kubelet waits up to 5 min between two starts, and a program that ends logs nothing in between. */
export const maxPause = 6 * minute;
/** Logs can be in different time zones, which are between half an hour and 14 hours from UTC. */
const minZoneOffset = 25 * minute;
const maxZoneOffset = 15 * hour;

/** What a client gets from an etcd that is down. A wrong certificate or request fails with a healthy one too. */
const outages: readonly Signal['reason'][] = ['refused', 'timeout', 'closed', 'cut', 'silent', 'noAnswer'];

/** @param serving The members that have a leader. */
export function judgeReports(
  files: readonly ReadFile[],
  members: readonly KnownMember[],
  serving: readonly KnownMember[],
): readonly Report[] {
  const areAllServing =
    serving.length > 0 && members.every(member => member.runs.length === 0 || serving.includes(member));
  const signsOfHealth = areAllServing
    ? serving.flatMap(({ runs }) => signalsOf(runs.at(-1), 'ready', 'elected', 'compacted').map(({ last }) => last))
    : [];
  const runs = files.flatMap(({ programs = [] }) => programs);
  // A container that restarts continues in the next file of its folder.
  const containers = groupBy(runs, ({ file, program }) =>
    /\/(?:\d+|current|previous)\.log$/.test(file) ? folderOf(file) + program : '',
  );
  return runs.flatMap(run => {
    const healthy = serving.find(({ node, answer }) => node && answer && run.file.startsWith(node.folder))?.node;
    const restarts = containers.get(folderOf(run.file) + run.program || '/') ?? [];
    const end = restarts.reduce((latest, { to }) => Math.max(latest, to), healthy?.probedAt ?? run.to);
    const { changedAt = 0 } =
      members.find(({ node }) => node && run.file.startsWith(node.folder))?.node?.launcher ?? {};
    const isContradicted = (signal: Signal) =>
      // An edit of the manifest makes a new Pod.
      (run.program === 'kubelet' && signal.last.time < changedAt) ||
      (healthy !== undefined && (isDisprovedBy(healthy, signal) || hasRestarted(healthy, run, signal))) ||
      // Events and conditions in a dump of objects have no order.
      (areAllServing && signal.last.time === 0 && isDumpOfObjects(run.file) && !isNamedCause(signal)) ||
      signsOfHealth.some(sign => isEndedBy(sign, signal));
    return signalsOf(run, 'clientFailed', 'clientRefused', 'reported', 'fatalLine', 'errorLine', 'pastError').map(
      signal => ({
        ...signal,
        program: run.program,
        isCurrent: !isOutdated(run, end, signal) && !isContradicted(signal),
      }),
    );
  });
}

function isOutdated(run: MemberRun, end: number, { kind, last }: Signal): boolean {
  const isExcerpt = run.lines < maxExcerptLines && end === run.to;
  const maxAgeInFullLog = kind === 'clientFailed' || kind === 'clientRefused' ? minute : maxPause;
  const maxAge = isExcerpt ? hour : maxAgeInFullLog;
  const isOld = last.time > 0 && elapsedBetween(last.time, end) > maxAge;
  // A program in a loop of failed starts ends again within that time.
  const hasSurvived = kind === 'fatalLine' && !isExcerpt && last.time > 0 && run.to - last.time > minute;
  return kind === 'pastError' || isOld || hasSurvived || isAfter(findLastSignal(run, 'recovered'), last);
}

function isNamedCause({ kind, detail }: Signal): boolean {
  return kind === 'reported' && programMessages[detail as ProgramMessageId]?.kind === 'cause';
}

function isAboutOutage(signal: Signal): boolean {
  if (signal.kind === 'fatalLine') {
    const message = findProgramMessage(signal.last.text);
    return message ? programMessages[message].kind === 'symptom' : /etcd|deadline exceeded/.test(signal.last.text);
  }
  const isSymptom = signal.kind === 'reported' && !isNamedCause(signal) && signal.detail !== 'snapshotFailed';
  return isSymptom || signal.kind === 'errorLine' || outages.includes(signal.reason);
}

/** The probe has just done on this node what the program failed to do, unless that uses a different port. */
function isDisprovedBy({ endpoint }: NodeProfile, signal: Signal): boolean {
  const port = /:\d+$/.exec(signal.detail)?.[0] ?? '';
  return signal.kind === 'clientFailed'
    ? endpoint.endsWith(port)
    : isAboutOutage(signal) || ['invalidManifest', 'noImage', 'noContainer'].includes(signal.detail);
}

/** A kubelet ends at each boot if it is faster than containerd. */
function hasRestarted({ launcher }: NodeProfile, { program }: MemberRun, { kind }: Signal): boolean {
  return kind === 'fatalLine' && launcher?.state === 'active' && launcher.service?.startsWith(program) === true;
}

function isEndedBy(sign: Evidence, signal: Signal): boolean {
  const { file, time } = signal.last;
  if (time === 0 || sign.time === 0) {
    // A list of Pods has no time, and the log below it can be of any of them.
    const isLogged = signal.kind === 'reported' && signal.detail !== 'podFails';
    return isLogged && isAboutOutage(signal) && sign.file === file && isAfter(sign, signal.last);
  }
  const elapsed = elapsedBetween(time, sign.time);
  return elapsed > maxZoneOffset || (isAboutOutage(signal) && elapsed > -2 * second && elapsed < minZoneOffset);
}
