import assert from 'node:assert/strict';
import { appendFile, mkdir, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { eventually } from '#test/support/eventually';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { watchFile } from '#vscode/shared/watchFile';

describe('a watched file', () => {
  it('is reported when it is created in new folders, changed and removed, but not while it is missing', async () => {
    const folder = temporaryFolder();
    const path = join(folder, 'shop/v1/order.proto');
    let reports = 0;
    const watcher = watchFile(path, () => reports++);
    const reported = async (what: string, change: () => Promise<void>) => {
      const before = reports;
      await change();
      await eventually(what, () => reports > before);
    };
    try {
      await sleep(100);
      assert.equal(reports, 0);
      await mkdir(dirname(path), { recursive: true });
      await reported('the creation', () => appendFile(path, 'a'));
      await reported('the change', () => appendFile(path, 'b'));
      await reported('the removal', () => rm(path));
    } finally {
      watcher.dispose();
    }
  });
});
