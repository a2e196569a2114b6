/**
 * Takes generated keys through every format of etcdscope and of etcdctl into a second cluster. etcdctl reads both
 * clusters, so a mistake that our writer and our reader share cannot hide.
 */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { stringify } from 'yaml';
import { bytesFromText, emptyBytes, textFromBytes } from '#core/base/bytes';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { type Ended, runCommandLine } from '#test/support/commandLine';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { type SeededRandom, seededRandom } from '#test/support/seededRandom';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { skipOnWindows } from '#test/support/windows';

/** A key as etcdctl prints it. Its lease is a string, because a double would round it. */
interface PrintedKey {
  readonly key: string;
  readonly value?: string;
  readonly lease?: string;
}

type Result = 'reproduced' | 'refused' | 'warned' | 'wrong';

/** Texts that a format could take for something else: base64, YAML, JSON, a shell, or the fields of a record. */
const words = [
  ...['key', 'value', 'kvs', 'header', 'lease', 'incomplete', '__proto__', 'abcd', 'true', 'null', '8080', '1.10'],
  ...[
    '/app/foo',
    '/app/*',
    'L2E=',
    '-x',
    '# a',
    'a: b',
    '---',
    "it's",
    '$(date)',
    ' a ',
    'a\nb\n',
    '{"a":1}',
    'é\\x41',
  ],
];

const makeText = (random: SeededRandom) => bytesFromText(random.pick(words));
const makeBytes = (random: SeededRandom) => random.bytes(1 + random.below(12));
const makeBase64 = (random: SeededRandom) => bytesFromText(Buffer.from(makeText(random)).toString('base64'));
const makeAny = (random: SeededRandom) => random.pick([makeText, makeBytes])(random);

