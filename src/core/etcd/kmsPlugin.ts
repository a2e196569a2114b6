/**
 * Calls the KMS v2 plugin of an API server over its Unix socket, in the same way as the API server does. This file
 * loads gRPC, so it is loaded on first use.
 */
import { createHash, randomUUID } from 'node:crypto';
import { stat } from 'node:fs/promises';
import type { ServiceError } from '@grpc/grpc-js';
import { Client, credentials, status } from '@grpc/grpc-js';
import { LRUCache } from 'lru-cache';
import { onAbort, withSignal } from '../base/abortSignals';
import { getOrCreate } from '../base/collections';
import { Limiter } from '../base/concurrency';
import { EtcdscopeError, throwIfAborted } from '../base/errors';
import type { KmsCiphertext, KmsStatus } from './internal/kms/kmsMessages';
import { kmsDecryptMethod, kmsEncryptMethod, kmsStatusMethod } from './internal/kms/kmsMessages';
import type { Method } from './internal/wire';

/** How to reach the plugin of a `kms` provider. */
export interface KmsPluginOptions {
  /** The name of the provider, as in the values that it encrypted. */
  readonly name: string;
  /** The absolute path of the plugin's unix socket. */
  readonly socket: string;
  /** The timeout of each call. Defaults to 3 seconds, as in the API server. */
  readonly timeoutMilliseconds?: number;
}

export interface KmsCallOptions {
  readonly signal?: AbortSignal;
}

/**
 * All methods throw EtcdscopeError `encryption.kmsFailed` with facts `keyName`, `socket` and `reason`: `noSocket`,
 * `notASocket`, `denied`, `refused`, `timeout`, `notKms`, `badAnswer`, or `answer` with `status`, that of gRPC;
 * `cancelled` if the signal fires or the plugin was closed.
 */
export interface KmsPlugin {
  readonly socket: string;
  /** Returns the decrypted data key or seed. Results are cached until the plugin is closed. */
  decrypt(request: KmsCiphertext, options?: KmsCallOptions): Promise<Uint8Array>;
  /** Returns true if {@link KmsPlugin.decrypt} has a cached result for this request. */
  knows(request: KmsCiphertext): boolean;
  encrypt(plaintext: Uint8Array, options?: KmsCallOptions): Promise<KmsCiphertext>;
  status(options?: KmsCallOptions): Promise<KmsStatus>;
  /** Cancels pending calls and clears the cache. */
  close(): void;
}

const usualTimeout = 3000;
/** The maximum number of concurrent calls. A plugin may have to call a remote service for each. */
const maxCalls = 8;
/** In bytes. The API server accepts at most 1 kB of key, 1 kB of ciphertext and 32 kB of annotations. */
const maxReceivedBytes = 64 * 1024;

/**
 * The maximum number of cached results. Since Kubernetes 1.29, an API server has one seed for each of its starts.
 * Before, each write had its own key.
 */
const maxAnswers = 1000;

/** Creates a client for a plugin. Connects on the first call. */
export function openKmsPlugin(options: KmsPluginOptions): KmsPlugin {
  return new SocketPlugin(options);
}

class SocketPlugin implements KmsPlugin {
  readonly socket: string;
  private readonly limiter = new Limiter(maxCalls);
  /** The results that the plugin has decrypted, only in memory. The least recently used ones are removed first. */
  private readonly answers = new LRUCache<string, Uint8Array>({ max: maxAnswers });
  private readonly running = new Map<string, Promise<Uint8Array>>();
  private readonly closing = new AbortController();
  private client: Client | undefined;

  constructor(private readonly options: KmsPluginOptions) {
    this.socket = options.socket;
  }

  knows(request: KmsCiphertext): boolean {
    return this.answers.has(requestId(request));
  }

  decrypt(request: KmsCiphertext, { signal }: KmsCallOptions = {}): Promise<Uint8Array> {
    const id = requestId(request);
    const known = this.answers.get(id);
    if (known) {
      this.answers.set(id, known);
      return Promise.resolve(known);
    }
    const run = getOrCreate(this.running, id, () =>
      this.decryptAnew(id, request).finally(() => this.running.delete(id)),
    );
    return withSignal(run, signal);
  }

  async encrypt(plaintext: Uint8Array, { signal }: KmsCallOptions = {}): Promise<KmsCiphertext> {
    return this.call(kmsEncryptMethod, { plaintext, uid: randomUUID() }, signal);
  }

  async status({ signal }: KmsCallOptions = {}): Promise<KmsStatus> {
    return this.call(kmsStatusMethod, undefined, signal);
  }

