/** Situations from public issue trackers, rebuilt with a real etcd: what the reports say to somebody who is in them. */

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { open as openFile, readFile, stat, truncate, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { judgeBackup } from '#capabilities/backups/check/judgeBackup';
import { restoreGuideView } from '#capabilities/backups/restoreGuide/restoreGuideView';
import { savedText } from '#capabilities/backups/save/savedSnapshotText';
import { statusReport } from '#capabilities/backups/status/statusReport';
import { healthReport } from '#capabilities/health/checks/healthReportView';
import { quorumView } from '#capabilities/health/members/quorumView';
import { revisionRows } from '#capabilities/history/timeline/revisionRow';
import { leftoverView } from '#capabilities/maintenance/leftovers/leftoverView';
import { freeSpaceView } from '#capabilities/maintenance/operations/freeSpaceView';
import { compactionOverreach, differentDataWarnings } from '#capabilities/maintenance/operations/stepTexts';
import { spaceView } from '#capabilities/maintenance/space/spaceView';
import { bytesFromText } from '#core/base/bytes';
import type { EtcdscopeError } from '#core/base/errors';
import { endOfKeyspace } from '#core/base/keyRange';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { collectFacts } from '#core/health/collectFacts';
import { collectMembers } from '#core/health/collectMembers';
import { Deadline } from '#core/health/deadline';
import { evaluateHealth } from '#core/health/evaluateHealth';
import { findRevisionGap } from '#core/health/hashMembers';
import type { ClusterFacts } from '#core/health/healthFacts';
import { defaultThresholds } from '#core/health/thresholds';
import { findLeftovers } from '#core/inspection/findLeftovers';
import { measureSpace } from '#core/inspection/measureSpace';
import { searchValues } from '#core/inspection/searchValues';
import { liveHistory } from '#core/keyspace/liveHistory';
import { findLocks } from '#core/keyspace/locks';
import { planFreeSpace, planOf } from '#core/operations/planFreeSpace';
import { planMemberChange } from '#core/operations/planMembers';
import { runPlan } from '#core/operations/runPlan';
import { saveSnapshot } from '#core/operations/saveSnapshot';
import { snapshotSources } from '#core/operations/snapshotSources';
import { describeSnapshot, openSnapshot } from '#core/snapshot/openSnapshot';
import { problemText } from '#report/errors/problemText';
import { markdownOfReport } from '#report/writers/reportMarkdown';
import { withIndexOf } from '#test/support/etcd/damagedFiles';
import { fillQuota } from '#test/support/etcd/fillQuota';
import { findEtcd } from '#test/support/etcd/findEtcd';
import { freePorts } from '#test/support/etcd/freePorts';
import { startGuarded } from '#test/support/etcd/guardedProcess';
import { startEtcd, withEtcd } from '#test/support/etcd/index';
import { onceConnected } from '#test/support/etcd/startEtcd';
import { openSoon } from '#test/support/etcd/withEtcd';
import { eventually } from '#test/support/eventually';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { MemberReadings } from '#vscode/shared/facts/memberReadings';

const wording = { connections: { all: [] } };

async function healthOf(store: EtcdStore, endpoints: readonly string[]) {
  const facts = await collectFacts(store, {});
  const configuration = { id: 'a', name: 'production', endpoints };
  const outcome = { kind: 'examined', configuration, facts, report: evaluateHealth(facts) } as const;
  const view = healthReport(outcome, { wording });
  return { ...view, text: markdownOfReport(view).replaceAll('\\', '') };
}

/** Returns the error with which a connection fails. */
const failureOf = (opening: Promise<EtcdStore>) =>
  opening.then(
    store => {
      store.close();
      return assert.fail('It has connected');
    },
    (error: EtcdscopeError) => error,
  );

const put = (store: EtcdStore, key: string, value: unknown) =>
  store.put(bytesFromText(key), bytesFromText(typeof value === 'string' ? value : JSON.stringify(value)));

function addMember(etcdctl: (args: readonly string[]) => Promise<string>): Promise<string> {
  return onceConnected(() => etcdctl(['member', 'add', 'new', '--peer-urls=http://127.0.0.1:1']));
}

type Cluster = Parameters<Parameters<typeof withEtcd>[1]>[0];

/** Leaves member3 at revision 1, and the others at 21. */
async function loseWrites({ etcd, open }: Pick<Cluster, 'etcd' | 'open'>): Promise<void> {
  const [, , victim] = etcd.members;
  assert.ok(victim);
  const path = join(victim.dataDirectory, 'member/snap/db');
  const store = await open({ endpoints: etcd.endpoints.slice(0, 1) });
  await victim.terminate();
  const before = await readFile(path);
  await victim.restart();
  for (let index = 0; index < 20; index++) {
    await put(store, `/lost/${index}`, '');
  }
  // A linearizable read, for which it applies all writes.
  await (await open({ endpoints: [victim.endpoint] })).range({ key: bytesFromText('/lost/0') });
  await victim.terminate();
  // As the bug did: the index is saved, but not the writes.
  await writeFile(path, withIndexOf(await readFile(path), before));
  await victim.restart();
}

const compared = (store: EtcdStore) => collectMembers(store, { isCompared: true });

const headlineOf = (facts: ClusterFacts) =>
  quorumView(facts, { ...wording, now: facts.takenAt, thresholds: defaultThresholds });

async function freeSpaceOf(store: EtcdStore) {
  const plan = planFreeSpace(await collectFacts(store));
  const state = { plan, takenAt: 0, phase: 'planned', steps: [] } as const;
  const view = freeSpaceView(state, 'a');
  return { ...view, text: markdownOfReport(view) };
}

describe('a situation from a public report', function () {
  this.timeout(120_000);
  let folder: string;

  beforeEach(() => {
    folder = temporaryFolder();
  });

  it('kubernetes-sigs/cluster-api#5509: a member that never started blocks the upgrade @slow', () =>
    withEtcd({ members: 3 }, async ({ etcd, open }) => {
      await addMember(etcd.etcdctl);
      const { text } = await healthOf(await open(), etcd.endpoints);
      assert.match(text, /What is missing was added and has never started: start it, or remove it\./);
      assert.match(text, /member remove [0-9a-f]+/);
      assert.doesNotMatch(text, /Bring the missing members back/);
    }));

  it('rancher/rke2#1140: the second of two servers is gone, and with it the quorum @slow', () =>
    withEtcd({}, async ({ etcd, open }) => {
      const store = await open();
      await put(store, '/kept', '');
      await addMember(etcd.etcdctl);
      const { text, verdict } = await healthOf(store, etcd.endpoints);
      assert.match(verdict.sentence, /^Quorum is lost: 1 of 2 voting members reachable/);
      assert.match(text, /Until then, it cannot be removed\. If it cannot be started, save a snapshot/);
      assert.match(text, /These members answer, and only wait for a quorum\./);
      assert.doesNotMatch(text, /member remove/, 'etcd would refuse it');
      assert.match(text, /start it once with `--force-new-cluster`/);

      const [member = assert.fail()] = etcd.members;
      await member.terminate();
      const urls = [`--listen-client-urls=${member.endpoint}`, `--advertise-client-urls=${member.endpoint}`];
      const args = [
        `--data-dir=${member.dataDirectory}`,
        '--name=member1',
        ...urls,
        '--listen-peer-urls=http://127.0.0.1:0',
      ];
      const server = await startGuarded(etcd.binaries.etcd, [...args, '--force-new-cluster']);
      try {
        const alone = await openSoon(member.endpoint);
        const { count } = await alone.range({ key: bytesFromText('/kept') });
        const { quorum } = await collectMembers(alone);
        alone.close();
        assert.deepEqual([count, quorum?.voters], [1, 1]);
      } finally {
        await server.kill();
      }
    }));

  it('etcd-io/etcd#20753: the quota was raised, and etcd still refuses writes @slow', async () => {
    const full = await startEtcd({ quota: 16 * 1024 ** 2, dataDirectory: folder });
    const store = await openEtcd({ endpoints: full.endpoints });
    await fillQuota(store);
    store.close();
    await full.stop();
    // With an alarm, it never calls itself healthy, which `startEtcd` waits for.
    const [endpoint = ''] = full.endpoints;
    const urls = [`--listen-client-urls=${endpoint}`, `--advertise-client-urls=${endpoint}`];
    const peers = ['--listen-peer-urls=http://127.0.0.1:0'];
    const args = [
      `--data-dir=${folder}`,
      '--name=member1',
      ...urls,
      ...peers,
      `--quota-backend-bytes=${8 * 1024 ** 3}`,
    ];
    const server = await startGuarded(full.binaries.etcd, args);
    try {
      const again = await openSoon(endpoint);
      const { text, verdict } = await healthOf(again, full.endpoints);
      again.close();
      assert.match(verdict.sentence, /^The NOSPACE alarm is active, although all databases have space again/);
      assert.match(text, /Disarm the alarm\./);
      assert.doesNotMatch(text, /delete keys|defrag/);
    } finally {
      await server.kill();
    }
  });

  it('cilium/cilium#35451: thousands of identities that nobody uses', () =>
    withEtcd({}, async ({ open }) => {
      const store = await open();
      for (let id = 0; id < 50; id++) {
        const labels = `k8s:app=job-${id};k8s:io.kubernetes.pod.namespace=default;`;
        await put(store, `cilium/state/identities/v1/id/${id}`, labels);
        await put(store, `cilium/state/identities/v1/value/${labels}/10.0.0.1`, String(id));
      }
      const report = await measureSpace(store);
      const { verdict } = spaceView({ name: 'a', time: 'now', takenAt: 0, report, isPartial: false });
      assert.match(verdict.sentence, /^cilium\/state\/identities\/v1\/value\/ takes 5\d%/);
    }));

  it('rancher/rke2#2857: a member was reset into a cluster of its own, and the others were not', () =>
    withEtcd({ members: 3 }, async ({ etcd, open }) => {
      const [, , reset] = etcd.members;
      assert.ok(reset);
      await put(await open(), '/registry/configmaps/a/a', '{}');
      await reset.terminate();
      const urls = [`--listen-client-urls=${reset.endpoint}`, `--advertise-client-urls=${reset.endpoint}`];
      const args = [`--data-dir=${reset.dataDirectory}`, '--name=member3', ...urls, '--force-new-cluster'];
      const server = await startGuarded(etcd.binaries.etcd, [...args, '--listen-peer-urls=http://127.0.0.1:0']);
      try {
        const alone = await openSoon(reset.endpoint);
        await put(alone, '/registry/configmaps/b/b', '{}');
        alone.close();
        const store = await open();
        // If the member that was reset was the leader, the others need an election.
        await eventually('a quorum of the other two', async () => {
          const { text, verdict } = await healthOf(store, etcd.endpoints);
          assert.match(
            verdict.sentence,
            /^2 members lead a quorum of their own: clients can write to separate clusters$/,
          );
          assert.match(text, /Save a snapshot of each leader, and decide which one has the right data\./);
        });
      } finally {
        await server.kill();
      }
    }));

  it('vitessio/vitess#15118: a shard is locked, and nobody knows by whom', () =>
    withEtcd({}, async ({ etcd, open }) => {
      const lease = /lease (\w+) /.exec(await etcd.etcdctl(['lease', 'grant', '60']))?.[1] ?? '';
      const name = '/vitess/global/keyspaces/commerce/shards/0/locks';
      await etcd.etcdctl(['put', `${name}/${BigInt(`0x${lease}`)}`, 'PlannedReparentShard', `--lease=${lease}`]);
      const { locks } = await findLocks(await open());
      assert.deepEqual(
        locks.map(lock => Buffer.from(lock.name).toString()),
        [name],
      );
    }));

  it('patroni/patroni#1018: the key of the leader disappears', () =>
    withEtcd({}, async ({ etcd, open }) => {
      const key = bytesFromText('/service/batman/leader');
      const lease = /lease (\w+) /.exec(await etcd.etcdctl(['lease', 'grant', '60']))?.[1] ?? '';
      await etcd.etcdctl(['put', '/service/batman/leader', 'pg1', `--lease=${lease}`]);
      // As when it expires.
      await etcd.etcdctl(['lease', 'revoke', lease]);
      const { revisions } = await liveHistory(await open(), key);
      const sourced = revisions.map(revision => ({ ...revision, connectionId: 'a' }));
      const [deletion] = revisionRows({ connectionId: 'a', key }, sourced);
      // The row says that it is unknown whether a client or the end of the lease has deleted the key.
      assert.deepEqual([deletion?.written.type, deletion?.previous?.lease], ['delete', BigInt(`0x${lease}`)]);
    }));

  it('projectcalico/calico#5203: an address is taken by a Pod that is gone', () =>
    withEtcd({}, async ({ open }) => {
      const store = await open();
      const secondary = { namespace: 'base-service', node: 'n1', pod: 'web-6755b8ffbd-89v67' };
      const block = { cidr: '177.177.198.0/26', allocations: [null, 0], attributes: [{ handle_id: 'a', secondary }] };
      await put(store, '/calico/ipam/v2/assignment/ipv4/block/177.177.198.0-26', block);
      const found: string[] = [];
      for await (const { key } of searchValues(store, { kind: 'text', text: secondary.pod }, {})) {
        found.push(Buffer.from(key).toString());
      }
      assert.deepEqual(found, ['/calico/ipam/v2/assignment/ipv4/block/177.177.198.0-26']);
    }));

  it('etcd-io/etcd#11949: after a power failure, etcd does not start, and only the database is left', async () => {
    const etcd = await startEtcd({ dataDirectory: folder });
    const store = await openEtcd({ endpoints: etcd.endpoints });
    for (let index = 0; index < 300; index++) {
      await store.put(bytesFromText(`/registry/configmaps/shop/c${index}`), new Uint8Array(2000));
    }
    store.close();
    await etcd.members[0]?.terminate();
    await etcd.stop();
    const path = join(folder, 'member/snap/db');
    const file = await openFile(path, 'r+');
    await file.write(Buffer.alloc(4 * 4096), 0, 4 * 4096, 150 * 4096);
    await file.close();
    const snapshot = await openSnapshot(path);
    const { count } = await snapshot.range({ key: new Uint8Array([0]), rangeEnd: endOfKeyspace, countOnly: true });
    await snapshot.close();
    assert.ok(count > 0 && count < 300, String(count));
    const { verdict } = statusReport({ name: 'db', path, isChanged: false }, await describeSnapshot(path));
    assert.match(verdict.sentence, /^Corrupted: \d+ pages? (is|are) unreadable$/);
  });

  it('kubernetes/kubernetes#118357: a namespace waits for a webhook that was deleted with it', () =>
    withEtcd({}, async ({ open }) => {
      const store = await open();
      const message =
        'Failed to delete all resource types, 1 remaining: conversion webhook for stable.example.com/v1, Kind=Widget failed: Post "https://w.old.svc:9443": service "w" not found';
      await put(store, '/registry/namespaces/old', {
        ...{ kind: 'Namespace', apiVersion: 'v1' },
        metadata: { name: 'old', deletionTimestamp: '2026-12-01T12:00:00Z' },
        status: { conditions: [{ type: 'NamespaceDeletionContentFailure', status: 'True', message }] },
      });
      await put(store, '/registry/stable.example.com/widgets/old/w1', {
        ...{ kind: 'Widget', apiVersion: 'stable.example.com/v1', metadata: { name: 'w1', namespace: 'old' } },
      });
      const report = await findLeftovers(store, { time: Date.parse('2026-12-02T12:00:00Z') });
      const state = { name: 'a', time: 0, isPartial: false, hasOtherRegistries: false, isCurrent: true };
      const [finding] = leftoverView({ ...state, report }).sections[0]?.findings ?? [];
      assert.match(JSON.stringify(finding?.paragraphs), /conversion webhook does not answer/);
      assert.deepEqual(finding?.commands, [
        "kubectl patch customresourcedefinitions widgets.stable.example.com --type=merge --patch 'spec: {conversion: {strategy: None, webhook: null}}'",
      ]);
    }));

  it('etcd-io/etcd#13766: a member has lost writes, and counts its revisions from there', () =>
    withEtcd({ members: 3 }, async ({ etcd, open }) => {
      await loseWrites({ etcd, open });
      const all = await open();
      const assertFound = async () => {
        const { text, verdict } = await healthOf(all, etcd.endpoints);
        assert.match(verdict.sentence, /^member3 has different data than the other members$/);
        assert.match(text, /`member3` · \S+ · revision 1\n/);
        assert.match(text, /^etcdscope repair --ssh NODE1 --ssh NODE2 --ssh NODE3 --replace member3$/m);
      };
      // The hashes at revision 1 are equal.
      await assertFound();
      // Now there is no revision that all of them can hash.
      await promisify(execFile)(etcd.binaries.etcdctl, [`--endpoints=${etcd.endpoints[0]}`, 'compact', '21']);
      await assertFound();
    }));

  it('etcd-io/etcd#13766: the member that has lost writes leads, and somebody watches, saves and compacts', () =>
    withEtcd({ members: 3 }, async ({ etcd, open }) => {
      await loseWrites({ etcd, open });
      const store = await open();
      const { members } = await collectMembers(store);
      const victim = members.find(({ name }) => name === 'member3')?.id ?? 0n;
      await etcd.etcdctl(['move-leader', victim.toString(16)]);
      const facts = await eventually('all members to follow the new leader', async () => {
        const each = await compared(store);
        assert.ok(
          each.members.every(
            ({ status, linearizableRead }) => status.value?.leader === victim && linearizableRead.value,
          ),
        );
        return each;
      });
      assert.deepEqual(
        [headlineOf(facts)?.level, headlineOf(facts)?.sentence],
        ['bad', 'member3 has different data than the other members.'],
      );

      const saved = await saveSnapshot(store, join(folder, 'a.db'));
      assert.equal(saved.status.keys, 20);
      const differingSource = snapshotSources(facts)[0].name;
      const { detail: text, isWarning } = savedText({ saved, isQuorumLost: false, differingSource });
      assert.match(text, /The members hold different data, and the file has the data of member[12]\./);
      assert.ok(isWarning);

      const warning = /compacting removes the history that shows what happened/;
      const compaction = planOf(facts, [{ kind: 'compact', revision: 21n }]);
      assert.match(differentDataWarnings(compaction).join(), warning);
      assert.match(compactionOverreach(compaction) ?? '', /members hold different data/);
      const { verdict } = await freeSpaceOf(store);
      assert.deepEqual([verdict.level, verdict.sentence], ['bad', 'The members hold different data']);
      assert.match(verdict.detail ?? '', warning);

      // The dashboard stays red after a check that missed the gap, but not for ever, and not after the member was
      // stopped.
      const missed = await collectMembers(store);
      const gapAfter = (next: ClusterFacts) => {
        const readings = new MemberReadings();
        readings.add(facts, { isCompared: true });
        return readings.add(next, { isCompared: true }).revisionGap;
      };
      assert.ok(gapAfter({ ...missed, takenAt: facts.takenAt + 2000 }));
      assert.ok(!gapAfter({ ...missed, takenAt: facts.takenAt + 60_000 }));
      await etcd.members[2]?.terminate();
      assert.ok(!gapAfter({ ...(await compared(store)), takenAt: facts.takenAt + 2000 }));
    }));

  it('members that are only busy with writes do not hold different data @slow', () =>
    withEtcd({ members: 3 }, async ({ open }) => {
      const store = await open();
      let isWriting = true;
      const writers = Array.from({ length: 8 }, async (_, index) => {
        while (isWriting) {
          await put(store, `/busy/${index}`, '');
        }
      });
      try {
        for (let check = 0; check < 10; check++) {
          const earlier = await compared(store);
          await put(store, '/busy/between', '');
          const later = await compared(store);
          // Members rarely report different revisions by chance. This is what one that lags reports.
          const lagging = [...earlier.members.slice(0, 1), ...later.members.slice(1)];
          const gap = await findRevisionGap(lagging, { access: store.memberAccess, deadline: new Deadline(10_000) });
          assert.deepEqual([earlier.revisionGap, later.revisionGap, gap], [undefined, undefined, undefined]);
        }
        assert.doesNotMatch((await freeSpaceOf(store)).text, /different data/);
      } finally {
        isWriting = false;
        await Promise.all(writers);
      }
    }));

  it('a cluster that nobody compacts fills up again after space was freed', async () => {
    const advice = /keeps more than fits, so it will fill up again/;
    await withEtcd({}, async ({ etcd, open }) => {
      const store = await open();
      await put(store, '/app/a', '1');
      await put(store, '/app/a', '2');
      assert.match((await freeSpaceOf(store)).text, advice);
      await put(store, '/registry/namespaces/default', { kind: 'Namespace', apiVersion: 'v1' });
      assert.doesNotMatch((await freeSpaceOf(await open())).text, advice);
      await etcd.etcdctl(['del', '/registry/namespaces/default']);
      await etcd.etcdctl(['compact', '--physical', '2']);
      assert.doesNotMatch((await freeSpaceOf(await open())).text, advice);
    });
  });

  it('k3s-io/k3s#8824: the file of an interrupted backup is to be restored', () =>
    withEtcd({}, async ({ etcd }) => {
      const fileName = 'etcd-snapshot.part';
      const path = join(folder, fileName);
      await etcd.etcdctl(['snapshot', 'save', path]);
      await truncate(path, (await stat(path)).size - 32 - 4096);
      const description = await describeSnapshot(path);
      assert.match(statusReport({ name: 'a', path, isChanged: false }, description).verdict.sentence, /^Incomplete/);
      const plan = {
        system: 'k3s',
        dataDirectory: '/a',
        folder,
        fileName,
        description,
        hasKubernetes: true,
        madeAt: 0,
        sources: [],
        isPlainFile: true,
        keyNames: [],
        fault: (await judgeBackup({ path }, {})).fault?.sentence,
      } as const;
      const { sentence, detail } = restoreGuideView(plan, 'a').verdict;
      assert.match(`${sentence}: ${detail}`, /^The backup is not usable: Incomplete/);
    }));

  it('etcd-io/etcd#13630: the certificate of a server is used for a client', () =>
    withEtcd({ tls: 'mutual' }, async ({ etcd, open }) => {
      assert.ok(etcd.certificates);
      const { ca, serverOnly, otherClient } = etcd.certificates;
      const sentenceFor = async (pair: typeof serverOnly) =>
        problemText(await failureOf(open({ tls: { ca, ...pair } })), wording).sentence;
      assert.match(await sentenceFor(serverOnly), /extended key usage does not include client authentication/);
      assert.match(await sentenceFor(otherClient), /signed by 'etcdscope other CA', which the member does not trust/);
    }));

  it('apache/apisix-docker#387: a member advertises 0.0.0.0 to its clients', () =>
    withEtcd({ advertise: ({ url }) => url.replace('127.0.0.1', '0.0.0.0') }, async ({ etcd, open }) => {
      const { text } = await healthOf(await open(), etcd.endpoints);
      assert.match(text, /Set `--advertise-client-urls` to an address at which clients reach it/);
      assert.doesNotMatch(text, /nothing has to be done/);
    }));

  it('gardener/etcd-backup-restore#847: a member was added, and started as if the cluster were new', () =>
    withEtcd({}, async ({ etcd, open }) => {
      const [client = '', peer] = (await freePorts(2)).map(port => `http://127.0.0.1:${port}`);
      const added = await etcd.etcdctl(['member', 'add', 'new', '--learner', `--peer-urls=${peer}`]);
      const server = await startGuarded(etcd.binaries.etcd, [
        ...[
          '--name=new',
          `--data-dir=${folder}`,
          `--listen-client-urls=${client}`,
          `--advertise-client-urls=${client}`,
        ],
        ...[`--listen-peer-urls=${peer}`, `--initial-advertise-peer-urls=${peer}`, '--initial-cluster-state=new'],
        `--initial-cluster=${/ETCD_INITIAL_CLUSTER="(.+)"/.exec(added)?.[1]}`,
      ]);
      try {
        await eventually('the mismatch in the log', () => assert.match(server.output(), /cluster ID mismatch/));
        const endpoints = [...etcd.endpoints, client];
        const { text } = await healthOf(await open({ endpoints }), endpoints);
        assert.match(text, /If its log says "cluster ID mismatch", stop it and move its data directory away first/);
        assert.match(text, /It can also be the endpoint of the member that was added and has not joined yet\./);
        assert.doesNotMatch(text, /--etcd-servers/);
      } finally {
        await server.kill();
      }
    }));

  it('etcd-io/etcd#8377: a member is running, but a firewall blocks the peer port of the others', async () => {
    const [client = '', peer, blocked] = (await freePorts(3)).map(port => `http://127.0.0.1:${port}`);
    const server = await startGuarded((await findEtcd('3.5')).etcd, [
      ...['--name=a', `--data-dir=${folder}`, `--listen-client-urls=${client}`, `--advertise-client-urls=${client}`],
      ...[
        `--listen-peer-urls=${peer}`,
        `--initial-advertise-peer-urls=${peer}`,
        `--initial-cluster=a=${peer},b=${blocked}`,
      ],
    ]);
    try {
      const connect = () => failureOf(openEtcd({ endpoints: [client], timeouts: { connect: 2000 } }));
      let error = await connect();
      for (; error.code === 'connection.refused'; error = await connect()) {
        assert.ok(!server.hasExited(), server.output());
        await sleep(50);
      }
      const configuration = { id: 'a', name: 'production', endpoints: [client] };
      const view = healthReport({ kind: 'unreached', configuration, error, takenAt: 0 }, { wording });
      const text = markdownOfReport(view);
      assert.match(view.verdict.sentence, /accepted the connection but did not answer in time$/);
      assert.match(text, /it does not answer until it has joined a quorum/);
      assert.match(text, /connect to each other on their peer port/);
      assert.doesNotMatch(text, /not reachable|None of these/);
    } finally {
      await server.kill();
    }
  });

  it('k3s-io/k3s#5991: the address of a member has changed, and the member list has the old one @slow', () =>
    withEtcd({ members: 3, hasPeerProxies: true }, async ({ etcd, open }) => {
      const store = await open();
      const title = '1 member works, but the others cannot connect to its peer URL';
      const findingNow = async () =>
        (await healthOf(store, etcd.endpoints)).sections[0]?.findings?.find(each => each.title === title);
      const old = etcd.peerProxies[2];
      assert.ok(old);
      await old.close();
      const finding = await eventually(
        'the finding',
        async () => (await findingNow()) ?? assert.fail('The report lacks it.'),
      );
      assert.match(JSON.stringify(finding?.items), new RegExp(`member3.+peer URL http://127.0.0.1:${old.port}`));
      assert.equal(finding?.action?.label, 'Edit Peer URLs…');
      const headline = headlineOf(await compared(store));
      assert.deepEqual(
        [headline?.level, headline?.sentence],
        ['warning', 'The other members cannot connect to the peer URL of member3.'],
      );

      const facts = await collectFacts(store);
      const member = facts.members.find(({ name }) => name === 'member3')?.id ?? 0n;
      const peerUrls = [`http://127.0.0.1:${old.targetPort}`];
      const { outcome } = await runPlan(store, planMemberChange(facts, { kind: 'updatePeerUrls', member, peerUrls }));
      assert.equal(outcome, 'done');
      await eventually('the finding to disappear', async () => assert.equal(await findingNow(), undefined));
      assert.doesNotMatch(headlineOf(await compared(store))?.sentence ?? '', /peer URL/);
    }));
});
