/**
 * A backup of gardener/etcd-backup-restore is a full snapshot, and the incremental ones after it. Their names say which
 * belong together.
 */

import { readdir } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { hasCode } from '../base/errors';
import { fullPath } from '../base/regularFile';
import type { SnapshotDescription } from './snapshotDescription';
import { readPackedFormat } from './unpacking';

/**
 * Kind, first and last revision, and the time in seconds (pkg/types/snapstore.go, `GenerateSnapshotName`). The ending
 * names the compression.
 */
const partName = /^(Full|Incr)-(\d{8,18})-(\d{8,18})-(\d{1,12})(?:\.\w+)*$/;

/** A file of a store, by its name. */
export interface BackupPart {
  readonly path: string;
  readonly isFull: boolean;
  readonly first: bigint;
  readonly last: bigint;
  /** When it was saved, in milliseconds since 1970. */
  readonly savedAt: number;
}

/** The files of a store, by their last revisions, and the one with which a backup ends. */
export interface BackupStore {
  readonly parts: readonly BackupPart[];
  readonly end: BackupPart;
}

/** `afterGap` is intact as far as is known, but does not continue the parts that were used. */
export type LeftOutReason = 'corrupted' | 'unreadable' | 'contradicts' | 'afterGap';

export interface ChainPart {
  readonly path: string;
  /** Absent if it was used. */
  readonly leftOut?: LeftOutReason;
}

/** How far the parts of a backup lead. */
export interface UsedParts {
  /** In order. */
  readonly parts: readonly ChainPart[];
  /** The last revision of the parts that were used, and the number of keys that exist then. */
  readonly revision: bigint;
  readonly keys: number;
  /** When that revision was written, in milliseconds since 1970; undefined if no incremental backup records it. */
  readonly time: number | undefined;
  /** The revisions that no file has, if later parts are left out for that. */
  readonly missing: { readonly from: bigint; readonly to: bigint } | undefined;
}

/** A revision, or a time in milliseconds since 1970. */
export type BackupMoment = { readonly revision: bigint } | { readonly time: number };

/** Returns undefined for a file with a different name. */
export function parseBackupPart(path: string): BackupPart | undefined {
  const [, kind, first = '', last = '', seconds] = partName.exec(basename(path)) ?? [];
  if (kind === undefined) {
    return undefined;
  }
  return { path, isFull: kind === 'Full', first: BigInt(first), last: BigInt(last), savedAt: Number(seconds) * 1000 };
}

/**
 * Returns the parts among some paths in their order. A full one comes after the incremental one that ends with the same
 * revision.
 */
export function listBackupParts(paths: readonly string[]): readonly BackupPart[] {
  return paths
    .flatMap(path => parseBackupPart(path) ?? [])
    .sort((a, b) => Number(a.last - b.last) || Number(a.isFull) - Number(b.isFull) || a.savedAt - b.savedAt);
}

/**
 * Returns the store in a folder, or that of an incremental backup; undefined for anything else, also for a full backup,
 * which stands alone. It throws no file errors: opening the path reports them.
 */
export async function findBackupStore(path: string): Promise<BackupStore | undefined> {
  const inFolder = await readParts(path);
  if (inFolder) {
    const end = inFolder.at(-1);
    return end && (inFolder.length > 1 || !end.isFull) ? { parts: inFolder, end } : undefined;
  }
  const named = parseBackupPart(path);
  if (named && !named.isFull) {
    const parts = (await readParts(dirname(path))) ?? [];
    const end = parts.find(part => basename(part.path) === basename(path));
    return end ? { parts, end } : { parts: [named], end: named };
  }
  if ((await readPackedFormat(path)).content !== 'increments') {
    return undefined;
  }
  const renamed = { path, isFull: false, first: 0n, last: 0n, savedAt: 0 };
  return { parts: [renamed], end: renamed };
}

async function readParts(folder: string): Promise<readonly BackupPart[] | undefined> {
  const names = await readdir(fullPath(folder)).catch(() => undefined);
  return names && listBackupParts(names.map(name => join(folder, name)));
}

/**
 * Returns the parts of the backup in order: the last full one, and all incremental ones from there to the end, also if
 * one is missing between them. Without a full one, it returns those that lead to the end without a gap.
 */
export function chooseParts({ parts, end }: BackupStore): readonly BackupPart[] {
  const earlier = parts.slice(0, parts.indexOf(end) + 1);
  const fullAt = earlier.findLastIndex(({ isFull }) => isFull);
  if (fullAt >= 0) {
    return earlier.slice(fullAt);
  }
  // Backups that were saved twice overlap.
  const start = earlier.findLastIndex(({ first }, index) => first > (earlier[index - 1]?.last ?? -2n) + 1n);
  return earlier.slice(start);
}

/** Returns the store with the earliest end that reaches a moment, or as it is if none does. */
export function endStoreAt(store: BackupStore, moment: BackupMoment): BackupStore {
  const { parts } = store;
  const usable = parts.slice(
    Math.max(
      0,
      parts.findIndex(({ isFull }) => isFull),
    ),
    parts.indexOf(store.end) + 1,
  );
  if ('revision' in moment) {
    const exact = usable.find(({ isFull, last }) => isFull && last === moment.revision);
    return { parts, end: exact ?? usable.find(({ last }) => last >= moment.revision) ?? store.end };
  }
  const at = usable.findIndex(({ savedAt }) => savedAt >= moment.time);
  // A full backup does not record when its revisions were written.
  const end = usable[at]?.isFull && at > 0 ? usable[at - 1] : usable[at];
  return { parts, end: end ?? store.end };
}

/** Returns the last part of each backup: the one before each full backup, and the last of all. */
export function listLastBackupParts(parts: readonly BackupPart[]): readonly BackupPart[] {
  return parts.filter((_, index) => parts[index + 1]?.isFull ?? true);
}

/** Returns what an error says about a part of a backup; undefined if it is about this machine, such as a full disk. */
export function classifyPartFailure(error: unknown): LeftOutReason | undefined {
  if (hasCode(error, 'file.unreadable', 'snapshot.unreadable')) {
    return 'unreadable';
  }
  if (hasCode(error, 'snapshot.notDatabase')) {
    return error.facts.format === undefined || error.facts.format === 'zeros' ? 'corrupted' : 'unreadable';
  }
  if (!hasCode(error, 'snapshot.notUnpacked')) {
    return undefined;
  }
  if (error.facts.reason === 'damaged') {
    return 'corrupted';
  }
  return error.facts.reason === 'tooLarge' ? 'unreadable' : undefined;
}

/** What has become of the parts of a backup. */
export interface BackupChain extends UsedParts {
  /** The full backup that was used; undefined if there is none. */
  readonly base: SnapshotDescription | undefined;
}
