import assert from 'node:assert/strict';
import { bytesFromText, textFromBytes } from '#core/base/bytes';
import { EtcdscopeError } from '#core/base/errors';
import { valueSizes } from '#core/health/internal/kubernetes/valueSizes';
import { findKubernetes } from '#core/health/kubernetesFacts';
import { type KeyChange, MemoryReader } from '#test/support/memoryReader';

const kibibyte = 1024;

/** A registry of 400 ConfigMaps of 1 KiB, among them one of 50 KiB that no sample meets, and an application's keys. */
function cluster(): MemoryReader {
  const reader = new MemoryReader();
  const change = (key: string, size: number): KeyChange => [key, new Uint8Array(size)];
  reader.put(
    ...Array.from({ length: 400 }, (_, index) =>
      change(`/registry/configmaps/default/c${1000 + index}`, index === 137 ? 50 * kibibyte : kibibyte),
    ),
    change('/app/large', 1400 * kibibyte),
    change('/app/small', 10),
    change('zebra', 20),
  );
  return reader;
}

async function examine(reader: MemoryReader, options: Parameters<typeof valueSizes>[2] = {}) {
  const { largest, ...counts } = await valueSizes(reader, (await findKubernetes(reader)).kubernetes, options);
  return { ...counts, largest: largest.map(({ key, resource, size }) => [textFromBytes(key), resource, size]) };
}

describe('the sizes of values', () => {
  it('are those of the whole keyspace if it is small', async () => {
    const { count, examined, largest } = await examine(cluster());
    assert.deepEqual([count, examined], [403, 403]);
    assert.deepEqual(largest.slice(0, 2), [
      ['/app/large', '', 1400 * kibibyte],
      ['/registry/configmaps/default/c1137', 'configmaps', 50 * kibibyte],
    ]);
    assert.equal(largest.length, 10);
    const plain = new MemoryReader(['a', 'b']);
    assert.deepEqual(await examine(plain), {
      count: 2,
      examined: 2,
      bytes: 2,
      largest: [
        ['a', '', 0],
        ['b', '', 0],
      ],
    });
    assert.deepEqual(await examine(new MemoryReader()), { count: 0, examined: 0, bytes: 0, largest: [] });
  });

  it('are those outside the registry and of samples if the registry is large, and say so', async () => {
    const reader = cluster();
    const { sampled = 0 } = (await findKubernetes(reader)).kubernetes?.resources[0] ?? {};
    const { count, examined, largest } = await examine(reader, { maxBytes: 1500 * kibibyte });
    assert.deepEqual([count, examined], [403, 3 + sampled]);
    assert.ok(sampled > 0 && sampled < 400);
    assert.deepEqual(largest.slice(0, 2), [
      ['/app/large', '', 1400 * kibibyte],
      ['/registry/configmaps/default/c1000', 'configmaps', kibibyte],
    ]);
  });

  it('end with the bytes or the time that they may take', async () => {
    const reader = new MemoryReader();
    reader.put(
      ...Array.from({ length: 300 }, (_, index): KeyChange => [`k${100 + index}`, new Uint8Array(64 * kibibyte)]),
    );
    const some = await examine(reader, { maxBytes: 5 * 1024 * kibibyte });
    assert.ok(some.count === 300 && some.examined >= 80 && some.examined < 160, String(some.examined));
    assert.deepEqual(await examine(reader, { isOver: () => true }), { count: 300, examined: 0, largest: [] });
    const { calls } = reader.work;
    reader.beforeCall = made => {
      if (made > calls + 4) {
        throw new EtcdscopeError('call.timeout');
      }
    };
    const timely = await valueSizes(reader, undefined);
    assert.ok(timely.count === 300 && timely.examined > 0 && timely.examined < 300, String(timely.examined));
    assert.equal(timely.largest[0]?.size, 64 * kibibyte);
  });

  it('fail where nothing may be read', async () => {
    const reader = new MemoryReader([bytesFromText('a')]);
    reader.beforeCall = () => {
      throw new EtcdscopeError('auth.permissionDenied');
    };
    await assert.rejects(valueSizes(reader, undefined), { code: 'auth.permissionDenied' });
  });
});
