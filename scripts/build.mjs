/**
 * Builds everything that runs: the extension with the parts it loads on first use, the bundles of `core` and of the
 * capabilities alone, the panels, and (with --tests) the transpiled tests.
 *
 *   node scripts/build.mjs [--watch] [--tests] [--production]
 */
import { createHash } from 'node:crypto';
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { brotliCompressSync, gunzipSync, constants as zlib } from 'node:zlib';
import { context } from 'esbuild';
import { thirdPartyNotices } from './thirdPartyNotices.mjs';

const root = fileURLToPath(new URL('..', import.meta.url));
const flags = new Set(process.argv.slice(2));
const production = flags.has('--production');

/** @type {import('esbuild').BuildOptions} */
const forNode = {
  absWorkingDir: root,
  platform: 'node',
  target: 'node20',
  sourcemap: production ? false : 'linked',
  legalComments: 'none',
  logLevel: 'warning',
};

/** SQLite reads its WebAssembly from the file beside its code. That is shipped compressed. */
const fsForSqlite = `
  const fs = require('node:fs');
  const readFileSync = name => require('node:zlib').brotliDecompressSync(fs.readFileSync(name + '.br'));
  module.exports = { __proto__: fs, readFileSync };`;

/** @type {import('esbuild').Plugin} */
const compressedSqlite = {
  name: 'compressed-sqlite',
  setup(build) {
    build.onResolve({ filter: /^(node:)?fs$/ }, ({ path, importer }) =>
      importer.endsWith('node-sqlite3-wasm.js') ? { path, namespace: 'for-sqlite' } : undefined,
    );
    build.onLoad({ filter: /.*/, namespace: 'for-sqlite' }, () => ({ contents: fsForSqlite }));
  },
};

/**
 * gRPC needs its loader of .proto files only to serve channelz and to balance load with ORCA. etcdscope does neither, and
 * ships none of these files. With the loader, each command that connects would parse 150 KB more.
 * @type {import('esbuild').Plugin}
 */
const grpcWithoutLoader = {
  name: 'grpc-without-loader',
  setup(build) {
    build.onResolve({ filter: /^@grpc\/proto-loader$/ }, ({ path, importer }) =>
      /grpc-js.build.src.(channelz|orca)\.js$/.test(importer) ? { path, namespace: 'for-grpc' } : undefined,
    );
    build.onLoad({ filter: /.*/, namespace: 'for-grpc' }, () => ({
      contents: "throw new Error('This bundle has no loader for channelz or ORCA.');",
    }));
  },
};

/** Node.js compiles a large pattern for the first check of an IPv6 address. gRPC makes that check for every host. */
const netForGrpc = `
  const net = require('node:net');
  module.exports = { __proto__: net, isIPv6: host => host.includes(':') && net.isIPv6(host) };`;

/** @type {import('esbuild').Plugin} */
const grpcWithoutPattern = {
  name: 'grpc-without-pattern',
  setup(build) {
    build.onResolve({ filter: /^net$/ }, ({ path, importer }) =>
      /grpc-js.build.src.(load-balancer-pick-first|subchannel-address)\.js$/.test(importer)
        ? { path, namespace: 'net-for-grpc' }
        : undefined,
    );
    build.onLoad({ filter: /.*/, namespace: 'net-for-grpc' }, () => ({ contents: netForGrpc }));
  },
};

/**
 * Returns a module that exports each value of VS Code's API. The bundle keeps only those that are used, unless a file
 * uses `vscode` as a whole, as in `const { window } = vscode`.
 */
function vscodeExports() {
  const declarations = readFileSync(join(root, 'node_modules/@types/vscode/index.d.ts'), 'utf8');
  const values = declarations.matchAll(/^\texport (?:namespace|class|enum|const) (\w+)/gm);
  return [
    "import { createRequire } from 'node:module';",
    "const api = createRequire(import.meta.url)('vscode');",
    'const read = name => api[name];',
    ...Array.from(values, ([, name]) => `export const ${name} = /* @__PURE__ */ read('${name}');`),
  ].join('\n');
}

/**
 * Gets `vscode` with `require`, which every editor answers. Some forks of VS Code cannot resolve it in an `import`.
 * @type {import('esbuild').Plugin}
 */
