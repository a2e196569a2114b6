import assert from 'node:assert/strict';
import { type CapabilityName, capabilities, capabilityNames } from '#capabilities/index';
import { runCommandLine } from '#test/support/commandLine';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';

describe('notations and layouts that only look familiar', function () {
  this.timeout(60_000);
  let etcd: RunningEtcd;
  /** As kcp stores them: with a workspace before the namespace, and every resource below its group. */
  const objects = {
    '/registry/core/configmaps/root/default/settings': ['v1', 'ConfigMap', 'default'],
    '/registry/core/configmaps/team/default/settings': ['v1', 'ConfigMap', 'default'],
    '/registry/core/configmaps/default/prod/db': ['v1', 'ConfigMap', 'prod'],
    '/registry/core/secrets/root/default/db': ['v1', 'Secret', 'default'],
    '/registry/rbac.authorization.k8s.io/clusterroles/root/viewer': ['rbac.authorization.k8s.io/v1', 'ClusterRole'],
    '/registry/example.io/widgets/customresources/root/default/w': ['example.io/v1', 'Widget', 'default'],
  };

  before(async () => {
    etcd = await startEtcd({
      auth: { rootPassword: 'root', users: [{ name: 'app', password: 'app', permissions: [] }] },
    });
    for (const [key, [apiVersion, kind, namespace]] of Object.entries(objects)) {
      const metadata = { name: key.split('/').at(-1), namespace };
      const data = kind === 'Secret' ? { password: btoa('hunter2') } : undefined;
      await etcd.etcdctl(['put', key, JSON.stringify({ apiVersion, kind, metadata, data })]);
    }
    await etcd.etcdctl(['role', 'add', 'reader']);
    await etcd.etcdctl(['role', 'grant-permission', 'reader', 'read', '/app/*']);
    await etcd.etcdctl(['role', 'grant-permission', 'reader', 'read', '/team/', '--prefix']);
    await etcd.etcdctl(['user', 'grant-role', 'app', 'reader']);
  });
  after(() => etcd?.stop());

  const runAs = (user: string, words: string) =>
    runCommandLine([...words.split(' '), '--endpoints', etcd.endpoints.join(), '--user', `${user}:${user}`]);

  it('a permission on a key with an asterisk is no prefix', async () => {
    assert.match(
      (await runAs('app', 'get /app/a')).stderr,
      /only the key named '\/app\/\*' \(etcd has no wildcards\), the prefix '\/team\/'/,
    );
    for (const command of [
      'access show',
      'access grant reader /cfg/* --permission read --prefix',
      'access grant reader * --permission read',
    ]) {
      assert.match((await runAs('root', command)).stdout, /etcd has no wildcards/, command);
    }
  });

  it('a table takes names from the values, and shows the keys that disagree', async () => {
    const rows = {
      'get cm -A': /^default +settings .*\/root\/default\/settings\ndefault +settings .*\/team\/default\/settings$/m,
      'get clusterroles': /^viewer /m,
      'get widgets -A': /^default +w /m,
    };
    for (const [command, row] of Object.entries(rows)) {
      const { stdout, stderr } = await runAs('root', command);
      assert.match(stdout, row);
      assert.match(stderr, /The layout of the keys is unknown/);
    }
  });

  it('a name is answered with keys that exist', async () => {
    for (const command of [
      'get cm -n default -o name',
      'get clusterrole viewer',
      'get widget w -n default',
      'delete cm settings -n default --yes',
    ]) {
      const { code, stderr } = await runAs('root', command);
      const [, suggested = ''] = /layout is unknown.*may be meant: (.*)\. To see/.exec(stderr) ?? [];
      assert.ok(code === 2 && suggested.split(', ').every(key => key in objects), `${command}: ${stderr}`);
    }
  });

  it('every command refuses a namespace, and none says that it does not exist @slow', async () => {
    const operands: Partial<Record<CapabilityName, string>> = {
      get: 'cm',
      search: 'db',
      why: 'cm/db',
      blame: 'cm/db',
      put: 'cm/db {}',
      edit: 'cm/db',
      load: 'cm',
      space: 'cm',
      delete: 'cm/db',
      restore: 'cm/db',
      diff: '--since 2',
      list: 'cm',
      watch: 'cm --seconds 1',
      history: 'cm',
      export: 'cm',
      'access show': 'cm/db',
    };
    const commands = ['search db --in values', 'deleted cm'];
    for (const name of capabilityNames) {
      if ('namespace' in (await capabilities[name]()).input.fields) {
        commands.push(`${name} ${operands[name] ?? ''}`.trim());
      }
    }
    for (const command of commands) {
      const { code, stderr } = await runAs('root', `${command} -n prod`);
      assert.ok(code === 2 && /layout (of the keys )?is unknown/.test(stderr), `${command}: ${code} ${stderr}`);
    }
  });

  it('the data of a Secret is searched, but not shown', async () => {
    const { stdout } = await runAs('root', 'search hunter2 --in values');
    assert.match(stdout, /- \/registry\/core\/secrets\/root\/default\/db$/m);
  });
});
