import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { equalBytes } from '../../core/base/bytes';
import { EtcdscopeError } from '../../core/base/errors';
import type { KeyValue } from '../../core/base/keyValue';
import { differenceOf } from '../../core/keyspace/compare/compareKeyspaces';
import { keyText } from '../../core/keyspace/keyText';
import { readKey } from '../../core/keyspace/readKey';
import { registryOfKey } from '../../core/kubernetes/registryPath';
import { loadChanges, loadKubernetes } from '../../core/lazy';
import { valueCodec } from '../../host/atRest/connectionCodec';
import { isIncomplete } from '../../host/connections/connection';
import { areDifferentClusters } from '../../host/connections/sameCluster';
import { writerOf } from '../../host/connections/writePermissions';
import { confirmDanger } from '../../host/dialogs/confirmation';
import { showInformationMessage } from '../../host/dialogs/dialogs';
import { commands } from '../../host/ids';
import { confirmChange } from '../../host/keys/confirmChange';
import { errorAbout } from '../../host/keys/errorAbout';
import { untilUnchanged } from '../../host/keys/keyChanges';
import { quoted } from '../../host/keys/keyInput';
import type { KeyTarget } from '../../host/keys/keyTarget';
import { singleWrite } from '../../host/keys/recentWrites';
import { recoveryNote } from '../../host/keys/recoveryNote';
import type { Services } from '../../host/services';
import { type ConnectionConfiguration, placeOf } from '../../report/connectionConfiguration';
import { shortened } from '../../report/messageText';
import { numberText } from '../../report/numberText';
import type { ComparisonRequest } from './comparison';
import type { ListedDifference } from './differenceList';
import { existingLeases } from './existingLeases';
import { closeDifference, nameOf, openDifference, sideText } from './openDifference';
import { likelyText, type Restoration, remnantText, restoreNotes } from './restoreNotes';
import { restoreObstacleTexts } from './restoreObstacleTexts';

/**
 * Restores a key from the left side to the right side, after showing a diff and asking for confirmation. The transaction expects
 * the value that was shown, so that a change in the meantime is not overwritten. Returns true if the key was written.
 * @throws EtcdscopeError `store.readOnly` before the user is asked; `key.notFound` if the left side does not have the key.
 */
export async function restoreKey(
  services: Services,
  request: ComparisonRequest,
  difference: ListedDifference,
): Promise<boolean> {
  const target: KeyTarget = { connectionId: request.right.connectionId, key: difference.key };
  try {
    return await showAndRestore(services, request, difference, target);
  } catch (error) {
    throw errorAbout(error, target);
  }
}

async function showAndRestore(
  services: Services,
  request: ComparisonRequest,
  listed: ListedDifference,
  target: KeyTarget,
): Promise<boolean> {
  const { connections, keyChanges, log, recentWrites } = services;
  const { connectionId, key } = target;
  const writer = await writerOf(connections, connectionId, [{ key }]);
  const reader = await connections.reader(connectionId);
  const { from, difference } = await readLeft(services, request, listed);
  return untilUnchanged(async isRetry => {
    const { keyValues, revision: now } = await reader.range({ key });
    const [current] = keyValues;
    const { value, fate, obstacles } = await prepare(services, request, { difference, from, current });
    if (current && equalBytes(current.value, value)) {
      keyChanges.fire(target);
      void showInformationMessage(l10n.t('{0} already has this value. Nothing was written.', quoted(key)));
      return false;
    }
    // Open the diff first, so that the user sees it behind the confirmation: what the restoration changes, not how the sides differ.
    const shown = { ...differenceOf(current, from), leftRevision: now, rightRevision: difference.leftRevision };
    const restoration = { ...request, left: request.right, right: request.left };
    const opened = await openDifference(services, restoration, shown, { preserveFocus: true });
    // A key that exists keeps its current lease.
    const [lease] = current ? [] : await existingLeases(connections, request, [from.lease]);
    if (
      !(await confirmRestoration(services, request, { difference, from, current, lease, fate, obstacles, isRetry }))
    ) {
      return false;
    }
    const expectedModRevision = current?.modRevision ?? 0n;
    const { revision } = await writer.put(key, value, {
      expectedModRevision,
      expectedValue: current?.value,
      ...(lease !== undefined && { lease }),
    });
    log.info(`Restored ${keyText(key)} on ${connectionId}: ${value.length} bytes, revision ${revision}`);
    keyChanges.fire(target);
    await closeDifference(opened);
    // The diff has replaced the editor from which the key was restored, if that was a preview.
    await vscode.commands.executeCommand(commands.openKey, target, { preserveFocus: true });
    const message = l10n.t(
      'Restored {0} on {1}, at revision {2}.',
      quoted(key),
      nameOf(connections, connectionId),
      numberText(revision),
    );
    const write = {
      connectionId,
      generation: connections.find(connectionId)?.generation,
      sentence: message,
      ...singleWrite(key, { before: current, value, revision }),
    };
    void (await recentWrites()).announce(write, await recoveryNote(current ? [current] : []));
    return true;
  });
}

