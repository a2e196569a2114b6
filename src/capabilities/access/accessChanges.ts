/**
 * Changes of users, roles and authentication. etcd has no transactions for them, so each is planned again right before
 * it is written.
 */

import * as l10n from '@vscode/l10n';
import { bytesFromText, emptyBytes, equalBytes } from '#core/base/bytes';
import { EtcdscopeError, throwIfAborted, throwIfUnexpected } from '#core/base/errors';
import { isInRange, type KeyRange, prefixRange, reachesRangeEnd } from '#core/base/keyRange';
import { text } from '#core/base/shape';
import type { Access, AccessStep } from '#core/etcd/accessRights';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { findRegistries } from '#core/health/findRegistries';
import type { KeyPermission } from '#core/keyspace/readableKeyspace';
import { errorSentence } from '#report/errors/errorSentences';
import { keyFromInput, prefixFromInput, quoted } from '#report/keyInput';
import { rangeKind, rangeText } from '#report/keyRangeText';
import { shortened } from '#report/messageText';
import { argument, type Capability, field, type InputShape, inputOf, type RunContext, required } from '../capability';
import {
  type ChangeOutcome,
  type ClusterChange,
  changeReport,
  type Lines,
  noChange,
  questionOf,
  refusedChange,
} from '../clusterChange';
import { prefixOverreach } from '../prefixNeighbor';
import { findOption, refuseOptions } from '../refuseOptions';
import type { ClusterSource } from '../source';
import { nameToType } from '../typedConfirmation';
import { namesText, rightsText, root, usersOf, warnAboutRange } from './permissionTexts';

interface AccessPlan {
  readonly question: string;
  readonly lines: Lines;
  /** The sentence that reports success. */
  readonly done: string;
  /** The user for whom a new password is requested, and tested after the change. */
  readonly passwordOf?: string | undefined;
  /** True if the name of the connection must be typed, even if it is not marked as production. */
  readonly isDrastic?: boolean;
  /** See `ChangeExtent`. */
  readonly overreach?: string | undefined;
  readonly steps: (password: string) => readonly (AccessStep | false)[];
}

type Planned = AccessPlan | ClusterChange<never>;

function accessChange<Input>(
  texts: { readonly title: string; readonly description: string; readonly input: InputShape<Input> },
  plan: (access: Access, input: Input, source: ClusterSource, context: RunContext) => Planned | Promise<Planned>,
): Capability<'cluster', Input, ClusterChange> {
  const run = async (source: ClusterSource, input: Input, context: RunContext): Promise<ClusterChange> => {
    const { store, configuration } = source;
    if (store.isReadOnly) {
      throw new EtcdscopeError('store.readOnly', { connectionId: configuration.id });
    }
    const planNow = async (): Promise<Planned> => {
      const access = await store.access.read({ signal: context.signal });
      return access.isComplete
        ? plan(access, input, source, context)
        : refusedChange(l10n.t('Only users with the role root can change users and roles.'));
    };
    const wordsOf = (planned: Planned) => JSON.stringify([planned.question, 'lines' in planned && planned.lines]);
    const changeOf = (planned: Planned): ClusterChange => {
      if (!('steps' in planned)) {
        return planned;
      }
      const { question, lines, passwordOf, isDrastic, overreach } = planned;
      return {
        effects: planned
          .steps('')
          .filter(step => step !== false)
          .map(({ kind, ...step }) => ({ action: kind, ...step, password: undefined })),
        ...questionOf(configuration, { question, lines, confirmLabel: texts.title, extent: { overreach } }),
        // The change is simple, but each of its lines is about who gains or loses access.
        routineLines: new Set<string>(),
        ...(isDrastic && {
          mustType: nameToType(configuration),
          typingPrompt: l10n.t('This can lock out clients. Type {0} to confirm.', nameToType(configuration)),
        }),
        apply: async ({ signal, writer }) => {
          const password = passwordOf === undefined ? '' : await context.askNewPassword?.(passwordOf, configuration);
          if (passwordOf !== undefined && !password) {
            return { level: 'bad', sentence: l10n.t('Nothing was changed: no password was given.') };
          }
          const current = await planNow();
          throwIfAborted(signal);
          return 'steps' in current && wordsOf(current) === wordsOf(planned)
            ? carryOut(source, await writer(source), current, password ?? '')
            : {
                level: 'bad',
                sentence: l10n.t('Nothing was changed: users or roles have changed in the meantime.'),
                changedQuestion: changeOf(current),
              };
        },
      };
    };
    return changeOf(await planNow());
  };
  return { ...texts, needs: 'cluster', effect: 'changes', run, report: change => changeReport(texts.title, change) };
}

