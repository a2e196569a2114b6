/** The host of VS Code for `runCapability`. */

import * as l10n from '@vscode/l10n';
import type { Answer } from '#capabilities/answer';
import type { Capability, Sources } from '#capabilities/capability';
import type { AtRest } from '#capabilities/encryption/shared/atRestValues';
import { type Host, type Opened, runCapability } from '#capabilities/runCapability';
import type { ConnectionConfiguration } from '#core/connections/connectionConfiguration';
import type { Button } from '#report/buttons';
import { shortened } from '#report/messageText';
import { permitPassword } from '#sources/permitPassword';
import { findAuditLog } from './connections/auditLogSettings';
import { connectedSource } from './connections/connectedSource';
import { askToSendPassword } from './connections/secretPrompts';
import { showInputBox, withCancellableProgress } from './dialogs/dialogs';
import type { Services } from './services';

export type HostServices = Pick<Services, 'connections'> & { readonly atRest: AtRest };

/**
 * Runs a capability with a notification that shows its progress, and can cancel it.
 * @param title That of the notification.
 * @throws what `runCapability` throws.
 */
export function runInWindow<Needs extends keyof Sources, Input, Result, Own extends Button>(
  services: HostServices,
  capability: Capability<Needs, Input, Result, Own>,
  opened: NoInfer<Opened<Needs>>,
  input: NoInfer<Input>,
  { title }: { readonly title: string },
): Promise<Answer<Input, Result, Own>> {
  return withWindowHost(services, title, host => runCapability(capability, opened, input, host));
}

/** Like {@link runInWindow}, for a run whose source is opened with its signal. */
export function withWindowHost<T>(services: HostServices, title: string, job: (host: Host) => Promise<T>): Promise<T> {
  return withCancellableProgress(title, (report, signal) =>
    job(createWindowHost(services, signal, share => report({ share }))),
  );
}

/** Returns the host for a run that shows its progress itself, or runs in the background. */
export function createWindowHost(
  { connections, atRest }: HostServices,
  signal: AbortSignal,
  progress: Host['progress'] = () => undefined,
): Host {
  return {
    medium: 'tab',
    signal,
    progress,
    // A tab shows the notes with the answer.
    warn: () => undefined,
    openSource: connectionId => connectedSource(connections, connectionId),
    openAtRest: async () => atRest,
    findAuditLog: ({ configuration }) => findAuditLog(configuration.id, signal),
    // Most health checks run in the background, where a question of ssh would come as a surprise.
    // A window repeats its health checks, and Diagnose is one click away.
    examineNodes: async () => undefined,
    openBackups: async () => (await import('#sources/backups/index')).openBackupAccess({ isUnattended: true }),
    readPipe: async () => undefined,
    askNewPassword,
    editText: async () => undefined,
    createConcealer: () => undefined,
  };
}

/** Asks twice. Returns undefined if the user closes a question. */
async function askNewPassword(user: string, configuration: ConnectionConfiguration): Promise<string | undefined> {
  // An earlier consent was about the password of the connection's own user.
  const { answer } = await permitPassword(configuration, user, { isGiven: async () => false, ask: askToSendPassword });
  if (answer !== 'permitted') {
    return undefined;
  }
  const title = l10n.t('New Password of {0}', shortened(user));
  const password = await showInputBox({
    title,
    prompt: l10n.t('The new password'),
    password: true,
    validateInput: text => (text === '' ? l10n.t('This cannot be empty.') : undefined),
  });
  if (password === undefined) {
    return undefined;
  }
  return showInputBox({
    title,
    prompt: l10n.t('Repeat the password'),
    password: true,
    validateInput: text => (text === password ? undefined : l10n.t('The passwords differ.')),
  });
}
