import { EtcdscopeError, throwIfAborted } from './errors';

/** Runs at most `most` tasks concurrently. Other tasks wait in the order of their calls. */
export class Limiter {
  private running = 0;
  private readonly waiting: (() => void)[] = [];

  constructor(private readonly most: number) {}

  /**
   * Runs a task. Rejects with code `cancelled` if the signal fires before the task starts. A running task must handle the
   * signal itself.
   */
  async run<T>(task: () => Promise<T>, signal?: AbortSignal): Promise<T> {
    throwIfAborted(signal);
    if (this.running < this.most) {
      this.running++;
    } else {
      // A finished task passes its slot on directly, so that no new task can take it.
      await this.turn(signal);
    }
    try {
      throwIfAborted(signal);
      return await task();
    } finally {
      const next = this.waiting.shift();
      if (next) {
        next();
      } else {
        this.running--;
      }
    }
  }

  private turn(signal: AbortSignal | undefined): Promise<void> {
    return new Promise((resolve, reject) => {
      const begin = () => {
        signal?.removeEventListener('abort', leave);
        resolve();
      };
      const leave = () => {
        this.waiting.splice(this.waiting.indexOf(begin), 1);
        reject(new EtcdscopeError('cancelled'));
      };
      signal?.addEventListener('abort', leave, { once: true });
      this.waiting.push(begin);
    });
  }
}
