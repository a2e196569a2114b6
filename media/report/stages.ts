import type { AnyReport } from '#report/reportView';
import { element } from '../ui/element';
import { l10n } from '../ui/l10n';

/** Returns the steps of a procedure side by side. A narrow page names only the current one. */
export function drawStages(stages: NonNullable<AnyReport['stages']>): HTMLElement {
  const drawn = stages.map(({ title, state }, index) =>
    element(
      'li',
      { class: `stage ${state}`, attributes: { 'aria-current': state === 'current' ? 'step' : undefined } },
      element('span', { text: state === 'done' ? '✓' : `${index + 1}.`, attributes: { 'aria-hidden': true } }),
      element('span', { class: 'stage-title', text: title }),
      state === 'done' && element('span', { class: 'announcement', text: `: ${l10n.t('Done')}` }),
    ),
  );
  return element('ol', { class: 'stages', attributes: { 'aria-label': l10n.t('Progress') } }, ...drawn);
}
