/** Messages about members and for authentication. Field numbers: etcd-io/etcd, api/etcdserverpb/rpc.proto. */

import { emptyBytes } from '../../base/bytes';
import type { ClusterMember, DowngradeInfo, MemberStatus, Members } from '../memberStatus';
import { headerField } from './header';
import {
  BinaryWriter,
  decoderOf,
  field,
  listField,
  type Method,
  readInt64,
  readText,
  readUint64,
  writeText,
} from './wire';

/** etcd recommends at most seven. */
const maxMembers = 100;
/** The maximum number of client URLs and peer URLs of one member together. */
const maxAddresses = 100;
/** The maximum number of problems that one member reports: an alarm for each member and type, and a few more. */
const maxErrors = 1000;
/** For example 3.5.30, or 3.6.0-alpha.0 with a build name. */
const maxVersionBytes = 100;
/** A status has less than 1 KiB, and an alarm in it about 50 bytes. */
const maxStatusBytes = 64 * 1024;

const decodeDowngrade = decoderOf<DowngradeInfo>({
  isEnabled: field(1, reader => reader.bool(), false),
  targetVersion: field(2, reader => readText(reader, maxVersionBytes), ''),
});

const decodeStatus = decoderOf<MemberStatus>(
  {
    header: headerField,
    version: field(2, reader => readText(reader, maxVersionBytes), ''),
    databaseSize: field(3, readInt64, 0n),
    databaseSizeInUse: field(9, readInt64, 0n),
    leader: field(4, readUint64, 0n),
    raftIndex: field(5, readUint64, 0n),
    raftTerm: field(6, readUint64, 0n),
    raftAppliedIndex: field(7, readUint64, 0n),
    isLearner: field(10, reader => reader.bool(), false),
    errors: listField(8, readText),
    storageVersion: field(11, reader => readText(reader, maxVersionBytes), undefined),
    databaseQuota: field(12, readInt64, undefined),
    downgrade: field(13, reader => decodeDowngrade(reader.bytes()), undefined),
  },
  maxErrors,
);

const decodeMember = decoderOf<ClusterMember>(
  {
    id: field(1, readUint64, 0n),
    name: field(2, readText, ''),
    isLearner: field(5, reader => reader.bool(), false),
    peerUrls: listField(3, readText),
    clientUrls: listField(4, readText),
  },
  maxAddresses,
);

const decodeMembers = decoderOf<Members>(
  { header: headerField, members: listField(2, reader => decodeMember(reader.bytes())) },
  maxMembers,
);

const decodeAuthenticateResponse = decoderOf({ token: field(2, reader => reader.string(), '') });

export const statusMethod: Method<void, MemberStatus> = {
  path: '/etcdserverpb.Maintenance/Status',
  isWrite: false,
  maxResponseBytes: () => maxStatusBytes,
  encode: () => emptyBytes,
  decode: decodeStatus,
};

export const memberListMethod: Method<void, Members> = {
  path: '/etcdserverpb.Cluster/MemberList',
  isWrite: false,
  encode: () => emptyBytes,
  decode: decodeMembers,
};

export const authenticateMethod: Method<{ readonly name: string; readonly password: string }, string> = {
  path: '/etcdserverpb.Auth/Authenticate',
  isWrite: false,
  encode: ({ name, password }) => {
    const writer = new BinaryWriter();
    writeText(writer, 1, name);
    writeText(writer, 2, password);
    return writer.finish();
  },
  decode: bytes => decodeAuthenticateResponse(bytes).token,
};
