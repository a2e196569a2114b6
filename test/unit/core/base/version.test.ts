import assert from 'node:assert/strict';
import { isAtLeast, minorNumberOf, minorReleaseOf, parseVersion } from '#core/base/version';
import { hasReliableProgress } from '#core/etcd/internal/watch/watchStream';
import { parseEtcdRelease } from '#core/health/etcdReleases';

describe('a version', () => {
  it('can have a prefix, and the suffix of a distribution', () => {
    for (const text of ['3.5.21', 'v3.5.21', '3.5.21-k3s1', 'v3.5.21+rke2r1']) {
      assert.deepEqual(parseVersion(text), { major: 3, minor: 5, patch: 21 }, text);
      assert.deepEqual([minorNumberOf(text), minorReleaseOf(text)], [5, '3.5'], text);
    }
  });

  it('gets no patch release that it does not name', () => {
    assert.deepEqual(parseVersion('3.5'), { major: 3, minor: 5, patch: undefined });
    assert.equal(parseEtcdRelease('3.5'), undefined);
  });

  it('is not new enough for anything if it is unknown', () => {
    for (const text of [undefined, '', '3', 'not_decided', '3.x', '3.5.21; reboot']) {
      assert.deepEqual([parseVersion(text), isAtLeast(text, 0, 0)], [undefined, false], text);
    }
  });

  it('is compared by its numbers', () => {
    const versions = ['2.9.99', '3.3.40', '3.4.30', '3.4.31', '3.5.2', '3.5.12', '3.5.13', '3.6.0', '3.10.0', '4.0.0'];
    assert.deepEqual(versions.filter(hasReliableProgress), ['3.4.31', '3.5.13', '3.6.0', '3.10.0', '4.0.0']);
  });
});
