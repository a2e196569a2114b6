import assert from 'node:assert/strict';
import { EtcdscopeError } from '#core/base/errors';
import { plainSentence } from '#report/errors/plainSentence';
import { frontEnd } from '#report/frontEnd';
import { nameCommand } from '#report/nameCommand';
import { textOfSection } from '#report/writers/reportText';

describe('advice in a terminal', () => {
  afterEach(() => {
    frontEnd.isTerminal = false;
  });

  it('names its commands in errors and in plain sentences, and leaves a quoted value alone', () => {
    const error = new EtcdscopeError('cluster.noSpace', { connectionId: 'a' });
    assert.match(plainSentence(error, { all: [] }), /Run Free Space\.$/);
    frontEnd.isTerminal = true;
    assert.match(plainSentence(error, { all: [] }), /Run etcdscope free-space\.$/);
    const text = [`The title is "Run Health Check." now. Run ${nameCommand('health')} for the repair steps.`];
    assert.match(textOfSection({ title: '', text }).join(), /"Run Health Check." now. Run etcdscope health for/);
  });
});
