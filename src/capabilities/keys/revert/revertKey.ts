/** Works out what a key is without some of its writes. Whatever has been changed again since stays as it is. */

import * as l10n from '@vscode/l10n';
import { equalBytes } from '#core/base/bytes';
import type { KeyValue } from '#core/base/keyValue';
import { isStatusUpdate } from '#core/writes/concurrentChanges';
import type { ValueCodec } from '#core/writes/valueCodec';
import { nameText } from '#report/messageText';
import type { ChangedCluster } from '../shared/changedCluster';
import { revertValue } from '../shared/revertValue';
import type { WriteRun, WrittenKey } from './chosenWrites';

export interface RevertedKey {
  /** Undefined if the key is not to exist. */
  readonly value: Uint8Array | undefined;
  /** What is left alone, because it has changed again: fields, or what has become of the key. */
  readonly conflicts: readonly string[];
  /** True if the writes have changed nothing but the status of an object. */
  readonly isOnlyStatus: boolean;
}

/** A key while its writes are taken back, the newest first. */
type State = Pick<KeyValue, 'value'> & { readonly createRevision: bigint | undefined };

interface Step {
  readonly state: State | undefined;
  readonly conflicts?: readonly string[];
}

/** @throws EtcdscopeError what reading, decrypting and encrypting throw. */
export async function revertKey(
  cluster: ChangedCluster,
  codec: ValueCodec,
  { key, runs }: WrittenKey,
  current: KeyValue | undefined,
): Promise<RevertedKey> {
  const conflicts = new Set<string>();
  let state: State | undefined = current;
  let isOnlyStatus = true;
  for (const run of runs.toReversed()) {
    const { before, after } = run;
    if (before && after && (await differOnlyInStatus(codec, key, before, after))) {
      continue;
    }
    isOnlyStatus = false;
    const step: Step = await revertRun(cluster, codec, key, run, state);
    state = step.state;
    for (const conflict of step.conflicts ?? []) {
      conflicts.add(conflict);
    }
  }
  return { value: state?.value, conflicts: [...conflicts], isOnlyStatus };
}

async function revertRun(
  cluster: ChangedCluster,
  codec: ValueCodec,
  key: Uint8Array,
  { before, after, createRevision, formerCreateRevision }: WriteRun,
  state: State | undefined,
): Promise<Step> {
  const former = before && { value: before, createRevision: formerCreateRevision };
  const isAlreadyFormer = before && state ? equalBytes(before, state.value) : !before && !state;
  if (isAlreadyFormer || (!before && !after)) {
    return { state };
  }
  if (!state) {
    return after ? { state, conflicts: [l10n.t('deleted since')] } : { state: former };
  }
  const isSameKey = createRevision === undefined || state.createRevision === createRevision;
  const isUnchanged =
    after && (equalBytes(after, state.value) || (await differOnlyInStatus(codec, key, after, state.value)));
  // A key that has got the written value back, as by an earlier revert, can lose it again.
  if (!after || !(isSameKey || (before && isUnchanged))) {
    return { state, conflicts: [l10n.t('created again since')] };
  }
  if (!former) {
    return isUnchanged ? { state: undefined } : { state, conflicts: [l10n.t('changed since it was created')] };
  }
  const write = { key, before: former.value, after };
  const { value, conflicts, discardsAll } = await revertValue(
    cluster,
    codec,
    write,
    { key, value: state.value },
    'later',
  );
  if (discardsAll) {
    return { state, conflicts: [l10n.t('its value has changed again')] };
  }
  const changedAgain = conflicts.map(field => l10n.t('{0} has changed again', nameText(field)));
  return {
    state: { value, createRevision: isUnchanged ? formerCreateRevision : state.createRevision },
    conflicts: changedAgain,
  };
}

function differOnlyInStatus(codec: ValueCodec, key: Uint8Array, one: Uint8Array, other: Uint8Array): Promise<boolean> {
  return isStatusUpdate(codec, { key, value: one, lease: 0n }, { key, value: other, lease: 0n });
}
