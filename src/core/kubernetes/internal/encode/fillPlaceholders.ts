import { childOf, type JsonValue } from '../../../formats/json';
import type { ProblemList } from '../../../formats/problemList';
import type { TextNode } from '../../../formats/textNode';
import { createPlaceholder, hasPlaceholder } from '../../placeholders';

/**
 * Returns a parsed text with the stored values in place of their placeholders. Adds a problem for each placeholder that
 * does not stand for the stored value of its field.
 * @param stored The stored value at the path of `problems`.
 * @param placeholderKey Undefined for a text that was not rendered with placeholders, such as a file.
 */
export function fillPlaceholders(
  node: TextNode,
  stored: JsonValue | undefined,
  placeholderKey: Uint8Array | undefined,
  problems: ProblemList,
): TextNode {
  const fill = (child: TextNode, name: string | number) =>
    problems.within(name, () => fillPlaceholders(child, childOf(stored, name), placeholderKey, problems));
  if (node.kind === 'list') {
    return { ...node, items: node.items.map(fill) };
  }
  if (node.kind === 'map') {
    return { ...node, entries: node.entries.map(entry => ({ ...entry, value: fill(entry.value, entry.name) })) };
  }
  if (typeof node.value !== 'string' || node.value === stored || !hasPlaceholder(node.value)) {
    return node;
  }
  const isScalar = stored !== undefined && typeof stored !== 'object';
  if (placeholderKey && isScalar && node.value === createPlaceholder(problems.path, stored, placeholderKey)) {
    return { ...node, value: stored };
  }
  problems.add('placeholder', node);
  return node;
}
