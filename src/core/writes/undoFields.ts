import { throwUnless } from '../base/errors';
import type { DecodedValue } from '../kubernetes/decodedValue';
import { decodeValue } from '../kubernetes/decodeValue';
import { equalJson, fieldAt, type JsonObject, numberAt, objectAt, textAt, withValueAt } from '../kubernetes/json';
import { mergeChanges } from '../kubernetes/mergeChanges';
import { hasSameDesiredState } from '../kubernetes/omittedFields';
import { renderJson } from '../kubernetes/renderValue';
import { encodeEditInThread, mergeTextInThread, validateInThread } from '../kubernetes/textThread';
import { kubernetesTime, withManager } from '../kubernetes/withManager';
import type { ChangeRebase } from './changePlan';
import { kubernetesObject, rebaseIgnoringStatus } from './concurrentChanges';
import { findLifecycleChange } from './lifecycleChange';
import { changedValue, type ValueCodec } from './valueCodec';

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
    const reverted = await revertFields(await decode(written.value), await decode(former), await decode(current.value));
    if (!reverted || reverted.conflicts.length > 0 || (await reverted.isRefused())) {
      return undefined;
    }
    return { ...change, before: current, value: await changedValue(codec, current, () => reverted.plaintext) };
  };
}

/** The current value of an object without the changes of one write. */
export interface RevertedFields {
  readonly plaintext: Uint8Array;
  /** The fields of the write that have been changed again since. In `plaintext`, they have their former values too. */
  readonly conflicts: readonly string[];
  /** Returns true if Kubernetes would refuse the result because of what others have changed since. */
  isRefused(): Promise<boolean>;
}

/**
 * Takes back the changes from `former` to `written`, and keeps all other changes of `current`. Returns undefined unless
 * the values are states of the same Kubernetes object, or if the result cannot be stored.
 */
export async function revertFields(
  written: DecodedValue,
  former: DecodedValue,
  current: DecodedValue,
): Promise<RevertedFields | undefined> {
  const [base, wanted, theirs] = [written, former, current].map(kubernetesObject);
  const isSameVersion = written.apiVersion === current.apiVersion && former.apiVersion === current.apiVersion;
  if (!base || !wanted || !theirs || !isSameVersion || findLifecycleChange(base, theirs)) {
    return undefined;
  }
  const [old, mine] = await mergeFiles(base, keepRecords(wanted, base, theirs), theirs);
  const { object, conflicts } = mergeChanges(old, mine, theirs, undefined, { keepsLaterEntries: true });
  const isRefused = () => isNewlyRefused([mine, base], [object, theirs]);
  if (equalJson(object, theirs)) {
    return { plaintext: current.value, conflicts, isRefused };
  }
  const recorded = withManager(theirs, raiseGeneration(object, theirs), kubernetesTime());
  const plaintext = await encodeEditInThread(current, renderJson({ ...current, object: recorded }), 'json').catch(
    error => void throwUnless(error, 'edit.invalid'),
  );
  return plaintext && { plaintext, conflicts, isRefused };
}

/**
 * Excludes from an Undo what must not go back: managers and the generation, and also the status and the record of the
 * last `kubectl apply` if they have been written since.
 */
function keepRecords(wanted: JsonObject, base: JsonObject, theirs: JsonObject): JsonObject {
  const rewritten = [
    ['status'],
    ['metadata', 'annotations', 'kubectl.kubernetes.io/last-applied-configuration'],
  ].filter(path => !equalJson(fieldAt(base, path), fieldAt(theirs, path)));
  const paths = [['metadata', 'managedFields'], ['metadata', 'generation'], ...rewritten];
  return paths.reduce((object, path) => objectAt(withValueAt(object, path, fieldAt(base, path))), wanted);
}

/** A ConfigMap can have thousands of entries, and a merge can take a second. */
const maxMergedFiles = 16;

/**
 * Merges by line the files of a ConfigMap that have been changed again. Returns `base` and `mine` as if the write had
 * been made to the current files.
 */
async function mergeFiles(
  base: JsonObject,
  mine: JsonObject,
  theirs: JsonObject,
): Promise<readonly [JsonObject, JsonObject]> {
  const readTexts = (name: string) => [base, mine, theirs].map(object => textAt(object, 'data', name));
  const names = theirs.kind === 'ConfigMap' ? Object.keys(objectAt(theirs, 'data')) : [];
  let result = [base, mine] as const;
  for (const name of names.filter(each => new Set(readTexts(each)).size === 3).slice(0, maxMergedFiles)) {
    const [old, own, other] = readTexts(name);
    const merged = old?.includes('\n') && own && other ? await mergeTextInThread(old, own, other) : undefined;
    if (merged && 'text' in merged && merged.conflicts.length === 0 && !merged.lineConflicts) {
      const withText = (object: JsonObject, text: string | undefined) =>
        objectAt(withValueAt(object, ['data', name], text));
      result = [withText(result[0], other), withText(result[1], merged.text)];
    }
  }
  return result;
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
