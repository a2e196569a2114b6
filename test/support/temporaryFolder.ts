import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { undoAtEnd } from './undoAtEnd';

/** Creates an empty folder. It is removed at the end of the test, or of the suite if a `before` hook has created it. */
export function temporaryFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'etcdscope-test-'));
  undoAtEnd(() => {
    try {
      rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
    } catch (error) {
      // Windows keeps a file that a process still has open. An error here would end the whole run.
      console.log(`Could not remove ${folder}: ${error}`);
    }
  });
  return folder;
}

/** Writes a file into a {@link temporaryFolder}, and returns its path. */
export function temporaryFile(content: Uint8Array): string {
  const path = join(temporaryFolder(), 'snapshot.db');
  writeFileSync(path, content);
  return path;
}
