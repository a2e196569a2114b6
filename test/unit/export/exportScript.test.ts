import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { bytesFromText, emptyBytes } from '#core/base/bytes';
import { ExportScript } from '#core/inspection/internal/dumps/exportScript';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { skipOnWindows } from '#test/support/windows';

describe('an exported script', () => {
  it('has more commands than bash can run in one group @slow', function () {
    skipOnWindows(this, 'Windows has no bash');
    const script = new ExportScript(undefined);
    const keyValue = { value: emptyBytes, lease: 0n, createRevision: 1n, modRevision: 1n, version: 1n };
    const writes = Array.from({ length: 200_000 }, (_, index) =>
      script.formatWrite({ ...keyValue, key: bytesFromText(`/${index}`) }, undefined),
    );
    const file = join(temporaryFolder(), 'keys.sh');
    writeFileSync(file, script.header + writes.join('') + script.footer);
    const counting = 'count=0; etcdctl() { count=$((count + 1)); }; source "$0"; echo $count';
    assert.equal(execFileSync('bash', ['-c', counting, file], { encoding: 'utf8' }), '200000\n');
  });
});
