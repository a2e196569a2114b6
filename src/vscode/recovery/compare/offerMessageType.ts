import * as l10n from '@vscode/l10n';
import { textFromBytes } from '#core/base/bytes';
import { describeRegistryKey, type EtcdPrefixes } from '#core/kubernetes/registryPath';
import { shortened } from '#report/messageText';
import { showInformationMessage } from '../../shared/dialogs/dialogs';
import { entryOfKey, setMessageType } from '../../shared/values/messageTypeSettings';

/**
 * Offers the protobuf type of one side of a diff for the directory of the other. Without it, YAML is compared with a
 * hex dump.
 */
export async function offerMessageType(
  keys: readonly [Uint8Array, Uint8Array],
  etcdPrefixes: EtcdPrefixes,
): Promise<void> {
  const entry = entryOfKey(keys[0], etcdPrefixes) ?? entryOfKey(keys[1], etcdPrefixes);
  const other = keys.find(key => !entryOfKey(key, etcdPrefixes) && !describeRegistryKey(key, etcdPrefixes));
  const text = (other && textFromBytes(other)) ?? '';
  const prefix = text.slice(0, text.lastIndexOf('/') + 1) || text;
  if (!entry || prefix === '') {
    return;
  }
  const use = l10n.t('Use for Both Sides');
  const message = l10n.t(
    "Only one side has the protobuf type {0}. Use it also for the keys that begin with '{1}'?",
    shortened(entry.message),
    shortened(prefix),
  );
  if ((await showInformationMessage(message, use)) === use) {
    await setMessageType({ ...entry, prefix });
  }
}
