import assert from 'node:assert/strict';
import type { ReportView } from '#report/reportView';
import { eventually } from '#test/support/eventually';
import { createOperator, type NodeOperator } from '#test/support/nodes/nodeOperator';
import {
  allHosts,
  etcdctl,
  foreignCertificate,
  foundEmptyCluster,
  kubeletPatience,
  manifest,
  untilKubectlWrites,
  whileDown,
} from '#test/support/nodes/stagedFaults';
import { type Nodes, startNodes } from '#test/support/nodes/startNodes';
import { orSkip } from '#test/support/reach/debianPrograms';

describe('the printed steps on real nodes, which have no etcdctl', () => {
  let nodes: Nodes;
  let paste: NodeOperator['paste'];
  before(async function () {
    nodes = await orSkip(this, startNodes());
    ({ paste } = createOperator(nodes));
  });
  after(() => nodes?.stop());

  async function cure(cause: string, hosts = '--ssh cp1'): Promise<void> {
    const diagnose = async () => JSON.parse(await nodes.on('desk', `etcdscope diagnose ${hosts} -o json || true`));
    const blocks = await eventually(
      cause,
      async () => {
        const [first] = (await diagnose()).causes;
        assert.equal(first?.id, cause);
        return first.commands;
      },
      kubeletPatience,
    );
    await paste(blocks);
    await nodes.on('cp1', untilKubectlWrites);
    await eventually('the all-clear', async () => assert.deepEqual((await diagnose()).causes, []), kubeletPatience);
  }

  it('correct a misspelled flag, its copy, a wrong indentation and a foreign certificate', async () => {
    await nodes.reset(1);
    await nodes.on('cp1', whileDown(`sed -i '/- --data-dir/a\\    - --quota-backend-byte=4000000000' ${manifest}`));
    await cure('unknown-flag');
    await nodes.on('cp1', whileDown(`sed s/backend-bytes=/backend-byte=/ ${manifest} >${manifest}.bak`));
    await cure('manifest-duplicate');
    await nodes.on('cp1', whileDown(`sed -i 's/^    - --data-dir/   - --data-dir/' ${manifest}`));
    await cure('manifest-invalid');
    await nodes.on('cp1', foreignCertificate);
    await cure('cert-wrong-ca');
  });

  it('restore three nodes, replace the emptied first one, and follow a new address', async () => {
    await nodes.reset(3);
    await nodes.on('desk', 'etcdscope snapshot save /root/backup.db --ssh cp1; kubectl create namespace later');
    const plan: ReportView = JSON.parse(
      await nodes.on('desk', 'etcdscope snapshot restore-plan /root/backup.db --system kubeadm --ssh cp1 -o json'),
    );
    assert.match(plan.verdict.sentence, /still works/);
    await paste(plan.sections.flatMap(({ commands = [] }) => commands));
    assert.doesNotMatch(await nodes.on('desk', 'kubectl get namespaces'), /later/);

    await nodes.on('cp1', foundEmptyCluster);
    await cure('started-empty', allHosts);
    await nodes.on('cp3', whileDown('ip address del 10.77.0.13/24 dev eth0; ip address add 10.77.0.23/24 dev eth0'));
    await cure('address-changed', '--ssh cp1 --ssh cp2 --ssh 10.77.0.23');
    await nodes.on('cp1', `timeout 60 sh -c 'until ${etcdctl} endpoint health --cluster; do sleep 1; done'`);
  });
});
