/** The messages of the page Review Changes. The extension keeps the rows and what is ticked. The page draws them. */

import { count, flag, nothing, record, text } from '#core/base/shape';
import type { Level } from '#report/verdict';
import { contract, unchecked } from './contract';

export type Tick = 'on' | 'off' | 'some';

export interface ReviewRowView {
  /** Identifies the row of a key or of a field within one generation of the list. */
  readonly id: number;
  /** `field` for a line below its key. */
  readonly action: 'create' | 'overwrite' | 'delete' | 'move' | 'field';
  readonly actionText: string;
  /** Also for a field. */
  readonly key: string;
  /** What changes. Empty until the values are compared. */
  readonly words: string;
  readonly hazard: string;
  readonly tick: Tick;
  /** False if the user cannot change the tick. */
  readonly canTick: boolean;
  /** Undefined unless the row has several lines. */
  readonly isOpen?: boolean | undefined;
}

export interface ReviewRowsView {
  /** Changes with the filter, and when the rows are read again. */
  readonly generation: number;
  readonly first: number;
  readonly end: number;
  readonly from: number;
  readonly rows: readonly ReviewRowView[];
}

export interface ReviewButtonView {
  readonly id: string;
  readonly label: string;
}

export interface PageMessage {
  readonly level: Level;
  readonly text: string;
}

export interface ReviewView {
  readonly title: string;
  /** Such as "Copy 15 keys to production?". */
  readonly headline: string;
  /** The line that names the cluster; empty if none is written to. */
  readonly target: string;
  readonly isProduction: boolean;
  readonly hazards: readonly string[];
  readonly notes: readonly string[];
  /** The tick of all rows that the filter shows; undefined if nothing can be ticked. */
  readonly all: Tick | undefined;
  readonly filter: string;
  /** Buttons that change the filter or the ticks. */
  readonly chips: readonly ReviewButtonView[];
  /** Such as "4 of 17 keys ticked". */
  readonly count: string;
  readonly emptyText: string;
  readonly progress: { readonly text: string; readonly share?: number } | undefined;
  /** The outcome, or why nothing was written. */
  readonly message: PageMessage | undefined;
  /** The button that writes. It sends `press` with the id `apply`. */
  readonly apply: { readonly label: string; readonly isEnabled: boolean } | undefined;
  readonly buttons: readonly ReviewButtonView[];
}

export const maxReviewFilter = 500;

const row = { generation: count, id: count };

export const reviewContract = contract({
  toHost: {
    requests: {
      /** Returns the page after the work of the button has ended. */
      press: { params: text(1000), result: unchecked<ReviewView>() },
    },
    events: {
      ready: nothing,
      /** Acknowledges rows. */
      taken: nothing,
      viewport: record({ from: count, limit: count }),
      filter: text(maxReviewFilter),
      tick: record({ ...row, isTicked: flag }),
      tickAll: flag,
      /** Shows or hides the fields of a key. */
      toggle: record(row),
      /** Opens the diff editor. */
      open: record(row),
    },
  },
  toPanel: unchecked<{ readonly keep: unknown; readonly view: ReviewView; readonly rows: ReviewRowsView }>(),
});
