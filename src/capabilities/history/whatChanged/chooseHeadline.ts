import { isAlarmingChange, isStoppedController } from '#core/why/alarmingChanges';
import type { ChangeTimeline, TimelineLine, TimelineProblem } from '#core/why/changeTimeline';
import type { Waiting } from '#core/why/findWaiting';
import type { Level } from '#report/verdict';
import { subjectText } from '#report/whatChangedTexts';

interface AskedTimeline extends ChangeTimeline, Waiting {
  readonly focus?: string | undefined;
  readonly writer?: string | undefined;
}

/** What the verdict of a timeline is about. */
export interface Headline {
  /** True if a problem continues. */
  readonly isUnhealthy: boolean;
  /** The line of a controller that may have stopped. */
  readonly stopped: TimelineLine | undefined;
  /** A change that is the headline instead of a problem. */
  readonly alarming: TimelineLine | undefined;
  readonly worst: ChangeTimeline['problems'][number] | undefined;
  /** The likely or possible cause of the worst problem. */
  readonly cause: TimelineLine | undefined;
  readonly isDrain: boolean;
}

export function chooseHeadline(timeline: AskedTimeline): Headline {
  const { problems, lines } = timeline;
  const isUnhealthy = problems.some(({ isOver }) => !isOver);
  const stopped = lines.find(line => isStoppedController(line.cause));
  const alarming = findAlarmingLine(timeline, isUnhealthy, stopped);
  const worst = alarming || (stopped && !isUnhealthy) ? undefined : findWorstProblem(timeline, isUnhealthy);
  // The question can be about the node or the budget, while the problem is that of a workload.
  const isDrain = worst?.symptom === 'notEvicted' && timeline.focusState !== undefined;
  return { isUnhealthy, stopped, alarming, worst, cause: findCause(lines, worst), isDrain };
}

function findAlarmingLine(
  timeline: AskedTimeline,
  isUnhealthy: boolean,
  stopped: TimelineLine | undefined,
): TimelineLine | undefined {
  const { problems, lines, focus } = timeline;
  // As the answer about one object, a lost binding would read as the cause of a trouble that the object does not have.
  const isAside =
    isUnhealthy || (focus !== undefined && timeline.focusState !== 'rollingOut' && stopped?.cause.action !== 'silent');
  if (stopped && !isAside) {
    return stopped;
  }
  const [first] = lines;
  // A deleted namespace is worse than a warning, and leaves nothing behind that could be unhealthy.
  const isFirstWorse =
    first &&
    !focus &&
    !first.role &&
    chooseLevel(first) === 'warning' &&
    (problems[0]?.symptom ?? 'warning') === 'warning';
  // Running Pods do not miss it, but the next one will.
  const lost = isUnhealthy ? undefined : lines.find(({ cause }) => cause.neededBy);
  return isFirstWorse && !(lost && first.cause.existsAgain) ? first : lost;
}

function findWorstProblem({ problems, lines, focus, writer }: AskedTimeline, isUnhealthy: boolean): Headline['worst'] {
  // An object is unhealthy because of what continues, even if what has ended was worse.
  const current = problems.filter(({ isOver }) => !(isOver && isUnhealthy && focus !== undefined));
  // Above the changes of one writer, a problem caused by a different writer would accuse the wrong person.
  const own = current.filter(problem => writer === undefined || findCause(lines, problem));
  // Of equal problems, the headline takes that of the first line.
  const equals = own.filter(each => (['symptom', 'isOver', 'pods'] as const).every(by => each[by] === own[0]?.[by]));
  return equals.find(problem => findCause(lines, problem) === lines[0]) ?? own[0];
}

function findCause(lines: readonly TimelineLine[], problem: TimelineProblem | undefined): TimelineLine | undefined {
  return lines.find(
    ({ role, problems }) => (role === 'likely' || role === 'possible') && problems.some(each => isSame(each, problem)),
  );
}

/** Returns true for a deletion that has taken other objects or keys with it, or that is one of many. */
export function isLoss({ cause: { action, object }, effects }: TimelineLine): boolean {
  return (
    action === 'deleted' &&
    effects.some(({ link, count }) => link !== 'alongside' || count > 1) &&
    object?.kind !== 'Pod'
  );
}

export function chooseLevel(line: TimelineLine): Level {
  const { role, cause } = line;
  const isSerious =
    (isLoss(line) && (!cause.existsAgain || cause.object !== undefined)) ||
    (isAlarmingChange({ cause, size: 0, times: Number.POSITIVE_INFINITY }) && !cause.existsAgain);
  return role === 'likely' || role === 'possible' || isSerious ? 'warning' : 'information';
}

export function isSame(a: TimelineProblem, b: TimelineProblem | undefined): boolean {
  return a.symptom === b?.symptom && subjectText(a) === subjectText(b);
}
