import { throwUnless } from '../base/errors';
import { equalJson, fieldAt, type JsonObject, objectAt, textAt, withValueAt } from '../formats/json';
import type { DecodedValue } from '../kubernetes/decodedValue';
import { mergeChanges } from '../kubernetes/mergeChanges';
import { renderJson } from '../kubernetes/renderValue';
import { kubernetesTime, withManager } from '../kubernetes/withManager';
import { decodeValue } from '../values/decodeValue';
import { encodeEditInThread, mergeTextInThread } from '../values/textThread';
import type { ChangeRebase, PlannedChange } from './changePlan';
import { kubernetesObject, rebaseIgnoringStatus } from './concurrentChanges';
import { type Generations, templateGenerationPath } from './generations';
import { findLifecycleChange } from './lifecycleChange';
import { changedValue, type ValueCodec } from './valueCodec';

/**
 * Returns the rule by which Undo treats objects that others have written since: it takes back its own fields, and keeps
 * all other changes. An object that was created is deleted only if at most its status has changed.
 * @param isAccepted Reviews the result. Changes of different fields can depend on each other, as a mount does on its
 * volume.
 */
export function undoingFields(
  codec: ValueCodec,
  generations: Generations,
  isAccepted?: (merged: PlannedChange) => Promise<boolean>,
): ChangeRebase {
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
    if (!reverted || reverted.conflicts.length > 0) {
      return undefined;
    }
    const value = await changedValue(codec, current, () => reverted.plaintext);
    const merged = await generations.continueChange({ ...change, before: current, value });
    return !isAccepted || (await isAccepted(merged)) ? merged : undefined;
  };
}

/** Which value a field gets that has been changed again since a write. With `later`, the status also stays. */
export type ConflictWinner = 'former' | 'later';

/** The current value of an object without the changes of one write. */
export interface RevertedFields {
  readonly plaintext: Uint8Array;
  /** The fields of the write that have been changed again since. */
  readonly conflicts: readonly string[];
}

/**
 * Takes back the changes from `former` to `written`, and keeps all other changes of `current`. Returns undefined unless
 * the values are states of the same Kubernetes object, or if the result cannot be stored.
 */
export async function revertFields(
  written: DecodedValue,
  former: DecodedValue,
  current: DecodedValue,
  winner: ConflictWinner = 'former',
): Promise<RevertedFields | undefined> {
  const [base, wanted, theirs] = [written, former, current].map(kubernetesObject);
  const isSameVersion = written.apiVersion === current.apiVersion && former.apiVersion === current.apiVersion;
  if (!base || !wanted || !theirs || !isSameVersion || findLifecycleChange(base, theirs)) {
    return undefined;
  }
  const keepsTheirs = winner === 'later';
  const reverted = keepsTheirs ? objectAt(withValueAt(wanted, ['status'], base.status)) : wanted;
  const [old, mine] = await mergeFiles(base, keepRecords(reverted, base, theirs), theirs);
  const { object, conflicts } = mergeChanges(old, mine, theirs, undefined, { keepsLaterEntries: true, keepsTheirs });
  if (equalJson(object, theirs)) {
    return { plaintext: current.value, conflicts };
  }
  const recorded = withManager(theirs, object, kubernetesTime());
  const plaintext = await encodeEditInThread(current, renderJson({ ...current, object: recorded }), 'json').catch(
    error => void throwUnless(error, 'edit.invalid'),
  );
  return plaintext && { plaintext, conflicts };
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
  const paths = [['metadata', 'managedFields'], ['metadata', 'generation'], templateGenerationPath, ...rewritten];
  const differing = paths.filter(path => !equalJson(fieldAt(wanted, path), fieldAt(base, path)));
  return differing.reduce((object, path) => objectAt(withValueAt(object, path, fieldAt(base, path))), wanted);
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
