import type { Socket } from 'node:net';
import { CallCredentials, ChannelCredentials, type experimental } from '@grpc/grpc-js';
import { onAbort } from '../../../base/abortSignals';
import { throwIfAborted } from '../../../base/errors';
import { connectVerified } from '../../connectTls';
import type { Target } from '../../transport';
import type { TlsMaterial } from '../tlsMaterial';

/**
 * Secures the sockets of a gRPC client with {@link connectVerified}, if its endpoint uses TLS. gRPC shows its sockets
 * only to a `SecureConnector` (@grpc/grpc-js 1.14, endpoint.ts).
 */
export class MemberCredentials extends ChannelCredentials {
  /** The error that ended the last TLS connection, which gRPC reports only as text. */
  lastError: Error | undefined;
  lastSocket: Socket | undefined;

  /** @param givenUp Destroys the last socket, because closing a client leaves one whose handshake hangs. */
  constructor(
    private readonly target: Target,
    private readonly tls: TlsMaterial,
    private readonly givenUp: AbortSignal,
  ) {
    super();
    onAbort(givenUp, () => this.lastSocket?.destroy());
  }

  _isSecure(): boolean {
    return this.target.isSecure;
  }

  _equals(other: ChannelCredentials): boolean {
    return other === this;
  }

  _createSecureConnector(): experimental.SecureConnector {
    return {
      connect: async socket => ({ socket: await this.secure(socket), secure: this.target.isSecure }),
      waitForReady: async () => undefined,
      getCallCredentials: () => CallCredentials.createEmpty(),
      destroy: () => undefined,
    };
  }

  private async secure(socket: Socket): Promise<Socket> {
    throwIfAborted(this.givenUp);
    this.lastSocket = socket;
    const { target, tls } = this;
    if (!target.isSecure) {
      return socket;
    }
    return new Promise((resolve, reject) => {
      const secured = connectVerified({ target, tls, protocol: 'h2', socket }, () => resolve(secured));
      secured.on('error', error => {
        this.lastError = error;
        reject(error);
      });
    });
  }
}
