/** Renders the values of a row for a diff editor. Secret values stay hidden. */

import { bytesFromText, latin1FromBytes } from '#core/base/bytes';
import { getOrCreate } from '#core/base/collections';
import type { MessageType } from '#core/formats/messageType';
import type { DecodedValue } from '#core/kubernetes/decodedValue';
import { hiddenMark } from '#core/secrets/secretText';
import { isEncryptedAtRest } from '#core/values/atRestLabel';
import { concealValue } from '#core/values/concealValue';
import { decodeValue } from '#core/values/decodeValue';
import { formatOneLineJsonInThread, renderInThread, textOfMessageInThread } from '#core/values/textThread';
import type { PlannedChange } from '#core/writes/changePlan';
import { unreadText } from '#report/changeWords';
import { valueCodec } from '../../encryption/shared/connectionCodec';
import { isKubernetesObject } from '../../values/shared/documentFormat';
import { findBase, type RowKeyspace } from './planRows';

export interface RowTexts {
  /** Empty for a key that does not exist. */
  readonly before: string;
  readonly after: string;
  /** The extension of a file with such a text. */
  readonly ending: string;
}

/**
 * Equal secrets get equal numbers, so that a diff shows which of them change.
 * @throws EtcdscopeError what decrypting throws.
 */
export async function renderRow(
  target: RowKeyspace,
  change: PlannedChange,
  type: MessageType | undefined,
): Promise<RowTexts> {
  const { key, value, movedFrom } = change;
  const codec = valueCodec(target, target.configuration.id);
  const numbers = new Map<string, number>();
  const replacement = (secret: Uint8Array) =>
    `(hidden ${getOrCreate(numbers, latin1FromBytes(secret), () => numbers.size + 1)})`;
  const render = async (stored: Uint8Array) => {
    const plaintext = await codec.plaintextOf(key, stored);
    const message = type && (await textOfMessageInThread(plaintext, type));
    const content = message ? bytesFromText(message.text) : plaintext;
    const options = { replacement, wasEncrypted: isEncryptedAtRest(stored) };
    return renderText(decodeValue(key, concealValue(key, content, target.etcdPrefixes, options)));
  };
  const base = movedFrom ?? findBase(change);
  const before = base?.isValueMissing ? { text: unreadText(), ending: 'txt' } : base && (await render(base.value));
  const after = value && (await render(value));
  return { before: before?.text ?? '', after: after?.text ?? '', ending: (after ?? before)?.ending ?? 'txt' };
}

async function renderText(decoded: DecodedValue): Promise<{ readonly text: string; readonly ending: string }> {
  if (decoded.object !== undefined && isKubernetesObject(decoded)) {
    return { text: await renderInThread(decoded, 'yaml', { hideManagedFields: true }), ending: 'yaml' };
  }
  const text = (await formatOneLineJsonInThread(decoded)) ?? decoded.text ?? hiddenMark;
  return { text, ending: decoded.format === 'json' || decoded.format === 'yaml' ? decoded.format : 'txt' };
}
