import assert from 'node:assert/strict';
import { runCommandLine } from '#test/support/commandLine';
import { withEtcd } from '#test/support/etcd/index';
import { assertIncludes } from '#test/support/eventually';

describe('the audit of an etcd without Kubernetes', function () {
  this.timeout(60_000);

  it('says that it does not apply, and does not call its policy met', () =>
    withEtcd({}, async ({ etcd }) => {
      await etcd.etcdctl(['put', '/app/x', '1']);
      const { stdout, code } = await runCommandLine(['audit', `--endpoints=${etcd.endpoints[0]}`]);
      assertIncludes(stdout, 'this audit does not apply');
      assert.doesNotMatch(stdout, /could not be confirmed|▲/);
      assert.notEqual(code, 0);
    }));
});
