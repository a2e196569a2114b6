import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { type ColumnPath, columnTitle, findFields, type SampledRow } from '#capabilities/browse/shared/valueColumns';
import { numberText, shortened } from '#report/messageText';
import { createQuickPick } from '../../shared/dialogs/dialogs';
import { maxFieldColumns } from './keyViews';

interface FieldItem extends vscode.QuickPickItem {
  readonly path: ColumnPath;
}

/**
 * Asks which fields are columns. Returns `default` for those that the values suggest, and undefined if the user closes
 * the question.
 * @param shown The current columns. Those that stay keep their order, and new ones follow them.
 */
export function askColumns(
  rows: readonly SampledRow[],
  shown: readonly ColumnPath[],
): Promise<readonly ColumnPath[] | 'default' | undefined> {
  const items = listItems(rows, shown);
  const pick = createQuickPick<FieldItem>();
  pick.title = l10n.t('Columns');
  pick.placeholder =
    items.length > 0
      ? l10n.t('Select the fields to show as columns')
      : l10n.t('These values have no fields. Columns require JSON, YAML, TOML or properties.');
  pick.canSelectMany = true;
  pick.buttons = [{ iconPath: new vscode.ThemeIcon('discard'), tooltip: l10n.t('Reset to the Default Columns') }];
  pick.items = items;
  pick.selectedItems = items.slice(0, shown.length);
  const answer = new Promise<readonly ColumnPath[] | 'default' | undefined>(resolve => {
    pick.onDidAccept(() => {
      const selected = items.filter(item => pick.selectedItems.includes(item));
      resolve(selected.slice(0, maxFieldColumns).map(({ path }) => path));
    });
    pick.onDidTriggerButton(() => resolve('default'));
    pick.onDidHide(() => resolve(undefined));
  });
  pick.show();
  return answer.finally(() => pick.dispose());
}

/** Returns the current columns, and then the other fields with the most common ones first. */
function listItems(rows: readonly SampledRow[], shown: readonly ColumnPath[]): readonly FieldItem[] {
  const items = new Map(shown.map((path): [string, FieldItem] => [columnTitle(path), { label: '', path }]));
  for (const { path, cells } of findFields(rows).toSorted((one, other) => other.cells.size - one.cells.size)) {
    const [example = ''] = cells.values();
    const share = l10n.t('in {0} of {1} values', numberText(cells.size), numberText(rows.length));
    const description = cells.size < rows.length ? `${shortened(example)} · ${share}` : shortened(example);
    items.set(columnTitle(path), { label: '', description, path });
  }
  return [...items].map(([title, item]) => ({ ...item, label: shortened(title) }));
}
