/**
 * Runs the commands that a cause leaves incomplete, in every format. Each must exit with 1 and say why: in the field
 * `incomplete` of JSON and JSON Lines, in the text of a report, and otherwise on standard error.
 */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type CapabilityName, capabilities, capabilityNames } from '#capabilities/index';
import { outputsOf } from '#cli/capabilityCommand';
import { bytesFromText, concatBytes } from '#core/base/bytes';
import { batchesOf } from '#core/base/collections';
import { compressedPrefix } from '#core/values/atRestLabel';
import { type Ended, runCommandLine } from '#test/support/commandLine';
import { withoutPagesOf } from '#test/support/etcd/damagedFiles';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { withMcpServer } from '#test/support/mcpClient';
import { protobufPod } from '#test/support/newerObjects';
import { type Put, putTogether } from '#test/support/putTogether';
import { startTcpProxy } from '#test/support/tcpProxy';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { undoAtEnd } from '#test/support/undoAtEnd';

const pod = '/registry/pods/shop/web';
const templates: Readonly<Record<string, string>> = { jsonpath: '={.kind}', 'custom-columns': '=KIND:.kind' };
const jsonFormats = ['json', 'jsonl', 'record', 'etcdctl-json'];
const documentFormats = ['markdown', 'html', 'junit'];

/** A command line, and the formats that the cause does not affect, because they have only names or stored bytes. */
type Call = readonly [line: string, unaffected?: readonly string[]];

const undecoded = ['raw', 'record', 'name', 'fields'];
const decodingCalls: readonly Call[] = [
  [`get ${pod}`, undecoded],
  ['get pods -n shop', undecoded],
  ['get /registry/pods/ --prefix', [...undecoded, 'json', 'etcdctl-json']],
  ['export /registry/pods/', ['json', 'jsonl', 'script', 'table', ...documentFormats]],
  ['manifests /registry/'],
  [`blame ${pod}`],
  [`why ${pod}`],
  ['changes'],
];

const readingCalls: readonly Call[] = [
  ['get cm -A'],
  ['get / --prefix'],
  ['list /'],
  ['search missing'],
  ['search missing --in values'],
  ['changes'],
  [`why ${pod}`],
  ['deleted'],
  ['diff --since 2'],
  ['space'],
  ['leftovers'],
  ['locks'],
  ['audit'],
  ['upgrade-check kubernetes 1.34'],
  ['export /'],
  ['manifests /registry/'],
];

function jsonObject(kind: string, name: string, namespace?: string): Uint8Array {
  return bytesFromText(JSON.stringify({ apiVersion: 'v1', kind, metadata: { name, namespace, uid: `uid-${name}` } }));
}

function listConfigMaps(count: number): readonly Put[] {
  return Array.from({ length: count }, (_, index) => `bulk-${String(index).padStart(5, '0')}`).map(name => ({
    key: `/registry/configmaps/shop/${name}`,
    value: jsonObject('ConfigMap', name, 'shop'),
  }));
}

async function putAll({ endpoints: [endpoint = ''] }: RunningEtcd, puts: readonly Put[]): Promise<void> {
  for (const batch of batchesOf(puts, { maxItems: 128, maxSize: 0, sizeOf: () => 0 })) {
    await putTogether(endpoint, batch);
  }
}

/** Starts a cluster with a namespace, a ConfigMap and a Pod, which ends with the test. */
async function startCluster(podValue = protobufPod('shop', 'web')): Promise<RunningEtcd> {
  const etcd = await startEtcd();
  undoAtEnd(() => etcd.stop());
  await putAll(etcd, [
    { key: '/registry/namespaces/shop', value: jsonObject('Namespace', 'shop') },
    { key: '/registry/configmaps/shop/settings', value: jsonObject('ConfigMap', 'settings', 'shop') },
  ]);
  await putAll(etcd, [{ key: pod, value: podValue }]);
  return etcd;
}

