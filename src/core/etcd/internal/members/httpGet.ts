/** Reads the HTTP endpoints on the client port of a member: /metrics, /livez, /version. */

import { ClientRequest, Agent as HttpAgent, type IncomingMessage } from 'node:http';
import { Agent as HttpsAgent, type RequestOptions } from 'node:https';
import { type Duplex, pipeline } from 'node:stream';
import { TLSSocket } from 'node:tls';
import { createGunzip } from 'node:zlib';
import { EtcdscopeError } from '../../../base/errors';
import { connectVerified } from '../../connectTls';
import type { HttpAnswer } from '../../memberStatus';
import { requestAddressOf, type Target } from '../../transport';
import type { TlsMaterial } from '../tlsMaterial';
import { httpProblem, serverCertificate } from './handshake';

export interface HttpGetOptions {
  readonly maxBytes: number;
  /** Does not use a kept connection. */
  readonly isFresh?: boolean | undefined;
  /** GET by default. A POST has no body, and must only read, because it can be repeated. */
  readonly method?: 'POST' | undefined;
  /** Cancels the request with `cancelled`. */
  readonly signal: AbortSignal;
}

/** The maximum number of concurrent connections to one member. */
const maxSockets = 4;
/**
 * The number of these connections to keep for later requests: a health check requests /metrics in parallel with its
 * probes.
 */
const maxKeptSockets = 2;

/** In milliseconds. A connection keeps the certificate of its handshake, even after the member has renewed it. */
const maxSecureAge = 60_000;

interface SecureRequestOptions extends RequestOptions {
  readonly agent: SecureAgent;
  readonly connect: () => TLSSocket;
}

/** Lets each request say how its connection is opened, so that HTTP has the same TLS as gRPC. */
export class SecureAgent extends HttpsAgent {
  override createConnection({ connect }: SecureRequestOptions): TLSSocket {
    return connect();
  }
}

/** Keeps connections for a limited time, so that each has a recent certificate. */
class RenewingAgent extends SecureAgent {
  private readonly firstKeptAt = new WeakMap<Duplex, number>();

  constructor(private readonly maxAge: number) {
    super({ keepAlive: true, maxSockets, maxFreeSockets: maxKeptSockets });
  }

  /** Called by Node after each response. Node closes the connection if this returns false. */
  override keepSocketAlive(socket: Duplex): boolean {
    super.keepSocketAlive(socket);
    const now = performance.now();
    const since = this.firstKeptAt.get(socket) ?? now;
    this.firstKeptAt.set(socket, since);
    return now - since < this.maxAge;
  }
}

/** Sends GET requests and keeps the connections for later requests. {@link close} ends them. */
export class HttpReader {
  private readonly plain = new HttpAgent({ keepAlive: true, maxSockets, maxFreeSockets: maxKeptSockets });
  private readonly secure: SecureAgent;

  /** @param maxAge The time to keep a TLS connection, in milliseconds. */
  constructor(
    private readonly tls: TlsMaterial,
    maxAge = maxSecureAge,
  ) {
    this.secure = new RenewingAgent(maxAge);
  }

  /**
   * Sends a GET request.
   * @param path Begins with a slash.
   * @throws {EtcdscopeError} `connection.…`, `tls.…`, `message.tooLarge` with fact `limit`, `cancelled`.
   */
  async get(endpoint: Target, path: string, options: HttpGetOptions): Promise<HttpAnswer> {
    for (let attempts = 1; ; attempts++) {
      try {
        return await this.attempt(endpoint, path, options);
      } catch (error) {
        // The member may have closed a kept connection at the moment it was reused. If it was killed, all of them are.
        if (!(error instanceof StaleConnection)) {
          throw error;
        }
        if (attempts > maxKeptSockets) {
          throw httpProblem(endpoint, error.reason);
        }
      }
    }
  }

  close(): void {
    this.plain.destroy();
    this.secure.destroy();
  }

  private attempt(endpoint: Target, path: string, options: HttpGetOptions): Promise<HttpAnswer> {
    const { maxBytes, signal } = options;
    return new Promise((resolve, reject) => {
      const sentAt = Date.now();
      const call = this.open(endpoint, path, options);
      const failure = (error: NodeJS.ErrnoException) =>
        signal.aborted ? new EtcdscopeError('cancelled', { endpoint: endpoint.url }) : httpProblem(endpoint, error);
      call.on('error', (error: NodeJS.ErrnoException) => {
        const isStale = !signal.aborted && call.reusedSocket && error.code === 'ECONNRESET';
        reject(isStale ? new StaleConnection(error) : failure(error));
      });
      call.once('response', (response: IncomingMessage) => {
        const answeredAt = Date.now();
        const { socket } = response;
        const certificate = socket instanceof TLSSocket ? serverCertificate(socket) : undefined;
        const date = Date.parse(response.headers.date ?? '');
        const chunks: Buffer[] = [];
        let size = 0;
        // The limit applies to the unpacked bytes.
        const body =
          response.headers['content-encoding'] === 'gzip' ? pipeline(response, createGunzip(), () => {}) : response;
        body.on('data', (chunk: Buffer) => {
          size += chunk.length;
          if (size > maxBytes) {
            reject(new EtcdscopeError('message.tooLarge', { endpoint: endpoint.url, limit: maxBytes }));
            call.destroy();
            body.destroy();
            return;
          }
          chunks.push(chunk);
        });
        body.once('error', error => reject(failure(error)));
        body.once('end', () => {
          resolve({
            status: response.statusCode ?? 0,
            body: Buffer.concat(chunks),
            sentAt,
            answeredAt,
            ...(Number.isFinite(date) && { date }),
            ...(certificate && { certificate }),
          });
        });
      });
      call.end();
    });
  }

  private open(endpoint: Target, path: string, { signal, isFresh, method }: HttpGetOptions): ClientRequest {
    const target = { ...requestAddressOf(endpoint), path, method, signal, headers: { 'accept-encoding': 'gzip' } };
    if (!endpoint.isSecure) {
      return directRequest({ ...target, agent: isFresh ? new HttpAgent() : this.plain });
    }
    return directRequest({
      ...target,
      agent: isFresh ? new SecureAgent() : this.secure,
      // Node keeps connections by this name and the address, so that none serves a host for which it was not verified.
      servername: endpoint.url,
      connect: () => connectVerified({ target: endpoint, tls: this.tls }),
    });
  }
}

/**
 * Starts a request on the route that gRPC takes. VS Code replaces `http.request` and `https.request` with functions
 * that discard the agent and use its proxy (microsoft/vscode-proxy-agent, createHttpPatch). The status of that proxy
 * would pass for the answer of a member.
 */
export function directRequest(
  options: (RequestOptions & { readonly agent: HttpAgent }) | SecureRequestOptions,
): ClientRequest {
  return new ClientRequest({ ...options, protocol: options.agent instanceof HttpsAgent ? 'https:' : 'http:' });
}

/** The error for a kept connection that was closed before it was reused. */
class StaleConnection extends Error {
  constructor(readonly reason: NodeJS.ErrnoException) {
    super();
  }
}
