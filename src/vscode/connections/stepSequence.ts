/** The result of a quick input: a value, `back` to return to the previous step, or undefined if the user closed it. */
export type Answer<T> = { readonly value: T } | 'back' | undefined;

/** The position of an input in a sequence of steps. */
export interface StepPlace {
  readonly title: string;
  readonly step?: number;
  readonly totalSteps?: number;
  readonly canGoBack?: boolean;
}

/** The result of a form with several fields. If the user goes back, it contains the changes. */
export type FormAnswer<T> = Answer<T> | { readonly backWith: T };

/** Returns the answer with its value converted. `back` and undefined are returned unchanged. */
export function mapAnswer<T, U>(answer: Answer<T>, map: (value: T) => U): Answer<U>;
export function mapAnswer<T, U>(answer: FormAnswer<T>, map: (value: T) => U): FormAnswer<U>;
export function mapAnswer<T, U>(answer: FormAnswer<T>, map: (value: T) => U): FormAnswer<U> {
  if (answer === undefined || answer === 'back') {
    return answer;
  }
  return 'value' in answer ? { value: map(answer.value) } : { backWith: map(answer.backWith) };
}

/** Returns the accepted value, or undefined for any other result. */
export function acceptedValue<T>(answer: FormAnswer<T>): T | undefined {
  return typeof answer === 'object' && 'value' in answer ? answer.value : undefined;
}

/** One step of a sequence: returns the changed state, or why the step ended. */
export type Step<State> = (state: State, place: Omit<StepPlace, 'title'>) => Promise<FormAnswer<State>>;

/**
 * Runs steps forwards and backwards, and keeps the input when the user goes back. The steps can depend on the input of
 * earlier ones. Returns the final state, or undefined if the user closed a step.
 */
export async function runSteps<State>(
  start: State,
  stepsFor: (state: State) => readonly Step<State>[],
): Promise<State | undefined> {
  let state = start;
  for (let index = 0; ; ) {
    const steps = stepsFor(state);
    const step = steps[index];
    if (step === undefined) {
      return state;
    }
    // The first answer decides how many steps follow.
    const result = await step(state, index === 0 ? {} : { step: index + 1, totalSteps: steps.length, canGoBack: true });
    if (result === undefined) {
      return undefined;
    }
    if (result !== 'back') {
      state = 'value' in result ? result.value : result.backWith;
    }
    index += typeof result === 'object' && 'value' in result ? 1 : -1;
  }
}
