/** Starts a real etcd, API server, controller manager and scheduler on loopback, with one simulated node. */
import { generateKeyPairSync, randomUUID } from 'node:crypto';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePorts, makeCertificates, type RunningEtcd, type StartEtcdOptions, startEtcd } from '../etcd';
import { type GuardedProcess, startGuarded } from '../etcd/guardedProcess';
import { eventually, retryWhile } from '../eventually';
import { testResultsDirectory } from '../testResults';
import { ApiClient } from './apiClient';
import { findApiServer, findKubernetes, type KubernetesProgram, type KubernetesRelease } from './findKubernetes';
import { startSimulatedNode } from './simulatedNode';

export interface ControlPlane {
  readonly etcd: RunningEtcd;
  /** With all permissions. */
  readonly api: ApiClient;
  /** The path of the audit log, if one was asked for. It has the writes of Deployments, with their bodies. */
  readonly auditLog: string;
  readonly kubeconfig: string;
  /** Ends the controllers, the scheduler and the node, so that objects keep the status that a test gives them. */
  freeze(): Promise<void>;
  /** The new controllers have no caches, and check every object again. */
  restartControllers(): Promise<void>;
  /** Kills the programs of Kubernetes, and starts them again after some work. */
  whileStopped(work: () => Promise<void>): Promise<void>;
  /** Ends everything. The end of each program's log stays in test-results. */
  stop(): Promise<void>;
}

interface ControlPlaneOptions {
  readonly hasAuditLog?: boolean;
  /** See {@link startSimulatedNode}. */
  readonly givesAddresses?: boolean;
  readonly etcdOptions?: StartEtcdOptions;
  /** The path of an EncryptionConfiguration. The API server reads it each time that it starts. */
  readonly encryptionConfiguration?: string;
  readonly release?: KubernetesRelease;
  /** More flags for the API server, without their dashes. */
  readonly apiServerFlags?: Readonly<Record<string, string>>;
}

/** Resolves when the API server is ready and the controllers work. @throws {UnavailableError} */
export async function startControlPlane(options: ControlPlaneOptions = {}): Promise<ControlPlane> {
  const { hasAuditLog = false, givesAddresses = false, etcdOptions, encryptionConfiguration } = options;
  const programs = await findKubernetes();
  const apiServerPath = await findApiServer(options.release);
  const folder = await mkdtemp(join(tmpdir(), 'etcdscope-control-plane-'));
  const undo: (() => unknown)[] = [() => rm(folder, { recursive: true, force: true })];
  const stop = async () => {
    for (const step of undo.splice(0).reverse()) {
      await step();
    }
  };
  const start = async (program: KubernetesProgram, flags: Readonly<Record<string, unknown>>) => {
    const args = Object.entries(flags).map(([name, value]) => `--${name}=${value}`);
    const path = program === 'kube-apiserver' ? apiServerPath : join(programs, program);
    const started = await startGuarded(path, args);
    undo.push(() => endAndKeepLog(program, started));
    return started;
  };
  try {
    const etcd = await startEtcd({ version: '3.5', ...etcdOptions });
    undo.push(() => etcd.stop());
    const etcdFlags = await writeEtcdCredentials(folder, etcd);
    const [port] = await freePorts(1);
    const url = `https://127.0.0.1:${port}`;
    const { token, ca, files } = await writeCredentials(folder, url);
    const auditLog = join(folder, 'audit.log');
    const policy = join(folder, 'audit-policy.json');
    const rules = [{ level: 'RequestResponse', verbs: ['create', 'update', 'patch'], resources: [{ group: 'apps' }] }];
    await writeFile(policy, JSON.stringify({ apiVersion: 'audit.k8s.io/v1', kind: 'Policy', rules }));
    const startApiServer = () =>
      start('kube-apiserver', {
        ...(hasAuditLog && { 'audit-log-path': auditLog, 'audit-policy-file': policy }),
        ...(encryptionConfiguration && { 'encryption-provider-config': encryptionConfiguration }),
        ...etcdFlags,
        'etcd-servers': etcd.endpoints.join(),
        'bind-address': '127.0.0.1',
        'secure-port': port,
        // The Service `kubernetes` cannot have an address on loopback.
        'advertise-address': '127.0.0.1',
        'endpoint-reconciler-type': 'none',
        'service-cluster-ip-range': '10.96.0.0/16',
        'tls-cert-file': files.certificate,
        'tls-private-key-file': files.key,
        'token-auth-file': files.tokens,
        'service-account-issuer': 'https://kubernetes.default.svc',
        'service-account-key-file': files.signingKey,
        'service-account-signing-key-file': files.signingKey,
        // The tests decide when history is compacted.
        'etcd-compaction-interval': 0,
        ...options.apiServerFlags,
      });
    let apiServer = await startApiServer();
    const api = new ApiClient(url, token, ca);
    undo.push(() => api.close());
    const untilReady = () =>
      retryWhile(
        'the API server to be ready',
        () => true,
        () => api.assertReady(),
      );
    await untilReady();
    const client = { kubeconfig: files.kubeconfig, 'secure-port': 0, 'leader-elect': false };
    const startControllers = () => start('kube-controller-manager', { ...client, 'root-ca-file': files.ca });
    let controllers = await startControllers();
    // 1.34.3 has left a Pod unschedulable after its claim was bound. By default, it tries such a Pod again only after
    // five minutes.
    const startScheduler = () => start('kube-scheduler', { ...client, 'pod-max-in-unschedulable-pods-duration': '1s' });
    let scheduler = await startScheduler();
    let stopNode = await startSimulatedNode(api, givesAddresses);
    undo.push(() => stopNode());
    await eventually(
      'the controllers to create the default ServiceAccount',
      async () => !!(await api.get('/api/v1/namespaces/default/serviceaccounts/default')),
    );
    const restartControllers = async () => {
      await controllers.kill();
      controllers = await startControllers();
    };
    const freeze = async () => {
      await stopNode();
      await Promise.all([controllers.kill(), scheduler.kill()]);
    };
    const whileStopped = async (work: () => Promise<void>) => {
      await freeze();
      await apiServer.kill();
      await work();
      apiServer = await startApiServer();
      await untilReady();
      controllers = await startControllers();
      scheduler = await startScheduler();
      stopNode = await startSimulatedNode(api, givesAddresses);
    };
    return { etcd, api, auditLog, kubeconfig: files.kubeconfig, freeze, restartControllers, whileStopped, stop };
  } catch (error) {
    await stop();
    throw error;
  }
}

