import * as l10n from '@vscode/l10n';
import { type SavedVerdict } from '../../../capabilities/encryption';
import { commands } from '../../../manifest/commands';
import type { Level } from '../../../report/verdict';
import type { ClusterVerdict } from '../../shared/connections/clusterStatus';

const icons: Readonly<Record<Level, string>> = {
  good: 'shield',
  information: 'info',
  warning: 'warning',
  bad: 'warning',
};

/** The subject of audits in the status of a cluster. */
export const auditSubject = () => l10n.t('Encryption at rest');

/** Returns the result of an audit for the status bar. */
export function auditStatus(connectionId: string, { level, sentence, summary, at }: SavedVerdict): ClusterVerdict {
  return {
    subject: auditSubject(),
    summary,
    problems: level === 'warning' || level === 'bad' ? [sentence] : [],
    isOutage: false,
    icon: icons[level],
    checkedAt: at,
    command: {
      command: commands.showEncryptionAudit,
      title: l10n.t('Show Encryption Audit'),
      arguments: [{ connectionId }],
    },
  };
}
