/**
 * Limits the number of files of the extension. esbuild writes a separate chunk for each set of entry points that shares some code, which
 * makes hundreds of tiny files, and has no option against it. So a first build is analyzed, and in a second one each `import()` also
 * imports a few files that it does not need. Chunks that the same entry points import become one.
 */
import { resolve } from 'node:path';

/**
 * Returns the plugin for the second build.
 * @param {import('esbuild').Metafile} metafile The result of the first build.
 * @param {import('esbuild').BuildOptions} options Its options.
 * @param {{ maxFiles: number, lean: string[], preferred: string[], heavy: RegExp }} limits The result can have a few files more. `lean` names the targets of `import()` that
 * must not grow. The entry points of the options never do. `heavy` matches the files that no entry point gets unless it needs them.
 * The `preferred` targets grow last.
 * @returns {import('esbuild').Plugin}
 */
export function mergeChunks({ outputs }, { entryPoints, absWorkingDir }, { maxFiles, lean, preferred, heavy }) {
  const added = planImports(readChunks(outputs, heavy), [...Object.values(entryPoints), ...lean], preferred, maxFiles);
  const byPath = new Map([...added].map(([entry, files]) => [resolve(absWorkingDir, entry), files]));
  return {
    name: 'merge-chunks',
    setup(build) {
      // The additions are in a wrapper, so that files that import the same module statically do not get them.
      build.onResolve({ filter: /^\./ }, async ({ path, kind, resolveDir }) => {
        const found =
          kind === 'dynamic-import' && (await build.resolve(path, { kind: 'import-statement', resolveDir }));
        return found && byPath.has(found.path) ? { path: found.path, suffix: '?merged' } : undefined;
      });
      build.onLoad({ filter: /\.ts$/ }, ({ path, suffix }) => {
        const imports = (byPath.get(path) ?? []).map(file => `import ${JSON.stringify(resolve(absWorkingDir, file))};`);
        return suffix ? { contents: [`export * from ${JSON.stringify(path)};`, ...imports].join('\n') } : undefined;
      });
    },
  };
}

/** How much longer a byte of a package takes to load than one of ours: most packages run their code, while ours only defines functions. */
const packageWeight = 2;

/**
 * Returns the files that each entry point must also import. Repeatedly merges the two chunks that enlarge the entry points least, in
 * relation to their size.
 * @param {ReturnType<typeof readChunks>} all
 * @param {string[]} lean The entry points that must not grow.
 * @param {string[]} preferred Growth counts ten times for these.
 * @param {number} maxFiles
 * @returns {Map<string, string[]>}
 */
function planImports(all, lean, preferred, maxFiles) {
  const entries = all
    .filter(({ entryPoint }) => entryPoint)
    .map(({ entryPoint, needs }) => ({
      entryPoint,
      loaded: new Set(needs),
      weight: weightOf(needs) / (preferred.includes(entryPoint) ? 10 : 1),
      growth: 0,
      isFixed: lean.includes(entryPoint) || !isOwn(entryPoint),
      hasVsCode: needsVsCode(needs),
      added: [],
    }));
  const shared = new Set(all.filter(({ entryPoint }) => !entryPoint));
  while (entries.length + shared.size > maxFiles) {
    // Only our own files can be imported for this purpose. A package follows the file that uses it.
    const [kept, merged] = cheapestPair(
      [...shared].filter(({ files }) => files.length > 0),
      entries,
    );
    for (const entry of entries.filter(({ loaded }) => loaded.has(kept) || loaded.has(merged))) {
      for (const chunk of new Set([...kept.needs, ...merged.needs].filter(each => !entry.loaded.has(each)))) {
        entry.loaded.add(chunk);
        entry.added.push(...chunk.files);
        entry.growth += chunk.weight / entry.weight;
      }
    }
    shared.delete(merged);
    kept.files.push(...merged.files);
    kept.weight += merged.weight;
    kept.isForVsCode ||= merged.isForVsCode;
    kept.isHeavy ||= merged.isHeavy;
    const needed = [...kept.needs, ...merged.needs];
    for (const chunk of [...shared].filter(({ needs }) => needs.has(kept) || needs.has(merged))) {
      chunk.needs = new Set([...chunk.needs, ...needed].filter(each => each !== merged));
    }
  }
  return new Map(entries.filter(({ added }) => added.length > 0).map(({ entryPoint, added }) => [entryPoint, added]));
}

/** Returns the chunks of a build. `needs` contains the chunk itself, and all that it imports directly or indirectly. */
function readChunks(outputs, heavy) {
  const chunks = new Map();
  for (const [name, { entryPoint, inputs, imports }] of Object.entries(outputs)) {
    const weights = Object.entries(inputs).map(
      ([file, { bytesInOutput }]) => bytesInOutput * (isOwn(file) ? 1 : packageWeight),
    );
    chunks.set(name, {
      entryPoint,
      files: Object.keys(inputs).filter(isOwn),
      weight: weights.reduce((sum, weight) => sum + weight, 0),
      isForVsCode: imports.some(({ path }) => path === 'vscode'),
      isHeavy: Object.keys(inputs).some(file => heavy.test(file)),
      imported: imports.filter(({ kind, external }) => kind === 'import-statement' && !external),
    });
  }
  for (const chunk of chunks.values()) {
    chunk.needs = new Set([chunk]);
    // The loop also visits the chunks that it adds.
    for (const { imported } of chunk.needs) {
      for (const { path } of imported) {
        chunk.needs.add(chunks.get(path));
      }
    }
  }
  return [...chunks.values()];
}

function cheapestPair(chunks, entries) {
  const loads = chunks.map(chunk => entries.map(({ loaded }) => loaded.has(chunk)));
  const costs = chunks.map(chunk => entries.map(entry => costOfLoading(entry, chunk)));
  let best = { cost: Number.POSITIVE_INFINITY };
  for (let a = 0; a < chunks.length; a++) {
    for (let b = 0; b < a; b++) {
      let cost = 0;
      for (let entry = 0; entry < entries.length && cost < best.cost; entry++) {
        cost += loads[a][entry] ? costs[b][entry] : loads[b][entry] ? costs[a][entry] : 0;
      }
      best = cost < best.cost ? { cost, pair: [chunks[a], chunks[b]] } : best;
    }
  }
  if (!best.pair) {
    throw new Error('The extension has too many entry points for its limit of files. Use fewer targets of import().');
  }
  return best.pair;
}

/** The cost grows with the square of the size, so that no entry point takes all additions. The command line must never import `vscode`. */
function costOfLoading({ loaded, weight, growth, isFixed, hasVsCode }, chunk) {
  if (loaded.has(chunk)) {
    return 0;
  }
  const more = [...chunk.needs].filter(each => !loaded.has(each));
  const isForbidden = isFixed || more.some(({ isHeavy }) => isHeavy) || (!hasVsCode && needsVsCode(more));
  return isForbidden ? Number.POSITIVE_INFINITY : (growth + weightOf(more) / weight) ** 2 - growth ** 2;
}

const isOwn = file => file.startsWith('src/');
const weightOf = chunks => [...chunks].reduce((sum, { weight }) => sum + weight, 0);
const needsVsCode = chunks => [...chunks].some(({ isForVsCode }) => isForVsCode);
