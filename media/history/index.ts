import { presentItems } from '#core/base/collections';
import { count, record, type ShapeType } from '#core/base/shape';
import type { HistoryFilter, HistoryRow, HistoryView, history, LineAction, PageButton } from '#protocol/history';
import type { DetailsView, RowsView } from '#protocol/watch';
import { announcement, button, errorLine, setPressed, textField } from '../ui/controls';
import { element, setCutText, setText } from '../ui/element';
import { l10n } from '../ui/l10n';
import { openPage } from '../ui/page';
import { commandLines, folded, proseNodes, refreshButton } from '../ui/reportParts';
import { drawDetails } from '../ui/writeDetails';
import { actionLabels, createLines } from './lines';
import { markLines } from './markLines';

/** The position that the page keeps while its tab is hidden. The extension keeps the filter. */
const layout = record({ generation: count, from: count });

/** The length of a time such as `≈ 15:24:10`. */
const maxTimeOfDay = 10;

const problem = errorLine();
const {
  host,
  state: kept,
  keep,
} = openPage<typeof history, ShapeType<typeof layout>>({
  state: layout,
  handlers: { view: show, rows: take },
  onError: problem.show,
});

let view: HistoryView | undefined;
let rows: RowsView<HistoryRow> | undefined;
let hasDates = false;
/** The number of the first row when the list last showed it. Rows that have come since have lower numbers. */
let firstSeen = 0;
/** True from an action that writes until a different line is selected. The user then waits for the new line. */
let expectsOwnWrite = false;
let selected: HistoryRow | undefined;
/** What each part was last drawn from. Drawing a part again without need would take the focus from its button. */
const drawnFrom = new Map<HTMLElement, string>();

const scope = element('span', { class: 'scope cut-text ellipsis' });
const stateLabel = element('span', { class: 'ellipsis' });
const stateDot = element('span', { class: 'state-dot', attributes: { 'aria-hidden': true } });
const state = element('span', { class: 'state', hidden: true }, stateDot, stateLabel);
const headingButtons = element('div', { class: 'buttons' });
const title = element('div', { class: 'heading-line' }, element('h1', { text: l10n.t('History') }), scope, state);
const heading = element(
  'header',
  { class: 'heading' },
  element('div', { class: 'heading-text' }, title),
  headingButtons,
);

const text = textField({
  label: l10n.t('Filter by key, writer or change'),
  value: '',
  onInput: value => changeFilter({ text: value.slice(0, 300) }),
});
const deleted = element('button', {
  class: 'chip',
  text: l10n.t('Deleted'),
  title: l10n.t('Lists the keys that were deleted and are still missing'),
  on: { click: () => changeFilter({ isDeleted: !view?.filter.isDeleted }) },
});
const routine = element('button', {
  class: 'chip',
  hidden: true,
  title: l10n.t('What Kubernetes does all the time, such as renewing Leases, writing a status and cleaning up Jobs'),
  on: { click: () => changeFilter({ hasRoutine: !view?.filter.hasRoutine }) },
});
const newLines = element('button', { class: 'chip', hidden: true, on: { click: () => lines.scrollToTop() } });
const revertMarked = button({
  label: '',
  isPrimary: true,
  onClick: () => host.post('press', { id: 'revertMarked' }),
});
const toolbarLabel = { 'aria-label': l10n.t('Filters') };
const toolbar = element(
  'div',
  { class: 'toolbar', role: 'toolbar', attributes: toolbarLabel },
  text,
  deleted,
  routine,
  newLines,
  revertMarked,
);

const lines = createLines({
  isOneKey: () => view?.isOneKey === true,
  hasDates: () => hasDates,
  act,
  onSelect: row => void select(row),
  onView: ({ from, limit }) => {
    const { isAtTop } = lines;
    host.post('viewport', { from, limit, isAtTop });
    showNewLines();
    if (rows) {
      keep({ generation: isAtTop ? 0 : rows.generation, from });
    }
  },
});
const summary = element('div', { class: 'summary', role: 'status' });
const details = element('section', {
  class: 'details card',
  attributes: { 'aria-label': l10n.t('Details of the write') },
});
const guide = element('div', { class: 'guide' });
const footer = element('footer');
const spoken = announcement();
details.hidden = true;
revertMarked.hidden = true;
markLines(
  lines.element,
  () => selected?.id ?? 0,
  request => host.post('mark', request),
);

document
  .getElementById('root')
  ?.append(heading, toolbar, summary, lines.element, details, problem.element, guide, footer, spoken);
lines.setEmptyText('');
host.post('ready');

function act(id: number, action: LineAction): void {
  expectsOwnWrite = ['revert', 'restoreVersion', 'restore'].includes(action);
  host.post('act', { id, action });
}

function changeFilter(change: Partial<HistoryFilter>): void {
  if (view) {
    view = { ...view, filter: { ...view.filter, ...change } };
    host.post('filter', view.filter);
  }
}

/** Replaces the content of a part if its data has changed, and hides the part if it is empty. */
function draw(part: HTMLElement, data: unknown, make: () => readonly HTMLElement[]): void {
  const json = JSON.stringify(data);
  if (drawnFrom.get(part) !== json) {
    drawnFrom.set(part, json);
    part.replaceChildren(...make());
    part.hidden = part.childElementCount === 0;
  }
}

