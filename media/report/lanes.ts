import type { LaneState, ReportLanes } from '#report/reportView';
import { element } from '../ui/element';

/** Draws a row of periods for each member. Events also have a symbol, so that they do not depend on their color. */
export function drawLanes({ lanes, times, legend }: ReportLanes): HTMLElement {
  const labels = new Map(legend);
  const cell = (state: LaneState, title?: string) =>
    element('span', {
      class: `lane-cell lane-${state}`,
      title,
      text: { start: '▸', stop: '■', failure: '✕' }[state as string],
    });
  const rows = lanes.flatMap(({ name, cells }) => {
    const changes = cells.flatMap((state, at) => (state === cells[at - 1] ? [] : `${times[at]}: ${labels.get(state)}`));
    return [
      element('div', { class: 'meter-name', text: name }),
      element(
        'div',
        { class: 'lane', role: 'img', attributes: { 'aria-label': changes.join(', ') } },
        ...cells.map((state, at) => cell(state, `${times[at]}: ${labels.get(state)}`)),
      ),
    ];
  });
  const axis = element(
    'div',
    { class: 'lanes-axis' },
    ...[times[0], times.at(-1)].map(text => element('span', { text })),
  );
  const names = legend.map(([state, text]) =>
    element('span', { class: 'marked' }, cell(state), element('span', { text })),
  );
  return element(
    'div',
    { class: 'lanes' },
    ...rows,
    element('div'),
    element('div', {}, axis, element('div', { class: 'share-legend muted' }, ...names)),
  );
}
