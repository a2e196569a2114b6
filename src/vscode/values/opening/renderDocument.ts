import * as l10n from '@vscode/l10n';
import {
  chooseEditMode,
  isEditableAsBytes,
  isKubernetesObject,
  maxShown,
  type ObjectForm,
} from '#capabilities/values/shared/documentFormat';
import { bytesFromText } from '#core/base/bytes';
import { presentItems } from '#core/base/collections';
import { mayBeEncodedText } from '#core/formats/guessLanguage';
import { isJsonObject } from '#core/formats/json';
import { layersText } from '#core/formats/layer';
import { textOfBytes } from '#core/formats/notation';
import { renderHex } from '#core/formats/renderHex';
import type { DecodedValue } from '#core/kubernetes/decodedValue';
import { describeRegistryKey, type EtcdPrefixes } from '#core/kubernetes/registryPath';
import { isHelmConfigMap, isSecretObject } from '#core/secrets/secretValue';
import { corruptedObjectAt, invalidJsonAt } from '#core/values/corruptedValue';
import { formatOneLineJsonInThread, hasSecretInThread, renderInThread } from '#core/values/textThread';
import { binaryLanguage } from '#manifest/ids';
import { compressionProblemText } from '#report/compressedTexts';
import { nameText, numberTexts, shortened } from '#report/messageText';
import type { fromEncoding } from '../../shared/values/textEncoding';
import { identityMismatches } from '../problems/identityMismatches';
import type { RenderedValue } from './loadedDocument';
import { hasTooManyBrackets } from './manyBrackets';

/** Maximum number of bytes in a hex dump, whose text is five times as long. */
export const maxDumped = 1024 * 1024;
/** Maximum number of bytes in the hex dump of a value that is too large for a document: enough to identify it. */
const maxDumpedOfLarge = 256 * 1024;

/**
 * Renders a value as a document: text exactly as it is stored, JSON on several lines, a Kubernetes object in the given
 * form, and everything else as a hex dump whose first line describes the value.
 *
 * @param notice A sentence below the first line of a hex dump, such as why a value was not decrypted.
 * @param decodeText Required for a form with an encoding. Only VS Code can decode those.
 */
export async function renderValue(
  key: Uint8Array,
  decoded: DecodedValue,
  form: ObjectForm,
  etcdPrefixes: EtcdPrefixes,
  notice?: string,
  decodeText?: typeof fromEncoding,
): Promise<RenderedValue> {
  const { format, value } = decoded;
  const mode = chooseEditMode(key, decoded, etcdPrefixes);
  const isSecret = mode !== undefined && (await hasSecretInThread(key, value, etcdPrefixes));
  const about = { ...aboutValue(decoded, mode !== undefined), ...(isSecret && { isSecret }) };
  const mismatches = identityMismatches(key, decoded, etcdPrefixes);
  const corruption = corruptionNotice(key, decoded, etcdPrefixes);
  const formatted = form.isStored ? undefined : await formatOneLineJsonInThread(decoded);
  if (formatted !== undefined) {
    return { ...about, content: bytesFromText(formatted), language: 'json', isFormatted: true };
  }
  if (mode === 'text') {
    const invalidAt = invalidJsonAt(decoded);
    return {
      ...about,
      content: value,
      ...(format !== 'text' && { language: format === 'json' ? 'json' : 'yaml' }),
      ...(invalidAt !== undefined && { invalidJsonAt: invalidAt }),
    };
  }
  if (value.length > maxShown) {
    return { ...about, content: bytesFromText(await dump(decoded, maxDumpedOfLarge)), language: binaryLanguage };
  }
  if (decoded.object !== undefined && isKubernetesObject(decoded)) {
    // Only YAML has comments, which explain what is wrong with a value.
    const language = decoded.problem ? 'yaml' : form.language;
    return {
      ...about,
      ...(await renderObject(decoded, { ...form, language }, { corruption })),
      ...(mode === 'object' && { form }),
      mismatches,
    };
  }
  const asChosen =
    notice || corruption || !isEditableAsBytes(decoded) ? undefined : await renderChosen(value, form, decodeText);
  if (asChosen) {
    return { ...about, ...asChosen, form };
  }
  const text = await dump(decoded, maxDumped, corruption ?? notice ?? encodingNotice(decoded));
  return { ...about, content: bytesFromText(text), language: binaryLanguage };
}

