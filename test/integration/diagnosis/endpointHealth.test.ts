import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { diagnoseCapability } from '#capabilities/diagnosis/index';
import { withEtcd } from '#test/support/etcd/withEtcd';
import { eventually } from '#test/support/eventually';
import { diagnoseTexts } from '#test/support/troubleCases';

describe('the diagnosis of what etcdctl endpoint health prints @slow @newEtcd', () => {
  it('says that the cluster works, and that it tolerates no further failure', () =>
    withEtcd({ members: 3 }, async ({ etcd }) => {
      await etcd.members[2]?.kill();
      for (const format of ['simple', 'table', 'json']) {
        const words = [`--endpoints=${etcd.endpoints}`, '--command-timeout=3s', `--write-out=${format}`];
        const output = await eventually(
          'two healthy endpoints',
          async () => {
            const { stdout, stderr } = spawnSync(etcd.binaries.etcdctl, [...words, 'endpoint', 'health'], {
              encoding: 'utf8',
            });
            const printed = stdout + stderr;
            assert.equal(printed.match(/is healthy|[|│] +true |"health":true/g)?.length, 2, printed);
            return printed;
          },
          30_000,
        );
        const diagnosis = await diagnoseTexts({ output });
        const { sentence, detail } = diagnoseCapability.report(diagnosis).verdict;
        assert.equal(sentence, `Some endpoints work, but not "${etcd.endpoints[2]}"`, output);
        assert.match(detail, /^The cluster works\. Healthy endpoints: 2 of 3\..*one more failure stops the cluster/);
        assert.equal(diagnosis.cluster.quorum, 'kept');
      }
    }));
});
