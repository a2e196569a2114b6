import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import type { ChangedCopies } from '#capabilities/keys/shared/keyMoves';
import { createReplacer, planReplacements, reviewedCopies } from '#capabilities/search/shared/planReplacements';
import type { TextChange } from '#capabilities/search/shared/replaceInValue';
import { skippedSentences } from '#capabilities/search/shared/skippedValues';
import { concatBytes } from '#core/base/bytes';
import { keyText } from '#core/keyspace/keyText';
import type { MoveRequest } from '#core/writes/changeJournal';
import { readableReader } from '../shared/connections/connectedSource';
import { showInformationMessage, showInputBox, withCancellableProgress } from '../shared/dialogs/dialogs';
import { reviewReplacements } from '../shared/replacements/reviewReplacements';
import type { Services } from '../shared/services';
import { loadMessageTypes } from '../shared/values/messageTypeSettings';
import { requireGeneration } from '../shared/writes/confirmChange';
import { parsePairs, suggestedPair } from './replacementPairs';

/**
 * Copies all keys with a prefix. The user can replace texts in the values of the copies, such as the name of the
 * environment, and reviews these changes first.
 * @param copy asks and copies. Returns false if the user declines.
 */
export async function duplicateDirectory(
  services: Services,
  connectionId: string,
  { from, to }: MoveRequest,
  copy: (changed?: ChangedCopies) => Promise<boolean>,
): Promise<void> {
  const { connections } = services;
  const changes = await askChanges(from, to);
  if (!changes) {
    return;
  }
  if (changes.length === 0) {
    await copy();
    return;
  }
  const reader = await readableReader(connections, connectionId);
  const generation = connections.find(connectionId)?.generation;
  const request = {
    connectionId,
    changes,
    source: { prefix: from },
    messageTypeOf: await loadMessageTypes(reader.etcdPrefixes),
  };
  const planned = await withCancellableProgress(l10n.t('Preparing the changes'), (_report, signal) =>
    planReplacements(reader, request, { signal }),
  );
  const notes = skippedSentences(planned.kept);
  if (planned.count === 0) {
    void showInformationMessage([l10n.t('No value has the text to replace.'), ...notes].join(' '));
    await copy();
    return;
  }
  const replacer = await createReplacer(request, reader.etcdPrefixes);
  await reviewReplacements(services, {
    connectionId,
    title: l10n.t('Replace in Copies'),
    planned,
    replacer,
    newName: key => concatBytes(to, key.subarray(from.length)),
    apply: async leftOut => {
      requireGeneration(connections, connectionId, generation);
      return copy({
        rewrite: reviewedCopies(planned, replacer, leftOut),
        count: planned.count - [...leftOut.values()].filter(places => places === 'all').length,
        notes,
      });
    },
  });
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
