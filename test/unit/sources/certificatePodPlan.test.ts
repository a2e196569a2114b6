import assert from 'node:assert/strict';
import { type FieldPath, type JsonValue, withValueAt } from '#core/formats/json';
import { chooseNode } from '#sources/tunnels/certificatePodPlan';
import { staticEtcdPod } from '#test/support/reach/kubeApi';

const etcdPod = (node: string, path?: string): JsonValue => JSON.parse(JSON.stringify(staticEtcdPod(node, path)));

describe('the files that a Pod may read on a node', () => {
  it('follow from the static Pod of kubeadm, minikube and RKE2', () => {
    const rke2 = '/var/lib/rancher/rke2/server/tls/etcd';
    const keys = {
      '/etc/kubernetes/pki/etcd': '/etc/kubernetes/pki/etcd/healthcheck-client.key',
      '/var/lib/minikube/certs/etcd': '/var/lib/minikube/certs/apiserver-etcd-client.key',
      [`${rke2}/server-ca.crt`]: `${rke2}/client.key`,
    };
    for (const [mounted, keyFile] of Object.entries(keys)) {
      assert.equal(chooseNode([etcdPod('cp1', mounted)], {})?.files.keyFile, keyFile);
    }
  });

  it('are never taken from the volumes or the flags of a Pod', () => {
    const paths = [
      '/',
      '/home/etcd',
      '/etc/kubernetes/pki',
      '/etc/kubernetes/pki/etcd/..',
      '/etc/kubernetes/pki/etcd/ca.key',
    ];
    for (const path of paths) {
      assert.equal(chooseNode([etcdPod('cp1', path)], {}), undefined, path);
    }
    const flags = ['etcd', '--key-file=/etc/kubernetes/pki/etcd/ca.key', '--trusted-ca-file=/etc/hostname'];
    const changed = withValueAt(etcdPod('cp1'), ['spec', 'containers', 0, 'command'], flags);
    assert.deepEqual(chooseNode([changed ?? null], {}), chooseNode([etcdPod('cp1')], {}));
  });

  it('are never taken from a connection', () => {
    for (const field of ['caFile', 'certificateFile', 'keyFile']) {
      assert.equal(chooseNode([etcdPod('cp1')], { [field]: '/etc/kubernetes/pki/etcd/ca.key' }), undefined, field);
    }
  });

  it('are none for a Pod that only calls itself etcd', () => {
    const changes: readonly (readonly [FieldPath, JsonValue])[] = [
      [['metadata', 'namespace'], 'default'],
      [['metadata', 'name'], 'etcd-cp2'],
      [['metadata', 'annotations'], {}],
      [['metadata', 'ownerReferences', 0, 'kind'], 'StatefulSet'],
      [['metadata', 'ownerReferences', 0, 'name'], 'cp2'],
      [['spec', 'nodeName'], 'worker1'],
      [['spec', 'volumes'], 'text'],
    ];
    for (const [path, value] of changes) {
      assert.equal(chooseNode([withValueAt(etcdPod('cp1'), path, value) ?? null], {}), undefined, path.join('.'));
    }
    assert.equal(chooseNode([etcdPod('cp1\nImage: other'), etcdPod('--help'), null, []], {}), undefined);
  });

  it('are read on a node whose member is ready, if there is one', () => {
    const ready = withValueAt(etcdPod('cp2'), ['status', 'conditions'], [{ type: 'Ready', status: 'True' }]) ?? null;
    assert.equal(chooseNode([etcdPod('cp1'), ready], {})?.node, 'cp2');
  });
});
