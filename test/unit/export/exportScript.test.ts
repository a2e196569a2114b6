import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { bytesFromText, emptyBytes } from '#core/base/bytes';
import { ExportScript } from '#core/inspection/internal/dumps/exportScript';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { skipOnWindows } from '#test/support/windows';

describe('an exported script', () => {
  it('fails after its writes if it lacks keys', function () {
    skipOnWindows(this, 'Windows has no bash');
    const script = new ExportScript(undefined);
    const { status, stderr } = spawnSync('bash', { input: script.header + script.formatEnd(true), encoding: 'utf8' });
    assert.match(`${status} ${stderr}`, /^1 This script lacks keys/);
  });

  it('has more commands than bash can run in one group @slow', function () {
    skipOnWindows(this, 'Windows has no bash');
    const script = new ExportScript(undefined);
    const keyValue = { value: emptyBytes, lease: 0n, createRevision: 1n, modRevision: 1n, version: 1n };
    const writes = Array.from({ length: 200_000 }, (_, index) =>
      script.formatWrite({ ...keyValue, key: bytesFromText(`/${index}`) }, undefined),
    );
    const file = join(temporaryFolder(), 'keys.sh');
    writeFileSync(file, script.header + writes.join('') + script.formatEnd(false));
    // The check for leases would start a process for each key.
    const counting = 'OVERWRITE_LEASED=1; count=0; etcdctl() { count=$((count + 1)); }; source "$0"; echo $count';
    assert.equal(execFileSync('bash', ['-c', counting, file], { encoding: 'utf8' }), '200000\n');
  });
});