function show(next: HistoryView): void {
  view = next;
  const { filter, headline, detail, warnings } = next;
  setCutText(scope, next.scope);
  scope.title = next.scope;
  showState(next);
  // The extension can be a keystroke behind.
  if (!text.matches(':focus-within')) {
    text.value = filter.text;
  }
  setPressed(deleted, filter.isDeleted);
  setPressed(routine, filter.hasRoutine);
  routine.hidden = next.routine === 0 && !filter.hasRoutine;
  setText(routine, filter.hasRoutine ? l10n.t('Routine shown') : l10n.t('Routine hidden: {0}', next.routine));
  revertMarked.hidden = next.marked === 0;
  setText(revertMarked, next.marked === 1 ? l10n.t('Revert 1 Line…') : l10n.t('Revert {0} Lines…', next.marked));
  draw(headingButtons, next.headingButtons, () => next.headingButtons.map(drawHeadingButton));
  draw(summary, [headline, detail, warnings], () =>
    presentItems([
      Boolean(headline) && element('p', { class: 'headline', text: headline }),
      Boolean(detail) && element('p', { class: 'muted', text: detail }),
      ...warnings.map(warning => element('p', { class: 'warning-note', text: warning })),
    ]),
  );
  draw(guide, next.guide ?? [], () => (next.guide ?? []).map(drawGuide));
  draw(footer, next.buttons, () => next.buttons.map(drawLink));
  lines.element.setAttribute('aria-busy', String(next.isReading));
  lines.placeColumns();
}

function showState({ state: current }: HistoryView): void {
  state.hidden = current === undefined;
  state.className = `state state-${current?.kind}`;
  state.title = current?.detail ?? '';
  setText(stateLabel, current?.label ?? '');
  // Without the seconds of a reconnection, because announcing each of them would drown out everything else.
  setText(spoken, current?.kind === 'reconnecting' ? l10n.t('reconnecting') : (current?.label ?? ''));
}

function drawHeadingButton({ id, label }: PageButton): HTMLElement {
  const onClick = () => host.post('press', { id });
  return id === 'refresh' ? refreshButton(label, onClick) : button({ label, onClick });
}

function drawLink({ id, label }: PageButton): HTMLElement {
  return element('button', { class: 'link', text: label, on: { click: () => host.post('press', { id }) } });
}

function drawGuide({
  title: name,
  text: prose = [],
  items = [],
  commands = [],
}: NonNullable<HistoryView['guide']>[number]) {
  return folded(
    name,
    element('p', {}, ...proseNodes(prose)),
    element('ul', {}, ...items.map(item => element('li', {}, ...proseNodes(item)))),
    ...commandLines(commands, command => host.post('copy', { text: command })),
  );
}

/** Says how many lines have come above those on screen. */
function showNewLines(): void {
  const first = rows?.first ?? 0;
  firstSeen = lines.isAtTop ? first : firstSeen;
  newLines.hidden = firstSeen <= first;
  setText(newLines, l10n.t('New above: {0}', firstSeen - first));
}

function take(next: RowsView<HistoryRow>): void {
  // Acknowledged first, so that the next rows arrive while these are drawn.
  host.post('taken');
  const isFirst = rows === undefined;
  const isNewList = rows?.generation !== next.generation;
  rows = next;
  if (isFirst && kept?.generation === next.generation) {
    lines.stayAt(kept.from);
  }
  if (isNewList) {
    lines.hideEmptyColumns();
  }
  hasDates = (hasDates && !isNewList) || next.rows.some(({ event }) => (event?.timeText?.length ?? 0) > maxTimeOfDay);
  lines.placeColumns();
  lines.show(isNewList || (expectsOwnWrite && lines.isAtTop) ? { ...next, top: next.first } : next);
  showNewLines();
  // A time or a writer can have been added since the row was selected.
  const current = next.rows.find(({ id }) => id === selected?.id);
  if (current && JSON.stringify(current) !== JSON.stringify(selected)) {
    void select(current);
  }
}

async function select(row: HistoryRow | undefined): Promise<void> {
  expectsOwnWrite &&= row?.id === selected?.id;
  selected = row;
  try {
    // The extension also learns from this which row must keep its place.
    const answer = await host.request('details', { id: row?.id ?? 0 });
    if (selected === row) {
      const { details: shown } = answer;
      draw(details, [row?.id, row?.actions, shown], () => (row && shown ? drawLine(row, shown) : []));
    }
  } catch (error) {
    problem.show(error);
  }
}

/** These actions are only in the context menu, so that the buttons fit in one line. */
const onlyInMenu: readonly LineAction[] = ['reveal', 'copyKey', 'compareWithNow'];

function drawLine({ id, actions }: HistoryRow, shown: DetailsView): readonly HTMLElement[] {
  const primary = actions.includes('restore') ? 'restore' : actions[0];
  const buttons = actions
    .filter(action => !onlyInMenu.includes(action))
    .map(action => ({
      label: actionLabels[action],
      isPrimary: action === primary,
      onClick: () => act(id, action),
    }));
  const close = () => {
    lines.deselect();
    lines.focus();
  };
  return drawDetails(shown, { buttons, close });
}
