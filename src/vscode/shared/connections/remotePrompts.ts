/** The questions of connections that use ssh, kubectl or talosctl. */
import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import type { EtcdscopeError } from '#core/base/errors';
import { type ConnectionConfiguration, sshHosts } from '#core/connections/connectionConfiguration';
import { describePod } from '#report/certificatePodQuestion';
import { sentences } from '#report/errors/texts/errorText';
import { sudoReason } from '#report/errors/texts/tunnelTexts';
import { shortened } from '#report/messageText';
import type { SshQuestion } from '#sources/tunnels/askpass';
import type { PodApprover, PodQuestion } from '#sources/tunnels/certificatePod';
import { copyCommand } from '#sources/tunnels/nodeFinder';
import type { RemoteTools } from '#sources/tunnels/openRemote';
import type { SudoQuestion } from '#sources/tunnels/sudoPasswords';
import type { ProgramTools } from '#sources/tunnels/tunnelPrograms';
import { confirmByTyping, confirmDanger } from '../dialogs/confirmation';
import { showInformationMessage, showWarningMessage } from '../dialogs/dialogs';
import type { Log } from '../log';
import type { ConnectionSecrets } from './connectionSecrets';
import type { ConnectionSettings } from './connectionSettings';
import { askHidden } from './secretPrompts';

/** The answers to questions of ssh. They stay in memory until the window closes. */
const answers = new Map<string, string>();
/** The passwords that sudo has accepted, by host. They stay as long. */
const accepted = new Map<string, string>();
const maxQuestionLines = 10;

/** Returns the tools for one command of the user. A question of sudo that is closed is not repeated with them. */
export function programTools(log: Log): ProgramTools {
  return {
    asking: { ask: askForSsh, answers },
    sudo: { ask: askForSudo, accepted, refusals: new Map() },
    log: line => log.info(line),
  };
}

export function remoteTools(
  configuration: ConnectionConfiguration,
  log: Log,
  secrets: Pick<ConnectionSecrets, 'get'>,
  store: ConnectionSecrets['store'],
): RemoteTools {
  return {
    ...programTools(log),
    keeper: {
      stored: async () => JSON.parse((await secrets.get(configuration, 'credentials')) ?? 'null') ?? undefined,
      store: credentials => store(configuration, 'credentials', JSON.stringify(credentials)),
      mayRead: isRenewal => confirmReading(configuration, isRenewal),
      askForCopies: error => askForCopies(configuration, error),
    },
  };
}

/** Returns what asks the user of this window before a Pod reads the certificates of a node. */
export function podApprover(settings: Pick<ConnectionSettings, 'read'>): PodApprover {
  return {
    readEntries: async () => {
      const { connections, ignored } = settings.read();
      return [...connections, ...ignored];
    },
    approve: confirmPod,
    warn: sentence => void showWarningMessage(sentence),
  };
}

async function confirmPod({ plan, isRenewal, typing }: PodQuestion): Promise<boolean> {
  const { question, paragraphs } = describePod(plan);
  const detail = [
    isRenewal && l10n.t('The saved credentials no longer work. They may have been renewed.'),
    ...paragraphs,
    l10n.t('The certificates and the key are saved in the secret storage of VS Code, until you remove the connection.'),
  ];
  const isConfirmed = await confirmDanger({
    message: question,
    detail: detail.filter(Boolean).join('\n\n'),
    confirmLabel: l10n.t('Create Pod'),
  });
  if (!isConfirmed || !typing) {
    return isConfirmed;
  }
  const { expected, reason } = typing;
  return confirmByTyping({
    title: question,
    prompt: `${reason} ${l10n.t('Type {0} to confirm.', expected)}`,
    expected,
  });
}

async function askForSsh({ host, kind, text }: SshQuestion, signal: AbortSignal): Promise<string | undefined> {
  const lines = text.trim().split(/\r?\n/, maxQuestionLines).map(shortened);
  if (kind === 'secret') {
    return askHidden({ title: l10n.t('ssh {0}', host), prompt: lines.join(' ') }, signal);
  }
  if (kind === 'notice') {
    return showInformationMessage(l10n.t('ssh {0}: {1}', host, lines.join(' ')));
  }
  const isConfirmed = await confirmDanger({
    message: l10n.t('Continue connecting to {0}?', host),
    detail: lines.join('\n'),
    confirmLabel: l10n.t('Continue'),
  });
  return isConfirmed ? 'yes' : undefined;
}

function askForSudo({ host, wasRefused }: SudoQuestion, signal: AbortSignal): Promise<string | undefined> {
  const prompt = wasRefused
    ? l10n.t('sudo did not accept the password. Enter it again.')
    : l10n.t('Your password on this host. It stays in memory until the window closes.');
  return askHidden({ title: l10n.t('Password for sudo on {0}', host), prompt }, signal);
}

function filesOf({ tls }: ConnectionConfiguration): readonly string[] {
  return tls?.source ? [tls.caFile, tls.certificateFile, tls.keyFile].filter(file => file !== undefined) : [];
}

function confirmReading(configuration: ConnectionConfiguration, isRenewal: boolean): Promise<boolean> {
  const { kubectl, tls } = configuration;
  const message = phraseReadingQuestion(configuration);
  const detail = [
    isRenewal && l10n.t('The saved credentials no longer work. They may have been renewed.'),
    [...filesOf(configuration), kubectl?.passwordFrom ?? ''].map(shortened).join('\n').trim(),
    tls?.source === 'ssh' && l10n.t('Files that you cannot read are read with sudo.'),
    l10n.t('They are saved in the secret storage of VS Code, never as files, until you remove the connection.'),
  ];
  return confirmDanger({ message, detail: detail.filter(Boolean).join('\n\n'), confirmLabel: l10n.t('Read and Save') });
}

function phraseReadingQuestion({ name, ssh, kubectl, tls }: ConnectionConfiguration): string {
  if (tls?.source === 'talosctl') {
    return l10n.t("Read the admin certificate of '{0}' and its private key with talosctl?", name);
  }
  if (kubectl) {
    return l10n.t("Read the credentials of '{0}' from Secrets in {1}?", name, shortened(kubectl.namespace));
  }
  return l10n.t(
    "Read the certificates and the private key of '{0}' on {1}?",
    name,
    shortened(sshHosts({ ssh }).join(', ')),
  );
}

async function askForCopies(configuration: ConnectionConfiguration, { facts }: EtcdscopeError): Promise<boolean> {
  const command = copyCommand(filesOf(configuration));
  const detail = sentences(
    sudoReason(name => facts[name]),
    l10n.t('Or run this command there. It copies the files for you:\n\n{0}', command),
  );
  const copy = l10n.t('Copy Command');
  const again = l10n.t('Read Again');
  for (;;) {
    const answer = await showInformationMessage(
      l10n.t('Only root can read the certificates on {0}.', facts.target ?? ''),
      { modal: true, detail },
      copy,
      again,
    );
    if (answer !== copy) {
      return answer === again;
    }
    await vscode.env.clipboard.writeText(command);
  }
}
