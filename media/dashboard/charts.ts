import { oneOf, record, type ShapeType } from '#core/base/shape';
import { SampleHistory } from '#protocol/sampleHistory';
import type { HistoryView, SampleView, SeriesName } from '#report/membersView';
import type { Unit } from '#report/quantityText';
import { dropdown } from '../ui/controls';
import { element } from '../ui/element';
import { l10n } from '../ui/l10n';
import { lineStyle, lineSwatch } from '../ui/lineStyle';
import { onThemeChange } from '../ui/theme';
import { ChartCard } from './chartCard';
import { Notes } from './notes';

/** Minutes that the charts can show. */
const timeSpans = ['5', '15', '60'] as const;

/** The layout that the page keeps while its tab is hidden. */
export const chartLayout = record({ minutes: oneOf(...timeSpans), percentile: oneOf('p99', 'median') });
export type ChartLayout = ShapeType<typeof chartLayout>;

const firstLayout: ChartLayout = { minutes: '15', percentile: 'p99' };

interface ChartDefinition {
  readonly title: string;
  readonly unit: Unit;
  /** One series, or one series per percentile. */
  readonly series: SeriesName | Readonly<Record<ChartLayout['percentile'], SeriesName>>;
}

/** First what users notice, then the amount of data, then the causes. */
const chartDefinitions: readonly ChartDefinition[] = [
  { title: l10n.t('Linearizable Read'), unit: 'milliseconds', series: 'readLatency' },
  { title: l10n.t('Database Size'), unit: 'bytes', series: 'databaseSize' },
  { title: l10n.t('Raft Entries'), unit: 'perSecond', series: 'raftIndexRate' },
  { title: l10n.t('Leader Changes Seen'), unit: 'count', series: 'leaderChanges' },
  { title: l10n.t('WAL Fsync'), unit: 'milliseconds', series: { median: 'walFsyncP50', p99: 'walFsyncP99' } },
  {
    title: l10n.t('Backend Commit'),
    unit: 'milliseconds',
    series: { median: 'backendCommitP50', p99: 'backendCommitP99' },
  },
  {
    title: l10n.t('Peer Round Trip'),
    unit: 'milliseconds',
    series: { median: 'peerRoundTripP50', p99: 'peerRoundTripP99' },
  },
  { title: l10n.t('Proposals Pending'), unit: 'count', series: 'proposalsPending' },
  { title: l10n.t('Proposals Failed'), unit: 'perSecond', series: 'proposalsFailed' },
  { title: l10n.t('Slow Applies'), unit: 'perSecond', series: 'slowApplies' },
  { title: l10n.t('Watchers'), unit: 'count', series: 'watchers' },
  { title: l10n.t('Keys'), unit: 'count', series: 'keys' },
];

function seriesOf({ series }: ChartDefinition, percentile: ChartLayout['percentile']): SeriesName {
  return typeof series === 'string' ? series : series[percentile];
}

function hasValue(values: readonly (number | null)[]): boolean {
  return values.some(value => value !== null);
}

export interface ChartsOptions {
  /** The layout that was saved last. */
  readonly layout: ChartLayout | undefined;
  readonly keep: (layout: ChartLayout) => void;
}

const minute = 60_000;
/** The minimum length of the time axis in milliseconds, even if there is less data. */
const minSpan = minute;

/** The charts of all measurements, with a common time axis. */
export class Charts {
  readonly element: HTMLElement;
  private readonly samples = new SampleHistory(60 * minute);
  private readonly cards: readonly ChartCard[];
  private readonly legend = element('ul', { class: 'chart-legend' });
  readonly notes = new Notes();
  private layout: ChartLayout;
  private legendNames = '';
  private isStale = false;

  constructor(private readonly options: ChartsOptions) {
    this.layout = options.layout ?? firstLayout;
    const onAppear = () => this.drawAnew();
    this.cards = chartDefinitions.map(({ title, unit }) => new ChartCard({ title, unit, onAppear }));
    const heading = element(
      'div',
      { class: 'section-heading' },
      element('h2', { text: l10n.t('Over Time') }),
      this.legend,
      element('div', { class: 'toolbar' }, this.percentileChoice(), this.timeSpanChoice()),
    );
    const grid = element('div', { class: 'charts' }, ...this.cards.map(card => card.element));
    this.element = element('section', { hidden: true }, heading, this.notes.element, grid);
    onThemeChange(() => {
      for (const card of this.cards) {
        card.redraw();
      }
    });
  }

  /** Replaces all samples. The next {@link draw} shows them. */
  begin(history: HistoryView): void {
    this.samples.replace(history);
    this.isStale = true;
  }

  add(sample: SampleView): void {
    this.samples.add(sample);
    this.isStale = true;
  }

  draw(): void {
    if (!this.isStale) {
      return;
    }
    this.isStale = false;
    const { times, members } = this.samples.view;
    const last = times.at(-1);
    const first = times[0];
    this.element.hidden = first === undefined;
    if (first === undefined || last === undefined) {
      return;
    }
    const from = Math.min(Math.max(first, last - Number(this.layout.minutes) * minute), last - minSpan);
    const start = times.findIndex(time => time >= from);
    const shown = times.slice(start);
    const isAnyKnown = members.some(({ series }) => Object.values(series).some(hasValue));
    const emptyText = explainEmptyChart(isAnyKnown, shown.length);
    this.drawLegend(members.map(({ name }) => name));
    for (const [number, definition] of chartDefinitions.entries()) {
      const series = seriesOf(definition, this.layout.percentile);
      const card = this.cards[number];
      if (!card?.isOnScreen) {
        continue;
      }
      const data = {
        times: shown,
        from,
        to: last,
        lines: members.map((member, index) => ({
          label: member.name,
          look: lineStyle(index),
          values: member.series[series].slice(start),
        })),
      };
      card.show(data, emptyText);
    }
  }

  private drawAnew(): void {
    this.isStale = true;
    this.draw();
  }

  private drawLegend(names: readonly string[]): void {
    const known = JSON.stringify(names);
    if (known !== this.legendNames) {
      this.legendNames = known;
      const entries = names.map((name, index) =>
        element('li', { class: 'legend-entry' }, lineSwatch(lineStyle(index)), element('span', { text: name })),
      );
      this.legend.replaceChildren(...entries);
    }
  }

  private percentileChoice(): HTMLElement {
    return dropdown({
      label: l10n.t('Percentile of the latencies'),
      value: this.layout.percentile,
      choices: [
        { value: 'p99', label: l10n.t('p99') },
        { value: 'median', label: l10n.t('p50') },
      ],
      onChange: percentile => this.change({ percentile }),
    });
  }

  private timeSpanChoice(): HTMLElement {
    return dropdown({
      label: l10n.t('Time span'),
      value: this.layout.minutes,
      choices: timeSpans.map(value => ({ value, label: l10n.t('{0} minutes', Number(value)) })),
      onChange: minutes => this.change({ minutes }),
    });
  }

  private change(changes: Partial<ChartLayout>): void {
    this.layout = { ...this.layout, ...changes };
    this.options.keep(this.layout);
    this.drawAnew();
  }
}

function explainEmptyChart(isAnyKnown: boolean, samples: number): string {
  if (!isAnyKnown) {
    return l10n.t('No data: no member is reachable');
  }
  return samples < 2 ? l10n.t('Waiting for a second sample…') : l10n.t('No data for this period');
}
