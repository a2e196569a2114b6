import { shortTimeSpan } from '#capabilities/timeSpanTexts';
import type { RevisionTimeSpan } from '#core/keyspace/revisionClock';
import { textLanguage } from '#report/messageText';

/** The maximum number of revisions whose times are kept. A screen shows fewer than a hundred. */
const maxKnown = 500;

/**
 * Estimates when events from the history happened. An estimate can read all Leases, so only one runs at a time. A
 * revision between two revisions with the same time needs no estimate.
 */
export class EarlierTimes {
  /** The estimated time of each revision as text; empty if it is unknown. */
  private readonly known = new Map<bigint, string>();
  private isAsking = false;

  /** @param found Called when a time has become known. */
  constructor(
    private readonly timeOf: (revision: bigint) => Promise<RevisionTimeSpan | undefined>,
    private readonly found: () => void,
  ) {}

  /** Returns the known texts for some ascending revisions, and requests one that is missing. */
  textsOf(revisions: readonly bigint[]): ReadonlyMap<bigint, string | undefined> {
    const texts = new Map(revisions.map(revision => [revision, this.textOf(revision)]));
    const missing = [...texts.keys()].filter(revision => texts.get(revision) === undefined);
    // The first and the last revision are requested first, and the rest by bisection.
    const end = [revisions.at(-1), revisions[0]].find(revision => revision !== undefined && missing.includes(revision));
    const next = end ?? missing[Math.floor(missing.length / 2)];
    if (next !== undefined && !this.isAsking) {
      void this.ask(next);
    }
    return texts;
  }

  private textOf(revision: bigint): string | undefined {
    let below = -1n;
    let above = -1n;
    for (const each of this.known.keys()) {
      below = each <= revision && each > below ? each : below;
      above = each >= revision && (above < 0n || each < above) ? each : above;
    }
    const text = this.known.get(below);
    return text === this.known.get(above) ? text : undefined;
  }

  private async ask(revision: bigint): Promise<void> {
    this.isAsking = true;
    const span = await this.timeOf(revision).catch(() => undefined);
    if (this.known.size >= maxKnown) {
      this.known.clear();
    }
    this.known.set(revision, span ? estimateText(span) : '');
    this.isAsking = false;
    this.found();
  }
}

/** One day in milliseconds. For older times, `shortTimeSpan` includes a full date, which does not fit in the column. */
const day = 86_400_000;

function estimateText(span: RevisionTimeSpan): string {
  if (Date.now() - span.from < day) {
    return shortTimeSpan(span);
  }
  const format = { month: 'short', day: 'numeric', hour: '2-digit', minute: '2-digit', hourCycle: 'h23' } as const;
  return [...new Set([span.from, span.to].map(time => new Date(time).toLocaleString(textLanguage, format)))].join('–');
}
