/** What the filter Deleted of History can do with deleted keys. */

import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import type { Answer } from '#capabilities/answer';
import {
  type DeletedInput,
  type DeletedKeys,
  describeDoubt,
  findMomentBefore,
  type KeysOfSource,
  type ListedDifference,
  type SearchedSource,
} from '#capabilities/recovery/index';
import { withHeldStates } from '#capabilities/source';
import { emptyBytes } from '#core/base/bytes';
import type { HeldStates } from '#core/keyspace/heldStates';
import { commands } from '#manifest/commands';
import { connectedSource } from '../../shared/connections/connectedSource';
import { pickWritableConnection } from '../../shared/dialogs/chooseConnection';
import { showInformationMessage } from '../../shared/dialogs/dialogs';
import type { Services } from '../../shared/services';
import type { KeysTarget } from '../../shared/targets/keyTarget';
import { heldValues } from '../../shared/values/heldValues';
import { requireGeneration } from '../../shared/writes/confirmChange';
import { refuseSample } from '../../shared/writes/refuseSample';
import { restoreManyKeys } from '../restore/restoreManyKeys';
import { restoreOneKey } from '../restore/restoreOneKey';

/** The result of a search, and the values that it holds. */
export interface FoundKeys {
  readonly answer: Answer<DeletedInput, DeletedKeys>;
  /** The cluster in which the keys are missing; absent for a file without one. */
  readonly clusterId: string | undefined;
  /** The generation of the cluster. A restored one uses the same revisions for other values. */
  readonly generation: number | undefined;
  readonly held: HeldStates;
}

/**
 * Returns the source that has some of the keys, and the values that are held of it.
 * @throws EtcdscopeError what `requireGeneration` throws if the cluster was restored since the search.
 */
async function openOrigin({ connections }: Services, found: FoundKeys, { connectionId }: SearchedSource) {
  const source = await connectedSource(connections, connectionId);
  if (found.clusterId) {
    requireGeneration(connections, found.clusterId, found.generation);
  }
  return { connectionId, source, held: source.store && found.held };
}

export async function openValue(
  services: Services,
  found: FoundKeys,
  searched: SearchedSource,
  { key, leftRevision: revision }: ListedDifference,
): Promise<void> {
  const { connectionId, held } = await openOrigin(services, found, searched);
  const target = { connectionId, key, revision };
  const keyValue = held?.find(key, revision);
  if (keyValue) {
    heldValues.hold(target, revision, keyValue);
  }
  await run(commands.openKey, target, { viewColumn: vscode.ViewColumn.Beside });
}

export async function exportManifests(
  services: Services,
  found: FoundKeys,
  { source, keys }: KeysOfSource,
): Promise<void> {
  const { connectionId, held } = await openOrigin(services, found, source);
  const past = keys.map(({ key, leftRevision: revision }) => ({ key, revision }));
  await run(commands.exportManifests, { connectionId, keys: past, held } satisfies KeysTarget);
}

export async function browseBefore(services: Services, found: FoundKeys, deleted: KeysOfSource): Promise<void> {
  const before = await readRevisionBefore(services, found, deleted);
  if (before) {
    const { connectionId, source, revision } = before;
    // This fails if the revision has been compacted since the search.
    await source.reader.range({ key: deleted.keys[0]?.key ?? emptyBytes, revision, countOnly: true });
    services.connections.browseAt(connectionId, revision);
    await run(commands.revealInTree, { connectionId });
  }
}

export async function rebuildBefore(services: Services, found: FoundKeys, deleted: KeysOfSource): Promise<void> {
  const before = await readRevisionBefore(services, found, deleted);
  if (before) {
    await run(commands.rebuildSnapshot, { connectionId: before.connectionId, revision: String(before.revision) });
  }
}

/** If the history does not have the revision, it says so and returns undefined. */
async function readRevisionBefore(services: Services, found: FoundKeys, deleted: KeysOfSource) {
  const { connectionId, source, held } = await openOrigin(services, found, deleted.source);
  const moment = await findMomentBefore(withHeldStates(source, held), deleted.keys);
  if (!moment) {
    void showInformationMessage(
      l10n.t('The deletion was requested before the history begins. Open a write-ahead log or an earlier snapshot.'),
    );
    return undefined;
  }
  return { connectionId, source, revision: moment.revision };
}

/** Restores the keys with the values that the search has found. Each is written only if it is still missing. */
export async function restoreKeys(services: Services, found: FoundKeys, { source, keys }: KeysOfSource): Promise<void> {
  const { connections } = services;
  const { connectionId, held } = await openOrigin(services, found, source);
  refuseSample(connections.find(connectionId));
  const to = found.clusterId ?? (await pickWritableConnection(services, l10n.t('Restore To')))?.configuration.id;
  if (to === undefined) {
    return;
  }
  const { prefix } = found.answer.result.selection;
  const request = { left: { connectionId }, right: { connectionId: to }, prefix, held };
  const { generation } = await connectedSource(connections, to);
  const doubts = [describeDoubt(source)].filter(Boolean).map(doubt => `⚠ ${doubt}`);
  const [first] = keys;
  if (first && keys.length === 1) {
    await restoreOneKey(services, request, first, { intro: doubts });
  } else {
    const compared = { prefix, findsDeletedKeys: true, differences: keys, notes: [...doubts, ...source.gaps] };
    await restoreManyKeys(services, request, compared, generation);
  }
}

function run(command: string, ...args: readonly object[]): Thenable<unknown> {
  return vscode.commands.executeCommand(command, ...args);
}
