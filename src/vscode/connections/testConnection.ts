import * as l10n from '@vscode/l10n';
import type { Source } from '#capabilities/source';
import { hasCode } from '#core/base/errors';
import type { ConnectionConfiguration } from '#core/connections/connectionConfiguration';
import { collectMembers } from '#core/health/collectMembers';
import type { ClusterFacts, MemberFacts } from '#core/health/healthFacts';
import { hasSharedEndpoint } from '#core/health/quorum';
import { errorSentence } from '#report/errors/errorSentences';
import { problemText } from '#report/errors/problemText';
import { intermediaryTexts } from '#report/intermediaryText';
import { kineSentence } from '#report/kineSentence';
import { numberText, shortened } from '#report/messageText';
import type { Connections } from '../shared/connections/connection';
import { withConnection } from '../shared/connections/connectionSession';
import type { ConnectionServices } from '../shared/connections/createConnections';
import {
  showErrorMessage,
  showInformationMessage,
  showWarningMessage,
  withCancellableProgress,
} from '../shared/dialogs/dialogs';
import type { Log } from '../shared/log';
import { stepLines } from './connectionSteps';

/** The maximum number of members in a report. etcd recommends at most seven. */
const maxNamedMembers = 10;

/**
 * Connects with a configuration without saving it, and shows the result: each step, the reachable members and the
 * version. Returns true if the cluster accepted the connection.
 */
export async function testConnection(
  { openConnection, log }: Pick<ConnectionServices, 'openConnection'> & { readonly log: Log },
  configuration: ConnectionConfiguration,
): Promise<boolean> {
  const connections: Pick<Connections, 'all'> = { all: [{ configuration, state: { kind: 'disconnected' } }] };
  const name = shortened(configuration.name);
  try {
    const title = l10n.t("Testing the connection to '{0}'…", name);
    const { isHealthy, lines } = await withCancellableProgress(title, async (_, signal) => {
      const opened = await openConnection(configuration, { signal });
      try {
        return await examine(opened.source, configuration, connections, signal);
      } finally {
        opened.close();
      }
    });
    const options = { modal: true, detail: lines.join('\n') };
    if (isHealthy) {
      await showInformationMessage(l10n.t("'{0}' accepts the connection.", name), options);
    } else {
      await showWarningMessage(l10n.t("'{0}' accepts the connection, but has problems.", name), options);
    }
    return true;
  } catch (error) {
    if (!hasCode(error, 'cancelled')) {
      log.error(`Testing the connection ${configuration.id}`, error);
      const failure = withConnection(error, configuration.id);
      const steps = stepLines(configuration, { error: failure });
      const detail = [...steps, '', errorSentence(failure, connections)].join('\n');
      await showErrorMessage(l10n.t("Could not connect to '{0}'.", name), { modal: true, detail });
    }
    return false;
  }
}

async function examine(
  source: Source,
  configuration: ConnectionConfiguration,
  connections: Pick<Connections, 'all'>,
  signal: AbortSignal,
): Promise<{ readonly isHealthy: boolean; readonly lines: readonly string[] }> {
  if (source.kind !== 'cluster') {
    return { isHealthy: true, lines: [] };
  }
  const { store, version } = source;
  if (store.isKine) {
    return { isHealthy: true, lines: [kineSentence(shortened(configuration.name))] };
  }
  const facts = await collectMembers(store, { isBrief: true, signal });
  const unreachable = facts.members.filter(({ endpoint }) => endpoint === undefined);
  // Behind a load balancer, it is normal that the members do not answer at their own addresses.
  const failed = failures(facts, hasSharedEndpoint(facts) ? [] : unreachable, connections);
  const hasQuorum = facts.quorum?.isProven ?? true;
  const lines = [
    ...stepLines(configuration, store),
    '',
    hasQuorum
      ? undefined
      : l10n.t('No linearizable read succeeded: the cluster has no quorum, or is overloaded. Writes may fail.'),
    ...intermediaryTexts(facts.intermediaries).map(text => l10n.t('Connected {0}', text)),
    hasSharedEndpoint(facts)
      ? undefined
      : l10n.t(
          'Reachable members: {0} of {1}',
          numberText(facts.members.length - unreachable.length),
          numberText(facts.members.length),
        ),
    ...failed,
    l10n.t('Version: {0}', versionsOf(facts.members, version)),
  ];
  return { isHealthy: hasQuorum && failed.length === 0, lines: lines.filter(line => line !== undefined) };
}

/** Returns the reasons why members, and endpoints that lead to no member, are not reachable. */
function failures(
  { unmatchedEndpoints }: ClusterFacts,
  unreachable: readonly MemberFacts[],
  connections: Pick<Connections, 'all'>,
): readonly string[] {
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
      problem ? `– ${shortened(place)}: ${problemText(problem, { connections }).summary}` : `– ${shortened(place)}`,
    );
}

/** Returns the versions of the members, which differ during an upgrade. */
function versionsOf(members: readonly MemberFacts[], version: string): string {
  const versions = new Set(members.flatMap(({ status }) => (status.value ? [status.value.version] : [])));
  return (
    [...versions].slice(0, maxNamedMembers).map(shortened).join(', ') || version || l10n.t('not permitted to read it')
  );
}
