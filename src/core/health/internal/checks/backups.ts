/** The check of the backups. Whoever collects the facts has already judged them. */

import type { Evaluation } from '../../checkResult';
import type { BackupFacts } from '../../healthFacts';
import { defineCheck } from './defineCheck';

export const backups = defineCheck({
  id: 'backups',
  theme: 'consistency',
  area: 'operation',
  appliesTo: ['etcd', 'kine'],
  provesHealth: false,
  threatensService: false,
  isLasting: true,
  // Most results are unknown, because a check reads only small files. A newer file still ends the finding.
  endsFinding: ({ newest }: BackupFacts) => newest !== undefined,
  evaluate: ({ backups: measured }): Evaluation<BackupFacts> => measured && { status: measured.status, measured },
});
