import { copiedText } from '#core/base/memory';
import type { ReplacedValue } from './replaceInValue';

/** A place that changes, with the rest of its line. All parts are short. */
export interface Excerpt {
  readonly before: string;
  readonly removed: string;
  readonly added: string;
  readonly after: string;
}

/** The maximum number of places to show for a value. */
const maxExcerpts = 10;
/** Characters of each part. */
const maxBefore = 24;
const maxChanged = 60;
const maxAfter = 60;

/** Returns the first places that change in a value. */
export function excerptsOf({ text, replacements }: Pick<ReplacedValue, 'text' | 'replacements'>): readonly Excerpt[] {
  return replacements.slice(0, maxExcerpts).map(({ start, end, text: added }) => {
    const from = Math.max(text.lastIndexOf('\n', start - 1) + 1, start - maxBefore);
    const lineEnd = text.indexOf('\n', end);
    const to = Math.min(lineEnd < 0 ? text.length : lineEnd, end + maxAfter);
    return {
      before: copiedText((from > 0 && text[from - 1] !== '\n' ? '…' : '') + text.slice(from, start).trimStart()),
      removed: copiedText(cut(text.slice(start, end))),
      added: copiedText(cut(added)),
      after: copiedText(text.slice(end, to).trimEnd()),
    };
  });
}

function cut(text: string): string {
  return text.length > maxChanged ? `${text.slice(0, maxChanged)}…` : text;
}
