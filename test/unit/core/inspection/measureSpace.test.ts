import assert from 'node:assert/strict';
import { bytesFromText } from '#core/base/bytes';
import { isJsonObject } from '#core/formats/json';
import { SpaceTree } from '#core/inspection/internal/spaceTree';
import { measureSpace } from '#core/inspection/measureSpace';
import type { SpaceArea, SpaceTotals } from '#core/inspection/spaceTotals';
import { keyText } from '#core/keyspace/keyText';
import { decodeValue } from '#core/values/decodeValue';
import { storedKeys } from '#test/support/kubernetesA';
import { MemoryReader } from '#test/support/memoryReader';
import { seededRandom } from '#test/support/seededRandom';

const sumOf = (totals: readonly SpaceTotals[]): SpaceTotals => ({
  keys: totals.reduce((sum, { keys }) => sum + keys, 0),
  bytes: totals.reduce((sum, { bytes }) => sum + bytes, 0),
  writes: totals.reduce((sum, { writes }) => sum + writes, 0),
  past: totals.reduce((sum, { past }) => sum + past, 0),
});
const totalsOf = ({ keys, bytes, writes, past }: SpaceTotals): SpaceTotals => ({ keys, bytes, writes, past });

/** Each area is the sum of its parts and its rest. */
function assertAddsUp(area: SpaceArea): void {
  if (area.isPrefix) {
    assert.deepEqual(sumOf([...area.parts, area.rest]), totalsOf(area), keyText(area.key));
  }
  for (const part of area.parts) {
    assert.equal(Buffer.compare(part.key.subarray(0, area.key.length), area.key), 0);
    assertAddsUp(part);
  }
}

const partNames = ({ parts }: SpaceArea) => parts.map(({ key }) => keyText(key));
const countAreas = ({ parts }: SpaceArea): number => parts.reduce((sum, part) => sum + countAreas(part), 1);

describe('measureSpace', () => {
  it('gives the sums of a real cluster to the byte, for each directory', async () => {
    const stored = storedKeys();
    const reader = new MemoryReader();
    reader.put(...stored.map(({ key, value }) => [key, value] as const));
    const report = await measureSpace(reader);
    const below = (prefix: string) => {
      const keys = stored.filter(({ key }) => keyText(key).startsWith(prefix));
      return { keys: keys.length, bytes: keys.reduce((sum, { key, value }) => sum + key.length + value.length, 0) };
    };
    assertAddsUp(report.root);
    const { keys, bytes } = report.root;
    assert.deepEqual({ keys, bytes }, below(''));
    const registry = report.root.parts.find(({ key }) => keyText(key) === '/registry/') as SpaceArea;
    for (const part of registry.parts) {
      assert.deepEqual({ keys: part.keys, bytes: part.bytes }, below(keyText(part.key)));
    }
    assert.deepEqual(report.causes.events, {
      ...below('/registry/events/'),
      writes: below('/registry/events/').keys,
      past: 0,
    });
    const [largest] = stored.toSorted((a, b) => b.key.length + b.value.length - a.key.length - a.value.length);
    assert.equal(keyText(report.largest[0]?.key ?? new Uint8Array()), keyText(largest?.key ?? new Uint8Array()));
    const withFields = stored.filter(({ key, value }) => {
      const { object } = decodeValue(key, value);
      const metadata = isJsonObject(object) ? object.metadata : undefined;
      return isJsonObject(metadata) && metadata.managedFields !== undefined;
    });
    assert.ok(withFields.length > 100 && report.causes.managedFields.bytes > 100 * withFields.length);
  });

  it('names the keys that are written most often, and who writes them', async () => {
    const reader = new MemoryReader();
    const entry = (manager: string) => ({ manager, operation: 'Update', time: '2026-12-01T00:00:00Z', fieldsV1: {} });
    const value = {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { name: 'a', managedFields: [entry('autoscaler')] },
    };
    for (let write = 0; write < 5; write++) {
      reader.put(['/registry/configmaps/kube-system/a', bytesFromText(JSON.stringify(value))]);
    }
    reader.put(['/registry/configmaps/kube-system/b', bytesFromText('once')]);
    const { mostWritten } = await measureSpace(reader);
    assert.deepEqual(
      mostWritten.map(({ key, writes, writer }) => [keyText(key), writes, writer]),
      [['/registry/configmaps/kube-system/a', 5, 'autoscaler']],
    );
  });

  it('adds up keyspaces of any shape, and keeps what is largest', async () => {
    const random = seededRandom(20);
    for (let round = 0; round < 200; round++) {
      const reader = new MemoryReader();
      const names = Array.from({ length: 1 + random.below(300) }, () =>
        Array.from({ length: random.below(12) }, () => random.pick(['a', 'b', '', '\0', 'ä'])).join('/'),
      );
      const values = new Map(
        names.filter(name => name !== '').map(name => [name, random.pick([0, 3, 20, 20, random.below(5000)])]),
      );
      reader.put(...[...values].map(([name, size]) => [name, new Uint8Array(size)] as const));
      const { root, largest } = await measureSpace(reader);
      assertAddsUp(root);
      assert.equal(root.keys, values.size);
      const max = Math.max(0, ...[...values].map(([name, size]) => Buffer.byteLength(name) + size));
      assert.equal(largest[0]?.bytes ?? 0, max);
    }
  });

  it('takes the delimiter of the connection', async () => {
    const reader = new MemoryReader();
    reader.put(
      ['app::one::x', bytesFromText('1')],
      ['app::two', bytesFromText('22')],
      ['b::x', bytesFromText('3')],
      ['other', bytesFromText('')],
    );
    const { root } = await measureSpace(reader, { delimiter: '::' });
    // The first part of a key can be shorter than the delimiter.
    assert.deepEqual(partNames(root), ['app::', 'b::', 'other']);
    assert.deepEqual(partNames(root.parts[0] as SpaceArea), ['app::one::', 'app::two']);
  });

  it('keeps few areas of a million keys, and the largest ones among them @slow', () => {
    const tree = new SpaceTree([bytesFromText('/')]);
    for (let index = 0; index < 1_000_000; index++) {
      const digits = String(index).padStart(6, '0');
      const key = bytesFromText(`/app/${digits[0]}/${digits.slice(1, 3)}/${digits.slice(3, 5)}/${digits}`);
      tree.add({ key, bytes: digits[0] === '7' ? 100 : 10, writes: 1, past: 0 });
    }
    const root = tree.finish();
    assertAddsUp(root);
    assert.equal(root.keys, 1_000_000);
    assert.ok(countAreas(root) < 10_000);
    assert.equal(partNames(root.parts[0] as SpaceArea)[0], '/app/7/');
  });
});
