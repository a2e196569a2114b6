import assert from 'node:assert/strict';
import type { ClusterChange } from '#capabilities/clusterChange';
import { type CapabilityName, capabilities } from '#capabilities/index';
import { clusterSource } from '#capabilities/source';
import { bytesFromText } from '#core/base/bytes';
import { hasCode } from '#core/base/errors';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { textOfReport } from '#report/writers/reportText';
import { applyNow } from '#test/support/applyNow';
import { runCommandLine } from '#test/support/commandLine';
import { withEtcd } from '#test/support/etcd/index';
import { runToResult } from '#test/support/runInTest';

const newPassword = 'correct-horse';
const root = { username: 'root', password: 'of-root' };
const auth = {
  rootPassword: root.password,
  users: [{ name: 'app', password: 'of-app', permissions: [{ prefix: '/app', type: 'read' }] }],
} as const;

async function run(store: EtcdStore, name: CapabilityName, input: object = {}) {
  const capability = await capabilities[name]();
  assert.ok(capability.input(input));
  const source = clusterSource({ id: 'lab', name: 'lab', endpoints: store.endpoints }, store);
  const result = await runToResult(capability, source, input, { askNewPassword: async () => newPassword });
  const text = textOfReport(capability.report(result)).replaceAll(/\s+/g, ' ');
  return { ...(result as ClusterChange), text };
}

async function change(store: EtcdStore, name: CapabilityName, input: object = {}): Promise<string> {
  const { apply, text } = await run(store, name, input);
  const outcome = await applyNow({ apply });
  assert.equal(outcome?.level, 'good', `${text} ${JSON.stringify(outcome)}`);
  assert.ok(!JSON.stringify([outcome, text]).includes(newPassword));
  return text;
}

async function assertRefused(store: EtcdStore, name: CapabilityName, input: object, reason: RegExp): Promise<void> {
  const { apply, isRefused, question } = await run(store, name, input);
  assert.deepEqual([apply, isRefused], [undefined, true]);
  assert.match(question, reason);
}

const put = (store: EtcdStore, key: string) => store.put(bytesFromText(key), bytesFromText('1'));
const isDenied = (error: unknown) => hasCode(error, 'auth.permissionDenied');

