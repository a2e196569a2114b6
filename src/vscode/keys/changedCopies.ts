import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import type { ChangedCopies } from '#capabilities/keys/shared/keyMoves';
import { createReplacer, planReplacements } from '#capabilities/search/shared/planReplacements';
import type { TextChange } from '#capabilities/search/shared/replaceInValue';
import { skippedSentences } from '#capabilities/search/shared/skippedValues';
import { presentItems } from '#core/base/collections';
import { keyText } from '#core/keyspace/keyText';
import type { MoveRequest } from '#core/writes/changeJournal';
import { readableReader } from '../shared/connections/connectedSource';
import { showInputBox, withCancellableProgress } from '../shared/dialogs/dialogs';
import type { Services } from '../shared/services';
import { loadMessageTypes } from '../shared/values/messageTypeSettings';
import { parsePairs, suggestedPair } from './replacementPairs';

/**
 * Asks for texts to replace in the copies of a directory, such as the name of the environment. Returns undefined if the
 * user closes the input box.
 */
export async function askChangedCopies(
  { connections }: Services,
  connectionId: string,
  { from, to }: MoveRequest,
): Promise<{ readonly changed?: ChangedCopies } | undefined> {
  const changes = await askChanges(from, to);
  if (!changes?.length) {
    return changes && {};
  }
  const reader = await readableReader(connections, connectionId);
  const messageTypeOf = await loadMessageTypes(reader.etcdPrefixes);
  const request = { connectionId, changes, source: { prefix: from }, messageTypeOf };
  const { count, kept } = await withCancellableProgress(l10n.t('Preparing the changes'), (_report, signal) =>
    planReplacements(reader, request, { signal }),
  );
  const replacer = await createReplacer(request, reader.etcdPrefixes);
  const rewrite: ChangedCopies['rewrite'] = async original => {
    const result = await replacer.replace(original);
    return typeof result === 'object' ? result.value : undefined;
  };
  const notes = presentItems([count === 0 && l10n.t('No value has the text to replace.'), ...skippedSentences(kept)]);
  return { changed: { rewrite, notes } };
}

/** Returns the texts to replace, none to copy the values as they are; undefined if the user closes the input box. */
async function askChanges(from: Uint8Array, to: Uint8Array): Promise<readonly TextChange[] | undefined> {
  const text = await showInputBox({
    title: l10n.t('Also Replace in Values'),
    prompt: l10n.t(
      'For example {0}. Leave this empty to copy the values as they are. You see all changes first.',
      'staging → qa, db.old → db.new',
    ),
    value: suggestedPair(keyText(from), keyText(to)),
    validateInput: input => {
      const pairs = parsePairs(input);
      if (!pairs) {
        return l10n.t('Enter the text and its replacement: {0}', 'staging → qa');
      }
      const words = pairs.map(({ query, replacement }) => `"${query.text}" → "${replacement}"`).join(', ');
      return pairs.length > 1 ? { message: words, severity: vscode.InputBoxValidationSeverity.Info } : undefined;
    },
  });
  return text === undefined ? undefined : parsePairs(text);
}
