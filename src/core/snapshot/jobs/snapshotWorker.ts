/**
 * A thread that runs jobs sequentially. It works wherever a bundler puts this module: the thread runs the file that
 * contains the module, which can be `dist/snapshot.js`, `dist/core.cjs` or the module itself. That file listens for jobs if
 * it finds the mark below in the thread's data. If the small bundle of this folder is in the same directory, as in `dist`,
 * the thread runs that one, so that it does not load gRPC.
 */
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { isMainThread, parentPort, Worker, workerData } from 'node:worker_threads';
import { type ErrorCode, type ErrorFacts, EtcdscopeError, isEtcdscopeError, withoutMessage } from '../../base/errors';
import { type Job, type JobInputs, type JobName, type JobResults, startJob } from './jobs';

/** Identifies the worker threads of this module by their `workerData`. */
const mark = 'etcdscope.snapshotJobs';

interface JobOrder<Name extends JobName = JobName> {
  readonly name: Name;
  readonly input: JobInputs[Name];
}

type JobMessage =
  | { readonly kind: 'progress'; readonly share: number }
  | { readonly kind: 'done'; readonly result: unknown }
  | { readonly kind: 'failed'; readonly code: ErrorCode; readonly facts: ErrorFacts; readonly cause?: unknown };

/** Milliseconds. */
const settleTime = 100;

/** Milliseconds between two progress reports. */
const reportInterval = 100;

/**
 * Limits for the thread's heap. The data that grows with a file is in typed arrays, which are not on the heap. Objects on
 * the heap are short-lived, so a small young generation is sufficient.
 */
const resourceLimits = { maxOldGenerationSizeMb: 512, maxYoungGenerationSizeMb: 4 };

/** The bundle of this folder, which scripts/build.mjs creates. */
const lightBundle = 'snapshot.js';

function workerFile(): string {
  const beside = join(dirname(__filename), lightBundle);
  return existsSync(beside) ? beside : __filename;
}

/** Must be terminated with {@link end}, which also stops a running job. */
export class JobThread {
  private readonly worker = new Worker(workerFile(), {
    workerData: mark,
    resourceLimits,
    // The options with which VS Code starts its own process must not apply to this thread.
    execArgv: [],
  });
  private settle: ((message: Exclude<JobMessage, { kind: 'progress' }>) => void) | undefined;
  private reject: ((error: unknown) => void) | undefined;
  /** The reason why the thread can run no further jobs. */
  private failure: unknown;
  private onProgress: ((share: number) => void) | undefined;

  constructor() {
    this.worker.on('message', (message: JobMessage) => {
      if (message.kind === 'progress') {
        this.onProgress?.(message.share);
      } else {
        this.settle?.(message);
      }
    });
    this.worker.on('error', (cause: unknown) => {
      this.fail(new EtcdscopeError('call.failed', { reason: 'worker' }, { cause }));
    });
    this.worker.on('exit', () => this.fail(new EtcdscopeError('call.failed', { reason: 'worker ended' })));
  }

  private fail(error: unknown): void {
    this.failure ??= error;
    this.reject?.(this.failure);
  }

  /**
   * Runs one job. Start the next one only after the promise has settled. Arrays in the input are transferred, not copied;
   * those in shared memory also remain available to the caller.
   * @throws EtcdscopeError any error of the job; `call.failed` if the thread itself fails or is terminated.
   */
  run<Name extends JobName>(
    name: Name,
    input: JobInputs[Name],
    onProgress?: (share: number) => void,
  ): Promise<JobResults[Name]> {
    return new Promise((resolve, reject) => {
      if (this.failure !== undefined) {
        reject(this.failure);
        return;
      }
      this.onProgress = onProgress;
      this.reject = reject;
      this.settle = message => {
        if (message.kind === 'done') {
          // The thread runs this same module, so the result has the type of the requested job.
          resolve(message.result as JobResults[Name]);
        } else {
          reject(new EtcdscopeError(message.code, message.facts, { cause: message.cause }));
        }
      };
      const order: JobOrder<Name> = { name, input };
      this.worker.postMessage(order, [...buffersIn(order)]);
    });
  }

  /**
   * Ends a thread that has no more jobs, without keeping the process alive. Node 20.20 can abort the whole process if a thread ends while V8
   * still optimizes its code in the background, so this leaves time for that.
   */
  endSoon(): void {
    this.worker.unref();
    setTimeout(() => void this.end(), settleTime).unref();
  }

  /** Resolves when the thread no longer reads the file. */
  async end(): Promise<void> {
    await this.worker.terminate();
  }
}

type Send = (message: JobMessage, transfer?: ArrayBuffer[]) => void;

async function doOrder({ name, input }: JobOrder, send: Send): Promise<void> {
  try {
    const result = await drive(startJob(name, input), send);
    send({ kind: 'done', result }, [...buffersIn(result)]);
  } catch (error) {
    send(
      isEtcdscopeError(error)
        ? { kind: 'failed', code: error.code, facts: error.facts }
        : { kind: 'failed', code: 'call.failed', facts: { reason: 'worker' }, cause: withoutMessage(error) },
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

/** Returns the memory of all typed arrays in a value, to transfer it instead of copying. */
function buffersIn(value: unknown, found = new Set<ArrayBuffer>()): Set<ArrayBuffer> {
  if (ArrayBuffer.isView(value)) {
    if (value.buffer instanceof ArrayBuffer) {
      found.add(value.buffer);
    }
  } else if (typeof value === 'object' && value !== null) {
    for (const part of Object.values(value)) {
      buffersIn(part, found);
    }
  }
  return found;
}

const port = parentPort;
if (!isMainThread && port && workerData === mark) {
  port.on('message', (order: JobOrder) => doOrder(order, (message, transfer) => port.postMessage(message, transfer)));
}