async function endAndKeepLog(program: KubernetesProgram, started: GuardedProcess): Promise<void> {
  await started.kill();
  await mkdir(join(testResultsDirectory, 'logs'), { recursive: true });
  await writeFile(join(testResultsDirectory, 'logs', `${program}.${started.pid}.log`), started.output());
}

/** Returns the flags with which the API server connects to an etcd that has TLS. */
async function writeEtcdCredentials(folder: string, { certificates }: RunningEtcd): Promise<Record<string, string>> {
  if (!certificates) {
    return {};
  }
  const { ca, client } = certificates;
  const contents = { 'etcd-cafile': ca, 'etcd-certfile': client.certificate, 'etcd-keyfile': client.key };
  const flags: Record<string, string> = {};
  for (const [flag, content] of Object.entries(contents)) {
    flags[flag] = join(folder, flag);
    await writeFile(join(folder, flag), content, { mode: 0o600 });
  }
  return flags;
}

/** Writes what the programs need to trust each other: one token for all clients, and a certificate for the server. */
async function writeCredentials(folder: string, server: string) {
  const { ca, server: pair } = makeCertificates();
  const token = randomUUID();
  const write = async (name: string, content: string | Buffer) => {
    await writeFile(join(folder, name), content, { mode: 0o600 });
    return join(folder, name);
  };
  const caFile = await write('ca.crt', ca);
  const kubeconfig = {
    clusters: [{ name: 'test', cluster: { server, 'certificate-authority': caFile } }],
    users: [{ name: 'admin', user: { token } }],
    contexts: [{ name: 'test', context: { cluster: 'test', user: 'admin' } }],
    'current-context': 'test',
  };
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const files = {
    ca: caFile,
    certificate: await write('server.crt', pair.certificate),
    key: await write('server.key', pair.key),
    tokens: await write('tokens.csv', `${token},admin,admin,system:masters\n`),
    signingKey: await write('signing.key', privateKey.export({ type: 'sec1', format: 'pem' })),
    kubeconfig: await write('kubeconfig', JSON.stringify(kubeconfig)),
  };
  return { token, ca, files };
}
