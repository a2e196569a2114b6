/** The parts that the Overviews of a cluster and of a file share. */

import * as l10n from '@vscode/l10n';
import type { KubernetesPresence } from '#report/kubernetesAdvice';
import type { ReportAction, ReportFinding, ReportSection } from '#report/reportView';
import type { JudgedTile } from './liveTiles';

export function finderField(hasKubernetes?: KubernetesPresence): ReportAction {
  const label =
    hasKubernetes === false
      ? l10n.t('Find a key, or say what you want to do: config, backup, undelete…')
      : l10n.t('Find an object, or say what you want to do: pod web, backup, undelete…');
  return { id: 'allTasks', label };
}

/** Returns the tiles that have something to show, and one line of links for the subjects that nobody has checked. */
export function glanceSections(subjects: readonly JudgedTile[]): readonly ReportSection[] {
  const tiles = subjects.filter(({ isEmpty, isRare }) => !isEmpty && !isRare);
  const tasks = subjects.flatMap(({ unchecked = [] }) => unchecked).map(action => ({ ...action, isLink: true }));
  const sections: ReportSection[] = [];
  if (tiles.length > 0) {
    sections.push({ title: l10n.t('At a Glance'), tiles });
  }
  if (tasks.length > 0) {
    sections.push({ title: l10n.t('Not Checked'), tasks });
  }
  return sections;
}

/** Returns the problem of a subject that has no tile. */
export function rareFinding({ isRare, problem, level, actions: [action] }: JudgedTile): ReportFinding | undefined {
  if (!isRare || problem === undefined || (level !== 'warning' && level !== 'bad')) {
    return undefined;
  }
  return { level, title: problem, items: [], paragraphs: [], commands: [], action };
}
