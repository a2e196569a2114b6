/** Advice that a fact at hand makes specific. The situations are from public issue trackers. */
import assert from 'node:assert/strict';
import { healthReport } from '#capabilities/health/checks/healthReportView';
import { terminatingFinding } from '#capabilities/maintenance/leftovers/leftoverFindings';
import { bytesFromText } from '#core/base/bytes';
import type { JsonObject } from '#core/formats/json';
import type { CheckStatus } from '#core/health/checkResult';
import { evaluateHealth } from '#core/health/evaluateHealth';
import type { HealthFacts } from '#core/health/healthFacts';
import { findLeftovers } from '#core/inspection/findLeftovers';
import { largestField } from '#core/kubernetes/largestField';
import { textOfReport } from '#report/writers/reportText';
import { assertIncludes } from '#test/support/eventually';
import { healthFacts, memberFacts, metricsFacts, statusFacts, statusOf, timeout } from '#test/support/healthFacts';
import { MemoryReader } from '#test/support/memoryReader';
import { sampleCheck, sampleResult } from './samples';

function textOf(facts: HealthFacts): string {
  const configuration = { id: 'a', name: 'a', endpoints: facts.configuredEndpoints };
  const outcome = { kind: 'examined', configuration, facts, report: evaluateHealth(facts) } as const;
  return textOfReport(healthReport(outcome, { wording: { connections: { all: [] } } }));
}

describe('the advice of a health check', () => {
  it('speaks of a majority only if there is one', () => {
    const withHashes = (...hashes: number[]) =>
      healthFacts({
        members: hashes.map((hash, index) =>
          memberFacts(BigInt(index + 1), { hash: { value: { hash, compactRevision: 0n } } }),
        ),
      });
    assert.match(textOf(withHashes(1, 1, 2)), /member3 has different data.*repair .* --replace member3\n/s);
    const unhashed = [3n, 4n, 5n].map(id => memberFacts(id, { hash: { problem: timeout } }));
    const twoOfFive = healthFacts({ members: [...withHashes(1, 2).members, ...unhashed] });
    for (const facts of [withHashes(1, 2, 3), withHashes(1, 2), twoOfFive]) {
      assert.match(
        textOf(facts),
        /No majority of the members is known to agree.*restore all members from the right one/,
      );
      assert.doesNotMatch(textOf(facts), /--replace/);
    }
  });

  it('does not begin with a compaction if current data fills the database', () => {
    const withCurrent = (estimatedBytes: number) =>
      healthFacts({
        members: [memberFacts(1n, { status: statusFacts(1n, { databaseSize: 2_000_000_000n }) })],
        otherPrefixes: {
          value: [{ resource: '/jobs/', count: 9000, sampled: 20, sampledBytes: 1000, estimatedBytes }],
        },
      });
    assert.match(textOf(withCurrent(1.8e9)), /Current data fills most of the database/);
    assert.match(textOf(withCurrent(1e6)), /Compact and defragment the database first/);
  });

  it('blames the disk for elections only if it is slow', () => {
    const advice = (walFsync: CheckStatus) =>
      textOfReport(
        healthReport(sampleResult([sampleCheck('leaderChanges', 'warning'), sampleCheck('walFsync', walFsync)]), {
          wording: { connections: { all: [] } },
        }),
      );
    assert.match(advice('critical'), /has also found a slow disk/);
    assert.doesNotMatch(advice('ok'), /has also found a slow disk/);
  });

  it('finds leases without keys, and too few file descriptors', () => {
    const members = [memberFacts(1n, { metrics: metricsFacts(1n, { keys: 200, openFiles: 900, maxOpenFiles: 1000 }) })];
    assert.match(
      textOf(healthFacts({ members, leaseCount: 15_000 })),
      /90% of its file descriptors.*15,000 leases, but only 200 keys/s,
    );
    assert.equal(statusOf(healthFacts({ members, leaseCount: 200 }), 'unusedLeases'), undefined);
  });

  it('names the old address of the only member', () => {
    const withPeer = (url: string) => healthFacts({ members: [memberFacts(1n, { peerUrls: [url] })] });
    assert.match(
      textOf(withPeer('https://10.0.0.9:2380')),
      /peer URL https:\/\/10\.0\.0\.9:2380[\s\S]+--cluster-reset[\s\S]+member update 1 --peer-urls=https:\/\/10\.0\.0\.1:2380/,
    );
    for (const url of [
      'https://10.0.0.1:2380',
      'http://localhost:2380',
      'https://127.0.0.1:2380',
      'https://etcd-0:2380',
      '?',
    ]) {
      assert.equal(statusOf(withPeer(url), 'peerUrls'), undefined, url);
    }
  });

  it('recognizes a restore that has not raised the revision, below a running API server', () => {
    const restored = (compactRevision: bigint, watchers: number, raftIndex = 100n) =>
      healthFacts({
        members: [memberFacts(1n, { status: statusFacts(1n, { raftIndex }), metrics: metricsFacts(1n, { watchers }) })],
        compaction: { value: { currentRevision: 5000n, compactRevision } },
      });
    assert.match(
      textOf(restored(0n, 120)),
      /restored from a snapshot at about revision 4900[\s\S]+restart all API servers/,
    );
    const compacted = restored(4950n, 120);
    assert.match(textOf({ ...compacted, apiServersSince: 4920n }), /probably without raising/);
    const raised = restored(2_000_000_000n, 120, -1_000_000_000n);
    for (const facts of [
      raised,
      { ...compacted, apiServersSince: 50_000n },
      restored(0n, 1),
      restored(0n, 120, 6000n),
    ]) {
      assert.equal(statusOf(facts, 'restoredRevision'), undefined);
    }
  });

  it('names the field that fills an object, and removes only a status', () => {
    const filled = (field: string) => {
      const object: JsonObject = { metadata: { name: 'a' }, [field]: { phase: 'x', records: ['x'.repeat(10_000)] } };
      const key = bytesFromText('/registry/chaos-mesh.org/podchaos/shop/a');
      const largest = [
        { key, resource: 'podchaos.chaos-mesh.org', size: 1_572_000, largestField: largestField(object) },
      ];
      return textOf(healthFacts({ valueSizes: { value: { count: 1, examined: 1, largest } } }));
    };
    assertIncludes(filled('status'), 'of which status.records takes 99%');
    assertIncludes(
      filled('status'),
      "kubectl patch podchaos.chaos-mesh.org a --namespace shop --subresource=status --type=merge --patch 'status: {records: null}'",
    );
    assert.doesNotMatch(filled('spec'), /kubectl patch/);
  });
});

