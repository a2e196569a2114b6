/**
 * The long-running operations on a file. Each is a generator that yields its progress, so that it can run in a worker
 * thread or interleaved with other work.
 */

import type { KineOrigin, SnapshotLease } from '../../snapshotDescription';
import { sizeWithoutDigest } from '../../snapshotDigest';
import { checkDigest, type DigestCheck } from '../checkDigest';
import { buildKeyIndex } from '../keyIndex/buildKeyIndex';
import type { KeyIndexData, ReadPart, SharedPart, SortedShare } from '../keyIndex/keyIndexData';
import { type RecoveredIndex, recoverKeyIndex } from '../keyIndex/recoverKeyIndex';
import type { RowShare } from '../keyIndex/sortShare';
import type { KineFiles } from '../kine/convertKine';
import type { BucketShare } from '../pages/buckets';
import type { JobFile } from '../pages/fileReads';
import { countPastValues, type PastValuesFilter, type StoredValues } from '../survey/countPastValues';
import { countLiveKeys, type LiveKeys } from '../survey/liveKeys';
import { findRemnants, type Remnants } from '../survey/remnants';
import { readStoredLeases } from '../survey/storedLeases';
import { type FileSurvey, surveyFile } from '../survey/surveyFile';

/** The modules for logs and for rebuilding add their jobs to this interface, and to the next. */
export interface JobResults {
  readonly index: KeyIndexData;
  readonly recoveredIndex: RecoveredIndex;
  readonly indexPart: ReadPart;
  readonly sortedShare: SortedShare;
  readonly joinedIndex: KeyIndexData;
  readonly survey: FileSurvey;
  readonly liveKeys: LiveKeys;
  readonly digest: DigestCheck;
  readonly pastValues: StoredValues;
  readonly remnants: Remnants;
  readonly leases: readonly SnapshotLease[];
  readonly kine: KineOrigin;
}

export type JobName = keyof JobResults;

export interface JobInputs {
  readonly index: JobFile;
  readonly recoveredIndex: JobFile;
  readonly indexPart: JobFile & { readonly share: BucketShare };
  readonly sortedShare: { readonly parts: readonly [SharedPart, SharedPart]; readonly share: RowShare };
  readonly joinedIndex: {
    readonly parts: readonly [ReadPart, ReadPart];
    readonly shares: readonly [SortedShare, SortedShare];
  };
  readonly survey: JobFile & { readonly countsKeys: boolean };
  readonly liveKeys: JobFile;
  readonly digest: JobFile;
  readonly pastValues: JobFile & { readonly filter: PastValuesFilter };
  readonly remnants: JobFile;
  readonly leases: JobFile;
  readonly kine: KineFiles;
}

export type Job<Result> = Generator<number, Result> | AsyncGenerator<number, Result>;

export type Jobs<Names extends JobName> = {
  readonly [Name in Names]: (input: JobInputs[Name]) => Job<JobResults[Name]>;
};

/** The jobs whose work depends only on the size of a file. For a small one, they run in the calling thread. */
export type FileJobName =
  | 'index'
  | 'recoveredIndex'
  | 'survey'
  | 'liveKeys'
  | 'digest'
  | 'pastValues'
  | 'remnants'
  | 'leases';

export const fileJobs: Jobs<FileJobName> = {
  index: ({ file, fileSize }) => buildKeyIndex(file, sizeWithoutDigest(fileSize)),
  recoveredIndex: ({ file, fileSize }) => recoverKeyIndex(file, sizeWithoutDigest(fileSize)),
  survey: ({ file, fileSize, countsKeys }) => surveyFile(file, sizeWithoutDigest(fileSize), countsKeys),
  liveKeys: ({ file, fileSize }) => countLiveKeys(file, sizeWithoutDigest(fileSize)),
  digest: ({ file, fileSize }) => checkDigest(file, fileSize),
  pastValues: ({ file, fileSize, filter }) => countPastValues(file, sizeWithoutDigest(fileSize), filter),
  remnants: ({ file, fileSize }) => findRemnants(file, sizeWithoutDigest(fileSize)),
  leases: ({ file, fileSize }) => readStoredLeases(file, sizeWithoutDigest(fileSize)),
};
