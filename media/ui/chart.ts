/** Line charts. This is the only file that uses the chart library. */
import UPlot from 'uplot';
import { timeText } from '#report/timeText';
import { language } from './l10n';
import type { LineStyle } from './lineStyle';
import { themeColor, themeFont } from './theme';

export interface ChartLine {
  readonly label: string;
  readonly look: LineStyle;
  /** One value per time; null if unknown, which interrupts the line. */
  readonly values: readonly (number | null)[];
}

export interface ChartData {
  /** Milliseconds since 1970, ascending. */
  readonly times: readonly number[];
  readonly lines: readonly ChartLine[];
  /** Milliseconds since 1970. The range of the time axis. */
  readonly from: number;
  readonly to: number;
}

export interface LineChartOptions {
  /** Charts of one group show the pointer at the same time. */
  readonly group: string;
  readonly format: (value: number) => string;
  /** Steps between the labels of the value axis: any numbers, whole numbers, or powers of two. */
  readonly steps: 'any' | 'whole' | 'binary';
  /** Called with the index of the time at the pointer, or undefined after the pointer has left. */
  readonly onPoint: (index: number | undefined) => void;
}

/** Pixels. */
const height = 124;
const axisWidth = 62;
const axisHeight = 24;

const steps = {
  whole: Array.from({ length: 15 }, (_, power) => [1, 2, 5].map(digit => digit * 10 ** power)).flat(),
  binary: Array.from({ length: 50 }, (_, power) => 2 ** power),
};

/** Minimum change, as a share of the height, that is drawn before the time axis has moved by a pixel. */
const jump = 0.25;

/**
 * A chart as wide as its element. It is only redrawn for visible changes: a quarter of an hour moves by one pixel in
 * four seconds. Each drawing reads the colors from the theme.
 */
export class LineChart {
  readonly element = document.createElement('div');
  private plot: UPlot | undefined;
  private data: ChartData = { times: [], lines: [], from: 0, to: 1 };
  /** The latest data, of which the newest samples may not be drawn yet. */
  private latest = this.data;
  private isPointedAt = false;
  /** The number of lines and their looks. A change requires a new plot. */
  private shape = '';

  constructor(private readonly options: LineChartOptions) {
    this.element.className = 'line-chart';
    this.element.style.height = `${height}px`;
    new ResizeObserver(() => this.fit()).observe(this.element);
  }

  /** The data on screen, to which the index of the pointer refers. */
  get drawn(): ChartData {
    return this.data;
  }

  show(data: ChartData): void {
    this.latest = data;
    const shape = JSON.stringify(data.lines.map(({ look }) => look));
    if (this.plot && shape === this.shape) {
      if (this.isPointedAt || isVisiblyNew(data, this.data, this.plot)) {
        this.catchUp();
      }
    } else if (this.element.clientWidth > 0) {
      this.shape = shape;
      this.data = data;
      this.plot?.destroy();
      this.plot = new UPlot(this.plotOptions(), aligned(data), this.element);
      this.update(this.plot);
    }
  }

  /** Draws the latest data, even if the difference is not visible. */
  catchUp(): void {
    if (this.plot && this.data !== this.latest) {
      this.data = this.latest;
      this.update(this.plot);
    }
  }

  redraw(): void {
    this.plot?.redraw(false);
  }

  /** Moves the pointer to the time with this index. */
  point(index: number): void {
    const { plot, data } = this;
    const time = data.times[index];
    if (plot && time !== undefined) {
      plot.setCursor({ left: plot.valToPos(time, 'x'), top: 0 });
    }
  }

  unpoint(): void {
    this.plot?.setCursor({ left: -10, top: -10 });
  }

  private update(plot: UPlot): void {
    const { from, to } = this.data;
    plot.batch(() => {
      plot.setData(aligned(this.data), false);
      plot.setScale('x', { min: from, max: to });
    });
  }

  private fit(): void {
    const width = this.element.clientWidth;
    if (this.plot && width > 0 && width !== this.plot.width) {
      this.plot.setSize({ width, height });
    } else if (!this.plot && width > 0) {
      this.show(this.latest);
    }
  }

  private plotOptions(): UPlot.Options {
    const { lines } = this.data;
    const { group, format, onPoint } = this.options;
    const font = `11px ${themeFont()}`;
    const text = () => themeColor('descriptionForeground', 'foreground');
    const grid = { stroke: () => `color-mix(in srgb, ${themeColor('foreground')} 14%, transparent)`, width: 1 };
    return {
      width: this.element.clientWidth,
      height,
      // Times are milliseconds.
      ms: 1,
      // The last label is centered at the end of the axis.
      padding: [8, 26, 0, 0],
      legend: { show: false },
      select: { show: false, left: 0, top: 0, width: 0, height: 0 },
      cursor: {
        y: false,
        drag: { x: false, y: false },
        sync: { key: group, setSeries: false },
        points: { size: 6, width: 0, fill: (_plot, line) => colorOf(lines[line - 1]) },
      },
      scales: {
        x: { time: true, auto: false },
        // From zero, so that small fluctuations do not look large.
        y: { range: (_plot, _least, most) => [0, most > 0 ? most * 1.15 : 1] },
      },
      axes: [
        {
          font,
          stroke: text,
          grid: { show: false },
          ticks: { show: false },
          size: axisHeight,
          gap: 6,
          space: 64,
          values: (_plot, times, _axis, _space, step) =>
            times.map(time => timeText(time, language, step < 60_000 ? 'seconds' : 'minutes')),
        },
        {
          font,
          stroke: text,
          grid,
          ticks: { show: false },
          size: axisWidth,
          gap: 6,
          space: 30,
          ...(this.options.steps !== 'any' && { incrs: steps[this.options.steps] }),
          values: (_plot, values) => values.map(format),
        },
      ],
      series: [
        {},
        ...lines.map(line => ({
          label: line.label,
          stroke: () => colorOf(line),
          dash: [...line.look.dash],
          width: 1.5,
          points: { show: false },
          ...(lines.length === 1 && { fill: () => `color-mix(in srgb, ${colorOf(line)} 14%, transparent)` }),
        })),
      ],
      hooks: {
        setCursor: [
          ({ cursor }) => {
            const index = cursor.idx ?? undefined;
            this.isPointedAt = index !== undefined;
            onPoint(index);
          },
        ],
      },
    };
  }
}

function aligned({ times, lines }: ChartData): UPlot.AlignedData {
  return [times as number[], ...lines.map(({ values }) => values as (number | null)[])];
}

/** Returns true if `next` looks different from `drawn` at the size of the chart. */
function isVisiblyNew(next: ChartData, drawn: ChartData, plot: UPlot): boolean {
  const pixel = (next.to - next.from) / Math.max(1, plot.bbox.width);
  const { max: top } = plot.scales.y ?? {};
  return (
    next.lines.length !== drawn.lines.length ||
    Math.abs(next.to - drawn.to) >= pixel ||
    Math.abs(next.from - drawn.from) >= pixel ||
    next.lines.some(({ values }, index) => hasJumped(values.at(-1), drawn.lines[index]?.values.at(-1), top))
  );
}

/** Returns true if a line has started, has ended, has left the chart or moves in large steps. */
function hasJumped(value: number | null = null, before: number | null = null, top: number | undefined): boolean {
  if (value === null || before === null || top === undefined) {
    return value !== before;
  }
  return value > top || Math.abs(value - before) > top * jump;
}

function colorOf(line: ChartLine | undefined): string {
  return line ? themeColor(line.look.color, 'foreground') : 'transparent';
}
