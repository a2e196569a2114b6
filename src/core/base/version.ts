/** Takes the versions of etcd and Kubernetes apart. */

export interface Version {
  readonly major: number;
  readonly minor: number;
  /** Undefined for a minor release, such as `3.5`. */
  readonly patch: number | undefined;
}

/** Parses `3.5`, `3.5.21` or `v1.31.4+k3s1`. Ignores everything after a hyphen or a plus sign. */
export function parseVersion(text = ''): Version | undefined {
  const [, major, minor, patch] = /^v?(\d{1,3})\.(\d{1,3})(?:\.(\d{1,4}))?(?:[-+].*)?$/.exec(text) ?? [];
  return major ? { major: Number(major), minor: Number(minor), patch: patch ? Number(patch) : undefined } : undefined;
}

/** Returns 5 for `3.5.21`, and 0 for an unknown version. */
export function minorNumberOf(text: string | undefined): number {
  return parseVersion(text)?.minor ?? 0;
}

/** Returns `3.5` for `3.5.21`. */
export function minorReleaseOf(text: string | undefined): string | undefined {
  const version = parseVersion(text);
  return version && `${version.major}.${version.minor}`;
}

/** Returns false also for an unknown version. */
export function isAtLeast(text: string | undefined, major: number, minor: number, patch = 0): boolean {
  const own = parseVersion(text);
  return own !== undefined && (own.major - major || own.minor - minor || (own.patch ?? 0) - patch) >= 0;
}
