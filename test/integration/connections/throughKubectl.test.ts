import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { bytesFromText } from '#core/base/bytes';
import { type EtcdscopeError, isEtcdscopeError } from '#core/base/errors';
import { writerKey } from '#core/etcd/writerKey';
import { collectMembers } from '#core/health/collectMembers';
import { openClusterSource } from '#sources/openCluster';
import { connectionThroughKubectl } from '#sources/tunnels/foundConnection';
import { listContexts, listEtcdPods } from '#sources/tunnels/kubectl';
import { type FoundPods, findInNamespace } from '#sources/tunnels/podFinder';
import type { ProgramTools } from '#sources/tunnels/tunnelPrograms';
import { type Environment, runCommandLine } from '#test/support/commandLine';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { eventually, retryWhile } from '#test/support/eventually';
import { orSkip } from '#test/support/reach/debianPrograms';
import { type KubeApi, pod, secret, startKubeApi } from '#test/support/reach/kubeApi';
import { behindSsh } from '#test/support/reach/sshServer';

const { signal } = new AbortController();
const key = bytesFromText('/a');

const failureOf = (opening: Promise<unknown>) =>
  opening.then(
    () => assert.fail('it succeeded'),
    ({ facts }: EtcdscopeError) => facts.reason,
  );

describe('a cluster behind kubectl', function () {
  this.timeout(180_000);
  let api: KubeApi;
  let etcd: RunningEtcd | undefined;
  let programs: ProgramTools;
  let opened: { close(): void } | undefined;

  before(async function () {
    api = await orSkip(this, startKubeApi());
    programs = { environment: api.environment };
  });
  afterEach(async () => {
    opened?.close();
    await etcd?.stop();
    api?.objects.splice(0);
    api?.requestedPaths.splice(0);
    await eventually('kubectl to end', () => assert.deepEqual(api?.clients() ?? [], []));
  });
  after(() => api?.stop());

  const openThroughKubectl = async (...[scope, options]: Parameters<typeof connectionThroughKubectl>) =>
    openClusterSource(await connectionThroughKubectl(scope, options), {}, options);

  it('reaches every member with the certificates of a Secret, and follows a pod that is replaced', async () => {
    etcd = await startEtcd({ members: 3, ...behindSsh });
    const { ca, client } = etcd.certificates ?? {};
    const pods = (generation: string) =>
      (etcd?.members ?? []).map(({ endpoint: url, port: localPort }, index) =>
        pod(`db/store-${generation}${index}`, {
          container: { args: [`--advertise-client-urls=${behindSsh.advertise({ url })}`] },
          secrets: ['store-server-tls'],
          localPort,
        }),
      );
    api.objects.push(
      ...pods('a'),
      secret('db/store-client-tls', { 'ca.crt': ca, 'tls.crt': client?.certificate, 'tls.key': client?.key }),
    );
    const lines: string[] = [];
    const source = await openThroughKubectl(
      { context: 'lab' },
      { programs: { ...programs, log: line => lines.push(line) } },
    );
    opened = source;
    const { store } = source;
    await store[writerKey].put(key, key);
    const { members } = await collectMembers(store, { deadlineMilliseconds: 30_000 });
    assert.deepEqual(
      members.map(({ status, metrics }) => status.problem ?? metrics.problem),
      [undefined, undefined, undefined],
    );
    api.objects.splice(0, 3, ...pods('b'));
    api.cut();
    await retryWhile('a read through the new tunnel', isEtcdscopeError, () => store.get(key));
    assert.ok(api.clients().some(({ command }) => command.includes(' pod/store-b')));
    assert.doesNotMatch(lines.join('\n'), /BEGIN|LS0t/);
  });

  it('signs in with the password of a Secret @slow', async () => {
    etcd = await startEtcd({ auth: { rootPassword: 'from the chart' } });
    const env = [
      { name: 'BITNAMI_DEBUG', value: 'false' },
      { name: 'ETCD_ROOT_PASSWORD', valueFrom: { secretKeyRef: { name: 'login', key: 'word' } } },
    ];
    api.objects.push(pod('db/my-etcd-0', { container: { env }, localPort: etcd.members[0]?.port }));
    const scope = { context: 'lab', namespace: 'db' };
    assert.equal(await failureOf(openThroughKubectl(scope, { programs })), 'notFound');
    api.objects.push(secret('db/login', { word: 'from the chart' }));
    const source = await openThroughKubectl(scope, { programs });
    opened = source;
    await source.store[writerKey].put(key, key);
    const { stdout } = await runCommandLine(
      ['list', '--recursive', '--kube-context', 'lab'],
      api.environment as Environment,
    );
    assert.equal(stdout, `${Buffer.from(key)}\n`);
  });

  /** As the chart etcd 12.0.20 of bitnami/charts has it, with `auth.rbac.existingSecret`. */
  const chartFolder = '/opt/bitnami/etcd/secrets';
  const chartPod = (volume: object, mount: object = { mountPath: chartFolder }, localPort?: number) =>
    pod('db/my-etcd-0', {
      container: {
        env: [
          { name: 'BITNAMI_DEBUG', value: 'false' },
          { name: 'ETCD_ROOT_PASSWORD_FILE', value: `${chartFolder}/word` },
        ],
        volumeMounts: [
          { name: 'empty-dir', mountPath: '/opt/bitnami/etcd/' },
          { name: 'etcd-secrets', ...mount },
        ],
      },
      volumes: [
        { name: 'empty-dir', emptyDir: {} },
        { name: 'etcd-secrets', ...volume },
      ],
      localPort,
    });
  const projected = (...secrets: readonly object[]) => ({
    projected: { sources: secrets.map(secret => ({ secret })) },
  });

  it('finds the Secret of a password file by the volumes of the Pod, and guesses none', async () => {
    const items = [{ key: 'root', path: 'word' }];
    for (const [expected, object] of [
      ['secret/login/word', chartPod(projected({ name: 'login' }))],
      [
        'secret/login/root',
        chartPod(projected({ name: 'tls', items: [{ key: 'a', path: 'a' }] }, { name: 'login', items })),
      ],
      ['secret/login/root', chartPod({ secret: { secretName: 'login', items } })],
      [
        'secret/login/a',
        chartPod({ secret: { secretName: 'login' } }, { mountPath: `${chartFolder}/word`, subPath: 'a' }),
      ],
      [undefined, chartPod(projected({ name: 'login' }, { name: 'other' }))],
      [undefined, chartPod({ csi: { driver: 'secrets-store.csi.k8s.io' } })],
      [undefined, chartPod(projected({ name: 'login' }), { mountPath: `${chartFolder}/wo` })],
    ] as const) {
      api.objects.splice(0, 1, object);
      const [found] = await findInNamespace({ context: 'lab', namespace: 'db' }, ['my-etcd-0'], programs, signal);
      assert.deepEqual([found?.reach.username, found?.reach.kubectl?.passwordFrom], ['root', expected]);
    }
  });

  it('signs in with an existing Secret of the chart, or with the login that the user gives @slow', async () => {
    etcd = await startEtcd({ auth: { rootPassword: 'from the chart' } });
    api.objects.push(chartPod(projected({ name: 'login' }), undefined, etcd.members[0]?.port));
    const list = (options: readonly string[], variables = {}) =>
      runCommandLine(['list', '--kube-context', 'lab', ...options], {
        ...api.environment,
        ...variables,
      } as Environment);
    assert.equal((await list(['--user', 'root:from the chart'])).code, 0);
    assert.equal((await list(['--user', 'root'], { ETCDCTL_PASSWORD: 'from the chart' })).code, 0);
    assert.match((await list(['--user', 'reader'])).stderr, /requires the password of reader/);
    assert.doesNotMatch(api.requestedPaths.join(), /secrets/);
    api.objects.push(secret('db/login', { word: 'from the chart' }));
    assert.equal((await list([])).code, 0);
    assert.equal((await list(['--user', 'root'])).code, 0);
  });

  it('recognizes each system by its pods, without reading a Secret', async () => {
    const named = (name: string, more = {}) => ({ 'app.kubernetes.io/name': name, ...more });
    const variables = [
      { name: 'POD', valueFrom: { fieldRef: { fieldPath: 'metadata.name' } } },
      {
        name: 'ETCD_ADVERTISE_CLIENT_URLS',
        value: 'http://$(POD).headless.chart.svc.cluster.local:2379,http://all:2379',
      },
      { name: 'BITNAMI_DEBUG', value: 'false' },
      { name: 'ETCD_ROOT_PASSWORD_FILE', value: '/secrets/password' },
    ];
    const annotations = { 'kubeadm.kubernetes.io/etcd.advertise-client-urls': 'https://192.0.2.1:2379' };
    const clientUrlTls = {
      tlsCASecretRef: { name: 'ca', dataKey: 'bundle.crt' },
      clientTLSSecretRef: { name: 'client' },
    };
    api.objects.push(
      pod('kube-system/etcd-cp1', { owner: 'Node', labels: { component: 'etcd' }, annotations }),
      pod('openshift-etcd/etcd-cp1', { owner: 'Node' }),
      pod('team/dev-etcd-0', { labels: { app: 'vcluster-etcd', release: 'dev', 'controller-revision-hash': 'a1' } }),
      pod('shoot/etcd-main-0', { labels: named('etcd-main', { 'app.kubernetes.io/managed-by': 'etcd-druid' }) }),
      { kind: 'Etcd', metadata: { name: 'etcd-main', namespace: 'shoot' }, spec: { etcd: { clientUrlTls } } },
      pod('kamaji/kamaji-etcd-0', { labels: named('kamaji'), secrets: ['kamaji-etcd-certs'] }),
      pod('chart/my-etcd-0', {
        labels: named('etcd'),
        container: { env: variables, volumeMounts: [{ name: 'files', mountPath: '/secrets' }] },
        secrets: ['login'],
      }),
      pod('web/shop-0', { container: { name: 'nginx' } }),
    );
    const found: FoundPods[] = [];
    for (const [namespace, names] of await listEtcdPods({ context: 'lab' }, programs, signal)) {
      found.push(...(await findInNamespace({ context: 'lab', namespace }, names, programs, signal)));
    }
    assert.deepEqual(
      found.map(({ system, nodes, reach: { endpoints, tls, kubectl } }) =>
        [system, kubectl?.selector, ...endpoints, nodes ?? kubectl?.passwordFrom ?? [tls?.caFile, tls?.keyFile]].join(
          ' ',
        ),
      ),
      [
        'Kubernetes component=etcd https://192.0.2.1:2379 cp1',
        'OpenShift app=etcd https://192.0.2.7:2379 configmap/etcd-ca-bundle/ca-bundle.crt,secret/etcd-client/tls.key',
        'vcluster app=vcluster-etcd,release=dev https://dev-etcd-0.dev-etcd.team.svc:2379 secret/dev-certs/etcd-ca.crt,secret/dev-certs/apiserver-etcd-client.key',
        'etcd-druid app.kubernetes.io/managed-by=etcd-druid,app.kubernetes.io/name=etcd-main https://etcd-main-0.etcd-main.shoot.svc:2379 secret/ca/bundle.crt,secret/client/tls.key',
        'Kamaji app.kubernetes.io/name=kamaji https://kamaji-etcd-0.kamaji-etcd.kamaji.svc:2379 secret/kamaji-etcd-certs/ca.crt,secret/kamaji-etcd-root-client-certs/tls.key',
        'Bitnami app.kubernetes.io/name=etcd http://my-etcd-0.headless.chart.svc.cluster.local:2379 secret/login/password',
      ],
    );
    assert.doesNotMatch(api.requestedPaths.join(), /secrets/);
    assert.equal(
      await failureOf(openThroughKubectl({ context: 'lab', namespace: 'kube-system' }, { programs })),
      'onlyOnNode',
    );
    assert.equal(await failureOf(openThroughKubectl({ context: 'lab' }, { programs })), 'severalFound');
  });

  it('says why kubectl failed', async () => {
    assert.deepEqual(await listContexts(programs, signal), ['expired', 'lab', 'limited']);
    const reasonFor = (fields: object) => {
      const kubectl = { context: 'lab', namespace: 'db', selector: 'app=etcd', ...fields };
      return failureOf(
        openClusterSource({ id: 'a', name: 'a', endpoints: ['http://etcd-0:2379'], kubectl }, {}, { programs }),
      );
    };
    assert.equal(await reasonFor({ context: 'expired' }), 'signIn');
    assert.equal(await reasonFor({ context: 'limited' }), 'forbidden');
    assert.equal(await reasonFor({ context: 'unknown' }), 'noContext');
    assert.equal(await reasonFor({}), 'noPod');
    for (const field of ['context', 'namespace', 'selector', 'passwordFrom']) {
      assert.equal(await reasonFor({ [field]: '--help' }), 'badName', field);
    }
  });

  it('takes the certificates of Talos from what a script prints in place of talosctl', async () => {
    etcd = await startEtcd({ tls: 'mutual' });
    const { ca = '', client } = etcd.certificates ?? {};
    const answers = {
      etcdrootsecrets: { etcdCA: { crt: btoa(ca), key: '' } },
      etcdsecrets: { etcdAdmin: { crt: btoa(client?.certificate ?? ''), key: btoa(client?.key ?? '') } },
    };
    const cases = Object.entries(answers).map(
      ([type, spec]) => `'get --nodes=127.0.0.1 --output=json ${type}') echo '${JSON.stringify({ spec })}';;`,
    );
    const folder = api.environment.KUBECACHEDIR ?? '';
    await writeFile(join(folder, 'talosctl'), `#!/bin/sh\ncase "$*" in\n${cases.join('\n')}\nesac\n`, { mode: 0o755 });
    const configuration = { id: 'a', name: 'a', endpoints: etcd.endpoints, tls: { source: 'talosctl' } } as const;
    const source = await openClusterSource(configuration, {}, { programs: { environment: { PATH: folder } } });
    opened = source;
    await source.store[writerKey].put(key, key);
  });
});
