/**
 * Gives `--limit` and `--skip` to every command in every format. A command that has the option must print that part
 * of what it prints without it, and any other must refuse the option.
 */

import assert from 'node:assert/strict';
import { type CapabilityName, capabilities, capabilityNames } from '#capabilities/index';
import type { Page } from '#capabilities/listed';
import { outputsOf } from '#cli/capabilityCommand';
import { examples } from '#cli/help';
import { bytesFromText } from '#core/base/bytes';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { runCommandLine } from '#test/support/commandLine';
import { grantLease } from '#test/support/etcd/grantLease';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/startEtcd';
import { temporaryFolder } from '#test/support/temporaryFolder';

const numbers = [1, 2, 3, 4, 5, 6, 7, 8];
const pages: readonly Page[] = [{ limit: 3 }, { skip: 6 }, { limit: 2, skip: 3 }];
const templates: Readonly<Record<string, string>> = {
  jsonpath: '={.items[*].metadata.name}',
  'custom-columns': '=NAME:.metadata.name',
};

/** For each command with `--limit` or `--skip`, selections that have eight entries named `entry-N`. */
const selections: Readonly<Partial<Record<CapabilityName, readonly string[]>>> = {
  get: [
    'cm -n shop',
    'cm,sa -n split',
    'cm -n shop -l app=web',
    'cm -n shop --sort-by .metadata.name',
    '/app/ --prefix',
    '/app/ --prefix --order DESCEND',
  ],
  list: ['/app/', '/app/ --recursive', '/app/ --lease none', 'cm -n shop'],
  search: ['/app/', 'needle --in values', 'text=needle --in fields'],
  locks: ['/locks/'],
  'lease list': [''],
  history: ['/app/ --all'],
  blame: ['/fields'],
  deleted: ['--prefix /gone/ --all'],
  diff: ['--since 1 --prefix /app/'],
  watch: ['/app/ --since 1 --seconds 1'],
  changes: ['--since CREATED -n shop --all'],
  why: ['pod/web -n shop --since CREATED --all'],
};

