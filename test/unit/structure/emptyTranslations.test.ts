import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from '../../support/repositoryRoot';

describe('the translations', () => {
  // Only the suite `translations` requires that none is missing.
  it('are not empty, because only a missing one falls back to English', () => {
    const files = [
      ...readdirSync(repositoryRoot).filter(name => name.startsWith('package.nls.')),
      ...readdirSync(join(repositoryRoot, 'l10n')).map(name => `l10n/${name}`),
    ];
    const empty = files.flatMap(file =>
      Object.entries(JSON.parse(readFileSync(join(repositoryRoot, file), 'utf8')))
        .filter(([, text]) => text === '')
        .map(([key]) => `${file}: ${key}`),
    );
    assert.deepEqual(empty, [], 'Translate these, or remove them.');
  });
});
