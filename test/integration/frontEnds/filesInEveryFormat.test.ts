/**
 * Writes the output of every command, in every format, to a file: with `--out`, and with a redirect to a disk that
 * fills. The commands come from the list of capabilities, and their arguments from the examples in the help.
 */
import assert from 'node:assert/strict';
import { closeSync, openSync } from 'node:fs';
import { cp, readdir, readFile, rm, stat, truncate, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { capabilities, capabilityNames } from '#capabilities/index';
import { outputsOf } from '#cli/capabilityCommand';
import { examples } from '#cli/help';
import { openEtcd } from '#core/etcd/openEtcd';
import {
  type Environment,
  type LimitedCommandLine,
  runCommandLine,
  startWithFileLimit,
} from '#test/support/commandLine';
import { grantLease } from '#test/support/etcd/grantLease';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { storedKeys } from '#test/support/kubernetesA';
import { repositoryRoot } from '#test/support/repositoryRoot';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { troubleSample } from '#test/support/troubleCases';
import { skipOnWindows } from '#test/support/windows';

/** The arguments for a command, or for one of its formats, if its example is slow or does not fit that format. */
const ownArguments: Readonly<Record<string, string>> = {
  export: '/app/ -o FORMAT',
  manifests: '-n shop -o FORMAT',
  load: '--seconds 1 -o FORMAT',
  watch: '/app/ --since 1 --seconds 1 -o FORMAT',
  'get -o wide': 'deploy -n shop -o wide',
  'get -o jsonpath': 'deploy/web -n shop -o jsonpath={.metadata.name}',
  'get -o custom-columns': 'deploy -n shop -o custom-columns=NAME:.metadata.name',
  'get -o fields': '/app/ --prefix -o fields',
  'snapshot save': 'today.db --overwrite -o FORMAT',
  'snapshot check': 'backup.db -o FORMAT',
  'snapshot rebuild': 'new.db --overwrite --from backup.db -o FORMAT',
};

/** The outputs that can be the only copy of their data. All others are reports and lists. */
const copies =
  /^(?:export -o (?:jsonl?|yaml|script)|manifests -o yaml|get -o (?:value|raw|yaml|json|record|jsonpath|fields|etcdctl-json))$/;

/** More than any temporary file of these commands has. */
const diskKibibytes = 256 * 1024;

describe('the output of every command in every format', function () {
  this.timeout(300_000);
  let etcd: RunningEtcd;
  let folder: string;
  let variables: Environment;
  let output: number;
  let almostFullDisk: LimitedCommandLine;
  let fullDisk: LimitedCommandLine;
  const failures: string[] = [];
  let checks = 0;
  const path = (name: string) => join(folder, name);
  const run = (args: readonly string[]) => runCommandLine(args, variables, folder);
  const read = (name: string) => readFile(path(name)).catch(() => undefined);

  before(async function () {
    skipOnWindows(this, 'Windows has no limit on the size of a file');
    folder = temporaryFolder();
    etcd = await startEtcd();
    variables = { ETCDCTL_ENDPOINTS: etcd.endpoints.join(), ETCDSCOPE_NEW_PASSWORD: 'a-password', HOME: folder };
    const store = await openEtcd({ endpoints: etcd.endpoints });
    for (const { key, value } of storedKeys()) {
      if (
        /^\/registry\/(?:deployments|configmaps|services\/specs|namespaces)\/shop/.test(Buffer.from(key).toString())
      ) {
        await store.put(key, value);
      }
    }
    store.close();
    await etcd.etcdctl(['put', '/app/config', 'off']);
    await grantLease(etcd.endpoints, 0x694d77aa9e38260fn);
    await etcd.etcdctl(['snapshot', 'save', path('backup.db')]);
    await cp(troubleSample, path('etcd-logs.tar.gz'));
    await cp(join(repositoryRoot, 'test/fixtures/incidents/bad-rollout.tar.gz'), path('member.tgz'));
    await run(['export', '/app/', '--out', 'keys.jsonl']);
    await run(['get', 'deploy/web', '-o', 'raw', '--out', 'value.bin']);
    output = openSync(path('redirected'), 'a');
    almostFullDisk = startWithFileLimit(diskKibibytes, output, variables, folder);
    fullDisk = startWithFileLimit(0, output, variables, folder);
  });
  after(async () => {
    almostFullDisk?.close();
    fullDisk?.close();
    if (output !== undefined) {
      closeSync(output);
    }
    await etcd?.stop();
  });

  function check(isRight: boolean, description: string): void {
    checks++;
    if (!isRight) {
      failures.push(description.slice(0, 240).trim());
    }
  }

  function assertNoFailures(): void {
    const found = failures.splice(0);
    const total = checks;
    checks = 0;
    assert.ok(total > 0 && found.length === 0, `${found.length} of ${total} checks failed:\n${found.join('\n')}`);
  }

  /** Leaves room for one byte, so that the first write is short instead of failing. The file is sparse. */
  async function checkRedirect(args: readonly string[]): Promise<void> {
    await truncate(path('redirected'), diskKibibytes * 1024 - 1);
    const { code, stderr } = await almostFullDisk.run(args);
    const hasPrinted = (await stat(path('redirected'))).size === diskKibibytes * 1024;
    check(
      code === 2 && (!hasPrinted || /cannot be written/.test(stderr)),
      `${args.join(' ')} > full disk: ${code} ${stderr}`,
    );
  }

  async function checkOut(title: string, command: readonly string[]): Promise<void> {
    const args = [...command, '--out', 'out'];
    await rm(path('out'), { force: true });
    const first = await run(args);
    const written = await read('out');
    check(first.code !== 2 && first.stdout === '' && written !== undefined, `${title}: ${first.code} ${first.stderr}`);
    if (written === undefined) {
      return;
    }
    // The added line shows whether a file is still the old one.
    const old = Buffer.concat([written, Buffer.from('\nyesterday\n')]);
    const isOld = async () => (await read('out'))?.equals(old) === true;
    await writeFile(path('out'), old);
    const second = await run(args);
    check(second.code !== 2 && !(await isOld()), `${title} does not replace its own file: ${second.stderr}`);

    const failingRuns = {
      'a missing input': () => run([...args, '--encryption-configuration', 'missing.yaml']),
      'a full disk': () => fullDisk.run(args),
    };
    for (const [cause, fail] of Object.entries(failingRuns)) {
      await writeFile(path('out'), old);
      const { code } = await fail();
      const isKept = await isOld();
      // An empty list fits on a full disk.
      const isEnded = code !== 0 || (await read('out'))?.length === 0;
      check(isEnded && isKept === copies.test(title), `${title} with ${cause}: ${code}, old file kept: ${isKept}`);
    }

    for (const other of title.startsWith('export -o json') ? ['backup.db'] : ['backup.db', 'keys.jsonl']) {
      await cp(path(other), path('out'));
      const { code } = await run(args);
      const isKept = (await read('out'))?.equals(await readFile(path(other))) === true;
      check(code === 2 && isKept, `${title} over a copy of ${other}: ${code}, kept: ${isKept}`);
    }
  }

  // Only real nodes can answer `repair`.
  for (const name of capabilityNames.filter(each => each !== 'repair')) {
    it(`is whole or is known not to be, for ${name} @slow`, async () => {
      const capability = await capabilities[name]();
      const example = examples.get(name)?.[0]?.slice(`etcdscope ${name}`.length);
      for (const format of outputsOf(capability)) {
        const title = `${name} -o ${format}`;
        const words = ownArguments[title] ?? ownArguments[name] ?? `${example} -o FORMAT`;
        const args = `${name} ${words.replace('FORMAT', format)}`.split(/ +/);
        if (capability.effect === 'changes') {
          await checkRedirect([...args, '--dry-run']);
        } else {
          await checkRedirect(args);
          await checkOut(title, args);
        }
      }
      const leftovers = (await readdir(folder)).filter(file => file.endsWith('.part'));
      assert.deepEqual(leftovers, []);
      assertNoFailures();
    });
  }

  it('is whole or is known not to be, for the commands without a source @slow', async () => {
    for (const line of ['decode value.bin', 'completion bash', 'options', 'differences', 'version', 'get --help']) {
      await checkRedirect(line.split(' '));
    }
    assertNoFailures();
  });
});
