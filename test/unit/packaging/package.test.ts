import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { commands } from '#manifest/commands';
import { fileOfPart, inputsLoadedWith, loadedWith, readOutputs } from '#test/support/builtFiles';
import { repositoryRoot } from '#test/support/repositoryRoot';
import { skip } from '#test/support/skip';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { readZipDirectory, type ZipEntry } from './zipDirectory';

const packageFile = join(repositoryRoot, 'dist/etcdscope.vsix');
const kilobyte = 1024;
const megabyte = 1024 * kilobyte;

/** What a package must hold. vsce renames the licence and the two texts that the marketplace shows. */
const required = [
  'package.json',
  'package.nls.json',
  'readme.md',
  'changelog.md',
  'LICENSE.txt',
  'NOTICE',
  'dist/main.cjs',
  'dist/extension.mjs',
  'dist/etcdscope.mjs',
  'dist/commandLine.js',
  'dist/program.mjs',
  'dist/folderGuard.mjs',
  'dist/node-sqlite3-wasm.wasm.br',
  'dist/sample-cluster.db.br',
  'dist/sample-diagnosis.tar.gz',
  'dist/sample-incident.tar.br',
  'dist/snapshot.js',
  'dist/kubernetesThread.mjs',
  'dist/valuesThread.mjs',
  'dist/ThirdPartyNotices.txt',
  'proto/auth.proto',
  'proto/kv.proto',
  'proto/rpc.proto',
  'media/languages/secretYaml.json',
  'media/languages/secretYaml.tmLanguage.json',
  'media/languages/secretJson.json',
  'media/languages/secretJson.tmLanguage.json',
  'media/languages/binary.tmLanguage.json',
  'media/schemas/project.schema.json',
];

/** What it may hold besides. */
const allowed = [
  /^dist\/[\w-]+\.mjs$/,
  /^media\/[\w-]+\.(png|svg|css)$/,
  /^media\/(walkthrough|skills)\//,
  /^dist\/media\/.*(?<!\.map)$/,
  /^l10n\/.*\.json$/,
  /^package\.nls\.[\w-]+\.json$/,
];

