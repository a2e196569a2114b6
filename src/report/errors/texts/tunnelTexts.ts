import * as l10n from '@vscode/l10n';
import { type PodReason, podReasonTexts } from './certificatePodTexts';
import { type ErrorSubject, sentences } from './errorText';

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
  | 'noexec'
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
  | 'otherCluster'
  | 'onlyOnNode'
  | 'noSudo'
  | 'notRoot'
  | 'locked'
  | 'silent'
  | 'portTaken'
  | 'ended'
  | PodReason;

/** Why a shell on a host is not that of root: fact `sudo`. */
export type SudoRefusal =
  | 'local'
  | 'missing'
  | 'forbidden'
  | 'needsTty'
  | 'notAsked'
  | 'declined'
  | 'badPassword'
  | 'wrongPassword'
  | 'expired'
  | 'otherQuestion';

/** Returns why sudo was of no use, and what would fix it; undefined if the error is not about sudo. */
export function sudoReason(fact: (name: 'sudo' | 'target') => string | undefined): string | undefined {
  const names = { target: fact('target') ?? '' };
  switch (fact('sudo') as SudoRefusal | undefined) {
    case 'local':
      return l10n.t('Run the command with sudo.');
    case 'missing':
      return l10n.t('sudo is not installed there. Sign in as root.');
    case 'forbidden':
      return l10n.t('sudo does not let your user run commands as root there. Sign in as a different user.');
    case 'needsTty':
      return l10n.t('sudo refuses sessions without a terminal there. Turn off requiretty for your user in sudoers.');
    case 'notAsked':
      return l10n.t(
        'sudo requires a password there, which cannot be asked for here. Run etcdscope in a terminal with no pipe as its input, or use its commands in VS Code. For a script, sign in as root, or use NOPASSWD in sudoers.',
      );
    case 'declined':
      return l10n.t('The password for sudo was not entered. Try again to enter it.');
    case 'badPassword':
      return l10n.t('The password for sudo was not sent, because it has a line break or is too long.');
    case 'wrongPassword':
      return l10n.t('sudo did not accept the password. Further wrong ones can lock your account.');
    case 'expired':
      return l10n.t('Your password or account there has expired. Sign in to {target} with ssh to renew it.', names);
    case 'otherQuestion':
      return l10n.t(
        'sudo did not accept the password, or asks for something else, such as a code. Try sudo in a terminal on {target}.',
        names,
      );
    case undefined:
      return undefined;
  }
}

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
    case 'noexec':
      return l10n.t(
        'ssh could not sign in to {target}, and etcdscope cannot show its prompts, because the temporary folder is mounted with noexec. Start VS Code with TMPDIR set to a folder in which programs can run. Or accept the host key in a terminal, and use an ssh agent.',
        names,
      );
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
      return sentences(
        l10n.t('Only root can read {path} on {target}.', names),
        sudoReason(fact),
        l10n.t(
          'To do without sudo, copy the CA certificate, the client certificate and its key to ~/.etcd-certificates there, with their names.',
        ),
      );
    case 'nothingFound':
      return l10n.t('{program} found no etcd in {target}. Enter its endpoints and certificates yourself.', names);
    case 'noDataDirectory':
      return sentences(
        l10n.t(
          '{program} found no readable data directory of etcd on {target}. That requires a node of a member, and root.',
          names,
        ),
        sudoReason(fact),
      );
    case 'severalFound':
      return l10n.t('{program} found several in {target}: {path}. Choose one of them.', names);
    case 'otherCluster':
      return l10n.t(
        'The hosts {target} lead to different clusters: their cluster IDs or their CAs differ. Name only nodes of one cluster.',
        names,
      );
    case 'silent':
      return l10n.t('Nothing answers through the tunnel of {program}. See the log for its messages.', names);
    case 'noSudo':
      return sentences(l10n.t('Only root can read most logs and files on {target}.', names), sudoReason(fact));
    case 'notRoot':
      return sentences(l10n.t('A repair on {target} requires root.', names), sudoReason(fact));
    case 'locked':
      return l10n.t('A different repair is running on {target}, or its disk cannot be written.', names);
    case 'onlyOnNode':
      return l10n.t('Only the nodes of {target} have the certificates of this etcd. Connect through ssh.', names);
    default:
      return l10n.t('The program {program} ended or does not respond. See the log for its messages.', names);
  }
}