/**
 * Renders a binary value in the form that the user chose; undefined if there is none, or if the value does not have it.
 */
async function renderChosen(
  value: Uint8Array,
  { notation, encoding }: ObjectForm,
  decodeText: typeof fromEncoding | undefined,
): Promise<Pick<RenderedValue, 'content' | 'isEditable' | 'language'> | undefined> {
  if (encoding && decodeText) {
    const { content, isExact } = await decodeText(value, encoding);
    return { content, isEditable: isExact };
  }
  if (notation === 'messagePack') {
    const { textOfMessagePack } = await import('#core/formats/messagePack');
    const { text, isEditable } = textOfMessagePack(value) ?? {};
    return text === undefined
      ? undefined
      : { content: bytesFromText(text), isEditable: isEditable === true, language: 'json' };
  }
  return (
    notation && { content: bytesFromText(textOfBytes(value, notation)), isEditable: true, language: binaryLanguage }
  );
}

/** Returns where to read a value as text if it can be one. Its bytes do not say in which encoding. */
function encodingNotice({ format, value, layers }: DecodedValue): string | undefined {
  return format === 'binary' && !layers && mayBeEncodedText(value)
    ? l10n.t('If this is text in a different encoding than UTF-8, run "etcd: Open As…" and choose the encoding.')
    : undefined;
}

/** Returns a rendered value; as a read-only hex dump if VS Code would freeze when it shows the text. */
export async function withoutManyBrackets(rendered: RenderedValue, decoded: DecodedValue): Promise<RenderedValue> {
  if (!hasTooManyBrackets(rendered.content)) {
    return rendered;
  }
  const title = l10n.t('VS Code freezes when it shows this many brackets, so this is a hex dump.');
  const notice = l10n.t('To read the value as text, save it to a file.');
  // Without its fields, which can have the brackets.
  const text = await dump({ format: 'text', value: decoded.value }, maxDumped, notice, title);
  return { ...aboutValue(decoded, false), content: bytesFromText(text), language: binaryLanguage };
}

/** Returns what is known about a value, regardless of how it is rendered. */
export function aboutValue(
  { format, apiVersion, kind, object, atRest, layers }: DecodedValue,
  isEditable: boolean,
): Omit<RenderedValue, 'content'> {
  return {
    format,
    isEditable,
    ...(apiVersion !== undefined && { apiVersion }),
    ...(kind !== undefined && { kind }),
    ...(isSecretObject({ kind, object }) && { isSecret: true }),
    ...(isHelmConfigMap(object) && { hasRelease: true }),
    ...(atRest && { atRest }),
    ...(layers && { layers }),
  };
}

/** Renders an object as text, with or without its managedFields. */
export async function renderObject(
  decoded: DecodedValue,
  form: ObjectForm,
  { corruption, placeholderKey }: { readonly corruption?: string; readonly placeholderKey?: Uint8Array } = {},
): Promise<Pick<RenderedValue, 'content' | 'language' | 'managedFields'>> {
  const { language } = form;
  const notice = corruption ?? l10n.t('Part of this value cannot be decoded. See the end of this document.');
  const comment = decoded.problem && language === 'yaml' ? `${wrapped(notice).replace(/^/gm, '# ')}\n` : '';
  const text = comment + (await renderInThread(decoded, language, form, placeholderKey));
  return {
    content: bytesFromText(text),
    language,
    ...(hasManagedFields(decoded) && { managedFields: form.hideManagedFields ? 'hidden' : 'shown' }),
  };
}

function hasManagedFields({ object }: DecodedValue): boolean {
  return isJsonObject(object) && isJsonObject(object.metadata) && object.metadata.managedFields !== undefined;
}

