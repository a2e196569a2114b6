/**
 * Writes src/core/inspection/removedVersions.generated.ts: in which Kubernetes release each API version ends,
 * as facts.
 *
 *   npm run generate:versions -- FOLDER
 *
 * FOLDER is a clone of k8s.io/api with a branch for each release (`release-1.31`) and the tags of those that have none
 * yet. The release that no longer serves a kind comes from its `APILifecycleRemoved`, by which the API server itself
 * decides. The release that can no longer read its objects is the first one without the Go type.
 */
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

const output = fileURLToPath(new URL('../src/core/inspection/removedVersions.generated.ts', import.meta.url));
const [source] = process.argv.slice(2);
if (!source) {
  throw new Error('Name the folder of a clone of k8s.io/api.');
}

/**
 * Not in k8s.io/api. From https://kubernetes.io/docs/reference/using-api/deprecation-guide/#v1-22, without
 * CustomResourceDefinitions: API servers still store them as v1beta1 (1.36 does), although they no longer serve that
 * version.
 */
const others = [['apiregistration.k8s.io/v1beta1', 'APIService', 22, undefined, 'apiregistration.k8s.io/v1']];

const git = (...args) => execFileSync('git', ['-C', source, ...args], { encoding: 'utf8', maxBuffer: 2 ** 28 });

/** Minor version → a commit of that release. A branch is the better source; before there is one, there are tags. */
function findReleases() {
  const releases = new Map();
  for (const tag of git('tag', '--list', 'v0.*', '--sort=version:refname').trim().split('\n')) {
    releases.set(Number(tag.split('.')[1]), tag);
  }
  for (const branch of git('for-each-ref', '--format=%(refname)').split('\n')) {
    const minor = /release-1\.(\d+)$/.exec(branch)?.[1];
    if (minor) {
      releases.set(Number(minor), branch);
    }
  }
  return [...releases].sort(([a], [b]) => a - b);
}

/** The kinds that a release registers, as `apiVersion kind`, and what their lifecycle says. */
function kindsOf(commit) {
  const found = new Map();
  const files = git('ls-tree', '-r', '--name-only', commit).split('\n');
  for (const file of files.filter(name => /^\w+\/v\w+\/register\.go$/.test(name))) {
    const folder = file.slice(0, -'/register.go'.length);
    const register = git('show', `${commit}:${file}`);
    const group = /GroupName\s*=\s*"(.*)"/.exec(register)?.[1];
    const version = folder.split('/')[1];
    const lifecycleFile = `${folder}/zz_generated.prerelease-lifecycle.go`;
    const lifecycle = files.includes(lifecycleFile) ? git('show', `${commit}:${lifecycleFile}`) : '';
    for (const [, kind] of register.matchAll(/^\s*&(\w+)\{\},/gm)) {
      if (!/(List|Options|Status|Review|Result)$/.test(kind)) {
        const method = name =>
          new RegExp(`\\*${kind}\\) APILifecycle${name}\\(.*\\{\\s*return (.*)`).exec(lifecycle)?.[1];
        const replacement = /Group: ?"(.*?)", Version: ?"(.*?)"/.exec(method('Replacement') ?? '');
        found.set(`${group ? `${group}/` : ''}${version} ${kind}`, {
          removed: Number(method('Removed')?.split(', ')[1]) || undefined,
          replacement: replacement ? `${replacement[1] ? `${replacement[1]}/` : ''}${replacement[2]}` : undefined,
        });
      }
    }
  }
  return found;
}

const facts = new Map();
/** Minor version → the names of its kinds. */
const kinds = new Map();
const releases = findReleases();
const newest = releases.at(-1)[0];
for (const [minor, commit] of releases) {
  const found = kindsOf(commit);
  kinds.set(minor, new Set(found.keys()));
  for (const [name, lifecycle] of found) {
    facts.set(name, { ...lifecycle, last: minor });
  }
}

/**
 * The version that took over, if the lifecycle names none: the most stable one that the last release with the old
 * version had, too. Only then could an API server rewrite the objects.
 */
function findSuccessor(name, last) {
  const [apiVersion, kind] = name.split(' ');
  const group = apiVersion.slice(0, apiVersion.lastIndexOf('/') + 1);
  const stability = version => {
    if (/alpha/.test(version)) {
      return 0;
    }
    return /beta/.test(version) ? 1 : 2;
  };
  const successors = [...kinds.get(last)]
    .filter(other => other !== name && other.startsWith(group) && other.endsWith(` ${kind}`))
    .map(other => other.split(' ')[0])
    .filter(version => version.slice(0, version.lastIndexOf('/') + 1) === group && stability(version) > 0);
  return successors.sort((a, b) => stability(b) - stability(a) || (a < b ? 1 : -1))[0];
}

const rows = new Map();
const add = (apiVersion, kind, removed, unknown, replacement) => {
  const row = [apiVersion, removed, unknown ?? '-', replacement ?? '-'].join(' ');
  rows.set(row, [...(rows.get(row) ?? []), kind]);
};
for (const [name, { removed, replacement, last }] of facts) {
  const unknown = last < newest ? last + 1 : undefined;
  if (removed || unknown) {
    const removedIn = Math.min(removed ?? unknown, unknown ?? removed);
    add(...name.split(' '), removedIn, unknown, replacement ?? findSuccessor(name, Math.min(last, removedIn - 1)));
  }
}
for (const row of others) {
  add(...row);
}
const lines = [...rows].map(([row, kinds]) => `${row} ${kinds.sort().join(',')}`).sort();
writeFileSync(
  output,
  `// Generated by scripts/generateVersions.mjs from k8s.io/api up to ${git('describe', '--tags', releases.at(-1)[1]).trim()}.
// Do not edit.

/** The newest minor release that the table knows. */
export const newestRelease = ${newest};

/** The day of the newest commit that was read. */
export const checkedOn = '${git('log', '-1', '--format=%cs', releases.at(-1)[1]).trim()}';

/**
 * API versions that end: \`apiVersion removedIn unknownIn replacement kinds\`. The minor release that no longer serves them, the
 * first that can no longer read their objects from etcd, and the version that follows. \`-\` stands for none.
 */
export const removedVersions = \`
${lines.join('\n')}
\`;
`,
);
console.log(`${lines.length} rows up to 1.${newest}`);
