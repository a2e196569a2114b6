/** Explains what is left to do after an edit in etcd removed the finalizers of an object that is being deleted. */

import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { errorAbout } from '#capabilities/errorAbout';
import { isPartlyReadable } from '#capabilities/sourceGaps';
import { bytesFromText, textFromBytes } from '#core/base/bytes';
import { presentItems } from '#core/base/collections';
import { hasCode, throwUnless } from '#core/base/errors';
import type { KeyValue } from '#core/base/keyValue';
import { type NamespaceContent, namespaceContent } from '#core/inspection/namespaceContent';
import { countKeys } from '#core/keyspace/countKeys';
import { hasLostLastFinalizer, hasLostNamespaceFinalizer } from '#core/kubernetes/finalizers';
import { finalizeCommand, objectCommands } from '#core/kubernetes/kubectlCommands';
import { describeStoredKey } from '#core/kubernetes/registryObjects';
import { decodeValue } from '#core/values/decodeValue';
import { commands } from '#manifest/commands';
import { quoted } from '#report/keyInput';
import { firstNames, keysText, nameText } from '#report/messageText';
import { showError } from '../../shared/commandRegistry';
import { etcdPrefixesOf } from '../../shared/connections/connection';
import {
  offerCommands,
  showInformationMessage,
  showWarningMessage,
  withCancellableProgress,
} from '../../shared/dialogs/dialogs';
import type { Services } from '../../shared/services';
import { askAndDelete } from '../../shared/writes/askAndDelete';
import { clusterToChange, requireGeneration } from '../../shared/writes/confirmChange';
import type { RecentWrite } from '../../shared/writes/recentWrites';

export interface SavedObject {
  readonly before: KeyValue;
  readonly saved: KeyValue;
  /** The save, which the user can undo. */
  readonly write: RecentWrite;
}

/** Maximum number of resources that a message names. */
const maxNamed = 3;

/**
 * Says how to finish a deletion that waited for a finalizer, if a save removed the last one. Reports its errors to the
 * user.
 */
export async function explainUnfinishedDeletion(services: Services, object: SavedObject): Promise<void> {
  const { connectionId } = object.write;
  const { key } = object.saved;
  try {
    await explain(services, object);
  } catch (error) {
    if (!hasCode(error, 'cancelled')) {
      services.log.error('Finishing a deletion', error);
      showError(services, errorAbout(error, { connectionId, key }));
    }
  }
}

async function explain(services: Services, object: SavedObject): Promise<void> {
  const { before, saved, write } = object;
  const described = describeStoredKey(saved.key, etcdPrefixesOf(services.connections, write.connectionId));
  if (!described) {
    return;
  }
  const decoded = async ({ key, value }: KeyValue) => {
    const { plaintext } = await services.atRest.open({ connectionId: write.connectionId, key }, value);
    return decodeValue(key, plaintext).object;
  };
  const former = await decoded(before);
  const current = await decoded(saved);
  const isLast = hasLostLastFinalizer(former, current);
  if (described.what === 'namespace') {
    if (isLast || hasLostNamespaceFinalizer(former, current)) {
      await explainNamespace(services, object, isLast);
    }
  } else if (isLast && !(described.resource === definitions && (await warnAboutDefinition(services, object)))) {
    await offerDeletion(services, object);
  }
}

const definitions = 'customresourcedefinitions';

/**
 * The finalizer of a definition deletes the custom resources. Without it, they stay in etcd, where no request shows
 * them.
 * @returns false if there are none.
 */
async function warnAboutDefinition(services: Services, { saved, write }: SavedObject): Promise<boolean> {
  const count = await customResources(services, write.connectionId, saved.key);
  if (count === 0) {
    return false;
  }
  const message = [
    l10n.t(
      'Kubernetes no longer deletes the custom resources of {0}, because its finalizer is gone.',
      quoted(saved.key),
    ),
    count === undefined
      ? l10n.t('Whether there are any is unknown, because they could not be read.')
      : l10n.t('Left in etcd: {0}. Without the definition, they have no API: no request shows them.', keysText(count)),
    l10n.t('Put the finalizer back before you delete the definition again.'),
  ].join(' ');
  await offerCommands(showWarningMessage, message, [l10n.t('Undo'), commands.undoLastChange, write]);
  return true;
}

/**
 * Returns the number of the custom resources of a definition, whose name is `<resource>.<group>`; undefined if it is
 * unknown.
 */
