/** The drift of a folder as rows that can be written to the cluster or to the files, or be ignored. */

import { sep } from 'node:path';
import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import type { ChangeControl } from '#capabilities/clusterChange';
import { exportCapability } from '#capabilities/export/index';
import {
  type Drift,
  type DriftedKey,
  describeProblem,
  findDrift,
  folderChange,
  listDriftNotes,
} from '#capabilities/keys/shared/folders';
import { findOverwrittenSecrets } from '#capabilities/keys/shared/keptSecrets';
import { chosenChanges, keysLabel } from '#capabilities/keys/shared/planChoices';
import { actionOf } from '#capabilities/keys/shared/plans';
import { knownRegistries } from '#capabilities/knownRegistries';
import { presentItems } from '#core/base/collections';
import { throwIfUnanswered } from '#core/base/errors';
import type { CallOptions } from '#core/base/keyValue';
import { findProject, type Project } from '#core/folders/projectFile';
import { quoted } from '#report/keyInput';
import { keysText, shortened } from '#report/messageText';
import { connectedCluster } from '../../shared/connections/connectedSource';
import { showInformationMessage, showWarningMessage } from '../../shared/dialogs/dialogs';
import { partOfRows, type Review, type ReviewRow, secretHazard } from '../../shared/review/review';
import { runInWindow } from '../../shared/runInWindow';
import type { Services } from '../../shared/services';
import { rangeOfRow, readerOfRows } from '../../shared/targets/selectedRows';
import { loadMessageTypes } from '../../shared/values/messageTypeSettings';
import { requireGeneration } from '../../shared/writes/confirmChange';
import { describeExportedFolder } from './describeExportedFolder';
import { ignoreRows } from './ignoreRows';

export interface FolderTarget {
  readonly folder: string;
  readonly connectionId: string;
  /** By default, the one that was exported. */
  readonly prefix?: Uint8Array;
}

/** @throws EtcdscopeError as `findDrift` does, and the errors of connecting. */
export async function folderReview(services: Services, target: FolderTarget, control: ChangeControl): Promise<Review> {
  const { connections, atRest } = services;
  const { folder, connectionId } = target;
  const source = await connectedCluster(connections, connectionId);
  await knownRegistries(source.store).catch(throwIfUnanswered);
  const project = await findProject(folder);
  const drift = await findDrift(source.store, { ...target, project }, { signal: control.signal });
  const keyspace = { ...source, atRest };
  const withSecrets = await findOverwrittenSecrets(
    keyspace,
    drift.keys.filter(({ problem }) => !problem),
  );
  const rows = drift.keys.map(each => rowOf(each, withSecrets.has(each)));
  const again = (options: CallOptions) => folderReview(services, target, options);
  const name = shortened(source.configuration.name);
  const isWritable = !source.configuration.readOnly && !source.store.isReadOnly;
  /** A button gets all rows if none is ticked, which must not change all files. */
  const forTicked = (label: string, run: (ticked: readonly ReviewRow[]) => Promise<boolean>) => ({
    label,
    run: async (given: readonly ReviewRow[], options: CallOptions) => {
      const ticked = given.filter(({ choice }) => choice);
      if (ticked.length === 0) {
        void showInformationMessage(l10n.t('Tick the rows first.'));
      }
      return ticked.length > 0 && (await run(ticked)) ? again(options) : undefined;
    },
  });
  return {
    keyspace,
    rows,
    unlisted: 0,
    headline:
      rows.length > 0
        ? l10n.t('The folder and {0} differ in {1}', name, keysText(rows.length))
        : l10n.t('No differences'),
    lines: presentItems([
      hasUnsavedFiles(folder) && l10n.t('⚠ Files of this folder have unsaved changes, which are not compared.'),
      `${shortened(folder)} ↔ ${quoted(drift.prefix)}`,
      rows.length > 0 && l10n.t('The rows show what applying the files would change.'),
      ...listDriftNotes(drift),
    ]),
    canTick: true,
    presets: [],
    buttons:
      rows.length === 0
        ? []
        : [
            forTicked(l10n.t('Update Files'), ticked =>
              updateFiles(services, { connectionId, drift, project }, ticked),
            ),
            forTicked(l10n.t('Ignore from Now On…'), ticked => ignoreRows(drift, ticked, source.etcdPrefixes)),
          ],
    nameEffect: ticked => (isWritable && rows.length > 0 ? nameEffect(ticked, name) : undefined),
    plan: async (ticked, options) => {
      // Ticking a row must not ask whether changes are allowed. The button does.
      await connections.requireChangeable(connectionId, { isAskedLater: true });
      requireGeneration(connections, connectionId, source.generation);
      const cluster = { ...(await connectedCluster(connections, connectionId)), atRest, connections, isFollowed: true };
      const chosen = chosenChanges(
        ticked.flatMap(({ change }) => change ?? []),
        partOfRows(ticked),
      );
      const typeOf = await loadMessageTypes(cluster.etcdPrefixes);
      return { cluster, change: await folderChange(cluster, drift, { ...options, typeOf, prune: true }, chosen) };
    },
    again,
  };
}