describe('a namespace that waits for an aggregated API', () => {
  it('is reported at once, with that API and without a command that empties its finalizers', async () => {
    const stored = (key: string, object: object) =>
      [`/registry/${key}`, bytesFromText(JSON.stringify(object))] as const;
    const api = (name: string, status: string) =>
      stored(`apiregistration.k8s.io/apiservices/${name}`, {
        apiVersion: 'apiregistration.k8s.io/v1',
        kind: 'APIService',
        metadata: { name },
        spec: { service: { namespace: 'kube-system', name: 'metrics-server' } },
        status: { conditions: [{ type: 'Available', status, reason: 'ServiceNotFound' }] },
      });
    const time = '2026-12-28T03:00:00Z';
    const message = 'Discovery failed for some groups, 1 failing: metrics.k8s.io/v1beta1: stale GroupVersion discovery';
    const reader = new MemoryReader();
    reader.put(
      api('v1beta1.metrics.k8s.io', 'False'),
      api('v1.other.example.com', 'False'),
      api('v1.apps', 'True'),
      stored('namespaces/shop', {
        apiVersion: 'v1',
        kind: 'Namespace',
        metadata: { name: 'shop', creationTimestamp: time, deletionTimestamp: time },
        status: { conditions: [{ status: 'True', message }] },
      }),
    );
    const [namespace = assert.fail()] = (await findLeftovers(reader)).terminating;
    const { level, title, commands } = terminatingFinding(namespace, true, reader.etcdPrefixes);
    assert.match(
      title,
      /waits for the APIService v1beta1\.metrics\.k8s\.io: its Service kube-system\/metrics-server does not exist/,
    );
    assert.deepEqual([level, commands], ['warning', ['kubectl delete apiservice v1beta1.metrics.k8s.io']]);
  });
});
