import assert from 'node:assert/strict';
import dns from 'node:dns/promises';
import { writeFile } from 'node:fs/promises';
import type { ConnectionConfiguration } from '#core/connections/connectionConfiguration';
import { openEtcd } from '#core/etcd/openEtcd';
import { openClusterSource } from '#sources/openCluster';
import { grantWriter } from '#sources/protection/admitChange';
import { decideProtection } from '#sources/protection/decideProtection';
import { membershipOf } from '#sources/protection/matchCluster';
import { type DisturbedCluster, startDisturbedCluster } from '#test/support/disturbedCluster';
import { rejectsWith } from '#test/support/etcd/index';
import { eventually } from '#test/support/eventually';
import { withMcpServer } from '#test/support/mcpClient';
import { pretendOtherCluster } from '#test/support/otherClusterId';
import { undoAtEnd } from '#test/support/undoAtEnd';

const lateMembers = { method: 'Cluster/MemberList', failure: 'timeout' } as const;
/** Nothing connects to it. */
const elsewhere = ['http://192.0.2.1:2379'];

/** Lets the resolver of this process answer for some names: with an address, or with the code of an error. */
function resolveAs(answers: Readonly<Record<string, string>>): void {
  const { lookup } = dns;
  const replacement = async (host: string) => {
    const answer = answers[host] ?? 'ENOTFOUND';
    if (answer.startsWith('E')) {
      throw Object.assign(new Error(answer), { code: answer });
    }
    return [{ address: answer, family: 4 }];
  };
  Object.assign(dns, { lookup: replacement });
  undoAtEnd(() => void Object.assign(dns, { lookup }));
}

