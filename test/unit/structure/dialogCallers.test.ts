import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from '#test/support/repositoryRoot';

/** What VS Code renders links or icons in. */
const names =
  'show\\w*Message|with\\w*Progress|showInputBox|showQuickPick|createInputBox|createQuickPick|setStatusBarMessage|createStatusBarItem';

/** Called on `window`, or taken out of it first: `const { showInputBox } = vscode.window`. */
const caller = new RegExp(`\\bwindow\\s*\\??\\.\\s*(${names})\\b|\\b(${names})\\b[^{}]*\\}\\s*=[^;]*\\bwindow\\b`);

function findCallers(pattern: RegExp): readonly string[] {
  const files = readdirSync(join(repositoryRoot, 'src'), { recursive: true, encoding: 'utf8' });
  return files.filter(
    name => name.endsWith('.ts') && pattern.test(readFileSync(join(repositoryRoot, 'src', name), 'utf8')),
  );
}

describe('messages, progress, inputs, picks and status bar texts', () => {
  it('pass through shared/dialogs, which neutralizes links and icons', () => {
    assert.deepEqual(findCallers(caller), [join('vscode', 'shared', 'dialogs', 'dialogs.ts')]);
  });
});

describe('file dialogs', () => {
  it('pass through shared/dialogs, which refuses the files of a different machine', () => {
    assert.deepEqual(findCallers(/show(Open|Save)Dialog/), [join('vscode', 'shared', 'dialogs', 'fileDialog.ts')]);
  });
});
