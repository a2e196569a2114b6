import { isRecord } from '#core/base/collections';
import type { HistoryMark } from '#core/etcd/historyMark';

/** Returns a mark as JSON, so that a later window can check that the cluster still has the same history. */
export function saveMark(mark: HistoryMark): Readonly<Record<string, string>> {
  return Object.fromEntries(Object.entries(mark).map(([name, id]) => [name, `${id}`]));
}

/** Returns the mark that {@link saveMark} has saved; undefined for anything else. */
export function markFrom(saved: unknown): HistoryMark | undefined {
  const number = (name: keyof HistoryMark) => bigintFrom(isRecord(saved) ? saved[name] : undefined);
  const clusterId = number('clusterId');
  const revision = number('revision');
  const raftTerm = number('raftTerm');
  return clusterId === undefined || revision === undefined || raftTerm === undefined
    ? undefined
    : { clusterId, revision, raftTerm, otherEntries: number('otherEntries') };
}

/** Returns a 64-bit number that was saved as a string; undefined for anything else. */
export function bigintFrom(saved: unknown): bigint | undefined {
  return typeof saved === 'string' && /^-?\d{1,20}$/.test(saved) ? BigInt(saved) : undefined;
}
