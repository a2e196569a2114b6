/**
 * Finds what the result of a test file depends on, for `npm test -- --changed`. CONTRIBUTING.md says what this does not see.
 * All paths are relative to the checkout, with slashes.
 */
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join, posix } from 'node:path';

const generated = /^(\.git|\.cache|node_modules|dist|proto|test-results)$/;
const ofEveryTest = /^(package-lock\.json|tsconfig\.json|scripts\/|test\/fixtures\/|test\/support\/servers\/)/;
const ofEveryWindow = /^(package(\.nls)?\.json|\.vscodeignore|media\/)/;
/** Every window shows their rows or documents, whatever its commands are. */
const featuresOfEveryWindow = ['connections', 'keyspace', 'documents'];
/** The modules that start a window, and the programs of the extension. */
const windowEntries = [
  'src/extension.ts',
  'src/folderGuard.ts',
  'test/support/vscode/runHostTests.ts',
  'test/host/index.ts',
];
/** In the code of a test: it opens files of the checkout, and it is unknown which ones. */
const readsCheckout = /\.repositoryRoot\b(?!, ["`]test\/fixtures)|\.assertGolden\b/;

export class TestInputs {
  #root;
  /** @type {Map<string, string>} */
  #hashes = new Map();
  /** @type {Map<string, { code: string, imports: string[] }>} */
  #modules = new Map();
  /** @type {{ files: Set<string>, features: Map<string, { files: string[], mention: RegExp }> } | undefined} */
  #extension;

  /** Reads the checkout. Call it before the build, so that an edit during a run never counts as tested. */
  constructor(root) {
    this.#root = root;
    const visit = path => {
      const stats = statSync(join(root, path), { throwIfNoEntry: false });
      if (stats?.isDirectory()) {
        for (const name of readdirSync(join(root, path))) {
          visit(`${path}/${name}`);
        }
      } else if (stats?.isFile()) {
        this.#hashes.set(path, hashOf(readFileSync(join(root, path))));
      }
    };
    for (const name of readdirSync(root).filter(each => !generated.test(each))) {
      visit(name);
    }
  }

  /** Returns a hash of the inputs of a test file and of the conditions under which it runs. Requires the build of the tests. */
  fingerprint(test, conditions) {
    return hashOf(JSON.stringify([conditions, this.of(test).map(path => [path, this.#hashes.get(path)])]));
  }

  /** Returns the sorted inputs of a test file, such as `test/unit/base/bytes.test.ts`. */
  of(test) {
    const own = [...this.#reachedFrom([test])];
    const tests = own.filter(path => path.startsWith('test/') && !path.includes('/support/'));
    if (tests.some(path => readsCheckout.test(this.#module(path).code))) {
      return this.#matching(/^/).sort();
    }
    const ofWindow = /^test\/(host|e2e)\//.test(test) ? this.#ofWindow(tests, own) : [];
    return [...new Set([...own, ...ofWindow, ...this.#matching(ofEveryTest)])].sort();
  }

  /** A window has the whole extension. Of most features, a test only depends on those that it names, or whose commands it names. */
  #ofWindow(tests, own) {
    this.#extension ??= this.#readExtension();
    const text = tests.map(path => `${path}\n${this.#read(path)}`).join('\n');
    const usesAll = own.includes('src/manifest/commandList.ts');
    const used = [...this.#extension.features.values()].filter(({ mention }) => usesAll || mention.test(text));
    return [...this.#extension.files, ...used.flatMap(({ files }) => files)];
  }

  #readExtension() {
    const titles = JSON.parse(this.#read('package.nls.json'));
    const features = new Map();
    for (const entry of this.#matching(/^src\/features\/\w+\/register\.ts$/)) {
      const [, , feature] = entry.split('/');
      const files = this.#matching(new RegExp(`^(src/features|media)/${feature}/`));
      const code = files.filter(path => /\/register\w*\.ts$/.test(path)).map(path => this.#module(path).code);
      const words = code.join().match(/(?<=commands\.)\w+|(?<=")\w+(?=")|\w+(?=:)/g) ?? [];
      const commands = words.filter(word => titles[`command.${word}`]);
      if (commands.length > 0 && !featuresOfEveryWindow.includes(feature)) {
        const named = commands.flatMap(name => [
          `commands\\.${name}\\b`,
          `(['/]|: )${titles[`command.${name}`].replace('…', '').replace(/[^\w ]/g, '.')}[…'/]`,
        ]);
        const mention = new RegExp([`(features|host|e2e)/${feature}\\b`, ...named].join('|'));
        features.set(feature, { files: [...this.#reachedFrom(files)], mention });
      }
    }
    const isShared = path => !features.has(/^(?:src\/features|media)\/(\w+)\//.exec(path)?.[1]);
    return { files: this.#reachedFrom([...windowEntries, ...this.#matching(ofEveryWindow)], isShared), features };
  }

  #reachedFrom(entries, isFollowed = () => true) {
    const reached = new Set(entries.filter(isFollowed));
    for (const path of reached) {
      for (const imported of this.#module(path).imports.filter(isFollowed)) {
        reached.add(imported);
      }
    }
    return reached;
  }

  /** The transpiled form has no imports of types. Threads and child processes name their module by its file. */
  #module(path) {
    let module = this.#modules.get(path);
    if (!module) {
      const isTranspiled = /^(src|test)\/.*(?<!\.d)\.ts$/.test(path) && !path.includes('fixtures');
      const isPage = /^media\/.*\.ts$/.test(path);
      const code = isTranspiled
        ? this.#read(`dist/tests/${path.replace(/ts$/, 'js')}`)
        : isPage
          ? this.#read(path)
          : '';
      const imports = [...code.matchAll(/["'](\.\.?(?:\/[\w./-]*)?|\w+\.js)["']/g)]
        .map(([, name]) => posix.join(posix.dirname(path), name.replace(/\.js$/, '')))
        .flatMap(name => [`${name}.ts`, `${name}/index.ts`].find(each => this.#hashes.has(each)) ?? []);
      module = { code, imports };
      this.#modules.set(path, module);
    }
    return module;
  }

  #matching(pattern) {
    return [...this.#hashes.keys()].filter(path => pattern.test(path));
  }

  /** A file can be deleted during a run. */
  #read(path) {
    const file = join(this.#root, path);
    return existsSync(file) ? readFileSync(file, 'utf8') : '';
  }
}

function hashOf(data) {
  return createHash('sha256').update(data).digest('base64url');
}
