/** The fields in which two objects differ. */

import { hasLines } from '../base/textLines';
import { mayHaveFields } from '../formats/configurationFile';
import type { JsonObject, JsonValue } from '../formats/json';
import { childOf, equalJson, isJsonList, isJsonObject } from '../formats/json';
import { identityOf, matchElements } from '../formats/matchElements';
import { containsSecret, credentialsIn, SecretCopies } from '../secrets/secretText';
import { isSecretField, isSecretObject, secretElements, wordsBefore } from '../secrets/secretValue';
import type { FieldChange } from './fieldChange';
import type { MatchingBudget } from './lineChanges';
import { changedLines, classifyChange, newMatchingBudget } from './lineChanges';
import type { ChangePath as Path, PathPart } from './shownValue';
import { hidesValues, shownPair, shownPathText, shownValue } from './shownValue';

/** The fields that differ between two states of an object. */
export interface FieldChanges {
  /** The most informative fields first. */
  readonly fields: readonly FieldChange[];
  /** Number of changed fields that are not listed. */
  readonly omitted: number;
}

export interface ComparedFields extends FieldChanges {
  /** The position of each of the fields. */
  readonly places: readonly { readonly path: Path; readonly what: FieldChange['what'] }[];
}

export interface ComparedObjects {
  /** Objects, or lists. */
  readonly before: JsonValue;
  readonly after: JsonValue;
  /** True for the value of an application, in which `status` and `metadata` are fields like any other. */
  readonly isPlain?: boolean;
  /**
   * Compares two strings of several lines by their own fields, such as the entries of a ConfigMap. If it is absent or
   * returns undefined, they are compared by lines.
   */
  readonly compareTexts?: ((before: string, after: string) => FieldChanges | undefined) | undefined;
  /** True if the object is a Secret, whose data must not be shown. */
  readonly isSecret: boolean;
  /** True if no value may be shown, not even as the name of a list element. */
  readonly hidesAll?: boolean;
  /** Maximum number of fields to list. */
  readonly max: number;
}

/** Maximum number of changed fields to collect. The others are only counted. */
const maxCollected = 500;
/** The characters of a changed text in which credentials are searched, to hide their copies. */
const maxSearched = 4096;
/** Depth below which a change is reported as a whole. Kubernetes' own objects are not that deep. */
const maxDepth = 24;
/** Maximum number of list elements that are matched by identity. Longer lists are compared by index. */
const maxMatched = 400;
/**
 * Maximum number of lists around a list whose elements are matched by identity, which reads all of them again. Elements
 * of deeper lists, such as the values of a selector, are compared by index.
 */
const maxListsAround = 1;

interface FoundChange extends FieldChange {
  readonly parts: Path;
  readonly rank: number;
  /** True for a change within a string of several lines. */
  readonly isInText: boolean;
}

interface Walk extends Pick<ComparedObjects, 'isPlain' | 'compareTexts'> {
  readonly found: FoundChange[];
  omitted: number;
  /** The length of the path to the Secret that is being compared, on its own or in a list; undefined outside of one. */
  secretDepth: number | undefined;
  /** True within an object that is secret as a whole. */
  hidesAll: boolean;
  /** Within the arguments of a command, the program. */
  program: readonly JsonValue[];
  /** The values that were not shown. */
  readonly hidden: SecretCopies;
  readonly budget: MatchingBudget;
}

/**
 * Compares two objects field by field. List elements are matched by the fields that identify them in Kubernetes, so an
 * element of `status` or `metadata` that only moved is not a change. `metadata.managedFields` is omitted: it changes
 * with everything else.
 */
export function findFieldChanges(compared: ComparedObjects): ComparedFields {
  const { before, after, isSecret, hidesAll = false, isPlain = false, compareTexts, max } = compared;
  const walk: Walk = {
    isPlain,
    compareTexts,
    found: [],
    omitted: 0,
    secretDepth: isSecret ? 0 : undefined,
    hidesAll,
    program: [],
    hidden: new SecretCopies(),
    budget: newMatchingBudget(),
  };
  compare(walk, [], before, after);
  const ordered = [...walk.found].sort((a, b) => a.rank - b.rank);
  return {
    fields: ordered
      .slice(0, max)
      .map(({ rank: _rank, parts: _parts, isInText: _isInText, ...field }) => withoutCopies(field, walk.hidden)),
    omitted: walk.omitted + Math.max(0, ordered.length - max),
    places: ordered
      .slice(0, max)
      .map(({ parts, isInText, what }) => ({ path: parts, what: isInText ? 'changed' : what })),
  };
}

/** Maps that appear with their first entry and disappear with their last one. The entry is the news. */
const smallMaps: ReadonlySet<unknown> = new Set(['annotations', 'labels', 'nodeSelector']);

/** A section with more fields that is added or removed is reported as one change. */
const maxFieldsOfSection = 3;

