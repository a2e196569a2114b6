import { homedir } from 'node:os';
import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { hasCode } from '../../core/base/errors';
import type { AuditReport } from '../../core/encryption';
import type { EtcdStore } from '../../core/etcd';
import type { ClusterFacts } from '../../core/health';
import { findRegistries } from '../../core/health/kubernetes/findRegistries';
import { loadEncryption, loadHealth, loadOperations, loadSnapshot } from '../../core/lazy';
import type { SavedSnapshot, SaveProgress } from '../../core/operations';
import { readConfiguration } from '../../host/atRest/readConfiguration';
import type { Connection } from '../../host/connections/connection';
import { liveStore } from '../../host/connections/liveStore';
import { chooseConnection } from '../../host/dialogs/chooseConnection';
import {
  showErrorMessage,
  showInformationMessage,
  showQuickPick,
  showWarningMessage,
} from '../../host/dialogs/dialogs';
import { withCancellableProgress } from '../../host/dialogs/progress';
import { askForFile } from '../../host/dialogs/saveText';
import { commands } from '../../host/ids';
import type { Services } from '../../host/services';
import { errorSentence } from '../../report/errors/errorSentences';
import { shortened } from '../../report/messageText';
import { numberText, textLanguage } from '../../report/numberText';
import { quantityText } from '../../report/quantityText';
import { ageText, type SavedResult, savedText } from './savedSnapshotText';

type Source = ReturnType<Awaited<ReturnType<typeof loadOperations>>['snapshotSources']>[number];

/** Saves a snapshot of a live cluster to a file that the user chooses, and reports what is in it. */
export async function save(services: Services, target: unknown): Promise<void> {
  const title = l10n.t('Save Snapshot');
  const connection = await chooseConnection(services, target, {
    title,
    applies: ({ configuration }) => configuration.snapshot === undefined,
  });
  if (!connection) {
    return;
  }
  const { id, name } = connection.configuration;
  const store = await liveStore(services.connections, id);
  const facts = await membersOf(store, name);
  const { conditionOf } = await loadHealth();
  const isQuorumLost = conditionOf(facts).outage !== undefined;
  const member = await chooseMember(facts, isQuorumLost, title);
  const path = member && (await choosePath(title, name));
  if (!member || path === undefined) {
    return;
  }
  let audit: AuditReport | undefined;
  const saving = withCancellableProgress(
    l10n.t("Saving a snapshot of '{0}' from {1}", shortened(name), shortened(member.name || member.endpoint)),
    undefined,
    async (report, signal): Promise<SavedSnapshot> => {
      const { saveSnapshot } = await loadOperations();
      return saveSnapshot(store, path, {
        member: member.endpoint,
        signal,
        onProgress: progress => report(progressOf(progress, path.endsWith('.gz'))),
        inspect: async databasePath => {
          audit = await auditSecrets(services, connection, databasePath, signal);
        },
      });
    },
  );
  let saved: SavedSnapshot;
  try {
    saved = await saving;
  } catch (error) {
    if (hasCode(error, 'cancelled', 'snapshot.notSaved')) {
      throw error;
    }
    services.log.error('Saving a snapshot', error);
    const reason = errorSentence(error, services.connections);
    void showErrorMessage(l10n.t('The snapshot was not saved. {0}', reason));
    return;
  }
  await showResult({
    saved,
    audit,
    isQuorumLost,
    differingSource: facts.revisionGap && (member.name || member.endpoint),
  });
}

function membersOf(store: EtcdStore, name: string): Promise<ClusterFacts> {
  return withCancellableProgress(
    l10n.t("Checking the members of '{0}'", shortened(name)),
    undefined,
    async (_report, signal) => (await loadHealth()).collectMembers(store, { isBrief: true, isCompared: true, signal }),
  );
}

/**
 * Returns the leader. Without a quorum, lets the user choose among the members that answer, because the latest writes can
 * be missing from all of them. Also if their data differs, because the majority is not always right.
 */