  close(): void {
    this.closing.abort();
    this.answers.clear();
    this.client?.close();
    this.client = undefined;
  }

  private async decryptAnew(id: string, request: KmsCiphertext): Promise<Uint8Array> {
    const answer = await this.call(kmsDecryptMethod, { ...request, uid: randomUUID() });
    if (!this.closing.signal.aborted) {
      this.answers.set(id, answer);
    }
    return answer;
  }

  private async call<Request, Response>(
    method: Method<Request, Response>,
    request: Request,
    signal?: AbortSignal,
  ): Promise<Response> {
    const ends = signal ? AbortSignal.any([signal, this.closing.signal]) : this.closing.signal;
    return this.limiter.run(async () => {
      await this.checkSocket();
      const bytes = await this.unary(method.path, method.encode(request), ends);
      try {
        return method.decode(bytes, request);
      } catch (cause) {
        throw this.failed({ reason: 'badAnswer' }, cause);
      }
    }, ends);
  }

  private unary(path: string, message: Uint8Array, signal: AbortSignal): Promise<Uint8Array> {
    throwIfAborted(signal);
    this.client ??= new Client(`unix:${this.options.socket}`, credentials.createInsecure(), {
      'grpc.max_receive_message_length': maxReceivedBytes,
      'grpc.use_local_subchannel_pool': 1,
      'grpc.enable_retries': 0,
      'grpc.service_config_disable_resolution': 1,
      // In milliseconds. A plugin that was just started answers the next call.
      'grpc.initial_reconnect_backoff_ms': 100,
      'grpc.max_reconnect_backoff_ms': 1000,
    });
    const { client } = this;
    return new Promise((resolve, reject) => {
      const pending = client.makeUnaryRequest<Uint8Array, Uint8Array>(
        path,
        sent => Buffer.from(sent.buffer, sent.byteOffset, sent.byteLength),
        received => new Uint8Array(received.buffer, received.byteOffset, received.byteLength),
        message,
        { deadline: Date.now() + (this.options.timeoutMilliseconds ?? usualTimeout) },
        (error: ServiceError | null, answer?: Uint8Array) => {
          forget();
          if (signal.aborted) {
            reject(new EtcdscopeError('cancelled'));
          } else if (error) {
            reject(this.failed(factsOf(error), error));
          } else {
            resolve(answer ?? new Uint8Array(0));
          }
        },
      );
      const forget = onAbort(signal, () => pending.cancel());
    });
  }

  /** Reports problems with the path. gRPC would only report that the socket is unavailable. */
  private async checkSocket(): Promise<void> {
    const stats = await stat(this.options.socket).catch((error: NodeJS.ErrnoException) => {
      const isDenied = error.code === 'EACCES' || error.code === 'EPERM';
      // The other errors, such as ENOENT and ELOOP, mean that the path does not lead to a file.
      throw this.failed({ reason: isDenied ? 'denied' : 'noSocket' }, error);
    });
    if (!stats.isSocket()) {
      throw this.failed({ reason: 'notASocket' });
    }
  }

  private failed(facts: { readonly reason: string; readonly status?: string }, cause?: unknown): EtcdscopeError {
    const { name: keyName, socket } = this.options;
    return new EtcdscopeError(
      'encryption.kmsFailed',
      { provider: 'kms', version: 'v2', keyName, socket, ...facts },
      { cause },
    );
  }
}

/** Omits the plugin's message, because it can repeat the request or contain a key. */
function factsOf(error: ServiceError): { readonly reason: string; readonly status?: string } {
  switch (error.code) {
    case status.DEADLINE_EXCEEDED:
      return { reason: 'timeout' };
    case status.UNIMPLEMENTED:
      return { reason: 'notKms' };
    case status.UNAVAILABLE:
      return { reason: /EACCES|EPERM/.test(error.details) ? 'denied' : 'refused' };
    default:
      return { reason: 'answer', status: status[error.code] };
  }
}

/**
 * Returns an id that is equal for equal requests: a hash of everything that the plugin can base its result on, each
 * part with its length.
 */
function requestId({ ciphertext, keyId, annotations }: KmsCiphertext): string {
  const hash = createHash('sha256');
  const add = (part: Uint8Array | string) => hash.update(`${Buffer.byteLength(part)}:`).update(part);
  add(ciphertext);
  add(keyId);
  for (const [name, value] of [...annotations].sort(([a], [b]) => (a < b ? -1 : 1))) {
    add(name);
    add(value);
  }
  return hash.digest('base64');
}
