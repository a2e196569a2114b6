import assert from 'node:assert/strict';
import { bytesFromText } from '#core/base/bytes';
import { runCommandLine } from '#test/support/commandLine';
import { withEtcd } from '#test/support/etcd/index';

describe('the findings about a database @slow', function () {
  this.timeout(240_000);

  it('are the same in Health, Space and Free Space if it is never compacted, however little of its quota it uses', () =>
    withEtcd({}, async ({ etcd, open }) => {
      const store = await open();
      const rewrite = async (index: number) => {
        for (let count = 0; count < 260; count++) {
          await store.put(bytesFromText(`/routes/${index}`), bytesFromText(String(count)));
        }
      };
      await Promise.all(Array.from({ length: 40 }, (_, index) => rewrite(index)));
      const lines = await Promise.all(
        ['health', 'space', 'free-space'].map(async command => {
          const { stdout } = await runCommandLine([command, `--endpoints=${etcd.endpoints[0]}`]);
          assert.doesNotMatch(stdout, /^✓/m);
          return /▲ The history has never been compacted.*/.exec(stdout)?.[0] ?? assert.fail(stdout);
        }),
      );
      assert.equal(new Set(lines).size, 1, lines.join('\n'));
    }));

  it('have two headlines, of which the worse one or the chosen one sets the exit code', () =>
    withEtcd({}, async ({ etcd }) => {
      const secret = { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'a', namespace: 'default' } };
      await etcd.etcdctl(['put', '/registry/secrets/default/a', JSON.stringify(secret)]);
      const thresholds = JSON.stringify({ readLatency: { warning: 60_000, critical: 60_000 } });
      const health = (...words: string[]) =>
        runCommandLine(['health', `--endpoints=${etcd.endpoints}`, `--thresholds=${thresholds}`, ...words]);
      const both = await health();
      assert.match(both.stdout, /^✕ Security and versions: 1 of 1 Secrets.*\n.*\n▲ etcd works, with a warning/m);
      assert.deepEqual(
        [both.code, (await health('--only=operation')).code, (await health('--only=security')).code],
        [1, 0, 1],
      );
    }));

  it('are not good in Space while a value is at the limit of a request', () =>
    withEtcd({}, async ({ etcd, open }) => {
      await (await open()).put(bytesFromText('/app/state'), new Uint8Array(1_570_000));
      assert.match((await runCommandLine(['space', `--endpoints=${etcd.endpoints[0]}`])).stdout, /^▲ 1 large value/m);
    }));
});
