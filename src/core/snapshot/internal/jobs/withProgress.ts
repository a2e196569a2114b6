/** Runs a generator, and yields the progress from 0 to 1 at each of its steps. */
export function* withProgress<Step, T>(steps: Generator<Step, T>, share: (step: Step) => number): Generator<number, T> {
  for (;;) {
    const step = steps.next();
    if (step.done) {
      return step.value;
    }
    yield share(step.value);
  }
}

/** Converts the progress of a part of the work to that of the whole. */
export function scaled<T>(steps: Generator<number, T>, from: number, to: number): Generator<number, T> {
  return withProgress(steps, share => from + share * (to - from));
}