/** Returns true if an object that was added or removed is reported as its fields, which shows their values. */
function isListedByEntries({ isPlain }: Walk, path: Path, object: JsonObject): boolean {
  const count = Object.keys(object).length;
  return count > 0 && (smallMaps.has(path.at(-1)) || (isPlain === true && count <= maxFieldsOfSection));
}

function compare(walk: Walk, path: Path, before: JsonValue | undefined, after: JsonValue | undefined): void {
  const only = (before === undefined) === (after === undefined) ? undefined : (before ?? after);
  if (isJsonObject(only) && path.length < maxDepth && isListedByEntries(walk, path, only)) {
    compareMembers(walk, path, before === undefined ? {} : only, after === undefined ? {} : only);
  } else if (before === undefined && Array.isArray(only) && only.length > 0 && path.at(-1) === 'env') {
    compareElements(walk, path, [], only);
  } else if (before === undefined && isJsonObject(only) && typeof only.value === 'string' && path.at(-2) === 'env') {
    // Programs have too many ways to join a user and a password, so only a single word is shown.
    const isSecret = () => /[^\w.-]/.test(`${only.value}`) || isSecretField(only, 'value', true);
    compareChild(walk, path, undefined, only.value, isSecret);
  } else if (before === undefined || after === undefined) {
    report(walk, path, before, after);
  } else if (isManagedFields(path)) {
    return;
  } else if (path.length < maxDepth && isJsonObject(before) && isJsonObject(after)) {
    compareMembers(walk, path, before, after);
  } else if (path.length < maxDepth && isJsonList(before) && isJsonList(after)) {
    compareElements(walk, path, before, after);
  } else {
    report(walk, path, before, after);
  }
}

/** Like {@link compare}, for a field or an element that its neighbors can mark as secret. */
function compareChild(
  walk: Walk,
  path: Path,
  before: JsonValue | undefined,
  after: JsonValue | undefined,
  isSecret: () => boolean,
): void {
  const { hidesAll } = walk;
  // Searching a value for credentials takes much longer than comparing it.
  if (before !== after && !equalJson(before, after)) {
    walk.hidesAll ||= isSecret();
    compare(walk, path, before, after);
    walk.hidesAll = hidesAll;
  }
}

function compareMembers(walk: Walk, path: Path, before: JsonObject, after: JsonObject): void {
  const { secretDepth, hidesAll } = walk;
  // `kty` marks a JSON Web Key (RFC 7517).
  walk.hidesAll ||= 'kty' in before || 'kty' in after;
  if (secretDepth === undefined && [before, after].some(each => isSecretObject({ kind: each.kind, object: each }))) {
    walk.secretDepth = path.length;
  }
  for (const name of new Set([...Object.keys(before), ...Object.keys(after)])) {
    const old = childOf(before, name);
    const current = childOf(after, name);
    if (old === current) {
      continue;
    }
    const isSecret = () =>
      [before, after].some(
        each => Object.hasOwn(each, name) && typeof each[name] !== 'boolean' && isSecretField(each, name, true),
      );
    walk.program = wordsBefore(after, name);
    compareChild(walk, [...path, name], old, current, isSecret);
  }
  walk.secretDepth = secretDepth;
  walk.hidesAll = hidesAll;
}

function compareElements(walk: Walk, path: Path, before: readonly JsonValue[], after: readonly JsonValue[]): void {
  const isLong = Math.max(before.length, after.length) > maxMatched;
  const isDeep = path.filter(part => typeof part !== 'string').length > maxListsAround;
  const matches =
    isLong || isDeep
      ? after.map((_, index) => (index < before.length ? index : undefined))
      : matchElements(before, after);
  const kept = new Set(matches);
  const matched = matches.filter(match => match !== undefined);
  // The order of init containers or of rules has a meaning. That of conditions has none.
  if (rankField(walk, path) === 0 && matched.some((match, at) => match < (matched[at - 1] ?? 0))) {
    collect(walk, path, () => ({ what: 'changed' }));
  }
  const wasSecret = secretElements(before, walk.program);
  const isSecret = secretElements(after, walk.program);
  const isHidden = walk.hidesAll || hidesValues(path, [before], walk.secretDepth);
  const nameOf = (element: JsonValue, index: number) => (isHidden ? index : nameOfElement(element, index));
  for (const [index, element] of before.entries()) {
    if (!kept.has(index)) {
      compareChild(walk, [...path, nameOf(element, index)], element, undefined, () => wasSecret(index));
    }
  }
  for (const [index, element] of after.entries()) {
    const match = matches[index];
    const old = match === undefined ? undefined : before[match];
    compareChild(
      walk,
      [...path, nameOf(element, index)],
      old,
      element,
      () => isSecret(index) || (match !== undefined && wasSecret(match)),
    );
  }
}

