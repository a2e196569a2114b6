/** Comparisons that find what can be restored: the former keys of rows in the tree. */

import * as l10n from '@vscode/l10n';
import { knownRegistries } from '#capabilities/knownRegistries';
import type { ComparedPart, ComparisonRequest } from '#capabilities/recovery/index';
import { emptyBytes } from '#core/base/bytes';
import { isRecord } from '#core/base/collections';
import { HeldStates } from '#core/keyspace/heldStates';
import { readKeyAtRevision } from '#core/keyspace/readKey';
import { sharedPrefixLength, unitedSpans } from '#core/keyspace/spans';
import { namespaceOfKey } from '#core/kubernetes/registryObjects';
import type { EtcdPrefixes } from '#core/kubernetes/registryPath';
import { quoted } from '#report/keyInput';
import { shownSource } from '../../shared/connections/connectedSource';
import type { Connection } from '../../shared/connections/connection';
import { pickWritableConnection } from '../../shared/dialogs/chooseConnection';
import { showInformationMessage } from '../../shared/dialogs/dialogs';
import type { Services } from '../../shared/services';
import { givenTarget } from '../../shared/targets/commandTarget';
import type { KeyTarget } from '../../shared/targets/keyTarget';
import { isConnectionTarget, isKeyTarget, isPrefixTarget } from '../../shared/targets/keyTarget';
import { connectionIdOf, type KeysRow, keyRowsOf, rangeOfRow } from '../../shared/targets/selectedRows';
import { heldValues } from '../../shared/values/heldValues';
import { findLastValue } from '../../shared/values/openLastValue';
import { refuseSample } from '../../shared/writes/refuseSample';
import { comparedKeys, runComparison } from '../compare/compare';
import { restoreManyKeys } from './restoreManyKeys';
import { restoreOneKey } from './restoreOneKey';

/**
 * Restores a key as it was at an earlier revision: that of a row in the history, or of the active editor.
 * @param options With `viewColumn`, for a page that the diff must not cover.
 */
export async function restoreRevision(services: Services, given: unknown, options: unknown): Promise<boolean> {
  const target = givenTarget(given);
  if (target?.revision === undefined) {
    void showInformationMessage(l10n.t('Open an earlier revision of a key first.'));
    return false;
  }
  const { connectionId, key, revision } = target;
  const { connections } = services;
  refuseSample(connections.find(connectionId));
  const to = connections.find(connectionId)?.configuration.file
    ? await pickWritableConnection(services, l10n.t('Restore To'))
    : connections.find(connectionId);
  if (!to) {
    return false;
  }
  const held = await holdIfCompacted(services, target, revision);
  const request = { left: { connectionId, revision }, right: { connectionId: to.configuration.id }, prefix: key, held };
  const viewColumn = isRecord(options) && typeof options.viewColumn === 'number' ? options.viewColumn : undefined;
  return restoreOneKey(
    services,
    request,
    { kind: 'changed', key, leftRevision: revision, rightRevision: 0n },
    { viewColumn },
  );
}

/** History and Watch keep the values that they have read, also after etcd has compacted them. */
async function holdIfCompacted({ connections }: Services, target: KeyTarget, revision: bigint) {
  const keyValue = heldValues.find(target, revision);
  const reader = keyValue && (await connections.reader(target.connectionId));
  if (!reader || (await readKeyAtRevision(reader, target.key, { revision, keysOnly: true })) !== 'compacted') {
    return undefined;
  }
  const held = new HeldStates(Number.POSITIVE_INFINITY);
  held.add(keyValue, revision);
  return held;
}

/**
 * Restores the selected rows of a tree that shows former keys, after comparing them with the current ones. For a deleted
 * key of a cluster, it restores the last value.
 */
