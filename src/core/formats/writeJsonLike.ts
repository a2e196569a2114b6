import { groupBy } from '../base/collections';
import { WrittenJsonReader, type WrittenMember, type WrittenValue } from './writtenJson';

/** How a text writes what it has no closer example for. */
interface JsonStyle {
  /** Undefined for a text on one line. */
  readonly lineEnd: string | undefined;
  readonly indentation: string;
  /** Between members in the same line. */
  readonly comma: string;
  readonly colon: string;
}

/** The whitespace in an object or a list. */
interface Gaps {
  readonly first: string;
  /** Includes the comma. */
  readonly next: string;
  readonly closing: string;
}

/**
 * Maximum number of characters of whitespace that is repeated for new members. A value could otherwise grow without a
 * limit.
 */
const maxGap = 128;

/**
 * Returns the content of `edited` with the whitespace of `stored`. Values that have not changed keep their bytes, and
 * new ones get the style of their neighbors. Returns `stored` if the two differ only in whitespace.
 * @param stored Valid JSON, as is `edited`. Both can begin with a byte order mark.
 */
export function writeJsonLike(stored: string, edited: string): string {
  const reader = new WrittenJsonReader();
  const former = reader.read(stored);
  const style = detectStyle(former);
  const written = writeValue(reader.read(edited), former, style, style.lineEnd);
  const start = stored.length - stored.trimStart().length;
  return stored.slice(0, start) + written + stored.slice(start + former.text.length);
}

function detectStyle(root: WrittenValue): JsonStyle {
  const comma = findMember(root, ({ gap }) => /^ ?, ?$/.test(gap))?.gap;
  const colon = findMember(root, member => /^ ?: ?$/.test(member.colon))?.colon;
  const space = (comma ?? colon)?.endsWith(' ') ? ' ' : '';
  return {
    lineEnd: /\r\n?|\n/.exec(root.text)?.[0],
    indentation: /[\r\n]([ \t]{1,16})/.exec(root.text)?.[1] ?? '',
    comma: comma ?? `,${space}`,
    colon: colon ?? `:${space}`,
  };
}

function findMember(value: WrittenValue, isWanted: (member: WrittenMember) => boolean): WrittenMember | undefined {
  for (const member of value.members) {
    const found = isWanted(member) ? member : findMember(member.value, isWanted);
    if (found) {
      return found;
    }
  }
  return undefined;
}

/**
 * @param former What was stored in the place of the value.
 * @param margin The line ending and the indentation before the value's member; undefined if it does not begin a line.
 */
function writeValue(
  value: WrittenValue,
  former: WrittenValue | undefined,
  style: JsonStyle,
  margin: string | undefined,
): string {
  if (value.id === former?.id) {
    return former.text;
  }
  if (value.kind === 'scalar') {
    return value.text;
  }
  const model = former?.kind === value.kind ? former : undefined;
  const gaps = (model && readGaps(model, style)) ?? createGaps(style, margin);
  const formerMembers = matchMembers(model?.members ?? [], value);
  const members = value.members.map(({ quotedName, value: child }, index) => {
    const old = formerMembers[index];
    const keptGap = old?.gap.includes(',') ? old.gap : gaps.next;
    const gap = index === 0 ? gaps.first : keptGap;
    const head = value.kind === 'map' ? quotedName + (old?.colon ?? style.colon) : '';
    return gap + head + writeValue(child, old?.value, style, findMargin(gap));
  });
  const content = members.length > 0 ? members.join('') + gaps.closing : '';
  return value.kind === 'map' ? `{${content}}` : `[${content}]`;
}

/** Returns undefined for a value without members. */
function readGaps({ members: [first, second], closingGap }: WrittenValue, style: JsonStyle): Gaps | undefined {
  if (!first) {
    return undefined;
  }
  const margin = findMargin(first.gap);
  const usual = margin === undefined ? style.comma : `,${margin}`;
  return { first: first.gap, next: second && second.gap.length <= maxGap ? second.gap : usual, closing: closingGap };
}

function createGaps({ indentation, comma }: JsonStyle, margin: string | undefined): Gaps {
  return margin === undefined
    ? { first: '', next: comma, closing: '' }
    : { first: margin + indentation, next: `,${margin}${indentation}`, closing: margin };
}

function findMargin(gap: string): string | undefined {
  return gap.length <= maxGap ? /(?:\r\n?|\n)[ \t]*$/.exec(gap)?.[0] : undefined;
}

/**
 * Returns the former state of each member: an equal member, or else a remaining one with the same name. Each is used
 * once.
 */
function matchMembers(
  former: readonly WrittenMember[],
  { members }: WrittenValue,
): readonly (WrittenMember | undefined)[] {
  const contentOf = ({ quotedName, value }: WrittenMember) => quotedName + value.id;
  const byContent = groupBy(former.toReversed(), contentOf);
  const equal = members.map(member => byContent.get(contentOf(member))?.pop());
  const used = new Set(equal);
  const byName = groupBy(former.filter(member => !used.has(member)).reverse(), ({ name }) => name);
  return members.map(({ name }, index) => equal[index] ?? byName.get(name)?.pop());
}
