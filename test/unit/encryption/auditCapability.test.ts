import assert from 'node:assert/strict';
import { type AuditInput, AuditRows, auditCapability, unfinishedView } from '#capabilities/encryption/index';
import { bytesFromText } from '#core/base/bytes';
import type { AnyReport } from '#report/reportView';
import { MemoryReader } from '#test/support/memoryReader';
import { runToAnswer } from '#test/support/runInTest';
import { readerSource } from '#test/support/sources';

function audit(input: AuditInput, host: Parameters<typeof runToAnswer>[3] = { medium: 'tab' }) {
  const reader = new MemoryReader();
  reader.put(
    ['/registry/secrets/shop/db', bytesFromText('{"kind":"Secret","apiVersion":"v1"}')],
    ['/registry/configmaps/shop/web', bytesFromText('{"kind":"ConfigMap","apiVersion":"v1"}')],
  );
  return runToAnswer(auditCapability, readerSource(reader), input, host);
}

const requestFor = (resource: string) => ({ connectionId: 'lab', prefixes: [bytesFromText(`/registry/${resource}/`)] });

describe('the audit in a tab', () => {
  it('adds only bars and a list to the report of a terminal', async () => {
    const tab = (
      await audit({ request: { ...requestFor('secrets'), registries: { found: ['/registry'], isComplete: true } } })
    ).report;
    const terminal = (await audit({}, {})).report;
    // The times of the two runs differ.
    const comparable = ({ sections }: AnyReport) =>
      sections.filter(({ title, shares, list }) => !shares && !list && title !== 'What Was Audited');
    assert.deepEqual(tab.verdict, terminal.verdict);
    assert.deepEqual(comparable(tab), comparable(terminal));
    assert.equal(tab.sections.find(({ list }) => list)?.list?.count, 1);
  });

  it('includes the Secrets if the user has chosen other resources', async () => {
    const { outcome, report } = (await audit({ request: requestFor('configmaps') })).result;
    assert.equal(outcome, 'violated');
    assert.deepEqual(
      report.policy?.rules.map(({ resource, violations }) => [resource, violations]),
      [['secrets', 1]],
    );
  });

  it('lists the objects that were read before it was stopped', async () => {
    const rows = new AuditRows();
    const controller = new AbortController();
    const onProgress = () => {
      if (rows.listed > 0) {
        controller.abort();
      }
    };
    const input = { request: requestFor('secrets'), rows, onProgress };
    await assert.rejects(audit(input, { signal: controller.signal }), { code: 'cancelled' });
    const { verdict, sections } = unfinishedView(
      { phase: 'stopped' },
      { name: 'lab', configurationFile: undefined, rows },
    );
    assert.deepEqual([verdict.sentence, sections[0]?.list?.count], ['The audit was stopped.', 1]);
  });
});
