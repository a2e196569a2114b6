import { bytesFromText, emptyBytes, equalBytes } from '../../base/bytes';
import { prefixRange } from '../../base/keyValue';
import type { KeyspaceReader } from '../../keyspace/keyspaceReader';
import { keyText } from '../../keyspace/keyText';
import { listLevel } from '../../keyspace/listLevel';
import type { ResourceFacts } from '../healthFacts';
import { estimateBytes } from './estimateBytes';
import { Sampling, type SamplingOptions } from './sampling';

/** The maximum number of prefixes per level. */
const maxPrefixes = 500;
/** Values of the default maximum size, 1.5 MiB, then fit into a response from an advertised address. */
const maxSampledKeys = 8;
const maxNameCharacters = 200;

const slash = bytesFromText('/');

/**
 * Estimates the size of what is outside Kubernetes, by top-level prefix: `/app/` and `app/`. The last entry, with an empty name,
 * has all other keys.
 * @param registries The prefixes of the API servers, with a trailing slash.
 * @throws {EtcdscopeError} `cancelled`, and any error of the reader.
 */
export async function otherPrefixes(
  reader: KeyspaceReader,
  registries: readonly string[] | Promise<readonly string[]>,
  options: SamplingOptions,
): Promise<readonly ResourceFacts[]> {
  const { signal } = options;
  const [known, all, ...levels] = await Promise.all([
    registries,
    reader.range({ ...prefixRange(emptyBytes), countOnly: true }, { signal }),
    ...[emptyBytes, slash].map(prefix => listLevel(reader, prefix, { limit: maxPrefixes, signal })),
  ]);
  const children = levels.flatMap(level => level.children).filter(({ key }) => !equalBytes(key, slash));
  const directories = children.filter(({ isLeaf }) => !isLeaf);
  const isRegistry = (key: Uint8Array) => known.some(registry => equalBytes(key, bytesFromText(registry)));
  const found = await new Sampling(reader, options).weighAll(
    directories
      .filter(({ key }) => !isRegistry(key))
      .map(({ key, count }) => ({ resource: keyText(key).slice(0, maxNameCharacters), key, count })),
  );
  const count = all.count - directories.reduce((sum, directory) => sum + directory.count, 0);
  const leaves = children.filter(({ isLeaf }) => isLeaf).slice(0, maxSampledKeys);
  const values = (
    await reader.ranges(
      leaves.map(({ key }) => ({ key })),
      { signal },
    )
  ).flatMap(({ keyValues }) => keyValues);
  return count > 0 ? [...found, { resource: '', count, ...estimateBytes(values, count) }] : found;
}
