/** One member as all evidence shows it, and which lines of its log are current. */

import { groupBy } from '../base/collections';
import type { NodeProfile } from '../nodes/nodeProfile';
import { type Evidence, elapsedBetween, factIn, hour, isAfter, minute, second } from './evidence';
import { folderOf, isDumpOfObjects } from './internal/bundleLayouts';
import type { ListedMember } from './internal/files/pastedOutput';
import type { ReadFile } from './internal/readDiagnostics';
import type { Inquiry, LiveAnswer } from './liveAnswer';
import { certificateOf, type FoundCertificate, isLiteral } from './memberFiles';
import { lastOf, maxExcerptLines, type Run, type Signal, signalsOf } from './memberRun';
import { findProgramMessage, type ProgramMessageId, programMessages } from './programMessages';

// A member as a diagnosis knows it, and the questions that rules ask about one.

export interface Member {
  /** Its name, or else what is known of it: a folder, a host or an ID. It is hostile text. */
  name: string;
  isNamed: boolean;
  /** All IDs that it has had. A restore or a replacement gives it a new one. */
  readonly ids: Set<string>;
  /** Oldest first; none if its log is not given. */
  runs: Run[];
  /** Its files other than logs. */
  readonly files: ReadFile[];
  /** The peer URL that the others have for it. */
  listedUrl?: string;
  /** Its row in a member list that was printed, or that a member has returned. */
  listed?: ListedMember;
  /** `folder` is the start of the names of its files. */
  node?: NodeProfile & { readonly folder: string };
  /** A machine with its name or address that has no trace of etcd. */
  emptyNode?: NodeProfile & { readonly folder: string };
  answer?: LiveAnswer;
  /** Why it did not answer, if it was asked. */
  refusal?: Inquiry;
  /** What ssh got instead of an answer from its machine. */
  silence?: Evidence;
}

/** A cluster has at most nine, but the files can be of several. */
export const maxMembers = 40;

/** Returns a setting of a member: from the probe of its node, from its last start, or else from its files. */
export function flagOf({ runs, files, node }: Member, name: string): string | undefined {
  const written = files
    .flatMap(({ settings }) => settings?.settings ?? [])
    .find(each => each.name === name && isLiteral(each.value));
  const earlier = runs.findLast(({ flags }) => flags.has(name));
  return node?.flags.get(name) ?? runs.at(-1)?.flags.get(name) ?? written?.value ?? earlier?.flags.get(name);
}

/** Returns the peer URL that a member is started with. */
export function ownPeerUrl(member: Member): string | undefined {
  return flagOf(member, 'initial-advertise-peer-urls')?.split(',')[0];
}

export function peerUrlOf(member: Member): string | undefined {
  return ownPeerUrl(member) ?? member.listedUrl ?? initialClusterOf(member).find(([name]) => name === member.name)?.[1];
}

export function idOf({ runs, ids, listed }: Member): string | undefined {
  return listed?.id ?? runs.findLast(({ id }) => id)?.id ?? [...ids].at(-1);
}

/** Returns what the probe has found at a path of the node of a member. */
export function factOnNode({ node }: Member, path: string, text = ''): Evidence {
  return factIn(`${node?.folder.slice(0, -1)}${path}`, text);
}

/**
 * Returns the evidence that the node of a member runs no etcd. A killed process logs nothing, so only this shows that
 * it is gone.
 */
export function absenceOf(member: Member): Evidence | undefined {
  return member.node?.isRunning === false ? factOnNode(member, '/proc', 'no etcd process') : undefined;
}

export function certificatesOf(member: Member): readonly FoundCertificate[] {
  const all = member.files.flatMap(({ name, certificates, port }) =>
    port?.certificate
      ? [certificateOf(port.certificate, port.side === 'peer' ? 'peer' : 'server', name)]
      : certificates,
  );
  const used = ['cert-file', 'peer-cert-file'].flatMap(flag => flagOf(member, flag)?.split('/').at(-1) ?? []);
  const isUsed = ({ evidence }: FoundCertificate) =>
    evidence.line === 0 || used.some(name => evidence.file.endsWith(`/${name}`));
  // A certificate beside the one that the settings name is not the server's.
  const hasOwn = all.some(each => each.role === 'server' && each.evidence.line > 0 && isUsed(each));
  return all.map(each => (hasOwn && each.role === 'server' && !isUsed(each) ? { ...each, role: 'client' } : each));
}

/** Returns the entries of `--initial-cluster`. */
export function initialClusterOf(member: Member): readonly (readonly [name: string, url: string])[] {
  return parseInitialCluster(flagOf(member, 'initial-cluster'));
}

export function parseInitialCluster(value = ''): readonly (readonly [name: string, url: string])[] {
  const entries = value.split(',', maxMembers).map(entry => entry.split('='));
  return entries.flatMap(([name, url]) => (name && url ? [[name, url] as const] : []));
}

// Decides which lines of the programs around etcd are current: neither outdated by their own log, nor contradicted by a
// member.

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
  members: readonly Member[],
  serving: readonly Member[],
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

function isOutdated(run: Run, end: number, { kind, last }: Signal): boolean {
  const isExcerpt = run.lines < maxExcerptLines && end === run.to;
  const maxAgeInFullLog = kind === 'clientFailed' || kind === 'clientRefused' ? minute : maxPause;
  const maxAge = isExcerpt ? hour : maxAgeInFullLog;
  const isOld = last.time > 0 && elapsedBetween(last.time, end) > maxAge;
  // A program in a loop of failed starts ends again within that time.
  const hasSurvived = kind === 'fatalLine' && !isExcerpt && last.time > 0 && run.to - last.time > minute;
  return kind === 'pastError' || isOld || hasSurvived || isAfter(lastOf(run, 'recovered'), last);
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
function hasRestarted({ launcher }: NodeProfile, { program }: Run, { kind }: Signal): boolean {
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
