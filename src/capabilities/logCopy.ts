/** How to copy the write-ahead log from the node of a member. */

import { bytesFromText } from '#core/base/bytes';
import { prefixRange } from '#core/base/keyRange';
import type { CallOptions } from '#core/base/keyValue';
import { savingToNewFile, usesPowerShell } from '#core/base/localShell';
import { shellWord } from '#core/base/shellQuoting';
import type { EtcdReader } from '#core/etcd/etcdReader';
import { collectMembers } from '#core/health/collectMembers';
import { allDistributions, distributions } from '#core/nodes/distributions';
import type { DistributionId } from '#core/nodes/nodeSetup';

export interface LogCopy {
  /** Packs the log on the node, and writes the archive to this machine. */
  readonly command: string;
  /**
   * Milliseconds that the log reaches back at the average rate of writes. Absent if the members do not report it, or
   * have not filled a log since they started: a few minutes say nothing about the hours before.
   */
  readonly reach?: number;
}

/** The bytes that a log has at least: etcd keeps five files of 64 MB (`--max-wals`), of which the last is not full. */
const keptBytes = 4 * 64_000_000;

/** @param host The host of ssh, if the connection has one. Defaults to the name of a member. */
export async function describeLogCopy(store: EtcdReader, options: CallOptions = {}, host?: string): Promise<LogCopy> {
  const known = allDistributions.filter(({ keyPrefix }) => keyPrefix);
  const ranges = known.map(({ keyPrefix = '' }) => ({ ...prefixRange(bytesFromText(keyPrefix)), countOnly: true }));
  const counts = await store.ranges(ranges, options).catch(() => []);
  const distribution = known[counts.findIndex(({ count }) => count > 0)]?.id;
  const { members } = await collectMembers(store, options);
  const rates = members.flatMap(({ metrics: { value } }) =>
    value?.walWritten !== undefined &&
    value.walWritten >= keptBytes &&
    value.startedAt !== undefined &&
    value.readAt > value.startedAt
      ? [value.walWritten / (value.readAt - value.startedAt)]
      : [],
  );
  const name = members.find(member => member.name)?.name;
  return {
    command: copyCommand(distribution, name, host),
    ...(rates.length > 0 && { reach: keptBytes / Math.max(...rates) }),
  };
}

/**
 * The images of etcd have no `tar`, so the command runs on the host. `tar` ends with code 1 if etcd writes in the
 * meantime, which does no harm.
 */
export function copyCommand(
  distribution: DistributionId | undefined,
  member: string | undefined,
  host: string | undefined,
): string {
  const layout = distribution && distributions[distribution];
  const node = layout?.memberSuffix ? member?.replace(layout.memberSuffix, '') : member;
  const directory = layout?.dataDirectory ?? 'DATA_DIRECTORY';
  const pack = (excluded: string) => `tar -C ${directory} -cz --exclude=${excluded} member/snap member/wal`;
  // Anything else could be an option of ssh. The names of members are free text, and `default` is that of a member
  // without one.
  const target = node !== undefined && node !== 'default' && /^[a-z0-9][a-z0-9.-]*$/i.test(node) ? node : 'NODE';
  if (host === undefined && layout?.reachNode) {
    // No shell on the node removes the quotes that cmd passes on.
    const excluded = usesPowerShell() ? '*.tmp' : "'*.tmp'";
    return savingToNewFile(`${layout.reachNode(target)} ${pack(excluded)}`, 'member.tgz');
  }
  const destination = host === undefined ? target : `ssh://${host}`;
  const remote = `sudo ${pack("'*.tmp'")}`;
  // ssh joins its arguments, so cmd needs no quotes. Neither does the host, whose grammar has nothing that cmd
  // interprets.
  const command = usesPowerShell() ? `ssh ${destination} ${remote}` : `ssh ${shellWord(destination)} "${remote}"`;
  return savingToNewFile(command, 'member.tgz');
}
