/**
 * Reads the permissions of a user from its roles. etcd lets every user read the names of its own roles, and their
 * permissions. Field numbers: etcd-io/etcd, api/etcdserverpb/rpc.proto and api/authpb/auth.proto.
 */

import { emptyBytes } from '../../base/bytes';
import { mapAtOnce } from '../../base/concurrency';
import { EtcdscopeError } from '../../base/errors';
import type { KeyPermission } from '../../keyspace/readableKeyspace';
import { decoderOf, encoded, field, listField, type Method, readBytesToKeep, writeText } from './wire';

/** The keys that a user can read and write through its roles. */
export interface UserPermissions {
  readonly user: string;
  /** True for role `root`: etcd then checks no permissions. */
  readonly isRoot: boolean;
  /** The permissions of all roles, in no particular order. They can overlap. */
  readonly permissions: readonly KeyPermission[];
}

const maxRoles = 100;
/** The maximum for all roles of a user together. Sorting a million permissions blocks the process for half a minute. */
const maxPermissions = 10_000;

/** The values of Permission.Type: READ and WRITE. The third value, 2, is READWRITE. */
const readOnlyType = 0;
const writeOnlyType = 1;

const firstKey: Uint8Array = new Uint8Array([0]);

/** A user with this role may do everything (etcd-io/etcd, server/auth/store.go, rootRole). */
export const rootRole = 'root';

/** Returns a call of the service Auth that takes a name, or nothing, and returns names. */
export function namesMethod(call: string, maxNames: number): Method<string, readonly string[]> {
  const decode = decoderOf({ names: listField(2, reader => reader.string()) }, maxNames);
  return {
    path: `/etcdserverpb.Auth/${call}`,
    isWrite: false,
    encode: encodeName,
    decode: bytes => decode(bytes).names,
  };
}

/** Returns the names of a user's roles. */
export const userGetMethod = namesMethod('UserGet', maxRoles);

const decodeRole = decoderOf({ permissions: listField(2, reader => decodePermission(reader.bytes())) }, maxPermissions);

export const roleGetMethod: Method<string, readonly KeyPermission[]> = {
  path: '/etcdserverpb.Auth/RoleGet',
  isWrite: false,
  encode: encodeName,
  decode: bytes => decodeRole(bytes).permissions,
};

const rolesAtOnce = 16;

/**
 * Reads the permissions of a user.
 * @throws whatever `call` throws; EtcdscopeError `message.notAskedFor` for more permissions than a user can need.
 */
export async function readUserPermissions(
  user: string,
  call: <Response>(method: Method<string, Response>, name: string) => Promise<Response>,
): Promise<UserPermissions> {
  const roles = await call(userGetMethod, user);
  if (roles.includes(rootRole)) {
    return { user, isRoot: true, permissions: [] };
  }
  let count = 0;
  const ofRoles = await mapAtOnce(roles, rolesAtOnce, async role => {
    const permissions = await call(roleGetMethod, role);
    count += permissions.length;
    if (count > maxPermissions) {
      throw new EtcdscopeError('message.notAskedFor', { maxItems: maxPermissions });
    }
    return permissions;
  });
  return { user, isRoot: false, permissions: ofRoles.flat() };
}

function encodeName(name: string): Uint8Array {
  return encoded(writer => writeText(writer, 1, name));
}

const decodePermissionFields = decoderOf({
  type: field(1, reader => reader.int32(), 0),
  key: field(2, readBytesToKeep, emptyBytes),
  rangeEnd: field(3, readBytesToKeep, undefined),
});

function decodePermission(bytes: Uint8Array): KeyPermission {
  const { type, key, rangeEnd } = decodePermissionFields(bytes);
  return {
    // Old servers can grant a range without a first key, which is not valid in a request.
    key: key.length > 0 ? key : firstKey,
    ...(rangeEnd?.length && { rangeEnd }),
    canRead: type !== writeOnlyType,
    canWrite: type !== readOnlyType,
  };
}
