import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { repositoryRoot } from '#test/support/repositoryRoot';

/** What a folder exports, and where a feature begins. */
const everywhere: ReadonlySet<string> = new Set(['index.ts', 'register.ts']);

describe('source files', () => {
  it('have names of their own, so that a search for one finds it', () => {
    const names = ['src', 'media']
      .flatMap(folder => readdirSync(join(repositoryRoot, folder), { recursive: true, encoding: 'utf8' }))
      .filter(name => name.endsWith('.ts'))
      .map(name => basename(name));
    const repeated = names.filter((name, index) => names.indexOf(name) !== index && !everywhere.has(name));
    assert.deepEqual(repeated, []);
  });
});
