import assert from 'node:assert/strict';
import { bytesFromText, textFromBytes } from '#core/base/bytes';
import { registryPrefixes } from '#core/kubernetes/registryPath';
import { renamedCopies } from '#core/writes/renamedCopies';

const bytes = bytesFromText;
const state = (key: string, value = '1') => ({
  key: bytes(key),
  value: bytes(value),
  createRevision: 1n,
  modRevision: 1n,
  version: 1n,
  lease: 7n,
});
const names = (keys: readonly Uint8Array[]) => keys.map(textFromBytes);

describe('copies with a different prefix', () => {
  it('keep their leases', () => {
    const { unnamed } = renamedCopies(
      [state('/a/'), state('/a/x')],
      { from: bytes('/a/'), to: bytes('') },
      registryPrefixes,
    );
    assert.deepEqual(unnamed, [bytes('/a/')]);
    const { copies } = renamedCopies([state('/a/x')], { from: bytes('/a/'), to: bytes('/b/') }, registryPrefixes);
    assert.deepEqual(copies, [{ key: bytes('/b/x'), value: bytes('1'), lease: 7n }]);
  });

  it('keep the name, the namespace and the kind of objects, and encrypted values only with their keys', () => {
    const keys = [state('/registry/configmaps/a/x'), state('/registry/secrets/a/y', 'k8s:enc:aesgcm:v1:key1:abc')];
    const toNamespace = renamedCopies(
      keys.slice(0, 1),
      { from: bytes('/registry/configmaps/a/'), to: bytes('/registry/configmaps/b/') },
      registryPrefixes,
    );
    assert.deepEqual([toNamespace.copies, names(toNamespace.kubernetes)], [[], ['/registry/configmaps/a/x']]);
    const toRegistry = renamedCopies(
      keys,
      { from: bytes('/registry/'), to: bytes('/other/registry/') },
      registryPrefixes,
    );
    assert.deepEqual(names(toRegistry.copies.map(({ key }) => key)), ['/other/registry/configmaps/a/x']);
    assert.deepEqual(names(toRegistry.encrypted), ['/registry/secrets/a/y']);
    const unchanged = { from: bytes('/registry/'), to: bytes('/registry/') };
    assert.equal(renamedCopies(keys, unchanged, registryPrefixes).copies.length, 2);
  });
});
