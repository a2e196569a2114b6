import { nothing } from '#core/base/shape';
import {
  maxReviewFilter,
  type ReviewRowsView,
  type ReviewRowView,
  type ReviewView,
  type reviewContract,
} from '#protocol/review';
import type { Level } from '#report/verdict';
import { button, errorLine, progressLine, textField } from '../ui/controls';
import { element, icon, setText } from '../ui/element';
import { icons } from '../ui/icons';
import { l10n } from '../ui/l10n';
import { openPage } from '../ui/page';
import { createRows, setTick } from './rows';

const problem = errorLine();
// The extension keeps everything but the scroll position.
const { host } = openPage<typeof reviewContract, undefined>({
  state: nothing,
  handlers: { view: show, rows: take },
  onError: problem.show,
});

let generation = 0;
let rows: readonly ReviewRowView[] = [];
let activeId: number | undefined;
/** What each part was last drawn from. Drawing a part again without need would take the focus from its button. */
const drawnFrom = new Map<HTMLElement, string>();

const title = element('h1');
const target = element('span', { class: 'target ellipsis' });
const headline = element('p', { class: 'headline' });
const lines = element('div', {
  class: 'lines',
  role: 'region',
  attributes: { 'aria-label': l10n.t('Consequences'), tabindex: 0 },
});
const heading = element('header', {}, element('div', { class: 'heading-line' }, title, target), headline);

const all = element('input', {
  attributes: { type: 'checkbox' },
  on: { change: () => host.post('tickAll', all.checked) },
});
const allLabel = element('label', { class: 'all' }, all, l10n.t('All'));
const filter = textField({
  label: l10n.t('Filter by key, action or hazard'),
  value: '',
  onInput: value => host.post('filter', value.slice(0, maxReviewFilter)),
});
const chips = element('div', { class: 'buttons' });
const toolbar = element('div', { class: 'toolbar' }, allLabel, filter, chips);

const grid = createRows({
  onView: ({ from, limit }) => host.post('viewport', { from, limit }),
  onSelect: row => {
    activeId = row?.id;
    showDetails();
  },
  onOpen: ({ id }) => host.post('open', { generation, id }),
  onTick: tick,
  onToggle: toggle,
});
const details = element('p', { class: 'details' });
const message = element('div', { role: 'status' });
const progress = element('div');
const apply = button({ label: '', isPrimary: true, onClick: press('apply') });
const buttons = element('div', { class: 'buttons' });
const count = element('span', { class: 'count muted number', role: 'status' });
const footer = element('footer', {}, apply, buttons, count);

apply.hidden = true;
grid.element.addEventListener('keydown', takeKey, { capture: true });
window.addEventListener('focus', () => requestAnimationFrame(focusRows));
document
  .getElementById('root')
  ?.append(heading, lines, toolbar, grid.element, details, message, progress, problem.element, footer);
host.post('ready');

function tick({ id, canTick }: ReviewRowView, isTicked: boolean): void {
  if (canTick) {
    host.post('tick', { generation, id, isTicked });
  }
}

function press(id: string): () => void {
  return () => void host.request('press', id).then(show, problem.show);
}

function toggle({ id }: ReviewRowView): void {
  host.post('toggle', { generation, id });
}

function findActive(): ReviewRowView | undefined {
  return rows.find(({ id }) => id === activeId);
}

/** Gives the rows the focus if the page has it, and none of its controls. Enter must never write. */
function focusRows(): void {
  if (document.hasFocus() && document.activeElement === document.body) {
    grid.focus();
  }
}

function takeKey(event: KeyboardEvent): void {
  const { key, target: focused } = event;
  const row = findActive();
  if (!(focused instanceof Element) || focused.role !== 'grid') {
    return;
  }
  if (key.toLowerCase() === 'a' && (event.ctrlKey || event.metaKey)) {
    host.post('tickAll', !all.checked);
  } else if (key === '/') {
    filter.focus();
  } else if (key === 'ArrowDown' && activeId === undefined && rows.length > 0) {
    grid.activate(0);
  } else if (key === ' ' && row) {
    tick(row, row.tick !== 'on');
  } else if ((key === 'ArrowRight' && row?.isOpen === false) || (key === 'ArrowLeft' && row?.isOpen)) {
    toggle(row);
  } else {
    return;
  }
  event.preventDefault();
  event.stopPropagation();
}

/** Replaces the content of a part if its data has changed, and hides the part if it is empty. */
function draw(part: HTMLElement, data: unknown, make: () => readonly HTMLElement[]): void {
  const json = JSON.stringify([data]);
  if (drawnFrom.get(part) !== json) {
    drawnFrom.set(part, json);
    part.replaceChildren(...make());
    part.hidden = part.childElementCount === 0;
  }
}

function drawMarked(level: Level, text: string): HTMLElement {
  return element('p', { class: `marked ${level}` }, icon(icons[level]), element('span', { text }));
}

function show(view: ReviewView): void {
  const { hazards, notes, message: shown, progress: step } = view;
  setText(title, view.title);
  setText(headline, view.headline);
  setText(target, view.target);
  target.title = view.target;
  target.hidden = view.target === '';
  target.classList.toggle('is-production', view.isProduction);
  draw(lines, [hazards, notes], () => [
    ...hazards.map(hazard => drawMarked('warning', hazard)),
    ...notes.map(note => element('p', { class: 'muted', text: note })),
  ]);
  allLabel.hidden = view.all === undefined;
  setTick(all, view.all ?? 'off');
  // The extension can be a keystroke behind.
  if (!filter.matches(':focus-within')) {
    filter.value = view.filter;
  }
  draw(chips, view.chips, () =>
    view.chips.map(({ id, label }) => element('button', { class: 'chip', text: label, on: { click: press(id) } })),
  );
  grid.setEmptyText(view.emptyText);
  draw(message, shown, () => (shown ? [drawMarked(shown.level, shown.text)] : []));
  draw(progress, step, () => (step ? [progressLine(view.title, step)] : []));
  apply.hidden = view.apply === undefined;
  setText(apply, view.apply?.label ?? '');
  apply.toggleAttribute('disabled', !view.apply?.isEnabled);
  draw(buttons, view.buttons, () => view.buttons.map(({ id, label }) => button({ label, onClick: press(id) })));
  setText(count, view.count);
  focusRows();
}

function take(next: ReviewRowsView): void {
  // Acknowledged first, so that the next rows arrive while these are drawn.
  host.post('taken');
  const isNewList = next.generation !== generation;
  ({ generation, rows } = next);
  grid.show(isNewList ? { ...next, top: 0 } : next);
  showDetails();
}

/** A row has room for one line. This has all of its text. */
function showDetails(): void {
  const row = findActive();
  const help = rows.some(({ canTick }) => canTick)
    ? l10n.t('Space ticks a row, Enter shows its values before and after, and the arrow keys show its fields.')
    : l10n.t('Enter shows the values of a row before and after, and the arrow keys show its fields.');
  setText(details, row ? [row.key, row.hazard, row.words].filter(Boolean).join(' · ') : help);
  details.classList.toggle('muted', !row);
}
