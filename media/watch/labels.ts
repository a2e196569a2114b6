import type { ChangeFilter, KeyAction } from '#protocol/watch';
import { l10n } from '../ui/l10n';
import { changeKindLabels } from '../ui/writeList';

export const changeLabels: Readonly<Record<ChangeFilter, string>> = {
  all: l10n.t('All changes'),
  put: l10n.t('Puts'),
  ...changeKindLabels,
};

export const actionLabels: Readonly<Record<KeyAction, string>> = {
  compare: l10n.t('Before and After'),
  compareWithNow: l10n.t('Compare with Current'),
  open: l10n.t('Open'),
  reveal: l10n.t('Reveal'),
  copyKey: l10n.t('Copy Key'),
  delete: l10n.t('Delete…'),
  restore: l10n.t('Restore…'),
  pin: l10n.t('Pin'),
  unpin: l10n.t('Unpin'),
};
