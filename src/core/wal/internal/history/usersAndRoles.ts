/**
 * Applies the changes of users and roles in a log as a server does, and judges writes by them: a log has denied writes
 * like any other (etcd-io/etcd, server/auth/store.go, server/etcdserver/apply/apply_auth.go, api/authpb/auth.proto).
 */

import { bytesFromText, compareBytes, equalBytes } from '../../../base/bytes';
import { presentItems } from '../../../base/collections';
import { endOfKeyspace, nextKey } from '../../../base/keyRange';
import type { BucketEntry } from '../../../snapshot/internal/pages/buckets';
import { encodeFields, SmallMessage } from '../../../snapshot/internal/smallMessages';
import { factsFrom } from '../../../snapshot/internal/survey/fileFacts';
import type { Buckets } from '../../../snapshot/internal/writing/writeSnapshot';

export const authBuckets = ['auth', 'authUsers', 'authRoles'];

/** The fields of `InternalRaftRequest` (api/etcdserverpb/raft_internal.proto). */
const headerField = 100;
const change = {
  enable: 1000,
  disable: 1011,
  addUser: 1100,
  deleteUser: 1101,
  changePassword: 1103,
  grantRole: 1104,
  revokeRole: 1105,
  addRole: 1200,
  deleteRole: 1201,
  grant: 1203,
  revoke: 1204,
};
const changeFields = Object.values(change);

/** The types of permissions that allow an access: 0 is for reading, 1 for writing, and 2 for both. */
const permittingTypes = { read: [0n, 2n], write: [1n, 2n] };

/** @param rangeEnd As in `KeyRange`; empty for a single key. */
export type PermissionCheck = (access: 'read' | 'write', key: Uint8Array, rangeEnd: Uint8Array) => boolean;

interface User {
  readonly password: Uint8Array;
  readonly roles: readonly string[];
  readonly options: readonly Uint8Array[];
  /** True if the log has the password only as etcd 3.4 logs it: not hashed. */
  readonly lacksPassword?: boolean;
}

interface Permission {
  readonly type: bigint;
  readonly key: Uint8Array;
  readonly rangeEnd: Uint8Array;
}

/** Names are bytes for etcd. As Latin-1, they sort as they do there. */
const nameOf = (bytes: Uint8Array) => Buffer.from(bytes).toString('latin1');
const bytesOf = (name: string) => Buffer.from(name, 'latin1');

export function changesUsersOrRoles(request: SmallMessage): boolean {
  return request.numbers.some(field => changeFields.includes(field));
}

/** Returns the user of an `InternalRaftRequest`; '' if it has none. */
export function senderName(request: SmallMessage): string {
  return nameOf(new SmallMessage(request.bytes(headerField)).bytes(2));
}

/**
 * Returns true if the user of a request was identified while the cluster had too few changes of users for
 * authentication, which requires the user root and its role. With `--client-cert-auth`, as in Kubernetes, a request has
 * the name in its certificate nevertheless (server/auth/store.go, AuthInfoFromTLS).
 */
export function precedesAuthentication(request: SmallMessage): boolean {
  return new SmallMessage(request.bytes(headerField)).number(3) < 2n;
}

/** etcd itself revokes expired leases as root. */
export function isFromUser(request: SmallMessage): boolean {
  return !['', 'root'].includes(senderName(request));
}

export class UsersAndRoles {
  isEnabled: boolean;
  /** Counts the changes. A write is denied if its user logged in before the last one. */
  private revision: bigint;
  private readonly users = new Map<string, User>();
  private readonly roles = new Map<string, readonly Permission[]>();

  constructor(buckets: Buckets) {
    const facts = factsFrom(new Map([['auth', buckets.get('auth') ?? []]]));
    this.isEnabled = facts.isAuthEnabled;
    this.revision = facts.authRevision ?? 1n;
    for (const { key, value } of buckets.get('authUsers') ?? []) {
      const user = new SmallMessage(value);
      this.users.set(nameOf(key), {
        password: user.bytes(2),
        roles: user.repeated(3).map(nameOf),
        options: user.repeated(4),
      });
    }
    for (const { key, value } of buckets.get('authRoles') ?? []) {
      this.roles.set(nameOf(key), new SmallMessage(value).repeated(2).map(permissionOf));
    }
  }

