import type { TextChange } from '#capabilities/search/shared/replaceInValue';

/** Between a text and its replacement. */
const arrow = /\s*(?:→|->|=>)\s*/y;
/**
 * A text that contains a comma, an arrow or a quotation mark is in quotation marks, in which a backslash makes the next
 * character literal.
 */
const quotedPart = /"((?:[^"\\]|\\.)*)"/y;

/**
 * Reads the texts to replace in values, such as `staging → qa, old.example → new.example`. An empty replacement removes
 * the text. Returns undefined if the input is not complete.
 */
export function parsePairs(input: string): readonly TextChange[] | undefined {
  const changes: TextChange[] = [];
  let position = 0;
  const skip = (pattern: RegExp) => {
    pattern.lastIndex = position;
    const match = pattern.exec(input);
    position += match?.[0].length ?? 0;
    return match;
  };
  const readPart = (end: RegExp) => {
    const quoted = skip(quotedPart);
    if (quoted) {
      return (quoted[1] ?? '').replaceAll(/\\(.)/g, '$1');
    }
    const length = input.slice(position).search(end);
    const part = input.slice(position, length < 0 ? undefined : position + length);
    position += part.length;
    return part.trim();
  };
  while (skip(/[\s,]*/y) && position < input.length) {
    const text = readPart(/\s*(?:→|->|=>)|,/);
    if (text === '' || !skip(arrow)) {
      return undefined;
    }
    changes.push({ query: { kind: 'text', text, isCaseSensitive: true }, replacement: readPart(/,/) });
    if (skip(/\s*/y) && position < input.length && input[position] !== ',') {
      return undefined;
    }
  }
  return changes;
}

/** Suggests the parts in which two prefixes differ: `staging → qa` for `/shop/staging/` and `/shop/qa/`. */
export function suggestedPair(from: string, to: string): string {
  const [before, after] = [from, to].map(text => text.split(/[/:]/)) as [string[], string[]];
  while (before.length > 0 && before[0] === after[0]) {
    before.shift();
    after.shift();
  }
  while (before.length > 0 && before.at(-1) === after.at(-1)) {
    before.pop();
    after.pop();
  }
  const one = before.join('/');
  const other = after.join('/');
  const isPlain = [one, other].every(text => text !== '' && !/[",]|->|=>|→/.test(text));
  return isPlain ? `${one} → ${other}` : '';
}
