import assert from 'node:assert/strict';
import { join } from 'node:path';
import { deflateRawSync } from 'node:zlib';
import { openDetails } from '#capabilities/keys/shared/objectDetails';
import { detailTexts } from '#capabilities/keys/shared/objectDetailTexts';
import { bytesFromText, concatBytes } from '#core/base/bytes';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { currentRevision, readKey } from '#core/keyspace/readKey';
import { runCommandLine } from '#test/support/commandLine';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { withMcpServer } from '#test/support/mcpClient';
import { type SealedValues, sealedValues } from '#test/support/sealedValues';
import { temporaryFolder } from '#test/support/temporaryFolder';

const path = '/registry/deployments/shop/web';
const key = bytesFromText(path);
const object = (kind: string, name: string) =>
  bytesFromText(JSON.stringify({ apiVersion: 'v1', kind, metadata: { name } }));
/** The drafts differ in what follows the first four bytes. */
const compressed = concatBytes(bytesFromText('\0k8s\x01\x40'), deflateRawSync(object('Deployment', 'web')));
const accusation = /corrupt|damaged|cannot (be )?decode|not decodable|cannot list|etcdscope delete|etcdctl del/i;

for (const isEncrypted of [false, true]) {
  describe(`an object that the API server has compressed${isEncrypted ? ' and encrypted' : ''}`, function () {
    this.timeout(60_000);
    let etcd: RunningEtcd;
    let store: EtcdStore;
    let sealed: SealedValues;
    let stored: Uint8Array;
    const keys = () => (isEncrypted ? ['--encryption-configuration', sealed.file] : []);
    const options = () => ['--endpoints', etcd.endpoints.join(), ...keys()];

    async function run(...args: string[]) {
      const { code, stdout, stderr } = await runCommandLine([...args, ...options()]);
      return { code, stdout, text: `${stdout} ${stderr}`.replace(/\s+/g, ' ') };
    }

    before(async () => {
      etcd = await startEtcd({});
      store = await openEtcd({ endpoints: etcd.endpoints });
      sealed = await sealedValues();
      const seal = (key: Uint8Array, value: Uint8Array) => (isEncrypted ? sealed.seal(key, value, 'one') : value);
      for (const name of ['default', 'kube-system', 'shop']) {
        const namespace = bytesFromText(`/registry/namespaces/${name}`);
        await store.put(namespace, seal(namespace, object('Namespace', name)));
      }
      stored = seal(key, compressed);
      await store.put(key, stored);
    });
    after(async () => {
      store?.close();
      await sealed?.stop();
      await etcd?.stop();
    });

    for (const command of [
      `get ${path}`,
      `get ${path} -o table`,
      'get deployments -A',
      'get deployments -A -o yaml',
      'leftovers',
      'search nginx --in values',
      'search spec.replicas>1 --in fields',
      'upgrade-check kubernetes 1.37',
      'manifests /registry/deployments/',
      `blame ${path}`,
      `why ${path}`,
      'health',
    ]) {
      it(`is called compressed by ${command}`, async () => {
        const { text } = await run(...command.split(' '));
        assert.match(text, /API server has compressed/);
        assert.doesNotMatch(text, accusation);
      });
    }

    for (const command of ['audit --policy {"deployments.apps":[]}', `history ${path}`]) {
      it(`is not called corrupted by ${command}`, async () => {
        const { code, text } = await run(...command.split(' '));
        assert.notEqual(code, 2, text);
        assert.doesNotMatch(text, /corrupted|cannot (be )?decode|cannot (be )?read \d|unreadable/i);
      });
    }

    it('is called compressed in the tree', async () => {
      const details = await openDetails({ connectionId: sealed.connectionId, key }, stored, sealed.atRest, undefined);
      assert.deepEqual(detailTexts(details ?? {}, 0), ['compressed']);
    });

    it('is called compressed to an agent, who does not get its bytes', () =>
      withMcpServer(options(), async ask => {
        const [, connection] = /^(\S+)\tcluster/m.exec(await ask('connections')) ?? [];
        for (const [tool, input] of [
          ['read', { what: 'get', key: path }],
          ['read', { what: 'get', key: 'deployments -A' }],
          ['find', { what: 'search', in: 'values', text: 'nginx' }],
        ] as const) {
          const answer = await ask(tool, { connection, ...input });
          assert.match(answer, /API server has compressed/);
          assert.doesNotMatch(answer, accusation);
          assert.doesNotMatch(answer, /01 40/);
        }
      }));

    it('does not fail the check of a backup', async () => {
      const file = join(temporaryFolder(), 'backup.db');
      await etcd.etcdctl(['snapshot', 'save', file]);
      const { stdout } = await runCommandLine(['snapshot', 'check', file, ...keys()]);
      assert.match(stdout, isEncrypted ? /The given keys decrypt/ : /It names no key/);
    });

    it('keeps its bytes in a restore, an export and an import', async () => {
      const file = join(temporaryFolder(), 'keys.jsonl');
      await run('export', '/registry/deployments/', '--out', file);
      const revision = String(await currentRevision(store));
      for (const command of [
        ['restore', path, '--revision', revision, '--wait', '0'],
        ['import', file],
      ]) {
        await store.deletePrefix(key);
        const { text } = await run(...command, '--yes');
        assert.deepEqual(Buffer.from((await readKey(store, key))?.value ?? []), Buffer.from(stored), text);
        assert.match(text, /An API server has compressed/);
        assert.doesNotMatch(text, /corrupt|cannot decode/);
      }
    });
  });
}
