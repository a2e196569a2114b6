/**
 * A report: a verdict, findings, figures. The health check and the status of a snapshot file show theirs in this form.
 */
import type { Button, PlainButton, ReportButton } from './buttons';
import type { Unit } from './quantityText';
import type { Level, Verdict } from './verdict';

/** A sentence in which names, keys and commands are marked. Each part can come from a cluster: none is markup. */
export type Prose = readonly (string | { readonly code: string } | { readonly strong: string })[];

/** A button. At the top of a report, the main one is the last. */
export type ReportAction<Own extends Button = never> = ReportButton<Own> & ButtonLook;

interface ButtonLook {
  readonly label: string;
  /** Only for the next useful step, and for none if nothing is wrong. */
  readonly isPrimary?: boolean;
  /** True if it only reads the same again. A tab shows it as an icon. */
  readonly isRefresh?: boolean;
  /** True if many rows have it. A tab shows it as a link. */
  readonly isLink?: boolean;
}

export interface ReportFinding<Own extends Button = never> {
  readonly level: Level;
  readonly title: string;
  /** What the finding is about: members, keys, versions. */
  readonly items: readonly Prose[];
  /** For each item, a link that replaces its first part in a tab. */
  readonly itemActions?: readonly (ReportAction<Own> | undefined)[];
  /** A terminal prints one that `isEssential` even if the others do not fit. */
  readonly paragraphs: readonly { readonly label?: string; readonly text: Prose; readonly isEssential?: boolean }[];
  /** Shell commands, each with its own Copy button. */
  readonly commands: readonly string[];
  /** What etcdscope itself can do about it. */
  readonly action?: ReportAction<Own>;
  /** The steps after {@link action}. */
  readonly nextActions?: readonly ReportAction<Own>[];
  /** True if it is shown in full even in a section that {@link ReportSection.isBrief}. */
  readonly isUrgent?: boolean;
  /** The state of its objects in the list of the report, which a button filters by. */
  readonly listedState?: string;
}

export interface ReportTable<Own extends Button = never> {
  readonly head?: readonly Prose[];
  /** The first cell of each row names it. */
  readonly rows: readonly (readonly Prose[])[];
  /** The columns that are aligned to the right. */
  readonly numbers?: readonly number[];
  /** The columns that a narrow terminal drops, in that order. */
  readonly details?: readonly number[];
  /** True if a terminal must not omit rows, because each can report a problem, or because they are a page already. */
  readonly keepsRows?: boolean;
  /** A button for each row. A row with `null` has none. */
  readonly rowActions?: readonly (ReportAction<Own> | null)[];
  /** The text on all these buttons, instead of an icon. */
  readonly actionText?: string;
  /** For each row, a link that replaces its first cell in a tab. */
  readonly rowLinks?: readonly ReportAction<Own>[];
  /** For each row, the links at its end. */
  readonly rowButtons?: readonly (readonly ReportAction<Own>[])[];
}

/** A part of a whole, with parts of its own. */
export interface ReportArea<Own extends Button = never> {
  readonly name: string;
  /** One for each measure of the map. Those of its parts add up to them. */
  readonly values: readonly number[];
  readonly parts?: readonly ReportArea<Own>[];
  /** Offers a menu. */
  readonly action?: ReportButton<Own>;
  /** True for everything that is too small to be listed. */
  readonly isRest?: boolean;
  /** True if it is larger than in an earlier analysis. */
  readonly hasGrown?: boolean;
}

/** Areas within areas, as large as their values. */
export interface ReportTreemap<Own extends Button = never> {
  readonly measures: readonly { readonly name: string; readonly unit: Unit }[];
  readonly root: ReportArea<Own>;
}

export type LaneState =
  | 'start'
  | 'leader'
  | 'follower'
  /** Its log does not say in which role. */
  | 'running'
  | 'leaderless'
  | 'slow'
  | 'stop'
  | 'failure'
  | 'down'
  | 'unknown';

/** What each member did over time, in periods of equal length. */
export interface ReportLanes {
  readonly lanes: readonly { readonly name: string; readonly cells: readonly LaneState[] }[];
  /** The start of each period, then the end of the last one. */
  readonly times: readonly string[];
  readonly legend: readonly (readonly [state: LaneState, label: string])[];
}

