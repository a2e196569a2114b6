/** A report: a verdict, findings, figures. The health check and the status of a snapshot file show theirs in this form. */
import type { Unit } from './quantityText';
import type { Verdict } from './verdict';

export type Level = 'good' | 'information' | 'warning' | 'bad';

/** A sentence in which names, keys and commands are marked. Each part can come from a cluster: none is markup. */
export type Prose = readonly (string | { readonly code: string } | { readonly strong: string })[];

/** A button. At the top of a report, the main one is the last. */
export interface ReportAction {
  readonly id: string;
  readonly label: string;
  readonly isPrimary?: boolean;
}

export interface ReportFinding {
  readonly level: Level;
  readonly title: string;
  /** What the finding is about: members, keys, versions. */
  readonly items: readonly Prose[];
  readonly paragraphs: readonly { readonly label?: string; readonly text: Prose }[];
  /** Shell commands, each with its own Copy button. */
  readonly commands: readonly string[];
  /** What etcdscope itself can do about it. */
  readonly action?: ReportAction;
  /** The step after {@link action}. */
  readonly nextAction?: ReportAction;
}

export interface ReportTable {
  readonly head?: readonly Prose[];
  /** The first cell of each row names it. */
  readonly rows: readonly (readonly Prose[])[];
  /** The columns that are aligned to the right. */
  readonly numbers?: readonly number[];
  /** A button for each row. */
  readonly rowActions?: readonly ReportAction[];
}

/** A part of a whole, with parts of its own. */
export interface ReportArea {
  readonly name: string;
  /** One for each measure of the map. Those of its parts add up to them. */
  readonly values: readonly number[];
  readonly parts?: readonly ReportArea[];
  /** Offers a menu, by the id of an action. */
  readonly action?: string;
  /** True for everything that is too small to be listed. */
  readonly isRest?: boolean;
}

/** Areas within areas, as large as their values. */
export interface ReportTreemap {
  readonly measures: readonly { readonly name: string; readonly unit: Unit }[];
  readonly root: ReportArea;
}

/** Bars over time. The user can select a span of them. */
export interface ReportTimeline {
  readonly periods: readonly {
    /** Each names a time or a revision. */
    readonly start: string;
    readonly end: string;
    readonly writes: number;
    readonly deletions: number;
  }[];
  /** The indexes of the first and the last selected period. */
  readonly selected: readonly [from: number, to: number];
}

/** Parts of a whole as a bar, such as a database in its quota. The rest of the bar stays empty. */
export interface ReportBar {
  readonly name: Prose;
  /** The numbers behind the bar. */
  readonly detail: string;
  /** `share` is between 0 and 1. */
  readonly parts: readonly { readonly look: 'kept' | 'freed'; readonly share: number }[];
}

/** The members of a cluster at one time, with their votes. */
export interface ReportSeats {
  readonly name: string;
  readonly detail: string;
  readonly seats: readonly { readonly name: string; readonly look: 'voter' | 'learner' | 'starting' | 'absent' }[];
}

/** A step of a guided operation. */
export interface ReportStep {
  readonly state: 'planned' | 'running' | 'done' | 'failed';
  readonly title: Prose;
  readonly detail: Prose;
}

/** A part of a report. What it has is displayed in this order. */
export interface ReportSection {
  readonly title: string;
  /** True if only its title is displayed at first. */
  readonly isFolded?: boolean;
  readonly text?: Prose;
  readonly bars?: readonly ReportBar[];
  readonly seats?: readonly ReportSeats[];
  readonly steps?: readonly ReportStep[];
  readonly findings?: readonly ReportFinding[];
  readonly items?: readonly Prose[];
  readonly treemap?: ReportTreemap;
  readonly timeline?: ReportTimeline;
  readonly table?: ReportTable;
  readonly commands?: readonly string[];
}

export interface ReportView {
  readonly title: string;
  /** The subject, then short facts about what was read and when. */
  readonly facts: readonly string[];
  /** The reason why the report may be outdated. */
  readonly notice?: Prose;
  readonly verdict: Verdict;
  readonly sections: readonly ReportSection[];
  readonly actions: readonly ReportAction[];
}

/** Returns one of our own texts, in which backticks mark code and two asterisks strong words. Not for text from a cluster. */
export function prose(text: string): Prose {
  return text
    .split(/(`[^`]+`|\*\*[^*]+\*\*)/)
    .filter(part => part !== '')
    .map(part => {
      if (part.startsWith('`')) {
        return { code: part.slice(1, -1) };
      }
      return part.startsWith('**') ? { strong: part.slice(2, -2) } : part;
    });
}
