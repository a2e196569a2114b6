import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { delimiter, dirname } from 'node:path';
import { promisify } from 'node:util';
import { checkViews } from '#capabilities/health/checks/healthView';
import { bytesFromText } from '#core/base/bytes';
import { collectFacts } from '#core/health/collectFacts';
import { evaluateHealth } from '#core/health/evaluateHealth';
import { withEtcd } from '#test/support/etcd/index';
import { sampleCheck } from '#test/unit/health/samples';

const run = promisify(execFile);

it('the commands against NOSPACE also free what was deleted after the health check', () =>
  withEtcd({}, async ({ etcd, open }) => {
    const store = await open();
    const key = bytesFromText('large');
    await store.put(key, new Uint8Array(1_000_000));
    const facts = await collectFacts(store);
    const report = { ...evaluateHealth(facts), checks: [sampleCheck('alarmNoSpace', 'critical')] };
    const configuration = { id: 'full', name: 'Full', endpoints: etcd.endpoints };
    const [view] = checkViews({ kind: 'examined', configuration, facts, report }, { connections: { all: [] } });
    const { revision } = await store.delete(key);
    const path = [dirname(etcd.binaries.etcdctl), process.env.PATH].join(delimiter);
    const { stdout } = await run('sh', ['-ec', view?.advice.commands?.join('\n') ?? 'exit 1'], {
      env: { ...process.env, PATH: path },
    });
    assert.match(stdout, new RegExp(`^compacted revision ${revision}$`, 'm'));
    const after = await collectFacts(store);
    assert.ok((after.members[0]?.status.value?.databaseSize ?? 0n) < 1_000_000n);
  }));
