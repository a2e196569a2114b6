import assert from 'node:assert/strict';
import { datastoreErrors, hostileMessages, leak, ordinaryMessages } from '#test/support/hostileMessages';
import { diagnoseTexts, printDiagnosis } from '#test/support/troubleCases';

const ofK3s = (message: string) =>
  `Mar 02 09:00:00 cp-1 k3s[7]: time="2026-03-02T09:00:00Z" level=fatal msg=${JSON.stringify(message)}`;
const ofEtcd = (error: string) => JSON.stringify({ level: 'fatal', ts: '2026-03-02T09:00:00Z', msg: 'stopped', error });
const reportOn = async (log: string) => printDiagnosis(await diagnoseTexts({ log }));

describe('the lines that a diagnosis quotes', () => {
  it('have no part of a credential', async () => {
    const leaks: string[] = [];
    for (const message of hostileMessages) {
      for (const log of [ofK3s(`etcd failed: ${message}`), ofEtcd(message)]) {
        const report = await reportOn(log);
        assert.match(report, /log:1 /, log);
        leaks.push(...report.split('\n').filter(line => leak.test(line)));
      }
    }
    assert.deepEqual(leaks, []);
  });

  it('are complete if they have no credential', async () => {
    for (const message of ordinaryMessages) {
      assert.doesNotMatch(await reportOn(ofEtcd(message)), /\(hidden\)/, message);
    }
  });

  it('lead to the cause if the password of a datastore lacks percent-encoding', async () => {
    const explanation =
      'failed to parse datastore DSN URL; ensure that parameters containing special characters use percent-encoding';
    for (const error of datastoreErrors.flatMap(each => [each, `${explanation}: ${each}`])) {
      const report = await reportOn(
        ofK3s(`starting kubernetes: preparing server: creating storage endpoint: ${error}`),
      );
      assert.match(report, /its password needs percent-encoding/, error);
      assert.doesNotMatch(report, leak);
    }
  });
});
