import * as l10n from '@vscode/l10n';
import type { Guide } from '#report/guides';

/** Returns the titles of the guides that All Tasks… offers. */
export function listGuides(): readonly { readonly guide: Guide; readonly title: string }[] {
  return [
    { guide: 'index', title: l10n.t('Guide: All Documentation') },
    { guide: 'tutorial', title: l10n.t('Guide: Ten-Minute Tutorial') },
    { guide: 'emergency', title: l10n.t('Guide: What to Do in an Emergency') },
    { guide: 'restoreDeleted', title: l10n.t('Guide: Bring Back Something Deleted') },
    { guide: 'freeSpace', title: l10n.t('Guide: Free a Full Database') },
    { guide: 'restoreBackup', title: l10n.t('Guide: Restore a Backup') },
    { guide: 'encryptSecrets', title: l10n.t('Guide: Turn On Encryption at Rest') },
    { guide: 'withoutKubernetes', title: l10n.t('Guide: Use etcd Without Kubernetes') },
  ];
}
