import assert from 'node:assert/strict';
import { bytesFromText } from '#core/base/bytes';
import { registryPrefixes } from '#core/kubernetes/registryPath';
import { appearanceOfDirectory, appearanceOfKey } from '#vscode/shared/targets/keyAppearance';

describe('keyAppearance', () => {
  it('shows what a key is to Kubernetes', () => {
    for (const [key, icon, note] of [
      ['/registry/secrets/kube-system/token', 'key', 'secrets · kube-system'],
      ['/registry/pods/default/web', 'package', 'pods · default'],
      ['/registry/minions/worker-1', 'server', 'nodes'],
      ['/registry/deployments/default/web', 'layers', 'deployments.apps · default'],
    ] as const) {
      assert.deepEqual(appearanceOfKey(bytesFromText(key), registryPrefixes), { icon, note }, key);
    }
  });

  it('tells encrypted values and plaintext Secrets apart once they were read', () => {
    const look = (key: string, details: object) => {
      const { icon, color } = appearanceOfKey(bytesFromText(key), registryPrefixes, details);
      return [icon, color];
    };
    const secret = '/registry/secrets/shop/card';
    assert.deepEqual(look(secret, { encryptedBy: 'aescbc' }), ['lock', 'descriptionForeground']);
    assert.deepEqual(look(secret, { encryptedBy: 'kms', isDecrypted: true, createdAt: 1 }), [
      'lock',
      'descriptionForeground',
    ]);
    assert.deepEqual(look(secret, { isPlaintextSecret: true }), ['unlock', 'list.errorForeground']);
    assert.deepEqual(look('/registry/configmaps/shop/card', { createdAt: 1 }), ['settings', undefined]);
    assert.deepEqual(look('/registry/configmaps/shop/card', { encryptedBy: 'aesgcm' }), [
      'lock',
      'descriptionForeground',
    ]);
  });

  it('claims nothing about other keys', () => {
    for (const key of [
      bytesFromText('compact_rev_key'),
      bytesFromText('/registry/secrets/kube-system/'),
      bytesFromText('/config/secrets/kube-system/token'),
      Uint8Array.of(0xff, 0x00),
    ]) {
      assert.deepEqual(appearanceOfKey(key, registryPrefixes), { icon: 'symbol-key' });
    }
  });

  it('notes how kubectl calls a directory where that is another name', () => {
    assert.equal(appearanceOfDirectory(bytesFromText('/registry/minions/'), registryPrefixes).note, 'nodes');
    assert.equal(appearanceOfDirectory(bytesFromText('/registry/pods/'), registryPrefixes).note, undefined);
    assert.equal(appearanceOfDirectory(bytesFromText('/registry/pods/default/'), registryPrefixes).note, undefined);
    assert.equal(appearanceOfDirectory(bytesFromText('/'), registryPrefixes).note, undefined);
  });

  it('gives the directory of a resource the icon of its objects', () => {
    const icons = ['/registry/pods/', '/registry/minions/', '/registry/pods/default/', '/registry/', '/app/'];
    assert.deepEqual(
      icons.map(prefix => appearanceOfDirectory(bytesFromText(prefix), registryPrefixes).icon),
      ['package', 'server', 'file-directory', 'file-directory', 'file-directory'],
    );
  });
});