/** Returns the value to write, with the uids that Kubernetes requires, and whether Kubernetes would keep the object. */
async function prepare(
  services: Services,
  { left, right }: ComparisonRequest,
  { difference, from, current }: Pick<Question, 'difference' | 'from' | 'current'>,
): Promise<Pick<Question, 'fate' | 'obstacles'> & { readonly value: Uint8Array }> {
  const { connections } = services;
  const { findObstacles, planRestoration, valueToWrite } = await loadChanges();
  const codec = valueCodec(services, left.connectionId);
  const source = { reader: await connections.reader(left.connectionId), codec };
  const former = { key: from.key, revision: difference.leftRevision, expectedModRevision: current?.modRevision ?? 0n };
  const target = await connections.reader(right.connectionId);
  const plan = await planRestoration(source, target, [former]);
  const { ownerless, recreated, uids } = plan;
  const targetCodec = valueCodec(services, right.connectionId);
  const obstacles = await findObstacles(source, { reader: target, codec: targetCodec }, plan);
  return {
    value: await valueToWrite(codec, from, { uids, binding: obstacles.bindings.get(keyText(from.key)) }),
    obstacles: restoreObstacleTexts(obstacles).lines,
    fate: ownerless.length > 0 ? 'ownerless' : recreated.length > 0 ? 'recreated' : undefined,
  };
}

async function readLeft(
  { connections }: Services,
  { left }: ComparisonRequest,
  listed: ListedDifference,
): Promise<{ readonly from: KeyValue; readonly difference: ListedDifference }> {
  const { key, leftRevision } = listed;
  const target = { connectionId: left.connectionId, key };
  try {
    const reader = await connections.reader(left.connectionId);
    const from = await readKey(reader, key, { revision: leftRevision });
    if (!from) {
      throw new EtcdscopeError('key.notFound');
    }
    const { beforeDeletion } = await loadChanges();
    const { keyValue, revision } = (await beforeDeletion(reader, from, leftRevision)) ?? {
      keyValue: from,
      revision: leftRevision,
    };
    return { from: keyValue, difference: { ...listed, leftRevision: revision } };
  } catch (error) {
    throw errorAbout(error, target);
  }
}

interface Question {
  readonly difference: ListedDifference;
  readonly from: KeyValue;
  readonly current: KeyValue | undefined;
  /** The lease that the key gets back. */
  readonly lease: bigint | undefined;
  /** What Kubernetes would do with the object. */
  readonly fate: Restoration['fate'];
  /** What will not be as it was, in sentences. */
  readonly obstacles: readonly string[];
  readonly isRetry: boolean;
}

async function confirmRestoration(
  { atRest, connections }: Services,
  { left, right }: ComparisonRequest,
  { difference, from, current, lease, fate, obstacles, isRetry }: Question,
): Promise<boolean> {
  const { key } = difference;
  const configuration = connections.find(right.connectionId)?.configuration;
  const source = connections.find(left.connectionId);
  const { decodeValue } = await loadKubernetes();
  const isOther =
    left.connectionId !== right.connectionId &&
    (await areDifferentClusters(
      await connections.reader(left.connectionId),
      await connections.reader(right.connectionId),
    ));
  const opened = await atRest.open({ connectionId: left.connectionId, key }, from.value);
  const notes = restoreNotes({
    from,
    ...(opened.protection && { encryption: opened.protection }),
    decoded: decodeValue(key, opened.plaintext),
    current,
    keepsLease: lease !== undefined,
    fate,
    isFromDamaged: isIncomplete(source),
    isAfterEnd: difference.isAfterEnd === true,
    hasWrongDigest: source?.state.kind === 'connected' && source.state.snapshot?.corruption === 'wrongDigest',
    isKubernetes: registryOfKey(key) !== undefined,
  });
  const detail = [
    isOther ? l10n.t('⚠ THIS VALUE IS FROM A DIFFERENT CLUSTER.') : undefined,
    difference.isLikely ? likelyText(quoted(key)) : undefined,
    difference.isRemnant ? remnantText(quoted(key)) : undefined,
    configuration && connectionLine(configuration),
    l10n.t('From: {0}', sideText(connections, left.connectionId, difference.leftRevision)),
    stateLine(current, isRetry),
    '',
    ...obstacles,
    ...notes,
  ];
  const message = l10n.t('Restore the key {0}?', quoted(key));
  const isConfirmed = await confirmDanger({
    message,
    detail: detail
      .filter(line => line !== undefined)
      .join('\n')
      .trim(),
    confirmLabel: l10n.t('Restore Key'),
  });
  return (
    isConfirmed && confirmChange(message, configuration, { existingKeys: current ? 1 : 0, isFromOtherCluster: isOther })
  );
}

function connectionLine(configuration: ConnectionConfiguration): string {
  const where = `${shortened(configuration.name)} (${shortened(placeOf(configuration))})`;
  return configuration.production ? l10n.t('PRODUCTION: {0}', where) : l10n.t('Connection: {0}', where);
}

function stateLine(current: KeyValue | undefined, isRetry: boolean): string {
  if (!current) {
    return isRetry
      ? l10n.t('It was deleted in the meantime and will be created again. Nothing has been written yet.')
      : l10n.t('The key does not exist and will be created.');
  }
  const revision = numberText(current.modRevision);
  return isRetry
    ? l10n.t('It was changed at revision {0} in the meantime. Nothing has been written yet.', revision)
    : l10n.t('The current value, last changed at revision {0}, will be replaced.', revision);
}
