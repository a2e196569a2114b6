import {
  type ChartedMember,
  type HistoryView,
  maxMembers,
  maxSamples,
  type SampleView,
  type SeriesName,
  seriesNames,
} from '#report/membersView';

type Measures = (number | null)[];

interface MemberSamples extends ChartedMember {
  readonly series: Readonly<Record<SeriesName, Measures>>;
}

/** The number of samples that are removed together, so that not every new sample moves all others. */
const slack = 60;

/**
 * The samples of a dashboard, oldest first. The extension keeps them until the window closes, and the page has a copy
 * that is updated in the same way. The number of samples, their age and the number of members are limited.
 */
export class SampleHistory {
  private times: number[] = [];
  private members: MemberSamples[] = [];

  /** @param maxAge The maximum time between the oldest and the newest sample, in milliseconds. */
  constructor(private readonly maxAge: number) {}

  /** The time of the newest sample, or undefined if there is none. */
  get lastTime(): number | undefined {
    return this.times.at(-1);
  }

  get view(): HistoryView {
    return { times: this.times, members: this.members };
  }

  replace({ times, members }: HistoryView): void {
    this.times = [...times];
    this.members = members.map(({ key, name, series }) => ({ key, name, series: seriesOf(each => [...series[each]]) }));
  }

  /**
   * Adds a new sample. If it is not newer than the last one, because the clock was set back, the history starts again.
   */
  add(sample: SampleView): void {
    if (this.lastTime !== undefined && sample.time <= this.lastTime) {
      this.times = [];
      this.members = [];
    }
    const taken = new Map(sample.members.map(member => [member.key, member]));
    for (const member of sample.members) {
      this.admit(member, taken);
    }
    this.members = this.members.map(member => ({ ...member, name: taken.get(member.key)?.name ?? member.name }));
    this.times.push(sample.time);
    for (const { key, series } of this.members) {
      const values = taken.get(key)?.values;
      for (const name of seriesNames) {
        series[name].push(values?.[name] ?? null);
      }
    }
    this.trim();
  }

  private admit({ key, name }: ChartedMember, taken: ReadonlyMap<string, unknown>): void {
    if (this.members.some(member => member.key === key)) {
      return;
    }
    if (this.members.length >= maxMembers) {
      const gone = this.members.findIndex(member => !taken.has(member.key));
      if (gone < 0) {
        return;
      }
      this.members.splice(gone, 1);
    }
    this.members.push({ key, name, series: seriesOf(() => this.times.map(() => null)) });
  }

  private trim(): void {
    const oldest = (this.lastTime ?? 0) - this.maxAge;
    const tooMany = this.times.length - maxSamples;
    const tooOld = this.times.findIndex(time => time >= oldest);
    // The page accepts a limited number of samples.
    if (tooMany > 0 || tooOld > slack) {
      this.discard(Math.max(tooMany + slack, tooOld));
    }
  }

  private discard(count: number): void {
    this.times.splice(0, count);
    for (const { series } of this.members) {
      for (const name of seriesNames) {
        series[name].splice(0, count);
      }
    }
    this.members = this.members.filter(({ series }) =>
      seriesNames.some(name => series[name].some(value => value !== null)),
    );
  }
}

function seriesOf(measures: (name: SeriesName) => Measures): Record<SeriesName, Measures> {
  return Object.fromEntries(seriesNames.map(name => [name, measures(name)])) as Record<SeriesName, Measures>;
}