/** They differ in shape, so that a lane can be read without colors. */
export const laneSymbols: Readonly<Record<LaneState, string>> = {
  start: '>',
  leader: '#',
  follower: '=',
  running: '-',
  leaderless: '?',
  slow: '~',
  stop: '|',
  failure: 'X',
  down: '.',
  unknown: ' ',
};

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

/** The name of a state, and the color that is always shown beside it. */
export interface ReportState {
  readonly label: string;
  readonly tone: Level | 'broken' | 'neutral';
}

/** A group as a bar, divided by the states of what it contains. */
export interface ReportShare {
  readonly name: string;
  /** If there is a `detail`, the parts are listed below the bar. */
  readonly parts: readonly (ReportState & { readonly count: number; readonly detail?: string })[];
}

/**
 * A list of any length that can be filtered and sorted. A tab requests the rows on screen, and a file omits the list.
 * At most one in a report.
 */
export interface ReportList<Own extends Button = never> {
  readonly count: number;
  readonly filterLabel: string;
  /** The heading of the first column, which shows the state of a row. */
  readonly stateLabel: string;
  readonly states: Readonly<Record<string, ReportState>>;
  readonly columns: readonly ListColumn[];
  /** For the Enter key and a double click. Like `rowActions`, it is pressed with the id of a row. */
  readonly openAction: ReportButton<Own>;
  readonly rowActions: readonly (ReportAction<Own> & { readonly icon: 'bytes' | 'more' })[];
}

/** Widths are in pixels. */
export interface ListColumn {
  /** The field of a row. */
  readonly id: string;
  readonly label: string;
  readonly minWidth: number;
  /** Its share of the remaining width. */
  readonly weight: number;
  /** The width of the page from which it is displayed. */
  readonly from?: number;
  /** A second field that it shows in a page narrower than 720 pixels. */
  readonly beside?: string;
}

export interface ListQuery {
  readonly from: number;
  readonly limit: number;
  /** `state`, or the id of a column. It comes from a page, unchecked. */
  readonly sort: string;
  readonly descending: boolean;
  /** The string that a row must contain. */
  readonly text: string;
  readonly state?: string;
}

/** `id` identifies the row in actions. */
export type ListRow = { readonly id: number; readonly state: string; readonly [column: string]: string | number };

export interface ListPage {
  /** The number of rows that match the query. */
  readonly total: number;
  readonly rows: readonly ListRow[];
}

/** A step of a guided operation. */
export interface ReportStep {
  readonly state: 'planned' | 'running' | 'done' | 'failed';
  readonly title: Prose;
  readonly detail: Prose;
}

/** One subject of an Overview. */
export interface ReportTile<Own extends Button = never> {
  readonly title: string;
  /** `unknown` if nobody has checked; `none` for a fact that is neither good nor bad. */
  readonly level: Level | 'unknown' | 'none';
  /** How old its knowledge is. */
  readonly age: string;
  /** The answer in a few words. */
  readonly figure: string;
  readonly detail: string;
  /** How full something is, between 0 and 1. */
  readonly share?: number;
  /** One for each member. */
  readonly dots?: readonly (Level | 'unknown')[];
  /** A click on the tile runs the first. */
  readonly actions: readonly ReportAction<Own>[];
  /** True if it steps back for something more urgent. */
  readonly isDimmed?: boolean;
}

/** A row of a short list. */
export interface ReportLine<Own extends Button = never> {
  readonly text: string;
  readonly detail: string;
  readonly action?: ReportAction<Own>;
}

