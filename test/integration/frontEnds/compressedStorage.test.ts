import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { bytesFromText } from '#core/base/bytes';
import { encryptAtRest } from '#core/encryption/encryptAtRest';
import { parseEncryptionConfiguration } from '#core/encryption/parseEncryptionConfiguration';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { readKey } from '#core/keyspace/readKey';
import { isEncryptedAtRest } from '#core/values/atRestLabel';
import { runCommandLine } from '#test/support/commandLine';
import {
  compressedRecording,
  decryptRecorded,
  isFrame,
  openRecording,
  type Recode,
  recordedPassword,
  replayWrites,
  unframe,
} from '#test/support/compressedCluster';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { withMcpServer } from '#test/support/mcpClient';
import { temporaryFolder } from '#test/support/temporaryFolder';

const deployment = '/registry/deployments/shop/web';
const configMap = '/registry/configmaps/shop/main';
const secretSpellings = new RegExp(`${recordedPassword}|${btoa(recordedPassword).replace(/.=*$/, '')}`);

interface Cluster {
  readonly etcd: RunningEtcd;
  readonly store: EtcdStore;
}

const withoutCompression: Recode = async (key, value) => {
  if (!isEncryptedAtRest(value)) {
    return unframe(value);
  }
  const configuration = parseEncryptionConfiguration(readFileSync(compressedRecording.encryption, 'utf8'));
  return encryptAtRest(key, (await decryptRecorded(key, value)).plaintext, configuration).value;
};

async function startCluster(recode?: Recode): Promise<Cluster> {
  const etcd = await startEtcd({});
  const store = await openEtcd({ endpoints: etcd.endpoints });
  const recording = await openRecording();
  await replayWrites(recording, store, { recode });
  await recording.close();
  return { etcd, store };
}

function optionsOf({ etcd }: Cluster): string[] {
  return ['--endpoints', etcd.endpoints.join(), '--encryption-configuration', compressedRecording.encryption];
}

async function run(cluster: Cluster, ...words: string[]) {
  const { code, stdout, stderr } = await runCommandLine([...words, ...optionsOf(cluster)]);
  return { code, text: stdout + stderr };
}

/** Removes what differs between two clusters with the same objects: addresses, IDs, sizes, ages and the time of the answer. */
function comparable(text: string): string {
  return text
    .replaceAll(/\(hidden [\da-f]+\)|id="?[\w-]+"?|data-[\da-f]+/g, 'RANDOM')
    .replaceAll(/127\.0\.0\.1[:-]\d+|Cluster ID +\w+/g, 'ADDRESS')
    .replaceAll(/[\d.,]+ ?(?:B|KiB|bytes)\b/g, 'SIZE')
    .replaceAll(/\b(?:\d+[smhdy])+\b|\b[\d.]+ (?:ms|s|min|h)\b/g, 'AGE')
    .replaceAll(/\d{4}-\d\d-\d\d[T ]\d\d:\d\d(?::\d\d)?(?:\.\d+)?/g, 'TIME')
    .replaceAll(/\d\d:\d\d:\d\d/g, 'TIME')
    .replaceAll(/ +/g, ' ');
}