describe('users, roles and permissions @newEtcd', () => {
  it('are listed with what is too wide, and for a user with few rights as far as etcd permits', () =>
    withEtcd({ auth }, async ({ open }) => {
      const store = await open({ auth: root });
      await put(store, '/app/a');
      assert.match((await run(store, 'access show')).text, /'\/app' covers every key that begins with it/);
      await put(store, '/apple');
      const covering = async (key: string) =>
        /Permissions that cover(.*)Findings/.exec((await run(store, 'access show', { key })).text)?.[1] ?? '';
      assert.match((await run(store, 'access show')).text, /'\/app' also covers '\/apple'/);
      const toType = async (key: string) =>
        (await run(store, 'access grant', { role: 'new', key, prefix: true, permission: 'read' })).mustType;
      assert.deepEqual(
        [await toType('/app'), await toType('/app/'), await toType('/ap')],
        ['lab', undefined, undefined],
      );
      assert.match(await covering('/apple'), /all keys.*the prefix '\/app'/);
      assert.doesNotMatch(await covering('/apq'), /the prefix/);

      const limited = await open({ auth: { username: 'app', password: 'of-app' } });
      assert.match((await run(limited, 'access show')).text, /Only your own roles.*the prefix '\/app'/);
      await assertRefused(limited, 'access add-user', { name: 'x' }, /Only users with the role root/);
      const readOnly = await open({ auth: root, readOnly: true });
      await assert.rejects(readOnly.access.write({ kind: 'RoleAdd', role: 'x' }), { code: 'store.readOnly' });
    }));

  it('are changed, as etcd then enforces them', () =>
    withEtcd({ auth }, async ({ open, etcd }) => {
      const store = await open({ auth: root });
      const range = { role: 'web', key: '/web/', prefix: true };
      await change(store, 'access add-user', { name: 'ann' });
      await change(store, 'access grant', { role: 'web', key: '/web/', rangeEnd: '/web/0', permission: 'read' });
      await change(store, 'access grant', { ...range, permission: 'readwrite' });
      await change(store, 'access grant-role', { name: 'ann', role: 'web' });
      const ann = await open({ auth: { username: 'ann', password: newPassword } });
      await put(ann, '/web/a');
      assert.match(await change(store, 'access grant', { ...range, permission: 'read' }), /replaces its permission/);
      await assert.rejects(put(ann, '/web/a'), isDenied);
      assert.ok(await ann.get(bytesFromText('/web/a')));
      await assertRefused(store, 'access revoke', { role: 'web', key: '/web/' }, /no permission for exactly/);
      await change(store, 'access revoke', range);
      await assert.rejects(ann.get(bytesFromText('/web/a')), isDenied);
      await change(store, 'access revoke-role', { name: 'ann', role: 'web' });
      assert.doesNotMatch(await etcd.etcdctl(['user', 'get', 'ann']), /web/);
      await change(store, 'access password', { name: 'root' });
      await assert.rejects(async () => put(await open({ auth: root }), '/a'), { code: 'auth.failed' });
    }));

  it('never lock out the user who changes them, and are checked again before they change', () =>
    withEtcd({ auth }, async ({ open, etcd }) => {
      const store = await open({ auth: root });
      await change(store, 'access grant-role', { name: 'app', role: 'root' });
      const admin = await open({ auth: { username: 'app', password: 'of-app' } });
      await assertRefused(admin, 'access revoke-role', { name: 'app', role: 'root' }, /lock you out/);
      await assertRefused(admin, 'access revoke-role', { name: 'root', role: 'root' }, /must keep/);

      const { apply } = await run(store, 'access grant', { role: 'new', key: '/a', permission: 'write' });
      await etcd.etcdctl(['role', 'add', 'new']);
      await etcd.etcdctl(['user', 'grant-role', 'app', 'new']);
      assert.match(JSON.stringify((await applyNow({ apply }))?.changedQuestion), /Users with this role: app/);
      assert.deepEqual((await store.access.read()).roles.get('new'), []);
    }));

  it('require the name of the connection if API servers could rely on what is taken away', () =>
    withEtcd({ auth }, async ({ open }) => {
      const store = await open({ auth: root });
      const range = { role: 'kube', key: '/registry/', prefix: true };
      await change(store, 'access grant', { ...range, permission: 'readwrite' });
      assert.equal((await run(store, 'access revoke', range)).mustType, undefined, 'No user has the role yet.');
      await change(store, 'access grant-role', { name: 'app', role: 'kube' });
      const losses = [
        await run(store, 'access revoke', range),
        await run(store, 'access grant', { ...range, permission: 'read' }),
        await run(store, 'access revoke-role', { name: 'app', role: 'kube' }),
        await run(store, 'access delete-role', { role: 'kube' }),
        await run(store, 'access delete-user', { name: 'app' }),
      ];
      for (const { mustType, text } of losses) {
        assert.equal(mustType, 'lab', text);
        assert.match(text, /Kubernetes STOPS working/);
      }
    }));

  it('are enabled only with a password of root that works, and with a user for Kubernetes', () =>
    withEtcd({}, async ({ open, etcd }) => {
      const store = await open();
      await change(store, 'access add-user', { name: 'root', certificateOnly: true });
      const planned = await run(store, 'access enable');
      assert.equal(planned.mustType, 'lab');
      await put(store, '/registry/namespaces/default');
      assert.match((await applyNow(planned))?.changedQuestion?.question ?? '', /lock out Kubernetes/);
      await etcd.etcdctl(['user', 'add', 'api-server', '--no-password']);
      await change(store, 'access grant-role', { name: 'api-server', role: 'root' });
      await change(store, 'access enable');
      await assert.rejects(put(store, '/a'), { code: 'auth.required' });
      const signedIn = await open({ auth: { username: 'root', password: newPassword } });
      assert.match((await run(signedIn, 'access enable')).question, /already enabled/);
    }));
});

describe('etcdscope access', () => {
  it('takes a new password from the environment, and changes nothing without one', () =>
    withEtcd({ auth }, async ({ open, etcd }) => {
      const words = ['access', 'add-user', 'ann', '--yes', '--endpoints', etcd.endpoints.join(), '--user', 'root'];
      const environment = { ETCDCTL_PASSWORD: root.password };
      assert.match((await runCommandLine(words, environment)).stderr, /Nothing was changed.*ETCDSCOPE_NEW_PASSWORD/);
      const { stdout, stderr } = await runCommandLine(words, { ...environment, ETCDSCOPE_NEW_PASSWORD: newPassword });
      assert.match(stdout, /Added the user 'ann'/);
      assert.ok(!`${stdout}${stderr}`.includes(newPassword));
      await (await open({ auth: root })).access.trySignIn('ann', newPassword);
    }));
});
