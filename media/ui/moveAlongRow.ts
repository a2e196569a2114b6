/**
 * Moves the focus between a grid and the buttons of its active row with the arrow keys, so that a grid of many rows is
 * a single tab stop. Returns true if the key needs no further handling.
 */
export function moveAlongRow(event: KeyboardEvent, grid: HTMLElement, activeRow: HTMLElement | undefined): boolean {
  const { key, target } = event;
  const buttons = [...(activeRow?.querySelectorAll<HTMLElement>('.table-actions > :not([hidden])') ?? [])];
  const at = buttons.indexOf(target as HTMLElement);
  if (at < 0 && target !== grid) {
    return false;
  }
  // A grid that is wider than its frame scrolls first.
  const isAtRightEdge = grid.scrollLeft + grid.clientWidth >= grid.scrollWidth - 1;
  if (key === 'ArrowRight' && (at >= 0 || isAtRightEdge)) {
    buttons[at + 1]?.focus();
  } else if (at >= 0 && (key === 'ArrowLeft' || key === 'Escape')) {
    (key === 'Escape' ? grid : (buttons[at - 1] ?? grid)).focus();
  } else {
    if (at >= 0 && /^(Arrow|Page|Home$|End$)/.test(key)) {
      // The grid moves to a different row.
      grid.focus();
    }
    return false;
  }
  event.preventDefault();
  return true;
}
