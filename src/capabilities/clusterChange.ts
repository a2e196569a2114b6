/**
 * A change of a cluster as data. VS Code and a terminal ask its question, a script requires `--yes`, and an agent
 * only prepares it.
 */

import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import type { KeyRange } from '#core/base/keyRange';
import type { CallOptions } from '#core/base/keyValue';
import type { EtcdStore } from '#core/etcd/etcdStore';
import type { PlannedChange } from '#core/writes/changePlan';
import { numberText } from '#report/messageText';
import type { ReportSection, ReportView } from '#report/reportView';
import type { Level } from '#report/verdict';
import type { KeyPlan } from './keys/plans/keyPlan';
import type { ChosenPart, PlanPreset } from './keys/shared/planChoices';
import type { UndoableWrite } from './keys/shared/undoableWrite';
import type { ClusterSource } from './source';
import { type ChangeExtent, type ChangeTarget, textToType, typingPrompt } from './typedConfirmation';

interface ConsequenceSection extends ReportSection {
  /** True for the first keys of the plan. It is for a dialog, which has no room for the rows. */
  readonly isExcerpt?: true;
}

/** The question that a person answers before a change. */
export interface ChangeQuestion {
  /** Such as "Delete 12 keys below '/app/'?". If there is nothing to do, the reason. */
  readonly question: string;
  /** A verb that names the effect: "Delete 12 Keys". */
  readonly confirmLabel: string;
  /** What is created, overwritten and deleted; what is omitted and why; what can be undone. Never contains values. */
  readonly consequences: readonly ConsequenceSection[];
  /** What a person must type in addition to the answer. */
  readonly mustType?: string | undefined;
  /** The sentence that asks for `mustType`. */
  readonly typingPrompt?: string | undefined;
  /** True if the consequences warn of a hazard, so that the question must not be skipped. */
  readonly hasHazards?: boolean | undefined;
  /**
   * Set for a simple change: the lines of the consequences that are no warnings. If such a change is confirmed in
   * advance, a terminal prints only the other lines.
   */
  readonly routineLines?: ReadonlySet<string>;
}

/**
 * One thing that a change does, for programs: `create`, `overwrite` or `delete` with a key or a prefix, or a step of an
 * operation.
 */
export interface ChangeEffect {
  readonly action: string;
  readonly [detail: string]: unknown;
}

/** How a front end follows and stops a change. */
export interface ChangeControl {
  readonly signal?: AbortSignal | undefined;
  /** Called with the part of the work that is done, from 0 to 1. */
  readonly progress?: ((share: number) => void) | undefined;
  /** Receives what the user must know before the change ends, as a sentence. */
  readonly warn?: ((sentence: string) => void) | undefined;
}

/**
 * What a confirmed change gets. Only `vscode/shared/writes/confirmChange.ts` and `cli/applyInTerminal.ts` create it, so
 * nothing is written without its question.
 */
export interface ApplyContext extends ChangeControl {
  /**
   * Returns the store that changes the cluster for which the change was planned. That can be long ago, so it connects
   * again if necessary.
   * @throws EtcdscopeError `cluster.replaced` if the cluster was restored or replaced since; the errors of connecting;
   * those of `sources/protection/admitChange.ts` if the protection of the cluster does not allow the change.
   */
  readonly writer: (planned: ClusterSource) => Promise<EtcdStore>;
}

export interface ClusterChange<Outcome extends ChangeOutcome = ChangeOutcome> extends ChangeQuestion {
  /** What `apply` does. Never contains values. */
  readonly effects?: readonly ChangeEffect[];
  /** What it does to each key. Absent unless it changes keys. */
  readonly plan?: KeyPlan | undefined;
  /** What it lacks of the request, as the sentences that its outcome repeats. */
  readonly omissions?: readonly string[];
  /** True if it leaves out keys that it cannot write, so that it cannot be written completely or not at all. */
  readonly isPartial?: boolean;
  /** True if it is refused only because keys are not in the expected state, which a script can tell from an error. */
  readonly isUnmet?: boolean;
  /**
   * True if there is no `apply` because the change is not possible or not safe. That is a failure, unlike having
   * nothing to do.
   */
  readonly isRefused?: boolean;
  /** The title of its progress: "Deleting keys". */
  readonly task?: string;
  /** The keys that the user needs permission to write. Set if they are known only after planning. */
  readonly keys?: readonly KeyRange[];
  /** Absent if a person cannot leave out some of its keys. */
  readonly choices?: PlanChoices<Outcome> | undefined;
  readonly override?: ChangeOverride<Outcome> | ChangeAdvice | undefined;
  /**
   * Checks the conditions again, and writes. Absent if there is nothing to do. After `context.signal` aborts, it
   * finishes the current step, and the outcome reports how much was done.
   */
  readonly apply?: (context: ApplyContext) => Promise<Outcome>;
}

