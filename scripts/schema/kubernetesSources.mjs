/** Where the definitions of Kubernetes' API come from, for the scripts that make tables of them. */
import { join } from 'node:path';
import { fetchDebianPackages } from '../debian.mjs';

/** Newest first. Debian has packaged the apiextensions server only since 0.36, its aggregator never. */
const suites = [
  {
    suite: 'sid',
    packages: ['golang-k8s-api-dev', 'golang-k8s-apimachinery-dev', 'golang-k8s-apiextensions-apiserver-dev'],
  },
  { suite: 'trixie', packages: ['golang-k8s-api-dev', 'golang-k8s-apimachinery-dev'] },
];

/** Proto packages that hold API objects, and the short name each gets in the table. */
const apiPackages = [
  /^k8s\.io\.api\.(?<short>\w+\.\w+)$/,
  /^k8s\.io\.apimachinery\.pkg\.apis\.(?<short>meta\.v\d\w*)$/,
  /^k8s\.io\.apiextensions_apiserver\.pkg\.apis\.(?<short>apiextensions\.\w+)$/,
  /^github\.com\.(?<short>openshift\.api\.\w+\.\w+)$/,
];

/**
 * @returns {Promise<{ name: string, folder: string }[]>} newest first; `folder` holds Go packages by their import path.
 */
export async function fetchKubernetesSources(refresh) {
  const found = [];
  for (const { suite, packages } of suites) {
    for (const [name, { folder, version }] of await fetchDebianPackages({ suite, packages, refresh })) {
      found.push({ name: `${name} ${version}`, folder: join(folder, 'usr/share/gocode/src') });
    }
  }
  return found;
}

/** Returns undefined for a proto package without API objects. */
export function shortPackage(name) {
  return apiPackages.map(pattern => pattern.exec(name)?.groups?.short).find(short => short !== undefined);
}
