import { latin1FromBytes } from '../../../base/bytes';
import { batchesOf } from '../../../base/collections';
import { Limiter } from '../../../base/concurrency';
import { hasCode, throwUnless } from '../../../base/errors';
import { type KeyRange, prefixRange } from '../../../base/keyRange';
import type { KeyValue } from '../../../base/keyValue';
import type { KeyspaceReader } from '../../../keyspace/keyspaceReader';
import { isReadableAtRest } from '../../../values/atRestLabel';
import type { KubernetesFacts, LargeObject, ResourceFacts } from '../../healthFacts';
import { walkSecrets } from './countSecrets';
import { estimateBytes } from './estimateBytes';
import { placesBelow } from './kubernetesPlaces';

export interface SamplingOptions {
  readonly signal?: AbortSignal;
  /** Once it returns true, no further reads start, and the facts are marked as incomplete. */
  readonly isOver?: () => boolean;
  /** Replaces the reader and `isOver` for the Secrets, which get more time than the rest. */
  readonly forSecrets?: { readonly reader: KeyspaceReader; isOver(): boolean } | undefined;
}

/** All keys of one resource, or below one prefix. */
export interface Directory {
  readonly resource: string;
  readonly key: Uint8Array;
  readonly count: number;
}

export function isSecrets({ resource }: Directory): boolean {
  return resource === 'secrets';
}

export const readsAtOnce = 8;
/**
 * The number of objects to read per resource: at one place, or spread over several places. A value can have 1.5 MiB, a
 * response 64 MiB.
 */
const objectsAtOnePlace = 16;
const places = 8;
const objectsPerPlace = 4;
const objectsTogether = places * objectsPerPlace;
/** The number of places that is sufficient if finding more would take further requests. */
const fewPlaces = 4;
/** The number of resources that are sampled in several places: those with the most objects. Secrets always are. */
const maxSpread = 12;
/** The limit for all values together. */
const maxBytes = 32 * 1024 ** 2;
/** Of the Secrets that are read before everything else. A full check reads the others at its end. */
const maxSecretBytes = 4 * 1024 ** 2;
const maxLargeObjects = 10;

interface Sample {
  readonly directory: Directory;
  readonly limit: number;
  /** True if it is read at several places. It then fills a transaction. */
  readonly isSpread: boolean;
}

/**
 * Returns the samples of each transaction. Secrets come first, then those that take several reads, one after the other.
 */
function packed(directories: readonly Directory[]): readonly (readonly Sample[])[] {
  const largest = directories.toSorted((a, b) => b.count - a.count).slice(0, maxSpread);
  const samples = directories.map((directory): Sample => {
    const max = largest.includes(directory) || isSecrets(directory) ? objectsTogether : objectsAtOnePlace;
    const isSpread = max === objectsTogether && directory.count > max;
    // A limit of 0 would be none.
    return { directory, limit: Math.max(1, Math.min(max, directory.count)), isSpread };
  });
  const rank = ({ directory, isSpread }: Sample) => {
    if (isSecrets(directory)) {
      return 0;
    }
    return isSpread ? 1 : 2;
  };
  samples.sort((a, b) => rank(a) - rank(b));
  return batchesOf(samples, { maxItems: objectsTogether, maxSize: objectsTogether, sizeOf: ({ limit }) => limit });
}

/** Reads a bounded number of values, to estimate the size of directories. */
export class Sampling {
  wasCutShort = false;
  hasEncrypted = false;
  largest: readonly LargeObject[] = [];
  private bytes = 0;
  /** Whether each Secret that was read is plaintext, by its key. */
  private readonly checkedSecrets = new Map<string, boolean>();
  /** Undefined unless all Secrets were read. */
  private secretsRevision: bigint | undefined;

  constructor(
    private readonly reader: KeyspaceReader,
    private readonly options: SamplingOptions,
  ) {}

  secrets(directories: readonly Directory[]): KubernetesFacts['secrets'] {
    const count = directories.filter(isSecrets).reduce((sum, directory) => sum + directory.count, 0);
    const sampled = this.checkedSecrets.size;
    const plaintext = [...this.checkedSecrets.values()].filter(Boolean).length;
    const revision = this.secretsRevision;
    // The directories were counted at a different revision.
    return revision === undefined
      ? { count: Math.max(count, sampled), sampled, plaintext }
      : { count: sampled, sampled, plaintext, revision };
  }