async function carryOut(
  source: ClusterSource,
  { access }: EtcdStore,
  plan: AccessPlan,
  password: string,
): Promise<ChangeOutcome> {
  const { done, passwordOf } = plan;
  const steps = plan.steps(password).filter(step => step !== false);
  const reasonOf = (error: unknown) => {
    throwIfUnexpected(error);
    return error.code === 'auth.notEnabled' ? undefined : errorSentence(error, { all: [source] });
  };
  for (const [at, step] of steps.entries()) {
    try {
      await access.write(step);
    } catch (error) {
      if (at === 0) {
        throw error;
      }
      const sentence = l10n.t('The change was made only in part. Review the users and roles.');
      return { level: 'bad', sentence, note: reasonOf(error), logLine: `Access: stopped at ${step.kind}` };
    }
  }
  const problem = passwordOf && (await access.trySignIn(passwordOf, password).then(() => undefined, reasonOf));
  return {
    level: problem ? 'bad' : 'good',
    sentence: problem
      ? l10n.t(
          'The password was sent, but signing in with it failed. A user that was added without one cannot get one.',
        )
      : done,
    note: problem,
    logLine: `Access: ${steps.map(({ kind }) => kind).join(', ')} on ${source.configuration.id}`,
  };
}

const name = (given: string) => `'${shortened(given)}'`;
const noUser = (user: string) => refusedChange(l10n.t('There is no user {0}.', name(user)));
const withoutEffect = ({ isEnabled }: Access) =>
  !isEnabled && l10n.t('This has no effect until authentication is enabled.');
const usersLine = (access: Access, role: string) =>
  l10n.t('Users with this role: {0}.', namesText(usersOf(access, role)));

const podsKey = bytesFromText('/registry/pods/');
const canWritePods = (permission: KeyPermission): boolean => permission.canWrite && isInRange(podsKey, permission);
const kubernetesWarning = (): string => l10n.t('If API servers rely on these rights, Kubernetes STOPS working.');

/** Returns a warning if API servers could rely on roles that a user loses. etcd does not say who signs in as whom. */
function warnOfKubernetes(access: Access, roles: readonly string[]): string | false {
  const canServe = (role: string) => role === root || access.roles.get(role)?.some(canWritePods);
  return access.isEnabled && roles.some(canServe) && kubernetesWarning();
}

/** Returns the same warning for permissions that a role loses. */
function warnOfLostPermissions(access: Access, role: string, lost: readonly KeyPermission[]): string | false {
  return access.isEnabled && usersOf(access, role).length > 0 && lost.some(canWritePods) && kubernetesWarning();
}

const nameShape = (value: unknown): value is string => text(500)(value) && value !== '';
const nameField = required(argument(field.text(l10n.t('The name of the user.'), nameShape)));
const roleField = required(argument(field.text(l10n.t('The name of the role.'), nameShape)));
const rangeFields = {
  role: roleField,
  key: required(argument(field.key(l10n.t('The key, the prefix, or the first key of the range.')))),
  prefix: field.flag(l10n.t('All keys that begin with the key.')),
  rangeEnd: field.key(l10n.t('The key before which the range ends; \\x00 for no end.')),
};

function rangeOf(input: { key: string; prefix?: boolean | undefined; rangeEnd?: string | undefined }): KeyRange {
  const { key, prefix, rangeEnd } = input;
  refuseOptions(input, ['rangeEnd'], findOption(input, ['prefix']));
  return prefix
    ? prefixRange(prefixFromInput(key))
    : { key: keyFromInput(key), ...(rangeEnd && { rangeEnd: keyFromInput(rangeEnd) }) };
}

const isSameRange = (a: KeyRange, b: KeyRange) =>
  equalBytes(a.key, b.key) && equalBytes(a.rangeEnd ?? emptyBytes, b.rangeEnd ?? emptyBytes);

