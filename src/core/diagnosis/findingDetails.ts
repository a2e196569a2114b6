/** Details of a finding that both its rule and its explanation need. */

import { groupBy } from '../base/collections';
import { minorNumberOf } from '../base/version';
import { refusedFlags } from '../operations/etcdFlags';
import type { DiagnosedCluster } from './diagnosedCluster';
import type { Evidence } from './evidence';
import type { ReadFile } from './internal/readDiagnostics';
import { flagTable } from './internal/settings/settingTables';
import type { KnownMember } from './knownMember';
import { factOnNode } from './knownMember';
import type { DataDirectory } from './memberDirectory';
import type { Cost, MemberRun } from './memberRun';

/** Returns what took longest in the logs, by the range of keys or by the address of the client. */
export function findSlowestRequests(
  { members }: Pick<DiagnosedCluster, 'members'>,
  costs: (run: MemberRun) => ReadonlyMap<string, Cost>,
): readonly (Cost & { readonly name: string })[] {
  const sums = new Map<string, Cost>();
  for (const [name, cost] of members.flatMap(({ runs }) => runs).flatMap(run => [...costs(run)])) {
    const { count = 0, total = 0, maxBytes = 0, maxKeys = 0 } = sums.get(name) ?? {};
    const max = { maxBytes: Math.max(maxBytes, cost.maxBytes), maxKeys: Math.max(maxKeys, cost.maxKeys) };
    sums.set(name, { ...cost, ...max, count: count + cost.count, total: total + cost.total });
  }
  return [...sums].map(([name, cost]) => ({ name, ...cost })).sort((a, b) => b.total - a.total);
}

/** What `etcdutl snapshot restore` and etcd take without `--initial-advertise-peer-urls`. */
export const defaultPeerUrl = 'http://localhost:2380';

/** Returns the release that a member runs, such as `3.6.2`: by its answer, its last start, or its image. */
export function findMemberVersion({ answer, runs, files }: KnownMember): string | undefined {
  const ofImage = files.find(({ settings }) => settings?.version)?.settings?.version;
  return answer?.version ?? (runs.at(-1)?.version || ofImage);
}

/** Returns the databases on the node of a member that are not in its data directory. */
export function findUnusedDatabases(member: KnownMember): readonly Evidence[] {
  const { node } = member;
  return (node?.flags.has('data-dir') ? node.databases : [])
    .filter(({ path }) => path !== `${node?.dataDirectory}/member/snap/db`)
    .map(({ path, bytes }) => factOnNode(member, path, `${bytes} bytes, not used by etcd`));
}

/** Returns the flag that an unknown one is probably a misspelling of. */
export function suggestFlag(name: string | undefined): string | undefined {
  return name === undefined ? undefined : flagTable.suggest(name);
}

/** Returns the flags of a member that its release does not know. etcd itself names only the first. */
export function refusedFlagsOf({ files, runs }: KnownMember, named?: string) {
  const flags = files.flatMap(({ settings }) => settings?.settings ?? []).filter(({ form }) => form === 'flag');
  const text = [...flags.map(({ name, value }) => `--${name}=${value}`), named ? `--${named}` : ''].join('\n');
  const removedIn = (minor: number) => refusedFlags(text, { from: '', to: `3.${minor}`, isDowngrade: false });
  const version = files.find(({ settings }) => settings?.version)?.settings?.version ?? runs.at(-1)?.version;
  // The flag that etcd names shows its release.
  const minor = Math.max(
    minorNumberOf(version),
    [5, 6, 7].find(each => removedIn(each).some(({ name }) => name === named)) ?? 0,
  );
  return [5, 6, 7]
    .filter(each => each <= minor)
    .flatMap(removedIn)
    .map(flag => ({ ...flag, setting: flags.find(({ name }) => name === flag.name) }));
}

/**
 * Returns a file whose database says that the member of a data directory was removed. A member that was stopped before
 * does not know.
 */
export function findProofOfRemoval(files: readonly ReadFile[], { log }: DataDirectory): ReadFile | undefined {
  return files.find(
    ({ directory }) =>
      typeof directory?.database === 'object' && log && directory.database.removedMembers.includes(log.memberId),
  );
}

/**
 * Returns the nodes with the CA of the cluster, and those with a different one; undefined if they agree, or if neither
 * side is larger.
 */
export function compareAuthorities(members: readonly KnownMember[]) {
  const found = members.flatMap(member => {
    const authority = member.node?.certificates.find(({ role }) => role === 'ca');
    return authority ? [{ member, ...authority }] : [];
  });
  const weigh = (group: typeof found) => group.length + group.filter(({ member }) => member.answer?.hasLeader).length;
  const groups = [...groupBy(found, ({ certificate }) => certificate.fingerprint256).values()];
  const [usual, ...others] = groups.sort((a, b) => weigh(b) - weigh(a));
  if (!usual?.[0] || !others[0] || weigh(usual) === weigh(others[0])) {
    return undefined;
  }
  return { source: usual[0], usual, odd: others.flat() };
}
