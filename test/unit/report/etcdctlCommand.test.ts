import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { shellWord } from '#core/base/shellQuoting';
import { etcdctlCommand } from '#report/etcdctlCommand';
import { runInPowerShell } from '#test/support/powerShell';
import { seededRandom } from '#test/support/seededRandom';
import { skipOnWindows } from '#test/support/windows';

const parts = [..."'’‛“&|<>^$`\\!%;() a-{ö"];
const random = seededRandom(35);
const hostile = Array.from({ length: 3000 }, () =>
  Array.from({ length: 1 + random.below(8) }, () => random.pick(parts)).join(''),
);

describe('words in the commands of reports', () => {
  it('reach a program as they are from a POSIX shell', function () {
    skipOnWindows(this, 'Windows has no POSIX shell');
    const script = hostile.map(text => `printf '%s\\n' ${shellWord(text)}`).join('\n');
    assert.deepEqual(execFileSync('sh', { input: script, encoding: 'utf8' }).split('\n').slice(0, -1), hostile);
  });

  it('run nothing in PowerShell and cmd', () => {
    for (const text of [...hostile, 'x " --force-new-cluster "', "x'; calc; '"]) {
      const command = `etcd --name=${shellWord(text)}`;
      const expected = ['etcd', `--name=${text.replaceAll('"', '\uFFFD')}`];
      assert.deepEqual(runInPowerShell(command, { escapesQuotes: true }).arguments, expected, command);
      assert.equal(runInPowerShell(command).arguments.length, 2, command);
      // cmd only knows double quotes.
      assert.doesNotMatch(command.replaceAll(/"[^"]*"/g, ''), /["&|<>^]/, command);
    }
  });

  it('are written without quotes where they need none', () => {
    const reached = { endpoints: ['https://a:1', 'https://b:1'], tls: { caFile: 'C:\\etcd\\ca.crt' } };
    assert.equal(
      etcdctlCommand(['alarm', 'list'], reached),
      'etcdctl --endpoints=https://a:1,https://b:1 --cacert=C:/etcd/ca.crt alarm list',
    );
  });
});