/** A part of a report. What it has is displayed in this order. */
export interface ReportSection<Own extends Button = never> {
  /** In Title Case. */
  readonly title: string;
  /** True if only its title is displayed at first. */
  readonly isFolded?: boolean;
  /** True if a terminal prints only its text, unless all is asked for. */
  readonly isOptional?: boolean;
  /** True if a terminal omits it when the report does not fit one screen, as it omits a folded section. */
  readonly isBackground?: boolean;
  /** What a terminal calls it when it is omitted, in words that complete "To see …". Default: its title. */
  readonly contentName?: string;
  /** Gives it a box to tick in a tab. A section with a different id is not ticked. */
  readonly taskId?: string;
  /** True if only the titles of its findings are displayed at first. */
  readonly isBrief?: boolean;
  readonly isDimmed?: boolean;
  readonly text?: Prose;
  /** Only in a tab, and instead of all else. */
  readonly tiles?: readonly ReportTile<Own>[];
  /** Only in a tab. */
  readonly tasks?: readonly ReportAction<Own>[];
  /** Only in a tab. */
  readonly lines?: readonly ReportLine<Own>[];
  readonly bars?: readonly ReportBar[];
  /** Only in a tab. */
  readonly shares?: readonly ReportShare[];
  readonly seats?: readonly ReportSeats[];
  readonly steps?: readonly ReportStep[];
  readonly findings?: readonly ReportFinding<Own>[];
  readonly items?: readonly Prose[];
  readonly treemap?: ReportTreemap<Own>;
  readonly lanes?: ReportLanes;
  readonly table?: ReportTable<Own>;
  readonly list?: ReportList<Own>;
  readonly commands?: readonly string[];
  /** True if its commands are the text of a file. A terminal does not indent it, because that breaks `#!` and `---`. */
  readonly isFile?: boolean;
}

/** `Own` is the union of the buttons that only this report has, see buttons.ts. */
export interface ReportView<Own extends Button = never> {
  readonly title: string;
  /** The subject, then short facts about what was read and when. */
  readonly facts: readonly string[];
  /**
   * When it was read, in milliseconds since 1970. With this, a tab shows the subject and the age, and all facts in a
   * tooltip.
   */
  readonly takenAt?: number;
  /** The reason why the report may be outdated. */
  readonly notice?: Prose;
  /** A tab shows it instead of the verdict. `share` is between 0 and 1, and absent while the total is unknown. */
  readonly progress?: { readonly share?: number; readonly text: string };
  /** The steps of a long procedure, which a tab shows as a bar above the verdict. */
  readonly stages?: readonly { readonly title: string; readonly state: 'planned' | 'current' | 'done' }[];
  /** A field above the verdict, with its placeholder as the label. */
  readonly finder?: ReportAction<Own>;
  readonly verdict: Verdict;
  readonly verdictActions?: readonly ReportAction<Own>[];
  /** Not in a tab: the answer to a second question, below the first. It is less urgent, but its level can be worse. */
  readonly secondVerdict?: Verdict;
  /** True if the command line ends with 1, even if the verdict is only a warning. */
  readonly hasFailed?: boolean;
  readonly sections: readonly ReportSection<Own>[];
  readonly actions: readonly ReportAction<Own>[];
}

/** Any report, for code that only draws or writes it. */
export type AnyReport = ReportView<Button>;

/**
 * Returns true for a script below the comment that names its machine. It must not be copied together with the next one.
 */
export function isBlock(command: string): boolean {
  return /^#.*\n/.test(command);
}

export function verdictsOf({ verdict, secondVerdict }: AnyReport): readonly Verdict[] {
  return secondVerdict ? [verdict, secondVerdict] : [verdict];
}

/** Returns a paragraph of a finding, from a text as {@link prose} takes it. */
export function paragraph(text: string, label?: string): ReportFinding['paragraphs'][number] {
  return { ...(label !== undefined && { label }), text: prose(text) };
}

/**
 * Returns one of our own texts, in which backticks mark code and two asterisks strong words. Not for text from a
 * cluster.
 */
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

/** Returns a finding for a different report, which could not run its buttons. */
export function withoutButtons({ level, title, items, paragraphs, commands }: ReportFinding<Button>): ReportFinding {
  return { level, title, items, paragraphs, commands };
}

/** Returns the buttons whose conditions are true. */
export function offeredActions<const Id extends string>(
  ...all: readonly (readonly [isOffered: unknown, id: Id, label: string])[]
): readonly (PlainButton<Id> & ButtonLook)[] {
  return all.flatMap(([isOffered, id, label]) => (isOffered ? [{ ...({ id } as PlainButton<Id>), label }] : []));
}

/** The action of a report that runs its command again. */
export const againAction = 'again';

/** The id of the button that saves a report to a file. */
export const exportAction = 'export';