export interface PlanChoices<Outcome extends ChangeOutcome = ChangeOutcome> {
  /** The beginning of the button, which the number of keys follows: "Copy". */
  readonly verb: string;
  /** Rows that the plan leaves out unless a person chooses them, because they overwrite a secret. */
  readonly optional?: readonly PlannedChange[];
  /** Selections that are often wanted. */
  readonly presets?: readonly PlanPreset[];
  /**
   * Returns the change of a part, with a new review. Its keys are guarded by the states that the whole plan has read.
   * @throws EtcdscopeError whatever reading throws.
   */
  narrow(part: ChosenPart, options: CallOptions): Promise<ClusterChange<Outcome>>;
}

/** How to ask for a larger change, which includes what was omitted for safety. */
export interface ChangeAdvice {
  /** The sentence that names the option of the command line. */
  readonly advice: string;
  readonly label?: undefined;
}

/** Such a change with a button in VS Code. It has its own question. */
export interface ChangeOverride<Outcome extends ChangeOutcome = ChangeOutcome> extends Pick<ChangeAdvice, 'advice'> {
  readonly label: string;
  plan(): Promise<ClusterChange<Outcome>>;
}

/** Returns the larger change that a window can offer. */
export function findOverride<Outcome extends ChangeOutcome>({
  override,
}: ClusterChange<Outcome>): ChangeOverride<Outcome> | undefined {
  return override?.label === undefined ? undefined : override;
}

export interface ChangeOutcome {
  /** `good` only if everything was done. With `bad`, VS Code shows a warning instead of a button for Undo. */
  readonly level: Level;
  readonly sentence: string;
  /** Replaces the sentence of a good outcome in a terminal, for scripts that read the key or the revision from it. */
  readonly summary?: string;
  /** A consequence of the change, to be shown after the sentence. */
  readonly note?: string | undefined;
  /** The ID of a lease that was granted, in hexadecimal. */
  readonly lease?: string;
  /** For the log, without values. */
  readonly logLine?: string;
  /** The keys that can have changed. */
  readonly changed?: readonly KeyRange[];
  readonly undo?: UndoableWrite | undefined;
  /** The revisions of a change of several keys, which `revert` takes back. */
  readonly revisions?: Iterable<bigint>;
  /** Set if nothing was written, because the consequences are no longer those of the question. */
  readonly changedQuestion?: ClusterChange;
  /** Continues a change that an outage has interrupted. The outcome of `resume` includes this outcome. */
  readonly resume?: ((context: ApplyContext) => Promise<ChangeOutcome>) | undefined;
}

/** Lines of a question. Those that do not apply are omitted. */
export type Lines = readonly (string | undefined | false)[];

interface RoutineLine {
  readonly routine: Lines[number];
}

/** Marks a line that only repeats what the user has asked for. A change with such a line is a simple one. */
export function routine(line: Lines[number]): RoutineLine {
  return { routine: line };
}

export interface QuestionParts extends Pick<ChangeQuestion, 'question' | 'confirmLabel'> {
  readonly lines: readonly (Lines[number] | RoutineLine)[];
  /** The names of the first few affected keys, and the number of all of them. */
  readonly list?: { readonly title: string; readonly names: readonly string[]; readonly count: number } | undefined;
  readonly extent: ChangeExtent;
}

/** Returns a question, with what must be typed for it. */
export function questionOf(target: ChangeTarget, { lines, list, extent, ...texts }: QuestionParts): ChangeQuestion {
  const section = (title: string, items: Lines) => ({ title, items: items.flatMap(item => (item ? [[item]] : [])) });
  const unnamed = list ? list.count - list.names.length : 0;
  const listed = list ? [...list.names, unnamed > 0 && l10n.t('and {0} more', numberText(unnamed))] : [];
  const all = lines.map(line => (typeof line === 'object' ? line.routine : line));
  const marked = lines.flatMap(line => (typeof line === 'object' ? [line.routine] : []));
  return {
    ...texts,
    consequences: presentItems([
      section(l10n.t('Consequences'), all),
      list && { ...section(list.title, listed), isExcerpt: true as const },
    ]),
    ...(marked.length > 0 && { routineLines: new Set(presentItems([...marked, ...listed])) }),
    mustType: textToType(target, extent),
    typingPrompt: typingPrompt(target, extent),
  };
}

/** Returns the change that has nothing to do. */
export function noChange(...reasons: Lines): ClusterChange<never> {
  return { question: reasons.filter(Boolean).join(' '), confirmLabel: '', consequences: [] };
}

export function refusedChange(...reasons: Lines): ClusterChange<never> {
  return { ...noChange(...reasons), isRefused: true };
}

export function unmetChange(...reasons: Lines): ClusterChange<never> {
  return { ...refusedChange(...reasons), isUnmet: true };
}

/** The `report` of every capability whose effect is `changes`. */
export function changeReport(
  title: string,
  { question, consequences, isRefused, override }: ClusterChange,
): ReportView {
  return {
    title,
    facts: [],
    verdict: { level: isRefused ? 'bad' : 'information', sentence: question, detail: override?.advice ?? '' },
    sections: consequences,
    actions: [],
  };
}
