/** Which objects a check before an upgrade is concerned about, in the order of its findings. */

import type { FoundObjects } from '#core/inspection/leftoverReport';
import type { CustomResourceVersions, StoredVersion, StoredVersions } from '#core/inspection/storedVersions';
import { maxNamed } from '#report/foundObjects';

/** What a check of stored API versions found, and about which cluster or file. */
export interface UpgradeCheck {
  readonly name: string;
  readonly stored: StoredVersions;
  /** The release that the nodes run, such as `1.36`; absent if there are none. */
  readonly current?: string;
  /** The date until which removals are known, as `2026-07-21`. */
  readonly checkedOn: string;
  /** The time of the check, in milliseconds since 1970. */
  readonly time: number;
  /** True if the user of the connection cannot read all keys. */
  readonly isPartial: boolean;
  /** True if there can be objects of further API servers. */
  readonly hasOtherRegistries: boolean;
  /** False for a snapshot and for an earlier revision: the cluster may have changed since. */
  readonly isCurrent: boolean;
}

/** A version of a resource that the target release no longer has. */
export type Removed = FoundObjects & StoredVersion;

/** Versions with the same cause and the same remedy. */
export type VersionGroup = readonly [Removed, ...Removed[]];

/** The parts in groups, of which each is one finding. */
export function groupsOf({ unreadable, undefinedVersions, outdated, unservedVersions }: Parts) {
  return {
    unreadable: grouped(unreadable, ({ unreadableIn, replacement }) => `${unreadableIn} ${replacement}`),
    undefinedVersions: grouped(undefinedVersions),
    outdated: grouped(outdated),
    unservedVersions: grouped(unservedVersions),
  };
}

/** The maximum number of versions in one finding. */
const maxGrouped = 20;

function grouped(versions: readonly Removed[], causeOf = (_version: Removed) => ''): readonly VersionGroup[] {
  const groups: [Removed, ...Removed[]][] = [];
  const latest = new Map<string, Removed[]>();
  for (const version of versions) {
    const group = latest.get(causeOf(version));
    if (group && group.length < maxGrouped) {
      group.push(version);
    } else {
      const next: [Removed] = [version];
      groups.push(next);
      latest.set(causeOf(version), next);
    }
  }
  return groups;
}

/** Returns the objects of several resources as one group, with the first of their keys. */
export function together(concerns: readonly FoundObjects[]): FoundObjects {
  return {
    resource: concerns
      .map(({ resource }) => resource)
      .slice(0, maxNamed)
      .join(', '),
    count: concerns.reduce((sum, { count }) => sum + count, 0),
    keys: concerns.flatMap(({ keys }) => keys).slice(0, maxTogether),
  };
}

const maxTogether = 100;

export interface Parts {
  /** Objects that the target release cannot read. */
  readonly unreadable: readonly Removed[];
  /** Objects that it can read, but in a version that it no longer serves. */
  readonly outdated: readonly Removed[];
  readonly unknown: readonly FoundObjects[];
  readonly undefinedVersions: readonly (FoundObjects & StoredVersion)[];
  readonly unservedVersions: readonly (FoundObjects & StoredVersion)[];
}

export function partsOf({ resources, customResources }: StoredVersions): Parts {
  const removed = resources.flatMap(({ resource, versions }) =>
    versions.flatMap(version => (version.removedIn === undefined ? [] : [{ resource, ...version }])),
  );
  const ofDefinitions = (versionsOf: (found: CustomResourceVersions) => readonly string[]) =>
    customResources.flatMap(found => {
      const names = versionsOf(found);
      const { versions = [] } = resources.find(({ resource }) => resource === found.resource) ?? {};
      return versions.flatMap(version =>
        names.includes(version.apiVersion) ? [{ resource: found.resource, ...version }] : [],
      );
    });
  return {
    unreadable: removed.filter(({ unreadableIn }) => unreadableIn !== undefined),
    outdated: removed.filter(({ unreadableIn }) => unreadableIn === undefined),
    unknown: resources.flatMap(({ resource, unknown }) => (unknown.count > 0 ? [{ resource, ...unknown }] : [])),
    undefinedVersions: ofDefinitions(({ undefinedVersions }) => undefinedVersions),
    unservedVersions: ofDefinitions(({ unservedVersions }) => unservedVersions),
  };
}
