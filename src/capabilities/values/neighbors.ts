/** Reads the values next to the keys of one review. They show which format the program that reads them expects. */

import { equalBytes } from '#core/base/bytes';
import { getOrCreate } from '#core/base/collections';
import { Limiter } from '#core/base/concurrency';
import { prefixRange } from '#core/base/keyRange';
import type { KeyValue } from '#core/base/keyValue';
import { delimitersFrom, parentByDelimiter } from '#core/keyspace/delimiters';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { keyText } from '#core/keyspace/keyText';
import type { DecodedValue } from '#core/kubernetes/decodedValue';
import { decodeValue } from '#core/values/decodeValue';
import { unlessUnreadable } from './clusterObjects';

/** Each can have 1.5 MiB. */
const maxNeighbors = 8;
/** The number of directories above a key in which neighbors are searched. */
const maxLevels = 3;
const maxDirectories = 50;
const maxReadsAtOnce = 16;

const delimiters = delimitersFrom('/');

export class Neighbors {
  private readonly limiter = new Limiter(maxReadsAtOnce);
  private readonly found = new Map<string, Promise<readonly DecodedValue[] | undefined>>();
  /** Directories without other keys often have the same parent, which is read once. */
  private readonly reads = new Map<string, Promise<readonly KeyValue[] | undefined>>();

  /** @param reader Undefined while the cluster is not connected. */
  constructor(private readonly reader: KeyspaceReader | undefined) {}

  /**
   * Returns the values of some other keys in the nearest directory that has any. Returns undefined if they cannot be
   * read, or if too many directories have been read.
   */
  of(key: Uint8Array): Promise<readonly DecodedValue[] | undefined> | undefined {
    const directory = keyText(parentByDelimiter(key, delimiters));
    if (!this.found.has(directory) && this.found.size < maxDirectories) {
      this.found.set(directory, this.search(key));
    }
    return this.found.get(directory);
  }

  private async search(key: Uint8Array): Promise<readonly DecodedValue[] | undefined> {
    let directory = parentByDelimiter(key, delimiters);
    // The keys at the top belong to different programs.
    for (let level = 0; level < maxLevels && directory.length > 1; level++) {
      const keyValues = await getOrCreate(this.reads, keyText(directory), () => this.read(directory));
      if (!keyValues) {
        return undefined;
      }
      const others = keyValues.filter(each => !equalBytes(each.key, key));
      if (others.length > 0) {
        return others.map(({ value }) => decodeValue(key, value));
      }
      directory = parentByDelimiter(directory, delimiters);
    }
    return [];
  }

  private async read(directory: Uint8Array): Promise<readonly KeyValue[] | undefined> {
    const request = { ...prefixRange(directory), limit: maxNeighbors };
    const result = await unlessUnreadable(() => this.limiter.run(async () => this.reader?.range(request)));
    return result?.keyValues;
  }
}
