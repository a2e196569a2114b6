import type { ChangeFilter, KeyAction } from '#protocol/watch';
import { timeText } from '#report/timeText';
import { l10n, language } from '../ui/l10n';

export const changeLabels: Readonly<Record<ChangeFilter, string>> = {
  all: l10n.t('All changes'),
  put: l10n.t('Puts'),
  created: l10n.t('Created'),
  updated: l10n.t('Changed'),
  deleted: l10n.t('Deleted'),
};

export const actionLabels: Readonly<Record<KeyAction, string>> = {
  compare: l10n.t('Before and After'),
  compareWithNow: l10n.t('Compare with Current'),
  open: l10n.t('Open'),
  reveal: l10n.t('Reveal'),
  copyKey: l10n.t('Copy Key'),
  delete: l10n.t('Delete…'),
  pin: l10n.t('Pin'),
  unpin: l10n.t('Unpin'),
};

/** Formats the time of an event, to milliseconds. */
export const eventTimeText = (time: number) => timeText(time, language, 'milliseconds');
