import assert from 'node:assert/strict';
import { bytesFromText, emptyBytes } from '#core/base/bytes';
import { openEtcd } from '#core/etcd/openEtcd';
import { applyChanges } from '#core/writes/applyChanges';
import { runCommandLine } from '#test/support/commandLine';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';

describe('a selection on the command line @slow', function () {
  this.timeout(120_000);
  let etcd: RunningEtcd;
  const keys = ['/jobs/old/a', '/jobs/old/b', '/jobs/older', '/backup/jobs/old/a', '/JOBS/old/a', '/certs/*.example'];

  before(async () => {
    etcd = await startEtcd();
    for (const key of [...keys, '/gone/a', '/backup/gone/a']) {
      await etcd.etcdctl(['put', key, '{"host":"172.17.8.101"}']);
    }
    await etcd.etcdctl(['del', '/gone/a']);
    await etcd.etcdctl(['del', '/backup/gone/a']);
    const metadata = { name: 'web', namespace: 'shop' };
    await etcd.etcdctl(['put', '/registry/pods/shop/web', JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata })]);
  });
  after(() => etcd?.stop());

  const run = (line: string) => runCommandLine(line.split(' '), { ETCDCTL_ENDPOINTS: etcd.endpoints.join() });
  const printed = async (line: string) => {
    const { stdout, stderr } = await run(line);
    return `${stdout}${stderr}`.replaceAll(/\s+/g, ' ');
  };

  it('has only the keys that a path matches as a whole', async () => {
    for (const path of ['/jobs/old/*', '/jobs/old/', '/jobs/*/?']) {
      assert.equal((await run(`search ${path} -o name`)).stdout, '/jobs/old/a\n/jobs/old/b\n', path);
    }
    const { keys: deleted } = JSON.parse((await run('deleted /gone/* -o json')).stdout);
    assert.deepEqual(
      deleted.map(({ key }: { readonly key: string }) => key),
      ['/gone/a'],
    );
    assert.match(await printed('deleted /gone'), /A path matches whole keys/);
    assert.match(await printed('search /old/a -o name'), /A path matches whole keys.* does not match '\/JOBS\/old\/a'/);
  });

  it('names the command for a * that is an ordinary character', async () => {
    const search = "run: etcdscope search '/jobs/*/a'";
    const advice = {
      'list /jobs/*/a': search,
      'list /jobs/*/a -o json': search,
      'get /jobs/*/a': search,
      'get /jobs/*/a --prefix': search,
      'export /jobs/*/a': search,
      'watch /jobs/*/a --seconds 1': search,
      'history /jobs/*/a': search,
      'history --prefix /jobs/*/a': search,
      'blame /jobs/*/a': search,
      'locks /jobs/*/a': search,
      'diff --since 2 --prefix /jobs/*/a': search,
      'changes --prefix /jobs/*/a': search,
      'search a --prefix /jobs/*/a': search,
      'get pod web* -n shop': "run: etcdscope search 'pod web*' -n shop",
      'delete /jobs/*/a --yes': `${search} -o name | etcdscope delete --keys-from -`,
      'del /jobs/* --prefix --yes': "For all keys that begin with '/jobs/', give that as a prefix",
      'restore /gone/* --yes': "run: etcdscope deleted '/gone/*'",
      'deleted --prefix /gone/*': "run: etcdscope deleted '/gone/*'",
      'search *101* --in values': 'run: etcdscope search 101 --in values',
      'search 172.*.101 --in values -o name': String.raw`search '172\..*\.101' --in values --regex`,
      'blame /jobs/old/a --field ho*': 'not a wildcard',
      'get pods -A --field-selector metadata.name=w*': 'not a wildcard',
    };
    for (const [line, expected] of Object.entries(advice)) {
      const text = await printed(line);
      assert.ok(text.includes(expected), `${line}: ${text}`);
    }
    assert.equal((await run('get /certs/*.example')).stderr, '');
  });

  it('is complete with exactly as many deleted keys as can be listed', async () => {
    const store = await openEtcd({ endpoints: etcd.endpoints });
    try {
      const changes = Array.from({ length: 50_000 }, (_, index) => ({
        key: bytesFromText(`/many/${index}`),
        value: emptyBytes,
        lease: 0n,
      }));
      await applyChanges(store, { changes, unchanged: 0, isUnordered: true });
      await store.deletePrefix(bytesFromText('/many/'));
      const { deletions, isComplete } = await store.deletions(bytesFromText('/many/'));
      assert.deepEqual([deletions.length, isComplete], [50_000, true]);
    } finally {
      store.close();
    }
  });

  it('is refused with an option that would have no effect', async () => {
    const options = {
      'get /jobs/ --prefix --count-only --limit 1': '--limit',
      'get /jobs/ --prefix -w json --print-value-only': '--print-value-only',
      'get /jobs/ --prefix -w fields --hex': '--hex',
      'get pods -A -w fields -l app=web': '--selector',
      'get pods -A -o markdown --no-headers': '--no-headers',
      'get pods -A --show-managed-fields': '--show-managed-fields',
      'get pod/web -n shop -o wide --skip 1': '--skip',
      'get pods -A --fail-on warning': '--fail-on',
      'get pods -A -o yaml --write-out json': '--write-out',
      'list /jobs/ --recursive --delimiter :': '--delimiter',
      'search a --prefix /jobs/ --prefix /backup/': '--prefix',
      'changes --limit 0': '--limit',
      'watch /jobs/ --progress-notify --seconds 1': 'progress',
      'members -o etcdctl --thresholds {}': '--thresholds',
      'member add m --peer-urls http://127.0.0.1:1 --voting --replaces a': '--voting',
      'restore /gone/a --only-deleted --overwrite-leased': '--overwrite-leased',
      'lease list 1 --skip 1': '--skip',
      'access grant reader /a --permission read --prefix --range-end /c': '--prefix',
      'get pods --kube-namespace shop': '--kube-namespace',
    };
    for (const [line, option] of Object.entries(options)) {
      const { code, stderr } = await run(line);
      assert.ok(code === 2 && stderr.includes(option), `${line}: ${code} ${stderr}`);
    }
    assert.match(await printed('get pods -A -o markdown --show-labels'), /LABELS/);
  });
});
