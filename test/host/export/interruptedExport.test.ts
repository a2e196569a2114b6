import assert from 'node:assert/strict';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { removeLeftPartialFiles } from '#core/base/partialFiles';
import { startWork } from '#test/support/startWork';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { cleanUp } from '#vscode/shared/earlierWindows';
import { Log } from '#vscode/shared/log';
import { scriptDialogs } from '../scriptedDialogs';
import { startTestCluster, type TestCluster } from '../testCluster';

describe('an export that was interrupted with its window', function () {
  this.timeout(60_000);
  let cluster: TestCluster;
  let folder: string;
  before(async () => {
    cluster = await startTestCluster();
    folder = temporaryFolder();
  });
  after(async () => {
    await cluster?.stop();
  });

  it('is reported once by a later window, with the name of its file', async () => {
    const file = join(folder, 'keys.jsonl');
    const { kill } = await startWork('file', { endpoint: cluster.etcd.endpoints[0] ?? '', path: file });
    await kill();
    const message = new Promise<string>(resolve => scriptDialogs({ warning: async (text: string) => resolve(text) }));

    await cleanUp(new Log(), folder, folder);
    assert.equal(
      await message,
      `Writing '${file}' was interrupted when its window ended. Nothing was saved: any file with this name is an older one.`,
    );
    assert.deepEqual(await readdir(folder), []);
    assert.deepEqual(await removeLeftPartialFiles(), [], 'the next window has nothing to report');
  });
});
