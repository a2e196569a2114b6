import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join, sep } from 'node:path';
import { type FormatName, storedFormats } from '#core/base/storedFormats';
import { repositoryRoot } from '#test/support/repositoryRoot';
import { listFixtures } from '#test/support/storedFixtures';

const names = Object.keys(storedFormats) as readonly FormatName[];
const read = (file: string) => readFileSync(join(repositoryRoot, file), 'utf8');

function findSources(pattern: RegExp): readonly string[] {
  return readdirSync(join(repositoryRoot, 'src'), { recursive: true, encoding: 'utf8' })
    .map(name => `src/${name.replaceAll(sep, '/')}`)
    .filter(file => file.endsWith('.ts') && pattern.test(read(file)));
}

describe('the catalog of stored formats', () => {
  it('has a fixture for each version of each format', () => {
    for (const name of names) {
      for (let version = 1; version <= storedFormats[name].version; version++) {
        assert.notDeepEqual(listFixtures(name, version), [], `Add test/fixtures/stored/${name}.v${version}.json.`);
      }
    }
  });

  it('has a test that opens each format', () => {
    const tests = ['unit/shared/storedFiles', 'unit/shared/storedState', 'host/shared/storedState'];
    const text = tests.map(name => read(`test/${name}.test.ts`)).join();
    assert.deepEqual(
      names.filter(name => !text.includes(`'${name}'`)),
      [],
    );
  });

  it('is the only way into the storage of VS Code', () => {
    const storages =
      /\b(Memento|vscode\.SecretStorage|globalState|workspaceState|context\.secrets)\b|ExtensionContext,[^>]*'secrets'/;
    assert.deepEqual(findSources(storages), ['src/vscode/shared/editorStorage.ts']);
    // The whole context has all three storages.
    assert.deepEqual(findSources(/(?<!Pick<vscode\.)\bExtensionContext\b/), ['src/extension.ts']);
  });
});
