import * as l10n from '@vscode/l10n';
import { getOrCreate } from '#core/base/collections';
import { prefixRange } from '#core/base/keyRange';
import type { CallOptions } from '#core/base/keyValue';
import { isUsualStorageVersion } from '#core/inspection/storageVersions';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { keyText } from '#core/keyspace/keyText';
import { findResourceDirectory } from '#core/kubernetes/registryObjects';
import { decodeValue } from '#core/values/decodeValue';
import { namesOf } from '#report/keyInput';
import { shortened } from '#report/messageText';
import { type Hazard, unlessDenied } from './hazard';

/** Objects of one built-in resource with the same unusual apiVersion. */
interface Group {
  readonly apiVersion: string;
  readonly directory: Uint8Array;
  readonly keys: Uint8Array[];
}

/** The number of stored objects that are read for a group. Each can have 1.5 MiB. */
const maxSamples = 16;
/** Further groups count as unused. */
const maxSearches = 20;

/**
 * Finds built-in objects with a group or a version that an API server may not know. It then cannot list their resource
 * at all.
 */
export class VersionHazards {
  private readonly groups = new Map<string, Group>();

  /** @param open Returns the plaintext of a stored value. */
  constructor(
    private readonly reader: KeyspaceReader,
    private readonly open: (key: Uint8Array, value: Uint8Array) => Promise<Uint8Array>,
  ) {}

  /** @param before The stored value that it replaces. */
  async add(
    key: Uint8Array,
    { apiVersion = '', kind = '' }: { readonly apiVersion?: string; readonly kind?: string },
    before: Uint8Array | undefined,
  ): Promise<void> {
    const directory = findResourceDirectory(key, this.reader.etcdPrefixes);
    if (
      !directory ||
      isUsualStorageVersion(kind, apiVersion) ||
      (before && (await this.readVersion(key, before)) === apiVersion)
    ) {
      return;
    }
    getOrCreate(
      this.groups,
      `${keyText(directory)} ${apiVersion}`,
      (): Group => ({ apiVersion, directory, keys: [] }),
    ).keys.push(key);
  }

  /** @throws whatever the reader throws, except for missing permissions. */
  async find(options: CallOptions): Promise<readonly Hazard[]> {
    const hazards: Hazard[] = [];
    for (const [index, group] of [...this.groups.values()].entries()) {
      if (index >= maxSearches || !(await unlessDenied(this.isInUse(group, options)))) {
        const sentence = l10n.t(
          "The API server may not know the apiVersion '{version}' of {keys}, and could then no longer list the resource. No stored object was found that uses it. Check its spelling, or create the object with kubectl.",
          { version: shortened(group.apiVersion), keys: namesOf(group.keys) },
        );
        hazards.push({ code: 'unknownVersion', isBlocking: true, keys: group.keys, sentence });
      }
    }
    return hazards;
  }

  /**
   * The release of the cluster is unknown, and can be newer than our tables. What it has stored shows what it reads.
   */
  private async isInUse({ apiVersion, directory }: Group, options: CallOptions): Promise<boolean> {
    const { keyValues } = await this.reader.range({ ...prefixRange(directory), limit: maxSamples }, options);
    for (const { key, value } of keyValues) {
      if ((await this.readVersion(key, value)) === apiVersion) {
        return true;
      }
    }
    return false;
  }

  private async readVersion(key: Uint8Array, value: Uint8Array): Promise<string | undefined> {
    return decodeValue(key, await this.open(key, value)).apiVersion;
  }
}