const requiredVscode = {
  name: 'required-vscode',
  setup(build) {
    build.onResolve({ filter: /^vscode$/ }, ({ path }) => ({ path, namespace: 'required' }));
    build.onLoad({ filter: /.*/, namespace: 'required' }, () => ({ contents: vscodeExports() }));
  },
};

/** @type {import('esbuild').BuildOptions} */
const bundle = {
  ...forNode,
  bundle: true,
  minify: production,
  plugins: [compressedSqlite, grpcWithoutLoader, grpcWithoutPattern],
  // Its main file is a UMD module, which loads its parts in a way that no bundler can follow.
  alias: { 'jsonc-parser': 'jsonc-parser/lib/esm/main.js' },
};

const commonJsNames =
  "import{createRequire as requireFrom}from'node:module';const require=requireFrom(import.meta.url),__dirname=import.meta.dirname,__filename=import.meta.filename;";

/**
 * ECMAScript modules, because only they are split: what `import()` reaches becomes a file that loads on first use, and
 * what several of those share is in one place. The packages in them still expect what CommonJS gives a file.
 * @type {import('esbuild').BuildOptions}
 */
const extension = {
  ...bundle,
  entryPoints: {
    extension: 'src/extension.ts',
    // The command line where it has no code cache. It shares nearly all of its files with the extension.
    program: 'src/cli/program.ts',
    folderGuard: 'src/folderGuard.ts',
    // The thread that parses long texts. It shares the schema of Kubernetes, which is a fifteenth of the package.
    kubernetesThread: 'src/core/values/internal/thread/textWorker.ts',
    // The threads that share the values of a large walk.
    valuesThread: 'src/core/inspection/internal/threads/valuesWorker.ts',
  },
  format: 'esm',
  splitting: true,
  outdir: 'dist',
  outExtension: { '.js': '.mjs' },
  chunkNames: '[name]-[hash]',
  plugins: [...bundle.plugins, requiredVscode],
  metafile: production,
  banner: { js: commonJsNames },
};

/**
 * Gets the modules of Node.js with `require`. An `import` reads all of their exports, and some of those load further
 * modules, such as Web Crypto. @type {import('esbuild').Plugin}
 */
const requiredBuiltIns = {
  name: 'required-built-ins',
  setup(build) {
    build.onResolve({ filter: /^node:/ }, ({ path, kind }) =>
      kind === 'import-statement' ? { path, namespace: 'built-in' } : undefined,
    );
    build.onLoad({ filter: /.*/, namespace: 'built-in' }, ({ path }) => ({
      contents: `module.exports = require('${path}');`,
    }));
  },
};

