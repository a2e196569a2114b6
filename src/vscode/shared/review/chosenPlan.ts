import type { ChangeOutcome, ClusterChange } from '#capabilities/clusterChange';
import type { Disposable } from '#core/base/disposable';
import { throwIfAborted } from '#core/base/errors';
import type { ChosenChange, Review, ReviewRow } from './review';

/** Milliseconds after the last tick before the consequences are worked out again. */
const tickingPause = 200;

/** For more rows, that takes so long that it waits for the button. */
const maxPlannedAtOnce = 2000;

/** Keeps the change of the ticked rows, so that the top of the page is about them. */
export class ChosenPlan<Outcome extends ChangeOutcome> implements Disposable {
  /** The change whose consequences the page shows. It can be of earlier ticks. */
  shown: ClusterChange<Outcome> | undefined;
  private current: Promise<ChosenChange<Outcome>> | undefined;
  private planning = new AbortController();
  private timer: NodeJS.Timeout | undefined;

  /** @param onPlanned Receives the error of a plan that nobody waits for. */
  constructor(
    private readonly review: Review<Outcome>,
    private readonly onPlanned: (error?: unknown) => void,
  ) {
    this.shown = review.whole;
    this.outdate();
  }

  get ticked(): readonly ReviewRow[] {
    return this.review.rows.filter(({ choice }) => choice);
  }

  /** Call it after each change of the ticks. */
  outdate(): void {
    const { ticked, review } = this;
    this.dispose();
    this.planning = new AbortController();
    if (ticked.length === 0) {
      this.shown = review.whole;
    } else if (ticked.length + review.unlisted <= maxPlannedAtOnce && review.nameEffect(ticked) !== undefined) {
      this.timer = setTimeout(() => this.get().catch(this.onPlanned), tickingPause);
    }
  }

  /** Returns the change of the rows that are ticked now. @throws EtcdscopeError `cancelled` if the ticks change. */
  get(): Promise<ChosenChange<Outcome>> {
    clearTimeout(this.timer);
    this.current ??= this.plan(this.planning.signal);
    return this.current;
  }

  dispose(): void {
    clearTimeout(this.timer);
    this.planning.abort();
    this.current = undefined;
  }

  private async plan(signal: AbortSignal): Promise<ChosenChange<Outcome>> {
    try {
      const chosen = await this.review.plan(this.ticked, { signal });
      throwIfAborted(signal);
      this.shown = chosen.change;
      this.onPlanned();
      return chosen;
    } catch (error) {
      throwIfAborted(signal);
      // The button tries again.
      this.current = undefined;
      throw error;
    }
  }
}
