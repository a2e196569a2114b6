import assert from 'node:assert/strict';
import { cp, mkdtemp, rm } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Sources } from '../../src/capabilities/capability';
import { bytesFromText } from '../../src/core/base/bytes';
import { hasCode } from '../../src/core/base/errors';
import { openEtcd } from '../../src/core/etcd';
import { saveSnapshot } from '../../src/core/operations';
import { openSnapshot, openWriteAheadLog } from '../../src/core/snapshot';
import { markdownOfReport } from '../../src/report/writers/reportMarkdown';
import { startEtcd } from '../support/etcd';
import { repositoryRoot } from '../support/repositoryRoot';

// The bundle, which has nothing but Node's own modules outside.
const { capabilities } = createRequire(__filename)(
  join(repositoryRoot, 'dist/capabilities.cjs'),
) as typeof import('../../src/capabilities');

const password = 'correct-horse';
const objects = {
  '/registry/namespaces/shop': { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop' } },
  '/registry/secrets/shop/db': {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name: 'db', namespace: 'shop' },
    stringData: { password },
  },
  '/registry/configmaps/gone/orphan': {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { name: 'orphan', namespace: 'gone' },
  },
  '/registry/cronjobs/shop/old': {
    apiVersion: 'batch/v1beta1',
    kind: 'CronJob',
    metadata: { name: 'old', namespace: 'shop' },
  },
};

/** The input of each capability, and what its report says about these objects. */
const cases: Readonly<Record<string, readonly [input: object, expected: RegExp]>> = {
  'check-health': [{ thresholds: { walFsync: { warning: 20 } } }, /The only voting member is reachable/],
  'analyze-space': [{}, /registry\/secrets\/shop\/db/],
  'find-leftovers': [{}, /configmaps\/gone\/orphan/],
  'check-kubernetes-upgrade': [{ release: '1.37' }, /batch\/v1beta1/],
  'check-etcd-upgrade': [{ release: '3.6' }, /etcd Upgrade to 3\.6/],
  'audit-encryption': [{ policy: { secrets: ['aescbc'] } }, /Not encrypted/],
  'snapshot-status': [{}, /digest/i],
};

describe('the capabilities, without VS Code @anyEtcd', () => {
  const sources: Record<string, Partial<Sources>> = {};
  const undo: (() => unknown)[] = [];

  before(async () => {
    const folder = await mkdtemp(join(tmpdir(), 'etcdscope-capabilities-'));
    undo.push(() => rm(folder, { recursive: true }));
    const etcd = await startEtcd();
    undo.push(() => etcd.stop());
    const store = await openEtcd({ endpoints: etcd.endpoints });
    undo.push(() => store.close());
    for (const [key, object] of Object.entries(objects)) {
      await store.put(bytesFromText(key), bytesFromText(JSON.stringify(object)));
    }
    const { path } = await saveSnapshot(store, join(folder, 'backup.db'));
    const copy = join(folder, 'member');
    await cp(join(etcd.members[0]?.dataDirectory ?? '', 'member'), copy, { recursive: true });
    const [snapshot, log] = [await openSnapshot(path), await openWriteAheadLog(copy)];
    undo.push(() => Promise.all([snapshot.close(), log.close()]));
    const configuration = { id: 'lab', name: 'lab', endpoints: etcd.endpoints };
    const file = { ...configuration, endpoints: [], snapshot: { path } };
    sources.cluster = { keyspace: { configuration, reader: store, store }, cluster: { configuration, store } };
    sources.snapshot = {
      keyspace: { configuration: file, reader: snapshot },
      snapshot: { configuration: file, databasePath: path },
    };
    sources.log = { keyspace: { configuration: file, reader: log } };
  });
  after(async () => {
    for (const step of undo.reverse()) {
      await step();
    }
  });

  for (const capability of capabilities.filter(({ effect }) => effect === 'reads')) {
    const { name, needs, formats = [] } = capability;
    const [input, expected] = cases[name] ?? assert.fail(`${name} has no case.`);
    const kinds = needs === 'keyspace' ? ['cluster', 'snapshot', 'log'] : [needs];
    const run = (kind: string, signal?: AbortSignal) =>
      capability.run(sources[kind]?.[needs] ?? assert.fail(kind), input, { signal });

    it(`${name} reports on a ${kinds.join(', a ')}, without the values of Secrets`, async () => {
      assert.deepEqual([capability.input(input), capability.input('text')], [true, false]);
      for (const kind of kinds) {
        const result = await run(kind);
        const report = markdownOfReport(capability.report(result));
        assert.match(report.replaceAll('\\', ''), expected, kind);
        for (const text of [report, ...formats.map(format => format.write(result))]) {
          assert.ok(text.length > 0 && !text.includes(password));
        }
      }
    });

    it(`${name} can be canceled`, async () => {
      await assert.rejects(run(kinds[0] ?? '', AbortSignal.abort()), error => hasCode(error, 'cancelled'));
    });
  }
});
