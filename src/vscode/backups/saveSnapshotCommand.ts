import { homedir } from 'node:os';
import { basename } from 'node:path';
import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { ageText, membersToSaveFrom, type SavedResult, saveAndAudit, savedText } from '#capabilities/backups/index';
import { OutputFile } from '#capabilities/outputFile';
import { EtcdscopeError, hasCode } from '#core/base/errors';
import { judgeClusterCondition } from '#core/health/clusterCondition';
import type { ClusterFacts } from '#core/health/healthFacts';
import { type SnapshotSource, snapshotSources, sourceName } from '#core/operations/snapshotSources';
import { commands } from '#manifest/commands';
import { errorSentence } from '#report/errors/errorSentences';
import { numberText, shortened } from '#report/messageText';
import { connectedCluster } from '../shared/connections/connectedSource';
import { chooseCluster } from '../shared/dialogs/chooseConnection';
import {
  showErrorMessage,
  showInformationMessage,
  showQuickPick,
  showWarningMessage,
  withCancellableProgress,
} from '../shared/dialogs/dialogs';
import { askForFile } from '../shared/dialogs/saveText';
import type { Services } from '../shared/services';

/** Saves a snapshot of a live cluster to a file that the user chooses, and reports what is in it. */
export async function save(services: Services, target: unknown): Promise<void> {
  const title = l10n.t('Save Snapshot');
  const connection = await chooseCluster(services, target, title);
  if (!connection) {
    return;
  }
  const { id, name } = connection.configuration;
  const source = await connectedCluster(services.connections, id);
  const checking = l10n.t("Checking the members of '{0}'", shortened(name));
  const facts = await withCancellableProgress(checking, (_report, signal) => membersToSaveFrom(source.store, signal));
  const isQuorumLost = judgeClusterCondition(facts).outage !== undefined;
  const member = await chooseMember(facts, isQuorumLost, title);
  const path = member && (await choosePath(title, name));
  if (!member || path === undefined) {
    return;
  }
  const saveFile = (ignoresQuota: boolean) =>
    withCancellableProgress(
      l10n.t("Saving a snapshot of '{0}' from {1}", shortened(name), shortened(sourceName(member))),
      (onProgress, signal) =>
        saveAndAudit(source, path, {
          facts,
          member,
          ignoresQuota,
          signal,
          onProgress,
          onProblem: error => services.log.error('Checking the Secrets of a saved snapshot', error),
        }),
    );
  let saved: SavedResult;
  try {
    saved = await saveFile(false).catch(async (error: unknown) => {
      await confirmQuotaRisk(services, error);
      return saveFile(true);
    });
  } catch (error) {
    if (hasCode(error, 'cancelled', 'snapshot.notSaved')) {
      throw error;
    }
    services.log.error('Saving a snapshot', error);
    const reason = errorSentence(error, services.connections);
    void showErrorMessage(l10n.t('The snapshot was not saved. {0}', reason));
    return;
  }
  const isDoubtful = saved.isQuorumLost || saved.differingSource !== undefined || !!saved.saved.disagreement;
  const kept = { level: isDoubtful ? 'warning' : 'good', sentence: basename(path) } as const;
  (await services.facts()).keep(connection.configuration, 'backup', kept);
  await showResult(saved);
}

/**
 * Resolves if a save was stopped to protect the quota, and the user wants to save anyway.
 * @throws any other error; `cancelled`.
 */
async function confirmQuotaRisk({ connections }: Services, error: unknown): Promise<void> {
  if (!hasCode(error, 'snapshot.notSaved') || error.facts.reason !== 'nearQuota') {
    throw error;
  }
  const anyway = l10n.t('Save Anyway');
  if ((await showErrorMessage(errorSentence(error, connections), anyway)) !== anyway) {
    throw new EtcdscopeError('cancelled');
  }
}

/**
 * Returns the leader. Without a quorum, lets the user choose among the members that answer, because the latest writes
 * can be missing from all of them. Also if their data differs, because the majority is not always right.
 */
async function chooseMember(
  facts: ClusterFacts,
  isQuorumLost: boolean,
  title: string,
): Promise<SnapshotSource | undefined> {
  const sources = snapshotSources(facts);
  if (!isQuorumLost && !facts.revisionGap) {
    return sources[0];
  }
  const items = sources.map(source => ({
    label: shortened(sourceName(source)),
    description: sourceName(source) === source.endpoint ? '' : source.endpoint,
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

/** Asks where to write a snapshot. Returns undefined if the user cancels, or chooses a different machine. */
export async function choosePath(title: string, name: string, canCompress = true): Promise<string | undefined> {
  const uri = await askForFile({
    title,
    // Local time, without characters that a file name cannot contain.
    name: `${name}-${new Date().toLocaleString('sv').replace(' ', '-').replaceAll(':', '')}`,
    ending: 'db',
    format: l10n.t('Snapshots of etcd'),
    otherFormats: canCompress ? { [l10n.t('Compressed Snapshots of etcd')]: ['gz'] } : {},
    saveLabel: l10n.t('Save Snapshot'),
    // Not the workspace: a snapshot contains every Secret, and must not end up in a repository.
    folder: vscode.Uri.file(homedir()),
  });
  return uri && (await OutputFile.prepare(uri.fsPath, 'snapshot')).path;
}

async function showResult(result: SavedResult): Promise<void> {
  const { sentence, detail, isWarning } = savedText(result);
  const text = `${sentence} ${detail}`.trim();
  const status = l10n.t('Show Status');
  const open = l10n.t('Open');
  const answer = await (isWarning ? showWarningMessage : showInformationMessage)(text, status, open);
  if (answer !== undefined) {
    const command = answer === status ? commands.showSnapshotStatus : commands.openSnapshot;
    await vscode.commands.executeCommand(command, vscode.Uri.file(result.saved.path));
  }
}
