import { type Client, type Metadata, type ServiceError, status } from '@grpc/grpc-js';

export interface StreamCall {
  /** The gRPC path, for example /etcdserverpb.Watch/Watch. */
  readonly path: string;
  readonly metadata: Metadata;
  /** Called at most once for each {@link MemberStream.read}. */
  onMessage(bytes: Uint8Array): void;
  /** Called once, as the last callback: with gRPC's error, or without one if the server ended the stream normally. */
  onEnd(error: Error | undefined): void;
}

/** A call with messages in both directions. */
export interface MemberStream {
  send(message: Uint8Array): void;
  /** Tells the server that no further message follows. */
  endRequests(): void;
  /** Requests one more message. Without it, the server must wait as soon as the buffers in between are full. */
  read(): void;
  /** Ends the call without calling `onEnd`. */
  cancel(): void;
}

/**
 * Opens the call on a client that is ready. This bypasses the stream wrapper of gRPC's client, which reads up to
 * sixteen messages ahead of its consumer, each of which can have the maximum message size.
 */
export function openMemberStream(client: Client, call: StreamCall): MemberStream {
  let isOver = false;
  const stream = client.getChannel().createCall(call.path, Number.POSITIVE_INFINITY, null, null, null);
  stream.start(call.metadata, {
    onReceiveMetadata: () => {},
    onReceiveMessage: (message: Buffer) => {
      if (!isOver) {
        call.onMessage(new Uint8Array(message.buffer, message.byteOffset, message.byteLength));
      }
    },
    onReceiveStatus: ended => {
      if (!isOver) {
        isOver = true;
        call.onEnd(ended.code === status.OK ? undefined : serviceError(ended));
      }
    },
  });
  return {
    send: message => {
      stream.sendMessageWithContext({}, Buffer.from(message.buffer, message.byteOffset, message.byteLength));
    },
    endRequests: () => stream.halfClose(),
    read: () => stream.startRead(),
    cancel: () => {
      isOver = true;
      stream.cancelWithStatus(status.CANCELLED, '');
    },
  };
}

/** Creates the same error as gRPC's client does for other calls. */
function serviceError(ended: Pick<ServiceError, 'code' | 'details' | 'metadata'>): ServiceError {
  return Object.assign(new Error(`${status[ended.code]}: ${ended.details}`), ended);
}
