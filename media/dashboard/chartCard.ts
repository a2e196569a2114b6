import { quantityText, type Unit } from '#report/quantityText';
import { timeText } from '#report/timeText';
import { type ChartData, type ChartLine, LineChart, type LineChartOptions } from '../ui/chart';
import { element, setAttributes, setText } from '../ui/element';
import { l10n, language } from '../ui/l10n';
import { lineSwatch } from '../ui/lineStyle';

export interface ChartCardOptions {
  readonly title: string;
  readonly unit: Unit;
  /** Called when the card scrolls into view, since a hidden card is not updated. */
  readonly onAppear: () => void;
}

/** Milliseconds between updates of the description for screen readers. Focus also updates it. */
const describedFor = 10_000;

/**
 * One chart with its title and, below it, the value of each line: the current one, or the one at the pointer. While the
 * chart has the focus, the arrow keys move the pointer, and screen readers read the description.
 */
export class ChartCard {
  readonly element: HTMLElement;
  /** False if the chart is scrolled out of view and needs no update. */
  isOnScreen = false;
  private readonly chart: LineChart;
  private readonly frame: HTMLElement;
  private readonly summary = element('span', { class: 'chart-unit muted number' });
  private readonly readouts = element('ul', { class: 'readouts' });
  private readonly empty = element('div', { class: 'chart-empty muted' });
  private readonly spoken = element('div', { class: 'announcement', attributes: { 'aria-live': 'polite' } });
  private values: HTMLElement[] = [];
  private looks = '';
  private data: ChartData = { times: [], lines: [], from: 0, to: 1 };
  private pointed: number | undefined;
  private describedAt = Number.NEGATIVE_INFINITY;

  constructor(private readonly options: ChartCardOptions) {
    const { title, unit } = options;
    this.chart = new LineChart({
      group: 'dashboard',
      format: value => this.format(value),
      steps: chooseAxisSteps(unit),
      onPoint: index => {
        this.pointed = index;
        this.updateReadouts();
      },
    });
    this.frame = element(
      'div',
      {
        class: 'chart-frame',
        role: 'img',
        // Charts that are scrolled out of view are drawn and described later.
        attributes: { tabindex: 0, 'aria-label': title },
        on: {
          focus: () => {
            this.chart.catchUp();
            this.describe();
          },
          keydown: event => this.onKey(event),
          blur: () => this.chart.unpoint(),
        },
      },
      this.chart.element,
      this.empty,
    );
    const name = element('h3', { class: 'ellipsis', text: title });
    const heading = element('div', { class: 'chart-heading' }, name, this.summary);
    this.element = element('div', { class: 'chart-card card' }, heading, this.frame, this.readouts, this.spoken);
    new IntersectionObserver(entries => {
      const wasOnScreen = this.isOnScreen;
      this.isOnScreen = entries.at(-1)?.isIntersecting ?? wasOnScreen;
      if (this.isOnScreen && !wasOnScreen) {
        options.onAppear();
      }
    }).observe(this.element);
  }

  /** @param emptyText What to show if the data has no values. */
  show(data: ChartData, emptyText: string): void {
    this.data = data;
    setText(this.empty, emptyText);
    const hasValues = data.lines.some(({ values }) => values.some(value => value !== null));
    this.empty.hidden = hasValues;
    this.chart.element.style.visibility = hasValues ? 'visible' : 'hidden';
    this.chart.show(data);
    this.drawReadouts();
    if (performance.now() - this.describedAt > describedFor) {
      this.describe();
    }
  }

  redraw(): void {
    this.chart.redraw();
  }

  private drawReadouts(): void {
    const { lines } = this.data;
    const looks = JSON.stringify(lines.map(({ label, look }) => [label, look]));
    if (looks !== this.looks) {
      this.looks = looks;
      this.values = lines.map(() => element('span', { class: 'readout-value' }));
      this.readouts.replaceChildren(...lines.map((line, index) => drawReadout(line, this.values[index])));
    }
    this.updateReadouts();
  }

  private updateReadouts(): void {
    // The newest values may not be drawn yet, but those at the pointer are.
    const { times, lines } = this.pointed === undefined ? this.data : this.chart.drawn;
    const last = times.length - 1;
    const index = Math.min(this.pointed ?? last, last);
    for (const [number, value] of this.values.entries()) {
      setText(value, this.valueText(lines[number]?.values[index]));
    }
    const time = this.pointed === undefined ? undefined : times[index];
    setText(this.summary, time === undefined ? '' : timeText(time, language));
  }

  private onKey(event: KeyboardEvent): void {
    const last = this.chart.drawn.times.length - 1;
    const from = this.pointed ?? last;
    const moves: Readonly<Record<string, number>> = {
      ArrowLeft: this.pointed === undefined ? last : from - 1,
      ArrowRight: from + 1,
      PageUp: from - 10,
      PageDown: from + 10,
      Home: 0,
      End: last,
    };
    const to = moves[event.key];
    if (event.key === 'Escape') {
      this.chart.unpoint();
    } else if (to !== undefined && last >= 0) {
      event.preventDefault();
      const index = Math.max(0, Math.min(last, to));
      this.chart.point(index);
      this.spoken.textContent = this.spokenAt(index);
    }
  }

  private spokenAt(index: number): string {
    const { times, lines } = this.chart.drawn;
    const time = times[index];
    const values = lines.map(({ label, values }) => `${label} ${this.valueText(values[index])}`);
    return time === undefined ? '' : `${timeText(time, language)}: ${values.join(', ')}`;
  }

  private describe(): void {
    this.describedAt = performance.now();
    setAttributes(this.frame, { 'aria-label': this.description() });
  }

  /** Describes the chart in words. */
  private description(): string {
    const { title } = this.options;
    const lines = this.data.lines.map(({ label, values }) => {
      const known = values.filter(value => value !== null);
      if (known.length === 0) {
        return `${label}: ${l10n.t('unknown')}`;
      }
      const min = Math.min(...known);
      const max = Math.max(...known);
      const now = l10n.t('{0} now', this.valueText(values.at(-1)));
      return `${label}: ${now}, ${l10n.t('between {0} and {1}', this.format(min), this.format(max))}`;
    });
    return [title, ...lines, l10n.t('Use the arrow keys to move through time.')].join('. ');
  }

  private valueText(value: number | null | undefined): string {
    return value === null || value === undefined ? '–' : this.format(value);
  }

  private format(value: number): string {
    return quantityText(value, this.options.unit, language);
  }
}

function chooseAxisSteps(unit: Unit): LineChartOptions['steps'] {
  if (unit === 'bytes') {
    return 'binary';
  }
  return unit === 'count' ? 'whole' : 'any';
}

function drawReadout({ label, look }: ChartLine, value: HTMLElement | undefined): HTMLElement {
  const name = element('span', { class: 'announcement', text: label });
  return element('li', { class: 'readout', title: label }, lineSwatch(look), name, value);
}
