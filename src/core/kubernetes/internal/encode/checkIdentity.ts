/** Checks the identity of an object: apiVersion and kind are required, and name and namespace must match its key. */

import type { JsonObject } from '../../../formats/json';
import type { ProblemList } from '../../../formats/problemList';
import { entryOf, isNull, type MapNode, type TextEntry, type TextRange } from '../../../formats/textNode';
import type { ObjectPlace } from '../../objectKinds';

export interface TypeMeta {
  readonly apiVersion: string;
  readonly kind: string;
}

const beginning: TextRange = { start: 0, end: 0 };

/** Returns apiVersion and kind. If one of them is missing or not a string, adds a problem and returns undefined. */
export function readTypeMeta(node: MapNode, problems: ProblemList): TypeMeta | undefined {
  const apiVersion = requiredText(node, 'apiVersion', 'missingApiVersion', problems);
  const kind = requiredText(node, 'kind', 'missingKind', problems);
  return apiVersion === undefined || kind === undefined ? undefined : { apiVersion, kind };
}

function requiredText(
  node: MapNode,
  name: 'apiVersion' | 'kind',
  missing: 'missingApiVersion' | 'missingKind',
  problems: ProblemList,
): string | undefined {
  const value = entryOf(node, name)?.value;
  if (value === undefined || isNull(value) || (value.kind === 'scalar' && value.value === '')) {
    problems.add(missing, value ?? beginning, { name });
    return undefined;
  }
  if (value.kind !== 'scalar' || typeof value.value !== 'string') {
    problems.add('wrongType', value, { name, expected: 'string' });
    return undefined;
  }
  return value.value;
}

/**
 * Adds a problem if `metadata.name` or `metadata.namespace` differs from that of every allowed place. Ignores values of
 * a wrong type, which `readObject` reports.
 *
 * @param mayOmit True if a missing name or namespace is no problem.
 */
export function checkPlace(
  node: MapNode,
  allowed: readonly ObjectPlace[],
  problems: ProblemList,
  mayOmit = false,
): void {
  const metadata = entryOf(node, 'metadata');
  if (metadata && metadata.value.kind !== 'map' && !isNull(metadata.value)) {
    return;
  }
  for (const [name, code] of [
    ['name', 'nameMismatch'],
    ['namespace', 'namespaceMismatch'],
  ] as const) {
    const entry = entryOf(metadata?.value, name);
    const value = textOfEntry(entry);
    if (
      value !== undefined &&
      !(mayOmit && value === '') &&
      allowed.length > 0 &&
      allowed.every(place => (place[name] ?? '') !== value)
    ) {
      problems.within('metadata', () => problems.add(code, entry?.value ?? metadata?.range ?? beginning, { name }));
    }
  }
}

/** What the API server sets when it creates an object, and never changes. */
const identityFields = ['uid', 'creationTimestamp'] as const;

/**
 * Adds a problem if the uid or the creation time differs from the stored one. With a different uid, an object is a
 * different one: the garbage collector deletes everything that it owns. A missing creation time is no problem, because
 * the API server keeps the stored one.
 *
 * @param mustHaveUid True if the text was rendered from the object, so that a missing uid was removed. Other texts,
 * such as manifests, have none.
 */
export function checkIdentity(node: MapNode, stored: JsonObject, mustHaveUid: boolean, problems: ProblemList): void {
  const metadata = entryOf(node, 'metadata');
  for (const name of identityFields) {
    const entry = entryOf(metadata?.value, name);
    const text = textOfEntry(entry);
    const isRemoved = text === '' && name === 'uid' && mustHaveUid;
    if (stored[name] && (isRemoved || (text && text !== stored[name]))) {
      const code = isRemoved ? 'uidRemoved' : 'identityChanged';
      problems.within('metadata', () => problems.add(code, entry?.value ?? metadata?.range ?? beginning, { name }));
    }
  }
}

/** Returns an empty string for a missing entry, and undefined for a value that is not a string. */
export function textOfEntry(entry: TextEntry | undefined): string | undefined {
  if (entry === undefined || isNull(entry.value)) {
    return '';
  }
  return entry.value.kind === 'scalar' && typeof entry.value.value === 'string' ? entry.value.value : undefined;
}
