import { withTimeLimit } from '../../../base/textPattern';
import type { Replacement, TextQuery } from '../../valueQuery';
import { textMatches } from './textMatches';

/**
 * Returns what to replace in a text so that all matches of a query are replaced.
 * @param replacement for a regular expression, `$1` is the text of its first group, `$&` that of the whole match, and
 * `$$` a dollar sign.
 * @param maxMilliseconds the time for a regular expression.
 * @returns undefined if it takes longer.
 * @throws EtcdscopeError `search.badPattern`.
 */
export function replacementsIn(
  text: string,
  query: TextQuery,
  replacement: string,
  maxMilliseconds: number,
): readonly Replacement[] | undefined {
  const matchesIn = textMatches(query);
  const find = () => [...matchesIn(text)];
  const matches = query.kind === 'regularExpression' ? withTimeLimit(find, maxMilliseconds) : find();
  return matches?.map(({ start, end, groups, escaped = written => written }) => ({
    start,
    end,
    text: escaped(query.kind === 'text' ? replacement : expanded(replacement, groups)),
  }));
}

function expanded(replacement: string, match: RegExpExecArray): string {
  return replacement.replaceAll(/\$([$&]|\d{1,2})/g, (written, name: string) => {
    switch (name) {
      case '$':
        return '$';
      case '&':
        return match[0];
      default:
        return Number(name) < match.length ? (match[Number(name)] ?? '') : written;
    }
  });
}
