/** What the page Review Changes shows: the rows of a plan, or the differences of a comparison. */

import * as l10n from '@vscode/l10n';
import type { ChangeOutcome, ClusterChange } from '#capabilities/clusterChange';
import type { ChangedCluster } from '#capabilities/keys/shared/changedCluster';
import type { ChosenPart, PlanPreset } from '#capabilities/keys/shared/planChoices';
import type { RowKeyspace } from '#capabilities/keys/shared/planRows';
import type { RowAction } from '#capabilities/keys/shared/plans';
import type { RowFields } from '#capabilities/keys/shared/rowFields';
import type { Source } from '#capabilities/source';
import { latin1FromBytes } from '#core/base/bytes';
import type { CallOptions } from '#core/base/keyValue';

import type { PlannedChange } from '#core/writes/changePlan';

import type { Reported } from '../writes/confirmChange';

/** Some of the changed fields of a value. */
export interface FieldChoice {
  readonly parts: ReadonlySet<number>;
  /** The stored value with only these parts of the change. */
  readonly value: Uint8Array;
}

/** A key on the page, with what the user has done to it. */
export interface ReviewRow {
  readonly key: Uint8Array;
  readonly action: RowAction;
  /** Replaces the name of the action. */
  readonly actionText?: string;
  /** The revision of the key that is shown, 0n if it does not exist. Undefined if the key is not checked for changes. */
  readonly modRevision: bigint | undefined;
  /** Undefined until {@link Review.load} has read the values, and if they are not available. */
  change: PlannedChange | undefined;
  hazards: readonly string[];
  /** True if it is only ticked by itself, and not together with all rows. */
  isOptional: boolean;
  choice: boolean | FieldChoice;
  /** Undefined until the values are compared. */
  fields?: RowFields;
  isOpen?: boolean;
  /** True if another client has changed the key since it was read. */
  isStale?: boolean;
}

/** The change of the ticked rows. */
export interface ChosenChange<Outcome extends ChangeOutcome = ChangeOutcome> {
  readonly cluster: ChangedCluster;
  readonly change: ClusterChange<Outcome>;
  /** Called with the outcome. */
  followUp?(outcome: Reported<Outcome>): void;
}

export interface ReviewButton<Outcome extends ChangeOutcome> {
  readonly label: string;
  /**
   * Returns the review that replaces this one, if any.
   * @param rows The ticked rows, or else those that the filter shows.
   */
  run(rows: readonly ReviewRow[], options: CallOptions): Promise<Review<Outcome> | undefined>;
}

/** The methods that return a promise throw EtcdscopeError. */
export interface Review<Outcome extends ChangeOutcome = ChangeOutcome> {
  /** The side that is written to, which can be a file for a comparison. */
  readonly keyspace: RowKeyspace & Pick<Source, 'generation'>;
  readonly rows: readonly ReviewRow[];
  /** The number of further keys that are written, although the page has no room for their rows. */
  readonly unlisted: number;
  /** The change of all rows. A comparison has none. */
  readonly whole?: ClusterChange<Outcome>;
  /** Replaces the question of the change. */
  readonly headline?: string;
  /** Lines that do not depend on the ticks. */
  readonly lines: readonly string[];
  readonly canTick: boolean;
  readonly presets: readonly PlanPreset[];
  /** Filters that are offered by a button. */
  readonly groups?: readonly { readonly label: string; readonly filter: string }[];
  readonly buttons?: readonly ReviewButton<Outcome>[];
  /** Reads the values of rows that lack them. */
  load?(rows: readonly ReviewRow[], options: CallOptions): Promise<void>;
  /** True if only its values show whether a row is optional. */
  readonly loadsOptional?: boolean;
  /** Returns the rows that are ticked together with a row. */
  findMembers?(row: ReviewRow): readonly ReviewRow[];
  /** Replaces the diff of a row whose fields are not chosen. */
  showDiff?(row: ReviewRow): Promise<unknown>;
  /** Returns the text of the button that writes these rows; undefined if nothing can be written. */
  nameEffect(ticked: readonly ReviewRow[]): string | undefined;
  plan(ticked: readonly ReviewRow[], options: CallOptions): Promise<ChosenChange<Outcome>>;
  /** Reads the rows again. */
  readonly again?: ((options: CallOptions) => Promise<Review<Outcome>>) | undefined;
}

/** Returns what is ticked among rows, for `PlanChoices.narrow`. */
export function partOfRows(rows: readonly ReviewRow[]): ChosenPart {
  const omitted = new Set<string>();
  const values = new Map<string, Uint8Array>();
  for (const { key, choice } of rows) {
    if (choice === false) {
      omitted.add(latin1FromBytes(key));
    } else if (choice !== true) {
      values.set(latin1FromBytes(key), choice.value);
    }
  }
  return { omitted, values };
}

export function secretHazard(): string {
  return l10n.t('Overwrites a secret');
}
