import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import type { ObjectUsers } from '#core/inspection/objectUsers';
import { kindText } from '#report/kindText';
import { firstNames, numberText } from '#report/messageText';

/** Maximum number of kinds in the text. */
const maxNamed = 4;

/**
 * Returns a text such as "Used by 3 Pods, 1 Ingress". It never says that an object is unused: programs can read it
 * without a reference.
 * @param isPartial true if some keys could not be read at all.
 */
export function usersText({ counts, unread }: Pick<ObjectUsers, 'counts' | 'unread'>, isPartial: boolean): string {
  const kinds = [...counts].sort(([, a], [, b]) => b - a);
  return presentItems([
    kinds.length === 0 ? l10n.t('No references found') : l10n.t('Used by {0}', firstNames(kinds, maxNamed, countText)),
    unread > 0 && l10n.t('not decrypted: {0}', numberText(unread)),
    isPartial && l10n.t('not all keys could be read'),
  ]).join(' · ');
}

function countText([kind, count]: readonly [string, number]): string {
  return `${numberText(count)} ${kindText(kind, count)}`;
}
