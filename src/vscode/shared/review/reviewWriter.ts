/** Writes the ticked rows of the page, and takes that back. */

import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import type { ChangeControl, ChangeOutcome } from '#capabilities/clusterChange';
import { withSignal } from '#core/base/abortSignals';
import { presentItems } from '#core/base/collections';
import type { CallOptions } from '#core/base/keyValue';
import { commands } from '#manifest/commands';
import type { PageMessage } from '#protocol/review';
import { namesOf } from '#report/keyInput';
import { requireWritable } from '../connections/writePermissions';
import type { Services } from '../services';
import {
  askToApply,
  type ChangeOptions,
  clusterToChange,
  type Reported,
  reportOutcome,
  resumeChange,
} from '../writes/confirmChange';
import type { RecentWrite } from '../writes/recentWrites';
import type { ChosenPlan } from './chosenPlan';
import type { ChosenChange, Review, ReviewRow } from './review';
import { hasNewHazard } from './reviewHeading';
import { markStaleRows } from './staleRows';

export interface WriterOptions<Outcome extends ChangeOutcome> extends Pick<ChangeOptions, 'calledOn' | 'afterWrite'> {
  /** Returns false, and says why, if the keys must not be written now. */
  readonly canApply?: (() => boolean) | undefined;
  /** Called with the first outcome of each change. */
  readonly onApplied?: (outcome: Reported<Outcome>) => void;
}

/** A change that has ended. */
export interface Written<Outcome extends ChangeOutcome> extends ChosenChange<Outcome> {
  readonly outcome: ChangeOutcome;
  /** Undefined if there is nothing to undo. */
  readonly write: RecentWrite | undefined;
}

/** In a directory whose keys change all the time, each check finds another one. Their guards still protect them. */
const maxStopsInRow = 2;

export class ReviewWriter<Outcome extends ChangeOutcome> {
  /** The last change, until it is undone. */
  written: Written<Outcome> | undefined;
  private stops = 0;

  /** @param isClosed Returns true once the page can no longer show an outcome. */
  constructor(
    private readonly services: Services,
    private readonly options: WriterOptions<Outcome>,
    private readonly isClosed: () => boolean,
  ) {}

  /** Returns the change to write, or why the user must look at the page again first. */
  async check(
    review: Review<Outcome>,
    plan: ChosenPlan<Outcome>,
    options: CallOptions,
  ): Promise<ChosenChange<Outcome> | PageMessage> {
    const { shown: seen, ticked } = plan;
    const chosen = await withSignal(plan.get(), options.signal);
    const { change } = chosen;
    if (!change.apply) {
      return { level: change.isRefused ? 'bad' : 'information', text: change.question };
    }
    const lacksRows = (change.plan?.count ?? ticked.length) < ticked.length;
    if (change !== seen && (lacksRows || hasNewHazard(change, seen))) {
      return {
        level: 'warning',
        text: l10n.t(
          'Nothing was written yet: the ticked rows have new warnings. Read them above, and press the button again.',
        ),
      };
    }
    await clusterToChange(this.services, chosen.cluster.configuration.id);
    await requireWritable(this.services.connections, chosen.cluster.configuration.id, change.keys ?? []);
    const stale = this.stops < maxStopsInRow ? await markStaleRows(this.services, review, ticked, options) : [];
    this.stops = stale.length > 0 ? this.stops + 1 : 0;
    if (stale.length > 0) {
      plan.outdate();
    }
    // The rest of an atomic change must not be written because a row has lost its tick.
    const blocking = review.whole?.plan?.isAtomic ? review.rows.filter(({ isStale }) => isStale) : stale;
    return blocking.length > 0 ? describeStaleRows(blocking) : chosen;
  }

  /** Asks for what must be typed, and writes. Returns undefined if the user declines. */
  async apply(chosen: ChosenChange<Outcome>, control: ChangeControl): Promise<Outcome | undefined> {
    const { services, options } = this;
    const start = await askToApply(services, chosen.change, { isReviewed: true });
    if (!start || options.canApply?.() === false) {
      return undefined;
    }
    const outcome = await start(control);
    if (!outcome.changedQuestion) {
      const reported = { ...outcome, write: await this.record(chosen, outcome) };
      chosen.followUp?.(reported);
      options.onApplied?.(reported);
    }
    return outcome;
  }

  /** Continues the change after an outage. The outcome includes that of the first attempt. */
  async retry(control: ChangeControl): Promise<ChangeOutcome | undefined> {
    const { services, written } = this;
    const outcome = written && (await resumeChange(services, written.outcome, written.write, control));
    if (written && outcome) {
      await this.record(written, outcome);
    }
    return outcome;
  }

  /** Returns undefined if the user declines, or if a notification has said why nothing was undone. */
  async undo(): Promise<ChangeOutcome | undefined> {
    const outcome = await vscode.commands.executeCommand<ChangeOutcome | undefined>(
      commands.undoLastChange,
      this.written?.write,
      { isQuiet: true },
    );
    if (outcome) {
      this.written = undefined;
    }
    return outcome;
  }

  private async record(chosen: ChosenChange<Outcome>, outcome: ChangeOutcome): Promise<RecentWrite | undefined> {
    const { services, options } = this;
    const { cluster, change } = chosen;
    const write = await reportOutcome(
      services,
      cluster,
      { task: change.task, outcome },
      { ...options, isShown: !this.isClosed() },
    );
    this.written = { ...chosen, outcome, write };
    return write;
  }
}

export function describeStaleRows(rows: readonly ReviewRow[]): PageMessage {
  const names = namesOf(rows.map(({ key }) => key));
  return {
    level: 'warning',
    text: l10n.t('Nothing was written. Another client has changed {0}, which can no longer be ticked.', names),
  };
}

export function describeOutcome({ level, sentence, note }: ChangeOutcome): PageMessage {
  return { level, text: presentItems([sentence, note]).join(' ') };
}
