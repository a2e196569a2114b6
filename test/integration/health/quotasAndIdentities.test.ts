/** Situations from public issue trackers in which the data is fine, and a quota, a user or a certificate is not. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { healthReport } from '#capabilities/health/checks/healthReportView';
import { freeSpaceView } from '#capabilities/maintenance/operations/freeSpaceView';
import { bytesFromText } from '#core/base/bytes';
import { type EtcdscopeError, hasCode } from '#core/base/errors';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { collectFacts } from '#core/health/collectFacts';
import { evaluateHealth } from '#core/health/evaluateHealth';
import type { HealthFacts } from '#core/health/healthFacts';
import { planFreeSpace } from '#core/operations/planFreeSpace';
import { problemText } from '#report/errors/problemText';
import { markdownOfReport } from '#report/writers/reportMarkdown';
import { startGuarded } from '#test/support/etcd/guardedProcess';
import { fillQuota, findEtcd, freePorts, withEtcd } from '#test/support/etcd/index';
import { openSoon } from '#test/support/etcd/withEtcd';
import { eventually } from '#test/support/eventually';
import { temporaryFolder } from '#test/support/temporaryFolder';

const wording = { connections: { all: [] } };
const mebibyte = 1024 ** 2;

function healthText(facts: HealthFacts): string {
  const configuration = { id: 'a', name: 'production', endpoints: facts.configuredEndpoints };
  const outcome = { kind: 'examined', configuration, facts, report: evaluateHealth(facts) } as const;
  return markdownOfReport(healthReport(outcome, { wording })).replaceAll('\\', '');
}

const freeSpaceVerdict = (facts: HealthFacts) =>
  freeSpaceView({ plan: planFreeSpace(facts), takenAt: facts.takenAt, phase: 'planned', steps: [] }, 'production')
    .verdict;

/** Collects the facts until the cluster is in the state that the test is about. */
async function factsOnce(store: EtcdStore, isReady: (facts: HealthFacts) => boolean): Promise<HealthFacts> {
  return await eventually('the state of the cluster', async () => {
    const facts = await collectFacts(store, {});
    assert.ok(isReady(facts), `This is false: ${isReady}`);
    return facts;
  });
}

const isMeasured = ({ members, quorum }: HealthFacts) =>
  quorum?.isProven === true && members.every(({ status, metrics }) => status.value && metrics.value?.quota);

describe('a public report about a quota, a user or a certificate', function () {
  this.timeout(120_000);

  it('kubernetes-retired/etcdadm#383, bitnami/charts#18073: one member has a smaller quota, which is then raised @slow', async () => {
    const folder = temporaryFolder();
    const { etcd } = await findEtcd('3.5');
    const urls = (await freePorts(4)).map(port => `http://127.0.0.1:${port}`);
    const start = (index: number, quota: number) =>
      startGuarded(etcd, [
        `--name=m${index}`,
        `--data-dir=${join(folder, String(index))}`,
        `--listen-client-urls=${urls[index]}`,
        `--advertise-client-urls=${urls[index]}`,
        `--listen-peer-urls=${urls[index + 2]}`,
        `--initial-advertise-peer-urls=${urls[index + 2]}`,
        `--initial-cluster=m0=${urls[2]},m1=${urls[3]}`,
        `--quota-backend-bytes=${quota * mebibyte}`,
        '--unsafe-no-fsync',
      ]);
    const servers = [await start(0, 128), await start(1, 8)];
    let store: EtcdStore | undefined;
    try {
      store = await openSoon(urls[1] ?? '');
      await fillQuota(store);
      const isAlarmed = (facts: HealthFacts) => isMeasured(facts) && Boolean(facts.alarmList.value?.length);
      const full = await factsOnce(store, isAlarmed);
      assert.match(healthText(full), /`m1` · a quota of 8 MiB, while another member has 128 MiB/);
      assert.match(healthText(full), /The members have different quotas.* Then disarm the alarm\./);
      assert.doesNotMatch(healthText(full), /delete keys|compact --physical/);
      assert.equal(freeSpaceVerdict(full).sentence, 'Out of space: the quota of m1 is too small');

      await servers[1]?.kill();
      servers.push(await start(1, 128));
      const raised = await factsOnce(store, isAlarmed);
      assert.doesNotMatch(healthText(raised), /different quotas/);
      assert.match(freeSpaceVerdict(raised).sentence, /^The NOSPACE alarm is still active, although all databases/);
      assert.match(freeSpaceVerdict(raised).detail ?? '', /Nothing has to be freed/);
      const kinds = (options = {}) => new Set(planFreeSpace(raised, options).steps.map(({ kind }) => kind));
      assert.deepEqual([...kinds()], ['disarmAlarm', 'proveWrites']);
      assert.ok(kinds({ compactRevision: 0n }).has('defragment'), 'with a choice of history');
    } finally {
      store?.close();
      await Promise.all(servers.map(server => server.kill()));
    }
  });

  it('bitnami/charts#8920: the common name of the client certificate is no user', () =>
    withEtcd({ tls: 'mutual', auth: { rootPassword: 'secret' } }, async ({ open }) => {
      const store = await open();
      await assert.rejects(store.permissions(), (error: EtcdscopeError) =>
        /does not know the user of this connection.*common name \(CN\)/.test(problemText(error, wording).sentence),
      );
      const facts = await factsOnce(store, ({ members }) =>
        members.every(({ status }) => status.problem?.code !== 'call.timeout'),
      );
      assert.equal(facts.quorum?.reachable, 1);
      assert.doesNotMatch(healthText(facts), /Quorum is lost|restore plan/);
    }));

  it('calls no member unhealthy if authentication is enabled while a connection without a user is open', () =>
    withEtcd({}, async ({ etcd, open }) => {
      const store = await open();
      await etcd.etcdctl(['user', 'add', 'root:secret']);
      await etcd.etcdctl(['auth', 'enable']);
      await assert.rejects(store.get(bytesFromText('a')), error => hasCode(error, 'auth.required'));
      const facts = await factsOnce(store, ({ members }) =>
        members.every(({ status, linearizableRead }) =>
          [status, linearizableRead].every(({ problem }) => problem?.code !== 'call.timeout'),
        ),
      );
      assert.match(healthText(facts), /requires a user name/);
      assert.equal(evaluateHealth(facts).checks.find(({ id }) => id === 'endpointHealth')?.status, 'ok');
    }));
});
