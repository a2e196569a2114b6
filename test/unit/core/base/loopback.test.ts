import assert from 'node:assert/strict';
import { isUnencrypted } from '#core/base/localAddresses';

describe('what crosses a network without TLS', () => {
  for (const url of [
    'http://10.0.0.1:2379',
    'http://127.0.0.1.example.com:2379',
    'http://localhost@10.0.0.1',
    'HTTP://etcd',
  ]) {
    it(`includes ${url}`, () => assert.equal(isUnencrypted(url), true));
  }
  for (const url of [
    'https://10.0.0.1:2379',
    'http://localhost:2379',
    'http://127.8.0.1',
    'http://[::1]:2379',
    'http://[::1]',
  ]) {
    it(`excludes ${url}`, () => assert.equal(isUnencrypted(url), false));
  }
});