function rowOf(drifted: DriftedKey, hasSecret: boolean): ReviewRow {
  const { key, before, value, problem, slip } = drifted;
  const action = actionOf(drifted);
  const onlyIn = value ? l10n.t('only in the folder') : l10n.t('only in etcd');
  const hazards = presentItems([slip ?? (problem && describeProblem(problem)), hasSecret && secretHazard()]);
  return {
    key,
    action,
    actionText: action === 'overwrite' ? l10n.t('different') : onlyIn,
    modRevision: before?.modRevision ?? 0n,
    change: drifted,
    hazards,
    isOptional: !value || hazards.length > 0,
    choice: false,
  };
}

function nameEffect(ticked: readonly ReviewRow[], cluster: string): string {
  const deleted = ticked.filter(({ action }) => action === 'delete').length;
  const written = keysLabel(ticked.length - deleted);
  if (deleted === 0) {
    return l10n.t('Write {0} to {1}', written, cluster);
  }
  return deleted === ticked.length
    ? l10n.t('Delete {0} in {1}', keysLabel(deleted), cluster)
    : l10n.t('Write {0} to {1} and Delete {2}', written, cluster, keysLabel(deleted));
}

function hasUnsavedFiles(folder: string): boolean {
  return vscode.workspace.textDocuments.some(({ isDirty, uri }) => isDirty && uri.fsPath.startsWith(folder + sep));
}

/** Exports the keys of some rows again. Returns false if nothing was done. */
async function updateFiles(
  services: Services,
  {
    connectionId,
    drift,
    project,
  }: { readonly connectionId: string; readonly drift: Drift; readonly project: Project | undefined },
  ticked: readonly ReviewRow[],
): Promise<boolean> {
  if (ticked.some(({ choice }) => choice !== true)) {
    void showInformationMessage(l10n.t('A file is updated as a whole. Tick whole keys, and no single fields.'));
    return false;
  }
  const source = await connectedCluster(services.connections, connectionId);
  const onlyKeys = ticked.map(({ key }) => key);
  const rows = onlyKeys.map(key => ({ connectionId, key }));
  const selected = {
    ...readerOfRows(source.reader, rows),
    ranges: rows.map(rangeOfRow),
    prefix: drift.prefix,
    onlyKeys,
  };
  const input = { toFolder: drift.folder.path, project, selected };
  const { result, gaps } = await runInWindow(services, exportCapability, source, input, {
    title: l10n.t('Exporting keys'),
  });
  const show = gaps.length > 0 ? showWarningMessage : showInformationMessage;
  void show(presentItems([result.folder && describeExportedFolder(result.folder), ...gaps]).join(' '));
  return true;
}
