import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { createCipheriv, createHash, pbkdf2Sync, randomBytes } from 'node:crypto';
import { mkdir, readdir, readFile, utimes, writeFile } from 'node:fs/promises';
import { delimiter, dirname, join } from 'node:path';
import { brotliCompressSync, gzipSync } from 'node:zlib';
import xxhash from 'xxhash-wasm';
import { bytesFromText } from '#core/base/bytes';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { ended, runCommandLine, startCommandLine } from '#test/support/commandLine';
import { type RunningEtcd, startEtcd, withEtcd } from '#test/support/etcd/index';
import { withMcpServer } from '#test/support/mcpClient';
import { repositoryRoot } from '#test/support/repositoryRoot';
import { type SealedValues, sealedValues } from '#test/support/sealedValues';
import { temporaryFolder } from '#test/support/temporaryFolder';

const hour = 3_600_000;
const secretKey = '/registry/secrets/shop/db';
const password = 'a-token-of-the-servers';
const hoursAgo = (hours: number) => new Date(Date.now() - hours * hour);

/** Follows pkg/cluster/encrypt.go of k3s. */
function sealBootstrap(configuration: Buffer): string {
  const salt = randomBytes(8).toString('hex');
  const nonce = randomBytes(12);
  const cipher = createCipheriv('aes-256-gcm', pbkdf2Sync(password, salt, 4096, 32, 'sha1'), nonce);
  const files = JSON.stringify({
    EncryptionConfig: { Timestamp: new Date(), Content: configuration.toString('base64') },
  });
  return `${salt}:${Buffer.concat([nonce, cipher.update(files), cipher.final(), cipher.getAuthTag()]).toString('base64')}`;
}

