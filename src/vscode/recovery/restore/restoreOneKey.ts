import * as vscode from 'vscode';
import { describeWrite } from '#capabilities/describeWrite';
import { decrypting } from '#capabilities/encryption/shared/decrypting';
import { errorAbout } from '#capabilities/errorAbout';
import {
  adoptPrefixes,
  type ComparisonRequest,
  definitionContent,
  type ListedDifference,
  readFormerState,
  singleRestoration,
} from '#capabilities/recovery/index';
import { withHeldStates } from '#capabilities/source';
import { presentItems } from '#core/base/collections';
import type { KeyValue } from '#core/base/keyValue';
import { differenceOf } from '#core/keyspace/compareKeyspaces';
import type { EtcdPrefixes } from '#core/kubernetes/registryPath';
import { isEncryptedAtRest } from '#core/values/atRestLabel';
import { hasSecretInThread } from '#core/values/textThread';
import { commands } from '#manifest/commands';
import { connectedSource } from '../../shared/connections/connectedSource';
import type { Services } from '../../shared/services';
import type { KeyTarget } from '../../shared/targets/keyTarget';
import { loadDescribeChange } from '../../shared/values/messageTypeSettings';
import { confirmAndApply } from '../../shared/writes/confirmAndApply';
import { clusterToChange } from '../../shared/writes/confirmChange';
import { untilUnchanged } from '../../shared/writes/keyChanges';
import { refuseSample } from '../../shared/writes/refuseSample';
import { closeDifference, openDifference } from '../compare/openDifference';
import { followRestoration } from './restoreCheck';
import { restoreManyKeys } from './restoreManyKeys';

interface RestoreOptions {
  /** For the diff, if it must not cover the page that asks. */
  readonly viewColumn?: vscode.ViewColumn | undefined;
  /** The first lines of the question. */
  readonly intro?: readonly string[];
}

/**
 * Restores a key from the left side to the right side, after asking for confirmation, with a diff unless it has a secret. The
 * transaction expects the value that was shown, so that a change in the meantime is not overwritten. Returns true if
 * the key was written.
 * @throws EtcdscopeError `store.readOnly` before the user is asked; `key.notFound` if the left side does not have the
 * key.
 */
export async function restoreOneKey(
  services: Services,
  request: ComparisonRequest,
  difference: ListedDifference,
  options: RestoreOptions = {},
): Promise<boolean> {
  refuseSample(services.connections.find(request.left.connectionId));
  const target: KeyTarget = { connectionId: request.right.connectionId, key: difference.key };
  try {
    return await showAndRestore(services, request, difference, target, options);
  } catch (error) {
    throw errorAbout(error, target);
  }
}

async function showAndRestore(
  services: Services,
  request: ComparisonRequest,
  listed: ListedDifference,
  target: KeyTarget,
  { viewColumn, intro }: RestoreOptions,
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
  const { etcdPrefixes } = cluster;
  const context = { decrypt: decrypting(services, target.connectionId, undefined) };
  const describeChange = await loadDescribeChange(etcdPrefixes);
  const describe = async (before: Uint8Array | undefined, after: Uint8Array) =>
    [before, after].some(value => value && isEncryptedAtRest(value))
      ? describeWrite(key, before, after, etcdPrefixes, context)
      : describeChange({ key, before, after }, etcdPrefixes, { showsValue: true });
  return untilUnchanged(async isRetry => {
    const { keyValues, revision: now } = await cluster.store.range({ key });
    const [current] = keyValues;
    const change = await singleRestoration(cluster, source, former, current, { isRetry, describe });
    // The question hides secrets, so no editor may show them behind it or after it.
    const opensEditors = !request.held && !(await haveSecret(presentItems([current, former.keyValue]), etcdPrefixes));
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
      opensEditors &&
      (await openDifference(services, restoration, shown, { preserveFocus: true, viewColumn }));
    const afterWrite = async () => {
      if (opened) {
        await closeDifference(opened);
      }
      // The diff has replaced the editor from which the key was restored, if that was a preview.
      if (opensEditors && !viewColumn) {
        await vscode.commands.executeCommand(commands.openKey, target, { preserveFocus: true });
      }
    };
    const outcome = await confirmAndApply(services, cluster, change, { afterWrite, intro });
    if (outcome?.write) {
      void followRestoration(services, outcome.write, { newUids: outcome.restored?.uids.values() });
    }
    return outcome !== undefined;
  });
}

async function haveSecret(states: readonly KeyValue[], etcdPrefixes: EtcdPrefixes): Promise<boolean> {
  const isSecret = async ({ key, value }: KeyValue) =>
    isEncryptedAtRest(value) || hasSecretInThread(key, value, etcdPrefixes);
  return (await Promise.all(states.map(isSecret))).includes(true);
}
