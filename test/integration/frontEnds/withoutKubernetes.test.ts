/** Runs every command on an etcd that has only the keys of an application. None may give advice about Kubernetes. */

import assert from 'node:assert/strict';
import { healthCapability } from '#capabilities/health/checks/healthCapability';
import { healthReport } from '#capabilities/health/checks/healthReportView';
import { membersCapability } from '#capabilities/health/members/membersCapability';
import { overviewView } from '#capabilities/health/overview/overviewView';
import type { CapabilityName } from '#capabilities/index';
import { clusterSource } from '#capabilities/source';
import { bytesFromText } from '#core/base/bytes';
import { openEtcd } from '#core/etcd/openEtcd';
import { runCommandLine } from '#test/support/commandLine';
import { grantLease } from '#test/support/etcd/grantLease';
import { fillQuota, type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { findKubernetesWords } from '#test/support/kubernetesWords';
import { knowledge, putKubernetesKeys } from '#test/support/overviewKnowledge';
import { runToResult } from '#test/support/runInTest';
import { temporaryFolder } from '#test/support/temporaryFolder';

/** The arguments of each command. A new capability does not compile until it is listed. */
const argumentsByCommand: Readonly<Record<CapabilityName, readonly string[]>> = {
  diagnose: [''],
  // It requires ssh.
  repair: [],
  health: [''],
  members: [''],
  load: ['--seconds 1'],
  get: ['/app/config', '/app/none'],
  list: ['/app/', '/none/'],
  locks: ['', '/app/config'],
  search: ['config', 'nothing --in values'],
  changes: ['', 'backup.db', '--since 30m'],
  why: ['/app/config'],
  history: ['', '/app/config'],
  blame: ['/app/config'],
  deleted: ['', 'nothing', '--prefix /app/sessions/'],
  wal: ['DATA'],
  diff: ['backup.db'],
  watch: ['/app/ --seconds 1'],
  space: ['', '--snapshot backup.db'],
  leftovers: [''],
  audit: [''],
  'upgrade-check kubernetes': ['1.37'],
  'upgrade-check etcd': ['3.6', '3.7'],
  export: ['/app/ --out keys.jsonl'],
  manifests: ['-A'],
  'snapshot save': ['today.db --overwrite'],
  'snapshot status': ['backup.db'],
  'snapshot check': ['backup.db'],
  'snapshot rebuild': ['rebuilt.db --from DATA --overwrite'],
  'snapshot restore-plan': ['backup.db --system systemd'],
  'snapshot schedule': ['systemd'],
  put: ['/app/large new --dry-run', '/app/new value --dry-run'],
  delete: ['/app/config --dry-run', '/app/ --prefix --dry-run'],
  edit: ['/app/none'],
  copy: ['/app/config /copy --dry-run'],
  move: ['/app/config /moved --save-plan plan.jsonl'],
  replace: ['a b --prefix /app/ --dry-run'],
  import: ['keys.jsonl --dry-run'],
  apply: ['plan.jsonl --dry-run'],
  revert: ['2-5 --dry-run'],
  restore: ['/app/old --dry-run', '/app/ --prefix --from backup.db --dry-run'],
  'free-space': ['--dry-run'],
  compact: ['5 --dry-run'],
  defragment: ['--dry-run'],
  disarm: ['--dry-run'],
  'move-leader': ['--dry-run'],
  'member add': ['member4 --peer-urls http://127.0.0.1:1 --dry-run'],
  'member update': ['member1 --peer-urls http://127.0.0.1:1 --dry-run'],
  'member remove': ['member1 --dry-run'],
  'member promote': ['member1 --dry-run'],
  'lease list': ['', '1'],
  'lease grant': ['60 --dry-run'],
  'lease renew': ['1 --dry-run'],
  'lease revoke': ['1 --dry-run'],
  'access show': [''],
  'access grant': ['reader /app/ --prefix --permission read --dry-run'],
  'access revoke': ['reader /app/config --dry-run'],
  'access grant-role': ['root reader --dry-run'],
  'access revoke-role': ['alice reader --dry-run'],
  'access add-user': ['bob --certificate-only --dry-run'],
  'access password': ['alice --dry-run'],
  'access delete-user': ['alice --dry-run'],
  'access delete-role': ['reader --dry-run'],
  'access enable': ['--dry-run'],
};

/** Their whole subject is Kubernetes, so their headline says that there is none. */
const aboutKubernetes: readonly string[] = ['why', 'leftovers', 'audit', 'upgrade-check kubernetes', 'manifests'];

async function writeApplication(etcd: RunningEtcd, folder: string): Promise<void> {
  const store = await openEtcd({ endpoints: etcd.endpoints });
  try {
    await store.put(bytesFromText('/app/config'), bytesFromText('{"workers": 1}'));
    await store.put(bytesFromText('/app/old'), bytesFromText('unused'));
    await store.put(bytesFromText('/app/large'), new Uint8Array(1_400_000).fill(97));
    for (let lease = 1n; lease <= 50n; lease++) {
      await grantLease(etcd.endpoints, lease);
      await store.put(bytesFromText(`/app/sessions/${lease}`), bytesFromText('open'), { lease });
    }
    await runCommandLine(['snapshot', 'save', 'backup.db'], { ETCDCTL_ENDPOINTS: etcd.endpoints.join() }, folder);
    await store.put(bytesFromText('/app/config'), bytesFromText('{"workers": 2}'));
    await store.put(bytesFromText('/app/config'), bytesFromText('{"workers": 2}'));
    await store.delete(bytesFromText('/app/old'));
  } finally {
    store.close();
  }
  for (const command of [
    'lease revoke 32',
    'user add root:a',
    'role add root',
    'user grant-role root root',
    'user add alice:b',
    'role add reader',
    'role grant-permission reader read /app/config',
    'user grant-role alice reader',
  ]) {
    await etcd.etcdctl(command.split(' '));
  }
}

/** Returns both streams. Paths are omitted, because they are not our words. */
async function run(etcd: RunningEtcd, folder: string, line: string): Promise<string> {
  const data = etcd.members[0]?.dataDirectory ?? '';
  const words = line
    .split(' ')
    .filter(Boolean)
    .map(word => (word === 'DATA' ? data : word));
  const { stdout, stderr } = await runCommandLine(words, { ETCDCTL_ENDPOINTS: etcd.endpoints.join() }, folder);
  return `${stdout}${stderr}`.replaceAll(folder, '').replaceAll(data, '');
}

/** Returns the Overview, Members and the health report of VS Code. */
async function readPages({ endpoints }: RunningEtcd): Promise<Readonly<Record<string, unknown>>> {
  const store = await openEtcd({ endpoints });
  try {
    const source = clusterSource({ id: 'a', name: 'production', endpoints }, store);
    const health = await runToResult(healthCapability, source, {}, { medium: 'tab' });
    const { facts, view } = await runToResult(membersCapability, source, {}, { medium: 'tab' });
    return {
      Overview: overviewView(knowledge({ health, live: facts })),
      Members: view,
      Health: healthReport(health, { wording: { connections: { all: [] } } }),
    };
  } finally {
    store.close();
  }
}

/** Returns the whole report of a command, and the usual one, which can have other sentences. */
async function runInFull(etcd: RunningEtcd, folder: string, line: string): Promise<string> {
  const usual = await run(etcd, folder, line);
  assert.doesNotMatch(usual, /For the options of a command/, line);
  // Some commands always print everything, and refuse the option.
  return `${usual}${await run(etcd, folder, `${line} --all`)}`;
}

async function assertNoAdvice(
  etcd: RunningEtcd,
  folder: string,
  commands = Object.entries(argumentsByCommand),
): Promise<void> {
  const shown = new Map(Object.entries(await readPages(etcd)));
  for (const [command, list] of commands) {
    for (const words of list) {
      const line = `${command} ${words}`;
      const text = await runInFull(etcd, folder, line);
      if (aboutKubernetes.includes(command)) {
        assert.match(text, /^.*no Kubernetes (object|Secrets)/i, line);
      } else {
        shown.set(line, text);
      }
    }
  }
  const faults = [...shown].flatMap(([name, view]) => {
    const lines = findKubernetesWords(view);
    return lines.length > 0 ? [[name, ...new Set(lines)].join('\n    ')] : [];
  });
  assert.ok(faults.length === 0, `${faults.length} of ${shown.size} mention Kubernetes:\n${faults.join('\n')}`);
}

/** What each of these commands says only if there can be Kubernetes. Each sentence names that condition. */
const adviceByCommand: Readonly<Record<string, RegExp>> = {
  'load --seconds 1 --all': /In Kubernetes, the client is an API server.*kubectl get --raw \/metrics/s,
  'locks /app/config': /Kubernetes uses Lease objects instead/,
  'upgrade-check etcd 3.7': /kubeadm 1\.37\.0 installs.*In Kubernetes, the API server then does not respond/s,
  'upgrade-check etcd 3.6': /On kubeadm, they are in/,
};

async function assertAdvice(etcd: RunningEtcd): Promise<void> {
  for (const [line, advice] of Object.entries(adviceByCommand)) {
    assert.match(await run(etcd, temporaryFolder(), line), advice, line);
  }
}

describe('an etcd without Kubernetes @slow', function () {
  this.timeout(300_000);
  let etcd: RunningEtcd;
  afterEach(() => etcd.stop());

  it('gets no advice about Kubernetes', async () => {
    const folder = temporaryFolder();
    etcd = await startEtcd();
    await writeApplication(etcd, folder);
    await assertNoAdvice(etcd, folder);
  });

  it('gets none about its compacted history', async () => {
    const folder = temporaryFolder();
    etcd = await startEtcd();
    await writeApplication(etcd, folder);
    await etcd.etcdctl(['compact', '58']);
    const names = ['changes', 'history', 'blame', 'deleted', 'wal', 'diff', 'restore', 'free-space'] as const;
    await assertNoAdvice(
      etcd,
      folder,
      names.map(name => [name, argumentsByCommand[name]]),
    );
  });

  it('gets none when it is out of space, and a member is down', async () => {
    const folder = temporaryFolder();
    etcd = await startEtcd({ members: 3, quota: 8 * 1024 * 1024 });
    await writeApplication(etcd, folder);
    const store = await openEtcd({ endpoints: etcd.endpoints });
    await fillQuota(store).finally(() => store.close());
    await etcd.members[2]?.terminate();
    await assertNoAdvice(etcd, folder);
  });
});

describe('the advice about Kubernetes @slow', function () {
  this.timeout(120_000);
  let etcd: RunningEtcd;
  afterEach(() => etcd.stop());

  it('appears on a cluster with Kubernetes', async () => {
    const folder = temporaryFolder();
    etcd = await startEtcd();
    const store = await openEtcd({ endpoints: etcd.endpoints });
    await putKubernetesKeys(store).finally(() => store.close());
    await etcd.etcdctl(['del', '/registry/events/', '--prefix']);
    await etcd.etcdctl(['del', '/registry/configmaps/', '--prefix']);
    await etcd.etcdctl(['snapshot', 'save', `${folder}/backup.db`]);
    await assertAdvice(etcd);

    assert.match(await run(etcd, folder, 'deleted'), /or they are Events, Leases/);
    assert.match(await run(etcd, folder, 'wal backup.db --all'), /Namespace or directory.*Deleted Events, Leases/s);
    assert.match(findKubernetesWords((await readPages(etcd)).Overview).join(), /pod web/);
  });

  it('appears for a user who may read only the keys of an application', async () => {
    const users = [{ name: 'app', password: 'b', permissions: [{ prefix: '/app/', type: 'read' as const }] }];
    etcd = await startEtcd({ auth: { rootPassword: 'a', users } });
    await etcd.etcdctl(['put', '/app/config', 'on']);
    const options = '--user app:b';
    assert.match(await run(etcd, temporaryFolder(), `load --seconds 1 --all ${options}`), /In Kubernetes, the client/);
    assert.match(await run(etcd, temporaryFolder(), `locks /app/config ${options}`), /Kubernetes uses Lease objects/);
  });

  it('appears without a quorum', async () => {
    etcd = await startEtcd({ members: 3 });
    await etcd.etcdctl(['put', '/app/config', 'on']);
    await Promise.all(etcd.members.slice(1).map(member => member.kill()));
    const [load, health] = await Promise.all(
      ['load --seconds 1 --all', 'health --all'].map(line => run(etcd, temporaryFolder(), line)),
    );
    assert.match(load ?? '', /In Kubernetes, the client/);
    assert.match(health ?? '', /In Kubernetes, running pods keep running/);
  });
});
