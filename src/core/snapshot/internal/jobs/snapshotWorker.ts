/** The entry point of a `JobThread`. */

import { workerData } from 'node:worker_threads';
import { answerCalls } from '../../../base/workerThread';
import { logJobs } from '../../logJobs';
import { sizeWithoutDigest } from '../../snapshotDigest';
import { unpackLogFiles } from '../archive/unpackLogFiles';
import { replayIncrements } from '../increments/replayIncrements';
import { buildIndexPart } from '../keyIndex/buildKeyIndex';
import { joinParts } from '../keyIndex/joinParts';
import { sortShare } from '../keyIndex/sortShare';
import { convertKine } from '../kine/convertKine';
import { rebuildFile } from '../rebuild/rebuildFile';
import { fileJobs, type JobName, type Jobs } from './jobs';
import { buffersIn, type JobOrder, threadMark } from './jobThread';

/** Milliseconds between two progress reports. */
const reportInterval = 100;

const jobs: Jobs<JobName> = {
  ...fileJobs,
  ...logJobs,
  indexPart: ({ file, fileSize, share }) => buildIndexPart(file, sizeWithoutDigest(fileSize), share),
  sortedShare: ({ parts, share }) => atOnce(() => sortShare(parts, share)),
  joinedIndex: ({ parts, shares }) => atOnce(() => joinParts(parts, shares)),
  increments: replayIncrements,
  unpackedLog: unpackLogFiles,
  rebuild: rebuildFile,
  kine: convertKine,
};

/**
 * Runs a job without intermediate steps. Such jobs run only in worker threads, where they do not need to be
 * interrupted.
 */
function* atOnce<Result>(job: () => Result): Generator<number, Result> {
  yield 0;
  return job();
}

async function doOrder<Name extends JobName>(
  { name, input }: JobOrder<Name>,
  onProgress: (share: number) => void,
): Promise<unknown> {
  const job = jobs[name](input);
  let nextReport = Date.now() + reportInterval;
  for (;;) {
    const step = await job.next();
    if (step.done) {
      return step.value;
    }
    const now = Date.now();
    if (now >= nextReport) {
      nextReport = now + reportInterval;
      onProgress(step.value);
    }
  }
}

if (workerData === threadMark) {
  answerCalls<JobOrder>(doOrder, result => [...buffersIn(result)]);
}
