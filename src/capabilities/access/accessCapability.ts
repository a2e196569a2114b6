import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import { EtcdscopeError, throwIfAborted } from '#core/base/errors';
import { isInRange } from '#core/base/keyRange';
import type { ShapeType } from '#core/base/shape';
import type { Access } from '#core/etcd/accessRights';
import { keyText } from '#core/keyspace/keyText';
import type { KeyPermission } from '#core/keyspace/readableKeyspace';
import { buildTable, type TableColumn } from '#report/buildTable';
import { about, type ButtonAbout, type PlainButton } from '#report/buttons';
import { keyFromInput, quoted } from '#report/keyInput';
import { rangeText } from '#report/keyRangeText';
import { andMore, numberText, shortened } from '#report/messageText';
import {
  againAction,
  exportAction,
  offeredActions,
  type ReportAction,
  type ReportSection,
  type ReportView,
} from '#report/reportView';
import type { NotGoodVerdict } from '#report/verdict';
import { type Capability, field, inputOf, inTerminal, jsonFormat, type RunContext } from '../capability';
import { nameField, namespaceFields } from '../nameFields';
import { isSurprising, namesText, rightsText, root, usersOf, warnAboutRange } from './permissionTexts';

export interface Grant extends KeyPermission {
  readonly role: string;
}

export interface AccessReport {
  readonly name: string;
  readonly access: Access;
  readonly canChange: boolean;
  /**
   * Why the report could not be read again after a change: `signIn` if the connection needs a new password, and the
   * report includes the change; `failure` if it does not.
   */
  readonly unread?: 'signIn' | 'failure';
  /** The key that was asked about. */
  readonly key: Uint8Array | undefined;
  /** The first few permissions that probably cover different keys than intended. */
  readonly surprises: readonly { readonly role: string; readonly sentence: string }[];
}

export type AccessButton =
  | PlainButton<'key' | 'enable' | 'addUser' | 'grant' | 'deleteRole'>
  | ButtonAbout<'revoke', Grant>
  | ButtonAbout<'user', { readonly name: string; readonly roles: readonly string[] }>;

const maxSurprises = 20;
const maxRows = 500;

function grantsOf({ roles }: Access): readonly Grant[] {
  return [...roles].flatMap(([role, permissions]) => permissions.map(permission => ({ ...permission, role })));
}

const input = inputOf({
  key: nameField('watch', l10n.t('Also lists who can read and write this key.')),
  ...namespaceFields(),
  ofUser: inTerminal(field.text(l10n.t('Only this user and its roles. Fails if there is no such user.'))),
  ofRole: inTerminal(field.text(l10n.t('Only this role and its users. Fails if there is no such role.'))),
});
type Input = ShapeType<typeof input>;

/** @throws EtcdscopeError `key.notFound` for a missing user or role, because scripts test for one this way. */
function selectAccess(access: Access, { ofUser, ofRole }: Input, { completeness }: RunContext): Access {
  const users = [...access.users].filter(
    ([name, roles]) => (ofUser ?? name) === name && (ofRole === undefined || roles.includes(ofRole)),
  );
  const rolesOfUser = ofUser === undefined ? undefined : (access.users.get(ofUser) ?? []);
  const roles = [...access.roles].filter(
    ([name]) => (ofRole ?? name) === name && rolesOfUser?.includes(name) !== false,
  );
  const [missing] = presentItems([
    ofUser !== undefined && !access.users.has(ofUser) && { key: ofUser },
    ofRole !== undefined && !access.roles.has(ofRole) && { key: ofRole },
  ]);
  if (missing && access.isComplete) {
    throw new EtcdscopeError('key.notFound', missing);
  }
  if (missing) {
    completeness?.omit(l10n.t('Only users with the role root can see other users and roles.'));
  }
  return { ...access, users: new Map(users), roles: new Map(roles) };
}

export const accessCapability: Capability<'cluster', Input, AccessReport, AccessButton> = {
  title: l10n.t('Show Access'),
  description: l10n.t('Lists users, roles and permissions, who can access a key, and ranges that are too wide.'),
  needs: 'cluster',
  effect: 'reads',
  isNeverShortened: true,
  input,
  run: async (source, given, context) => {
    const { key } = given;
    const { signal } = context;
    const { store, configuration } = source;
    store.requireEtcd();
    const access = selectAccess(await store.access.read({ signal }), given, context);
    const surprises = await Promise.all(
      grantsOf(access)
        .filter(isSurprising)
        .slice(0, maxSurprises)
        .map(async grant => ({ role: grant.role, sentence: (await warnAboutRange(source, grant, signal)) ?? '' })),
    );
    throwIfAborted(signal);
    const canChange = access.isComplete && !store.isReadOnly;
    return { name: configuration.name, access, canChange, key: key ? keyFromInput(key) : undefined, surprises };
  },
  report: accessView,
  formats: [
    jsonFormat(l10n.t('Users, roles and permissions'), ({ access, key, surprises }) => ({
      isEnabled: access.isEnabled,
      isComplete: access.isComplete,
      users: [...access.users].map(([name, roles]) => ({ name, roles })),
      permissions: grantsOf(access).map(grant => ({
        ...grant,
        key: keyText(grant.key),
        rangeEnd: grant.rangeEnd && keyText(grant.rangeEnd),
        coversKey: key && isInRange(key, grant),
      })),
      warnings: surprises,
    })),
  ],
};