describe('the protection of a cluster', function () {
  this.timeout(60_000);
  let cluster: DisturbedCluster;
  /** The commands connect to a different member, so only the member list shows that this is the same cluster. */
  let otherMember: readonly string[];

  before(async () => {
    cluster = await startDisturbedCluster();
    otherMember = cluster.endpoints.slice(1, 2);
    pretendOtherCluster([...elsewhere, 'http://192.0.2.1:12379']);
  });
  afterEach(() => cluster.disturb(undefined));
  after(() => cluster?.stop());

  const isStored = async (key: string) => (await cluster.etcd.etcdctl(['get', key])) !== '';
  const connection = (name: string, endpoints: readonly string[], marks: object = {}): ConnectionConfiguration => ({
    id: name,
    name,
    endpoints,
    ...marks,
  });
  async function decide(given: ConnectionConfiguration, ...entries: readonly ConnectionConfiguration[]) {
    const store = await openEtcd({ endpoints: cluster.endpoints.slice(0, 1) });
    return decideProtection(given, entries, membershipOf(store)).finally(() => store.close());
  }

  it('refuses a change without the member list, if a read-only connection can lead to the cluster', async () => {
    await cluster.writeSettings([connection('frozen', otherMember, { readOnly: true })]);
    const { code, stderr } = await cluster.run('put /a 1 --yes --confirm frozen', lateMembers);
    assert.equal(code, 2);
    assert.match(stderr, /^Nothing was changed.* member list is not available.* read-only in 'frozen'/);
    assert.equal(await isStored('/a'), false);
  });

  it('asks for the names of all production connections that can lead to the cluster', async () => {
    const marks = { production: true };
    await cluster.writeSettings([connection('east', elsewhere, marks), connection('west', otherMember, marks)]);
    // A script that confirms east must not change west.
    const refused = await cluster.run('put /b 1 --yes --confirm east', lateMembers);
    assert.match(refused.stderr, /member list is not available.* production in 'east, west'.*--confirm=east,west$/ms);
    assert.match(refused.stdout, /POSSIBLY PRODUCTION/);
    assert.equal(await isStored('/b'), false);
    assert.equal((await cluster.run('put /b 1 --yes --confirm east,west', lateMembers)).code, 0);
    assert.equal(await isStored('/b'), true);
  });

  it('asks nothing for a person who has marked nothing', async () => {
    await cluster.writeSettings([connection('plain', otherMember)]);
    const { code, stderr, calls } = await cluster.run('put /c 1 --yes', lateMembers);
    assert.deepEqual([code, stderr, calls.includes(lateMembers.method)], [0, '', false]);
  });

  it('keeps agents out while the member list is missing, and no longer', async () => {
    const app = connection('app', cluster.endpoints.slice(0, 1));
    const settings = await cluster.writeSettings([app, connection('prod', elsewhere, { production: true })]);
    await withMcpServer([`--settings=${settings}`, '--connection=app'], async ask => {
      const list = () => ask('read', { connection: 'app', what: 'list' });
      assert.doesNotMatch(await list(), /^ERROR/);
      cluster.disturb(lateMembers);
      assert.match(await list(), /^ERROR .*member list is not available.* agents may not use/);
      cluster.disturb(undefined);
      assert.doesNotMatch(await list(), /^ERROR/);
    });
  });

  it('is not lost with a settings file that is cut off', async () => {
    const settings = await cluster.writeSettings([connection('prod', otherMember, { production: true })]);
    await withMcpServer([`--settings=${settings}`, `--endpoints=${cluster.endpoints[0]}`], async ask => {
      const list = () => ask('read', { connection: 'cluster', what: 'list' });
      assert.match(await list(), /^ERROR .*agents may not use/);
      for (const text of ['', '{"etcdscope.conn']) {
        await writeFile(settings, text);
        assert.match(await list(), /^ERROR .*not valid JSON/s);
      }
    });
    assert.match((await cluster.run('put /e 1 --yes')).stderr, /not valid JSON/);
  });

  it('lets an agent prepare no change for a cluster that can be read-only', async () => {
    await cluster.etcd.etcdctl(['put', '/d', '1']);
    const app = connection('app', cluster.endpoints.slice(0, 1));
    const settings = await cluster.writeSettings([app, connection('frozen', otherMember, { readOnly: true })]);
    await withMcpServer([`--settings=${settings}`, '--connection=app'], async ask => {
      const prepare = () => ask('prepare_change', { connection: 'app', what: 'delete', key: '/d' });
      cluster.disturb(lateMembers);
      assert.match(await prepare(), /^ERROR .*member list is not available.* read-only in 'frozen'/s);
      cluster.disturb(undefined);
      assert.match(await prepare(), /^ERROR .*'frozen' leads to the same cluster, and is read-only/s);
    });
  });

  it('keeps a known mark when the member list or a name lookup fails later', async () => {
    const app = connection('app', cluster.endpoints.slice(0, 1));
    const named = connection('prod', [cluster.endpoints[2]?.replace('127.0.0.1', 'prod.test') ?? ''], {
      production: true,
    });
    pretendOtherCluster(named.endpoints);
    const marked = { state: 'marked', marks: { protectedBy: 'prod', production: true }, uncompared: [] };
    resolveAs({ 'prod.test': '127.0.0.1' });
    assert.deepEqual(await decide(app, named), marked);
    for (const code of ['ENOTFOUND', 'EAI_AGAIN']) {
      resolveAs({ 'prod.test': code });
      assert.deepEqual(await decide(app, named), marked);
    }
    resolveAs({ 'prod.test': '127.0.0.1' });
    cluster.disturb(lateMembers);
    assert.deepEqual(await decide(app, named), marked);
    // Only an answer removes it.
    cluster.disturb(undefined);
    resolveAs({ 'prod.test': '192.0.2.1' });
    assert.equal((await decide(app, named)).state, 'unmarked');
  });

  it('is not blocked by a marked connection whose name does not resolve', async () => {
    const app = connection('app', cluster.endpoints.slice(0, 1));
    const far = connection('far', ['http://far.test:2379'], { readOnly: true, username: 'root' });
    resolveAs({ 'far.test': 'ENOTFOUND' });
    assert.deepEqual(await decide(app, far), { state: 'unmarked', uncompared: [], withoutId: ['far'] });
    resolveAs({ 'far.test': 'EAI_AGAIN' });
    assert.deepEqual(await decide(app, far), { state: 'unmarked', uncompared: ['far'] });
    pretendOtherCluster(far.endpoints);
    assert.deepEqual(await decide(app, far), { state: 'unmarked', uncompared: [] });
  });

  it('is unknown if the resolver does not answer for the name of the cluster itself', async () => {
    resolveAs({ 'app.test': 'EAI_AGAIN' });
    const app = connection('app', ['http://app.test:2379']);
    const { doubt } = await decide(app, connection('frozen', elsewhere, { readOnly: true }));
    assert.deepEqual(doubt, { readOnly: ['frozen'], production: [], unresolvedHost: 'app.test' });
  });

  it('is unknown if the resolver does not answer for a member that has the port of a marked connection', async () => {
    const app = connection('app', cluster.endpoints.slice(0, 1));
    const members = [{ name: 'second', clientUrls: ['http://second.test:2379'], peerUrls: [] }];
    const decideFor = async (endpoint: string) => {
      const frozen = connection('frozen', [endpoint], { readOnly: true });
      return (await decideProtection(app, [frozen], { listMembers: async () => members })).state;
    };
    resolveAs({ 'second.test': 'EAI_AGAIN' });
    assert.equal(await decideFor('http://192.0.2.1:2379'), 'unknown');
    assert.equal(await decideFor('http://192.0.2.1:12379'), 'unmarked');
    // Members in Pods advertise names that do not exist outside of their Kubernetes.
    resolveAs({ 'second.test': 'ENOTFOUND' });
    assert.equal(await decideFor('http://192.0.2.1:2379'), 'unmarked');
  });

  it('is decided again when the writer is handed out', async () => {
    const source = await openClusterSource(connection('app', cluster.endpoints.slice(0, 1)));
    undoAtEnd(() => source.close());
    const grant = (isConfirmedForProduction: boolean, ...readings: readonly ConnectionConfiguration[][]) => {
      const rest = [...readings];
      const readEntries = async () => (rest.length > 1 ? rest.shift() : rest[0]) ?? [];
      return grantWriter(source, { readEntries, isConfirmedForProduction });
    };
    const prod = connection('prod', otherMember, { production: true });
    const far = connection('far', elsewhere, { production: true });
    await rejectsWith(grant(true, [connection('frozen', otherMember, { readOnly: true })]), 'store.readOnly');
    await rejectsWith(grant(false, [prod]), 'connection.edited');
    await grant(true, [prod]);
    await grant(false, [far]);
    // The mark is added while the member list is on its way.
    await rejectsWith(grant(false, [far], [far, prod]), 'connection.edited');
    cluster.disturb(lateMembers);
    await rejectsWith(grant(false, [far]), 'store.protectionUnknown');
  });

  it('is known without a quorum, when maintenance needs it most @slow', async () => {
    const [, second, third] = cluster.etcd.members;
    const store = await openEtcd({ endpoints: cluster.endpoints.slice(0, 1) });
    undoAtEnd(() => store.close());
    await Promise.all([second?.kill(), third?.kill()]);
    await eventually('the loss of the leader', async () => (await store.status()).leader === 0n);
    const app = connection('app', cluster.endpoints.slice(0, 1));
    const far = connection('far', elsewhere, { readOnly: true });
    assert.equal((await decideProtection(app, [far], membershipOf(store))).state, 'unmarked');
  });
});
