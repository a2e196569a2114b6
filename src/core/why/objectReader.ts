import { LRUCache } from 'lru-cache';
import { bytesFromText } from '../base/bytes';
import { hasCode } from '../base/errors';
import { yieldIfDue } from '../base/eventLoop';
import { prefixRange } from '../base/keyRange';
import type { KeyValue, RangeRequest } from '../base/keyValue';
import type { JsonObject, JsonValue } from '../formats/json';
import { BatchedReader } from '../keyspace/batchedReader';
import type { KeyspaceReader } from '../keyspace/keyspaceReader';
import type { FieldSelection } from '../kubernetes/fieldSelection';
import { matchesSelector } from '../kubernetes/labelSelectors';
import type { Sample } from './internal/timelineFacts';
import { objectIn, podLabelsOf } from './internal/writtenObject';

export const maxListed = 500;
/** An API server cuts `generateName` to this length (k8s.io/apiserver, storage/names). */
const maxGeneratedName = 58;

/**
 * Reads the objects around a problem. What is compacted or not permitted is treated as unknown, because the timeline is
 * of use without it.
 */
export class ObjectReader {
  /** The newest revision that could not be read because of a compaction; 0n if there is none. */
  compacted = 0n;
  private readonly lists = new LRUCache<string, Promise<readonly (JsonObject | undefined)[]>>({ max: 20 });
  private readonly reader: BatchedReader;

  /** @param findKnown Returns the keys of a request if they are in memory. */
  constructor(
    reader: KeyspaceReader,
    signal: AbortSignal | undefined,
    private readonly findKnown?: (request: RangeRequest) => readonly KeyValue[] | undefined,
  ) {
    this.reader = new BatchedReader(reader, { signal });
  }

  /** Runs a task for many items, so that their reads share round trips. A report can need thousands of objects. */
  map<Item, Result>(items: readonly Item[], task: (item: Item) => Promise<Result>): Promise<Result[]> {
    return this.reader.map(items, task);
  }

  /** Returns `null` if the key does not exist, and undefined if it cannot be read as an object. */
  async read({ key, revision }: Sample, fields?: FieldSelection): Promise<JsonObject | null | undefined> {
    const values = await this.values({ key, revision });
    return values?.length === 0 ? null : objectIn(values?.[0]?.value, fields);
  }

  async keyValue({ key, revision }: Sample): Promise<KeyValue | undefined> {
    return (await this.values({ key, revision }))?.[0];
  }

  /** Returns the first 500 objects with a prefix. */
  async list(prefix: string, revision: bigint): Promise<readonly JsonObject[]> {
    return (await this.entries(prefix, revision)).filter(each => each !== undefined);
  }

  /**
   * Returns the Pods that match a selector. In a namespace with too many, it checks those that begin with the name of
   * their workload.
   */
  async pods(
    { registry, namespace, name = '' }: Record<'registry' | 'namespace' | 'name', string | undefined>,
    selectors: readonly (JsonValue | undefined)[],
    revision: bigint,
  ): Promise<{ readonly pods: readonly JsonObject[]; readonly isComplete: boolean }> {
    const prefix = `${registry}/pods/${namespace}/`;
    const entries = await this.entries(prefix, revision);
    const isCut = entries.length === maxListed;
    const all = await this.list(isCut ? prefix + name.slice(0, maxGeneratedName) : prefix, revision);
    const isComplete = !isCut && all.length === entries.length;
    return { pods: all.filter(pod => selectors.some(each => matchesSelector(each, podLabelsOf(pod)))), isComplete };
  }

  /** Returns undefined in the place of a value that is not an object. */
  private async entries(prefix: string, revision: bigint): Promise<readonly (JsonObject | undefined)[]> {
    const id = `${revision} ${prefix}`;
    const request = { ...prefixRange(bytesFromText(prefix)), revision, limit: maxListed };
    const entries =
      this.lists.get(id) ?? this.values(request).then((found = []) => found.map(({ value }) => objectIn(value)));
    this.lists.set(id, entries);
    return entries;
  }

  private async values(request: RangeRequest): Promise<readonly KeyValue[] | undefined> {
    await yieldIfDue();
    try {
      return this.findKnown?.(request) ?? (await this.reader.range(request)).keyValues;
    } catch (error) {
      const { revision = 0n } = request;
      if (hasCode(error, 'revision.compacted') && revision > this.compacted) {
        this.compacted = revision;
      }

      if (hasCode(error, 'revision.compacted', 'revision.future', 'log.valueMissing', 'auth.permissionDenied')) {
        return undefined;
      }
      throw error;
    }
  }
}
