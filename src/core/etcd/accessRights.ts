import type { KeyRange } from '../base/keyRange';
import type { KeyPermission } from '../keyspace/readableKeyspace';

/** The users and roles of a cluster, and whether authentication is enabled. */
export interface Access {
  readonly isEnabled: boolean;
  /** The user of the connection: the configured one, otherwise the name in the client certificate. */
  readonly self: string | undefined;
  /**
   * False if only the connection's own user and its roles are listed. etcd lists all users only to a user with the role
   * `root`.
   */
  readonly isComplete: boolean;
  /** The names of the roles of each user. */
  readonly users: ReadonlyMap<string, readonly string[]>;
  /** The permissions of each role. Those of `root` are omitted, because etcd ignores them. */
  readonly roles: ReadonlyMap<string, readonly KeyPermission[]>;
}

/** One write. Its kind is the name of etcd's call. */
export type AccessStep =
  | { readonly kind: 'AuthEnable' }
  | { readonly kind: 'UserDelete'; readonly user: string }
  /** A new user with an empty password can sign in only with a client certificate. */
  | { readonly kind: 'UserAdd' | 'UserChangePassword'; readonly user: string; readonly password: string }
  | { readonly kind: 'UserGrantRole' | 'UserRevokeRole'; readonly user: string; readonly role: string }
  | { readonly kind: 'RoleAdd' | 'RoleDelete'; readonly role: string }
  | { readonly kind: 'RoleGrantPermission'; readonly role: string; readonly permission: KeyPermission }
  | { readonly kind: 'RoleRevokePermission'; readonly role: string; readonly range: KeyRange };
