import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmod, cp, mkdtemp, readdir, stat, writeFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { delimiter, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { parseXml } from '@rgrove/parse-xml';
import { parse, parseAllDocuments } from 'yaml';
import { type CapabilityName, capabilities } from '#capabilities/index';
import { bytesFromText } from '#core/base/bytes';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { countKeys } from '#core/keyspace/countKeys';
import { readKey } from '#core/keyspace/readKey';
import { openFileSource } from '#sources/openFileSource';
import {
  commandLinePath,
  type Environment,
  ended,
  plainEnvironment,
  runCommandLine,
  startCommandLine,
} from '#test/support/commandLine';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { putStoredKeys, truthFiles } from '#test/support/kubernetesA';
import { putTogether } from '#test/support/putTogether';
import { repositoryRoot } from '#test/support/repositoryRoot';
import { runToAnswer } from '#test/support/runInTest';
import { temporaryFolder } from '#test/support/temporaryFolder';

const incident = (name: string) => join(repositoryRoot, 'test/fixtures/incidents', `${name}.tar.gz`);
const sample = join(repositoryRoot, 'test/fixtures/kubernetes-a/snapshot.db.gz');
const web = '/registry/deployments/shop/web';

describe('the command line', function () {
  this.timeout(120_000);
  let etcd: RunningEtcd;
  let store: EtcdStore;
  let folder: string;
  let variables: Environment;
  const run = (args: readonly string[], more?: Environment) => runCommandLine(args, { ...variables, ...more });
  const stored = async (key: string) => (await readKey(store, bytesFromText(key)))?.value;

  before(async () => {
    folder = temporaryFolder();
    etcd = await startEtcd();
    const [endpoint = ''] = etcd.endpoints;
    variables = { ETCDCTL_ENDPOINTS: endpoint };
    store = await openEtcd({ endpoints: etcd.endpoints });
    await putStoredKeys(store);
  });
  after(async () => {
    store?.close();
    await etcd?.stop();
  });

  it('prints an object as the API server returns it', async () => {
    const { items } = truthFiles().get('deployments.apps.json') as { items: { metadata: Record<string, unknown> }[] };
    const expected = items.find(({ metadata }) => metadata.name === 'web') ?? assert.fail();
    const { managedFields: _, resourceVersion: _version, ...metadata } = expected.metadata;
    const { code, stdout } = await run(['get', web]);
    const { revision: resourceVersion } = JSON.parse((await run(['get', web, '-o', 'record'])).stdout);
    const object = { ...expected, metadata: { ...metadata, resourceVersion } };
    assert.deepEqual([code, parse(stdout)], [0, object]);
    for (const [format, read] of [
      ['json', JSON.parse],
      ['yaml', (text: string) => parse(text)],
    ] as const) {
      assert.deepEqual(read((await run(['get', 'deploy', 'web', '-n', 'shop', '-o', format])).stdout), object);
      const list = read((await run(['get', 'deploy', '-A', '-o', format])).stdout);
      assert.deepEqual([list.kind, list.items.length], ['List', items.length]);
      assert.ok(list.items.some((each: unknown) => isDeepStrictEqual(each, object)));
    }
  });

  it('ends with 1 for a missing key and a failed check, and with 2 for an error @slow', async () => {
    const cases: readonly (readonly [number, RegExp, ...string[]])[] = [
      [1, /^'\/missing' does not exist\.$/m, 'get', '/missing'],
      [1, /Nothing was found\s+Only the names of keys/, 'search', 'no-such-name'],
      [1, /Nothing was found.*\s+Only a field with a string/, 'search', 'spec.replcas > 1', '--in=fields'],
      [1, /namespace sohp does not exist/, 'search', 'kind = Pod', '--in=fields', '-n', 'sohp'],
      [1, /Did you mean "deployments -n shop"/, 'search', 'deploymnets', '-n', 'shop'],
      [1, /Did you mean "-A deployments web"/, 'search', '--', '-A deploymnt web'],
      [1, /Did you mean \/registry\/minions\/cp-1\?/, 'put', '/registry/nodes/cp-1', 'a', '--yes'],
      [2, /For an object, use --prefix deploy\/web/, 'changes', 'deploy/web', '-n', 'shop'],
      [0, /payments\/api/, 'changes', '--resource', 'deploy', '-A'],
      [0, /only \/registry\/deployments\/shop\/web/, 'changes', '--prefix', 'deploy/web', '-n', 'shop'],
      [1, /not every write could be checked/, 'changes', '--prefix', '/none', '--snapshot', sample],
      [1, /There is no resource svcs/, 'changes', '--resource', 'svcs', '--snapshot', sample],
      [
        0,
        /revision 627 is compacted.+Filter by namespace.+web/s,
        'changes',
        '--prefix',
        'deploy',
        '-n',
        'shop',
        '--snapshot',
        sample,
      ],
      [0, /cause of: Pod tenant-a\/gated: [^,]+\n/, 'changes', '-n', 'tenant-a', '--snapshot', sample],
      [2, /either the name of one namespace/, 'changes', '-n', 'shop', '-A'],
      [0, /Nothing that matches 'models' was deleted/, 'deleted', 'models'],
      [2, /For Kubernetes, write "ns shop"/, 'delete', 'ns/shop', '--dry-run'],
      [2, /Name an object with --prefix/, 'diff', sample, 'deploy/web'],
      [2, /Neither the source nor the cluster/, 'restore', '/mistyped', '--from', sample],
      [2, /still has objects/, 'delete', 'ns', 'shop', '--dry-run'],
      [0, /If the object was restored/, 'history', 'cm/kube-root-ca.crt', '-n', 'shop', '--snapshot', sample],
      [0, /'deploy\/api' is taken as '\S+payments\/api'/, 'get', 'deploy/api', '--snapshot', sample],
      [0, /Nothing that matches 'cm\/many' was deleted/, 'deleted', 'cm/many', '--snapshot', sample],
      [1, /was deleted. Run history .* get with --at 966/, 'why', 'cm/dead', '--snapshot', sample],
      [1, /was deleted. Run history/, 'blame', 'cm/dead', '--snapshot', sample],
      [0, /To list more, add --limit \d\d?\./, 'changes', '--limit', '1', '--snapshot', sample],
      [1, /\S+deployments\/shop\/web +created/, 'diff', '--since', '1', '--prefix', 'deploy/web', '-n', 'shop'],
      [1, /No key has the prefix '\/none\/'/, 'diff', '--since', '1', '--prefix', '/none/', '-n', 'shop'],
      [0, /deployments\/shop\/web/, 'search', 'replicas', '--in=values', '--prefix', 'deploy/web', '-n', 'shop'],
      [1, /No key matches '\/none\/'/, 'search', 'web', '--prefix', '/none/'],
      [0, /configmaps\/to-be-deleted/, 'deleted', 'ns/to-be-deleted', '--all', '--snapshot', sample],
      [0, /ConfigMap to-be-deleted\/cfg/, 'deleted', '--prefix', 'cm', '-n', 'to-be-deleted', '--snapshot', sample],
      [1, /• 1 created.+'\S+specs\/shop\/web' /s, 'diff', '--since', '1', '--prefix', 'svc/web', '-n', 'shop'],
      [
        1,
        /was found\n +Only the names/,
        'search',
        'zz',
        '--prefix=/registry/configmaps/to-be',
        '--at=967',
        '--snapshot',
        sample,
      ],
      [0, /Found 1 key/, 'search', 'web', '--prefix', 'svc/web', '-n', 'shop'],
      [1, /Did you mean .+ a backup/, 'history', 'deploy/wbe', '-n', 'shop'],
      [1, /does not exist/, 'delete', 'deploy/wbe', '-n', 'shop', '--yes'],
      [1, /Did you mean \S+services\/specs/, 'manifests', '/registry/services/shop/web'],
      [1, /is a prefix, not a key.+etcdscope list \/registry\/pods$/m, 'get', '/registry/pods'],
      [1, /^'\S+' is a prefix, not a key/, 'get', '/registry/pods/'],
      [0, /^\/registry\/pods\/.+\/registry\/apiregistration/s, 'search', 'po', '-o', 'name'],
      [1, /The policy is not met/, 'audit'],
      [1, /cannot read 2 objects/, 'upgrade-check', 'kubernetes', '1.37'],
      [0, /Single member/, 'members'],
      [2, /refused the connection/, 'health', '--endpoints', '127.0.0.1:1'],
      [2, /is encrypted at rest.+--encryption-configuration/, 'get', '/registry/secrets/shop/cbc-opaque'],
      [2, /requires a snapshot or a write-ahead log/, 'wal'],
      [2, /has not reached revision 99,999/, 'changes', '--since', '99999'],
      [2, /ends before it begins/, 'changes', '--since', '20', '--until', '10'],
      [2, /^Revision 5 of \S+snapshot.db.gz was compacted/, 'changes', '--until', '5', '--snapshot', sample],
      [2, /Unknown command 'helth'\. Did you mean this\?\n {2}etcdscope health\n/, 'helth'],
      [1, /'namespaces\/shp' does not exist/, 'diff', '--since', '700', '--namespace', 'shp'],
      [
        1,
        /✕ The database of \S+ is at/,
        'members',
        '--thresholds',
        '{"quotaUse":{"warning":0.00001,"critical":0.00002}}',
      ],
      [1, /Did you mean \/registry\/minions\/cp-1\?/, 'get', '/registry/nodes/cp-1'],
      [0, /^\/registry\/services\/specs\/shop\/web\n$/, 'list', 'svc/web', '-n', 'shop'],
      [0, /No key matches 'ghost'.+An object has the form deploy/, 'watch', 'ghost', '--seconds', '1'],
      [0, /the checks that have passed.*, add --all\.\n/, 'health', '--only', 'operation'],
      [2, /name is empty/, 'delete', 'cm', '', '-n', 'shop', '--prefix', '--yes'],
      [0, /deletes the WHOLE object/, 'delete', 'cm/app-config', '-n', 'shop', '--dry-run'],
      [1, /No key matches/, 'export', 'cm/nothing-like-it', '-n', 'shop'],
      [1, /namespace shpo does not exist/, 'deleted', '-n', 'shpo'],
      [1, /"incomplete": \["Not listed/, 'get', 'secrets', '-A', '-o', 'json'],
      [0, /'jobs' is taken as '\/registry\/jobs\/'/, 'watch', 'jobs', '--seconds', '1'],
      [2, /etcdctl would take two keys as a range/, 'delete', '/a', '/b', '--yes'],
      [2, /is no prefix/, 'delete', 'svc/web', '-n', 'shop', '--prefix', '--yes'],
      [2, /names all objects of a type/, 'delete', 'svc', '-n', 'shop', '--yes'],
      [2, /names no Kubernetes objects/, 'delete', web, '-n', 'payments', '--yes'],
      [2, /one namespace, or -A/, 'delete', 'svc', '-n', '', '--prefix', '--yes'],
      [2, /--system is required. Choose one of: kubeadm/, 'snapshot', 'restore-plan', sample],
      [2, /--limit is not valid/, 'list', '--limit', '0'],
    ];
    for (const [expected, text, ...args] of cases) {
      const { code, stdout, stderr } = await run(args);
      assert.equal(code, expected, args.join(' '));
      assert.match(stdout + stderr, text);
    }
  });

  it('takes a StatefulSet as the API server returns it, with the kind of its claim templates', async () => {
    const { items } = truthFiles().get('statefulsets.apps.json') as { items: { metadata: object; spec: object }[] };
    const { metadata, spec, ...rest } = items[0] ?? assert.fail();
    assert.match(JSON.stringify(spec), /"kind":"PersistentVolumeClaim"/);
    const file = join(folder, 'statefulSet.json');
    const edited = { ...rest, metadata: { ...metadata, resourceVersion: undefined }, spec: { ...spec, replicas: 7 } };
    await writeFile(file, JSON.stringify(edited));
    const { code, stdout } = await run(['put', 'sts/postgres', '-n', 'data-platform', '-f', file, '--dry-run']);
    assert.equal(code, 0, stdout);
    assert.match(stdout, /spec\.replicas \d → 7/);
    assert.doesNotMatch(stdout, /volumeClaimTemplates/);
  });

  it('reports errors as JSON if JSON was asked for', async () => {
    const codes = [];
    for (const args of [
      ['get', '/missing', '-o', 'json'],
      ['get', '-w', 'json'],
    ]) {
      const { stdout, stderr } = await run(args);
      codes.push([stdout, JSON.parse(stderr).error.code]);
    }
    assert.deepEqual(codes, [
      ['', 'key.notFound'],
      ['', 'usage'],
    ]);
  });

  it("prints the capability's own result as JSON @slow", async () => {
    const path = join(folder, 'member');
    execFileSync('tar', ['-xzf', incident('bad-rollout'), '-C', folder]);
    const opened = await openFileSource(path);
    const cases: readonly (readonly [CapabilityName, object, ...string[]])[] = [
      ['list', { prefix: '/registry/' }, '/registry/'],
      ['search', { text: '1.9.0', in: 'values' }, '1.9.0', '--in', 'values'],
      ['history', { key: web }, web],
      ['deleted', {}],
      ['diff', { since: '500' }, '--since', '500'],
      ['wal', {}],
    ];
    for (const [name, input, ...args] of cases) {
      const capability = await capabilities[name]();
      const answer = await runToAnswer(capability, opened, input);
      const { stdout } = await run([name, ...args, '--wal', path, '-o', 'json']);
      assert.equal(stdout, answer.write('json'), name);
    }
    await opened.close();
  });

  it('keeps keys and values that are not text, through put, get, export and import @slow', async () => {
    const key = Buffer.from('/bytes/\xff\x00\\', 'latin1');
    const value = Buffer.from(Array.from({ length: 256 }, (_, byte) => byte));
    const valueFile = join(folder, 'value');
    const exported = join(folder, 'keys.jsonl');
    await writeFile(valueFile, value);
    await run(['put', '/bytes/\\xff\\x00\\\\', '--file', valueFile, '--yes']);
    const listed = (await run(['list', '/bytes/'])).stdout.trimEnd();
    assert.deepEqual((await run(['get', listed, '-o', 'raw'])).bytes, value);
    await run(['export', '/bytes/', '--out', exported]);
    assert.equal((await stat(exported)).mode & 0o077, 0);
    await store.delete(key);
    assert.equal((await run(['import', exported, '--yes'])).code, 0);
    assert.deepEqual(Buffer.from((await readKey(store, key))?.value ?? []), value);
  });

  it('changes nothing without --yes, and nothing of production without its name @slow', async () => {
    await store.put(bytesFromText('/app/a'), bytesFromText('1'));
    const settings = join(folder, 'settings.json');
    const entry = (name: string, mark: string) =>
      `{ "name": "${name}", "endpoints": ["${etcd.endpoints[0]}"], "${mark}": true },`;
    const safe = join(folder, 'safe.json');
    await writeFile(settings, `{ // comment\n "etcdscope.connections": [${entry('Live', 'production')}] }`);
    await writeFile(
      safe,
      `{ "etcdscope.connections": [${entry('Other', 'connectOnStart')} ${entry('Safe', 'readOnly')}] }`,
    );
    const otherName = etcd.endpoints[0]?.replace('127.0.0.1', 'localhost') ?? '';
    const cases: readonly (readonly [number, RegExp, ...string[]])[] = [
      [2, /Delete[\s\S]+Nothing was changed.+--yes$/m],
      [0, /Nothing was changed/, '--yes', '--dry-run'],
      [2, /--yes --confirm=Live/, '--yes', '--settings', settings, '-c', 'Live'],
      [2, /--yes --confirm=Live/, '--yes', '--settings', settings, '--confirm', 'wrong'],
      [2, /read-only/, '--yes', '--settings', safe, '-c', 'safe'],
      [2, /read-only/, '--yes', '--settings', safe, '--endpoints', otherName],
    ];
    for (const [expected, text, ...args] of cases) {
      const { code, stdout, stderr } = await run(['delete', '/app/a', ...args]);
      assert.match(stdout + stderr, text);
      assert.deepEqual([code, (await stored('/app/a'))?.length], [expected, 1]);
    }
    const { code, stdout } = await run([
      'delete',
      '/app/a',
      '--yes',
      '--settings',
      settings,
      '--confirm',
      'Live',
      '-o',
      'json',
    ]);
    assert.deepEqual([code, JSON.parse(stdout).outcome.level, await stored('/app/a')], [0, 'good', undefined]);
    assert.match(
      (await run(['connections', '--settings', settings])).stdout,
      /live +Live +\S+ +production, not for agents/,
    );
  });

  it('wraps at 80 columns, and has colors only if they are wanted', async () => {
    const narrow = await run(['health'], { COLUMNS: '80', FORCE_COLOR: '1', NO_COLOR: '1' });
    // Commands are not wrapped.
    const long = narrow.stdout.split('\n').filter(line => line.length > 80 && !/^ {6}\S/.test(line));
    assert.deepEqual([long, narrow.stdout.includes('\x1b'), narrow.stderr], [[], false, '']);
    assert.ok((await run(['members'], { FORCE_COLOR: '1' })).stdout.includes('\x1b['));
    assert.deepEqual(
      (await run(['--help'])).stdout.split('\n').filter(line => line.length > 80),
      [],
    );
  });

  it('writes JUnit for pipelines', async () => {
    const { code, stdout } = await run(['upgrade-check', 'kubernetes', '1.37', '-o', 'junit']);
    assert.deepEqual(
      [code, { ...parseXml(stdout).root?.attributes }],
      [1, { name: 'etcdscope', tests: '3', failures: '2' }],
    );
  });

  it('ends quietly if its reader has gone', async () => {
    const child = startCommandLine(['export'], variables);
    await once(child.stdout, 'data');
    child.stdout.destroy();
    const { code, stderr } = await ended(child);
    assert.deepEqual([code, stderr], [0, '']);
  });

  it('prints writes until Ctrl+C, without the values of secrets', async () => {
    const { revision } = await store.put(bytesFromText('/watched/db-password'), bytesFromText('first'));
    await store.put(bytesFromText('/watched/db-password'), bytesFromText('second'));
    const child = startCommandLine(['watch', '/watched/', '--since', String(revision)], variables);
    const result = ended(child);
    await once(child.stdout, 'data');
    child.kill('SIGINT');
    const { code, stdout } = await result;
    assert.deepEqual([code, stdout], [0, `-\t${revision + 1n}\tput\t/watched/db-password\t\tnew value\n`]);
  });

  it('does not name the manager of an earlier write as the writer of a restored object', async () => {
    const managedFields = [{ manager: 'kubectl-patch', operation: 'Update', time: '2026-01-01T00:00:00Z' }];
    const value = bytesFromText(JSON.stringify({ apiVersion: 'v1', kind: 'Widget', metadata: { managedFields } }));
    const result = ended(startCommandLine(['watch', '/restored/', '--limit', '1'], variables));
    // Nothing shows when the watch has begun.
    let isOver = false;
    for (let index = 0; !isOver; index++) {
      await store.put(bytesFromText(`/restored/${index}`), value);
      isOver = await Promise.race([result.then(() => true), sleep(200, false)]);
    }
    assert.match((await result).stdout, /\tnot recorded\tnew Widget/);
  });

  it('leaves no file after Ctrl+C while a cluster does not answer', async () => {
    const target = await mkdtemp(join(folder, 'interrupted-'));
    const silent = createServer(socket => socket.on('error', () => undefined).resume()).listen(0, '127.0.0.1');
    await once(silent, 'listening');
    const endpoint = `127.0.0.1:${(silent.address() as { port: number }).port}`;
    const child = startCommandLine(['snapshot', 'save', join(target, 'a.db'), '--endpoints', endpoint]);
    const result = ended(child);
    await once(silent, 'connection');
    child.kill('SIGINT');
    const { code } = await result;
    silent.close();
    assert.deepEqual([code, await readdir(target)], [130, []]);
  });

  it('completes commands, options and keys in bash', async () => {
    const program = join(folder, 'etcdscope');
    await writeFile(program, `#!/bin/sh\nexec '${process.execPath}' '${commandLinePath}' "$@"\n`);
    await chmod(program, 0o700);
    await store.put(bytesFromText('/registry/deployments/shop/w$(id)'), bytesFromText('{}'));
    const lines = [
      'snapshot st',
      'get --show-m',
      'get -o ya',
      'get /registry/deploy',
      'history /registry/deployments/shop/w',
    ];
    const script = lines.map(
      line => `COMP_LINE='etcdscope ${line}'; COMP_POINT=\${#COMP_LINE}; _etcdscope; echo "\${COMPREPLY[*]}"`,
    );
    const env = plainEnvironment({ ...variables, PATH: `${folder}${delimiter}${process.env.PATH}` });
    const { stdout } = await ended(
      spawn('bash', ['-c', ['eval "$(etcdscope completion bash)"', ...script].join('\n')], { env }),
    );
    await store.delete(bytesFromText('/registry/deployments/shop/w$(id)'));
    assert.deepEqual(stdout.trimEnd().split('\n'), [
      'status',
      '--show-managed-fields',
      'yaml',
      '/registry/deployments/',
      web,
    ]);
  });

  it('finds a namespace that disappeared, and prints its objects as they were @slow', async () => {
    const log = ['--wal', incident('namespace-deleted')];
    const { stdout } = await run(['wal', ...log]);
    assert.match(stdout, /Namespace 'payments' was deleted \(2026-12-22 08:53:\d\d–08:53:\d\d/);
    assert.match(stdout, /was requested at 2026-12-22 08:53:14 UTC/);
    assert.match(
      (await run(['manifests', '--namespace', 'payments', '--at', '560', ...log])).stderr,
      /already being deleted/,
    );
    assert.match(
      (await run(['diff', '--since', '5m', ...log])).stderr,
      /^5m is counted back from the end of the file, 2026-12-22 08:53/,
    );
    const [, advised = ''] = /etcdscope (manifests .+) SOURCE/.exec(stdout) ?? [];
    for (const args of [advised.split(' '), ['manifests', '--namespace', 'payments', '--at', '2026-12-22T08:53:10Z']]) {
      const objects = parseAllDocuments((await run([...args, '--include-secrets', ...log])).stdout).map(each =>
        each.toJS(),
      );
      const count = (kind: string) => objects.filter(each => each.kind === kind).length;
      assert.deepEqual(['Namespace', 'Deployment', 'Secret', 'Pod'].map(count), [1, 1, 6, 0]);
      assert.ok(objects.every(({ metadata }) => metadata.deletionTimestamp === undefined));
    }
    const { stderr } = await run(['get', web, '--at', '2026-12-22T08:00:00Z', ...log]);
    const [, first] = /does not reach back.+2026-12-22 (08:5[23]:\d\d)/.exec(stderr) ?? assert.fail(stderr);
    // The time that it names can be asked for. It has whole seconds.
    const at = new Date(Date.parse(`2026-12-22T${first}Z`) + 1000).toISOString();
    assert.equal((await run(['get', web, '--at', at, ...log])).code, 0);
  });

  it('restores from a snapshot and a log together @slow', async () => {
    const [endpoint = ''] = etcd.endpoints;
    const backup = join(folder, 'night.db');
    const copy = join(folder, 'night');
    assert.equal((await run(['snapshot', 'save', backup])).code, 0);
    await putTogether(
      endpoint,
      ['a', 'b'].map(name => ({ key: `/night/${name}`, value: bytesFromText(name) })),
    );
    await store.deletePrefix(bytesFromText('/night/'));
    await store.put(bytesFromText('/later'), bytesFromText(''));
    await cp(join(etcd.members[0]?.dataDirectory ?? '', 'member/wal'), copy, { recursive: true });
    assert.match((await run(['diff', backup])).stdout, /^• 1 created$/m);
    const { code, stdout } = await run(['restore', '/night/', '--prefix', '--from', copy, '--from', backup, '--yes']);
    assert.deepEqual([code, await countKeys(store, bytesFromText('/night/'))], [0, 2], stdout);
  });

  it("takes etcdctl's certificates and user @slow", async () => {
    const secured = await startEtcd({ tls: 'mutual', auth: { rootPassword: 'pass:word' } });
    try {
      const { ca, client } = secured.certificates ?? assert.fail();
      const files = { cacert: ca, cert: client.certificate, key: client.key };
      const options = ['list', '--endpoints', secured.endpoints[0] ?? ''];
      assert.match((await run(options)).stderr, /--cacert\.$/m);
      for (const [name, content] of Object.entries(files)) {
        await writeFile(join(folder, name), content);
        options.push(`--${name}`, join(folder, name));
      }
      assert.match((await run([...options, '--user', 'root'])).stderr, /Set ETCDCTL_PASSWORD/);
      const settings = join(folder, 'other.json');
      await writeFile(
        settings,
        JSON.stringify({ 'etcdscope.connections': [{ name: 'other', endpoints: etcd.endpoints, username: 'root' }] }),
      );
      const compared = await run(['diff', 'other', ...options.slice(1), '--settings', settings], {
        ETCDCTL_USER: 'root:pass:word',
      });
      assert.match(compared.stderr, /^'other' requires the password of root/m);
      assert.equal((await run(options, { ETCDCTL_USER: 'root:pass:word' })).code, 0);
    } finally {
      await secured.stop();
    }
  });
});
