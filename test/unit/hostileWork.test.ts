import assert from 'node:assert/strict';
import { hostileTexts } from '#test/support/hostileTexts';
import { largeValues } from '#test/support/hostileValues';
import { type HostileWork, workOnTexts, workOnValues } from '#test/support/hostileWork';
import { processorTime } from '#test/support/processorTime';

/** Characters, or bytes. In small steps, which end what would take hours for the last before it begins. */
const sizes = [1024, 4096, 16_384, 65_536] as const;
/** For what is known to be slow, and goes to a thread or is refused early. */
const smallSizes = [256, 1024, 4096, 16_384] as const;
/**
 * Times as long as a character of the shortest text that one of a longer text may take. Memory and its collection cost
 * up to 3 times; what looks at the rest of the text again for each character costs 64 times for the last size.
 */
const maxSlowdown = 10;
/** Of one measurement that others of the machine disturbed, the next may be free. */
const attempts = 6;
/** Milliseconds. Less cannot be told from noise. */
const leastTime = 0.1;

describe('hostile input', function () {
  this.timeout(300_000);

  for (const work of workOnTexts) {
    it(`takes time in proportion to its length: ${work.name} @slow`, () => {
      assert.deepEqual(
        hostileTexts.flatMap(({ name, ofLength }) =>
          slowdownOf(work, ofLength).map(slowdown => `${name}: ${slowdown}`),
        ),
        [],
      );
    });
  }

  for (const work of workOnValues) {
    it(`takes time in proportion to its size: ${work.name} of a value`, () => {
      const values = new Map(sizes.map(size => [size as number, largeValues(size)]));
      const names = [...largeValues(sizes[0]).keys()];
      const inputOf = (name: string) => (size: number) => values.get(size)?.get(name) ?? new Uint8Array();
      assert.deepEqual(
        names.flatMap(name => slowdownOf(work, inputOf(name)).map(slowdown => `${name}: ${slowdown}`)),
        [],
      );
    });
  }
});

/** How many times slower a character of a long text is, where that is too much. */
function slowdownOf<Input extends { readonly length: number }>(
  { run, limit }: HostileWork<Input>,
  inputOf: (size: number) => Input,
): readonly string[] {
  const [shortest, ...longer] = limit ? smallSizes : sizes;
  const short = inputOf(shortest);
  const base =
    Math.max(
      leastTime,
      leastOf(() => processorTime(() => run(short))),
    ) / short.length;
  for (const size of longer) {
    const long = inputOf(size);
    const allowed = maxSlowdown * base * long.length;
    const time = leastOf(() => processorTime(() => run(long)), allowed);
    if (time > allowed) {
      return [`${Math.round(time / long.length / base)} times slower with ${long.length}`];
    }
  }
  return [];
}

/** The least of several measurements; the first that is not above `enough` will do. */
function leastOf(measure: () => number, enough = 0): number {
  let least = Number.POSITIVE_INFINITY;
  for (let attempt = 0; attempt < attempts && least > enough; attempt++) {
    least = Math.min(least, measure());
  }
  return least;
}
