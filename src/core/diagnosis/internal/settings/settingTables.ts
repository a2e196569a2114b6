/** Which flags, keys and feature gates a release of etcd has. */

import { groupBy } from '../../../base/collections';
import { nearestName } from '../../../formats/nearestName';
import { flagRows, gateRows, keyRows } from './etcdSettings.generated';

export interface Release {
  /** 5 stands for 3.5. */
  readonly minor: number;
  readonly patch: number;
}

/** `obsolete`: a flag of etcd 0.4 that is accepted and has no effect. `section`: a map of further keys. */
export type SettingType =
  | 'text'
  | 'bool'
  | 'int'
  | 'uint'
  | 'uint32'
  | 'duration'
  | 'list'
  | 'section'
  | 'any'
  | 'obsolete';

class SettingTable {
  private readonly rows: ReadonlyMap<string, readonly (readonly string[])[]>;

  constructor(text: string) {
    const rows = text.split('\n').map(row => row.split(' '));
    this.rows = groupBy(rows, ([name = '']) => name);
  }

  /** Returns undefined if the release does not have the name. */
  typeIn(release: Release, name: string): SettingType | undefined {
    const row = this.rows.get(name)?.find(([, , ...ranges]) => ranges.some(range => isInRange(release, range)));
    return row?.[1] as SettingType | undefined;
  }

  isInAnyRelease(name: string): boolean {
    return this.rows.has(name);
  }

  /** Returns the name that an unknown one is probably a misspelling of. */
  suggest(name: string): string | undefined {
    const names = [...this.rows].flatMap(([each, [row]]) => (row?.[1] === 'obsolete' ? [] : each));
    return this.rows.has(name) ? undefined : nearestName(name, names);
  }
}

function isInRange({ minor, patch }: Release, range: string): boolean {
  const [ownMinor, first, last] = range.split(/[:-]/);
  return Number(ownMinor) === minor && patch >= Number(first ?? 0) && (!last || patch <= Number(last));
}

export const flagTable = new SettingTable(flagRows);
/** In lower case. A key of a section is `section.key`. */
export const keyTable = new SettingTable(keyRows);
export const gateTable = new SettingTable(gateRows);

export function variableForFlag(name: string): string {
  return `ETCD_${name.replaceAll('-', '_').toUpperCase()}`;
}

/** The keys of sections whose flags have a different name than the prefix of the section and the key. */
const renamedKeys: readonly (readonly [key: string, flag: string])[] = [
  ['client-transport-security.allowed-hostname', 'client-cert-allowed-hostname'],
  ['peer-transport-security.allowed-hostname', 'peer-cert-allowed-hostname'],
  ['peer-transport-security.allowed-cn', 'peer-cert-allowed-cn'],
  ['experimental-snapshot-catch-up-entries', 'experimental-snapshot-catchup-entries'],
];

const sectionPrefixes = [
  ['peer-transport-security.', 'peer-'],
  ['socket-options.', 'socket-'],
  ['client-transport-security.', ''],
] as const;

/** Returns the flag that has the same meaning as a key of the configuration file. */
export function flagForKey(key: string): string {
  const [section = '', prefix = ''] = sectionPrefixes.find(([each]) => key.startsWith(each)) ?? [];
  return renamedKeys.find(([each]) => each === key)?.[1] ?? prefix + key.slice(section.length);
}

/** Returns the key of the configuration file for a flag; undefined if no release has one. */
export function keyForFlag(flag: string): string | undefined {
  const inSections = sectionPrefixes.map(([section, prefix]) => section + flag.slice(prefix.length));
  return [flag, ...renamedKeys.map(([key]) => key), ...inSections].find(
    key => keyTable.isInAnyRelease(key) && flagForKey(key) === flag,
  );
}

/** The flags that 3.6 has beside a feature gate with the same meaning (etcd-io/etcd, server/features). */
export const gatesOfFlags: ReadonlyMap<string, string> = new Map([
  ['experimental-stop-grpc-service-on-defrag', 'StopGRPCServiceOnDefrag'],
  ['experimental-initial-corrupt-check', 'InitialCorruptCheck'],
  ['experimental-compact-hash-check-enabled', 'CompactHashCheck'],
  ['experimental-txn-mode-write-with-shared-buffer', 'TxnModeWriteWithSharedBuffer'],
  ['experimental-enable-lease-checkpoint', 'LeaseCheckpoint'],
  ['experimental-enable-lease-checkpoint-persist', 'LeaseCheckpointPersist'],
]);
