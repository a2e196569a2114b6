import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from '../../support/repositoryRoot';

/** How code outside `core` changes a cluster, or makes sure that it may. */
const writer =
  /\b(connections\.writer|requireWriter|leases\.revoke|runPlan|clusterToChange|applyChanges|carryOutRestoration)\(/;
/** What asks for the text that must be typed. */
const question = /\b(askAndDelete|askAndMove|askToMove|confirmAndApply|confirmChange|confirmed|writeKeys)\(/;

/** Files that write without a question of their own. */
const exceptions = [
  // Opens an empty document. Nothing is written until it is saved.
  'keys/newKey.ts',
  // Saving is the confirmation.
  'values/fileSystem/fileWriter.ts',
];

describe('commands that write to a cluster', () => {
  it('ask for what must be typed', () => {
    const folder = join(repositoryRoot, 'src/vscode');
    const files = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter(name =>
      /^(?!shared).*\.ts$/.test(name),
    );
    const silent = files.filter(name => {
      const text = readFileSync(join(folder, name), 'utf8');
      return writer.test(text) && !question.test(text);
    });
    assert.deepEqual(silent.map(name => name.replaceAll('\\', '/')).sort(), exceptions);
  });
});
