import assert from 'node:assert/strict';
import { healthCapability } from '#capabilities/health/checks/healthCapability';
import type { HealthOutcome } from '#capabilities/health/checks/healthOutcome';
import { overviewView } from '#capabilities/health/overview/overviewView';
import { findSecretsReading } from '#capabilities/health/shared/clusterKnowledge';
import { clusterSource } from '#capabilities/source';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { collectMembers } from '#core/health/collectMembers';
import type { AnyReport } from '#report/reportView';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { eventually } from '#test/support/eventually';
import { knowledge, putKubernetesKeys } from '#test/support/overviewKnowledge';
import { runToResult } from '#test/support/runInTest';

describe('the Overview of a real cluster', function () {
  this.timeout(120_000);
  let etcd: RunningEtcd;
  let store: EtcdStore;
  let health: HealthOutcome;

  before(async () => {
    etcd = await startEtcd({ members: 3 });
    store = await openEtcd({ endpoints: etcd.endpoints });
    await putKubernetesKeys(store);
    const source = clusterSource({ id: 'a', name: 'production', endpoints: etcd.endpoints }, store);
    // On a busy machine, a check can end before everything has answered.
    health = await eventually('a complete health check', async () => {
      const result = await runToResult(
        healthCapability,
        source,
        { isLight: true },
        { signal: new AbortController().signal },
      );
      assert.ok(result.kind === 'examined');
      const { kubernetes, valueSizes } = result.facts;
      assert.ok(kubernetes?.value?.secrets.sampled && kubernetes.value.resources.length >= 2 && valueSizes?.value);
      const checks = result.report.checks.filter(({ id }) => ['quorum', 'endpointHealth'].includes(id));
      assert.deepEqual(
        checks.filter(({ status }) => status !== 'ok'),
        [],
      );
      return result;
    });
  });
  after(async () => {
    store?.close();
    await etcd?.stop();
  });

  const tilesOf = (view: AnyReport) => view.sections.flatMap(({ tiles = [] }) => tiles);

  it('finds plaintext without hashing or reading the whole keyspace', () => {
    assert.ok(health.kind === 'examined');
    const { consistency, valueSizes } = health.facts;
    assert.equal(consistency.problem?.facts.reason, 'notWanted');
    assert.equal(valueSizes?.value?.bytes, undefined);
    const view = overviewView(knowledge({ health, secrets: findSecretsReading(health) }));
    assert.deepEqual(
      tilesOf(view)
        .map(({ title, level }) => `${title} ${level}`)
        .slice(2),
      ['Encryption bad'],
    );
  });

  it('begins with a lost quorum before the next health check knows of it, and all other tiles step back', async () => {
    await Promise.all(etcd.members.slice(1).map(member => member.kill()));
    const live = await eventually('one reachable member', async () => {
      const facts = await collectMembers(store);
      assert.equal(facts.quorum?.reachable, 1);
      return facts;
    });
    const view = overviewView(knowledge({ health, live }));
    assert.match(view.verdict.sentence, /^Quorum is lost: 1 of 3/);
    assert.deepEqual(
      tilesOf(view).flatMap(({ title, isDimmed }) => (isDimmed ? [] : [title])),
      ['Members'],
    );
  });
});