async function dump(decoded: DecodedValue, limit: number, notice?: string, title = titleOf(decoded)): Promise<string> {
  const { value, structure, layers, problem } = decoded;
  const parts = [title];
  if (layers) {
    parts.push(
      problem?.code === 'tooLarge'
        ? l10n.t('Its content is too large to be unpacked.')
        : l10n.t('Unpacked from {layers}.', { layers: layersText(layers) }),
    );
  }
  if (value.length > limit) {
    parts.push(
      l10n.t('Only the first {shown} of its {size} bytes follow.', numberTexts({ shown: limit, size: value.length })),
    );
  }
  if (problem && !layers && decoded.format !== 'text') {
    const { code, offset } = problem;
    parts.push(l10n.t('It cannot be decoded: {problem} at byte {offset}.', { problem: code, offset: String(offset) }));
  }
  const fields = structure === undefined || value.length > limit ? '' : `${await renderInThread(decoded, 'yaml')}\n`;
  const head = presentItems([parts.join(' '), notice !== undefined && wrapped(notice)]).join('\n');
  return `${head}\n\n${fields}${renderHex(value, { limit })}`;
}

/**
 * Maximum number of characters per line above a hex dump. This is the width of the dump, so the editor does not wrap
 * the text.
 */
const textWidth = 80;

/** Breaks a sentence into lines of {@link textWidth}. */
export function wrapped(text: string): string {
  const lines: string[] = [];
  for (const word of text.split(' ')) {
    const last = lines.at(-1);
    if (last !== undefined && last.length + 1 + word.length <= textWidth) {
      lines[lines.length - 1] = `${last} ${word}`;
    } else {
      lines.push(word);
    }
  }
  return lines.join('\n');
}

function encryptedTitle({ provider, version, keyName }: NonNullable<DecodedValue['atRest']>): string {
  const names = { provider, version, key: shortened(keyName) };
  return provider === 'kms'
    ? l10n.t("A value encrypted at rest by {provider} {version} with the plugin '{key}', as a hex dump.", names)
    : l10n.t("A value encrypted at rest by {provider} {version} with the key '{key}', as a hex dump.", names);
}

function titleOf({ format, kind, atRest, value }: DecodedValue): string {
  if (value.length > maxShown) {
    return l10n.t('This value is too large for a document, so this is a hex dump of its beginning.');
  }
  switch (format) {
    case 'encrypted':
      return atRest ? encryptedTitle(atRest) : l10n.t('A value encrypted at rest, as a hex dump.');
    case 'kubernetes-protobuf':
      return l10n.t('A Kubernetes object ({kind}) as a hex dump.', {
        kind: kind === undefined ? l10n.t('unknown kind') : nameText(kind),
      });
    case 'kubernetes-compressed':
      return l10n.t('A compressed Kubernetes object, as a hex dump.');
    case 'cbor':
      return l10n.t('A CBOR value, as a hex dump.');
    case 'protobuf':
      return l10n.t('Probably a protobuf message, as a hex dump. For its field names, run "etcd: Open As…".');
    default:
      return l10n.t('A binary value, as a hex dump.');
  }
}

/**
 * Returns what is wrong with a value that an API server can probably not read, and what to do. A single such object
 * makes every list request for its resource fail, in kubectl and in all controllers. Undefined for an intact value, and
 * for a key that does not belong to an API server.
 */
export function corruptionNotice(
  key: Uint8Array,
  decoded: DecodedValue,
  etcdPrefixes: EtcdPrefixes,
): string | undefined {
  const described = describeRegistryKey(key, etcdPrefixes);
  const offset = corruptedObjectAt(described, decoded);
  if (described === undefined || offset === undefined) {
    return undefined;
  }
  const names = { resource: shortened(described.resource), offset: String(offset) };
  return [
    describeCorruption(decoded, names),
    l10n.t('Check with `kubectl get`: if the API server cannot read it either, it cannot list {resource}.', names),
    l10n.t('In that case, restore an earlier revision (etcd: History…). Delete the key only if there is none.'),
  ].join(' ');
}

function describeCorruption(
  { format, kind, apiVersion, problem }: DecodedValue,
  names: { readonly offset: string },
): string {
  const ofCompression = compressionProblemText(problem);
  if (ofCompression !== undefined) {
    return ofCompression;
  }
  if (format === 'encrypted') {
    return l10n.t('Labeled as encrypted, but not encrypted: the value is readable below.');
  }
  if (kind === undefined) {
    return l10n.t('This value cannot be decoded as a Kubernetes object.');
  }
  return l10n.t('{kind} {apiVersion}, cannot be decoded from byte {offset}.', {
    ...names,
    kind: shortened(kind),
    apiVersion: shortened(apiVersion ?? ''),
  });
}