  /**
   * Reads all Secrets, up to a limit. A sample of thirty would miss the one in plaintext.
   * @param registries The prefixes of the API servers, with a trailing slash.
   */
  async checkSecrets(registries: readonly string[]): Promise<void> {
    const { signal, forSecrets } = this.options;
    const limits = { maxBytes: maxSecretBytes, isOver: (forSecrets ?? this.options).isOver, signal };
    const reader = forSecrets?.reader ?? this.reader;
    const { revision } = await walkSecrets(reader, registries, limits, secret => this.checkSecret(secret));
    this.secretsRevision = revision;
  }

  private checkSecret({ key, value }: KeyValue): void {
    const isPlaintext = isReadableAtRest(value);
    this.hasEncrypted ||= !isPlaintext;
    this.checkedSecrets.set(latin1FromBytes(key), isPlaintext);
  }

  /** Estimates the size of each directory. */
  async weighAll(directories: readonly Directory[]): Promise<readonly ResourceFacts[]> {
    const limiter = new Limiter(readsAtOnce);
    const facts = new Map<Directory, ResourceFacts>();
    const weigh = async (samples: readonly Sample[]) => {
      const read = await this.read(samples);
      for (const [index, { directory }] of samples.entries()) {
        // Its last key can have been deleted since it was counted. Its size is then known, unlike that of one that was
        // not read.
        const count = read[index]?.length === 0 ? 0 : directory.count;
        facts.set(directory, this.weigh({ ...directory, count }, read[index] ?? []));
      }
    };
    await Promise.all(packed(directories).map(samples => limiter.run(() => weigh(samples), this.options.signal)));
    return directories.flatMap(directory => facts.get(directory) ?? []);
  }

  private weigh(directory: Directory, keyValues: readonly KeyValue[]): ResourceFacts {
    for (const keyValue of keyValues) {
      this.bytes += keyValue.value.length;
      this.look(directory, keyValue);
    }
    const { resource, count } = directory;
    return { resource, count, ...estimateBytes(keyValues, count) };
  }

  private look(directory: Directory, keyValue: KeyValue): void {
    const { key, value } = keyValue;
    this.largest = [...this.largest, { key, resource: directory.resource, size: value.length }]
      .sort((a, b) => b.size - a.size)
      .slice(0, maxLargeObjects);
    this.hasEncrypted ||= !isReadableAtRest(value);
    if (isSecrets(directory)) {
      this.checkSecret(keyValue);
    }
  }

  /** Returns the objects of each sample. */
  private async read(samples: readonly Sample[]): Promise<readonly (readonly KeyValue[])[]> {
    if (this.options.isOver?.() || this.bytes >= maxBytes) {
      this.wasCutShort = true;
      return [];
    }
    const [first] = samples;
    if (!first?.isSpread) {
      return this.readEach(samples.map(({ directory, limit }) => ({ ...prefixRange(directory.key), limit })));
    }
    const ranges = await this.placesIn(first.directory);
    const limit = Math.max(objectsPerPlace, Math.floor(objectsTogether / Math.max(1, ranges.length)));
    return [(await this.readEach(ranges.map(range => ({ ...range, limit })))).flat()];
  }

  /** Returns ranges of the directory, spread over its namespaces or objects. */
  private async placesIn(directory: Directory): Promise<readonly KeyRange[]> {
    const found = await placesBelow(this.reader, directory.key, fewPlaces, this.options.signal);
    const step = Math.max(1, found.length / places);
    return found.filter((_, index) => Math.floor(index / step) !== Math.floor((index - 1) / step));
  }

  /**
   * Reads the first objects of each range: in one call, or range by range if together they exceed the message size
   * limit.
   */
  private async readEach(
    requests: readonly (KeyRange & { readonly limit: number })[],
  ): Promise<readonly (readonly KeyValue[])[]> {
    try {
      return (await this.reader.ranges(requests, { signal: this.options.signal })).map(({ keyValues }) => keyValues);
    } catch (error) {
      throwUnless(error, 'message.tooLarge');
    }
    const found: (readonly KeyValue[])[] = [];
    for (const request of requests) {
      found.push(await this.readUpTo(request, request.limit));
    }
    return found;
  }

  /** Reads the first objects of a range; fewer if together they exceed the message size limit. */
  private async readUpTo(range: KeyRange, max: number): Promise<readonly KeyValue[]> {
    for (let limit = max; ; limit = Math.floor(limit / 2)) {
      try {
        return (await this.reader.range({ ...range, limit }, { signal: this.options.signal })).keyValues;
      } catch (error) {
        if (!hasCode(error, 'message.tooLarge') || limit === 1) {
          throw error;
        }
      }
    }
  }
}