/** @type {import('esbuild').Plugin} */
const externalProgram = {
  name: 'external-program',
  setup(build) {
    build.onResolve({ filter: /^#cli\/program$/ }, () => ({ path: './program.mjs', external: true }));
  },
};

/** What starts the command line: it loads `commandLine.js` or `program.mjs`. @type {import('esbuild').BuildOptions} */
const starter = {
  ...bundle,
  entryPoints: ['src/etcdscope.ts'],
  format: 'esm',
  outfile: 'dist/etcdscope.mjs',
  plugins: [requiredBuiltIns, externalProgram],
  banner: { js: commonJsNames },
};

/**
 * Writes the digest of a bundle into its first line, and makes it ASCII. The digest shows whether a code cache belongs to the bundle, without
 * hashing megabytes in every run. @type {import('esbuild').Plugin}
 */
const digestInFirstLine = {
  name: 'digest-in-first-line',
  setup(build) {
    build.onEnd(({ errors }) => {
      const path = join(root, build.initialOptions.outfile);
      if (errors.length > 0) {
        return;
      }
      // The bundle is read as Latin-1, but esbuild does not escape the characters of regular expressions.
      const code = readFileSync(path, 'utf8').replaceAll(
        /[^\0-\x7f]/g,
        character => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
      );
      writeFileSync(path, code.replace('//', `// ${createHash('sha256').update(code).digest('hex')}`));
    });
  },
};

/**
 * All commands in one script, because V8 can cache the code of a script but not that of modules in Node.js 20. What
 * `import()` reaches still runs on first use. @type {import('esbuild').BuildOptions}
 */
const commandLine = {
  ...bundle,
  entryPoints: ['src/cli/program.ts'],
  format: 'cjs',
  outfile: 'dist/commandLine.js',
  supported: { 'dynamic-import': false },
  plugins: [...bundle.plugins, digestInFirstLine],
  metafile: production,
  // Adding these at run time would copy the whole text.
  banner: { js: '//\n(function (module, require, __filename, __dirname) {' },
  footer: { js: '})' },
};

/** What the editor loads. It imports `extension.mjs`. @type {import('esbuild').BuildOptions} */
const main = { ...forNode, entryPoints: ['src/main.cjs'], outfile: 'dist/main.cjs', minify: production };

/**
 * Only `node:` may stay outside: a stray import of `vscode` fails the build here.
 * @type {import('esbuild').BuildOptions}
 */
const core = {
  ...bundle,
  // c8 reports a function as covered if a bundle has dropped it.
  treeShaking: production,
  entryPoints: { core: 'src/core/index.ts', capabilities: 'src/capabilities/index.ts' },
  format: 'cjs',
  outdir: 'dist',
  outExtension: { '.js': '.cjs' },
};

/**
 * The code of the threads that read snapshots and logs. It is found by this name, wherever core/snapshot was bundled to,
 * and loads nothing else. @type {import('esbuild').BuildOptions}
 */
const snapshotThread = {
  ...bundle,
  treeShaking: production,
  entryPoints: { snapshot: 'src/core/rebuild/internal/snapshotWorker.ts' },
  format: 'cjs',
  outdir: 'dist',
  metafile: production,
};

/**
 * One script and one style sheet a panel: every folder of `media` with an `index.ts`.
 * @type {import('esbuild').BuildOptions}
 */
const panels = {
  ...bundle,
  entryPoints: readdirSync(join(root, 'media')).flatMap(name =>
    existsSync(join(root, 'media', name, 'index.ts'))
      ? [
          { in: `media/${name}/index.ts`, out: name },
          { in: `media/${name}/${name}.css`, out: name },
        ]
      : [],
  ),
  platform: 'browser',
  // What the oldest VS Code that is supported runs on (Electron 34).
  target: 'chrome132',
  // The panels share the toolkit. A module passes its nonce on to what it imports.
  format: 'esm',
  splitting: true,
  loader: { '.svg': 'text' },
  outdir: 'dist/media',
  metafile: production,
};

/** Makes imports such as `#core/…` lead to the transpiled files: Node resolves them with the nearest package.json. */
function writeTestManifest() {
  const { version, imports } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  const transpiled = Object.entries(imports).map(([name, target]) => [name, target.replace(/\.ts$/, '.js')]);
  mkdirSync(join(root, 'dist/tests'), { recursive: true });
  writeFileSync(
    join(root, 'dist/tests/package.json'),
    JSON.stringify({ version, imports: Object.fromEntries(transpiled) }),
  );
}

/** File by file, so that the tests of a file run it alone. @returns {import('esbuild').BuildOptions[]} */
function tests() {
  rmSync(join(root, 'dist/tests'), { recursive: true, force: true });
  writeTestManifest();
  const transpiled = { ...forNode, format: 'cjs', sourcemap: 'linked', outbase: '.', outdir: 'dist/tests' };
  return [
    // The imports in these name no file extension, which only `require` can do without.
    { ...transpiled, entryPoints: files('src', '.ts'), supported: { 'dynamic-import': false } },
    // Packages without a form for `require`, found by the files above before those of the checkout.
    {
      ...forNode,
      bundle: true,
      format: 'cjs',
      entryPoints: [
        'cborg',
        'p-limit',
        'string-width',
        '@secretlint/secretlint-rule-preset-recommend',
        '@exodus/bytes/encoding-lite.js',
        '@hpcc-js/wasm-zstd',
        '@noble/ciphers/salsa.js',
      ].map(name => ({
        in: name,
        out: join('node_modules', name.endsWith('.js') ? name.slice(0, -'.js'.length) : join(name, 'index')),
      })),
      outdir: 'dist/tests',
    },
    // These import scripts that are modules.
    { ...transpiled, entryPoints: files('test', '.ts').filter(name => !name.startsWith(join('test', 'fixtures'))) },
  ];
}

/** Removes the banner from files that do not use it. @param {string[]} names */
function removeUnusedBanners(names) {
  for (const name of names.filter(output => output.endsWith('.mjs'))) {
    const code = readFileSync(join(root, name), 'utf8').slice(commonJsNames.length);
    if (!/\b(require|__dirname|__filename)\b/.test(code)) {
      writeFileSync(join(root, name), code);
    }
  }
}

function files(folder, suffix) {
  return readdirSync(join(root, folder), { recursive: true })
    .map(name => join(folder, name))
    .filter(name => name.endsWith(suffix) && statSync(join(root, name)).isFile());
}

/** Writes VS Code's icons for the tabs of panels, which need files: in the colours that its own icons have there. */
function writeTabIcons() {
  mkdirSync(join(root, 'dist/media'), { recursive: true });
  for (const name of [
    'archive',
    'dashboard',
    'eye',
    'history',
    'home',
    'key',
    'pie-chart',
    'pulse',
    'server',
    'shield',
    'table',
    'trash',
    'versions',
  ]) {
    const markup = readFileSync(join(root, `node_modules/@vscode/codicons/src/icons/${name}.svg`), 'utf8');
    for (const [theme, colour] of Object.entries({ Dark: '#c5c5c5', Light: '#424242' })) {
      writeFileSync(join(root, `dist/media/${name}${theme}.svg`), markup.replace('currentColor', colour));
    }
  }
}

/**
 * Writes a large file for the package with Brotli, which saves a third compared with the package's own compression.
 * @param {number} quality Higher ones take seconds, so only a production build uses it.
 */
function writeCompressed(source, name, quality) {
  const bytes = readFileSync(join(root, source));
  const params = { [zlib.BROTLI_PARAM_QUALITY]: production ? quality : 1, [zlib.BROTLI_PARAM_LGWIN]: 24 };
  writeFileSync(
    join(root, 'dist', `${name}.br`),
    brotliCompressSync(source.endsWith('.gz') ? gunzipSync(bytes) : bytes, { params }),
  );
}

mkdirSync(join(root, 'dist'), { recursive: true });
rmSync(join(root, 'dist/media'), { recursive: true, force: true });
writeTabIcons();
for (const name of readdirSync(join(root, 'dist'))) {
  // Their names change with what they hold, so those of earlier builds would stay.
  if (/\.mjs(\.map)?$/.test(name)) {
    rmSync(join(root, 'dist', name));
  }
}

// etcd3 reads its .proto files from `../proto`, seen from the file that holds its code.
mkdirSync(join(root, 'proto'), { recursive: true });
cpSync(join(root, 'node_modules/etcd3/proto'), join(root, 'proto'), { recursive: true });

writeCompressed('node_modules/node-sqlite3-wasm/dist/node-sqlite3-wasm.wasm', 'node-sqlite3-wasm.wasm', 11);

// What Explore a Sample Cluster opens.
writeCompressed('test/fixtures/sample/snapshot.db.gz', 'sample-cluster.db', 11);
writeCompressed('test/fixtures/incidents/bad-rollout.tar.gz', 'sample-incident.tar', 9);
cpSync(join(root, 'test/fixtures/trouble/sample.tar.gz'), join(root, 'dist/sample-diagnosis.tar.gz'));

const bundled = new Set();
for (const options of [
  main,
  extension,
  starter,
  commandLine,
  core,
  snapshotThread,
  panels,
  ...(flags.has('--tests') ? tests() : []),
]) {
  const build = await context(options);
  if (flags.has('--watch')) {
    await build.watch();
  } else {
    const { metafile } = await build.rebuild();
    for (const input of Object.keys(metafile?.inputs ?? {})) {
      bundled.add(input);
    }
    if (options === extension && metafile) {
      // Which file loads which, for the test that weighs the package.
      writeFileSync(join(root, 'dist/extension.meta.json'), JSON.stringify(metafile.outputs));
      removeUnusedBanners(Object.keys(metafile.outputs));
    }
    await build.dispose();
  }
}
if (production) {
  writeFileSync(join(root, 'dist/ThirdPartyNotices.txt'), thirdPartyNotices(root, bundled));
}
