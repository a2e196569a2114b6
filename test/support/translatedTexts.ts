import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { runInNewContext } from 'node:vm';
import { repositoryRoot } from './repositoryRoot';

const call = /l10n\.t\(\s*('(?:[^'\\]|\\.)*'|"(?:[^"\\]|\\.)*")?/g;

/**
 * Returns the first argument of every `l10n.t` below some folders of the repository. They are in the order of the
 * files, so that a translator finds related texts together.
 */
export function readTranslatedTexts(folders: readonly string[]): readonly string[] {
  const files = folders.flatMap(folder =>
    readdirSync(join(repositoryRoot, folder), { recursive: true, encoding: 'utf8' }).map(name => join(folder, name)),
  );
  const literals = files
    .filter(name => name.endsWith('.ts'))
    .sort()
    .flatMap(name =>
      [...readFileSync(join(repositoryRoot, name), 'utf8').matchAll(call)].map(([, literal]) => {
        assert.ok(literal, `${name} passes something else than a string literal to l10n.t`);
        return literal;
      }),
    );
  return Array.from(runInNewContext(`[${literals.join()}]`) as string[]);
}
