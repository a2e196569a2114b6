import * as l10n from '@vscode/l10n';
import { chooseEditMode } from '#capabilities/values/shared/documentFormat';
import { bytesFromText, emptyBytes } from '#core/base/bytes';
import { guessLanguage } from '#core/formats/guessLanguage';
import { textOfBytes } from '#core/formats/notation';
import { dataEntriesOf, isEditableAsText, type ShownDataEntry } from '#core/kubernetes/dataEntries';
import type { DecodedValue } from '#core/kubernetes/decodedValue';
import type { EtcdPrefixes } from '#core/kubernetes/registryPath';
import { invalidJsonAt } from '#core/values/corruptedValue';
import { decodeValue } from '#core/values/decodeValue';
import { binaryLanguage } from '#manifest/ids';
import type { RenderedValue } from './loadedDocument';
import { hasTooManyBrackets } from './manyBrackets';
import { aboutValue } from './renderDocument';

/** Decides how an entry opens: as text only if an editor can show it without losing a byte. */
export function shownEntry(name: string, bytes: Uint8Array): ShownDataEntry {
  return { name, isBinary: !isEditableAsText(bytes) || hasTooManyBrackets(bytes) };
}

/** Renders one entry of a Secret or a ConfigMap. */
export function renderDataEntry(
  key: Uint8Array,
  decoded: DecodedValue,
  entry: ShownDataEntry,
  etcdPrefixes: EtcdPrefixes,
): RenderedValue {
  const { name, isBinary } = entry;
  const bytes = dataEntriesOf(decoded.object).get(name);
  if (!bytes || (!isBinary && shownEntry(name, bytes).isBinary)) {
    const sentence = bytes
      ? l10n.t("The entry '{0}' is not text. Open it again to edit its bytes.", name)
      : l10n.t("This value has no entry '{0}' that can be read.", name);
    return { ...aboutValue(decoded, false), entry, content: bytesFromText(`${sentence}\n`), language: binaryLanguage };
  }
  const about = { ...aboutValue(decoded, chooseEditMode(key, decoded, etcdPrefixes) === 'object'), entry };
  if (isBinary) {
    return { ...about, content: bytesFromText(textOfBytes(bytes, 'hex')), language: binaryLanguage };
  }
  const content = decodeValue(emptyBytes, bytes);
  const invalidAt = invalidJsonAt(content);
  const isJson = content.format === 'json' || name.endsWith('.json');
  const isYaml = /\.ya?ml$/.test(name) || guessLanguage(content.text ?? '') === 'yaml';
  return {
    ...about,
    content: bytes,
    ...((isJson || isYaml) && { language: isJson ? 'json' : 'yaml' }),
    ...(invalidAt !== undefined && { invalidJsonAt: invalidAt }),
  };
}
