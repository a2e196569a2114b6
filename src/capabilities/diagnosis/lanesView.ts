/** The picture of what each member did. */
import * as l10n from '@vscode/l10n';
import type { DiagnosedCluster } from '#core/diagnosis/diagnosedCluster';
import { hour } from '#core/diagnosis/evidence';
import { findExitLine, findLastSignal, listUnresolvedFaults, type MemberRun } from '#core/diagnosis/memberRun';
import { nameText, textLanguage } from '#report/messageText';
import type { LaneState, ReportLanes } from '#report/reportView';
import { dateTimeText } from '#report/timeText';

const cellCount = 60;
const maxSpan = 12 * hour;

/**
 * Returns undefined if no log has times.
 * @param earliest A time that must be in the picture, however long ago it is.
 */
export function lanesOf({ members, end }: DiagnosedCluster, earliest = end): ReportLanes | undefined {
  const logged = members.filter(({ runs }) => runs.some(({ from }) => from > 0));
  const start = Math.max(
    Math.min(end - maxSpan, earliest),
    Math.min(...logged.flatMap(({ runs }) => runs.map(({ from }) => from || end))),
  );
  const step = (end - start) / cellCount;
  if (!(step > 1000 / cellCount)) {
    return undefined;
  }
  const cellOf = (time: number) => Math.min(cellCount - 1, Math.floor((time - start) / step));
  const lanes = logged.map(({ name, runs }) => {
    const cells = Array<LaneState>(cellCount).fill('unknown');
    const paint = (state: LaneState, from: number, to = from) =>
      from > 0 && to >= start && cells.fill(state, Math.max(0, cellOf(from)), cellOf(to) + 1);
    for (const run of runs) {
      // A member that has nothing to say logs nothing.
      paint(run.hasStart ? 'leaderless' : 'running', run.from, end);
      for (const { role, time } of run.roles) {
        paint(role, time, end);
      }
      for (const [from, to] of run.slowSpans) {
        paint('slow', from, to);
      }
      paint('down', findExitLine(run) || run !== runs.at(-1) ? run.to : 0, end);
    }
    for (const run of runs) {
      paint('start', run.hasStart ? run.from : 0);
    }
    for (const run of runs) {
      paint(hasFailed(run) ? 'failure' : 'stop', findExitLine(run)?.time ?? 0);
    }
    return { name: nameText(name), cells };
  });
  const labels = {
    start: l10n.t('start'),
    leader: l10n.t('leader'),
    follower: l10n.t('follower'),
    running: l10n.t('running'),
    leaderless: l10n.t('no leader'),
    slow: l10n.t('slow'),
    stop: l10n.t('stop'),
    failure: l10n.t('failure'),
    down: l10n.t('down'),
    unknown: l10n.t('no log'),
  };
  const times = Array.from({ length: cellCount + 1 }, (_, index) => dateTimeText(start + index * step, textLanguage));
  const legend = (Object.entries(labels) as [LaneState, string][]).filter(([state]) =>
    lanes.some(({ cells }) => cells.includes(state)),
  );
  return { lanes, times, legend };
}

function hasFailed(run: MemberRun): boolean {
  return listUnresolvedFaults(run).length > 0 || findLastSignal(run, 'killed') !== undefined;
}