async function chooseMember(facts: ClusterFacts, isQuorumLost: boolean, title: string): Promise<Source | undefined> {
  const sources = (await loadOperations()).snapshotSources(facts);
  if (!isQuorumLost && !facts.revisionGap) {
    return sources[0];
  }
  const items = sources.map(source => ({
    label: shortened(source.name || source.endpoint),
    description: source.name ? source.endpoint : '',
    detail:
      facts.revisionGap && source.status.value
        ? l10n.t('Revision {0}', numberText(source.status.value.header.revision))
        : ageText(source, sources[0]),
    source,
  }));
  const placeHolder = facts.revisionGap
    ? l10n.t('Choose a member: the members hold different data. If most of them agree, the first is one of those')
    : l10n.t('Choose a member: quorum is lost, so the latest writes can be missing');
  return (await showQuickPick(items, { title, placeHolder }))?.source;
}

async function choosePath(title: string, name: string): Promise<string | undefined> {
  const uri = await askForFile({
    title,
    // Local time, without characters that a file name cannot contain.
    name: `${name}-${new Date().toLocaleString('sv').replace(' ', '-').replaceAll(':', '')}`,
    ending: 'db',
    format: l10n.t('Snapshots of etcd'),
    otherFormats: { [l10n.t('Compressed Snapshots of etcd')]: ['gz'] },
    saveLabel: l10n.t('Save Snapshot'),
    // Not the workspace: a snapshot contains every Secret, and must not end up in a repository.
    folder: vscode.Uri.file(homedir()),
  });
  if (uri && uri.scheme !== 'file') {
    void showErrorMessage(
      l10n.t(
        '{0} is not on the machine where the extension runs. Choose a folder of that machine.',
        shortened(uri.toString(true)),
      ),
    );
    return undefined;
  }
  return uri?.fsPath;
}

/** The shares of the progress bar at which a step ends, for an uncompressed and for a compressed file. */
const stepEnds = { receive: [0.75, 0.4], check: [1, 0.5], compress: [1, 1] } as const;

function progressOf({ step, done, total }: SaveProgress, isPacked: boolean) {
  const column = isPacked ? 1 : 0;
  const start = { receive: 0, check: stepEnds.receive[column], compress: stepEnds.check[column] }[step];
  const part = done / Math.max(1, total);
  // In whole percent, so that the text does not change with each of thousands of chunks.
  const shown = (Math.floor(part * 100) / 100) * total;
  const amount = [shown, total].map(bytes => quantityText(bytes, 'bytes', textLanguage)) as [string, string];
  const text = {
    receive: l10n.t('{0} of {1}', ...amount),
    check: l10n.t('Checking {0} of {1}', ...amount),
    compress: l10n.t('Compressing {0} of {1}', ...amount),
  }[step];
  return { share: start + part * (stepEnds[step][column] - start), step: text, hasAmount: true };
}

/** Returns how the Secrets in a database are encrypted; undefined if that cannot be determined. */
async function auditSecrets(
  { log }: Services,
  { configuration }: Connection,
  databasePath: string,
  signal: AbortSignal,
): Promise<AuditReport | undefined> {
  const logProblem = (error: unknown) => log.error('Checking the Secrets of a saved snapshot', error);
  try {
    const { encryptionConfigurationFile: file } = configuration;
    // Plaintext is recognized without the keys, too.
    const keys = file === undefined ? undefined : await readConfiguration(file).catch(logProblem);
    const [{ auditEncryption }, { openSnapshot }] = await Promise.all([loadEncryption(), loadSnapshot()]);
    const database = await openSnapshot(databasePath, { signal });
    try {
      const registries = await findRegistries(database, { signal });
      return await auditEncryption(database, {
        signal,
        registries,
        prefixes: registries.found.map(registry => `${registry}/secrets/`),
        ...(keys && { configuration: keys }),
      });
    } finally {
      await database.close();
    }
  } catch (error) {
    // The snapshot is good, whatever this says. If it was cancelled, saving it ends as well.
    logProblem(error);
    return undefined;
  }
}

async function showResult(result: SavedResult): Promise<void> {
  const { text, isWarning } = savedText(result);
  const status = l10n.t('Show Status');
  const open = l10n.t('Open');
  const answer = await (isWarning ? showWarningMessage : showInformationMessage)(text, status, open);
  if (answer !== undefined) {
    const command = answer === status ? commands.showSnapshotStatus : commands.openSnapshot;
    await vscode.commands.executeCommand(command, vscode.Uri.file(result.saved.path));
  }
}
