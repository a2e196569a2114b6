/** The errors and the last lines that an answer would lack, because no rule has used them. */

import { currentRun, type DiagnosedCluster } from '../diagnosedCluster';
import type { Evidence } from '../evidence';
import type { MemberRun } from '../memberRun';
import { generalize, type LoggedError } from './logs/loggedErrors';

/**
 * What etcd logs if a caller only reads its certificate, or checks that its port is open. A health check and a
 * diagnosis do both.
 */
const probeTrace =
  /^rejected connection.*(?:didn't provide a certificate|\bEOF\b|connection reset by peer|broken pipe)/;

/** Returns the last line of a process, whatever it says. */
export function findLastLine({ files }: DiagnosedCluster, run: MemberRun | undefined): Evidence | undefined {
  const { errors = [] } = files.find(({ runs, name }) => name === run?.file && runs.length > 0) ?? {};
  const line = errors.findLast(({ kind, origin }) => kind === 'last' && origin === run?.origin)?.line;
  return line && probeTrace.test(line.text) ? undefined : line;
}

/**
 * Returns each distinct error once: first the last lines of the members that do not run, then the newest.
 * @param quoted The lines that the answer already has, as they are shown.
 */
export function listUnquotedErrors(cluster: DiagnosedCluster, quoted: readonly Evidence[]): readonly LoggedError[] {
  const hasOwnLog = cluster.members.some(({ runs }) => runs.length > 0);
  // Somebody who has pasted nothing else has a client with this error, and has not run a probe.
  const isAllThereIs = quoted.length === 0 && cluster.files.every(({ node, inquiry }) => !node && !inquiry);
  const logged = cluster.files
    .flatMap(({ errors = [] }) => errors.toReversed())
    .filter(({ line }) => isAllThereIs || !probeTrace.test(line.text));
  const lastLines = logged.filter(error => error.kind === 'last' && isOfStoppedMember(cluster, error));
  const errors = logged
    .filter(({ kind }) => kind === 'error' || (kind === 'stray' && !hasOwnLog))
    .sort((a, b) => Number(a.kind === 'stray') - Number(b.kind === 'stray') || b.line.time - a.line.time);

  const shown = quoted.map(({ text }) => generalize(text));
  const isSameLine = ({ file, line }: Evidence, other: Evidence) => other.file === file && other.line === line;
  const distinct = new Map<string, LoggedError>();
  for (const last of lastLines) {
    const error = errors.find(({ line }) => isSameLine(line, last.line));
    if (error || !quoted.some(line => isSameLine(line, last.line))) {
      distinct.set((error ?? last).gist, { ...(error ?? last), count: 0 });
    }
  }
  for (const error of errors) {
    const known = distinct.get(error.gist) ?? { ...error, count: 0 };
    distinct.set(error.gist, { ...known, count: known.count + error.count });
  }
  return [...distinct.values()].filter(({ gist }) => !shown.some(text => text.includes(gist)));
}

function isOfStoppedMember({ members, runStates }: DiagnosedCluster, { line, origin }: LoggedError): boolean {
  const isOwnRun = (run: MemberRun | undefined) => run?.file === line.file && run.origin === origin;
  const member = members.find(({ runs }) => runs.some(isOwnRun));
  if (!member) {
    return members.every(({ runs }) => runs.length === 0);
  }
  const state = runStates.get(member);
  return (state === 'down' || state === 'starting') && isOwnRun(currentRun(member));
}
