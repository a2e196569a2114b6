import type { DetailsView, FieldView } from '#protocol/watch';
import { type ButtonOptions, button, iconButton } from './controls';
import { element } from './element';
import { icons } from './icons';
import { l10n } from './l10n';

export interface DetailsActions {
  readonly buttons: readonly ButtonOptions[];
  /** Stays away from the others, so that nobody hits it instead of one of them. */
  readonly dangerous?: ButtonOptions | undefined;
  readonly close: () => void;
}

/** Draws all details of the active write, and the actions for it. */
export function drawDetails(
  details: DetailsView,
  { buttons, dangerous, close }: DetailsActions,
): readonly HTMLElement[] {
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
      ...buttons.map(button),
      dangerous && element('span', { class: 'details-danger' }, button(dangerous)),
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
    element('span', { class: 'field-path', text: path, title: path }),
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
