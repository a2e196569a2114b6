/** The lines of a question, for a dialog and for the page Review Changes. */

import * as l10n from '@vscode/l10n';
import type { ChangeQuestion } from '#capabilities/clusterChange';
import { presentItems } from '#core/base/collections';
import type { Prose } from '#report/reportView';

/** Returns the items of sections as plain text, without the first keys of a plan. */
export function listSectionLines(sections: ChangeQuestion['consequences'], hasTitles = false): readonly string[] {
  return sections
    .filter(({ isExcerpt }) => !isExcerpt)
    .flatMap(({ title, items = [] }) => presentItems([hasTitles && `${title}:`, ...items.map(plainText)]));
}

export function plainText(item: Prose): string {
  return item.map(part => (typeof part === 'string' ? part : Object.values(part))).join('');
}

/** More lines are not read. */
const maxDialogLines = 6;

/** Warnings are never left out, so a dialog with many of them keeps only this many fields. */
const minFields = 2;

const maxNamedKeys = 3;

/**
 * Returns the lines of a dialog. To keep it short, it names only the first keys and the first changed fields.
 * @returns with `isCut` if some of them are missing.
 */
export function listDialogLines(
  { consequences }: Pick<ChangeQuestion, 'consequences'>,
  intro: readonly string[],
): { readonly lines: readonly string[]; readonly isCut: boolean } {
  const excerpt = consequences.find(({ isExcerpt }) => isExcerpt);
  const names = (excerpt?.items ?? []).map(plainText);
  const first = presentItems([...names.slice(0, maxNamedKeys), names.length > maxNamedKeys && '…']);
  const all = presentItems([
    ...intro,
    ...listSectionLines(consequences.slice(0, 1)),
    ...listSectionLines(consequences.slice(1), true),
    excerpt && `${excerpt.title}: ${first.join(', ')}`,
  ]);
  const { lines, isCut } = withFewFields(all);
  return { lines, isCut: isCut || names.length > maxNamedKeys };
}

/** Shortens the changed fields among some lines, which begin with a bullet. */
export function withFewFields(lines: readonly string[]): {
  readonly lines: readonly string[];
  readonly isCut: boolean;
} {
  const fields = [...lines.keys()].filter(index => lines[index]?.startsWith('• '));
  const room = Math.max(minFields, maxDialogLines - (lines.length - fields.length) - 1);
  if (fields.length <= room + 1) {
    return { lines, isCut: false };
  }
  const dropped = new Set(fields.slice(room + 1));
  const shown = lines.map((line, index) =>
    index === fields[room] ? `• ${l10n.t('and more: choose Review Changes…')}` : line,
  );
  return { lines: shown.filter((_, index) => !dropped.has(index)), isCut: true };
}
