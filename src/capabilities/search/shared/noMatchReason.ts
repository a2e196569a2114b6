import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import type { CallOptions } from '#core/base/keyValue';
import { countKeys } from '#core/keyspace/countKeys';
import { isPathPattern, keyPattern } from '#core/keyspace/keyPattern';
import { keyText } from '#core/keyspace/keyText';
import { searchKeys } from '#core/keyspace/searchKeys';
import { parseObjectQuery } from '#core/kubernetes/objectQuery';
import { unknownLayoutText } from '#report/errors/texts/inputTexts';
import { noKeysText, prefixFromInput, quoted } from '#report/keyInput';
import { nameText } from '#report/messageText';
import { wildcardInKeyText } from '#report/wildcardTexts';
import { lacksNamespace } from '../../knownRegistries';
import type { Source } from '../../source';
import { hidesNamespace } from '../unknownLayout';
import { keyQuery, type QueryScope, scopedText } from './keyQuery';
import { meaningOfQuery } from './resolveName';

interface NoMatchOptions extends CallOptions, QueryScope {
  readonly prefix?: string | undefined;
  /** Present if deleted keys were searched, instead of the current ones. */
  readonly deleted?: readonly Uint8Array[];
}

/**
 * Returns why a text for `keyQuery` cannot match what the user means, so that an empty list is no all-clear.
 * @returns with `full`, the same search in a spelling that can match. A caller may search for that once instead.
 */
export async function noMatchReason(
  source: Source,
  typed: string,
  options: NoMatchOptions,
): Promise<{ readonly reason?: string | undefined; readonly full?: string | undefined }> {
  const text = scopedText(typed, options);
  const { typedWords, namespace, readings } = parseObjectQuery(text);
  if (readings[0]?.isBuiltIn && typedWords.some(word => /^(-l|--[a-z])/.test(word))) {
    return { reason: l10n.t("Of kubectl's options, only -n and -A work here.") };
  }
  const prefix = prefixFromInput(options.prefix ?? '');
  if (prefix.length > 0 && (await countKeys(source.reader, prefix, { signal: options.signal })) === 0) {
    const advice = wildcardInKeyText(keyText(prefix), options.deleted ? 'restore' : 'read');
    return { reason: presentItems([noKeysText(prefix), advice]).join(' ') };
  }
  const { full, meant = full } = await meaningOfQuery(source, text, { signal: options.signal });
  if (namespace !== undefined && (await hidesNamespace(source.reader, namespace, options))) {
    return { reason: unknownLayoutText() };
  }
  // A deleted namespace still has objects on the page Deleted, so `full` is worth a search.
  if (namespace !== undefined && (await lacksNamespace(source, namespace))) {
    const reason = source.file
      ? l10n.t(
          'The namespace {0} does not exist in the file {1}.',
          nameText(namespace),
          nameText(source.configuration.name),
        )
      : l10n.t('The namespace {0} does not exist. Check its spelling.', nameText(namespace));
    return { reason, full };
  }
  if (meant) {
    return { reason: l10n.t('Did you mean {0}?', nameText(meant)), full };
  }
  return { reason: await explainPath(source, typedWords, options), full };
}

/** Returns a sentence if a path matches no whole key, but is a part of one. */
async function explainPath({ reader }: Source, words: readonly string[], { deleted, signal }: NoMatchOptions) {
  if (!words.some(isPathPattern)) {
    return undefined;
  }
  const text = words.join(' ');
  const { matches } = keyQuery(text, reader.etcdPrefixes);
  const hasWords = keyPattern(text);
  let similar = deleted?.find(key => hasWords(keyText(key)) && !matches(key));
  if (deleted && !similar) {
    return undefined;
  }
  for await (const { key } of searchKeys(reader, text, { signal })) {
    if (matches(key)) {
      // The path is right, and something else has excluded its keys.
      return undefined;
    }
    similar ??= key;
  }
  return (
    similar &&
    l10n.t(
      'A path matches whole keys, with their case, so it does not match {0}. Write * where a key can have more characters.',
      quoted(similar),
    )
  );
}
