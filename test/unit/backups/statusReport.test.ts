import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { statusReport } from '#capabilities/backups/status/statusReport';
import { describeSnapshot } from '#core/snapshot/openSnapshot';
import type { SnapshotDescription } from '#core/snapshot/snapshotDescription';
import { markdownOfReport } from '#report/writers/reportMarkdown';
import { repositoryRoot } from '#test/support/repositoryRoot';
import { temporaryFolder } from '#test/support/temporaryFolder';

const packed = join(repositoryRoot, 'test/fixtures/kubernetes-a/snapshot.db.gz');
const subject = { name: 'snapshot.db', path: '/backups/snapshot.db', isChanged: false };

describe('the status of a snapshot in words', () => {
  let description: SnapshotDescription;

  before(async () => {
    const directory = temporaryFolder();
    const path = join(directory, 'snapshot.db');
    await writeFile(path, gunzipSync(readFileSync(packed)));
    description = await describeSnapshot(path);
  });

  const textOf = (changes: Partial<SnapshotDescription> = {}, isChanged = false) =>
    markdownOfReport(statusReport({ ...subject, isChanged }, { ...description, ...changes })).replaceAll(/\\/g, '');

  it('reports what etcdutl reports', () => {
    const text = textOf();
    assert.match(text, /\| Hash \| `a5e077f4` \(2782951412\) \|/);
    assert.match(text, /\| Revision \| 1,460 \|/);
    assert.match(text, /\| Total keys \| 707 \|/);
    assert.match(text, /\| Total size \| 3\.59 MiB \(3,768,320 bytes\) \|/);
    assert.match(text, /\| Version \| none \(etcd before 3\.6\) \|/);
  });

  it('says whether the file is what was saved', () => {
    assert.match(textOf(), /✓ The snapshot is intact[\s\S]*707 keys at revision 1,460[\s\S]*digest matches/);
    assert.match(textOf({ digest: 'absent' }), /It has no digest[\s\S]*--skip-hash-check/);
    assert.match(textOf({ digest: 'wrong' }), /✕ Changed after it was saved[\s\S]*digest is wrong/);
    assert.match(
      textOf({ extraBytes: 512 }),
      /✕ [\s\S]*The file has 512 bytes after its end[\s\S]*matches its SHA-256/,
    );
    const extended = textOf({ digest: 'absent', extraBytes: 2048 });
    assert.match(extended, /The file has 2 KiB \(2,048 bytes\) after its end/);
    const damage: SnapshotDescription['damage'] = { unreadablePages: 3, firstPages: [{ page: 7, reason: 'badCount' }] };
    assert.match(
      textOf({ damage }),
      /✕ Corrupted: 3 pages are unreadable[\s\S]*including page 7 \(it lists more entries than fit\)/,
    );
    const cut = textOf({ damage, digest: 'absent', fileSize: 2_000_000 });
    assert.match(cut, /✕ Incomplete: [\s\S]*it has 1\.91 MiB \(2,000,000 bytes\) of 3\.59 MiB \(3,768,320 bytes\)/);
    assert.doesNotMatch(cut, /skip-hash-check|Open the file|As reported by `etcdutl/);
    assert.match(textOf({ validMetaPages: 1 }), /One of the two meta pages is corrupted/);
    assert.match(textOf({}, true), /has changed since it was opened/);
  });

  it('offers no audit of Secrets for a snapshot without Kubernetes', () => {
    const offersAudit = (hasKubernetes: boolean | undefined) =>
      statusReport({ ...subject, hasKubernetes }, description).actions.some(({ id }) => id === 'auditEncryption');
    assert.deepEqual([true, undefined, false].map(offersAudit), [true, true, false]);
  });

  it('names users and roles, and keeps what they are called from being Markdown', () => {
    const changes = { users: ['root', '[a](command:x)|'], roles: ['`admin`'], isAuthEnabled: true };
    const text = markdownOfReport(statusReport(subject, { ...description, ...changes }));
    assert.match(text, /\| Users \| `root`, `\[a\]\(command:x\)\\\|` \|/);
    assert.match(text, /\| Roles \| `` `admin` `` \|/);
    assert.match(text, /\| Authentication \| on, at revision 1 \|/);
  });

  it('ends with many', () => {
    const leases = Array.from({ length: 10_000 }, (_, index) => ({ id: BigInt(index), timeToLive: 1n, remaining: 0n }));
    const clientUrls = Array.from({ length: 5000 }, () => 'x'.repeat(1000));
    const members = Array.from({ length: 60 }, () => ({ id: 1n, peerUrls: [], clientUrls, isLearner: false }));
    assert.ok(textOf({ members }).length < 1_000_000);
    const text = textOf({ leases, users: Array.from({ length: 5000 }, (_, index) => `user-${index}`) });
    assert.match(text, /\| Leases \| 10,000: `0 \(TTL 1 s\)`/);
    assert.ok(text.length < 20_000, String(text.length));
  });
});