export const grantCapability = accessChange(
  {
    title: l10n.t('Grant Permission'),
    description: l10n.t('Lets a role read or write a key, a prefix or a range. Adds the role if it does not exist.'),
    input: inputOf({
      ...rangeFields,
      permission: required(field.choice(l10n.t('What the role can do.'), 'read', 'write', 'readwrite')),
    }),
  },
  async (access, input, source, { signal }) => {
    const { role } = input;
    const range = rangeOf(input);
    const permission = { ...range, canRead: input.permission !== 'write', canWrite: input.permission !== 'read' };
    if (role === root) {
      return noChange(l10n.t('The role root can already do everything.'));
    }
    if (!isInRange(range.key, range)) {
      return refusedChange(l10n.t('The range is empty: its end must sort after its first key.'));
    }
    const own = access.roles.get(role);
    const former = own?.filter(each => isSameRange(each, range)) ?? [];
    const words = { role: name(role), rights: rightsText(permission), keys: rangeText(range) };
    if (former.length > 0 && former.every(each => rightsText(each) === words.rights)) {
      return noChange(l10n.t('The role {role} can already {rights} {keys}.', words));
    }
    // etcd replaces only the first permission with this key, and otherwise adds a second one for the range
    // (server/auth/store.go).
    const isAmbiguous = former.length > 0 && (own ?? []).filter(({ key }) => equalBytes(key, range.key)).length > 1;
    const lockout = input.permission !== 'readwrite' && warnOfLostPermissions(access, role, former);
    return {
      question: l10n.t('Let the role {role} {rights} {keys}?', words),
      lines: [
        own ? usersLine(access, role) : l10n.t('The role does not exist, and is added.'),
        former[0] && l10n.t('This replaces its permission to {0} these keys.', rightsText(former[0])),
        lockout,
        await warnAboutRange(source, range, signal),
        withoutEffect(access),
      ],
      isDrastic: Boolean(lockout),
      overreach: rangeKind(range) === 'prefix' ? await prefixOverreach(source, range.key, { signal }) : undefined,
      done: l10n.t('The role {role} can now {rights} {keys}.', words),
      steps: () => [
        !own && { kind: 'RoleAdd', role },
        isAmbiguous && { kind: 'RoleRevokePermission', role, range },
        { kind: 'RoleGrantPermission', role, permission },
      ],
    };
  },
);

export const revokeCapability = accessChange(
  {
    title: l10n.t('Revoke Permission'),
    description: l10n.t('Removes a permission from a role. The range must be exactly the one that was granted.'),
    input: inputOf(rangeFields),
  },
  (access, input) => {
    const { role } = input;
    const range = rangeOf(input);
    const words = { role: name(role), keys: rangeText(range) };
    const lost = access.roles.get(role)?.filter(each => isSameRange(each, range)) ?? [];
    // This is a refusal and not "nothing to do": otherwise, a mistyped range would exit with 0 and leave the access in
    // place.
    if (lost.length === 0) {
      return refusedChange(l10n.t('The role {role} has no permission for exactly {keys}.', words));
    }
    const lockout = warnOfLostPermissions(access, role, lost);
    return {
      question: l10n.t('Revoke the permission of the role {role} for {keys}?', words),
      lines: [
        usersLine(access, role),
        lockout,
        withoutEffect(access) || l10n.t('They lose access at once, unless a different permission covers these keys.'),
      ],
      isDrastic: Boolean(lockout),
      done: l10n.t('Revoked the permission of the role {role} for {keys}.', words),
      steps: () => [{ kind: 'RoleRevokePermission', role, range }],
    };
  },
);

export const grantRoleCapability = accessChange(
  {
    title: l10n.t('Grant Role'),
    description: l10n.t('Gives a role to a user.'),
    input: inputOf({ name: nameField, role: roleField }),
  },
  (access, { name: user, role }) => {
    const words = { user: name(user), role: name(role) };
    const permissions = access.roles.get(role);
    if (!access.users.has(user)) {
      return noUser(user);
    }
    if (!permissions && role !== root) {
      return refusedChange(l10n.t('There is no role {role}. Granting a permission adds it.', words));
    }
    if (access.users.get(user)?.includes(role)) {
      return noChange(l10n.t('The user {user} already has the role {role}.', words));
    }
    return {
      question: l10n.t('Grant the role {role} to the user {user}?', words),
      lines: [
        role === root
          ? l10n.t('The user can then read and write all keys, and change all users and members.')
          : l10n.t(
              'Its permissions: {0}.',
              namesText((permissions ?? []).map(each => `${rightsText(each)} ${rangeText(each)}`)),
            ),
        withoutEffect(access),
      ],
      done: l10n.t('The user {user} now has the role {role}.', words),
      steps: () => [!permissions && { kind: 'RoleAdd', role }, { kind: 'UserGrantRole', user, role }],
    };
  },
);

