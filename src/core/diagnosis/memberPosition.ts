/** What the files of a member that does not serve say about it, and how its data compares with that of the others. */

import { joinBytes } from '../base/bytes';
import type { KeyValue } from '../base/keyValue';
import { shellWord } from '../base/shellQuoting';
import type { EtcdReader } from '../etcd/etcdReader';
import { settleAsFact } from '../health/fact';
import type { NodeShell } from '../nodes/nodeShell';
import { isSameWrite, type MemberFiles, StoredMember, type StoredPosition } from '../wal/storedPosition';

export interface MemberPosition extends StoredPosition {
  /** Absent if no other member of its cluster could be read, or if this one has the newest files. */
  readonly comparison?: DataComparison | undefined;
  /** The newest other copy of a folder `member` on its node. */
  readonly unused?: UnusedFolder | undefined;
}

export interface UnusedFolder extends Omit<MemberPosition, 'unused'> {
  readonly path: string;
}

/** The data of a member, measured against the members that serve. If none serves, against the newest files. */
export interface DataComparison {
  readonly against: 'serving' | 'files';
  /** Those of the other side. */
  readonly revision: bigint;
  readonly commitIndex: number;
  /**
   * Whether both sides have the same last write at the lower of their revisions. Undefined if one side has compacted
   * it, or cannot be read.
   */
  readonly history: 'same' | 'diverged' | undefined;
}

/** Returns true if the files of a member show writes that the other side lacks. */
export function hasUnsharedWrites(position: MemberPosition | undefined): boolean {
  const { revision = 0n, commitIndex = 0, comparison } = position ?? {};
  if (!comparison) {
    return false;
  }
  if (comparison.history === 'diverged' || revision > comparison.revision) {
    return true;
  }
  // In Raft, no member knows of more committed entries than the leader, unless the majority has lost some.
  return comparison.against === 'serving' && comparison.history !== 'same' && commitIndex > comparison.commitIndex;
}

/** Bytes. In Base64, this is less than a reply of a shell may have. */
const maxPartBytes = 512 * 1024;
/** Bytes: the unit in which the end of a log is searched. */
const logBlockBytes = 64 * 1024;

/**
 * Opens the files of a member on its node. For `ETCDSCOPE_ROOT`, see `probeScript.ts`.
 * @param memberFolder Has `snap` and `wal`.
 * @throws as the shell does, and so do the methods of the result.
 */
export function openStoredMember(shell: NodeShell, memberFolder: string): Promise<StoredMember> {
  const folder = `"$ETCDSCOPE_ROOT"${shellWord(memberFolder)}`;
  // The owner of the data can put a pipe in the place of a file.
  const defineRead = 'blocks() { [ -f "$file" ] && timeout 15 dd if="$file" bs=$1 skip=$2 count=$3 2>/dev/null; }';
  const run = async (...lines: readonly string[]) => (await shell.run([defineRead, ...lines].join('\n'))).output;
  const files: MemberFiles = {
    readDatabase: async (start, length) => {
      const parts: Uint8Array[] = [];
      for (let done = 0; done < length; done += maxPartBytes) {
        const count = Math.ceil(Math.min(maxPartBytes, length - done) / 1024);
        const output = await run(`file=${folder}/snap/db; blocks 1024 ${(start + done) / 1024} ${count} | base64`);
        parts.push(Buffer.from(output, 'base64'));
      }
      return joinBytes(parts).subarray(0, length);
    },
    readLogEnds: async () => {
      const output = await run(
        `file=$(ls -d ${folder}/wal/*.wal 2>/dev/null | tail -n 1); size=$(stat -L -c %s "$file" 2>/dev/null) || exit`,
        // etcd allocates the file in advance, so it ends with zeros. No value has 32 blocks of them.
        `low=0; high=$((size / ${logBlockBytes} + 1))`,
        'while [ $((high - low)) -gt 1 ]; do middle=$(((low + high) / 2))',
        `  if blocks ${logBlockBytes} $middle 32 | tr -d '\\000' | head -c 1 | od | grep -q ' '`,
        '  then low=$middle; else high=$middle; fi',
        'done 2>/dev/null',
        `blocks 4096 0 1 | base64; echo -; blocks ${logBlockBytes} $((low > 2 ? low - 2 : 0)) 3 | base64`,
      );
      const [start = '', end = ''] = output.split('-');
      return [Buffer.from(start, 'base64'), Buffer.from(end, 'base64')];
    },
  };
  return StoredMember.open(files);
}

/** The other side of a comparison. */
export interface ReferenceData {
  readonly against: DataComparison['against'];
  readonly revision: bigint;
  readonly commitIndex: number;
  hasWrite(write: KeyValue): Promise<boolean | undefined>;
}

/**
 * Returns the data of a member that serves, as it is now; undefined if it no longer answers. Call this after the files
 * were read, because a member that catches up would otherwise look as if it were ahead.
 * @throws EtcdscopeError `cancelled`.
 */
export async function readServedData(store: EtcdReader, signal: AbortSignal): Promise<ReferenceData | undefined> {
  const { value: status } = await settleAsFact(store.status({ signal }));
  const hasWrite = async (write: KeyValue) => {
    const { value } = await settleAsFact(store.range({ key: write.key, revision: write.modRevision }, { signal }));
    return value?.keyValues.some(each => isSameWrite(each, write));
  };
  return (
    status && { against: 'serving', revision: status.header.revision, commitIndex: Number(status.raftIndex), hasWrite }
  );
}

/** The write that is compared stays in memory, and only for this call. @throws as the shell does. */
export async function compareData(
  member: StoredMember,
  position: StoredPosition,
  { against, revision, commitIndex, hasWrite }: ReferenceData,
): Promise<DataComparison> {
  const write = position.revision === undefined ? undefined : await member.findLastWrite(revision);
  const isShared = write && (await hasWrite(write));
  if (isShared === undefined) {
    return { against, revision, commitIndex, history: undefined };
  }
  return { against, revision, commitIndex, history: isShared ? 'same' : 'diverged' };
}
