import * as l10n from '@vscode/l10n';
import {
  type AccessButton,
  type AccessReport,
  accessCapability,
  addUserCapability,
  deleteRoleCapability,
  deleteUserCapability,
  enableCapability,
  grantCapability,
  grantRoleCapability,
  passwordCapability,
  revokeCapability,
  revokeRoleCapability,
  root,
  withAuthentication,
} from '#capabilities/access/index';
import type { Capability } from '#capabilities/capability';
import type { ClusterChange } from '#capabilities/clusterChange';
import { EtcdscopeError } from '#core/base/errors';
import { keyText } from '#core/keyspace/keyText';
import { about } from '#report/buttons';
import { prefixProblem } from '#report/keyInput';
import { shortened } from '#report/messageText';
import { showInputBox, showQuickPick } from '../shared/dialogs/dialogs';
import { capabilityPage } from '../shared/panels/capabilityPage';
import { runInWindow } from '../shared/runInWindow';
import type { Services } from '../shared/services';
import { confirmAndApply } from '../shared/writes/confirmAndApply';
import { clusterToChange } from '../shared/writes/confirmChange';

/** Shows users, roles and permissions, with the buttons that change them. */
export function accessPage(services: Services) {
  const complete = (report: AccessReport, connectionId: string) => {
    void services.facts().then(facts => facts.addAuthentication(connectionId, report.access.isEnabled));
    return report;
  };
  return capabilityPage(services, accessCapability, {
    icon: 'key',
    exported: { title: l10n.t('Export the Users and Roles'), suffix: 'access' },
    ask: () => ({}),
    complete,
    act: async (button, { connectionId, result, rerun, show }) => {
      if (button.id === 'key') {
        await rerun({
          key: await ask(l10n.t('Check a Key'), l10n.t('The key whose permissions to list'), prefixProblem),
        });
        return;
      }
      const { capability, input } = await askChange(button, result);
      const cluster = await clusterToChange(services, connectionId);
      const planned = await runInWindow(services, capability, cluster, input, { title: capability.title });
      const outcome = await confirmAndApply(services, cluster, planned.result);
      const isEnabled = capability === enableCapability;
      const isOwn = capability === passwordCapability && input.name === cluster.configuration.username;
      if (outcome?.level === 'good' && (isEnabled || isOwn)) {
        // The credentials of the connection are no longer valid, so the report cannot be read again.
        await services.connections.disconnect(connectionId);
        const access = isEnabled ? withAuthentication(result.access) : result.access;
        show(complete({ ...result, access, canChange: false, unread: 'signIn' }, connectionId));
        return;
      }
      try {
        await rerun();
      } catch (error) {
        if (outcome) {
          show({ ...result, canChange: false, unread: 'failure' });
        }
        throw error;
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
  button: Exclude<AccessButton, { id: 'key' }>,
  { access }: AccessReport,
): Promise<ChosenChange> {
  switch (button.id) {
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
      const { role, key, rangeEnd } = button[about];
      return chosen(revokeCapability, { role, key: keyText(key), rangeEnd: rangeEnd && keyText(rangeEnd) });
    }
    case 'user': {
      const { name, roles: own } = button[about];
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
      return button satisfies never;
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

async function ask(title: string, prompt: string, problemOf?: (text: string) => string | undefined): Promise<string> {
  const validateInput = (text: string) => (text === '' ? l10n.t('This cannot be empty.') : problemOf?.(text));
  return answered(await showInputBox({ title, prompt, validateInput }));
}

async function choose<const T>(title: string, choices: readonly (readonly [label: string, value: T])[]): Promise<T> {
  const items = choices.map(([label, value]) => ({ label, value }));
  return answered(await showQuickPick(items, { title })).value;
}
