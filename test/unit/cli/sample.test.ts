import assert from 'node:assert/strict';
import { join } from 'node:path';
import { runCommandLine } from '#test/support/commandLine';
import { temporaryFolder } from '#test/support/temporaryFolder';

describe('the sample of the command line', function () {
  this.timeout(120_000);
  let folder: string;
  let advice: string;
  const run = (line: string) => runCommandLine(line.split(' '), { COLUMNS: '80' }, folder);
  before(async () => {
    folder = join(temporaryFolder(), 'sample');
    advice = (await runCommandLine(['sample', folder])).stdout;
  });

  it('answers the commands that it suggests, and replaces no folder', async () => {
    const lines = Array.from(advice.matchAll(/^ {2}etcdscope (.*)$/gm), ([, line = '']) => line);
    assert.equal(lines.length, 4);
    for (const line of lines) {
      const { code, stdout } = await run(line);
      assert.ok(code !== 2 && stdout !== '', line);
    }
    assert.match((await runCommandLine(['sample', folder])).stderr, /already exists/);
  });

  for (const line of [
    'space --snapshot backup.db',
    'audit --snapshot backup.db',
    'search nginx --in values --snapshot backup.db',
    'why deploy/web -n shop --snapshot backup.db',
    'snapshot status backup.db',
    'history --wal member.tgz',
    'blame deploy/web -n shop --wal member.tgz',
    'changes --since 30m --wal member.tgz',
    'diff --since 500 --wal member.tgz',
    'diagnose etcd-logs.tar.gz',
  ]) {
    it(`fits one screen, with its answer first and all its warnings: ${line}`, async () => {
      const brief = await run(line);
      const whole = await run(`${line} --all`);
      const lines = brief.stdout.trimEnd().split('\n');
      assert.ok(lines.length <= 24 && /^[✓▲✕•] /.test(brief.stdout), brief.stdout);
      assert.match(brief.stdout, /add\s--(all|skip|limit)/);
      assert.ok(whole.stdout.length > brief.stdout.length);
      const warnings = (text: string) => text.match(/^ *[▲✕] .*/gm) ?? [];
      assert.deepEqual([brief.code, warnings(brief.stdout)], [whole.code, warnings(whole.stdout)]);
    });
  }

  it('ends a search with 0 if it has found something, and names what it has skipped', async () => {
    for (const output of ['table', 'name']) {
      const { code, stderr } = await run(`search nginx --in values --snapshot backup.db -o ${output}`);
      assert.deepEqual([code, stderr], [0, '21 values are encrypted and were not searched.\n']);
    }
    assert.equal((await run('search nowhere-to-be-found --in values --snapshot backup.db')).code, 1);
  });

  it('completes types, namespaces and the commands of etcdctl', async () => {
    const complete = async (line: string) => (await run(`complete --snapshot backup.db ${line}`)).stdout.split('\n');
    assert.ok((await complete('get dep')).includes('deployments'));
    assert.deepEqual(await complete('get widg'), ['widgets.lab.example.com', '']);
    assert.deepEqual(await complete('get pods -n sh'), ['shop', '']);
    assert.deepEqual(await complete('-n shop del /con'), ['/config/', '']);
    assert.deepEqual(await complete('lease k'), ['keep-alive', '']);
  });
});
