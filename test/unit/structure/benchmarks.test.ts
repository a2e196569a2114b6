import { execFile } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { repositoryRoot } from '#test/support/repositoryRoot';

describe('the benchmarks', () => {
  it('load without a test runner @slow', async () => {
    const folder = join(repositoryRoot, 'dist/tests/test/bench');
    const names = readdirSync(folder, { withFileTypes: true }).filter(entry => entry.isDirectory());
    const load = names.map(({ name }) => `require(${JSON.stringify(join(folder, name, 'index.js'))});`).join('');
    // Without an exit, whatever a module started would keep the process alive.
    await promisify(execFile)(process.execPath, ['-e', `${load}process.exit()`]);
  });
});
