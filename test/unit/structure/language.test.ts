import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from '#test/support/repositoryRoot';

/** Words that the texts of this extension once used for what etcd, Kubernetes and VS Code have other words for. */
const rejected =
  /\b(tells?|told|go(es)? on|went on|by itself|c[ao]me about|bears?|meanwhile|damaged|any more|by now|the past|stands? (in|for|there))\b/i;

/** The text of a call of `l10n.t`, in quotes of any kind. */
const localized = /\bt\(\s*(?:'((?:[^'\\]|\\.)*)'|"((?:[^"\\]|\\.)*)"|`([^`]*)`)/g;

function textsOf(folder: string): readonly string[] {
  return readdirSync(join(repositoryRoot, folder), { recursive: true, encoding: 'utf8' })
    .filter(name => name.endsWith('.ts'))
    .flatMap(name => {
      const source = readFileSync(join(repositoryRoot, folder, name), 'utf8');
      return [...source.matchAll(localized)].map(([, single, double, template]) => single ?? double ?? template ?? '');
    });
}

describe('the texts that users read', () => {
  it('use the words of etcd, Kubernetes and VS Code', () => {
    const manifest: Record<string, string> = JSON.parse(readFileSync(join(repositoryRoot, 'package.nls.json'), 'utf8'));
    const texts = [...textsOf('src'), ...textsOf('media'), ...Object.values(manifest)];
    assert.ok(texts.length > 1000, `only ${texts.length} texts were found`);
    assert.deepEqual(
      texts.filter(text => rejected.test(text)),
      [],
    );
  });
});
