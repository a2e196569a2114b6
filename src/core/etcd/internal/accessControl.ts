/**
 * Users, roles and authentication. Field numbers: etcd-io/etcd, api/etcdserverpb/rpc.proto and api/authpb/auth.proto.
 */

import { EtcdscopeError, hasCode, throwUnless } from '../../base/errors';
import type { KeyRange } from '../../base/keyRange';
import type { CallOptions } from '../../base/keyValue';
import type { Access, AccessStep } from '../accessRights';
import type { Cluster } from './cluster';
import { authStatusMethod } from './members/memberMessages';
import { namesMethod, roleGetMethod, rootRole, userGetMethod } from './userPermissions';
import { BinaryWriter, type Method, writeBytes, writeFlag, writeMessage, writeNumber, writeText } from './wire';

/** The maximum number of users, and of roles. Reading each takes one call. */
const maxNames = 2000;
/** The maximum number of permissions of all roles together. */
const maxPermissions = 10_000;
const callsAtOnce = 16;

export class AccessControl {
  constructor(
    private readonly cluster: Cluster,
    private readonly timeoutMilliseconds: number,
    private readonly checkWritable: (operation: string) => void,
    private readonly self: () => string | undefined,
  ) {}

  /**
   * Reads the users, roles and permissions that this user may see.
   * @throws {EtcdscopeError} `message.notAskedFor` for more than 2,000 users or roles, or 10,000 permissions.
   */
  async read(options: CallOptions = {}): Promise<Access> {
    const self = this.self();
    const isEnabled = await this.isEnabled(options);
    const list = (name: string) => this.call(namesMethod(name, maxNames), '', options);
    const all = await list('UserList').catch(error => {
      if (self === undefined || !hasCode(error, 'auth.permissionDenied')) {
        throw error;
      }
    });
    const users = await byName(all ?? [self ?? ''], user => this.call(userGetMethod, user, options));
    let count = 0;
    const roles = await byName(all ? await list('RoleList') : [...users.values()].flat(), async role => {
      const permissions = role === rootRole ? [] : await this.call(roleGetMethod, role, options);
      count += permissions.length;
      if (count > maxPermissions) {
        throw new EtcdscopeError('message.notAskedFor', { maxItems: maxPermissions });
      }
      return permissions;
    });
    return { isEnabled, self, isComplete: all !== undefined, users, roles };
  }

  /**
   * Sends a write without retries. It cannot be canceled.
   * @throws {EtcdscopeError} `store.readOnly`, `auth.permissionDenied`.
   */
  async write(step: AccessStep): Promise<void> {
    this.checkWritable(step.kind);
    await this.call({ path: `/etcdserverpb.Auth/${step.kind}`, isWrite: true, encode, decode: () => ({}) }, step, {});
  }

  /**
   * Checks that a user can sign in with a password.
   * @throws {EtcdscopeError} `auth.failed`, `auth.notEnabled`.
   */
  async trySignIn(username: string, password: string): Promise<void> {
    await this.cluster.signIn({ username, password });
  }

  private call<Request, Response>(method: Method<Request, Response>, request: Request, { signal }: CallOptions) {
    return this.cluster.call(method, request, { timeoutMilliseconds: this.timeoutMilliseconds, signal });
  }

  private async isEnabled(options: CallOptions): Promise<boolean> {
    try {
      return await this.call(authStatusMethod, undefined, options).then(
        ({ isEnabled }) => isEnabled,
        // etcd 3.4 has no AuthStatus, and a proxy can deny it. Signing in with an empty name always fails, and the
        // error shows whether authentication is enabled.
        error =>
          hasCode(error, 'call.unsupported', 'connection.notEtcd', 'auth.permissionDenied')
            ? this.trySignIn('', '').then(() => true)
            : Promise.reject(error),
      );
    } catch (error) {
      throwUnless(error, 'auth.notEnabled', 'auth.failed');
      return error.code !== 'auth.notEnabled';
    }
  }
}

async function byName<T>(names: readonly string[], read: (name: string) => Promise<T>): Promise<Map<string, T>> {
  const entries: (readonly [string, T])[] = [];
  for (let at = 0; at < names.length; at += callsAtOnce) {
    const part = names.slice(at, at + callsAtOnce);
    entries.push(...(await Promise.all(part.map(async name => [name, await read(name)] as const))));
  }
  return new Map(entries);
}

function encode(step: AccessStep): Uint8Array {
  const writer = new BinaryWriter();
  writeText(writer, 1, nameUserOrRole(step));
  const writeRange = ({ key, rangeEnd }: KeyRange) => {
    writeBytes(writer, 2, key);
    writeBytes(writer, 3, rangeEnd);
  };
  if ('password' in step) {
    writeText(writer, 2, step.password);
    if (step.kind === 'UserAdd') {
      writeMessage(writer, 3, () => writeFlag(writer, 1, step.password === ''));
    }
  } else if ('permission' in step) {
    const { canRead, canWrite } = step.permission;
    writeMessage(writer, 2, () => {
      // READ is 0, WRITE 1, READWRITE 2.
      writeNumber(writer, 1, canWrite ? 1 + Number(canRead) : 0);
      writeRange(step.permission);
    });
  } else if ('range' in step) {
    writeRange(step.range);
  } else if ('user' in step && 'role' in step) {
    writeText(writer, 2, step.role);
  }
  return writer.finish();
}

function nameUserOrRole(step: AccessStep): string {
  if ('user' in step) {
    return step.user;
  }
  return 'role' in step ? step.role : '';
}