export async function restoreFrom(services: Services, given: unknown, selected: unknown): Promise<void> {
  const connection = isKeyTarget(given) ? services.connections.find(given.connectionId) : undefined;
  if (isKeyTarget(given) && connection && !showsFormerKeys(connection)) {
    const last = await findLastValue(services.connections, given);
    if (last?.revision !== undefined) {
      await restoreRevision(services, last, undefined);
    } else if (last) {
      void showInformationMessage(l10n.t('{0} exists. Its history has its earlier values.', quoted(last.key)));
    }
    return;
  }
  const { request, key } = (await askRestoration(services, given, selected)) ?? {};
  if (request && key) {
    const reader = await services.connections.reader(request.left.connectionId);
    const leftRevision = request.left.revision ?? (await reader.range({ key, countOnly: true })).revision;
    await restoreOneKey(services, request, { kind: 'changed', key, leftRevision, rightRevision: 0n });
  } else if (request) {
    const compared = (await runComparison(services, request)).result.comparison;
    const former = compared.listed.filter(({ left }) => left);
    if (former.length + compared.unlisted === 0) {
      void showInformationMessage(l10n.t('There is nothing to restore: all of these keys are as they were.'));
    } else {
      await restoreManyKeys(services, request, comparedKeys(compared, former), compared.right.generation);
    }
  }
}

interface Restoration {
  readonly request: ComparisonRequest;
  /** Set if only this key is to be restored. */
  readonly key?: Uint8Array;
}

/**
 * Returns how to restore the selected rows of a snapshot, or of an earlier revision: from there to a cluster that the
 * user chooses. For the key of a namespace, that is everything in the namespace. Returns undefined if the user
 * dismisses a prompt.
 */
async function askRestoration(services: Services, given: unknown, selected: unknown): Promise<Restoration | undefined> {
  const { connections, selection } = services;
  const rows = keyRowsOf(given, selected);
  if (rows.length > 1 && connectionIdOf(rows) === undefined) {
    return undefined;
  }
  const target = isConnectionTarget(given) ? given : selection.targets()[0];
  const source = target && connections.find(target.connectionId);
  if (!target || !source || !showsFormerKeys(source)) {
    void showInformationMessage(
      l10n.t('Select keys of a snapshot first, or of a cluster that you browse at an earlier revision.'),
    );
    return undefined;
  }
  refuseSample(source);
  const to = source.configuration.file ? await pickWritableConnection(services, l10n.t('Restore To')) : source;
  if (!to) {
    return undefined;
  }
  const sides = {
    left: {
      connectionId: target.connectionId,
      ...(source.browsedRevision !== undefined && { revision: source.browsedRevision }),
    },
    right: { connectionId: to.configuration.id },
  };
  await knownRegistries((await shownSource(connections, target.connectionId)).reader);
  if (rows.length > 1) {
    const parts = rows.map(row => partOf(row, source.etcdPrefixes));
    const prefix = parts.some(part => 'namespace' in part) ? emptyBytes : commonPrefix(rows);
    return { request: { ...sides, prefix, parts } };
  }
  if (!isKeyTarget(target)) {
    return { request: { ...sides, prefix: isPrefixTarget(target) ? target.prefix : emptyBytes } };
  }
  const part = partOf(target, source.etcdPrefixes);
  return 'namespace' in part
    ? { request: { ...sides, prefix: emptyBytes, parts: [part] } }
    : { request: { ...sides, prefix: target.key }, key: target.key };
}

/** Returns the prefix that all rows share, so that nothing else is compared. */
function commonPrefix(rows: readonly KeysRow[]): Uint8Array {
  const spans = unitedSpans(rows.map(rangeOfRow));
  const first = spans[0];
  const last = spans.at(-1);
  return first && last
    ? first.key.subarray(0, sharedPrefixLength({ first: first.key, rangeEnd: last.rangeEnd }))
    : emptyBytes;
}

function partOf(row: KeysRow, etcdPrefixes: EtcdPrefixes): ComparedPart {
  const namespace = 'key' in row ? namespaceOfKey(row.key, etcdPrefixes) : undefined;
  return namespace ?? ('key' in row ? { key: row.key } : { prefix: row.prefix });
}

function showsFormerKeys({ configuration, browsedRevision }: Connection): boolean {
  return configuration.file !== undefined || browsedRevision !== undefined;
}