function accessView({ name, access, canChange, unread, key, surprises }: AccessReport): ReportView<AccessButton> {
  const { users, roles, self, isEnabled, isComplete } = access;
  const grants = grantsOf(access);
  const surprising = grants.filter(isSurprising).length;
  const table = <T>(
    title: string,
    rows: readonly T[],
    columns: readonly TableColumn<T>[],
    action?: (row: T) => ReportAction<AccessButton>,
  ): ReportSection<AccessButton> => {
    const shown = rows.slice(0, maxRows);
    const rowActions = canChange && action && shown.map(action);
    return rows.length === 0
      ? { title, text: [l10n.t('None.')] }
      : {
          title,
          ...(rows.length > maxRows && {
            text: [l10n.t('The first {0} are listed. The JSON format has all.', numberText(maxRows))],
          }),
          table: { ...buildTable(shown, columns), ...(rowActions && { rowActions }) },
        };
  };
  const grantColumns: readonly TableColumn<Grant>[] = [
    { title: l10n.t('Role'), cell: ({ role }) => shortened(role) },
    { title: l10n.t('Can'), cell: rightsText },
    { title: l10n.t('Keys'), cell: rangeText },
    { title: l10n.t('Users'), cell: ({ role }) => namesText(usersOf(access, role)) },
  ];
  const ofRoot = { role: root, key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0), canRead: true, canWrite: true };
  const covering = presentItems([isComplete && ofRoot, ...grants]).filter(grant => key && isInRange(key, grant));
  const emptyRoles = [...roles].flatMap(([role, own]) => (own.length === 0 && role !== root ? [role] : []));
  const finding = {
    level: 'warning',
    title: l10n.t('Permissions that may not cover what was meant'),
    items: [
      ...surprises.map(({ role, sentence }) => [{ strong: shortened(role) }, `: ${sentence}`]),
      ...andMore(surprising - surprises.length).map(line => [line]),
    ],
    paragraphs: [{ text: [l10n.t('To correct one, grant the right range first, then revoke this one.')] }],
    commands: [],
  } as const;
  return {
    title: l10n.t('Access'),
    facts: presentItems([name, isEnabled && self !== undefined && l10n.t('signed in as {0}', shortened(self))]),
    ...(unread && { notice: [explainUnread(unread)] }),
    verdict: decideVerdict(access, surprising),
    verdictActions: offeredActions([canChange && !isEnabled, 'enable', l10n.t('Enable Authentication…')]),
    sections: presentItems([
      key && table(l10n.t('Permissions that cover {0}', quoted(key)), covering, grantColumns),
      surprising > 0 && { title: l10n.t('Findings'), findings: [finding] },
      table(
        l10n.t('Users'),
        [...users],
        [
          { title: l10n.t('User'), cell: ([user]) => shortened(user) },
          { title: l10n.t('Roles'), cell: ([, own]) => namesText(own) },
        ],
        ([name, roles]) => ({ id: 'user', label: l10n.t('Change…'), [about]: { name, roles } }),
      ),
      table(l10n.t('Permissions'), grants, grantColumns, grant => ({
        id: 'revoke',
        label: l10n.t('Revoke…'),
        [about]: grant,
      })),
      emptyRoles.length > 0 && { title: l10n.t('Roles Without Permissions'), text: [namesText(emptyRoles)] },
    ]),
    actions: [
      { id: 'key', label: l10n.t('Check a Key…') },
      ...offeredActions(
        [canChange, 'addUser', l10n.t('Add User…')],
        [canChange, 'grant', l10n.t('Grant Permission…')],
        [canChange && roles.size > 0, 'deleteRole', l10n.t('Delete Role…')],
      ),
      { id: exportAction, label: l10n.t('Export…') },
      { id: againAction, label: l10n.t('Refresh'), isRefresh: true },
    ],
  };
}

function explainUnread(reason: NonNullable<AccessReport['unread']>): string {
  return reason === 'signIn'
    ? l10n.t('The connection was closed. To make more changes, sign in with the new password, and refresh this page.')
    : l10n.t('This is the state before your change, because the new state could not be read. Refresh to try again.');
}

/** Returns the users and roles as Enable Authentication leaves them. Nobody is signed in then. */
export function withAuthentication(access: Access): Access {
  const users = new Map([...access.users, [root, [root]]]);
  const roles = new Map([[root, []], ...access.roles]);
  return { ...access, isEnabled: true, self: undefined, users, roles };
}

function decideVerdict({ isEnabled, isComplete }: Access, surprising: number): NotGoodVerdict {
  if (!isEnabled) {
    return {
      level: 'information',
      sentence: l10n.t('Authentication is disabled'),
      detail: l10n.t('Every client that can connect can read and write all keys. Users and roles have no effect.'),
    };
  }
  return {
    level: surprising > 0 ? 'warning' : 'information',
    sentence:
      surprising > 0
        ? l10n.t('Authentication is enabled, but some permissions may not cover what was meant')
        : l10n.t('Authentication is enabled'),
    detail: isComplete
      ? l10n.t('Users with the role root can do everything. Other users have the permissions of their roles.')
      : l10n.t('Only your own roles are listed. Listing and changing all users requires the role root.'),
  };
}