describe('the package that users install', () => {
  let files: ZipEntry[];

  before(function () {
    if (!existsSync(packageFile)) {
      skip(this, 'there is no dist/etcdscope.vsix; `npm run package` makes it');
    }
    files = readZipDirectory(readFileSync(packageFile))
      .filter(entry => entry.name.startsWith('extension/'))
      .map(entry => ({ ...entry, name: entry.name.slice('extension/'.length) }));
  });

  const textOf = (name: string) => files.find(file => file.name === name)?.text() ?? '';

  function unpackCode(folder: string): void {
    for (const file of files.filter(({ name }) => /^(dist\/[^/]+|proto\/.+|package\.json|NOTICE)$/.test(name))) {
      mkdirSync(dirname(join(folder, file.name)), { recursive: true });
      writeFileSync(join(folder, file.name), file.text());
    }
  }

  it('holds all that the extension needs', () => {
    const names = new Set(files.map(file => file.name));
    assert.deepEqual(
      required.filter(name => !names.has(name)),
      [],
    );
  });

  it('holds nothing else', () => {
    const surplus = files
      .map(file => file.name)
      .filter(name => !required.includes(name) && !allowed.some(pattern => pattern.test(name)));
    assert.deepEqual(surplus, []);
  });

  it('has the text of every licence, and credits etcd', () => {
    const notices = textOf('dist/ThirdPartyNotices.txt').split(/^-{80}\n\n/m);
    const texts = new Map(
      notices.map(notice => [notice.slice(0, notice.indexOf('\n')), notice.split('\n\n').slice(1)]),
    );
    for (const [title, paragraphs] of texts) {
      assert.match(paragraphs.join(' '), /copyright|permission/i, title);
    }
    assert.ok(texts.has('etcd: proto/*.proto (Apache-2.0)'));
  });

  it('introduces the extension, not the checkout', () => {
    const readme = textOf('readme.md');
    assert.match(readme, /^# etcdscope\n\n\*\*\w/);
    assert.match(readme, /^## Where is your etcd\?$/m);
    assert.doesNotMatch(readme, /npm (start|test)/);
    // The Marketplace cannot resolve a relative address.
    assert.match(readme, /\]\(https:\/\/\S+\/raw\/main\/docs\/pictures\/showcase-object\.png\)/);
    assert.doesNotMatch(readme, /\]\((?!https:)/);
  });

  it('has a command line that runs from its own package, with nothing else', function () {
    this.timeout(60_000);
    const folder = temporaryFolder();
    const unpacked = join(folder, 'extension');
    unpackCode(unpacked);
    for (const name of [
      'scripts/packageCommandLine.mjs',
      'dist/extension.meta.json',
      'docs/npm-package.md',
      'LICENSE',
    ]) {
      cpSync(join(repositoryRoot, name), join(unpacked, name));
    }
    execFileSync(process.execPath, [join(unpacked, 'scripts/packageCommandLine.mjs'), join(folder, 'package')]);
    rmSync(unpacked, { recursive: true });
    const snapshot = join(repositoryRoot, 'test/fixtures/kubernetes-a/snapshot.db.gz');
    const program = join(folder, 'package/bin/etcdscope.mjs');
    // Without a home, it has no code cache and loads different files.
    for (const env of [{}, { HOME: folder }]) {
      assert.match(
        execFileSync(process.execPath, [program, 'snapshot', 'status', snapshot], { env }).toString(),
        /The snapshot is intact/,
      );
    }
  });

  it('activates in an editor that can neither import it nor resolve an import of vscode', () => {
    assert.match(JSON.parse(textOf('package.json')).main, /\.cjs$/);
    const importers = files.filter(file => file.name.endsWith('.mjs') && /(from|import\(?)"vscode"/.test(file.text()));
    assert.deepEqual(
      importers.map(({ name }) => name),
      [],
    );
    const folder = temporaryFolder();
    unpackCode(folder);
    const output = execFileSync(process.execPath, [join(__dirname, 'activateInFork.js'), folder]);
    assert.ok(JSON.parse(output.toString()).includes(commands.openSnapshot));
  });

  it('is smaller than 8 MiB, with the samples and the translations', () => {
    assert.ok(statSync(packageFile).size < 8 * megabyte, `${statSync(packageFile).size} bytes`);
  });

  it('loads less than 250 KB when it activates', () => {
    const loaded = ['dist/main.cjs', ...loadedWith(readOutputs(), 'dist/extension.mjs')];
    const sizes = loaded.map(name => files.find(file => file.name === name)?.size ?? Number.NaN);
    const size = sizes.reduce((sum, next) => sum + next);
    assert.ok(size < 250 * kilobyte, `${size} bytes in ${loaded.join(', ')}`);
  });

  it('loads none of the commands for --version and --help', () => {
    const starter = textOf('dist/etcdscope.mjs');
    assert.ok(starter.length < 16 * kilobyte, `${starter.length} bytes`);
    assert.doesNotMatch(starter, /(from|import)\s*"\./);
  });

  it('loads less than 1.6 MB to get a key without a code cache', () => {
    const outputs = readOutputs();
    const entries = /^src\/(cli\/program|core\/etcd\/openEtcd|capabilities\/(browse\/index|search\/resolveName))\.ts/;
    const loaded = Object.keys(outputs)
      .filter(name => entries.test(outputs[name]?.entryPoint ?? ''))
      .flatMap(name => loadedWith(outputs, name));
    const size = files.filter(({ name }) => loaded.includes(name)).reduce((sum, file) => sum + file.size, 0);
    assert.ok(size > 0 && size < 1600 * kilobyte, `${size} bytes`);
  });

  it('keeps gRPC and the Kubernetes schema for first use, and draws the first rows without the schema', () => {
    const outputs = readOutputs();
    const heavyParts = (file: string) =>
      ['grpc-js', 'schema.generated'].filter(part =>
        inputsLoadedWith(outputs, file).some(input => input.includes(part)),
      );
    assert.deepEqual(heavyParts('dist/extension.mjs'), []);
    assert.deepEqual(heavyParts('dist/program.mjs'), []);
    for (const part of ['afterActivation', 'rows']) {
      assert.deepEqual(heavyParts(fileOfPart(outputs, part)), [], part);
    }
    assert.deepEqual(heavyParts(fileOfPart(outputs, 'openClusterConnection')), ['grpc-js']);
  });

  it('loads what reads the history and walks over values with the first call that needs it', () => {
    const outputs = readOutputs();
    const inputs = inputsLoadedWith(outputs, fileOfPart(outputs, 'openEtcd'));
    assert.deepEqual(
      inputs.filter(input => /\/(etcdStore|pastEvents|walkKeys)\.ts$/.test(input)),
      ['src/core/etcd/etcdStore.ts'],
    );
  });

  it('loads the compressor of Zstandard with the first value that needs it, and credits it', () => {
    const outputs = readOutputs();
    const withCompressor = Object.keys(outputs).filter(file =>
      inputsLoadedWith(outputs, file).some(input => input.includes('node_modules/@hpcc-js/wasm-zstd/')),
    );
    assert.deepEqual(
      withCompressor.map(file => outputs[file]?.entryPoint),
      ['node_modules/@hpcc-js/wasm-zstd/dist/index.js'],
    );
    assert.match(textOf('dist/ThirdPartyNotices.txt'), /^@hpcc-js\/wasm-zstd /m);
    assert.match(textOf('NOTICE'), /contains Zstandard/);
  });

  it('loads etcd3 with the first call that needs it, not with the first connection', () => {
    const outputs = readOutputs();
    const packagesOf = (part: string) => {
      const inputs = inputsLoadedWith(outputs, fileOfPart(outputs, part));
      return ['@grpc/grpc-js', 'etcd3'].filter(name => inputs.some(input => input.includes(`node_modules/${name}/`)));
    };
    assert.deepEqual(packagesOf('openEtcd'), ['@grpc/grpc-js']);
    assert.deepEqual(packagesOf('typedClients'), ['@grpc/grpc-js', 'etcd3']);
  });
});
