/**
 * Applies the changes of users and roles in a log as a server does, and judges writes by them: a log has denied writes like any other
 * (etcd-io/etcd, server/auth/store.go, server/etcdserver/apply/apply_auth.go, api/authpb/auth.proto).
 */
import { bytesFromText, compareBytes, equalBytes } from '../../base/bytes';
import { endOfKeyspace, nextKey } from '../../base/keyValue';
import type { BucketEntry } from '../pages/buckets';
import { encodeFields, SmallMessage } from '../smallMessages';
import { factsFrom } from '../survey/fileFacts';
import type { LoggedKeys, LoggedOperation, LoggedRequest } from '../wal/loggedRequest';
import type { Buckets } from './writeSnapshot';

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

/** The type of a permission for reading and writing; 0 is for reading only, 1 for writing only. */
const readWrite = 2n;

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
    const isAllowed = !this.isEnabled || this.isRoot(nameOf(new SmallMessage(request.bytes(headerField)).bytes(2)));
    if (isAllowed && this.perform(field, new SmallMessage(request.bytes(field)))) {
      this.revision++;
    }
  }

  /**
   * Judges a request while authentication is enabled. It is `unknown` if the answer depends on what the request reads, or on the keys of a
   * lease.
   * @param bytes What the spans of `request` refer to.
   */
  judge(whole: SmallMessage, request: LoggedRequest, bytes: Uint8Array): 'permitted' | 'denied' | 'unknown' {
    if (request.kind === 'compact' || request.kind === 'grant' || request.kind === 'alarm') {
      return 'permitted';
    }
    const header = new SmallMessage(whole.bytes(headerField));
    const name = nameOf(header.bytes(2));
    const isCurrent = header.number(3) >= this.revision && this.users.has(name);
    if (isCurrent && this.isRoot(name)) {
      return 'permitted';
    }
    const permissions = isCurrent
      ? (this.users.get(name)?.roles ?? []).flatMap(role => this.roles.get(role) ?? [])
      : [];
    const partsOf = (part: LoggedOperation): readonly (LoggedKeys | LoggedOperation)[] =>
      part.kind === 'transaction' ? [...part.compares, ...[...part.success, ...part.failure].flatMap(partsOf)] : [part];
    let isCertain = request.kind !== 'revoke';
    for (const part of 'lease' in request && request.kind !== 'put' ? [] : partsOf(request as LoggedOperation)) {
      if (!('key' in part)) {
        isCertain = false;
        continue;
      }
      const key = bytes.subarray(part.key.start, part.key.end);
      const rangeEnd = 'rangeEnd' in part ? bytes.subarray(part.rangeEnd.start, part.rangeEnd.end) : new Uint8Array(0);
      const matching = permissions.filter(
        each => isBefore(each.key, endOf({ key, rangeEnd })) && isBefore(key, endOf(each)),
      );
      if (matching.every(({ type }) => type === ('kind' in part ? 0n : 1n))) {
        return 'denied';
      }
      const end = endOf({ key, rangeEnd });
      const reaches = (each: Permission) => (end ? !isBefore(endOf(each), end) : !endOf(each));
      isCertain &&= matching.some(each => each.type === readWrite && compareBytes(each.key, key) <= 0 && reaches(each));
    }
    return isCertain ? 'permitted' : 'unknown';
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
            [2, encodeFields([[1, type], [2, key], ...(rangeEnd.length > 0 ? [[3, rangeEnd] as const] : [])])] as const,
        ),
      ),
    );
    return new Map([
      ['auth', auth],
      ['authUsers', users],
      ['authRoles', roles],
    ]);
  }

  private isRoot(name: string): boolean {
    return this.users.get(name)?.roles.includes('root') === true;
  }

  /** Returns true if the change counts as one. */
  private perform(field: number, request: SmallMessage): boolean {
    const { users, roles, isEnabled } = this;
    const [name, second] = [nameOf(request.bytes(1)), nameOf(request.bytes(2))];
    const [user, permissions] = [users.get(name), roles.get(name)];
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
        // etcd replaces only the first permission with this key, and adds a second one for the same range after any other.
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
  return rangeEnd.length === 0 ? nextKey(key) : equalBytes(rangeEnd, endOfKeyspace) ? undefined : rangeEnd;
}

function isBefore(key: Uint8Array | undefined, end: Uint8Array | undefined): boolean {
  return key !== undefined && (end === undefined || compareBytes(key, end) < 0);
}
