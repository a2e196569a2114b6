import type { Answer } from '#capabilities/answer';
import type { AnyCapability } from '#capabilities/capability';
import type { Button } from '#report/buttons';
import { countScreenLines, textOfReport } from '#report/writers/reportText';
import type { Terminal } from './terminal';

/** Fewer entries would no longer be a list. */
const minEntries = 3;

/** Returns a report as text. It fits one screen, unless the user asks for all, a number of entries, or a file. */
export function formatForTerminal(
  { isNeverShortened = false, keepFirst }: AnyCapability,
  found: Answer<unknown, unknown, Button>,
  { out, all, limit }: Readonly<Record<string, unknown>>,
  { text, height }: Terminal,
): string {
  const options = { ...(out === undefined && text), showsAll: all === true, keepsColumns: isNeverShortened };
  if (isNeverShortened || all || out !== undefined || limit !== undefined) {
    return textOfReport(found.report, options);
  }
  const fits = (report: string) => countScreenLines(report.trimEnd().split('\n'), options) <= height;
  let fitted = textOfReport(found.report, { ...options, maxLines: height });
  for (let count = height; keepFirst && count >= minEntries && !fits(fitted); count--) {
    fitted = textOfReport(found.with(keepFirst(found.result, count)).report, { ...options, maxLines: height });
  }
  return fitted;
}
