/** A new connection to the etcd of Kubernetes changes nothing until the user has allowed it once. */

import * as l10n from '@vscode/l10n';
import { storesKubernetes } from '#capabilities/knownRegistries';
import { getOrCreate } from '#core/base/collections';
import { EtcdscopeError } from '#core/base/errors';
import type { ConnectionConfiguration } from '#core/connections/connectionConfiguration';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { quotedText } from '#report/messageText';
import { setStatusBarMessage, showWarningMessage } from '../dialogs/dialogs';
import type { ConnectionSettings } from './connectionSettings';

/** The open questions by connection, so that Save All asks once. */
const questions = new Map<string, Promise<boolean>>();

/**
 * Asks whether to allow changes, and saves a yes in the settings. A keyspace without Kubernetes gets no question.
 * @param saveLines Describe a save that the same question confirms.
 * @returns true if the user was asked.
 * @throws EtcdscopeError `cancelled`, unless changes are allowed.
 */
export function allowFirstChange(
  settings: ConnectionSettings,
  configuration: ConnectionConfiguration,
  reader: KeyspaceReader,
  saveLines?: readonly string[],
): Promise<boolean> {
  const { id } = configuration;
  return getOrCreate(questions, id, () =>
    ask(settings, configuration, reader, saveLines).finally(() => questions.delete(id)),
  );
}

async function ask(
  settings: ConnectionSettings,
  { id, name }: ConnectionConfiguration,
  reader: KeyspaceReader,
  saveLines: readonly string[] | undefined,
): Promise<boolean> {
  // A cluster that cannot be read, for example without a quorum, is assumed to be that of Kubernetes.
  if (!(await storesKubernetes(reader).catch(() => true))) {
    return false;
  }
  const allow = saveLines ? l10n.t('Allow Changes and Save') : l10n.t('Allow Changes');
  const keep = l10n.t('Keep Read-only');
  const reason = l10n.t(
    'This etcd holds the state of a Kubernetes cluster. You can make the connection read-only again in Edit Connection.',
  );
  const detail = [...(saveLines ?? []), reason].join('\n');
  const question = saveLines
    ? l10n.t('Allow changes on {0}, bypassing the Kubernetes API server?', quotedText(name))
    : l10n.t('Allow changes on {0}?', quotedText(name));
  // Enter chooses the first button, and the question can appear while the user is typing. So that button changes no
  // setting.
  const answer = await showWarningMessage(question, { modal: true, detail }, keep, allow);
  if (answer !== allow) {
    setStatusBarMessage(l10n.t('Canceled. Nothing was changed.'), 10_000);
    throw new EtcdscopeError('cancelled', {});
  }
  await settings.update(id, { askBeforeFirstChange: undefined });
  return true;
}
