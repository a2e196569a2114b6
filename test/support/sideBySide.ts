/**
 * What benchmarks share: turns with a rival and with other builds, a process for each measurement, medians and spreads.
 */
import { execFile } from 'node:child_process';
import { createRequire } from 'node:module';
import { cpus } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { repositoryRoot } from './repositoryRoot';

/** The time of a work, and any other figures, such as `megabytes`. */
export type Figures = { readonly milliseconds: number } & Readonly<Record<string, number>>;

export interface Work {
  readonly name: string;
  readonly aim?: Readonly<Record<string, number>>;
  /** @param build A checkout that is built. Returns undefined if that build cannot do the work. */
  run(build: string): Promise<Figures | undefined>;
}

export interface Comparison {
  readonly bench: string;
  /** Each `ratio` is to its time in the same round. */
  readonly rival?: { readonly name: string; run(): Promise<unknown> };
  readonly works: readonly Work[];
  readonly rounds?: number;
}

/** This checkout, and the one that `npm run bench -- NAME --beside FOLDER` names. */
export const builds: readonly string[] = [repositoryRoot, process.env.ETCDSCOPE_BESIDE ?? []].flat();

/**
 * Measures turn by turn, so that what else the machine does falls on all alike. Prints a line of JSON for each work and
 * build.
 */
export async function compare({ bench, rival, works, rounds = 3 }: Comparison): Promise<void> {
  const ofRival: Figures[] = [];
  const rows = works.flatMap(work => builds.map(build => ({ work, build, measured: [] as Figures[] })));
  for (let round = 0; round < rounds; round++) {
    const base = rival && (await timed(rival.run));
    if (base) {
      ofRival.push(base);
    }
    // Whoever follows the rival meets a server that is still collecting its garbage.
    for (const { work, build, measured } of round % 2 === 0 ? rows : rows.toReversed()) {
      const figures = await work.run(build);
      if (figures) {
        const { milliseconds, onAllProcessors } = figures;
        measured.push({
          ...figures,
          ...(base && { ratio: milliseconds / base.milliseconds }),
          ...(base && onAllProcessors !== undefined && { ratioOnAllProcessors: onAllProcessors / base.milliseconds }),
        });
      }
    }
  }
  if (rival) {
    console.log(JSON.stringify({ bench, work: rival.name, ...summary(ofRival) }));
  }
  for (const { work, build, measured } of rows.filter(row => row.measured.length > 0)) {
    const name = build === repositoryRoot ? 'this' : 'beside';
    const other = name === 'this' ? rows.find(row => row.work === work && row.build !== build)?.measured : undefined;
    const figures = measured.map((each, round) =>
      other?.[round] ? { ...each, toBeside: each.milliseconds / other[round].milliseconds } : each,
    );
    console.log(JSON.stringify({ bench, work: work.name, build: name, ...summary(figures), aim: work.aim }));
  }
}

/** Returns each figure as `median (least to most)`. */
function summary(measured: readonly Figures[]): Record<string, string> {
  const rounded = (value: number) => Number(value.toPrecision(3));
  return Object.fromEntries(
    Object.keys(measured[0] ?? {}).map(name => {
      const all = measured.map(figures => rounded(figures[name] ?? Number.NaN));
      return [name, `${median(all)} (${Math.min(...all)} to ${Math.max(...all)})`];
    }),
  );
}

export function median(numbers: readonly number[]): number {
  return numbers.toSorted((a, b) => a - b)[Math.floor(numbers.length / 2)] ?? Number.NaN;
}

type Times = {
  readonly milliseconds: number;
  /**
   * The milliseconds that the work would take if it kept all processors busy, the server's part included. More threads
   * or requests at once cannot go below it; only less work can. It requires a quiet machine.
   */
  readonly onAllProcessors: number;
};

/** Returns a function that gives the times since this call. */
export function stopwatch(): () => Times {
  const busy = busyMilliseconds();
  const start = performance.now();
  return () => ({ milliseconds: performance.now() - start, onAllProcessors: busyMilliseconds() - busy });
}

export async function timed(work: () => Promise<unknown>): Promise<Times> {
  const stop = stopwatch();
  await work();
  return stop();
}

/** Returns how long each processor has worked so far, on average. */
function busyMilliseconds(): number {
  const all = cpus();
  return all.reduce((sum, { times }) => sum + times.user + times.nice + times.sys + times.irq, 0) / all.length;
}

/**
 * Runs a script that ends with {@link measureOnce} in a new process, so that its memory and its compiled code are its
 * own.
 */
export async function inOwnProcess(script: string, build: string, ...args: string[]): Promise<Figures | undefined> {
  const { stdout } = await promisify(execFile)(process.execPath, [script, build, ...args]);
  return JSON.parse(stdout) ?? undefined;
}

export type Core = typeof import('#core/index');

/**
 * The other end of {@link inOwnProcess}. `measure` gets `core` as it ships in that build, whose threads load one file
 * and not one a module.
 */
export function measureOnce(measure: (core: Core, ...args: string[]) => Promise<Figures | undefined>): void {
  const [build = '', ...args] = process.argv.slice(2);
  measure(createRequire(__filename)(join(build, 'dist/core.cjs')), ...args).then(
    figures => console.log(JSON.stringify(figures ?? null)),
    (error: unknown) => {
      console.error(error);
      process.exitCode = 1;
    },
  );
}

/** Returns the most memory that this process has had so far. Node counts it in kilobytes. */
export function peakMegabytes(): number {
  return process.resourceUsage().maxRSS / 1024;
}
