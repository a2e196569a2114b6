import assert from 'node:assert/strict';
import { revisionAtTime, timeOfRevision } from '#capabilities/revisionTimes';
import { utcSpanText } from '#capabilities/timeSpanTexts';
import { bytesFromText } from '#core/base/bytes';
import { EtcdscopeError } from '#core/base/errors';
import { jsonLine } from '#report/writers/dataFormats';
import { MemoryReader } from '#test/support/memoryReader';

const start = Date.UTC(2026, 0, 1);
const minute = 60_000;

function lease(time: number): Uint8Array {
  const renewTime = new Date(time).toISOString().replace('Z', '000Z');
  return bytesFromText(JSON.stringify({ apiVersion: 'coordination.k8s.io/v1', kind: 'Lease', spec: { renewTime } }));
}

describe('the revision of a time', () => {
  /** A Lease renewed each minute for an hour, nine other writes between. */
  const history = () => {
    const reader = new MemoryReader();
    const renewals: bigint[] = [];
    for (let at = 0; at <= 60; at++) {
      renewals.push(reader.put(['/registry/leases/kube-system/controller', lease(start + at * minute)]));
      for (let other = 0; other < 9; other++) {
        reader.put(['/registry/configmaps/a/b', bytesFromText(`${at} ${other}`)]);
      }
    }
    return { reader, renewals };
  };

  it('is the last one that the renewals of a Lease prove to be earlier', async () => {
    const { reader, renewals } = history();
    const found = await revisionAtTime(reader, start + 55.5 * minute);
    assert.deepEqual(found, { kind: 'found', revision: (renewals[55] ?? 0n) - 1n, time: start + 55 * minute });
    assert.ok(reader.work.calls < 50);
  });

  it('is not replaced by a later one if the history does not reach back that far', async () => {
    const { reader, renewals } = history();
    const compacted = (renewals[58] ?? 0n) + 4n;
    reader.compact(compacted);
    // This is the first time for which a revision is found: the renewal after it.
    const first = { revision: compacted, time: start + 59 * minute };
    assert.deepEqual(await revisionAtTime(reader, start + 55 * minute), { kind: 'tooEarly', first });
  });

  it('is never a later one because a read has failed', async () => {
    const time = start + 10 * minute;
    const { reader } = history();
    const expected = await revisionAtTime(reader, time);
    for (let failing = 1; failing < 40; failing++) {
      const first = reader.work.calls;
      reader.beforeCall = calls =>
        calls - first === failing ? Promise.reject(new EtcdscopeError('call.timeout')) : undefined;
      const result = await revisionAtTime(reader, time).catch(() => undefined);
      assert.ok(
        expected.kind === 'found' && (result?.kind !== 'found' || result.revision <= expected.revision + 10n),
        `call ${failing}`,
      );
    }
  });

  it('is not the end of a file that ends long before', async () => {
    assert.equal((await revisionAtTime(history().reader, start + 120 * minute)).kind, 'tooLate');
  });

  it('has no upper bound after the last renewal in a file', async () => {
    const { reader, renewals } = history();
    const textAfter = async (at: number) => utcSpanText(await timeOfRevision(reader, (renewals[at] ?? 0n) + 1n));
    assert.equal(await textAfter(59), '2026-01-01 00:59:00 UTC');
    assert.equal(await textAfter(60), '2026-01-01 01:00:00 UTC or later');
    const time = await timeOfRevision(reader, (renewals[60] ?? 0n) + 1n);
    assert.equal(jsonLine({ time }), '{"earliestTime":"2026-01-01T01:00:00Z"}\n');
  });

  it('goes by the Lease that was renewed last', async () => {
    const { reader } = history();
    const before = await revisionAtTime(reader, start + 55 * minute);
    reader.put(['/registry/leases/kube-node-lease/stopped', lease(start)]);
    assert.deepEqual(await revisionAtTime(reader, start + 55 * minute), before);
  });

  it('is found for an API server with its own prefix', async () => {
    const reader = new MemoryReader();
    reader.put(['/tenant-a/namespaces/default', bytesFromText('{"apiVersion":"v1","kind":"Namespace"}')]);
    const revision = reader.put(['/tenant-a/leases/kube-system/controller', lease(start)]);
    assert.deepEqual(await revisionAtTime(reader, start), { kind: 'found', revision, time: start });
  });

  it('is unknown if there are no Leases', async () => {
    const reader = new MemoryReader(['/a', '/registry/leases/odd/name']);
    assert.deepEqual(await revisionAtTime(reader, start), { kind: 'unknown' });
  });
});
