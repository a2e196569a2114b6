import assert from 'node:assert/strict';
import { createEncryptionConfiguration } from '#core/encryption/createEncryptionConfiguration';
import { parseEncryptionConfiguration } from '#core/encryption/parseEncryptionConfiguration';
import { nextRolloutFile, rolloutStage } from '#core/encryption/rolloutStage';

describe('the files of a rollout', () => {
  const plugin = { name: 'vault', endpoint: 'unix:///run/kms.sock' };
  const first = createEncryptionConfiguration({ resources: ['secrets'], provider: 'aescbc', keyName: 'old' });
  const previous = parseEncryptionConfiguration(first.text);

  it('follow one another: read, write, only', () => {
    for (const provider of ['aescbc', 'secretbox', plugin] as const) {
      const { firstText, text, keyName } = createEncryptionConfiguration({ previous, provider });
      const read = parseEncryptionConfiguration(firstText);
      assert.equal(rolloutStage(read, keyName), 'read');
      assert.equal(nextRolloutFile(read, keyName), text);
      const write = parseEncryptionConfiguration(text);
      assert.equal(rolloutStage(write, keyName), 'write');
      const only = parseEncryptionConfiguration(nextRolloutFile(write, keyName));
      assert.equal(rolloutStage(only, keyName), 'only');
      assert.deepEqual(
        only.entries.map(({ providers }) => providers.map(each => ('keys' in each ? each.keys.length : each.kind))),
        [[typeof provider === 'string' ? 1 : 'kms']],
      );
      assert.equal(rolloutStage(only, 'old'), undefined);
    }
  });

  it('begin with identity in a cluster without encryption', () => {
    const read = parseEncryptionConfiguration(first.firstText);
    assert.equal(rolloutStage(read, 'old'), 'read');
    assert.equal(nextRolloutFile(read, 'old'), first.text);
  });

  it('find a plugin that has a number for each entry', () => {
    const two = parseEncryptionConfiguration(
      `${first.text}  - resources:\n      - configmaps\n    providers:\n      - identity: {}\n`,
    );
    const { firstText, text } = createEncryptionConfiguration({ previous: two, provider: plugin });
    const read = parseEncryptionConfiguration(firstText);
    assert.equal(nextRolloutFile(read, 'vault'), text);
    const only = parseEncryptionConfiguration(nextRolloutFile(parseEncryptionConfiguration(text), 'vault'));
    assert.deepEqual(
      only.entries.map(({ providers }) => providers.map(each => (each.kind === 'kms' ? each.name : each.kind))),
      [['vault'], ['vault-2']],
    );
  });

  it('do not take a plugin for the new one because of its name', () => {
    const [one, two] = ['vault-1', 'vault-2'].map(name => ({ name, endpoint: `unix:///run/${name}.sock` }));
    const before = parseEncryptionConfiguration(createEncryptionConfiguration({ provider: one ?? plugin }).text);
    const { firstText } = createEncryptionConfiguration({ previous: before, provider: two ?? plugin });
    assert.equal(rolloutStage(parseEncryptionConfiguration(firstText), 'vault-2'), 'read');
  });

  it('end with nothing but the new key for a resource that several entries name', () => {
    const { text } = createEncryptionConfiguration({ previous, provider: 'aescbc', keyName: 'new' });
    const twice = parseEncryptionConfiguration(
      `${text}  - resources:\n      - secrets\n      - configmaps\n    providers:\n      - identity: {}\n`,
    );
    const { entries } = parseEncryptionConfiguration(nextRolloutFile(twice, 'new'));
    assert.deepEqual(
      entries.map(({ resources, providers }) => [resources.join(), providers.map(({ kind }) => kind).join()]),
      [
        ['secrets', 'aescbc'],
        ['configmaps', 'identity'],
      ],
    );
  });
});
