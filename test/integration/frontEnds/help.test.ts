import assert from 'node:assert/strict';
import { cp, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { capabilities, capabilityNames } from '#capabilities/index';
import { examples } from '#cli/help';
import { presentItems } from '#core/base/collections';
import { openEtcd } from '#core/etcd/openEtcd';
import { ended, runCommandLine, startCommandLine } from '#test/support/commandLine';
import { grantLease } from '#test/support/etcd/grantLease';
import { startEtcd } from '#test/support/etcd/startEtcd';
import { putStoredKeys } from '#test/support/kubernetesA';
import { repositoryRoot } from '#test/support/repositoryRoot';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { troubleSample } from '#test/support/troubleCases';

describe('the help of the command line', () => {
  it('fits one screen, and has two examples for each command', async () => {
    const lines = (await runCommandLine(['--help'])).stdout.trimEnd().split('\n');
    assert.ok(lines.length <= 24 && lines.every(line => line.length <= 80), lines.join('\n'));
    assert.deepEqual(
      capabilityNames.filter(name => (examples.get(name)?.length ?? 0) < 2),
      [],
    );
    const { stdout } = await runCommandLine(['snapshot', 'save', '--help']);
    assert.match(stdout, /--overwrite.+Examples:\n {2}etcdscope snapshot save .+--endpoints/s);
  });

  it('has examples that work, and whose JSON has no times as numbers @slow', async function () {
    this.timeout(600_000);
    const folder = temporaryFolder();
    const etcd = await startEtcd({ members: 3 });
    const variables = {
      ETCDCTL_ENDPOINTS: etcd.endpoints.join(),
      ETCDSCOPE_NEW_PASSWORD: 'a-password',
      EDITOR: 'true',
    };
    const run = (...words: readonly string[]) => runCommandLine(words, variables, folder);
    // In a process that is used again, an earlier command can have loaded what this one forgets to load.
    const runInNewProcess = (...words: readonly string[]) => {
      const child = startCommandLine(words, variables, folder);
      child.stdin.end();
      return ended(child);
    };
    try {
      const store = await openEtcd({ endpoints: etcd.endpoints });
      await putStoredKeys(store).finally(() => store.close());
      await cp(troubleSample, join(folder, 'etcd-logs.tar.gz'));
      await cp(join(repositoryRoot, 'test/fixtures/incidents/bad-rollout.tar.gz'), join(folder, 'member.tgz'));
      const connections = [{ name: 'lab', endpoints: etcd.endpoints }];
      await writeFile(join(folder, 'settings.json'), JSON.stringify({ 'etcdscope.connections': connections }));
      await run('put', '/app/config', 'off', '--yes');
      await grantLease(etcd.endpoints, 0x694d77aa9e38260fn);
      await run('snapshot', 'save', 'backup.db');
      await run('export', '/app/', '--out', 'keys.jsonl');
      await run('export', '/app/', '--to-folder', 'config');
      await run('get', 'deploy/web', '--out', 'web.yaml');
      await run('get', 'deploy/web', '-o', 'raw', '--out', 'value.bin');
      const failures: string[] = [];
      for (const [name, all] of examples) {
        // test/nodes runs those that require real nodes.
        const lines = all.filter(line => !line.includes('--ssh'));
        if (name === 'member promote') {
          await etcd.addLearner();
        }
        const capability = capabilityNames.find(each => each === name);
        const hasJson = capability && (await capabilities[capability]()).effect === 'reads';
        // The addresses of new members lead nowhere, and a watch has no end.
        const timeLimit = name === 'watch' ? ['--seconds=1'] : [];
        const added = /^member (add|update|remove)/.test(name) ? ['--dry-run'] : timeLimit;
        const settings = name === 'mcp' ? ['--settings=settings.json'] : [];
        const asJson = `${lines[0]?.replace(/ --out \S+/, '')} -o json`;
        for (const line of presentItems([...lines, hasJson && asJson])) {
          const words = Array.from(line.matchAll(/'([^']*)'|\S+/g), ([word, quoted]) => quoted ?? word).slice(1);
          const { code, stdout, stderr } = await (line === lines[0] ? runInNewProcess : run)(
            ...words,
            ...added,
            ...settings,
          );
          const [time] = /"(?:time|from|to|since|\w+(?:At|Time|Since|After|Before))": 1\d{12}\b/.exec(stdout) ?? [];
          // A check that finds something ends with 1, after its report.
          if (time || (code !== 0 && !(code === 1 && (stdout !== '' || line.includes('--out'))))) {
            failures.push(`${line}: ${time ?? `${code} ${stderr} ${stdout.slice(0, 400)}`}`);
          }
        }
      }
      assert.deepEqual(failures, []);
    } finally {
      await etcd.stop();
    }
  });
});
