/**
 * The first code of the executable, and of each of its threads. It serves the files of the npm package from the assets of the executable, so
 * that both run the same code, and nothing is unpacked to a disk.
 */
function load(entry) {
  const fs = require('node:fs');
  const { createRequire, registerHooks } = require('node:module');
  const { join, normalize, resolve } = require('node:path');
  const sea = require('node:sea');
  const { pathToFileURL } = require('node:url');
  const threads = require('node:worker_threads');

  const root = resolve('/$etcdscope');
  const byPath = new Map(sea.getAssetKeys().map(name => [join(root, name), name]));
  const assetAt = path => (typeof path === 'string' ? byPath.get(normalize(path)) : undefined);
  const rootUrl = `${pathToFileURL(root)}/`;

  const { existsSync, readFileSync } = fs;
  fs.existsSync = path => assetAt(path) !== undefined || existsSync(path);
  fs.readFileSync = (path, options) =>
    assetAt(path) ? Buffer.from(sea.getAsset(assetAt(path))) : readFileSync(path, options);
  threads.Worker = class extends threads.Worker {
    constructor(path, options) {
      super(`(${load})(${JSON.stringify(assetAt(path))})`, { ...options, eval: true });
    }
  };
  registerHooks({
    resolve: (name, context, next) =>
      name.startsWith('.') && context.parentURL?.startsWith(rootUrl)
        ? { url: new URL(name, context.parentURL).href, shortCircuit: true }
        : next(name, context),
    load: (url, context, next) =>
      url.startsWith(rootUrl)
        ? {
            format: url.endsWith('.mjs') ? 'module' : 'commonjs',
            source: sea.getAsset(url.slice(rootUrl.length), 'utf8'),
            shortCircuit: true,
          }
        : next(url, context),
  });
  createRequire(join(root, 'loader.cjs'))(`./${entry}`);
}

// No part of the program may take options from the environment.
delete process.env.NODE_OPTIONS;

const isHelperScript = code => JSON.parse(require('node:sea').getAsset('helperScripts', 'utf8')).includes(code);

// Tunnels start their helper scripts with the program that they run in, which can also be VS Code.
if (process.env.ELECTRON_RUN_AS_NODE && process.argv[2] === '-e' && isHelperScript(process.argv[3])) {
  require('node:vm').compileFunction(process.argv[3], ['require'])(require);
} else {
  load('dist/etcdscope.mjs');
}
