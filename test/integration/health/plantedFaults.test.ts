/** Plants one fault at a random place in ten times as much data as a check reads. The check must not pass. */

import assert from 'node:assert/strict';
import { bytesFromText } from '#core/base/bytes';
import { mapAtOnce } from '#core/base/concurrency';
import { collectFacts } from '#core/health/collectFacts';
import { evaluateHealth } from '#core/health/evaluateHealth';
import type { CheckId, HealthReport } from '#core/health/healthReport';
import { runCommandLine } from '#test/support/commandLine';
import { type StartedEtcd, withEtcd } from '#test/support/etcd/withEtcd';
import { putTogether } from '#test/support/putTogether';
import { seededRandom } from '#test/support/seededRandom';

const mebibyte = 1024 ** 2;
const seeds = [11, 222, 3333, 44_444, 555_555];
const json = (object: object) => bytesFromText(JSON.stringify(object));
const encrypted = (size: number) =>
  Buffer.concat([bytesFromText('k8s:enc:aescbc:v1:one:'), seededRandom(size).bytes(size - (size % 16))]);
const plainSecret = json({ apiVersion: 'v1', kind: 'Secret', metadata: { name: 'a' } });
const nameAt = (index: number) => `team-${index % 7}/object-${String(index).padStart(6, '0')}`;

/** Returns the position of a fault. The first numbers of similar seeds are close to each other. */
function choosePlace(seed: number, count: number): number {
  const random = seededRandom(seed);
  random.bytes(16);
  return random.below(count);
}

/** A single member and a large database are findings of their own, which would hide a green verdict. */
const never = { warning: 1e12, critical: 1e12 };
const thresholds = { memberCount: { warning: 1 }, databaseSize: never, quotaUse: never, walFsync: never };

async function prepare({ etcd, open }: StartedEtcd) {
  const store = await open();
  const put = (key: string, value: Uint8Array) => store.put(bytesFromText(key), value);
  const health = (...args: string[]) =>
    runCommandLine(['health', `--endpoints=${etcd.endpoints}`, '--thresholds', JSON.stringify(thresholds), ...args]);
  for (let team = 0; team < 7; team++) {
    await put(`/registry/namespaces/team-${team}`, json({ apiVersion: 'v1', kind: 'Namespace' }));
  }
  return {
    store,
    health,
    /** Writes keys whose values are too large for a transaction. */
    fill: (count: number, keyAt: (index: number) => string, value: Uint8Array) =>
      mapAtOnce([...Array(count).keys()], 4, async index => void (await put(keyAt(index), value))),
    fillTogether: async (count: number, putAt: (index: number) => { key: string; value: Uint8Array }) => {
      for (let from = 0; from < count; from += 100) {
        const puts = Array.from({ length: Math.min(100, count - from) }, (_, index) => putAt(from + index));
        await putTogether(etcd.endpoints[0] ?? '', puts);
      }
    },
    /** Returns the report while a key has a different value. */
    reportWith: async (key: string, value: Uint8Array): Promise<HealthReport> => {
      const [before] = (await store.range({ key: bytesFromText(key) })).keyValues;
      await put(key, value);
      const { report } = JSON.parse((await health('-o', 'json')).stdout);
      await put(key, before?.value ?? assert.fail(key));
      return report;
    },
  };
}

function statusOf(report: HealthReport, id: CheckId): string {
  return report.checks.find(check => check.id === id)?.status ?? 'absent';
}

/** Returns how a check has missed a fault; nothing if it has found the fault, or if the verdict names the check. */
function findMiss(report: HealthReport, id: CheckId, place: number): string[] {
  const status = statusOf(report, id);
  const isHonest = status === 'warning' || status === 'critical' || report.notChecked.includes(id);
  return isHonest ? [] : [`${id} is ${status} with a fault at ${place}`];
}

