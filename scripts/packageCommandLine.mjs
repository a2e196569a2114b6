/**
 * Makes the npm package of the command line from the last production build, in dist/command-line: the files that
 * `etcdscope.mjs` can load, and no dependencies.
 */
import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('..', import.meta.url));
const target = process.argv[2] ?? join(root, 'dist/command-line');
const read = name => JSON.parse(readFileSync(join(root, name), 'utf8'));
const outputs = read('dist/extension.meta.json');

const files = new Set(['dist/program.mjs', 'dist/kubernetesThread.mjs', 'dist/valuesThread.mjs']);
for (const file of files) {
  for (const { path } of outputs[file].imports.filter(({ external }) => !external)) {
    files.add(path);
  }
}
rmSync(target, { recursive: true, force: true });
for (const name of [
  'dist/etcdscope.mjs',
  'dist/commandLine.js',
  ...files,
  'dist/snapshot.js',
  'dist/node-sqlite3-wasm.wasm.br',
  'dist/sample-cluster.db.br',
  'dist/sample-incident.tar.br',
  'dist/sample-diagnosis.tar.gz',
  'dist/ThirdPartyNotices.txt',
  'proto',
  'LICENSE',
  'NOTICE',
]) {
  cpSync(join(root, name), join(target, name), { recursive: true });
}
cpSync(join(root, 'docs/npm-package.md'), join(target, 'README.md'));
mkdirSync(join(target, 'bin'));
writeFileSync(join(target, 'bin/etcdscope.mjs'), "#!/usr/bin/env node\nimport '../dist/etcdscope.mjs';\n", {
  mode: 0o755,
});
const { name, version, license, repository } = read('package.json');
const manifest = {
  ...{ name, version, license, repository },
  description: 'Reads, checks and repairs etcd, also from a snapshot or a write-ahead log.',
  bin: { etcdscope: 'bin/etcdscope.mjs' },
  // The bundles use import.meta.dirname.
  engines: { node: '>=20.11' },
  // The MCP registry accepts only a package that names its entry.
  mcpName: 'io.github.etcdscope/etcdscope',
};
writeFileSync(join(target, 'package.json'), `${JSON.stringify(manifest, null, 2)}\n`);
