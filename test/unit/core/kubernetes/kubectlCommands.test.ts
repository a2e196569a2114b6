import assert from 'node:assert/strict';
import { bytesFromText } from '#core/base/bytes';
import { finalizeCommand, objectCommands } from '#core/kubernetes/kubectlCommands';

const deletionOf = (key: string) => objectCommands({ keys: [bytesFromText(key)], count: 1 }, 'delete');

describe('kubernetes: commands of kubectl', () => {
  it('name exactly one object', () => {
    assert.equal(
      deletionOf('/registry/persistentvolumeclaims/shop/data-0'),
      'kubectl delete persistentvolumeclaims data-0 --namespace shop',
    );
    assert.equal(deletionOf('/registry/minions/node-1'), 'kubectl delete nodes node-1');
    assert.equal(
      deletionOf('/registry/lab.example.com/widgets/shop/first'),
      'kubectl delete widgets.lab.example.com first --namespace shop',
    );
  });

  it('set the finalizers of a namespace', () => {
    const [toEnd, toBegin] = [undefined, 'kubernetes' as const].map(finalizer =>
      finalizeCommand(bytesFromText('/registry/namespaces/shop'), finalizer),
    );
    const replaced = 'kubectl replace --raw /api/v1/namespaces/shop/finalize -f -';
    assert.equal(toEnd, `kubectl get namespace shop -o json | jq '.spec.finalizers = []' | ${replaced}`);
    assert.equal(
      toBegin,
      `kubectl get namespace shop -o json | jq --arg finalizer kubernetes '.spec.finalizers = [$finalizer]' | ${replaced}`,
    );
  });

  it('have no names that a shell or kubectl would read as something else', () => {
    const names = ['a;reboot', '$(reboot)', '`reboot`', "a'b", 'a b', '--all', 'a\nreboot', 'a&b', 'A', '%PATH%'];
    for (const name of names) {
      assert.equal(deletionOf(`/registry/configmaps/shop/${name}`), undefined, name);
      assert.equal(deletionOf(`/registry/configmaps/${name}/a`), undefined, name);
      assert.equal(deletionOf(`/registry/${name}.example.com/widgets/shop/a`), undefined, name);
      assert.equal(finalizeCommand(bytesFromText(`/registry/namespaces/${name}`)), undefined, name);
    }
  });

  it('affect nothing for a copy below a different prefix, or for a different kind of object', () => {
    assert.equal(deletionOf('/copy/registry/configmaps/shop/a'), undefined);
    assert.equal(finalizeCommand(bytesFromText('/copy/registry/namespaces/shop')), undefined);
    assert.equal(finalizeCommand(bytesFromText('/registry/configmaps/shop/a')), undefined);
  });
});
