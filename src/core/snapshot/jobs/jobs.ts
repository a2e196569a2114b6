/**
 * The long-running operations on a file. Each is a generator that yields its progress, so that it can run in a worker
 * thread or interleaved with other work.
 */

import { type LogArchive, unpackLogFiles } from '../archive/unpackLogFiles';
import { type IncrementFiles, type ReplayedIncrements, replayIncrements } from '../increments/replayIncrements';
import { buildIndexPart, buildKeyIndex } from '../keyIndex/buildKeyIndex';
import { joinParts } from '../keyIndex/joinParts';
import type { KeyIndexData, ReadPart, SharedPart, SortedShare } from '../keyIndex/keyIndexData';
import { type RecoveredIndex, recoverKeyIndex } from '../keyIndex/recoverKeyIndex';
import { type RowShare, sortShare } from '../keyIndex/sortShare';
import { convertKine, type KineFiles, type KineOrigin } from '../kine/convertKine';
import type { BucketShare } from '../pages/buckets';
import type { JobFile } from '../pages/fileReads';
import { type RebuildAccount, type RebuildFiles, rebuildFile } from '../rebuild/rebuildFile';
import { countPastValues, type PastValuesFilter, type StoredValues } from '../survey/countPastValues';
import { countLiveKeys, type LiveKeys } from '../survey/liveKeys';
import { findRemnants, type Remnants } from '../survey/remnants';
import { type FileSurvey, surveyFile } from '../survey/surveyFile';
import { type LogState, readLogState } from '../wal/logState';
import { type LogFiles, type ReplayedLog, replayLog } from '../wal/replayLog';
import { checkDigest, type DigestCheck, databaseSize } from './digest';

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
  readonly log: ReplayedLog;
  readonly logState: LogState;
  readonly increments: ReplayedIncrements;
  readonly unpackedLog: undefined;
  readonly rebuild: RebuildAccount;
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
  readonly log: LogFiles;
  readonly logState: { readonly segments: readonly JobFile[] };
  readonly increments: IncrementFiles;
  readonly unpackedLog: LogArchive;
  readonly rebuild: RebuildFiles;
  readonly kine: KineFiles;
}

export type Job<Result> = Generator<number, Result> | AsyncGenerator<number, Result>;

type Jobs = { readonly [Name in JobName]: (input: JobInputs[Name]) => Job<JobResults[Name]> };

const jobs: Jobs = {
  index: ({ file, fileSize }) => buildKeyIndex(file, databaseSize(fileSize)),
  recoveredIndex: ({ file, fileSize }) => recoverKeyIndex(file, databaseSize(fileSize)),
  indexPart: ({ file, fileSize, share }) => buildIndexPart(file, databaseSize(fileSize), share),
  sortedShare: ({ parts, share }) => atOnce(() => sortShare(parts, share)),
  joinedIndex: ({ parts, shares }) => atOnce(() => joinParts(parts, shares)),
  survey: ({ file, fileSize, countsKeys }) => surveyFile(file, databaseSize(fileSize), countsKeys),
  liveKeys: ({ file, fileSize }) => countLiveKeys(file, databaseSize(fileSize)),
  digest: ({ file, fileSize }) => checkDigest(file, fileSize),
  pastValues: ({ file, fileSize, filter }) => countPastValues(file, databaseSize(fileSize), filter),
  remnants: ({ file, fileSize }) => findRemnants(file, databaseSize(fileSize)),
  log: replayLog,
  logState: ({ segments }) => readLogState(segments),
  increments: replayIncrements,
  unpackedLog: unpackLogFiles,
  rebuild: rebuildFile,
  kine: convertKine,
};

/** Runs a job without intermediate steps. Such jobs run only in worker threads, where they do not need to be interrupted. */
function* atOnce<Result>(job: () => Result): Generator<number, Result> {
  yield 0;
  return job();
}

export function startJob<Name extends JobName>(name: Name, input: JobInputs[Name]): Job<JobResults[Name]> {
  return jobs[name](input);
}
