import type { ReportTimeline } from '../../src/report/reportView';
import { dropdown } from '../ui/controls';
import { element } from '../ui/element';
import { l10n, language } from '../ui/l10n';
import { type SparklineLayer, sparkline } from '../ui/sparkline';

/** The list that the user has changed last. It gets the focus back when the report is drawn again with the new selection. */
let changed: 'from' | 'to' | undefined;

/**
 * Draws writes and deletions as two rows of bars. The user selects a span by dragging over them, or with two lists, which work with the
 * keyboard and screen readers.
 * @param select Called with the indexes of the first and the last period.
 */
export function drawTimeline(view: ReportTimeline, select: (from: number, to: number) => void): HTMLElement {
  const { periods, selected } = view;
  const [from, to] = selected;
  const hint = element('div', { class: 'timeline-hint', attributes: { 'aria-hidden': 'true' } });
  const mark = element('div', { class: 'timeline-selection' });
  const bars = element(
    'div',
    { class: 'timeline-bars' },
    row(l10n.t('Writes'), { counts: periods.map(({ writes }) => writes), look: 'writes' }),
    row(l10n.t('Deleted keys'), { counts: periods.map(({ deletions }) => deletions), look: 'deletions' }),
    mark,
  );
  const place = (first: number, last: number) => {
    mark.style.left = `${(first / periods.length) * 100}%`;
    mark.style.width = `${((last - first + 1) / periods.length) * 100}%`;
  };
  const describe = (index: number | undefined) => {
    const period = periods[index ?? -1];
    hint.textContent = period
      ? l10n.t(
          '{0} to {1} · {2} writes · {3} deleted keys',
          period.start,
          period.end,
          period.writes.toLocaleString(language),
          period.deletions.toLocaleString(language),
        )
      : l10n.t('Drag over the bars to select a span.');
  };
  drag(bars, periods.length, { place, select, describe });
  place(from, to);
  describe(undefined);
  const choices = element(
    'div',
    { class: 'timeline-span' },
    moments(
      'from',
      periods.map(({ start }) => start),
      from,
      index => select(index, Math.max(index, to)),
    ),
    element('span', { text: '–' }),
    moments(
      'to',
      periods.map(({ end }) => end),
      to,
      index => select(Math.min(from, index), index),
    ),
  );
  return element('div', { class: 'timeline' }, bars, ...marks(view), axis(view), hint, choices);
}

function row(label: string, layer: SparklineLayer): HTMLElement {
  const line = sparkline();
  const max = Math.max(0, ...layer.counts).toLocaleString(language);
  line.set([layer], l10n.t('{0}: at most {1}', label, max));
  return element(
    'div',
    { class: 'timeline-row' },
    element('span', { class: 'timeline-label', text: l10n.t('{0}: up to {1}', label, max) }),
    line.element,
  );
}

/** Returns a line for each mark, so that none covers another. It points at its bar, and its text extends to the side with more room. */
function marks({ periods, marks: all = [] }: ReportTimeline): readonly HTMLElement[] {
  return all.map(({ period, label }) => {
    const place = ((period + 0.5) / periods.length) * 100;
    const isLeft = place < 50;
    const line = element('div', { class: `timeline-mark ${isLeft ? 'from-left' : 'from-right'}`, text: label });
    line.style[isLeft ? 'marginLeft' : 'marginRight'] = `${isLeft ? place : 100 - place}%`;
    return line;
  });
}

/** Names the first, the middle and the last moment. */
function axis({ periods }: ReportTimeline): HTMLElement {
  const middle = periods[Math.floor(periods.length / 2)]?.start;
  const texts = [periods[0]?.start, ...(periods.length > 2 ? [middle] : []), periods.at(-1)?.end];
  return element(
    'div',
    { class: 'timeline-axis', attributes: { 'aria-hidden': 'true' } },
    ...texts.map(text => element('span', { text: text ?? '' })),
  );
}

interface DragActions {
  readonly place: (from: number, to: number) => void;
  readonly select: (from: number, to: number) => void;
  readonly describe: (index: number | undefined) => void;
}

function drag(bars: HTMLElement, count: number, { place, select, describe }: DragActions): void {
  let start: number | undefined;
  const indexAt = ({ clientX }: PointerEvent) => {
    const { left, width } = bars.getBoundingClientRect();
    return Math.min(count - 1, Math.max(0, Math.floor(((clientX - left) / width) * count)));
  };
  const span = (index: number) => [Math.min(start ?? index, index), Math.max(start ?? index, index)] as const;
  bars.addEventListener('pointerdown', event => {
    start = indexAt(event);
    bars.setPointerCapture(event.pointerId);
    place(...span(start));
  });
  bars.addEventListener('pointermove', event => {
    const index = indexAt(event);
    describe(index);
    if (start !== undefined) {
      place(...span(index));
    }
  });
  bars.addEventListener('pointerup', event => {
    if (start !== undefined) {
      const [from, to] = span(indexAt(event));
      start = undefined;
      changed = undefined;
      select(from, to);
    }
  });
  bars.addEventListener('pointerleave', () => describe(undefined));
}

function moments(
  name: 'from' | 'to',
  labels: readonly string[],
  value: number,
  onChange: (index: number) => void,
): HTMLElement {
  const box = dropdown({
    label: name === 'from' ? l10n.t('From') : l10n.t('To'),
    value: String(value),
    choices: labels.map((label, index) => ({ value: String(index), label })),
    onChange: index => {
      changed = name;
      onChange(Number(index));
    },
  });
  if (changed === name) {
    requestAnimationFrame(() => box.focus());
  }
  return box;
}
