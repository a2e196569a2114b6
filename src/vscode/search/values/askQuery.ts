import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { presentItems } from '#core/base/collections';
import { parseFieldQuery, type ValueQuery } from '#core/values/valueQuery';
import { keysText } from '#report/messageText';
import { createQuickPick } from '../../shared/dialogs/dialogs';

interface QueryItem extends vscode.QuickPickItem {
  readonly query: ValueQuery;
}

/** What the user typed, and what it means. */
export interface AskedQuery {
  readonly text: string;
  readonly query: ValueQuery;
}

interface QueryOptions {
  /** The text of the last search. */
  readonly before: string;
  /** Returns the number of keys to read. It is shown as soon as it is known. */
  count(signal: AbortSignal): Promise<number>;
  /** Decides the example. */
  isKubernetes(): Promise<boolean | undefined>;
}

/**
 * Asks what to search for. Lists what the typed text can mean: a text, a regular expression, or a condition for a
 * field. Returns undefined if the user closes the list.
 */
export async function askQuery(
  title: string,
  { before, count, isKubernetes }: QueryOptions,
): Promise<AskedQuery | undefined> {
  const pick = createQuickPick<QueryItem>();
  pick.title = title;
  const showExample = (isOfKubernetes?: boolean) => {
    pick.placeholder = l10n.t('Text in values, or a field: {0}', isOfKubernetes ? 'spec.replicas > 3' : 'rollout > 50');
  };
  showExample();
  void isKubernetes().then(showExample, () => undefined);
  pick.value = before;
  const meanings = () => meaningsOf(pick.value, parseFieldQuery(pick.value));
  const list = () => {
    pick.items = meanings();
  };
  list();
  pick.onDidChangeValue(list);
  const counting = new AbortController();
  void count(counting.signal).then(
    keys => {
      pick.title = `${title} · ${keysText(keys)}`;
    },
    // The search itself reports the error.
    () => undefined,
  );
  return new Promise(resolve => {
    pick.onDidAccept(() => {
      // Enter can come before VS Code has the items for the last characters.
      const chosen = pick.activeItems[0]?.label;
      const item = meanings().find(({ label }) => label === chosen) ?? meanings()[0];
      if (item) {
        resolve({ text: pick.value, query: item.query });
        pick.hide();
      }
    });
    pick.onDidHide(() => {
      resolve(undefined);
      counting.abort();
      pick.dispose();
    });
    pick.show();
  });
}

/** Returns the possible meanings, the most likely first. */
function meaningsOf(text: string, field: ValueQuery | undefined): readonly QueryItem[] {
  if (text.trim() === '') {
    return [];
  }
  const item = (label: string, icon: string, query: ValueQuery): QueryItem => ({
    label,
    description: text,
    iconPath: new vscode.ThemeIcon(icon),
    alwaysShow: true,
    query,
  });
  return presentItems([
    field && item(l10n.t('Search the Field'), 'symbol-field', field),
    item(l10n.t('Search the Text'), 'search', { kind: 'text', text }),
    text.toUpperCase() !== text.toLowerCase() &&
      item(l10n.t('Search the Text, Match Case'), 'case-sensitive', { kind: 'text', text, isCaseSensitive: true }),
    item(l10n.t('Search the Regular Expression'), 'regex', { kind: 'regularExpression', text }),
  ]);
}
