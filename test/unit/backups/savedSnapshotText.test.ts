import assert from 'node:assert/strict';
import { ageText, type SavedResult, savedText } from '#capabilities/backups/save/savedSnapshotText';
import type { AuditReport } from '#core/encryption/auditReport';
import { memberFacts, statusFacts } from '#test/support/healthFacts';

const saved: SavedResult['saved'] = {
  path: '/backups/a.db',
  size: 38 * 1024 ** 2,
  checksum: '',
  digest: '00',
  status: { hash: 1, revision: 88_120n, totalKey: 41_203, keys: 41_203, totalSize: 38 * 1024 ** 2 - 32, version: '' },
};
const facts = 'Saved a.db: 41,203 keys at revision 88,120 (38 MiB). The digest is correct.';

function audit(total: number, plaintext: number, changes: Partial<AuditReport> = {}): AuditReport {
  const byProvider = [
    { provider: 'aescbc', version: 'v1', keyName: 'key2', count: total - plaintext, bytes: 0 },
    { provider: 'plaintext', count: plaintext, bytes: 0 },
  ].filter(({ count }) => count > 0);
  return {
    revision: 88_120n,
    moves: 0,
    total,
    plaintext,
    resources: [{ resource: 'secrets', total, byProvider, namespaces: [] }],
    findings: [],
    verdict: { status: 'mixed', severity: 'ok' },
    ...changes,
  };
}

describe('the result of a saved snapshot', () => {
  const textOf = (result: Partial<SavedResult>) => {
    const { sentence, detail, isWarning } = savedText({ saved, isQuorumLost: false, audit: audit(0, 0), ...result });
    return { text: `${sentence} ${detail}`.trim(), isWarning };
  };

  it('says how its Secrets are encrypted', () => {
    assert.deepEqual(textOf({}), { text: facts, isWarning: false });
    assert.deepEqual(textOf({ audit: undefined }), {
      text: `${facts} Its values could not be checked for plaintext. Store the file encrypted.`,
      isWarning: true,
    });
    assert.deepEqual(textOf({ audit: audit(312, 0) }), {
      text: `${facts} Labeled as encrypted with key2: 312 Secrets.`,
      isWarning: false,
    });
  });

  it('warns of Secrets in plaintext, also in older revisions', () => {
    assert.deepEqual(textOf({ audit: audit(9, 9) }), {
      text: `${facts} Plaintext: 9 Secrets. Store the file encrypted.`,
      isWarning: true,
    });
    const earlier = { resources: [{ resource: 'secrets', revisions: 0, freed: 1 }] };
    assert.match(textOf({ audit: audit(1, 0, { earlier }) }).text, /encrypted with key2: 1 Secret\. Older revisions/);
  });

  it('warns of what it cannot read, whatever its label says', () => {
    const corrupted = { provider: 'corrupted', count: 2, bytes: 0 } as const;
    const resources = [{ resource: 'secrets', total: 2, byProvider: [corrupted], namespaces: [] }];
    assert.match(textOf({ audit: audit(2, 0, { resources }) }).text, /correct\. Not readable: 2 Secrets\./);
    const unreadable = textOf({ audit: audit(3, 0, { unreadable: 3 }) });
    assert.match(unreadable.text, /correct\. Not readable: 3 Secrets\./);
    assert.equal(unreadable.isWarning, true);
  });

  it('warns if the member contradicts it, or had no quorum', () => {
    const doubtful = textOf({ saved: { ...saved, disagreement: { keys: 41_204 } } });
    assert.match(doubtful.text, /the member reports 41,204 keys at this revision/);
    assert.equal(doubtful.isWarning, true);
    assert.match(textOf({ isQuorumLost: true }).text, /Quorum is lost, so the latest writes can be missing\.$/);
  });
});

describe('the age of the data of a member without a quorum', () => {
  it('is its distance to the newest member that answers', () => {
    const newest = memberFacts(1n);
    const behind = memberFacts(2n, { status: statusFacts(2n, { raftAppliedIndex: 99_988n, leader: 0n }) });
    assert.equal(ageText(newest, newest), 'Applied index 100000, the newest of the members that answer.');
    assert.equal(
      ageText(behind, newest),
      'Applied index 99988, 12 behind the newest member that answers. It has no leader.',
    );
  });
});
