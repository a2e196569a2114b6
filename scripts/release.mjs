/**
 * Makes all files of a release in dist/release, from the last `npm run package`. Runs on Linux and macOS; only macOS
 * can sign for itself.
 *
 *   npm run release [-- PLATFORM…]
 */
import { createHash } from 'node:crypto';
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { stringify } from 'yaml';
import { endCommandsWithProcess, node, npm, runToEnd } from './commands.mjs';
import { writeExecutable } from './release/executable.mjs';
import { billOfMaterials, krewManifest, mcpManifest } from './release/manifests.mjs';

const root = fileURLToPath(new URL('..', import.meta.url));
const release = join(root, 'dist/release');
const platforms = process.argv.length > 2 ? process.argv.slice(2) : ['linux-x64', 'linux-arm64'];
const work = mkdtempSync(join(tmpdir(), 'etcdscope-release-'));
const packaged = join(work, 'package');

const write = (name, text) => writeFileSync(join(release, name), text);
const json = value => `${JSON.stringify(value, null, 2)}\n`;
const digestOf = name =>
  createHash('sha256')
    .update(readFileSync(join(release, name)))
    .digest('hex');

endCommandsWithProcess();
process.on('exit', () => rmSync(work, { recursive: true, force: true }));
rmSync(release, { recursive: true, force: true });
mkdirSync(release, { recursive: true });

await runToEnd(node('scripts/packageCommandLine.mjs', packaged), { cwd: root });
await runToEnd(npm('pack', '--silent', packaged), { cwd: release });
const manifest = JSON.parse(readFileSync(join(packaged, 'package.json'), 'utf8'));
cpSync(join(root, 'dist/etcdscope.vsix'), join(release, `etcdscope-${manifest.version}.vsix`));
cpSync(join(root, 'docs/pipeline'), release, { recursive: true });

const archives = [];
for (const platform of platforms) {
  const name = `etcdscope-${platform}.tar.gz`;
  await writeExecutable({ platform, packaged, work, archive: join(release, name) });
  archives.push({ platform, name, sha256: digestOf(name) });
}
write('krew.yaml', stringify(krewManifest(manifest, archives)));
write('server.json', json(mcpManifest(manifest)));
write(
  'sbom.cdx.json',
  json(billOfMaterials(manifest, readFileSync(join(packaged, 'dist/ThirdPartyNotices.txt'), 'utf8'))),
);
write(
  'SHA256SUMS',
  readdirSync(release)
    .map(name => `${digestOf(name)}  ${name}\n`)
    .join(''),
);
console.log(`dist/release has ${readdirSync(release).join(', ')}.`);