  get isUsed(): boolean {
    return this.users.size + this.roles.size > 0;
  }

  /** The names of the users who cannot log in with their password. */
  get withoutPassword(): readonly string[] {
    return [...this.users].flatMap(([name, { lacksPassword }]) => (lacksPassword ? [bytesOf(name).toString()] : []));
  }

  /** Returns true if another state permits the same, to users with the same passwords as far as both know them. */
  isSameAs(other: UsersAndRoles): boolean {
    const unknown = [...this.withoutPassword, ...other.withoutPassword];
    const linesOf = ({ isEnabled, users, roles }: UsersAndRoles) => [
      String(isEnabled),
      ...Array.from(users, ([name, user]) =>
        JSON.stringify([name, user.roles, unknown.includes(bytesOf(name).toString()) || nameOf(user.password)]),
      ),
      ...Array.from(roles, ([name, permissions]) =>
        JSON.stringify([
          name,
          permissions
            .map(({ type, key, rangeEnd }) => JSON.stringify([String(type), nameOf(key), nameOf(rangeEnd)]))
            .sort(),
        ]),
      ),
    ];
    return linesOf(this).sort().join() === linesOf(other).sort().join();
  }

  /** Applies an `InternalRaftRequest`, unless a server would refuse it. */
  apply(request: SmallMessage): void {
    const field = request.numbers.find(each => changeFields.includes(each)) ?? 0;
    const isAllowed = !this.isEnabled || this.isRoot(senderName(request));
    if (isAllowed && this.perform(field, new SmallMessage(request.bytes(field)))) {
      this.revision++;
    }
  }

  /** Returns what the sender of an `InternalRaftRequest` may do while authentication is enabled. */
  permissionsFor(request: SmallMessage): PermissionCheck {
    const name = senderName(request);
    const isCurrent = new SmallMessage(request.bytes(headerField)).number(3) >= this.revision;
    if (!isCurrent || this.isRoot(name)) {
      return () => isCurrent;
    }
    const permissions = (this.users.get(name)?.roles ?? [])
      .flatMap(role => this.roles.get(role) ?? [])
      .sort((a, b) => compareBytes(a.key, b.key));
    return (access, key, rangeEnd) =>
      isCovered(
        { key, rangeEnd },
        permissions.filter(({ type }) => permittingTypes[access].includes(type)),
      );
  }

  /** Returns the entries of {@link authBuckets}. */
  buckets(): Buckets {
    const revision = Buffer.alloc(8);
    revision.writeBigUInt64BE(BigInt.asUintN(64, this.revision));
    const entry = (name: string, ...fields: Parameters<typeof encodeFields>[0]): BucketEntry => ({
      key: bytesOf(name),
      value: encodeFields([[1, bytesOf(name)], ...fields]),
    });
    const auth = [
      { key: bytesFromText('authEnabled'), value: Uint8Array.of(this.isEnabled ? 1 : 0) },
      { key: bytesFromText('authRevision'), value: revision },
    ];
    const users = Array.from(this.users, ([name, { password, roles, options }]) =>
      entry(
        name,
        [2, password],
        ...roles.map(role => [3, bytesOf(role)] as const),
        ...options.map(each => [4, each] as const),
      ),
    );
    const roles = Array.from(this.roles, ([name, permissions]) =>
      entry(
        name,
        ...permissions.map(
          ({ type, key, rangeEnd }) =>
            [
              2,
              encodeFields(presentItems([[1, type], [2, key], rangeEnd.length > 0 && ([3, rangeEnd] as const)])),
            ] as const,
        ),
      ),
    );
    return new Map([
      ['auth', auth],
      ['authUsers', users],
      ['authRoles', roles],
    ]);
  }

  isRoot(name: string): boolean {
    return this.users.get(name)?.roles.includes('root') === true;
  }

