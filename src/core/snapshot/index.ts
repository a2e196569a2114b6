/**
 * Reads snapshot files, and the databases and logs of data directories, without a server. Loaded on first use. Also
 * runs as a worker thread.
 */

export type { KeyRevision } from '../keyspace/history/liveHistory';
export { findDatabase } from './archive/findDatabase';
export type { EventOptions, SnapshotEvent } from './indexedStore';
export { type DigestState, digestBytes } from './jobs/digest';
export { type JobOptions, runInThread } from './jobs/runJob';
export { describeSnapshot, openForReading, openSnapshot, snapshotStatus } from './openSnapshot';
export type { DamagedPage, DamageReason, DamageReport } from './pages/damage';
export { metaPagesEnd, readDatabaseLayout } from './pages/databaseLayout';
export { rebuildSnapshot } from './rebuild/rebuildSnapshot';
export type { SnapshotBucket, SnapshotDescription, SnapshotStatus } from './snapshotDescription';
export type { SnapshotStore } from './snapshotStore';
export type { SnapshotAlarm, SnapshotFacts, SnapshotLease, SnapshotMember } from './survey/fileFacts';
export type { EntryGap } from './wal/logEntries';
export { openWriteAheadLog, type WriteAheadLogOptions } from './wal/openWriteAheadLog';
export type { DatedRevision, LogReport, WriteAheadLog } from './wal/writeAheadLog';
