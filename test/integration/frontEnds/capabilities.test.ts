import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { cp, readFile, rm, writeFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import type { AnyCapability } from '#capabilities/capability';
import type { Source } from '#capabilities/source';
import { bytesFromText } from '#core/base/bytes';
import { hasCode } from '#core/base/errors';
import { sourceKind } from '#core/connections/connectionConfiguration';
import { writerKey } from '#core/etcd/writerKey';
import { saveSnapshot } from '#core/operations/saveSnapshot';
import { markdownOfReport } from '#report/writers/reportMarkdown';
import { gatherDiagnostics } from '#sources/diagnostics/index';
import { withSurvivingFiles } from '#sources/files/openSurvivingFiles';
import { openClusterSource } from '#sources/openCluster';
import { openFileSource } from '#sources/openFileSource';
import { startEtcd } from '#test/support/etcd/index';
import { repositoryRoot } from '#test/support/repositoryRoot';
import { runToAnswer } from '#test/support/runInTest';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { troubleSample } from '#test/support/troubleCases';

// The bundle, which has nothing but Node's own modules outside.
const { capabilities, capabilityNames } = createRequire(__filename)(
  join(repositoryRoot, 'dist/capabilities.cjs'),
) as typeof import('#capabilities/index');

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

const savedFile = join(tmpdir(), `etcdscope-capabilities-${randomUUID()}.db`);

/** The input of each capability, and what its report says about these objects. */
const cases: Readonly<Record<string, readonly [input: object, expected: RegExp]>> = {
  diagnose: [{}, /cp-2 was removed from the cluster/],
  health: [{ thresholds: { walFsync: { warning: 20 } } }, /Single member: if it fails/],
  'access show': [{ key: '/a' }, /Authentication is disabled/],
  'lease list': [{}, /Leases: 0/],
  space: [{}, /registry\/secrets\/shop\/db/],
  leftovers: [{}, /configmaps\/gone\/orphan/],
  'upgrade-check kubernetes': [{ release: '1.37' }, /batch\/v1beta1/],
  'upgrade-check etcd': [{ release: '3.6' }, /etcd Upgrade to 3\.6/],
  audit: [{ policy: { secrets: ['aescbc'] } }, /Not encrypted/],
  'snapshot status': [{}, /digest/i],
  members: [{}, /Single member: if it fails[\s\S]+\| Leader \|/],
  load: [{ seconds: 1 }, /sends the most to clients[\s\S]+Find the Client/],
  'snapshot save': [{ file: savedFile }, /4 keys at revision 5[\s\S]+Plaintext: 1 Secret/],
  'snapshot restore-plan': [{ system: 'kubeadm' }, / snapshot restore .*etcdutl/],
  'snapshot rebuild': [{}, /4 keys at revision 5, all certain/],
  'snapshot schedule': [{ system: 'kubernetes' }, /kind: CronJob/],
  get: [{ key: '/registry/namespaces/shop' }, /kind: Namespace/],
  list: [{ prefix: '/registry/' }, /4 keys with the prefix[\s\S]+\/registry\/secrets\//],
  search: [{ text: 'horse', in: 'values' }, /Found 1 key[\s\S]+secrets\/shop\/db/],
  history: [{ key: '/registry/secrets/shop/db' }, /1 change of[\s\S]+new Secret/],
  blame: [{ key: '/registry/secrets/shop/db' }, /stringData\.password`: \(hidden\)/],
  deleted: [{}, /Nothing that was deleted (since .+ )?is still missing/],
  changes: [{ since: '2' }, /Secret shop\/db was created[\s\S]+1 ConfigMap created/],
  why: [{ key: '/registry/secrets/shop/db' }, /Secret shop\/db is healthy/],
  locks: [{}, /has no locks/],
  wal: [{}, /No keys are missing/],
  diff: [{ since: '2' }, /\b3 created(?!,)/],
  watch: [{ since: '1', seconds: 1 }, /Writes received in 1 s/],
  export: [{}, /4 keys to export/],
  manifests: [{ namespace: 'shop' }, /Objects to export: 3, Secrets among them: 1/],
};

describe('the capabilities, without VS Code', () => {
  const sources: Record<string, Source> = {};
  const undo: (() => unknown)[] = [];

  before(async () => {
    const folder = temporaryFolder();
    undo.push(() => rm(savedFile, { force: true }));
    const etcd = await startEtcd();
    undo.push(() => etcd.stop());
    const configuration = { id: 'lab', name: 'lab', endpoints: etcd.endpoints };
    const cluster = await openClusterSource(configuration);
    const { store } = cluster;
    undo.push(cluster.close);
    for (const [key, object] of Object.entries(objects)) {
      await store[writerKey].put(bytesFromText(key), bytesFromText(JSON.stringify(object)));
    }
    const { path } = await saveSnapshot(store, join(folder, 'backup.db'));
    const copy = join(folder, 'member');
    await cp(join(etcd.members[0]?.dataDirectory ?? '', 'member'), copy, { recursive: true });
    await writeFile(`${path}.gz`, gzipSync(await readFile(path)));
    const options = { unpackingDirectory: folder };
    const snapshot = await openFileSource(`${path}.gz`, options);
    const log = await openFileSource(copy, options);
    undo.push(() => Promise.all([snapshot.close(), log.close()]));
    assert.deepEqual([cluster, snapshot, log].map(sourceKind), ['cluster', 'snapshot', 'log']);
    for (const opened of [cluster, snapshot, log]) {
      sources[sourceKind(opened)] = opened;
    }
  });
  after(async () => {
    for (const step of undo.reverse()) {
      await step();
    }
  });

  it('have a case each, unless they change the cluster', async () => {
    // backups/checkBackups has the cases of the one that reads folders.
    for (const name of capabilityNames.filter(each => each !== 'snapshot check')) {
      assert.equal(name in cases, (await capabilities[name]()).effect !== 'changes', name);
    }
  });

  const kindsOf = {
    keyspace: ['cluster', 'snapshot', 'log'],
    file: ['snapshot', 'log'],
    cluster: ['cluster'],
    snapshot: ['snapshot'],
    diagnostics: ['diagnostics'],
    nodes: [],
    backups: [],
    survivingFiles: ['snapshot', 'log'],
  };

  for (const name of capabilityNames.filter(each => each in cases)) {
    const [input, expected] = cases[name] ?? assert.fail(name);
    const run = (capability: AnyCapability, kind = '', signal?: AbortSignal) =>
      capability.needs === 'survivingFiles'
        ? withSurvivingFiles(
            [sources[kind]?.configuration.file?.path ?? ''],
            new AbortController().signal,
            survivingFiles => runToAnswer(capability, survivingFiles, input, { signal }),
          )
        : runToAnswer(
            capability,
            kind === 'diagnostics'
              ? gatherDiagnostics({ paths: [troubleSample] }, { signal: signal ?? new AbortController().signal })
              : (sources[kind] ?? assert.fail(kind)),
            input,
            { signal },
          );

    it(`${name} reports on each kind of source that it takes, without the values of Secrets`, async () => {
      const capability = await capabilities[name]();
      assert.deepEqual([capability.input(input), capability.input('text')], [true, false]);
      for (const kind of kindsOf[capability.needs]) {
        const answer = await run(capability, kind);
        const report = markdownOfReport(answer.report);
        assert.match(report.replaceAll('\\', ''), expected, `${kind}: ${report}`);
        for (const text of [report, ...answer.formats.map(format => format.write())]) {
          assert.ok(text.length > 0 && !text.includes(password));
        }
      }
    });

    it(`${name} can be canceled`, async () => {
      const capability = await capabilities[name]();
      await assert.rejects(run(capability, kindsOf[capability.needs][0], AbortSignal.abort()), error =>
        hasCode(error, 'cancelled'),
      );
    });
  }
});
