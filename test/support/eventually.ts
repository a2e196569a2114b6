/** The one way in which tests wait for something that happens in its own time. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { inspect } from 'node:util';

/** Milliseconds. */
const defaultDeadline = 60_000;
const maxPause = 50;
/**
 * The pause is this fraction of the time so far: a short wait ends at once, and a long one takes little processor time.
 */
const pauseFraction = 1 / 20;
const maxSeenCharacters = 1000;

interface Wait {
  readonly what: string;
  seen: string;
}

const waits = new Set<Wait>();

/**
 * Repeats a check until it passes, and returns its result. A check does not pass if an assertion fails or it returns
 * false; any other error ends the wait. Prefer an assertion, because its message shows the actual value.
 * The types refuse a check that returns undefined only sometimes, which would always pass.
 *
 * @param what Completes the sentence "Waited for …".
 * @param deadline In milliseconds from now. It also ends a check that does not return.
 * @throws {AssertionError} that says what it waited for, and what the last check saw.
 */
export function eventually(what: string, check: () => boolean | Promise<boolean>, deadline?: number): Promise<void>;
export function eventually(what: string, check: () => void | Promise<void>, deadline?: number): Promise<void>;
export function eventually<Result extends object | string | number | bigint>(
  what: string,
  check: () => (Result & { readonly then?: never }) | Promise<Result>,
  deadline?: number,
): Promise<Result>;
export async function eventually(what: string, check: () => unknown, deadline = defaultDeadline): Promise<unknown> {
  const start = performance.now();
  const wait: Wait = { what, seen: 'The check has not returned.' };
  let timer: NodeJS.Timeout | undefined;
  const expired = new Promise<false>(resolve => {
    timer = setTimeout(resolve, deadline, false);
  });
  waits.add(wait);
  try {
    for (let elapsed = 0; elapsed < deadline && waits.has(wait); elapsed = performance.now() - start) {
      const passed = await Promise.race([attempt(check, wait), expired]);
      if (passed) {
        return passed.result;
      }
      await sleep(Math.min(elapsed * pauseFraction, maxPause));
    }
  } finally {
    clearTimeout(timer);
    waits.delete(wait);
  }
  return assert.fail(`Waited ${Math.round((performance.now() - start) / 1000)} s for ${waitText(wait)}`);
}

/** Repeats a call with {@link eventually} while it fails in the expected way. Any other error ends the wait. */
export async function retryWhile<Result>(
  what: string,
  isExpected: (error: unknown) => boolean,
  call: () => Promise<Result>,
): Promise<Result> {
  const { result } = await eventually(what, async () => ({
    result: await call().catch(error => (isExpected(error) ? assert.fail(String(error)) : Promise.reject(error))),
  }));
  return result;
}

async function attempt(check: () => unknown, wait: Wait): Promise<{ readonly result: unknown } | undefined> {
  try {
    const result = await check();
    if (result !== false) {
      return { result };
    }
    wait.seen = `This is false: ${check}`;
  } catch (error) {
    if (!(error instanceof assert.AssertionError)) {
      throw error;
    }
    wait.seen = error.message;
  }
  return undefined;
}

function waitText({ what, seen }: Wait): string {
  return `${what}.\n${seen.slice(0, maxSeenCharacters)}`;
}

/**
 * Ends all waits, and returns what each was for. The time limit of a test can come before a deadline, and its checks
 * must not continue during the next test.
 */
export function abandonWaits(): readonly string[] {
  const texts = [...waits].map(wait => `Still waiting for ${waitText(wait)}`);
  waits.clear();
  return texts;
}

/** Asserts that a text or a list has a part, and shows the whole if it does not. */
export function assertIncludes<Part>(whole: { includes(part: Part): boolean } | undefined, part: Part): void {
  if (!whole?.includes(part)) {
    assert.fail(`${inspect(part)} is not in ${inspect(whole)}`);
  }
}

/** Returns the first matching item. Fails with all items if there is none. */
export function assertSome<Item>(items: readonly Item[], isMatch: (item: Item) => unknown): Item {
  const index = items.findIndex(isMatch);
  return index < 0
    ? assert.fail(`Nothing matches ${isMatch} in ${inspect(items, { depth: 1 })}`)
    : (items[index] as Item);
}
