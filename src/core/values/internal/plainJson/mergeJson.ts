import { writeJsonLike } from '../../../formats/writeJsonLike';
import { WrittenJsonReader, type WrittenMember, type WrittenValue } from '../../../formats/writtenJson';
import { isSameOrder, type MergedFields, maxNamed, namesInOrder } from '../../../kubernetes/mergeChanges';
import { shownPathText } from '../../../kubernetes/shownValue';

export interface MergedJson extends MergedFields {
  /** Has the changes of both, and the values of `mine` for the conflicts. */
  readonly text: string;
}

/** Undefined for a field that does not exist. */
type Value = WrittenValue | undefined;
type Fields = ReadonlyMap<string, WrittenMember>;
type FieldPaths = Record<keyof MergedFields, (readonly string[])[]>;

/**
 * Applies the changes from `before` to `mine` to `theirs`, field by field. A list counts as one field, because nothing
 * identifies its elements, and so does an object with a duplicate name. Values are compared as they are written: for
 * many programs, 1.0 is not 1.
 * @param before Valid JSON, as are the others.
 * @returns undefined if both have changed a value that counts as one field as a whole.
 */
export function mergeJson(before: string, mine: string, theirs: string): MergedJson | undefined {
  const reader = new WrittenJsonReader();
  const paths: FieldPaths = { conflicts: [], removed: [], mine: [] };
  const content = merge(paths, [], reader.read(before), reader.read(mine), reader.read(theirs));
  if (content === undefined || paths.conflicts.some(path => path.length === 0)) {
    return undefined;
  }
  const keepsLayout = (text: string) => writeJsonLike(before, text) === text;
  const layout = !keepsLayout(mine) && keepsLayout(theirs) ? mine : theirs;
  return {
    text: writeJsonLike(layout, content),
    conflicts: paths.conflicts.map(shownPathText),
    removed: paths.removed.map(shownPathText),
    mine: paths.mine.filter(path => path.length > 0).map(shownPathText),
  };
}

/** Returns the merged value as JSON in any layout; undefined if it is removed. */
function merge(
  paths: FieldPaths,
  path: readonly string[],
  before: Value,
  mine: Value,
  theirs: Value,
): string | undefined {
  if (mine?.id === before?.id || mine?.id === theirs?.id) {
    return theirs?.text;
  }
  const old = before ? readFields(before) : new Map();
  const [own, other] = [mine, theirs].map(readFields);
  if (old && own && other) {
    return mergeFields(paths, path, old, own, other);
  }
  if (paths.mine.length < maxNamed) {
    paths.mine.push(path);
  }
  if (theirs?.id !== before?.id) {
    paths.conflicts.push(path);
    if (!theirs) {
      paths.removed.push(path);
    }
  }
  return mine?.text;
}

function mergeFields(paths: FieldPaths, path: readonly string[], old: Fields, own: Fields, other: Fields): string {
  const names = isSameOrder(old, own) ? namesInOrder([...own.keys()], other) : namesInOrder([...other.keys()], own);
  const fields = names.flatMap(name => {
    const text = merge(paths, [...path, name], old.get(name)?.value, own.get(name)?.value, other.get(name)?.value);
    const field = other.get(name) ?? own.get(name);
    return field && text !== undefined ? [`${field.quotedName}:${text}`] : [];
  });
  return `{${fields.join()}}`;
}

/** Returns the fields of an object by their names; undefined for other values, and if a name is there twice. */
function readFields(value: Value): Fields | undefined {
  if (value?.kind !== 'map') {
    return undefined;
  }
  const fields = new Map(value.members.map(member => [member.name, member]));
  return fields.size === value.members.length ? fields : undefined;
}
