/** Where the definitions of Kubernetes' API come from, for the scripts that make tables of them. */
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fetchGoModule } from '../goModules.mjs';
import { readProtoFile } from './protoFile.mjs';

/**
 * @typedef {object} Source
 * @property {string} name For the head of a table.
 * @property {readonly ApiPackage[]} packages
 * @property {(importPath: string) => string} folderOf Returns the folder of a Go package that these packages import.
 *
 * @typedef {Source & { minor: number, api: import('../goModules.mjs').GoModule }} Release
 * @typedef {{ short: string, folder: string, proto: ReturnType<typeof readProtoFile> }} ApiPackage
 */

/** Do not raise it: a backup or an object that nobody has written since can be of any age. */
const oldestMinor = 32;

/** Proto packages that hold API objects, and the short name each gets in the table. */
const apiPackages = [
  /^k8s\.io\.api\.(?<short>\w+\.\w+)$/,
  /^k8s\.io\.apimachinery\.pkg\.apis\.(?<short>meta\.v\d\w*)$/,
  /^k8s\.io\.apiextensions_api(?:server)?\.pkg\.apis\.(?<short>apiextensions\.\w+)$/,
  /^github\.com\.(?<short>openshift\.api\.\w+\.\w+)$/,
];

/** The API groups of OpenShift. Others in its repository are custom resources, which are stored as JSON. */
const openShiftFile =
  /^(?:apps|authorization|build|image|network|oauth|project|quota|route|security|template|user)\/v1\/generated\.proto$/;

/**
 * Returns a release, and the newest patch release of each earlier minor release, newest first.
 *
 * @param {string} release `1.38.0`, or `1.38` for its newest patch release.
 * @param {typeof fetchGoModule} [fetchModule]
 * @returns {Promise<Release[]>}
 * @throws {Error} for a prerelease, because its fields can still be added, renumbered or dropped.
 */
export async function fetchKubernetesReleases(release, fetchModule = fetchGoModule) {
  refusePrerelease(release);
  const [, minorText, patch = ''] = /^v?1\.(\d+)(\.\d+)?$/.exec(release) ?? [];
  const newest = Number(minorText);
  if (Number.isNaN(newest) || newest < oldestMinor) {
    throw new Error(`Name a release of Kubernetes since 1.${oldestMinor}, such as 1.38 or 1.38.0.`);
  }
  const releases = [await fetchRelease(newest, `v0.${newest}${patch}`, fetchModule)];
  for (let minor = newest - 1; minor >= oldestMinor; minor--) {
    releases.push(await fetchRelease(minor, `v0.${minor}`, fetchModule));
  }
  return releases;
}

function refusePrerelease(version) {
  if (/\d-/.test(version)) {
    throw new Error(`${version} is a prerelease, whose API can still change. No table was written.`);
  }
}

/** @returns {Promise<Release>} */
async function fetchRelease(minor, query, fetchModule) {
  const api = await fetchModule('k8s.io/api', query);
  // Go answers with a prerelease if a minor release has nothing else yet.
  refusePrerelease(api.version);
  // Kubernetes 1.38 moved the types of CustomResourceDefinitions into a module without their server.
  const extensions = minor >= 38 ? 'k8s.io/apiextensions-api' : 'k8s.io/apiextensions-apiserver';
  const modules = [
    api,
    await fetchModule('k8s.io/apimachinery', api.version),
    await fetchModule(extensions, api.version),
  ];
  return {
    name: `${modules.map(({ path }) => path).join(', ')} ${api.version}`,
    minor,
    api,
    packages: modules.flatMap(({ folder }) => readApiPackages(folder, /\/generated\.proto$/)),
    folderOf: importPath => {
      const module = modules.find(({ path }) => importPath.startsWith(`${path}/`));
      return module ? join(module.folder, importPath.slice(module.path.length)) : importPath;
    },
  };
}

/**
 * @param {string} folder A checkout of github.com/openshift/api.
 * @returns {Source}
 */
export function readOpenShiftSource(folder) {
  // Its tags are not those of releases.
  const commit = execFileSync('git', ['-C', folder, 'rev-parse', '--short=12', 'HEAD'], { encoding: 'utf8' }).trim();
  return {
    name: `github.com/openshift/api ${commit}`,
    packages: readApiPackages(folder, openShiftFile),
    folderOf: importPath => join(folder, 'vendor', importPath),
  };
}

/** @returns {ApiPackage[]} */
function readApiPackages(root, filePattern) {
  const packages = [];
  for (const file of readdirSync(root, { recursive: true }).filter(path => filePattern.test(path))) {
    const proto = readProtoFile(readFileSync(join(root, file), 'utf8'));
    const short = shortPackage(proto.name);
    if (short !== undefined) {
      packages.push({ short, folder: dirname(join(root, file)), proto });
    }
  }
  // Otherwise an older release would stand in for a module whose types have moved, and nobody would notice.
  if (packages.length === 0) {
    throw new Error(`${root} has no API package. Find out where its types have moved.`);
  }
  return packages;
}

/** Returns undefined for a proto package without API objects. */
export function shortPackage(name) {
  return apiPackages.map(pattern => pattern.exec(name)?.groups?.short).find(short => short !== undefined);
}
