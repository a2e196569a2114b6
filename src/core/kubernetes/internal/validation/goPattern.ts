const posixClasses = new Map(
  Object.entries({
    alnum: 'A-Za-z0-9',
    alpha: 'A-Za-z',
    ascii: '\\x00-\\x7f',
    blank: ' \\t',
    digit: '0-9',
    graph: '!-~',
    lower: 'a-z',
    print: ' -~',
    space: ' \\t-\\r',
    upper: 'A-Z',
    word: '\\w',
    xdigit: '0-9A-Fa-f',
  }),
);

/** Translates the tokens that differ between Go and JavaScript: escapes, POSIX classes and named groups. */
function translated(token: string): string {
  if (token.startsWith('[:')) {
    // An unknown class becomes an invalid pattern, so that the field is reported as not checked.
    return posixClasses.get(token.slice(2, -2)) ?? '\\p{}';
  }
  if (/^\\[^A-Za-z0-9]$/.test(token)) {
    return `\\u{${token.charCodeAt(1).toString(16)}}`;
  }
  const same: Record<string, string> = { '(?P<': '(?<', '\\A': '(?<![^])', '\\z': '(?![^])' };
  return same[token] ?? token.replace(/^(\\[pP])(\w)$/, '$1{$2}');
}

/**
 * Returns the equivalent of a regular expression of Go (RE2), or undefined if there is none here. Unlike the original,
 * it can take exponential time: use it only within a time limit.
 */
export function goPattern(source: string): RegExp | undefined {
  const [start = '', anchor = '', flags = ''] = /^(\^?)\(\?([ims]+)\)/.exec(source) ?? [];
  const body = source
    .slice(start.length)
    .replaceAll(/\\[pP]\w|\\.|\[:\^?\w+:\]|\(\?P</gs, translated)
    // After a class such as \w, Go reads a hyphen as itself.
    .replaceAll(/(?<=\\[wds])-(?=[^\]])/g, '\\u{2d}');
  try {
    return new RegExp(anchor + body, `u${flags}`);
  } catch {
    return undefined;
  }
}
