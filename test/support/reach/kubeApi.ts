/**
 * As much of Kubernetes as Debian's kubectl requires to get pods, logs and Secrets, and to forward ports. A real API
 * server cannot forward without a kubelet.
 */
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:https';
import { type AddressInfo, connect, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import type { Duplex } from 'node:stream';
import { makeCertificates } from '../etcd';
import { debianFolders, type RunningProcess, runningProcesses } from './debianPrograms';

export interface KubeObject {
  readonly kind: string;
  readonly metadata: { name: string; namespace: string; labels?: Record<string, string> } & Record<string, unknown>;
  /** Of a pod: the port of 127.0.0.1 that each of its ports leads to. */
  readonly localPort?: number | undefined;
  /** Of a pod: the log of its stopped container. The current one has none. */
  readonly previousLog?: string;
  readonly [field: string]: unknown;
}

export interface KubeApi {
  /** With it, `kubectl` has the contexts `lab`, `expired` (401) and `limited` (403). */
  readonly environment: NodeJS.ProcessEnv;
  readonly objects: KubeObject[];
  readonly requestedPaths: string[];
  /** The kubectl processes of this process. */
  clients(): readonly RunningProcess[];
  /** Ends all port forwards, as a restart of the API server does. */
  cut(): void;
  stop(): Promise<void>;
}

const druid = { groupVersion: 'druid.gardener.cloud/v1alpha1', version: 'v1alpha1' };
const resources = (...kinds: string[]) => ({
  resources: kinds.map(kind => ({ kind, name: `${kind.toLowerCase()}s`, namespaced: true, verbs: ['get', 'list'] })),
});
const discovery: Readonly<Record<string, object>> = {
  '/api': { versions: ['v1'] },
  '/apis': { groups: [{ name: 'druid.gardener.cloud', versions: [druid], preferredVersion: druid }] },
  '/api/v1': { groupVersion: 'v1', ...resources('Pod', 'Secret', 'ConfigMap') },
  [`/apis/${druid.groupVersion}`]: { ...druid, ...resources('Etcd') },
};

/** @throws {UnavailableError} */
export async function startKubeApi(): Promise<KubeApi> {
  const [kubectl = ''] = await debianFolders('sid', ['kubectl']);
  const { ca, server: pair } = makeCertificates();
  const objects: KubeObject[] = [];
  const requestedPaths: string[] = [];
  const forwards = new Set<Duplex>();
  const find = (url: URL) => {
    const [, namespace, resource, name] =
      /\/v1\w*(?:\/namespaces\/([^/]+))?\/(\w+)(?:\/([^/]+))?/.exec(url.pathname) ?? [];
    const terms = (url.searchParams.get('labelSelector')?.split(',') ?? []).map(term => term.split('='));
    const items = objects
      .filter(({ kind }) => `${kind.toLowerCase()}s` === resource)
      .filter(({ metadata }) => (namespace ?? metadata.namespace) === metadata.namespace)
      .filter(({ metadata }) => (name ?? metadata.name) === metadata.name)
      .filter(({ metadata }) => terms.every(([key = '', value]) => metadata.labels?.[key] === value))
      .map(object => ({ apiVersion: object.kind === 'Etcd' ? druid.groupVersion : 'v1', ...object }));
    return { name, items };
  };
  const server = createServer({ cert: pair.certificate, key: pair.key }, (request, response) => {
    const url = new URL(request.url ?? '', 'https://api');
    requestedPaths.push(url.pathname);
    const { name, items } = find(url);
    const send = (code: number, body: object) =>
      response.writeHead(code, { 'content-type': 'application/json' }).end(JSON.stringify(body));
    const refuse = (code: number, reason: string) =>
      send(code, { kind: 'Status', apiVersion: 'v1', status: 'Failure', code, reason, message: reason });
    const user = request.headers.authorization?.replace('Bearer ', '');
    const known = discovery[url.pathname];
    if (user === 'expired') {
      refuse(401, 'Unauthorized');
    } else if (known) {
      send(200, known);
    } else if (user === 'limited') {
      refuse(403, 'Forbidden');
    } else if (url.pathname.endsWith('/log')) {
      response.end(url.searchParams.has('previous') ? items[0]?.previousLog : '');
    } else if (name === undefined) {
      send(200, { kind: 'PodList', apiVersion: 'v1', items });
    } else {
      if (items[0]) {
        send(200, items[0]);
      } else {
        refuse(404, 'NotFound');
      }
    }
  });
  server.on('upgrade', (request, socket) => {
    const port = find(new URL(request.url ?? '', 'https://api')).items[0]?.localPort;
    socket.on('error', () => undefined);
    // kubectl tries WebSocket first, and then SPDY.
    if (request.headers.upgrade !== 'SPDY/3.1' || port === undefined) {
      socket.end('HTTP/1.1 400 Bad Request\r\nContent-Length: 0\r\n\r\n');
      return;
    }
    forwards.add(socket.once('close', () => forwards.delete(socket)));
    socket.write(
      'HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: SPDY/3.1\r\nX-Stream-Protocol-Version: portforward.k8s.io\r\n\r\n',
    );
    forwardStreams(socket, port);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const home = await mkdtemp(join(tmpdir(), 'etcdscope-kube-'));
  const users = ['lab', 'expired', 'limited'];
  const cluster = {
    server: `https://127.0.0.1:${(server.address() as AddressInfo).port}`,
    'certificate-authority-data': btoa(ca),
  };
  const config = {
    clusters: [{ name: 'api', cluster }],
    users: users.map(name => ({ name, user: { token: name } })),
    contexts: users.map(name => ({ name, context: { cluster: 'api', user: name } })),
  };
  await writeFile(join(home, 'config'), JSON.stringify({ apiVersion: 'v1', kind: 'Config', ...config }));
  const cut = () => {
    for (const socket of forwards) {
      socket.destroy();
    }
  };
  return {
    environment: {
      KUBECACHEDIR: home,
      KUBECONFIG: join(home, 'config'),
      PATH: `${join(kubectl, 'usr/bin')}${delimiter}${process.env.PATH}`,
    },
    objects,
    requestedPaths,
    clients: () =>
      runningProcesses().filter(each => each.parent === process.pid && each.command.startsWith('kubectl ')),
    cut,
    stop: async () => {
      cut();
      server.close().closeAllConnections();
      await rm(home, { recursive: true, force: true });
    },
  };
}

/**
 * Speaks SPDY/3.1 without reading its compressed headers. For each connection, kubectl opens a stream for errors, which
 * it ends at once, and one for the data.
 */
function forwardStreams(client: Duplex, port: number): void {
  const synStream = 0x80030001;
  const synReply = 0x80030002;
  const reset = 0x80030003;
  const ping = 0x80030006;
  const finished = 1;
  const streams = new Map<number, Socket>();
  const send = (first: number, flags: number, body: Buffer = Buffer.alloc(0)) => {
    const head = Buffer.alloc(8);
    head.writeUInt32BE(first);
    head.writeUInt32BE(flags * 2 ** 24 + body.length, 4);
    client.write(Buffer.concat([head, body]));
  };
  const open = (id: number) => {
    const socket = connect({ host: '127.0.0.1', port, noDelay: true }).on('error', () => undefined);
    streams.set(id, socket);
    return socket.on('data', bytes => send(id, 0, bytes)).once('close', () => send(id, finished));
  };
  // One zlib stream for all replies (RFC 1950, 1951): each is a stored block with a count of 0 headers, and a flush.
  let zlibHeader = '7801';
  let received = Buffer.alloc(0);
  client.on('data', bytes => {
    received = Buffer.concat([received, bytes]);
    while (received.length >= 8 && received.length >= 8 + received.readUIntBE(5, 3)) {
      const first = received.readUInt32BE(0);
      const flags = received.readUInt8(4);
      const body = received.subarray(8, 8 + received.readUIntBE(5, 3));
      received = received.subarray(8 + body.length);
      if (first === synStream) {
        const headers = Buffer.from(`${zlibHeader}000400fbff00000000000000ffff`, 'hex');
        send(synReply, 0, Buffer.concat([body.subarray(0, 4), headers]));
        zlibHeader = '';
      } else if (first === ping) {
        send(ping, 0, body);
      } else if (first === reset) {
        streams.get(body.readUInt32BE(0))?.destroy();
      } else if (first < 2 ** 31 && body.length > 0) {
        (streams.get(first) ?? open(first)).write(body);
      } else if (first < 2 ** 31 && flags === finished) {
        const stream = streams.get(first);
        if (stream) {
          stream.end();
        } else {
          send(first, finished);
        }
      }
    }
  });
  client.once('end', () => client.destroy());
  client.once('close', () => {
    for (const socket of streams.values()) {
      socket.destroy();
    }
  });
}

interface PodFields {
  readonly labels?: Record<string, string>;
  readonly owner?: string;
  readonly container?: object;
  readonly secrets?: readonly string[];
  readonly volumes?: readonly object[];
  readonly annotations?: object;
  readonly localPort?: number | undefined;
}

/** Returns a pod of the StatefulSet that its name begins with. */
export function pod(
  place: string,
  { labels, owner = 'StatefulSet', container, secrets = [], volumes = [], annotations, localPort }: PodFields,
): KubeObject {
  const [namespace = '', name = ''] = place.split('/');
  const set = name.replace(/-\w+$/, '');
  return {
    kind: 'Pod',
    metadata: {
      name,
      namespace,
      labels: labels ?? { app: set },
      annotations,
      ownerReferences: [{ kind: owner, name: set }],
    },
    spec: {
      ...(owner === 'Node' ? { nodeName: 'cp1' } : { subdomain: set }),
      containers: [{ name: 'etcd', ...container }],
      volumes: [...secrets.map(secretName => ({ name: 'files', secret: { secretName } })), ...volumes],
    },
    status: { phase: 'Running', podIP: '192.0.2.7' },
    localPort,
  };
}

/** Returns the mirror Pod of an etcd that runs on a control plane node, and mounts a path of that node. */
export function staticEtcdPod(node: string, path = '/etc/kubernetes/pki/etcd'): KubeObject {
  return {
    kind: 'Pod',
    metadata: {
      name: `etcd-${node}`,
      namespace: 'kube-system',
      labels: { component: 'etcd' },
      annotations: { 'kubernetes.io/config.mirror': 'c265' },
      ownerReferences: [{ kind: 'Node', name: node }],
    },
    spec: {
      nodeName: node,
      containers: [{ name: 'etcd', command: ['etcd', '--advertise-client-urls=https://192.0.2.7:2379'] }],
      volumes: [{ name: 'etcd-certs', hostPath: { path } }],
    },
    status: { phase: 'Running' },
  };
}

export function secret(place: string, data: Record<string, string | undefined>): KubeObject {
  const [namespace = '', name = ''] = place.split('/');
  const encoded = Object.entries(data).map(([field, text = '']) => [field, btoa(text)]);
  return { kind: 'Secret', metadata: { name, namespace }, data: Object.fromEntries(encoded) };
}
