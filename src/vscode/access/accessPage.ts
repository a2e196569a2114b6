import * as l10n from '@vscode/l10n';
import {
  type AccessReport,
  accessCapability,
  addUserCapability,
  deleteRoleCapability,
  deleteUserCapability,
  enableCapability,
  grantCapability,
  grantRoleCapability,
  grantsOf,
  passwordCapability,
  revokeCapability,
  revokeRoleCapability,
  root,
} from '../../capabilities/access';
import type { Capability } from '../../capabilities/capability';
import type { ClusterChange } from '../../capabilities/clusterChange';
import { EtcdscopeError } from '../../core/base/errors';
import { keyText } from '../../core/keyspace/keyText';
import { keyFromInput, prefixProblem } from '../../report/keyInput';
import { shortened } from '../../report/messageText';
import { connectedCluster } from '../shared/connections/connectedSource';
import { showInputBox, showQuickPick } from '../shared/dialogs/dialogs';
import { defineActionIds, type PageAction } from '../shared/panels/actionIds';
import { capabilityReport } from '../shared/panels/capabilityReport';
import type { ReportKind } from '../shared/panels/reportTabs';
import type { Services } from '../shared/services';
import { clusterToChange, confirmAndApply } from '../shared/writes/clusterChanges';

/** The buttons of the report of `accessCapability`. */
const accessActions = defineActionIds({
  plain: ['key', 'enable', 'addUser', 'grant', 'deleteRole'],
  indexed: ['revoke', 'user'],
});
type AccessAction = PageAction<typeof accessActions>;

/** Shows users, roles and permissions, with the buttons that change them. */
export function accessPage(services: Services): ReportKind<AccessReport> {
  const { connections } = services;
  const read = async (connectionId: string) =>
    accessCapability.run(await connectedCluster(connections, connectionId), {}, {});
  return capabilityReport(services, accessCapability, {
    icon: 'key',
    tabTitle: name => l10n.t('Access: {0}', name),
    exported: { title: l10n.t('Export the Users and Roles'), suffix: 'access' },
    inspect: ({ configuration }) => read(configuration.id),
    act: async (id, { connectionId, content }, show) => {
      const action = accessActions.parse(id);
      if (!action) {
        return;
      }
      if (action.kind === 'key') {
        const key = await ask(l10n.t('Check a Key'), l10n.t('The key whose permissions to list'), prefixProblem);
        show({ ...(await read(connectionId)), key: keyFromInput(key) });
        return;
      }
      const { capability, input } = await askChange(action, content);
      const cluster = await clusterToChange(services, connectionId);
      const outcome = await confirmAndApply(
        services,
        cluster,
        await capability.run(cluster, input, { askNewPassword }),
      );
      const isEnabled = capability === enableCapability;
      const isOwn = capability === passwordCapability && input.name === cluster.configuration.username;
      if (outcome?.level === 'good' && (isEnabled || isOwn)) {
        // The credentials of the connection are no longer valid, so the report cannot be read again.
        await connections.disconnect(connectionId);
        show({ ...content, canChange: false, isOutdated: true });
      } else {
        show({ ...(await read(connectionId)), key: content.key });
      }
    },
  });
}

interface ChosenChange {
  readonly capability: Capability<'cluster', unknown, ClusterChange>;
  readonly input: Readonly<Record<string, unknown>>;
}

function chosen<Input extends ChosenChange['input']>(
  capability: Capability<'cluster', Input, ClusterChange>,
  input: NoInfer<Input>,
): ChosenChange {
  return { capability, input };
}

async function askChange(
  action: Exclude<AccessAction, { kind: 'key' }>,
  { access }: AccessReport,
): Promise<ChosenChange> {
  switch (action.kind) {
    case 'enable':
      return chosen(enableCapability, {});
    case 'addUser': {
      const { title } = addUserCapability;
      const name = await ask(title, l10n.t('The name of the user'));
      const certificateOnly = await choose(title, [
        [l10n.t('Signs in with a password'), false],
        [l10n.t('Signs in only with a client certificate'), true],
      ]);
      return chosen(addUserCapability, { name, certificateOnly });
    }
    case 'grant': {
      const { title } = grantCapability;
      const known = [...access.roles.keys()].filter(role => role !== root);
      const role =
        (await choose(title, [...known.map(each => [shortened(each), each] as const), [l10n.t('New Role…'), '']])) ||
        (await ask(title, l10n.t('The name of the role')));
      const scope = await choose(title, [
        [l10n.t('A prefix'), 'prefix'],
        [l10n.t('A single key'), 'key'],
        [l10n.t('All keys'), 'all'],
      ]);
      const prompt = scope === 'key' ? l10n.t('The key') : l10n.t('The prefix, such as /app/');
      const key = scope === 'all' ? '' : await ask(title, prompt, prefixProblem);
      const permission = await choose(title, [
        [l10n.t('Read'), 'read'],
        [l10n.t('Read and write'), 'readwrite'],
        [l10n.t('Write'), 'write'],
      ]);
      return chosen(grantCapability, { role, key, prefix: scope !== 'key', permission });
    }
    case 'deleteRole': {
      const roles = [...access.roles.keys()].map(role => [shortened(role), role] as const);
      return chosen(deleteRoleCapability, { role: await choose(deleteRoleCapability.title, roles) });
    }
    case 'revoke': {
      const { role, key, rangeEnd } = answered(grantsOf(access)[action.index]);
      return chosen(revokeCapability, { role, key: keyText(key), rangeEnd: rangeEnd && keyText(rangeEnd) });
    }
    case 'user': {
      const [name, own] = answered([...access.users][action.index]);
      const roles = [...new Set([...own, ...access.roles.keys(), root])].map(role =>
        own.includes(role)
          ? ([l10n.t('Revoke Role {0}', shortened(role)), chosen(revokeRoleCapability, { name, role })] as const)
          : ([l10n.t('Grant Role {0}', shortened(role)), chosen(grantRoleCapability, { name, role })] as const),
      );
      return choose(l10n.t('Change the User {0}', shortened(name)), [
        [passwordCapability.title, chosen(passwordCapability, { name })],
        ...roles,
        [deleteUserCapability.title, chosen(deleteUserCapability, { name })],
      ]);
    }
    default:
      return action satisfies never;
  }
}

/**
 * Returns an answer.
 * @throws EtcdscopeError `cancelled` if the user has closed the question.
 */
function answered<T>(answer: T | undefined): T {
  if (answer === undefined) {
    throw new EtcdscopeError('cancelled');
  }
  return answer;
}

async function ask(
  title: string,
  prompt: string,
  problemOf?: (text: string) => string | undefined,
  password = false,
): Promise<string> {
  const validateInput = (text: string) => (text === '' ? l10n.t('This cannot be empty.') : problemOf?.(text));
  return answered(await showInputBox({ title, prompt, password, validateInput }));
}

async function choose<const T>(title: string, choices: readonly (readonly [label: string, value: T])[]): Promise<T> {
  const items = choices.map(([label, value]) => ({ label, value }));
  return answered(await showQuickPick(items, { title })).value;
}

async function askNewPassword(user: string): Promise<string> {
  const title = l10n.t('New Password of {0}', shortened(user));
  const password = await ask(title, l10n.t('The new password'), undefined, true);
  const differs = (text: string) => (text === password ? undefined : l10n.t('The passwords differ.'));
  return ask(title, l10n.t('Repeat the password'), differs, true);
}
