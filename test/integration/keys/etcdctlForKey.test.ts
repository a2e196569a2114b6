import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { delimiter, dirname } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { bytesFromText, emptyBytes } from '#core/base/bytes';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { walkValues } from '#core/keyspace/walkValues';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { runInPowerShell } from '#test/support/powerShell';
import { etcdctlForKey, type KeyCommand, type Shell } from '#vscode/agents/etcdctlForKey';

/** A range from one of them to another contains the rest. */
const others = [' ', '!', '/a', 'a', 'k', 'x', 'z', '~'];

const texts = [
  '/registry/pods/default/web-0',
  '/with spaces',
  'x " z',
  'x " --prefix',
  'x" "z',
  '--prefix',
  '-x',
  "/it's",
  "x'; echo ran; '",
  'x’; echo ran; ‘',
  '$(echo ran)`echo ran`$HOME %PATH% !!',
  'x&echo ran|echo ran>file',
  '{"replicas": 3, "name": "a \\"b\\""}',
  'two\nlines\r\n',
  'ends with a backslash\\',
  'x \\" \\\\" y\\\\',
  'ünïcode 漢',
  '\u202e hidden',
  '~ #{a,b} * ? [x]',
];
const keys = [...texts.map(bytesFromText), Uint8Array.of(0x78, 0, 0x22, 0xff), Uint8Array.of(0xfe)];

describe('etcdctl commands for a key', function () {
  this.timeout(120_000);
  let etcd: RunningEtcd;
  let store: EtcdStore;

  before(async () => {
    etcd = await startEtcd();
    store = await openEtcd({ endpoints: etcd.endpoints });
  });
  after(async () => {
    store?.close();
    await etcd?.stop();
  });
  beforeEach(async () => {
    await store.deletePrefix(emptyBytes);
    for (const other of others) {
      await store.put(bytesFromText(other), bytesFromText('untouched'));
    }
  });

  /** Runs a program to its end, and returns what it printed. */
  const run = async (program: string, args: readonly string[], input = '') => {
    const path = `${dirname(etcd.binaries.etcdctl)}${delimiter}${process.env.PATH}`;
    const child = spawn(program, args, { env: { PATH: path, ETCDCTL_API: '3' }, stdio: ['pipe', 'pipe', 'inherit'] });
    child.stdin.on('error', () => {}).end(input);
    const [output, [code]] = await Promise.all([buffer(child.stdout), once(child, 'close')]);
    assert.equal(code, 0, `${program} ${args.join(' ')}`);
    return output;
  };
  const shells: Readonly<Record<Exclude<Shell, 'other'>, (command: string) => Promise<Buffer>>> = {
    bash: command => run('bash', ['--norc', '-c', command]),
    posix: command => run('sh', ['-c', command]),
    powershell: async command => {
      const { arguments: words, input } = runInPowerShell(command);
      assert.deepEqual(runInPowerShell(command, { escapesQuotes: true }), { arguments: words, input });
      assert.equal(words[0], 'etcdctl');
      return await run(etcd.binaries.etcdctl, words.slice(1), input);
    },
  };

  /** Without the keys that no command may touch. */
  const contents = async () => {
    const found: { readonly key: Uint8Array; readonly value: Uint8Array }[] = [];
    let untouched = 0;
    for await (const { keyValues } of walkValues(store, [emptyBytes])) {
      for (const { key, value } of keyValues) {
        if (Buffer.from(value).toString() === 'untouched') {
          untouched++;
        } else {
          found.push({ key, value });
        }
      }
    }
    assert.equal(untouched, others.length);
    return found;
  };

  for (const [shell, runCommand] of Object.entries(shells)) {
    it(`write, read and delete exactly this key in ${shell} @slow`, async () => {
      const execute = async (command: KeyCommand) => {
        const line = etcdctlForKey(command, { endpoints: etcd.endpoints }, shell as Shell);
        assert.ok(line !== undefined);
        return await runCommand(line);
      };
      for (const [index, key] of keys.entries()) {
        // Each text is a value once.
        const value = keys[(index + 1) % keys.length] ?? emptyBytes;
        await execute({ verb: 'put', key, value });
        assert.deepEqual(await contents(), [{ key: Uint8Array.from(key), value: Uint8Array.from(value) }]);
        assert.ok((await execute({ verb: 'get', key })).includes(Buffer.from(value)));
        await execute({ verb: 'del', key, isPrefix: index % 2 === 0 && key.length > 1 });
        assert.deepEqual(await contents(), []);
      }
      await execute({ verb: 'put', key: bytesFromText('/empty'), value: emptyBytes });
      assert.deepEqual(await contents(), [{ key: bytesFromText('/empty'), value: emptyBytes }]);
    });
  }
});
