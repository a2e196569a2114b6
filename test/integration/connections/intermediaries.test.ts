/** Real proxies and balancers before real members, as a terminal shows them. */

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { bytesFromText } from '#core/base/bytes';
import { openEtcd } from '#core/etcd/openEtcd';
import { collectFacts } from '#core/health/collectFacts';
import { collectMembers } from '#core/health/collectMembers';
import { applyChanges } from '#core/writes/applyChanges';
import { runCommandLine } from '#test/support/commandLine';
import {
  freePorts,
  type RunningEtcd,
  type RunningProxy,
  rejectsWith,
  startEtcd,
  startProxy,
  withEtcd,
} from '#test/support/etcd/index';
import { cutOffMember } from '#test/support/etcd/troubledMember';
import { assertIncludes, eventually } from '#test/support/eventually';
import { temporaryFolder } from '#test/support/temporaryFolder';

async function answer(endpoint: string, ...args: string[]): Promise<string> {
  const { stdout, stderr } = await runCommandLine([...args, `--endpoints=${endpoint}`]);
  return stdout + stderr;
}

const falseAlarm = /Quorum is lost|reads fail|unhealthy|Bring the missing|no member uses|advertises no client URL/;
const refusal = /a call can reach any member/;

describe('what is between a connection and its members @slow', function () {
  this.timeout(120_000);
  let folder: string;
  before(() => {
    folder = temporaryFolder();
  });

  describe('before members that this machine reaches', () => {
    let etcd: RunningEtcd;
    let proxies: readonly RunningProxy[] = [];
    let whole = '';
    let team = '';
    let gateway = '';

    before(async () => {
      etcd = await startEtcd({ members: 3 });
      for (const command of ['put /team/a 1', 'put /team/b 2', 'del /team/a', 'put /other 3']) {
        await etcd.etcdctl(command.split(' '));
      }
      proxies = await Promise.all([
        startProxy(etcd, 'grpc-proxy'),
        startProxy(etcd, 'grpc-proxy', { args: ['--namespace=/team/'] }),
        startProxy(etcd, 'gateway'),
      ]);
      [whole = '', team = '', gateway = ''] = proxies.map(({ endpoint }) => endpoint);
    });
    after(() => Promise.all([...proxies, etcd].map(each => each?.stop())));

    it('is recognized, and a member is not taken for it', async () => {
      const store = await openEtcd({
        endpoints: [whole, team, gateway, etcd.endpoints[0]?.replace('127.0.0.1', 'localhost') ?? ''],
      });
      const facts = await collectMembers(store, { deadlineMilliseconds: 20_000 }).finally(() => store.close());
      assert.deepEqual(facts.intermediaries, [
        { url: whole, kind: 'grpcProxy' },
        { url: team, kind: 'grpcProxy', hasNamespace: true },
        { url: gateway, kind: 'connectionBalancer' },
      ]);
      assert.deepEqual([facts.quorum?.reachable, facts.unmatchedEndpoints], [3, []]);
      assert.ok(facts.members.every(({ isEndpointShared }) => !isEndpointShared));
    });

    it('is named, and raises no alarm', async () => {
      assert.match(await answer(team, 'health'), /through a gRPC proxy with a namespace/);
      for (const command of [['health', '--all'], ['members']]) {
        const text = await answer(team, ...command);
        assert.match(text, /reads through the proxy succeed[\s\S]+through a gRPC proxy with a namespace/);
        assert.doesNotMatch(text, falseAlarm);
        assert.doesNotMatch(text, /only member|· 1 member/);
      }
      assert.match(
        await answer(gateway, 'members'),
        /All 3 voting members reachable[\s\S]+load balancer for connections/,
      );
    });

    it('ends the search of the history, and says if that is not certain', async () => {
      const complete = await answer(whole, 'deleted', '--prefix=/team/');
      assert.match(complete, /1 deleted key was found\n[\s\S]+\/team\/a/);
      assert.doesNotMatch(complete, /did not confirm/);
      // The last write is outside of the namespace.
      assert.match(await answer(team, 'changes', '--since=1'), /did not confirm[\s\S]+a was deleted/);
    });

    it('saves a snapshot of the whole cluster, and one of a member only from that member', async () => {
      const path = join(folder, 'whole.db');
      const save = (endpoint: string, ...args: string[]) =>
        answer(endpoint, 'snapshot', 'save', path, '--overwrite', ...args);
      assert.match(
        await save(team),
        /▲ Saved whole\.db: 2 keys[\s\S]+the whole cluster, not only the namespace.*quota is unknown/,
      );
      assert.match(await save(team, '--member=member2'), /member2 cannot be chosen/);
      const own = await save(gateway, '--member=member2');
      assert.match(own, /✓ Saved/);
      assert.doesNotMatch(own, /unknown which member/);
    });

    it('starts nothing that concerns one member, but compacts', async () => {
      for (const command of ['defragment', 'move-leader', 'free-space', 'member remove member2']) {
        assert.match(await answer(whole, ...command.split(' '), '--yes'), refusal, command);
      }
      assert.match(await answer(team, 'compact', '3'), /the whole cluster, not only the namespace/);
      const [confirmation = ''] = /--confirm=[\w.:,/-]+/.exec(await answer(team, 'compact', '3', '--yes')) ?? [];
      await etcd.etcdctl(['get', '/other', '--rev=2']);
      assert.match(await answer(team, 'compact', '3', '--yes', confirmation), /✓/);
      await assert.rejects(etcd.etcdctl(['get', '/other', '--rev=2']), /compacted/);
    });
  });

  for (const advertised of ['the balancer', 'a different network']) {
    it(`calls no member down that advertises ${advertised}, until its peers do`, async () => {
      const [port = 0, ...unused] = await freePorts(4);
      const advertise = ({ index }: { readonly index: number }) =>
        `http://127.0.0.1:${advertised === 'the balancer' ? port : unused[index]}`;
      await withEtcd({ members: 3, advertise }, async ({ etcd }) => {
        const { endpoint, stop } = await startProxy(etcd, 'gateway', { port });
        try {
          for (const command of ['health', 'members']) {
            const text = await answer(endpoint, command);
            assert.match(text, /not reachable from here/i);
            assert.doesNotMatch(text, falseAlarm);
          }
          const removal = await answer(endpoint, 'member', 'remove', 'member1', '--yes');
          assert.match(removal, refusal);
          assert.doesNotMatch(removal, falseAlarm);
          await etcd.members[2]?.kill();
          await eventually('the peers to miss it', async () =>
            assert.match(await answer(endpoint, 'members'), /member3 +\w+ +Not connected to the cluster/),
          );
        } finally {
          await stop();
        }
      });
    });
  }
});

