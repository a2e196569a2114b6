/**
 * Times everything that reads hostile text, with the slowest of many texts as large as etcd takes. Prints a line of
 * JSON for each, in processor time, with what VS Code would be blocked for: longer texts of some go to a thread.
 *
 *   npm run bench -- hostile [bytes] [what, in part]
 */
import { hostileTexts } from '#test/support/hostileTexts';
import { largestValue, largeValues } from '#test/support/hostileValues';
import { type HostileWork, workOnTexts, workOnValues } from '#test/support/hostileWork';
import { processorTime } from '#test/support/processorTime';

/** The best counts: the machine has other work too. */
const rounds = 3;

export async function run([size = String(largestValue), what = '']: readonly string[] = []): Promise<void> {
  const bytes = Number(size);
  for (const work of workOnTexts.filter(({ name }) => name.includes(what))) {
    const length = Math.min(bytes, work.limit?.characters ?? bytes);
    const inputs = hostileTexts.map(({ name, ofLength }) => {
      // As many bytes, not characters: more is not in etcd.
      const bytesPerCharacter = Buffer.byteLength(ofLength(length)) / length;
      return [name, ofLength(Math.floor(length / Math.max(1, bytesPerCharacter)))] as const;
    });
    print(work, length, inputs);
  }
  for (const work of workOnValues.filter(({ name }) => name.includes(what))) {
    const length = Math.min(bytes, work.limit?.characters ?? bytes);
    print(work, length, [...largeValues(length)]);
  }
}

function print<Input>(
  { name, limit, run: work }: HostileWork<Input>,
  length: number,
  inputs: readonly (readonly [string, Input])[],
): void {
  const times = inputs.map(([input, value]) => ({
    input,
    milliseconds: Math.min(...Array.from({ length: rounds }, () => processorTime(() => work(value)))),
  }));
  const [slowest] = times.toSorted((a, b) => b.milliseconds - a.milliseconds);
  const line = {
    what: name,
    bytes: length,
    milliseconds: Number(slowest?.milliseconds.toPrecision(3)),
    slowest: slowest?.input,
    ...(limit && { longer: limit.beyond }),
  };
  process.stdout.write(`${JSON.stringify(line)}\n`);
}
