import assert from 'node:assert/strict';
import { withEtcd } from '#test/support/etcd/withEtcd';
import { diagnoseTexts } from '#test/support/troubleCases';

describe('the diagnosis of what a client has logged @slow @oldEtcd', () => {
  const subjectsOf = async (log: string) => (await diagnoseTexts({ log })).causes.map(({ subject }) => subject).join();

  it('knows the refusals of a real member, in the log of any program', () =>
    withEtcd({ arguments: ['--max-request-bytes=1000'] }, async ({ etcd }) => {
      await etcd.etcdctl(['put', 'a', '1']);
      await etcd.etcdctl(['compact', '2']);
      for (const [expected, ...words] of [
        ['requestTooLarge', 'put', 'a', 'a'.repeat(2000)],
        ['futureRevision', 'get', 'a', '--rev=99'],
        ['compacted', 'get', 'a', '--rev=1'],
        ['leaseGone', 'put', 'a', '1', '--lease=1'],
      ]) {
        const error = /etcdserver: [\w :]+/.exec(await etcd.etcdctl(words).catch(String))?.[0];
        for (const log of [
          `2026/12/26 12:00:00 [error] cannot save: ${error}`,
          `Dec 26 12:00:02 db-1 shop[7]: cannot save: ${error}`,
          JSON.stringify({ level: 'error', ts: '2026-12-26T12:00:00Z', msg: 'cannot save', error }),
        ]) {
          assert.equal(await subjectsOf(log), expected, log);
        }
      }
    }));

  it('distinguishes a large response from a large request, and knows that a file overrides all flags', async () => {
    const tooLarge = (limit: number) =>
      subjectsOf(`rpc error: grpc: trying to send message larger than max (2510660365 vs. ${limit})`);
    assert.deepEqual([await tooLarge(2 ** 31 - 1), await tooLarge(2 ** 21)], ['responseTooLarge', 'requestTooLarge']);
    const args = ['etcd', '--quota-backend-bytes=6442450944', '--config-file', 'etcd.yml'];
    const log = JSON.stringify({ level: 'info', ts: '2026-12-26T12:00:00Z', msg: 'Running: ', args });
    assert.deepEqual(
      (await diagnoseTexts({ log })).remarks.map(({ id }) => id),
      ['flags-ignored'],
    );
  });

  it('knows how Patroni and k3s word a refusal', async () => {
    const patroni = 'ERROR: Failed to get list of machines from http://192.0.2.1:2379/v3:';
    const logs = [
      `${patroni} AttributeError("'int' object has no attribute 'get'")`,
      `${patroni} <InvalidArgument error: 'None', code: 3>`,
      'time="2026-12-26T12:00:00Z" level=fatal msg="ETCD join failed: etcdserver: unhealthy cluster"',
    ];
    assert.deepEqual(await Promise.all(logs.map(subjectsOf)), [
      'gatewayPath',
      'listsWithoutUser',
      'unsafeMemberChange',
    ]);
  });

  it('ignores what is routine or about a different server, and admits an error that it does not know', async () => {
    assert.equal(
      await subjectsOf('W1226 12:00:00.000000 1 watcher.go:1] etcdserver: mvcc: required revision has been compacted'),
      '',
    );
    assert.equal(await subjectsOf('GET https://registry.example/v2/web: 404'), '');
    assert.equal(
      (await diagnoseTexts({ log: '[error] failed to fetch data from etcd: nil' })).symptoms[0]?.id,
      'unrecognized',
    );
  });
});
