import { bytesFromText } from '#core/base/bytes';
import { prefixRange } from '#core/base/keyRange';
import { minorReleaseOf, parseVersion } from '#core/base/version';
import { textAt } from '#core/formats/json';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { readRangesInBatches } from '#core/keyspace/limitedReader';
import { decodeValue } from '#core/values/decodeValue';

/**
 * Returns the Kubernetes release of a cluster, such as `1.36`, as its first node reports it. The API server may already
 * be newer by up to three releases. Undefined if there are no nodes, or if their objects are unreadable.
 * @param registries The prefixes of the API servers, without a trailing slash.
 * @throws any error of the reader.
 */
export async function nodeRelease(reader: KeyspaceReader, registries: readonly string[]): Promise<string | undefined> {
  const requests = registries.map(registry => ({ ...prefixRange(bytesFromText(`${registry}/minions/`)), limit: 1 }));
  const [node] = (await readRangesInBatches(reader, requests)).flatMap(({ keyValues }) => keyValues);
  if (node === undefined) {
    return undefined;
  }
  const { object } = decodeValue(node.key, node.value);
  const version = textAt(object, 'status', 'nodeInfo', 'kubeletVersion');
  return parseVersion(version)?.major === 1 ? minorReleaseOf(version) : undefined;
}
