import { setImmediate as nextTurn } from 'node:timers/promises';
import { EtcdscopeError, throwIfAborted } from '../base/errors';
import { usableProcessors } from '../base/processors';
import {
  type FileJobName,
  fileJobs,
  type Job,
  type JobInputs,
  type JobName,
  type JobResults,
  type Jobs,
} from './internal/jobs/jobs';
import { JobThread } from './internal/jobs/jobThread';
import { follow, sharedPart } from './internal/keyIndex/joinParts';
import type { KeyIndexData } from './internal/keyIndex/keyIndexData';
import type { JobFile } from './internal/pages/fileReads';

/** The options of a long read of a file. */
export interface JobOptions {
  /** Called periodically with the progress from 0 to 1. */
  readonly onProgress?: (share: number) => void;
  readonly signal?: AbortSignal;
  /**
   * True to determine the status in one pass and one thread instead of two, which takes less memory and processor time,
   * but longer.
   */
  readonly isSequential?: boolean;
}

/**
 * Bytes. Smaller files take less time than starting a thread, about 40 ms. Their jobs run in the calling thread,
 * interleaved with its other work.
 */
const worthAThread = 8 * 1024 * 1024;

const firstHalf = { from: 0, to: 0.5 };
const secondHalf = { from: 0.5, to: 1 };

/** Milliseconds of work before the thread can do other work. */
const longestTurn = 8;

/**
 * Runs a job on an open file without blocking the calling thread. The file must remain open until the promise settles.
 * @throws EtcdscopeError any error of the job, and `cancelled`.
 */
export function runJob<Name extends FileJobName>(
  name: Name,
  input: JobInputs[Name] & Pick<JobFile, 'fileSize'>,
  options: JobOptions,
): Promise<JobResults[Name]> {
  return runJobOf(fileJobs, name, input, options);
}

/** Like {@link runJob}, for the jobs of a different module. */
export async function runJobOf<Name extends JobName>(
  jobs: Jobs<Name>,
  name: Name,
  input: JobInputs[Name] & Pick<JobFile, 'fileSize'>,
  options: JobOptions,
): Promise<JobResults[Name]> {
  throwIfAborted(options.signal);
  return input.fileSize < worthAThread
    ? await inTurns(jobs[name](input), options)
    : await runInThread(name, input, options);
}

/**
 * Runs a job in a separate thread. Use this if the work does not depend on the size of the file. Cancelling ends the
 * thread, even within a step.
 * @throws EtcdscopeError as {@link runJob}.
 */
export async function runInThread<Name extends JobName>(
  name: Name,
  input: JobInputs[Name],
  { onProgress, signal }: JobOptions,
): Promise<JobResults[Name]> {
  throwIfAborted(signal);
  const thread = new JobThread();
  return await endingThreads([thread], signal, () => thread.run(name, input, onProgress));
}

/**
 * Builds the key index of a file like {@link runJob}, but with two threads if that is faster. Each thread
 * reads one half of the leaves, then sorts one half of the directories.
 * @throws EtcdscopeError any error of the jobs, and `cancelled`.
 */
export async function makeKeyIndex(file: number, fileSize: number, options: JobOptions): Promise<KeyIndexData> {
  if (!isWorthTwoThreads(fileSize)) {
    return await runJob('index', { file, fileSize }, options);
  }
  throwIfAborted(options.signal);
  const one = new JobThread();
  const other = new JobThread();
  return await endingThreads([one, other], options.signal, async () => {
    const parts = await Promise.all([
      one.run('indexPart', { file, fileSize, share: firstHalf }, options.onProgress),
      other.run('indexPart', { file, fileSize, share: secondHalf }),
    ]);
    if (!follow(...parts)) {
      return await one.run('index', { file, fileSize });
    }
    const shared = [sharedPart(parts[0]), sharedPart(parts[1])] as const;
    const shares = await Promise.all([
      one.run('sortedShare', { parts: shared, share: firstHalf }),
      other.run('sortedShare', { parts: shared, share: secondHalf }),
    ]);
    return await one.run('joinedIndex', { parts, shares });
  });
}

/**
 * V8 optimizes the code of each thread on a further processor. Without one, a second thread saved no time for a file of
 * 600 MiB.
 */
function isWorthTwoThreads(fileSize: number): boolean {
  const processors = usableProcessors();
  return processors === 2 ? fileSize >= 1024 ** 3 : processors > 2 && fileSize >= worthAThread;
}

/**
 * Terminates the threads when the work is complete, has failed, or is cancelled. After that, no thread reads the file.
 */
async function endingThreads<T>(
  threads: readonly JobThread[],
  signal: AbortSignal | undefined,
  work: () => Promise<T>,
): Promise<T> {
  const end = (): Promise<unknown> => Promise.all(threads.map(thread => thread.end()));
  const cancel = (): void => void end();
  signal?.addEventListener('abort', cancel);
  let result: T;
  try {
    result = await work();
  } catch (error) {
    await end();
    throw signal?.aborted ? new EtcdscopeError('cancelled') : error;
  } finally {
    signal?.removeEventListener('abort', cancel);
  }
  // All jobs are complete, so there is no need to wait.
  for (const thread of threads) {
    thread.endSoon();
  }
  return result;
}

async function inTurns<T>(job: Job<T>, { onProgress, signal }: JobOptions): Promise<T> {
  let turnEnds = performance.now() + longestTurn;
  for (;;) {
    const step = await job.next();
    if (step.done) {
      return step.value;
    }
    if (performance.now() >= turnEnds) {
      onProgress?.(step.value);
      await nextTurn();
      throwIfAborted(signal);
      turnEnds = performance.now() + longestTurn;
    }
  }
}
