import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { inspect } from 'node:util';
import { describeError, EtcdscopeError, hasCode, isEtcdscopeError } from '#core/base/errors';

describe('EtcdscopeError', () => {
  it('says its code and facts, leaving out what is not known', () => {
    const error = new EtcdscopeError('key.conflict', {
      expected: 3n,
      actual: undefined,
      endpoint: 'http://127.0.0.1:1',
    });
    assert.equal(error.message, 'key.conflict (expected=3, endpoint=http://127.0.0.1:1)');
    assert.equal(new EtcdscopeError('cancelled').message, 'cancelled');
  });

  it('is known by its code, from another copy of the module too', () => {
    const foreign = Object.assign(new Error('x'), { isEtcdscopeError: true, code: 'key.notFound', facts: {} });
    assert.ok(isEtcdscopeError(foreign) && hasCode(foreign, 'key.conflict', 'key.notFound'));
    assert.ok(!hasCode(foreign, 'key.conflict'));
    for (const other of [new Error('x'), { isEtcdscopeError: true, code: 'key.notFound' }, undefined, 'key.notFound']) {
      assert.ok(!isEtcdscopeError(other) && !hasCode(other, 'key.notFound'));
    }
  });

  it('keeps of its cause what it was and where, but not its message, which can quote a value', () => {
    const own = new EtcdscopeError('key.notFound');
    assert.equal(new EtcdscopeError('call.failed', {}, { cause: own }).cause, own);
    const causes = [() => JSON.parse('hunter2'), () => readFileSync('/no/such/file')];
    const [syntax, missing] = causes.map(cause => {
      try {
        return cause();
      } catch (error) {
        return new EtcdscopeError('call.failed', {}, { cause: error });
      }
    });
    assert.match(describeError(syntax), /^call\.failed, caused by SyntaxError \n {4}at errors\.test\.[jt]s:\d+:\d+/);
    assert.match(describeError(missing), /^call\.failed, caused by Error ENOENT (\w:)?.no.such.file\n/);
    assert.doesNotMatch(inspect(syntax), /hunter2/);
    const again = new EtcdscopeError('call.timeout', {}, { cause: missing.cause });
    assert.equal(describeError(again.cause), describeError(missing.cause));
  });
});
