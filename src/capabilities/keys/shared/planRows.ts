/** Says what each row of a plan changes. Secret values stay hidden. */

import * as l10n from '@vscode/l10n';
import { equalBytes, latin1FromBytes } from '#core/base/bytes';
import { getOrCreate, presentItems } from '#core/base/collections';
import { yieldIfDue } from '#core/base/eventLoop';
import { formatLeaseId, type KeyValue } from '#core/base/keyValue';
import { keyText } from '#core/keyspace/keyText';
import type { ValueChange } from '#core/values/describeChange';
import type { PlannedChange } from '#core/writes/changePlan';
import { changeWords, fieldText, unreadText, withoutCompanions } from '#report/changeWords';
import { numberText } from '#report/messageText';
import type { RunContext } from '../../capability';
import { describeWrite } from '../../describeWrite';
import { decrypting } from '../../encryption/shared/decrypting';
import { leaseWords } from '../leaseNotes';
import { actionOf, type KeyPlan, type RowAction } from '../plans/keyPlan';
import type { ChangedCluster } from './changedCluster';

export interface PlanRow {
  readonly change: PlannedChange;
  readonly key: Uint8Array;
  readonly action: RowAction;
  /** The former name of a key that is moved. */
  readonly from: Uint8Array | undefined;
  /** What speaks against the write, and what it does to the lease of the key, as sentences. */
  readonly hazards: readonly string[];
  /** Compares the values, which takes far longer than reading the row. */
  describe(): Promise<RowChanges>;
}

export interface RowChanges {
  /** One for each changed field, or one for the whole value. */
  readonly lines: readonly string[];
  /** False if they lack a value, so that two rows with the same lines can still be different changes. */
  readonly isExact: boolean;
  /** What the lines describe, if they are about fields. */
  readonly change?: ValueChange;
}

/** What is needed to describe the values of a row. */
export type RowKeyspace = Pick<ChangedCluster, 'atRest' | 'configuration' | 'etcdPrefixes'>;

export type RowOptions = Pick<RunContext, 'signal' | 'conceal'>;

/** The maximum number of fields of one value. A comparison of more would take minutes. */
const maxFields = 1000;

/** @throws EtcdscopeError as the pages of the plan do. */
export async function* readRows(
  plan: KeyPlan,
  { hasDeletedValues = false, ...options }: RowOptions & { readonly hasDeletedValues?: boolean } = {},
): AsyncGenerator<PlanRow> {
  const { cluster, review } = plan;
  const { signal } = options;
  const context = { ...options, decrypt: decrypting(cluster, cluster.configuration.id, signal) };
  const remarks = new Map<string, Set<string>>();
  for (const { keys, sentence } of review?.remarks ?? []) {
    for (const key of keys) {
      getOrCreate(remarks, latin1FromBytes(key), () => new Set()).add(sentence);
    }
  }
  for await (const page of plan.pages({ signal, skipsDeletedValues: !hasDeletedValues })) {
    for (const change of page) {
      await yieldIfDue();
      const { key, movedFrom } = change;
      const hazards = presentItems([...(remarks.get(latin1FromBytes(key)) ?? []), describeLease(plan, change)]);
      const describe = () => describePlanned(cluster, change, context);
      yield { change, key, action: actionOf(change), from: movedFrom?.key, hazards, describe };
    }
  }
}

function describeLease({ leases = new Map(), newLeases }: KeyPlan, change: PlannedChange): string | undefined {
  const { lease, before, value, movedFrom } = change;
  if (!value || movedFrom || lease === (before?.lease ?? 0n)) {
    return undefined;
  }
  const seconds = newLeases?.get(lease) ?? leases.get(lease);
  return seconds === undefined && lease !== 0n
    ? l10n.t('will be deleted when the lease {0} expires', formatLeaseId(lease))
    : leaseWords(change, new Map([[lease, seconds]]));
}

/** Returns the state that the value of a row is compared with: the stored one, or the original of a changed copy. */
export function findBase({ before, copiedFrom, value }: PlannedChange): KeyValue | undefined {
  return before ?? (copiedFrom && value && !equalBytes(copiedFrom.value, value) ? copiedFrom : undefined);
}

export async function describePlanned(
  cluster: RowKeyspace,
  planned: PlannedChange,
  context: RunContext,
): Promise<RowChanges> {
  const { key, value, movedFrom } = planned;
  const before = findBase(planned);
  if (movedFrom) {
    return { lines: [l10n.t('from {0}', keyText(movedFrom.key))], isExact: true };
  }
  if (!value || (before && equalBytes(before.value, value))) {
    return { lines: [], isExact: true };
  }
  if (before?.isValueMissing) {
    return { lines: [unreadText()], isExact: false };
  }
  const options = { max: maxFields, showsValue: true };
  const described = await describeWrite(key, before?.value, value, cluster.etcdPrefixes, context, options);
  const change = withoutCompanions(described.change);
  if (change.what === 'created' && change.text !== undefined) {
    return { lines: [change.text], isExact: false };
  }
  if (change.what !== 'fields' || change.fields.length === 0) {
    return { lines: presentItems([changeWords(described) || undefined]), isExact: change.what === 'text' };
  }
  const { fields, omitted } = change;
  return {
    lines: presentItems([...fields.map(fieldText), omitted > 0 && l10n.t('and {0} more fields', numberText(omitted))]),
    isExact: omitted === 0 && fields.every(field => field.what === 'removed' || field.after !== undefined),
    change,
  };
}
