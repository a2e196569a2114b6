/** Prints the plan of a change: its question, its consequences, and a row for each key. */

import type { ClusterChange } from '#capabilities/clusterChange';
import { readRows } from '#capabilities/keys/shared/planRows';
import { describeAtomicity, planTables, tabulatedPlan, withoutExcerpt } from '#capabilities/keys/shared/planTables';
import { presentItems } from '#core/base/collections';
import type { AnyReport } from '#report/reportView';
import { markdownOfReport, tableMarkdown } from '#report/writers/reportMarkdown';
import { textOfReport, textOfSection } from '#report/writers/reportText';
import type { Session } from './session';

/** Prints the table in parts, because a plan can have a million rows. */
export async function printPlan(
  change: ClusterChange,
  report: AnyReport,
  { output, all, yes }: { readonly output: string; readonly all?: unknown; readonly yes?: boolean },
  { terminal, signal }: Session,
  print: (text: string) => Promise<void>,
): Promise<void> {
  const plan = tabulatedPlan(change);
  const isMarkdown = output === 'markdown';
  const listsAll = all === true;
  const shown = plan ? { ...report, sections: withoutExcerpt(report.sections) } : report;
  // The report of a repair has details that only --all shows.
  const textOptions = {
    ...terminal.text,
    showsAll: listsAll || change.plan !== undefined,
    keepsColumns: true,
    hasFacts: false,
  };
  await print(isMarkdown ? markdownOfReport(shown) : textOfReport(shown, textOptions));
  if (!plan) {
    return;
  }
  let hasCounts = false;
  for await (const table of planTables(plan, { listsAll, signal })) {
    hasCounts ||= table.hasCounts;
    const lines = textOfSection({ title: '', table }).filter(line => line !== '');
    await print(isMarkdown ? `${tableMarkdown(table)}\n\n` : `\n${lines.join('\n')}\n`);
  }
  const canEndHalfway = plan.count > 1 && !plan.isAtomic && !plan.stopsAtConflict;
  const notes = presentItems([
    hasCounts && 'To list the keys that are counted together, add --all.',
    describeAtomicity(plan),
    !yes && canEndHalfway && 'To write all keys or none, add --atomic.',
  ]);
  if (notes.length > 0) {
    await print(isMarkdown ? `${notes.join('\n\n')}\n` : `\n${notes.join('\n')}\n`);
  }
}

/** Returns the rows for `-o json`; undefined unless the change has any. */
export async function planData({ plan, apply }: ClusterChange, signal: AbortSignal): Promise<object | undefined> {
  if (!plan || !apply) {
    return undefined;
  }
  const rows: object[] = [];
  for await (const { action, key, from, hazards, describe } of readRows(plan, { signal })) {
    rows.push({ action, key, from, changes: (await describe()).lines, hazards });
  }
  return { isAtomic: plan.isAtomic === true || plan.count < 2, rows };
}