describe('a fault among more keys than a health check reads @slow', function () {
  this.timeout(600_000);

  it('is found among ten times the Secrets of a light check, which does not pass them', () =>
    withEtcd({}, async started => {
      const { store, fill, health, reportWith } = await prepare(started);
      const count = 1400;
      const keyAt = (index: number) => `/registry/secrets/${nameAt(index)}`;
      await fill(count, keyAt, encrypted(30_000));

      const found: string[] = [];
      for (const seed of seeds) {
        found.push(statusOf(await reportWith(keyAt(choosePlace(seed, count)), plainSecret), 'secretsEncryption'));
      }
      assert.deepEqual(found, Array(seeds.length).fill('critical'));

      assert.match((await health('--only=security', '--all')).stdout, /All 1,400 Secrets are encrypted/);
      const light = evaluateHealth(await collectFacts(store, { isLight: true }));
      assert.equal(statusOf(light, 'secretsEncryption'), 'unknown');
      assert.ok(light.notChecked.includes('secretsEncryption'));
    }));

  it('never passes among ten times the bytes of every limit', () =>
    withEtcd({ quota: 8_000_000_000 }, async started => {
      const { fill, reportWith } = await prepare(started);
      const count = 5200;
      const keyAt = (index: number) => `/registry/secrets/${nameAt(index)}`;
      await fill(count, keyAt, encrypted(mebibyte / 2));
      const stuck = { name: 'a', deletionTimestamp: '2020-01-01T00:00:00Z', finalizers: ['example.com/hold'] };
      const faults: readonly (readonly [CheckId, Uint8Array])[] = [
        ['secretsEncryption', plainSecret],
        ['largeObjects', encrypted(1.2 * mebibyte)],
        ['undecodableObjects', bytesFromText('k8s\0\n\t\n\x02v1\x12\x03')],
        ['stuckDeletions', json({ apiVersion: 'v1', kind: 'Secret', metadata: stuck })],
      ];

      const misses: string[] = [];
      for (const [index, [id, value]] of faults.entries()) {
        const place = choosePlace(seeds[index] ?? 0, count);
        misses.push(...findMiss(await reportWith(keyAt(place), value), id, place));
      }
      assert.deepEqual(misses, []);
    }));

  it('does not pass the shares of resources by the sizes of a few objects', () =>
    withEtcd({}, async started => {
      const { fill, fillTogether, health } = await prepare(started);
      const keyAt = (index: number) => `/registry/events/${nameAt(index)}`;
      const event = (size: number) => json({ apiVersion: 'v1', kind: 'Event', message: 'x'.repeat(size) });
      await fillTogether(10_000, index => ({ key: keyAt(index), value: event(10) }));
      // The Events of one object take nearly all the space.
      const place = choosePlace(seeds[0] ?? 0, 10_000);
      await fill(120, index => `${keyAt(place)}.${index}`, event(1_000_000));

      const { report } = JSON.parse((await health('-o', 'json')).stdout);
      assert.deepEqual([...findMiss(report, 'eventsShare', place), ...findMiss(report, 'largestResource', place)], []);
    }));

  it('never passes among ten times as many webhooks and APIServices', () =>
    withEtcd({}, async started => {
      const { fillTogether, reportWith } = await prepare(started);
      const hookKey = (index: number) => `/registry/validatingwebhookconfigurations/hook-${index}`;
      const hook = (name: string) =>
        json({
          kind: 'ValidatingWebhookConfiguration',
          apiVersion: 'admissionregistration.k8s.io/v1',
          webhooks: [{ failurePolicy: 'Fail', rules: [{}], clientConfig: { service: { namespace: 'team-0', name } } }],
        });
      const apiKey = (index: number) => `/registry/apiregistration.k8s.io/apiservices/v1.group-${index}.example.com`;
      const api = (status: string) =>
        json({
          kind: 'APIService',
          apiVersion: 'apiregistration.k8s.io/v1',
          status: { conditions: [{ type: 'Available', status }] },
        });
      const service = json({ apiVersion: 'v1', kind: 'Service' });
      await fillTogether(500, index => ({ key: hookKey(index), value: hook(`hook-${index}`) }));
      await fillTogether(500, index => ({ key: `/registry/services/specs/team-0/hook-${index}`, value: service }));
      await fillTogether(10_000, index => ({ key: apiKey(index), value: api('True') }));

      const misses: string[] = [];
      for (const seed of seeds) {
        const hookAt = choosePlace(seed, 500);
        const apiAt = choosePlace(seed, 10_000);
        misses.push(...findMiss(await reportWith(hookKey(hookAt), hook('gone')), 'webhooks', hookAt));
        misses.push(...findMiss(await reportWith(apiKey(apiAt), api('False')), 'apiServices', apiAt));
      }
      assert.deepEqual(misses, []);
    }));

  it('does not pass an API server that hides among ten times the keys of the search', () =>
    withEtcd({}, async ({ etcd }) => {
      const endpoint = etcd.endpoints[0] ?? '';
      const count = 1_000_000;
      const value = bytesFromText('1');
      const batches = Array.from({ length: count / 125 }, (_, batch) => batch * 125);
      await mapAtOnce(batches, 8, async from => {
        const puts = Array.from({ length: 125 }, (_, index) => ({ key: `/app/${from + index}/x`, value }));
        await putTogether(endpoint, puts);
      });
      const registry = `/app/${choosePlace(seeds[0] ?? 0, count)}/a/b`;
      await putTogether(endpoint, [
        { key: `${registry}/namespaces/shop`, value: json({ apiVersion: 'v1', kind: 'Namespace' }) },
        { key: `${registry}/secrets/shop/a`, value: plainSecret },
      ]);

      const health = (...args: string[]) =>
        runCommandLine(['health', `--endpoints=${endpoint}`, '--only=security', ...args]);
      const { report } = JSON.parse((await health('-o', 'json')).stdout);
      assert.deepEqual(findMiss(report, 'secretsEncryption', 0), []);
      const { code, stdout } = await health();
      assert.match(stdout.split('\n\n')[0] ?? '', /Not checked: .*Encryption at rest/s);
      assert.doesNotMatch(stdout, /EncryptionConfiguration/);
      assert.equal(code, 0);
    }));

  it('says in its first lines that there are too many Secrets, and does not fail', () =>
    withEtcd({}, async started => {
      const { fill, health } = await prepare(started);
      await fill(600, index => `/registry/secrets/${nameAt(index)}`, encrypted(mebibyte / 2));

      const { code, stdout } = await health('--only=security');
      const [headline = ''] = stdout.split('\n\n');
      assert.match(headline, /Only \d+ of 600 Secrets were checked.*etcdscope audit/);
      assert.equal(code, 0);
    }));
});