  /** Returns true if the change counts as one. */
  private perform(field: number, request: SmallMessage): boolean {
    const { users, roles, isEnabled } = this;
    const name = nameOf(request.bytes(1));
    const second = nameOf(request.bytes(2));
    const user = users.get(name);
    const permissions = roles.get(name);
    const isProtected = isEnabled && name === 'root';
    const passwordIn = (hashed: number) => ({
      password: Buffer.from(nameOf(request.bytes(hashed)), 'base64'),
      lacksPassword: second !== '' && request.bytes(hashed).length === 0,
    });
    const setUser = (changed: User | false | undefined) => Boolean(changed && users.set(name, changed));
    const setRole = (changed: readonly Permission[] | false | undefined) =>
      Boolean(changed && roles.set(name, changed));
    switch (field) {
      case change.enable:
        this.isEnabled ||= this.isRoot('root');
        return false;
      case change.disable:
        this.isEnabled = false;
        return isEnabled;
      case change.addUser:
        return setUser(!user && name !== '' && { ...passwordIn(4), roles: [], options: [request.bytes(3).slice()] });
      case change.deleteUser:
        return !isProtected && users.delete(name);
      case change.changePassword:
        return setUser(user && { ...user, ...passwordIn(3) });
      case change.grantRole:
        return setUser(
          user &&
            (second === 'root' || roles.has(second)) &&
            !user.roles.includes(second) && { ...user, roles: [...user.roles, second].sort() },
        );
      case change.revokeRole:
        return setUser(
          user?.roles.includes(second) && !(isProtected && second === 'root') && withoutRole(user, second),
        );
      case change.addRole:
        return setRole(!permissions && name !== '' && []);
      case change.deleteRole:
        if (isProtected || !roles.delete(name)) {
          return false;
        }
        for (const [each, holder] of users) {
          users.set(each, withoutRole(holder, name));
        }
        return true;
      case change.grant: {
        const granted = permissionOf(request.bytes(2));
        const isValid = granted.key.length > 0 && isBefore(granted.key, endOf(granted));
        // etcd replaces only the first permission with this key, and adds a second one for the same range after any
        // other.
        const first = permissions?.find(({ key }) => equalBytes(key, granted.key));
        const changed =
          permissions &&
          (first && equalBytes(first.rangeEnd, granted.rangeEnd)
            ? permissions.map(each => (each === first ? granted : each))
            : [...permissions, granted]);
        return setRole(isValid && changed?.toSorted((a, b) => compareBytes(a.key, b.key)));
      }
      default: {
        const rest = permissions && without(permissions, { key: request.bytes(2), rangeEnd: request.bytes(3) });
        return setRole(rest?.length !== permissions?.length && rest);
      }
    }
  }
}

function permissionOf(bytes: Uint8Array): Permission {
  const permission = new SmallMessage(bytes);
  return { type: permission.number(1), key: permission.bytes(2), rangeEnd: permission.bytes(3) };
}

/** Returns true if permissions, sorted by their keys, together include a whole range. */
function isCovered(range: Omit<Permission, 'type'>, permissions: readonly Permission[]): boolean {
  const end = endOf(range);
  let uncovered = range.key;
  for (const permission of permissions) {
    const next = endOf(permission);
    if (isBefore(uncovered, permission.key) || !isBefore(uncovered, next)) {
      continue;
    }
    if (!next || !isBefore(next, end)) {
      return true;
    }
    uncovered = next;
  }
  return false;
}

function withoutRole(user: User, role: string): User {
  return { ...user, roles: user.roles.filter(each => each !== role) };
}

function without(
  permissions: readonly Permission[],
  { key, rangeEnd }: Omit<Permission, 'type'>,
): readonly Permission[] {
  return permissions.filter(each => !equalBytes(each.key, key) || !equalBytes(each.rangeEnd, rangeEnd));
}

/** Returns the first key after a range; undefined if there is none. */
function endOf({ key, rangeEnd }: Omit<Permission, 'type'>): Uint8Array | undefined {
  if (rangeEnd.length === 0) {
    return nextKey(key);
  }
  return equalBytes(rangeEnd, endOfKeyspace) ? undefined : rangeEnd;
}

function isBefore(key: Uint8Array | undefined, end: Uint8Array | undefined): boolean {
  return key !== undefined && (end === undefined || compareBytes(key, end) < 0);
}
