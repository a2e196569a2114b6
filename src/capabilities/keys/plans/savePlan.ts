/** Writes the plan of a change to a file, which `apply` carries out later. */

import { equalBytes, textFromBytes } from '#core/base/bytes';
import { getOrCreate } from '#core/base/collections';
import { EtcdscopeError } from '#core/base/errors';
import { yieldIfDue } from '#core/base/eventLoop';
import { prefixRange } from '#core/base/keyRange';
import type { CallOptions } from '#core/base/keyValue';
import { keyText } from '#core/keyspace/keyText';
import { readAtRestNames } from '#core/values/atRestLabel';
import { hasOtherSecret } from '#core/values/separateSecrets';
import type { PlannedChange } from '#core/writes/changePlan';
import { splitIntoParts } from '#core/writes/valueParts';
import { namesOf } from '#report/keyInput';
import type { OutputFile } from '../../outputFile';
import { actionOf, type KeyPlan } from './keyPlan';
import { type PlanHeader, type SavedRow, writePlanFile } from './planFile';
import { digestOfState, type OpenedState, SavedStates } from './savedStates';

export interface SaveOptions extends CallOptions {
  /** The question of the change. */
  readonly title: string;
  /** True if `apply` must refuse the plan unless it can be atomic. */
  readonly isAtomic: boolean;
  /** True to save secrets that the cluster does not have yet. */
  readonly includeSecrets: boolean;
}

/**
 * Writes the whole file, or leaves the old one as it was.
 * @throws EtcdscopeError `plan.hasSecrets`, `file.unwritable`, and whatever reading throws.
 */
export async function savePlan(plan: KeyPlan, file: OutputFile, options: SaveOptions): Promise<void> {
  const states = new SavedStates(plan.cluster);
  await file.write(writePlanFile(await describePlan(plan, states, options), savedPages(plan, states, options)));
}

async function describePlan(
  { cluster, review, newLeases }: KeyPlan,
  states: SavedStates,
  { title, isAtomic, signal }: SaveOptions,
): Promise<Omit<PlanHeader, 'etcdscopePlan'>> {
  const { keyValues } = await cluster.reader.range({ ...prefixRange(Uint8Array.of()), limit: 1 }, { signal });
  const [witness] = keyValues;
  const { clusterId = 0n, revision = 0n, raftTerm = 0n, otherEntries } = cluster.store.history.known ?? {};
  return {
    title,
    savedAt: new Date().toISOString(),
    connection: cluster.configuration.name,
    cluster: {
      id: `${clusterId}`,
      revision: `${revision}`,
      raftTerm: `${raftTerm}`,
      otherEntries: otherEntries?.toString(),
    },
    witness: witness && { key: keyText(witness.key), expected: await states.describe(witness) },
    ...(isAtomic && { isAtomic }),
    // A file cannot prove that the cluster has had its values, which would spare them a part of the review.
    origin: review?.origin === 'edited' ? 'edited' : 'copied',
    ...(newLeases?.size && { newLeases: Array.from(newLeases, ([id, seconds]) => ({ id: `${id}`, seconds })) }),
  };
}

async function* savedPages(
  plan: KeyPlan,
  states: SavedStates,
  { includeSecrets, signal }: SaveOptions,
): AsyncGenerator<readonly SavedRow[]> {
  const withSecrets: Uint8Array[] = [];
  const groups = new Map<unknown, number>();
  for await (const page of plan.pages({ signal })) {
    const rows: SavedRow[] = [];
    for (const change of page) {
      await yieldIfDue();
      const { hasNewSecret, ...row } = await saveRow(change, states);
      const group = plan.groupOf?.(change);
      if (hasNewSecret && !includeSecrets) {
        withSecrets.push(change.key);
      } else {
        rows.push(group === undefined ? row : { ...row, group: getOrCreate(groups, group, () => groups.size) });
      }
    }
    yield rows;
  }
  if (withSecrets.length > 0) {
    throw new EtcdscopeError('plan.hasSecrets', { names: namesOf(withSecrets) });
  }
}

async function saveRow(change: PlannedChange, states: SavedStates): Promise<SavedRow & { hasNewSecret?: boolean }> {
  const { key, before, value, lease, movedFrom } = change;
  const row = { action: actionOf(change), key: keyText(key) };
  if (movedFrom) {
    return { ...row, from: keyText(movedFrom.key), expected: await states.describe(movedFrom) };
  }
  if (before?.isValueMissing) {
    throw new EtcdscopeError('plan.tooLarge');
  }
  const former = before && (await states.open(before));
  const guarded = { ...row, expected: before && (await states.describe(before, former)) };
  if (!value) {
    return guarded;
  }
  const written = { ...guarded, ...(lease !== 0n && { lease: `${lease}` }) };
  const planned = await states.open({ key, value });
  if (planned.secrets.size === 0) {
    return { ...written, ...spell(value) };
  }
  if (before && former && keepsSecrets(before.value, former, value, planned)) {
    return {
      ...written,
      parts: splitIntoParts(former.plaintext, planned.plaintext),
      digest: digestOfState(planned.rest),
    };
  }
  return { ...written, ...spell(value), hasNewSecret: true };
}

/** Returns true if a value can be made from the stored one, which has all of its secrets and the same encryption. */
function keepsSecrets(stored: Uint8Array, former: OpenedState, value: Uint8Array, planned: OpenedState): boolean {
  const labelOf = (bytes: Uint8Array) => bytes.subarray(0, readAtRestNames(bytes)?.bodyStart ?? 0);
  return equalBytes(labelOf(stored), labelOf(value)) && !hasOtherSecret(planned, former);
}

function spell(value: Uint8Array): Pick<SavedRow, 'value' | 'valueBase64'> {
  const text = textFromBytes(value);
  return text === undefined ? { valueBase64: Buffer.from(value).toString('base64') } : { value: text };
}