describe('a cluster whose API server compresses objects', function () {
  this.timeout(120_000);
  let compressed: Cluster;
  /** Has the same writes, without their compression. */
  let twin: Cluster;
  const read = async ({ store }: Cluster, key: string) =>
    Buffer.from((await readKey(store, bytesFromText(key)))?.value ?? []);
  const isCompressed = async (cluster: Cluster, key: string) =>
    (await decryptRecorded(bytesFromText(key), await read(cluster, key))).isCompressed;

  before(async () => {
    compressed = await startCluster();
    twin = await startCluster(withoutCompression);
  });
  after(async () => {
    for (const cluster of [compressed, twin]) {
      cluster?.store.close();
      await cluster?.etcd.stop();
    }
  });

  for (const command of [
    'get all -n shop -o wide',
    'get plains,gcms,secrets,events -n shop',
    'get pods -n shop -l app=web --field-selector status.phase=Running -o name',
    'get deploy/web -n shop',
    'get secrets -n shop -o yaml',
    'get /registry/example.com/ --prefix',
    'list /registry/pods/shop/',
    'search marmalade --in values',
    'search tangerine --in values',
    'search spec.replicas>1 --in fields',
    'history deploy/web -n shop',
    'history /registry/',
    'blame deploy/web -n shop',
    'blame secret/legacy -n shop',
    'why deploy/web -n shop',
    'why statefulset/database -n shop',
    'changes --since 2 --all',
    'diff --since 60 --all',
    'deleted',
    'watch /registry/ --since 1 --limit 150 -o jsonl',
    'watch /registry/secrets/ --since 1 --limit 3 --prev-kv',
    'leftovers',
    'upgrade-check kubernetes 1.37',
    'manifests -n shop',
    'export /registry/ -o yaml',
    'audit --all',
  ]) {
    it(`answers as one without compression: ${command}`, async () => {
      const [actual, expected] = await Promise.all([
        run(compressed, ...command.split(' ')),
        run(twin, ...command.split(' ')),
      ]);
      assert.notEqual(expected.code, 2, expected.text);
      assert.deepEqual(comparable(actual.text).split('\n'), comparable(expected.text).split('\n'));
      assert.equal(actual.code, expected.code);
    });
  }

  it('has no differences from one without compression, except in the bytes of encrypted values', async () => {
    const { text } = await run(twin, 'diff', compressedRecording.snapshot, '--prefix', '/registry/pods/');
    assert.match(text, /No differences/i);
  });

  it('has plaintext Secrets for the health check', async () => {
    assert.match((await run(compressed, 'health', '--all')).text, /2 of 3 Secrets/);
  });

  it('has managedFields that take a part of its space', async () => {
    const { text } = await run(compressed, 'space', '-o', 'json');
    const managed = Number(/"managedFields": \{[^}]*"bytes": (\d+)/.exec(text)?.[1]);
    const all = Number(/"bytes": (\d+)/.exec(text)?.[1]);
    assert.ok(managed > all / 10 && managed < all / 2, text);
  });

  it('gives an agent the same answers, and no Secret', async () => {
    const askAll = (cluster: Cluster) =>
      withMcpServer(optionsOf(cluster), async ask => {
        const [, connection] = /^(\S+)\tcluster/m.exec(await ask('connections')) ?? [];
        const answers: string[] = [];
        for (const [tool, input] of [
          ['read', { what: 'get', key: deployment }],
          ['read', { what: 'get', key: 'plains -n shop' }],
          ['read', { what: 'get', key: '/registry/example.com/plains/shop/cbor' }],
          ['read', { what: 'get', key: '/registry/secrets/shop/legacy' }],
          ['read', { what: 'get', key: '/registry/secrets/shop/current' }],
          ['find', { what: 'search', in: 'values', text: 'marmalade' }],
          ['find', { what: 'search', in: 'values', text: 'tangerine' }],
          ['changes', { what: 'history', key: deployment }],
        ] as const) {
          answers.push(comparable(await ask(tool, { connection, ...input })));
        }
        return answers;
      });
    const answers = await askAll(compressed);
    assert.deepEqual(answers, await askAll(twin));
    assert.doesNotMatch(answers.join('\n'), /^ERROR/m);
    assert.doesNotMatch(answers.join('\n'), secretSpellings);
    assert.match(answers[0] ?? '', /image: web:2/);
  });

  for (const key of [deployment, configMap]) {
    for (const command of ['restore', 'import']) {
      const write = async (cluster: Cluster) => {
        const file = join(temporaryFolder(), 'keys.jsonl');
        await runCommandLine(['export', key, '--snapshot', compressedRecording.snapshot, '--out', file]);
        const words = command === 'import' ? [file] : [key, '--from', compressedRecording.snapshot, '--wait', '0'];
        return (await run(cluster, command, ...words, '--yes')).text;
      };

      it(`unpacks ${key} in a cluster without compression, and only once: ${command}`, async () => {
        await twin.store.delete(bytesFromText(key));
        const text = await write(twin);
        const written = await read(twin, key);
        assert.ok(written.length > 0, text);
        assert.equal(await isCompressed(twin, key), false);
        assert.equal(isEncryptedAtRest(written), key === configMap);
        await write(twin);
        assert.deepEqual(await read(twin, key), written);
      });
    }
  }

  it('keeps the bytes of an imported object if its resource has compressed ones', async () => {
    const file = join(temporaryFolder(), 'keys.jsonl');
    for (const key of ['/registry/example.com/plains/shop/cbor', '/registry/example.com/gcms/shop/json']) {
      const before = await read(compressed, key);
      await run(compressed, 'export', key, '--out', file);
      await compressed.store.delete(bytesFromText(key));
      const { text } = await run(compressed, 'import', file, '--yes');
      assert.deepEqual(await read(compressed, key), before, text);
    }
  });

  it('writes the first compressed object of a resource only if the user insists', async () => {
    const key = '/registry/roles/shop/main';
    const file = join(temporaryFolder(), 'value');
    await writeFile(file, await read(compressed, key));
    await twin.store.delete(bytesFromText(key));
    const put = ['put', key, '--file', file, '--yes'];
    assert.match((await run(twin, ...put, '--exact')).text, /before Kubernetes 1\.38/);
    assert.equal((await read(twin, key)).length, 0);
    await run(twin, ...put);
    assert.deepEqual(await read(twin, key), Buffer.from(unframe(readFileSync(file))));
    await twin.store.delete(bytesFromText(key));
    await run(twin, ...put, '--exact', '--skip-validation');
    assert.deepEqual(await read(twin, key), readFileSync(file));
  });

  it('writes nothing if an edit changes nothing, and validates one that does', async () => {
    const file = join(temporaryFolder(), 'web.yaml');
    const put = async (text: string) => {
      await writeFile(file, text);
      return (await run(compressed, 'put', deployment, '--file', file, '--yes')).text;
    };
    const { text } = await run(compressed, 'get', deployment, '-o', 'yaml');
    assert.match(await put(text), /already has this value/);
    assert.match(await put(text.replace('replicas: 2', 'replicas: -1')), /would refuse/);
    assert.equal(isFrame(await read(compressed, deployment)), true);
    assert.match(await put(text.replace('replicas: 2', 'replicas: 5')), /Wrote|Updated/);
    assert.equal(isFrame(await read(compressed, deployment)), false);
  });

  it('reports a corrupted frame, and does not write one', async () => {
    const key = '/registry/statefulsets/shop/database';
    const corrupted = (await read(compressed, key)).subarray(0, -1);
    const file = join(temporaryFolder(), 'value');
    await writeFile(file, corrupted);
    const { text } = await run(compressed, 'put', key, '--file', file, '--exact', '--skip-validation', '--yes');
    assert.match(text, /Nothing was written/);
    await compressed.store.put(bytesFromText(key), corrupted);
    for (const [command, expected] of [
      [`get ${key}`, /do not match its checksum/],
      [`get ${key} -o json`, /do not match its checksum/],
      ['get statefulsets -n shop', /<unreadable>/],
      ['search absent --in values', /corrupted, binary/],
      ['leftovers', /cannot be decoded|cannot decode/],
      [`why ${key}`, /cannot decode/],
    ] as const) {
      const answer = await run(compressed, ...command.split(' '));
      assert.match(answer.text.replaceAll(/\s+/g, ' '), expected);
      assert.equal(answer.code, 1, command);
    }
  });
});
