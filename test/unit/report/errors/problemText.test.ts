import assert from 'node:assert/strict';
import { problemText } from '#report/errors/problemText';

describe('why a fact is unknown', () => {
  it('names the member that did not answer, not the time that was left for one call', () => {
    const endpoint = 'https://10.0.0.2:2379';
    const { sentence } = problemText(
      { code: 'call.timeout', facts: { endpoint, milliseconds: 3 } },
      { connections: { all: [] } },
    );
    assert.match(sentence, /^https:\/\/10\.0\.0\.2:2379 accepted the connection but did not answer in time\./);
    assert.doesNotMatch(sentence, /\d seconds|callTimeoutSeconds/);
  });
});