describe('keys that go through a file into a second cluster', function () {
  this.timeout(600_000);
  let source: RunningEtcd;
  let target: RunningEtcd;
  let from: EtcdStore;
  let to: EtcdStore;
  let file: string;

  before(async () => {
    [source, target] = await Promise.all([startEtcd(), startEtcd()]);
    from = await openEtcd({ endpoints: source.endpoints });
    to = await openEtcd({ endpoints: target.endpoints });
    file = join(temporaryFolder(), 'keys');
  });
  after(async () => {
    from?.close();
    to?.close();
    await Promise.all([source?.stop(), target?.stop()]);
  });

  async function fillSource(seed: number): Promise<void> {
    const random = seededRandom(seed * 7919);
    await from.deletePrefix(emptyBytes);
    const make = [makeAny, makeText, makeBytes, makeBase64][seed % 4] ?? makeAny;
    const leases = await Promise.all(Array.from({ length: seed % 3 === 0 ? 0 : 3 }, () => from.leases.grant(3000)));
    for (let count = random.pick([1, 2, 12]); count > 0; count--) {
      const value = random.below(8) === 0 ? emptyBytes : make(random);
      await from.put(make(random), value, { lease: random.pick([0n, ...leases]) });
    }
  }

  async function runEtcdctl(etcd: RunningEtcd, ...args: readonly string[]): Promise<Buffer> {
    const env = { ETCDCTL_API: '3', ETCDCTL_ENDPOINTS: etcd.endpoints.join() };
    return (await promisify(execFile)(etcd.binaries.etcdctl, args, { env, encoding: 'buffer' })).stdout;
  }

  const dump = (...args: readonly string[]) => runEtcdctl(source, 'get', '', '--prefix', ...args);
  const quoteLeases = (text: string) => text.replaceAll(/"lease":(\d+)/g, '"lease":"$1"');
  const unquoteLeases = (text: string) => text.replaceAll(/("lease": ?)"(\d+)"/g, '$1$2');

  async function readKeys(etcd: RunningEtcd): Promise<readonly PrintedKey[]> {
    return JSON.parse(quoteLeases(String(await runEtcdctl(etcd, 'get', '', '--prefix', '-w', 'json')))).kvs ?? [];
  }

  /** Names each lease by its first key, so that two clusters with the same groups are equal. */
  function withGroups(keys: readonly PrintedKey[]): readonly string[] {
    return keys.map(({ key, value = '', lease }) => {
      const group = lease && keys.find(each => each.lease === lease)?.key;
      return `${key} ${value} ${group}`;
    });
  }

  async function runExport(format: string): Promise<Ended> {
    await rm(file, { force: true });
    return runCommandLine(['export', '-o', format, '--out', file, '--endpoints', source.endpoints.join()]);
  }

  const writeLines = async (shape: (printed: PrintedKey) => object, indent?: number) => {
    const lines = (await readKeys(source)).map(printed => JSON.stringify(shape(printed), undefined, indent));
    return writeFile(file, unquoteLeases(`${lines.join('\n')}\n`));
  };

  /** Returns undefined if a map cannot hold the keys, because it has only text and no leases. */
  async function readMap(): Promise<Map<string, string> | undefined> {
    const decode = (base64 = '') => textFromBytes(Buffer.from(base64, 'base64'));
    const map = new Map<string, string>();
    for (const printed of await readKeys(source)) {
      const key = decode(printed.key);
      const value = decode(printed.value);
      if (key === undefined || value === undefined || printed.lease) {
        return undefined;
      }
      map.set(key, value);
    }
    return map;
  }

  const writeMap = (write: (map: Map<string, string>) => string) => async () => {
    const map = await readMap();
    return map ? writeFile(file, write(map)) : 'skipped';
  };
  const writeDump =
    (...args: readonly string[]) =>
    async () =>
      writeFile(file, await dump(...args));

  const ofEtcdctl = ['--format', 'etcdctl', '--ttl', '10m'];
  /** Each writes the file. With `options`, an import must reproduce the keys. */
  const formats: Record<string, { write(): Promise<unknown>; readonly options?: readonly string[] }> = {
    'export -o jsonl': { write: () => runExport('jsonl'), options: ['--new-leases'] },
    'export -o json': { write: () => runExport('json'), options: ['--new-leases'] },
    'export -o yaml': { write: () => runExport('yaml') },
    'export -o script': { write: () => runExport('script') },
    'etcdctl -w json': { write: writeDump('-w', 'json'), options: ofEtcdctl },
    'etcdctl -w json --hex': { write: writeDump('-w', 'json', '--hex'), options: ofEtcdctl },
    'etcdctl -w json --keys-only': { write: writeDump('-w', 'json', '--keys-only') },
    'etcdctl -w json --limit 1': { write: writeDump('-w', 'json', '--limit', '1') },
    'etcdctl -w simple': { write: writeDump() },
    'etcdctl -w simple --hex': { write: writeDump('--hex') },
    'etcdctl -w fields': { write: writeDump('-w', 'fields') },
    'etcdctl -w protobuf': { write: writeDump('-w', 'protobuf') },
    'etcdctl, one key in each line': { write: () => writeLines(printed => printed), options: ofEtcdctl },
    'etcdctl, indented keys': { write: () => writeLines(printed => printed, 2), options: ofEtcdctl },
    'etcdctl, without revisions': {
      write: () => writeLines(({ key, value = '', lease }) => ({ key, value, lease })),
      options: ofEtcdctl,
    },
    'a map in JSON': {
      write: writeMap(map => JSON.stringify(Object.fromEntries(map), undefined, 2)),
      options: ['--format', 'map'],
    },
    'a map in YAML': { write: writeMap(map => stringify(map)), options: ['--format', 'map'] },
  };

  /** A warning excuses missing keys, but never a key or a value that the source does not have, or a lost lease. */
  async function judge(isRefused: boolean, isWarned: boolean): Promise<Result> {
    const [wanted, written] = await Promise.all([readKeys(source), readKeys(target)]);
    if (withGroups(wanted).join() === withGroups(written).join()) {
      return 'reproduced';
    }
    if (isRefused && written.length === 0) {
      return 'refused';
    }
    const same = wanted.filter(({ key }) => written.some(each => each.key === key));
    return isWarned && withGroups(same).join() === withGroups(written).join() ? 'warned' : 'wrong';
  }

  async function importFile(options: readonly string[]): Promise<[Result, Ended]> {
    await to.deletePrefix(emptyBytes);
    const ended = await runCommandLine(['import', file, '--yes', ...options, '--endpoints', target.endpoints.join()]);
    const [plan = ''] = ended.stdout.split(/Imported \d/);
    return [await judge(ended.code === 2, /not written|incomplete/i.test(plan)), ended];
  }

  async function runScript(): Promise<Result> {
    await to.deletePrefix(emptyBytes);
    const { code } = await runExport('script');
    const path = `${dirname(target.binaries.etcdctl)}:${process.env.PATH}`;
    const env = { PATH: path, ETCDCTL_API: '3', ETCDCTL_ENDPOINTS: target.endpoints.join() };
    const { stderr } = await promisify(execFile)('bash', [file], { env }).catch(error => {
      assert.equal(code, 1, String(error));
      return error;
    });
    assert.equal(stderr.includes('This script lacks keys'), code === 1, stderr);
    return judge(false, code === 1);
  }

  for (const [name, seeds] of [
    ['for a few seeds', [1, 3]],
    ['for many seeds @slow', Array.from({ length: 24 }, (_, index) => 10 + index)],
  ] as const) {
    it(`are reproduced, or are refused or warned about before they are written, ${name}`, async function () {
      skipOnWindows(this, 'Windows has no bash');
      const failures: string[] = [];
      let runs = 0;
      const check = (isRight: boolean, description: string) => {
        runs++;
        if (!isRight) {
          failures.push(description);
        }
      };
      for (const seed of seeds) {
        await fillSource(seed);
        check((await runScript()) !== 'wrong', `seed ${seed}, the script`);
        for (const [format, { write, options }] of Object.entries(formats)) {
          if ((await write()) === 'skipped') {
            continue;
          }
          const [result, { stdout }] = await importFile([]);
          check(result !== 'wrong', `seed ${seed}, ${format}: ${stdout}`);
          if (options) {
            const [result, { stdout, stderr }] = await importFile(options);
            check(result === 'reproduced', `seed ${seed}, ${format} with options: ${result}: ${stdout}${stderr}`);
          }
        }
      }
      assert.equal(failures.length, 0, `${failures.length} of ${runs} runs:\n${failures.join('\n')}`);
    });
  }
});
