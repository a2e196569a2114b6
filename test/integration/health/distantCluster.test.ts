import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { bytesFromText } from '#core/base/bytes';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { collectFacts } from '#core/health/collectFacts';
import { collectMembers } from '#core/health/collectMembers';
import { evaluateHealth } from '#core/health/evaluateHealth';
import type { HealthReport } from '#core/health/healthReport';
import { Sampling } from '#core/health/internal/kubernetes/sampling';
import { type Production, startProduction } from '#test/support/production/startProduction';
import { startTcpProxy } from '#test/support/tcpProxy';

describe('the health of a busy cluster that is far away', function () {
  this.timeout(180_000);
  let production: Production;
  let store: EtcdStore;
  const secret = (index: number) => bytesFromText(`/registry/secrets/many/${index}`);
  const secretsOf = ({ checks }: HealthReport) =>
    checks.find(check => check.id === 'secretsEncryption') ?? assert.fail();

  before(async () => {
    production = await startProduction(0);
    await production.store.deletePrefix(bytesFromText('/registry/secrets/'));
    for (let index = 0; index < 300; index++) {
      await production.store.put(secret(index), bytesFromText(index === 177 ? '{}' : 'k8s:enc:aescbc:v1:key:text'));
    }
    store = await openEtcd({ endpoints: [production.endpoint], tls: { ca: await readFile(production.caFile) } });
  });
  after(async () => {
    store?.close();
    await production?.stop();
  });
  afterEach(() => production.link.delay(0));

  it('is the same at each distance, which is measured @slow', async () => {
    const results: (readonly string[])[] = [];
    for (const roundTrip of [0, 80, 250]) {
      production.link.delay(roundTrip / 2);
      const facts = await collectFacts(store);
      // The percentiles of the disk become known while the workload runs.
      const checks = evaluateHealth(facts).checks.filter(({ theme }) => theme !== 'disk');
      results.push(checks.map(({ id, status }) => `${id} ${status}`));
      const { linkRoundTrip = -1, isLinkLowerBound } = facts.members[0] ?? {};
      // On a busy machine, the measurement says that it is only a lower bound.
      assert.ok(linkRoundTrip >= (isLinkLowerBound ? 0 : roundTrip * 0.9), `${linkRoundTrip} ms for ${roundTrip} ms`);
    }
    assert.deepEqual(results.slice(1), [results[0], results[0]]);
  });

  it('finds one plaintext Secret among 300, and keeps that until it is disproved', async () => {
    const first = evaluateHealth(await collectFacts(store));
    assert.deepEqual(secretsOf(first).measured, { count: 300, sampled: 300, plaintext: 1, hasEncrypted: true });
    production.link.stall();
    const stalled = await collectFacts(store, { deadlineMilliseconds: 200 }).finally(() => production.link.resume());
    const second = evaluateHealth(stalled, {}, undefined, first);
    assert.deepEqual([secretsOf(second).status, secretsOf(second).foundAt], ['critical', first.takenAt]);
    await production.store.delete(secret(177));
    assert.equal(secretsOf(evaluateHealth(await collectFacts(store), {}, undefined, second)).status, 'ok');
  });

  it('knows the size of a resource whose last object was deleted after it was counted', async () => {
    const counted = { resource: 'gone', key: bytesFromText('/registry/gone/'), count: 1 };
    const [facts] = await new Sampling(store, {}).weighAll([counted]);
    assert.deepEqual([facts?.count, facts?.isAtLeast], [0, undefined]);
  });

  it('does not call an endpoint unused because its member answers sooner at a different one', async () => {
    const slow = await startTcpProxy(production.etcd.members[0]?.port ?? 0);
    const endpoints = [production.endpoint, `https://127.0.0.1:${slow.port}`];
    const both = await openEtcd({ endpoints, tls: { ca: await readFile(production.caFile) } });
    try {
      slow.delay(200);
      assert.deepEqual((await collectMembers(both, { deadlineMilliseconds: 30_000 })).unmatchedEndpoints, []);
    } finally {
      both.close();
      await slow.close();
    }
  });

  it('trusts SSL_CERT_FILE only without a CA, for gRPC and for HTTP', async () => {
    const endpoints = [production.endpoint];
    await assert.rejects(openEtcd({ endpoints }), /tls\./);
    const before = process.env.SSL_CERT_FILE;
    process.env.SSL_CERT_FILE = production.caFile;
    try {
      await assert.rejects(openEtcd({ endpoints, tls: { ca: production.etcd.certificates?.otherCa } }), /tls\./);
      const trusting = await openEtcd({ endpoints });
      const { members } = await collectMembers(trusting).finally(() => trusting.close());
      assert.ok(members[0]?.metrics.value);
    } finally {
      process.env.SSL_CERT_FILE = before ?? '';
    }
  });
});
