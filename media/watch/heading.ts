import { presentItems } from '#core/base/collections';
import type { FiguresView, StateView, WatchView } from '#protocol/watch';
import { announcement, button } from '../ui/controls';
import { element, setCutText, setText } from '../ui/element';
import { l10n } from '../ui/l10n';
import { sparkline } from '../ui/sparkline';

export interface Heading {
  readonly element: HTMLElement;
  show(view: WatchView): void;
  showFigures(figures: FiguresView): void;
}

const continueLabels: Readonly<Record<NonNullable<StateView['next']>, string>> = {
  continue: l10n.t('Continue'),
  tryAgain: l10n.t('Try Again'),
  continueFromOldest: l10n.t('Continue from the Oldest Revision'),
};

/** The scope of the watch, its state and the rate of events. */
export function createHeading(onContinue: () => void): Heading {
  const scope = element('h1', { class: 'scope cut-text ellipsis' });
  const dot = element('span', { class: 'state-dot', attributes: { 'aria-hidden': true } });
  const label = element('span', { class: 'ellipsis' });
  const state = element('span', { class: 'state' }, dot, label);
  const paused = element('span', { class: 'paused number', hidden: true });
  // Without seconds and counts, because announcing each of their changes would drown out everything else.
  const spoken = announcement();
  const name = element('span', { class: 'connection' });
  const detail = element('span', { class: 'detail' });
  const totals = element('div', { class: 'totals number muted' });
  const rate = element('div', { class: 'rate number' });
  const line = sparkline();
  const next = element('div', { class: 'heading-actions' });
  let shownNext: StateView['next'];
  const whole = element(
    'header',
    { class: 'heading' },
    element(
      'div',
      { class: 'heading-text' },
      element('div', { class: 'heading-line' }, scope, state, paused),
      element('div', { class: 'facts' }, name, detail),
      next,
      spoken,
    ),
    element('div', { class: 'figures' }, element('div', { class: 'figures-text' }, rate, totals), line.element),
  );
  return {
    element: whole,
    show: view => {
      setCutText(scope, view.scope);
      scope.title = view.scope;
      paused.hidden = !view.isPaused;
      setText(name, view.name);
      setText(label, view.state.label);
      setText(spoken, spokenText(view));
      setText(detail, view.state.detail);
      state.className = `state state-${view.state.kind}`;
      if (view.state.next !== shownNext) {
        shownNext = view.state.next;
        next.replaceChildren(
          ...presentItems([
            shownNext && button({ label: continueLabels[shownNext], isPrimary: true, onClick: onContinue }),
          ]),
        );
      }
    },
    showFigures: figures => {
      const { puts, deletes, waiting } = figures;
      setText(paused, waiting === 0 ? l10n.t('paused') : l10n.t('paused · {0} new', waiting));
      const max = Math.max(0, ...puts.map((count, index) => count + (deletes[index] ?? 0)));
      setText(rate, l10n.t('{0}/s', figures.rate));
      const { created, updated, deleted } = figures.totals;
      setText(totals, l10n.t('{0} created · {1} changed · {2} deleted', created, updated, deleted));
      line.set(
        [
          { counts: puts, look: 'rate-puts' },
          { counts: deletes, look: 'rate-deletes' },
        ],
        l10n.t('Events per second over the last minute: now {0}, maximum {1}', figures.rate, max),
      );
    },
  };
}

function spokenText({ state, isPaused }: WatchView): string {
  const label = state.kind === 'reconnecting' ? l10n.t('reconnecting') : state.label;
  return isPaused ? `${label}, ${l10n.t('paused')}` : label;
}
