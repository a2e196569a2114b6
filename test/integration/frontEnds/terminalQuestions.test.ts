import assert from 'node:assert/strict';
import { runCommandLine, runInTerminal } from '#test/support/commandLine';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/startEtcd';
import { skip } from '#test/support/skip';

describe('a change in a terminal', function () {
  this.timeout(120_000);
  let etcd: RunningEtcd;
  const variables = () => ({ ETCDCTL_ENDPOINTS: etcd.endpoints.join() });
  const answer = (text: string, ...words: readonly string[]) => runInTerminal(words, text, variables());
  const read = (prefix: string) => etcd.etcdctl(['get', prefix, '--prefix', '--print-value-only']);
  before(async function () {
    if (process.platform === 'win32') {
      skip(this, 'Python has no pseudoterminals on Windows.');
    }
    etcd = await startEtcd();
  });
  after(() => etcd?.stop());

  it('shows its plan, and is made only after a yes', async () => {
    for (const text of ['', 'n', 'yy']) {
      const { code, stdout } = await answer(text, 'put', '/a', 'one');
      assert.deepEqual([code, await read('/a')], [2, '']);
      assert.match(stdout, /The value will be: .*one.*\[y\/N\] .*\nNothing was changed\.\n$/s);
    }
    assert.doesNotMatch((await answer('y', 'put', '/a', 'one', '--dry-run')).stdout, /y\/N/);
    const { code, stdout } = await answer('y', 'put', '/a', 'one');
    assert.deepEqual([code, await read('/a')], [0, 'one\n']);
    assert.match(stdout, /\[y\/N\] y\nCreated \/a \(revision \d+\)\n$/);
  });

  it('asks for the text of --confirm, for which neither y nor --yes stands in', async () => {
    for (let number = 0; number < 11; number++) {
      await etcd.etcdctl(['put', `/many/${number}`, 'x']);
    }
    const deletion = ['del', '/many/', '--prefix'];
    assert.equal((await answer('y', ...deletion)).code, 2);
    assert.equal((await answer('y', ...deletion, '--yes')).code, 2);
    assert.equal(await read('/many/'), 'x\n'.repeat(11));
    const { code, stdout } = await answer('/many/', ...deletion);
    assert.deepEqual([code, await read('/many/')], [0, '']);
    assert.match(
      stdout,
      /To confirm, type \/many\/\n> \/many\/\nDeleted 11 keys with the prefix '\/many\/' \(revision (\d+)\)\nTo take this back: etcdscope revert \1\n$/,
    );
  });

  it('prints its warnings even if it is confirmed in advance', async () => {
    await etcd.etcdctl(['put', '/vault/core/keyring', 'x']);
    const { stdout, stderr } = await runCommandLine(['del', '/vault/core/keyring', '-y'], variables());
    assert.match(stdout, /^Deleted \/vault\/core\/keyring \(revision \d+\)\n$/);
    assert.match(stderr, /^⚠ These names suggest encryption keys[^\n]*\n$/);
  });
});
