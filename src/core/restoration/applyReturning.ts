/**
 * Writes objects that return, also if an owner has more of them than one transaction can write. Written before their
 * owner, they would be deleted by the garbage collector; written after it, its controller would create new ones at
 * once: claims with empty volumes, Secrets with new passwords. So those that do not fit are written without their
 * owners first. The report says which of them have stayed so.
 */

import { emptyBytes, equalBytes } from '../base/bytes';
import { batchesOf, runsOf } from '../base/collections';
import type { EtcdStore } from '../etcd/etcdStore';
import { isEditError } from '../formats/editError';
import { isJsonObject, objectAt } from '../formats/json';
import { withoutFields } from '../kubernetes/objectCopies';
import { renderJson } from '../kubernetes/renderValue';
import { decodeValue } from '../values/decodeValue';
import { encodeEditInThread } from '../values/textThread';
import {
  type AppliedChange,
  type ApplyOptions,
  applyChanges,
  type ChangeReport,
  transactionLimits,
} from '../writes/applyChanges';
import type { ChangePlan, PlannedChange } from '../writes/changePlan';
import { changedValue, type ValueCodec } from '../writes/valueCodec';

export interface ApplyReturningOptions extends ApplyOptions {
  readonly codec: ValueCodec;
}

/**
 * As {@link applyChanges}, for a plan whose groups are owners with what they own, the owner first.
 * @throws {EtcdscopeError} `store.readOnly` before anything is written.
 */
export async function applyReturning(
  store: EtcdStore,
  plan: ChangePlan,
  { codec, signal, onProgress, window }: ApplyReturningOptions,
): Promise<ChangeReport> {
  const applied: AppliedChange[] = [];
  let ended: Omit<ChangeReport, 'changes'> = { outcome: 'done' };
  for (const { changes, isLarge } of sectionsOf(plan)) {
    if (ended.outcome === 'done') {
      const done = applied.length;
      const options = { codec, signal, window, onProgress: (count: number) => onProgress?.(done + count) };
      const section = { ...plan, changes };
      const report = isLarge ? await applyLarge(store, section, options) : await applyChanges(store, section, options);
      ended = { outcome: report.outcome, ...(report.reason && { reason: report.reason }) };
      addAll(applied, report.changes);
    } else {
      addAll(applied, changes.map(notReached));
    }
  }
  return { ...ended, changes: applied };
}

function notReached(change: PlannedChange): AppliedChange {
  return { change, outcome: 'notReached' };
}

/** Does not pass them as arguments, of which there can be too many. */
function addAll<T>(list: T[], items: readonly T[]): void {
  for (const item of items) {
    list.push(item);
  }
}

interface Section {
  readonly changes: PlannedChange[];
  /** True for a single group that exceeds a transaction. */
  readonly isLarge: boolean;
}

function sectionsOf({ changes, groupOf = () => undefined }: ChangePlan): readonly Section[] {
  const limits = transactionLimits(changes);
  const sections: Section[] = [];
  for (const group of runsOf(changes, groupOf)) {
    const isLarge = group.length > 1 && batchesOf(group, limits).length > 1;
    const section = sections.at(-1);
    if (isLarge || !section || section.isLarge) {
      sections.push({ changes: group, isLarge });
    } else {
      addAll(section.changes, group);
    }
  }
  return sections;
}

/** Is not cancelled in the middle: objects would stay without their owners. */
async function applyLarge(
  store: EtcdStore,
  { changes, ...plan }: ChangePlan,
  { codec, signal, onProgress }: ApplyReturningOptions,
): Promise<ChangeReport> {
  if (signal?.aborted) {
    return { outcome: 'cancelled', changes: changes.map(notReached) };
  }
  const [together = []] = batchesOf(changes, transactionLimits(changes));
  const others = changes.slice(together.length);
  const created = others.filter(({ before, value }) => !before && value);
  const detached: PlannedChange[] = [];
  for (const change of created) {
    detached.push({ ...change, value: await withoutOwners(codec, change) });
  }
  const first = await applyChanges(store, { changes: detached, unchanged: 0 });
  const results = new Map<PlannedChange, AppliedChange>();
  for (const [index, change] of created.entries()) {
    const applied = first.changes[index] as AppliedChange;
    const isWritten = applied.outcome === 'done' || applied.outcome === 'unknown';
    const isDetached = !equalBytes(applied.change.value ?? emptyBytes, change.value ?? emptyBytes);
    results.set(change, isWritten && isDetached ? { ...applied, lacksOwner: true } : applied);
  }
  const reportOf = ({ outcome, reason }: ChangeReport): ChangeReport => ({
    outcome,
    ...(reason && { reason }),
    changes: changes.map(change => results.get(change) ?? notReached(change)),
  });
  if (first.outcome !== 'done') {
    return reportOf(first);
  }
  const second = await applyChanges(store, { ...plan, changes: together }, { onProgress });
  for (const applied of second.changes) {
    results.set(applied.planned ?? applied.change, applied);
  }
  if (second.outcome !== 'done') {
    return reportOf(second);
  }
  const attached = others.flatMap(change => {
    const written = results.get(change);
    const before = written && stateOf(written);
    return written && !before ? [] : [{ change, written, next: before ? { ...change, before } : change }];
  });
  const third = await applyChanges(
    store,
    { changes: attached.map(({ next }) => next), unchanged: 0 },
    { onProgress: count => onProgress?.(together.length + count) },
  );
  for (const [index, { change, written }] of attached.entries()) {
    const applied = third.changes[index] as AppliedChange;
    if (!written) {
      results.set(change, applied);
    } else if (applied.outcome === 'done' && written.revision !== undefined) {
      results.set(change, { ...applied, change, firstRevision: written.firstRevision ?? written.revision });
    }
  }
  return reportOf(third);
}

/** Returns the state after a write; undefined if it was not done. */
function stateOf({ change: { key, value, lease }, outcome, revision, firstRevision = revision }: AppliedChange) {
  return outcome === 'done' && value && revision !== undefined && firstRevision !== undefined
    ? { key, value, lease, modRevision: revision, createRevision: firstRevision, version: 1n }
    : undefined;
}

/** Returns the value of an object without its owners, or as it is if it cannot be read. */
function withoutOwners(codec: ValueCodec, { key, value = new Uint8Array() }: PlannedChange): Promise<Uint8Array> {
  return changedValue(codec, { key, value }, async plaintext => {
    const decoded = decodeValue(key, plaintext);
    const { object } = decoded;
    if (!isJsonObject(object) || objectAt(object, 'metadata').ownerReferences === undefined) {
      return plaintext;
    }
    const metadata = withoutFields(objectAt(object, 'metadata'), 'ownerReferences');
    try {
      const text = renderJson({ ...decoded, object: { ...object, metadata } });
      return await encodeEditInThread(decoded, text, 'json');
    } catch (error) {
      if (!isEditError(error)) {
        throw error;
      }
      return plaintext;
    }
  });
}
