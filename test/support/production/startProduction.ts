/** The conditions of production: a cluster that is busy and far away, and a company's proxy that cannot reach it. */

import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { bytesFromText } from '#core/base/bytes';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { startDemoEtcd } from '../demo/demoEtcd';
import type { RunningEtcd } from '../etcd/startEtcd';
import { startTcpProxy, type TcpProxy } from '../tcpProxy';
import { startWorkload } from './workload';

export interface Production {
  readonly etcd: RunningEtcd;
  /** A client beside the server, without the delay. */
  readonly store: EtcdStore;
  /** The address of the member through the link, which the member also advertises. */
  readonly endpoint: string;
  readonly caFile: string;
  readonly link: TcpProxy;
  /** For `http.proxy`. It answers every request with 503. */
  readonly proxyUrl: string;
  /** The number of requests for the cluster that have reached that proxy. */
  readonly proxiedRequests: number;
  stop(): Promise<void>;
}

/** VS Code exempts only 127.0.0.1 from its proxy. macOS has no other loopback address unless one is configured. */
const host = process.platform === 'darwin' ? '127.0.0.1' : '127.0.0.2';

/**
 * Starts an etcd with TLS and the state of a Kubernetes cluster, its workload, the link and the proxy.
 * @param roundTrip Of the link, in milliseconds.
 */
export async function startProduction(roundTrip = 80): Promise<Production> {
  const directory = await mkdtemp(join(tmpdir(), 'etcdscope-production-'));
  const link = await startTcpProxy(0, host);
  const endpoint = `https://${host}:${link.port}`;
  const etcd = await startDemoEtcd(directory, { tls: 'server', advertise: () => endpoint });
  link.redirect(etcd.members[0]?.port ?? 0);
  link.delay(roundTrip / 2);
  const ca = etcd.certificates?.ca ?? '';
  const caFile = join(directory, 'ca.crt');
  await writeFile(caFile, ca);
  const store = await openEtcd({ endpoints: etcd.endpoints, tls: { ca: bytesFromText(ca) } });
  const workload = startWorkload(store);
  let proxiedRequests = 0;
  const proxy = await startUnavailableProxy(target => {
    proxiedRequests += target.includes(host) ? 1 : 0;
  });
  return {
    etcd,
    store,
    endpoint,
    caFile,
    link,
    proxyUrl: `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`,
    get proxiedRequests() {
      return proxiedRequests;
    },
    stop: async () => {
      try {
        await workload.stop();
      } finally {
        store.close();
        proxy.close().closeAllConnections();
        await Promise.all([link.close(), etcd.stop()]);
        await rm(directory, { recursive: true, force: true });
      }
    },
  };
}

async function startUnavailableProxy(onRequest: (target: string) => void) {
  const server = createServer(({ url = '' }, response) => {
    onRequest(url);
    response.writeHead(503).end();
  });
  server.on('connect', ({ url = '' }, socket) => {
    onRequest(url);
    socket.on('error', () => socket.destroy());
    socket.end('HTTP/1.1 503 Service Unavailable\r\nContent-Length: 0\r\n\r\n');
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return server;
}
