/** Writes a value as the text that a person edits outside of VS Code. */

import { randomBytes } from 'node:crypto';
import { bytesFromText } from '#core/base/bytes';
import type { EtcdPrefixes } from '#core/kubernetes/registryPath';
import { findValuesToHide } from '#core/values/hideValues';
import { formatOneLineJsonInThread, renderInThread } from '#core/values/textThread';
import { decodeContent } from '#core/values/unpackValue';
import { chooseEditMode } from '../../values/shared/documentFormat';
import type { DocumentText } from '../../values/shared/encodeDocument';

export interface EditableText extends Pick<DocumentText, 'content' | 'form' | 'layers' | 'isFormatted'> {
  /** Of the file, by which an editor chooses its language. */
  readonly ending: 'yaml' | 'json' | 'txt';
}

/**
 * Returns the text of a decrypted value, as the window shows it: the values of Secrets are placeholders. Returns
 * `secret` for a value that can only be hidden as a whole, and `notText` for one that cannot be edited.
 */
export async function renderEditable(
  key: Uint8Array,
  plaintext: Uint8Array,
  etcdPrefixes: EtcdPrefixes,
  reveals: boolean,
): Promise<EditableText | 'secret' | 'notText'> {
  const decoded = decodeContent(key, plaintext, etcdPrefixes);
  const { layers, format } = decoded;
  const mode = chooseEditMode(key, decoded, etcdPrefixes);
  const hidden = reveals ? undefined : findValuesToHide(key, decoded, etcdPrefixes);
  if (!mode) {
    return 'notText';
  }
  if (hidden === 'whole' || (hidden && mode !== 'object')) {
    return 'secret';
  }
  if (mode === 'object') {
    const form = { language: 'yaml', hideManagedFields: true, placeholderKey: hidden && randomBytes(32) } as const;
    const text = await renderInThread(decoded, 'yaml', form, form.placeholderKey);
    return { content: bytesFromText(text), form, layers, ending: 'yaml' };
  }
  const formatted = await formatOneLineJsonInThread(decoded);
  if (formatted !== undefined) {
    return { content: bytesFromText(formatted), isFormatted: true, layers, ending: 'json' };
  }
  return { content: decoded.value, layers, ending: format === 'json' || format === 'yaml' ? format : 'txt' };
}
