import type { MemberAccess } from '../../etcd';

/** The minimum timeout of a request in milliseconds, so that no request is sent with a timeout of zero. */
const minMilliseconds = 1;

/** A point in time by which a series of requests must be complete. */
export class Deadline {
  private readonly end: number;

  constructor(milliseconds: number) {
    this.end = performance.now() + milliseconds;
  }

  /** The remaining time in whole milliseconds, because the timeout of a call appears in the facts of its error. */
  get left(): number {
    return Math.max(minMilliseconds, Math.round(this.end - performance.now()));
  }

  get hasPassed(): boolean {
    return performance.now() >= this.end;
  }
}

/** What every step of a check needs to send its requests. */
export interface DeadlineOptions {
  readonly access: MemberAccess;
  readonly deadline: Deadline;
  readonly signal?: AbortSignal;
}

/** Resolves after the given time. Does not prevent the process from exiting. */
export function sleep(milliseconds: number): Promise<undefined> {
  return new Promise(resolve => setTimeout(() => resolve(undefined), milliseconds).unref());
}

/**
 * Resolves with the first answer that matches, or with undefined if all have arrived and none matches. If none matches and
 * some failed, rejects with the first failure.
 */
export function firstThat<Answer>(
  answers: readonly Promise<Answer>[],
  fits: (answer: Answer) => boolean,
): Promise<Answer | undefined> {
  return new Promise((resolve, reject) => {
    const failures: unknown[] = [];
    const checked = answers.map(coming =>
      coming.then(
        answer => fits(answer) && resolve(answer),
        (failure: unknown) => failures.push(failure),
      ),
    );
    // Has no effect if an answer has fitted.
    void Promise.all(checked).then(() => (failures.length > 0 ? reject(failures[0]) : resolve(undefined)));
  });
}
