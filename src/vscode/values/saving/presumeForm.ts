import type { DocumentText } from '../../../capabilities/values/encodeDocument';
import { decodeContent } from '../../../core/kubernetes/layers/decodeContent';
import type { EtcdPrefixes } from '../../../core/kubernetes/registryPath';
import { textOfMessageInThread } from '../../../core/kubernetes/thread';
import { loadMessageType } from '../../shared/values/messageTypes';

/**
 * Returns the form of a text that VS Code has kept from an earlier window: the one in which the key opens now. Otherwise, the content of a
 * packed value would be stored unpacked, and the YAML of a protobuf message as text.
 * @param stored the current value, decrypted; undefined for a key that does not exist.
 */
export async function presumeForm(
  { target: { key }, content }: DocumentText,
  stored: Uint8Array | undefined,
  etcdPrefixes: EtcdPrefixes,
): Promise<Pick<DocumentText, 'form' | 'layers'>> {
  // The user can have chosen to edit the value as it is stored.
  if (decodeContent(key, content, etcdPrefixes).layers) {
    return {};
  }
  const messageType = await loadMessageType(key, etcdPrefixes);
  const message = messageType && stored && (await textOfMessageInThread(stored, messageType));
  const isMessage = messageType && (!stored || message);
  const layers = stored && !message?.mayBePacked ? decodeContent(key, stored, etcdPrefixes).layers : undefined;
  return { layers, ...(isMessage && { form: { language: 'yaml', hideManagedFields: true, messageType } }) };
}
