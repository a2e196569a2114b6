/** A gRPC server on loopback that answers etcd's calls with whatever bytes a test gives it, and records who called. */
import { Readable, type Writable } from 'node:stream';
import {
  type handleBidiStreamingCall,
  type handleServerStreamingCall,
  type handleUnaryCall,
  type Metadata,
  Server,
  ServerCredentials,
  type ServiceDefinition,
  type status,
} from '@grpc/grpc-js';

export const hostilePaths = {
  alarm: '/etcdserverpb.Maintenance/Alarm',
  authenticate: '/etcdserverpb.Auth/Authenticate',
  leaseTimeToLive: '/etcdserverpb.Lease/LeaseTimeToLive',
  memberList: '/etcdserverpb.Cluster/MemberList',
  range: '/etcdserverpb.KV/Range',
  roleGet: '/etcdserverpb.Auth/RoleGet',
  status: '/etcdserverpb.Maintenance/Status',
  transaction: '/etcdserverpb.KV/Txn',
  userGet: '/etcdserverpb.Auth/UserGet',
} as const;

/** Field 4, the member id of the leader. Without a leader, reads that take long are given up. */
const statusWithLeader = Buffer.from([4 << 3, 1]);

const watchPath = '/etcdserverpb.Watch/Watch';
const snapshotPath = '/etcdserverpb.Maintenance/Snapshot';

export interface RecordedCall {
  readonly path: string;
  /** The token that came with it, if any. */
  readonly token: string | undefined;
}

export interface HostileServer {
  readonly endpoint: string;
  /**
   * What it answers, by path: a message, or an error. Without one it sends an empty message, or a status with a leader.
   */
  readonly answers: Map<string, Uint8Array | { readonly code: status; readonly details: string }>;
  /** Messages that each watch gets, once it asks for anything. */
  readonly watchMessages: Uint8Array[];
  /** The messages of each snapshot stream, which then ends; without them it stays open. They can be endless. */
  snapshotMessages: Iterable<Uint8Array> | undefined;
  readonly calls: readonly RecordedCall[];
  stop(): void;
}

export async function startHostileServer(): Promise<HostileServer> {
  const server = new Server();
  const calls: RecordedCall[] = [];
  const answers: HostileServer['answers'] = new Map([[hostilePaths.status, statusWithLeader]]);
  const watchMessages: Uint8Array[] = [];
  const record = (path: string, metadata: Metadata) => {
    calls.push({ path, token: metadata.get('token')[0]?.toString() });
  };
  const answering =
    (path: string): handleUnaryCall<Buffer, Buffer> =>
    ({ metadata }, callback) => {
      record(path, metadata);
      const answer = answers.get(path) ?? new Uint8Array(0);
      if (answer instanceof Uint8Array) {
        callback(null, Buffer.from(answer.buffer, answer.byteOffset, answer.byteLength));
      } else {
        callback(answer);
      }
    };
  const watch: handleBidiStreamingCall<Buffer, Buffer> = stream => {
    record(watchPath, stream.metadata);
    stream.on('error', () => {});
    stream.once('data', () => {
      for (const message of watchMessages) {
        stream.write(Buffer.from(message));
      }
    });
  };
  const snapshot: handleServerStreamingCall<Buffer, Buffer> = stream => {
    record(snapshotPath, stream.metadata);
    stream.on('error', () => {});
    if (hostile.snapshotMessages) {
      Readable.from(buffersOf(hostile.snapshotMessages)).pipe(stream as unknown as Writable);
    }
  };
  const names = Object.entries(hostilePaths);
  server.addService(
    {
      ...Object.fromEntries(names.map(([name, path]) => [name, method(path, false)])),
      watch: method(watchPath, true),
      snapshot: { ...method(snapshotPath, true), requestStream: false },
    },
    { ...Object.fromEntries(names.map(([name, path]) => [name, answering(path)])), watch, snapshot },
  );
  const port = await new Promise<number>((resolve, reject) => {
    server.bindAsync('127.0.0.1:0', ServerCredentials.createInsecure(), (error, bound) =>
      error ? reject(error) : resolve(bound),
    );
  });
  const hostile: HostileServer = {
    endpoint: `http://127.0.0.1:${port}`,
    answers,
    watchMessages,
    snapshotMessages: undefined,
    calls,
    stop: () => server.forceShutdown(),
  };
  return hostile;
}

function* buffersOf(messages: Iterable<Uint8Array>): Generator<Buffer> {
  for (const message of messages) {
    yield Buffer.from(message);
  }
}

const sameBytes = (bytes: Buffer) => bytes;

function method(path: string, isStream: boolean): ServiceDefinition[string] {
  return {
    path,
    requestStream: isStream,
    responseStream: isStream,
    requestSerialize: sameBytes,
    requestDeserialize: sameBytes,
    responseSerialize: sameBytes,
    responseDeserialize: sameBytes,
  };
}
