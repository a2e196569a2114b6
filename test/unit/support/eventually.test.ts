import assert from 'node:assert/strict';
import { abandonWaits, assertIncludes, assertSome, eventually, retryWhile } from '#test/support/eventually';

describe('a wait of a test', () => {
  it('repeats its check until it passes, and returns the result', async () => {
    let checks = 0;
    assert.equal(await eventually('three checks', () => (++checks === 3 ? 'done' : assert.fail())), 'done');
    await eventually('five checks', () => ++checks === 5);
    assert.equal(checks, 5);
  });

  it('says what it waited for, and what it saw', async () => {
    await assert.rejects(
      eventually('the row', () => assertIncludes(['a'], 'b'), 20),
      /for the row\.\n'b' is not in \[ 'a' \]/,
    );
    await assert.rejects(
      eventually('a long name', () => assertSome(['a'], name => name.length > 1), 20),
      /in \[ 'a' \]/,
    );
    await assert.rejects(
      eventually('the year 1970', () => Date.now() === 0, 20),
      /This is false: .*Date\.now\(\) === 0/,
    );
  });

  it('does not hide an error of the code under test', async () => {
    await assert.rejects(
      eventually('a result', () => Promise.reject(new TypeError('a fault'))),
      TypeError,
    );
  });

  it('does not compile with a check that can return undefined', async () => {
    const find = async (): Promise<object | undefined> => ({});
    // @ts-expect-error It would also pass if nothing is found.
    await eventually('an object', find);
  });

  it('ends a check that does not return', async () => {
    await assert.rejects(
      eventually('an answer', () => new Promise<boolean>(() => undefined), 20),
      /has not returned/,
    );
  });

  it('ends with the test that has failed', async () => {
    const waiting = eventually('nothing', () => false);
    assert.match(abandonWaits().join(), /^Still waiting for nothing/);
    await assert.rejects(waiting);
  });

  it('repeats a call only after the expected error', async () => {
    const errors = ['early', 'early', 'wrong'];
    const call = () => Promise.reject(new Error(errors.shift()));
    await assert.rejects(
      retryWhile('the call', error => String(error).includes('early'), call),
      /^Error: wrong$/,
    );
  });
});
