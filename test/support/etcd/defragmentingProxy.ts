import { once } from 'node:events';
import { createServer as createHttpServer } from 'node:http';
import { createServer as createHttp2Server } from 'node:http2';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';

export interface DefragmentingProxy {
  readonly endpoint: string;
  /** The endpoint of the member behind it, without TLS. */
  target: string;
  close(): void;
}

async function listen(server: Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return (server.address() as AddressInfo).port;
}

/**
 * Shows a real member as it looks while it defragments (seen with etcd 3.5 and 3.6): no call is answered, and its
 * metrics say why. A real defragmentation of test data ends too soon to be observed.
 */
export async function startDefragmentingProxy(): Promise<DefragmentingProxy> {
  const grpc = createHttp2Server().on('stream', stream => stream.on('error', () => {}));
  const http = createHttpServer(async ({ url }, response) => {
    const text = url === '/metrics' ? await (await fetch(`${proxy.target}${url}`)).text() : undefined;
    if (text !== undefined) {
      response.end(text.replace('\netcd_disk_defrag_inflight 0\n', '\netcd_disk_defrag_inflight 1\n'));
    }
  });
  const [grpcPort, httpPort] = await Promise.all([listen(grpc), listen(http)]);
  const sockets: Socket[] = [];
  const front = createServer(client => {
    sockets.push(client.on('error', () => {}));
    client.once('data', first => {
      const behind = connect(first.includes('PRI * HTTP/2') ? grpcPort : httpPort, '127.0.0.1').on('error', () => {});
      sockets.push(behind);
      behind.write(first);
      client.pipe(behind).pipe(client);
    });
  });
  const proxy: DefragmentingProxy = {
    endpoint: `http://127.0.0.1:${await listen(front)}`,
    target: '',
    close: () => {
      for (const socket of sockets) {
        socket.destroy();
      }
      for (const server of [front, grpc, http]) {
        server.close();
      }
    },
  };
  return proxy;
}
