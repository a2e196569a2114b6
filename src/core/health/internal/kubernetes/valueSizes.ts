/** Finds the largest values of a keyspace by reading as many values as a health check can afford. */

import { bytesFromText, emptyBytes } from '../../../base/bytes';
import { hasCode } from '../../../base/errors';
import type { KeyspaceReader } from '../../../keyspace/keyspaceReader';
import { keyText } from '../../../keyspace/keyText';
import { type WalkValuesOptions, walkValues } from '../../../keyspace/walkValues';
import type { KubernetesFacts, LargeObject, ValueSizeFacts } from '../../healthFacts';
import { resourceOf } from '../../kubernetesFacts';
import type { SamplingOptions } from './sampling';

export interface ValueSizesOptions extends SamplingOptions {
  /** The maximum number of bytes of values to read; {@link defaultMaxBytes} by default. */
  readonly maxBytes?: number | undefined;
}

const defaultMaxBytes = 32 * 1024 ** 2;
const maxLargest = 10;

/**
 * Finds the largest values. No etcd call returns the size of a value without the value. This function therefore reads
 * everything outside the Kubernetes registries first, then the registries if they fit into the rest of `maxBytes`.
 * Otherwise the samples in {@link KubernetesFacts} represent them. The result contains how many values were read.
 * @throws {EtcdscopeError} `cancelled`, and any error of the reader before the first value.
 */
export async function valueSizes(
  reader: KeyspaceReader,
  kubernetes: KubernetesFacts | undefined,
  options: ValueSizesOptions = {},
): Promise<ValueSizeFacts> {
  const { maxBytes = defaultMaxBytes } = options;
  const registries = kubernetes?.prefixes.map(bytesFromText) ?? [];
  const outside = await readSizes(reader, [emptyBytes], maxBytes, { ...options, except: registries });
  if (!kubernetes) {
    return factsOf(outside, []);
  }
  const left = maxBytes - outside.bytes;
  const registryBytes = kubernetes.resources.reduce((sum, { estimatedBytes }) => sum + estimatedBytes, 0);
  const inside = await readSizes(reader, registries, registryBytes < left ? left : 0, options);
  const sampled = kubernetes.resources.reduce((sum, resource) => sum + resource.sampled, 0);
  const sizes = {
    bytes: outside.bytes + inside.bytes,
    isWhole: outside.isWhole && inside.isWhole,
    count: outside.count + inside.count,
    // The samples are among the values read here, unless only a few were read.
    examined: outside.examined + Math.max(inside.examined, sampled),
    largest: [...outside.largest, ...inside.largest, ...kubernetes.largestObjects],
  };
  return factsOf(sizes, kubernetes.prefixes);
}

type Sized = Pick<LargeObject, 'key' | 'size'>;

interface Sizes {
  /** Keys in the range. */
  readonly count: number;
  /** Keys whose values were read. */
  readonly examined: number;
  /** Of the keys and values that were read. */
  readonly bytes: number;
  readonly isWhole: boolean;
  readonly largest: readonly Sized[];
}

/** Reads the values below some prefixes until `maxBytes` are read or the time is up. */
async function readSizes(
  reader: KeyspaceReader,
  prefixes: readonly Uint8Array[],
  maxBytes: number,
  { signal, isOver, except }: ValueSizesOptions & Pick<WalkValuesOptions, 'except'>,
): Promise<Sizes> {
  let examined = 0;
  let bytes = 0;
  let count: number | undefined;
  let largest: readonly Sized[] = [];
  const walk = walkValues(reader, prefixes, { sharesMemory: true, signal, except });
  try {
    for await (const { keyValues, walked, total } of walk) {
      count = total;
      examined = walked;
      bytes += keyValues.reduce((sum, { key, value }) => sum + key.length + value.length, 0);
      largest = largestOf([...largest, ...keyValues.map(({ key, value }) => ({ key, size: value.length }))]);
      if (bytes >= maxBytes || isOver?.()) {
        break;
      }
    }
  } catch (error) {
    // The values that were read before the timeout still count.
    if (count === undefined || !hasCode(error, 'call.timeout')) {
      throw error;
    }
  }
  return { count: count ?? 0, examined, bytes, isWhole: examined >= (count ?? 0), largest };
}

function factsOf({ count, examined, bytes, isWhole, largest }: Sizes, registries: readonly string[]): ValueSizeFacts {
  const byKey = new Map(largest.map(object => [keyText(object.key), object]));
  return {
    count,
    examined,
    ...(isWhole && { bytes }),
    largest: largestOf([...byKey.values()]).map(({ key, size }) => ({
      key,
      resource: resourceOf(key, registries) ?? '',
      size,
    })),
  };
}

function largestOf(objects: readonly Sized[]): readonly Sized[] {
  return objects.toSorted((a, b) => b.size - a.size).slice(0, maxLargest);
}
