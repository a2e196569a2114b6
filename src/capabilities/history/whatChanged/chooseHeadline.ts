import type { ChangeStory, StoryHarm, StoryLine } from '../../../core/inspection/whatChanged/changeStory';
import { isAlarming, isStoppedController } from '../../../core/inspection/whatChanged/concern';
import type { Waiting } from '../../../core/inspection/whatChanged/focus';
import type { Level } from '../../../report/verdict';
import { subjectText } from '../../../report/whatChangedTexts';

interface AskedStory extends ChangeStory, Waiting {
  readonly focus?: string | undefined;
  readonly writer?: string | undefined;
}

/** What the verdict of a story is about. */
export interface Headline {
  /** True if a harm continues. */
  readonly isUnwell: boolean;
  /** The line of a controller that may have stopped. */
  readonly stopped: StoryLine | undefined;
  /** A change that is the headline instead of a harm. */
  readonly alarming: StoryLine | undefined;
  readonly worst: ChangeStory['harms'][number] | undefined;
  /** The likely or possible cause of the worst harm. */
  readonly cause: StoryLine | undefined;
  readonly isDrain: boolean;
}

export function chooseHeadline(story: AskedStory): Headline {
  const { harms, lines } = story;
  const isUnwell = harms.some(({ isOver }) => !isOver);
  const stopped = lines.find(line => isStoppedController(line.cause));
  const alarming = findAlarmingLine(story, isUnwell, stopped);
  const worst = alarming || (stopped && !isUnwell) ? undefined : findWorstHarm(story, isUnwell);
  // The question can be about the node or the budget, while the harm is that of a workload.
  const isDrain = worst?.symptom === 'notEvicted' && story.focusState !== undefined;
  return { isUnwell, stopped, alarming, worst, cause: findCause(lines, worst), isDrain };
}

function findAlarmingLine(story: AskedStory, isUnwell: boolean, stopped: StoryLine | undefined): StoryLine | undefined {
  const { harms, lines, focus } = story;
  // As the answer about one object, a lost binding would read as the cause of a trouble that the object does not have.
  const isAside =
    isUnwell || (focus !== undefined && story.focusState !== 'rollingOut' && stopped?.cause.action !== 'silent');
  if (stopped && !isAside) {
    return stopped;
  }
  const [first] = lines;
  // A deleted namespace is worse than a warning, and leaves nothing behind that could be unwell.
  const isFirstWorse =
    first && !focus && !first.role && levelOf(first) === 'warning' && (harms[0]?.symptom ?? 'warning') === 'warning';
  // Running Pods do not miss it, but the next one will.
  const lost = isUnwell ? undefined : lines.find(({ cause }) => cause.neededBy);
  return isFirstWorse && !(lost && first.cause.existsAgain) ? first : lost;
}

function findWorstHarm({ harms, lines, focus, writer }: AskedStory, isUnwell: boolean): Headline['worst'] {
  // An object is unwell because of what continues, even if what has ended was worse.
  const current = harms.filter(({ isOver }) => !(isOver && isUnwell && focus !== undefined));
  // Above the changes of one writer, the harm of a different one would accuse the wrong person.
  const own = current.filter(harm => writer === undefined || findCause(lines, harm));
  // Of equal harms, the headline takes that of the first line.
  const equals = own.filter(each => (['symptom', 'isOver', 'pods'] as const).every(by => each[by] === own[0]?.[by]));
  return equals.find(harm => findCause(lines, harm) === lines[0]) ?? own[0];
}

function findCause(lines: readonly StoryLine[], harm: StoryHarm | undefined): StoryLine | undefined {
  return lines.find(
    ({ role, harms }) => (role === 'likely' || role === 'possible') && harms.some(each => isSame(each, harm)),
  );
}

/** Returns true for a deletion that has taken other objects or keys with it, or that is one of many. */
export function isLoss({ cause: { action, object }, effects }: StoryLine): boolean {
  return (
    action === 'deleted' &&
    effects.some(({ link, count }) => link !== 'alongside' || count > 1) &&
    object?.kind !== 'Pod'
  );
}

export function levelOf(line: StoryLine): Level {
  const { role, cause } = line;
  const isSerious =
    isLoss(line) || (isAlarming({ cause, size: 0, times: Number.POSITIVE_INFINITY }) && !cause.existsAgain);
  return role === 'likely' || role === 'possible' || isSerious ? 'warning' : 'information';
}

export function isSame(a: StoryHarm, b: StoryHarm | undefined): boolean {
  return a.symptom === b?.symptom && subjectText(a) === subjectText(b);
}
