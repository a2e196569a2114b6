import * as l10n from '@vscode/l10n';
import type { CallOptions } from '#core/base/keyValue';
import { countKeys } from '#core/keyspace/countKeys';
import { parseObjectQuery } from '#core/kubernetes/objectQuery';
import { noKeysText, prefixFromInput } from '#report/keyInput';
import { nameText } from '#report/messageText';
import { lacksNamespace } from '../../knownRegistries';
import type { Source } from '../../source';
import { type QueryScope, scopedText } from './keyQuery';
import { meaningOfQuery } from './resolveName';

/**
 * Returns why a text for `keyQuery` cannot match what the user means, so that an empty list is no all-clear.
 * @returns with `full`, the same search in a spelling that can match. A caller may search for that once instead.
 */
export async function noMatchReason(
  source: Source,
  typed: string,
  options: CallOptions & QueryScope & { readonly prefix?: string | undefined },
): Promise<{ readonly reason?: string | undefined; readonly full?: string | undefined }> {
  const text = scopedText(typed, options);
  const { typedWords, namespace, readings } = parseObjectQuery(text);
  if (readings[0]?.isBuiltIn && typedWords.some(word => /^(-l|--[a-z])/.test(word))) {
    return { reason: l10n.t("Of kubectl's options, only -n and -A work here.") };
  }
  const prefix = prefixFromInput(options.prefix ?? '');
  if (prefix.length > 0 && (await countKeys(source.reader, prefix, { signal: options.signal })) === 0) {
    return { reason: noKeysText(prefix) };
  }
  const { full, meant = full } = await meaningOfQuery(source, text, { signal: options.signal });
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
  return { reason: meant && l10n.t('Did you mean {0}?', nameText(meant)), full };
}
