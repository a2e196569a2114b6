/** A proxy in front of a real member without TLS, which lets chosen gRPC calls fail and passes on everything else. */

import { once } from 'node:events';
import {
  type ClientHttp2Session,
  type ClientHttp2Stream,
  connect as connectHttp2,
  createServer as createHttp2Server,
  type IncomingHttpHeaders,
  type ServerHttp2Stream,
} from 'node:http2';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import type { Readable } from 'node:stream';

/** The status and the message with which etcd reports each failure (etcd, api/v3rpc/rpctypes/error.go). */
const failures = {
  timeout: { 'grpc-status': '4', 'grpc-message': 'context deadline exceeded' },
  denied: { 'grpc-status': '7', 'grpc-message': 'etcdserver: permission denied' },
  overloaded: { 'grpc-status': '8', 'grpc-message': 'etcdserver: too many requests' },
};

export type CallFailure = keyof typeof failures;

export interface FailingProxy {
  readonly endpoint: string;
  /** The client port of the member. It can be set after the start, so that the member can advertise the proxy. */
  targetPort: number;
  /** Is asked for each call, with a method such as `Maintenance/Status`. Undefined passes the call on. */
  decide: (method: string) => CallFailure | undefined;
  /** Is called with the response to each call that is passed on. */
  observe: (method: string, response: Readable) => void;
  /** Stops forwarding the responses of the watches that are open now. All other calls continue to work. */
  muteWatches(): void;
  /** Resets the watches that are open now, as a proxy does at its time limit. */
  resetWatches(): void;
  close(): void;
}

/** In bytes. With the default of HTTP/2, a distant member would send only 64 KiB in each round trip. */
const initialWindowSize = 4 * 1024 * 1024;

/** What gRPC adds itself, or may not be sent on. */
const connectionHeaders = new Set(['connection', 'host']);

export async function startFailingProxy(targetPort = 0): Promise<FailingProxy> {
  const watches = new Map<ServerHttp2Stream, ClientHttp2Stream>();
  const grpc = createHttp2Server().on('session', session => {
    const target = connectHttp2(`http://127.0.0.1:${proxy.targetPort}`, { settings: { initialWindowSize } });
    target.once('connect', () => target.setLocalWindowSize(initialWindowSize));
    target.on('error', () => {}).once('close', () => session.destroy());
    session.on('error', () => {}).once('close', () => target.destroy());
    session.on('stream', (stream, headers) => {
      stream.on('error', () => {});
      const method = (headers[':path'] ?? '').replace('/etcdserverpb.', '');
      const failure = proxy.decide(method);
      if (failure) {
        stream.respond(
          { ':status': 200, 'content-type': 'application/grpc', ...failures[failure] },
          { endStream: true },
        );
      } else if (!target.destroyed) {
        const onward = passOn(stream, headers, target);
        proxy.observe(method, onward);
        if (method === 'Watch/Watch') {
          watches.set(
            stream.once('close', () => watches.delete(stream)),
            onward,
          );
        }
      }
    });
  });
  const grpcPort = await listen(grpc);
  const sockets = new Set<Socket>();
  // Metrics and the version are requested with HTTP/1 on the same port.
  const front = createServer({ noDelay: true }, client => {
    sockets.add(client.on('error', () => {}).once('close', () => sockets.delete(client)));
    client.once('data', first => {
      const port = first.includes('PRI * HTTP/2') ? grpcPort : proxy.targetPort;
      const behind = connect({ port, host: '127.0.0.1', noDelay: true }).on('error', () => client.destroy());
      client.once('close', () => behind.destroy());
      behind.write(first);
      client.pipe(behind).pipe(client);
    });
  });
  const proxy: FailingProxy = {
    endpoint: `http://127.0.0.1:${await listen(front)}`,
    targetPort,
    decide: () => undefined,
    observe: () => undefined,
    muteWatches: () => {
      for (const [stream, onward] of watches) {
        onward.unpipe(stream).resume();
      }
    },
    resetWatches: () => {
      for (const stream of watches.keys()) {
        stream.destroy(new Error('The time limit has passed'));
      }
    },
    close: () => {
      for (const socket of sockets) {
        socket.destroy();
      }
      front.close();
      grpc.close();
    },
  };
  return proxy;
}

async function listen(server: Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return (server.address() as AddressInfo).port;
}

function passOn(
  stream: ServerHttp2Stream,
  headers: IncomingHttpHeaders,
  target: ClientHttp2Session,
): ClientHttp2Stream {
  const onward = target.request(
    Object.fromEntries(Object.entries(headers).filter(([name]) => !connectionHeaders.has(name))),
  );
  onward.on('error', () => stream.destroy());
  stream.once('close', () => onward.close());
  let trailers: IncomingHttpHeaders = {};
  onward.on('response', (answer, flags) => {
    // Bit 1 says that nothing follows (RFC 9113, 6.2).
    const isOver = (flags & 1) === 1;
    if (!stream.destroyed) {
      stream.respond(answer, { endStream: isOver, waitForTrailers: !isOver });
    }
  });
  onward.on('trailers', received => {
    trailers = received;
  });
  stream.on('wantTrailers', () => stream.sendTrailers(trailers));
  stream.pipe(onward).pipe(stream);
  return onward;
}
