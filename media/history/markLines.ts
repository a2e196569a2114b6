import type { EventData } from '#protocol/contract';
import type { history } from '#protocol/history';

type MarkRequest = EventData<(typeof history)['toHost'], 'mark'>;

/**
 * Lets the user select several lines: with Ctrl or Shift and a click, with Space, and with Shift and the arrow keys.
 * @param findActive Returns the id of the active line, or 0.
 */
export function markLines(grid: HTMLElement, findActive: () => number, mark: (request: MarkRequest) => void): void {
  let from = 0;
  const remember = () => {
    from = findActive();
  };
  // These run before the grid changes its active line, and the others after that.
  for (const type of ['mousedown', 'keydown']) {
    grid.addEventListener(type, remember, { capture: true });
  }
  const send = (mode: MarkRequest['mode']) => mark({ id: findActive(), from, mode });
  grid.addEventListener('mousedown', event => {
    if (event.shiftKey) {
      // The browser would select the text of the lines.
      event.preventDefault();
      send('range');
    } else if (event.button === 0) {
      send(event.ctrlKey || event.metaKey ? 'toggle' : 'none');
    }
  });
  grid.addEventListener('keydown', event => {
    const isOnLines = event.target instanceof Element && event.target.role === 'grid';
    if (isOnLines && event.key === ' ') {
      event.preventDefault();
      send('toggle');
    } else if (event.key === 'Escape') {
      send('none');
    } else if (event.shiftKey && from !== findActive()) {
      send('range');
    }
  });
}
