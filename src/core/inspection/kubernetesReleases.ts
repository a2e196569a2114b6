/** The releases of Kubernetes, and the API versions that each has removed. */

import { EtcdscopeError } from '../base/errors';
import { parseVersion } from '../base/version';
import type { StoredType } from './internal/versions/storedType';
import { newestRelease, removedVersions } from './removedVersions.generated';

/** The end of an API version, in minor releases of Kubernetes: 22 stands for 1.22. */
interface End {
  /** The first release that no longer serves it. */
  readonly removedIn: number;
  /** The first release that can no longer read its objects from etcd; absent if all known ones can. */
  readonly unreadableIn?: number;
  readonly replacement?: string;
}

const ends: ReadonlyMap<string, End> = new Map(
  removedVersions
    .trim()
    .split('\n')
    .flatMap(line => {
      const [apiVersion, removed, unreadable, replacement, kinds = ''] = line.split(' ');
      const end = {
        removedIn: Number(removed),
        ...(unreadable !== '-' && { unreadableIn: Number(unreadable) }),
        ...(replacement !== '-' && { replacement }),
      };
      return kinds.split(',').map((kind): [string, End] => [`${apiVersion} ${kind}`, end]);
    }),
);

/** The newest release that the tables know. */
export const newestKubernetesRelease: string = releaseText(newestRelease);

/** Returns true for a release that is newer than the tables, so that its API versions are unknown. */
export function isUnknownKubernetesRelease(release: string): boolean {
  return minorRelease(release) > newestRelease;
}

const oldestTarget = 16;

/**
 * Returns the releases to offer as the target of an upgrade: first the one after that of the nodes, even if the tables
 * do not know it, and then the others, newest first. No older one is offered, because the table lacks the API versions
 * that are too new for a release.
 */
export function listKubernetesTargets(current: string | undefined): readonly string[] {
  const oldest = current === undefined ? oldestTarget : minorRelease(current);
  const minors = new Set(current === undefined ? [] : [oldest + 1]);
  for (let minor = Math.max(newestRelease, oldest); minor >= Math.max(oldest, oldestTarget); minor--) {
    minors.add(minor);
  }
  return Array.from(minors, releaseText);
}

/**
 * Returns the minor release in `1.31`, `v1.31` or `v1.31.4+k3s1`.
 * @throws EtcdscopeError `configuration.invalid` for everything else.
 */
export function minorRelease(text: string): number {
  const version = parseVersion(text);
  if (version?.major !== 1) {
    throw new EtcdscopeError('configuration.invalid', { reason: 'kubernetesRelease', release: text });
  }
  return version.minor;
}

/** What a release does with an API version that it no longer has. */
export interface Removal {
  /** The release that no longer serves the version, such as `1.22`. */
  readonly removedIn: string;
  /**
   * The first release whose API server can no longer read such objects from etcd, if it is not later than the target.
   */
  readonly unreadableIn?: string;
  /** The API version that the target release serves instead; absent if there is none. */
  readonly replacement?: string;
}

/**
 * Returns undefined if the release still serves the API version, as far as is known. Custom resources are never in the
 * table.
 */
export function findApiRemoval(type: StoredType, release: number): Removal | undefined {
  const end = ends.get(`${type.apiVersion} ${type.kind}`);
  if (end === undefined || end.removedIn > release) {
    return undefined;
  }
  const { removedIn, unreadableIn } = end;
  const replacement = replacementIn(type.kind, end, release);
  return {
    removedIn: releaseText(removedIn),
    ...(unreadableIn !== undefined && unreadableIn <= release && { unreadableIn: releaseText(unreadableIn) }),
    ...(replacement !== undefined && { replacement }),
  };
}

/** Follows replacements that were removed themselves. */
function replacementIn(kind: string, { replacement }: End, release: number): string | undefined {
  const next = replacement === undefined ? undefined : ends.get(`${replacement} ${kind}`);
  return next && next.removedIn <= release ? replacementIn(kind, next, release) : replacement;
}

function releaseText(minor: number): string {
  return `1.${minor}`;
}