describe('the limits and ports of a server', function () {
  this.timeout(60_000);

  it('obeys a lower --max-txn-ops, and names the real limit of a request', () =>
    withEtcd({ arguments: ['--max-txn-ops=4', '--max-request-bytes=65536'] }, async ({ etcd, open }) => {
      const store = await open();
      const keys = Array.from({ length: 40 }, (_, index) => bytesFromText(`/app/${index}/k`));
      const changes = keys.map(key => ({ key, value: key, lease: 0n }));
      const report = await applyChanges(store, { changes, unchanged: 0 });
      assert.deepEqual(new Set(report.changes.map(({ outcome }) => outcome)), new Set(['done']));
      const read = await store.ranges(keys.map(key => ({ key })));
      assert.deepEqual(
        read.map(({ keyValues }) => keyValues[0]?.value),
        keys,
      );
      assert.equal(new Set(read.map(({ revision }) => revision)).size, 1);
      const error = await rejectsWith(store.put(bytesFromText('large'), new Uint8Array(1_200_000)), 'request.tooLarge');
      assert.equal(error.facts.limit, 65_536);
      assertIncludes(await answer(etcd.endpoints[0] ?? '', 'list', '/app/'), '/app/39/');
    }));

  it('calls the quorum unknown if a tunnel leads to a member that is cut off', async () => {
    const unreachable = await freePorts(3);
    const advertise = ({ index }: { readonly index: number }) => `http://127.0.0.1:${unreachable[index]}`;
    await withEtcd({ members: 3, hasPeerProxies: true, advertise }, async ({ etcd }) => {
      await cutOffMember(etcd, 0);
      for (const command of ['members', 'health']) {
        await eventually('the member to lose its leader', async () => {
          const text = await answer(etcd.endpoints[0] ?? '', command);
          assert.match(text, /quorum is unknown/);
          assert.doesNotMatch(text, /Quorum is lost/);
        });
      }
    });
  });

  it('reads metrics and probes where they are named, and only those of the right member', async () => {
    const [http] = await freePorts(1);
    // The flag came with 3.5.10.
    const split = { version: '3.5', arguments: [`--listen-client-http-urls=http://127.0.0.1:${http}`] } as const;
    await withEtcd(split, ({ etcd, open }) =>
      withEtcd({ version: '3.5' }, async ({ etcd: other }) => {
        const [own = '', foreign = ''] = [etcd, other].map(({ members }) => members[0]?.metricsUrl);
        const memberWith = async (...metricsEndpoints: string[]) =>
          (await collectFacts(await open({ metricsEndpoints }), { deadlineMilliseconds: 30_000 })).members[0];
        assert.ok((await memberWith(foreign))?.metrics.problem);
        const member = await memberWith(foreign, own);
        assert.deepEqual(
          [member?.metricsUrl, member?.metrics.value?.quota, member?.readyz?.value?.isOk],
          [own, 2 * 1024 ** 3, true],
        );
        assert.match(
          await answer(`http://127.0.0.1:${http}`, 'list', '/'),
          /answers over HTTP as etcd 3\.5\.\d+, but gRPC does not get through/,
        );
      }),
    );
  });
});
