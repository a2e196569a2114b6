/** Finds the test files of a suite. It reads the sources, so it does not wait for a build. */
import { readdirSync, readFileSync } from 'node:fs';
import { join, sep } from 'node:path';
import { fileURLToPath } from 'node:url';

const tests = fileURLToPath(new URL('../../test', import.meta.url));
const ending = '.test.ts';

/**
 * Returns the compiled files that can have tests of a selection, as paths below `test/`.
 * @param {string} folder Below `test/`.
 * @param {import('./suites.mjs').Selection} [selection]
 */
export function findTestFiles(folder, { only, paths } = {}) {
  const isInPaths = name => !paths || paths.some(path => name === path || name.startsWith(`${path}/`));
  const hasTag = name => !only || new RegExp(only).test(readFileSync(join(tests, folder, name + ending), 'utf8'));
  return readdirSync(join(tests, folder), { recursive: true, encoding: 'utf8' })
    .filter(file => file.endsWith(ending))
    .map(file => file.slice(0, -ending.length).replaceAll(sep, '/'))
    .filter(name => isInPaths(name) && hasTag(name))
    .map(name => `${folder}/${name}.test.js`)
    .sort();
}
