import { nothing } from '#core/base/shape';
import type { TableFrame, TableStart, table } from '#protocol/tableMessages';
import { errorLine } from '../ui/controls';
import { openPage } from '../ui/page';
import { readStartData } from '../ui/startData';
import { isCommand, TableGrid } from './tableGrid';
import { createTableHeading } from './tableHeading';

const problem = errorLine();
const start = readStartData<TableStart>();
// The extension keeps everything, also the scroll position.
const { host } = openPage<typeof table, undefined>({
  state: nothing,
  handlers: { frame: show, filter: text => heading.showFilter(text) },
  onError: problem.show,
});

/** Milliseconds that the question for the kind can take to get the focus. What is typed until then belongs to it. */
const maxQuestionDelay = 2000;
let typesAheadUntil = 0;
let grid: TableGrid | undefined;
const heading = createTableHeading({
  filter: text => host.post('filter', text),
  run: command => {
    // The user continues in the rows after the question.
    grid?.focus();
    host.post(command);
  },
  leaveFilter: isAccepted => {
    grid?.focus();
    if (isAccepted) {
      host.post('move', { step: 'first', isExtending: false });
    }
  },
});

document.getElementById('root')?.append(heading.element, problem.element);
document.addEventListener('keydown', takeShortcut, { capture: true });
window.addEventListener('focus', () => requestAnimationFrame(focusRows));
window.addEventListener('resize', showHiddenColumns);
window.addEventListener('blur', () => {
  typesAheadUntil = 0;
});
host.post('ready');

function show(frame: TableFrame): void {
  // It is acknowledged first, so that the next frame arrives while this one is drawn.
  host.post('taken');
  heading.show(frame.heading, frame.list.selectedCount);
  if (!grid?.fits(frame)) {
    grid?.element.remove();
    grid = new TableGrid(host, start, frame);
    heading.element.after(grid.element);
    focusRows();
  }
  grid.show(frame);
  showHiddenColumns();
}

function showHiddenColumns(): void {
  heading.showHiddenColumns(grid?.listHiddenColumns() ?? []);
}

/** Gives the rows the focus if the page has it, and none of its controls. */
function focusRows(): void {
  if (document.hasFocus() && document.activeElement === document.body) {
    grid?.focus();
  }
}

/** `/` and `:` are the keys of k9s. */
function takeShortcut(event: KeyboardEvent): void {
  const isTyping = event.composedPath()[0] instanceof HTMLInputElement;
  const isPlain = !isTyping && !isCommand(event);
  if (isPlain && event.key.length === 1 && performance.now() < typesAheadUntil) {
    host.post('typeAhead', event.key);
  } else if (
    (isPlain && event.key === '/') ||
    (isCommand(event) && !event.shiftKey && event.key.toLowerCase() === 'f')
  ) {
    heading.focusFilter();
  } else if (isPlain && event.key === ':') {
    typesAheadUntil = performance.now() + maxQuestionDelay;
    host.post('chooseKind');
  } else {
    return;
  }
  event.preventDefault();
  event.stopPropagation();
}
