import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from './repositoryRoot';

/**
 * Compares a text with a file. `npm test -- unit --update` writes the file instead, and the change is reviewed in its
 * diff.
 * @param path in the repository.
 */
export function assertGolden(path: string, text: string): void {
  const file = join(repositoryRoot, path);
  if (process.env.ETCDSCOPE_UPDATE) {
    writeFileSync(file, text);
  }
  assert.equal(text, readFileSync(file, 'utf8'));
}
