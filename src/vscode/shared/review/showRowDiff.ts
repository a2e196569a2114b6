import * as l10n from '@vscode/l10n';
import { renderRow } from '#capabilities/keys/shared/rowTexts';
import { shortenedKey } from '#report/keyInput';
import { showPreviewDiff } from '../dialogs/showPreview';
import { loadMessageTypes } from '../values/messageTypeSettings';
import type { Review, ReviewRow } from './review';

/** Opens the diff editor with the value of a row before and after its ticked changes. Secrets stay hidden. */
export async function showRowDiff(review: Review, row: ReviewRow): Promise<void> {
  const { keyspace, showDiff } = review;
  const { key, change, choice } = row;
  if (showDiff && typeof choice !== 'object') {
    await showDiff(row);
  } else if (change) {
    const typeOf = await loadMessageTypes(keyspace.etcdPrefixes);
    const chosen = typeof choice === 'object' ? { ...change, value: choice.value } : change;
    const texts = await renderRow(keyspace, chosen, typeOf(key));
    await showPreviewDiff(texts, l10n.t('{0} (planned changes)', shortenedKey(key)));
  }
}