function readIncomplete(format: string, stdout: string): string {
  const isLines = format === 'jsonl' || /^\{.*\}\n\{/.test(stdout);
  const documents = isLines ? stdout.split('\n').filter(Boolean) : [stdout || '{}'];
  return documents.flatMap(text => JSON.parse(text).incomplete ?? []).join(' ');
}

/** Returns what is wrong with the output of an incomplete answer; undefined if nothing is. */
function judgeIncomplete(reason: RegExp) {
  return (format: string, { code, stdout, stderr }: Ended): string | undefined => {
    let place = stdout + stderr;
    if (jsonFormats.includes(format)) {
      place = readIncomplete(format, stdout);
    } else if (documentFormats.includes(format)) {
      place = stdout;
    }
    if (code !== 1) {
      return `exits with ${code}`;
    }
    return reason.test(place.replaceAll(/\s+/g, ' ')) ? undefined : `does not say why: ${stderr.slice(0, 200)}`;
  };
}

async function listFormats(line: string): Promise<readonly string[]> {
  const name = capabilityNames.find(each => `${line} `.startsWith(`${each} `)) as CapabilityName;
  return outputsOf(await capabilities[name]());
}

/** @param run Returns undefined if the cause has not occurred in that run. */
async function checkCalls(
  calls: readonly Call[],
  run: (words: readonly string[]) => Promise<Ended | undefined>,
  judge: (format: string, ended: Ended) => string | undefined,
): Promise<void> {
  const faults: string[] = [];
  let cases = 0;
  for (const [line, unaffected = []] of calls) {
    const before = cases;
    for (const format of (await listFormats(line)).filter(each => !unaffected.includes(each))) {
      const ended = await run([...line.split(' '), '-o', format + (templates[format] ?? '')]);
      // The format does not fit the selection, or the command refuses to answer in part.
      if (!ended || (ended.code === 2 && !ended.stdout)) {
        continue;
      }
      cases++;
      const fault = judge(format, ended);
      if (fault) {
        faults.push(`${line} -o ${format} ${fault}`);
      }
    }
    if (cases === before) {
      faults.push(`${line} has never answered`);
    }
  }
  console.log(`${cases - faults.length} of ${cases} cases are right.`);
  assert.equal(faults.length, 0, faults.join('\n'));
}

function runOn({ endpoints }: RunningEtcd, ...options: readonly string[]) {
  return (words: readonly string[]) => runCommandLine([...words, `--endpoints=${endpoints}`, ...options]);
}

describe('an incomplete answer in every command and format @slow', function () {
  this.timeout(240_000);

  it('says that pages of a snapshot are corrupted', async () => {
    const etcd = await startCluster();
    await putAll(etcd, listConfigMaps(400));
    const file = join(temporaryFolder(), 'pages.db');
    await etcd.etcdctl(['snapshot', 'save', file]);
    await writeFile(file, withoutPagesOf('shop/bulk-00200', await readFile(file)));
    const calls: readonly Call[] = [...readingCalls, [`get ${pod}`], [`history ${pod}`], [`blame ${pod}`]];
    const run = (words: readonly string[]) => runCommandLine([...words, '--snapshot', file]);
    await checkCalls(calls, run, judgeIncomplete(/pages are corrupted/));
  });

  it('says that the user cannot read all keys', async () => {
    const etcd = await startCluster();
    for (const command of [
      'user add root:root',
      'user grant-role root root',
      'user add reader:reader',
      'role add reader',
      'role grant-permission reader read /registry/configmaps/shop/ --prefix',
      'user grant-role reader reader',
      'auth enable',
    ]) {
      await etcd.etcdctl(command.split(' '));
    }
    // These refuse to answer in part.
    const answering = readingCalls.filter(([line]) => !/^(changes|why|audit)/.test(line));
    // Each login takes long, and the test of a snapshot has these formats.
    const calls = answering.map(([line]): Call => [line, ['yaml', ...documentFormats]]);
    const run = runOn(etcd, '--user=reader:reader');
    await checkCalls(
      [...calls, ['watch / --seconds 1', ['html', 'yaml']]],
      run,
      judgeIncomplete(/can read only a part/),
    );
  });

  it('says that an object is encrypted', async () => {
    const etcd = await startCluster(bytesFromText(`k8s:enc:aescbc:v1:key1:${'0'.repeat(32)}`));
    const calls: readonly Call[] = [...decodingCalls, ['search missing --in values'], ['leftovers']];
    await checkCalls(calls, runOn(etcd), judgeIncomplete(/crypt|cannot be read/i));
  });

  it('says that a compressed object cannot be unpacked', async () => {
    const etcd = await startCluster(concatBytes(compressedPrefix, bytesFromText('unknown format')));
    const calls: readonly Call[] = [...decodingCalls, ['search missing --in values']];
    await checkCalls(calls, runOn(etcd), judgeIncomplete(/corrupted|cannot be (decoded|read)/));
  });

  it('says that an object is corrupted', async () => {
    const etcd = await startCluster(protobufPod('shop', 'web').subarray(0, -4));
    await checkCalls(decodingCalls, runOn(etcd), judgeIncomplete(/corrupted|cannot be (decoded|read)/));
  });

  it('says that a compaction has moved the reading to a later revision', async () => {
    const etcd = await startCluster();
    await putAll(etcd, listConfigMaps(12_000));
    const proxy = await startTcpProxy(Number(new URL(etcd.endpoints[0] ?? '').port));
    undoAtEnd(() => proxy.close());
    const etcdctl = (...words: readonly string[]) =>
      execFileSync(etcd.binaries.etcdctl, [`--endpoints=${etcd.endpoints}`, ...words], { encoding: 'utf8' });
    let hasCompacted = false;
    // Only the request for a later page has the name of one of these keys.
    proxy.refuse(request => {
      if (!hasCompacted && request.includes('/bulk-')) {
        hasCompacted = true;
        etcdctl('compact', String(JSON.parse(etcdctl('put', '/clock', 'tick', '-w', 'json')).header.revision));
      }
      return false;
    });
    const run = async (words: readonly string[]) => {
      hasCompacted = false;
      const ended = await runCommandLine([...words, `--endpoints=127.0.0.1:${proxy.port}`]);
      return hasCompacted ? ended : undefined;
    };
    const calls: readonly Call[] = [
      // A listing reads its first 10,000 names again after a compaction, so nothing is missing of those.
      ['get cm -n shop', ['name', 'jsonpath', 'yaml', 'etcdctl-json', ...documentFormats]],
      ['get /registry/configmaps/ --prefix'],
      ['list /registry/ --recursive', ['wide', 'table', 'json', 'yaml', ...documentFormats]],
      ['search missing', documentFormats],
      ['search missing --in values', documentFormats],
      ['space', documentFormats],
      ['leftovers', documentFormats],
      ['upgrade-check kubernetes 1.34', documentFormats],
      ['export /registry/'],
    ];
    await checkCalls(calls, run, judgeIncomplete(/compacted/));
  });

  it('says that a limit was reached', async () => {
    const etcd = await startCluster();
    const directories = Array.from({ length: 1100 }, (_, index) => `/apps/${index}/secrets/a/b`);
    await putAll(
      etcd,
      directories.map(key => ({ key, value: bytesFromText('text') })),
    );
    for (let count = 0; count < 60; count++) {
      await putAll(etcd, [{ key: '/counter', value: bytesFromText(JSON.stringify({ count })) }]);
    }
    const calls: readonly Call[] = [
      ['leftovers'],
      ['upgrade-check kubernetes 1.34'],
      ['blame /counter --field count'],
      ['watch /apps/ --since 1 --seconds 1', ['text', 'jsonl', 'html', 'yaml']],
    ];
    await checkCalls(calls, runOn(etcd), judgeIncomplete(/API servers|were not read|Only the first/));
  });

  it('says that a member could not be asked', async () => {
    const etcd = await startEtcd({ members: 3 });
    undoAtEnd(() => etcd.stop());
    await putAll(etcd, listConfigMaps(1));
    await etcd.members[2]?.kill();
    await checkCalls([['space']], runOn(etcd), judgeIncomplete(/could not be asked/));
  });
});

describe('fields that etcdscope cannot name @slow', function () {
  this.timeout(240_000);
  const place = /field 900 in spec/;

  async function startNewerCluster(): Promise<RunningEtcd> {
    const etcd = await startCluster(protobufPod('shop', 'web', 'blue'));
    await putAll(etcd, [{ key: pod, value: protobufPod('shop', 'web', 'green') }]);
    return etcd;
  }

  it('are reported on standard error in every command and format, which is no failure', async () => {
    const calls: readonly Call[] = [
      [`get ${pod}`, [...undecoded, 'wide']],
      ['get pods -n shop', [...undecoded, 'value', 'wide', 'table', ...documentFormats]],
      ['get /registry/pods/ --prefix', [...undecoded, 'json', 'etcdctl-json']],
      ['export /registry/pods/', ['json', 'jsonl', 'script', 'table', ...documentFormats]],
      ['manifests /registry/'],
      ['search nginx --in values', ['name']],
      ['search spec.containers.image=nginx --in fields', ['name']],
      [`history ${pod}`],
      ['history /registry/ --all'],
      [`blame ${pod}`],
      [`why ${pod}`],
      ['changes --since 3'],
      ['watch /registry/ --since 1 --seconds 1', ['html', 'yaml']],
    ];
    const run = runOn(await startNewerCluster());
    const judge =
      (expected: number) =>
      (_format: string, { code, stderr }: Ended) =>
        code === expected && place.test(stderr) ? undefined : `exits with ${code}: ${stderr.slice(0, 200)}`;
    const checks = await Promise.allSettled([
      checkCalls(calls, run, judge(0)),
      // These exit with 1 for a difference, and if nothing was found.
      checkCalls([['diff --since 3'], ['search spec.color=green --in fields']], run, judge(1)),
    ]);
    assert.deepEqual(
      checks.flatMap(check => (check.status === 'rejected' ? [check.reason.message] : [])),
      [],
    );
  });

  it('are reported by decode, also for a kind that is unknown', async () => {
    const file = join(temporaryFolder(), 'value');
    for (const [kind, expected] of [
      ['Pod', place],
      ['Future', /field 2 of the Future/],
    ] as const) {
      await writeFile(file, protobufPod('shop', 'web', 'blue', kind));
      for (const format of ['json', 'yaml']) {
        const { code, stderr } = await runCommandLine(['decode', file, '-o', format]);
        assert.equal(code, 0);
        assert.match(stderr, expected);
      }
    }
  });

  it('take one line for many objects, and none if there are no such fields', async () => {
    const etcd = await startCluster();
    const run = runOn(etcd);
    assert.equal((await run(['get', 'pods', '-A', '-o', 'json'])).stderr, '');
    const names = Array.from({ length: 300 }, (_, index) => `web-${index}`);
    await putAll(
      etcd,
      names.map(name => ({ key: `/registry/pods/shop/${name}`, value: protobufPod('shop', name, 'blue') })),
    );
    assert.match((await run(['get', 'pods', '-A', '-o', 'json'])).stderr, /^.* 300 objects.*field 900 in spec.*\n$/);
    assert.match((await run(['watch', '/registry/', '--since=1', '--seconds=1'])).stderr, /^.*field 900 in spec.*\n$/);
  });

  it('are in the answers for agents, and a change of one is a change', async () => {
    const { endpoints } = await startNewerCluster();
    await withMcpServer([`--endpoints=${endpoints}`], async ask => {
      for (const [tool, input] of [
        ['read', { what: 'get', key: pod }],
        ['find', { what: 'search', text: 'nginx', in: 'values' }],
        ['changes', { what: 'history', key: pod }],
        ['changes', { what: 'blame', key: pod }],
        ['changes', { what: 'diff', since: '3' }],
        ['changes', { what: 'watch', prefix: pod, since: '3', seconds: 1 }],
      ] as const) {
        const answer = (await ask(tool, { connection: 'cluster', ...input })).replaceAll(/\s+/g, ' ');
        assert.match(answer, place);
        assert.doesNotMatch(answer, /green|no field changed|without changes/);
      }
    });
    const { stdout } = await runCommandLine(['diff', '--since=3', `--endpoints=${endpoints}`]);
    assert.match(stdout, /changed: new value/);
  });
});
