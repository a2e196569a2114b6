/** The entry point of a `JobThread`. */

import { parentPort, workerData } from 'node:worker_threads';
import { errorWithoutMessage, isEtcdscopeError } from '../../../base/errors';
import { logJobs } from '../../logJobs';
import { sizeWithoutDigest } from '../../snapshotDigest';
import { unpackLogFiles } from '../archive/unpackLogFiles';
import { replayIncrements } from '../increments/replayIncrements';
import { buildIndexPart } from '../keyIndex/buildKeyIndex';
import { joinParts } from '../keyIndex/joinParts';
import { sortShare } from '../keyIndex/sortShare';
import { convertKine } from '../kine/convertKine';
import { rebuildFile } from '../rebuild/rebuildFile';
import { fileJobs, type Job, type JobName, type Jobs } from './jobs';
import { buffersIn, type JobMessage, type JobOrder, threadMark } from './jobThread';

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

type Send = (message: JobMessage, transfer?: ArrayBuffer[]) => void;

async function doOrder<Name extends JobName>({ name, input }: JobOrder<Name>, send: Send): Promise<void> {
  try {
    const result = await drive(jobs[name](input), send);
    send({ kind: 'done', result }, [...buffersIn(result)]);
  } catch (error) {
    send(
      isEtcdscopeError(error)
        ? { kind: 'failed', code: error.code, facts: error.facts }
        : { kind: 'failed', code: 'call.failed', facts: { reason: 'worker' }, cause: errorWithoutMessage(error) },
    );
  }
}

async function drive<Result>(job: Job<Result>, send: Send): Promise<Result> {
  let nextReport = Date.now() + reportInterval;
  for (;;) {
    const step = await job.next();
    if (step.done) {
      return step.value;
    }
    const now = Date.now();
    if (now >= nextReport) {
      nextReport = now + reportInterval;
      send({ kind: 'progress', share: step.value });
    }
  }
}

const port = parentPort;
if (port && workerData === threadMark) {
  port.on('message', (order: JobOrder) => doOrder(order, (message, transfer) => port.postMessage(message, transfer)));
}
