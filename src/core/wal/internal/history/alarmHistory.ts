import { firstNotBefore } from '../../../base/collections';
import type { SnapshotAlarm } from '../../../snapshot/snapshotDescription';
import { type LoggedRequest, putsIn } from '../loggedRequest';
import { isRefusedBy, RaisedAlarms, type RefusingAlarm } from '../raisedAlarms';
import type { AlarmEvent, JoinedLog } from './joinedLog';
import type { Outcome } from './outcome';

/** The alarms after an entry, up to the next period. */
interface Period {
  readonly index: number;
  readonly alarm: RefusingAlarm | undefined;
  readonly isProven: boolean;
}

/** The alarms that a database has after its last entry. */
interface StoredAlarms {
  readonly index: number;
  readonly alarms: readonly SnapshotAlarm[];
}

type Step = AlarmEvent | StoredAlarms;

/** The alarms at any entry of the log. */
export class AlarmHistory {
  private readonly periods: Period[] = [];

  constructor(log: JoinedLog | undefined, stored: readonly StoredAlarms[]) {
    const steps = [...(log?.alarmEvents ?? []), ...stored].sort((a, b) => a.index - b.index);
    const firstFrom = (index: number) => firstNotBefore(at => (steps[at] as Step).index < index, steps.length);
    for (const { from, to } of log?.entries.readable ?? []) {
      this.addPeriods(from - 1, steps.slice(firstFrom(from - 1), firstFrom(to + 1)));
    }
  }

  /** Returns true if certainly no alarm is raised when an entry is applied. */
  isClear(index: number): boolean {
    const { alarm, isProven } = this.before(index);
    return alarm === undefined && isProven;
  }

  judge(index: number, request: LoggedRequest): Outcome {
    const { alarm, isProven } = this.before(index);
    const isRefused = isRefusedBy(alarm, request);
    // Releases differ in how they count the size of a transaction.
    const dependsOnRelease = alarm !== undefined && !isRefused && !putsIn(request).next().done;
    return { isRefused, isProven: isProven && !dependsOnRelease };
  }

  private before(index: number): Period {
    const { periods } = this;
    const next = firstNotBefore(at => (periods[at] as Period).index < index, periods.length);
    return periods[next - 1] ?? { index, alarm: undefined, isProven: false };
  }

  /** @param steps Those of a part of the log without a hole. */
  private addPeriods(start: number, steps: readonly Step[]): void {
    let raised = raise(inferEarlierAlarms(steps));
    let isInferred = raised.strictest !== undefined;
    // While both kinds are raised, and until both are disarmed, what is refused depends on the release.
    let isMixed = false;
    this.periods.push({ index: start, alarm: raised.strictest, isProven: !isInferred });
    for (const step of steps) {
      if ('alarms' in step) {
        raised = raise(step.alarms);
      } else {
        raised.set(step, step.isRaised);
      }
      const alarm = raised.strictest;
      isInferred &&= alarm !== undefined && !('alarms' in step);
      isMixed = alarm !== undefined && (isMixed || raised.hasBothKinds);
      this.periods.push({ index: step.index, alarm, isProven: !isInferred && !isMixed });
    }
  }
}

function raise(alarms: readonly SnapshotAlarm[]): RaisedAlarms {
  const raised = new RaisedAlarms();
  for (const alarm of alarms) {
    raised.set(alarm, true);
  }
  return raised;
}

/** Returns the alarms that are disarmed, or that a database has, before a step has raised them. */
function inferEarlierAlarms(steps: readonly Step[]): readonly SnapshotAlarm[] {
  const nameOf = ({ alarm, memberId }: SnapshotAlarm) => `${alarm} ${memberId}`;
  const seen = new Set<string>();
  const earlier: SnapshotAlarm[] = [];
  for (const step of steps) {
    if ('alarms' in step) {
      return [...earlier, ...step.alarms.filter(alarm => !seen.has(nameOf(alarm)))];
    }
    if (!step.isRaised && !seen.has(nameOf(step))) {
      earlier.push(step);
    }
    seen.add(nameOf(step));
  }
  return earlier;
}
