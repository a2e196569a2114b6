import * as l10n from '@vscode/l10n';
import { reviewedReplacement } from '#capabilities/search/index';
import {
  createReplacer,
  type LeftOut,
  planReplacements,
  type ReplacementRequest,
} from '#capabilities/search/shared/planReplacements';
import type { TextChange } from '#capabilities/search/shared/replaceInValue';
import { skippedSentences } from '#capabilities/search/shared/skippedValues';
import { hexFromBytes } from '#core/base/bytes';
import { prefixRange } from '#core/base/keyRange';
import { keysText, shortened } from '#report/messageText';
import { readableReader } from '../../shared/connections/connectedSource';
import { canWriteKey, readWritePermissions } from '../../shared/connections/writePermissions';
import { showInformationMessage, showInputBox, withCancellableProgress } from '../../shared/dialogs/dialogs';
import { reviewReplacements } from '../../shared/replacements/reviewReplacements';
import type { Services } from '../../shared/services';
import { loadMessageTypes } from '../../shared/values/messageTypeSettings';
import { clusterToChange, confirmAndApply, requireGeneration } from '../../shared/writes/confirmChange';
import { isAllSaved } from '../../shared/writes/unsavedKey';
import type { ValueSearch } from './valueSearch';

/**
 * Replaces what a search has found, also the keys that it does not list because there are too many. The user reviews
 * all changes first. After one question, the values are written, except those that a different client has changed in
 * the meantime. Returns true if anything may have been written.
 */
export async function replaceValues(services: Services, search: ValueSearch): Promise<boolean> {
  const { connections } = services;
  const { place, request, state } = search;
  const { connectionId } = place;
  const { query, text, prefix } = request;
  if (query.kind === 'field') {
    void showInformationMessage(l10n.t('Only the results of a search for text can be replaced.'));
    return false;
  }
  // Fails for a read-only connection before the user types anything.
  await connections.requireChangeable(connectionId);
  if (place.revision !== undefined) {
    void showInformationMessage(l10n.t('These are keys at an earlier revision, which cannot be changed.'));
    return false;
  }
  // The lines of Secrets and of decrypted values are not listed, and neither would their changes be.
  const found = search.found.filter(({ lines }) => lines.length > 0).map(({ key }) => key);
  const isAll = state.kind === 'full';
  const nothing = l10n.t('There is nothing to replace. Secrets and decrypted values can only be changed one by one.');
  if (found.length === 0 && !isAll) {
    void showInformationMessage(nothing);
    return false;
  }
  const connection = connections.find(connectionId);
  await readWritePermissions(connection);
  const canWrite = (key: Uint8Array) => canWriteKey(connection, key);
  if (!isAll && !found.some(canWrite)) {
    void showInformationMessage(l10n.t('You have no write permission for these keys.'));
    return false;
  }
  const isSaved = () => isAllSaved(connectionId, isAll ? [prefixRange(prefix)] : found.map(key => ({ key })));
  if (!isSaved()) {
    return false;
  }
  const title = l10n.t('Replace in Values');
  const prompt = isAll
    ? l10n.t("The text that replaces '{0}' in all keys that have it. You see the changes first.", shortened(text))
    : l10n.t(
        "The text that replaces '{0}' in {1}. You see all changes first.",
        shortened(text),
        keysText(found.length),
      );
  const caseNotes = query.isCaseSensitive ? [] : [l10n.t('Text in a different case is not replaced.')];
  const replacement = await showInputBox({ title, prompt: [prompt, ...caseNotes].join(' ') });
  if (replacement === undefined) {
    return false;
  }
  // Finding too much costs nothing. Replacing it would change other names, such as DB_HOST for db_host.
  const changes: readonly TextChange[] = [{ query: { ...query, isCaseSensitive: true }, replacement }];
  const reader = await readableReader(connections, connectionId);
  const generation = connections.find(connectionId)?.generation;
  const wanted: ReplacementRequest = {
    connectionId,
    changes,
    messageTypeOf: await loadMessageTypes(reader.etcdPrefixes),
    source: isAll ? { prefix } : { keys: found },
    isConcerned: key => !search.dismissed.has(hexFromBytes(key)),
    canWrite,
  };
  const planned = await withCancellableProgress(l10n.t('Preparing the changes'), (report, signal) => {
    const all = isAll ? (search.progress?.total ?? 0) : found.length;
    return planReplacements(reader, wanted, {
      signal,
      onProgress: read => report({ share: read / Math.max(all, read) }),
    });
  });
  if (planned.count === 0) {
    void showInformationMessage([nothing, ...caseNotes, ...skippedSentences(planned.kept)].join(' '));
    return false;
  }
  const replacer = await createReplacer(wanted, reader.etcdPrefixes);
  const apply = async (chosen: LeftOut) => {
    if (!isSaved()) {
      return false;
    }
    const cluster = await clusterToChange(services, connectionId);
    requireGeneration(connections, connectionId, generation);
    const replacements = { planned, wanted, replacer, chosen, reader: () => readableReader(connections, connectionId) };
    const change = await withCancellableProgress(l10n.t('Checking the new values'), (_report, signal) =>
      reviewedReplacement(cluster, replacements, { signal }),
    );
    return (await confirmAndApply(services, cluster, change)) !== undefined;
  };
  return reviewReplacements(services, { connectionId, title, planned, replacer, apply });
}
