import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from '#test/support/repositoryRoot';

describe('NOTICE', () => {
  it('names only paths of the repository that exist', () => {
    const notice = readFileSync(join(repositoryRoot, 'NOTICE'), 'utf8');
    // "and/or" is no path. `dist` and `proto` are folders of the installed extension, which the tests of the package check.
    const paths = notice.match(/(?<![\w/.@-])(?!and\/or|dist\/|proto\/)[a-z][a-z\d]*\/[\w./-]*\w/g) ?? [];
    assert.ok(paths.length > 0);
    assert.deepEqual(
      paths.filter(path => !existsSync(join(repositoryRoot, path))),
      [],
    );
  });
});
