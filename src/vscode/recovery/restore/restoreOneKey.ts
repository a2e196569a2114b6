import * as vscode from 'vscode';
import { errorAbout } from '#capabilities/errorAbout';
import { changeLine } from '#capabilities/keys/shared/changeLines';
import {
  adoptPrefixes,
  type ComparisonRequest,
  definitionContent,
  type ListedDifference,
  readFormerState,
  singleRestoration,
} from '#capabilities/recovery/index';
import { withHeldStates } from '#capabilities/source';
import { differenceOf } from '#core/keyspace/compareKeyspaces';
import { commands } from '#manifest/commands';
import { connectedSource } from '../../shared/connections/connectedSource';
import type { Services } from '../../shared/services';
import type { KeyTarget } from '../../shared/targets/keyTarget';
import { loadDescribeChange } from '../../shared/values/messageTypeSettings';
import { clusterToChange, confirmAndApply } from '../../shared/writes/confirmChange';
import { untilUnchanged } from '../../shared/writes/keyChanges';
import { closeDifference, openDifference } from '../compare/openDifference';
import { followRestoration } from './restoreCheck';
import { restoreManyKeys } from './restoreManyKeys';

/**
 * Restores a key from the left side to the right side, after showing a diff and asking for confirmation. The
 * transaction expects the value that was shown, so that a change in the meantime is not overwritten. Returns true if
 * the key was written.
 * @param viewColumn For the diff, if it must not cover the page that asks.
 * @throws EtcdscopeError `store.readOnly` before the user is asked; `key.notFound` if the left side does not have the
 * key.
 */
export async function restoreOneKey(
  services: Services,
  request: ComparisonRequest,
  difference: ListedDifference,
  viewColumn?: vscode.ViewColumn,
): Promise<boolean> {
  const target: KeyTarget = { connectionId: request.right.connectionId, key: difference.key };
  try {
    return await showAndRestore(services, request, difference, target, viewColumn);
  } catch (error) {
    throw errorAbout(error, target);
  }
}

async function showAndRestore(
  services: Services,
  request: ComparisonRequest,
  listed: ListedDifference,
  target: KeyTarget,
  viewColumn: vscode.ViewColumn | undefined,
): Promise<boolean> {
  const { key } = target;
  const cluster = await clusterToChange(services, target.connectionId, [{ key }]);
  const connected = await connectedSource(services.connections, request.left.connectionId).catch(error => {
    throw errorAbout(error, { connectionId: request.left.connectionId, key });
  });
  const source = withHeldStates(connected, request.held);
  await adoptPrefixes(cluster, source);
  const former = await readFormerState(source, listed);
  // Only the key itself is held: its revision can be compacted for a comparison, and for a diff.
  const content = !request.held && (await definitionContent(cluster, source, former));
  if (content) {
    await restoreManyKeys(services, { ...request, prefix: content.prefix }, content, cluster.generation);
    return true;
  }
  const describeChange = await loadDescribeChange(cluster.etcdPrefixes);
  return untilUnchanged(async isRetry => {
    const { keyValues, revision: now } = await cluster.store.range({ key });
    const [current] = keyValues;
    const valueLine = (after: Uint8Array) =>
      changeLine(describeChange({ key, before: current?.value, after }, cluster.etcdPrefixes, { showsValue: true }), [
        current?.value.length,
        after.length,
      ]);
    const change = await singleRestoration(cluster, source, former, current, { isRetry, valueLine });
    if (!change.apply) {
      services.keyChanges.fire(target);
    }
    // Open the diff first, so that the user sees it behind the confirmation: what the restoration changes, not how the
    // sides differ.
    const shown = {
      ...differenceOf(current, former.keyValue),
      leftRevision: now,
      rightRevision: former.difference.leftRevision,
    };
    const restoration = { ...request, left: request.right, right: request.left };
    const opened =
      change.apply &&
      !request.held &&
      (await openDifference(services, restoration, shown, { preserveFocus: true, viewColumn }));
    const afterWrite = async () => {
      if (opened) {
        await closeDifference(opened);
      }
      // The diff has replaced the editor from which the key was restored, if that was a preview.
      if (!request.held && !viewColumn) {
        await vscode.commands.executeCommand(commands.openKey, target, { preserveFocus: true });
      }
    };
    const outcome = await confirmAndApply(services, cluster, change, { afterWrite });
    if (outcome?.write) {
      void followRestoration(services, outcome.write, { newUids: outcome.restored?.uids.values() });
    }
    return outcome !== undefined;
  });
}
