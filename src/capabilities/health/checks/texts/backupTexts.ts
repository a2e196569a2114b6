import * as l10n from '@vscode/l10n';
import { nameCommand } from '#report/nameCommand';
import type { CheckTexts } from './checkText';

/** Returns the texts about the backups of the cluster. */
export function backupTexts() {
  return {
    backups: {
      name: l10n.t('Backups'),
      found: ({ status, sentence, detail }) => (status === 'warning' ? sentence : `${sentence}. ${detail}`.trim()),
      items: ({ status, detail }) => (status === 'warning' && detail ? [{ text: detail }] : []),
      why: l10n.t('A restore loses everything that was written after the newest usable backup.'),
      advice: () => ({
        text: l10n.t(
          'Save a snapshot now, and check the job that saves them. Run {0} to list the backups.',
          nameCommand('snapshot check'),
        ),
      }),
      usualRemedies: ['checkBackups', 'saveSnapshot'],
      alerts: {},
    },
  } satisfies Partial<CheckTexts>;
}