export const revokeRoleCapability = accessChange(
  {
    title: l10n.t('Revoke Role'),
    description: l10n.t('Removes a role from a user, unless that would lock you out.'),
    input: inputOf({ name: nameField, role: roleField }),
  },
  (access, { name: user, role }) => {
    const words = { user: name(user), role: name(role) };
    const roles = access.users.get(user);
    if (!roles?.includes(role)) {
      return roles ? refusedChange(l10n.t('The user {user} does not have the role {role}.', words)) : noUser(user);
    }
    if (role === root && user === root) {
      return refusedChange(l10n.t('The user root must keep the role root: authentication requires it.'));
    }
    if (role === root && user === access.self) {
      return refusedChange(
        l10n.t('This would lock you out: this connection signs in as {user}. Connect as root to do it.', words),
      );
    }
    const lockout = warnOfKubernetes(access, [role]);
    return {
      question: l10n.t('Revoke the role {role} from the user {user}?', words),
      lines: [
        l10n.t('Remaining roles: {0}.', namesText(roles.filter(each => each !== role))),
        withoutEffect(access) || l10n.t('Clients that sign in as this user lose the access of this role at once.'),
        lockout,
      ],
      isDrastic: role === root || Boolean(lockout),
      done: l10n.t('The user {user} no longer has the role {role}.', words),
      steps: () => [{ kind: 'UserRevokeRole', user, role }],
    };
  },
);

export const addUserCapability = accessChange(
  {
    title: l10n.t('Add User'),
    description: l10n.t('Adds a user without roles. Asks for the password.'),
    input: inputOf({
      name: nameField,
      certificateOnly: field.flag(l10n.t('No password: the user signs in with a certificate of this common name.')),
    }),
  },
  ({ users }, { name: user, certificateOnly }) =>
    users.has(user)
      ? refusedChange(l10n.t('The user {0} already exists.', name(user)))
      : {
          question: l10n.t('Add the user {0}?', name(user)),
          lines: [
            certificateOnly
              ? l10n.t('It can sign in only with a client certificate that has this common name.')
              : l10n.t('You are asked for its password next.'),
            l10n.t('It can access no keys until you grant it a role.'),
          ],
          passwordOf: certificateOnly ? undefined : user,
          done: l10n.t('Added the user {0}.', name(user)),
          steps: password => [{ kind: 'UserAdd', user, password }],
        },
);

export const deleteUserCapability = accessChange(
  {
    title: l10n.t('Delete User'),
    description: l10n.t('Deletes a user, unless that would lock you out.'),
    input: inputOf({ name: nameField }),
  },
  (access, { name: user }) => {
    const roles = access.users.get(user);
    if (!roles) {
      return noUser(user);
    }
    if (access.isEnabled && user === root) {
      return refusedChange(l10n.t('Authentication requires the user root and the role root.'));
    }
    if (access.isEnabled && user === access.self) {
      return refusedChange(
        l10n.t('This would lock you out: this connection signs in as {user}. Connect as root to do it.', {
          user: name(user),
        }),
      );
    }
    return {
      question: l10n.t('Delete the user {0}?', name(user)),
      lines: [
        l10n.t('Its roles: {0}.', namesText(roles)),
        withoutEffect(access) ||
          l10n.t('Clients that sign in as this user, also by a certificate, are refused at once.'),
        warnOfKubernetes(access, roles),
        l10n.t('Its password cannot be restored.'),
      ],
      isDrastic: access.isEnabled && roles.length > 0,
      done: l10n.t('Deleted the user {0}.', name(user)),
      steps: () => [{ kind: 'UserDelete', user }],
    };
  },
);

