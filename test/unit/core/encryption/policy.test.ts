import assert from 'node:assert/strict';
import { bytesFromText } from '#core/base/bytes';
import { auditEncryption } from '#core/encryption/auditEncryption';
import { createEncryptionConfiguration } from '#core/encryption/createEncryptionConfiguration';
import { encryptAtRest } from '#core/encryption/encryptAtRest';
import type { EncryptionPolicy } from '#core/encryption/encryptionPolicy';
import { policyPrefixes } from '#core/encryption/encryptionPolicy';
import { parseEncryptionConfiguration } from '#core/encryption/parseEncryptionConfiguration';
import { MemoryReader } from '#test/support/memoryReader';

const plaintext = bytesFromText('{"kind":"Secret","apiVersion":"v1"}');

/** A value as an API server stores it that encrypts everything with a provider. */
const encrypted = (key: string, provider: 'aescbc' | 'secretbox') =>
  encryptAtRest(
    bytesFromText(key),
    plaintext,
    parseEncryptionConfiguration(createEncryptionConfiguration({ provider, resources: ['*.*'] }).text),
  ).value;

describe('a policy for encryption at rest', () => {
  const reader = new MemoryReader();
  const store = (key: string, provider?: 'aescbc' | 'secretbox') =>
    reader.put([key, provider ? encrypted(key, provider) : plaintext]);
  store('/registry/secrets/shop/db', 'secretbox');
  store('/registry/secrets/shop/web', 'aescbc');
  store('/registry/configmaps/shop/web');
  store('/registry/deployments/shop/web', 'secretbox');
  store('/registry/masterleases/10.0.0.1');

  const check = async (policy: EncryptionPolicy) => {
    const { prefixes, registries } = await policyPrefixes(reader, policy, { found: ['/registry'], isComplete: true });
    const report = await auditEncryption(reader, { policy, prefixes, registries });
    const rules = report.policy?.rules.map(({ resource, total, violations }) => [resource, total, violations]);
    return { isMet: report.policy?.isMet, rules, severity: report.verdict.severity };
  };

  it('is met by every provider that it permits, and by no other', async () => {
    assert.deepEqual(await check({ secrets: [] }), { isMet: true, rules: [['secrets', 2, 0]], severity: 'ok' });
    assert.equal((await check({ secrets: ['aescbc', 'secretbox v1'] })).isMet, true);
    assert.deepEqual(await check({ secrets: ['secretbox'] }), {
      isMet: false,
      rules: [['secrets', 2, 1]],
      severity: 'critical',
    });
    assert.equal((await check({ configmaps: [] })).isMet, false);
  });

  it('applies the most specific name, and no wildcard to what API servers never encrypt', async () => {
    assert.deepEqual((await check({ '*.*': [], configmaps: ['kms v2'], '*.apps': ['secretbox'] })).rules, [
      ['*.*', 2, 0],
      ['configmaps', 1, 1],
      ['*.apps', 1, 0],
    ]);
  });

  it('is not met if the resource of one of many API servers was not audited', async () => {
    const several = new MemoryReader();
    for (const key of ['/a/secrets/shop/db', '/c/secrets/shop/db']) {
      several.put([key, encrypted(key, 'secretbox')]);
    }
    several.put(['/b/configmaps/shop/web', plaintext], ['/b/secrets/shop/db', plaintext]);
    const prefixes = ['/a/secrets/', '/b/configmaps/', '/c/secrets/'];
    const registries = { found: ['/a', '/b', '/c'], isComplete: true };
    const { policy } = await auditEncryption(several, { policy: { secrets: [] }, prefixes, registries });
    assert.deepEqual([policy?.isMet, policy?.isViolated], [false, false]);
  });

  it('is neither met nor violated if keys can be missing', async () => {
    const incomplete = Object.assign(new MemoryReader(), { isIncomplete: true });
    const key = '/registry/secrets/shop/db';
    incomplete.put([key, encrypted(key, 'secretbox')]);
    const { policy } = await auditEncryption(incomplete, { policy: { secrets: [] } });
    assert.deepEqual([policy?.isMet, policy?.isViolated], [false, false]);
  });

  it('is not met by what was not audited', async () => {
    const report = await auditEncryption(reader, {
      policy: { secrets: [], 'deployments.apps': [] },
      prefixes: ['/registry/secrets/shop/'],
    });
    assert.equal(report.policy?.isMet, false);
    assert.deepEqual(
      report.policy?.rules.map(({ violations, isComplete }) => [violations, isComplete]),
      [
        [0, false],
        [0, false],
      ],
    );
  });
});
