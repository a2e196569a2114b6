/** Parses and compares the releases of etcd. */

import { parseVersion } from '../base/version';

/** The newest release of each maintained minor release on the date `advisoriesCheckedOn`, newest first. */
export const newestEtcdReleases: readonly [EtcdRelease, ...EtcdRelease[]] = [
  [3, 7, 5],
  [3, 6, 18],
  [3, 5, 37],
];

export type EtcdRelease = readonly [major: number, minor: number, patch: number];

/** Returns undefined unless the string is a version with all three numbers. */
export function parseEtcdRelease(text: string): EtcdRelease | undefined {
  const version = parseVersion(text);
  return version?.patch === undefined ? undefined : [version.major, version.minor, version.patch];
}

/** Distributions add suffixes of their own, such as `-k3s1`, to regular releases. */
export function isPrerelease(version: string): boolean {
  return /^v?[\d.]+-(alpha|beta|rc|pre)/.test(version);
}

/**
 * Returns true for a minor release that came out after this list was checked. Nothing good or bad is known about it.
 */
export function isUnknownEtcdRelease([major, minor]: EtcdRelease): boolean {
  return newestEtcdReleases.every(known => compareEtcdReleases([major, minor, 0], known) > 0);
}

/** Returns the newest known release of the same minor release, or otherwise the newest of all. */
export function findNewestKnownEtcdRelease(release: EtcdRelease | undefined): EtcdRelease {
  const ofSameMinor = newestEtcdReleases.find(([major, minor]) => major === release?.[0] && minor === release[1]);
  return ofSameMinor ?? newestEtcdReleases[0];
}

/** Returns true for a patch or minor release that came out after this list was checked, and so has unknown defects. */
export function isNewerThanKnownEtcd(version: string): boolean {
  const release = parseEtcdRelease(version);
  return release !== undefined && compareEtcdReleases(release, findNewestKnownEtcdRelease(release)) > 0;
}

export function compareEtcdReleases(a: EtcdRelease, b: EtcdRelease): number {
  return a[0] - b[0] || a[1] - b[1] || a[2] - b[2];
}

/**
 * The project maintains the current and the previous minor release (https://etcd.io/docs/v3.6/op-guide/versioning/). In
 * 2026, with 3.7 current, 3.5 still receives fixes (3.5.37 in December); the last release of 3.4 was 3.4.45 in June.
 */
export const oldestMaintained: EtcdRelease = [3, 5, 0];
export const oldestTolerated: EtcdRelease = [3, 4, 0];
