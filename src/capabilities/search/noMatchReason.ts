import * as l10n from '@vscode/l10n';
import type { KeyspaceReader } from '../../core/keyspace/keyspaceReader';
import { parseObjectQuery } from '../../core/kubernetes/search/objectQuery';
import { nameText } from '../../report/messageText';
import { lacksNamespace } from '../knownRegistries';

/** Returns why a text for `keyQuery` cannot match what the user means, so that an empty list is no all-clear. */
export async function noMatchReason(reader: KeyspaceReader, text: string): Promise<string | undefined> {
  const { typedWords, namespace, readings } = parseObjectQuery(text);
  if (readings[0]?.isBuiltIn && typedWords.some(word => /^(-l|--[a-z])/.test(word))) {
    return l10n.t("Of kubectl's options, only -n and -A work here.");
  }
  return namespace !== undefined && (await lacksNamespace(reader, namespace))
    ? l10n.t('The namespace {0} does not exist. Check its spelling.', nameText(namespace))
    : undefined;
}
