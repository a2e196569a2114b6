/**
 * Runs the commands in README.md and docs/. A page marks the others by a part of their text:
 * `<!-- not run by tests: --ssh, docker -->`.
 */

import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { cp, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { examples } from '#cli/help';
import { bytesFromText } from '#core/base/bytes';
import { keyText } from '#core/keyspace/keyText';
import { runCommandLine } from '#test/support/commandLine';
import { writeApplicationKeys } from '#test/support/demo/applicationKeys';
import { grantLease } from '#test/support/etcd/grantLease';
import { withEtcd } from '#test/support/etcd/withEtcd';
import { type StoredKey, storedKeys } from '#test/support/kubernetesA';
import { run } from '#test/support/processes';
import { repositoryRoot } from '#test/support/repositoryRoot';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { troubleSample } from '#test/support/troubleCases';

const names = [...examples.keys()];
const programs = /^(etcdscope|kubectl|etcdctl|etcdutl|npm|npx|docker|code|tar|ln|sha256sum|eval|gh) /;
const placeholders: Readonly<Record<string, string>> = {
  KEY: '/registry/deployments/shop/web',
  PREFIX: '/registry/pods/',
  NAME: 'shop',
  WORDS: 'web',
  TEXT: 'web',
  BACKUP: 'backup.db',
  FILE: 'backup.db',
  'PATH…': 'support-bundle.tar.gz',
  COMMAND: 'get',
  SYSTEM: 'systemd',
  ID: '694d77aa9e38260f',
  FROM: '/svc/a',
  TO: '/svc/b',
  ROLE: 'reader',
  USER: 'alice',
  'ns/NAME': 'ns/payments',
};

/** Returns the lines of shell blocks, and the commands in sentences and tables. The mere name of a command is none. */
function commandsOf(page: string): readonly string[] {
  const text = readFileSync(join(repositoryRoot, page), 'utf8');
  const marked = /<!-- not run by tests: (.*) -->/.exec(text)?.[1]?.split(', ') ?? [];
  const lines = [...text.matchAll(/```sh\n([^`]*)/g)].flatMap(([, block = '']) => block.split('\n'));
  const spans = Array.from(text.replaceAll(/```.*?```/gs, '').matchAll(/`([^`]+)`/g), ([, span = '']) =>
    page.endsWith('command-line.md') && names.some(name => span.startsWith(`${name} `)) ? `etcdscope ${span}` : span,
  ).filter(span => programs.test(span) && span.split(' ').length > 2);
  return [...lines, ...spans]
    .map(line => line.replace(/(#|\| jq).*/, '').trim())
    .filter(line => line !== '' && !marked.some(part => line.includes(part)));
}

describe('the commands in the documentation', () => {
  const inDocs = readdirSync(join(repositoryRoot, 'docs'), { recursive: true, encoding: 'utf8' });
  // The generated pages and the design texts quote commands, but tell nobody to run them.
  const pages = ['README.md', ...inDocs.map(name => join('docs', name))].filter(
    name => name.endsWith('.md') && !/design|(commands|causes|health-checks)\.md/.test(name),
  );
  const commands = pages.flatMap(page => commandsOf(page).map(line => ({ page, line })));

  it('are marked as not run if they are of other programs', () => {
    assert.deepEqual(
      commands.filter(({ line }) => !line.startsWith('etcdscope ')),
      [],
    );
  });

  it('work @slow', async function () {
    this.timeout(600_000);
    const folder = temporaryFolder();
    const at = (name: string) => join(folder, name);
    const failures: string[] = [];
    await withEtcd({}, async ({ etcd, open }) => {
      const store = await open();
      const isDeleted = ({ key }: StoredKey) => keyText(key).includes('/payments');
      for (const { key, value } of storedKeys().toSorted((a, b) => Number(isDeleted(b)) - Number(isDeleted(a)))) {
        await store.put(key, value);
      }
      for (const name of ['backup', 'yesterday', 'last-backup', 'last-night', 'now', 'monday', 'tuesday']) {
        await etcd.etcdctl(['snapshot', 'save', at(`${name}.db`)]);
      }
      await Promise.all(
        storedKeys()
          .filter(isDeleted)
          .map(({ key }) => store.delete(key)),
      );
      for (const name of ['member', 'etcd-copy', 'logs']) {
        await cp(etcd.members[0]?.dataDirectory ?? '', at(name), { recursive: true });
      }
      await run('tar', ['-czf', at('member.tgz'), '-C', at('member'), 'member']);
      for (const line of [
        'user add alice:word',
        'role add reader',
        'role grant-permission reader read /app/ --prefix',
        'user grant-role alice reader',
      ]) {
        await etcd.etcdctl(line.split(' '));
      }
      await grantLease(etcd.endpoints, BigInt(`0x${placeholders.ID}`));
      await store.put(bytesFromText('/svc/a'), bytesFromText('up'));
      await store.put(bytesFromText('/app/mode'), bytesFromText('idle'));
      await writeApplicationKeys(store);
      await cp(troubleSample, at('support-bundle.tar.gz'));
      const connections = ['prod', 'production', 'staging'].map(name => ({ name, endpoints: etcd.endpoints }));
      await writeFile(at('settings.json'), JSON.stringify({ 'etcdscope.connections': connections }));
      for (const { page, line } of commands) {
        const words = Array.from(
          line.matchAll(/'([^']*)'|\S+/g),
          ([word, quoted]) => quoted ?? placeholders[word] ?? word,
        ).slice(1);
        const isChange =
          /^etcdscope (put|import|copy|move|replace|revert|apply|delete|restore|access|free-space|defragment|sample|snapshot save|lease (grant|re\w+))( |$)/.test(
            line,
          );
        const timeLimit = words[0] === 'watch' || words[0] === 'load' ? ['--seconds=1'] : [];
        const withoutSeconds = words.filter(
          (word, at) => timeLimit.length === 0 || (!word.startsWith('--seconds') && words[at - 1] !== '--seconds'),
        );
        const added = isChange ? ['--dry-run'] : timeLimit;
        const { code, stdout, stderr } = await runCommandLine(
          [...withoutSeconds, ...added, '--settings=settings.json'],
          { ETCDCTL_ENDPOINTS: etcd.endpoints.join() },
          folder,
        );
        // A check that finds something ends with 1, after its report.
        if (code !== 0 && !(code === 1 && (stdout !== '' || line.includes('--out')))) {
          failures.push(`${page}: ${line}: ${code} ${stderr}`);
        }
      }
    });
    assert.deepEqual(failures, []);
  });
});
