import assert from 'node:assert/strict';
import { createWindowHost } from '#vscode/shared/runInWindow';
import type { Services } from '#vscode/shared/services';
import { answering, scriptDialogs } from '../scriptedDialogs';

describe('the new password of a user', () => {
  /** Only asks, and connects to nothing. */
  function askFor(endpoint: string): Promise<string | undefined> {
    scriptDialogs({ input: 'typed' });
    const host = createWindowHost({} as Services, new AbortController().signal);
    return host.askNewPassword('ann', { id: 'app', name: 'App', endpoints: [endpoint] });
  }

  it('requires a confirmation only for a different machine without TLS', async function () {
    const declined = await answering(this, [undefined], () => askFor('http://app.test:2379'));
    assert.match(declined.dialogs[0]?.message ?? '', /password of user ann without encryption to http:\/\/app\.test/);
    assert.equal(declined.result, undefined);
    assert.equal((await answering(this, ['Send Password'], () => askFor('http://app.test:2379'))).result, 'typed');
    for (const endpoint of ['https://app.test:2379', 'http://127.0.0.1:2379']) {
      assert.deepEqual(await answering(this, [], () => askFor(endpoint)), { result: 'typed', dialogs: [] });
    }
  });
});
