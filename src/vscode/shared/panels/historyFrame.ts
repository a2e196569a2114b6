/** What makes one History of the changes of a cluster or a prefix, the revisions of a key, and the deleted keys. */
import * as l10n from '@vscode/l10n';
import { about, type TaskTarget } from '#report/buttons';
import type { ReportView } from '#report/reportView';

/** A key, a prefix, or neither for the whole keyspace. */
export type HistoryScope = Pick<TaskTarget, 'key' | 'prefix'>;

/**
 * Returns the title, the filters and the search field of a page of History. The filters keep its scope.
 * @param ofDeleted The scope of the filter Deleted, if nothing can be deleted in `scope`.
 */
export function historyFrame(
  shown: 'changes' | 'deleted',
  scope: HistoryScope,
  ofDeleted = scope,
): Pick<ReportView, 'title' | 'filters' | 'finder'> {
  const frame: Pick<ReportView, 'title' | 'filters'> = {
    title: l10n.t('History'),
    filters: [
      { id: 'showHistory', label: l10n.t('Changes'), isChosen: shown === 'changes', [about]: scope },
      { id: 'showDeletedKeys', label: l10n.t('Deleted'), isChosen: shown === 'deleted', [about]: ofDeleted },
    ],
  };
  if (shown === 'deleted') {
    return frame;
  }
  return { ...frame, finder: { id: 'showKeyHistory', label: l10n.t('Find a key or an object to see who changed it') } };
}
