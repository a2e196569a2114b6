import * as l10n from '@vscode/l10n';
import { hasCode } from '../../core/base/errors';
import { isUnencrypted } from '../../core/base/loopback';
import type { ClusterFacts, MemberFacts } from '../../core/health';
import { loadHealth } from '../../core/lazy';
import type { Connections } from '../../host/connections/connection';
import { type OpenedConnection, withConnection } from '../../host/connections/connectionSession';
import type { ConnectionServices } from '../../host/connections/createConnections';
import { usesTls } from '../../host/connections/endpointInput';
import { showErrorMessage, showInformationMessage, showWarningMessage } from '../../host/dialogs/dialogs';
import { withCancellableProgress } from '../../host/dialogs/progress';
import type { Log } from '../../host/log';
import type { ConnectionConfiguration } from '../../report/connectionConfiguration';
import { errorSentence } from '../../report/errors/errorSentences';
import { problemText } from '../../report/errors/problemText';
import { shortened } from '../../report/messageText';
import { numberText } from '../../report/numberText';

/** The maximum number of members in a report. etcd recommends at most seven. */
const maxNamedMembers = 10;

/**
 * Connects with a configuration without saving it, and shows the result: reachable members, version, TLS and user. Returns true
 * if the cluster accepted the connection.
 */
export async function testConnection(
  { openConnection, log }: Pick<ConnectionServices, 'openConnection'> & { readonly log: Log },
  configuration: ConnectionConfiguration,
): Promise<boolean> {
  const connections: Pick<Connections, 'all'> = { all: [{ configuration, state: { kind: 'disconnected' } }] };
  const name = shortened(configuration.name);
  try {
    const title = l10n.t("Testing the connection to '{0}'…", name);
    const { isHealthy, lines } = await withCancellableProgress(title, undefined, async (_, signal) => {
      const opened = await openConnection(configuration, { signal });
      try {
        return await examine(opened, configuration, connections, signal);
      } finally {
        opened.close();
      }
    });
    const options = { modal: true, detail: lines.join('\n') };
    await (isHealthy
      ? showInformationMessage(l10n.t("'{0}' accepts the connection.", name), options)
      : showWarningMessage(l10n.t("'{0}' accepts the connection, but has problems.", name), options));
    return true;
  } catch (error) {
    if (!hasCode(error, 'cancelled')) {
      log.error(`Testing the connection ${configuration.id}`, error);
      const detail = errorSentence(withConnection(error, configuration.id), connections);
      await showErrorMessage(l10n.t("Could not connect to '{0}'.", name), { modal: true, detail });
    }
    return false;
  }
}

async function examine(
  { store, version }: OpenedConnection,
  configuration: ConnectionConfiguration,
  connections: Pick<Connections, 'all'>,
  signal: AbortSignal,
): Promise<{ readonly isHealthy: boolean; readonly lines: readonly string[] }> {
  if (!store) {
    return { isHealthy: true, lines: [] };
  }
  const { collectMembers } = await loadHealth();
  const facts = await collectMembers(store, { isBrief: true, signal });
  const unreachable = facts.members.filter(({ endpoint }) => endpoint === undefined);
  const failed = failures(facts, unreachable, connections);
  const hasQuorum = facts.quorum?.isProven ?? true;
  const lines = [
    hasQuorum
      ? undefined
      : l10n.t('No linearizable read succeeded: the cluster has no quorum, or is overloaded. Writes may fail.'),
    l10n.t(
      'Reachable members: {0} of {1}',
      numberText(facts.members.length - unreachable.length),
      numberText(facts.members.length),
    ),
    ...failed,
    l10n.t('Version: {0}', versionsOf(facts.members, version)),
    l10n.t('TLS: {0}', describeTls(configuration)),
    l10n.t('User: {0}', describeUser(configuration, store.isAuthenticationDisabled)),
  ];
  return {
    isHealthy: hasQuorum && failed.length === 0,
    lines: lines.filter(line => line !== undefined),
  };
}

/** Returns the reasons why members, and endpoints that lead to no member, are not reachable. */
function failures(
  { unmatchedEndpoints }: ClusterFacts,
  unreachable: readonly MemberFacts[],
  connections: Pick<Connections, 'all'>,
): readonly string[] {
  const context = { connections };
  const failed = [
    ...unreachable.map(({ name, id, status: { problem } }) => ({ place: name || id.toString(16), problem })),
    // A member that refuses to report its id is reachable.
    ...unmatchedEndpoints
      .filter(({ answeredBy }) => answeredBy?.problem && !answeredBy.problem.code.startsWith('auth.'))
      .map(({ url, answeredBy }) => ({ place: url, problem: answeredBy?.problem })),
  ];
  return failed
    .slice(0, maxNamedMembers)
    .map(({ place, problem }) =>
      problem ? `– ${shortened(place)}: ${problemText(problem, context).summary}` : `– ${shortened(place)}`,
    );
}

/** Returns the versions of the members, which differ during an upgrade. */
function versionsOf(members: readonly MemberFacts[], version: string): string {
  const versions = new Set(members.flatMap(({ status }) => (status.value ? [status.value.version] : [])));
  return (
    [...versions].slice(0, maxNamedMembers).map(shortened).join(', ') || version || l10n.t('not permitted to read it')
  );
}

function describeTls({ endpoints, tls }: ConnectionConfiguration): string {
  if (usesTls(endpoints)) {
    return tls?.caFile === undefined
      ? l10n.t('on, the server certificate is signed by a CA that this machine trusts')
      : l10n.t('on, {0} signed the server certificate', tls.caFile);
  }
  return endpoints.some(isUnencrypted)
    ? l10n.t('off, anyone on the network path can read keys, values and passwords')
    : l10n.t('off, the cluster is on this machine');
}

function describeUser({ username }: ConnectionConfiguration, isAuthenticationDisabled: boolean): string {
  if (username === undefined) {
    return l10n.t('none, the cluster does not require one');
  }
  return isAuthenticationDisabled
    ? l10n.t('{0}, ignored because authentication is off in this cluster', username)
    : username;
}
