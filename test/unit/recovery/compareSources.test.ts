import assert from 'node:assert/strict';
import { compareSources } from '#capabilities/recovery/compare/compareSources';
import { bytesFromText, emptyBytes, textFromBytes } from '#core/base/bytes';
import { plainCodec } from '#core/writes/valueCodec';
import { MemoryReader } from '#test/support/memoryReader';
import { readerSource } from '#test/support/sources';

const kubeSystem = '/registry/namespaces/kube-system';
const namespaceWith = (uid: string) =>
  bytesFromText(JSON.stringify({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'kube-system', uid } }));

describe('a comparison with a log that lacks its beginning', () => {
  const differences = async (uid: string, isIncomplete: boolean) => {
    const log = Object.assign(new MemoryReader(), { isIncomplete });
    const cluster = new MemoryReader();
    log.put(['/other', bytesFromText('x')]);
    cluster.put(['/older', bytesFromText('x')]);
    log.put([kubeSystem, namespaceWith('a')]);
    cluster.put([kubeSystem, namespaceWith(uid)]);
    cluster.put(['/new', bytesFromText('x')]);
    const [left, right] = [log, cluster].map(reader => ({ source: readerSource(reader), codec: plainCodec }));
    assert.ok(left && right);
    const includes = (key: Uint8Array) => textFromBytes(key) !== kubeSystem;
    const found: string[] = [];
    for await (const { kind, key } of (await compareSources(left, right, { prefix: emptyBytes, includes }))
      .differences) {
      found.push(`${kind} ${textFromBytes(key)}`);
    }
    return found;
  };

  it('does not take the keys that the log lacks for new ones', async () => {
    assert.deepEqual(await differences('a', true), ['created /new', 'deleted /other']);
  });

  it('leaves out nothing if both are of different clusters, or if the log is complete', async () => {
    const all = ['created /new', 'created /older', 'deleted /other'];
    assert.deepEqual(await differences('b', true), all);
    assert.deepEqual(await differences('a', false), all);
  });
});
