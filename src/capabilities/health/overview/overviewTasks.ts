/** The tasks that an Overview offers. */

import * as l10n from '@vscode/l10n';
import type { Task } from '../../../report/buttons';
import type { ReportAction, ReportSection } from '../../../report/reportView';

/** What the Overview is about. */
export type OverviewSubject = 'etcd' | 'kine' | 'file';

export function finderField(): ReportAction {
  return { id: 'allTasks', label: l10n.t('Find an object, or say what you want to do: pod web, backup, undelete…') };
}

export function taskSection(subject: OverviewSubject): ReportSection {
  const only = (subjects: readonly OverviewSubject[], id: Task, label: string) =>
    subjects.includes(subject) ? [{ id, label }] : [];
  return {
    title: l10n.t('I Want To…'),
    tasks: [
      { id: 'showHistory', label: l10n.t('See who changed something') },
      ...only(['etcd'], 'showDeletedKeys', l10n.t('Bring back what was deleted')),
      ...only(['file'], 'showDeletedKeys', l10n.t('See what was deleted')),
      { id: 'browseAtRevision', label: l10n.t('View an earlier state') },
      ...only(['etcd', 'kine'], 'watch', l10n.t('Watch changes live')),
      ...only(['etcd'], 'replaceMember', l10n.t('Replace a member')),
      ...only(['kine', 'file'], 'searchValues', l10n.t('Search in values')),
      { id: 'allTasks', label: l10n.t('All Tasks…') },
    ],
  };
}
