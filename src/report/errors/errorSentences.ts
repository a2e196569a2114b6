import * as l10n from '@vscode/l10n';
import { type ErrorCode, isEtcdscopeError, isOutage } from '#core/base/errors';
import { sshHosts } from '#core/connections/connectionConfiguration';
import { frontEnd } from '../frontEnd';
import { errorTexts } from './allErrorTexts';
import { errorSubject } from './errorSubject';
import type { KnownConnections } from './knownConnections';
import type { ErrorSubject } from './texts/errorText';
import { withoutWindowAdvice } from './windowAdvice';

/** Returns the message for a notification: what happened, to which cluster and key, and what can be done. */
export function errorSentence(error: unknown, connections: KnownConnections): string {
  if (!isEtcdscopeError(error)) {
    return l10n.t('An internal error occurred in etcdscope. See the log for details.');
  }
  const subject = errorSubject(error, connections);
  const sentence = writeSentence(error.code, subject);
  return subject.fact('outcome') === 'unknown'
    ? `${sentence} ${l10n.t('The write may or may not have gone through. Check the key before you retry.')}`
    : sentence;
}

/** Returns the text of a code, with the advice that the user of this front end can follow. */
export function writeSentence(code: ErrorCode, subject: ErrorSubject): string {
  let text = errorTexts()[code].sentence(subject);
  // The words that replace an unknown name are those for the beginning of a sentence.
  for (const name of [subject.cluster, subject.key].filter(each => /^The (cluster|key)$/.test(each))) {
    text = text.replace(new RegExp(`(?<=[^.] )${name}\\b`, 'g'), name.toLowerCase());
  }
  return frontEnd.isTerminal ? withoutWindowAdvice(text) : text;
}

/**
 * Like {@link errorSentence}, for a connection that could not be opened. If its only endpoint is down, suggests adding
 * the endpoints of other members, which may be running.
 */
export function failureSentence(error: unknown, connections: KnownConnections): string {
  const sentence = errorSentence(error, connections);
  const id = isOutage(error) && error.code !== 'cluster.noLeader' ? error.facts.connectionId : undefined;
  const configuration = connections.all.find(({ configuration }) => configuration.id === id)?.configuration;
  return configuration?.endpoints.length === 1 && sshHosts(configuration).length < 2
    ? `${sentence} ${l10n.t('If the cluster has more members, add their endpoints to the connection.')}`
    : sentence;
}

/** Returns a few words for a tree item. */
export function errorSummary(error: unknown): string {
  if (!isEtcdscopeError(error)) {
    return l10n.t('internal error');
  }
  if (error.facts.isQuorumLost) {
    return l10n.t('no quorum');
  }
  if (error.code === 'connection.lost' && error.facts.milliseconds !== undefined) {
    return l10n.t('time limit of a proxy');
  }
  if (error.facts.isDefragmenting) {
    return l10n.t('defragmenting');
  }
  // A tunnel or a load balancer accepts the connection, and closes it if the member behind it is down.
  if (error.code === 'connection.notEtcd' && error.facts.answer === 'closed') {
    return l10n.t('not reachable');
  }
  return errorTexts()[error.code].summary;
}
