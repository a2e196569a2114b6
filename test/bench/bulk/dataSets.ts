/** The keys of an application, in two shapes that have little in common. */
import { stringify } from 'yaml';
import { batchesOf } from '#core/base/collections';
import { mapAtOnce } from '#core/base/concurrency';
import { type Put, putTogether } from '#test/support/putTogether';
import { seededRandom } from '#test/support/seededRandom';

export interface DataSet {
  readonly name: string;
  /** The part of a key after its prefix. */
  keyOf(index: number): string;
  /** Each value has the word `blue` once, in the place of `color`. */
  valueOf(index: number, color: string): object;
}

export const dataSets: readonly DataSet[] = [
  {
    name: 'routes',
    keyOf: index => String(index).padStart(7, '0'),
    valueOf: (index, color) => ({ uri: `/shop/${index}`, timeout: 3, color, text: 'some words '.repeat(8) }),
  },
  {
    name: 'services',
    keyOf: index => `team-${index % 37}/service-${index}/config`,
    valueOf: (index, color) => {
      const random = seededRandom(index * 7919 + 1);
      const password = `pw-${Buffer.from(random.bytes(6)).toString('hex')}`;
      return {
        name: `service-${index}`,
        url: `https://${random.pick(['api', 'web', 'jobs'])}-${random.below(90)}.example.com:${8000 + random.below(999)}/v1`,
        tags: [color, random.pick(['public', 'internal'])],
        limits: { cpu: `${100 * (1 + random.below(9))}m`, replicas: random.below(12) },
        ...(index % 10 === 0 && { database: { user: 'app', password } }),
      };
    },
  },
];

export interface Entry {
  readonly key: string;
  readonly value: string;
}

interface EntryOptions {
  readonly color?: string;
  readonly isYaml?: boolean;
}

export function entriesOf(set: DataSet, prefix: string, count: number, options: EntryOptions = {}): readonly Entry[] {
  const { color = 'blue', isYaml } = options;
  return Array.from({ length: count }, (_, index) => {
    const value = set.valueOf(index, color);
    return { key: prefix + set.keyOf(index), value: isYaml ? stringify(value) : JSON.stringify(value) };
  });
}

export function jsonLines(entries: readonly Entry[]): string {
  return entries.map(entry => `${JSON.stringify(entry)}\n`).join('');
}

export async function putEntries(endpoint: string, entries: readonly (Entry | Put)[]): Promise<void> {
  const puts = entries.map(({ key, value }) => ({ key, value: Buffer.from(value) }));
  const batches = batchesOf(puts, { maxItems: 128, maxSize: 1024 * 1024, sizeOf: ({ value }) => value.length });
  await mapAtOnce(batches, 4, batch => putTogether(endpoint, batch));
}
