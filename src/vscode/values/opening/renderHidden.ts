/** Renders a value with Secrets in it, without their values. */

import * as l10n from '@vscode/l10n';
import { chooseEditMode, maxShown, type ObjectForm } from '#capabilities/values/shared/documentFormat';
import { bytesFromText, emptyBytes, latin1FromBytes } from '#core/base/bytes';
import { presentItems } from '#core/base/collections';
import { dataEntriesOf } from '#core/kubernetes/dataEntries';
import type { DecodedValue } from '#core/kubernetes/decodedValue';
import { createPlaceholder } from '#core/kubernetes/placeholders';
import type { EtcdPrefixes } from '#core/kubernetes/registryPath';
import { containsSecret } from '#core/secrets/secretText';
import { isSecretObject } from '#core/secrets/secretValue';
import { findValuesToHide } from '#core/values/hideValues';
import { binaryLanguage } from '#manifest/ids';
import type { DocumentOptions } from '../../shared/targets/keyUri';
import { identityMismatches } from '../problems/identityMismatches';
import type { RenderedValue } from './loadedDocument';
import { hasTooManyBrackets } from './manyBrackets';
import { aboutValue, corruptionNotice, renderObject, wrapped } from './renderDocument';

/** A key with the content of its value, and the document that is asked for. */
export interface ShownContent extends Pick<DocumentOptions, 'format' | 'entry'> {
  readonly key: Uint8Array;
  readonly content: DecodedValue;
  readonly etcdPrefixes: EtcdPrefixes;
}

/** Returns what a document hides until the user reveals it; undefined if it has no secret values. */
export function findPartsToHide({ key, content, etcdPrefixes, entry }: ShownContent): 'fields' | 'whole' | undefined {
  if (!entry) {
    return findValuesToHide(key, content, etcdPrefixes);
  }
  const bytes = dataEntriesOf(content.object).get(entry.name);
  return bytes && (isSecretObject(content) || containsSecret(latin1FromBytes(bytes), 'manifestValues'))
    ? 'whole'
    : undefined;
}

/**
 * Renders an object with placeholders. Everything else, such as a hex dump, is a read-only note with one placeholder.
 * @param parts See {@link findPartsToHide}.
 */
export async function renderHidden(
  { key, content, etcdPrefixes, format, entry }: ShownContent,
  parts: 'fields' | 'whole',
  form: ObjectForm,
  placeholderKey: Uint8Array,
): Promise<RenderedValue> {
  const about = { ...aboutValue(content, false), isSecret: true, secretValues: 'hidden' as const };
  const showsBytes = format === 'hex' || format === 'structure' || (form.isStored && content.layers);
  if (parts === 'fields' && !showsBytes && content.value.length <= maxShown) {
    // A value that is saved as text would lose its comments and its layout, so it must be revealed before it is edited.
    const isObject = chooseEditMode(key, content, etcdPrefixes) === 'object';
    const ownLanguage = isObject ? form.language : textLanguageOf(content);
    const rendered = await renderObject(content, { ...form, language: format ?? ownLanguage }, { placeholderKey });
    const editing = isObject &&
      !format && { isEditable: true, form, mismatches: identityMismatches(key, content, etcdPrefixes) };
    if (!hasTooManyBrackets(rendered.content)) {
      return { ...about, ...rendered, ...editing };
    }
  }
  const bytes = entry ? dataEntriesOf(content.object).get(entry.name) : content.value;
  const paragraphs = presentItems([
    !entry && corruptionNotice(key, content, etcdPrefixes),
    l10n.t(
      'This text is hidden, because it contains secret values. To show it, click Reveal Values, the eye in the title of the editor.',
    ),
  ]);
  const placeholder = createPlaceholder([], latin1FromBytes(bytes ?? emptyBytes), placeholderKey);
  const text = [...paragraphs.map(wrapped), placeholder].join('\n\n');
  return { ...about, ...(entry && { entry }), content: bytesFromText(`${text}\n`), language: binaryLanguage };
}

function textLanguageOf({ format }: DecodedValue): ObjectForm['language'] {
  return format === 'json' ? 'json' : 'yaml';
}
