import assert from 'node:assert/strict';
import { gzipSync } from 'node:zlib';
import type { RunContext } from '#capabilities/capability';
import { Concealer } from '#capabilities/concealer';
import { ConcealedValues } from '#capabilities/search/concealedValues';
import { bytesFromText } from '#core/base/bytes';
import { prefixRange } from '#core/base/keyRange';
import { useProcessors } from '#core/base/processors';
import { minKeysOfThread } from '#core/inspection/valueMapper';
import { registryPrefixes } from '#core/kubernetes/registryPath';
import { storedKeys } from '#test/support/kubernetesA';
import { MemoryReader } from '#test/support/memoryReader';

class CountingConcealer extends Concealer {
  ownValues = 0;

  override conceal(...args: Parameters<Concealer['conceal']>) {
    this.ownValues++;
    return super.conceal(...args);
  }
}

describe('the values that a large search of an agent reads', () => {
  before(() => useProcessors(3));
  after(() => useProcessors(undefined));

  const reader = new MemoryReader();
  // They sort last, and the calling thread takes the first values.
  reader.put(
    ...storedKeys()
      .filter((_, index) => index % 6 === 0)
      .map(({ key, value }) => [key, value] as const),
    ['/z/encrypted', bytesFromText('k8s:enc:aescbc:v1:key1:0123456789abcdef')],
    ['/z/packed', gzipSync('{"password":"packed-swordfish"}')],
    ['/z/yaml', bytesFromText('user: app\npassword: plain-swordfish\n')],
  );

  async function readAll(expectedKeys: number) {
    const concealer = new CountingConcealer(registryPrefixes);
    const concealed = new ConcealedValues(concealer, {} as RunContext, Number.POSITIVE_INFINITY);
    try {
      concealed.expect(expectedKeys);
      const { keyValues } = await concealed.wrap(reader).range(prefixRange(bytesFromText('/')));
      concealed.noteSearched(keyValues);
      const sections = [{ title: '', items: [['copies: plain-swordfish packed-swordfish']] }];
      const verdict = { level: 'information', sentence: '', detail: '' } as const;
      const answer = concealer.answer({ title: '', facts: [], verdict, sections, actions: [] }, {});
      const values = keyValues.map(({ value }) => Buffer.from(value).toString('latin1'));
      return { shown: { values, hiddenKeys: concealed.hiddenKeys, answer }, ownValues: concealer.ownValues };
    } finally {
      concealed.close();
    }
  }

  it('are hidden by other threads in the same way, and so are their copies in the answer', async () => {
    const alone = await readAll(0);
    const together = await readAll(2 * minKeysOfThread);
    assert.deepEqual(together.shown, alone.shown);
    assert.doesNotMatch(JSON.stringify(together.shown), /swordfish/);
    assert.ok(together.ownValues < alone.ownValues / 2, `${together.ownValues} values in this thread`);
  });
});
