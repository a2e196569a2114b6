/**
 * Writes the commands of src/manifest/commandList.ts and the tools of src/agents/toolList.ts to package.json and
 * package.nls.json.
 */
import { execSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { buildSync } from 'esbuild';

const root = fileURLToPath(new URL('..', import.meta.url));
const entryPoints = [join(root, 'src/manifest/generateManifest.ts')];
const outfile = join(root, 'dist/manifest.cjs');
// The main file of jsonc-parser cannot be bundled, see build.mjs.
const alias = { 'jsonc-parser': 'jsonc-parser/lib/esm/main.js' };
buildSync({ entryPoints, outfile, alias, bundle: true, platform: 'node', logLevel: 'error' });
const { generateManifest, generateTexts } = createRequire(import.meta.url)(outfile);
const generators = { 'package.json': generateManifest, 'package.nls.json': generateTexts };
for (const [name, generate] of Object.entries(generators)) {
  const path = join(root, name);
  writeFileSync(path, JSON.stringify(await generate(JSON.parse(readFileSync(path, 'utf8')))));
}
execSync(`npx biome format --write ${Object.keys(generators).join(' ')}`, { cwd: root, stdio: 'inherit' });
