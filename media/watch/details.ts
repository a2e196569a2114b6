import type { DetailsView, FieldView, KeyAction } from '#protocol/watch';
import { button, iconButton } from '../ui/controls';
import { element } from '../ui/element';
import { icons } from '../ui/icons';
import { l10n } from '../ui/l10n';
import { actionLabels } from './labels';

export interface DetailsActions {
  readonly act: (action: KeyAction) => void;
  readonly close: () => void;
}

/** Draws all details of the active event, and the actions for its key. */
export function drawDetails(
  details: DetailsView,
  isWritable: boolean,
  { act, close }: DetailsActions,
): readonly HTMLElement[] {
  const keyButton = (action: KeyAction, isPrimary = false) =>
    button({ label: actionLabels[action], isPrimary, onClick: () => act(action) });
  return [
    element(
      'div',
      { class: 'details-heading' },
      element('code', { class: 'details-key', text: details.key }),
      iconButton({ label: l10n.t('Close details'), icon: icons.close, onClick: close }),
    ),
    element(
      'dl',
      { class: 'details-facts' },
      ...details.facts.map(({ name, value }) =>
        element('div', {}, element('dt', { text: name }), element('dd', { class: 'number', text: value })),
      ),
    ),
    element(
      'div',
      { class: 'details-actions' },
      keyButton('compare', true),
      keyButton('compareWithNow'),
      keyButton('open'),
      keyButton('reveal'),
      keyButton('copyKey'),
      keyButton(details.isPinned ? 'unpin' : 'pin'),
      // Away from the others, so that nobody hits it instead of one of them.
      isWritable && element('span', { class: 'details-danger' }, keyButton('delete')),
    ),
    element('p', { class: 'details-summary', text: details.summary, hidden: details.summary === '' }),
    ...drawFields(details),
  ];
}

function drawFields({ fields, omitted }: DetailsView): readonly HTMLElement[] {
  if (fields.length === 0) {
    return [];
  }
  return [
    element(
      'ul',
      { class: 'fields', attributes: { 'aria-label': l10n.t('What Changed') } },
      ...fields.map(drawField),
      omitted > 0 && element('li', { class: 'muted', text: l10n.t('and {0} more fields', omitted) }),
    ),
  ];
}

const signs: Readonly<Record<FieldView['what'], { readonly sign: string; readonly label: string }>> = {
  added: { sign: '+', label: l10n.t('added') },
  removed: { sign: '−', label: l10n.t('removed') },
  changed: { sign: '~', label: l10n.t('changed') },
};

function drawField({ path, what, before, after }: FieldView): HTMLElement {
  const { sign, label } = signs[what];
  const hasBefore = before !== undefined;
  const hasAfter = after !== undefined;
  return element(
    'li',
    { class: `field field-${what}` },
    element('span', { class: 'field-sign', text: sign, title: label }),
    element('span', { class: 'field-path ellipsis', text: path, title: path }),
    element(
      'span',
      { class: 'field-values' },
      hasBefore && element('del', { text: before }),
      hasBefore && hasAfter && element('span', { class: 'muted', text: ' → ' }),
      hasAfter && element('ins', { text: after }),
      !hasBefore && !hasAfter && element('span', { class: 'muted', text: label }),
    ),
  );
}
