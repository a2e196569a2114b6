import * as l10n from '@vscode/l10n';
import { type PodReason, podReasonTexts } from './certificatePodTexts';
import type { ErrorSubject } from './errorText';

/** Why ssh, kubectl or talosctl failed: fact `reason` of `connection.tunnelDown` and `connection.tunnelRefused`. */
export type TunnelReason =
  | 'missing'
  | 'badName'
  | 'hostNotFound'
  | 'unreachable'
  | 'hostKeyChanged'
  | 'hostKeyUnknown'
  | 'signIn'
  | 'cannotAsk'
  | 'declined'
  | 'noContext'
  | 'forbidden'
  | 'noForwarding'
  | 'noPod'
  | 'notFound'
  | 'onlyRoot'
  | 'nothingFound'
  | 'noDataDirectory'
  | 'severalFound'
  | 'onlyOnNode'
  | 'noSudo'
  | 'notRoot'
  | 'locked'
  | 'silent'
  | 'portTaken'
  | 'ended'
  | PodReason;

/** Returns what went wrong with a program, and what would fix it. */
export function tunnelReason(fact: ErrorSubject['fact']): string {
  const names = { program: fact('program') ?? 'ssh', target: fact('target') ?? '', path: fact('path') ?? '' };
  const ofPod = new Map(Object.entries(podReasonTexts(names))).get(fact('reason') ?? '');
  if (ofPod !== undefined) {
    return ofPod;
  }
  switch (fact('reason') as TunnelReason | undefined) {
    case 'missing':
      return l10n.t('The program {program} was not found. Install it, or add its folder to PATH.', names);
    case 'badName':
      return l10n.t("'{target}' is not a valid name for {program}. Correct it in the connection.", names);
    case 'hostNotFound':
      return l10n.t('{program} found no address for {target}. Check its spelling, and your VPN.', names);
    case 'unreachable':
      return l10n.t('{program} could not connect to {target}. Check that it is running, and your network.', names);
    case 'hostKeyChanged':
      return l10n.t(
        'The host key of {target} or of a jump host has changed, so ssh did not sign in. Ask its administrator for the new key before you change known_hosts.',
        names,
      );
    case 'hostKeyUnknown':
      return l10n.t('The host key of {target} is unknown. Run ssh in a terminal once to verify it.', names);
    case 'signIn':
      return l10n.t('{program} could not sign in to {target}. Check that it can in a terminal, then reconnect.', names);
    case 'cannotAsk':
      return l10n.t(
        'ssh could not sign in to {target}, and etcdscope cannot ask for a passphrase or a password with this old ssh. Install OpenSSH 8.4 or later, or use the agent. In PowerShell as administrator, run: Set-Service ssh-agent -StartupType Automatic; Start-Service ssh-agent. Then run as yourself: ssh-add',
        names,
      );
    case 'declined':
      return l10n.t('A question of {program} was not answered. Disconnect and connect again.', names);
    case 'noContext':
      return l10n.t('{program} has no context for {target}. Check its configuration file.', names);
    case 'forbidden':
      return names.program === 'talosctl'
        ? l10n.t('Talos refused to return the certificates. That requires the role os:admin.')
        : l10n.t(
            'Kubernetes denied a request in {target}. You need permission to list the pods, to create pods/portforward, and to get the Secrets of the connection.',
            names,
          );
    case 'noForwarding':
      return l10n.t('{target} does not forward to this address. Check AllowTcpForwarding and PermitOpen there.', names);
    case 'noPod':
      return l10n.t('No running pod in {target} has this address. Check the pods and the endpoints.', names);
    case 'notFound':
      return l10n.t('{program} did not find {path} in {target}. Correct it in the connection.', names);
    case 'onlyRoot':
      return l10n.t(
        'You cannot read {path} on {target}, and neither can sudo without a password. Copy the certificates and the key to ~/.etcd-certificates there.',
        names,
      );
    case 'nothingFound':
      return l10n.t('{program} found no etcd in {target}. Enter its endpoints and certificates yourself.', names);
    case 'noDataDirectory':
      return l10n.t(
        '{program} found no readable data directory of etcd on {target}. That requires a node of a member, and sudo without a password.',
        names,
      );
    case 'severalFound':
      return l10n.t('{program} found several in {target}: {path}. Choose one of them.', names);
    case 'silent':
      return l10n.t('Nothing answers through the tunnel of {program}. See the log for its messages.', names);
    case 'noSudo':
      return l10n.t('Most logs on {target} can be read only as root, or with sudo without a password.', names);
    case 'notRoot':
      return l10n.t('A repair on {target} requires root, or ssh with sudo without a password.', names);
    case 'locked':
      return l10n.t('A different repair is running on {target}, or its disk cannot be written.', names);
    case 'onlyOnNode':
      return l10n.t('Only the nodes of {target} have the certificates of this etcd. Connect through ssh.', names);
    default:
      return l10n.t('The program {program} ended or does not respond. See the log for its messages.', names);
  }
}
