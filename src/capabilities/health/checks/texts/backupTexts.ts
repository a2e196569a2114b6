import * as l10n from '@vscode/l10n';
import type { TextsOf } from './checkText';

export const backupTexts: TextsOf<'backups'> = () => ({
  backups: {
    name: l10n.t('Backups'),
    found: ({ status, sentence, detail }) => (status === 'warning' ? sentence : `${sentence}. ${detail}`.trim()),
    items: ({ status, detail }) => (status === 'warning' && detail ? [{ text: detail }] : []),
    why: l10n.t('A restore loses everything that was written after the newest usable backup.'),
    advice: () => ({
      text: l10n.t(
        'Save a snapshot now, and check the job that saves them. `etcdscope snapshot check` lists the backups.',
      ),
      remedies: ['checkBackups', 'saveSnapshot'],
    }),
  },
});
