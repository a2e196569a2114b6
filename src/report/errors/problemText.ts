import * as l10n from '@vscode/l10n';
import { EtcdscopeError } from '#core/base/errors';
import type { NotAskedReason, Problem } from '#core/health/fact';
import { nameCommand } from '../nameCommand';
import { ownNodesAdvice } from '../quorumText';
import { errorSummary, writeSentence } from './errorSentences';
import { errorSubject } from './errorSubject';
import type { KnownConnections } from './knownConnections';

export interface ProblemText {
  /** A few words. */
  readonly summary: string;
  /** Why a fact is unknown. Can contain text from the cluster. */
  readonly sentence: string;
}

/**
 * What Node reports if a port that serves only gRPC receives an HTTP/1 request: without TLS it answers with HTTP/2,
 * with TLS it ends the connection. Only HTTP requests have these reasons.
 */
const httpRefusal = /^(HPE_.*|ECONNRESET)$/;

/** Explains why a fact is unknown. */
export function problemText(
  { code, facts }: Problem,
  { connections }: { readonly connections: KnownConnections },
): ProblemText {
  if (code === 'notAsked') {
    const reasons = notAskedTexts();
    const reason = String(facts.reason);
    return Object.hasOwn(reasons, reason) ? reasons[reason as NotAskedReason] : reasons.notWanted;
  }
  if (code === 'call.unsupported' && facts.metric !== undefined) {
    return {
      summary: l10n.t('metric not reported'),
      sentence: l10n.t('The members do not report the metric {metric}.', { metric: String(facts.metric) }),
    };
  }
  if (/^connection\.(notEtcd|lost)$/.test(code) && httpRefusal.test(String(facts.reason))) {
    return {
      summary: l10n.t('no answer over HTTP'),
      sentence: l10n.t(
        'The client port of the member does not answer HTTP requests. If etcd runs with --listen-client-http-urls, it serves /metrics and /livez elsewhere: name its --listen-metrics-urls in metricsEndpoints of the connection, or with --metrics-endpoints. Otherwise, check that the member is running.',
      ),
    };
  }
  const error = new EtcdscopeError(code, facts);
  const summary = errorSummary(error);
  const subject = errorSubject(error, connections);
  if (code === 'cluster.noLeader' && !facts.isQuorumLost) {
    // The sentence of the error calls the quorum unknown. A report asks all members, and states the quorum itself.
    const sentence = l10n.t(
      'The member that answered for {cluster} has no leader, so it serves no writes and no linearizable reads.',
      { cluster: subject.cluster },
    );
    return { summary, sentence };
  }
  // Facts are collected within one deadline for all calls together. The time that remained for a single call is not
  // meaningful, and the setting for calls does not change it.
  return code === 'call.timeout' && !facts.isDefragmenting
    ? {
        summary,
        sentence: l10n.t(
          '{cluster} accepted the connection but did not answer in time. The member may be hung, overloaded, or without a quorum.',
          { cluster: subject.cluster },
        ),
      }
    : { summary, sentence: writeSentence(code, subject) };
}

/** Returns the texts of all reasons for not asking. A reason without texts does not compile. */
function notAskedTexts(): Readonly<Record<NotAskedReason, ProblemText>> {
  return {
    memberUnreachable: { summary: l10n.t('not reached'), sentence: l10n.t('No member was reachable to answer this.') },
    noAddress: {
      summary: l10n.t('no address'),
      sentence: l10n.t('The member advertises no client URL, and no endpoint of this connection leads to it.'),
    },
    notStarted: { summary: l10n.t('not started'), sentence: l10n.t('The member was added but has not started yet.') },
    unspecifiedAddress: {
      summary: l10n.t('advertises an unspecified address'),
      sentence: l10n.t(
        'The member advertises an unspecified address such as 0.0.0.0, which clients cannot connect to. Correct its --advertise-client-urls.',
      ),
    },
    loopbackAddress: {
      summary: l10n.t('advertises a loopback address'),
      sentence: l10n.t(
        'The member advertises a loopback address, which leads to this machine. Add its real address to the endpoints of this connection.',
      ),
    },
    plaintextAddress: {
      summary: l10n.t('advertises unencrypted HTTP'),
      sentence: l10n.t(
        'The member advertises unencrypted HTTP, but this connection uses TLS. It was not contacted, so that nothing is sent unencrypted.',
      ),
    },
    malformedAddress: {
      summary: l10n.t('advertises an invalid address'),
      sentence: l10n.t('The member advertises an invalid client URL. Correct its --advertise-client-urls.'),
    },
    unverifiedAddress: {
      summary: l10n.t('address not verified'),
      sentence: l10n.t(
        'Only the member list names this address, and TLS cannot verify who answers there. The member was not asked, so that your sign-in token does not reach a stranger. If the address is right, add it to the endpoints of this connection.',
      ),
    },
    tooManyAddresses: {
      summary: l10n.t('too many addresses'),
      sentence: l10n.t(
        'The members advertise more addresses than etcdscope contacts. Add the address of this member to the endpoints of this connection.',
      ),
    },
    sharedEndpoint: {
      summary: l10n.t('no address of its own'),
      sentence: l10n.t(
        'The address leads to other members, as behind a proxy or a load balancer. Add the endpoint of each member to this connection.',
      ),
    },
    ownNodeOnly: { summary: l10n.t('listens only on its own node'), sentence: ownNodesAdvice() },
    behindBalancer: {
      summary: l10n.t('not reachable from here'),
      sentence: l10n.t(
        'This connection leads through a load balancer or a tunnel, and no address of the member answers from here. That does not mean that it is down. To check it, connect from inside its network, for example through ssh or kubectl.',
      ),
    },
    grpcProxy: {
      summary: l10n.t('hidden by the gRPC proxy'),
      sentence: l10n.t(
        'This connection leads through a gRPC proxy of etcd, which does not list the members. To check each of them, connect to their endpoints.',
      ),
    },
    databaseTooLarge: {
      summary: l10n.t('database too large to hash'),
      sentence: l10n.t(
        'Comparing the members reads the whole database on each of them. This database is too large to do that automatically.',
      ),
    },
    nothingToCompare: {
      summary: l10n.t('nothing to compare'),
      sentence: l10n.t('Fewer than two members reported it, so there is nothing to compare.'),
    },
    fewObservations: {
      summary: l10n.t('too few operations'),
      sentence: l10n.t('The members have handled too few operations to calculate a percentile.'),
    },
    tooManyObjects: {
      summary: l10n.t('not checked'),
      sentence: l10n.t(
        'A health check does not read this many objects. Run {0} to check all of them.',
        nameCommand('leftovers'),
      ),
    },
    notWanted: { summary: l10n.t('not checked'), sentence: l10n.t('This was not checked.') },
  };
}
