import assert from 'node:assert/strict';
import { eventually } from '#test/support/eventually';
import { HealthChecks } from '#vscode/health/healthChecks';
import { OutdatedReports } from '#vscode/health/outdatedReports';
import type { Connection } from '#vscode/shared/connections/connection';
import { sampleResult } from './samples';

describe('the report of a cluster whose condition changes', () => {
  function createReports() {
    const connection = {
      configuration: { id: 'a', name: 'A', endpoints: [] },
      state: { kind: 'connected' },
      source: { kind: 'cluster' },
    } as unknown as Connection;
    let state: Connection['state'] = connection.state;
    const examinations: (() => void)[] = [];
    const checks = new HealthChecks(() => new Promise(resolve => examinations.push(() => resolve(sampleResult([])))));
    const reports = new OutdatedReports(
      { find: () => (state.kind === 'connected' ? connection : { configuration: connection.configuration, state }) },
      checks,
      async id => {
        await checks.run(id);
      },
    );
    checks.onDidFinish(({ connectionId }) => reports.delete(connectionId));
    const disconnect = () => {
      state = { kind: 'disconnected' };
    };
    return { checks, reports, examinations, disconnect };
  }

  it('is replaced, and says that it is outdated until then', async () => {
    const { checks, reports, examinations } = createReports();
    const first = checks.run('a');
    examinations[0]?.();
    await first;
    assert.equal(reports.reasonFor('a'), undefined);
    const replaced = reports.replace('a');
    assert.equal(reports.reasonFor('a'), 'checking');
    examinations[1]?.();
    await replaced;
    assert.deepEqual([examinations.length, reports.reasonFor('a')], [2, undefined]);
  });

  it('is replaced after a check that began before the change', async () => {
    const { checks, reports, examinations } = createReports();
    const first = checks.run('a');
    const replaced = [reports.replace('a'), reports.replace('a')];
    examinations[0]?.();
    await first;
    await eventually('the second check', () => examinations.length >= 2);
    assert.equal(reports.reasonFor('a'), 'checking');
    examinations[1]?.();
    await Promise.all(replaced);
    assert.equal(examinations.length, 2);
  });

  it('stays, and says so, if the user has disconnected', async () => {
    const { checks, reports, examinations, disconnect } = createReports();
    const first = checks.run('a');
    examinations[0]?.();
    await first;
    disconnect();
    await reports.replace('a');
    assert.deepEqual([examinations.length, reports.reasonFor('a')], [1, 'disconnected']);
  });

  it('is not made for a cluster that nobody has checked', async () => {
    const { reports, examinations } = createReports();
    await reports.replace('a');
    assert.equal(examinations.length, 0);
  });
});
