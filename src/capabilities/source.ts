/**
 * What capabilities read: an open cluster, snapshot or write-ahead log. `src/sources` opens them for all front ends.
 */

import type { ConnectionConfiguration } from '#core/connections/connectionConfiguration';
import type { EtcdReader } from '#core/etcd/etcdReader';
import type { HeldStates } from '#core/keyspace/heldStates';
import { type KeyspaceReader, readerAtRevision } from '#core/keyspace/keyspaceReader';
import { ReadableKeyspace, WritableKeys } from '#core/keyspace/readableKeyspace';
import type { RebuildSource } from '#core/rebuild/rebuildSnapshot';
import type { BackupMoment } from '#core/snapshot/backupParts';
import type { SnapshotStore } from '#core/snapshot/snapshotStore';
import type { WriteAheadLog } from '#core/wal/writeAheadLog';

export type Source = ClusterSource | FileSource;
export type FileSource = SnapshotSource | WalSource;

interface CommonSource {
  readonly configuration: ConnectionConfiguration;
  /** Returns only the keys that the user can read, at `revision`. */
  readonly reader: KeyspaceReader;
  /**
   * The store or the file itself. Unlike `reader`, it fails for a key that the user cannot read, and has the history.
   */
  readonly wholeReader: KeyspaceReader;
  /** The prefixes of its API servers, as far as they are known. `knownRegistries` searches for them. */
  readonly etcdPrefixes: Set<string> | undefined;
  /** Set if `reader` returns the keys of an earlier revision. */
  readonly revision?: bigint | undefined;
  /**
   * Counts how often the cluster of this connection turned out to be restored or replaced, or its address was edited.
   * The same revisions can mean different writes after that, so compare them only within one generation.
   */
  readonly generation?: number | undefined;
  /** Present if the keys are those of a text file. Their revisions then mean nothing. */
  readonly dump?: DumpOrigin;
}

interface DumpOrigin {
  /** The prefix that was exported, or else the longest directory that has all of its keys. */
  readonly directory: Uint8Array;
  /** False for a flat map, which does not say whether a key has a lease. */
  readonly hasLeases: boolean;
  /** What makes its keys doubtful, as sentences. */
  readonly warnings: readonly string[];
}

export interface ClusterSource extends CommonSource {
  readonly kind: 'cluster';
  readonly store: EtcdReader;
  readonly readable: ReadableKeyspace;
  readonly writable: WritableKeys;
  /** Empty if the user may not read it. */
  readonly version: string;
  readonly file?: undefined;
}

interface CommonFileSource extends CommonSource {
  readonly store?: undefined;
  readonly readable?: undefined;
  readonly writable?: undefined;
}

export interface SnapshotSource extends CommonFileSource {
  readonly kind: 'snapshot';
  /** Its path is that of the unpacked copy, if the snapshot is compressed. */
  readonly file: SnapshotStore;
  readonly integrity: SnapshotIntegrity;
}

/** A write-ahead log, or incremental backups. */
export interface WalSource extends CommonFileSource {
  readonly kind: 'wal';
  readonly file: WriteAheadLog;
}

/**
 * Why a snapshot differs from what the server saved, although its keys can be read: `cutOff` if it ends before its
 * database does, `wrongDigest` if its content does not match the SHA-256 digest at its end, `extended` if something was
 * appended.
 */
export type Corruption = 'cutOff' | 'wrongDigest' | 'extended';

/**
 * What happened to a file after it was opened. `shorter` and `written` are changes of its content. `replaced` and
 * `deleted` affect only its name: the original file can still be read as long as it stays open.
 */
export type FileChange = 'written' | 'shorter' | 'replaced' | 'deleted';

/** The keys of a snapshot can be read before the file is checked, so these fields can change while it is open. */
export interface SnapshotIntegrity {
  /**
   * Resolves when `corruption` is known. In VS Code, it never rejects. Elsewhere, it does if the file cannot be read.
   */
  readonly checked?: Promise<void>;
  readonly corruption?: Corruption | undefined;
  readonly change?: FileChange | undefined;
}

export function clusterSource(configuration: ConnectionConfiguration, store: EtcdReader, version = ''): ClusterSource {
  const readable = new ReadableKeyspace(store);
  const writable = new WritableKeys(store);
  return { kind: 'cluster', configuration, store, reader: readable, ...whole(store), readable, writable, version };
}

export function snapshotSource(
  configuration: ConnectionConfiguration,
  file: SnapshotStore,
  integrity: SnapshotIntegrity,
): SnapshotSource {
  return { kind: 'snapshot', configuration, file, reader: file, ...whole(file), integrity };
}

export function walSource(configuration: ConnectionConfiguration, file: WriteAheadLog): WalSource {
  return { kind: 'wal', configuration, file, reader: file, ...whole(file) };
}

function whole(wholeReader: KeyspaceReader): Pick<Source, 'wholeReader' | 'etcdPrefixes'> {
  return { wholeReader, etcdPrefixes: wholeReader.etcdPrefixes };
}

/** Returns the source as it was at a revision, or the source itself for undefined. */
export function sourceAt<Kind extends Source>(source: Kind, revision: bigint | undefined): Kind {
  return revision === undefined ? source : { ...source, reader: readerAtRevision(source.reader, revision), revision };
}

/** Returns the cluster whose current keys a source reads; undefined for a file and for an earlier revision. */
export function currentStore({ store, revision }: Source): EtcdReader | undefined {
  return revision === undefined ? store : undefined;
}

/** Returns the source with the earlier states that are held of it, or the source itself for undefined. */
export function withHeldStates(source: Source, held: HeldStates | undefined): Source {
  return held ? { ...source, wholeReader: held.over(source.wholeReader) } : source;
}

/** What is left of a cluster: files that can be too corrupted to open as a source. */
export interface SurvivingFiles {
  readonly sources: readonly RebuildSource[];
  /** Opens their history, for the times in it. The caller closes it. */
  openHistory(): Promise<FileSource & { close(): Promise<void> }>;
  /** Returns the files for an earlier moment: a store of incremental backups has different parts for it. */
  upTo(moment: BackupMoment): Promise<SurvivingFiles>;
}
