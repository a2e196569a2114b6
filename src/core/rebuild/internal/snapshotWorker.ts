/** The entry point of a `JobThread`. */

import { workerData } from 'node:worker_threads';
import { answerCalls } from '../../base/workerThread';
import { fileJobs, type JobName, type Jobs } from '../../snapshot/internal/jobs/jobs';
import { buffersIn, type JobOrder, threadMark } from '../../snapshot/internal/jobs/jobThread';
import { buildIndexPart } from '../../snapshot/internal/keyIndex/buildKeyIndex';
import { joinParts } from '../../snapshot/internal/keyIndex/joinParts';
import { sortShare } from '../../snapshot/internal/keyIndex/sortShare';
import { convertKine } from '../../snapshot/internal/kine/convertKine';
import { sizeWithoutDigest } from '../../snapshot/snapshotDigest';
import { replayIncrements } from '../../wal/internal/increments/replayIncrements';
import { unpackLogFiles } from '../../wal/internal/unpackLogFiles';
import { logJobs } from '../../wal/logJobs';
import { rebuildFile } from './rebuildFile';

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
