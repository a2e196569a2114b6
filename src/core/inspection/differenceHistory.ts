import { latin1FromBytes } from '../base/bytes';
import { yieldIfDue } from '../base/eventLoop';
import { BatchedReader } from '../keyspace/batchedReader';
import type { KeyDifference } from '../keyspace/compareKeyspaces';
import { compareKeyspaces } from '../keyspace/compareKeyspaces';
import type { KeyspaceReader } from '../keyspace/keyspaceReader';
import { currentRevision, readKeyAtRevision } from '../keyspace/readKey';
import type { WriteHistory } from '../keyspace/writeHistory';
import { prefixesOfBoth } from '../kubernetes/registryObjects';
import { describeRegistryKey } from '../kubernetes/registryPath';

const maxDifferences = 100_000;
/** The maximum total size of the differing keys, in bytes. */
const maxKeyBytes = 32 * 1024 * 1024;

/**
 * The order in which differences are processed. They have no times, so likely causes come before their effects. `*` is
 * any other resource.
 */
const order =
  'namespaces customresourcedefinitions nodes * deployments statefulsets daemonsets replicasets jobs pods endpointslices events'.split(
    ' ',
  );

/**
 * Returns the differences of two keyspaces as writes. `since` is a revision of the earlier one, `until` one of the
 * later one.
 */
export function differenceHistory(earlier: KeyspaceReader, later: KeyspaceReader): WriteHistory {
  const etcdPrefixes = prefixesOfBoth(earlier, later);
  let until = 0n;
  return {
    isDifference: true,
    etcdPrefixes,
    // The revision of a write can be compacted, but its value is still that of the later state.
    range: (request, options) => later.range({ ...request, revision: until }, options),
    ranges: (requests, options) => later.ranges(requests, options),
    readWrites: async ({ prefix, signal, progress, ...asked }, take) => {
      const since = asked.since ?? (await currentRevision(earlier, { signal }));
      until = asked.until ?? (await currentRevision(later, { signal }));
      const found: (KeyDifference & { readonly rank: number; readonly revision: bigint })[] = [];
      let bytes = 0;
      let isCut = false;
      for await (const difference of compareKeyspaces(earlier, later, {
        ...{ prefix, leftRevision: since, rightRevision: until, signal },
        onProgress: ({ compared, total }) => progress?.(compared / Math.max(1, total)),
      })) {
        isCut = found.length === maxDifferences || bytes > maxKeyBytes;
        if (isCut) {
          break;
        }
        const { key, right } = difference;
        const rank = order.indexOf(describeRegistryKey(key, etcdPrefixes)?.resource ?? '*');
        const revision = right?.modRevision ?? until;
        found.push({ ...difference, key: new Uint8Array(key), rank: rank < 0 ? order.indexOf('*') : rank, revision });
        bytes += key.length;
      }
      // A deletion has no revision here, and a Pod is deleted before it is replaced.
      const placeOf = ({ rank, right }: (typeof found)[number]) =>
        order[rank] === 'pods' && !right ? rank - 0.5 : rank;
      found.sort((a, b) => placeOf(a) - placeOf(b) || Number(a.revision - b.revision));
      const ofEarlier = new BatchedReader(earlier, { signal });
      const ofLater = new BatchedReader(later, { signal });
      const readBoth = async (difference: (typeof found)[number]) => {
        const states = await Promise.all([
          readKeyAtRevision(ofEarlier, difference.key, { revision: since }),
          readKeyAtRevision(ofLater, difference.key, { revision: until }),
        ]);
        const [left, right] = states.map(each => (each === 'compacted' ? undefined : each));
        return { difference, left, right };
      };
      for await (const { difference, left, right } of ofLater.each(found, readBoth)) {
        const { key, kind: action, revision } = difference;
        const lease = () => (right ?? left)?.lease ?? 0n;
        const before = () => left?.value;
        const value = () => right?.value;
        take({ key, id: latin1FromBytes(key), revision, action, lease, value, before });
        await yieldIfDue();
      }
      return { since, until, gap: isCut ? 'limit' : undefined };
    },
  };
}
