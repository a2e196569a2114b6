import assert from 'node:assert/strict';
import { earlierVerdict } from '#capabilities/encryption/audit/auditTabView';
import { bytesFromText } from '#core/base/bytes';
import { auditOf, savedAudit } from '#vscode/encryption/audit/savedAudit';

const request = {
  connectionId: 'a',
  prefixes: [bytesFromText('/registry/secrets/'), bytesFromText('/registry/configmaps/')],
  registries: { found: ['/registry'], isComplete: false },
};

describe('what the tab of an audit keeps', () => {
  it('is what was audited, without the configuration', () => {
    const kept = savedAudit({ ...request, configurationFile: '/etc/kubernetes/encryption.yaml' });
    assert.ok(!JSON.stringify(kept).includes('encryption.yaml'));
    assert.deepEqual(auditOf(JSON.parse(JSON.stringify(kept))), request);
  });

  it('is refused if it is anything else', () => {
    for (const hostile of [
      undefined,
      {},
      { ...request, prefixes: ['no path'] },
      { ...request, prefixes: Array(1000).fill('/a') },
      { ...request, prefixes: [`/${'a'.repeat(5000)}`] },
    ]) {
      assert.equal(auditOf(hostile), undefined);
    }
  });

  it('shows an earlier result with its time, and a good one not as good', () => {
    const verdict = { level: 'good', sentence: 'All 3 Secrets are encrypted.', summary: 'encrypted', at: 0 } as const;
    const { level, sentence, detail } = earlierVerdict(verdict);
    assert.equal(level, 'information');
    assert.match(sentence, /^Result of .*19(69|70).*: All 3 Secrets are encrypted\.$/);
    assert.match(detail, /Run the audit again/);
    assert.equal(earlierVerdict({ ...verdict, level: 'bad' }).level, 'bad');
  });
});