async function customResources(services: Services, connectionId: string, key: Uint8Array): Promise<number | undefined> {
  const [, registry, resource, group] = /^(.*)\/[^/]+\/[^/]+\/([^/.]+)\.([^/]+)$/.exec(textFromBytes(key) ?? '') ?? [];
  try {
    const reader = await services.connections.reader(connectionId);
    return resource === undefined
      ? undefined
      : await countKeys(reader, bytesFromText(`${registry}/${group}/${resource}/`));
  } catch (error) {
    services.log.error('Counting the custom resources of a definition', error);
    return undefined;
  }
}

/** The command comes first: with it, the API server checks the object again. */
async function offerDeletion(services: Services, { saved, write }: SavedObject): Promise<void> {
  const { connectionId, generation } = write;
  const { connections } = services;
  const deletion = l10n.t('Delete Key…');
  if ((await offerCommand(saved.key, undefined, deletion)) !== deletion) {
    return;
  }
  const cluster = await clusterToChange(services, connectionId);
  requireGeneration(connections, connectionId, generation);
  try {
    await askAndDelete(services, cluster, saved);
  } catch (error) {
    throwUnless(error, 'key.conflict');
    void showInformationMessage(
      l10n.t('{0} was not deleted: it was changed or deleted after you saved it.', quoted(saved.key)),
    );
  }
}

/**
 * Says that the object is to be deleted again, with a button that copies the command. Returns the button that the user
 * chose.
 */
async function offerCommand(
  key: Uint8Array,
  note?: string,
  ...buttons: readonly string[]
): Promise<string | undefined> {
  const message = l10n.t(
    '{0} stays Terminating, although it has no finalizers left. The API server removes it when it is deleted again.',
    quoted(key),
  );
  const command = objectCommands({ keys: [key], count: 1 }, 'delete');
  const copy = l10n.t('Copy kubectl Command');
  const text = note === undefined ? message : `${message} ${note}`;
  const chosen = await showInformationMessage(text, ...presentItems([command ? copy : undefined]), ...buttons);
  if (command && chosen === copy) {
    await vscode.env.clipboard.writeText(command);
  }
  return chosen;
}

/** Never offers to delete the key: an API server can keep objects of the namespace in a different etcd. */
async function explainNamespace(services: Services, object: SavedObject, isLast: boolean): Promise<void> {
  const content = await readContent(services, object);
  if (content?.count !== 0) {
    await warnAboutContent(object, content);
  } else if (isLast) {
    await offerCommand(object.saved.key, l10n.t('No objects of this namespace are left in this etcd.'));
  }
}

/** Returns what is left in a namespace; undefined if that is unknown. */
async function readContent(services: Services, { saved, write }: SavedObject): Promise<NamespaceContent | undefined> {
  const { connectionId } = write;
  try {
    const reader = await services.connections.reader(connectionId);
    const title = l10n.t('Counting the objects in {0}', quoted(saved.key));
    const content = await withCancellableProgress(title, (_report, signal) =>
      namespaceContent(reader, saved.key, { signal }),
    );
    return content.count === 0 && isPartlyReadable(services.connections.find(connectionId)?.source)
      ? undefined
      : content;
  } catch (error) {
    services.log.error('Counting the objects in a namespace', error);
    return undefined;
  }
}

/** Deleting the namespace again would leave its objects in etcd, where no request shows them. */
async function warnAboutContent({ saved, write }: SavedObject, content: NamespaceContent | undefined): Promise<void> {
  const undo = l10n.t('Undo');
  const copy = l10n.t('Copy kubectl Command');
  const command = finalizeCommand(saved.key, 'kubernetes');
  const message = [
    l10n.t('Kubernetes no longer deletes the objects in {0}, because its finalizer is gone.', quoted(saved.key)),
    content
      ? l10n.t('Left in it: {0} ({1}).', keysText(content.count), firstNames(content.resources, maxNamed, nameText))
      : l10n.t('Whether it still has objects is unknown, because not all keys could be read.'),
    l10n.t('Put the finalizer back before you delete the namespace again: otherwise, its objects stay in etcd.'),
  ].join(' ');
  const chosen = await showWarningMessage(message, undo, ...presentItems([command ? copy : undefined]));
  if (chosen === undo) {
    await vscode.commands.executeCommand(commands.undoLastChange, write);
  } else if (command && chosen === copy) {
    await vscode.env.clipboard.writeText(command);
  }
}
