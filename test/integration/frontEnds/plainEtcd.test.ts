import assert from 'node:assert/strict';
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { openEtcd } from '#core/etcd/openEtcd';
import { ended, runCommandLine, startCommandLine } from '#test/support/commandLine';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { recordedSnapshot } from '#test/support/kubectlTables';
import { temporaryFolder } from '#test/support/temporaryFolder';

describe('the command line in the place of etcdctl', function () {
  this.timeout(120_000);
  let etcd: RunningEtcd;
  afterEach(() => etcd.stop());

  /** Returns both streams and the exit code. */
  async function run(command: string, input: string | Buffer = ''): Promise<string> {
    const child = startCommandLine(command.split(' '), { ETCDCTL_ENDPOINTS: etcd.endpoints[0] ?? '' });
    child.stdin.end(input);
    const { stdout, stderr, code } = await ended(child);
    return `${stdout}${stderr}exit ${code}`;
  }

  it('puts from a pipe with a time to live, and lists and revokes the lease', async () => {
    etcd = await startEtcd();
    assert.match(await run('put /a --ttl 1h --dry-run', 'piped'), /DELETED in 60 minutes/);
    assert.match(await run('lease list'), /Leases: 0/);
    assert.match(await run('put /a --ttl 1h --yes', 'piped'), /exit 0$/);
    assert.match(await run('put /a --yes'), /pipe that is not empty.*exit 2$/s);
    assert.equal(await etcd.etcdctl(['get', '/a']), '/a\npiped\n');
    const id = /([\da-f]{10,16}) .*\/a/.exec(await run('lease list'))?.[1];
    assert.match(await run(`lease revoke ${id}`), /delete 1 key.*exit 2$/s);
    assert.match(await run(`lease revoke ${id} --yes`), /exit 0$/);
    assert.equal(await etcd.etcdctl(['get', '/a']), '');
  });

  it('decodes a value with or without the lines of etcdctl, and marks one that is truncated', async () => {
    etcd = await startEtcd();
    const key = '/registry/pods/default/crashing';
    const { bytes } = await runCommandLine(['get', key, '-o', 'raw', '--snapshot', recordedSnapshot]);
    const decoded = await run('decode', bytes);
    assert.match(decoded, /kind: Pod.*CrashLoopBackOff.*exit 0$/s);
    for (const before of ['', `${key}\n`]) {
      assert.equal(await run('decode', Buffer.concat([Buffer.from(before), bytes, Buffer.from('\n')])), decoded);
    }
    assert.match(await run('decode', bytes.subarray(0, 200)), /not a whole object.*exit [12]$/s);
    await etcd.etcdctl(['put', key, 'k8s:enc:aescbc:v1:key1:0123']);
    assert.match(await run('get pods -A -l app=web'), /crashing +<encrypted>.*Not readable/s);
  });

  it('decodes the JSON of etcdctl and a hex dump, and refuses what a terminal has changed', async () => {
    etcd = await startEtcd();
    const key = '/registry/pods/default/crashing';
    const { bytes } = await runCommandLine(['get', key, '-o', 'raw', '--snapshot', recordedSnapshot]);
    const store = await openEtcd({ endpoints: etcd.endpoints });
    await store.put(Buffer.from(key), bytes).finally(() => store.close());
    await etcd.etcdctl(['put', '/text', 'plain']);
    const json = Buffer.from(await etcd.etcdctl(['get', '--prefix', '/', '-w', 'json']));
    assert.match(await run('decode', json), /^# \/registry\/pods.*kind: Pod.*\n---\n# \/text\n.*plain.*exit 0$/s);
    const [pod, text] = JSON.parse((await run('decode -o json', json)).replace(/exit 0$/, ''));
    assert.deepEqual([pod.key, pod.value.kind, text.key], [key, 'Pod', '/text']);
    assert.match(
      await run('decode', Buffer.from(await etcd.etcdctl(['get', '/none', '-w', 'json']))),
      /no keys.*exit [12]$/s,
    );

    const dump = [
      `00000000  ${'61 '.repeat(8)} ${'61 '.repeat(8)} |${'a'.repeat(16)}|`,
      '*',
      '00000030  62   |b|',
      '00000031',
    ];
    assert.match(await run('decode', Buffer.from(dump.join('\r\n'))), /(?<!a)a{48}b.*exit 0$/s);
    const changed = Buffer.from(`${key}\n${bytes.toString('latin1')}\n`.replaceAll('\n', '\r\n'), 'latin1');
    assert.match(await run('decode', changed), /A terminal changes bytes.*exit [12]$/s);
    assert.match(await run('decode', changed.subarray(key.length + 2)), /A terminal changes bytes.*exit [12]$/s);
  });

  it('blames no terminal for a value that is cut off, or that names no kind', async () => {
    const key = '/registry/pods/default/crashing';
    const { bytes } = await runCommandLine(['get', key, '-o', 'raw', '--snapshot', recordedSnapshot]);
    const withoutKind = Buffer.from('k8s\0\n\x04\n\0\x12\0\x12\x07\n\x05ADDED', 'latin1');
    const withoutEnvelope = Buffer.from('\n\x05\n\x03web\x10\x01', 'latin1');
    const cases = [
      [bytes.subarray(0, 200), /it is cut off, corrupted/],
      [withoutKind, /names no kind/],
      [withoutEnvelope, /names no kind/],
    ] as const;
    for (const [value, message] of cases) {
      const answer = await run('decode -o json', value);
      assert.match(answer, message);
      assert.match(answer, /exit 1$/);
      assert.doesNotMatch(answer, /terminal/);
    }
  });

  it('names a field that Kubernetes 1.38 has added, and says that its JSON lacks a field of a later release', async () => {
    const pod = (tag: string) =>
      Buffer.from(`k8s\0\n\t\n\x02v1\x12\x03Pod\x12\x10\n\x05\n\x03web\x12\x07${tag}\x04blue`, 'latin1');
    assert.match(await run('decode -o json', pod('\xea\x02')), /"podNetwork": "blue"/);
    assert.match(await run('decode -o json', pod('\xfa\x7f')), /spec.*2047|2047.*spec/);
  });

  it('names each directory that the deletion of a prefix reaches, and asks for more than --yes @slow', async () => {
    etcd = await startEtcd();
    for (const key of [...Array.from({ length: 12 }, (_, index) => `/s/db/k${index}`), '/s/db2/k']) {
      await etcd.etcdctl(['put', key, 'v']);
    }
    const ask = async (prefix: string) => (await run(`delete ${prefix} --prefix`)).replaceAll(/\s+/g, ' ');
    assert.match(await ask('/s/db'), /12 keys in '\/s\/db\/', 1 key in '\/s\/db2\/'\. Did you mean '\/s\/db\/'\?/);
    assert.doesNotMatch(await ask('/s/db2'), /It reaches/);
    // The prefix is what a script confirms for any deletion of many keys.
    const refusal = await run('delete /s/db --prefix --yes --confirm /s/db');
    assert.match(refusal, /exit 2$/);
    assert.match(await run('get /s/ --prefix --count-only'), /^13\b/);
    const [confirmation] = /--confirm=[\w.:,/-]+/.exec(refusal) ?? [];
    assert.match(await run(`delete /s/db --prefix --yes ${confirmation}`), /Deleted 13 keys.*exit 0$/s);
  });

  it('reads without a quorum, and says that it can be stale', async () => {
    etcd = await startEtcd({ members: 3 });
    await etcd.etcdctl(['put', '/a', 'kept']);
    await run('get /a');
    await Promise.all(etcd.members.slice(1).map(member => member.kill()));
    assert.match(await run('get /a'), /--consistency s.*exit 2$/s);
    assert.match(await run('get /a --consistency s'), /kept.*Possibly stale.*exit 0$/s);
    assert.match(await run('list / --consistency s'), /\/a.*Possibly stale.*exit 0$/s);
    assert.match(await run('put /a b --consistency s --yes'), /only for commands that read/);
  });

  it('takes DER and a server name, and never skips the verification', async () => {
    etcd = await startEtcd({ tls: 'mutual', serverCertificate: ({ wrongHostServer }) => wrongHostServer });
    const { ca, client } = etcd.certificates ?? assert.fail();
    const folder = temporaryFolder();
    await writeFile(join(folder, 'cacert'), new X509Certificate(ca).raw);
    await writeFile(join(folder, 'cert'), new X509Certificate(client.certificate).raw);
    await writeFile(join(folder, 'key'), createPrivateKey(client.key).export({ format: 'der', type: 'pkcs8' }));
    const command = `lease list ${['cacert', 'cert', 'key'].map(name => `--${name}=${join(folder, name)}`).join(' ')}`;
    assert.match(await run(command), /--tls-server-name.*exit 2$/s);
    assert.match(await run(`${command} --insecure-skip-tls-verify`), /always verifies.*exit 2$/s);
    assert.match(await run(`${command} --tls-server-name elsewhere.example`), /exit 0$/);
  });

  it('deletes users and roles, unless that locks the user out', async () => {
    etcd = await startEtcd({ auth: { rootPassword: 'a' } });
    for (const command of ['user add admin:b', 'user grant-role admin root', 'user add old:c', 'role add unused']) {
      await etcd.etcdctl(command.split(' '));
    }
    const remove = (what: string) => run(`access delete-${what} --user admin:b --yes`);
    assert.match(await remove('user admin'), /lock you out/);
    assert.match(await remove('user root'), /requires the user root/);
    assert.match(await remove('role root'), /requires the user root/);
    await remove('user old');
    await remove('role unused');
    assert.equal(await etcd.etcdctl(['user', 'list']), 'admin\nroot\n');
    assert.doesNotMatch(await etcd.etcdctl(['role', 'list']), /unused/);
  });
});
