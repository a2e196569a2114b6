import assert from 'node:assert/strict';
import { EtcdscopeError } from '../../../../src/core/base/errors';
import { plainSentence } from '../../../../src/report/errors/plainSentence';
import { textOfSection } from '../../../../src/report/writers/reportText';

describe('advice in a terminal', () => {
  it('names its commands in errors and in plain sentences, and leaves a quoted value alone', () => {
    const error = new EtcdscopeError('cluster.noSpace', { connectionId: 'a' });
    assert.match(plainSentence(error, { all: [] }), /Run etcdscope free-space\.$/);
    const text = ['The title is "Run Health Check." now. Run Health Check for the repair steps.'];
    assert.match(textOfSection({ title: '', text }).join(), /"Run Health Check." now. Run etcdscope health for/);
  });
});
