/** Both ends of a thread that answers calls. */

import { parentPort, Worker, type WorkerOptions } from 'node:worker_threads';
import { type ErrorCode, type ErrorFacts, EtcdscopeError, errorWithoutMessage, isEtcdscopeError } from './errors';

interface Call {
  readonly id: number;
  readonly request: unknown;
}

type Reply = { readonly id: number } & (
  | { readonly kind: 'progress'; readonly share: number }
  | { readonly kind: 'done'; readonly result: unknown }
  | { readonly kind: 'failed'; readonly code: ErrorCode; readonly facts: ErrorFacts; readonly cause?: unknown }
);

type OnProgress = (share: number) => void;

interface PendingCall {
  resolve(result: unknown): void;
  reject(error: unknown): void;
  readonly onProgress: OnProgress | undefined;
}

const settleMilliseconds = 100;

/** A thread whose file calls {@link answerCalls}. It keeps the process alive only while a call is pending. */
export class WorkerThread {
  private readonly worker: Worker;
  private readonly pending = new Map<number, PendingCall>();
  private nextId = 0;
  private failure: EtcdscopeError | undefined;

  constructor(file: string, options: Pick<WorkerOptions, 'workerData' | 'resourceLimits'>) {
    // The options with which VS Code starts its own process must not apply to this thread.
    this.worker = new Worker(file, { ...options, execArgv: [] });
    this.worker.on('message', (reply: Reply) => this.receive(reply));
    // Usually out of memory.
    this.worker.on('error', (error: unknown) => this.fail('worker', errorWithoutMessage(error)));
    this.worker.on('exit', () => this.fail('worker ended'));
    this.worker.unref();
  }

  get pendingCalls(): number {
    return this.pending.size;
  }

  get hasEnded(): boolean {
    return this.failure !== undefined;
  }

  /**
   * Sends the request before it returns.
   * @param transfer The memory in the request that is moved instead of copied.
   * @throws EtcdscopeError any that the thread throws for this call; `call.failed` for other errors, and if it has ended.
   */
  call<Result>(request: unknown, transfer: readonly ArrayBuffer[] = [], onProgress?: OnProgress): Promise<Result> {
    return new Promise((resolve, reject) => {
      if (this.failure) {
        throw this.failure;
      }
      const call: Call = { id: this.nextId++, request };
      this.worker.postMessage(call, transfer);
      this.pending.set(call.id, { resolve, reject, onProgress });
      this.worker.ref();
    });
  }

  /** Stops the thread, even within a call. Resolves when it no longer runs. */
  async end(): Promise<void> {
    this.fail('worker ended');
    await this.worker.terminate();
  }

  /**
   * Ends a thread that has no more work, without keeping the process alive. Node 20.20 can abort the whole process if a
   * thread ends while V8 still optimizes its code in the background, so this leaves time for that.
   */
  endSoon(): void {
    this.worker.unref();
    setTimeout(() => void this.end(), settleMilliseconds).unref();
  }

  private receive(reply: Reply): void {
    const call = this.pending.get(reply.id);
    if (!call) {
      return;
    }
    if (reply.kind === 'progress') {
      call.onProgress?.(reply.share);
      return;
    }
    this.pending.delete(reply.id);
    if (this.pending.size === 0) {
      this.worker.unref();
    }
    if (reply.kind === 'done') {
      call.resolve(reply.result);
    } else {
      call.reject(new EtcdscopeError(reply.code, reply.facts, { cause: reply.cause }));
    }
  }

  private fail(reason: string, cause?: unknown): void {
    this.failure ??= new EtcdscopeError('call.failed', { reason }, { cause });
    for (const { reject } of this.pending.values()) {
      reject(this.failure);
    }
    this.pending.clear();
  }
}

/**
 * Answers the calls of a {@link WorkerThread}, inside that thread.
 * @param findTransfer Returns the memory in a result that is moved instead of copied.
 */
export function answerCalls<Request>(
  answer: (request: Request, onProgress: OnProgress) => unknown,
  findTransfer?: (result: unknown) => readonly ArrayBuffer[],
): void {
  const send = (reply: Reply, transfer?: readonly ArrayBuffer[]) => parentPort?.postMessage(reply, transfer);
  parentPort?.on('message', async ({ id, request }: Call) => {
    try {
      const result = await answer(request as Request, share => send({ id, kind: 'progress', share }));
      send({ id, kind: 'done', result }, findTransfer?.(result));
    } catch (error) {
      send(
        isEtcdscopeError(error)
          ? { id, kind: 'failed', code: error.code, facts: error.facts }
          : { id, kind: 'failed', code: 'call.failed', facts: { reason: 'worker' }, cause: errorWithoutMessage(error) },
      );
    }
  });
}
