import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from '#test/support/repositoryRoot';

const importOfFiles = /^import (?!type )[^;]*? from '(?:node:)?fs(?:\/promises)?';$/gm;

/** Functions of `node:fs` that open a file by its name, or all of them at once. */
const opener = /\bopen(?!dir)|(read|write|append|copy)File|(Read|Write)Stream|^import (\w|\*)/;

/** VS Code creates files that everybody on the machine can read. The keys of its file system are no files. */
const sharedWriter = /workspace\.fs\.(writeFile|copy)\((?!uriFromKey\()/;

describe('files', () => {
  const sources = readdirSync(join(repositoryRoot, 'src'), { recursive: true, encoding: 'utf8' })
    .filter(name => name.endsWith('.ts'))
    .map(name => ({ name, text: readFileSync(join(repositoryRoot, 'src', name), 'utf8') }));

  it('are opened by core/base/regularFile, which never waits for a named pipe', () => {
    const openers = sources.filter(({ text }) => (text.match(importOfFiles) ?? []).some(line => opener.test(line)));
    assert.deepEqual(
      openers.map(({ name }) => name),
      // The code cache is read before that module is loaded, and has the same precaution. The sample is a part of the
      // package, which the executable serves only to `readFileSync`. The standard output is open already. The file for
      // an editor is created in a new, private folder.
      [
        join('cli', 'codeCache.ts'),
        join('cli', 'externalEditor.ts'),
        join('cli', 'sampleCommand.ts'),
        join('cli', 'standardOutput.ts'),
        join('core', 'base', 'regularFile.ts'),
      ],
    );
  });

  it('that a user chooses are written by shared/dialogs/saveText, for their owner only', () => {
    const writers = sources.filter(({ text }) => sharedWriter.test(text));
    assert.deepEqual(
      writers.map(({ name }) => name),
      [join('vscode', 'shared', 'dialogs', 'saveText.ts')],
    );
  });
});
