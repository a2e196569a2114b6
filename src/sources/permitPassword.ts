/** The one rule for passwords that would go to a different machine without TLS, for VS Code and the command line. */

import * as l10n from '@vscode/l10n';
import { isUnencrypted } from '#core/base/localAddresses';
import type { ConnectionConfiguration } from '#core/connections/connectionConfiguration';

export interface PasswordQuestion {
  readonly message: string;
  readonly detail: string;
}

/** What a front end knows of the wishes of its user. */
export interface PasswordConsent {
  /** Returns true if the user has agreed to these endpoints in advance. */
  isGiven(endpoints: readonly string[]): Promise<boolean>;
  /** Absent if nobody can answer. */
  readonly ask?: ((question: PasswordQuestion) => Promise<boolean>) | undefined;
}

export interface PasswordDecision {
  readonly answer: 'permitted' | 'declined' | 'unasked';
  /** The endpoints that the password would reach without encryption. */
  readonly endpoints: readonly string[];
}

/**
 * Decides whether the password of a user may be sent to a connection. Only its own endpoints count, because a password
 * never goes to an address that a member advertises.
 */
export async function permitPassword(
  { name, endpoints: all, kubectl }: ConnectionConfiguration,
  user: string,
  { isGiven, ask }: PasswordConsent,
): Promise<PasswordDecision> {
  // A port forward is encrypted up to the node of the pod.
  const endpoints = kubectl ? [] : all.filter(isUnencrypted);
  if (endpoints.length === 0 || (await isGiven(endpoints))) {
    return { answer: 'permitted', endpoints };
  }
  if (!ask) {
    return { answer: 'unasked', endpoints };
  }
  const isConfirmed = await ask({
    message: l10n.t('Send the password of user {0} without encryption to {1}?', user, endpoints.join(', ')),
    detail: l10n.t(
      "The connection '{0}' does not use TLS. Anyone on the network path can read the password and all keys and values. If the cluster supports TLS, change the endpoints to https://.",
      name,
    ),
  });
  return { answer: isConfirmed ? 'permitted' : 'declined', endpoints };
}
