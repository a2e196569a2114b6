/** How a person chooses a part of a plan. */

import * as l10n from '@vscode/l10n';
import { latin1FromBytes } from '#core/base/bytes';
import type { PlannedChange } from '#core/writes/changePlan';
import { numberText } from '#report/messageText';

/** The part of a plan that a person has chosen. Rows are named by their keys, as Latin-1. */
export interface ChosenPart {
  /** The rows that are not chosen, also among the optional ones. */
  readonly omitted: ReadonlySet<string>;
  /** The values of the rows of which only some fields are chosen. */
  readonly values: ReadonlyMap<string, Uint8Array>;
}

export interface PlanPreset {
  readonly label: string;
  readonly keys: readonly Uint8Array[];
  /** True if the other rows are so dangerous that they are not chosen at first. */
  readonly isDefault?: boolean;
}

/** Returns the changes of a part. A key of which only some fields are chosen keeps its lease. */
export function chosenChanges(
  changes: readonly PlannedChange[],
  { omitted, values }: ChosenPart,
): readonly PlannedChange[] {
  return changes.flatMap(change => {
    const name = latin1FromBytes(change.key);
    const value = values.get(name);
    if (omitted.has(name)) {
      return [];
    }
    return value ? { ...change, value, lease: change.before?.lease ?? change.lease } : change;
  });
}

/** Returns a number of keys for a button: "12 Keys". */
export function keysLabel(count: number): string {
  return count === 1 ? l10n.t('1 Key') : l10n.t('{0} Keys', numberText(count));
}
