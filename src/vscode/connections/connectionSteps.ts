/** The steps of Test Connection. Each requires the previous one, so an error shows which steps have succeeded. */

import * as l10n from '@vscode/l10n';
import type { EtcdscopeError } from '#core/base/errors';
import { isUnencrypted } from '#core/base/localAddresses';
import { sshHosts } from '#core/connections/connectionConfiguration';
import { errorSummary } from '#report/errors/errorSentences';
import { shortened } from '#report/messageText';
import { usesTls } from '#sources/settings/endpointInput';
import type { Reach } from '#sources/tunnels/nodeFinder';

type Step = 'program' | 'signIn' | 'network' | 'tls' | 'names' | 'user' | 'read';

/** Returns a line for each step: with its result, or that it failed or was not tried. */
export function stepLines(
  reach: Reach,
  outcome: { readonly error: EtcdscopeError } | { readonly isAuthenticationDisabled: boolean },
): readonly string[] {
  const { endpoints, ssh, kubectl, tls } = reach;
  const hosts = sshHosts({ ssh });
  const target = hosts.length > 1 ? l10n.t('at least one of {0}', hosts.join(', ')) : (hosts[0] ?? kubectl?.context);
  const error = 'error' in outcome ? outcome.error : undefined;
  const isAuthenticationDisabled = 'error' in outcome ? false : outcome.isAuthenticationDisabled;
  const steps: readonly (readonly [Step, name: string, result: string | false | undefined])[] = [
    ['program', l10n.t('Program'), target && l10n.t('{0} was found', ssh ? 'ssh' : 'kubectl')],
    ['signIn', l10n.t('Sign-in'), target && l10n.t('accepted by {0}', target)],
    ['network', target ? l10n.t('Tunnel') : l10n.t('Network'), l10n.t('a member answers')],
    ['tls', l10n.t('TLS'), tlsResult(reach)],
    [
      'names',
      l10n.t('Names in the certificate'),
      usesTls(endpoints) && l10n.t('include {0}', tls?.serverName ?? l10n.t('the endpoint')),
    ],
    ['user', l10n.t('User'), userResult(reach, isAuthenticationDisabled)],
    ['read', l10n.t('First read'), l10n.t('answered')],
  ];
  const shown = steps.filter(([, , result]) => result);
  const failedStep = error && stepOf(error);
  const failed = error ? shown.findIndex(([step]) => step === failedStep) : shown.length;
  if (error && failed < 0) {
    return [`✗ ${l10n.t('Credentials')}: ${errorSummary(error)}`];
  }
  return shown.map(([, name, result], index) => {
    if (index < failed) {
      return `✓ ${name}: ${shortened(String(result))}`;
    }
    return error && index === failed ? `✗ ${name}: ${errorSummary(error)}` : `– ${name}: ${l10n.t('not tried')}`;
  });
}

/**
 * Returns the step at which an error occurs; undefined if the certificates could not be read, which precedes all steps.
 */
function stepOf({ code, facts: { reason, path, program } }: EtcdscopeError): Step | undefined {
  if (/^(file|configuration)\.|^tls\.(bad|keyMismatch)/.test(code) || path !== undefined || program === 'talosctl') {
    return undefined;
  }
  if (code.startsWith('connection.tunnel')) {
    const isSignedIn = ['noForwarding', 'noPod', 'portTaken', 'forbidden'].includes(String(reason));
    if (reason === 'missing') {
      return 'program';
    }
    return isSignedIn || reason === 'silent' ? 'network' : 'signIn';
  }
  if (code === 'tls.wrongHost') {
    return 'names';
  }
  if (/^tls\.|^connection\.(plaintextToTls|tlsToPlaintext)/.test(code)) {
    return 'tls';
  }
  if (code.startsWith('connection.')) {
    return 'network';
  }
  return code.startsWith('auth.') ? 'user' : 'read';
}

function tlsResult({ endpoints, tls, ssh, kubectl }: Reach): string {
  if (usesTls(endpoints)) {
    const ca = tls?.source === 'talosctl' ? l10n.t('the CA of Talos') : tls?.caFile;
    return ca === undefined
      ? l10n.t('on, the server certificate is signed by a CA that this machine trusts')
      : l10n.t('on, {0} signed the server certificate', ca);
  }
  if (!kubectl && endpoints.some(isUnencrypted)) {
    return l10n.t('off, anyone on the network path can read keys, values and passwords');
  }
  return (ssh ?? kubectl)
    ? l10n.t('off, the tunnel ends at the member')
    : l10n.t('off, the cluster is on this machine');
}

function userResult({ username }: Reach, isAuthenticationDisabled: boolean): string {
  if (username === undefined) {
    return l10n.t('none, the cluster does not require one');
  }
  return isAuthenticationDisabled
    ? l10n.t('{0}, ignored because authentication is off in this cluster', username)
    : username;
}
