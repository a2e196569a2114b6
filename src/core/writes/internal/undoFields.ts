import { throwUnless } from '../../base/errors';
import type { DecodedValue } from '../../kubernetes/decodedValue';
import { decodeValue } from '../../kubernetes/decodeValue';
import { equalJson, fieldAt, type JsonObject, numberAt, objectAt, withValueAt } from '../../kubernetes/json';
import { mergeChanges } from '../../kubernetes/mergeChanges';
import { hasSameDesiredState } from '../../kubernetes/omittedFields';
import { renderJson } from '../../kubernetes/renderValue';
import { encodeEditInThread, validateInThread } from '../../kubernetes/textThread';
import { kubernetesTime, withManager } from '../../kubernetes/withManager';
import type { ChangeRebase } from '../changePlan';
import { kubernetesObject, rebaseIgnoringStatus } from '../concurrentChanges';
import { findLifecycleChange } from '../lifecycleChange';
import { changedValue, type ValueCodec } from '../valueCodec';

/**
 * Returns the rule by which Undo treats objects that others have written since: it takes back its own fields, and keeps
 * all other changes. An object that was created is deleted only if at most its status has changed.
 */
export function undoingFields(codec: ValueCodec): ChangeRebase {
  return async (change, current) => {
    const { key, before: written, value: former } = change;
    if (!written || !former) {
      return rebaseIgnoringStatus(codec)(change, current);
    }
    if (written.lease !== current.lease) {
      return undefined;
    }
    const decode = async (value: Uint8Array) => decodeValue(key, await codec.plaintextOf(key, value));
    const plaintext = await revertFields(
      await decode(written.value),
      await decode(former),
      await decode(current.value),
    );
    return plaintext && { ...change, before: current, value: await changedValue(codec, current, () => plaintext) };
  };
}

/**
 * Returns the current value without the changes from `former` to `written`; undefined if other changes contradict that.
 */
async function revertFields(
  written: DecodedValue,
  former: DecodedValue,
  current: DecodedValue,
): Promise<Uint8Array | undefined> {
  const [base, wanted, theirs] = [written, former, current].map(kubernetesObject);
  const isSameVersion = written.apiVersion === current.apiVersion && former.apiVersion === current.apiVersion;
  if (!base || !wanted || !theirs || !isSameVersion || findLifecycleChange(base, theirs)) {
    return undefined;
  }
  const mine = keepRecords(wanted, base, theirs);
  const { object, conflicts } = mergeChanges(base, mine, theirs);
  if (conflicts.length > 0 || (await isNewlyRefused([mine, base], [object, theirs]))) {
    return undefined;
  }
  const recorded = withManager(theirs, raiseGeneration(object, theirs), kubernetesTime());
  return encodeEditInThread(current, renderJson({ ...current, object: recorded }), 'json').catch(
    error => void throwUnless(error, 'edit.invalid'),
  );
}

/**
 * Excludes from an Undo what must not go back: managers, the generation, and a status that a controller has written
 * since.
 */
function keepRecords(wanted: JsonObject, base: JsonObject, theirs: JsonObject): JsonObject {
  const paths = [
    ['metadata', 'managedFields'],
    ['metadata', 'generation'],
  ];
  if (!equalJson(base.status, theirs.status)) {
    paths.push(['status']);
  }
  return paths.reduce((object, path) => objectAt(withValueAt(object, path, fieldAt(base, path))), wanted);
}

/** Controllers ignore a generation that they have already seen. */
function raiseGeneration(object: JsonObject, stored: JsonObject): JsonObject {
  const generation = numberAt(stored, 'metadata', 'generation');
  if (!generation || hasSameDesiredState(object, stored)) {
    return object;
  }
  return objectAt(withValueAt(object, ['metadata', 'generation'], generation + 1));
}

type Update = readonly [object: JsonObject, stored: JsonObject];

/** Changes of different fields can depend on each other, as a mount does on its volume. */
async function isNewlyRefused(alone: Update, merged: Update): Promise<boolean> {
  const refusals = async ([object, stored]: Update) =>
    (await validateInThread(object, stored, undefined)).refusals.map(({ code, path }) => `${code} ${path}`);
  const known = await refusals(alone);
  return (await refusals(merged)).some(refusal => !known.includes(refusal));
}
