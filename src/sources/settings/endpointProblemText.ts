import * as l10n from '@vscode/l10n';
import type { EndpointProblem } from './endpointInput';

/** Returns what is wrong with an endpoint that the user has entered. */
export function endpointProblemText(problem: EndpointProblem, endpoint: string): string {
  switch (problem) {
    case 'unknownScheme':
      return l10n.t('{0} must begin with https:// or http://, or be a socket such as unix:///run/kine.sock.', endpoint);
    case 'noHost':
      return l10n.t('{0} is not a host and port, such as 10.0.0.1:2379 or [::1]:2379.', endpoint);
    case 'badPort':
      return l10n.t('{0} must have a port between 1 and 65535.', endpoint);
    case 'addressZone':
      return l10n.t(
        '{0} is an IPv6 address with a zone, which is not supported. Use another address of the member.',
        endpoint,
      );
    case 'credentialsInside':
      return l10n.t('Remove the part before the @. The user has a separate field, and you are asked for the password.');
    case 'moreThanHostAndPort':
      return l10n.t('{0} must end after the port.', endpoint);
  }
}
