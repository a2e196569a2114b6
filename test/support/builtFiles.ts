/** Which files of a production build load which, from what scripts/build.mjs records. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from './repositoryRoot';

/** esbuild's account of what it wrote: each file with what it imports. */
export type Outputs = Readonly<
  Record<
    string,
    {
      readonly imports: readonly { readonly path: string; readonly kind: string; readonly external?: true }[];
      readonly entryPoint?: string;
      readonly inputs: Readonly<Record<string, unknown>>;
    }
  >
>;

/** A file of the extension, and all that it loads at once. */
export function loadedWith(outputs: Outputs, entry: string): readonly string[] {
  const loaded = new Set<string>();
  const load = (name: string) => {
    if (!loaded.has(name)) {
      loaded.add(name);
      for (const { path, kind, external } of outputs[name]?.imports ?? []) {
        if (kind === 'import-statement' && !external) {
          load(path);
        }
      }
    }
  };
  load(entry);
  return [...loaded];
}

/** Returns the source files that are loaded with a file of the extension. */
export function inputsLoadedWith(outputs: Outputs, entry: string): readonly string[] {
  return loadedWith(outputs, entry).flatMap(name => Object.keys(outputs[name]?.inputs ?? {}));
}

export function readOutputs(build = repositoryRoot): Outputs {
  return JSON.parse(readFileSync(join(build, 'dist/extension.meta.json'), 'utf8'));
}

/** Returns the file that an `import()` of this name became. */
export function fileOfPart(outputs: Outputs, part: string): string {
  const file = Object.keys(outputs).find(name => name.startsWith(`dist/${part}-`));
  assert.ok(file, `The build has no part '${part}'.`);
  return file;
}