describe('snapshot check @oldEtcd', function () {
  this.timeout(120_000);
  let etcd: RunningEtcd;
  let store: EtcdStore;
  let sealed: SealedValues;
  let folder: string;
  let good: Buffer;

  const put = (key: string, value: object | string) =>
    store.put(bytesFromText(key), bytesFromText(typeof value === 'string' ? value : JSON.stringify(value)));
  const putNamespace = (uid: string) =>
    put('/registry/namespaces/kube-system', {
      apiVersion: 'v1',
      kind: 'Namespace',
      metadata: { name: 'kube-system', uid },
    });
  const renewLease = (renewTime: Date, namespace = 'kube-system') =>
    put(`/registry/leases/${namespace}/a`, {
      apiVersion: 'coordination.k8s.io/v1',
      kind: 'Lease',
      spec: { renewTime },
    });
  const ofCluster = () => `--endpoints=${etcd.endpoints}`;

  async function save(from = etcd): Promise<Buffer> {
    await from.etcdctl(['snapshot', 'save', join(folder, 'saved')]);
    return readFile(join(folder, 'saved'));
  }

  async function write(name: string, content: Uint8Array | string, time = new Date()): Promise<void> {
    await mkdir(dirname(join(folder, name)), { recursive: true });
    await writeFile(join(folder, name), content);
    await utimes(join(folder, name), time, time);
  }

  /** The text begins with the exit code. */
  async function expectOutput(line: string, expected: RegExp, environment = {}): Promise<void> {
    const { code, stdout, stderr } = await runCommandLine(
      line.split(' '),
      { TMPDIR: join(folder, 't'), ...environment },
      folder,
    );
    assert.match(`${code} ${stdout}${stderr}`, expected);
    assert.ok(!`${stdout}${stderr}`.includes(password));
  }

  before(async () => {
    folder = temporaryFolder();
    [etcd, sealed] = await Promise.all([startEtcd(), sealedValues()]);
    store = await openEtcd({ endpoints: etcd.endpoints });
    await putNamespace('ours');
    await renewLease(hoursAgo(1));
    await renewLease(new Date(), 'tenant');
    const secret = bytesFromText(
      JSON.stringify({ apiVersion: 'v1', kind: 'Secret', metadata: { name: 'db', labels: { seen: 'opened-label' } } }),
    );
    await store.put(bytesFromText(secretKey), sealed.seal(bytesFromText(secretKey), secret, 'one'));
    await put(
      `/bootstrap/${createHash('sha256').update(password).digest('hex').slice(0, 12)}`,
      sealBootstrap(await readFile(sealed.file)),
    );
    good = await save();
    await write('good.db', good);
    await write('token', `K10${'a'.repeat(64)}::server:${password}\n`);
    await mkdir(join(folder, 't'));
  });
  afterEach(async () => assert.deepEqual((await readdir(join(folder, 't'), { recursive: true })).slice(1), []));
  after(async () => {
    store.close();
    await Promise.all([etcd.stop(), sealed.stop()]);
  });

  it('passes only with all that a restore requires, and says what it could not check', async () => {
    await expectOutput(
      'snapshot check good.db',
      /^0 .*encryption keys were not checked.*Not checked: Cluster, Encryption keys, CA and sa.key, Size/s,
    );
    await expectOutput(
      `snapshot check good.db ${ofCluster()} --encryption-configuration token`,
      /^0 .*✓ The newest backup is recent and intact.*No restore was tried/s,
    );
    await expectOutput(
      'snapshot check good.db --endpoints 127.0.0.1:1',
      /^1 .*not be compared with the cluster.*Cluster +\? Not checked/s,
    );
    await expectOutput('snapshot check good.db --max-age 30m', /^1 .*too old.*by its content/s);
    await expectOutput('snapshot check good.db --max-age soon', /^2 --max-age is not valid/);
  });

  it('fails in every format if a requested check did not run', async () => {
    const drill = 'snapshot check good.db --drill';
    await expectOutput(`${drill} -o json`, /^1 .*"incomplete": \[\s+"etcd and.*"isRequired": true/s, { PATH: folder });
    await expectOutput(`${drill} -o junit`, /^1 .*failures="1".*<failure message=".*drill did not/s, { PATH: folder });
    await expectOutput('snapshot check good.db --pki .', /^1 .*a requested check did not run.*require the token/s);
    const connection = { name: 'a', endpoints: etcd.endpoints, encryptionConfigurationFile: join(folder, 'gone') };
    await write('gone.json', JSON.stringify({ 'etcdscope.connections': [connection] }));
    await expectOutput('snapshot check good.db -c a --settings gone.json', /^1 .*unknown whether the API servers/s);
  });

  it('names the reason for each bad file, and the newest good one', async () => {
    await write('all/b-1', good, hoursAgo(1));
    await write('all/job.log', 'done');
    await write('all/job.log.1.gz', gzipSync('done'));
    await write('all/b-3.part', '');
    execFileSync('tar', ['-czf', 'all/other.tgz', 'token'], { cwd: folder });
    await expectOutput('snapshot check all', /^0 .*is intact/s);
    await putNamespace('theirs');
    const faults = {
      empty: '',
      'skip-hash-check': Buffer.concat([good.subarray(0, -32), Buffer.alloc(512, 1)]),
      truncated: good.subarray(0, 9000),
      'not a snapshot': '<Error>AccessDenied</Error>',
      'digest is wrong': Buffer.from(good).fill(0, good.length - 32),
      'different cluster': await save(),
      'corrupted|incomplete': gzipSync(good).subarray(0, -100),
    };
    await putNamespace('ours');
    for (const [reason, content] of Object.entries(faults)) {
      await write('all/b-2', content);
      await expectOutput(
        `snapshot check all ${ofCluster()}`,
        new RegExp(`^1 .*not usable.*(${reason}).*newest good one is b-1`, 's'),
      );
    }
  });

  it('calls a backup in an unknown format neither good nor broken', async () => {
    await write('unknown/b-1.db', good, hoursAgo(1));
    await write('unknown/b-2.db', brotliCompressSync(good));
    await expectOutput('snapshot check unknown/b-2.db', /^1 .*not verified.*not recognized/s);
    await expectOutput('snapshot status unknown/b-2.db', /^2 .*not recognized/s);
    for (const broken of ['Error: context deadline exceeded\n', Buffer.from(good).fill(1, 0, 512)]) {
      await write('unknown/b-2.db', broken);
      await expectOutput('snapshot check unknown', /^1 .*not usable.*newest good one is b-1/s);
    }
  });

  it('takes no old backup for the newest because it was copied', async () => {
    await renewLease(hoursAgo(100));
    await write('copied/old.db', await save());
    await renewLease(hoursAgo(1));
    await write('copied/new.db', good, hoursAgo(1));
    await expectOutput('snapshot check copied -o json', /^0 .*"newest": "\S+new.db"/s);
  });

  it('finds a key with a new secret, and a different token', async () => {
    await write('rotated.json', String(await readFile(sealed.file)).replace('AAAA', 'BBBB'));
    await expectOutput('snapshot check good.db --encryption-configuration rotated.json', /^1 .*different secret: one/s);
    await write('other-token', `${password}-2`);
    await expectOutput('snapshot check good.db --encryption-configuration other-token', /^1 .*older token/s);
  });

  it('decrypts as the API server does, only with the providers of each resource', async () => {
    const [{ providers }] = JSON.parse(await readFile(sealed.file, 'utf8')).resources;
    const cipher = providers.find((provider: object) => !('identity' in provider));
    const expectKeys = async (resources: readonly object[], expected: RegExp) => {
      const kind = { apiVersion: 'apiserver.config.k8s.io/v1', kind: 'EncryptionConfiguration' };
      await write('keys.json', JSON.stringify({ ...kind, resources }));
      await expectOutput('snapshot check good.db --encryption-configuration keys.json', expected);
    };
    await expectKeys([{ resources: ['secrets'], providers: [cipher] }], /^0 .*The given keys decrypt/s);
    await expectKeys([{ resources: ['configmaps'], providers: [cipher] }], /^1 .*cannot read it.*: one\./s);
    await expectKeys([{ resources: ['secrets', 'namespaces'], providers: [cipher] }], /^1 .*identity \(namespaces\)/s);
  });

  it('takes the CA from the archive of k0s, and asks for no other copy', async () => {
    const archive = join(repositoryRoot, 'test/fixtures/backups/k0s-backup.tar.gz');
    await expectOutput(`snapshot check ${archive}`, /^1 .*The CA in its archive is not that of this backup/s);
  });

  it('opens Secrets with a token or an archive, but not as an argument, and not for agents', async () => {
    await write(
      'static-pod-resources/kube-apiserver-pod-10/secrets/encryption-config/encryption-config',
      await readFile(sealed.file),
    );
    await write('static-pod-resources/kube-apiserver-pod-9/secrets/encryption-config/encryption-config', 'older');
    execFileSync('tar', ['-czf', 'static.tgz', 'static-pod-resources'], { cwd: folder });
    await expectOutput(
      `get ${secretKey} --snapshot good.db --encryption-configuration K10::server:${password}`,
      /^2 Give the file/,
    );
    for (const file of [join(folder, 'token'), join(folder, 'static.tgz'), sealed.file]) {
      const args = ['--snapshot', join(folder, 'good.db'), '--encryption-configuration', file];
      await expectOutput(`get ${secretKey} ${args.join(' ')}`, /^0 .*opened-label/s);
      const answer = await withMcpServer(args, ask =>
        ask('read', { what: 'get', connection: 'good.db', key: secretKey }),
      );
      assert.equal(answer.includes('opened-label'), file === sealed.file, answer);
    }
  });

  it('reads zstd from a pipe', async () => {
    const { Zstd } = await import('@hpcc-js/wasm-zstd');
    const zstd = await Zstd.load();
    // With only the two meta pages in the first frame, the signature of a database stays at its place.
    const packed = Buffer.concat([good.subarray(0, 8192), good.subarray(8192)].map(part => zstd.compress(part)));
    const skippableFrame = Buffer.from('502a4d180400000000000000', 'hex');
    // The fifth byte of a frame says that it ends with a checksum.
    const withWrongChecksum = Buffer.concat([zstd.compress(good), Buffer.alloc(4)]);
    withWrongChecksum.writeUInt8(withWrongChecksum.readUInt8(4) | 4, 4);
    const checksum = Buffer.alloc(8);
    checksum.writeBigUInt64LE((await xxhash()).h64Raw(good));
    const withChecksum = Buffer.concat([withWrongChecksum.subarray(0, -4), checksum.subarray(0, 4)]);
    for (const [line, input, expected] of [
      ['snapshot check -', withChecksum, /^0 .*is intact/s],
      ['snapshot check -', withWrongChecksum, /^1 .*not usable/s],
      ['snapshot check -', Buffer.concat([skippableFrame, packed]), /^0 .*is intact/s],
      ['snapshot check -', packed, /^0 .*is intact/s],
      ['snapshot check -', packed.subarray(0, -20), /^1 .*not usable/s],
      ['list /registry/ --snapshot -', packed, /^0 .*secrets/s],
      ['list /registry/ --snapshot -', '', /^2 .*stdin/s],
    ] as const) {
      const child = startCommandLine(line.split(' '), { TMPDIR: join(folder, 't') });
      child.stdin.end(input);
      const { code, stdout, stderr } = await ended(child);
      assert.match(`${code} ${stdout}${stderr}`, expected);
    }
  });

  it('restores on trial, whatever the variables of etcd say', async () => {
    const { etcd: server, etcdctl, etcdutl = etcdctl } = etcd.binaries;
    const environment = { PATH: [server, etcdutl].map(dirname).join(delimiter), ETCD_NAME: 'other' };
    await expectOutput('snapshot check good.db --drill', /^0 .*served the same 5 keys/s, environment);
    await expectOutput('snapshot check good.db --drill', /^1 .*drill did not run.*Drill +\? Not checked: etcd and/s, {
      PATH: folder,
    });
    await withEtcd({ auth: { rootPassword: password } }, async ({ etcd: locked }) => {
      await locked.etcdctl(['put', 'a', 'b']);
      await write('locked.db', await save(locked));
      await expectOutput(
        `snapshot check locked.db --endpoints ${locked.endpoints} --user root:${password}`,
        /^0 .*probably of this cluster/s,
      );
    });
    await expectOutput('snapshot check locked.db --drill', /Not checked: It has authentication/, environment);
    await expectOutput('snapshot check locked.db --drill --user root:wrong', /Drill +\? Not checked/, environment);
    await expectOutput(
      `snapshot check locked.db --drill --user root:${password}`,
      /served the same 1 key/,
      environment,
    );
  });

  it('is a health check, from a location or from the records of the cluster', async () => {
    const health = `health --all ${ofCluster()}`;
    await expectOutput(health, /unknown whether there is a backup.*"backups"/);
    await put('/registry/cronjobs/kube-system/etcd-backup', {
      apiVersion: 'batch/v1',
      kind: 'CronJob',
      status: { lastSuccessfulTime: hoursAgo(72) },
    });
    await expectOutput(health, /too old.*3 days old, as the cluster records/s);
    const file = { apiVersion: 'k3s.cattle.io/v1', kind: 'ETCDSnapshotFile', spec: { location: 's3://a/b' } };
    for (const [readyToUse, expected] of [
      [false, /Saving it has failed/],
      [true, /not verified. s3:\/\/a\/b/],
    ] as const) {
      await put('/registry/k3s.cattle.io/etcdsnapshotfiles/a', {
        ...file,
        status: { creationTime: hoursAgo(1), readyToUse },
      });
      await expectOutput(health, expected);
    }
    await expectOutput(`snapshot check ${ofCluster()} --drill`, /^1 .*not verified.*Name the folder/s);
    await write('named/a.db', Buffer.from(good).fill(0, good.length - 32));
    await write(
      'settings.json',
      JSON.stringify({
        'etcdscope.connections': [{ name: 'a', endpoints: etcd.endpoints, backups: join(folder, 'named') }],
      }),
    );
    for (const command of ['health', 'snapshot check']) {
      await expectOutput(`${command} -c a --settings settings.json`, /not usable.*digest is wrong/s);
    }
  });

  it('prints the checksum of sha256sum for a saved file', async () => {
    for (const path of ['new.db', 'new.db.gz'].map(name => join(folder, name))) {
      const { stdout } = await runCommandLine(['snapshot', 'save', path, ofCluster()]);
      assert.ok(
        stdout.includes(
          createHash('sha256')
            .update(await readFile(path))
            .digest('hex'),
        ),
      );
    }
  });
});