function report(walk: Walk, path: Path, before: JsonValue | undefined, after: JsonValue | undefined): void {
  if (isManagedFields(path)) {
    return;
  }
  const { secretDepth } = walk;
  const isHidden = () => walk.hidesAll || hidesValues(path, [before, after], secretDepth);
  const texts = walk.found.length < maxCollected ? [before, after].filter(each => typeof each === 'string') : [];
  for (const credential of texts.flatMap(text => credentialsIn(text.slice(0, maxSearched)))) {
    walk.hidden.add(credential);
  }
  const areTexts = typeof before === 'string' && typeof after === 'string';
  if (areTexts && [before, after].some(mayHaveFields) && !isHidden() && compareTexts(walk, path, before, after)) {
    return;
  }
  collect(walk, path, () => {
    const what = classifyChange(before, after);
    if (!isHidden()) {
      return {
        what,
        ...shownPair(
          before,
          after,
          path.findLast(part => typeof part === 'string'),
        ),
      };
    }
    for (const value of texts) {
      walk.hidden.add(value);
    }
    return { what };
  });
}

/** Returns false for two single lines that can be shown as they are. */
function compareTexts(walk: Walk, path: Path, before: string, after: string): boolean {
  const inner = walk.compareTexts?.(before, after);
  if (!inner?.fields.length) {
    if (![before, after].some(text => hasLines(text) || containsSecret(text, 'applicationFile'))) {
      return false;
    }
    for (const describe of changedLines(before, after, walk.budget)) {
      collect(walk, path, describe, true);
    }
    return true;
  }
  for (const field of inner.fields) {
    const separator = /^[^[]/.test(field.path) ? '.' : '';
    collect(walk, path, () => ({ ...field, path: shownPathText(path) + separator + field.path }), true);
  }
  walk.omitted += inner.omitted;
  return true;
}

/** A password that is hidden in `spec` can also be in an annotation, a message or a name. */
function withoutCopies({ before, after, ...rest }: FieldChange, hidden: SecretCopies): FieldChange {
  const field = { ...rest, path: hidden.replace(rest.path, () => '…') };
  const isCopy = [before, after].some(text => text !== undefined && hidden.isIn(text));
  return isCopy ? field : { ...field, ...(before !== undefined && { before }), ...(after !== undefined && { after }) };
}

/** @param describe called only if the change is listed. */
function collect(walk: Walk, parts: Path, describe: () => Omit<FieldChange, 'path'>, isInText = false): void {
  if (walk.found.length < maxCollected) {
    walk.found.push({ path: shownPathText(parts), ...describe(), parts, rank: rankField(walk, parts), isInText });
  } else {
    walk.omitted++;
  }
}

function isManagedFields(path: Path): boolean {
  return path.length === 2 && path[0] === 'metadata' && path[1] === 'managedFields';
}

/** Timestamps and counters that change whenever something else changes. */
const companions = new Set([
  'generation',
  'observedGeneration',
  'lastTransitionTime',
  'lastUpdateTime',
  'lastHeartbeatTime',
  'lastProbeTime',
]);

/** Returns true for a name such as `update_time` or `createdAt`, whose value changes with each write. */
export function isTimestampName(name: string): boolean {
  return /^(?:(?:last|date)_?)?(?:creat|updat|modif|renew|regist|heartbeat|seen)[a-z]{0,6}[_-]?(?:at|on|time|date)$|^(?:last_?(?:seen|modified|updated?)|created|updated|modified|timestamp|[cm]time|ts)$/i.test(
    name,
  );
}

const fieldRank = { desiredState: 0, status: 1, metadata: 2, companion: 4 } as const;

/** Returns the sort order of a field: the desired state first, then `status`, then `metadata`. Companions come last. */
function rankField({ isPlain }: Walk, path: Path): number {
  const [root] = path;
  const last = path.at(-1);
  if (isPlain) {
    return typeof last === 'string' && isTimestampName(last) ? fieldRank.companion : fieldRank.desiredState;
  }
  if (typeof last === 'string' && companions.has(last)) {
    return fieldRank.companion;
  }
  return root === 'metadata' || root === 'status' ? fieldRank[root] : fieldRank.desiredState;
}

/** Returns the value that identifies a list element if it is short and not a uid, otherwise the index. */
export function nameOfElement(value: JsonValue, index: number): PathPart {
  const identity = identityOf(value);
  const element = identity === undefined || identity.name === 'uid' ? undefined : shownValue(identity.value);
  return element === undefined ? index : { element };
}

// What the paths of changed fields mean. This module is cheap to load.

/** Returns true for the path of a field that changes together with others, or that only a controller writes. */
export function isCompanion(path: string): boolean {
  return /^(status\b|metadata\.generation$)|last-applied-configuration|deployment\.kubernetes\.io\/revision\]|deprecated\.daemonset/.test(
    path,
  );
}

/**
 * Returns true if a change only sets the annotation with which `kubectl rollout restart` replaces the Pods of a
 * workload.
 */
export function isRestart(fields: readonly FieldChange[]): boolean {
  const own = fields.filter(({ path }) => !isCompanion(path));
  return (
    own.length > 0 &&
    own.every(
      ({ path, what }) => what !== 'removed' && /^spec\.template\.metadata\.annotations\[.*restartedAt\]$/.test(path),
    )
  );
}