export const deleteRoleCapability = accessChange(
  {
    title: l10n.t('Delete Role'),
    description: l10n.t('Deletes a role, and removes it from all users, unless that would lock you out.'),
    input: inputOf({ role: roleField }),
  },
  (access, { role }) => {
    const permissions = access.roles.get(role);
    if (access.isEnabled && role === root) {
      return refusedChange(l10n.t('Authentication requires the user root and the role root.'));
    }
    if (!permissions) {
      return refusedChange(l10n.t('There is no role {0}.', name(role)));
    }
    return {
      question: l10n.t('Delete the role {0}?', name(role)),
      lines: [
        l10n.t('Its permissions: {0}.', namesText(permissions.map(each => `${rightsText(each)} ${rangeText(each)}`))),
        usersLine(access, role),
        warnOfKubernetes(access, [role]),
        withoutEffect(access) || l10n.t('They lose access at once, unless a different permission covers these keys.'),
      ],
      isDrastic: access.isEnabled && usersOf(access, role).length > 0,
      done: l10n.t('Deleted the role {0}.', name(role)),
      steps: () => [{ kind: 'RoleDelete', role }],
    };
  },
);

export const passwordCapability = accessChange(
  {
    title: l10n.t('Change Password'),
    description: l10n.t('Asks for a new password of a user, sets it, and checks that it works.'),
    input: inputOf({ name: nameField }),
  },
  ({ users, self }, { name: user }) =>
    users.has(user)
      ? {
          question: l10n.t('Change the password of the user {0}?', name(user)),
          lines: [
            l10n.t('Clients that use the old password can no longer sign in.'),
            user === self && l10n.t('This connection signs in as this user. Connect again with the new password.'),
          ],
          passwordOf: user,
          isDrastic: user === self || user === root,
          done: l10n.t('Changed the password of the user {0}.', name(user)),
          steps: password => [{ kind: 'UserChangePassword', user, password }],
        }
      : noUser(user),
);

export const enableCapability = accessChange(
  {
    title: l10n.t('Enable Authentication'),
    description: l10n.t('Asks for a new password of root, enables authentication, and checks that root can sign in.'),
    input: inputOf({}),
  },
  async (access, _input, { store, configuration }, { signal }) => {
    const { users, roles, self, isEnabled } = access;
    if (isEnabled) {
      return noChange(l10n.t('Authentication is already enabled.'));
    }
    const others = [...users.keys()].filter(user => user !== root);
    // `knownRegistries` caches its first result, and an API server can have been added since.
    const { found } = await findRegistries(store, { signal, isOver: () => true });
    const registries: Uint8Array[] = [];
    for (const prefix of found.map(each => bytesFromText(`${each}/`))) {
      if ((await store.range({ ...prefixRange(prefix), limit: 1, keysOnly: true }, { signal })).count > 0) {
        registries.push(prefix);
      }
    }
    const covers = (role: string, { key, rangeEnd }: Required<KeyRange>) =>
      role === root ||
      roles
        .get(role)
        ?.some(
          each =>
            each.canRead &&
            each.canWrite &&
            each.rangeEnd &&
            isInRange(key, each) &&
            reachesRangeEnd(each.rangeEnd, rangeEnd),
        );
    const unserved = registries.find(
      registry => !others.some(user => users.get(user)?.some(role => covers(role, prefixRange(registry)))),
    );
    if (unserved) {
      return refusedChange(
        l10n.t(
          'This would lock out Kubernetes: no user besides root can read and write {0}. First add a user with the common name of the client certificate of the API servers, and grant it the role root.',
          quoted(unserved),
        ),
      );
    }
    return {
      question: l10n.t("Enable authentication on '{0}'?", configuration.name),
      lines: [
        l10n.t('Every client that does not sign in as a user is refused at once.'),
        l10n.t('Users besides root: {0}.', namesText(others)),
        registries.length > 0 &&
          l10n.t(
            'Kubernetes stops working unless one of them has the common name of the client certificate of the API servers.',
          ),
        users.has(root)
          ? l10n.t('The user root is replaced. You are asked for its new password, so that you can certainly sign in.')
          : l10n.t('The user root is added. You are asked for its password.'),
        self === undefined || (self !== root && !users.get(self)?.includes(root))
          ? l10n.t('This connection has no user with the role root. Afterwards, sign in as root.')
          : undefined,
      ],
      passwordOf: root,
      isDrastic: true,
      done: l10n.t('Authentication is enabled, and root can sign in.'),
      steps: password => [
        // root is created again, because its password cannot be tested while authentication is disabled, and a user
        // that was added without a password cannot get one.
        users.has(root) && { kind: 'UserDelete', user: root },
        { kind: 'UserAdd', user: root, password },
        !roles.has(root) && { kind: 'RoleAdd', role: root },
        { kind: 'UserGrantRole', user: root, role: root },
        { kind: 'AuthEnable' },
      ],
    };
  },
);