/** Returns the revision after which the ConfigMaps were changed. */
async function writeEntries(store: EtcdStore, { endpoints }: RunningEtcd): Promise<bigint> {
  const put = (key: string, value: object, lease?: bigint) =>
    store.put(bytesFromText(key), bytesFromText(JSON.stringify(value)), lease ? { lease } : {});
  const putObject = (kind: string, namespace: string, name: string, fields: object = {}) => {
    const metadata = { name, namespace, uid: `${namespace}-${name}`, labels: { app: 'web' } };
    return put(`/registry/${kind.toLowerCase()}s/${namespace}/${name}`, {
      apiVersion: 'v1',
      kind,
      metadata,
      ...fields,
    });
  };
  await put('/registry/namespaces/shop', { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop' } });
  await put('/fields', Object.fromEntries(numbers.map(number => [`entry-${number}`, number])));
  const envFrom = numbers.map(number => ({ configMapRef: { name: `entry-${number}` } }));
  await putObject('Pod', 'shop', 'web', { spec: { containers: [{ name: 'web', envFrom }] } });
  for (const number of numbers) {
    const name = `entry-${number}`;
    await put(`/app/${name}`, { text: 'needle' });
    await putObject('ConfigMap', 'shop', name);
    await putObject(number <= 4 ? 'ConfigMap' : 'ServiceAccount', 'split', name);
    await grantLease(endpoints, BigInt(number), 1000 * number);
    await put(`/locks/${name}/${number}`, {}, BigInt(number));
    await put(`/gone/${name}`, {});
    await store.delete(bytesFromText(`/gone/${name}`));
  }
  const { revision } = await store.range({ key: bytesFromText('/') });
  for (const number of numbers) {
    await putObject('ConfigMap', 'shop', `entry-${number}`, { data: { [`setting${number}`]: 'on' } });
  }
  return revision;
}

/** Where `list` names the start of its next page, and `deleted` has a second list, in the opposite order. */
const outsideOfPage = /start at \S+|\bnext"?: .*|"groups": \[[\s\S]*?\n {2}\]|^groups:\n(?:[ -].*\n)*/gm;

/** Returns the entries that an output lists, also in the base64 of etcdctl's JSON. */
function listEntries(output: string): readonly string[] {
  const decoded = output.replaceAll(outsideOfPage, '').replaceAll(/"key":"([\w+/=]+)"/g, (_, key: string) => atob(key));
  return [...new Set(decoded.match(/entry-\d/g))];
}

function pageWords(page: Page): readonly string[] {
  return Object.entries(page).flatMap(([name, value]) => [`--${name}`, String(value)]);
}

describe('--limit and --skip in every command and format @slow', function () {
  this.timeout(400_000);
  let etcd: RunningEtcd;
  let created: bigint;

  before(async () => {
    etcd = await startEtcd();
    const store = await openEtcd({ endpoints: etcd.endpoints });
    created = await writeEntries(store, etcd).finally(() => store.close());
  });
  after(() => etcd?.stop());

  it('select that page, or are no options of the command', async () => {
    const folder = temporaryFolder();
    const run = (words: readonly string[]) =>
      runCommandLine(words, { ETCDCTL_ENDPOINTS: etcd.endpoints.join() }, folder);
    const faults: string[] = [];
    let cases = 0;

    async function checkPages(words: readonly string[], ownPages: readonly Page[]): Promise<boolean> {
      const whole = await run(words);
      if (whole.code === 2) {
        // The format does not fit this selection, whatever its page is.
        return false;
      }
      const all = listEntries(whole.stdout);
      if (all.length <= 3) {
        faults.push(`${words.join(' ')} prints too few entries:\n${whole.stdout}`);
      }
      for (const page of ownPages) {
        const { limit = all.length, skip = 0 } = page;
        const { code, stdout, stderr } = await run([...words, ...pageWords(page)]);
        const printed = listEntries(stdout).join();
        cases++;
        if (printed !== all.slice(skip, skip + limit).join()) {
          faults.push(`${[...words, ...pageWords(page)].join(' ')}: ${code === 2 ? stderr.slice(0, 60) : printed}`);
        }
      }
      return true;
    }

    async function checkRefusal(words: readonly string[], option: string): Promise<void> {
      const { code, stdout, stderr } = await run([...words, `--${option}`, '3']);
      cases++;
      if (code !== 2 || !`${stdout}${stderr}`.includes(`--${option}`)) {
        faults.push(`${words.join(' ')} accepts --${option}`);
      }
    }

    for (const name of capabilityNames) {
      const capability = await capabilities[name]();
      const lacking = ['limit', 'skip'].filter(option => !(option in capability.input.fields));
      const ownPages = pages.filter(page => lacking.every(option => !(option in page)));
      const example = (examples.get(name)?.[0] ?? name).replace(/^etcdscope /, '').replace(' --yes', '');
      for (const format of outputsOf(capability)) {
        const output = ['-o', format + (templates[format] ?? '')];
        for (const option of lacking) {
          await checkRefusal([...example.split(' '), ...output], option);
        }
        if (ownPages.length === 0) {
          continue;
        }
        let isTried = false;
        for (const selection of selections[name] ?? assert.fail(`Add a selection for ${name}.`)) {
          const words = [...`${name} ${selection.replace('CREATED', String(created))}`.trim().split(' '), ...output];
          isTried = (await checkPages(words, ownPages)) || isTried;
        }
        if (!isTried) {
          // A format for a single key has no second page.
          await checkRefusal([name, '/app/entry-1', ...output], 'skip');
        }
      }
    }
    console.log(`${cases - faults.length} of ${cases} cases are right.`);
    assert.equal(faults.length, 0, faults.join('\n'));
  });
});
